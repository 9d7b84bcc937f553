//! A multi-broker cluster that survives the loss of one broker.

use std::path::Path;
use std::time::Duration;

use rdkafka::ClientConfig;
use rdkafka::consumer::{BaseConsumer, Consumer as _};
use rustix::process::Signal;

use super::config::{Node, random_id};
use super::jars::Distribution;
use super::java::Java;
use super::process::Broker;
use super::{Kafka, KafkaOptions, STOP_LIMIT, archive, ports};
use crate::collector::Collector;
use crate::error::{Error, Result};
use crate::proxy::Proxy;
use crate::topics::Topics;

/// The number of attempts with new ports if another process takes them first.
const STARTS: u32 = 3;
const REQUEST_LIMIT: Duration = Duration::from_secs(10);
const OFFSETS_TOPIC: &str = "__consumer_offsets";

/// A running cluster in which every node is both broker and controller. Topics have three replicas, two of which must
/// acknowledge a write.
///
/// All nodes are killed when this is dropped or this process dies.
///
/// # Example
/// ```no_run
/// use streams_testkit::{KafkaCluster, KafkaOptions};
/// let mut cluster = KafkaCluster::start(3, KafkaOptions::default())?;
/// cluster.topics().create("usage", 4, &[])?;
/// let coordinator = cluster.coordinator_of("billing")?;
/// cluster.kill(coordinator)?;
/// assert_ne!(cluster.coordinator_of("billing")?, coordinator);
/// cluster.restart(coordinator)?;
/// # Ok::<(), streams_testkit::Error>(())
/// ```
#[derive(Debug)]
pub struct KafkaCluster {
    brokers: Vec<Broker>,
    bootstrap: String,
    topics: Topics,
}

impl KafkaCluster {
    /// Starts `nodes` brokers (at least 3 for replication) and waits until all respond. `options` applies to each,
    /// except for `data_dir`: every broker uses a temporary directory.
    ///
    /// # Errors
    /// See [`Kafka::start`](super::Kafka::start).
    pub fn start(nodes: usize, options: KafkaOptions) -> Result<Self> {
        Self::start_in(None, nodes, options)
    }

    /// Like [`start`](Self::start), but keeps each broker's log and data in a subdirectory of `folder`, if there is one.
    ///
    /// # Errors
    /// See [`Kafka::start`](super::Kafka::start).
    pub fn start_in(folder: Option<&Path>, nodes: usize, options: KafkaOptions) -> Result<Self> {
        let java = Java::find()?;
        let jars = Distribution::locate(&options.version)?;
        let flags = options
            .profile
            .uses_archive()
            .then(|| archive::find_or_make(&java, &jars))
            .flatten()
            .map(|path| format!("-XX:SharedArchiveFile={}", path.display()));
        let flags: Vec<String> = flags.into_iter().collect();
        let mut tries = 1;
        let brokers = loop {
            match Self::try_start(folder, nodes, &options, &java, &jars, &flags) {
                Ok(brokers) => break brokers,
                Err(Error::BrokerStart { tail, .. }) if tail.contains("Address already in use") && tries < STARTS => {
                    tries += 1;
                }
                Err(error) => return Err(error),
            }
        };
        let addresses: Vec<&str> = brokers.iter().map(Broker::bootstrap).collect();
        let bootstrap = addresses.join(",");
        Ok(Self {
            topics: Topics::new(&bootstrap),
            brokers,
            bootstrap,
        })
    }

    fn try_start(
        folder: Option<&Path>,
        nodes: usize,
        options: &KafkaOptions,
        java: &Java,
        jars: &Distribution,
        flags: &[String],
    ) -> Result<Vec<Broker>> {
        let ports = (0..nodes).map(|_| ports::free(options.listeners.len()));
        let ports = ports.collect::<Result<Vec<_>>>()?;
        let voters: Vec<(i32, u16)> = (1..).zip(&ports).map(|(id, ports)| (id, ports.controller)).collect();
        let cluster_id = random_id();
        let mut brokers = Vec::with_capacity(nodes);
        for (id, ports) in (1..).zip(ports) {
            let node = Node {
                id,
                ports,
                voters: voters.clone(),
            };
            let (java, jars, flags) = (java.clone(), jars.clone(), flags.to_vec());
            let mut options = options.clone();
            options.data_dir = folder.map(|folder| folder.join(format!("broker-{id}")));
            brokers.push(Broker::make(options, java, jars, flags, node, Some(&cluster_id))?);
        }
        // No broker becomes ready until a majority is running.
        for broker in &mut brokers {
            broker.begin()?;
        }
        for broker in &mut brokers {
            broker.wait_ready(options.start_timeout)?;
        }
        Ok(brokers)
    }

    /// Returns the client addresses of all brokers.
    pub fn bootstrap(&self) -> &str {
        &self.bootstrap
    }

    /// Returns the address of one broker.
    ///
    /// # Errors
    /// [`Error::Usage`] if the node is not in this cluster.
    pub fn bootstrap_of(&mut self, node: i32) -> Result<String> {
        self.node(node).map(|broker| broker.bootstrap().to_owned())
    }

    /// Returns all brokers' addresses for an additional listener, or `None` if it was not added.
    pub fn listener(&self, name: &str) -> Option<String> {
        let addresses = self.brokers.iter().map(|broker| broker.listener(name));
        addresses.collect::<Option<Vec<_>>>().map(|all| all.join(","))
    }

    /// Returns the proxies of a [`proxied`](super::Listener::proxied) listener, in node order from 1.
    pub fn proxies(&self, listener: &str) -> Vec<Proxy> {
        let proxies = self.brokers.iter().filter_map(|broker| broker.proxy(listener));
        proxies.cloned().collect()
    }

    /// Returns the cluster as an external broker, for helpers that do not stop it.
    pub fn as_external(&self) -> Kafka {
        Kafka::external(&self.bootstrap)
    }

    /// Returns the topic helpers for this cluster.
    pub fn topics(&self) -> &Topics {
        &self.topics
    }

    /// Returns a reader of committed records.
    pub fn collector(&self) -> Collector {
        Collector::new(&self.bootstrap)
    }

    /// Returns a group's current coordinator: the leader of its partition of the offsets topic.
    ///
    /// # Errors
    /// [`Error::Client`]; [`Error::Usage`] if the offsets topic, which the first group creates, does not exist yet.
    pub fn coordinator_of(&self, group: &str) -> Result<i32> {
        let what = || format!("find the coordinator of {group}");
        let client: BaseConsumer = ClientConfig::new()
            .set("bootstrap.servers", &self.bootstrap)
            .create()
            .map_err(Error::client(what()))?;
        let metadata = client
            .fetch_metadata(Some(OFFSETS_TOPIC), REQUEST_LIMIT)
            .map_err(Error::client(what()))?;
        let partitions = metadata
            .topics()
            .first()
            .map(|topic| topic.partitions())
            .unwrap_or_default();
        let count = i32::try_from(partitions.len()).unwrap_or(0);
        if count == 0 {
            return Err(Error::Usage(format!(
                "{OFFSETS_TOPIC} does not exist yet; start a consumer group first"
            )));
        }
        let partition = (java_hash(group) & i32::MAX) % count;
        let leader = partitions.iter().find(|found| found.id() == partition);
        leader
            .map(|found| found.leader())
            .filter(|leader| *leader >= 0)
            .ok_or_else(|| Error::Usage(format!("{OFFSETS_TOPIC}-{partition} currently has no leader")))
    }

    /// Returns whether all replicas of all partitions are in sync.
    ///
    /// # Errors
    /// [`Error::Client`].
    pub fn in_sync(&self) -> Result<bool> {
        let what = || "check for out-of-sync replicas".to_owned();
        let client: BaseConsumer = ClientConfig::new()
            .set("bootstrap.servers", &self.bootstrap)
            .create()
            .map_err(Error::client(what()))?;
        let metadata = client
            .fetch_metadata(None, REQUEST_LIMIT)
            .map_err(Error::client(what()))?;
        let mut partitions = metadata.topics().iter().flat_map(|topic| topic.partitions());
        Ok(partitions.all(|partition| partition.isr().len() == partition.replicas().len() && partition.leader() >= 0))
    }

    /// Stops a broker gracefully with SIGTERM. Its data is kept for [`restart`](Self::restart).
    ///
    /// # Errors
    /// [`Error::Usage`] if the node is not in this cluster; [`Error::Timeout`] if it had to be killed after 30 s.
    pub fn stop(&mut self, node: i32) -> Result<()> {
        self.node(node)?.stop(STOP_LIMIT)
    }

    /// Kills a broker with SIGKILL. Its data is kept for [`restart`](Self::restart).
    ///
    /// # Errors
    /// [`Error::Usage`] if the node is not in this cluster.
    pub fn kill(&mut self, node: i32) -> Result<()> {
        self.node(node)?.kill()
    }

    /// Restarts a broker with the same data and ports, and waits until it responds. Stops it first if it is running.
    ///
    /// # Errors
    /// [`Error::BrokerStart`]; [`Error::Usage`] if the node is not in this cluster.
    pub fn restart(&mut self, node: i32) -> Result<()> {
        let broker = self.node(node)?;
        broker.stop(STOP_LIMIT)?;
        broker.relaunch()
    }

    /// Returns the sum of [`Kafka::forgotten_markers`](super::Kafka::forgotten_markers) over all brokers.
    pub fn forgotten_markers(&self) -> usize {
        self.brokers.iter().map(Broker::forgotten_markers).sum()
    }

    /// Suspends a broker with SIGSTOP.
    ///
    /// # Errors
    /// [`Error::Usage`] if it is stopped or not in this cluster.
    pub fn pause(&mut self, node: i32) -> Result<()> {
        self.node(node)?.signal(Signal::STOP)
    }

    /// Resumes a broker after [`pause`](Self::pause).
    ///
    /// # Errors
    /// [`Error::Usage`] if it is stopped or not in this cluster.
    pub fn resume(&mut self, node: i32) -> Result<()> {
        self.node(node)?.signal(Signal::CONT)
    }

    fn node(&mut self, node: i32) -> Result<&mut Broker> {
        let count = self.brokers.len();
        let index = usize::try_from(node - 1).unwrap_or(usize::MAX);
        let found = self.brokers.get_mut(index);
        found.ok_or_else(|| Error::Usage(format!("unknown node {node}; this cluster has nodes 1 to {count}")))
    }
}

/// Computes Java's `String.hashCode`, which assigns groups to partitions of the offsets topic.
fn java_hash(text: &str) -> i32 {
    text.encode_utf16()
        .fold(0_i32, |hash, unit| hash.wrapping_mul(31).wrapping_add(i32::from(unit)))
}
