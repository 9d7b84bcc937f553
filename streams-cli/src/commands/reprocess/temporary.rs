//! The temporary application of a comparison: its names and settings, and their removal.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::time::Duration;

use streams_core::config::ClientIds;
use streams_core::kafka::admin::{AdminClient, TopicConfig, TopicSpec};
use streams_core::kafka::errors::ClientErrorKind;
use streams_core::kafka::reset::Reset;
use streams_core::kafka::target::with_tokens;
use streams_core::topology::{outputs_of, replay_options};
use streams_dsl::lock::TopologyLock;
use streams_dsl::{BoxError, KafkaStreams, Reprocess, RunUntil, StreamsConfig, Topology};

use crate::commands::temporary::{Interrupt, config_like};

const REQUEST_MS: u64 = 30_000;
const CLOSE_TIMEOUT: Duration = Duration::from_secs(60);

/// Dropping it removes everything that it has created, also after a panic of the application's serdes.
pub(super) struct Temporary {
    /// It ends with a random part, so that no other topic or group starts with it.
    pub(super) id: String,
    /// The temporary topic for each of the live application's outputs, and for its dead-letter topic.
    pub(super) outputs: BTreeMap<String, String>,
    /// The settings of those live topics that exist.
    settings: BTreeMap<String, BTreeMap<String, TopicConfig>>,
    pub(super) directory: PathBuf,
    /// The live application's settings, without those that identify an instance.
    config: StreamsConfig,
    topology: Topology,
    admin: AdminClient,
    streams: Option<KafkaStreams>,
    is_removed: bool,
    interrupt: Interrupt,
}

impl Temporary {
    pub(super) fn new(prefix: &str, live: &StreamsConfig, topology: &Topology) -> Result<Self, BoxError> {
        let random = uuid::Uuid::new_v4().simple().to_string();
        let id = format!("{prefix}-compare-{random:.12}");
        let mut outputs = BTreeMap::new();
        let written = outputs_of(topology).into_iter().map(|topic| topic.to_string());
        for (number, topic) in written
            .chain(live.errors_dead_letter_queue_topic_name.clone())
            .enumerate()
        {
            outputs.insert(topic, format!("{id}-output-{number}"));
        }
        let directory = std::env::temp_dir().join(&id);
        let config = config_like(live, &directory)?.num_standby_replicas(0);
        let admin = AdminClient::new(with_tokens(
            live,
            live.admin_properties(&ClientIds::new(live, "compare")),
        ))?;
        let mut settings = BTreeMap::new();
        for (topic, described) in
            admin.describe_configs_of(&Vec::from_iter(outputs.keys().map(|it| &**it)), REQUEST_MS)?
        {
            match described {
                Err(error) if error.kind == ClientErrorKind::UnknownTopic => {}
                described => settings.extend([(topic, described?)]),
            }
        }

        let interrupt = Interrupt::catch()?;
        let mut builder = std::fs::DirBuilder::new();
        #[cfg(unix)]
        std::os::unix::fs::DirBuilderExt::mode(&mut builder, 0o700);
        let created = builder.create(&directory);
        created.map_err(|error| format!("cannot create {}: {error}; set TMPDIR", directory.display()))?;
        let mut topology = topology.clone();
        replay_options(&mut topology).lists_late_records = true;
        Ok(Temporary {
            id,
            outputs,
            settings,
            directory,
            config,
            topology,
            admin,
            streams: None,
            is_removed: false,
            interrupt,
        })
    }

    /// Fails once the process has received Ctrl-C or SIGTERM.
    pub(super) fn check_signals(&self) -> Result<(), BoxError> {
        match self.interrupt.is_set() {
            true => Err("the comparison was interrupted".into()),
            false => Ok(()),
        }
    }

    pub(super) fn reprocess(&self, until: RunUntil) -> Reprocess {
        let mut run = Reprocess::new(&self.topology, &self.config, &self.id, until);
        for (live, own) in &self.outputs {
            run = run.output(live, own);
        }
        run
    }

    /// Returns a setting of a live output, or `None` if that topic does not exist.
    pub(super) fn setting(&self, topic: &str, name: &str) -> Option<&str> {
        self.settings.get(topic)?.get(name)?.value.as_deref()
    }

    /// Creates outputs that keep every record with its timestamp, whatever the live ones do.
    pub(super) fn create_outputs(&self) -> Result<(), BoxError> {
        let partitions = BTreeMap::from_iter(self.admin.list_topics(REQUEST_MS)?);
        let unlimited = i64::MAX.to_string();
        let mut specs = Vec::new();
        for (live, own) in &self.outputs {
            let fixed = [
                ("cleanup.policy", "delete"),
                ("retention.ms", "-1"),
                ("retention.bytes", "-1"),
                ("message.timestamp.type", "CreateTime"),
            ];
            let mut configs = Vec::from_iter(fixed.map(|(name, value)| (name.to_owned(), value.to_owned())));
            for (name, setting) in self.settings.get(live).cloned().unwrap_or_default() {
                let Some(value) = setting.value else { continue };
                match &*name {
                    "max.message.bytes" if !setting.is_default => configs.push((name, value)),
                    // The results are older than they were when the application wrote them.
                    "message.timestamp.before.max.ms" | "message.timestamp.difference.max.ms" if value != unlimited => {
                        configs.push((name, unlimited.clone()));
                    }
                    _ => {}
                }
            }
            specs.push(TopicSpec {
                name: own.clone(),
                partitions: partitions.get(live).copied().unwrap_or(1),
                replication_factor: -1,
                configs,
            });
        }
        for (_, created) in self.admin.create_topics(&specs, REQUEST_MS)? {
            created?;
        }
        Ok(())
    }

    pub(super) fn start(&mut self, run: &Reprocess) -> Result<(), BoxError> {
        self.streams = Some(run.start()?);
        Ok(())
    }

    pub(super) fn streams(&self) -> Result<&KafkaStreams, BoxError> {
        Ok(self.streams.as_ref().ok_or("the run has not started")?)
    }

    /// Returns the settings with which to inspect the temporary application.
    pub(super) fn own_config(&self) -> StreamsConfig {
        self.config.clone().application_id(&self.id)
    }

    /// Stops the run, and deletes its topics, groups and directory.
    pub(super) fn remove(&mut self) -> Result<(), String> {
        if std::mem::replace(&mut self.is_removed, true) {
            return Ok(());
        }
        let has_stopped = self.streams.take().is_none_or(|streams| streams.close(CLOSE_TIMEOUT));
        let deleted = if has_stopped {
            self.delete_from_kafka()
        } else {
            Err("the run has not stopped".into())
        };
        let removed = std::fs::remove_dir_all(&self.directory);
        let (id, directory) = (&self.id, self.directory.display());
        deleted
            .map_err(|error| format!("Delete the topics and groups whose names start with {id} yourself: {error}"))?;
        removed.map_err(|error| format!("Delete {directory} yourself: {error}"))
    }

    fn delete_from_kafka(&self) -> Result<(), BoxError> {
        let mut reset = Reset::new(self.own_config()).lock(TopologyLock::of(&self.topology)?);
        let prefix = format!("{}-", self.id);
        for (topic, _) in self.admin.list_topics(REQUEST_MS)? {
            if topic.starts_with(&prefix) {
                reset = reset.own(topic);
            }
        }
        Ok(reset.delete()?)
    }
}

impl Drop for Temporary {
    fn drop(&mut self) {
        let _ = self.remove();
    }
}
