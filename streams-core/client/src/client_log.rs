//! Rate-limits librdkafka's log lines. Without a broker, its clients log dozens of similar lines per second. A few of
//! each kind are logged, followed by the number suppressed.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use super::deadline::Deadline;

/// The maximum number of lines of one kind per interval. Further lines are logged at debug level.
const MOST_ALIKE: u32 = 5;
/// The length of that interval in milliseconds.
const WHILE_MS: u64 = 30_000;

/// The number of lines received of each kind.
#[derive(Debug, Default)]
struct Repeated(BTreeMap<String, While>);

#[derive(Debug)]
struct While {
    ends: Deadline,
    lines: u32,
}

/// Whether to log a line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum LogDecision {
    /// Log it, with the number of lines suppressed before it.
    Line { held_back: u32 },
    /// Suppress it.
    Not,
}

impl Repeated {
    fn look(&mut self, kind: &str) -> LogDecision {
        let begin = || While {
            ends: Deadline::after_ms(WHILE_MS),
            lines: 0,
        };
        let current = self.0.entry(kind.to_owned()).or_insert_with(begin);
        let mut held_back = 0;
        if current.ends.has_passed() {
            held_back = current.lines.saturating_sub(MOST_ALIKE);
            *current = begin();
        }
        current.lines = current.lines.saturating_add(1);
        if current.lines > MOST_ALIKE {
            LogDecision::Not
        } else {
            LogDecision::Line { held_back }
        }
    }
}

static WARNINGS: Mutex<Repeated> = Mutex::new(Repeated(BTreeMap::new()));

/// Logs one line. `level` is a syslog level. `facility` is the kind of line, such as `FAIL` or `REQTMOUT`.
pub(super) fn tell(level: i32, client: &str, facility: &str, line: &str) {
    match level {
        0..=2 => tracing::error!(target: "librdkafka", client, facility, "{line}"),
        // Connection failures have level 3 although librdkafka recovers from them, so 3 is only a warning here.
        3..=4 => {
            let told = WARNINGS.lock().unwrap_or_else(PoisonError::into_inner).look(facility);
            match told {
                LogDecision::Line { held_back: 0 } => tracing::warn!(target: "librdkafka", client, facility, "{line}"),
                LogDecision::Line { held_back } => {
                    tracing::warn!(target: "librdkafka", client, facility, held_back, "{line}");
                }
                LogDecision::Not => tracing::debug!(target: "librdkafka", client, facility, "{line}"),
            }
        }
        5..=6 => tracing::info!(target: "librdkafka", client, facility, "{line}"),
        _ => tracing::debug!(target: "librdkafka", client, facility, "{line}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn of_many_lines_alike_a_few_are_told_and_then_how_many_were_not() {
        let mut repeated = Repeated::default();
        let told = (0..100).filter(|_| repeated.look("FAIL") != LogDecision::Not).count();
        assert_eq!(told, 5);
        assert_eq!(repeated.look("REQTMOUT"), LogDecision::Line { held_back: 0 });
        if let Some(current) = repeated.0.get_mut("FAIL") {
            current.ends = Deadline::after_ms(0);
        }
        assert_eq!(repeated.look("FAIL"), LogDecision::Line { held_back: 95 });
        assert_eq!(repeated.look("FAIL"), LogDecision::Line { held_back: 0 });
    }
}
