//! Runs a command behind a progress bar. Its output is shown only if it fails.

use std::io::{IsTerminal as _, Write as _};
use std::process::Command;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail};

use super::{TICK, shown};
use crate::cargo;

const WIDTH: usize = 30;
const REDRAW: Duration = Duration::from_secs(1);

/// Runs `command`. `position` receives its output up to now, and returns the finished and the total amount of work. On a
/// terminal the bar is erased at the end; elsewhere it is printed once a minute.
pub(crate) fn run(step: &str, command: &Command, position: impl Fn(&str) -> (usize, usize) + Send) -> Result<()> {
    let log = cargo::cache_dir().join(format!("{}.log", std::process::id()));
    std::fs::create_dir_all(cargo::cache_dir()).with_context(|| format!("cannot create {}", log.display()))?;
    let output = || String::from_utf8_lossy(&std::fs::read(&log).unwrap_or_default()).into_owned();
    let (start, is_terminal) = (Instant::now(), std::io::stderr().is_terminal());
    let status = std::thread::scope(|scope| {
        let (_running, ended) = mpsc::channel::<()>();
        scope.spawn(move || {
            let (before, after, interval) = if is_terminal {
                ("\r", "\x1b[K", REDRAW)
            } else {
                ("", "\n", TICK)
            };
            loop {
                let line = line(step, position(&output()), start.elapsed());
                let _ = write!(std::io::stderr(), "{before}{line}{after}");
                if ended.recv_timeout(interval) != Err(RecvTimeoutError::Timeout) {
                    break;
                }
            }
        });
        cargo::logged(command, &log)
    });
    if is_terminal {
        eprint!("\r\x1b[K");
    }
    let output = output();
    let _ = std::fs::remove_file(&log);
    let status = status.with_context(|| format!("cannot start {command:?}"))?;
    if !status.success() {
        let messages = output.lines().filter(|line| !line.starts_with(r#"{"reason":"#));
        messages.for_each(|line| eprintln!("{line}"));
        bail!("{step} failed with {status}; its output is above");
    }
    Ok(())
}

fn line(step: &str, (done, total): (usize, usize), elapsed: Duration) -> String {
    let filled = "#".repeat(WIDTH * done.min(total) / total.max(1));
    format!("[{filled:<WIDTH$}] {step}, {}", shown(elapsed))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_bar_has_a_fixed_width() {
        for (position, filled) in [((0, 0), 0), ((1, 3), 10), ((7, 3), 30)] {
            let line = line("compiling", position, Duration::from_secs(61));
            assert_eq!(line.matches('#').count(), filled);
            assert_eq!(line.split_at(WIDTH + 1).1, "] compiling, 1 min 1 s");
        }
    }
}
