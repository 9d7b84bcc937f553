//! Errors, grouped by the action that they require.

use std::path::PathBuf;
use std::time::Duration;

#[cfg(feature = "kafka")]
use rdkafka::error::KafkaError;

/// The result type of this crate.
pub type Result<T, E = Error> = std::result::Result<T, E>;

/// An error from a test broker, a topic helper or a child process.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum Error {
    /// Java was not found. Install it or use a running broker.
    #[error(
        "Java not found (searched {searched}). A test broker needs Java {needed} or later: on Debian or Ubuntu run \
         `apt-get install openjdk-25-jre-headless maven`; elsewhere install any JDK {needed}+ and put `java` in PATH \
         or set JAVA_HOME. Or set KAFKA_BOOTSTRAP=host:port to use a running broker"
    )]
    JavaMissing {
        /// The locations that were searched.
        searched: String,
        /// The minimum major version.
        needed: u32,
    },
    /// The installed Java is too old for the broker.
    #[error(
        "{path} is Java {found}, but a test broker needs Java {needed} or newer: on Debian or Ubuntu \
         `apt-get install openjdk-25-jre-headless`, then point JAVA_HOME at it"
    )]
    JavaTooOld {
        /// The Java executable.
        path: PathBuf,
        /// Its major version.
        found: u32,
        /// The minimum major version.
        needed: u32,
    },
    /// The broker's jars are not cached, and Maven is not available to fetch them.
    #[error(
        "Maven (`mvn`) is not in PATH, and the jars of Kafka {version} are not in {cache} yet. Install it (on Debian or Ubuntu \
         `apt-get install maven`), or set KAFKA_HOME to an unpacked Kafka, or KAFKA_BOOTSTRAP=host:port to a running broker"
    )]
    MavenMissing {
        /// The requested Kafka version.
        version: String,
        /// The cache directory for the jars.
        cache: PathBuf,
    },
    /// Maven could not fetch the jars.
    #[error(
        "Maven failed to fetch the jars of Kafka {version}; check that its repository is reachable. End of its \
         output:\n{output}"
    )]
    Fetch {
        /// The requested Kafka version.
        version: String,
        /// The end of Maven's output.
        output: String,
    },
    /// `KAFKA_HOME` does not contain a Kafka distribution.
    #[error("KAFKA_HOME={path} does not hold a Kafka distribution: {reason}")]
    Home {
        /// The value of the variable.
        path: PathBuf,
        /// A description of the missing part.
        reason: String,
    },
    /// A file or process operation failed.
    #[error("cannot {what} {path}: {source}")]
    Io {
        /// The operation, as a verb.
        what: &'static str,
        /// The file, directory or program.
        path: PathBuf,
        /// The cause.
        #[source]
        source: std::io::Error,
    },
    /// The broker process exited or did not respond in time.
    #[error("the test broker did not start: {reason}. End of its log, {log}:\n{tail}")]
    BrokerStart {
        /// A description of the failure.
        reason: String,
        /// The log file.
        log: PathBuf,
        /// The last lines of the log.
        tail: String,
    },
    /// An external broker cannot be stopped, killed or paused.
    #[error(
        "cannot {action} the broker at {bootstrap}: it is an external broker, set by KAFKA_BOOTSTRAP. Use \
         KafkaOptions::own_broker() for tests that need this"
    )]
    ExternalBroker {
        /// The requested action.
        action: &'static str,
        /// The address of that broker.
        bootstrap: String,
    },
    /// Kafka rejected a request or was unreachable.
    #[cfg(feature = "kafka")]
    #[error("cannot {what}: {source}")]
    Client {
        /// The operation, with its topic and partition if any.
        what: String,
        /// The cause.
        #[source]
        source: KafkaError,
    },
    /// A wait timed out.
    #[error("waited {waited:?} for {waiting_for}, but {seen}")]
    Timeout {
        /// The expected condition.
        waiting_for: String,
        /// The time waited.
        waited: Duration,
        /// The state observed instead.
        seen: String,
    },
    /// A child process failed or exited too early.
    #[error("the child process {program} {reason}. End of its output:\n{tail}")]
    Child {
        /// The program.
        program: PathBuf,
        /// A description of the failure.
        reason: String,
        /// The last lines of its output.
        tail: String,
    },
    /// The arguments are contradictory or refer to something that does not exist.
    #[error("{0}")]
    Usage(String),
}

impl Error {
    #[cfg(feature = "kafka")]
    pub(crate) fn io(what: &'static str, path: impl Into<PathBuf>) -> impl FnOnce(std::io::Error) -> Self {
        let path = path.into();
        move |source| Self::Io { what, path, source }
    }

    #[cfg(feature = "kafka")]
    pub(crate) fn client(what: impl Into<String>) -> impl FnOnce(KafkaError) -> Self {
        let what = what.into();
        move |source| Self::Client { what, source }
    }

    /// Returns whether the broker cannot run because a tool is missing or too old. The message then states what to
    /// install.
    pub fn is_missing_tool(&self) -> bool {
        matches!(
            self,
            Self::JavaMissing { .. } | Self::JavaTooOld { .. } | Self::MavenMissing { .. }
        )
    }
}
