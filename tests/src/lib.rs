//! Shared test support: one broker per binary, unique names, and access to project files.
//!
//! Each test binary is a list of modules (`tests/broker.rs`, `tests/crash.rs`, `tests/offline.rs`). There are few
//! binaries because linking librdkafka and RocksDB is slow. A test that stops or kills its broker starts a dedicated
//! one ([`streams_testkit::KafkaOptions::own_broker`]).
#![allow(clippy::panic)] // a harness fails its test

pub mod acls;
pub mod apache;
pub mod backlog;
pub mod browser;
pub mod cases;
pub mod certificates;
pub mod classic_groups;
pub mod commands;
mod debian;
pub mod differential;
pub mod local;
pub mod log_time;
pub mod ops;
pub mod peers;
pub mod postgres;
pub mod programs;
pub mod prometheus;
pub mod quotas;
pub mod registry;
pub mod runbooks;
pub mod s3;
pub mod scram_users;

use std::hash::{BuildHasher as _, Hasher as _};
use std::path::{Path, PathBuf};
use std::sync::OnceLock;
use std::sync::atomic::{AtomicU32, Ordering};

use streams_testkit::{Kafka, KafkaOptions};

/// Returns the broker that this binary's tests share, starting it on first use. It is stopped and deleted when the
/// binary exits.
///
/// # Panics
/// Fails the test if no broker can be started; the message says what to install.
pub fn broker() -> &'static Kafka {
    static BROKER: OnceLock<Result<Kafka, String>> = OnceLock::new();
    // No test kills this broker, so its controller need not fence it when a busy host stalls it.
    let options = || KafkaOptions::default().for_busy_host();
    let started = BROKER.get_or_init(|| Kafka::start(options()).map_err(|error| error.to_string()));
    match started {
        Ok(kafka) => kafka,
        Err(error) => panic!("{error}"),
    }
}

/// `name` with a suffix that no other test and no other run uses, for topics, application ids and transactional ids on a
/// shared broker, which may be one that outlives this run.
pub fn unique(name: &str) -> String {
    static COUNTER: AtomicU32 = AtomicU32::new(0);
    static RUN: OnceLock<u32> = OnceLock::new();
    // The hasher's keys are random per process.
    let run = RUN.get_or_init(|| {
        let random = std::collections::hash_map::RandomState::new().build_hasher().finish();
        (random >> 32) as u32
    });
    let count = COUNTER.fetch_add(1, Ordering::Relaxed);
    // The part of fixed width comes last, so that no name is the start of another, and a test can append to its own.
    format!("{name}-{count}-{run:08x}")
}

/// Creates a uniquely named topic on the shared broker and returns its name.
///
/// # Panics
/// Fails the test if the broker rejects the request.
pub fn topic(name: &str, partitions: i32) -> String {
    topic_with(name, partitions, &[])
}

/// [`topic`] with topic configs.
///
/// # Panics
/// As there.
pub fn topic_with(name: &str, partitions: i32, configs: &[(&str, &str)]) -> String {
    let name = unique(name);
    if let Err(error) = broker().create_topic(&name, partitions, configs) {
        panic!("{error}");
    }
    name
}

/// Returns the cache directory for test downloads: `${XDG_CACHE_HOME:-~/.cache}/kafka-streams-rust`.
///
/// # Panics
/// When neither variable is set.
pub fn cache_folder() -> PathBuf {
    let set = |name| {
        std::env::var_os(name)
            .filter(|value| !value.is_empty())
            .map(PathBuf::from)
    };
    let base = set("XDG_CACHE_HOME").or_else(|| Some(set("HOME")?.join(".cache")));
    base.unwrap_or_else(|| panic!("neither XDG_CACHE_HOME nor HOME is set"))
        .join("kafka-streams-rust")
}

/// A file of this project, by its path from the root, for example `tests/cases/given.json`.
///
/// The checkout is found at run time, from `CARGO_MANIFEST_DIR` or else the working directory. A path recorded at
/// compile time could belong to another checkout that shares the target directory.
///
/// # Panics
/// If neither is inside a checkout that has the file.
pub fn project_file(path: &str) -> PathBuf {
    let told = std::env::var_os("CARGO_MANIFEST_DIR").map(PathBuf::from);
    let starts = [told, std::env::current_dir().ok()];
    let found = starts.iter().flatten().find_map(|start| file_above(start, path));
    found.unwrap_or_else(|| panic!("there is no {path} above {starts:?}: run this inside a checkout"))
}

fn file_above(start: &Path, path: &str) -> Option<PathBuf> {
    start
        .ancestors()
        .map(|folder| folder.join(path))
        .find(|file| file.exists())
}

/// The Rust blocks of the guide's page on `App`, as doctests.
#[cfg(doctest)]
#[doc = include_str!("../../docs/guide/src/app.md")]
pub struct AppGuide;

/// The guide's chapter on embedding.
#[cfg(doctest)]
#[doc = include_str!("../../docs/guide/src/embedding.md")]
pub struct EmbeddingGuide;

/// The Rust blocks of the guide's page on testing, as doctests.
#[cfg(doctest)]
#[doc = include_str!("../../docs/guide/src/testing.md")]
pub struct TestingGuide;

#[cfg(test)]
mod tests {
    use super::{Path, file_above, project_file, unique};

    #[test]
    fn unique_names_keep_their_stem_and_differ() {
        let (one, two) = (unique("orders"), unique("orders"));
        assert!(one.starts_with("orders-") && two.starts_with("orders-"));
        assert_ne!(one, two);
    }

    #[test]
    fn no_unique_name_starts_another() {
        let names = Vec::from_iter((0..1_000).map(|_| unique("orders")));
        let shortest = &names[1];
        assert_eq!(names.iter().filter(|name| name.starts_with(shortest)).count(), 1);
    }

    #[test]
    fn project_files_are_those_of_the_running_checkout() {
        let told = std::env::var("CARGO_MANIFEST_DIR").unwrap();
        let file = project_file("tests/cases/given.json");
        assert_eq!(file, Path::new(&told).join("cases/given.json"));
        assert_eq!(file_above(Path::new(&told), "tests/no-such-file"), None);
    }
}
