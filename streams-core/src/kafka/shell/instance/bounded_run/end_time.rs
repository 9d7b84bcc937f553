//! Finds the log time up to which a bounded run has all records. Timers fire up to that time, so it must not be too late.

use std::collections::BTreeMap;

use super::agree::{Ends, REQUEST_TIMEOUT_MS, failed};
use super::ranges::{InputRange, partitions_of};
use super::{Place, RunUntil};
use crate::TopicPartition;
use crate::config::{ProcessingOrder, StreamsConfig};
use crate::error::ProcessResult;
use crate::kafka::admin::{AdminClient, Isolation, OffsetSpec};
use crate::kafka::group::{GroupTarget, LogEnds};
use crate::kafka::shell::clock::Clock;
use crate::kafka::shell::hooks::wall_clock;
use crate::runtime::EndingInputs;

/// The inputs just before their end offsets are listed.
pub(super) struct Written {
    pub(super) clock: Clock,
    /// The wall clock minus `max.input.delay.ms`.
    until_ms: i64,
    /// The log end offsets after that time.
    ends: Ends,
    /// The last log time that the run has requested.
    last_ms: i64,
}

impl Written {
    /// Returns `None` for a run without an end time.
    pub(super) fn now(
        config: &StreamsConfig,
        (admin, target): (&AdminClient, &GroupTarget),
        inputs: &EndingInputs,
        until: &RunUntil,
    ) -> ProcessResult<Option<Self>> {
        let last_ms = match (config.processing_order, &until.end) {
            (ProcessingOrder::LogTime, Place::Latest) => i64::MAX,
            (ProcessingOrder::LogTime, Place::TimeMs(time_ms)) => time_ms.saturating_sub(1),
            _ => return Ok(None),
        };
        let clock = wall_clock();
        let until_ms = clock.now_ms().saturating_sub(config.max_input_delay_ms);
        let list = |partitions: Vec<_>| {
            admin.list_offsets(
                &partitions,
                OffsetSpec::Latest,
                Isolation::ReadUncommitted,
                REQUEST_TIMEOUT_MS,
            )
        };
        let listed = partitions_of(admin, inputs).and_then(list);
        let listed = listed.map_err(|error| failed("listing the end offsets of the inputs", &error))?;
        let mut ends: Ends = listed.into_iter().map(|(at, listed)| (at, listed.offset)).collect();
        if let Err(error) = LogEnds::new(target.clone()).raise(&mut ends) {
            tracing::debug!(%error, "using the high watermarks to find the end time of the bounded run");
        }
        Ok(Some(Written {
            clock,
            until_ms,
            ends,
            last_ms,
        }))
    }

    /// Returns the end time, given how far the brokers' clock is ahead of the wall clock. There is none if a range ends at an
    /// open transaction or at records that wait for replication, because their log times are unknown.
    pub(super) fn end_ms(&self, ranges: &BTreeMap<TopicPartition, InputRange>, offset_ms: i64) -> Option<i64> {
        let is_cut_short = |(at, range): &(&TopicPartition, &InputRange)| {
            range.end >= range.stable && self.ends.get(*at).is_some_and(|end| *end > range.end)
        };
        if let Some((at, _)) = ranges.iter().find(is_cut_short) {
            tracing::warn!(
                topic_partition = %at,
                "an input ends at an open transaction or at records that are not replicated yet; the bounded run fires only \
                 the timers that its records have passed"
            );
            return None;
        }
        Some(self.until_ms.saturating_add(offset_ms).min(self.last_ms))
    }
}
