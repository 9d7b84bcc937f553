//! The broker's class-data archive (AppCDS). It is created once per Java and Kafka build and halves the startup time.

use std::path::{Path, PathBuf};
use std::time::Duration;

use super::config::Profile;
use super::jars::{Distribution, Lock, cache_root};
use super::java::Java;
use super::process::Broker;
use crate::error::{Error, Result};
use crate::{KafkaOptions, NewRecord, Transaction};

/// The JVM takes 5 to 15 s to write the archive on exit.
const DUMP_LIMIT: Duration = Duration::from_secs(120);

/// Returns the archive for this Java and these jars, and creates it if necessary. Without one, the broker starts more
/// slowly.
pub(super) fn find_or_make(java: &Java, jars: &Distribution) -> Option<PathBuf> {
    if jars.needs_zookeeper() {
        return None;
    }
    match try_find_or_make(java, jars) {
        Ok(archive) => Some(archive),
        Err(error) => {
            tracing::warn!(%error, "no class-data archive is available; brokers will start more slowly");
            None
        }
    }
}

fn try_find_or_make(java: &Java, jars: &Distribution) -> Result<PathBuf> {
    let folder = cache_root()?.join("class-data");
    let archive = folder.join(format!("{:016x}.jsa", fingerprint(java, jars)));
    if archive.is_file() {
        return Ok(archive);
    }
    let _lock = Lock::take(&archive.with_extension("lock"))?;
    if !archive.is_file() {
        make(java, jars, &archive)?;
    }
    Ok(archive)
}

/// Runs a broker briefly. On exit, the JVM archives the classes that it loaded.
fn make(java: &Java, jars: &Distribution, archive: &Path) -> Result<()> {
    tracing::info!("creating the test broker's class-data archive (first run only, about 10 s)");
    let work = tempfile::tempdir().map_err(Error::io("create a directory in", std::env::temp_dir()))?;
    let unfinished = archive.with_extension(format!("{}.tmp", std::process::id()));
    let flag = format!("-XX:ArchiveClassesAtExit={}", unfinished.display());
    let options = KafkaOptions::own_broker().data_dir(work.path()).profile(Profile::Small);
    let mut broker = Broker::start_with(options, java.clone(), jars.clone(), vec![flag])?;
    exercise(broker.bootstrap())?;
    broker.stop(DUMP_LIMIT)?;
    std::fs::rename(&unfinished, archive).map_err(Error::io("move the class data to", archive))
}

/// Performs common test operations, so that their classes are archived too.
fn exercise(bootstrap: &str) -> Result<()> {
    let topics = crate::Topics::new(bootstrap);
    topics.create("exercise", 1, &[])?;
    let transaction = Transaction::begin(bootstrap, "exercise")?;
    transaction.send("exercise", [NewRecord::new("key", "value")])?;
    transaction.commit()?;
    crate::Collector::new(bootstrap).collect("exercise").map(|_| ())
}

/// Identifies a JVM build and a list of jars. The JVM ignores an archive if either has changed.
fn fingerprint(java: &Java, jars: &Distribution) -> u64 {
    let mut text = java.build.clone();
    for jar in &jars.jars {
        let meta = std::fs::metadata(jar).ok();
        let changed = meta.as_ref().and_then(|meta| meta.modified().ok());
        text.push_str(&format!(
            "\n{} {:?} {changed:?}",
            jar.display(),
            meta.map(|meta| meta.len())
        ));
    }
    fnv1a(text.as_bytes())
}

/// Computes FNV-1a, which is stable across builds, unlike the standard library's hasher.
fn fnv1a(bytes: &[u8]) -> u64 {
    bytes.iter().fold(0xcbf2_9ce4_8422_2325, |hash, byte| {
        (hash ^ u64::from(*byte)).wrapping_mul(0x0000_0100_0000_01b3)
    })
}

#[cfg(test)]
mod tests {
    use super::fnv1a;

    #[test]
    fn the_hash_is_fnv1a() {
        assert_eq!(fnv1a(b""), 0xcbf2_9ce4_8422_2325);
        assert_eq!(fnv1a(b"a"), 0xaf63_dc4c_8601_ec8c);
    }
}
