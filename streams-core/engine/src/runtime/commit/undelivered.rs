//! Records that could not be produced: the production exception handler decides.

use crate::error::{Error, ProcessResult};
use crate::processor::{ProductionDecision, ask_handler};
use crate::runtime::AbortReason;
use crate::runtime::core::StreamThreadCore;
use crate::runtime::step::Step;

pub(super) const NOT_KEPT: &str = " (it cannot be skipped, because it was rejected too late to be kept as a dropped record; filter it out before the sink)";

impl StreamThreadCore {
    /// Passes an undelivered record to the production handler.
    ///
    /// # Errors
    /// Fails if the handler returns `Fail`. Also fails for `Resume`, because a transaction must be aborted once the
    /// broker has rejected one of its records.
    pub fn on_undelivered(
        &mut self,
        topic_partition: &crate::TopicPartition,
        code: &str,
        message: &str,
        retriable: bool,
    ) -> ProcessResult {
        let step = self.in_flight.take();
        if self.commit.closed.is_none() && step != Some(Step::Send) {
            return Ok(()); // The report belongs to an epoch that has since been dropped; its abort is already planned.
        }
        let decision = self.production_decision(&topic_partition.topic, code, message, retriable);
        if decision == ProductionDecision::Retry && retriable {
            self.abort_and_rebuild(AbortReason::Undelivered);
            return Ok(());
        }
        let hint = if decision == ProductionDecision::Resume {
            " (it cannot be skipped, because the broker rejected it inside a transaction)"
        } else {
            ""
        };
        Err(not_produced(topic_partition, code, format!("{message}{hint}")))
    }

    /// Passes a record that the client rejected before sending to the production handler, which may skip it.
    ///
    /// # Errors
    /// Fails unless the handler returns `Resume`.
    pub fn may_drop(&self, topic_partition: &crate::TopicPartition, code: &str, message: &str) -> ProcessResult {
        match self.production_decision(&topic_partition.topic, code, message, false) {
            ProductionDecision::Resume if self.must_keep_records() => {
                Err(not_produced(topic_partition, code, format!("{message}{NOT_KEPT}")))
            }
            ProductionDecision::Resume => Ok(()),
            ProductionDecision::Fail | ProductionDecision::Retry => {
                Err(not_produced(topic_partition, code, message.to_owned()))
            }
        }
    }

    /// Returns whether no record may be skipped after its task has written it, when it can no longer become a dropped record.
    pub(super) fn must_keep_records(&self) -> bool {
        !self.claims()
    }

    /// Returns the production handler's decision on a record that could not be sent. The handler is not called if the
    /// failure is not specific to the record, because it would drop every record. Java:
    /// `RecordCollectorImpl.isFatalException`.
    pub(super) fn production_decision(
        &self,
        topic: &str,
        code: &str,
        message: &str,
        retriable: bool,
    ) -> ProductionDecision {
        if code.ends_with("AUTHORIZATION_FAILED") || code == "TOPIC_EXCEPTION" {
            return ProductionDecision::Fail;
        }
        let handler = &self.handlers.production;
        let ask = || handler.handle_send(topic, code, message, retriable);
        match ask_handler(ask, ProductionDecision::Fail) {
            // A dead letter is the last copy of its record.
            ProductionDecision::Resume if self.handlers.dead_letter_topic.as_deref() == Some(topic) => {
                match retriable {
                    true => ProductionDecision::Retry,
                    false => ProductionDecision::Fail,
                }
            }
            decision => decision,
        }
    }

    /// Counts and logs records that the production handler skipped (`refused-records-total`).
    pub fn count_dropped(&mut self, records: u64) {
        if records > 0 {
            tracing::warn!(
                records,
                "records that could not be sent were dropped, as decided by the production exception handler"
            );
        }
        self.totals.dropped_at_send += records;
    }
}

pub(super) fn not_produced(topic_partition: &crate::TopicPartition, code: &str, message: String) -> Box<Error> {
    Box::new(Error::Produce {
        topic_partition: topic_partition.clone(),
        code: code.to_owned(),
        message,
    })
}
