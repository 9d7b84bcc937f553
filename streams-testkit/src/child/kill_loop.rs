//! Kills and restarts an application at random moments until its work is done.

use std::ops::RangeInclusive;
use std::time::Duration;

use crate::child::{ChildApp, RunningApp};
use crate::error::{Error, Result};
use crate::seed::Seeded;
use crate::supervise::Exit;
use crate::wait::{Deadline, POLL_INTERVAL, pause};

const READY_LIMIT: Duration = Duration::from_secs(60);
const STOP_LIMIT: Duration = Duration::from_secs(60);

/// A predicate for the output line that signals readiness.
type ReadyLine = Box<dyn Fn(&str) -> bool>;

/// A harness that repeatedly starts an application, waits a random time and kills it with SIGKILL.
///
/// After the last kill, the application runs until its work is done and is stopped with SIGTERM. The printed seed
/// reproduces the timing.
///
/// # Example
/// ```no_run
/// # use std::time::Duration;
/// # use streams_testkit::{ChildApp, KillLoop};
/// let app = ChildApp::built("usage-billing")?.arg("--serve");
/// let report = KillLoop::from_env(20)?
///     .ready_line(|line| line.starts_with("STATE RUNNING"))
///     .delay(Duration::from_millis(50)..=Duration::from_secs(2))
///     .run(&app, Duration::from_secs(300), || Ok(/* is every input record committed? */ true))?;
/// assert_eq!(report.kills, 20);
/// # Ok::<(), streams_testkit::Error>(())
/// ```
pub struct KillLoop {
    kills: u32,
    seeded: Seeded,
    delay: RangeInclusive<Duration>,
    ready: Option<ReadyLine>,
}

/// The result of a [`KillLoop`].
#[derive(Debug, Clone)]
pub struct KillReport {
    /// The seed of the random delays.
    pub seed: u64,
    /// The number of SIGKILLs that hit a running process.
    pub kills: u32,
    /// The number of processes started.
    pub starts: u32,
    /// The output of each process, in order.
    pub outputs: Vec<Vec<String>>,
    /// The exit status of the last process.
    pub exit: Exit,
}

impl std::fmt::Debug for KillLoop {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("KillLoop")
            .field("kills", &self.kills)
            .field("seed", &self.seeded.seed())
            .field("delay", &self.delay)
            .finish_non_exhaustive()
    }
}

impl KillLoop {
    /// Creates a loop with this seed.
    pub fn new(kills: u32, seeded: Seeded) -> Self {
        Self {
            kills,
            seeded,
            delay: Duration::ZERO..=Duration::from_secs(2),
            ready: None,
        }
    }

    /// Creates a loop seeded from `STREAMS_TEST_SEED`, or randomly if that is unset.
    ///
    /// # Errors
    /// [`Error::Usage`] if the variable is not a number.
    pub fn from_env(kills: u32) -> Result<Self> {
        Ok(Self::new(kills, Seeded::from_env()?))
    }

    /// Sets the range of the random delay from a process's start (or ready line) to its kill. Defaults to 0 to 2 s.
    #[must_use]
    pub fn delay(mut self, range: RangeInclusive<Duration>) -> Self {
        self.delay = range;
        self
    }

    /// Starts the delay at the first matching output line, so that each process does some work. By default, kills can
    /// also hit startup.
    #[must_use]
    pub fn ready_line(mut self, matches: impl Fn(&str) -> bool + 'static) -> Self {
        self.ready = Some(Box::new(matches));
        self
    }

    /// Runs `app` until, after the last kill, `done` returns `true` (polled every 20 ms) or the process exits with code
    /// 0.
    ///
    /// # Errors
    /// [`Error::Child`] if a process fails, or exits before the last kill (give it more work or a shorter delay).
    /// [`Error::Timeout`] if the work is not done within `timeout`. All errors include the seed.
    pub fn run(
        mut self,
        app: &ChildApp,
        timeout: Duration,
        mut done: impl FnMut() -> Result<bool>,
    ) -> Result<KillReport> {
        let deadline = Deadline::after(timeout);
        let mut outputs = Vec::new();
        for kill in 1..=self.kills {
            let mut running = app.start()?;
            self.await_ready(&mut running)?;
            let delay = self.seeded.duration(&self.delay);
            if let Some(exit) = running.process.wait(delay)? {
                return Err(running.failed(format!(
                    "exited ({exit}) before kill {kill} of {}; seed {}",
                    self.kills,
                    self.seeded.seed()
                )));
            }
            running.kill()?;
            outputs.push(running.lines());
            self.check(deadline, timeout, &running)?;
        }
        let mut last = app.start()?;
        let exit = self.finish(&mut last, deadline, timeout, &mut done)?;
        outputs.push(last.lines());
        Ok(KillReport {
            seed: self.seeded.seed(),
            kills: self.kills,
            starts: self.kills + 1,
            outputs,
            exit,
        })
    }

    fn await_ready(&self, running: &mut RunningApp) -> Result<()> {
        match &self.ready {
            Some(matches) => running.wait_for_line(READY_LIMIT, matches).map(|_| ()),
            None => Ok(()),
        }
    }

    /// Lets the last process finish the work, then stops it gracefully.
    fn finish(
        &self,
        running: &mut RunningApp,
        deadline: Deadline,
        timeout: Duration,
        done: &mut impl FnMut() -> Result<bool>,
    ) -> Result<Exit> {
        loop {
            if let Some(exit) = running.exit()? {
                return self.accept(exit, running);
            }
            if done()? {
                let exit = running.terminate(STOP_LIMIT)?;
                // SIGTERM terminates a program that has no handler for it.
                return match exit {
                    Exit::Signal(15) => Ok(exit),
                    _ => self.accept(exit, running),
                };
            }
            self.check(deadline, timeout, running)?;
            pause(POLL_INTERVAL);
        }
    }

    fn accept(&self, exit: Exit, running: &RunningApp) -> Result<Exit> {
        if exit.is_success() {
            return Ok(exit);
        }
        let seed = self.seeded.seed();
        Err(running.failed(format!("failed ({exit}); seed {seed}")))
    }

    fn check(&self, deadline: Deadline, timeout: Duration, running: &RunningApp) -> Result<()> {
        if !deadline.expired() {
            return Ok(());
        }
        Err(Error::Timeout {
            waiting_for: format!("the work to finish despite {} kills", self.kills),
            waited: timeout,
            seen: format!(
                "it did not; seed {}; the last process printed:\n{}",
                self.seeded.seed(),
                running.tail()
            ),
        })
    }
}
