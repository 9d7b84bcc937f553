//! Internal topics with unsafe settings, and internal topics that the brokers do not create.

use std::process::Command;

use streams_dsl::upgrade::Upgrade;
use streams_dsl::{Grouped, HOUR, StreamsConfig, TimeWindows};
use streams_testkit::Kafka;
use streams_tests::local::{LIMIT, Local, stop, wait_error};
use streams_tests::{peers, unique};

const PROTOCOLS: [&str; 3] = ["streams", "classic", "consumer"];

/// Runs each `kafka-configs.sh` command of an error in a shell, as printed.
pub(crate) fn follow_remedies(kafka: &Kafka, error: &str) {
    let libs = peers::jars(peers::CURRENT);
    let tool = format!(
        "java -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp '{}/*' org.apache.kafka.tools.ConfigCommand",
        libs.display()
    );
    let commands = error
        .split('`')
        .filter_map(|part| part.strip_prefix("kafka-configs.sh"));
    let commands: Vec<&str> = commands.collect();
    assert!(!commands.is_empty(), "no command: {error}");
    for arguments in commands {
        let command = format!("{tool}{}", arguments.replace("SERVER", kafka.bootstrap()));
        let output = Command::new("sh").args(["-c", &command]).output().unwrap();
        assert!(output.status.success(), "{command}: {output:?}");
    }
    // The broker applies changes in order, so it has the new settings once it knows this topic.
    kafka.create_topic(&unique("behind"), 1, &[]).unwrap();
}

/// Counts per hour after a repartition.
fn hourly(protocol: &str) -> Local {
    let app = Local::new("hourly", &[("in", 1), ("out", 1)], |builder, names| {
        let stream = builder.stream::<String, String>(names.of("in"));
        let grouped = stream
            .select_key(|key, _| key.clone())
            .group_by_key_with(Grouped::named("keys"));
        let counts = grouped
            .windowed_by(TimeWindows::of(HOUR).grace(std::time::Duration::ZERO))
            .count("hours")
            .to_stream();
        let hours = counts.map(|key, count| (key.window.start_ms.to_string(), *count));
        hours.to(names.of("out"));
    });
    app.with_protocol(protocol)
}

#[test]
fn unsafe_settings_block_startup_and_the_printed_commands_fix_them() {
    for protocol in PROTOCOLS {
        let app = hourly(protocol);
        let (repartition, changelog) = (format!("{}-keys-repartition", app.id), app.changelog("hours"));
        let restamping = [
            ("message.timestamp.type", "LogAppendTime"),
            ("cleanup.policy", "compact"),
        ];
        app.kafka().create_topic(&repartition, 1, &restamping).unwrap();
        app.kafka()
            .create_topic(&changelog, 1, &[("retention.ms", "60000")])
            .unwrap();
        app.produce("in", &[("a", Some("x"), 7_200_001)]);
        let error = wait_error(&app.start());
        for words in [&repartition, "LogAppendTime", "compact", &changelog, "60000"] {
            assert!(error.contains(words), "{protocol}, {words}: {error}");
        }
        let committed = app.kafka().topics().committed_offsets(&app.id, app.name("in"));
        assert!(committed.unwrap().values().all(|offset| *offset <= 0));
        if protocol == "streams" {
            follow_remedies(app.kafka(), &error);
            let streams = app.start();
            let collector = app.kafka().collector();
            collector.wait_for_count(app.name("out"), 1, LIMIT).unwrap();
            stop(&streams);
            assert_eq!(app.counts("out")[0].0, "7200000");
        }
    }
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn failed_internal_topic_creation_stops_with_the_broker_reason() {
    let cases = [
        ("streams", "replication.factor", "3", "only 1 broker"),
        ("classic", "replication.factor", "3", "only 1 broker"),
        ("streams", "topic.compression.type", "shred", "shred"),
        ("consumer", "topic.no.such.setting", "1", "no.such.setting"),
    ];
    let apps = cases.map(|(protocol, key, value, reason)| (hourly(protocol).with(key, value), reason));
    // The topic of dropped records has the same settings, and would fail first.
    for (app, _) in &apps {
        let dropped = format!("{}-dropped-records", app.id);
        app.kafka().create_topic(&dropped, 1, &[]).unwrap();
    }
    let instances = apps.each_ref().map(|(app, _)| app.start());
    for ((app, reason), streams) in apps.iter().zip(&instances) {
        let error = wait_error(streams);
        assert!(error.contains(reason) && error.contains(&app.id), "{reason}: {error}");
    }
    drop(instances);
    let corrections = [
        ("replication.factor", "1"),
        ("replication.factor", "1"),
        ("topic.compression.type", "lz4"),
    ];
    for (((app, _), (key, value)), (protocol, ..)) in apps.into_iter().zip(corrections).zip(cases) {
        if protocol == "streams" {
            let upgrade = Upgrade::new(StreamsConfig::new(&app.id, app.kafka().bootstrap()));
            upgrade
                .saved_in(app.state.path().join("upgrade.json"))
                .apply(|_| {})
                .unwrap();
        }
        stop(&app.start_running_with(key, value));
    }
}

/// Kafka treats `.` and `_` in topic names as the same character.
#[test]
fn topic_name_collision_blocks_startup_until_it_is_resolved() {
    let app = Local::new("collision", &[("in", 1)], |builder, names| {
        builder
            .stream::<String, String>(names.of("in"))
            .group_by_key()
            .count("a.b");
    });
    let other = app.changelog("a_b");
    app.kafka().create_topic(&other, 1, &[]).unwrap();
    let error = wait_error(&app.start());
    assert!(error.contains("collides") && error.contains(&other), "{error}");
    app.kafka().topics().delete(&other).unwrap();
    stop(&app.start_running());
}

#[test]
fn the_brokers_stamp_new_inputs_that_have_a_timestamp_extractor() {
    use streams_core::kafka::inspect::{Inspector, NewTopics, create_topics};
    let [id, extracted, plain] = ["app", "extracted", "plain"].map(streams_tests::unique);
    let builder = streams_dsl::StreamsBuilder::new();
    let consumed = streams_dsl::Consumed::<String, i64>::default().timestamps_by(|_, time_ms, _| *time_ms);
    builder
        .stream_with(&extracted, consumed)
        .merge(&builder.stream(&plain))
        .to(&format!("{id}.out"));
    let config = streams_dsl::StreamsConfig::new(&id, streams_tests::broker().bootstrap());
    let wanted = NewTopics {
        partitions: 1,
        retention_ms: -1,
        applies: false,
    };
    let topics = create_topics(&Inspector::new(&config).unwrap(), &builder.build().unwrap(), &wanted).unwrap();
    let stamped = topics
        .iter()
        .filter(|topic| topic.configs.iter().any(|(_, value)| value == "LogAppendTime"));
    assert_eq!(Vec::from_iter(stamped.map(|topic| &topic.name)), [&extracted]);
}
