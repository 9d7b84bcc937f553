//! Under at-least-once, a crash can deliver one topic's records and lose another's. A row that marks a record as seen must
//! not outlive that record's results. The test driver delivers everything, so these tests drive a core.

use std::sync::Arc;

use streams_core::config::ProcessingGuarantee;
use streams_core::runtime::{CoreParts, Effect, GroupIdentity, StreamThreadCore};
use streams_core::test_driver::{LogRecord, MemoryBroker, MemoryShell};
use streams_core::topics::Topics;
use streams_core::topology::InternalTopicDefaults;
use streams_core::{TaskId, TopicPartition};
use streams_dsl::prelude::*;
use streams_state::TaskState;

use super::orders::{T, options};

const SEEN: &str = "app-n-items-changelog";
const RESULTS: [&str; 2] = ["out", "app-n-changelog"];

fn all_topics() -> impl Iterator<Item = &'static str> {
    ["in", SEEN].into_iter().chain(RESULTS)
}

fn partition(topic: &str) -> TopicPartition {
    TopicPartition::new(topic, 0)
}

fn start(build: impl Fn(&StreamsBuilder)) -> StreamThreadCore {
    let config = StreamsConfig::new("app", "").processing_order(ProcessingOrder::Arrival);
    let topology = crate::common::built(build).with_time_settings(&config);
    let plan = topology.plan("app", &InternalTopicDefaults::default()).unwrap();
    let mut topics = Topics::new("app");
    for topic in all_topics() {
        topics.set_partitions(topic, 1);
    }
    let mut settings = options().settings;
    settings.guarantee = ProcessingGuarantee::AtLeastOnce;
    let parts = CoreParts {
        settings,
        topology: Arc::new(topology),
        plan: Arc::new(plan),
        topics: Arc::new(topics),
        handlers: Arc::default(),
        globals: Arc::default(),
        opener: Box::new(|task: TaskId, specs| TaskState::in_memory(&task.to_string(), specs)),
        kept: Arc::default(),
        queries: Arc::default(),
    };
    let mut core = StreamThreadCore::new(parts, T);
    let member = GroupIdentity {
        member_id: "member".to_owned(),
        member_epoch: 1,
    };
    core.on_assigned(member, [TaskId::new(0, 0)]);
    core
}

/// Runs a new instance. It dies in the send with the index `torn_send`, of which only the seen rows arrive.
fn run_instance(broker: &mut MemoryBroker, build: impl Fn(&StreamsBuilder), torn_send: Option<usize>) {
    let (mut core, mut shell, mut sends) = (start(build), MemoryShell::new("app-1"), 0);
    for now_ms in (T..T + 2_000).step_by(100) {
        core.accept(&mut shell.fetch(broker, 100)).unwrap();
        core.process(now_ms, usize::MAX).unwrap();
        core.request_commit();
        while let Some(effect) = core.next_effect(now_ms).unwrap() {
            let is_send = matches!(effect, Effect::Send { .. });
            let ends = RESULTS.map(|topic| broker.log(&partition(topic)).unwrap().high_watermark());
            shell.perform(effect, &mut core, broker, now_ms).unwrap();
            if is_send && torn_send == Some(sends) {
                for (topic, end) in RESULTS.into_iter().zip(ends) {
                    broker.log_mut(&partition(topic)).unwrap().truncate(end);
                }
                return;
            }
            sends += usize::from(is_send);
        }
    }
    assert_eq!(torn_send, None, "the instance did not crash");
}

fn write(broker: &mut MemoryBroker, key: &str, item: i64, time_ms: i64) {
    let record = LogRecord {
        offset: 0,
        timestamp_ms: time_ms,
        key: Some(key.as_bytes().to_vec()),
        value: Some(item.to_be_bytes().to_vec()),
        headers: streams_core::Headers::default(),
    };
    broker.log_mut(&partition("in")).unwrap().append(record, None);
}

#[track_caller]
fn assert_counts_both_items(build: impl Fn(&StreamsBuilder) + Copy) {
    for torn_send in [None, Some(0), Some(1)] {
        let mut broker = MemoryBroker::default();
        for topic in all_topics() {
            broker.create_topic(topic, 1);
        }
        write(&mut broker, "ann", 7, T - 3);
        run_instance(&mut broker, build, None);
        write(&mut broker, "ann", 8, T - 2);
        run_instance(&mut broker, build, torn_send);
        write(&mut broker, "ann", 7, T - 1);
        // This closes the hour.
        write(&mut broker, "bob", 9, T);
        run_instance(&mut broker, build, None);
        let records = broker.read_committed("out").into_iter();
        let counts = records.map(|(_, record)| i64::from_be_bytes(record.value.unwrap().try_into().unwrap()));
        assert_eq!(counts.max(), Some(2), "{torn_send:?}");
    }
}

#[test]
fn count_distinct_loses_no_item() {
    assert_counts_both_items(|b| {
        let grouped = b.stream::<String, i64>("in").group_by_key();
        grouped.count_distinct(|_, item| *item, "n").to_stream().to("out");
    });
}

#[test]
fn windowed_count_distinct_loses_no_item() {
    for is_final in [false, true] {
        assert_counts_both_items(|b| {
            let mut hours = b
                .stream::<String, i64>("in")
                .group_by_key()
                .windowed_by(TimeWindows::of(HOUR));
            if is_final {
                hours = hours.emit_strategy(EmitStrategy::OnWindowClose);
            }
            hours.count_distinct(|_, item| *item, "n").to_stream().to("out");
        });
    }
}

#[test]
fn a_replayed_record_is_not_its_own_duplicate() {
    assert_counts_both_items(|b| {
        let unique = b
            .stream::<String, i64>("in")
            .drop_duplicates_by(HOUR, |_, item| *item, "n-items");
        unique.group_by_key().count("n").to_stream().to("out");
    });
}
