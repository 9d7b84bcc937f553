//! Finds the state that an earlier run has left on disk, so that the group can assign its tasks here.

use std::collections::BTreeMap;
use std::path::Path;

use streams_state::{BoxError, StateDirectory};

use super::inner::Inner;
use crate::TaskId;

impl Inner {
    /// Records the position of each task's state. State that cannot be read counts as absent; opening it reports why.
    pub(super) fn find_closed_state(&self, directory: &StateDirectory) {
        let folders = directory.task_directories().unwrap_or_default();
        for folder in folders.iter().filter(|folder| !folder.set_aside) {
            let Some((task, plan)) =
                task_of(&folder.path).and_then(|task| Some((task, self.plan.subtopology(task.subtopology)?)))
            else {
                continue;
            };
            match stored_positions(&folder.path) {
                Ok(positions) => {
                    let own = plan
                        .changelogs
                        .iter()
                        .filter_map(|changelog| positions.get(&*changelog.store));
                    self.moves.inventory.set_closed(task, own.sum());
                }
                Err(error) => {
                    tracing::debug!(task_id = %task, %error, "failed to read the position of the local state")
                }
            }
        }
    }
}

/// Returns the task whose state is in this directory.
pub(super) fn task_of(path: &Path) -> Option<TaskId> {
    TaskId::parse(path.file_name()?.to_str()?)
}

#[cfg(feature = "rocksdb")]
fn stored_positions(path: &Path) -> Result<BTreeMap<String, i64>, BoxError> {
    streams_state::stored_positions(path)
}

#[cfg(not(feature = "rocksdb"))]
fn stored_positions(_: &Path) -> Result<BTreeMap<String, i64>, BoxError> {
    Err("the `rocksdb` feature is disabled".into())
}
