//! File transfers: hashing, multipart uploads and verification.

use std::collections::HashMap;
use std::io::{Read, Write};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};
use std::time::SystemTime;

use futures_util::StreamExt;
use object_store::{ObjectStoreExt, WriteMultipart};
use sha2::{Digest, Sha256};
use streams_core::snapshots::Transfer;

use crate::manifest::{File, hex};
use crate::{ObjectSnapshots, SnapshotError};

/// The part size of multipart uploads.
const PART: usize = 8 << 20;
/// The number of parts of one file that are uploaded concurrently.
const CONCURRENT_PARTS: usize = 2;
/// The extension of immutable files.
const UNCHANGING: &str = ".sst";
/// The maximum number of cached hashes, which include those of deleted files.
const MAX_HASHES: usize = 100_000;

/// Cached hashes of immutable files, so that each is read once. Keyed by path, because tasks share file names.
#[derive(Debug, Default)]
pub(crate) struct Hashes(Mutex<HashMap<(PathBuf, u64, SystemTime), String>>);

/// A local file to save.
#[derive(Debug)]
pub(crate) struct Local {
    pub(crate) name: String,
    pub(crate) path: PathBuf,
    pub(crate) bytes: u64,
    changed: Option<SystemTime>,
}

/// Lists the files of a directory, sorted by name.
pub(crate) fn list(folder: &Path) -> Result<Vec<Local>, SnapshotError> {
    let failed = |error| SnapshotError::file("read", folder, error);
    let mut files = Vec::new();
    for entry in std::fs::read_dir(folder).map_err(failed)? {
        let entry = entry.map_err(failed)?;
        let metadata = entry.metadata().map_err(failed)?;
        if metadata.is_file() {
            files.push(Local {
                name: entry.file_name().to_string_lossy().into_owned(),
                path: entry.path(),
                bytes: metadata.len(),
                changed: metadata.modified().ok(),
            });
        }
    }
    files.sort_by(|one, other| one.name.cmp(&other.name));
    Ok(files)
}

/// Returns a file's hash and size.
pub(crate) fn hash(path: &Path) -> Result<(String, u64), SnapshotError> {
    let failed = |error| SnapshotError::file("read", path, error);
    let mut file = std::fs::File::open(path).map_err(failed)?;
    let (mut hash, mut buffer, mut bytes) = (Sha256::new(), vec![0; 1 << 20], 0);
    loop {
        let read = file.read(&mut buffer).map_err(failed)?;
        if read == 0 {
            return Ok((hex(&hash.finalize()), bytes));
        }
        hash.update(buffer.get(..read).unwrap_or_default());
        bytes += read as u64;
    }
}

impl Hashes {
    pub(crate) fn of(&self, file: &Local) -> Result<String, SnapshotError> {
        let key = file
            .changed
            .filter(|_| file.name.ends_with(UNCHANGING))
            .map(|changed| (file.path.clone(), file.bytes, changed));
        let known = |key| self.lock().get(key).cloned();
        if let Some(hash) = key.as_ref().and_then(known) {
            return Ok(hash);
        }
        let (hash, _) = hash(&file.path)?;
        if let Some(key) = key {
            let mut hashes = self.lock();
            if hashes.len() >= MAX_HASHES {
                hashes.clear();
            }
            hashes.insert(key, hash.clone());
        }
        Ok(hash)
    }

    fn lock(&self) -> std::sync::MutexGuard<'_, HashMap<(PathBuf, u64, SystemTime), String>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl ObjectSnapshots {
    /// Uploads a file atomically.
    pub(crate) async fn upload(&self, file: &Local, to: &object_store::path::Path) -> Result<(), SnapshotError> {
        let failed = |error| SnapshotError::file("read", &file.path, error);
        let mut from = std::fs::File::open(&file.path).map_err(failed)?;
        if file.bytes <= PART as u64 {
            let mut bytes = Vec::new();
            from.read_to_end(&mut bytes).map_err(failed)?;
            let saved = self.store.put(to, bytes.into()).await;
            return saved.map(drop).map_err(SnapshotError::store);
        }
        let upload = self.store.put_multipart(to).await.map_err(SnapshotError::store)?;
        let mut parts = WriteMultipart::new_with_chunk_size(upload, PART);
        loop {
            let mut part = Vec::with_capacity(PART);
            let mut rest = Read::by_ref(&mut from).take(PART as u64);
            let read = rest.read_to_end(&mut part).map_err(failed)?;
            if read == 0 {
                break;
            }
            parts
                .wait_for_capacity(CONCURRENT_PARTS)
                .await
                .map_err(SnapshotError::store)?;
            parts.put(part.into());
        }
        parts.finish().await.map(drop).map_err(SnapshotError::store)
    }

    /// Downloads and verifies a file. Returns the number of bytes fetched, which is 0 if it already exists.
    pub(crate) async fn download(
        &self,
        file: &File,
        from: &object_store::path::Path,
        into: &Path,
        transfer: Transfer<'_>,
    ) -> Result<u64, SnapshotError> {
        let path = into.join(&file.name);
        if path.is_file() && hash(&path)? == (file.sha256.clone(), file.bytes) {
            transfer.moved(0);
            return Ok(0);
        }
        let damaged = |what: &str| SnapshotError::Damaged {
            object: from.to_string(),
            what: what.to_owned(),
        };
        let found = match self.store.get(from).await {
            Ok(found) => found,
            Err(object_store::Error::NotFound { .. }) => return Err(damaged("the object is missing")),
            Err(error) => return Err(SnapshotError::store(error)),
        };
        let part = into.join(format!("{}.part", file.name));
        let failed = |error| SnapshotError::file("write", &part, error);
        let mut to = std::fs::File::create(&part).map_err(failed)?;
        let (mut hash, mut bytes, mut stream) = (Sha256::new(), 0, found.into_stream());
        while let Some(chunk) = stream.next().await {
            let chunk = chunk.map_err(SnapshotError::store)?;
            bytes += chunk.len() as u64;
            transfer.moved(chunk.len() as u64);
            if bytes > file.bytes {
                return Err(damaged("it is larger than the manifest states"));
            }
            hash.update(&chunk);
            to.write_all(&chunk).map_err(failed)?;
        }
        if bytes != file.bytes || hex(&hash.finalize()) != file.sha256 {
            return Err(damaged("its checksum does not match the manifest"));
        }
        to.sync_all().map_err(failed)?;
        drop(to);
        std::fs::rename(&part, &path).map_err(failed)?;
        Ok(bytes)
    }
}
