//! The relay's state machine, without a clock, a database or Kafka.
//!
//! **This module is internal, and may change in any release.** It is public for the tests that inject faults.
//!
//! Every failure recovers through the startup path: open a new producer with the slot's transactional id, which fences
//! older ones, read the last receipt and resolve the rows from it. A lost connection, a commit without a response,
//! fencing and a crash are therefore one case and share their tests.

use super::choose::{Refusal, blamed};

/// The initial and maximum poll interval of an idle relay, in milliseconds. It doubles in between.
const IDLE_MS: (u64, u64) = (20, 250);
/// The initial and maximum backoff after a failure, in milliseconds. It doubles in between.
const FAILURE_MS: (u64, u64) = (100, 10_000);
/// How long to wait when all slots are owned, in milliseconds.
const SPARE_MS: u64 = 1_000;
/// How long to send rows before deleting more old ones, in milliseconds.
const BETWEEN_DELETIONS_MS: i64 = 100;

/// Proof that Kafka committed a slot's batch, written in the same transaction as the batch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Receipt {
    /// The batch's number.
    pub batch: i64,
    /// The receipt's offset in the slot's partition.
    pub offset: i64,
}

/// A slot as held by its owner. Each new owner has a higher epoch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Slot {
    /// The slot number, from 0.
    pub number: i32,
    /// The owner's epoch.
    pub epoch: i64,
    /// The last receipt recorded in the database.
    pub receipt: Option<Receipt>,
}

/// The next step for the worker to execute.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Effect {
    /// Take an unowned slot.
    TakeSlot,
    /// Replace the producer with a new one for the slot's transactional id, which fences older ones and ends their
    /// transaction.
    OpenProducer(Slot),
    /// Read the slot's last receipt, starting from the known one.
    ReadReceipt(Slot),
    /// Mark the receipt's batch as sent and release the slot's other claims.
    Settle(Slot, Option<Receipt>),
    /// Claim up to this many rows.
    Claim(Slot, usize),
    /// Begin a transaction, send the claimed rows and the receipt, and wait for delivery.
    Send(Slot, i64),
    /// Commit the transaction.
    Commit(Slot, i64),
    /// Mark the rows of the batch as sent.
    MarkSent(Slot, Receipt),
    /// Release the batch's rows. The listed ones were rejected.
    Release(Slot, i64, Vec<Refusal>),
    /// Renew the lease, delete expired sent rows and check for orphaned slots.
    KeepHouse(Slot),
    /// Release the slot.
    Leave(Slot),
    /// Wait for this many milliseconds.
    Wait(u64),
    /// The relay has stopped and released its slot.
    Stopped,
}

/// The outcome of a step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// The step succeeded and has no result.
    Done,
    /// The slot that was taken, or `None` if all are owned.
    Slot(Option<Slot>),
    /// The last receipt.
    Receipt(Option<Receipt>),
    /// The claimed batch and its row count, or `None` if no row is due.
    Claimed(Option<(i64, usize)>),
    /// Kafka rejected some rows, so the batch will not be committed.
    Refused(Vec<Refusal>),
    /// The batch was committed. Contains the receipt's offset, if the broker reported it.
    Committed(Option<i64>),
    /// The lease was renewed.
    Kept {
        /// Whether another slot has claimed rows but no owner.
        orphans: bool,
        /// Whether more sent rows remain to be deleted.
        more: bool,
    },
    /// Another relay owns the slot.
    Lost,
    /// The step failed, or its outcome is unknown.
    Failed,
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum State {
    Outside,
    Taken(Slot),
    Opened(Slot),
    Known(Slot, Option<Receipt>),
    Ready(Slot),
    Claimed(Slot, i64, usize),
    Sent(Slot, i64),
    Committed(Slot, Receipt),
    Refused(Slot, i64, Vec<Refusal>),
    Leaving(Slot),
}

impl State {
    fn slot(&self) -> Option<Slot> {
        match self {
            State::Outside => None,
            State::Taken(slot)
            | State::Opened(slot)
            | State::Known(slot, _)
            | State::Ready(slot)
            | State::Claimed(slot, ..)
            | State::Sent(slot, _)
            | State::Committed(slot, _)
            | State::Refused(slot, ..)
            | State::Leaving(slot) => Some(*slot),
        }
    }
}

/// The state machine of one relay.
///
/// # Example
/// ```
/// use streams_outbox::internal::steps::{Effect, Outcome, RelayCore, Slot};
/// let mut core = RelayCore::new(500, 1_000);
/// assert_eq!(core.next(0), Effect::TakeSlot);
/// let slot = Slot { number: 0, epoch: 1, receipt: None };
/// core.on(0, Outcome::Slot(Some(slot)));
/// assert_eq!(core.next(0), Effect::OpenProducer(slot)); // resolve the previous owner's batch before sending
/// ```
#[derive(Debug)]
pub struct RelayCore {
    state: State,
    batch_rows: usize,
    /// The size limit of the next claim, which is reduced while isolating a rejected row.
    rows: usize,
    keep_house_ms: i64,
    next_house_ms: i64,
    wait_ms: u64,
    /// Whether the last step was a wait, whose outcome is ignored.
    waits: bool,
    idle_ms: u64,
    failure_ms: u64,
    stopping: bool,
}

impl RelayCore {
    /// Creates a state machine with batches of at most `batch_rows` rows and housekeeping every `keep_house_ms`.
    #[must_use]
    pub fn new(batch_rows: usize, keep_house_ms: i64) -> Self {
        RelayCore {
            state: State::Outside,
            batch_rows: batch_rows.max(1),
            rows: batch_rows.max(1),
            keep_house_ms,
            next_house_ms: i64::MIN,
            wait_ms: 0,
            waits: false,
            idle_ms: IDLE_MS.0,
            failure_ms: FAILURE_MS.0,
            stopping: false,
        }
    }

    /// Requests a stop after the current batch.
    pub fn stop(&mut self) {
        self.stopping = true;
    }

    /// Returns the next step. `now_ms` is milliseconds on any monotonic clock. Repeated calls return the same step,
    /// unless it is a wait.
    pub fn next(&mut self, now_ms: i64) -> Effect {
        let wait_ms = std::mem::take(&mut self.wait_ms);
        self.waits = wait_ms > 0 && !self.stopping;
        if self.waits {
            return Effect::Wait(wait_ms);
        }
        if let (true, State::Taken(slot) | State::Ready(slot)) = (self.stopping, &self.state) {
            // The slot's next owner resolves any remaining claims.
            self.state = State::Leaving(*slot);
        }
        match &self.state {
            State::Outside if self.stopping => Effect::Stopped,
            State::Outside => Effect::TakeSlot,
            State::Leaving(slot) => Effect::Leave(*slot),
            State::Taken(slot) => Effect::OpenProducer(*slot),
            State::Opened(slot) => Effect::ReadReceipt(*slot),
            State::Known(slot, receipt) => Effect::Settle(*slot, *receipt),
            State::Ready(slot) if now_ms >= self.next_house_ms => Effect::KeepHouse(*slot),
            State::Ready(slot) => Effect::Claim(*slot, self.rows),
            State::Claimed(slot, batch, _) => Effect::Send(*slot, *batch),
            State::Sent(slot, batch) => Effect::Commit(*slot, *batch),
            State::Committed(slot, receipt) => Effect::MarkSent(*slot, *receipt),
            State::Refused(slot, batch, refusals) => Effect::Release(*slot, *batch, refusals.clone()),
        }
    }

    /// Applies the outcome of the last step.
    pub fn on(&mut self, now_ms: i64, outcome: Outcome) {
        if std::mem::take(&mut self.waits) {
            return;
        }
        let state = std::mem::replace(&mut self.state, State::Outside);
        self.state = match (state, outcome) {
            (State::Leaving(_), _) | (_, Outcome::Lost) => State::Outside,
            // After any failure, redo the producer, the receipt and the rows, in this order.
            (state, Outcome::Failed) => {
                self.fail();
                state.slot().map_or(State::Outside, State::Taken)
            }
            (State::Outside, Outcome::Slot(Some(slot))) => State::Taken(slot),
            (State::Outside, _) => {
                self.wait_ms = SPARE_MS;
                State::Outside
            }
            (State::Taken(slot), _) => State::Opened(slot),
            (State::Opened(slot), Outcome::Receipt(receipt)) => State::Known(slot, receipt),
            (State::Known(slot, receipt), Outcome::Done) => {
                let receipt = receipt.or(slot.receipt);
                State::Ready(Slot { receipt, ..slot })
            }
            (State::Ready(slot), Outcome::Kept { orphans, more }) => {
                let pause_ms = if more { BETWEEN_DELETIONS_MS } else { self.keep_house_ms };
                self.next_house_ms = now_ms + pause_ms;
                // The startup path resolves the dead owner's claims.
                if orphans {
                    State::Leaving(slot)
                } else {
                    State::Ready(slot)
                }
            }
            (State::Ready(slot), Outcome::Claimed(Some((batch, rows)))) => {
                self.idle_ms = IDLE_MS.0;
                State::Claimed(slot, batch, rows)
            }
            (State::Ready(slot), _) => {
                self.failure_ms = FAILURE_MS.0;
                self.wait_ms = self.idle_ms;
                self.idle_ms = (self.idle_ms * 2).min(IDLE_MS.1);
                State::Ready(slot)
            }
            (State::Claimed(slot, batch, rows), Outcome::Refused(refusals)) => {
                let blamed = blamed(refusals, rows);
                self.rows = match blamed.is_empty() {
                    true => (rows / 2).max(1),
                    false => self.rows,
                };
                State::Refused(slot, batch, blamed)
            }
            (State::Claimed(slot, batch, _), _) => State::Sent(slot, batch),
            (State::Sent(slot, batch), Outcome::Committed(offset)) => {
                // The offset is only where the next search starts, so an older one is safe.
                let offset = offset.or(slot.receipt.map(|receipt| receipt.offset)).unwrap_or(0);
                State::Committed(slot, Receipt { batch, offset })
            }
            (State::Committed(slot, receipt), _) => {
                self.failure_ms = FAILURE_MS.0;
                self.rows = (self.rows * 2).min(self.batch_rows);
                let receipt = Some(receipt);
                State::Ready(Slot { receipt, ..slot })
            }
            // The transaction with the rejected rows is still open. The next producer aborts it.
            (State::Refused(slot, ..), _) => State::Taken(slot),
            // The recovery path also handles an unexpected outcome.
            (state, _) => {
                self.fail();
                state.slot().map_or(State::Outside, State::Taken)
            }
        };
    }

    fn fail(&mut self) {
        self.wait_ms = self.failure_ms;
        self.failure_ms = (self.failure_ms * 2).min(FAILURE_MS.1);
    }
}
