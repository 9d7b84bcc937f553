//! Saves a snapshot: reuses existing files, uploads the rest and writes the manifest last.

use std::collections::HashMap;
use std::time::Duration;

use futures_util::{StreamExt, TryStreamExt, stream};
use object_store::{ObjectMeta, ObjectStoreExt};
use streams_core::snapshots::{SavedSnapshot, TaskSnapshot, Transfer};
use uuid::Uuid;

use crate::manifest::{File, Manifest};
use crate::place::Place;
use crate::{ObjectSnapshots, SnapshotError, files};

/// The number of concurrent uploads.
const CONCURRENCY: usize = 4;
/// Progress is recorded after this many new bytes, so that the next attempt can reuse a failed one's uploads.
const PROGRESS_BYTES: u64 = if cfg!(test) { 1 } else { 256 << 20 };

/// Files by their content.
type Known = HashMap<(String, u64), File>;

/// Returns how much older than `now` an object is, or zero if it is newer.
pub(crate) fn age(now: &ObjectMeta, object: &ObjectMeta) -> Duration {
    (now.last_modified - object.last_modified).to_std().unwrap_or_default()
}

/// Creates a directory to which other users have no access, as in `state.dir`. `object_store` would let everybody read it.
fn create_private_directory(path: &std::path::Path) -> Result<(), SnapshotError> {
    let mut private = std::fs::DirBuilder::new();
    #[cfg(unix)]
    std::os::unix::fs::DirBuilderExt::mode(&mut private, 0o770);
    private
        .recursive(true)
        .create(path)
        .map_err(|error| SnapshotError::file("create", path, error))
}

impl ObjectSnapshots {
    pub(crate) async fn save_all(
        &self,
        snapshot: TaskSnapshot<'_>,
        transfer: Transfer<'_>,
    ) -> Result<SavedSnapshot, SnapshotError> {
        if let Some(directory) = &self.directory {
            create_private_directory(&directory.join(&snapshot.owner.application_id))?;
        }
        let place = self.place(snapshot.owner);
        let id = Uuid::new_v4().simple().to_string();
        let limit = tokio::time::timeout(self.attempt, self.save_files(snapshot, &place, &id, transfer));
        let (manifest, saved) = limit.await.map_err(|_| SnapshotError::TooLong {
            limit_s: self.attempt.as_secs(),
        })??;
        let written = place.snapshot(&manifest, &id);
        let now = self.store.head(&written).await.map_err(SnapshotError::store)?;
        // Best effort: a later run deletes the rest.
        if let Err(error) = self.collect(&place, &id, &now).await {
            tracing::warn!(task_id = %snapshot.owner.task, %error, "failed to delete old snapshots");
        }
        Ok(saved)
    }

    async fn save_files(
        &self,
        snapshot: TaskSnapshot<'_>,
        place: &Place,
        id: &str,
        transfer: Transfer<'_>,
    ) -> Result<(Manifest, SavedSnapshot), SnapshotError> {
        let note = place.saving(id);
        self.write(&note, &Manifest::of(snapshot.stores, Vec::new())).await?;
        let now = self.store.head(&note).await.map_err(SnapshotError::store)?;
        let known = self.known(place, &now).await?;
        let (mut there, mut missing) = (Vec::new(), Vec::new());
        for file in files::list(snapshot.folder)? {
            if !transfer.goes_on() {
                return Err(SnapshotError::Stopped);
            }
            let sha256 = self.hashes.of(&file)?;
            match known.get(&(sha256.clone(), file.bytes)) {
                Some(known) => there.push(File {
                    name: file.name,
                    ..known.clone()
                }),
                None => missing.push((sha256, file)),
            }
        }
        let (mut saved, mut noted) = (SavedSnapshot::default(), 0);
        let uploads = missing.iter().map(|(sha256, file)| async move {
            if !transfer.goes_on() {
                return Err(SnapshotError::Stopped);
            }
            let object = format!("{id}-{}", file.name);
            self.upload(file, &place.file(&object)).await?;
            transfer.moved(file.bytes);
            Ok(File {
                name: file.name.clone(),
                object,
                bytes: file.bytes,
                sha256: sha256.clone(),
            })
        });
        let mut uploads = stream::iter(uploads).buffer_unordered(CONCURRENCY);
        while let Some(file) = uploads.try_next().await? {
            saved.new_files += 1;
            saved.new_bytes += file.bytes;
            there.push(file);
            if saved.new_bytes - noted >= PROGRESS_BYTES {
                noted = saved.new_bytes;
                self.write(&note, &Manifest::of(snapshot.stores, there.clone())).await?;
            }
        }
        there.sort_by(|one, other| one.name.cmp(&other.name));
        let manifest = Manifest::of(snapshot.stores, there);
        saved.bytes = manifest.bytes();
        self.write(&place.snapshot(&manifest, id), &manifest).await?;
        Ok((manifest, saved))
    }

    /// Returns the files that an attempt starting now may reuse. See the crate's garbage collection rules.
    async fn known(&self, place: &Place, now: &ObjectMeta) -> Result<Known, SnapshotError> {
        let newest = self.newest(&place.snapshots()).await?.into_iter().take(1);
        let unfinished = self.newest(&place.unfinished()).await?.into_iter();
        let unfinished = unfinished.filter(|object| Place::is_of_saving(object) && age(now, object) < self.age * 2);
        let damaged = self.newest(&place.damaged()).await?;
        let is_damaged = |file: &File| {
            damaged
                .iter()
                .any(|object| object.location.filename() == Some(&*file.object))
        };
        let mut known = Known::new();
        for object in newest.chain(unfinished) {
            match self.read(&object.location).await {
                Ok(manifest) => {
                    let files = manifest.into_iter().flat_map(|manifest| manifest.files);
                    let sound = files.filter(|file| !is_damaged(file));
                    known.extend(sound.map(|file| ((file.sha256.clone(), file.bytes), file)));
                }
                // Its files are uploaded again.
                Err(error @ SnapshotError::Damaged { .. }) => tracing::warn!(
                    %error,
                    "an earlier snapshot is corrupt; its files will be uploaded again"
                ),
                Err(error) => return Err(error),
            }
        }
        Ok(known)
    }
}
