//! The report and errors of a redrive.

use std::collections::BTreeMap;
use std::fmt;

use streams_core_record::text::Printable;

use crate::kafka::upgrade::UpgradeError;

/// The actual or predicted outcome of a redrive.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RedriveReport {
    /// The dead-letter topic.
    pub topic: String,
    /// Whether the redrive was applied. If not, nothing was changed.
    pub is_done: bool,
    /// Records sent, by topic.
    pub sent: BTreeMap<String, u64>,
    /// Dead-letter records whose original was already sent, in an earlier run or through a duplicate.
    pub sent_before: u64,
    /// Dead-letter records that the filter excluded.
    pub left_out: u64,
    /// Dead-letter records without an original record.
    pub without_record: u64,
    /// Dead-letter records whose topic does not exist, by topic.
    pub without_topic: BTreeMap<String, u64>,
}

impl RedriveReport {
    pub(super) fn of(topic: &str, is_done: bool) -> Self {
        RedriveReport {
            topic: topic.to_owned(),
            is_done,
            ..RedriveReport::default()
        }
    }
}

impl fmt::Display for RedriveReport {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let verb = if self.is_done { "redriven" } else { "would be redriven" };
        if self.sent.is_empty() {
            write!(f, "{}: no records {verb}", self.topic)?;
        }
        for (at, (topic, records)) in self.sent.iter().enumerate() {
            let line = if at == 0 { "" } else { "\n" };
            write!(f, "{line}{}: {records} records {verb} to {topic}", self.topic)?;
        }
        let others = [
            (
                self.sent_before,
                "were already redriven, earlier or through another dead-letter record for the same input record",
            ),
            (self.left_out, "were excluded by the filter"),
            (
                self.without_record,
                "cannot be redriven because they have no input record or were truncated",
            ),
        ];
        for (letters, what) in others.into_iter().filter(|(letters, _)| *letters > 0) {
            write!(f, "\n{letters} dead-letter records {what}")?;
        }
        for (topic, letters) in &self.without_topic {
            write!(
                f,
                "\n{letters} dead-letter records belong to topic {}, which does not exist",
                Printable(topic)
            )?;
        }
        Ok(())
    }
}

/// A redrive error. Earlier transactions stay committed, and a rerun resumes from there.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum RedriveError {
    /// There is no such topic.
    #[error(
        "dead-letter topic {0} does not exist; if the application has another, set errors.dead.letter.queue.topic.name"
    )]
    MissingTopic(String),
    /// A broker request failed, or a topic cannot be read.
    #[error(transparent)]
    Reading(#[from] UpgradeError),
    /// Some records are not sent, because they would count twice or have no effect.
    #[error("{0}")]
    HeldBack(Box<super::RedriveOutcome>),
    /// A transaction failed.
    #[error("failed to redrive records: {0}. The failed transaction had no effect; run this command again")]
    Sending(String),
}
