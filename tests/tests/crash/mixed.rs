//! Java and Rust members share one group while records arrive and members are killed.
//!
//! `STREAMS_CRASH_MIXED_KILLS` sets the number of kills (default 2), which alternate between the two sides.

use streams_testkit::wait_until;

use crate::moves::LIMIT;
use crate::peers::{Peers, Running, Side};
use crate::system::setting;

/// Records between two looks.
const RECORDS: usize = 20;
/// Within the grace period of all windows. A task that moves to Java loses its operators' stream time, so Java would
/// briefly accept late records.
const LATE_MS: u64 = 4_000;

#[test]
#[ignore = "run by cargo xtask nightly java-mixed"]
fn java_and_rust_share_a_group_and_fail_over() {
    let mut peers = Peers::new("mixed");
    // As a reference, Java's process also runs the same applications by itself under another name.
    let start = |peers: &Peers, side| match side {
        Side::Java => peers.start(side, &["mixed", "alone"]),
        Side::Rust => peers.start(side, &["mixed"]),
    };
    let mut members = [start(&peers, Side::Java), start(&peers, Side::Rust)];
    for kill in 0..setting("STREAMS_CRASH_MIXED_KILLS", 2) {
        share(&mut peers);
        let victim = &mut members[usize::from(kill % 2 == 0)];
        victim.kill();
        peers.feed(RECORDS, LATE_MS);
        *victim = start(&peers, victim.side);
    }
    share(&mut peers);
    let mut all: Vec<&mut Running> = members.iter_mut().collect();
    peers.assert_same("mixed", "alone", &mut all);
    members.into_iter().for_each(Running::stop);
}

/// Writes until each side has tasks of every application.
fn share(peers: &mut Peers) {
    wait_until("tasks on both sides", LIMIT, || {
        peers.feed(RECORDS, LATE_MS);
        Ok(peers.is_shared("mixed", 2))
    })
    .unwrap();
}
