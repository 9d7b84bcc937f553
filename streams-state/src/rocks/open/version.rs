//! Checks the version of a prebuilt RocksDB. `librocksdb-sys` links any library in `ROCKSDB_LIB_DIR` unchecked.

use std::sync::{Arc, OnceLock};

use rocksdb::{DB, Env, InfoLogger, LogLevel, Options};

/// The release that the stores are tested with. Its patch versions have the same API and file formats.
const RELEASE: &str = "11.8";

/// Fails if the binary was built with `ROCKSDB_LIB_DIR` and runs with another release of RocksDB.
pub(super) fn check() -> Result<(), String> {
    static CHECKED: OnceLock<Result<(), String>> = OnceLock::new();
    match option_env!("ROCKSDB_LIB_DIR") {
        Some(directory) => CHECKED.get_or_init(|| compare(linked().as_deref(), directory)).clone(),
        None => Ok(()),
    }
}

fn compare(linked: Option<&str>, directory: &str) -> Result<(), String> {
    match linked.and_then(|version| version.rsplit_once('.')) {
        Some((RELEASE, _patch)) => Ok(()),
        _ => Err(format!(
            "the linked RocksDB has version {}, but {RELEASE} is required; install that version in ROCKSDB_LIB_DIR \
             ({directory}), or unset the variable, and rebuild",
            linked.unwrap_or("unknown")
        )),
    }
}

/// Returns the version of the linked library. The C API has no call for it, but every open logs it first.
fn linked() -> Option<String> {
    let version = Arc::new(OnceLock::new());
    let logged = Arc::clone(&version);
    let mut options = Options::default();
    options.set_env(&Env::mem_env().ok()?);
    options.set_info_logger(InfoLogger::new_callback_logger(LogLevel::Info, move |_, line| {
        if let Some(version) = line.strip_prefix("RocksDB version: ") {
            logged.get_or_init(|| version.trim().to_owned());
        }
    }));
    // The open fails, because the in-memory file system is empty. `DB::open` also creates its path on disk, where the root
    // already exists.
    drop(DB::open(&options, "/"));
    version.get().cloned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_linked_library_is_the_required_release() {
        assert_eq!(compare(linked().as_deref(), "lib"), Ok(()));
    }

    #[test]
    fn another_release_is_rejected() {
        assert_eq!(compare(Some("11.8.7"), "lib"), Ok(()));
        for version in ["11.80.1", "11.9.0", "10.8.1", "11.8"] {
            assert!(compare(Some(version), "lib").is_err_and(|message| message.contains(version)));
        }
        assert!(compare(None, "lib").is_err());
    }
}
