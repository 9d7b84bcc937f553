//! The result of runs that passed.

use super::FaultCounts;

/// A summary of many runs.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SimulationReport {
    /// Runs.
    pub seeds: u64,
    /// Faults by kind, over all runs.
    pub faults: FaultCounts,
    /// Output records compared.
    pub records: u64,
    /// Records that the run without faults dropped as late, once for each seed. Runs that agree may all have dropped them.
    pub late_records: u64,
    /// Virtual time, milliseconds.
    pub virtual_ms: i64,
}

impl SimulationReport {
    /// Adds another report.
    pub fn add(&mut self, other: &SimulationReport) {
        self.seeds += other.seeds;
        self.records += other.records;
        self.late_records += other.late_records;
        self.virtual_ms += other.virtual_ms;
        for (what, count) in &other.faults {
            *self.faults.entry(what).or_default() += count;
        }
    }
}
