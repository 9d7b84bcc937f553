//! Tasks read ahead in some runs, and the results stay exact.

use super::entry;
use crate::simulate::SimulationReport;

#[test]
fn late_and_failed_reads_change_no_result() {
    let mut report = SimulationReport::default();
    for (name, seed) in ["count", "reused-table"].into_iter().cycle().zip(0..12) {
        let one = entry(name, seed).run(seed..seed + 1);
        report.add(&one.unwrap_or_else(|failure| panic!("{name}: {failure}")));
    }
    for what in ["read ahead finishes late", "read ahead fails"] {
        let count = report.faults.get(what).copied().unwrap_or_default();
        assert!(count > 2, "{what}: {count}");
    }
}
