//! `group.protocol=classic`, on the reference broker and, with `KAFKA_VERSION`, on older ones (`cargo xtask nightly`).

use std::collections::BTreeMap;

use rdkafka::ClientConfig;
use rdkafka::consumer::{BaseConsumer, Consumer as _};
use streams_dsl::{Grouped, KafkaStreams, MINUTE, TimeWindows};
use streams_testkit::{NewRecord, wait_until};
use streams_tests::classic_groups::members;
use streams_tests::local::{LIMIT, Local, expected, stop, wait_error, wait_running};
use streams_tests::{broker, peers};

use crate::cases;

fn classic(case: &str, partitions: i32) -> Local {
    cases::counting(case, partitions).with("group.protocol", "classic")
}

/// Every partition gets a record of each of these keys.
fn feed(app: &Local, partitions: i32, round: i64) {
    let record = |partition| {
        let record = NewRecord::new(format!("k{partition}"), "x");
        record.partition(partition).at(round)
    };
    let records = (0..partitions).map(record);
    app.kafka().produce(app.name("in"), records).unwrap();
}

/// Each key was counted from 1 on without a gap.
fn assert_counted(app: &Local, partitions: i32, rounds: i64) {
    let mut counts: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for (key, count, _) in app.counts("out") {
        counts.entry(key).or_default().push(count);
    }
    assert_eq!(counts.len(), partitions as usize);
    let all: Vec<String> = (1..=rounds).map(|count| count.to_string()).collect();
    for (key, counts) in counts {
        assert_eq!(counts, all, "{key}");
    }
}

/// Returns each member's tasks once the group is stable with the given number of tasks.
fn wait_shared(app: &Local, tasks: &[usize]) {
    let mut seen = Vec::new();
    let shared = wait_until("the tasks to be shared out", LIMIT, || {
        let found = members(app.kafka(), &app.id).unwrap_or_default();
        seen = found.values().map(|member| member.active.len()).collect();
        seen.sort_unstable();
        Ok(seen == tasks)
    });
    shared.unwrap_or_else(|error| panic!("{error}: {seen:?}"));
}

#[test]
fn counts_stay_exact_as_members_join_and_leave() {
    let app = classic("classic-two", 4);
    let first = app.start_running();
    feed(&app, 4, 1);
    let other = tempfile::tempdir().unwrap();
    let second = app.instance_at(other.path());
    second.start().unwrap();
    (2..10).for_each(|round| feed(&app, 4, round));
    wait_shared(&app, &[2, 2]);
    wait_running(&second);
    feed(&app, 4, 10);
    // It leaves the group, so the rebalance does not wait for its session timeout (45 s).
    stop(&second);
    feed(&app, 4, 11);
    wait_shared(&app, &[4]);
    app.wait_lag_0(&first, "in");
    stop(&first);
    assert_counted(&app, 4, 11);
}

#[test]
fn every_guarantee_resumes_at_committed_offsets_after_a_restart() {
    for guarantee in ["exactly_once_v2", "at_least_once", "at_most_once"] {
        let app = classic("classic-guarantee", 1).with_guarantee(guarantee);
        for round in 0..3 {
            let streams = app.start_running();
            app.produce("in", &cases::THREE);
            app.wait_committed(&streams, "in", (round + 1) * 3);
            stop(&streams);
        }
        let counts: Vec<String> = app
            .counts("out")
            .into_iter()
            .map(|(key, count, _)| key + &count)
            .collect();
        assert_eq!(
            counts,
            ["a1", "a2", "b1", "a3", "a4", "b2", "a5", "a6", "b3"],
            "{guarantee}"
        );
    }
}

/// `auto` creates a streams group if the broker supports it, and otherwise a classic group. Each resumes from the
/// other's offsets.
#[test]
fn auto_picks_a_supported_protocol_and_empty_groups_can_switch() {
    let app = cases::counting("classic-auto", 1);
    for protocol in ["auto", "classic", "auto"] {
        let streams = app.start_running_with("group.protocol", protocol);
        app.produce("in", &[("a", Some("x"), 1)]);
        app.wait_lag_0(&streams, "in");
        let is_classic = members(app.kafka(), &app.id).is_some_and(|members| !members.is_empty());
        let old = std::env::var("KAFKA_VERSION").is_ok_and(|version| version.as_str() < "4.2");
        assert_eq!(is_classic, old || protocol == "classic", "{protocol}");
        stop(&streams);
    }
    assert_eq!(
        app.counts("out"),
        expected(&[("a", "1", 1), ("a", "2", 1), ("a", "3", 1)])
    );
}

/// KIP-848: the broker assigns partitions, and a task follows one of its topics.
#[test]
fn consumer_protocol_shares_tasks_or_reports_an_unsupported_broker() {
    let app = cases::counting("consumer-group", 4).with_protocol("consumer");
    if std::env::var("KAFKA_VERSION").is_ok_and(|version| version.as_str() < "4") {
        let error = wait_error(&app.start());
        return assert!(error.contains("Kafka 4.0 or later"), "{error}");
    }
    let first = app.start_running();
    feed(&app, 4, 1);
    let other = tempfile::tempdir().unwrap();
    let second = app.instance_at(other.path());
    second.start().unwrap();
    let tasks = |streams: &KafkaStreams| -> usize {
        let statuses = streams.threads().into_iter().filter_map(|thread| thread.status);
        statuses.map(|status| status.tasks.len()).sum()
    };
    wait_until("the tasks to be shared out", LIMIT, || {
        Ok((tasks(&first), tasks(&second)) == (2, 2))
    })
    .unwrap();
    feed(&app, 4, 2);
    app.wait_lag_0(&first, "in");
    stop(&second);
    wait_until("all tasks to be back", LIMIT, || Ok(tasks(&first) == 4)).unwrap();
    feed(&app, 4, 3);
    app.wait_lag_0(&first, "in");
    stop(&first);
    assert_counted(&app, 4, 3);
}

/// A topology with a repartition topic, changelogs of all kinds of stores, and joined topics.
fn with_internal_topics(protocol: &str) -> Local {
    let mut app = Local::without_topics("classic-topics", |builder, names| {
        let stream = builder.stream::<String, String>(names.of("in"));
        let regrouped = stream.select_key(|_, value| value.clone());
        let grouped = regrouped.group_by_key_with(Grouped::named("by-value"));
        grouped.count("counts").to_stream().to(names.of("out"));
        let windows = TimeWindows::of(MINUTE).grace(MINUTE);
        stream.group_by_key().windowed_by(windows).count("windows");
    });
    app.topic("in", 3, &[]);
    app.topic("out", 1, &[]);
    app.with("group.protocol", protocol)
        .with("topic.max.message.bytes", "500000")
}

/// Returns the partitions and configs of an application's internal topics, by name without the application id.
fn internal_topics(app: &Local) -> BTreeMap<String, (i32, BTreeMap<String, String>)> {
    let names = ["by-value-repartition", "counts-changelog", "windows-changelog"];
    let described = names.map(|name| {
        let topics = app.kafka().topics();
        let topic = format!("{}-{name}", app.id);
        let what = (topics.partitions(&topic).unwrap(), topics.configs(&topic).unwrap());
        (name.to_owned(), what)
    });
    described.into()
}

#[test]
fn the_leader_creates_the_internal_topics() {
    let app = with_internal_topics("classic");
    let streams = app.start_running();
    let ours = internal_topics(&app);
    stop(&streams);
    assert_eq!(ours["by-value-repartition"].0, 3);
    assert_eq!(ours["windows-changelog"].1["cleanup.policy"], "compact,delete");
}

/// Only a streams group marks its repartition topics with the order. A classic group has it in its protocol's name.
#[test]
fn internal_topics_equal_those_of_streams_groups() {
    let [mut classic, streams] = ["classic", "streams"].map(|protocol| {
        let app = with_internal_topics(protocol);
        let streams = app.start_running();
        let topics = internal_topics(&app);
        stop(&streams);
        topics
    });
    let (_, configs) = classic.get_mut("by-value-repartition").unwrap();
    let unmarked = configs.insert("segment.jitter.ms".to_owned(), "1".to_owned());
    assert_eq!(unmarked.as_deref(), Some("0"));
    assert_eq!(classic, streams);
}

#[test]
fn missing_or_mismatched_topics_are_reported() {
    let joined = crate::topics::join("classic-join", 2, 3).with("group.protocol", "classic");
    let error = wait_error(&joined.start());
    assert!(
        error.contains(joined.name("L")) && error.contains("same number of partitions"),
        "{error}"
    );

    let app = classic("classic-count", 2);
    let changelog = app.changelog("c");
    broker().create_topic(&changelog, 5, &[]).unwrap();
    let error = wait_error(&app.start());
    assert!(
        error.contains(&changelog) && error.contains('2') && error.contains('5'),
        "{error}"
    );

    let mut app = Local::without_topics("classic-missing", |builder, names| {
        builder.stream::<String, String>(names.of("in")).to(names.of("out"));
    });
    let missing = app.name_topic("in");
    app.topic("out", 1, &[]);
    let error = wait_error(&app.with("group.protocol", "classic").start());
    assert!(error.contains(&missing) && error.contains("Create them"), "{error}");
}

#[test]
fn a_topic_that_grows_gets_more_tasks() {
    let app = Local::new("classic-grows", &[("in", 1), ("out", 1)], |builder, names| {
        builder.stream::<String, String>(names.of("in")).to(names.of("out"));
    });
    let app = app.with("group.protocol", "classic");
    let streams = app.start_running();
    crate::topics::grow(app.name("in"), 3);
    app.produce_to("in", 2, &[("b", Some("y"), 2)]);
    app.wait_committed_of(&streams, "in", 2, 1);
    stop(&streams);
}

/// Returns an unrelated consumer in the application's group.
fn stranger(app: &Local) -> BaseConsumer {
    let consumer: BaseConsumer = ClientConfig::new()
        .set("bootstrap.servers", app.kafka().bootstrap())
        .set("group.id", &app.id)
        .create()
        .unwrap();
    consumer.subscribe(&[app.name("in")]).unwrap();
    wait_until("the stranger to join", LIMIT, || {
        drop(consumer.poll(std::time::Duration::from_millis(100)));
        Ok(consumer.assignment().is_ok_and(|assignment| assignment.count() > 0))
    })
    .unwrap();
    consumer
}

#[test]
fn live_members_of_another_protocol_are_awaited_then_reported() {
    let app = classic("classic-barred", 1);
    let consumer = stranger(&app);
    let streams = app.start();
    drop(consumer);
    wait_running(&streams);
    stop(&streams);

    let app = classic("classic-barred-for-long", 1).with("main.consumer.session.timeout.ms", "6000");
    let consumer = stranger(&app);
    let streams: KafkaStreams = app.start();
    while !streams.wait_for(std::time::Duration::from_millis(100), streams_dsl::State::is_final) {
        drop(consumer.poll(std::time::Duration::from_millis(10)));
    }
    let error = wait_error(&streams);
    assert!(error.contains("Stop them all"), "{error}");
}

#[test]
fn kafkas_tool_shows_the_members_and_their_partitions() {
    let libs = peers::jars(peers::CURRENT);
    let app = classic("classic-tool", 2);
    let streams = app.start_running();
    app.kafka()
        .produce(app.name("in"), [NewRecord::new("a", "x").partition(1)])
        .unwrap();
    app.wait_committed_of(&streams, "in", 1, 1);
    let tool = "org.apache.kafka.tools.consumer.group.ConsumerGroupCommand";
    let rows = crate::groups_tool::describe_with(tool, &libs, &app.id, &["--members", "--verbose"]);
    let text = rows.concat().join(" ");
    let assigned = format!("{}(0,1)", app.name("in"));
    assert!(
        text.contains(&assigned) || text.contains(&format!("{}:0,1", app.name("in"))),
        "{text}"
    );
    stop(&streams);
}
