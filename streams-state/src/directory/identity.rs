//! A process's identity: a process id and one member id per stream thread, stored so that a restart resumes quickly.
//!
//! A copy of the file (a copied directory, a container image, a restored volume) must not create a second process with
//! the same identity. The file records its host, inode and creation time, and a mismatch produces a new identity.

use std::collections::BTreeMap;
use std::fs::{File, Metadata};
use std::path::Path;

use serde::{Deserialize, Serialize};

use super::files::{host_name, write_atomically};
use crate::error::StateError;

pub(super) const NAME: &str = "identity.json";
const VERSION: u32 = 1;

/// The identity of this process.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ProcessIdentity {
    /// The process id: a random UUID, or the given `process.id`.
    pub process_id: String,
    /// The identity's origin.
    pub origin: IdentityOrigin,
}

/// The origin of an identity.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum IdentityOrigin {
    /// Created now, at the first start in this directory.
    Created,
    /// Kept from an earlier start.
    Kept,
    /// Set in the configuration.
    Given,
    /// Recreated because the stored identity belongs to another location. This costs one session timeout.
    Replaced {
        /// The mismatch.
        reason: String,
    },
}

impl ProcessIdentity {
    pub(super) fn warning(&self, folder: &Path) -> Option<String> {
        let IdentityOrigin::Replaced { reason } = &self.origin else {
            return None;
        };
        Some(format!(
            "the process identity in {} was not created here ({reason}), so this process uses a new one, {}; if the \
             directory was copied from a running instance, delete the copied state",
            folder.display(),
            self.process_id
        ))
    }
}

/// Returns a new random id.
pub(super) fn fresh_id() -> String {
    uuid::Uuid::new_v4().to_string()
}

/// The identity file's content.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct IdentityFile {
    version: u32,
    process_id: String,
    /// Member ids by number of the stream thread, from 1.
    members: BTreeMap<usize, String>,
    fingerprint: Fingerprint,
    /// Whether the process id was configured, in which case the fingerprint is not checked.
    #[serde(default)]
    given: bool,
}

/// The properties of the file that copying does not preserve.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
struct Fingerprint {
    host: String,
    inode: u64,
    created_at_ms: Option<i64>,
}

impl Fingerprint {
    fn of(file: &Metadata) -> Self {
        #[cfg(unix)]
        let inode = std::os::unix::fs::MetadataExt::ino(file);
        #[cfg(not(unix))]
        let inode = 0;
        let age = file
            .created()
            .ok()
            .and_then(|time| time.duration_since(std::time::UNIX_EPOCH).ok());
        let created_at_ms = age.and_then(|age| i64::try_from(age.as_millis()).ok());
        Self {
            host: host_name(),
            inode,
            created_at_ms,
        }
    }

    fn difference(&self, other: &Self) -> Option<String> {
        if self.host != other.host {
            return Some(format!(
                "it was created on host {:?}, but this host is {:?}",
                self.host, other.host
            ));
        }
        if self.inode != other.inode || self.created_at_ms != other.created_at_ms {
            return Some("the file is a copy".to_owned());
        }
        None
    }
}

impl IdentityFile {
    pub(super) fn exists(folder: &Path) -> bool {
        folder.join(NAME).exists()
    }

    pub(super) fn load_or_create(folder: &Path, given: Option<&str>) -> Result<(Self, IdentityOrigin), StateError> {
        let found = Self::load(folder)?;
        if let Some(process_id) = given {
            let same = found
                .and_then(Result::ok)
                .map(|(file, _)| file)
                .filter(|file| file.process_id == process_id);
            let mut file = same.unwrap_or_else(|| Self::new(process_id.to_owned()));
            file.given = true;
            file.store(folder)?;
            return Ok((file, IdentityOrigin::Given));
        }
        let origin = match found {
            None => IdentityOrigin::Created,
            Some(Err(reason)) => IdentityOrigin::Replaced { reason },
            // Do not reuse an id that is no longer configured, because another process may have it by now.
            Some(Ok((file, _))) if file.given => IdentityOrigin::Created,
            Some(Ok((file, here))) => match file.fingerprint.difference(&here) {
                None => return Ok((file, IdentityOrigin::Kept)),
                Some(reason) => IdentityOrigin::Replaced { reason },
            },
        };
        let mut file = Self::new(fresh_id());
        file.store(folder)?;
        Ok((file, origin))
    }

    fn new(process_id: String) -> Self {
        let fingerprint = Fingerprint::default();
        Self {
            version: VERSION,
            process_id,
            members: BTreeMap::new(),
            fingerprint,
            given: false,
        }
    }

    /// Returns the file and the fingerprint of its current location, or `Some(Err)` if it is unreadable.
    #[allow(clippy::type_complexity)] // three outcomes, used once
    fn load(folder: &Path) -> Result<Option<Result<(Self, Fingerprint), String>>, StateError> {
        let path = folder.join(NAME);
        let read = || -> std::io::Result<(String, Metadata)> {
            let file = File::open(&path)?;
            Ok((std::io::read_to_string(&file)?, file.metadata()?))
        };
        let (text, metadata) = match read() {
            Ok(found) => found,
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => return Ok(None),
            Err(error) if error.kind() == std::io::ErrorKind::InvalidData => {
                return Ok(Some(Err("it is not valid UTF-8".to_owned())));
            }
            Err(error) => return Err(StateError::io("read", &path, error)),
        };
        Ok(Some(match Self::decode(&text) {
            Ok(file) if file.version > VERSION => {
                return Err(StateError::NewerFormat {
                    path,
                    found: file.version,
                    known: VERSION,
                });
            }
            Ok(file) => Ok((file, Fingerprint::of(&metadata))),
            Err(error) => Err(format!("it cannot be parsed: {error}")),
        }))
    }

    fn store(&mut self, folder: &Path) -> Result<(), StateError> {
        write_atomically(folder, NAME, |file| {
            self.fingerprint = Fingerprint::of(&file.metadata()?);
            Ok(self.encode()?)
        })
    }

    pub(crate) fn decode(text: &str) -> serde_json::Result<Self> {
        serde_json::from_str(text)
    }

    pub(crate) fn encode(&self) -> serde_json::Result<Vec<u8>> {
        serde_json::to_vec_pretty(self)
    }

    /// Returns an identity with one member that is not tied to a location.
    #[cfg(feature = "fuzzing")]
    pub(crate) fn example() -> Self {
        let mut file = Self::new("7f6c0a3e-1d5e-4c53-9d0c-0f6f8f6f1a01".to_owned());
        file.members.insert(0, "member-0".to_owned());
        file.fingerprint.created_at_ms = Some(1_700_000_000_000);
        file
    }

    pub(super) fn process_id(&self) -> &str {
        &self.process_id
    }

    pub(super) fn member_id(&mut self, folder: &Path, thread: usize) -> Result<String, StateError> {
        if let Some(member) = self.members.get(&thread) {
            return Ok(member.clone());
        }
        // Member ids derive from a configured process id, so that they are stable without a volume.
        let member = if self.given {
            format!("{}-{thread}", self.process_id)
        } else {
            fresh_id()
        };
        let mut changed = self.clone();
        changed.members.insert(thread, member.clone());
        changed.store(folder)?;
        *self = changed;
        Ok(member)
    }

    /// Stores a new member id for a thread, and returns it with the previous one.
    pub(super) fn renew(&mut self, folder: &Path, thread: usize) -> Result<(String, Option<String>), StateError> {
        let member = fresh_id();
        let mut changed = self.clone();
        let before = changed.members.insert(thread, member.clone());
        changed.store(folder)?;
        *self = changed;
        Ok((member, before))
    }

    pub(super) fn surplus(&self, threads: usize) -> Vec<(usize, String)> {
        self.members
            .range(threads.saturating_add(1)..)
            .map(|(thread, member)| (*thread, member.clone()))
            .collect()
    }

    pub(super) fn forget(&mut self, folder: &Path, thread: usize) -> Result<(), StateError> {
        let mut changed = self.clone();
        if changed.members.remove(&thread).is_some() {
            changed.store(folder)?;
            *self = changed;
        }
        Ok(())
    }
}
