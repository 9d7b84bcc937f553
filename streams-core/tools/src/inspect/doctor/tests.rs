//! One test for each of ten common exactly-once mistakes, followed by tests of the other rules.
#![allow(clippy::unwrap_used, missing_docs)]

use super::*;
use crate::inspect::MemberReport;

const NOW_MS: i64 = 1_800_000_000_000;

/// Returns the facts of a healthy application.
fn healthy() -> Facts {
    let topic = |name: &str, role| TopicFacts {
        name: name.to_owned(),
        role,
        partitions: 4,
        replicas: 3,
        in_sync: 3,
        configs: [
            ("cleanup.policy", "delete"),
            ("retention.ms", "604800000"),
            ("min.insync.replicas", "2"),
        ]
        .map(|(key, value)| (key.to_owned(), value.to_owned()))
        .into(),
        sample: Sample {
            records: 1_000,
            transactions: 10,
            span_ms: 1_000,
            oldest_ms: Some(NOW_MS - 60_000),
            newest_ms: Some(NOW_MS),
            ids: 100,
            ..Sample::default()
        },
        ..TopicFacts::default()
    };
    Facts {
        application_id: "billing".to_owned(),
        is_exactly_once: true,
        commit_interval_ms: 100,
        transaction_timeout_ms: 10_000,
        brokers: 3,
        transaction_max_timeout_ms: Some(900_000),
        topics: vec![topic("usage", Role::Input), topic("invoices", Role::Output)],
        now_ms: NOW_MS,
        ..Facts::default()
    }
}

/// Returns the finding that a change causes, and asserts that only this rule reports it.
#[track_caller]
fn finds(rule: &str, mistake: impl FnOnce(&mut Facts)) -> Finding {
    let mut facts = healthy();
    assert_eq!(facts.findings(), [], "nothing is wrong before");
    mistake(&mut facts);
    let found = facts.findings();
    assert_eq!(found.iter().map(|finding| finding.rule).collect::<Vec<_>>(), [rule]);
    found.into_iter().next().unwrap()
}

fn input(facts: &mut Facts) -> &mut TopicFacts {
    facts.topics.first_mut().unwrap()
}

fn output(facts: &mut Facts) -> &mut TopicFacts {
    facts.topics.last_mut().unwrap()
}

fn transaction(id: &str, age_ms: i64) -> TransactionReport {
    TransactionReport {
        transactional_id: id.to_owned(),
        producer_id: 7,
        producer_epoch: 0,
        state: "Ongoing".to_owned(),
        age_ms: Some(age_ms),
        timeout_ms: 10_000,
        coordinator: 1,
        partitions: Vec::new(),
    }
}

#[test]
fn mistake_1_guarantee_is_not_exactly_once() {
    finds("guarantee", |facts| facts.is_exactly_once = false);
}

#[test]
fn mistake_2_consumer_reads_uncommitted_results() {
    let found = finds("uncommitted-reader", |facts| {
        facts.readers = vec![ReaderFacts {
            group: "reports".to_owned(),
            partition: "invoices-0".to_owned(),
            committed: 11,
            last_stable_offset: 10,
        }];
    });
    assert!(found.remedy.contains("read_committed") && found.subject == "reports");
}

#[test]
fn mistake_3_a_client_commits_offsets_by_itself() {
    finds("auto-commit", |facts| {
        let told = (
            "consumer.enable.auto.commit".to_owned(),
            "it is always `false`".to_owned(),
        );
        facts.settings.push(told);
    });
}

#[test]
fn mistake_4_instances_share_their_transactional_ids() {
    let found = finds("shared-identity", |facts| {
        let member = |process: &str, host: &str| MemberReport {
            process_id: Some(process.to_owned()),
            host: host.to_owned(),
            ..MemberReport::default()
        };
        let members = vec![
            member("p", "/10.0.0.1"),
            member("p", "/10.0.0.1"),
            member("q", "/10.0.0.1"),
            member("p", "/10.0.0.2"),
        ];
        facts.group = Some(GroupReport {
            members,
            ..GroupReport::default()
        });
    });
    assert_eq!((found.subject.as_str(), found.severity), ("p", Severity::Error));
}

#[test]
fn mistake_5_transactions_are_tiny_and_many() {
    finds("tiny-transactions", |facts| output(facts).sample.transactions = 900);
    let mut seldom = healthy();
    output(&mut seldom).sample.transactions = 900;
    output(&mut seldom).sample.span_ms = 900_000;
    assert_eq!(seldom.findings(), [], "one a second harms nobody");
}

#[test]
fn mistake_6_event_ids_are_random() {
    finds("random-ids", |facts| input(facts).sample.random_ids = 99);
}

#[test]
fn mistake_7_a_transaction_waits_for_another_system() {
    finds("slow-transaction", |facts| {
        facts.transactions = vec![
            transaction("billing-p-1", 8_000),
            transaction("billing-p-2", 90),
            transaction("others-p-1", 8_000),
        ];
    });
}

#[test]
fn mistake_8_time_limits_contradict_each_other() {
    let found = finds("timeouts", |facts| facts.transaction_timeout_ms = 900_001);
    assert_eq!(found.severity, Severity::Error);
    finds("timeouts", |facts| facts.commit_interval_ms = 5_000);
}

#[test]
fn mistake_9_results_of_old_events_are_deleted_by_their_age() {
    let old = |facts: &mut Facts| input(facts).sample.oldest_ms = Some(NOW_MS - 604_800_001);
    assert_eq!(finds("retention", old).subject, "invoices");
    for (key, value) in [
        ("retention.ms", "-1"),
        ("cleanup.policy", "compact"),
        ("message.timestamp.type", "LogAppendTime"),
    ] {
        let mut facts = healthy();
        old(&mut facts);
        output(&mut facts).configs.insert(key.to_owned(), value.to_owned());
        assert_eq!(facts.findings(), [], "{key}={value}");
    }
}

#[test]
fn mistake_10_one_key_is_in_several_partitions() {
    finds("split-keys", |facts| {
        input(facts).sample.split_keys.push("web".to_owned())
    });
}

#[test]
fn hanging_transaction_is_reported_with_the_abort_command() {
    let holder = |id: Option<&str>| BlockingProducer {
        topic: "usage".to_owned(),
        partition: 2,
        start_offset: 41,
        producer_id: 7,
        producer_epoch: 0,
        coordinator_epoch: 0,
        last_write_ms: 0,
        transactional_id: id.map(str::to_owned),
    };
    let found = finds("held-back", |facts| input(facts).holders.push(holder(None)));
    assert_eq!(found.remedy, "streams txn abort --topic usage --partition 2 --apply");
    assert!(
        found.reason.contains("Aborting it loses its records"),
        "{}",
        found.reason
    );
    finds("held-back", |facts| {
        input(facts).holders.push(holder(Some("shop-1")));
        facts.transactions.push(transaction("shop-1", 60_001));
    });
    let mut busy = healthy();
    input(&mut busy).holders.push(holder(Some("shop-1")));
    busy.transactions.push(transaction("shop-1", 10));
    assert_eq!(busy.findings(), []);
}

#[test]
fn insufficient_replication_is_reported() {
    finds("replicas", |facts| output(facts).in_sync = 2);
    let mirrored = finds("replicas", |facts| {
        (output(facts).replicas, output(facts).in_sync) = (2, 2);
        output(facts)
            .configs
            .insert("min.insync.replicas".to_owned(), "2".to_owned());
    });
    assert!(mirrored.reason.contains("blocks writes"), "{mirrored:?}");
    finds("replicas", |facts| {
        output(facts)
            .configs
            .insert("min.insync.replicas".to_owned(), "1".to_owned());
    });
    finds("replicas", |facts| {
        (output(facts).replicas, output(facts).in_sync) = (1, 1)
    });
}

#[test]
fn missing_topics_and_permissions_are_reported() {
    let found = finds("permission", |facts| output(facts).lacking.push("Write"));
    assert!(
        found.remedy.contains("kafka-acls.sh") && found.remedy.contains("--operation Write --topic invoices"),
        "{found:?}"
    );
    finds("missing-topic", |facts| input(facts).partitions = 0);
}

#[test]
fn unreachable_outdated_or_mixed_version_brokers_are_reported() {
    let classic = BrokerFacts {
        is_supported: true,
        ..BrokerFacts::default()
    };
    finds("broker", |facts| {
        facts.silent_brokers.push(("broker 2".into(), "refused".into()))
    });
    finds("version", |facts| facts.offers.push(BrokerFacts::default()));
    for protocol in [GroupProtocol::Streams, GroupProtocol::Consumer] {
        finds("version", |facts| {
            facts.group_protocol = Some(protocol);
            facts.offers.push(classic.clone());
        });
    }
    let newer = BrokerFacts {
        requests: [(0, 13)].into(),
        ..classic.clone()
    };
    finds("mixed-versions", |facts| {
        facts.group_protocol = Some(GroupProtocol::Auto);
        facts.offers = vec![classic, newer];
    });
}

#[test]
fn future_event_timestamp_is_reported() {
    finds("clock", |facts| {
        input(facts).sample.newest_ms = Some(NOW_MS + 3_600_000)
    });
}

/// Every rule links to a heading of the guide.
#[test]
fn guide_links_resolve() {
    let source = concat!(include_str!("rules.rs"), include_str!("cluster.rs"));
    let links: Vec<&str> = source
        .split('"')
        .filter(|text| text.contains(".md") && !text.contains(' '))
        .collect();
    assert!(links.len() >= 14, "{links:?}");
    for link in links {
        let (page, heading) = link.split_once('#').unwrap_or((link, ""));
        let path = format!("{}/.docs/guide/src/{page}", env!("CARGO_MANIFEST_DIR"));
        let text = std::fs::read_to_string(&path).unwrap_or_else(|error| format!("{path}: {error}"));
        let headings = text.lines().filter(|line| line.starts_with('#'));
        let mut anchors = headings.map(|line| line.trim_start_matches('#').trim().to_lowercase().replace(' ', "-"));
        assert!(
            text.starts_with('#') && (heading.is_empty() || anchors.any(|anchor| anchor == heading)),
            "{link}"
        );
    }
}
