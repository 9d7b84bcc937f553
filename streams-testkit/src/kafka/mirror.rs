//! MirrorMaker 2 between two brokers.

use std::fmt::Write as _;
use std::time::Duration;

use tempfile::TempDir;

use super::Kafka;
use super::jars::mirror_jars;
use super::java::Java;
use crate::error::{Error, Result};
use crate::wait::{Deadline, poll};
use crate::{ChildApp, RunningApp};

/// The settings of the guide, for an exact copy under the same names.
const EXACT: &str = include_str!("../../assets/mirror.properties");
/// The settings for single brokers and a quick start.
const SMALL: [&str; 11] = [
    "replication.factor=1",
    "checkpoints.topic.replication.factor=1",
    "heartbeats.topic.replication.factor=1",
    "offset-syncs.topic.replication.factor=1",
    "offset.storage.replication.factor=1",
    "status.storage.replication.factor=1",
    "config.storage.replication.factor=1",
    "offset.storage.partitions=1",
    "status.storage.partitions=1",
    "new.plugin.discovery=service_load",
    "emit.heartbeats.enabled=false",
];

/// A MirrorMaker 2 process that copies the committed records of some topics. Dropping it kills it.
#[derive(Debug)]
pub struct Mirror {
    process: RunningApp,
    topics: Vec<String>,
    _settings: TempDir,
}

impl Mirror {
    /// Starts to copy these topics. It creates those that `to` lacks. Maven fetches its jars on first use.
    ///
    /// # Errors
    /// Fails if Java or the jars are unavailable.
    pub fn start(from: &Kafka, to: &Kafka, topics: &[&str]) -> Result<Self> {
        let mut text = format!("{EXACT}{}\n", SMALL.join("\n"));
        let _ = writeln!(
            text,
            "old.bootstrap.servers={}\nnew.bootstrap.servers={}",
            from.bootstrap(),
            to.bootstrap()
        );
        let _ = writeln!(
            text,
            "old->new.topics={}\nlisteners=http://127.0.0.1:0",
            topics.join(",")
        );
        let folder = tempfile::tempdir().map_err(Error::io("create a directory in", std::env::temp_dir()))?;
        let file = folder.path().join("mirror.properties");
        std::fs::write(&file, text).map_err(Error::io("write", &file))?;
        let java = ChildApp::new(Java::find()?.path).args(["-Xmx512m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"]);
        let java = java
            .args(["-Dorg.slf4j.simpleLogger.defaultLogLevel=warn", "-cp"])
            .arg(mirror_jars()?.join("*"));
        Ok(Mirror {
            process: java
                .arg("org.apache.kafka.connect.mirror.MirrorMaker")
                .arg(file)
                .start()?,
            topics: topics.iter().map(ToString::to_string).collect(),
            _settings: folder,
        })
    }

    /// Waits until `to` has as many committed records as `from` has now.
    ///
    /// # Errors
    /// Fails if that takes longer than `timeout`, or the process ends.
    pub fn catch_up(&mut self, from: &Kafka, to: &Kafka, timeout: Duration) -> Result<()> {
        let deadline = Deadline::after(timeout);
        for topic in &self.topics {
            let expected = from.collect(topic)?.len();
            let is_copied = poll(deadline, || {
                if self.process.exit()?.is_some() {
                    return Ok(Some(false));
                }
                crate::wait::pause(Duration::from_millis(200));
                let exists = to.topics().list()?.contains(topic);
                Ok((exists && to.collect(topic).is_ok_and(|copy| copy.len() >= expected)).then_some(true))
            })?;
            if is_copied != Some(true) {
                return Err(self
                    .process
                    .failed(format!("it has not copied the {expected} records of {topic}")));
            }
        }
        Ok(())
    }
}
