//! Runs a command so that neither it nor its children outlive xtask.
//!
//! A shell runs it in a separate process group, and holds the read end of a pipe whose write end is xtask's. When
//! that closes, because xtask was stopped by Ctrl-C, SIGTERM or SIGKILL, the shell ends the group: cargo, compilers, tests.
//! (The testkit's brokers have separate groups, and end in the same way with the test that started them.)

use std::fs::File;
use std::io;
use std::path::Path;
use std::process::{Command, ExitStatus, Stdio};

/// `$@` is the program. `$$` is the process group, also in the watcher. The watcher ignores its own SIGTERM, and 10 s later
/// kills the remaining processes, including itself. `read` is a builtin, so the watcher leaves no process behind.
const WRAPPER: &str = r#"
exec 3<&0
"$@" </dev/null 3<&- &
pid=$!
(
  exec >&- 2>&-
  while read -r line <&3; do :; done
  trap '' TERM
  kill -s TERM -- "-$$"
  tries=0
  while kill -0 "$pid" && [ "$tries" -lt 100 ]; do sleep 0.1; tries=$((tries + 1)); done
  kill -s KILL -- "-$$"
) &
watcher=$!
exec 3<&-
wait "$pid"
status=$?
kill "$watcher" 2>/dev/null
exit "$status"
"#;

/// Runs a command without standard input and with xtask's outputs. A fatal signal is reported as 128 + its number.
pub(super) fn status(command: &Command) -> io::Result<ExitStatus> {
    run(command, Command::new("sh"))
}

/// Like [`status`], but writes both outputs to the file `log`.
pub(crate) fn logged(command: &Command, log: &Path) -> io::Result<ExitStatus> {
    let (mut shell, file) = (Command::new("sh"), File::create(log)?);
    shell.stdout(file.try_clone()?).stderr(file);
    run(command, shell)
}

fn run(command: &Command, mut guarded: Command) -> io::Result<ExitStatus> {
    guarded.args(["-c", WRAPPER, "sh"]);
    guarded.arg(command.get_program()).args(command.get_args());
    if let Some(folder) = command.get_current_dir() {
        guarded.current_dir(folder);
    }
    for (key, value) in command.get_envs() {
        match value {
            Some(value) => guarded.env(key, value),
            None => guarded.env_remove(key),
        };
    }
    #[cfg(unix)]
    std::os::unix::process::CommandExt::process_group(&mut guarded, 0);
    let mut child = guarded.stdin(Stdio::piped()).spawn()?;
    // Keep the pipe open until the command exits; `wait` would close it first.
    let lifeline = child.stdin.take();
    let status = child.wait();
    drop(lifeline);
    status
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_exit_code_and_the_environment_pass_through() -> io::Result<()> {
        let run = |script: &str| status(Command::new("sh").args(["-c", script]).env("GUARDED", "7"));
        assert_eq!(run("exit $GUARDED")?.code(), Some(7));
        assert_eq!(run("kill -KILL $$")?.code(), Some(137));
        assert!(run("read -r line; [ -z \"$line\" ]")?.success());
        Ok(())
    }

    #[test]
    fn a_program_that_does_not_exist_is_told_by_the_shells_code() -> io::Result<()> {
        assert_eq!(status(&Command::new("no-such-program-anywhere"))?.code(), Some(127));
        Ok(())
    }
}
