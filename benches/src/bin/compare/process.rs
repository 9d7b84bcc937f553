//! A child process and its resource use, as Linux reports it.

use std::collections::HashMap;
use std::fs::{self, File};
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::{Child, Command};
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use benches::machine::cpu_seconds;

/// The longest wait for a process to make progress.
pub(crate) const PATIENCE: Duration = Duration::from_secs(120);

/// Runs a command to its end.
pub(crate) fn finish(command: &mut Command) -> Result<()> {
    let status = command.status().with_context(|| format!("cannot run {command:?}"))?;
    ensure!(status.success(), "{command:?} ended with {status}");
    Ok(())
}

/// A process that is killed with SIGKILL when it is dropped.
pub(crate) struct Process {
    child: Child,
    pub(crate) log: PathBuf,
    compilers: Vec<PathBuf>,
    /// The CPU time of each thread when it was last seen, so that the sum keeps the threads that have exited.
    thread_ns: HashMap<PathBuf, u64>,
}

/// CPU seconds since a process started.
#[derive(Clone, Copy)]
pub(crate) struct Usage {
    pub(crate) total_s: f64,
    /// The part that a JVM's just-in-time compilers used.
    pub(crate) compiling_s: f64,
}

impl Process {
    pub(crate) fn start(command: &mut Command, log: &Path) -> Result<Self> {
        let file = File::create(log)?;
        let child = command.stdout(file.try_clone()?).stderr(file).spawn();
        Ok(Process {
            child: child.with_context(|| format!("cannot start {command:?}"))?,
            log: log.to_owned(),
            compilers: Vec::new(),
            thread_ns: HashMap::new(),
        })
    }

    fn proc(&self, name: &str) -> PathBuf {
        PathBuf::from(format!("/proc/{}/{name}", self.child.id()))
    }

    pub(crate) fn check_alive(&mut self) -> Result<()> {
        let status = self.child.try_wait()?;
        ensure!(status.is_none(), "the process has exited; see {}", self.log.display());
        Ok(())
    }

    /// Waits until a line of the log satisfies `wanted`, and returns it. `limit` bounds the wait.
    pub(crate) fn wait_for_line(&mut self, limit: Duration, wanted: impl Fn(&str) -> bool) -> Result<String> {
        let started = Instant::now();
        loop {
            let log = fs::read_to_string(&self.log)?;
            // The last line may be incomplete.
            let (complete, _) = log.rsplit_once('\n').unwrap_or_default();
            if let Some(line) = complete.lines().find(|line| wanted(line)) {
                return Ok(line.to_owned());
            }
            self.check_alive()?;
            ensure!(started.elapsed() < limit, "timed out; see {}", self.log.display());
            thread::sleep(Duration::from_millis(50));
        }
    }

    /// Waits until the application's tasks run.
    pub(crate) fn wait_until_running(&mut self) -> Result<()> {
        self.wait_for_line(PATIENCE, |line| line.starts_with("STATE RUNNING"))?;
        let is_compiler =
            |thread: &PathBuf| fs::read_to_string(thread.join("comm")).is_ok_and(|name| name.contains(" Compiler"));
        let threads = fs::read_dir(self.proc("task"))?.flatten().map(|entry| entry.path());
        self.compilers = threads.filter(is_compiler).collect();
        Ok(())
    }

    pub(crate) fn usage(&self) -> Result<Usage> {
        let compilers = self.compilers.iter().map(|thread| cpu_seconds(thread.join("stat")));
        Ok(Usage {
            total_s: cpu_seconds(self.proc("stat"))?,
            compiling_s: compilers.sum::<Result<f64>>()?,
        })
    }

    /// Returns the CPU seconds without a JVM's compilers. [`Self::usage`] counts ticks of 10 ms, and this nanoseconds.
    pub(crate) fn exact_cpu_s(&mut self) -> Result<f64> {
        for thread in fs::read_dir(self.proc("task"))?.flatten().map(|entry| entry.path()) {
            // A thread can exit at any time.
            if !self.compilers.contains(&thread)
                && let Ok(text) = fs::read_to_string(thread.join("schedstat"))
                && let Some((ns, _)) = text.split_once(' ')
            {
                self.thread_ns.insert(thread, ns.parse()?);
            }
        }
        let total_ns: u64 = self.thread_ns.values().sum();
        ensure!(total_ns > 0, "this kernel reports no CPU times in schedstat");
        Ok(total_ns as f64 / 1e9)
    }

    /// Writes to the standard input, which must be a pipe.
    pub(crate) fn send_line(&mut self, line: &str) -> Result<()> {
        Ok(writeln!(
            self.child.stdin.as_mut().context("the process has no input")?,
            "{line}"
        )?)
    }

    /// Returns the cores that the process uses during the next `period`.
    pub(crate) fn load(&self, period: Duration) -> Result<f64> {
        let before = self.usage()?.total_s;
        thread::sleep(period);
        Ok((self.usage()?.total_s - before) / period.as_secs_f64())
    }

    /// Waits until background work, such as compactions, has ended.
    pub(crate) fn wait_until_idle(&mut self, limit: Duration) -> Result<()> {
        let started = Instant::now();
        while self.load(Duration::from_secs(2))? >= 0.2 {
            ensure!(started.elapsed() < limit, "still busy; see {}", self.log.display());
        }
        self.check_alive()
    }

    /// Returns the peak resident memory in MiB.
    pub(crate) fn peak_mib(&self) -> Result<f64> {
        let status = fs::read_to_string(self.proc("status"))?;
        let line = status.lines().find_map(|line| line.strip_prefix("VmHWM:"));
        let kib: f64 = line.context("no VmHWM")?.trim_end_matches("kB").trim().parse()?;
        Ok(kib / 1024.0)
    }

    pub(crate) fn open_files(&self) -> Result<usize> {
        Ok(fs::read_dir(self.proc("fd"))?.count())
    }

    /// Stops the process with SIGTERM.
    pub(crate) fn stop(mut self) -> Result<()> {
        finish(Command::new("kill").arg(self.child.id().to_string()))?;
        let started = Instant::now();
        while self.child.try_wait()?.is_none() {
            ensure!(started.elapsed() < PATIENCE, "no stop; see {}", self.log.display());
            thread::sleep(Duration::from_millis(20));
        }
        Ok(())
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}
