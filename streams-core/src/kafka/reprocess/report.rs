//! The human-readable preview of a reprocessing run.

use std::collections::BTreeMap;
use std::fmt;

use crate::TopicPartition;

/// The offset range that a run would read from a partition.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct InputPart {
    /// The log start offset.
    pub oldest: i64,
    /// The first offset to read.
    pub begin: i64,
    /// The end offset (exclusive).
    pub end: i64,
}

/// A preview of a reprocessing run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReprocessPreview {
    /// The run's `application.id`.
    pub application_id: String,
    /// The offset range of each input partition.
    pub inputs: BTreeMap<TopicPartition, InputPart>,
    /// The output topics.
    pub outputs: Vec<String>,
    /// Warnings to review before the run.
    pub warnings: Vec<ReprocessWarning>,
}

/// A warning to review before reprocessing.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ReprocessWarning {
    /// The requested range starts before the oldest retained record.
    InputGone {
        /// The input partition.
        partition: TopicPartition,
        /// The log start offset.
        oldest: i64,
    },
    /// The input is compacted.
    InputCompacted {
        /// The topic.
        topic: String,
    },
    /// The live application also writes to this output.
    OutputShared {
        /// The topic.
        topic: String,
    },
    /// The output does not exist.
    OutputMissing {
        /// The topic.
        topic: String,
    },
    /// The output's retention would delete results this old.
    OutputDeleted {
        /// The topic.
        topic: String,
        /// Its `retention.ms`.
        retention_ms: i64,
    },
    /// Windows follow a repartition topic under `processing.order=arrival`. The run uses one thread so that no task
    /// runs ahead; do not add a process.
    OneProcess,
    /// The live application runs in log-time order, but this run does not.
    OtherOrder,
    /// The state depends on all records of an input, and the application has read the earlier ones from another topic or cluster.
    InputReplaced {
        /// The input partition.
        partition: TopicPartition,
    },
    /// A release before 0.2.0 has redriven records in the range from the dead-letter topic, so the input has them twice.
    #[non_exhaustive]
    InputRedriven {
        /// Their partitions and offsets.
        records: String,
    },
    /// The savepoint lacks records whose redriven copies the run does not read.
    #[non_exhaustive]
    RedriveUndone {
        /// The records, and the remedy.
        problem: String,
    },
}

impl fmt::Display for ReprocessWarning {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::InputGone { partition, oldest } => write!(
                f,
                "{partition} now starts at offset {oldest}; earlier records were deleted and will be missing from the \
                 results"
            ),
            Self::InputReplaced { partition } => write!(
                f,
                "{partition} has replaced another topic in a move or a reshard, and may lack its records"
            ),
            Self::InputRedriven { records } => write!(
                f,
                "these records were redriven by a release before 0.2.0, so the run can process both them and their copies: {records}"
            ),
            Self::RedriveUndone { problem } => f.write_str(problem),
            Self::InputCompacted { topic } => write!(
                f,
                "{topic} is compacted and is read from the beginning; it holds the latest value of each key, not the \
                 value at the time being reprocessed"
            ),
            Self::OutputShared { topic } => write!(
                f,
                "the live application also writes to {topic}; choose another output topic, or its consumers will \
                 receive both results"
            ),
            Self::OutputMissing { topic } => write!(f, "output topic {topic} does not exist; create it first"),
            Self::OutputDeleted { topic, retention_ms } => write!(
                f,
                "{topic} has retention.ms={retention_ms}, measured in event time; the results are older than that, so \
                 the brokers will delete them"
            ),
            Self::OneProcess => f.write_str(
                "the topology has windows downstream of a repartition topic, so in arrival order the run uses one \
                 thread; do not start a second process, or the slower one's records will be dropped as late",
            ),
            Self::OtherOrder => f.write_str(
                "the live application runs in log-time order, so this run's results can differ; set processing.order=log_time",
            ),
        }
    }
}

impl fmt::Display for ReprocessPreview {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "Reprocessing as {}:", self.application_id)?;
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
