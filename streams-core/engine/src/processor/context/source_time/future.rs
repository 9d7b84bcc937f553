//! Records whose event time is far ahead of the time at which they were written.

use std::sync::Arc;

use crate::error::ProcessResult;
use crate::fetch::PartitionBatch;
use crate::order::FutureRows;
use crate::processor::dropped::loss::Failure;
use crate::processor::user::ask_handler;
use crate::processor::{Decision, DropReason, HandlerResponse, TaskContext, operator};
use crate::serde::SerdeError;

/// A versioned table's row that applies more than `max.time.ahead.ms` after it was written.
#[derive(Clone, Copy)]
pub(crate) struct FutureRow {
    pub(crate) valid_from_ms: i64,
    /// The time that its partition has reached. The table's history counts from it.
    pub(crate) known_ms: i64,
}

impl TaskContext {
    /// Returns whether an event time is more than `max.time.ahead.ms` after the time at which its record was written.
    #[inline]
    pub(crate) fn is_from_the_future(&self, event_ms: i64, written_ms: i64) -> bool {
        event_ms.saturating_sub(written_ms) > self.source.max_time_ahead_ms
    }

    /// Returns when an input record was written: its Kafka timestamp, or the present if a sender has set that timestamp ahead
    /// (in log-time order, far ahead). The present is the later of the wall clock and the brokers' clock.
    #[inline]
    pub(crate) fn written_ms(&self, batch: &PartitionBatch, index: usize) -> i64 {
        let record_ms = batch.timestamp_ms(index);
        let now_ms = self.now_ms.saturating_add(self.source.clock_skew_ms.max(0));
        let is_plausible = match self.source.cutover_ms {
            None => batch.has_broker_times || record_ms <= now_ms,
            Some(_) => batch.has_broker_times || !self.is_from_the_future(record_ms, now_ms),
        };
        if is_plausible && record_ms >= 0 {
            record_ms
        } else {
            now_ms
        }
    }

    /// Sends the current record to the bad-record stream or else the dead-letter topic, and counts it as dropped. The handler
    /// decides about a versioned table's row, because later results would be wrong without it.
    #[cold]
    pub(crate) fn reject_future_record(
        &mut self,
        source: Option<&str>,
        event_ms: i64,
        rows: FutureRows,
    ) -> ProcessResult {
        let message = format!(
            "the event time {event_ms} is more than max.time.ahead.ms ({}) after {}, the wall clock or the record's Kafka \
             timestamp; correct the sender's clock, or raise max.time.ahead.ms",
            self.source.max_time_ahead_ms, self.current.timestamp_ms
        );
        let failure = Failure {
            node: source,
            reason: DropReason::InvalidTimestamp,
            class: "InvalidTimestampException",
            message: &message,
        };
        if self.route_failure(failure, crate::processor::ErrorStage::Deserialization, None)? {
            return Ok(());
        }
        if rows != FutureRows::Unusable {
            return self.follow_handler(failure, &HandlerResponse::from(Decision::Resume));
        }
        let error = SerdeError::Convert {
            type_name: "a versioned table's row",
            message: format!(
                "{message}. To apply such rows when they are written, read the topic with `scheduled_table`"
            ),
        };
        let (handlers, context) = (Arc::clone(operator::handlers(self)), self.error_context(source));
        let response = ask_handler(
            || handlers.deserialization.handle(&context, "value", &error),
            Decision::Fail.into(),
        );
        self.follow_handler(failure, &response)?;
        match response.decision {
            Decision::Resume => Ok(()),
            Decision::Fail => Err(operator::failed_for_good(self, source.unwrap_or_default(), &error)),
        }
    }
}
