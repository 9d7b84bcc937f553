//! Records which restore of a savepoint the local state follows, and moves older state aside.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::files::{DEPLOYED_TOPOLOGY, create_private_dir, names, write_atomically};
use super::task_folder::TaskFolder;
use super::{InputHistory, StateDirectory};
use crate::error::StateError;

pub(super) const NAME: &str = "restored.json";
/// The directory with the state from before a restore. The restore's time follows. No clean-up removes it.
pub(super) const BEFORE: &str = "before-restore-";
const VERSION: u32 = 1;

/// The last restore that a state directory has seen. Times are in milliseconds since the Unix epoch.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LastRestore {
    version: u32,
    /// The time of the restore.
    pub restored_ms: i64,
    /// The time of the savepoint.
    pub saved_ms: i64,
    /// The generation of the offsets, by input topic and partition.
    pub generations: BTreeMap<String, BTreeMap<i32, i64>>,
}

impl LastRestore {
    /// Creates a restore without inputs.
    #[must_use]
    pub fn new(restored_ms: i64, saved_ms: i64) -> Self {
        LastRestore {
            version: VERSION,
            restored_ms,
            saved_ms,
            generations: BTreeMap::new(),
        }
    }

    /// Returns the stored restore. An unreadable file counts as none, so the state is then moved aside.
    #[must_use]
    pub fn of(directory: &StateDirectory) -> Option<Self> {
        let stored: Self = serde_json::from_slice(&std::fs::read(directory.folder.join(NAME)).ok()?).ok()?;
        (stored.version == VERSION).then_some(stored)
    }

    /// Moves the directory's state aside, and then stores this restore. Returns the new location, if there was state. Open
    /// global stores stay, because a restore does not change their topics.
    ///
    /// # Errors
    /// Fails if a task is open, or a file cannot be moved or written. The call can be repeated.
    pub fn replace_state(&self, directory: &Arc<StateDirectory>) -> Result<Option<PathBuf>, StateError> {
        let folder = &directory.folder;
        let mut aside = folder.join(format!("{BEFORE}{}", self.restored_ms));
        let mut attempt = 1;
        while aside.exists() {
            attempt += 1;
            aside.set_extension(attempt.to_string());
        }
        for name in names(folder)? {
            let _lease = match TaskFolder::parse(&name).map(|found| directory.lease(found.task)) {
                Some(Err(_)) if name.starts_with("global") => continue,
                None if name != DEPLOYED_TOPOLOGY => continue,
                lease => lease.transpose()?,
            };
            create_private_dir(&aside)?;
            let path = folder.join(&name);
            std::fs::rename(&path, aside.join(&name)).map_err(|error| StateError::io("rename", &path, error))?;
        }
        InputHistory::default().store(folder)?;
        write_atomically(folder, NAME, |_| Ok(serde_json::to_vec_pretty(self)?))?;
        Ok(aside.exists().then_some(aside))
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    #[test]
    fn version_1_is_read() {
        let text = r#"{"version":1,"restored_ms":9,"saved_ms":5,"generations":{"in":{"3":9}}}"#;
        let mut expected = LastRestore::new(9, 5);
        expected.generations.insert("in".to_owned(), BTreeMap::from([(3, 9)]));
        assert_eq!(serde_json::from_str::<LastRestore>(text).unwrap(), expected);
    }
}
