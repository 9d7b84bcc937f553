//! The directory, its format marker and lock, and the detection of foreign files.

use std::fs::{File, OpenOptions, TryLockError};
use std::io::{Read, Seek, Write};
use std::path::{Path, PathBuf};

use super::task_folder::{TaskFolder, is_task_name};
use crate::error::StateError;

/// The newest format of a state directory, and of the databases in it, that this version reads.
pub const FORMAT: u32 = 1;
const FORMAT_FILE: &str = "format";
const FORMAT_TEXT: &str = "kafka streams for rust, state format ";
const LOCK: &str = "lock";
/// The file that holds the topology that last ran in the directory.
pub const DEPLOYED_TOPOLOGY: &str = "deployed-topology";
/// The files that identify the directory as this library's, even without its marker.
const DATA_FILES: [&str; 4] = [
    super::identity::NAME,
    super::restored::NAME,
    super::input_history::NAME,
    DEPLOYED_TOPOLOGY,
];

/// Rejects a `state.dir` that is an application directory of Kafka Streams for Java (`StateDirectory`).
pub(super) fn reject_java_directory(state_dir: &Path) -> Result<(), StateError> {
    let java = |found: &str| StateError::JavaDirectory {
        path: state_dir.to_path_buf(),
        found: found.to_owned(),
    };
    if state_dir.join("kafka-streams-process-metadata").exists() {
        return Err(java("kafka-streams-process-metadata"));
    }
    for name in names(state_dir)? {
        let task = state_dir.join(&name);
        if is_task_name(&name) && (task.join("rocksdb").is_dir() || task.join(".checkpoint").exists()) {
            return Err(java(&name));
        }
    }
    Ok(())
}

/// Checks that the application id is a valid directory name.
pub(super) fn check_application_id(id: &str) -> Result<(), StateError> {
    let safe = |c: char| c.is_ascii_alphanumeric() || matches!(c, '.' | '_' | '-');
    if id.is_empty() || id == "." || id == ".." || !id.chars().all(safe) {
        let reason = format!("application.id {id:?} must contain only letters, digits, '.', '_' and '-'");
        return Err(StateError::InvalidSpec {
            store: id.to_owned(),
            reason,
        });
    }
    Ok(())
}

/// Returns `true` if the format marker is complete, and `false` if the directory is missing, new or partly deleted.
pub(super) fn check_format_file(folder: &Path) -> Result<bool, StateError> {
    let marker = folder.join(FORMAT_FILE);
    let text = match std::fs::read_to_string(&marker) {
        Ok(text) if FORMAT_TEXT.starts_with(&text) => return check_unmarked(folder),
        Ok(text) => text,
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => return check_unmarked(folder),
        Err(error) if error.kind() == std::io::ErrorKind::InvalidData => String::new(),
        Err(error) => return Err(StateError::io("read", &marker, error)),
    };
    match marked_format(&text) {
        Some(found) if found > FORMAT => Err(StateError::NewerFormat {
            path: marker,
            found,
            known: FORMAT,
        }),
        Some(_) => Ok(true),
        None => Err(StateError::Foreign {
            path: marker,
            found: "an unrecognized format marker".to_owned(),
        }),
    }
}

/// Parses the format number from a marker. Returns `None` if the content is not a marker.
pub(crate) fn marked_format(text: &str) -> Option<u32> {
    let rest = text.strip_prefix(FORMAT_TEXT)?;
    rest.lines().next()?.trim().parse().ok()
}

/// Returns a marker's content.
pub(crate) fn format_text(format: u32) -> String {
    format!("{FORMAT_TEXT}{format}\n")
}

/// Accepts the remains of a crash during the first start, or of a cleaner of old files. Hidden files belong to the file system:
/// NFS creates one for each deleted file that is still open.
fn check_unmarked(folder: &Path) -> Result<bool, StateError> {
    let names = names(folder)?;
    if names.iter().any(|name| DATA_FILES.contains(&name.as_str())) {
        return Ok(false);
    }
    let is_known = |name: &str| {
        let file = name.trim_end_matches(".new").trim_end_matches(".tmp");
        [FORMAT_FILE, LOCK].contains(&file)
            || DATA_FILES.contains(&file)
            || TaskFolder::parse(name).is_some()
            || name.starts_with(super::restored::BEFORE)
            || name.starts_with('.')
    };
    match names.into_iter().find(|name| !is_known(name)) {
        Some(found) => Err(StateError::Foreign {
            path: folder.to_path_buf(),
            found: format!("{found:?} but no format marker"),
        }),
        None => Ok(false),
    }
}

pub(super) fn write_format_file(folder: &Path) -> Result<(), StateError> {
    write_atomically(folder, FORMAT_FILE, |_| Ok(format_text(FORMAT).into_bytes()))
}

/// Writes a file atomically, so that a reader sees either the old or the new content. The content may depend on the new
/// file itself.
pub(super) fn write_atomically(
    folder: &Path,
    name: &str,
    content: impl FnOnce(&File) -> std::io::Result<Vec<u8>>,
) -> Result<(), StateError> {
    let path = folder.join(name);
    let new = folder.join(format!("{name}.new"));
    let write = || {
        let mut file = File::create(&new)?;
        let bytes = content(&file)?;
        file.write_all(&bytes)?;
        file.sync_all()?;
        std::fs::rename(&new, &path)?;
        // Sync the directory to make the rename durable. Where directories cannot be opened, the OS does this itself.
        File::open(folder).and_then(|folder| folder.sync_all()).or(Ok(()))
    };
    write().map_err(|error: std::io::Error| StateError::io("write", &path, error))
}

/// Creates the directory and its parents, inaccessible to other users as in Java (`rwxr-x---`).
pub(super) fn create_private_dir(folder: &Path) -> Result<(), StateError> {
    let mut builder = std::fs::DirBuilder::new();
    builder.recursive(true);
    #[cfg(unix)]
    std::os::unix::fs::DirBuilderExt::mode(&mut builder, 0o750);
    builder
        .create(folder)
        .map_err(|error| StateError::io("create", folder, error))
}

/// A directory lock. Dropping it unlocks explicitly instead of relying on closing the file, because a newly forked
/// child process has a copy of the descriptor and would hold the lock until it calls `exec`.
#[derive(Debug)]
pub(super) struct DirectoryLock(pub(super) File);

impl Drop for DirectoryLock {
    fn drop(&mut self) {
        if let Err(error) = self.0.unlock() {
            tracing::debug!(%error, "failed to unlock the state directory; closing the lock file will release it");
        }
    }
}

/// Takes the lock. The error identifies the current holder.
pub(super) fn lock(folder: &Path) -> Result<DirectoryLock, StateError> {
    let path = folder.join(LOCK);
    let opened = OpenOptions::new()
        .read(true)
        .write(true)
        .create(true)
        .truncate(false)
        .open(&path);
    let mut file = opened.map_err(|error| StateError::io("open", &path, error))?;
    match file.try_lock() {
        Ok(()) => {
            // This is only used in the next contender's error message.
            let text = format!("process {} on {}\n", std::process::id(), host_name());
            let noted = file
                .set_len(0)
                .and_then(|()| file.rewind())
                .and_then(|()| file.write_all(text.as_bytes()));
            noted.map_err(|error| StateError::io("write", &path, error))?;
            Ok(DirectoryLock(file))
        }
        Err(TryLockError::WouldBlock) => Err(StateError::Locked {
            path,
            holder: holder(&mut file),
        }),
        Err(TryLockError::Error(error)) => Err(StateError::io("lock", &path, error)),
    }
}

/// Returns the holder recorded in a lock file.
pub(crate) fn holder(lock: &mut impl Read) -> String {
    /// A host's name has at most 253 characters.
    const MAX_BYTES: u64 = 512;
    let mut text = Vec::new();
    // An unreadable file means an unknown holder.
    let _ = lock.take(MAX_BYTES).read_to_end(&mut text);
    let text = String::from_utf8_lossy(&text);
    match text.lines().next().map(str::trim) {
        Some(line) if !line.is_empty() => line.to_owned(),
        _ => "another process".to_owned(),
    }
}

/// Returns the host's name, if it can be read.
pub(super) fn host_name() -> String {
    let kernel =
        std::fs::read_to_string("/proc/sys/kernel/hostname").or_else(|_| std::fs::read_to_string("/etc/hostname"));
    let name = kernel
        .map(|name| name.trim().to_owned())
        .ok()
        .filter(|name| !name.is_empty());
    name.or_else(|| std::env::var("HOSTNAME").ok())
        .or_else(|| std::env::var("COMPUTERNAME").ok())
        .unwrap_or_default()
}

/// Returns a warning if the state is in a temporary directory, which may be wiped or held in memory.
pub(super) fn temp_dir_warning(state_dir: &Path) -> Option<String> {
    let real = |path: &Path| path.canonicalize().unwrap_or_else(|_| path.to_path_buf());
    let state_dir = real(state_dir);
    let known = ["/tmp", "/var/tmp", "/dev/shm", "/run"].map(PathBuf::from);
    let temporary = known.into_iter().chain([std::env::temp_dir()]).map(|path| real(&path));
    let found = temporary.into_iter().find(|folder| state_dir.starts_with(folder))?;
    Some(format!(
        "state.dir {} is under {}, which may be cleared at any time, so any start may have to restore all state; set \
         state.dir to a persistent directory",
        state_dir.display(),
        found.display()
    ))
}

/// Returns the names in a directory, or none if it does not exist.
pub(super) fn names(folder: &Path) -> Result<Vec<String>, StateError> {
    let entries = match std::fs::read_dir(folder) {
        Ok(entries) => entries,
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => return Ok(Vec::new()),
        Err(error) => return Err(StateError::io("read", folder, error)),
    };
    entries
        .map(|entry| {
            Ok(entry
                .map_err(|error| StateError::io("read", folder, error))?
                .file_name()
                .to_string_lossy()
                .into_owned())
        })
        .collect()
}
