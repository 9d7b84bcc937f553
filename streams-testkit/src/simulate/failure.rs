//! The report of a failed run.

use std::fmt;

use super::oracle::Written;
use super::scenario::Scenario;
use super::{FaultCounts, Simulation};

/// Lines of a trace that a failure shows.
const SHOWN_LINES: usize = 120;

/// A failed run. Its message includes the seed, the faults and the end of the trace.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SimulationFailure {
    /// The seed: the same one fails in the same way.
    pub seed: u64,
    /// A description of the failure.
    pub what: String,
    /// The faults injected in this run, by kind.
    pub faults: FaultCounts,
    /// The events in order, with times in virtual milliseconds since the start. Empty if the run cannot be reproduced.
    pub trace: Vec<String>,
}

impl fmt::Display for SimulationFailure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (seed, lines) = (self.seed, self.trace.len());
        writeln!(f, "seed {seed} fails: {}", self.what)?;
        if !self.faults.is_empty() {
            let faults: Vec<_> = self
                .faults
                .iter()
                .map(|(what, count)| format!("{what} ({count})"))
                .collect();
            writeln!(f, "injected faults: {}", faults.join(", "))?;
        }
        if lines == 0 {
            return Ok(());
        }
        writeln!(
            f,
            "note: processors are recreated after an abort, a crash or a task migration, so state kept in their fields \
             instead of in stores is lost"
        )?;
        let shown = lines.min(SHOWN_LINES);
        writeln!(
            f,
            "the last {shown} of {lines} lines of its trace (i1t0.3 is instance 1, thread 0, incarnation 3):"
        )?;
        self.trace
            .iter()
            .skip(lines - shown)
            .try_for_each(|line| writeln!(f, "{line}"))?;
        writeln!(
            f,
            "to reproduce: seeds {seed}..{}; for more lines: Simulation::trace({seed})",
            seed.saturating_add(1)
        )
    }
}

impl std::error::Error for SimulationFailure {}

/// Returns a note for a difference in a run with late records, which are a likelier cause than a commit bug.
pub(super) fn lateness(with_faults: u64, without: u64) -> String {
    if with_faults == 0 && without == 0 {
        return String::new();
    }
    format!(
        "\nrecords were dropped as late: {without} in the run without faults, at least {with_faults} in this one. \
         Which records are late depends on how partitions interleave, especially downstream of a repartition topic, \
         where one task may be far ahead of another after a backlog. Increase the grace period to keep them; see \
         \"Late records\" in the guide's chapter on reprocessing"
    )
}

impl Simulation {
    /// Reruns the seed to obtain its trace. A trace is useless if the rerun behaves differently.
    pub(super) fn explain(
        &self,
        scenario: &Scenario,
        expected: &Written,
        seed: u64,
        mut what: String,
        faults: FaultCounts,
    ) -> SimulationFailure {
        let mut again = self.run_one(scenario, expected, seed, true);
        let is_same = |calm: Written| calm.difference(expected, |topic| self.comparison(topic)).is_none();
        if again.result.as_ref() != Err(&what) || !self.expected(scenario).is_ok_and(is_same) {
            what += "\nrepeating the same run gives a different result: the topology keeps state outside its stores (in a \
                 closure's captures or in a static), or reads a clock or random numbers. An abort cannot roll that \
                 back; keep the state in a store";
            again.trace.clear();
        }
        SimulationFailure {
            seed,
            what,
            faults,
            trace: again.trace,
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;
    use std::sync::atomic::{AtomicU64, Ordering};

    use streams_dsl::{MINUTE, StreamsBuilder, TimeWindows};

    use crate::simulate::{InputRecord, simulate};

    #[test]
    fn state_outside_the_stores_is_reported_as_the_cause() {
        for most in [1, u64::MAX] {
            let (builder, seen) = (StreamsBuilder::new(), Arc::new(AtomicU64::new(0)));
            let stream = builder.stream::<String, String>("in");
            stream
                .map_values(move |_, _| seen.fetch_add(1, Ordering::Relaxed).min(most).to_string())
                .to("out");
            let inputs = vec![InputRecord::new("in", "key", "value", 1_000)];
            let failure = simulate(&builder.build().unwrap(), inputs, 0..1).unwrap_err();
            assert!(
                failure.what.contains("outside its stores") && failure.trace.is_empty(),
                "{failure}"
            );
        }
    }

    #[test]
    fn a_simulation_without_input_or_without_seeds_does_not_pass() {
        let builder = StreamsBuilder::new();
        builder.stream::<String, String>("in").to("out");
        let (topology, record) = (builder.build().unwrap(), InputRecord::new("in", "key", "value", 1_000));
        for (inputs, seeds) in [(Vec::new(), 0..3), (vec![record], 3..3)] {
            let failure = simulate(&topology, inputs, seeds).unwrap_err();
            assert!(failure.what.contains("nothing to simulate"), "{failure}");
        }
    }

    #[test]
    fn late_records_after_a_repartition_are_reported_as_the_cause() {
        let builder = StreamsBuilder::new();
        let stream = builder
            .stream::<String, String>("in")
            .select_key(|_, _| "all".to_owned());
        let windows = stream
            .group_by_key()
            .windowed_by(TimeWindows::of(MINUTE).grace(std::time::Duration::ZERO));
        windows.count("counts").to_stream().to("out");
        let inputs = (0..50).map(|at| InputRecord::new("in", format!("key-{}", at % 7), "value", 10_000 * at));
        let (topology, inputs) = (builder.build().unwrap(), Vec::from_iter(inputs));
        simulate(&topology, inputs.clone(), 0..3).unwrap();
        let arrival =
            streams_dsl::StreamsConfig::new("app", "").processing_order(streams_dsl::ProcessingOrder::Arrival);
        let failure = simulate(&topology.with_time_settings(&arrival), inputs, 0..30).unwrap_err();
        assert!(failure.what.contains("dropped as late"), "{failure}");
    }
}
