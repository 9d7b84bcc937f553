//! The file that holds the offsets while the group is deleted. It is written atomically and synced to disk.

use std::fs::File;
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use super::UpgradeError;
use crate::upgrade::SavedGroup;

/// Reads the file. Returns `None` if no upgrade was started.
pub(super) fn read(path: &Path, application_id: &str) -> Result<Option<SavedGroup>, UpgradeError> {
    let text = match std::fs::read_to_string(path) {
        Ok(text) => text,
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
        Err(error) => return Err(failed(path, error)),
    };
    let saved = SavedGroup::parse(&text, application_id).map_err(|source| UpgradeError::SavedFile {
        path: path.to_owned(),
        source,
    })?;
    Ok(Some(saved))
}

/// Writes a temporary file, syncs it and renames it into place.
pub(super) fn write(path: &Path, saved: &SavedGroup) -> Result<(), UpgradeError> {
    let beside = with_ending(path, "new");
    let written = || {
        let mut file = File::create(&beside)?;
        file.write_all(saved.to_text().as_bytes())?;
        file.sync_all()?;
        std::fs::rename(&beside, path)?;
        sync_parent_dir(path)
    };
    written().map_err(|error| failed(path, error))
}

/// Archives the file, so that it does not affect the next upgrade.
pub(super) fn finish(path: &Path) -> Result<Option<PathBuf>, UpgradeError> {
    let done = with_ending(path, "done");
    match std::fs::rename(path, &done) {
        Ok(()) => Ok(Some(done)),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(failed(path, error)),
    }
}

fn with_ending(path: &Path, ending: &str) -> PathBuf {
    let mut name = path.as_os_str().to_owned();
    name.push(".");
    name.push(ending);
    name.into()
}

/// Syncs the parent directory, which makes the file's name durable.
fn sync_parent_dir(path: &Path) -> io::Result<()> {
    let folder = path.parent().filter(|folder| !folder.as_os_str().is_empty());
    File::open(folder.unwrap_or(Path::new(".")))?.sync_all()
}

fn failed(path: &Path, source: io::Error) -> UpgradeError {
    UpgradeError::File {
        path: path.to_owned(),
        source,
    }
}
