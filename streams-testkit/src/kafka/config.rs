//! The broker's settings and its freshly formatted log directory.

use std::fmt::Write as _;
use std::path::{Path, PathBuf};

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;

use super::listener::Listener;
use crate::error::{Error, Result};

/// Written by Kafka's own format tool; see `assets/README.md`.
const SNAPSHOT: &[u8] = include_bytes!("../../assets/bootstrap-4.4.checkpoint");

/// The path of a KRaft node's first snapshot: offset 0, epoch 0.
const SNAPSHOT_PATH: &str = "__cluster_metadata-0/00000000000000000000-0000000000.checkpoint";

/// The settings that differ from Kafka's defaults.
const SETTINGS: &[(&str, &str)] = &[
    // Few partitions of internal topics, because each costs files and start-up time.
    ("offsets.topic.num.partitions", "4"),
    ("transaction.state.log.num.partitions", "4"),
    ("share.coordinator.state.topic.num.partitions", "1"),
    // Test data has old event times: with the default of 7 days the broker deletes it at its next check.
    ("log.retention.ms", "-1"),
    // Window changelogs have their own retention. By default, the first check runs 5 minutes after startup.
    ("log.retention.check.interval.ms", "86400000"),
    // A group of one member need not wait for others.
    ("group.initial.rebalance.delay.ms", "0"),
    ("group.streams.initial.rebalance.delay.ms", "0"),
    // Allows short sessions and heartbeats in a streams group (the default minimums are 45 s and 5 s).
    ("group.streams.min.session.timeout.ms", "6000"),
    ("group.streams.min.heartbeat.interval.ms", "1000"),
    // Abort a killed producer's transaction soon after its timeout (default: check every 10 s).
    ("transaction.abort.timed.out.transaction.cleanup.interval.ms", "1000"),
    // After a SIGKILL, the controller rejects the restarted broker until its old session expires (default: 9 s). A
    // shorter timeout would fence live brokers on a busy host.
    ("broker.session.timeout.ms", "3000"),
    ("broker.heartbeat.interval.ms", "500"),
    // A misspelt topic is an error, not an empty topic.
    ("auto.create.topics.enable", "false"),
];

/// The settings for a single node: every topic has one replica.
const SINGLE_NODE: &[(&str, &str)] = &[
    ("offsets.topic.replication.factor", "1"),
    ("transaction.state.log.replication.factor", "1"),
    ("transaction.state.log.min.isr", "1"),
    ("share.coordinator.state.topic.replication.factor", "1"),
    ("share.coordinator.state.topic.min.isr", "1"),
];

/// The settings for three or more nodes: one may fail without losing data or blocking writes.
const REPLICATED: &[(&str, &str)] = &[
    ("default.replication.factor", "3"),
    ("min.insync.replicas", "2"),
    ("offsets.topic.replication.factor", "3"),
    ("transaction.state.log.replication.factor", "3"),
    ("transaction.state.log.min.isr", "2"),
    ("share.coordinator.state.topic.replication.factor", "3"),
    ("share.coordinator.state.topic.min.isr", "2"),
    // A killed replica leaves the in-sync set quickly (default: 30 s) and rejoins quickly.
    ("replica.lag.time.max.ms", "5000"),
];

/// The log cleaner's buffer defaults to 128 MB, half of the small heap. This size handles 300,000 keys per pass.
const SMALL_HEAP_SETTINGS: &[(&str, &str)] = &[("log.cleaner.dedupe.buffer.size", "8388608")];

/// The resource profile of a broker.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
#[non_exhaustive]
pub enum Profile {
    /// For tests: a 256 MB heap, the serial collector, quick compilation and a class-data archive. Starts in 2 to 3 s.
    #[default]
    Small,
    /// For benchmarks: a 1 GB heap and the JVM's default collector and compilers. Starts more slowly but serves faster.
    Bench,
}

impl Profile {
    /// Returns the JVM flags.
    pub(super) fn jvm_flags(self) -> &'static [&'static str] {
        match self {
            Self::Small => &[
                "-Xms64m",
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:-UsePerfData",
            ],
            Self::Bench => &["-Xms256m", "-Xmx1g"],
        }
    }

    /// Returns whether to use the class-data archive. Only the small profile does, because archived code is never fully
    /// compiled.
    pub(super) fn uses_archive(self) -> bool {
        self == Self::Small
    }

    fn settings(self) -> &'static [(&'static str, &'static str)] {
        match self {
            Self::Small => SMALL_HEAP_SETTINGS,
            Self::Bench => &[],
        }
    }
}

/// The ports of a combined broker and controller. Additional listeners use the ports after the controller's.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Ports {
    pub(super) client: u16,
    pub(super) controller: u16,
}

impl Ports {
    /// Returns the port of the additional listener at `index`.
    pub(super) fn further(self, index: usize) -> u16 {
        let step = u16::try_from(index).unwrap_or(u16::MAX);
        self.controller.saturating_add(1).saturating_add(step)
    }

    /// Returns the value of `listeners`, without the controller's.
    pub(super) fn listeners(self, further: &[Listener]) -> String {
        let mut listeners = format!("PLAINTEXT://127.0.0.1:{}", self.client);
        for (index, listener) in further.iter().enumerate() {
            let _ = write!(listeners, ",{}://127.0.0.1:{}", listener.name, self.further(index));
        }
        listeners
    }
}

/// A node of a cluster.
#[derive(Debug, Clone)]
pub(super) struct Node {
    /// The node id, from 1.
    pub(super) id: i32,
    pub(super) ports: Ports,
    /// The id and controller port of every node, including this one.
    pub(super) voters: Vec<(i32, u16)>,
}

impl Node {
    /// Creates the only node of a cluster.
    pub(super) fn alone(ports: Ports) -> Self {
        Self {
            id: 1,
            ports,
            voters: vec![(1, ports.controller)],
        }
    }
}

/// The directory layout of one broker.
#[derive(Debug, Clone)]
pub(super) struct Layout {
    pub(super) root: PathBuf,
}

impl Layout {
    pub(super) fn logs(&self) -> PathBuf {
        self.root.join("data")
    }

    pub(super) fn properties(&self) -> PathBuf {
        self.root.join("server.properties")
    }

    pub(super) fn log_file(&self) -> PathBuf {
        self.root.join("broker.log")
    }

    pub(super) fn snapshot(&self) -> PathBuf {
        self.logs().join(SNAPSHOT_PATH)
    }

    fn meta(&self) -> PathBuf {
        self.logs().join("meta.properties")
    }

    /// Returns the cluster id, if the directory is formatted.
    pub(super) fn cluster_id(&self) -> Result<Option<String>> {
        let meta = self.meta();
        if !meta.exists() {
            return Ok(None);
        }
        let text = std::fs::read_to_string(&meta).map_err(Error::io("read", &meta))?;
        let id = text.lines().find_map(|line| line.strip_prefix("cluster.id="));
        id.map(|id| Some(id.to_owned())).ok_or_else(|| {
            Error::Usage(format!(
                "{} has no cluster.id, so it is not a test broker's directory",
                meta.display()
            ))
        })
    }

    /// Writes the same files as the format tool, without starting a JVM; see `assets/README.md`.
    pub(super) fn format(&self, node_id: i32, cluster_id: &str) -> Result<()> {
        let snapshot = self.snapshot();
        if let Some(folder) = snapshot.parent() {
            std::fs::create_dir_all(folder).map_err(Error::io("make", folder))?;
        }
        std::fs::write(&snapshot, SNAPSHOT).map_err(Error::io("write", &snapshot))?;
        let meta = self.meta();
        let directory_id = random_id();
        let text = format!("node.id={node_id}\ndirectory.id={directory_id}\nversion=1\ncluster.id={cluster_id}\n");
        std::fs::write(&meta, text).map_err(Error::io("write", &meta))
    }

    /// Writes `server.properties`. Later entries win, so `extra` overrides the defaults.
    pub(super) fn write_properties(
        &self,
        node: &Node,
        listeners: &[Listener],
        profile: Profile,
        extra: &[(String, String)],
    ) -> Result<()> {
        let path = self.properties();
        let text = properties(&self.logs(), node, listeners, profile, extra)?;
        std::fs::write(&path, text).map_err(Error::io("write", &path))
    }
}

fn properties(
    logs: &Path,
    node: &Node,
    further: &[Listener],
    profile: Profile,
    extra: &[(String, String)],
) -> Result<String> {
    let Ports { client, controller } = node.ports;
    let voters = node.voters.iter().map(|(id, port)| format!("{id}@127.0.0.1:{port}"));
    let voters = voters.collect::<Vec<_>>().join(",");
    let listeners = node.ports.listeners(further);
    let mut advertised = format!("PLAINTEXT://127.0.0.1:{client}");
    let mut protocols = "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT".to_owned();
    for (index, listener) in further.iter().enumerate() {
        let port = node.ports.further(index);
        let told = listener.advertised.unwrap_or(port);
        let _ = write!(advertised, ",{}://127.0.0.1:{told}", listener.name);
        let _ = write!(protocols, ",{}:{}", listener.name, listener.protocol);
    }
    let logs = logs.to_str().filter(|path| !path.contains(',')).ok_or_else(|| {
        Error::Usage(format!(
            "invalid broker directory {}: the path must be UTF-8 and contain no commas",
            logs.display()
        ))
    })?;
    let own = [
        ("process.roles", "broker,controller".to_owned()),
        ("node.id", node.id.to_string()),
        ("controller.quorum.voters", voters),
        ("listeners", format!("{listeners},CONTROLLER://127.0.0.1:{controller}")),
        ("advertised.listeners", advertised),
        ("controller.listener.names", "CONTROLLER".to_owned()),
        ("inter.broker.listener.name", "PLAINTEXT".to_owned()),
        ("listener.security.protocol.map", protocols),
        ("log.dirs", logs.to_owned()),
    ];
    let of_listeners = further.iter().flat_map(|listener| &listener.settings);
    let mut text = String::new();
    let fixed = SETTINGS
        .iter()
        .chain(if node.voters.len() < 3 { SINGLE_NODE } else { REPLICATED })
        .chain(profile.settings())
        .map(|&(key, value)| (key, value));
    let all = own
        .iter()
        .map(|(key, value)| (*key, value.as_str()))
        .chain(fixed)
        .chain(of_listeners.map(|(key, value)| (key.as_str(), value.as_str())))
        .chain(extra.iter().map(|(key, value)| (key.as_str(), value.as_str())));
    for (key, value) in all {
        // Writing to a String cannot fail.
        let _ = writeln!(text, "{key}={}", escape(value));
    }
    Ok(text)
}

/// `java.util.Properties` reads ISO 8859-1 with backslash escapes.
fn escape(value: &str) -> String {
    let mut escaped = String::with_capacity(value.len());
    for unit in value.encode_utf16() {
        match u8::try_from(unit) {
            Ok(b'\\') => escaped.push_str("\\\\"),
            Ok(b'\n') => escaped.push_str("\\n"),
            Ok(byte) if byte.is_ascii() => escaped.push(char::from(byte)),
            _ => {
                let _ = write!(escaped, "\\u{unit:04X}");
            }
        }
    }
    escaped
}

/// Returns a random Kafka id: 16 bytes in URL-safe base64, without a leading dash (`org.apache.kafka.common.Uuid`).
pub(super) fn random_id() -> String {
    loop {
        let id = URL_SAFE_NO_PAD.encode(uuid::Uuid::new_v4().as_bytes());
        if !id.starts_with('-') {
            return id;
        }
    }
}

#[cfg(test)]
#[allow(clippy::unwrap_used)]
mod tests {
    use super::*;

    const PORTS: Ports = Ports {
        client: 19092,
        controller: 19093,
    };

    #[test]
    fn given_settings_come_last_and_so_win() {
        let extra = [("log.retention.ms".to_owned(), "1000".to_owned())];
        let text = properties(Path::new("/d"), &Node::alone(PORTS), &[], Profile::Small, &extra).unwrap();
        let of_retention: Vec<_> = text
            .lines()
            .filter(|line| line.starts_with("log.retention.ms="))
            .collect();
        assert_eq!(of_retention, ["log.retention.ms=-1", "log.retention.ms=1000"]);
        assert!(text.contains("listeners=PLAINTEXT://127.0.0.1:19092,CONTROLLER://127.0.0.1:19093\n"));
    }

    #[test]
    fn clients_are_told_the_port_of_the_proxy() {
        let mut listener = Listener::new("NET", "PLAINTEXT").proxied();
        listener.advertised = Some(40_000);
        let text = properties(Path::new("/d"), &Node::alone(PORTS), &[listener], Profile::Small, &[]).unwrap();
        assert!(
            text.contains(
                "\nlisteners=PLAINTEXT://127.0.0.1:19092,NET://127.0.0.1:19094,CONTROLLER://127.0.0.1:19093\n"
            )
        );
        assert!(text.contains("\nadvertised.listeners=PLAINTEXT://127.0.0.1:19092,NET://127.0.0.1:40000\n"));
    }

    #[test]
    fn values_are_escaped_as_java_properties() {
        assert_eq!(escape(r"C:\x"), r"C:\\x");
        assert_eq!(escape("/tmp/ü"), r"/tmp/\u00FC");
        assert_eq!(escape("🦀"), r"\uD83E\uDD80");
    }

    #[test]
    fn a_comma_would_make_two_folders_and_is_refused() {
        let error = properties(Path::new("/a,b"), &Node::alone(PORTS), &[], Profile::Small, &[]).unwrap_err();
        assert!(error.to_string().contains("no commas"), "{error}");
    }

    #[test]
    fn a_formatted_folder_tells_its_cluster_id() {
        let folder = tempfile::tempdir().unwrap();
        let layout = Layout {
            root: folder.path().to_owned(),
        };
        assert_eq!(layout.cluster_id().unwrap(), None);
        let id = random_id();
        assert_eq!(id.len(), 22);
        layout.format(1, &id).unwrap();
        assert_eq!(layout.cluster_id().unwrap(), Some(id));
        assert_eq!(std::fs::read(layout.snapshot()).unwrap(), SNAPSHOT);
    }
}
