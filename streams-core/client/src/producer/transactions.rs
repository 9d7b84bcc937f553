//! The transactional calls, and which of them may be retried.
//!
//! A call that times out continues inside librdkafka, and the next call receives its outcome. If librdkafka confuses
//! the two, it aborts the process (`rd_assert` is active in release builds too). From its source (`rdkafka_txnmgr.c` of
//! 2.12 and 2.16):
//!
//! | call | after a timeout |
//! |---|---|
//! | `init_transactions` | may be retried: it waits for the same request, and no other call may come first |
//! | `begin_transaction` | cannot time out: it does not wait |
//! | `flush` | may be retried: it changes nothing |
//! | `send_offsets_to_transaction` | may be retried: it returns only when its requests are answered or abandoned |
//! | `commit_transaction` | no retry and no later call; see below |
//! | `abort_transaction` | no retry: a later commit or begin is mistaken for it in the same way |
//!
//! If a retried commit times out in its first step, the client mistakes the `EndTxn` response for that of an abort and
//! exits with "Invalid transaction state transition". An abort has another unguarded transition: a record that times
//! out is reported to the transaction just after its delivery report, when the abort may have finished. So an abort is
//! requested only while no record can time out.
//! If a call must not be repeated, a new producer with the same transactional id resolves the transaction it left.
//!
//! An abort also purges queued records and reuses their sequence numbers (`rd_kafka_toppar_purge_queues`), although a
//! record that waits for a retry may already be in the log. The broker would acknowledge an equal batch of the next
//! transaction as a duplicate, without writing it. A producer that has purged a record is therefore not used again.

use std::sync::atomic::Ordering;
use std::sync::{Mutex, OnceLock, PoisonError};

use super::{GroupIdentity, OffsetCommit, TransactionalProducer};
use crate::deadline::{Deadline, native_ms};
use crate::errors::{RecoveryAction, TxnError, TxnErrorClass};
use crate::ffi::error::{NativeError, code};
use crate::ffi::list::PartitionList;
use crate::ffi::produce::GroupMetadata;

/// How long before the earliest record timeout an abort must finish, in milliseconds.
const ABORT_MARGIN_MS: u64 = 250;

/// The longest time that an abort waits for queued records, in milliseconds.
const DRAIN_MS: u64 = 5_000;

// The causes of an unusable producer.
const FAILED_CALL: &str = "an earlier call failed";
const DISCARDED_RECORDS: &str = "an abort discarded records that may be in the log";
const LATE_REQUEST: &str = "a request got no response and could still alter the next transaction";

/// The known state of the client's transaction.
#[derive(Debug)]
pub(super) struct TransactionState {
    /// Why the client can only be dropped, if so.
    given_up: OnceLock<&'static str>,
    /// How long a record may wait for its delivery.
    record_ms: u64,
    /// The earliest time at which a record of the open transaction can time out.
    records_end: Mutex<Option<Deadline>>,
}

impl TransactionState {
    /// Creates the state for a client with these settings.
    pub(super) fn new(settings: &[(String, String)]) -> Self {
        const LIBRDKAFKAS_MS: u64 = 60_000;
        let last = |names: &[&str]| {
            let mut given = settings.iter().rev().filter(|(name, _)| names.contains(&name.as_str()));
            given.find_map(|(_, value)| value.parse::<u64>().ok())
        };
        let record_ms = last(&["message.timeout.ms", "delivery.timeout.ms"]);
        // Without a delivery timeout, a record has the transaction's timeout. 0 means no limit.
        let record_ms = record_ms.or_else(|| last(&["transaction.timeout.ms"]));
        TransactionState {
            given_up: OnceLock::new(),
            record_ms: match record_ms.unwrap_or(LIBRDKAFKAS_MS) {
                0 => u64::MAX,
                record_ms => record_ms,
            },
            records_end: Mutex::new(None),
        }
    }

    fn begun(&self) {
        let end = Deadline::after_ms(self.record_ms);
        *self.records_end.lock().unwrap_or_else(PoisonError::into_inner) = Some(end);
    }

    /// Returns how long an abort may take, in milliseconds.
    fn abort_ms(&self) -> u64 {
        let end = *self.records_end.lock().unwrap_or_else(PoisonError::into_inner);
        end.map_or(u64::MAX, |end| end.remaining_ms().saturating_sub(ABORT_MARGIN_MS))
    }

    /// Marks the client as unusable. The first cause is kept.
    fn give_up(&self, cause: &'static str) {
        self.given_up.get_or_init(|| cause);
    }
}

impl TransactionalProducer {
    /// Takes over the transactional id, fencing its older producers and resolving their open transaction. Do not read
    /// anything that depends on committed data until this returns.
    ///
    /// # Errors
    /// `Retriable` on timeout (call it again); otherwise the broker's error.
    pub fn init_transactions(&self, timeout_ms: u64) -> Result<(), TxnError> {
        const INIT: &str = "init_transactions";
        self.usable(INIT)?;
        self.whole(INIT, timeout_ms, |timeout_ms| self.client.init_transactions(timeout_ms))
    }

    /// Begins a transaction, if there is a transactional id, and a new report epoch. Returns the epoch's number.
    ///
    /// # Errors
    /// Fails if the producer is not initialized, has an open transaction or has failed fatally. If a request of an
    /// earlier transaction got no response and could still alter this one, the error is `Fatal`, and the producer must
    /// be replaced.
    pub fn begin(&self) -> Result<u32, TxnError> {
        const BEGIN: &str = "begin_transaction";
        if self.transactional {
            if self.client.late_requests().are_possible() {
                self.standing.give_up(LATE_REQUEST);
            }
            self.usable(BEGIN)?;
            if let Err(error) = self.client.begin_transaction() {
                let error = self.failed(BEGIN, error);
                if error.class != TxnErrorClass::Abortable {
                    self.standing.give_up(FAILED_CALL);
                }
                return Err(error);
            }
            self.standing.begun();
        }
        self.taken.store(0, Ordering::Relaxed);
        Ok(self.epoch.fetch_add(1, Ordering::Relaxed) + 1)
    }

    /// Adds input offsets to the transaction. The group cannot fence a transaction without offsets, so include every
    /// task that did any work, even if its offsets are unchanged.
    ///
    /// The call may exceed `timeout_ms`, because it waits up to `socket.timeout.ms` for a request in flight, and
    /// without a limit while the group has no reachable coordinator.
    ///
    /// # Errors
    /// `Abortable` with [`AbortAndRejoin`](RecoveryAction::AbortAndRejoin) if the group does not know this member or
    /// its epoch; `Fatal` if fenced; `Retriable` if the call should be repeated with the same arguments.
    pub fn send_offsets(
        &self,
        offsets: &[OffsetCommit],
        group: &GroupIdentity,
        timeout_ms: u64,
    ) -> Result<(), TxnError> {
        const SENDING: &str = "send_offsets_to_transaction";
        self.usable(SENDING)?;
        let failed = |error| self.failed(SENDING, error);
        let mut list = PartitionList::with_capacity(offsets.len()).map_err(failed)?;
        for commit in offsets {
            let OffsetCommit {
                topic,
                partition,
                offset,
                leader_epoch,
                metadata,
            } = commit;
            list.add_commit(&self.client, topic, *partition, *offset, *leader_epoch, metadata)
                .map_err(failed)?;
        }
        let GroupIdentity {
            group_id,
            member_id,
            member_epoch,
            instance_id,
        } = group;
        let group = GroupMetadata::new(group_id, *member_epoch, member_id, instance_id.as_deref()).map_err(failed)?;
        self.whole(SENDING, timeout_ms, |timeout_ms| {
            let call = || self.client.send_offsets(&list, &group, timeout_ms);
            self.client.coordinator_wait().during(call)
        })
    }

    /// Waits for records in flight, then commits the transaction.
    ///
    /// # Errors
    /// `Abortable` if the transaction was not committed and can be aborted. `Fatal` if the producer must be replaced,
    /// including on timeout: the outcome is then unknown until the new producer's
    /// [`init_transactions`](Self::init_transactions) resolves it. Never retry: later calls have no effect.
    pub fn commit(&self, timeout_ms: u64) -> Result<(), TxnError> {
        const COMMIT: &str = "commit_transaction";
        self.usable(COMMIT)?;
        self.shared.is_committing.store(true, Ordering::Relaxed);
        let result = self.client.commit_transaction(native_ms(timeout_ms));
        self.shared.is_committing.store(false, Ordering::Relaxed);
        result.map_err(|error| self.settled_by_another(self.failed(COMMIT, error)))?;
        self.client.late_requests().committed();
        Ok(())
    }

    /// Aborts the transaction, and discards the epoch's delivery reports, including late ones.
    ///
    /// Queued records get up to half of `timeout_ms` to be delivered first. If any must be discarded instead, or was
    /// sent without a response, the next [`begin`](Self::begin) fails with `Fatal`, so that a new producer takes over.
    ///
    /// # Errors
    /// `Fatal` if the producer must be replaced, which also ends the transaction. This includes a timeout, and a
    /// transaction so old that its records may time out.
    pub fn abort(&self, timeout_ms: u64) -> Result<(), TxnError> {
        const ABORT: &str = "abort_transaction";
        let is_drained = self.transactional && self.usable(ABORT).is_ok() && self.drain(timeout_ms / 2);
        self.shared.tally().drop_through(self.epoch());
        if !self.transactional {
            return Ok(());
        }
        self.usable(ABORT)?;
        if !is_drained {
            self.standing.give_up(DISCARDED_RECORDS);
        } else if self.client.late_requests().may_have_records() {
            self.standing.give_up(LATE_REQUEST);
        }
        let left_ms = self.standing.abort_ms();
        let aborted = match left_ms {
            0 => Err(NativeError {
                retriable: true,
                ..NativeError::new(
                    code::TIMED_OUT,
                    "records of the transaction may have exceeded their delivery timeout",
                )
            }),
            _ => self.client.abort_transaction(native_ms(timeout_ms.min(left_ms))),
        };
        aborted.map_err(|error| {
            let mut error = self.settled_by_another(self.failed(ABORT, error));
            if error.class == TxnErrorClass::Abortable {
                // Retrying a rejected abort does not help.
                self.standing.give_up(FAILED_CALL);
                error.class = TxnErrorClass::Fatal;
            }
            error
        })
    }

    /// Waits for the epoch's delivery reports. Returns whether every record has one; a purged record has none.
    fn drain(&self, timeout_ms: u64) -> bool {
        let wait_ms = timeout_ms.min(self.standing.abort_ms()).min(DRAIN_MS);
        self.flush(wait_ms).is_ok() && self.unreported(&self.reports(self.epoch())) == 0
    }

    /// Finds the cause of a send's uninformative "wrong state" error by trying to begin another transaction. The client
    /// rejects that call with the real reason, and nothing can be committed by mistake.
    pub fn why_not(&self) -> TxnError {
        match self.begin() {
            Err(error) => error,
            Ok(_) => self.settled_by_another(self.failed(
                "begin_transaction",
                NativeError::new(
                    code::STATE,
                    "records were sent in a transaction that the client did not know about",
                ),
            )),
        }
    }

    /// Marks the client as unusable after an error that leaves the transaction's state unknown.
    fn settled_by_another(&self, mut error: TxnError) -> TxnError {
        if matches!(
            error.reaction(),
            RecoveryAction::Again | RecoveryAction::ReplaceProducer
        ) && error.class != TxnErrorClass::Fatal
        {
            error.class = TxnErrorClass::Fatal;
            error.message += "; the transaction's outcome is unknown until a new producer resolves it";
        }
        if error.class != TxnErrorClass::Abortable {
            self.standing.give_up(FAILED_CALL);
        }
        error
    }

    /// Fails if the client has been given up.
    fn usable(&self, call: &'static str) -> Result<(), TxnError> {
        let Some(cause) = self.standing.given_up.get() else {
            return Ok(());
        };
        let text = format!("the producer is unusable because {cause}; create a new one with the same transactional.id");
        let error = NativeError {
            fatal: true,
            ..NativeError::new(code::STATE, text)
        };
        Err(self.failed(call, error))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn settings(pairs: &[(&str, &str)]) -> Vec<(String, String)> {
        let owned = |(name, value): &(&str, &str)| ((*name).to_owned(), (*value).to_owned());
        pairs.iter().map(owned).collect()
    }

    fn producer() -> TransactionalProducer {
        let config = [("bootstrap.servers", "127.0.0.1:1"), ("transactional.id", "t")];
        TransactionalProducer::new(settings(&config)).unwrap()
    }

    #[test]
    fn record_timeout_matches_the_librdkafka_delivery_timeout() {
        for (given, record_ms) in [
            (&[][..], 60_000),
            (&[("transaction.timeout.ms", "10000")], 10_000),
            (
                &[("message.timeout.ms", "7000"), ("transaction.timeout.ms", "10000")],
                7_000,
            ),
            (
                &[("message.timeout.ms", "7000"), ("delivery.timeout.ms", "8000")],
                8_000,
            ),
            (&[("message.timeout.ms", "0")], u64::MAX),
        ] {
            assert_eq!(
                TransactionState::new(&settings(given)).record_ms,
                record_ms,
                "{given:?}"
            );
        }
    }

    #[test]
    fn rule_1_7_producer_is_not_used_after_unknown_outcome() {
        let producer = producer();
        let timed_out = NativeError {
            retriable: true,
            ..NativeError::new(code::TIMED_OUT, "too late")
        };
        let error = producer.settled_by_another(producer.failed("commit_transaction", timed_out));
        assert_eq!(error.reaction(), RecoveryAction::ReplaceProducer, "{error}");
        assert!(!error.is_fenced(), "{error}");
        let calls = [
            producer.commit(1_000),
            producer.abort(1_000),
            producer.init_transactions(1_000),
            producer.begin().map(|_| ()),
        ];
        for refused in calls {
            let error = refused.unwrap_err();
            assert_eq!(error.reaction(), RecoveryAction::ReplaceProducer, "{error}");
            assert!(error.message.contains("create a new one"), "{error}");
        }
    }

    #[test]
    fn a_transaction_that_can_be_aborted_leaves_its_producer_usable() {
        let producer = producer();
        let refused = NativeError {
            abortable: true,
            ..NativeError::new(code::MSG_TIMED_OUT, "not delivered")
        };
        let error = producer.settled_by_another(producer.failed("commit_transaction", refused));
        assert_eq!(error.reaction(), RecoveryAction::AbortAndRewind, "{error}");
        assert!(producer.usable("abort_transaction").is_ok());
    }

    #[test]
    fn abort_is_skipped_when_records_may_time_out() {
        let standing = TransactionState::new(&settings(&[("message.timeout.ms", "100")]));
        assert_eq!(standing.abort_ms(), u64::MAX, "nothing was sent");
        standing.begun();
        assert_eq!(standing.abort_ms(), 0);
        let standing = TransactionState::new(&settings(&[("message.timeout.ms", "60000")]));
        standing.begun();
        assert!(standing.abort_ms() > 50_000);
    }
}
