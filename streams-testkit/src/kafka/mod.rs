//! A real Kafka broker for tests: [`Kafka::start`].

mod archive;
mod cluster;
mod config;
mod jars;
mod java;
mod listener;
mod mirror;
mod ports;
mod process;
mod zookeeper;

use std::path::{Path, PathBuf};
use std::time::Duration;

use rdkafka::ClientConfig;
use rdkafka::consumer::{BaseConsumer, Consumer as _};
use rustix::process::Signal;

pub use cluster::KafkaCluster;
pub use config::Profile;
pub use listener::Listener;
pub use mirror::Mirror;
use process::Broker;

use crate::collector::{Collector, Record};
use crate::error::{Error, Result};
use crate::produce::NewRecord;
use crate::proxy::Proxy;
use crate::topics::Topics;
use crate::wait::{Deadline, poll};

/// The variable with the address of an already running broker.
pub const BOOTSTRAP_VARIABLE: &str = "KAFKA_BOOTSTRAP";

const START_LIMIT: Duration = Duration::from_secs(90);
const STOP_LIMIT: Duration = Duration::from_secs(30);

/// Options for a test broker. The default follows the environment variables and uses a temporary directory and the
/// small profile.
#[derive(Debug, Clone)]
pub struct KafkaOptions {
    pub(crate) data_dir: Option<PathBuf>,
    pub(crate) profile: Profile,
    pub(crate) settings: Vec<(String, String)>,
    pub(crate) listeners: Vec<Listener>,
    pub(crate) start_timeout: Duration,
    pub(crate) port: Option<u16>,
    pub(crate) version: String,
    own: bool,
}

impl Default for KafkaOptions {
    fn default() -> Self {
        Self {
            data_dir: None,
            profile: Profile::Small,
            settings: Vec::new(),
            listeners: Vec::new(),
            start_timeout: START_LIMIT,
            port: None,
            version: jars::KAFKA_VERSION.to_owned(),
            own: false,
        }
    }
}

impl KafkaOptions {
    /// Creates options that always start a broker, even if `KAFKA_BOOTSTRAP` is set. Use this in tests that stop, kill
    /// or pause it.
    pub fn own_broker() -> Self {
        Self {
            own: true,
            ..Self::default()
        }
    }

    /// Lets a broker stall for two minutes before it counts as dead, instead of three seconds. Kafka 4.4.0 can lose a
    /// transaction's marker when that happens (KAFKA-20734). A killed broker then cannot rejoin for two minutes.
    #[must_use]
    pub fn for_busy_host(self) -> Self {
        self.setting("broker.session.timeout.ms", "120000")
    }

    /// Keeps the broker's files in `folder`, which is created if missing and never deleted, so topics persist across
    /// runs.
    ///
    /// By default, they are in a temporary directory that is deleted with the [`Kafka`] or this process. It is kept,
    /// for its log, only if the broker fails to start.
    #[must_use]
    pub fn data_dir(mut self, folder: impl Into<PathBuf>) -> Self {
        self.data_dir = Some(folder.into());
        self
    }

    /// Selects a Kafka version other than 4.4.0, such as `4.2.1`. `KAFKA_VERSION` and `KAFKA_HOME` take precedence.
    /// Kafka 2 runs with ZooKeeper, and only as a single broker.
    #[must_use]
    pub fn version(mut self, version: impl Into<String>) -> Self {
        self.version = version.into();
        self
    }

    /// Sets the broker's resource profile.
    #[must_use]
    pub fn profile(mut self, profile: Profile) -> Self {
        self.profile = profile;
        self
    }

    /// Sets a `server.properties` entry, overriding the testkit's defaults.
    #[must_use]
    pub fn setting(mut self, key: impl Into<String>, value: impl Into<String>) -> Self {
        self.settings.push((key.into(), value.into()));
        self
    }

    /// Adds a listener. [`Kafka::listener`] returns its address.
    #[must_use]
    pub fn listener(mut self, listener: Listener) -> Self {
        self.listeners.push(listener);
        self
    }

    /// Sets a fixed client port instead of any free one. Not supported for a [`KafkaCluster`].
    #[must_use]
    pub fn port(mut self, port: u16) -> Self {
        self.port = Some(port);
        self
    }

    /// Sets how long to wait for the broker's first response. Defaults to 90 s, to allow for busy hosts.
    #[must_use]
    pub fn start_timeout(mut self, timeout: Duration) -> Self {
        self.start_timeout = timeout;
        self
    }
}

/// A running Kafka broker. Unless it is external, it is killed when this is dropped or this process dies.
///
/// It also provides the common methods of [`Topics`] and [`Collector`].
///
/// # Example
/// ```no_run
/// use streams_testkit::{Kafka, KafkaOptions, NewRecord};
///
/// let kafka = Kafka::start(KafkaOptions::default())?;
/// kafka.create_topic("usage", 4, &[])?;
/// kafka.produce("usage", [NewRecord::new("tenant-1", "17").at(1_000)])?;
/// assert_eq!(kafka.collect("usage")?.len(), 1);
/// # Ok::<(), streams_testkit::Error>(())
/// ```
#[derive(Debug)]
pub struct Kafka {
    kind: Kind,
    topics: Topics,
}

#[derive(Debug)]
enum Kind {
    External(String),
    Own(Box<Broker>),
}

impl Kafka {
    /// Starts a broker or connects to a running one, and waits until it responds. Uses the first of:
    ///
    /// 1. `KAFKA_BOOTSTRAP`: the broker at this address, which tests cannot stop (see [`KafkaOptions::own_broker`]).
    /// 2. `KAFKA_HOME`: this unpacked distribution.
    /// 3. The jars of Kafka 4.4.0 or `KAFKA_VERSION`, which Maven fetches once into
    ///    `${XDG_CACHE_HOME:-~/.cache}/kafka-streams-rust`.
    ///
    /// # Errors
    /// [`Error::JavaMissing`], [`Error::JavaTooOld`] or [`Error::MavenMissing`] with what to install
    /// ([`Error::is_missing_tool`]); [`Error::Usage`] if the port of [`KafkaOptions::port`] is in use; otherwise
    /// [`Error::BrokerStart`] with the log file and its last lines.
    pub fn start(options: KafkaOptions) -> Result<Self> {
        let external = std::env::var(BOOTSTRAP_VARIABLE).ok().filter(|value| !value.is_empty());
        match external.filter(|_| !options.own) {
            Some(bootstrap) => {
                let mut kafka = Self::external(&bootstrap);
                kafka.wait_ready(options.start_timeout)?;
                Ok(kafka)
            }
            None => {
                let broker = Box::new(Broker::start(options)?);
                let topics = Topics::new(broker.bootstrap());
                Ok(Self {
                    kind: Kind::Own(broker),
                    topics,
                })
            }
        }
    }

    fn external(bootstrap: &str) -> Self {
        Self {
            kind: Kind::External(bootstrap.to_owned()),
            topics: Topics::new(bootstrap),
        }
    }

    /// Prepares the jars and class-data archive for [`start`](Self::start), so that the first test is not slow. Does
    /// nothing if they exist or `KAFKA_BOOTSTRAP` is set.
    ///
    /// # Errors
    /// See `start`.
    pub fn prepare() -> Result<()> {
        if std::env::var_os(BOOTSTRAP_VARIABLE).is_some_and(|value| !value.is_empty()) {
            return Ok(());
        }
        let java = java::Java::find()?;
        let jars = jars::Distribution::locate(jars::KAFKA_VERSION)?;
        archive::find_or_make(&java, &jars);
        Ok(())
    }

    /// Returns the client address, `host:port`. It stays the same across a [`restart`](Self::restart).
    pub fn bootstrap(&self) -> &str {
        match &self.kind {
            Kind::External(bootstrap) => bootstrap,
            Kind::Own(broker) => broker.bootstrap(),
        }
    }

    /// Returns the address (`127.0.0.1:port`) of a listener added by [`KafkaOptions::listener`], or `None` for an
    /// unknown name or an external broker.
    pub fn listener(&self, name: &str) -> Option<String> {
        self.own()?.listener(name)
    }

    /// Returns the proxy of a [`proxied`](Listener::proxied) listener, or `None` for any other.
    pub fn proxy(&self, listener: &str) -> Option<&Proxy> {
        self.own()?.proxy(listener)
    }

    /// Returns whether this is the broker from `KAFKA_BOOTSTRAP`.
    pub fn is_external(&self) -> bool {
        matches!(self.kind, Kind::External(_))
    }

    /// Returns the broker's directory, or `None` for an external broker.
    pub fn data_dir(&self) -> Option<&Path> {
        self.own().map(Broker::folder)
    }

    /// Returns the broker's log file, or `None` for an external broker.
    pub fn log_file(&self) -> Option<PathBuf> {
        self.own().map(Broker::log_file)
    }

    /// Returns how many transactions the broker ended without writing all their markers, or 0 for an external broker.
    ///
    /// Kafka 4.4.0 does this (KAFKA-20734) if it crashes, or stalls beyond the controller's timeout, while ending a
    /// transaction. The recovered coordinator treats partitions without a live leader as deleted. The transaction then
    /// hangs and blocks read-committed consumers and offset fetches until an operator ends it. A test that hits this is
    /// inconclusive.
    pub fn forgotten_markers(&self) -> usize {
        self.own().map_or(0, Broker::forgotten_markers)
    }

    /// Returns the broker's process id, or `None` if it is external or stopped.
    pub fn pid(&self) -> Option<i32> {
        self.own().and_then(Broker::pid)
    }

    /// Returns the time from the last process start to its first response, or `None` for an external broker.
    pub fn start_time(&self) -> Option<Duration> {
        self.own().map(Broker::start_time)
    }

    /// Stops the broker gracefully with SIGTERM. Its data is kept for [`restart`](Self::restart).
    ///
    /// # Errors
    /// [`Error::ExternalBroker`]; [`Error::Timeout`] if it had to be killed after 30 s.
    pub fn stop(&mut self) -> Result<()> {
        self.own_mut("stop")?.stop(STOP_LIMIT)
    }

    /// Kills the broker with SIGKILL. Its data is kept for [`restart`](Self::restart).
    ///
    /// # Errors
    /// [`Error::ExternalBroker`].
    pub fn kill(&mut self) -> Result<()> {
        self.own_mut("kill")?.kill()
    }

    /// Restarts the broker with the same data and ports after [`kill`](Self::kill) or [`stop`](Self::stop). Stops it
    /// first if it is running.
    ///
    /// # Errors
    /// [`Error::ExternalBroker`]; [`Error::BrokerStart`].
    pub fn restart(&mut self) -> Result<()> {
        let broker = self.own_mut("restart")?;
        broker.stop(STOP_LIMIT)?;
        broker.relaunch()
    }

    /// Suspends the broker with SIGSTOP. Connections stay open but get no responses.
    ///
    /// # Errors
    /// [`Error::ExternalBroker`]; [`Error::Usage`] if it is stopped.
    pub fn pause(&mut self) -> Result<()> {
        self.own_mut("pause")?.signal(Signal::STOP)
    }

    /// Resumes the broker after [`pause`](Self::pause).
    ///
    /// # Errors
    /// [`Error::ExternalBroker`]; [`Error::Usage`] if it is stopped.
    pub fn resume(&mut self) -> Result<()> {
        self.own_mut("resume")?.signal(Signal::CONT)
    }

    /// Waits until the broker responds to a metadata request.
    ///
    /// # Errors
    /// [`Error::BrokerStart`] or, for an external broker, [`Error::Timeout`].
    pub fn wait_ready(&mut self, timeout: Duration) -> Result<()> {
        match &mut self.kind {
            Kind::Own(broker) => broker.wait_ready(timeout),
            Kind::External(bootstrap) => wait_for_external(bootstrap, timeout),
        }
    }

    /// Returns the topic helpers for this broker.
    pub fn topics(&self) -> &Topics {
        &self.topics
    }

    /// Creates a topic.
    ///
    /// # Errors
    /// See [`Topics::create`].
    pub fn create_topic(&self, name: &str, partitions: i32, configs: &[(&str, &str)]) -> Result<()> {
        self.topics.create(name, partitions, configs)
    }

    /// Produces records.
    ///
    /// # Errors
    /// See [`Topics::produce`].
    pub fn produce(&self, topic: &str, records: impl IntoIterator<Item = NewRecord>) -> Result<Vec<(i32, i64)>> {
        self.topics.produce(topic, records)
    }

    /// Returns a reader of committed records.
    pub fn collector(&self) -> Collector {
        Collector::new(self.bootstrap())
    }

    /// Returns a topic's committed records.
    ///
    /// # Errors
    /// See [`Collector::collect`].
    pub fn collect(&self, topic: &str) -> Result<Vec<Record>> {
        self.collector().collect(topic)
    }

    /// Waits until a topic's records satisfy a predicate.
    ///
    /// # Errors
    /// See [`Collector::wait_until`].
    pub fn wait_until(
        &self,
        topic: &str,
        timeout: Duration,
        predicate: impl FnMut(&[Record]) -> bool,
    ) -> Result<Vec<Record>> {
        self.collector().wait_until(topic, timeout, predicate)
    }

    fn own(&self) -> Option<&Broker> {
        match &self.kind {
            Kind::External(_) => None,
            Kind::Own(broker) => Some(broker),
        }
    }

    fn own_mut(&mut self, action: &'static str) -> Result<&mut Broker> {
        match &mut self.kind {
            Kind::Own(broker) => Ok(broker),
            Kind::External(bootstrap) => Err(Error::ExternalBroker {
                action,
                bootstrap: bootstrap.clone(),
            }),
        }
    }
}

fn wait_for_external(bootstrap: &str, timeout: Duration) -> Result<()> {
    let what = || format!("reach the broker at {bootstrap}");
    let client: BaseConsumer = ClientConfig::new()
        .set("bootstrap.servers", bootstrap)
        .create()
        .map_err(Error::client(what()))?;
    let deadline = Deadline::after(timeout);
    let mut last = None;
    let ready = poll(deadline, || {
        let slice = deadline.slice(Duration::from_secs(2)).max(Duration::from_millis(100));
        match client.fetch_metadata(None, slice) {
            Ok(_) => Ok(Some(())),
            Err(error) => {
                last = Some(error);
                Ok(None)
            }
        }
    })?;
    ready.ok_or_else(|| Error::Timeout {
        waiting_for: format!("the broker at {bootstrap} ({BOOTSTRAP_VARIABLE})"),
        waited: timeout,
        seen: last.map_or_else(|| "it did not respond".to_owned(), |error| error.to_string()),
    })
}
