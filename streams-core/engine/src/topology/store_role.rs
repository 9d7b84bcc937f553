//! What a store's rows mean to its operator. The lockfile records this, because it decides which edits keep every result.

use std::sync::Arc;

/// The meaning of a store's rows.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum StoreRole {
    /// They owe no result, and depend on no other store.
    #[default]
    Rows,
    /// They are the windows of an aggregation.
    Windows {
        /// Where the windows start.
        advance: WindowAdvance,
        /// When they are emitted.
        emits: Emits,
    },
    /// They are the items from which the rows of the store with this name were computed.
    ItemsOf(Arc<str>),
    /// They continue the closed windows of the store with this name. They hold [`Holds::Revisions`].
    RevisionsOf(Arc<str>),
    /// Each owes a result.
    Buffer(Holds),
    /// They are the buffer of a `suppress`.
    Suppressed {
        /// [`Holds::Updates`] or [`Holds::FinalResults`].
        holds: Holds,
        /// For final results, the store that has the same windows, if there is one.
        windows: Option<Arc<str>>,
        /// The store of a grouped table that adds them up, if there is one.
        grouped_by: Option<Arc<str>>,
    },
}

/// Where the windows of an aggregation start.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WindowAdvance {
    /// At the multiples of this number of milliseconds.
    Every(i64),
    /// At each record.
    Sliding,
    /// Sessions, unlimited and calendar windows, whose bounds follow from their keys.
    Free,
}

/// When a windowed aggregation emits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Emits {
    /// Once for each window.
    FinalResults,
    /// At each update.
    Updates,
    /// At each update, but only to a `suppress` that waits for the window to close.
    SuppressedUpdates,
    /// At each update, and a grouped table subtracts the one before.
    GroupedUpdates,
    /// At each update of any input. Each input has its own clock.
    CogroupUpdates,
}

impl Emits {
    /// Returns the lockfile's word.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Emits::FinalResults => "final results",
            Emits::Updates => "updates",
            Emits::SuppressedUpdates => "updates to suppress",
            Emits::GroupedUpdates => "updates to a grouped table",
            Emits::CogroupUpdates => "updates of a cogroup",
        }
    }
}

/// The contents of a buffer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Holds {
    /// The records of a left or outer join that have no match yet.
    UnmatchedRecords,
    /// The records within the grace period of a table join.
    DelayedRecords,
    /// The updates within the time limit of `suppress`.
    Updates,
    /// The results that `suppress` holds until their windows close.
    FinalResults,
    /// The count windows that are not full.
    IncompleteWindows,
    /// A processor's timers.
    Timers,
    /// The closed windows that have received late records. Those with a due time owe a revision.
    Revisions,
}

impl Holds {
    pub(crate) const ALL: [Holds; 7] = [
        Holds::UnmatchedRecords,
        Holds::DelayedRecords,
        Holds::Updates,
        Holds::FinalResults,
        Holds::IncompleteWindows,
        Holds::Timers,
        Holds::Revisions,
    ];

    /// Returns the lockfile's word.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Holds::UnmatchedRecords => "unmatched records",
            Holds::DelayedRecords => "delayed records",
            Holds::Updates => "suppressed updates",
            Holds::FinalResults => "final results",
            Holds::IncompleteWindows => "incomplete windows",
            Holds::Timers => "timers",
            Holds::Revisions => "revisions",
        }
    }
}
