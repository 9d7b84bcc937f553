//! Saves one snapshot of each running task per interval, sequentially.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use streams_state::{StateMark, StateReader};

use super::{Snapshots, guarded};
use crate::TaskId;
use crate::kafka::shell::clock::Clock;
use crate::kafka::shell::hooks;
use crate::query::QueryRegistry;
use crate::snapshots::{TaskSnapshot, Transfer};

/// How often the thread checks whether a snapshot is due.
const CHECK_INTERVAL: Duration = Duration::from_millis(100);

/// A task's last saved snapshot.
struct Saved {
    at_ms: i64,
    stores: Vec<StateMark>,
}

impl Snapshots {
    /// Starts saving snapshots, the first after one interval.
    pub(crate) fn keep_saving(self: &Arc<Self>, name: String, interval_ms: i64, queries: Arc<QueryRegistry>) {
        // Hold only a weak reference, because an instance that fails to start is dropped without stopping this thread.
        let (stop, this) = (Arc::clone(&self.stop), Arc::downgrade(self));
        let work = move || {
            let clock = Clock::new();
            let mut saved: BTreeMap<TaskId, Saved> = BTreeMap::new();
            let mut next_ms = clock.now_ms().saturating_add(interval_ms);
            while !stop.load(Relaxed) && this.strong_count() > 0 {
                std::thread::park_timeout(CHECK_INTERVAL);
                if clock.now_ms() < next_ms {
                    continue;
                }
                let Some(this) = this.upgrade() else { return };
                let mut running = queries.running();
                running.retain(|(_, reader)| reader.is_on_disk());
                saved.retain(|task, _| running.iter().any(|(running, _)| running == task));
                for (task, reader) in &running {
                    this.save(*task, reader, &mut saved, clock);
                }
                let oldest = running
                    .iter()
                    .map(|(task, _)| saved.get(task).map_or(0, |saved| saved.at_ms))
                    .min();
                this.totals.oldest_ms.store(oldest.unwrap_or(0), Relaxed);
                next_ms = clock.now_ms().saturating_add(interval_ms);
            }
        };
        if let Err(error) = std::thread::Builder::new().name(name).spawn(work) {
            tracing::error!(%error, "failed to start the snapshot upload thread; no snapshots will be saved");
        }
    }

    fn save(&self, task: TaskId, reader: &StateReader, saved: &mut BTreeMap<TaskId, Saved>, clock: Clock) {
        if self.stop.load(Relaxed) {
            return;
        }
        let at_ms = clock.now_ms();
        let kept = guarded(|| {
            let folder = self.directory.place_for_copy(&task.to_string())?;
            let Some(stores) = reader.copy_files(&folder)? else {
                return Ok(None);
            };
            let unchanged = saved.get(&task).is_some_and(|before| is_at(&before.stores, &stores));
            let result = if unchanged {
                Ok(None)
            } else {
                let snapshot = TaskSnapshot {
                    owner: &self.owner(task),
                    folder: &folder,
                    stores: &stores,
                };
                let goes_on = || {
                    hooks::reach("during-snapshot-save");
                    !self.stop.load(Relaxed)
                };
                let moved = |bytes| {
                    self.totals.saved_bytes.fetch_add(bytes, Relaxed);
                };
                self.store.save(snapshot, Transfer::new(&goes_on, &moved)).map(Some)
            };
            // The checkpoint would keep files on disk that the database has since compacted.
            std::fs::remove_dir_all(&folder)?;
            result.map(|result| Some((result, stores)))
        });
        match kept {
            Ok(Some((result, stores))) => {
                if let Some(result) = result {
                    tracing::info!(
                        task_id = %task, bytes = result.bytes, new_bytes = result.new_bytes,
                        new_files = result.new_files,
                        "saved a snapshot"
                    );
                }
                saved.insert(task, Saved { at_ms, stores });
            }
            Ok(None) => {}
            Err(error) if self.stop.load(Relaxed) => {
                tracing::debug!(
                    task_id = %task, %error,
                    "cancelled the snapshot upload because the instance is closing"
                );
            }
            Err(error) => {
                self.totals.save_failures.fetch_add(1, Relaxed);
                tracing::warn!(
                    task_id = %task, %error,
                    "failed to save a snapshot; will retry after the snapshot interval"
                );
            }
        }
    }
}

/// Returns whether nothing was applied between the two sets of marks.
fn is_at(before: &[StateMark], now: &[StateMark]) -> bool {
    let place = |mark: &StateMark| {
        (
            mark.store.clone(),
            mark.metadata.changelog_topic_id,
            mark.metadata.position,
        )
    };
    before.iter().map(place).eq(now.iter().map(place))
}
