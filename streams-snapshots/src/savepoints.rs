//! The storage of savepoints, in the same stores as snapshots.

use std::io::{ErrorKind, Write as _};
use std::path::PathBuf;
use std::sync::Arc;

use futures_util::{StreamExt as _, TryStreamExt as _};
use object_store::path::Path;
use object_store::{ObjectStore, ObjectStoreExt as _};
use streams_core::savepoint::SavepointStorage;
use streams_state::BoxError;

use crate::{ObjectSnapshots, SnapshotError};

/// Opens a place for savepoints: a directory, `file:///…`, `s3://bucket/prefix` (feature `s3`), or any other URL that
/// [`ObjectSnapshots::from_url`] accepts. Credentials come from the environment.
///
/// # Errors
/// Fails if the location is invalid, or if this build does not support its store.
pub fn savepoint_storage(location: &str) -> Result<Arc<dyn SavepointStorage>, SnapshotError> {
    let invalid =
        || SnapshotError::Address("the location must be a directory, or a URL such as s3://bucket/prefix".to_owned());
    let directory = match url::Url::parse(location) {
        _ if location.is_empty() => return Err(invalid()),
        _ if !location.contains("://") => PathBuf::from(location),
        Ok(url) if url.scheme() == "file" => url.to_file_path().map_err(|()| invalid())?,
        Ok(url) if url.scheme() == "memory" => return Err(invalid()),
        _ => {
            let variables =
                std::env::vars_os().filter_map(|(name, value)| name.into_string().ok().zip(value.into_string().ok()));
            return Ok(Arc::new(Objects(ObjectSnapshots::from_url(location, variables)?)));
        }
    };
    Ok(Arc::new(Directory(directory)))
}

/// Unlike the local store of `object_store`, it syncs its files. A restore deletes state as soon as its savepoint is written.
struct Directory(PathBuf);

impl Directory {
    fn write(&self, path: &std::path::Path, bytes: &[u8]) -> std::io::Result<()> {
        let (parent, partial) = (path.parent().unwrap_or(&self.0), path.with_extension("partial"));
        let (mut directories, mut options) = (std::fs::DirBuilder::new(), std::fs::File::options());
        // Other users have no access, as in `state.dir`.
        #[cfg(unix)]
        {
            std::os::unix::fs::DirBuilderExt::mode(&mut directories, 0o750);
            std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o640);
        }
        directories.recursive(true).create(parent)?;
        let mut file = options.write(true).create(true).truncate(true).open(&partial)?;
        file.write_all(bytes)?;
        file.sync_all()?;
        std::fs::rename(&partial, path)?;
        for directory in parent
            .ancestors()
            .take_while(|directory| directory.starts_with(&self.0))
        {
            std::fs::File::open(directory)?.sync_all()?;
        }
        Ok(())
    }
}

fn if_found<T>(
    result: std::io::Result<T>,
    action: &'static str,
    path: &std::path::Path,
) -> Result<Option<T>, BoxError> {
    match result {
        Ok(value) => Ok(Some(value)),
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        Err(error) => Err(SnapshotError::file(action, path, error).into()),
    }
}

impl SavepointStorage for Directory {
    fn put(&self, path: &str, bytes: Vec<u8>) -> Result<(), BoxError> {
        let path = self.0.join(path);
        Ok(self
            .write(&path, &bytes)
            .map_err(|error| SnapshotError::file("write", &path, error))?)
    }

    fn get(&self, path: &str) -> Result<Option<Vec<u8>>, BoxError> {
        let path = self.0.join(path);
        if_found(std::fs::read(&path), "read", &path)
    }

    fn list(&self, directory: &str) -> Result<Vec<String>, BoxError> {
        let (path, mut names) = (self.0.join(directory), Vec::new());
        for entry in if_found(std::fs::read_dir(&path), "list", &path)?.into_iter().flatten() {
            names.extend(entry?.file_name().into_string());
        }
        Ok(names)
    }

    fn delete(&self, path: &str) -> Result<(), BoxError> {
        let path = self.0.join(path);
        let removed = if path.is_dir() {
            std::fs::remove_dir_all(&path)
        } else {
            std::fs::remove_file(&path)
        };
        if_found(removed, "delete", &path).map(drop)
    }
}

struct Objects(ObjectSnapshots);

impl Objects {
    fn run<T, F: Future<Output = object_store::Result<T>>>(
        &self,
        path: &str,
        request: impl FnOnce(Arc<dyn ObjectStore>, Path) -> F,
    ) -> Result<T, BoxError> {
        let path = path.split('/').fold(self.0.prefix.clone(), Path::join);
        let request = request(Arc::clone(&self.0.store), path);
        Ok(self.0.runtime.block_on(request).map_err(SnapshotError::store)?)
    }
}

impl SavepointStorage for Objects {
    fn put(&self, path: &str, bytes: Vec<u8>) -> Result<(), BoxError> {
        self.run(path, |store, path| async move {
            store.put(&path, bytes.into()).await.map(drop)
        })
    }

    fn get(&self, path: &str) -> Result<Option<Vec<u8>>, BoxError> {
        self.run(path, |store, path| async move {
            match store.get(&path).await {
                Err(object_store::Error::NotFound { .. }) => Ok(None),
                found => Ok(Some(found?.bytes().await?.into())),
            }
        })
    }

    fn list(&self, directory: &str) -> Result<Vec<String>, BoxError> {
        self.run(directory, |store, path| async move {
            let listed = match store.list_with_delimiter(Some(&path)).await {
                Err(object_store::Error::NotFound { .. }) => return Ok(Vec::new()),
                listed => listed?,
            };
            let paths = listed
                .common_prefixes
                .iter()
                .chain(listed.objects.iter().map(|object| &object.location));
            Ok(paths.filter_map(Path::filename).map(str::to_owned).collect())
        })
    }

    fn delete(&self, path: &str) -> Result<(), BoxError> {
        self.run(path, |store, path| async move {
            match store.head(&path).await {
                Err(object_store::Error::NotFound { .. }) => {}
                found => return store.delete(&found?.location).await,
            }
            let paths = store.list(Some(&path)).map_ok(|object| object.location);
            store
                .delete_stream(paths.boxed())
                .try_collect::<Vec<_>>()
                .await
                .map(drop)
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn directories_and_object_stores_behave_alike() -> Result<(), BoxError> {
        let directory = tempfile::tempdir()?;
        let objects = ObjectSnapshots::new(Arc::new(object_store::memory::InMemory::new()), "some/prefix")?;
        let storages = [
            savepoint_storage(&format!("{}/new directory", directory.path().display()))?,
            savepoint_storage(&format!("file://{}", directory.path().display()))?,
            Arc::new(Objects(objects)),
        ];
        for storage in storages {
            assert_eq!((storage.list("app")?.len(), storage.get("app/a/index")?), (0, None));
            for path in ["app/a/index", "app/a/0.lz4", "app/ab/index", "app-2/c/index"] {
                storage.put(path, path.into())?;
            }
            storage.delete("app/a/index")?;
            assert_eq!(storage.list("app/a")?, ["0.lz4"]);
            for _ in 0..2 {
                storage.delete("app/a")?;
            }
            assert_eq!(storage.list("app")?, ["ab"]);
            assert_eq!(storage.get("app/ab/index")?, Some("app/ab/index".into()));
        }
        Ok(())
    }

    #[test]
    fn a_location_that_would_keep_nothing_is_refused() {
        for location in ["", "memory:///", "ftp://host/backups", "file://host/backups"] {
            assert!(savepoint_storage(location).is_err(), "{location}");
        }
    }
}
