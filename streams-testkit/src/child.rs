//! Applications as child processes that can be killed at any moment: [`ChildApp`], [`RunningApp`], [`KillLoop`].

mod kill_loop;

use std::collections::VecDeque;
use std::ffi::OsString;
use std::io::{BufRead as _, BufReader, Read, Write as _};
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

pub use kill_loop::{KillLoop, KillReport};
use rustix::process::Signal;

use crate::error::{Error, Result};
use crate::supervise::{Exit, Program, Supervised};
use crate::wait::{Deadline, POLL_INTERVAL};

/// The variable that holds the test function's name in a child of [`ChildApp::this_test`].
const CHILD_VARIABLE: &str = "STREAMS_TESTKIT_CHILD";

/// The number of output lines kept per run. Older lines are dropped.
const KEPT_LINES: usize = 50_000;
const TAIL_LINES: usize = 30;
/// How long to drain the output pipe after a process exits. Only a leftover descendant can keep it open for longer.
const DRAIN_LIMIT: Duration = Duration::from_secs(2);

/// A program to run as a child process: an example, a binary or a test function of the current test binary.
///
/// # Example
/// ```
/// use std::time::Duration;
/// use streams_testkit::ChildApp;
///
/// let mut app = ChildApp::new("sh").args(["-c", "echo up; exec sleep 1000"]).start()?;
/// app.wait_for_line(Duration::from_secs(10), |line| line == "up")?;
/// app.kill()?;
/// # Ok::<(), streams_testkit::Error>(())
/// ```
#[derive(Debug, Clone)]
pub struct ChildApp {
    program: Program,
    log: Option<PathBuf>,
}

impl ChildApp {
    /// Selects a program by path, or by name from `PATH`.
    pub fn new(program: impl Into<PathBuf>) -> Self {
        let path = program.into();
        Self {
            program: Program {
                path,
                ..Program::default()
            },
            log: None,
        }
    }

    /// Selects a binary of the same Cargo workspace and profile, from this test binary's build directory.
    ///
    /// # Errors
    /// [`Error::Usage`] if it has not been built. Cargo builds other packages' binaries only on request.
    pub fn built(name: &str) -> Result<Self> {
        let here = current_exe()?;
        // A test binary is in `build/PACKAGE/HASH/out`, below the directory of the programs.
        let folders = here.ancestors().skip(1).take(5);
        let found = folders.map(|folder| folder.join(name)).find(|path| path.is_file());
        found.map(Self::new).ok_or_else(|| {
            Error::Usage(format!(
                "cannot find binary {name} near {}; run `cargo build -p {name}` first",
                here.display()
            ))
        })
    }

    /// Selects the test function `name` of this test binary, by its full path such as `crash::copy_app`.
    ///
    /// Mark the function `#[ignore]` and return immediately unless [`is_child_of_test`] is true. Its output starts in
    /// the middle of a test runner line, so match lines with `contains` or `ends_with`.
    ///
    /// # Errors
    /// [`Error::Io`] if the current executable's path is unavailable.
    pub fn this_test(name: &str) -> Result<Self> {
        let arguments = ["--exact", name, "--include-ignored", "--nocapture"];
        Ok(Self::new(current_exe()?).args(arguments).env(CHILD_VARIABLE, name))
    }

    /// Appends an argument.
    #[must_use]
    pub fn arg(mut self, arg: impl Into<OsString>) -> Self {
        self.program.args.push(arg.into());
        self
    }

    /// Appends arguments.
    #[must_use]
    pub fn args<A: Into<OsString>>(mut self, args: impl IntoIterator<Item = A>) -> Self {
        self.program.args.extend(args.into_iter().map(Into::into));
        self
    }

    /// Sets an environment variable, in addition to this process's own.
    #[must_use]
    pub fn env(mut self, name: impl Into<OsString>, value: impl Into<OsString>) -> Self {
        self.program.env.push((name.into(), value.into()));
        self
    }

    /// Sets the working directory.
    #[must_use]
    pub fn current_dir(mut self, folder: impl Into<PathBuf>) -> Self {
        self.program.cwd = Some(folder.into());
        self
    }

    /// Runs the program through a launcher that execs it, such as `nsenter` or `nice`. `launcher` and `args` precede
    /// the command.
    #[must_use]
    pub fn through<A: Into<OsString>>(mut self, launcher: &str, args: impl IntoIterator<Item = A>) -> Self {
        let program = std::mem::replace(&mut self.program.path, launcher.into());
        let mut all: Vec<OsString> = args.into_iter().map(Into::into).collect();
        all.push(program.into());
        all.append(&mut self.program.args);
        self.program.args = all;
        self
    }

    /// Also appends the program's output to this file.
    #[must_use]
    pub fn log_file(mut self, file: impl Into<PathBuf>) -> Self {
        self.log = Some(file.into());
        self
    }

    /// Starts a new process with its own output. It is killed when the [`RunningApp`] is dropped or this process dies.
    ///
    /// # Errors
    /// [`Error::Io`]. A missing program exits with code 127 instead.
    pub fn start(&self) -> Result<RunningApp> {
        let mut process = Supervised::spawn(&self.program, Stdio::piped())?;
        let output = Arc::new(Output::default());
        if let Some(pipe) = process.take_output() {
            let output = Arc::clone(&output);
            let log = self.log.as_ref().map(|file| {
                let opened = std::fs::OpenOptions::new().create(true).append(true).open(file);
                opened.map_err(Error::io("write", file))
            });
            let log = log.transpose()?;
            std::thread::Builder::new()
                .name("child-output".to_owned())
                .spawn(move || output.read(pipe, log))
                .map_err(Error::io("read the output of", &self.program.path))?;
        }
        Ok(RunningApp {
            process,
            output,
            path: self.program.path.clone(),
        })
    }
}

/// Returns whether [`ChildApp::this_test`] started this process for the test function `name`.
pub fn is_child_of_test(name: &str) -> bool {
    std::env::var(CHILD_VARIABLE).is_ok_and(|meant| meant == name)
}

fn current_exe() -> Result<PathBuf> {
    std::env::current_exe().map_err(Error::io("find", Path::new("the current executable")))
}

/// A running child process. Its standard output and standard error are collected together, line by line.
#[derive(Debug)]
pub struct RunningApp {
    process: Supervised,
    output: Arc<Output>,
    path: PathBuf,
}

impl RunningApp {
    /// Returns the process id.
    pub fn pid(&self) -> i32 {
        self.process.pid()
    }

    /// Returns the most recent 50,000 lines of output.
    pub fn lines(&self) -> Vec<String> {
        self.output.lock().lines.iter().cloned().collect()
    }

    /// Waits for a matching line, including lines printed before the call.
    ///
    /// # Errors
    /// [`Error::Child`] if the process exits first, or [`Error::Timeout`]. Both include the last lines.
    pub fn wait_for_line(&mut self, timeout: Duration, matches: impl Fn(&str) -> bool) -> Result<String> {
        let deadline = Deadline::after(timeout);
        let mut searched = 0;
        loop {
            // Check for exit first, so that the search below covers all output before it.
            let ended = self.exit()?;
            if let Some(line) = self.output.find(&mut searched, &matches, deadline) {
                return Ok(line);
            }
            if let Some(exit) = ended {
                return Err(self.failed(format!("exited ({exit}) without printing the expected line")));
            }
            if deadline.expired() {
                return Err(Error::Timeout {
                    waiting_for: format!("a line from {}", self.path.display()),
                    waited: timeout,
                    seen: format!("it printed:\n{}", self.tail()),
                });
            }
        }
    }

    /// Returns the exit status, or `None` if the process is running.
    ///
    /// # Errors
    /// [`Error::Io`].
    pub fn exit(&mut self) -> Result<Option<Exit>> {
        let exit = self.process.exit()?;
        if exit.is_some() {
            self.output.await_end();
        }
        Ok(exit)
    }

    /// Waits for the process to exit.
    ///
    /// # Errors
    /// [`Error::Timeout`] with the last lines if it still runs after `timeout`.
    pub fn wait(&mut self, timeout: Duration) -> Result<Exit> {
        let exit = self.process.wait(timeout)?;
        self.ended(exit, "to exit", timeout)
    }

    /// Kills the process with SIGKILL.
    ///
    /// # Errors
    /// [`Error::Timeout`] if it has not exited after 20 s.
    pub fn kill(&mut self) -> Result<Exit> {
        let exit = self.process.kill()?;
        self.output.await_end();
        Ok(exit)
    }

    /// Sends SIGTERM and waits for a graceful exit.
    ///
    /// # Errors
    /// [`Error::Timeout`] with the last lines if it still runs after `timeout`.
    pub fn terminate(&mut self, timeout: Duration) -> Result<Exit> {
        let exit = self.process.terminate(timeout)?;
        self.ended(exit, "to exit after SIGTERM", timeout)
    }

    /// Suspends the process with SIGSTOP. It keeps its connections but sends nothing, as in a long pause.
    ///
    /// # Errors
    /// [`Error::Io`].
    pub fn pause(&mut self) -> Result<()> {
        self.process.signal(Signal::STOP)
    }

    /// Resumes the process after [`pause`](Self::pause).
    ///
    /// # Errors
    /// [`Error::Io`].
    pub fn resume(&mut self) -> Result<()> {
        self.process.signal(Signal::CONT)
    }

    fn ended(&self, exit: Option<Exit>, what: &str, timeout: Duration) -> Result<Exit> {
        self.output.await_end_if(exit.is_some());
        exit.ok_or_else(|| Error::Timeout {
            waiting_for: format!("{} {what}", self.path.display()),
            waited: timeout,
            seen: format!("it is still running; it printed:\n{}", self.tail()),
        })
    }

    pub(crate) fn failed(&self, reason: String) -> Error {
        Error::Child {
            program: self.path.clone(),
            reason,
            tail: self.tail(),
        }
    }

    fn tail(&self) -> String {
        let lines = self.lines();
        let start = lines.len().saturating_sub(TAIL_LINES);
        lines.into_iter().skip(start).collect::<Vec<_>>().join("\n")
    }
}

/// A child's output lines, collected by a thread.
#[derive(Debug, Default)]
struct Output {
    state: Mutex<OutputState>,
    changed: Condvar,
}

#[derive(Debug, Default)]
struct OutputState {
    lines: VecDeque<String>,
    /// The number of oldest lines dropped.
    dropped: usize,
    ended: bool,
}

impl Output {
    fn lock(&self) -> MutexGuard<'_, OutputState> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn read(&self, pipe: impl Read, mut log: Option<std::fs::File>) {
        let mut reader = BufReader::new(pipe);
        let mut line = Vec::new();
        loop {
            line.clear();
            match reader.read_until(b'\n', &mut line) {
                Ok(0) | Err(_) => break,
                Ok(_) => {
                    // A full disk must not block the child's output.
                    log = log.filter(|mut file| file.write_all(&line).is_ok());
                    self.push(String::from_utf8_lossy(&line).trim_end().to_owned());
                }
            }
        }
        self.lock().ended = true;
        self.changed.notify_all();
    }

    fn push(&self, line: String) {
        let mut state = self.lock();
        if state.lines.len() == KEPT_LINES {
            state.lines.pop_front();
            state.dropped += 1;
        }
        state.lines.push_back(line);
        drop(state);
        self.changed.notify_all();
    }

    /// Searches the new lines, and waits briefly for more if none matches.
    fn find(&self, searched: &mut usize, matches: impl Fn(&str) -> bool, deadline: Deadline) -> Option<String> {
        let mut state = self.lock();
        for pass in 0..2 {
            let skip = searched.saturating_sub(state.dropped);
            let found = state.lines.iter().skip(skip).find(|line| matches(line));
            if let Some(line) = found {
                return Some(line.clone());
            }
            *searched = state.dropped + state.lines.len();
            if pass == 0 && !state.ended {
                let wait = deadline.slice(POLL_INTERVAL);
                let waited = self.changed.wait_timeout(state, wait);
                state = waited.unwrap_or_else(PoisonError::into_inner).0;
            }
        }
        None
    }

    fn await_end(&self) {
        let state = self.lock();
        let waited = self
            .changed
            .wait_timeout_while(state, DRAIN_LIMIT, |state| !state.ended);
        drop(waited);
    }

    fn await_end_if(&self, condition: bool) {
        if condition {
            self.await_end();
        }
    }
}

#[cfg(test)]
mod tests;
