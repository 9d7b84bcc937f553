//! The JSON manifest of a snapshot.

use std::fmt::Write;

use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use streams_state::{STATE_FORMAT, StateMark, StoreMetadata};

/// The newest format that this version reads.
const FORMAT: u32 = 1;
/// A sanity limit: a database has a few thousand files.
const MAX_FILES: usize = 1_000_000;
/// The maximum length of a file name.
const MAX_NAME_LENGTH: usize = 255;

/// The manifest of a snapshot or of an unfinished transfer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Manifest {
    pub(crate) format: u32,
    /// The database format version, as recorded in a state directory.
    pub(crate) state_format: u32,
    pub(crate) stores: Vec<Store>,
    pub(crate) files: Vec<File>,
}

/// A store's position in its changelog.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Store {
    pub(crate) name: String,
    /// The changelog's topic id, in hexadecimal digits.
    pub(crate) topic_id: Option<String>,
    pub(crate) position: i64,
    pub(crate) own_commit: bool,
    pub(crate) applied_at_ms: i64,
}

/// A file of the database.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct File {
    /// The file's name in the task directory.
    pub(crate) name: String,
    /// The file's name in the object store, relative to the task's files.
    pub(crate) object: String,
    pub(crate) bytes: u64,
    pub(crate) sha256: String,
}

impl Manifest {
    pub(crate) fn of(stores: &[StateMark], files: Vec<File>) -> Self {
        let store = |mark: &StateMark| Store {
            name: mark.store.clone(),
            topic_id: mark.metadata.changelog_topic_id.map(|id| hex(&id)),
            position: mark.metadata.position,
            own_commit: mark.metadata.own_commit,
            applied_at_ms: mark.metadata.applied_at_ms,
        };
        Manifest {
            format: FORMAT,
            state_format: STATE_FORMAT,
            stores: stores.iter().map(store).collect(),
            files,
        }
    }

    /// Parses and validates a manifest. Validation matters because its names become paths.
    pub(crate) fn read(bytes: &[u8]) -> Result<Self, String> {
        let manifest: Manifest = serde_json::from_slice(bytes).map_err(|error| error.to_string())?;
        if manifest.format > FORMAT || manifest.state_format > STATE_FORMAT {
            let (format, state) = (manifest.format, manifest.state_format);
            return Err(format!(
                "format {format} with state format {state} was written by a newer version"
            ));
        }
        if manifest.files.len() > MAX_FILES {
            return Err(format!("too many files: {}", manifest.files.len()));
        }
        for file in &manifest.files {
            for name in [&file.name, &file.object] {
                if !is_plain(name) {
                    return Err(format!("invalid file name {name:?}"));
                }
            }
        }
        Ok(manifest)
    }

    pub(crate) fn write(&self) -> Result<Vec<u8>, String> {
        serde_json::to_vec_pretty(self).map_err(|error| error.to_string())
    }

    pub(crate) fn marks(&self) -> Vec<StateMark> {
        let mark = |store: &Store| StateMark {
            store: store.name.clone(),
            metadata: StoreMetadata {
                changelog_topic_id: store.topic_id.as_deref().and_then(topic_id),
                position: store.position,
                own_commit: store.own_commit,
                applied_at_ms: store.applied_at_ms,
            },
        };
        self.stores.iter().map(mark).collect()
    }

    pub(crate) fn bytes(&self) -> u64 {
        self.files.iter().fold(0, |sum, file| sum.saturating_add(file.bytes))
    }

    /// Returns the directory name for snapshots of these changelogs: the topic id, or a digest of several.
    pub(crate) fn changelogs(&self) -> String {
        let ids: Vec<String> = self
            .stores
            .iter()
            .map(|store| format!("{}={}", store.name, store.topic_id.as_deref().unwrap_or("unknown")))
            .collect();
        match self.stores.as_slice() {
            [Store { topic_id: Some(id), .. }] => id.clone(),
            _ => hex(Sha256::digest(ids.join("\n")).get(..16).unwrap_or_default()),
        }
    }

    /// Returns the snapshot's position, which only increases unless a changelog is recreated.
    pub(crate) fn position(&self) -> i64 {
        self.stores
            .iter()
            .fold(0, |sum, store| sum.saturating_add(store.position.max(0)))
    }
}

/// Returns whether a name is safe to use as a file name within a directory.
fn is_plain(name: &str) -> bool {
    let safe = |c: char| c.is_ascii_alphanumeric() || matches!(c, '.' | '_' | '-');
    !name.is_empty() && name.len() <= MAX_NAME_LENGTH && !name.starts_with('.') && name.chars().all(safe)
}

pub(crate) fn hex(bytes: &[u8]) -> String {
    bytes
        .iter()
        .fold(String::with_capacity(bytes.len() * 2), |mut text, byte| {
            let _ = write!(text, "{byte:02x}");
            text
        })
}

fn topic_id(text: &str) -> Option<[u8; 16]> {
    u128::from_str_radix(text, 16)
        .ok()
        .filter(|_| text.len() == 32)
        .map(u128::to_be_bytes)
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, clippy::indexing_slicing)]
    use super::*;

    fn manifest(name: &str) -> Manifest {
        let mark = StateMark {
            store: "counts".to_owned(),
            metadata: StoreMetadata {
                changelog_topic_id: Some([0xab; 16]),
                position: 41,
                own_commit: true,
                applied_at_ms: 7,
            },
        };
        let file = File {
            name: name.to_owned(),
            object: "1-000012.sst".to_owned(),
            bytes: 3,
            sha256: "00".to_owned(),
        };
        Manifest::of(&[mark], vec![file])
    }

    #[test]
    fn what_is_written_is_read_again_and_named_by_topic_and_position() {
        let manifest = manifest("000012.sst");
        let read = Manifest::read(&manifest.write().unwrap()).unwrap();
        assert_eq!(read, manifest);
        assert_eq!(read.marks()[0].metadata.changelog_topic_id, Some([0xab; 16]));
        assert_eq!((read.changelogs(), read.position()), ("ab".repeat(16), 41));
    }

    #[test]
    fn names_that_would_leave_the_folder_are_refused() {
        for name in ["../lock", "/etc/passwd", "a/b", "", "..", ".hidden", "a\\b", "a\0b"] {
            let error = Manifest::read(&manifest(name).write().unwrap()).unwrap_err();
            assert!(error.contains("invalid file name"), "{name}: {error}");
        }
    }

    #[test]
    fn a_newer_format_and_other_text_are_refused() {
        for (format, state_format) in [(FORMAT + 1, STATE_FORMAT), (FORMAT, STATE_FORMAT + 1)] {
            let newer = Manifest {
                format,
                state_format,
                ..manifest("a")
            };
            assert!(Manifest::read(&newer.write().unwrap()).unwrap_err().contains("newer"));
        }
        assert!(Manifest::read(b"<html>").is_err());
    }
}
