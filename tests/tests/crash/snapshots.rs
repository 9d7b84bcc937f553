//! The process is aborted while it saves a snapshot, and on a new host while it downloads one. A partial snapshot is
//! never used.

use tempfile::TempDir;

use crate::application::{Application, Kind, LIMIT, wait_running};
use crate::exact::{Transactions, assert_exact};
use crate::hooks::{ABORTED, come_back, die_at, working};

#[test]
fn counts_are_exact_after_aborts_during_snapshot_save_and_load() {
    let mut app = Application::new(Kind::CountEach);
    app.snapshots = Some(TempDir::new().unwrap());
    // Between the files of the first snapshots, and of later ones.
    for times in [3, 20] {
        die_at(&app, &working("during-snapshot-save", times));
        come_back(&app);
    }
    // Save a complete snapshot.
    let mut running = app.start();
    wait_running(&mut running);
    app.produce(0..500);
    app.wait_committed(&mut running);
    running
        .wait_for_line(LIMIT, |line| line.contains("saved a snapshot"))
        .unwrap();
    running.kill().unwrap();
    // New machines: one that dies while it fetches, and one that gets through.
    app.lose_stores();
    let mut running = app.child("during-snapshot-load=abort@4", "info").start().unwrap();
    assert_eq!(running.wait(LIMIT).unwrap(), ABORTED, "{}", running.lines().join("\n"));
    let restored = come_back(&app);
    let ends = streams_tests::broker().topics().end_offsets(&app.changelog()).unwrap();
    let all = Transactions::of(&app.changelog()).records_between(&Default::default(), &ends);
    println!("{restored} records restored of {all}");
    assert!(restored < all / 2, "{restored} of {all}: the snapshot was not used");
    assert_exact(&app);
}
