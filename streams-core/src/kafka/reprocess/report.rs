//! What would be processed again, for people.

use std::collections::BTreeMap;
use std::fmt;

use crate::TopicPartition;

/// What would be read of a partition: offsets.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct InputPart {
    /// The oldest that the brokers still have.
    pub oldest: i64,
    /// The first that is read.
    pub begin: i64,
    /// The first that is not read.
    pub end: i64,
}

/// What a run would do.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReprocessPreview {
    /// Under which `application.id`.
    pub application_id: String,
    /// What it would read.
    pub inputs: BTreeMap<TopicPartition, InputPart>,
    /// The topics that it would write.
    pub outputs: Vec<String>,
    /// What one should know before.
    pub warnings: Vec<ReprocessWarning>,
}

/// What one should know before old input is processed again.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ReprocessWarning {
    /// The input is wanted from further back than the brokers have kept it.
    InputGone {
        /// Where.
        partition: TopicPartition,
        /// The oldest offset that is left.
        oldest: i64,
    },
    /// The input is compacted.
    InputCompacted {
        /// The topic.
        topic: String,
    },
    /// The output is written by the application that runs, too.
    OutputShared {
        /// The topic.
        topic: String,
    },
    /// The output does not exist.
    OutputMissing {
        /// The topic.
        topic: String,
    },
    /// The brokers delete results of this age.
    OutputDeleted {
        /// The topic.
        topic: String,
        /// Its `retention.ms`.
        retention_ms: i64,
    },
    /// Windows lie behind a repartition topic. The run takes one thread, which keeps the order of event time; a second process would not.
    OneProcess,
}

impl fmt::Display for ReprocessWarning {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::InputGone { partition, oldest } => write!(
                f,
                "{partition} begins at offset {oldest} now: what was before it is deleted, and the results lack it"
            ),
            Self::InputCompacted { topic } => write!(
                f,
                "{topic} is compacted and read from its beginning: it has the newest row of each key, not the one of that time"
            ),
            Self::OutputShared { topic } => write!(
                f,
                "{topic} is written by the application that runs, too: name another output, or its readers get both"
            ),
            Self::OutputMissing { topic } => write!(f, "the output {topic} does not exist: create it before"),
            Self::OutputDeleted { topic, retention_ms } => write!(
                f,
                "{topic} keeps records for {retention_ms} ms of event time (retention.ms), and results of that time are older: the \
                 brokers will delete them"
            ),
            Self::OneProcess => f.write_str(
                "windows lie behind a repartition topic: the run takes one thread and keeps the order of event time; start no second \
                 process, or records of the slower one are dropped as late",
            ),
        }
    }
}

impl fmt::Display for ReprocessPreview {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "As {}:", self.application_id)?;
        for (partition, InputPart { begin, end, .. }) in &self.inputs {
            let offsets = end - begin;
            writeln!(f, "  reads {partition} from {begin} to {end}: {offsets} offsets")?;
        }
        for topic in &self.outputs {
            writeln!(f, "  writes {topic}")?;
        }
        for warning in &self.warnings {
            writeln!(f, "  warning: {warning}")?;
        }
        Ok(())
    }
}
