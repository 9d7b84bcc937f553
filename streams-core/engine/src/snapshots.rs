//! Snapshots of task state in storage that every host can reach. A host without local state loads the newest snapshot
//! that is consistent with the changelogs, and replays only the later records.
//!
//! The instance periodically passes a snapshot of each running task to a [`SnapshotStore`]
//! (`KafkaStreams::set_snapshot_store`). The crate `streams-snapshots` implements one for object stores. Not in Java.

use std::path::Path;

use streams_state::{BoxError, ChangelogFacts, StateMark, Verdict, assess};

use crate::TaskId;

/// The application and task that a snapshot belongs to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SnapshotOwner {
    /// `application.id`.
    pub application_id: String,
    /// The task.
    pub task: TaskId,
}

/// A snapshot of a task's state, in a directory that exists only during the call. It reflects one commit and contains
/// nothing from an open transaction.
#[derive(Clone, Copy, Debug)]
pub struct TaskSnapshot<'a> {
    /// The snapshot's owner.
    pub owner: &'a SnapshotOwner,
    /// The directory. `.sst` files are immutable: the same name, length and time mean the same content.
    pub folder: &'a Path,
    /// The changelog position of each store.
    pub stores: &'a [StateMark],
}

/// A request for a snapshot, from a task without local state.
#[derive(Clone, Debug)]
pub struct SnapshotWanted {
    /// The snapshot's owner.
    pub owner: SnapshotOwner,
    /// The task's stores by name, with the broker's metadata for their changelogs.
    pub changelogs: Vec<(String, ChangelogFacts)>,
    /// The wall clock, milliseconds since the Unix epoch.
    pub now_ms: i64,
}

impl SnapshotWanted {
    /// Returns why a snapshot with stores at `marks` is unusable, or `None` if it is usable. The checks are those for
    /// local state, but a mismatch is not fatal because the task can restore from the changelog.
    ///
    /// ```
    /// # use streams_core::{TaskId, snapshots::{SnapshotOwner, SnapshotWanted}};
    /// # use streams_state::{ChangelogFacts, Cleanup, StateMark, StoreMetadata};
    /// # let facts = ChangelogFacts {
    /// #     topic_id: Some([1; 16]), log_start: 0, high_watermark: 100, cleanup: Cleanup::Compact,
    /// #     delete_retention_ms: 86_400_000, source_topic_committed: None, store: streams_state::StoreKind::KeyValue,
    /// # };
    /// # let owner = SnapshotOwner { application_id: "billing".to_owned(), task: TaskId::new(0, 1) };
    /// let wanted = SnapshotWanted { owner, changelogs: vec![("bills".to_owned(), facts)], now_ms: 5_000 };
    /// let at = |topic, position| StateMark {
    ///     store: "bills".to_owned(),
    ///     metadata: StoreMetadata { changelog_topic_id: Some([topic; 16]), position, own_commit: true, applied_at_ms: 4_000 },
    /// };
    /// assert_eq!(wanted.refusal(&[at(1, 70)]), None);
    /// assert!(wanted.refusal(&[at(1, 101)]).unwrap().contains("ends at 100"));
    /// assert!(wanted.refusal(&[at(2, 70)]).unwrap().contains("recreated"));
    /// ```
    #[must_use]
    pub fn refusal(&self, marks: &[StateMark]) -> Option<String> {
        let mut useful = false;
        let mut why = "it contains none of the task's stores".to_owned();
        for (store, facts) in &self.changelogs {
            // A store that is missing from the snapshot is restored as if there were no snapshot.
            let Some(mark) = marks.iter().find(|mark| mark.store == *store) else {
                continue;
            };
            if mark.metadata.changelog_topic_id.is_none() || facts.topic_id.is_none() {
                return Some(format!(
                    "{store}: the broker does not report topic ids, so the snapshot cannot be matched to the changelog"
                ));
            }
            match assess(Some(&mark.metadata), facts, self.now_ms) {
                Verdict::Current | Verdict::Tail { .. } | Verdict::KeepRowsFrom { .. } => useful = true,
                Verdict::Stop { reason } => return Some(format!("{store}: {reason}")),
                Verdict::FullRestore { reason, .. } => why = format!("{store}: {reason}"),
            }
        }
        (!useful).then_some(why)
    }
}

/// The result of saving a snapshot.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct SavedSnapshot {
    /// The number of files that were not already stored.
    pub new_files: u64,
    /// The size of those files in bytes.
    pub new_bytes: u64,
    /// The size of all files in bytes.
    pub bytes: u64,
}

/// The result of loading a snapshot.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LoadedSnapshot {
    /// The bytes downloaded, excluding files from an earlier attempt.
    pub fetched_bytes: u64,
    /// The size of all files in bytes.
    pub bytes: u64,
    /// The changelog position of each store.
    pub stores: Vec<StateMark>,
}

/// The cancellation and progress callbacks of a [`SnapshotStore`] call.
#[derive(Clone, Copy)]
pub struct Transfer<'a> {
    goes_on: &'a (dyn Fn() -> bool + Sync),
    moved: &'a (dyn Fn(u64) + Sync),
}

impl std::fmt::Debug for Transfer<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Transfer").finish_non_exhaustive()
    }
}

impl<'a> Transfer<'a> {
    /// Creates a transfer from a cancellation check and a progress callback.
    #[must_use]
    pub fn new(goes_on: &'a (dyn Fn() -> bool + Sync), moved: &'a (dyn Fn(u64) + Sync)) -> Self {
        Self { goes_on, moved }
    }

    /// Returns `false` if the result is no longer needed; the call should then return early with an error. Check it at
    /// least between files.
    #[must_use]
    pub fn goes_on(&self) -> bool {
        (self.goes_on)()
    }

    /// Reports `bytes` more bytes transferred; 0 reports other progress. A [load](SnapshotStore::load) that reports
    /// nothing for 30 seconds is abandoned, and the task restores from the changelogs.
    pub fn moved(&self, bytes: u64) {
        (self.moved)(bytes);
    }
}

/// Storage for task snapshots. Calls block, on dedicated threads of the instance. Several may run concurrently, even
/// for the same task and from several hosts.
pub trait SnapshotStore: Send + Sync {
    /// Saves a snapshot atomically: it is either complete or absent.
    ///
    /// # Errors
    /// Fails if the snapshot could not be saved. The next one is attempted on schedule.
    fn save(&self, snapshot: TaskSnapshot<'_>, transfer: Transfer<'_>) -> Result<SavedSnapshot, BoxError>;

    /// Downloads the newest [usable](SnapshotWanted::refusal) snapshot into a directory, which may hold files from an
    /// earlier attempt. Returns `None` if there is none.
    ///
    /// # Errors
    /// Fails if no snapshot could be downloaded intact. The task then restores from the changelogs.
    fn load(
        &self,
        wanted: &SnapshotWanted,
        into: &Path,
        transfer: Transfer<'_>,
    ) -> Result<Option<LoadedSnapshot>, BoxError>;
}
