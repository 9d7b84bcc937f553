//! Errors, classified by the recovery that they require, with the location of the failure.

mod panics;
mod topology;

use crate::membership::grant_text;
use crate::text::Printable;
use streams_state::{StateError, note_failure};

use crate::serde::SerdeError;
use crate::{TaskId, TopicPartition};

pub use panics::{catch_user, panic_message};
pub use topology::TopologyError;

/// A boxed error from user code or a client.
pub type BoxError = Box<dyn std::error::Error + Send + Sync + 'static>;

/// The result of a processing step. The error is boxed so that the success path stays one word wide.
pub type ProcessResult<T = ()> = Result<T, Box<Error>>;

/// An error that interrupts a stream thread. The variant determines the recovery.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum Error {
    /// Another member now owns the task, or this member was fenced. The thread drops uncommitted work and rejoins.
    #[error("tasks were taken over by another member: {reason}")]
    TaskMigrated {
        /// How this was detected.
        reason: String,
    },
    /// State, changelogs and committed offsets disagree. The thread stops and deletes nothing automatically.
    #[error("{}: {reason}", disagreement(*task, store))]
    TaskCorrupted {
        /// The task.
        task: TaskId,
        /// The store, or `(inputs)` if the disagreement is about the task's inputs or the whole application.
        store: String,
        /// The disagreement, with its offsets and the remedy.
        reason: String,
    },
    /// Kafka has committed a transaction in some partitions and aborted it in others. All instances stop.
    #[error("torn commit: {transaction}. Continuing would lose or repeat records; {remedy}")]
    #[non_exhaustive]
    TornCommit {
        /// The transaction, and how it has ended in each partition.
        transaction: String,
        /// How to repair it.
        remedy: String,
    },
    /// A key or value failed to deserialize and the deserialization handler returned `Fail`.
    #[error(
        "cannot deserialize the {what} of {topic_partition} at offset {offset}: {}",
        Printable(source)
    )]
    Deserialize {
        /// `key` or `value`.
        what: &'static str,
        /// The record's partition.
        topic_partition: TopicPartition,
        /// The record's offset.
        offset: i64,
        /// The serde's error.
        source: SerdeError,
    },
    /// A key or value failed to serialize and the production handler returned `Fail`.
    #[error(
        "node {node} of task {task} cannot serialize the {what} for topic {topic}{}: {}",
        place.as_ref().map(|place| format!(" at {place}")).unwrap_or_default(),
        Printable(source)
    )]
    Serialize {
        /// `key` or `value`.
        what: &'static str,
        /// The node.
        node: String,
        /// The task.
        task: TaskId,
        /// The topic.
        topic: String,
        /// The record or callback being processed; `None` for test input.
        place: Option<FailurePlace>,
        /// The serde's error.
        source: SerdeError,
    },
    /// A serde is [unavailable](SerdeError::Unavailable) for a reason unrelated to the record. No handler was called.
    #[error(
        "task {task} cannot continue at {place} (no record was skipped): {}",
        Printable(message)
    )]
    SerdeUnavailable {
        /// The task.
        task: TaskId,
        /// The topic, partition and offset of the current record, or the store.
        place: String,
        /// The cause and its remedy.
        message: String,
    },
    /// User code failed or panicked, and the processing handler returned `Fail`.
    #[error("node {node} of task {task} failed at {place}: {}", Printable(message))]
    Processing {
        /// The node.
        node: String,
        /// The task.
        task: TaskId,
        /// The record or callback being processed.
        place: FailurePlace,
        /// The error or panic message.
        message: String,
    },
    /// A record's timestamp is negative or its extractor failed, and the extractor's policy is to fail.
    #[error(
        "no usable timestamp in {topic_partition} at offset {offset}: {}",
        Printable(message)
    )]
    Timestamp {
        /// The record's partition.
        topic_partition: TopicPartition,
        /// The record's offset.
        offset: i64,
        /// The extractor's message.
        message: String,
    },
    /// The broker or the client permanently rejected a record.
    #[error(
        "a record for {} was rejected ({code}): {message}{}{}",
        destination(&topic_partition.topic, topic_partition.partition),
        create(&topic_partition.topic, code),
        grant(&["Write", "Describe"], Some(&topic_partition.topic), code, message)
    )]
    Produce {
        /// The destination. The partition is -1 if none was chosen yet.
        topic_partition: TopicPartition,
        /// The client's error name.
        code: String,
        /// The client's message and the remedy.
        message: String,
    },
    /// A call to Kafka failed permanently.
    #[error(
        "{what} failed ({code}): {message}{}",
        grant(&["Describe", "Read", "Write"], None, code, message)
    )]
    Kafka {
        /// The operation that failed.
        what: String,
        /// The client's error name.
        code: String,
        /// The client's message and the remedy.
        message: String,
    },
    /// An operation timed out.
    #[error("{what} timed out after {waited_ms} ms (limited by {setting})")]
    Timeout {
        /// The operation.
        what: String,
        /// The time waited, in milliseconds.
        waited_ms: i64,
        /// The setting that controls the timeout.
        setting: &'static str,
    },
    /// Topics are missing, have unsuitable partition counts, or may not be used.
    #[error("{message}")]
    Topics {
        /// The topics, the counts and the remedy.
        message: String,
    },
    /// The group permanently rejected this member.
    #[error("the group rejected this member: {message}")]
    Membership {
        /// The coordinator's message and the remedy.
        message: String,
    },
    /// The state directory or a store failed.
    #[error("state error in {task}: {source}")]
    State {
        /// The task, or `this process`.
        task: String,
        /// The underlying error.
        source: StateError,
    },
    /// The topology cannot be built or run.
    #[error(transparent)]
    Topology(#[from] TopologyError),
    /// The configuration is invalid.
    #[error("{message}")]
    Config {
        /// All problems, one per line.
        message: String,
    },
    /// A bounded run ([`run_until`](crate::runtime::EndingInputs)) is still in progress or was closed early.
    #[error(
        "the application has not reached the end offsets of its inputs; run it again to continue to the same end offsets"
    )]
    Unfinished,
    /// The same failure kept recurring although the thread was replaced each time.
    #[error(
        "stream thread failed {times} times with the same error: {source}; fix the cause or configure an error \
         handler to skip the record"
    )]
    Repeated {
        /// The number of failures.
        times: u32,
        /// The failure, including the record if known.
        source: Box<Error>,
    },
    /// An invariant was violated. The thread aborts its transaction and stops, so that nothing wrong is committed.
    #[error("internal error, nothing was committed: {what}")]
    Bug {
        /// The violated invariant.
        what: String,
    },
}

/// The record or callback during which user code failed.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum FailurePlace {
    /// An input record.
    Record {
        /// The record's partition.
        topic_partition: TopicPartition,
        /// The record's offset.
        offset: i64,
    },
    /// A punctuation.
    Punctuation {
        /// Stream time or wall clock, milliseconds since the Unix epoch.
        time_ms: i64,
    },
    /// The processor's `init`.
    Init,
}

impl std::fmt::Display for FailurePlace {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            FailurePlace::Record {
                topic_partition,
                offset,
            } => write!(f, "{topic_partition} at offset {offset}"),
            FailurePlace::Punctuation { time_ms } => write!(f, "a punctuation at {time_ms} ms"),
            FailurePlace::Init => f.write_str("initialization"),
        }
    }
}

impl Error {
    /// Returns the partition and offset of the input record that failed, if known.
    ///
    /// ```
    /// use streams_core::{Error, TopicPartition};
    /// let error = Error::Timestamp { topic_partition: TopicPartition::new("in", 0), offset: 7, message: String::new() };
    /// assert_eq!(error.record(), Some((&TopicPartition::new("in", 0), 7)));
    /// ```
    #[must_use]
    pub fn record(&self) -> Option<(&TopicPartition, i64)> {
        match self {
            Error::Deserialize {
                topic_partition,
                offset,
                ..
            }
            | Error::Timestamp {
                topic_partition,
                offset,
                ..
            }
            | Error::Processing {
                place:
                    FailurePlace::Record {
                        topic_partition,
                        offset,
                    },
                ..
            }
            | Error::Serialize {
                place:
                    Some(FailurePlace::Record {
                        topic_partition,
                        offset,
                    }),
                ..
            } => Some((topic_partition, *offset)),
            Error::Repeated { source, .. } => source.record(),
            _ => None,
        }
    }

    /// Returns the error that stops the thread if `error` or one of its causes is an unavailable serde. Such a failure
    /// must not reach a handler.
    pub(crate) fn if_unavailable(
        task: TaskId,
        place: impl std::fmt::Display,
        error: &(dyn std::error::Error + 'static),
    ) -> Option<Box<Error>> {
        let message = std::iter::successors(Some(error), |error| error.source()).find_map(|error| {
            match (error.downcast_ref(), Error::handed_on(error)) {
                (Some(SerdeError::Unavailable { message }), _) | (_, Some(Error::SerdeUnavailable { message, .. })) => {
                    Some(message.clone())
                }
                _ => None,
            }
        })?;
        let place = place.to_string();
        Some(Box::new(Error::SerdeUnavailable { task, place, message }))
    }

    /// Returns whether user code is propagating a failure of a store's disk or serde. The next record would fail too.
    pub(crate) fn is_of_a_store(error: &(dyn std::error::Error + 'static)) -> bool {
        let causes = std::iter::successors(Some(error), |error| error.source());
        causes.filter_map(Error::handed_on).any(|error| {
            // A sink's write failure does not take this path: `forward` keeps it.
            matches!(
                error,
                Error::State { .. } | Error::TaskCorrupted { .. } | Error::Serialize { .. } | Error::Bug { .. }
            )
        })
    }

    /// Unwraps a library error that user code propagated with `?`, which boxes it a second time.
    fn handed_on<'e>(error: &'e (dyn std::error::Error + 'static)) -> Option<&'e Error> {
        let boxed = error.downcast_ref::<Box<Error>>().map(|boxed| &**boxed);
        boxed.or_else(|| error.downcast_ref())
    }

    /// Wraps and [notes](Self::noted) a store's failure.
    pub(crate) fn state(task: TaskId, source: StateError) -> Box<Error> {
        let task = format!("task {task}");
        Error::State { task, source }.noted()
    }

    /// Notes a store's failure, so that the thread stops whatever user code does with the error.
    #[cold]
    pub(crate) fn noted(self) -> Box<Error> {
        match &self {
            Error::SerdeUnavailable { message, .. } => note_failure(SerdeError::Unavailable {
                message: message.clone(),
            }),
            other => note_failure(other.to_string()),
        }
        Box::new(self)
    }
}

/// Creates the error for a broken invariant.
pub fn bug(what: impl Into<String>) -> Box<Error> {
    Box::new(Error::Bug { what: what.into() })
}

/// The `store` of an [`Error::TaskCorrupted`] that is about no single store.
pub(crate) const INPUTS: &str = "(inputs)";

fn disagreement(task: TaskId, store: &str) -> String {
    match store {
        INPUTS => format!("task {task} cannot start"),
        _ => format!("store {store} of task {task} is inconsistent"),
    }
}

/// Formats a record's destination. It has no partition until the client knows the topic.
pub fn destination(topic: &str, partition: i32) -> String {
    match partition {
        0.. => format!("{topic}-{partition}"),
        _ => format!("topic {topic}"),
    }
}

/// Returns whether `code` is librdkafka's or the broker's code for a missing topic.
#[must_use]
pub fn is_unknown_topic(code: &str) -> bool {
    matches!(code, "_UNKNOWN_TOPIC" | "UNKNOWN_TOPIC_OR_PART")
}

/// Returns the remedy for a missing topic.
fn create(topic: &str, code: &str) -> String {
    match is_unknown_topic(code) {
        true => format!("; topic {topic} does not exist: create it, or correct its name in the topology"),
        false => String::new(),
    }
}

/// Returns the missing permission and the command that grants it, unless the message already includes them. `on_topic`
/// lists the operations that the call needs on the topic.
fn grant(on_topic: &[&str], topic: Option<&str>, code: &str, message: &str) -> String {
    let named = message.contains("; grant ");
    match code {
        _ if named => String::new(),
        "TOPIC_AUTHORIZATION_FAILED" => {
            let on = format!("{} on the topic", listed(on_topic));
            grant_text(&on, on_topic, &format!("--topic {}", topic.unwrap_or("TOPIC")))
        }
        "GROUP_AUTHORIZATION_FAILED" => grant_text(
            "Read on the consumer group (the application id)",
            &["Read"],
            "--group APPLICATION_ID",
        ),
        "TRANSACTIONAL_ID_AUTHORIZATION_FAILED" => grant_text(
            "Write and Describe on the transactional ids (prefix: the application id)",
            &["Write", "Describe"],
            "--resource-pattern-type prefixed --transactional-id APPLICATION_ID-",
        ),
        "CLUSTER_AUTHORIZATION_FAILED" => {
            grant_text("IdempotentWrite on the cluster", &["IdempotentWrite"], "--cluster")
        }
        _ => String::new(),
    }
}

fn listed(words: &[&str]) -> String {
    match words {
        [] => String::new(),
        [one] => (*one).to_owned(),
        [first @ .., last] => format!("{} and {last}", first.join(", ")),
    }
}

#[cfg(test)]
mod tests;
