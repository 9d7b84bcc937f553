//! Topology lockfiles: a test that fails when a change would lose or misread existing state.
//!
//! State and internal topics outlive the application version that created them. A renamed store starts empty, rows in
//! another format cannot be read, and inserting an operator shifts all later generated names. The file `topology.lock`
//! records the topology's stores and topics, and one line in a test checks it:
//!
//! ```
//! use streams_dsl::prelude::*;
//!
//! fn topology() -> Result<Topology, TopologyError> {
//!     let builder = StreamsBuilder::new();
//!     builder.stream::<String, i64>("clicks").group_by_key().count("clicks-by-user");
//!     builder.build()
//! }
//!
//! #[test]
//! fn state_survives_this_version() -> Result<(), BoxError> {
//!     streams_dsl::lock::check(&topology()?, "topology.lock")?; // relative to the package root
//!     Ok(())
//! }
//! # assert!(streams_dsl::lock::compare(&topology()?, "no such file").is_err());
//! # Ok::<(), BoxError>(())
//! ```
//!
//! Run `UPDATE_TOPOLOGY_LOCK=1 cargo test` to write the file, initially and after each intended change, and commit it.
//! An incompatible change requires `UPDATE_TOPOLOGY_LOCK=reset`, which confirms that you will reset the application.
//!
//! The lockfile does not detect changes inside a serde or a closure, such as another unit of a stored number. A custom serde
//! can include a schema fingerprint in [`Serde::format`](crate::Serde::format).

#![allow(clippy::test_attr_in_doctest, reason = "the example shows a test of an application")]

use std::path::{Path, PathBuf};

use streams_core::text::read_text;
use streams_core::topology::{Topology, TopologyError};

pub use streams_core::topology::{LockError, LockFinding, LockReport, LockVerdict, TopologyLock};

/// The environment variable that lets [`check`] write the file: `1`, or `reset` for incompatible changes.
const UPDATE: &str = "UPDATE_TOPOLOGY_LOCK";

/// The reason why a lockfile check failed.
#[derive(thiserror::Error)]
#[non_exhaustive]
pub enum CheckError {
    /// The lockfile does not exist.
    #[error("the lockfile {} does not exist; generate it with {UPDATE}=1 and commit it", .path.display())]
    Missing {
        /// The expected path.
        path: PathBuf,
    },
    /// The topology has changed.
    #[error("the topology differs from {}: {report}\n{}", .path.display(), next_steps(*.verdict))]
    Changed {
        /// The lockfile.
        path: PathBuf,
        /// The verdict of the most severe change.
        verdict: LockVerdict,
        /// All changes.
        report: LockReport,
    },
    /// The file is not a valid lockfile.
    #[error("{}: {source}", .path.display())]
    Unreadable {
        /// The lockfile.
        path: PathBuf,
        /// The parse error.
        source: LockError,
    },
    /// Reading or writing the file failed.
    #[error("{}: {source}", .path.display())]
    Io {
        /// The lockfile.
        path: PathBuf,
        /// The I/O error.
        source: std::io::Error,
    },
    /// The topology is invalid.
    #[error(transparent)]
    Topology(#[from] TopologyError),
}

/// Shows the message, because a test that returns an error prints it in this form.
impl std::fmt::Debug for CheckError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        std::fmt::Display::fmt(self, f)
    }
}

fn next_steps(verdict: LockVerdict) -> String {
    match verdict {
        LockVerdict::Compatible => {
            format!("If this change is intended, regenerate the lockfile with {UPDATE}=1 and commit it.")
        }
        LockVerdict::Rename | LockVerdict::NeedsReset => format!(
            "Follow the advice above. If you will reset the application instead, regenerate the lockfile with \
             {UPDATE}=reset and commit it."
        ),
    }
}

/// Compares a topology with its lockfile. Call this from a test.
///
/// If the environment variable `UPDATE_TOPOLOGY_LOCK` permits the change, writes the file instead. It also adds the facts
/// that an earlier release did not record. A relative path starts at the package root, where `cargo test` runs.
///
/// # Errors
/// Fails if the topology differs or is invalid, or if the file is missing or unreadable. The error explains each
/// difference and its remedy.
pub fn check(topology: &Topology, path: impl AsRef<Path>) -> Result<(), CheckError> {
    let wanted = std::env::var(UPDATE).unwrap_or_default();
    let path = path.as_ref();
    match compare_locks(topology, path) {
        Ok(Recorded::FewerFacts) => write(topology, path),
        Err(CheckError::Missing { .. }) if wanted == "1" || wanted == "reset" => write(topology, path),
        Err(CheckError::Changed { verdict, .. }) if may_write(&wanted, verdict) => write(topology, path),
        result => result.map(drop),
    }
}

fn may_write(wanted: &str, verdict: LockVerdict) -> bool {
    wanted == "reset" || (wanted == "1" && verdict == LockVerdict::Compatible)
}

/// Compares a topology with its lockfile without ever writing it.
///
/// # Errors
/// See [`check`].
pub fn compare(topology: &Topology, path: impl AsRef<Path>) -> Result<(), CheckError> {
    compare_locks(topology, path.as_ref()).map(drop)
}

/// How much the lockfile of an unchanged topology says.
enum Recorded {
    Everything,
    /// An earlier release of the library wrote it.
    FewerFacts,
}

fn compare_locks(topology: &Topology, path: &Path) -> Result<Recorded, CheckError> {
    let new = TopologyLock::of(topology)?;
    let text = match std::fs::File::open(path).and_then(read_text) {
        Ok(text) => text,
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => {
            return Err(CheckError::Missing { path: path.to_owned() });
        }
        Err(source) => {
            let path = path.to_owned();
            return Err(CheckError::Io { path, source });
        }
    };
    let old = TopologyLock::parse(&text).map_err(|source| {
        let path = path.to_owned();
        CheckError::Unreadable { path, source }
    })?;
    if streams_core::topology::only_adds_facts(&new, &old) {
        return Ok(Recorded::FewerFacts);
    }
    let report = new.compare(&old);
    match report.verdict() {
        None => Ok(Recorded::Everything),
        Some(verdict) => Err(CheckError::Changed {
            path: path.to_owned(),
            verdict,
            report,
        }),
    }
}

/// Writes the lockfile of a topology.
///
/// # Errors
/// Fails if the topology is invalid or the file cannot be written.
pub fn write(topology: &Topology, path: impl AsRef<Path>) -> Result<(), CheckError> {
    let path = path.as_ref();
    let text = TopologyLock::of(topology)?.to_text();
    std::fs::write(path, text).map_err(|source| {
        let path = path.to_owned();
        CheckError::Io { path, source }
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_reset_overwrites_what_is_not_compatible() {
        use LockVerdict::{Compatible, NeedsReset, Rename};
        let allowed = |wanted: &str| [Compatible, Rename, NeedsReset].map(|verdict| may_write(wanted, verdict));
        assert_eq!(allowed(""), [false; 3]);
        assert_eq!(allowed("1"), [true, false, false]);
        assert_eq!(allowed("reset"), [true; 3]);
        assert_eq!(allowed("yes"), [false; 3]);
    }
}
