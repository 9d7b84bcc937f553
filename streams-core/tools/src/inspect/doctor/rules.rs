//! The rules, one function each.

use std::collections::BTreeMap;

use super::{Facts, Finding, Role, Severity, TopicFacts, cluster};
use crate::topics::retention::retention_ms;

type Rule = fn(&Facts) -> Vec<Finding>;

pub(super) const ALL: [Rule; 18] = [
    guarantee,
    readers,
    settings,
    shared_identity,
    tiny_transactions,
    random_ids,
    slow_transactions,
    timeouts,
    retention,
    split_keys,
    held_back,
    replicas,
    cluster::permissions,
    cluster::brokers,
    cluster::versions,
    cluster::partition_counts,
    clock,
    missing,
];

pub(super) fn finding(
    rule: &'static str,
    severity: Severity,
    subject: impl Into<String>,
    reason: impl Into<String>,
    remedy: impl Into<String>,
    link: &'static str,
) -> Finding {
    Finding {
        rule,
        severity,
        subject: subject.into(),
        reason: reason.into(),
        remedy: remedy.into(),
        link,
    }
}

fn guarantee(facts: &Facts) -> Vec<Finding> {
    let found = finding(
        "guarantee",
        Severity::Warning,
        "processing.guarantee",
        "after a crash, records may be processed twice or lost, which makes counts and sums wrong",
        "set exactly_once_v2, or make the processing idempotent",
        "guarantees.md#at-least-once",
    );
    if facts.is_exactly_once { Vec::new() } else { vec![found] }
}

/// Finds readers that have committed past the last stable offset, and so have read records that may still be aborted.
fn readers(facts: &Facts) -> Vec<Finding> {
    let uncommitted = facts
        .readers
        .iter()
        .filter(|reader| reader.committed > reader.last_stable_offset);
    let found = uncommitted.map(|reader| {
        let reason = format!(
            "the group has read {} up to offset {}, past the last stable offset {}, so it also receives records of \
             aborted transactions",
            reader.partition, reader.committed, reader.last_stable_offset
        );
        let remedy = "set isolation.level=read_committed in its consumers";
        finding(
            "uncommitted-reader",
            Severity::Error,
            &reader.group,
            reason,
            remedy,
            "guarantees.md#exactly-once",
        )
    });
    found.collect()
}

fn settings(facts: &Facts) -> Vec<Finding> {
    let found = facts.settings.iter().map(|(key, message)| {
        // Offsets that a client auto-commits are not part of a transaction.
        let is_auto_commit = key.ends_with("enable.auto.commit");
        let (rule, severity) = match is_auto_commit {
            true => ("auto-commit", Severity::Warning),
            false => ("setting", Severity::Note),
        };
        let (remedy, link) = match key.as_str() {
            "processing.order" => ("see the guide on time and order", "event-time.md"),
            _ => ("change the setting, or remove it", "production.md"),
        };
        finding(rule, severity, key, message, remedy, link)
    });
    found.collect()
}

fn shared_identity(facts: &Facts) -> Vec<Finding> {
    let mut hosts: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for member in facts.group.iter().flat_map(|group| &group.members) {
        if let Some(process) = &member.process_id {
            let of = hosts.entry(process).or_default();
            if !of.contains(&&*member.host) {
                of.push(&member.host);
            }
        }
    }
    let shared = hosts.into_iter().filter(|(_, hosts)| hosts.len() > 1);
    let found = shared.map(|(process, hosts)| {
        let reason = format!(
            "the instances on {} have the same process id and therefore the same transactional ids, so they fence each \
             other",
            hosts.join(" and ")
        );
        let remedy = "stop one of them, and give it a separate, empty state.dir or a different process.id";
        finding(
            "shared-identity",
            Severity::Error,
            process,
            reason,
            remedy,
            "runbooks.md#fenced-loop",
        )
    });
    found.collect()
}

fn tiny_transactions(facts: &Facts) -> Vec<Finding> {
    /// The minimum sample size for a finding.
    const ENOUGH: u64 = 50;
    /// The threshold for too few records per transaction.
    const FEW: u64 = 5;
    /// The threshold for too many transactions per second.
    const MANY: i64 = 50;
    let is_tiny = |topic: &&TopicFacts| {
        let sample = &topic.sample;
        let ended = i64::try_from(sample.transactions).unwrap_or(i64::MAX);
        sample.transactions >= ENOUGH
            && sample.records < sample.transactions.saturating_mul(FEW)
            && ended.saturating_mul(1_000) >= sample.span_ms.saturating_mul(MANY)
    };
    let found = facts.topics.iter().filter(is_tiny).map(|topic| {
        let sample = &topic.sample;
        let reason = format!(
            "the last {} records were written in {} transactions within {} ms; each transaction costs the brokers \
             several writes",
            sample.records, sample.transactions, sample.span_ms
        );
        let remedy = match topic.role {
            Role::Input => "configure the producer to send more records per transaction",
            Role::Output | Role::Own => "increase commit.interval.ms",
        };
        finding(
            "tiny-transactions",
            Severity::Warning,
            &topic.name,
            reason,
            remedy,
            "runbooks.md#lag-grows",
        )
    });
    found.collect()
}

fn random_ids(facts: &Facts) -> Vec<Finding> {
    let random = facts
        .topics_of(Role::Input)
        .filter(|topic| topic.sample.random_ids * 2 > topic.sample.ids);
    let found = random.map(|topic| {
        let (random, ids) = (topic.sample.random_ids, topic.sample.ids);
        let reason = format!(
            "{random} of {ids} event ids are random; if the producer generates them when sending, a resent event gets \
             a new id and cannot be deduplicated"
        );
        let remedy = "generate the id where the event occurs, or derive it from the event's content";
        finding(
            "random-ids",
            Severity::Warning,
            &topic.name,
            reason,
            remedy,
            "stateless.md",
        )
    });
    found.collect()
}

fn slow_transactions(facts: &Facts) -> Vec<Finding> {
    /// The minimum age at which a transaction can count as slow, in milliseconds.
    const MIN_SLOW_MS: i64 = 5_000;
    let prefix = format!("{}-", facts.application_id);
    let limit_ms = facts.commit_interval_ms.saturating_mul(10).max(MIN_SLOW_MS);
    let own = facts
        .transactions
        .iter()
        .filter(|one| one.transactional_id.starts_with(&prefix));
    let slow = own.filter_map(|one| Some((one, one.age_ms.filter(|age_ms| *age_ms > limit_ms)?)));
    let found = slow.map(|(one, age_ms)| {
        let reason = format!(
            "the transaction has been open for {age_ms} ms, but the commit interval is {} ms; the usual cause is a \
             slow call to another system, which is repeated if the transaction aborts",
            facts.commit_interval_ms
        );
        let remedy = "move such calls upstream or downstream of the topology, or give them a short timeout";
        let subject = &one.transactional_id;
        finding(
            "slow-transaction",
            Severity::Warning,
            subject,
            reason,
            remedy,
            "runbooks.md#transaction-timeout",
        )
    });
    found.collect()
}

fn timeouts(facts: &Facts) -> Vec<Finding> {
    if !facts.is_exactly_once {
        return Vec::new();
    }
    let (ours_ms, commit_ms) = (facts.transaction_timeout_ms, facts.commit_interval_ms);
    let mut found = Vec::new();
    let mut add = |severity, reason: String, remedy: String| {
        let subject = "transaction.timeout.ms";
        found.push(finding(
            "timeouts",
            severity,
            subject,
            reason,
            remedy,
            "runbooks.md#transaction-timeout",
        ));
    };
    if let Some(most_ms) = facts.transaction_max_timeout_ms.filter(|most_ms| ours_ms > *most_ms) {
        let reason =
            format!("the value {ours_ms} exceeds the brokers' maximum of {most_ms}; the application will not start");
        add(
            Severity::Error,
            reason,
            format!("set it to {most_ms} or less, or increase transaction.max.timeout.ms on the brokers"),
        );
    }
    if commit_ms > 0 && ours_ms < commit_ms.saturating_mul(3) {
        let reason = format!(
            "the value {ours_ms} is close to the commit interval of {commit_ms} ms; one slow record can make the \
             brokers abort the transaction"
        );
        add(
            Severity::Warning,
            reason,
            "lower commit.interval.ms, or increase transaction.timeout.ms".to_owned(),
        );
    }
    found
}

/// Checks retention. Records carry their event time, and brokers delete by that time.
fn retention(facts: &Facts) -> Vec<Finding> {
    let oldest_ms = facts
        .topics_of(Role::Input)
        .filter_map(|topic| topic.sample.oldest_ms)
        .min();
    let Some(age_ms) = oldest_ms.map(|oldest_ms| facts.now_ms - oldest_ms) else {
        return Vec::new();
    };
    // Dropped records have the time of their drop.
    let dropped = crate::dead_letters::dropped_records_topic(&facts.application_id);
    let written = (facts.topics.iter()).filter(|topic| topic.role != Role::Input && topic.name != dropped);
    let found = written.filter_map(|topic| {
        let kept_ms = retention_ms(|key| topic.configs.get(key).map(String::as_str))?;
        let reason = format!(
            "the topic's retention.ms is {kept_ms}, but the input has events that are {age_ms} ms old; their results \
             will be deleted soon after they are written"
        );
        (kept_ms < age_ms).then(|| Finding::of_expired_output(&topic.name, &reason))
    });
    found.collect()
}

impl Finding {
    /// Creates the finding for a thread that mostly waits for its disk.
    #[must_use]
    pub fn of_disk_wait(instance: &str, thread: usize, percent: u64) -> Self {
        let reason = format!("thread {thread} waits for its disk {percent} % of the time");
        let remedy = "if lag grows, give the instance more memory, or its volume more IOPS";
        finding(
            "disk-wait",
            Severity::Note,
            instance,
            reason,
            remedy,
            "runbooks.md#cache-misses",
        )
    }

    /// Creates the finding for a topic that deletes records as soon as they are written.
    #[must_use]
    pub fn of_expired_output(topic: &str, reason: &str) -> Self {
        let remedy = format!(
            "kafka-configs.sh --alter --entity-type topics --entity-name {topic} --add-config retention.ms=-1 (or any \
             value above the age of the events); with stop.on.expired.output=true, the application stops instead of \
             writing such records"
        );
        finding(
            "retention",
            Severity::Error,
            topic,
            reason,
            remedy,
            "runbooks.md#expired-output",
        )
    }
}

fn split_keys(facts: &Facts) -> Vec<Finding> {
    let split = facts
        .topics_of(Role::Input)
        .filter(|topic| !topic.sample.split_keys.is_empty());
    let found = split.map(|topic| {
        let keys = topic.sample.split_keys.join(", ");
        let reason = format!(
            "the same key appears in several partitions ({keys}), so its events are split across tasks and are not \
             ordered"
        );
        let remedy =
            "use one partitioner for all producers (murmur2, Java's default). Records from before a `streams reshard` \
             are harmless unless they are reprocessed";
        finding("split-keys", Severity::Error, &topic.name, reason, remedy, "stateless.md")
    });
    found.collect()
}

fn held_back(facts: &Facts) -> Vec<Finding> {
    /// The age below which an open transaction is not reported.
    const OLD_MS: i64 = 60_000;
    let mut found = Vec::new();
    for holder in facts.topics.iter().filter_map(|topic| topic.holders.first()) {
        let subject = format!("{}-{}", holder.topic, holder.partition);
        let id = holder.transactional_id.as_ref();
        let coordinated = facts.transactions.iter().find(|one| id == Some(&one.transactional_id));
        let age_ms = coordinated.and_then(|one| one.age_ms).unwrap_or(0);
        let (severity, who, remedy) = match &holder.transactional_id {
            None => {
                let abort = format!(
                    "streams txn abort --topic {} --partition {} --apply",
                    holder.topic, holder.partition
                );
                let who = format!("producer {} (unknown to every coordinator)", holder.producer_id);
                (Severity::Error, who, abort)
            }
            Some(id) if age_ms > OLD_MS => {
                let remedy =
                    format!("restart the application that owns it, or run: streams txn abort --id {id} --apply");
                (Severity::Warning, id.clone(), remedy)
            }
            Some(_) => continue,
        };
        let reason = format!(
            "an open transaction of {who} blocks the partition at offset {}; read_committed consumers cannot read past \
             it. Aborting it loses its records, even if its other partitions are committed",
            holder.start_offset
        );
        let link = "runbooks.md#stuck-last-stable-offset";
        found.push(finding("held-back", severity, subject, reason, remedy, link));
    }
    found
}

fn replicas(facts: &Facts) -> Vec<Finding> {
    const LINK: &str = "runbooks.md#replicas-are-missing";
    let mut found = Vec::new();
    for topic in facts
        .topics
        .iter()
        .filter(|topic| topic.partitions > 0 && topic.replicas > 0)
    {
        let least = topic
            .configs
            .get("min.insync.replicas")
            .and_then(|least| least.parse::<usize>().ok());
        let mut add = |severity, reason: String, remedy: &str| {
            found.push(finding("replicas", severity, &topic.name, reason, remedy, LINK));
        };
        if topic.in_sync < topic.replicas {
            let reason = format!("only {} of {} replicas are in sync", topic.in_sync, topic.replicas);
            add(Severity::Warning, reason, "start the brokers that are down");
        }
        // These services keep the records in object storage.
        let is_diskless = |name: &String| name.starts_with("automq.") || name.starts_with("warpstream.");
        if facts.brokers > 1 && topic.replicas == 1 && !topic.configs.keys().any(is_diskless) {
            let reason =
                "the topic has only one replica; acknowledged records are lost if that broker's disk fails".to_owned();
            add(
                Severity::Warning,
                reason,
                "increase its replicas to three with kafka-reassign-partitions.sh, and set replication.factor for new \
                 topics",
            );
        } else if topic.replicas > 2 && least == Some(1) {
            let reason = "min.insync.replicas is 1; records acknowledged by only one broker can be lost".to_owned();
            add(Severity::Warning, reason, "set min.insync.replicas=2");
        } else if topic.replicas > 1 && least >= Some(topic.replicas) {
            let reason = "min.insync.replicas needs all replicas, so each broker restart blocks writes".to_owned();
            add(
                Severity::Note,
                reason,
                "add a replica with kafka-reassign-partitions.sh",
            );
        }
    }
    found
}

/// Checks event times, because stream time follows the highest one.
fn clock(facts: &Facts) -> Vec<Finding> {
    const TOLERATED_MS: i64 = 60_000;
    let ahead = |topic: &TopicFacts| {
        let ahead_ms = topic.sample.newest_ms? - facts.now_ms;
        (ahead_ms > TOLERATED_MS).then_some(ahead_ms)
    };
    let inputs = facts
        .topics_of(Role::Input)
        .filter_map(|topic| Some((topic, ahead(topic)?)));
    let found = inputs.map(|(topic, ahead_ms)| {
        let reason = format!(
            "the topic has an event {ahead_ms} ms in the future; windows will close early and their events will be \
             dropped as late"
        );
        let remedy = "fix the producer's clock, or use a timestamp extractor that reads another field";
        finding("clock", Severity::Error, &topic.name, reason, remedy, "windows.md")
    });
    found.collect()
}

fn missing(facts: &Facts) -> Vec<Finding> {
    // The application creates its internal topics when it starts.
    let missing = facts
        .topics
        .iter()
        .filter(|topic| topic.partitions == 0 && topic.role != Role::Own);
    let found = missing.map(|topic| {
        let remedy = "run `streams topics --apply` with the application's own binary; it creates the topic with the settings that it needs";
        let reason = "the topic does not exist; the application waits for it and then stops";
        finding(
            "missing-topic",
            Severity::Error,
            &topic.name,
            reason,
            remedy,
            "runbooks.md#stuck-group",
        )
    });
    found.collect()
}
