//! The checks without transactions: at-least-once loses nothing, at-most-once duplicates nothing, and neither happens
//! in a run that discarded no work.

use std::collections::BTreeMap;

use streams_core::config::ProcessingGuarantee;
use streams_core::test_driver::LogRecord;

use super::{Written, text, value_of};
use crate::simulate::scenario::Compare;

/// How often each record occurs.
type Times = BTreeMap<String, usize>;

impl Written {
    /// Returns the numbers of surplus and missing output records, each with its counter name.
    pub(in crate::simulate) fn more_and_less(&self, expected: &Written) -> [(&'static str, u64); 2] {
        let (mut more, mut less) = (0, 0);
        for (topic, records) in &expected.outputs {
            let found = times(self.of_topic(topic), Compare::AnyOrder);
            let expected = times(records, Compare::AnyOrder);
            let over = |of: &Times, than: &Times| -> usize {
                let each = of.iter();
                each.map(|(record, times)| times.saturating_sub(than.get(record).copied().unwrap_or(0)))
                    .sum()
            };
            more += over(&found, &expected) as u64;
            less += over(&expected, &found) as u64;
        }
        [
            ("output records more than without faults", more),
            ("output records less than without faults", less),
        ]
    }

    /// Returns the first violation in a run without transactions. `gave_up` is whether the run discarded uncommitted
    /// work.
    pub(crate) fn breaks(
        &self,
        expected: &Written,
        compare: impl Fn(&str) -> Compare,
        guarantee: ProcessingGuarantee,
        gave_up: bool,
    ) -> Option<String> {
        if !gave_up {
            let difference = self.difference(expected, compare);
            return difference.map(|what| format!("although no work was discarded: {what}"));
        }
        let at_least = guarantee == ProcessingGuarantee::AtLeastOnce;
        for (topic, records) in &expected.outputs {
            let (found, compare) = (self.of_topic(topic), compare(topic));
            let what = match (compare, at_least) {
                (Compare::Latest, true) => latest_differs(found, records),
                // Lost records are missing from results too, and which results are valid depends on the topology.
                (Compare::Latest, false) | (Compare::ByLaw, _) => None,
                (_, true) => lost(found, records, compare),
                (_, false) => doubled(found, records, compare),
            };
            if let Some(what) = what {
                return Some(format!("{topic} (compared by {compare:?}): {what}"));
            }
        }
        // If duplicates must not change a result, they do not change the stored state either.
        let results = expected.outputs.keys().all(|topic| compare(topic) == Compare::Latest);
        at_least
            .then(|| self.changelogs_differ(expected, &compare))
            .flatten()
            .filter(|_| results)
    }
}

fn latest_differs(found: &[(i32, LogRecord)], expected: &[(i32, LogRecord)]) -> Option<String> {
    super::first_difference(&super::last_values(found), &super::last_values(expected))
}

fn times(records: &[(i32, LogRecord)], compare: Compare) -> Times {
    let mut times = Times::new();
    for (partition, record) in records {
        let (key, value) = (text(record.key.as_deref()), value_of(record));
        let record = match compare {
            Compare::Values => format!("{key}/{partition}: {value}"),
            _ => format!("{key}/{partition}: {value} at {}", record.timestamp_ms),
        };
        *times.entry(record).or_default() += 1;
    }
    times
}

fn lost(found: &[(i32, LogRecord)], expected: &[(i32, LogRecord)], compare: Compare) -> Option<String> {
    let (found, expected) = (times(found, compare), times(expected, compare));
    let of = |record: &String| found.get(record).copied().unwrap_or(0);
    let lost = expected.iter().find(|(record, times)| of(record) < **times);
    let unknown = found.keys().find(|record| !expected.contains_key(*record));
    lost.map(|(record, times)| format!("{record} appears {} times instead of {times}: it was lost", of(record)))
        .or_else(|| unknown.map(|record| format!("{record} is not in the expected output")))
}

fn doubled(found: &[(i32, LogRecord)], expected: &[(i32, LogRecord)], compare: Compare) -> Option<String> {
    let (found, expected) = (times(found, compare), times(expected, compare));
    let of = |record: &String| expected.get(record).copied().unwrap_or(0);
    let doubled = found.iter().find(|(record, times)| of(record) < **times);
    doubled.map(|(record, times)| format!("{record} appears {times} times instead of {}", of(record)))
}
