//! Decides how many stages and tests run at the same time.

use std::collections::BTreeMap;
use std::num::NonZero;

use super::{DOCTESTS, OPERATORS, SIMULATOR};
use crate::cargo::Priority;
use crate::progress::Stage;
use crate::progress::lanes::Lane;

#[derive(Clone, Copy)]
pub(super) struct Capacity {
    cores: usize,
    /// The value of `RUST_TEST_THREADS`.
    requested_threads: Option<usize>,
}

impl Capacity {
    pub(super) fn of_host() -> Self {
        Capacity {
            cores: std::thread::available_parallelism().map_or(1, NonZero::get),
            requested_threads: std::env::var("RUST_TEST_THREADS")
                .ok()
                .and_then(|text| text.parse().ok()),
        }
    }

    /// Returns the threads for a test binary of `streams-tests`. Tests with a broker mostly wait, so more of them run than there
    /// are cores. Many start a JVM, so memory limits their number.
    pub(super) fn threads(self, binary: &str) -> usize {
        self.requested_threads.unwrap_or(match binary {
            "broker" => (4 * self.cores).min(7),
            // A crash test is several processes.
            "crash" => (2 * self.cores).min(4),
            _ => self.cores.max(4),
        })
    }

    /// Divides the stages so that each lane of normal priority has two cores.
    pub(super) fn lanes(self, stages: Vec<Stage>) -> Vec<Lane> {
        let cores = self.cores.min(self.requested_threads.unwrap_or(usize::MAX));
        let mut lanes = BTreeMap::new();
        for stage in stages {
            let (number, priority) = match stage.name.as_str() {
                "crash" if cores >= 4 => (1, Priority::Normal),
                "broker" if cores >= 6 => (2, Priority::Normal),
                // These do not depend on the clock, so they can use the time in which the others wait for brokers.
                SIMULATOR if cores >= 4 => (3, Priority::Low),
                OPERATORS | SIMULATOR | DOCTESTS if cores >= 2 => (4, Priority::Low),
                _ => (0, Priority::Normal),
            };
            let empty = Lane {
                stages: Vec::new(),
                priority,
            };
            lanes.entry(number).or_insert(empty).stages.push(stage);
        }
        lanes.into_values().collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cargo::Metadata;

    #[test]
    fn more_cores_run_the_same_stages_in_more_lanes() -> anyhow::Result<()> {
        let metadata = Metadata::read()?;
        for (cores, requested_threads, expected) in [
            (1, None, 1),
            (2, None, 2),
            (4, None, 4),
            (16, None, 5),
            (16, Some(1), 1),
        ] {
            let stages = crate::test::stages("all", &metadata)?;
            let count = stages.len();
            let lanes = Capacity {
                cores,
                requested_threads,
            }
            .lanes(stages);
            assert_eq!(lanes.len(), expected, "{cores} cores");
            assert_eq!(lanes.iter().map(|lane| lane.stages.len()).sum::<usize>(), count);
        }
        Ok(())
    }

    #[test]
    fn requested_threads_override_the_defaults() {
        for (cores, requested_threads, expected) in [(1, None, [4, 2, 4]), (16, None, [7, 4, 16]), (2, Some(9), [9; 3])]
        {
            let capacity = Capacity {
                cores,
                requested_threads,
            };
            assert_eq!(
                ["broker", "crash", "offline"].map(|name| capacity.threads(name)),
                expected
            );
        }
    }
}
