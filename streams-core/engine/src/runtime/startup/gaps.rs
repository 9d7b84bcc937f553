//! Stops an application with state whose input was deleted before it was read. `auto.offset.reset` would continue after the gap, and
//! every later total would lack those records.

use super::StartUps;
use crate::error::{Error, INPUTS, ProcessResult};
use crate::runtime::core::StreamThreadCore;
use crate::{TaskId, TopicPartition};

/// How many gaps an error describes. Its setting names all of them.
const DESCRIBED: usize = 5;

/// The offsets of an input between the committed one and the start of the log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InputGap {
    /// The input.
    pub at: TopicPartition,
    /// The first offset that was not processed.
    pub committed: i64,
    /// The first offset that still exists.
    pub log_start: i64,
}

impl StartUps {
    /// Fails unless `allow.lost.input` names exactly this gap's end.
    pub(super) fn check_gap(&mut self, task: TaskId, gap: InputGap) -> ProcessResult {
        if self.guards.accepted.input.contains(&(gap.at.clone(), gap.log_start)) {
            return Ok(());
        }
        let reason = gaps_reason(std::slice::from_ref(&gap));
        self.refused_gap = Some(gap);
        let store = INPUTS.to_owned();
        Err(Box::new(Error::TaskCorrupted { task, store, reason }))
    }
}

impl StreamThreadCore {
    /// Returns whether a gap in any input stops the application.
    pub(in crate::runtime) fn stops_at_gaps(&self) -> bool {
        self.plan.has_stores()
    }

    /// Returns the gap that has stopped the thread, if one has.
    pub fn refused_gap(&self) -> Option<&InputGap> {
        self.start_ups.refused_gap.as_ref()
    }
}

/// Returns the reason for a stop at these gaps, with the setting that accepts them.
#[must_use]
pub fn gaps_reason(gaps: &[InputGap]) -> String {
    let (mut ranges, mut entries) = (Vec::new(), Vec::new());
    for gap in gaps {
        ranges.push(format!("{} to {} of {}", gap.committed, gap.log_start - 1, gap.at));
        entries.push(format!("{}:{}:{}", gap.at.topic, gap.at.partition, gap.log_start));
    }
    if ranges.len() > DESCRIBED {
        ranges.truncate(DESCRIBED);
        ranges.push(format!("others of {} more partitions", gaps.len() - DESCRIBED));
    }
    format!(
        "input was deleted before it was processed, so the state would lack its records: offsets {}. First raise the \
         retention, so that no more are deleted, and have the producers send those records again if they can. Then accept this \
         gap by starting with `allow.lost.input={}`",
        ranges.join(", "),
        entries.join(",")
    )
}
