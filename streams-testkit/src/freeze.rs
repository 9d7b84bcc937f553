//! Suspends processes to simulate a long pause.

use std::path::{Path, PathBuf};
use std::time::Duration;

use rustix::io::Errno;
use rustix::process::{Pid, Signal, kill_process};

use crate::error::{Error, Result};
use crate::wait::{Deadline, poll};

/// How long the threads of a process may take to stop.
const LIMIT: Duration = Duration::from_secs(20);

/// Suspends a process with SIGSTOP and waits until all its threads have stopped. Does nothing if the process does not
/// exist.
///
/// On a busy host, the signal alone leaves threads enough time to respond to a request.
///
/// # Errors
/// [`Error::Io`] if signalling is not permitted; [`Error::Timeout`] if it still runs after 20 s.
pub fn freeze(pid: i32) -> Result<()> {
    send_to(pid, Signal::STOP)?;
    let threads = PathBuf::from(format!("/proc/{pid}/task"));
    let stopped = || Ok((!runs(&threads)).then_some(()));
    poll(Deadline::after(LIMIT), stopped)?.ok_or_else(|| Error::Timeout {
        waiting_for: format!("process {pid} to stop after SIGSTOP"),
        waited: LIMIT,
        seen: "some of its threads are still running".to_owned(),
    })
}

/// Resumes a process after [`freeze`]. Does nothing if the process does not exist.
///
/// # Errors
/// [`Error::Io`] if signalling is not permitted.
pub fn thaw(pid: i32) -> Result<()> {
    send_to(pid, Signal::CONT)
}

fn send_to(pid: i32, signal: Signal) -> Result<()> {
    let Some(process) = Pid::from_raw(pid) else {
        return Err(Error::Usage(format!("{pid} is not a valid process id")));
    };
    send(process, signal, Path::new(&format!("process {pid}")))
}

/// Sends a signal, unless the process no longer exists. `program` appears in the error.
pub(crate) fn send(process: Pid, signal: Signal, program: &Path) -> Result<()> {
    match kill_process(process, signal) {
        Ok(()) | Err(Errno::SRCH) => Ok(()),
        Err(errno) => Err(Error::Io {
            what: "send a signal to",
            path: program.to_owned(),
            source: errno.into(),
        }),
    }
}

/// Returns whether any thread in this directory is still running. Without the directory, as outside Linux, the signal
/// must suffice.
fn runs(threads: &Path) -> bool {
    let Ok(entries) = std::fs::read_dir(threads) else {
        return false;
    };
    entries.flatten().any(|thread| {
        let stat = std::fs::read_to_string(thread.path().join("stat")).unwrap_or_default();
        // The state follows the parenthesized name, which may contain parentheses. T is stopped; X and Z are dead.
        let state = stat.rsplit_once(") ").and_then(|(_, rest)| rest.chars().next());
        state.is_some_and(|state| !"TtXZ".contains(state))
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::process::Command;

    #[test]
    #[cfg(target_os = "linux")]
    fn a_frozen_process_has_no_running_thread_and_goes_on_when_thawed() {
        let mut child = Command::new("sh").args(["-c", "while :; do :; done"]).spawn().unwrap();
        let pid = i32::try_from(child.id()).unwrap();
        let threads = PathBuf::from(format!("/proc/{pid}/task"));
        for _ in 0..20 {
            assert!(runs(&threads));
            freeze(pid).unwrap();
            assert!(!runs(&threads));
            thaw(pid).unwrap();
        }
        child.kill().unwrap();
        child.wait().unwrap();
        freeze(pid).unwrap();
    }

    #[test]
    fn what_is_no_process_id_is_refused() {
        assert!(matches!(freeze(0), Err(Error::Usage(_))));
    }
}
