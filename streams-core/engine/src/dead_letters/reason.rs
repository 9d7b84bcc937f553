//! Why a record was dropped, and where it failed.

use std::fmt;

/// The reason why a record was dropped.
///
/// Its [`name`](Self::name) is the `reason` label of `dropped-records-total` and appears in the log line
/// `records were dropped`. Java counts the same records without a reason.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum DropReason {
    /// The key is null where one is needed.
    NullKey,
    /// The value is null where one is needed.
    NullValue,
    /// The record's window is closed, or the record is older than the step's grace period.
    Late,
    /// The record is older than the store's retention.
    Expired,
    /// It has no usable event time, and the source's policy is to skip such records.
    InvalidTimestamp,
    /// The record failed to deserialize and the handler skipped it.
    Unreadable,
    /// User code failed and the handler skipped the record.
    Failed,
    /// The record failed to serialize and the handler skipped it.
    Unwritable,
    /// The record is too large for its topic and the handler skipped it.
    TooLarge,
    /// A partitioner returned an empty list.
    NoPartition,
    /// A newer version of the row has superseded the record: a late update of a versioned table, or a stale response in
    /// a foreign-key join.
    Outdated,
    /// The record went to a side output that no step writes, stores or handles.
    Unread,
    /// `streams upgrade` has removed the store in which the record waited.
    Removed,
}

/// The reasons of a running application, in numeric order.
pub const DROP_REASONS: [DropReason; 12] = [
    DropReason::NullKey,
    DropReason::NullValue,
    DropReason::Late,
    DropReason::Expired,
    DropReason::InvalidTimestamp,
    DropReason::Unreadable,
    DropReason::Failed,
    DropReason::Unwritable,
    DropReason::TooLarge,
    DropReason::NoPartition,
    DropReason::Outdated,
    DropReason::Unread,
];

impl DropReason {
    /// Returns the reason's label in metrics and logs.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            DropReason::NullKey => "null-key",
            DropReason::NullValue => "null-value",
            DropReason::Late => "late",
            DropReason::Expired => "expired",
            DropReason::InvalidTimestamp => "invalid-timestamp",
            DropReason::Unreadable => "unreadable",
            DropReason::Failed => "failed",
            DropReason::Unwritable => "unwritable",
            DropReason::TooLarge => "too-large",
            DropReason::NoPartition => "no-partition",
            DropReason::Outdated => "outdated",
            DropReason::Unread => "unread",
            DropReason::Removed => "removed",
        }
    }
}

/// Returns `NullKey` if the key is null, otherwise `NullValue`. For steps that need both.
#[must_use]
pub fn null_reason(key_is_null: bool) -> DropReason {
    match key_is_null {
        true => DropReason::NullKey,
        false => DropReason::NullValue,
    }
}

/// Returns `NullKey` if the key is null, otherwise `Outdated`. For table updates.
#[must_use]
pub fn null_or_outdated(key_is_null: bool) -> DropReason {
    match key_is_null {
        true => DropReason::NullKey,
        false => DropReason::Outdated,
    }
}

impl fmt::Display for DropReason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

/// The stage at which a record failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ErrorStage {
    /// The record failed to deserialize.
    Deserialization,
    /// A closure or processor failed.
    Processing,
    /// An output could not be written, for example because it failed to serialize or is too large.
    Production,
}

/// All stages, in processing order.
pub const ERROR_STAGES: [ErrorStage; 3] = [
    ErrorStage::Deserialization,
    ErrorStage::Processing,
    ErrorStage::Production,
];

impl ErrorStage {
    /// Returns the stage's metric label.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            ErrorStage::Deserialization => "deserialization",
            ErrorStage::Processing => "processing",
            ErrorStage::Production => "production",
        }
    }
}
