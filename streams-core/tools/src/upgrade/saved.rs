//! The committed offsets of a group in a file, so that they outlive the group.

use serde::{Deserialize, Serialize};

use super::GroupOffset;

/// The version of the file format. Other versions are rejected.
const VERSION: u32 = 1;

/// The data that must survive the deletion of a group.
///
/// # Example
/// ```
/// use streams_core::upgrade::SavedGroup;
/// let saved = SavedGroup::new("billing", vec!["0 reads usage".into()], Vec::new());
/// assert_eq!(SavedGroup::parse(&saved.to_text(), "billing")?, saved);
/// assert!(SavedGroup::parse(&saved.to_text(), "invoices").is_err(), "another application's");
/// # Ok::<(), streams_core::upgrade::SavedError>(())
/// ```
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SavedGroup {
    /// Instructions for an operator who finds the file.
    how_to_go_on: String,
    version: u32,
    /// The application, which is the group's id.
    pub application_id: String,
    /// The topology that the group had ([`outline`](super::outline)); empty for a group of another type.
    pub topology: Vec<String>,
    /// The offsets.
    pub offsets: Vec<GroupOffset>,
    /// The new version's start offsets in the repartition topics that only it has; without them it would not start on
    /// existing state. Also the end offsets of topics whose records were copied, in place of their committed offsets,
    /// so that the old version does not reprocess them after a rollback.
    pub begins: Vec<GroupOffset>,
    /// Previously empty changelogs that this upgrade fills. Their contents may be rewritten.
    pub copies: Vec<String>,
    /// Whether a classic group with this name is still the saved group, rather than its replacement.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub classic_is_old: bool,
}

/// An error in reading a file of saved offsets.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum SavedError {
    /// The file has another format or is truncated.
    #[error("not a valid offsets file: {0}")]
    Unreadable(#[from] serde_json::Error),
    /// It was written by another version of this library.
    #[error(
        "the file has format version {found}, but this binary reads version {VERSION}; use the binary that wrote it"
    )]
    Version {
        /// The version in the file.
        found: u32,
    },
    /// The file belongs to another application.
    #[error("the file holds the offsets of another application, `{found}`")]
    OtherApplication {
        /// That application's id.
        found: String,
    },
}

impl SavedGroup {
    /// Creates the saved state of a group.
    #[must_use]
    pub fn new(application_id: &str, topology: Vec<String>, offsets: Vec<GroupOffset>) -> Self {
        let how_to_go_on = format!(
            "The committed offsets of the application {application_id}, saved by an upgrade before it deleted the group. While \
             this file is here the upgrade is not finished: run it again, with this file, before any instance is started."
        );
        Self {
            how_to_go_on,
            version: VERSION,
            application_id: application_id.to_owned(),
            topology,
            offsets,
            begins: Vec::new(),
            copies: Vec::new(),
            classic_is_old: false,
        }
    }

    /// Returns the file's text.
    #[must_use]
    pub fn to_text(&self) -> String {
        // Serializing strings and numbers in maps with string keys cannot fail.
        let mut text = serde_json::to_string_pretty(self).unwrap_or_default();
        text.push('\n');
        text
    }

    /// Parses the file's text.
    ///
    /// # Errors
    /// [`SavedError`] if an upgrade of this application did not write it.
    pub fn parse(text: &str, application_id: &str) -> Result<Self, SavedError> {
        let saved: Self = serde_json::from_str(text)?;
        if saved.version != VERSION {
            return Err(SavedError::Version { found: saved.version });
        }
        if saved.application_id != application_id {
            let found = saved.application_id;
            return Err(SavedError::OtherApplication { found });
        }
        Ok(saved)
    }
}
