//! The reasons why a dead letter is not redriven.

use std::fmt;

/// Why a redrive holds a record back. Sending it would count it twice, or have no effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum RedriveObstacle {
    /// The record was dropped as late, and the application does not read that step's `late` stream.
    Late,
    /// A reset or a restore has discarded the work that lost the record.
    Replayed,
    /// Another application wrote the dead letter.
    OtherApplication,
    /// The dead letter has no route, and the offsets do not show that the state lacks its record. A release before 0.2.0
    /// wrote it before a reset or a restore, or a `bad_records` stream got it from a step that must not run again.
    NoRoute,
    /// The dead letter has no route, and was already redriven for another application that shares its topic.
    SentToOtherApplication,
    /// The dead letter has no route, and its partition has more of those than the application has dropped records. Some are from
    /// another application, or from before a reset.
    Unattributed,
    /// The application has not committed the record's topic with a release that can route a redriven record.
    NotUpgraded,
    /// A replay has lost the record again, and has yet to reach the copy from an earlier redrive.
    CopyPending,
    /// Only tables lack the record, and its topic has a later row for its key.
    Outdated,
    /// The record's topic is compacted and has a later record with its key, which the copy would remove.
    NewerRow,
    /// The step that lost the record had already produced results from it.
    PartlyProcessed,
    /// The record was lost after a step that must not run again, and that step's result has no serde.
    NoSerde,
    /// The route did not fit into the dead letter.
    TooLarge,
    /// The route is malformed, or a later release wrote it.
    UnreadableRoute,
    /// A note of an earlier redrive is malformed, so the record may already have been sent.
    UnreadableNote,
}

impl RedriveObstacle {
    /// Returns `false` for records that are normally in a dead-letter topic, and that no redrive is expected to send.
    #[must_use]
    pub fn is_problem(self) -> bool {
        !matches!(
            self,
            Self::Late | Self::Replayed | Self::OtherApplication | Self::Outdated
        )
    }

    /// Returns what to do instead.
    #[must_use]
    pub fn remedy(self) -> &'static str {
        match self {
            Self::Late => "Read that stream and redrive again, or reprocess the period with a longer grace period",
            Self::Replayed => "Those that the replay has lost again have new dead letters",
            Self::OtherApplication => "Redrive them with that application's id",
            Self::NotUpgraded => {
                "Run all instances on this release, check that the command may read the group's offsets, and redrive again. \
                 A Java application cannot route a record, so use `streams` 0.1.5 for it, which sends it to all branches"
            }
            Self::NoRoute | Self::SentToOtherApplication | Self::Unattributed => {
                "If the results lack them, reprocess the period. Use `--since` or `--error` to leave them out"
            }
            Self::Outdated => "The tables do not need them",
            Self::NewerRow => {
                "Reprocess the period before compaction removes them, or read the dead-letter topic as a stream"
            }
            Self::CopyPending => "Redrive again when the application has caught up",
            Self::PartlyProcessed | Self::NoSerde | Self::TooLarge => {
                "Reprocess the period, or read the dead-letter topic as a stream"
            }
            Self::UnreadableRoute => "Use the `streams` command of the application's release",
            Self::UnreadableNote => {
                "Give the application a new dead-letter topic, and reprocess the period of these records"
            }
        }
    }
}

impl fmt::Display for RedriveObstacle {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Late => "late for a step whose `late` stream the application does not read",
            Self::Replayed => "lost before a reset or a restore, after which the input was processed again",
            Self::OtherApplication => "lost by another application",
            Self::NoRoute => {
                "the dead letter has no route, because a release before 0.2.0 wrote it before a reset or a restore, or a \
                 `bad_records` stream got it from a step that must not run again"
            }
            Self::SentToOtherApplication => {
                "the dead letter does not name its application, and was already redriven for another one"
            }
            Self::Unattributed => {
                "the dead letter does not name its application, and this one has dropped fewer records than the topic has. \
                 Another application may have written it, or a reset may have processed the record"
            }
            Self::NotUpgraded => "no offsets of release 0.2.0 or later were found for the topic",
            Self::CopyPending => "a replay has yet to reach the copy from an earlier redrive",
            Self::Outdated => "a later row has replaced it",
            Self::NewerRow => "its topic is compacted, and the copy would replace a later record with the same key",
            Self::PartlyProcessed => "the step that failed had already produced results from the record",
            Self::NoSerde => "lost after a step that must not run again, and whose result has no serde",
            Self::TooLarge => "the route did not fit into the dead letter",
            Self::UnreadableRoute => "the dead letter's route is malformed, or from a later release",
            Self::UnreadableNote => "a note of an earlier redrive is malformed, so it may have been sent already",
        })
    }
}
