//! Passes output buffers to the producer and interprets its rejections and delivery reports.

use super::{Clients, hooked, no_producer};
use crate::TopicPartition;
use crate::codec::offset_copy;
use crate::error::{Error, ProcessResult};
use crate::kafka::errors::{RecoveryAction, TxnErrorClass};
use crate::kafka::producer::{DeliveryFailure, Reports as DeliveryReports};
use crate::kafka::shell::thread::committer::SLICE_MS;
use crate::kafka::shell::thread::offsets;
use crate::runtime::{CallFailure, FailureClass, Outcome, StreamThreadCore, is_last_flush};

/// librdkafka's error for a record sent in a transaction that must be aborted.
const WRONG_STATE: &str = "_STATE";
/// Rejections caused by the record itself, which go to the production handler.
const TOO_LARGE: [&str; 2] = ["MSG_SIZE_TOO_LARGE", "RECORD_LIST_TOO_LARGE"];

impl Clients {
    /// Sends every output buffer. A record that the client rejects as too large never reached the broker, so the
    /// production handler may skip it.
    pub(super) fn send(&mut self, core: &mut StreamThreadCore) -> ProcessResult<Option<Outcome>> {
        if let Some(checks) = &mut self.checks
            && let Err(failure) = checks.commits.before_send(core, &mut checks.io)
        {
            return Ok(Some(Outcome::Failed(failure)));
        }
        let producer = self.producer.as_mut().ok_or_else(no_producer)?;
        let (mut dropped, mut failed_before) = (0, false);
        'all: for outbox in core.outboxes() {
            let mut first = 0;
            while let Err(error) = producer.send_from(outbox, first) {
                let topic_partition = TopicPartition::new(error.topic.clone(), error.partition);
                if !matches!(error.class, TxnErrorClass::Other) {
                    return Ok(Some(class_failed(error.class, &error.name, &error.message)));
                }
                if error.name == WRONG_STATE {
                    failed_before = true;
                    break 'all;
                }
                if self.cluster.replaces_deleted(&error.topic, &error.name)? {
                    return Ok(Some(class_failed(TxnErrorClass::Fatal, &error.name, &error.message)));
                }
                let record = outbox.iter_from(error.index).next();
                let too_large = TOO_LARGE.contains(&&*error.name);
                let message = match too_large {
                    true => self.sizes.above_the_clients(topic_partition.clone(), record.as_ref()),
                    false => error.message + &self.sizes.explain(&self.cluster, &error.topic, &error.name),
                };
                if record.is_some_and(|record| record.slot > 0) || !too_large {
                    // A store must never be ahead of its changelog, whatever the handler decides.
                    return Err(Box::new(Error::Produce {
                        topic_partition,
                        code: error.name,
                        message,
                    }));
                }
                core.may_drop(&topic_partition, &error.name, &message)?;
                dropped += 1;
                first = error.index + 1;
            }
        }
        if failed_before {
            return self.failed_before(core);
        }
        core.outboxes_sent();
        core.count_dropped(dropped);
        Ok(Some(hooked("after-send", Outcome::Done)))
    }

    /// Handles a transaction that accepts no more records because an earlier one failed. That failure determines the
    /// recovery, because it would recur if the transaction were only aborted.
    fn failed_before(&mut self, core: &mut StreamThreadCore) -> ProcessResult<Option<Outcome>> {
        let producer = self.producer()?;
        // librdkafka discards the records in flight, so this returns quickly.
        if let Err(error) = producer.flush(SLICE_MS) {
            tracing::debug!(%error, "records of a failed transaction are still in flight");
        }
        let reports = producer.reports(self.producer_epoch);
        if let Some(replay) = self.replay(core, &reports)? {
            return Ok(Some(replay));
        }
        if let Some(failure) = reports.cause() {
            return self.undelivered(core, failure);
        }
        // No record failed. The cause may be a partition without Write permission, for example.
        let error = self.producer()?.why_not();
        Ok(Some(self.refused(&error)))
    }

    /// Returns whether a record of the open transaction has failed, so that it cannot commit.
    pub(super) fn has_failed_delivery(&self) -> ProcessResult<bool> {
        let reports = self.producer()?.reports(self.producer_epoch);
        Ok(self.transactional && reports.cause().is_some())
    }

    /// Checks the epoch's delivery reports, which must be complete unless a record of the transaction has failed. Returns
    /// `None` if the core already has the outcome.
    pub(super) fn flushed(&mut self, core: &mut StreamThreadCore, now_ms: i64) -> ProcessResult<Option<Outcome>> {
        // Without transactions, an epoch that sent nothing has no producer epoch.
        let reports = match self.transactional || self.sent_epoch == Some(self.flushing_epoch) {
            true => self.producer()?.reports(self.producer_epoch),
            false => DeliveryReports::default(),
        };
        if let Some(replay) = self.replay(core, &reports)? {
            return Ok(Some(replay));
        }
        if !self.transactional {
            let unreported = match self.sent_epoch == Some(self.flushing_epoch) {
                true => self.producer()?.unreported(&reports),
                false => 0,
            };
            return Ok(Some(match offsets::replacing(&reports) {
                Some(failure) => class_failed(TxnErrorClass::Fatal, &failure.name, &failure.message),
                // Their outcome is unknown, so they are sent again.
                None if unreported > 0 => {
                    let message = format!("received no delivery report for {unreported} records");
                    class_failed(TxnErrorClass::Fatal, "_NO_REPORT", &message)
                }
                None => hooked("after-flush-before-offsets", offsets::flushed(&reports)),
            }));
        }
        if let Some(failure) = reports.cause() {
            return self.undelivered(core, failure);
        }
        if self.producer()?.unreported(&reports) > 0 {
            // The client has abandoned the transaction. Ask it for the reason.
            let error = self.producer()?.why_not();
            return Ok(Some(self.refused(&error)));
        }
        if let Some(broker_ms) = reports.append_times_ms.get(&offset_copy::topic_name(&self.group_id)) {
            core.on_broker_time(*broker_ms, now_ms);
        }
        if let Some(checks) = &mut self.checks {
            checks.commits.on_flushed(&reports.outputs);
        }
        let flushed = Outcome::Flushed(offsets::reports_of(&reports));
        Ok(Some(hooked("after-flush-before-offsets", flushed)))
    }

    /// Learns from the delivery reports. Returns the failure that makes the core replace the producer and process the
    /// uncommitted input again, if that gets further than this attempt.
    fn replay(&mut self, core: &mut StreamThreadCore, reports: &DeliveryReports) -> ProcessResult<Option<Outcome>> {
        // At most once, the input is committed before it is processed.
        let can_replay = !core.claims();
        let Some(failure) = reports.cause() else {
            if reports.acked > 0 && is_last_flush(core) && self.sizes.rejections.delivered() {
                core.renew_producer();
            }
            let dropped_records = self.cluster.dropped_records_topic();
            self.has_written_drops |= dropped_records.is_some_and(|topic| reports.restamped.contains_key(topic));
            let restamped = self.sizes.is_restamped(&self.cluster, reports)?;
            let message = "an internal topic appears to overwrite record timestamps";
            return Ok((restamped && can_replay).then(|| class_failed(TxnErrorClass::Fatal, "_RESTAMPED", message)));
        };
        if offsets::replacing(reports).is_some() {
            return Ok(None);
        }
        let learned = self.sizes.rejections.learn(self.cluster.limits(), reports)
            || self.cluster.replaces_deleted(&failure.topic, &failure.name)?;
        self.sizes.shrink_batches(&self.cluster, reports);
        let resized = !reports.rejected.is_empty() && self.sizes.are_batches_too_large(&self.cluster);
        if !learned && !resized {
            return Ok(None);
        }
        if !can_replay {
            core.renew_producer();
            return Ok(None);
        }
        let explanation = self.sizes.explain(&self.cluster, &failure.topic, &failure.name);
        let message = format!("{failure}{explanation}");
        Ok(Some(class_failed(TxnErrorClass::Fatal, &failure.name, &message)))
    }

    /// Handles a record that was not delivered. Returns `None` if the core already has the outcome.
    fn undelivered(
        &mut self,
        core: &mut StreamThreadCore,
        failure: &DeliveryFailure,
    ) -> ProcessResult<Option<Outcome>> {
        let DeliveryFailure {
            topic, name, message, ..
        } = failure;
        match failure.reaction() {
            RecoveryAction::ReplaceProducer => Ok(Some(class_failed(TxnErrorClass::Fatal, name, message))),
            reaction => {
                let retriable = offsets::is_retriable(reaction);
                let message = format!("{message}{}", self.sizes.explain(&self.cluster, topic, name));
                let topic_partition = TopicPartition::new(topic.clone(), failure.partition);
                core.on_undelivered(&topic_partition, name, &message, retriable)
                    .map(|()| None)
            }
        }
    }
}

fn class_failed(class: TxnErrorClass, code: &str, message: &str) -> Outcome {
    let class = match class {
        // A partition leader reports fencing with the second code.
        TxnErrorClass::Fatal if code.contains("FENCED") || code == "INVALID_PRODUCER_EPOCH" => FailureClass::Fenced,
        TxnErrorClass::Fatal => FailureClass::Fatal,
        TxnErrorClass::Abortable => FailureClass::Abortable,
        // A send cannot be retried as a whole, because part of the output buffer is already enqueued.
        TxnErrorClass::Retriable => FailureClass::Abortable,
        TxnErrorClass::Other => FailureClass::Stop,
    };
    Outcome::Failed(CallFailure {
        class,
        code: code.to_owned(),
        message: message.to_owned(),
    })
}
