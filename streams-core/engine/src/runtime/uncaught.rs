//! Handles fatal stream thread errors: the application's response, and the limit that prevents a thread from being
//! replaced indefinitely at the same record.

use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, catch_unwind};

use super::StreamThreadCore;
use crate::error::{Error, ProcessResult, panic_message};
use crate::processor::{Punctuation, TOO_LARGE};
use crate::task::Task;
use crate::topics::limits::{INVALID_RECORD, INVALID_TIMESTAMP};
use crate::{TaskId, TopicPartition};

/// This many failures at the same place stop the client, whatever the handler returns.
const MAX_FAILURES: u32 = 5;
/// How long a failure is remembered. One that recurs a day later is not a loop.
const REMEMBERED_MS: i64 = 3_600_000;
/// The delay before the first replacement, in milliseconds. It doubles for each further one.
const FIRST_PAUSE_MS: i64 = 500;
const MAX_PAUSE_MS: i64 = 60_000;
/// A thread that ran for this long resets the backoff.
const LIVED_WELL_MS: i64 = 600_000;

/// The response to an error that ended a stream thread.
///
/// Java counterpart: `StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse` (KIP-671).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub enum StreamThreadExceptionResponse {
    /// Start a replacement thread, after a backoff that grows from 0.5 s to a minute. To prevent an endless loop, the
    /// client still stops on the fifth failure at the same record within an hour, or on the fifth failure of a
    /// punctuator that has not succeeded in between.
    ReplaceThread,
    /// Stop this client. The application's other instances take over its tasks. The default, as in Java.
    #[default]
    ShutdownClient,
    /// Ask every instance of the application to stop.
    ShutdownApplication,
}

/// The action to take when a thread fails.
#[derive(Debug)]
pub enum ThreadFailureAction {
    /// Another thread takes its place.
    Replace {
        /// After how long, milliseconds.
        after_ms: i64,
        /// Why the old one ended.
        error: Box<Error>,
    },
    /// The client stops.
    ShutdownClient(Box<Error>),
    /// The client stops and asks the others to stop.
    ShutdownApplication(Box<Error>),
}

/// Where something failed, to be counted.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Place {
    Record(TopicPartition, i64),
    /// A node of a task with no current record, in a punctuation or `init`. The message is not compared, because it
    /// includes the time and text from user code.
    Node(TaskId, String),
    /// A topic that rejects a record. The message is not compared, because its sizes and timestamps may change.
    RejectedBy(String),
    /// No record is known, so failures with the same message count as the same.
    Text(String),
}

#[derive(Debug)]
struct Failures {
    times: u32,
    last_ms: i64,
}

/// The failures of a client's stream threads.
///
/// ```
/// use streams_core::runtime::{FailureLog, ThreadFailureAction, StreamThreadExceptionResponse::ReplaceThread};
/// use streams_core::Error;
/// let mut log = FailureLog::default();
/// let error = Box::new(Error::Topics { message: "gone".to_owned() });
/// let ThreadFailureAction::Replace { after_ms, .. } = log.react(1, error, ReplaceThread, 1_000) else { panic!() };
/// assert_eq!(after_ms, 500);
/// ```
#[derive(Debug, Default)]
pub struct FailureLog {
    places: BTreeMap<Place, Failures>,
    /// The number of consecutive replacements and the time of the last failure, by thread.
    threads: BTreeMap<usize, Failures>,
    /// The punctuation that caused the last failure at a place, if one did.
    punctuations: BTreeMap<Place, (TaskId, Punctuation)>,
}

impl FailureLog {
    /// Records that thread `thread` ended with `error`, and returns the action to take given the handler's response.
    /// `now_ms` is the wall clock, in milliseconds since the Unix epoch. Thread 0 is the global thread, which is not
    /// replaced, as in Java.
    pub fn react(
        &mut self,
        thread: usize,
        error: Box<Error>,
        answer: StreamThreadExceptionResponse,
        now_ms: i64,
    ) -> ThreadFailureAction {
        self.react_to(thread, None, error, answer, now_ms)
    }

    /// Like [`react`](Self::react), with the core of the stream thread, which knows whether a punctuation was the
    /// cause.
    pub fn react_to(
        &mut self,
        thread: usize,
        core: Option<&StreamThreadCore>,
        error: Box<Error>,
        answer: StreamThreadExceptionResponse,
        now_ms: i64,
    ) -> ThreadFailureAction {
        let punctuation = core.and_then(|core| {
            self.note_punctuations(core);
            let failed = |task: &Task| Some((task.id(), task.punctuations().failed()?.clone()));
            core.running().find_map(failed)
        });
        let times = self.count(&error, punctuation, now_ms);
        match answer {
            StreamThreadExceptionResponse::ShutdownClient => ThreadFailureAction::ShutdownClient(error),
            StreamThreadExceptionResponse::ShutdownApplication => ThreadFailureAction::ShutdownApplication(error),
            StreamThreadExceptionResponse::ReplaceThread if thread == 0 => ThreadFailureAction::ShutdownClient(error),
            StreamThreadExceptionResponse::ReplaceThread if times >= MAX_FAILURES => {
                ThreadFailureAction::ShutdownClient(Box::new(Error::Repeated { times, source: error }))
            }
            StreamThreadExceptionResponse::ReplaceThread => ThreadFailureAction::Replace {
                after_ms: self.pause_ms(thread, now_ms),
                error,
            },
        }
    }

    /// Forgets the failures of punctuators that have since succeeded in the tasks of this core.
    pub fn note_punctuations(&mut self, core: &StreamThreadCore) {
        self.punctuations.retain(|place, (id, failed)| {
            let has_passed = |task: &Task| task.id() == *id && task.punctuations().has_passed(failed);
            if core.running().any(has_passed) {
                self.places.remove(place);
            }
            self.places.contains_key(place)
        });
    }

    /// Returns how often this failure occurred recently, including this time. Returns 1 for a failure that may be
    /// transient.
    fn count(&mut self, error: &Error, punctuation: Option<(TaskId, Punctuation)>, now_ms: i64) -> u32 {
        self.places
            .retain(|_, failures| now_ms - failures.last_ms < REMEMBERED_MS);
        let place = match (error.record(), error) {
            (Some((topic_partition, offset)), _) => Place::Record(topic_partition.clone(), offset),
            (None, Error::Processing { task, node, .. } | Error::Serialize { task, node, .. }) => {
                Place::Node(*task, node.clone())
            }
            (
                None,
                Error::Produce {
                    topic_partition, code, ..
                },
            ) if [TOO_LARGE, INVALID_TIMESTAMP, INVALID_RECORD].contains(&&**code) => {
                Place::RejectedBy(topic_partition.topic.to_string())
            }
            // Two processes with the same identity would fence each other indefinitely.
            (
                None,
                Error::Produce { .. }
                | Error::TaskCorrupted { .. }
                | Error::TornCommit { .. }
                | Error::TaskMigrated { .. }
                | Error::Bug { .. },
            ) => Place::Text(error.to_string()),
            _ => return 1,
        };
        match punctuation {
            Some(punctuation) => self.punctuations.insert(place.clone(), punctuation),
            None => self.punctuations.remove(&place),
        };
        let failures = self.places.entry(place).or_insert(Failures {
            times: 0,
            last_ms: now_ms,
        });
        failures.times += 1;
        failures.last_ms = now_ms;
        failures.times
    }

    fn pause_ms(&mut self, thread: usize, now_ms: i64) -> i64 {
        let failures = self.threads.entry(thread).or_insert(Failures {
            times: 0,
            last_ms: now_ms,
        });
        if now_ms - failures.last_ms >= LIVED_WELL_MS {
            failures.times = 0;
        }
        let pause_ms = FIRST_PAUSE_MS << failures.times.min(16);
        failures.times += 1;
        failures.last_ms = now_ms;
        pause_ms.min(MAX_PAUSE_MS)
    }
}

/// Runs a task's nodes. User code that is not called through its node's guard (serdes, partitioners, users of stores)
/// may panic too, which counts as a failure of the current record.
pub(super) fn guarded<T>(task: &mut Task, work: impl FnOnce(&mut Task) -> ProcessResult<T>) -> ProcessResult<T> {
    match catch_unwind(AssertUnwindSafe(|| work(task))) {
        Ok(result) => result,
        Err(panic) => {
            let (id, message) = (task.id(), panic_message(&*panic));
            Err(Box::new(Error::Processing {
                node: "(unknown)".to_owned(),
                task: id,
                place: task.parts().1.place(),
                message,
            }))
        }
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::panic)]
    use super::StreamThreadExceptionResponse::{ReplaceThread, ShutdownApplication, ShutdownClient};
    use super::*;
    use crate::error::FailurePlace;

    fn failure_at(offset: i64) -> Box<Error> {
        Box::new(Error::Processing {
            node: "count".to_owned(),
            task: TaskId::new(0, 0),
            place: FailurePlace::Record {
                topic_partition: TopicPartition::new("in", 3),
                offset,
            },
            message: format!("no answer, attempt {offset}"),
        })
    }

    fn outage() -> Box<Error> {
        Box::new(Error::Timeout {
            what: "task startup".to_owned(),
            waited_ms: 300_000,
            setting: "task.timeout.ms",
        })
    }

    fn pause(reaction: &ThreadFailureAction) -> i64 {
        match reaction {
            ThreadFailureAction::Replace { after_ms, .. } => *after_ms,
            other => panic!("{other:?}"),
        }
    }

    #[test]
    fn rule_4_3_fifth_failure_at_one_record_stops_the_client() {
        let mut log = FailureLog::default();
        for at in 0..4 {
            pause(&log.react(1, failure_at(17), ReplaceThread, at * 1_000));
        }
        let ThreadFailureAction::ShutdownClient(error) = log.react(2, failure_at(17), ReplaceThread, 5_000) else {
            panic!("replaced a fifth time")
        };
        let text = error.to_string();
        assert!(text.contains("in-3 at offset 17") && text.contains('5'), "{text}");
    }

    #[test]
    fn rule_4_3_unreadable_row_has_bounded_retries() {
        let unreadable = || {
            Box::new(Error::TaskCorrupted {
                task: TaskId::new(0, 0),
                store: "counts".to_owned(),
                reason: "cannot deserialize a stored row".to_owned(),
            })
        };
        let mut log = FailureLog::default();
        for at in 0..4 {
            pause(&log.react(1, unreadable(), ReplaceThread, at * 1_000));
        }
        let reaction = log.react(1, unreadable(), ReplaceThread, 5_000);
        assert!(
            matches!(reaction, ThreadFailureAction::ShutdownClient(_)),
            "{reaction:?}"
        );
    }

    fn punctuation_of(node: &str, time_ms: i64) -> Box<Error> {
        Box::new(Error::Processing {
            node: node.to_owned(),
            task: TaskId::new(0, 0),
            place: FailurePlace::Punctuation { time_ms },
            message: format!("no bill for {time_ms}"),
        })
    }

    #[test]
    fn rule_4_3_failing_punctuator_has_bounded_retries() {
        let unwritable = |time_ms| {
            Box::new(Error::Serialize {
                what: "value",
                node: "sink".to_owned(),
                task: TaskId::new(0, 0),
                topic: "out".to_owned(),
                place: Some(FailurePlace::Punctuation { time_ms }),
                source: crate::serde::SerdeError::Null {
                    what: "value",
                    type_name: "Bill",
                },
            })
        };
        let too_large = |time_ms| {
            Box::new(Error::Produce {
                topic_partition: TopicPartition::new("out", 0),
                code: TOO_LARGE.to_owned(),
                message: format!("it was produced from {}", FailurePlace::Punctuation { time_ms }),
            })
        };
        let failures: [fn(i64) -> Box<Error>; 3] = [|time_ms| punctuation_of("bill", time_ms), unwritable, too_large];
        for failure in failures {
            let mut log = FailureLog::default();
            for now_ms in [0, 1_000, 2_000, 3_000] {
                pause(&log.react(1, failure(now_ms), ReplaceThread, now_ms));
            }
            let reaction = log.react(1, failure(4_000), ReplaceThread, 4_000);
            assert!(
                matches!(reaction, ThreadFailureAction::ShutdownClient(_)),
                "{reaction:?}"
            );
        }
    }

    #[test]
    fn rule_4_3_punctuators_of_different_nodes_are_not_one_loop() {
        let mut log = FailureLog::default();
        for at in 0..50 {
            pause(&log.react(1, punctuation_of(&format!("node-{at}"), 0), ReplaceThread, at));
        }
    }

    #[test]
    fn replacing_the_global_thread_shuts_down_the_client_instead() {
        let reaction = FailureLog::default().react(0, failure_at(1), ReplaceThread, 0);
        assert!(
            matches!(reaction, ThreadFailureAction::ShutdownClient(_)),
            "{reaction:?}"
        );
    }

    #[test]
    fn rule_4_3_failures_at_different_records_are_not_one_loop() {
        let mut log = FailureLog::default();
        for offset in 0..50 {
            pause(&log.react(1, failure_at(offset), ReplaceThread, offset * 1_000));
        }
    }

    #[test]
    fn rule_4_3_failure_recurring_after_an_hour_is_not_a_loop() {
        let mut log = FailureLog::default();
        for hour in 0..50 {
            pause(&log.react(1, failure_at(17), ReplaceThread, hour * 3_600_000));
        }
    }

    #[test]
    fn rule_4_3_replacements_back_off_and_an_outage_never_stops_them() {
        let mut log = FailureLog::default();
        let mut now_ms = 0;
        let pauses: Vec<i64> = (0..12)
            .map(|_| {
                let pause_ms = pause(&log.react(1, outage(), ReplaceThread, now_ms));
                now_ms += pause_ms + 1_000;
                pause_ms
            })
            .collect();
        assert_eq!(pauses[..8], [500, 1_000, 2_000, 4_000, 8_000, 16_000, 32_000, 60_000]);
        assert!(pauses[8..].iter().all(|pause_ms| *pause_ms == 60_000));
        assert_eq!(pause(&log.react(2, outage(), ReplaceThread, now_ms)), 500);
        assert_eq!(pause(&log.react(1, outage(), ReplaceThread, now_ms + 600_000)), 500);
    }

    #[test]
    fn shutdown_responses_take_effect_immediately() {
        let mut log = FailureLog::default();
        assert!(matches!(
            log.react(1, failure_at(1), ShutdownClient, 0),
            ThreadFailureAction::ShutdownClient(_)
        ));
        assert!(matches!(
            log.react(1, failure_at(1), ShutdownApplication, 0),
            ThreadFailureAction::ShutdownApplication(_)
        ));
        assert_eq!(StreamThreadExceptionResponse::default(), ShutdownClient);
    }
}
