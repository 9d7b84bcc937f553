//! The safeguards against a loss of data that an instance can run without.

/// A check or a correction that can fail, usually for lack of a permission.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Safeguard {
    InternalTopicSettings,
    CompactionLag,
    DroppedRecordLimits,
    InputRetention,
    GlobalStores,
    JoinedTable,
    OffsetAudit,
    WritingOffsetCopy,
    ReadingOffsetCopy,
    InputHistory,
}

impl Safeguard {
    /// Returns the subject of the condition. One topic can lack several safeguards.
    pub(super) fn key(self, subject: &str) -> String {
        format!("{subject} ({self:?})")
    }

    /// Describes the failure for a topic, an application or a directory, and what can be lost.
    pub(super) fn failure(self, subject: &str) -> String {
        match self {
            Safeguard::InternalTopicSettings => {
                format!(
                    "failed to check the configs of {subject}, so a wrong retention or compaction could lose records"
                )
            }
            Safeguard::CompactionLag => {
                format!(
                    "failed to raise the compaction lag of {subject}, so a restore can miss versions with old event times"
                )
            }
            Safeguard::DroppedRecordLimits => format!(
                "failed to raise the limits of {subject}, so it can delete dropped records early, and one that does not fit stops \
                 the application"
            ),
            Safeguard::InputRetention => {
                format!(
                    "failed to read the configs of {subject}, so its retention could remove history that a replay needs"
                )
            }
            Safeguard::GlobalStores => format!(
                "failed to check the global stores of {subject} against their topics, so deleted rows can remain if this instance \
                 was offline for longer than delete.retention.ms"
            ),
            Safeguard::JoinedTable => {
                format!(
                    "failed to sample the joined table {subject}, so only its new rows are checked for correct partitioning"
                )
            }
            Safeguard::OffsetAudit => {
                format!("failed to list the offsets of {subject}, so each task checks only its own offsets and state")
            }
            Safeguard::WritingOffsetCopy => format!(
                "cannot keep a copy of the offsets of {subject}, so they cannot be restored if the group is deleted or expires"
            ),
            Safeguard::ReadingOffsetCopy => {
                format!("failed to read the copy of the offsets of {subject}, so the start-up checks ignore it")
            }
            Safeguard::InputHistory => format!(
                "failed to store the input history in {subject}, so a later loss of the group's offsets may go unnoticed"
            ),
        }
    }
}
