//! One broker process: start, readiness, stop, kill, restart.

use std::io::{Read as _, Seek as _, SeekFrom};
use std::net::{Ipv4Addr, SocketAddr, TcpStream};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Duration;

use rdkafka::ClientConfig;
use rdkafka::consumer::{BaseConsumer, Consumer as _};
use rustix::process::Signal;
use tempfile::TempDir;

use super::config::{Layout, Node, random_id};
use super::jars::Distribution;
use super::java::Java;
use super::{KafkaOptions, archive, ports, zookeeper};
use crate::error::{Error, Result};
use crate::proxy::Proxy;
use crate::supervise::{Exit, Program, Supervised};
use crate::wait::{Deadline, POLL_INTERVAL, pause};

/// The number of attempts with new ports if another process takes them first.
const PORT_TRIES: u32 = 5;
/// The timeout of one metadata request.
const REQUEST_SLICE: Duration = Duration::from_secs(2);
const TAIL_LINES: usize = 20;

/// A broker that this process started.
#[derive(Debug)]
pub(crate) struct Broker {
    options: KafkaOptions,
    java: Java,
    jars: Distribution,
    extra_flags: Vec<String>,
    layout: Layout,
    cluster_id: String,
    node: Node,
    bootstrap: String,
    process: Option<Supervised>,
    zookeeper: Option<Supervised>,
    /// The proxies by listener name.
    proxies: Vec<(String, Proxy)>,
    start_time: Duration,
    /// Deletes the directory on drop, unless the caller chose it.
    temporary: Option<TempDir>,
}

/// Creates a node on the requested port, or else on free ports.
fn free_node(options: &KafkaOptions) -> Result<Node> {
    let mut ports = ports::free(options.listeners.len())?;
    if let Some(port) = options.port {
        if !ports::is_free(port) {
            return Err(Error::Usage(format!(
                "port {port} is in use, possibly by another broker; stop that process or choose another port"
            )));
        }
        ports.client = port;
    }
    Ok(Node::alone(ports))
}

/// The reason why a launch failed.
enum Failed {
    /// Another process has the port.
    PortTaken(Error),
    Other(Error),
}

impl Broker {
    pub(super) fn start(options: KafkaOptions) -> Result<Self> {
        let java = Java::find()?;
        let jars = Distribution::locate(&options.version)?;
        let archive = options
            .profile
            .uses_archive()
            .then(|| archive::find_or_make(&java, &jars))
            .flatten();
        let flags = archive.map(|path| format!("-XX:SharedArchiveFile={}", path.display()));
        Self::start_with(options, java, jars, flags.into_iter().collect())
    }

    pub(super) fn start_with(
        options: KafkaOptions,
        java: Java,
        jars: Distribution,
        extra_flags: Vec<String>,
    ) -> Result<Self> {
        let node = free_node(&options)?;
        let mut broker = Self::make(options, java, jars, extra_flags, node, None)?;
        let started = broker.launch_on_free_ports();
        if started.is_err() {
            // Keep the directory, because the error refers to its log.
            let _kept = broker.temporary.take().map(TempDir::keep);
        }
        started.map(|()| broker)
    }

    /// Creates a broker without starting it. A new directory is formatted for the given cluster or a new one.
    pub(super) fn make(
        options: KafkaOptions,
        java: Java,
        jars: Distribution,
        extra_flags: Vec<String>,
        node: Node,
        cluster_id: Option<&str>,
    ) -> Result<Self> {
        let (mut options, mut proxies) = (options, Vec::new());
        for listener in options.listeners.iter_mut().filter(|listener| listener.proxied) {
            let proxy = Proxy::start()?;
            listener.advertised = Some(proxy.address().port());
            proxies.push((listener.name.clone(), proxy));
        }
        let (root, temporary) = directory_of(&options)?;
        let layout = Layout { root };
        let found = layout.cluster_id()?;
        let is_new = found.is_none();
        let cluster_id = found.unwrap_or_else(|| cluster_id.map_or_else(random_id, str::to_owned));
        let broker = Self {
            options,
            java,
            jars,
            extra_flags,
            layout,
            cluster_id,
            node,
            bootstrap: String::new(),
            process: None,
            zookeeper: None,
            proxies,
            start_time: Duration::ZERO,
            temporary,
        };
        if is_new && !broker.jars.needs_zookeeper() {
            broker.format()?;
        }
        Ok(broker)
    }

    /// Starts the process without waiting for readiness.
    pub(super) fn begin(&mut self) -> Result<()> {
        self.bootstrap = format!("127.0.0.1:{}", self.node.ports.client);
        for (index, listener) in self.options.listeners.iter().enumerate() {
            if let Some(proxy) = self.proxy(&listener.name) {
                proxy.lead_to((Ipv4Addr::LOCALHOST, self.node.ports.further(index)).into());
            }
        }
        if self.jars.needs_zookeeper() && self.zookeeper.is_none() {
            let port = self.node.ports.controller;
            self.zookeeper = Some(zookeeper::start(&self.java, &self.jars, &self.layout, port)?);
        }
        self.process = Some(self.spawn()?);
        Ok(())
    }

    pub(super) fn bootstrap(&self) -> &str {
        &self.bootstrap
    }

    pub(super) fn listener(&self, name: &str) -> Option<String> {
        let index = self
            .options
            .listeners
            .iter()
            .position(|listener| listener.name == name)?;
        let own = self.node.ports.further(index);
        let told = self.proxy(name).map_or(own, |proxy| proxy.address().port());
        Some(format!("127.0.0.1:{told}"))
    }

    /// Returns a listener's proxy.
    pub(super) fn proxy(&self, name: &str) -> Option<&Proxy> {
        let found = self.proxies.iter().find(|(of, _)| of == name);
        found.map(|(_, proxy)| proxy)
    }

    pub(super) fn folder(&self) -> &Path {
        &self.layout.root
    }

    pub(super) fn log_file(&self) -> PathBuf {
        self.layout.log_file()
    }

    pub(super) fn forgotten_markers(&self) -> usize {
        let log = std::fs::read_to_string(self.log_file()).unwrap_or_default();
        log.lines()
            .filter(|line| line.contains("likely deleted already"))
            .count()
    }

    pub(super) fn pid(&self) -> Option<i32> {
        self.process.as_ref().map(Supervised::pid)
    }

    pub(super) fn start_time(&self) -> Duration {
        self.start_time
    }

    /// Sends SIGTERM, and SIGKILL if the process has not exited after `timeout`.
    pub(super) fn stop(&mut self, timeout: Duration) -> Result<()> {
        let Some(mut process) = self.process.take() else {
            return Ok(());
        };
        if process.terminate(timeout)?.is_some() {
            return Ok(());
        }
        process.kill()?;
        Err(Error::Timeout {
            waiting_for: format!("the broker to stop (its log is {})", self.log_file().display()),
            waited: timeout,
            seen: "it kept running and was killed".to_owned(),
        })
    }

    pub(super) fn kill(&mut self) -> Result<()> {
        match self.process.take() {
            Some(mut process) => process.kill().map(|_| ()),
            None => Ok(()),
        }
    }

    pub(super) fn signal(&mut self, signal: Signal) -> Result<()> {
        match &mut self.process {
            Some(process) => process.signal(signal),
            None => Err(Error::Usage(
                "the test broker is stopped; call restart() first".to_owned(),
            )),
        }
    }

    /// Restarts with the same directory and ports, so that running clients can reconnect.
    pub(super) fn relaunch(&mut self) -> Result<()> {
        let deadline = Deadline::after(self.options.start_timeout);
        loop {
            match self.launch(deadline) {
                Ok(()) => return Ok(()),
                // Connections of the old process may linger for a moment.
                Err(Failed::PortTaken(error)) if deadline.expired() => return Err(error),
                Err(Failed::PortTaken(_)) => pause(POLL_INTERVAL),
                Err(Failed::Other(error)) => return Err(error),
            }
        }
    }

    /// Waits until a running broker responds.
    pub(super) fn wait_ready(&mut self, timeout: Duration) -> Result<()> {
        match self.await_ready(Deadline::after(timeout), 0) {
            Ok(()) => Ok(()),
            Err(Failed::PortTaken(error) | Failed::Other(error)) => Err(error),
        }
    }

    fn format(&self) -> Result<()> {
        if self.jars.fits_snapshot() {
            return self.layout.format(self.node.id, &self.cluster_id);
        }
        self.format_by_tool()
    }

    fn format_by_tool(&self) -> Result<()> {
        self.layout
            .write_properties(&self.node, &[], self.options.profile, &[])?;
        let output = Command::new(&self.java.path)
            .arg("-cp")
            .arg(self.jars.class_path()?)
            .args(["kafka.tools.StorageTool", "format", "-t"])
            .arg(&self.cluster_id)
            .arg("-c")
            .arg(self.layout.properties())
            .stdin(Stdio::null())
            .output()
            .map_err(Error::io("run", &self.java.path))?;
        if output.status.success() {
            return Ok(());
        }
        Err(Error::BrokerStart {
            reason: format!("Kafka {} could not format its log directory", self.jars.version),
            log: self.log_file(),
            tail: crate::last_lines(&String::from_utf8_lossy(&output.stderr), TAIL_LINES),
        })
    }

    fn launch_on_free_ports(&mut self) -> Result<()> {
        let deadline = Deadline::after(self.options.start_timeout);
        let mut tries = 1;
        loop {
            match self.launch(deadline) {
                Ok(()) => return Ok(()),
                Err(Failed::PortTaken(_)) if tries < PORT_TRIES => {
                    tries += 1;
                    self.zookeeper = None;
                    self.node = free_node(&self.options)?;
                }
                Err(Failed::PortTaken(error) | Failed::Other(error)) => return Err(error),
            }
        }
    }

    fn launch(&mut self, deadline: Deadline) -> Result<(), Failed> {
        let clock = Deadline::after(self.options.start_timeout);
        let log_start = std::fs::metadata(self.log_file()).map_or(0, |meta| meta.len());
        self.begin().map_err(Failed::Other)?;
        let ready = self.await_ready(deadline, log_start);
        if ready.is_err() {
            // Dropping the process kills it.
            self.process = None;
        }
        self.start_time = clock.elapsed();
        ready
    }

    fn spawn(&self) -> Result<Supervised> {
        let (listeners, mut settings) = (&self.options.listeners, self.options.settings.clone());
        if self.jars.needs_zookeeper() {
            let ports = self.node.ports;
            settings.extend(zookeeper::broker_settings(
                ports.controller,
                &ports.listeners(listeners),
            ));
        }
        self.layout
            .write_properties(&self.node, listeners, self.options.profile, &settings)?;
        let log = self.log_file();
        let output = std::fs::OpenOptions::new()
            .create(true)
            .append(true)
            .open(&log)
            .map_err(Error::io("open", &log))?;
        let mut args: Vec<std::ffi::OsString> = Vec::new();
        args.extend(self.options.profile.jvm_flags().iter().map(Into::into));
        args.extend(self.extra_flags.iter().map(Into::into));
        args.extend(logging_flags(&self.jars, &self.layout.root));
        args.extend(["-cp".into(), self.jars.class_path()?, "kafka.Kafka".into()]);
        args.push(self.layout.properties().into());
        let program = Program {
            path: self.java.path.clone(),
            args,
            remove_if_orphaned: self.temporary.as_ref().map(|folder| folder.path().to_owned()),
            ..Program::default()
        };
        Supervised::spawn(&program, Stdio::from(output))
    }

    /// Waits until the port is open and the metadata lists this cluster and broker. KRaft lists only unfenced brokers.
    fn await_ready(&mut self, deadline: Deadline, log_start: u64) -> Result<(), Failed> {
        let address = SocketAddr::from((Ipv4Addr::LOCALHOST, self.node.ports.client));
        loop {
            let Some(process) = &mut self.process else {
                return Err(Failed::Other(Error::Usage(
                    "the test broker is stopped; call restart() first".to_owned(),
                )));
            };
            if let Some(exit) = process.exit().map_err(Failed::Other)? {
                return Err(self.why_it_ended(exit, log_start));
            }
            if TcpStream::connect_timeout(&address, deadline.slice(REQUEST_SLICE).max(POLL_INTERVAL)).is_ok()
                && self.responds(deadline)
            {
                return Ok(());
            }
            if deadline.expired() {
                let reason = format!("no response from {} after {:?}", self.bootstrap, deadline.elapsed());
                return Err(Failed::Other(self.start_error(reason, log_start)));
            }
            pause(POLL_INTERVAL);
        }
    }

    fn responds(&self, deadline: Deadline) -> bool {
        let slice = deadline.slice(REQUEST_SLICE).max(POLL_INTERVAL);
        // Use a new client each time, because a failed connection would make it back off.
        let client: Result<BaseConsumer, _> = ClientConfig::new().set("bootstrap.servers", &self.bootstrap).create();
        let Ok(client) = client else { return false };
        let named = client
            .fetch_metadata(None, slice)
            .is_ok_and(|metadata| metadata.brokers().iter().any(|broker| broker.id() == self.node.id));
        // With ZooKeeper, the broker chooses the cluster id.
        let is_ours = || client.client().fetch_cluster_id(slice).as_deref() == Some(&self.cluster_id);
        named && (self.jars.needs_zookeeper() || is_ours())
    }

    fn why_it_ended(&self, exit: Exit, log_start: u64) -> Failed {
        let error = self.start_error(format!("the process exited with {exit}"), log_start);
        let taken =
            matches!(&error, Error::BrokerStart { .. }) && self.log_since(log_start).contains("Address already in use");
        if taken {
            Failed::PortTaken(error)
        } else {
            Failed::Other(error)
        }
    }

    fn start_error(&self, reason: String, log_start: u64) -> Error {
        Error::BrokerStart {
            reason,
            log: self.log_file(),
            tail: crate::last_lines(&self.log_since(log_start), TAIL_LINES),
        }
    }

    /// Returns the log since this start, for an error message. Unreadable parts are omitted.
    fn log_since(&self, start: u64) -> String {
        let mut bytes = Vec::new();
        if let Ok(mut file) = std::fs::File::open(self.log_file()) {
            let _ = file.seek(SeekFrom::Start(start));
            let _ = file.read_to_end(&mut bytes);
        }
        String::from_utf8_lossy(&bytes).into_owned()
    }
}

fn directory_of(options: &KafkaOptions) -> Result<(PathBuf, Option<TempDir>)> {
    match &options.data_dir {
        Some(folder) => {
            std::fs::create_dir_all(folder).map_err(Error::io("make", folder))?;
            let folder = folder.canonicalize().map_err(Error::io("resolve", folder))?;
            Ok((folder, None))
        }
        None => {
            let temporary = tempfile::Builder::new()
                .prefix("test-kafka-")
                .tempdir()
                .map_err(Error::io("create a directory in", std::env::temp_dir()))?;
            Ok((temporary.path().to_owned(), Some(temporary)))
        }
    }
}

/// Returns flags that log only warnings, which speeds up startup and keeps the log relevant.
fn logging_flags(jars: &Distribution, root: &Path) -> Vec<std::ffi::OsString> {
    match &jars.log4j_config {
        Some(config) => vec![
            format!("-Dlog4j2.configurationFile={}", config.display()).into(),
            format!("-Dkafka.logs.dir={}", root.join("logs").display()).into(),
        ],
        None => vec![
            "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn".into(),
            // This logger reports dropped markers at info level (`Broker::forgotten_markers`).
            "-Dorg.slf4j.simpleLogger.log.kafka.coordinator.transaction.TransactionMarkerChannelManager=info".into(),
            "-Dorg.slf4j.simpleLogger.showDateTime=true".into(),
            "-Dorg.slf4j.simpleLogger.dateTimeFormat=yyyy-MM-dd'T'HH:mm:ss.SSS".into(),
        ],
    }
}

#[cfg(test)]
#[allow(clippy::unwrap_used, clippy::panic, clippy::indexing_slicing)]
mod tests {
    use super::*;

    /// Returns the feature levels in a snapshot. Each name is followed by its two-byte level.
    fn levels(snapshot: &[u8]) -> Vec<(&'static str, u16)> {
        let names = [
            "metadata.version",
            "eligible.leader.replicas.version",
            "group.version",
            "share.version",
            "streams.version",
            "transaction.version",
        ];
        names
            .into_iter()
            .map(|name| {
                let width = name.len();
                let at = snapshot
                    .windows(width)
                    .position(|window| window == name.as_bytes())
                    .unwrap_or_else(|| panic!("no {name}"));
                let level = [snapshot[at + width], snapshot[at + width + 1]];
                (name, u16::from_be_bytes(level))
            })
            .collect()
    }

    #[test]
    fn the_carried_snapshot_is_what_the_format_tool_writes() {
        let java = Java::find().unwrap_or_else(|error| panic!("{error}"));
        let jars = Distribution::locate(&KafkaOptions::default().version).unwrap_or_else(|error| panic!("{error}"));
        let folders = [tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap()];
        let snapshots = folders.each_ref().map(|folder| {
            let layout = Layout {
                root: folder.path().to_owned(),
            };
            let broker = Broker {
                options: KafkaOptions::own_broker(),
                java: java.clone(),
                jars: jars.clone(),
                extra_flags: Vec::new(),
                layout,
                cluster_id: random_id(),
                node: Node::alone(ports::free(0).unwrap()),
                bootstrap: String::new(),
                process: None,
                zookeeper: None,
                proxies: Vec::new(),
                start_time: Duration::ZERO,
                temporary: None,
            };
            if folder.path() == folders[0].path() {
                broker.format_by_tool().unwrap_or_else(|error| panic!("{error}"));
            } else {
                broker.format().unwrap();
            }
            assert_eq!(broker.layout.cluster_id().unwrap(), Some(broker.cluster_id.clone()));
            std::fs::read(broker.layout.snapshot()).unwrap()
        });
        // Times and checksums differ, nothing else.
        assert_eq!(snapshots[0].len(), snapshots[1].len());
        assert_eq!(levels(&snapshots[0]), levels(&snapshots[1]));
        // Streams groups (KIP-1071) need this one.
        assert!(levels(&snapshots[1]).contains(&("streams.version", 1)));
    }
}
