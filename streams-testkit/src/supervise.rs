//! Child processes that never outlive this process.
//!
//! A wrapper shell holds the read end of a pipe, and this process holds the write end. When the pipe closes, on request
//! or because this process died, the shell kills the program. This needs neither `unsafe` nor Linux-specific features.

use std::ffi::OsString;
use std::io::{BufRead as _, BufReader};
use std::os::unix::process::CommandExt as _;
use std::path::{Path, PathBuf};
use std::process::{Child, ChildStderr, ChildStdin, Command, Stdio};
use std::time::Duration;

use rustix::process::{Pid, Signal};

use crate::error::{Error, Result};
use crate::freeze::{freeze, send};
use crate::wait::{Deadline, poll};

/// The wrapper script. `$1` is a directory to delete if this process dies (or empty), and the rest is the command.
///
/// The program's pid goes to standard output and its own output to standard error. The pid is printed last, so
/// receiving it means that the watcher is running. `read` is a builtin, so killing the watcher leaves no process
/// behind. The watcher's outputs are closed, so readers see the end when the program exits. The wait before deletion is
/// limited to 5 s, because an orphan may stay in the process table indefinitely. The outer shell stops the watcher when
/// the program exits by itself; a watcher that has started cleaning up ignores that.
const WRAPPER: &str = r#"
folder=$1
shift
exec 3<&0
"$@" </dev/null >&2 3<&- &
pid=$!
(
  exec >&- 2>&-
  while read -r line <&3; do :; done
  trap '' TERM
  kill -KILL "$pid"
  [ -n "$folder" ] || exit 0
  tries=0
  while kill -0 "$pid" && [ "$tries" -lt 50 ]; do sleep 0.1; tries=$((tries + 1)); done
  rm -rf -- "$folder"
) &
watcher=$!
echo "$pid"
exec >&-
exec 3<&-
wait "$pid" 2>/dev/null
status=$?
kill "$watcher" 2>/dev/null
exit "$status"
"#;

/// How long a process may take to exit after SIGKILL. It takes longer only if it hangs in the kernel.
const KILL_LIMIT: Duration = Duration::from_secs(20);

/// The exit status of a process.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Exit {
    /// The process exited with this code.
    Code(i32),
    /// This signal terminated the process (9 = SIGKILL, 15 = SIGTERM).
    Signal(i32),
}

impl Exit {
    /// Returns whether the exit code is 0.
    pub fn is_success(self) -> bool {
        self == Self::Code(0)
    }

    /// A shell reports a signal as 128 + its number.
    fn from_shell(status: std::process::ExitStatus) -> Self {
        match status.code() {
            Some(code) if code > 128 => Self::Signal(code - 128),
            Some(code) => Self::Code(code),
            None => Self::Signal(std::os::unix::process::ExitStatusExt::signal(&status).unwrap_or(9)),
        }
    }
}

impl std::fmt::Display for Exit {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Code(code) => write!(f, "exit code {code}"),
            Self::Signal(signal) => write!(f, "signal {signal}"),
        }
    }
}

/// A command to run.
#[derive(Debug, Clone, Default)]
pub(crate) struct Program {
    pub(crate) path: PathBuf,
    pub(crate) args: Vec<OsString>,
    pub(crate) env: Vec<(OsString, OsString)>,
    pub(crate) cwd: Option<PathBuf>,
    /// A directory to delete if this process dies first, in which case its destructors do not run.
    pub(crate) remove_if_orphaned: Option<PathBuf>,
}

/// A program running under the wrapper. Dropping it kills the program.
#[derive(Debug)]
pub(crate) struct Supervised {
    wrapper: Child,
    /// Closing this pipe makes the wrapper kill the program.
    lifeline: Option<ChildStdin>,
    path: PathBuf,
    pid: Pid,
    exit: Option<Exit>,
}

impl Supervised {
    /// Starts `program`. `output` receives its standard output and standard error, in order.
    pub(crate) fn spawn(program: &Program, output: Stdio) -> Result<Self> {
        let mut command = Command::new("sh");
        let folder = program.remove_if_orphaned.clone().unwrap_or_default();
        command.args(["-c", WRAPPER, "sh"]).arg(folder).arg(&program.path);
        command
            .args(&program.args)
            .envs(program.env.iter().map(|(k, v)| (k, v)));
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(output);
        // Use a separate process group, so that Ctrl-C reaches the program only through this process's exit.
        command.process_group(0);
        if let Some(cwd) = &program.cwd {
            command.current_dir(cwd);
        }
        let mut wrapper = command.spawn().map_err(Error::io("start", &program.path))?;
        let lifeline = wrapper.stdin.take();
        match read_pid(&mut wrapper) {
            Some(pid) => Ok(Self {
                wrapper,
                lifeline,
                path: program.path.clone(),
                pid,
                exit: None,
            }),
            None => {
                drop(lifeline);
                let _ = wrapper.wait();
                Err(Error::Usage(format!(
                    "the shell could not start {}",
                    program.path.display()
                )))
            }
        }
    }

    /// Takes the output of a program started with `Stdio::piped()`. Succeeds only once.
    pub(crate) fn take_output(&mut self) -> Option<ChildStderr> {
        self.wrapper.stderr.take()
    }

    pub(crate) fn pid(&self) -> i32 {
        self.pid.as_raw_nonzero().get()
    }

    /// Returns the exit status, or `None` if the program is running.
    pub(crate) fn exit(&mut self) -> Result<Option<Exit>> {
        if self.exit.is_none() {
            let status = self.wrapper.try_wait().map_err(Error::io("wait for", &self.path))?;
            self.exit = status.map(Exit::from_shell);
        }
        Ok(self.exit)
    }

    /// Waits for the program to exit.
    pub(crate) fn wait(&mut self, timeout: Duration) -> Result<Option<Exit>> {
        poll(Deadline::after(timeout), || self.exit())
    }

    /// Sends a signal, unless the program has exited. For SIGSTOP, waits until all its threads have stopped.
    pub(crate) fn signal(&mut self, signal: Signal) -> Result<()> {
        if self.exit()?.is_some() {
            return Ok(());
        }
        if signal == Signal::STOP {
            return freeze(self.pid());
        }
        // It may have just exited without the shell reporting it yet.
        send(self.pid, signal, &self.path)
    }

    /// Sends SIGKILL and waits for the exit.
    pub(crate) fn kill(&mut self) -> Result<Exit> {
        self.signal(Signal::KILL)?;
        self.wait(KILL_LIMIT)?.ok_or_else(|| Error::Timeout {
            waiting_for: format!("{} to exit after SIGKILL", self.path.display()),
            waited: KILL_LIMIT,
            seen: format!("process {} is still running", self.pid()),
        })
    }

    /// Sends SIGTERM and waits for the exit. Returns `None` if it still runs after `timeout`.
    pub(crate) fn terminate(&mut self, timeout: Duration) -> Result<Option<Exit>> {
        self.signal(Signal::TERM)?;
        self.wait(timeout)
    }
}

impl Drop for Supervised {
    fn drop(&mut self) {
        if let Err(error) = self.kill() {
            tracing::warn!(%error, "a child process may still be running");
        }
        // Close this last: while the program runs, closing it would make the watcher delete the directory.
        drop(self.lifeline.take());
    }
}

fn read_pid(wrapper: &mut Child) -> Option<Pid> {
    let mut line = String::new();
    BufReader::new(wrapper.stdout.take()?).read_line(&mut line).ok()?;
    Pid::from_raw(line.trim().parse().ok()?)
}

/// Searches `PATH` for the program `name`.
pub(crate) fn find_in_path(name: &str) -> Option<PathBuf> {
    let path = std::env::var_os("PATH")?;
    std::env::split_paths(&path)
        .map(|folder| folder.join(name))
        .find(|candidate| is_executable(candidate))
}

pub(crate) fn is_executable(path: &Path) -> bool {
    use std::os::unix::fs::PermissionsExt as _;
    std::fs::metadata(path).is_ok_and(|meta| meta.is_file() && meta.permissions().mode() & 0o111 != 0)
}

#[cfg(test)]
#[allow(clippy::unwrap_used, clippy::panic)]
mod tests {
    use super::*;

    fn shell(script: &str) -> Program {
        Program {
            path: "/bin/sh".into(),
            args: vec!["-c".into(), script.into()],
            ..Program::default()
        }
    }

    const LIMIT: Duration = Duration::from_secs(20);

    fn alive(pid: i32) -> bool {
        rustix::process::test_kill_process(Pid::from_raw(pid).unwrap()).is_ok()
    }

    #[test]
    fn exit_codes_and_signals_are_distinguished() {
        let mut ended = Supervised::spawn(&shell("exit 3"), Stdio::null()).unwrap();
        assert_eq!(ended.wait(LIMIT).unwrap(), Some(Exit::Code(3)));
        let mut killed = Supervised::spawn(&shell("exec sleep 1000"), Stdio::null()).unwrap();
        assert_eq!(killed.kill().unwrap(), Exit::Signal(9));
        let mut stopped = Supervised::spawn(&shell("exec sleep 1000"), Stdio::null()).unwrap();
        assert_eq!(stopped.terminate(LIMIT).unwrap(), Some(Exit::Signal(15)));
    }

    #[test]
    fn the_program_dies_when_the_lifeline_closes() {
        let mut program = Supervised::spawn(&shell("exec sleep 1000"), Stdio::null()).unwrap();
        assert!(alive(program.pid()));
        // The end of this process closes the pipe in just this way.
        drop(program.lifeline.take());
        assert_eq!(program.wait(LIMIT).unwrap(), Some(Exit::Signal(9)));
        assert!(!alive(program.pid()));
    }

    #[test]
    fn the_program_dies_when_the_shell_is_killed_and_the_lifeline_closes() {
        let mut program = Supervised::spawn(&shell("exec sleep 1000"), Stdio::null()).unwrap();
        program.wrapper.kill().unwrap();
        program.wrapper.wait().unwrap();
        assert!(alive(program.pid()));
        drop(program.lifeline.take());
        let pid = program.pid();
        // Its parent is gone, so when it leaves the process table depends on its reaper. A zombie counts as dead.
        let gone = || !alive(pid) || is_zombie(pid);
        crate::wait_until("the orphan's end", LIMIT, || Ok(gone())).unwrap();
    }

    fn is_zombie(pid: i32) -> bool {
        std::fs::read_to_string(format!("/proc/{pid}/stat")).is_ok_and(|stat| stat.contains(") Z "))
    }

    #[test]
    fn directory_is_deleted_for_orphaned_but_not_killed_processes() {
        let folders = [tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap()];
        let mut programs = folders.each_ref().map(|folder| {
            let mut program = shell("exec sleep 1000");
            program.remove_if_orphaned = Some(folder.path().to_owned());
            Supervised::spawn(&program, Stdio::null()).unwrap()
        });
        programs[0].kill().unwrap();
        drop(programs[0].lifeline.take());
        drop(programs[1].lifeline.take());
        let gone = || Ok(!folders[1].path().exists());
        crate::wait_until("the deletion of the folder", LIMIT, gone).unwrap();
        assert!(folders[0].path().exists());
    }

    #[test]
    fn a_missing_program_ends_with_the_shells_code_127() {
        let program = Program {
            path: "/no/such/program".into(),
            ..Program::default()
        };
        let mut missing = Supervised::spawn(&program, Stdio::null()).unwrap();
        assert_eq!(missing.wait(LIMIT).unwrap(), Some(Exit::Code(127)));
    }
}
