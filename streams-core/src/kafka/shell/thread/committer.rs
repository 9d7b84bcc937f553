//! The committer thread. It makes the blocking calls of a commit while the stream thread processes the next epoch.
//!
//! The producer moves to this thread with each call that needs it and moves back with the result, so it is never
//! shared. After a timeout the thread keeps the producer and drops it when the call returns, because a client must not
//! be destroyed during a call.

use std::sync::mpsc::{self, Receiver, RecvTimeoutError, Sender, TryRecvError};
use std::thread::JoinHandle;
use std::time::Duration;

use super::offsets;
use crate::error::{Error, ProcessResult, bug};
use crate::kafka::consumer::WakeHandle;
use crate::kafka::errors::TxnError;
use crate::kafka::group::OffsetCommitter;
use crate::kafka::producer::{GroupIdentity, OffsetCommit, TransactionalProducer};
use crate::kafka::shell::clock::Clock;
use crate::membership::codec::offset_commit::OffsetCommitRequest;
use crate::runtime::CallFailure;

/// The timeout of one attempt of a retriable call, in milliseconds.
pub(super) const SLICE_MS: u64 = 2_000;
/// The longest wait for a commit, in milliseconds. A commit is requested only once, so it gets the transaction's
/// timeout: a coordinator responds late during a failover, and the abort that follows giving up can tear the transaction.
const MAX_COMMIT_MS: u64 = 30_000;
/// How long a stopping thread waits for a call in flight, in milliseconds.
const LAST_WAIT_MS: u64 = 5_000;
/// The grace period after a call's timeout, in milliseconds. If the entire process was paused, the call is about to
/// return.
pub(super) const GRACE_MS: u64 = 200;

/// A call of the producer that waits for the broker.
pub(super) enum ProducerCall {
    /// Wait for every delivery report.
    Flush,
    /// Wait for the manifest, then add the offsets to the transaction.
    SendOffsets(Vec<OffsetCommit>, GroupIdentity),
    /// Commit the transaction.
    Commit,
}

/// A call, with the client that makes it.
pub(super) enum CommitCall {
    Producer(TransactionalProducer, ProducerCall),
    /// Commit offsets without a transaction, on the group's connection. The producer stays with the stream thread, so
    /// it is not lost if the call never returns.
    Offsets(OffsetCommitter, OffsetCommitRequest),
}

/// The result of a call.
#[allow(clippy::large_enum_variant, reason = "there is one at a time")]
pub(super) enum Returned {
    Producer(TransactionalProducer, ProducerCall, Result<(), TxnError>),
    Offsets(Result<(), CallFailure>),
}

impl CommitCall {
    /// Returns the name of the effect that the call executes.
    fn name(&self) -> &'static str {
        match self {
            CommitCall::Producer(_, ProducerCall::Flush) => "flush",
            CommitCall::Producer(_, ProducerCall::SendOffsets(..)) => "send-offsets",
            CommitCall::Producer(_, ProducerCall::Commit) => "commit",
            CommitCall::Offsets(..) => "commit-offsets",
        }
    }

    fn make(self, commit_ms: u64) -> Returned {
        match self {
            CommitCall::Producer(producer, call) => {
                let result = match &call {
                    ProducerCall::Flush => producer.flush(SLICE_MS),
                    ProducerCall::SendOffsets(offsets, group) => {
                        (producer.flush(SLICE_MS)).and_then(|()| producer.send_offsets(offsets, group, SLICE_MS))
                    }
                    ProducerCall::Commit => producer.commit(commit_ms),
                };
                Returned::Producer(producer, call, result)
            }
            CommitCall::Offsets(group, request) => {
                crate::kafka::shell::hooks::reach("during-offsets");
                let answer = group.commit(request, Duration::from_millis(SLICE_MS));
                Returned::Offsets(offsets::result_of(answer))
            }
        }
    }
}

/// A call that has returned.
pub(super) struct Finished {
    pub(crate) name: &'static str,
    pub(super) returned: Returned,
    /// How long the call took.
    pub(crate) took_ns: u64,
}

/// Makes one call at a time on a dedicated thread.
pub(crate) struct Committer {
    name: String,
    wake: WakeHandle,
    /// How long a commit may take, milliseconds.
    commit_ms: u64,
    line: Line,
    /// The call in flight and its start time in nanoseconds.
    busy: Option<(&'static str, u64)>,
}

/// The channels to and from the thread.
struct Line {
    calls: Option<Sender<CommitCall>>,
    finished: Receiver<Finished>,
    thread: Option<JoinHandle<()>>,
}

impl Line {
    fn open(name: &str, wake: WakeHandle, commit_ms: u64) -> ProcessResult<Self> {
        let (calls, incoming) = mpsc::channel::<CommitCall>();
        let (outgoing, finished) = mpsc::channel();
        let work = move || {
            while let Ok(call) = incoming.recv() {
                let started_ns = Clock::now_ns();
                let finished = Finished {
                    name: call.name(),
                    returned: call.make(commit_ms),
                    took_ns: Clock::now_ns() - started_ns,
                };
                if outgoing.send(finished).is_err() {
                    return;
                }
                wake.wake();
            }
        };
        let thread = std::thread::Builder::new().name(format!("{name}-commit")).spawn(work);
        let thread = thread.map_err(|error| bug(format!("failed to start the commit thread: {error}")))?;
        Ok(Line {
            calls: Some(calls),
            finished,
            thread: Some(thread),
        })
    }
}

impl Committer {
    /// Starts the thread. `wake` ends the stream thread's wait for records when a call has returned.
    pub(crate) fn start(name: &str, wake: WakeHandle, transaction_timeout_ms: i64) -> ProcessResult<Self> {
        let commit_ms = u64::try_from(transaction_timeout_ms).unwrap_or(0);
        let commit_ms = commit_ms.clamp(SLICE_MS, MAX_COMMIT_MS);
        Ok(Committer {
            line: Line::open(name, wake.clone(), commit_ms)?,
            name: name.to_owned(),
            wake,
            commit_ms,
            busy: None,
        })
    }

    /// Submits a call. The producer is returned with its result.
    pub(super) fn submit(&mut self, call: CommitCall) -> ProcessResult {
        let name = call.name();
        let calls = self.line.calls.as_ref().ok_or_else(ended)?;
        calls.send(call).map_err(|_| ended())?;
        self.busy = Some((name, Clock::now_ns()));
        Ok(())
    }

    /// Returns the total time that a call may take, in milliseconds. Sending offsets waits for in-flight responses from
    /// two coordinators; no other call takes longer than a commit.
    fn bound_ms(&self) -> u64 {
        self.commit_ms * 2 + SLICE_MS * 2
    }

    /// Returns the name of the call in flight if it has timed out.
    pub(super) fn overdue(&self) -> Option<&'static str> {
        let (call, since_ns) = self.busy?;
        ((Clock::now_ns() - since_ns) / 1_000_000 >= self.bound_ms()).then_some(call)
    }

    /// Abandons the call in flight and starts a new thread. The old thread keeps the producer, if it has it, and exits
    /// when the call returns.
    ///
    /// # Errors
    /// Fails if the new thread cannot be started.
    pub(crate) fn give_up(&mut self) -> ProcessResult {
        self.line = Line::open(&self.name, self.wake.clone(), self.commit_ms)?;
        self.busy = None;
        Ok(())
    }

    /// Returns whether a call is in flight.
    pub(super) fn is_busy(&self) -> bool {
        self.busy.is_some()
    }

    /// Returns the finished call, if any.
    pub(super) fn try_finished(&mut self) -> ProcessResult<Option<Finished>> {
        if self.busy.is_none() {
            return Ok(None);
        }
        match self.line.finished.try_recv() {
            Ok(finished) => {
                self.busy = None;
                Ok(Some(finished))
            }
            Err(TryRecvError::Empty) => Ok(None),
            Err(TryRecvError::Disconnected) => Err(ended()),
        }
    }

    /// Waits up to `timeout_ms` for the call in flight.
    pub(super) fn wait_finished(&mut self, timeout_ms: u64) -> ProcessResult<Option<Finished>> {
        if self.busy.is_none() {
            return Ok(None);
        }
        match self.line.finished.recv_timeout(Duration::from_millis(timeout_ms)) {
            Ok(finished) => {
                self.busy = None;
                Ok(Some(finished))
            }
            Err(RecvTimeoutError::Timeout) => Ok(None),
            Err(RecvTimeoutError::Disconnected) => Err(ended()),
        }
    }

    /// Takes the producer back, regardless of its call's result. Returns `None` if the committer does not hold it or
    /// the call does not return in time. In the latter case the thread is detached.
    pub(super) fn take_back(&mut self) -> Option<TransactionalProducer> {
        let (call, _) = self.busy?;
        let finished = self.wait_finished(LAST_WAIT_MS).ok().flatten();
        if finished.is_none() {
            tracing::warn!(
                call,
                waited_ms = LAST_WAIT_MS,
                "stopped waiting for a commit call; it continues in the background"
            );
            self.busy = None;
            self.line.thread = None;
        }
        match finished?.returned {
            Returned::Producer(producer, ..) => Some(producer),
            Returned::Offsets(_) => None,
        }
    }
}

impl Drop for Committer {
    /// Stops the thread, unless it is in a call that does not return in time.
    fn drop(&mut self) {
        drop(self.take_back());
        self.line.calls = None;
        if let Some(thread) = self.line.thread.take() {
            // The panic hook has already reported any panic.
            let _ = thread.join();
        }
    }
}

fn ended() -> Box<Error> {
    bug("the commit thread has exited")
}
