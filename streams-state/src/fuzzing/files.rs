//! The decoders of the files in a state directory.

use super::law;
use crate::directory::files::{format_text, holder, marked_format};
use crate::directory::identity::IdentityFile;
use crate::directory::restored::LastRestore;

pub(super) fn identity(bytes: &[u8]) -> Result<(), String> {
    let Some(file) = text(bytes).and_then(|text| IdentityFile::decode(text).ok()) else {
        return Ok(());
    };
    let written = file.encode().map_err(|error| error.to_string())?;
    let again = text(&written).and_then(|text| IdentityFile::decode(text).ok());
    law(again == Some(file), "an identity is read back as it was")
}

pub(super) fn identity_seeds() -> Vec<Vec<u8>> {
    IdentityFile::example().encode().into_iter().collect()
}

pub(super) fn marker(bytes: &[u8]) -> Result<(), String> {
    let Some(format) = text(bytes).and_then(marked_format) else {
        return Ok(());
    };
    let again = marked_format(&format_text(format));
    law(again == Some(format), "a format marker is read back as it was")
}

pub(super) fn marker_seeds() -> Vec<Vec<u8>> {
    [1, u32::MAX].map(|format| format_text(format).into_bytes()).into()
}

pub(super) fn lock(mut bytes: &[u8]) -> Result<(), String> {
    let name = holder(&mut bytes);
    law(
        !name.is_empty() && !name.contains('\n'),
        "who holds a lock is one line of text",
    )
}

pub(super) fn lock_seeds() -> Vec<Vec<u8>> {
    vec![b"process 4711 on host-1\n".to_vec(), Vec::new()]
}

pub(super) fn last_restore(bytes: &[u8]) -> Result<(), String> {
    let Ok(restore) = serde_json::from_slice::<LastRestore>(bytes) else {
        return Ok(());
    };
    let written = serde_json::to_vec_pretty(&restore).map_err(|error| error.to_string())?;
    let again = serde_json::from_slice(&written).ok();
    law(again == Some(restore), "the last restore is read back unchanged")
}

pub(super) fn last_restore_seeds() -> Vec<Vec<u8>> {
    let mut restore = LastRestore::new(9, 5);
    restore.generations.insert("usage".to_owned(), [(0, 0), (3, 9)].into());
    serde_json::to_vec(&restore).into_iter().collect()
}

fn text(bytes: &[u8]) -> Option<&str> {
    std::str::from_utf8(bytes).ok()
}
