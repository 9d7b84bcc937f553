//! Locates the broker's jars in `KAFKA_HOME` or in a user cache directory that Maven fills once.

use std::fs::File;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Duration;

use rustix::fs::{FlockOperation, flock};

use crate::error::{Error, Result};
use crate::supervise::find_in_path;
use crate::wait::{Deadline, poll};

/// The default broker version.
pub(super) const KAFKA_VERSION: &str = "4.4.0";

/// The variable that selects another Kafka version, for tests against older brokers.
const VERSION_VARIABLE: &str = "KAFKA_VERSION";

fn wanted_version(usual: &str) -> Result<String> {
    let given = std::env::var(VERSION_VARIABLE)
        .ok()
        .filter(|version| !version.is_empty());
    let version = given.unwrap_or_else(|| usual.to_owned());
    // The version becomes part of a path and a POM.
    if version
        .bytes()
        .all(|byte| byte.is_ascii_alphanumeric() || b".-".contains(&byte))
    {
        Ok(version)
    } else {
        Err(Error::Usage(format!(
            "{VERSION_VARIABLE}={version} is not a Kafka version"
        )))
    }
}

const POM: &str = include_str!("../../assets/broker-pom.xml");

/// How long to wait for another process's download, allowing for a slow connection.
const LOCK_LIMIT: Duration = Duration::from_secs(300);

/// The jars of one Kafka version.
#[derive(Debug, Clone)]
pub(super) struct Distribution {
    /// All jars, sorted, because the class-data archive requires an identical class path.
    pub(super) jars: Vec<PathBuf>,
    /// The version in the jar's name, such as `4.4.0`.
    pub(super) version: String,
    /// The log4j configuration of an unpacked distribution.
    pub(super) log4j_config: Option<PathBuf>,
}

impl Distribution {
    /// Uses `KAFKA_HOME` if it is set, and otherwise the cache, which it fills if necessary.
    pub(super) fn locate(version: &str) -> Result<Self> {
        match std::env::var_os("KAFKA_HOME").filter(|home| !home.is_empty()) {
            Some(home) => Self::from_home(Path::new(&home)),
            None => Self::from_dir(&cached_jars("kafka", &wanted_version(version)?, POM)?).map_err(Error::Usage),
        }
    }

    fn from_home(home: &Path) -> Result<Self> {
        let mut found = Self::from_dir(&home.join("libs")).map_err(|reason| Error::Home {
            path: home.to_owned(),
            reason,
        })?;
        found.log4j_config = Some(home.join("config/log4j2.yaml")).filter(|file| file.is_file());
        Ok(found)
    }

    fn from_dir(folder: &Path) -> Result<Self, String> {
        let entries = std::fs::read_dir(folder).map_err(|error| format!("{}: {error}", folder.display()))?;
        let mut jars: Vec<_> = entries
            .filter_map(|entry| entry.ok().map(|entry| entry.path()))
            .filter(|path| path.extension().is_some_and(|extension| extension == "jar"))
            .collect();
        jars.sort();
        let version = jars.iter().find_map(|jar| broker_version(jar));
        let version = version.ok_or_else(|| format!("{} has no kafka_2.13-*.jar", folder.display()))?;
        Ok(Self {
            jars,
            version,
            log4j_config: None,
        })
    }

    /// Returns the value for `java -cp`.
    pub(super) fn class_path(&self) -> Result<std::ffi::OsString> {
        std::env::join_paths(&self.jars).map_err(|error| Error::Usage(error.to_string()))
    }

    /// Returns whether this version needs ZooKeeper for transactions.
    pub(super) fn needs_zookeeper(&self) -> bool {
        self.version.starts_with("2.")
    }

    /// Returns whether the bundled bootstrap snapshot matches this version.
    pub(super) fn fits_snapshot(&self) -> bool {
        self.version.starts_with("4.4.")
    }
}

fn broker_version(jar: &Path) -> Option<String> {
    let version = jar.file_stem()?.to_str()?.strip_prefix("kafka_2.13-")?;
    // Skip any test, source and doc jars.
    version
        .split('-')
        .next()
        .filter(|plain| plain.len() == version.len())
        .map(str::to_owned)
}

/// Returns `${XDG_CACHE_HOME:-~/.cache}/kafka-streams-rust`.
pub(super) fn cache_root() -> Result<PathBuf> {
    let set = |name| std::env::var_os(name).filter(|value| !value.is_empty());
    let base = set("XDG_CACHE_HOME")
        .map(PathBuf::from)
        .or_else(|| set("HOME").map(|home| Path::new(&home).join(".cache")));
    let base =
        base.ok_or_else(|| Error::Usage("cannot cache the broker's jars: set XDG_CACHE_HOME or HOME".to_owned()))?;
    Ok(base.join("kafka-streams-rust"))
}

/// Returns the directory with the jars of MirrorMaker 2.
pub(super) fn mirror_jars() -> Result<PathBuf> {
    cached_jars("mirror", "4.3.1", &POM.replace("kafka_2.13", "connect-mirror"))
}

/// Returns the directory with the jars, and fetches them if necessary.
fn cached_jars(name: &str, version: &str, pom: &str) -> Result<PathBuf> {
    let root = cache_root()?.join(format!("{name}-{version}"));
    let libs = root.join("libs");
    if libs.is_dir() {
        return Ok(libs);
    }
    let _lock = Lock::take(&root.join("fetch.lock"))?;
    // Another process may have fetched them while this one waited for the lock.
    if !libs.is_dir() {
        fetch(version, pom, &root, &libs)?;
    }
    Ok(libs)
}

/// Fetches into a temporary directory and renames it, so that the result appears atomically.
fn fetch(version: &str, template: &str, root: &Path, libs: &Path) -> Result<()> {
    let maven = find_in_path("mvn").ok_or_else(|| Error::MavenMissing {
        version: version.to_owned(),
        cache: libs.to_owned(),
    })?;
    let work = tempfile::Builder::new()
        .prefix("fetch-")
        .tempdir_in(root)
        .map_err(Error::io("create a directory in", root))?;
    let pom = work.path().join("pom.xml");
    std::fs::write(&pom, template.replace(KAFKA_VERSION, version)).map_err(Error::io("write", &pom))?;
    tracing::info!(version, "fetching the broker's jars with Maven (first run only)");
    let output = Command::new(&maven)
        .args(["-q", "-B", "-f"])
        .arg(&pom)
        .args([
            "dependency:copy-dependencies",
            "-DincludeScope=runtime",
            "-DoutputDirectory=libs",
        ])
        .stdin(Stdio::null())
        .output()
        .map_err(Error::io("run", &maven))?;
    if !output.status.success() {
        let text = [output.stdout, output.stderr].map(|bytes| String::from_utf8_lossy(&bytes).into_owned());
        return Err(Error::Fetch {
            version: version.to_owned(),
            output: crate::last_lines(&text.concat(), 15),
        });
    }
    let fetched = work.path().join("libs");
    std::fs::rename(&fetched, libs).map_err(Error::io("move the fetched jars to", libs))
}

/// An inter-process lock, which the kernel releases when its holder dies.
#[derive(Debug)]
pub(super) struct Lock(#[allow(dead_code)] File); // held for its lifetime

impl Lock {
    pub(super) fn take(path: &Path) -> Result<Self> {
        if let Some(folder) = path.parent() {
            std::fs::create_dir_all(folder).map_err(Error::io("make", folder))?;
        }
        let file = File::create(path).map_err(Error::io("create", path))?;
        let locked = poll(Deadline::after(LOCK_LIMIT), || {
            match flock(&file, FlockOperation::NonBlockingLockExclusive) {
                Ok(()) => Ok(Some(())),
                Err(rustix::io::Errno::WOULDBLOCK) => Ok(None),
                Err(errno) => Err(Error::Io {
                    what: "lock",
                    path: path.to_owned(),
                    source: errno.into(),
                }),
            }
        })?;
        locked.map(|()| Self(file)).ok_or_else(|| Error::Timeout {
            waiting_for: format!("the lock {}", path.display()),
            waited: LOCK_LIMIT,
            seen: "another process still holds it".to_owned(),
        })
    }
}

#[cfg(test)]
#[allow(clippy::unwrap_used)]
mod tests {
    use super::*;

    #[test]
    fn the_pom_names_the_version_of_the_cache_folder() {
        assert!(POM.contains(&format!("<version>{KAFKA_VERSION}</version>")));
    }

    #[test]
    fn a_home_without_a_broker_jar_is_refused_by_name() {
        let home = tempfile::tempdir().unwrap();
        std::fs::create_dir(home.path().join("libs")).unwrap();
        std::fs::write(home.path().join("libs/kafka_2.13-4.4.0-test.jar"), "").unwrap();
        let error = Distribution::from_home(home.path()).unwrap_err();
        assert!(error.to_string().contains("has no kafka_2.13-*.jar"), "{error}");
        std::fs::write(home.path().join("libs/kafka_2.13-4.2.0.jar"), "").unwrap();
        let found = Distribution::from_home(home.path()).unwrap();
        assert_eq!(found.version, "4.2.0");
        assert!(!found.fits_snapshot());
    }

    #[test]
    fn a_second_holder_gets_the_lock_when_the_first_lets_go() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("lock");
        let first = Lock::take(&path).unwrap();
        let other = File::create(&path).unwrap();
        assert!(flock(&other, FlockOperation::NonBlockingLockExclusive).is_err());
        drop(first);
        assert!(flock(&other, FlockOperation::NonBlockingLockExclusive).is_ok());
    }
}
