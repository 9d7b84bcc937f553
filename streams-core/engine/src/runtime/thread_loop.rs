//! The loop of a stream thread, generic over its clients. Real threads and the simulator both run it.
//!
//! A round applies the group's events, executes effects, fetches, processes, and executes effects again. The loop advances in
//! [steps](ThreadLoop::step). A call that can take time is always the last action of its step, so a simulator can let time
//! pass between two steps where a real client would block.

mod group;
mod io;

use crate::error::{Error, ProcessResult};
use crate::fetch::Fetched;
use group::GroupEvents;
pub use io::ThreadIo;

/// The most records that one round fetches, and that one chunk processes.
const ROUND_RECORDS: usize = 4_000;
/// How long a round may process before effects and the group get their turn.
const ROUND_MS: i64 = 50;
/// A chunk that took no longer than this grows.
const FAST_MS: i64 = 5;
/// The chunk size is reduced if a chunk takes longer than this.
const SLOW_MS: i64 = 20;
/// A chunk reads the clock after its first record and then at this interval, because user code can turn slow at any record.
const CLOCK_RECORDS: usize = 16;
/// How long consecutive effects may take before the loop moves on and can notice a stop. Without a broker, a start-up would
/// retry indefinitely.
const EFFECTS_MS: i64 = 1_000;
/// How long a thread that can only wait for its commit does so before it checks the group again.
const COMMIT_WAIT_MS: u64 = 20;
/// The interval of [`ThreadIo::alive`].
const ALIVE_MS: i64 = 100;
/// The longest that the last commit may take. By then, a transaction with the default timeout has committed or been given up.
const STOP_MS: i64 = 70_000;
/// How long a stopping thread with nothing to commit waits for a change of its tasks. Its stores are at committed points anyway.
const STOP_IDLE_MS: i64 = 5_000;
/// The time that a thread needs after its last commit when no broker responds: for a call in flight, the abort, the leave and
/// closing its clients.
const AFTER_STOP_MS: i64 = 15_000;

/// The loop's next step.
#[derive(Clone, Copy, Debug)]
enum Stage {
    Start,
    /// `since_ms` is when the first of these effects began.
    Effects {
        since_ms: Option<i64>,
        then: Next,
    },
    Fetch,
    Accept,
    Process(Round),
    Measure(Round, Chunk),
    End,
    FinishClaimed,
    AwaitLastCommit,
    CheckDeadline,
}

/// The stages that can follow effects.
#[derive(Clone, Copy, Debug)]
enum Next {
    Fetch,
    End,
    FinishClaimed,
}

#[derive(Clone, Copy, Debug)]
struct Round {
    started_ms: i64,
    records: usize,
}

#[derive(Clone, Copy, Debug)]
struct Chunk {
    started_ms: i64,
    records: usize,
    is_overdue: bool,
}

#[derive(Clone, Copy, Debug)]
struct Stopping {
    since_ms: i64,
    within_ms: i64,
}

/// The state of a stream thread's loop between two steps.
#[derive(Debug)]
pub struct ThreadLoop {
    stage: Stage,
    poll_ms: i64,
    alive_ms: i64,
    chunk_size: usize,
    fetched: Vec<Fetched>,
    group: GroupEvents,
    stopping: Option<Stopping>,
}

impl ThreadLoop {
    /// Creates a loop that waits at most `poll_ms` for records.
    #[must_use]
    pub fn new(poll_ms: i64) -> Self {
        ThreadLoop {
            stage: Stage::Start,
            poll_ms,
            alive_ms: 0,
            chunk_size: 100,
            fetched: Vec::new(),
            group: GroupEvents::default(),
            stopping: None,
        }
    }

    /// Returns whether the next step executes an effect.
    #[must_use]
    pub fn is_at_effects(&self) -> bool {
        matches!(self.stage, Stage::Effects { .. })
    }

    /// Runs one step. Returns `false` when the thread has stopped as requested: it has committed and released its tasks.
    ///
    /// # Errors
    /// Fails if the thread cannot continue. The caller aborts the transaction and leaves the group.
    pub fn step(&mut self, io: &mut impl ThreadIo) -> ProcessResult<bool> {
        let next = match self.stage {
            Stage::Start => self.start(io)?,
            Stage::Effects { since_ms, then } => Some(self.effect(io, since_ms, then)?),
            Stage::Fetch => Some(self.fetch(io)?),
            Stage::Accept => {
                let started_ms = io.now_ms();
                io.core().accept(&mut self.fetched)?;
                io.poll_progress()?;
                Some(Stage::Process(Round { started_ms, records: 0 }))
            }
            Stage::Process(round) => Some(Stage::Measure(round, self.process(io)?)),
            Stage::Measure(round, chunk) => Some(self.measure(io, round, chunk)?),
            Stage::End => {
                io.end_round(self.group.is_final(io.now_ms()));
                Some(Stage::Start)
            }
            Stage::FinishClaimed => {
                // Under at-most-once, the offsets of these records are already committed, so skipping them would lose
                // them.
                if io.core().has_claimed() {
                    io.process(io.now_ms(), self.chunk_size, |_, _| true)?;
                }
                Some(Stage::AwaitLastCommit)
            }
            Stage::AwaitLastCommit => {
                io.poll_commit(1)?;
                Some(Stage::CheckDeadline)
            }
            Stage::CheckDeadline => self.check_deadline(io)?,
        };
        self.stage = next.unwrap_or(Stage::Start);
        Ok(next.is_some())
    }

    fn start(&mut self, io: &mut impl ThreadIo) -> ProcessResult<Option<Stage>> {
        if let (None, Some(total_ms)) = (self.stopping, io.stop_request()) {
            self.stopping = Some(Stopping {
                since_ms: io.now_ms(),
                within_ms: total_ms.saturating_sub(AFTER_STOP_MS).max(total_ms / 4).min(STOP_MS),
            });
            self.group.close(io.core());
        }
        if self.stopping.is_some() {
            let core = io.core();
            let is_done = !core.has_uncommitted() && core.status_settled() && core.is_idle();
            return Ok((!is_done).then_some(effects(Next::FinishClaimed)));
        }
        let now_ms = self.now_and_alive(io);
        self.group.apply_all(io)?;
        io.start_round(now_ms);
        while let Some(restored) = io.next_restored() {
            io.core().on_restored(restored, now_ms)?;
        }
        for standby in io.core().take_suspended_standbys() {
            io.standby_suspended(&standby);
        }
        Ok(Some(effects(Next::Fetch)))
    }

    fn effect(&mut self, io: &mut impl ThreadIo, since_ms: Option<i64>, then: Next) -> ProcessResult<Stage> {
        let done = match then {
            Next::Fetch => Stage::Fetch,
            Next::End => Stage::End,
            Next::FinishClaimed => Stage::FinishClaimed,
        };
        let now_ms = self.now_and_alive(io);
        let since_ms = since_ms.unwrap_or(now_ms);
        if now_ms - since_ms > EFFECTS_MS {
            return Ok(done);
        }
        // The group comes first: a thread that was paused must learn that it lost its tasks before it sends their records.
        self.group.apply_all(io)?;
        io.poll_commit(0)?;
        let now_ms = io.now_ms();
        let Some(effect) = io.core().next_effect(now_ms)? else {
            return Ok(done);
        };
        io.execute(effect, self.group.assignment())?;
        let since_ms = Some(since_ms);
        Ok(Stage::Effects { since_ms, then })
    }

    fn fetch(&mut self, io: &mut impl ThreadIo) -> ProcessResult<Stage> {
        io.cancel_unwanted_restores();
        if io.core().waits_for_commit() {
            io.poll_commit(COMMIT_WAIT_MS)?;
            return Ok(Stage::End);
        }
        let now_ms = io.now_ms();
        let wait_ms = io.core().wait_ms(now_ms, self.poll_ms).unsigned_abs();
        let (pause, resume) = io.core().backpressure();
        io.set_paused(&pause, &resume);
        io.fetch(ROUND_RECORDS, wait_ms, &mut self.fetched)?;
        Ok(Stage::Accept)
    }

    /// Processes one chunk. It ends early when it is overdue or the thread must stop.
    fn process(&mut self, io: &mut impl ThreadIo) -> ProcessResult<Chunk> {
        let started_ms = self.now_and_alive(io);
        let (mut seen, mut is_overdue) = (0, false);
        let records = io.process(started_ms, self.chunk_size, |clock, must_stop| {
            seen += 1;
            is_overdue = seen % CLOCK_RECORDS == 1 && clock() - started_ms >= ROUND_MS;
            !is_overdue && !must_stop
        })?;
        Ok(Chunk {
            started_ms,
            records,
            is_overdue,
        })
    }

    /// Shrinks the chunks while user code is slow, so that the group, the commit interval and the transaction's timeout are
    /// checked in time.
    fn measure(&mut self, io: &mut impl ThreadIo, mut round: Round, chunk: Chunk) -> ProcessResult<Stage> {
        let now_ms = io.now_ms();
        let is_drained = chunk.records < self.chunk_size;
        self.chunk_size = match now_ms - chunk.started_ms {
            _ if chunk.is_overdue => 1,
            0..=FAST_MS if !is_drained => (self.chunk_size * 2).min(ROUND_RECORDS),
            took_ms if took_ms > SLOW_MS => (self.chunk_size / 2).max(1),
            _ => self.chunk_size,
        };
        round.records += chunk.records;
        let is_over = is_drained || io.stop_request().is_some() || now_ms - round.started_ms >= ROUND_MS;
        // A commit whose next call is due must not wait for the rest of the round.
        if is_over || io.poll_commit(0)? {
            io.processed(round.records);
            return Ok(effects(Next::End));
        }
        Ok(Stage::Process(round))
    }

    fn check_deadline(&self, io: &mut impl ThreadIo) -> ProcessResult<Option<Stage>> {
        let Some(Stopping { since_ms, within_ms }) = self.stopping else {
            return Ok(Some(Stage::Start));
        };
        let waited_ms = io.now_ms() - since_ms;
        if waited_ms > STOP_IDLE_MS && !io.core().has_uncommitted() && !io.core().has_claimed() {
            tracing::warn!(
                waited_ms,
                "stopping the thread during a task reassignment; there is no uncommitted work"
            );
            return Ok(None);
        }
        if waited_ms > within_ms {
            return Err(Box::new(Error::Timeout {
                what: "the final commit (uncommitted records will be reprocessed after the next start)".to_owned(),
                waited_ms: within_ms,
                setting: match within_ms {
                    STOP_MS => "the maximum duration of a final commit",
                    _ => "the timeout of `close`",
                },
            }));
        }
        Ok(Some(Stage::Start))
    }

    fn now_and_alive(&mut self, io: &mut impl ThreadIo) -> i64 {
        let now_ms = io.now_ms();
        if now_ms - self.alive_ms >= ALIVE_MS {
            self.alive_ms = now_ms;
            io.alive();
        }
        now_ms
    }
}

fn effects(then: Next) -> Stage {
    Stage::Effects { since_ms: None, then }
}
