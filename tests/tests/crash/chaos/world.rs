//! Brokers, their network and their disks, and the faults applied to them.

use std::collections::BTreeMap;
use std::path::Path;
use std::time::Duration;

use streams_testkit::{KafkaCluster, KafkaOptions, Link, Listener, Proxy, wait_until};
use streams_tests::quotas;

use super::disks::Disks;
use super::instances::WasFull;
use super::schedule::{Fault, Step};
use super::timeline::Timeline;

/// The listener that the instances use. Drivers and checks use the brokers' own ports.
pub(crate) const NET: &str = "NET";
/// The settings with which the instances log in as [`USER`].
pub(crate) const LOGIN: &str =
    "security.protocol=SASL_PLAINTEXT,sasl.mechanism=PLAIN,sasl.username=chaos,sasl.password=chaos";
const USER: &str = "chaos";
/// The timeout for all replicas to be in sync after a broker restarts.
const SYNC_LIMIT: Duration = Duration::from_secs(60);

/// The time within which a streams group replaces a silent member.
pub(crate) const TAKEOVER: Duration = Duration::from_secs(8);
/// Gives each task of a streams group a standby, and each member a session of 6 s.
pub(crate) const GROUP_CONFIG: &str = "streams.num.standby.replicas=1,streams.session.timeout.ms=6000,\
    streams.heartbeat.interval.ms=1000,streams.initial.rebalance.delay.ms=0";

/// Starts the brokers in the round's folder, because only their logs and data show whether a difference is their fault.
pub(crate) fn brokers(count: usize, version: &str, folder: &Path) -> KafkaCluster {
    let users = "org.apache.kafka.common.security.plain.PlainLoginModule required user_chaos=\"chaos\";";
    let listener = Listener::new(NET, "SASL_PLAINTEXT")
        .setting("sasl.enabled.mechanisms", "PLAIN")
        .setting("plain.sasl.jaas.config", users);
    let options = KafkaOptions::own_broker()
        .listener(listener.proxied())
        .version(version)
        // The smoke driver's records are two days old. A restarted broker would consider its producer expired, and
        // would duplicate retried records in the input.
        .setting("producer.id.expiration.ms", "2000000000")
        // For the group that no driver configures.
        .setting("group.streams.session.timeout.ms", "6000")
        .setting("group.streams.heartbeat.interval.ms", "1000")
        // Outputs are compared record by record.
        .setting("log.cleaner.backoff.ms", "86400000");
    KafkaCluster::start_in(Some(folder), count, options).unwrap()
}

/// Where the instances find the brokers.
pub(crate) fn network_of(brokers: &KafkaCluster) -> String {
    brokers.listener(NET).unwrap()
}

/// How often each kind of fault happened.
pub(crate) type Met = BTreeMap<&'static str, u32>;

pub(crate) fn note(met: &mut Met, fault: Fault) {
    *met.entry(fault.kind()).or_default() += 1;
}

/// The brokers' lane: only one is down at a time, so that the others can take over.
pub(crate) fn of_brokers(brokers: &mut KafkaCluster, steps: &[Step], timeline: &Timeline, end: Duration) -> Met {
    let mut met = Met::new();
    for step in steps {
        if !timeline.pass(step.after) || timeline.elapsed() + step.lasts >= end {
            break;
        }
        timeline.log(format!("{}, for {:.1} s", step.fault, step.lasts.as_secs_f64()));
        note(&mut met, step.fault);
        match step.fault {
            Fault::KillBroker(node) => {
                brokers.kill(node).unwrap();
                timeline.pass(step.lasts);
                brokers.restart(node).unwrap();
            }
            Fault::PauseBroker(node) => {
                brokers.pause(node).unwrap();
                timeline.pass(step.lasts);
                brokers.resume(node).unwrap();
            }
            Fault::RollBrokers(count) => {
                for node in 1..=count {
                    wait_in_sync(brokers);
                    brokers.restart(node).unwrap();
                }
            }
            _ => panic!("{} is no fault of a broker", step.fault),
        }
        wait_in_sync(brokers);
        timeline.log(format!("over: {}", step.fault));
    }
    met
}

/// Losing a second broker too soon would leave a partition without enough replicas, or without its last records.
fn wait_in_sync(brokers: &KafkaCluster) {
    let is_in_sync = || Ok(brokers.in_sync().unwrap_or(false));
    wait_until("the replicas to be in sync", SYNC_LIMIT, is_in_sync).unwrap();
}

/// The lane of the quotas.
pub(crate) fn of_quotas(bootstrap: &str, steps: &[Step], timeline: &Timeline, end: Duration) -> Met {
    let limit = |rate| {
        // A broker may be down.
        let is_set = || {
            Ok(bootstrap
                .split(',')
                .any(|server| quotas::limit_producers(server, USER, rate)))
        };
        wait_until("the quota to be accepted", 2 * SYNC_LIMIT, is_set).unwrap();
    };
    let mut met = Met::new();
    for step in steps {
        if !timeline.pass(step.after) || timeline.elapsed() + step.lasts >= end {
            break;
        }
        let Fault::Quota(rate) = step.fault else {
            panic!("{} is no quota", step.fault)
        };
        timeline.log(format!("{}, for {:.1} s", step.fault, step.lasts.as_secs_f64()));
        note(&mut met, step.fault);
        limit(Some(rate));
        timeline.pass(step.lasts);
        limit(None);
        timeline.log(format!("over: {}", step.fault));
    }
    met
}

/// The lane of the network.
pub(crate) fn of_network(brokers: &[Proxy], steps: &[Step], timeline: &Timeline, end: Duration) -> Met {
    let mut met = Met::new();
    for step in steps {
        if !timeline.pass(step.after) || timeline.elapsed() + step.lasts >= end {
            break;
        }
        let Fault::Network(node, link) = step.fault else {
            panic!("{} is no fault of the network", step.fault)
        };
        let proxy = &brokers[usize::try_from(node).unwrap() - 1];
        timeline.log(format!(
            "{}, for {:.1} s, {} connections",
            step.fault,
            step.lasts.as_secs_f64(),
            proxy.connections()
        ));
        note(&mut met, step.fault);
        proxy.set(link);
        timeline.pass(step.lasts);
        proxy.set(Link::Open);
        timeline.log(format!("over: {}", step.fault));
    }
    met
}

/// The lane of the disks.
pub(crate) fn of_disks(disks: &Disks, was_full: &WasFull, steps: &[Step], timeline: &Timeline, end: Duration) -> Met {
    let mut met = Met::new();
    for step in steps.iter().filter(|_| disks.are_small()) {
        if !timeline.pass(step.after) || timeline.elapsed() + step.lasts >= end {
            break;
        }
        let Fault::FillDisk(instance) = step.fault else {
            panic!("{} is no fault of a disk", step.fault)
        };
        timeline.log(format!("{}, for {:.1} s", step.fault, step.lasts.as_secs_f64()));
        note(&mut met, step.fault);
        let until = timeline.elapsed() + step.lasts;
        loop {
            was_full.note(instance);
            disks.fill(instance);
            let left = until.saturating_sub(timeline.elapsed());
            if left.is_zero() || !timeline.pass(left.min(Duration::from_millis(100))) {
                break;
            }
        }
        disks.clear(instance);
        timeline.log(format!("over: {}", step.fault));
    }
    met
}
