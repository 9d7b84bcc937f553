//! What the machine did during a measurement, as Linux tells it. A figure from a busy host says more of the host than of the code.

use std::os::unix::process::parent_id;
use std::path::Path;
use std::time::Duration;
use std::{fmt, fs, thread};

use anyhow::Context;

/// The time of all processors since the machine started, in ticks.
#[derive(Clone, Copy, Debug, Default)]
pub struct Ticks {
    all: u64,
    idle: u64,
    /// A virtual processor had work, and the host gave its time to somebody else.
    stolen: u64,
}

impl Ticks {
    /// As of now; all 0 where there is no `/proc/stat`.
    #[must_use]
    pub fn now() -> Self {
        Self::of(&fs::read_to_string("/proc/stat").unwrap_or_default())
    }

    fn of(stat: &str) -> Self {
        let words = stat.split_whitespace().skip(1);
        let numbers: Vec<u64> = words.map_while(|word| word.parse().ok()).take(8).collect();
        match numbers[..] {
            [_, _, _, idle, waiting, _, _, stolen] => Ticks {
                all: numbers.iter().sum(),
                idle: idle + waiting,
                stolen,
            },
            _ => Ticks::default(),
        }
    }

    /// What has passed since `before`.
    #[must_use]
    pub fn since(self, before: Ticks) -> Ticks {
        Ticks {
            all: self.all.saturating_sub(before.all),
            idle: self.idle.saturating_sub(before.idle),
            stolen: self.stolen.saturating_sub(before.stolen),
        }
    }
}

impl fmt::Display for Ticks {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let percent = |ticks: u64| (ticks * 100 + self.all / 2) / self.all.max(1);
        write!(f, "idle={}% stolen={}%", percent(self.idle), percent(self.stolen))
    }
}

/// Returns the user and system time in the `stat` file of a process or thread, in seconds.
///
/// # Errors
/// Fails if the file cannot be read or is malformed.
pub fn cpu_seconds(stat: impl AsRef<Path>) -> anyhow::Result<f64> {
    const TICKS_PER_SECOND: f64 = 100.0;
    let text = fs::read_to_string(stat)?;
    // The name before these fields may contain spaces. User and system time are fields 14 and 15.
    let (_, fields) = text.rsplit_once(") ").context("malformed stat file")?;
    let ticks = |index| {
        anyhow::Ok(
            fields
                .split(' ')
                .nth(index)
                .context("short stat file")?
                .parse::<f64>()?,
        )
    };
    Ok((ticks(11)? + ticks(12)?) / TICKS_PER_SECOND)
}

/// Gives each processor something to do that makes way for everything else, until the parent process ends; to be started with
/// `chrt --idle 0`. What `idle=poll` on the kernel's command line does.
///
/// A virtual processor without work goes back to its host, and a thread that is to run on it waits until the host has a real one
/// free. A commit wakes dozens of threads, one after the other. That wait is most of what [`Ticks`] counts as stolen under a light load.
///
/// # Errors
/// When the number of processors is not known.
#[allow(clippy::disallowed_methods, reason = "nothing tells a process of its parent's end")]
pub fn keep_awake() -> anyhow::Result<()> {
    let parent = parent_id();
    for _ in 0..thread::available_parallelism()?.get() {
        // Not a plain loop: a kernel without preemption would let that finish its turn first.
        thread::spawn(|| {
            loop {
                thread::yield_now();
            }
        });
    }
    while parent_id() == parent {
        thread::park_timeout(Duration::from_millis(500));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::Ticks;

    #[test]
    fn idle_and_stolen_time_are_parts_of_what_has_passed() {
        let before = Ticks::of("cpu  100 0 100 100 0 0 0 100 7 7\ncpu0 1 2 3");
        let after = Ticks::of("cpu  200 0 140 130 10 0 0 120 9 9\ncpu0 1 2 3");
        assert_eq!(after.since(before).to_string(), "idle=20% stolen=10%");
        assert_eq!(Ticks::of("").since(before).to_string(), "idle=0% stolen=0%");
    }
}
