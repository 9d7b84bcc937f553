//! Log bytes that are corrupted on the broker's disk. librdkafka reports them and skips past them, so an application
//! that did the same would lose records silently.

use std::fs::OpenOptions;
use std::os::unix::fs::FileExt as _;
use std::path::{Path, PathBuf};

use streams_core::kafka::group::{EmptyGroupOutcome, GroupTarget, set_offsets};
use streams_core::upgrade::GroupOffset;
use streams_dsl::{KafkaStreams, State};
use streams_testkit::{Kafka, KafkaOptions, wait_until};
use streams_tests::local::{LIMIT, Local, stop};

fn counting() -> Local {
    let kafka: &'static Kafka = Box::leak(Box::new(Kafka::start(KafkaOptions::own_broker()).unwrap()));
    let mut app = Local::on(kafka, "damage", |builder, names| {
        let stream = builder.stream::<String, String>(names.of("in"));
        let latest = stream.group_by_key().reduce(|_, value, _| value.clone(), "latest");
        latest.to_stream().to(names.of("out"));
    });
    app.topic("in", 1, &[]);
    app.topic("out", 1, &[]);
    app
}

/// The first segment of partition 0.
fn segment(folder: &Path, topic: &str) -> Option<PathBuf> {
    std::fs::read_dir(folder).unwrap().find_map(|entry| {
        let path = entry.unwrap().path();
        match path.file_name().is_some_and(|name| *name == *format!("{topic}-0")) {
            true => Some(path.join("00000000000000000000.log")),
            false if path.is_dir() => segment(&path, topic),
            false => None,
        }
    })
}

/// Changes the last byte of the batch with this offset.
fn damage(app: &Local, topic: &str, offset: i64) {
    let path = segment(app.kafka().data_dir().unwrap(), topic).unwrap();
    let bytes = std::fs::read(&path).unwrap();
    // A batch starts with its base offset and its length.
    let begins = |at: usize| i64::from_be_bytes(bytes[at..at + 8].try_into().unwrap());
    let ends = |at: usize| at + 12 + u32::from_be_bytes(bytes[at + 8..at + 12].try_into().unwrap()) as usize;
    let mut at = 0;
    while begins(at) < offset {
        at = ends(at);
    }
    assert_eq!(begins(at), offset, "no batch begins there");
    let last = ends(at) - 1;
    let file = OpenOptions::new().write(true).open(path).unwrap();
    file.write_all_at(&[bytes[last] ^ 1], last as u64).unwrap();
}

fn wait_failed(streams: &KafkaStreams) -> String {
    wait_until("the end", LIMIT, || Ok(streams.state().is_final())).unwrap();
    assert_eq!(streams.state(), State::Error);
    streams.error().unwrap().to_string()
}

#[test]
fn corrupt_input_record_stops_the_application_before_later_records() {
    let app = counting();
    for (value, at) in [("whole", 1), ("spoiled", 2), ("behind", 3)] {
        app.produce("in", &[("k", Some(value), at)]);
    }
    damage(&app, app.name("in"), 1);
    let error = wait_failed(&app.start());
    assert!(error.contains("in-0 at offset 1"), "{error}");
    let values: Vec<String> = app.records("out").iter().map(|record| record.value_text()).collect();
    assert!(values.iter().all(|value| value == "whole"), "{values:?}");
    let committed = app.kafka().topics().committed_offsets(&app.id, app.name("in")).unwrap();
    assert!(committed.get(&0).is_none_or(|offset| *offset <= 1), "{committed:?}");

    assert!(error.contains("move the group's offset past these records"), "{error}");
    let past_the_damage = [GroupOffset {
        topic: app.name("in").to_owned(),
        partition: 0,
        offset: 2,
        leader_epoch: -1,
        metadata: String::new(),
    }];
    let group = GroupTarget::new(app.kafka().bootstrap(), &app.id);
    let is_set = || Ok(set_offsets(&group, &past_the_damage).unwrap() == EmptyGroupOutcome::Done);
    wait_until("the offset to be set", LIMIT, is_set).unwrap();
    let streams = app.start_running();
    app.wait_committed(&streams, "in", 3);
    stop(&streams);
    assert_eq!(app.records("out").last().unwrap().value_text(), "behind");
}

#[test]
fn corrupt_changelog_record_fails_the_restore() {
    let app = counting();
    let streams = app.start_running();
    // Use current timestamps, because a log rolls between an old record and the marker after it.
    let today = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH);
    let today_ms = i64::try_from(today.unwrap().as_millis()).unwrap();
    for (offset, value) in (1..).zip(["whole", "spoiled", "behind"]) {
        app.produce("in", &[(value, Some(value), today_ms)]);
        app.wait_committed(&streams, "in", offset);
    }
    stop(&streams);
    // Behind the first row and the marker of its transaction.
    damage(&app, &app.changelog("latest"), 2);
    app.wipe();
    let error = wait_failed(&app.start());
    assert!(error.contains("latest-changelog"), "{error}");
}
