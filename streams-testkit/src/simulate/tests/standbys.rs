//! Copies are kept in some runs, and one that is wrong is found.

use super::{Mutation, entry, found_within};
use crate::simulate::SimulationReport;

#[test]
fn standbys_are_promoted_and_compared() {
    let mut report = SimulationReport::default();
    for (name, seed) in ["count", "reused-table", "outbox"]
        .into_iter()
        .cycle()
        .zip((2..122).step_by(3))
    {
        let one = entry(name, seed).run(seed..seed + 1);
        report.add(&one.unwrap_or_else(|failure| panic!("{name}: {failure}")));
    }
    for what in ["standby compared", "standby promoted"] {
        let count = report.faults.get(what).copied().unwrap_or_default();
        assert!(count > 5, "{what}: {count}");
    }
}

#[test]
fn standby_ahead_of_committed_state_is_detected() {
    let found = found_within(Mutation::StandbyAhead, &["reused-table"], 300);
    let (seed, what) = found.expect("a seed finds it");
    println!(
        "StandbyAhead is found by seed {seed}: {}",
        what.lines().next().unwrap_or_default()
    );
}

#[test]
fn tasks_move_under_kills_without_waiting_for_a_restore() {
    let mut report = SimulationReport::default();
    for seed in 0..80 {
        let one = entry("count", seed).classic_group().run(seed..seed + 1);
        report.add(&one.unwrap_or_else(|failure| panic!("{failure}")));
    }
    for what in [
        "crash during a warm-up",
        "crash during a handover",
        "restart with an empty disk",
        "handover requested or cancelled",
        "task waited for a returning instance",
    ] {
        assert!(report.faults.contains_key(what), "no run had a {what}");
    }
}
