//! An in-memory disk whose task state outlives the [`TaskState`](crate::TaskState) that wrote it, for tests and
//! simulations of crashes. It can reject writes and lose its latest ones.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};

use crate::error::StateError;
use crate::memory::MemoryStore;
use crate::metadata::StoreMetadata;
use crate::read_ahead::job::Job;
use crate::read_ahead::pool::ReaderPool;

/// The number of a task's latest writes that a power failure can undo.
const KEPT_WRITES: usize = 4;

/// An in-memory disk. Clones share the same disk.
///
/// A task's writes are stored in order, as with a write-ahead log. A process crash loses none of them, and
/// [`MemoryDisk::lose_power`] undoes the latest few.
///
/// # Example
/// ```
/// use streams_state::{EpochMetadata, MemoryDisk, StoreSpec, TaskState};
/// let disk = MemoryDisk::default();
/// let mut state = TaskState::on_memory_disk(&disk, "0_0", vec![StoreSpec::key_value("counts")])?;
/// let counts = state.store_id("counts").unwrap();
/// state.put(counts, b"k", Some(b"1"))?;
/// state.freeze()?;
/// state.apply(&EpochMetadata::default())?;
/// state.put(counts, b"k", Some(b"2"))?;
/// drop(state); // the process ends: the open epoch is gone
/// let state = TaskState::on_memory_disk(&disk, "0_0", vec![StoreSpec::key_value("counts")])?;
/// assert_eq!(state.get_vec(counts, b"k")?, Some(b"1".to_vec()));
/// # Ok::<(), streams_state::StateError>(())
/// ```
#[derive(Clone, Debug, Default)]
pub struct MemoryDisk(Arc<Mutex<Disk>>);

#[derive(Debug, Default)]
struct Disk {
    tasks: BTreeMap<String, Vec<SavedTask>>,
    open: BTreeMap<String, Weak<()>>,
    full: bool,
    failing: usize,
    file_bytes: Option<usize>,
    writes: u64,
    readers: Option<Arc<ReaderPool>>,
    direct_reads: Arc<AtomicU64>,
}

/// Reads that a task has requested ahead. If they neither finish nor fail, the task makes them when it needs them.
#[derive(Debug)]
pub struct PendingRead(Weak<Job>);

impl PendingRead {
    /// Reads the rows as they are now.
    pub fn finish(self) {
        if let Some(job) = self.0.upgrade() {
            job.run();
        }
    }

    /// Ends the reads without results.
    pub fn fail(self) {
        if let Some(job) = self.0.upgrade() {
            job.cancel();
        }
    }
}

/// One task's on-disk state at one moment.
#[derive(Clone, Debug, Default)]
pub(crate) struct SavedTask {
    pub(crate) rows: BTreeMap<String, MemoryStore>,
    pub(crate) layouts: BTreeMap<String, crate::codec::metadata::StoredLayout>,
    pub(crate) positions: BTreeMap<String, StoreMetadata>,
    /// The stores with a full restore in progress, and the position of the rows already written to files.
    pub(crate) from_zero: BTreeMap<String, Option<StoreMetadata>>,
    pub(crate) input_offsets: BTreeMap<(String, i32), i64>,
    pub(crate) operator_times: BTreeMap<String, i64>,
    /// Whether the state was imported from another disk and has not been validated yet.
    pub(crate) brought: bool,
}

impl MemoryDisk {
    /// Sets whether the disk is full. A full disk rejects all writes.
    pub fn set_full(&self, full: bool) {
        self.lock().full = full;
    }

    /// Makes the next `writes` writes fail, like a faulty device.
    pub fn fail_writes(&self, writes: usize) {
        self.lock().failing = writes;
    }

    /// Sets the memory size at which later full restores write their buffered rows as a file. By default, files are as
    /// large as on a real disk, so a simulation would never write one.
    pub fn set_file_bytes(&self, bytes: usize) {
        self.lock().file_bytes = Some(bytes);
    }

    /// Makes the tasks that are opened from now on read ahead, as on a slow disk, with this much memory.
    pub fn read_ahead_within(&self, max_bytes: usize) {
        self.lock().readers = Some(Arc::new(ReaderPool::simulated(max_bytes)));
    }

    /// Like [`read_ahead_within`](Self::read_ahead_within), but each read finishes when it is requested.
    pub fn read_ahead_immediately(&self) {
        self.lock().readers = Some(Arc::new(ReaderPool::immediate(usize::MAX / 2)));
    }

    /// Returns the number of lookups and scans that tasks have made themselves, and that a slow disk would make them
    /// wait for.
    #[must_use]
    pub fn direct_reads(&self) -> u64 {
        self.lock().direct_reads.load(Ordering::Relaxed)
    }

    pub(crate) fn direct_read_counter(&self) -> Arc<AtomicU64> {
        Arc::clone(&self.lock().direct_reads)
    }

    /// Returns the reads that were requested since the last call.
    #[must_use]
    pub fn take_reads(&self) -> Vec<PendingRead> {
        let jobs = self.readers().map(|readers| readers.take_jobs());
        jobs.into_iter().flatten().map(PendingRead).collect()
    }

    pub(crate) fn readers(&self) -> Option<Arc<ReaderPool>> {
        self.lock().readers.clone()
    }

    /// Simulates a power failure, which loses up to `writes` of each task's latest writes (at most 4). No task may be
    /// open.
    pub fn lose_power(&self, writes: usize) {
        for saved in self.lock().tasks.values_mut() {
            let kept = saved.len().saturating_sub(writes).max(1);
            saved.truncate(kept);
        }
    }

    /// Replaces a task's state with its state on another disk, marked as [imported](crate::IncomingState). `None`
    /// deletes the state. The task must not be open on this disk.
    pub fn bring(&self, task: &str, from: Option<&MemoryDisk>) {
        let brought = from.and_then(|from| from.lock().tasks.get(task)?.last().cloned());
        let mut disk = self.lock();
        disk.tasks.remove(task);
        if let Some(state) = brought {
            let state = SavedTask { brought: true, ..state };
            disk.tasks.insert(task.to_owned(), vec![state]);
        }
    }

    /// Returns the number of successful writes since the disk was created.
    #[must_use]
    pub fn writes(&self) -> u64 {
        self.lock().writes
    }

    pub(crate) fn open(&self, task: &str) -> Result<DiskTask, StateError> {
        let mut disk = self.lock();
        if disk.open.get(task).is_some_and(|open| open.strong_count() > 0) {
            return Err(StateError::TaskBusy { task: task.to_owned() });
        }
        let lease = Arc::new(());
        disk.open.insert(task.to_owned(), Arc::downgrade(&lease));
        Ok(DiskTask {
            disk: self.clone(),
            task: task.to_owned(),
            _lease: lease,
        })
    }

    fn lock(&self) -> MutexGuard<'_, Disk> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// A task that is open on an in-memory disk.
#[derive(Debug)]
pub(crate) struct DiskTask {
    disk: MemoryDisk,
    task: String,
    _lease: Arc<()>,
}

impl DiskTask {
    pub(crate) fn load(&self) -> SavedTask {
        let disk = self.disk.lock();
        disk.tasks
            .get(&self.task)
            .and_then(|saved| saved.last())
            .cloned()
            .unwrap_or_default()
    }

    pub(crate) fn file_bytes(&self) -> Option<usize> {
        self.disk.lock().file_bytes
    }

    /// # Errors
    /// Fails with [`StateError::DiskFull`] if nothing can be written now, or with [`StateError::Storage`] if only this
    /// write fails.
    pub(crate) fn check_writable(&self) -> Result<(), StateError> {
        let mut disk = self.disk.lock();
        if disk.failing > 0 {
            disk.failing -= 1;
            return Err(StateError::Storage {
                task: self.task.clone(),
                action: "write",
                source: "injected write failure on the in-memory disk".into(),
            });
        }
        if disk.full {
            return Err(StateError::DiskFull {
                path: self.task.as_str().into(),
                source: "injected disk-full error on the in-memory disk".into(),
            });
        }
        Ok(())
    }

    pub(crate) fn save(&self, state: SavedTask) {
        let mut disk = self.disk.lock();
        disk.writes += 1;
        let saved = disk.tasks.entry(self.task.clone()).or_default();
        saved.push(state);
        if saved.len() > KEPT_WRITES + 1 {
            saved.remove(0);
        }
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use crate::{EpochMetadata, StoreId, StoreSpec, TaskState};

    fn specs() -> Vec<StoreSpec> {
        vec![StoreSpec::key_value("kept"), StoreSpec::key_value("lost").in_memory()]
    }

    fn epoch(state: &mut TaskState, value: &[u8], position: i64) -> Result<(), StateError> {
        let (kept, lost) = (state.store_id("kept").unwrap(), state.store_id("lost").unwrap());
        state.put(kept, b"k", Some(value)).unwrap();
        state.put(lost, b"k", Some(value)).unwrap();
        state.freeze().unwrap();
        state.apply(&EpochMetadata {
            stores: vec![(kept, at(position)), (lost, at(position))],
            input_offsets: vec![(("in".to_owned(), 0), position)],
            ..EpochMetadata::default()
        })
    }

    fn at(position: i64) -> StoreMetadata {
        StoreMetadata {
            changelog_topic_id: None,
            position,
            own_commit: true,
            applied_at_ms: 0,
        }
    }

    fn seen(disk: &MemoryDisk) -> (Option<Vec<u8>>, Option<i64>, Option<i64>) {
        let state = TaskState::on_memory_disk(disk, "0_0", specs()).unwrap();
        let (kept, lost) = (state.store_id("kept").unwrap(), state.store_id("lost").unwrap());
        assert_eq!(state.get_vec(lost, b"k").unwrap(), None);
        assert_eq!(state.store_metadata(lost), None);
        let position = state.store_metadata(kept).map(|metadata| metadata.position);
        let input = state.input_offsets().get(&("in".to_owned(), 0)).copied();
        (state.get_vec(kept, b"k").unwrap(), position, input)
    }

    #[test]
    fn persistent_rows_and_positions_survive_reopening() {
        let disk = MemoryDisk::default();
        epoch(&mut TaskState::on_memory_disk(&disk, "0_0", specs()).unwrap(), b"1", 7).unwrap();
        assert_eq!(seen(&disk), (Some(b"1".to_vec()), Some(7), Some(7)));
    }

    #[test]
    fn full_disk_rejects_the_entire_write() {
        let disk = MemoryDisk::default();
        let mut state = TaskState::on_memory_disk(&disk, "0_0", specs()).unwrap();
        epoch(&mut state, b"1", 7).unwrap();
        disk.set_full(true);
        assert!(epoch(&mut state, b"2", 9).unwrap_err().is_disk_full());
        drop(state);
        assert_eq!(seen(&disk), (Some(b"1".to_vec()), Some(7), Some(7)));
    }

    #[test]
    fn a_write_that_fails_changes_nothing_and_the_next_one_succeeds() {
        let disk = MemoryDisk::default();
        let mut state = TaskState::on_memory_disk(&disk, "0_0", specs()).unwrap();
        disk.fail_writes(1);
        let error = epoch(&mut state, b"1", 7).unwrap_err();
        assert!(matches!(error, StateError::Storage { .. }), "{error}");
        drop(state);
        assert_eq!(seen(&disk), (None, None, None));
        epoch(&mut TaskState::on_memory_disk(&disk, "0_0", specs()).unwrap(), b"2", 9).unwrap();
        assert_eq!(seen(&disk), (Some(b"2".to_vec()), Some(9), Some(9)));
    }

    #[test]
    fn rule_2_9_full_restore_resumes_after_rows_in_files() {
        let disk = MemoryDisk::default();
        disk.set_file_bytes(80);
        let mut state = TaskState::on_memory_disk(&disk, "0_0", specs()).unwrap();
        let kept: StoreId = state.store_id("kept").unwrap();
        state.begin_full_restore(kept).unwrap();
        for (key, position) in [(b"a", 1), (b"b", 2), (b"c", 3)] {
            state
                .restore(kept, [(&key[..], Some(&[7_u8; 60][..]))], at(position))
                .unwrap();
        }
        drop(state); // the first record was enough for a file, and so were the others
        let mut state = TaskState::on_memory_disk(&disk, "0_0", specs()).unwrap();
        assert!(state.is_restoring_from_zero(kept).unwrap());
        assert_eq!(state.store_metadata(kept), Some(&at(3)));
        state.restore(kept, [(&b"a"[..], None)], at(4)).unwrap();
        state.finish_full_restore(kept, at(4)).unwrap();
        drop(state);
        let state = TaskState::on_memory_disk(&disk, "0_0", specs()).unwrap();
        let rows = [b"a", b"b", b"c"].map(|key| state.get_vec(kept, key).unwrap().is_some());
        assert_eq!((rows, state.store_metadata(kept)), ([false, true, true], Some(&at(4))));
    }

    #[test]
    fn rule_2_9_unwritten_restore_rows_go_into_the_next_write() {
        let disk = MemoryDisk::default();
        let mut state = TaskState::on_memory_disk(&disk, "0_0", specs()).unwrap();
        let kept: StoreId = state.store_id("kept").unwrap();
        state.begin_full_restore(kept).unwrap();
        state.restore(kept, [(&b"a"[..], Some(&b"1"[..]))], at(1)).unwrap();
        // The restore is suspended while the disk is full, then resumes with the same state.
        disk.fail_writes(1);
        assert!(state.keep_full_restore(kept).is_err());
        assert_eq!(state.store_metadata(kept), Some(&at(1)));
        state.restore(kept, [(&b"b"[..], Some(&b"2"[..]))], at(2)).unwrap();
        state.finish_full_restore(kept, at(2)).unwrap();
        let rows = [b"a", b"b"].map(|key| state.get_vec(kept, key).unwrap());
        assert_eq!(rows, [Some(b"1".to_vec()), Some(b"2".to_vec())]);
    }

    #[test]
    fn power_loss_reverts_entire_writes() {
        let disk = MemoryDisk::default();
        let mut state = TaskState::on_memory_disk(&disk, "0_0", specs()).unwrap();
        for (value, position) in [(b"1", 2), (b"2", 4), (b"3", 6)] {
            epoch(&mut state, value, position).unwrap();
        }
        drop(state);
        disk.lose_power(2);
        assert_eq!(seen(&disk), (Some(b"1".to_vec()), Some(2), Some(2)));
        assert_eq!(disk.writes(), 3);
    }

    #[test]
    fn task_cannot_be_opened_twice() {
        let disk = MemoryDisk::default();
        let state = TaskState::on_memory_disk(&disk, "0_0", specs()).unwrap();
        let again = TaskState::on_memory_disk(&disk, "0_0", specs());
        assert!(matches!(again, Err(StateError::TaskBusy { .. })));
        drop(state);
        assert!(TaskState::on_memory_disk(&disk, "0_0", specs()).is_ok());
    }

    #[test]
    fn store_left_mid_full_restore_starts_empty() {
        let disk = MemoryDisk::default();
        let mut state = TaskState::on_memory_disk(&disk, "0_0", specs()).unwrap();
        epoch(&mut state, b"1", 7).unwrap();
        let kept: StoreId = state.store_id("kept").unwrap();
        state.begin_full_restore(kept).unwrap();
        state.restore(kept, [(&b"k"[..], Some(&b"half"[..]))], at(3)).unwrap();
        drop(state);
        assert_eq!(seen(&disk), (None, None, Some(7)));
    }
}
