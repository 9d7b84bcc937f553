//! Loads the best usable snapshot and verifies each file. Falls back to the previous one on corruption.

use std::path::Path;
use std::time::Duration;

use futures_util::{StreamExt, TryStreamExt, stream};
use streams_core::snapshots::{LoadedSnapshot, SnapshotWanted, Transfer};
use uuid::Uuid;

use crate::manifest::Manifest;
use crate::place::{Place, best_first};
use crate::{ObjectSnapshots, SnapshotError};

/// The number of concurrent downloads.
const CONCURRENCY: usize = 4;
/// The maximum number of snapshots to try. The changelog is a better source than older ones.
const MAX_CANDIDATES: usize = 16;

impl ObjectSnapshots {
    pub(crate) async fn load_best(
        &self,
        wanted: &SnapshotWanted,
        into: &Path,
        transfer: Transfer<'_>,
    ) -> Result<Option<LoadedSnapshot>, SnapshotError> {
        let (task, place) = (wanted.owner.task, self.place(&wanted.owner));
        let mut failed = None;
        let snapshots = best_first(self.newest(&place.snapshots()).await?);
        for object in snapshots.into_iter().take(MAX_CANDIDATES) {
            let snapshot = object.location.to_string();
            let manifest = match self.read(&object.location).await {
                Ok(Some(manifest)) => manifest,
                Ok(None) => continue,
                Err(error) => {
                    tracing::warn!(task_id = %task, snapshot, %error, "skipping an unreadable snapshot");
                    failed = Some(error);
                    continue;
                }
            };
            if let Some(reason) = wanted.refusal(&manifest.marks()) {
                tracing::info!(task_id = %task, snapshot, reason, "skipping a snapshot that does not match the task");
                continue;
            }
            match self.load_files(&manifest, &place, into, transfer).await {
                Ok(fetched_bytes) => {
                    return Ok(Some(LoadedSnapshot {
                        fetched_bytes,
                        bytes: manifest.bytes(),
                        stores: manifest.marks(),
                    }));
                }
                Err(SnapshotError::Stopped) => return Err(SnapshotError::Stopped),
                Err(error) => {
                    tracing::warn!(task_id = %task, snapshot, %error, "skipping an unreadable snapshot");
                    failed = Some(error);
                }
            }
        }
        failed.map_or(Ok(None), Err)
    }

    /// Downloads all files and removes any others from the directory.
    async fn load_files(
        &self,
        manifest: &Manifest,
        place: &Place,
        into: &Path,
        transfer: Transfer<'_>,
    ) -> Result<u64, SnapshotError> {
        let note = place.loading(&Uuid::new_v4().simple().to_string());
        let needed = async {
            loop {
                // A read-only client cannot write this entry. If a file is then deleted, the load falls back to another
                // snapshot.
                if let Err(error) = self.write(&note, manifest).await {
                    tracing::debug!(%error, "failed to mark the snapshot as in use");
                }
                tokio::time::sleep(self.age.max(Duration::from_secs(1))).await;
            }
        };
        let files = async {
            let downloads = manifest.files.iter().map(|file| async move {
                if !transfer.goes_on() {
                    return Err(SnapshotError::Stopped);
                }
                let brought = self.download(file, &place.file(&file.object), into, transfer).await;
                if let Err(SnapshotError::Damaged { .. }) = &brought
                    && let Err(error) = self.write(&place.damaged().join(file.object.as_str()), manifest).await
                {
                    tracing::debug!(%error, "failed to mark a snapshot file as corrupt");
                }
                brought
            });
            let bytes = stream::iter(downloads).buffer_unordered(CONCURRENCY);
            bytes.try_fold(0, |sum, bytes| async move { Ok(sum + bytes) }).await
        };
        let brought = tokio::select! {
            brought = files => brought,
            _ = needed => Err(SnapshotError::Stopped),
        };
        if let Err(error) = self.delete(&note).await {
            tracing::debug!(%error, "failed to delete the snapshot's in-use marker; it will expire");
        }
        let fetched = brought?;
        remove_others(manifest, into)?;
        Ok(fetched)
    }
}

/// Removes files that an earlier attempt downloaded for another snapshot.
fn remove_others(manifest: &Manifest, folder: &Path) -> Result<(), SnapshotError> {
    for file in crate::files::list(folder)? {
        if !manifest.files.iter().any(|wanted| wanted.name == file.name) {
            std::fs::remove_file(&file.path).map_err(|error| SnapshotError::file("remove", &file.path, error))?;
        }
    }
    Ok(())
}
