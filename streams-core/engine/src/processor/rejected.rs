//! Records that their topic does not accept, found before they are sent: the messages, and the production handler's decision.

use std::fmt;

use super::dropped::loss::Failure;
use super::too_large::{TOO_LARGE, TooLarge};
use super::user::ask_handler;
use super::{Decision, DropReason, ErrorStage, HandlerResponse, ProductionDecision, TaskContext, operator};
use crate::TopicPartition;
use crate::error::{Error, FailurePlace, ProcessResult};
use crate::topics::alter_command;
use crate::topics::limits::{INVALID_RECORD, INVALID_TIMESTAMP, Violation};

/// A record that was not written.
#[derive(Debug)]
pub(crate) enum Rejected {
    TooLarge(TooLarge),
    Invalid {
        topic_partition: TopicPartition,
        timestamp_ms: i64,
        violation: Violation,
    },
}

impl Rejected {
    fn topic_partition(&self) -> &TopicPartition {
        match self {
            Rejected::TooLarge(TooLarge { topic_partition, .. }) | Rejected::Invalid { topic_partition, .. } => {
                topic_partition
            }
        }
    }

    fn violation(&self) -> Violation {
        match self {
            Rejected::TooLarge(_) => Violation::Rejected(TOO_LARGE),
            Rejected::Invalid { violation, .. } => *violation,
        }
    }

    /// Returns librdkafka's name of the error that the broker would return.
    pub(super) fn code(&self) -> &'static str {
        match self.violation() {
            Violation::Time(_) => INVALID_TIMESTAMP,
            Violation::NullKey => INVALID_RECORD,
            Violation::Rejected(code) => code,
        }
    }

    /// Returns Java's exception class, for the dead letter, and the reason under which the drop is counted.
    fn class_and_reason(&self) -> (&'static str, DropReason) {
        match self.code() {
            TOO_LARGE => ("RecordTooLargeException", DropReason::TooLarge),
            INVALID_TIMESTAMP => ("InvalidTimestampException", DropReason::InvalidTimestamp),
            _ if self.violation() == Violation::NullKey => ("InvalidRecordException", DropReason::NullKey),
            _ => ("InvalidRecordException", DropReason::Unwritable),
        }
    }

    /// Returns how to make the topic accept the record.
    fn remedy(&self) -> String {
        let topic = &self.topic_partition().topic;
        match self.violation() {
            Violation::Time(limit) => {
                let command = alter_command(topic, &[(limit.setting, &i64::MAX.to_string())]);
                format!("correct the timestamp, or remove the limit with {command}")
            }
            Violation::NullKey => "give the record a key, or write to a topic that is not compacted".to_owned(),
            Violation::Rejected(TOO_LARGE) => "raise max.message.bytes of that topic (kafka-configs.sh --alter) and, if this \
                 client's limit is lower, producer.max.request.size; or set producer.compression.type; or make the record smaller"
                .to_owned(),
            Violation::Rejected(_) => "correct the record, or change that setting (kafka-configs.sh --alter)".to_owned(),
        }
    }

    fn message(&self, place: &FailurePlace) -> String {
        format!("{self}; it was produced from {place}")
    }

    fn error(&self, place: &FailurePlace, note: &str) -> Box<Error> {
        Box::new(Error::Produce {
            topic_partition: self.topic_partition().clone(),
            code: self.code().to_owned(),
            message: format!("{}; {}; {note}", self.message(place), self.remedy()),
        })
    }

    /// Returns the error for a changelog record.
    pub(super) fn as_row(&self, place: &FailurePlace) -> Box<Error> {
        self.error(place, "it is a changelog record, so no handler can skip it")
    }

    /// Returns the error for a dead letter.
    pub(super) fn as_dead_letter(&self, place: &FailurePlace) -> Box<Error> {
        self.error(place, "it is a dead letter, so no handler can skip it")
    }
}

impl fmt::Display for Rejected {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (topic, timestamp_ms, violation) = match self {
            Rejected::TooLarge(too_large) => return too_large.fmt(f),
            Rejected::Invalid {
                topic_partition,
                timestamp_ms,
                violation,
            } => (&topic_partition.topic, timestamp_ms, violation),
        };
        match violation {
            Violation::Time(limit) => write!(
                f,
                "its timestamp {timestamp_ms} is more than {} ms {} the broker's clock, which topic {topic} does not accept \
                 ({setting}, by default the brokers' log.{setting})",
                limit.ms,
                if limit.ahead { "ahead of" } else { "behind" },
                setting = limit.setting,
            ),
            Violation::NullKey => write!(f, "its key is null, and topic {topic} has cleanup.policy=compact"),
            Violation::Rejected(code) => write!(
                f,
                "the broker rejected the record with timestamp {timestamp_ms} for topic {topic}: {}",
                cause_of(code)
            ),
        }
    }
}

/// Returns the settings that can cause a broker's error. The broker's own message is not available.
pub fn cause_of(code: &str) -> &'static str {
    match code {
        TOO_LARGE => "it is larger than the topic's max.message.bytes",
        INVALID_TIMESTAMP => {
            "its timestamp is outside the topic's message.timestamp.after.max.ms or message.timestamp.before.max.ms (by \
             default the brokers' log.message.timestamp.after.max.ms and log.message.timestamp.before.max.ms)"
        }
        _ => {
            "it has a null key while the topic has cleanup.policy=compact, or it failed another broker-side validation"
        }
    }
}

impl TaskContext {
    /// Passes a rejected record to the production handler and writes its dead letter. `Ok` means: continue without it.
    #[cold]
    pub(super) fn handle_rejected(&mut self, rejected: &Rejected) -> ProcessResult {
        self.note_failure(ErrorStage::Production, None, rejected);
        let place = self.place();
        let (topic, message) = (&rejected.topic_partition().topic, rejected.message(&place));
        let handlers = std::sync::Arc::clone(operator::handlers(self));
        let ask = || handlers.production.handle_send(topic, rejected.code(), &message, false);
        let decision = match ask_handler(ask, ProductionDecision::Fail) {
            ProductionDecision::Resume => Decision::Resume,
            // A retry would be rejected again.
            ProductionDecision::Fail | ProductionDecision::Retry => Decision::Fail,
        };
        let (class, reason) = rejected.class_and_reason();
        let sink = self.drops.rules.sink_of(topic);
        let failure = Failure {
            node: sink.as_deref(),
            reason,
            class,
            message: &rejected.to_string(),
        };
        self.follow_handler(failure, &HandlerResponse::from(decision))?;
        if decision == Decision::Fail {
            let note = "to skip such records, set a production handler that continues \
                        (production.exception.handler=LogAndContinueExceptionHandler)";
            return Err(rejected.error(&place, note));
        }
        Ok(())
    }
}
