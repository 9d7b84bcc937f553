//! Run-time controls for operators. Each change is logged with its author, the setting, and the old and new values.

pub(crate) mod hand_over;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use crate::error::{Error, ProcessResult};
pub use hand_over::{HandOver, WarmUp, hand_over_of};

/// A change to a running application. Changes are not persisted: a restart uses the configuration.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Change {
    /// Pauses or resumes all tasks (KIP-834). Finished work is committed and the instance stays in the group.
    Paused(bool),
    /// Pauses or resumes one sub-topology. Its input, including repartition topics, waits on the brokers.
    SubtopologyPaused {
        /// Its number, as in [`describe`](crate::topology::Topology::describe) and the prefix of its task ids.
        subtopology: u32,
        /// Whether its tasks are paused.
        paused: bool,
    },
    /// Sets the number of stream threads.
    StreamThreads(usize),
    /// Limits the records that the instance processes per second, divided among its threads. `None` is unlimited.
    RecordsPerSecond(Option<u32>),
    /// Sets `deserialization.exception.handler`, `processing.exception.handler` or `production.exception.handler` to a
    /// value that the setting accepts.
    Handler {
        /// The setting.
        key: String,
        /// Its new value.
        value: String,
    },
    /// Sets the log level. The application interprets the string, usually as a level or as `tracing` filter directives.
    LogLevel(String),
}

impl fmt::Display for Change {
    /// Formats the name of the setting, without the value.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Change::Paused(_) => f.write_str("paused"),
            Change::SubtopologyPaused { subtopology, .. } => write!(f, "paused state of sub-topology {subtopology}"),
            Change::StreamThreads(_) => f.write_str("stream threads"),
            Change::RecordsPerSecond(_) => f.write_str("records per second"),
            Change::Handler { key, .. } => f.write_str(key),
            Change::LogLevel(_) => f.write_str("log level"),
        }
    }
}

/// A change that was applied.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Changed {
    /// The setting.
    pub what: String,
    /// The old value.
    pub old: String,
    /// The new value.
    pub new: String,
}

/// The current values of the settings that can change at run time.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct OperationsStatus {
    /// Whether all tasks are paused.
    pub paused: bool,
    /// The paused sub-topologies.
    pub paused_subtopologies: BTreeSet<u32>,
    /// The number of live stream threads.
    pub stream_threads: usize,
    /// The limit on records per second.
    pub records_per_second: Option<u32>,
    /// The handlers by setting.
    pub handlers: BTreeMap<String, String>,
    /// The log level; `None` if the application has no log level setter.
    pub log_level: Option<String>,
}

/// The operator's interface to a running application.
pub trait Operations: Send + Sync {
    /// Returns the current values of the settings that can change.
    fn status(&self) -> OperationsStatus;

    /// Applies a change on behalf of `who` and logs it.
    ///
    /// # Errors
    /// Fails without changing anything if the value is invalid or cannot be applied now.
    fn change(&self, who: &str, change: &Change) -> ProcessResult<Changed>;

    /// Asks the other instances to take over all tasks of this one, or withdraws that, and logs it.
    ///
    /// # Errors
    /// Fails if the application cannot hand over its tasks, which is the default.
    fn set_hand_over(&self, who: &str, is_wanted: bool) -> ProcessResult<Changed> {
        let _ = (who, is_wanted);
        let message = "this application cannot hand over its tasks".to_owned();
        Err(Box::new(Error::Config { message }))
    }

    /// Returns the progress of the handover, or `None` if none is requested.
    fn hand_over(&self) -> Option<HandOver> {
        None
    }
}
