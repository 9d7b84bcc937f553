//! Under at-least-once, a crash can deliver one topic's records and lose another's. A row that marks a record as seen or emitted
//! must not outlive that record's results. The test driver delivers everything, so these tests drive a core.

use std::sync::Arc;

use streams_core::config::ProcessingGuarantee;
use streams_core::runtime::{CoreParts, Effect, GroupIdentity, StreamThreadCore};
use streams_core::test_driver::{LogRecord, MemoryBroker, MemoryShell, broker_of};
use streams_core::topics::Topics;
use streams_core::topology::{InternalTopicDefaults, plan_of};
use streams_core::{TaskId, TopicPartition};
use streams_dsl::prelude::*;
use streams_state::TaskState;

use super::orders::{self, T, options};

const SEEN: &str = "app-n-items-changelog";

/// A key, a value and an event time.
type Input = (&'static str, i64, i64);

/// The instance dies in the send with this index, of which only the records of one topic arrive.
#[derive(Clone, Copy, Debug)]
struct Crash<'a> {
    send: usize,
    delivered: &'a str,
}

fn partition(topic: &str) -> TopicPartition {
    TopicPartition::new(topic, 0)
}

fn start(broker: &MemoryBroker, build: impl Fn(&StreamsBuilder)) -> StreamThreadCore {
    let config = StreamsConfig::new("app", "").processing_order(ProcessingOrder::Arrival);
    let topology = crate::common::built(build).with_time_settings(&config);
    let plan = plan_of(&topology, "app", &InternalTopicDefaults::default()).unwrap();
    let tasks = Vec::from_iter(plan.subtopologies.iter().map(|sub| TaskId::new(sub.id, 0)));
    let mut topics = Topics::new("app");
    for topic in broker.topic_names() {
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
    core.on_assigned(member, tasks);
    core
}

/// Runs a new instance, and returns the number of its complete sends.
fn run_instance(broker: &mut MemoryBroker, build: impl Fn(&StreamsBuilder), crash: Option<Crash<'_>>) -> usize {
    let (mut core, mut shell, mut sends) = (start(broker, build), MemoryShell::new("app-1"), 0);
    for now_ms in (T..T + 2_000).step_by(100) {
        core.accept(&mut shell.fetch(broker, 100)).unwrap();
        core.process(now_ms, usize::MAX).unwrap();
        core.request_commit();
        while let Some(effect) = core.next_effect(now_ms).unwrap() {
            let is_send = matches!(effect, Effect::Send { .. });
            let mut ends = Vec::new();
            for topic in broker.topic_names() {
                ends.push((
                    topic.to_owned(),
                    broker.log(&partition(topic)).unwrap().high_watermark(),
                ));
            }
            shell.perform(effect, &mut core, broker, now_ms).unwrap();
            if let Some(crash) = crash.filter(|crash| is_send && crash.send == sends) {
                for (topic, end) in ends {
                    if topic != crash.delivered {
                        broker.log_mut(&partition(&topic)).unwrap().truncate(end);
                    }
                }
                return sends;
            }
            sends += usize::from(is_send);
        }
    }
    assert!(crash.is_none(), "the instance did not crash");
    sends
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

/// Passes each list of inputs to a new instance, and checks the output. Repeats that for every crash of the second instance.
fn check_crashes(
    build: impl Fn(&StreamsBuilder) + Copy,
    inputs: [&[Input]; 3],
    check: impl Fn(&[i64], Option<Crash<'_>>),
) {
    let driver = orders::start(ProcessingOrder::Arrival, options(), build);
    let run = |crash: Option<Crash<'_>>| {
        let (mut broker, mut sends) = (MemoryBroker::default(), Vec::new());
        for topic in broker_of(&driver).topic_names() {
            broker.create_topic(topic, 1);
        }
        for (records, crash) in inputs.into_iter().zip([None, crash, None]) {
            for &(key, value, time_ms) in records {
                write(&mut broker, key, value, time_ms);
            }
            sends.push(run_instance(&mut broker, build, crash));
        }
        let records = broker.read_committed("out").into_iter();
        let values = records.map(|(_, record)| i64::from_be_bytes(record.value.unwrap().try_into().unwrap()));
        check(&values.collect::<Vec<i64>>(), crash);
        sends[1]
    };
    let sends: usize = run(None);
    assert!(sends > 0);
    for send in 0..sends {
        for delivered in broker_of(&driver).topic_names() {
            run(Some(Crash { send, delivered }));
        }
    }
}

fn assert_counts_both_items(build: impl Fn(&StreamsBuilder) + Copy) {
    // The last record closes the hour.
    let inputs: [&[Input]; 3] = [
        &[("ann", 7, T - 3)],
        &[("ann", 8, T - 2)],
        &[("ann", 7, T - 1), ("bob", 9, T)],
    ];
    check_crashes(build, inputs, |counts, crash| {
        let may_repeat = crash.is_some_and(|crash| crash.delivered != SEEN);
        let count = counts.iter().copied().max();
        assert!(
            count == Some(2) || (may_repeat && count == Some(3)),
            "{counts:?} {crash:?}"
        );
    });
}

/// Checks that a buffered 7 is emitted when a record with `key` follows ten minutes later.
fn assert_emits_buffered(key: &'static str, build: impl Fn(&StreamsBuilder) + Copy) {
    let inputs: [&[Input]; 3] = [&[("ann", 7, T - 600_000)], &[(key, 0, T)], &[]];
    check_crashes(build, inputs, |values, crash| {
        assert!(values.contains(&7), "{values:?} {crash:?}");
    });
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
                .windowed_by(TimeWindows::of(HOUR).grace(Duration::ZERO));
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
        let unique = b.stream::<String, i64>("in").drop_duplicates_by(
            DuplicatesWithin::of(HOUR).per_partition(),
            |_, item| *item,
            "n-items",
        );
        unique.group_by_key().count("n").to_stream().to("out");
    });
}

#[test]
fn two_deduplications_lose_no_item() {
    assert_counts_both_items(|b| {
        let unique = b.stream::<String, i64>("in").drop_duplicates_by(
            DuplicatesWithin::of(HOUR).per_partition(),
            |_, item| *item,
            "unique",
        );
        unique
            .group_by_key()
            .count_distinct(|_, item| *item, "n")
            .to_stream()
            .to("out");
    });
}

#[test]
fn suppressed_count_distinct_loses_no_item() {
    assert_counts_both_items(|b| {
        let hours = b
            .stream::<String, i64>("in")
            .group_by_key()
            .windowed_by(TimeWindows::of(HOUR).grace(Duration::ZERO));
        let counts = hours.count_distinct(|_, item| *item, "n");
        counts.suppress(Suppressed::until_window_closes()).to_stream().to("out");
    });
}

#[test]
fn suppress_loses_no_update() {
    assert_emits_buffered("bob", |b| {
        let grouped = b.stream::<String, i64>("in").group_by_key();
        let sums = grouped.reduce(|_, value, sum| sum + value, "sums");
        sums.suppress(Suppressed::until_time_limit(MINUTE))
            .to_stream()
            .to("out");
    });
}

#[test]
fn a_count_window_loses_no_record() {
    assert_emits_buffered("ann", |b| {
        let pairs = b.stream::<String, i64>("in").group_by_key().count_windowed(2);
        pairs.reduce(|_, value, sum| sum + value, "sums").to("out");
    });
}

#[test]
fn a_left_join_loses_no_unmatched_record() {
    assert_emits_buffered("bob", |b| {
        let events = b.stream::<String, i64>("in");
        let nothing = events.filter(|_, _| false);
        events
            .left_join(
                &nothing,
                |_, value, _| *value,
                JoinWindows::of(SECOND).grace(Duration::ZERO),
            )
            .to("out");
    });
}

#[test]
fn a_join_with_grace_loses_no_record() {
    assert_emits_buffered("bob", |b| {
        let events = b.stream::<String, i64>("in");
        let counts = events
            .group_by_key()
            .count(Materialized::<String, i64>::named("counts").versioned(HOUR));
        let grace = Joined::named("counted").grace(MINUTE);
        events.join_table_with(&counts, |_, value, _| *value, grace).to("out");
    });
}

#[test]
fn a_regrouped_table_loses_no_change() {
    for drops_unchanged in [false, true] {
        let build = |b: &StreamsBuilder| {
            let table = b.table::<String, i64>("in");
            let mut all = table.group_by(|_, value| ("all".to_owned(), *value));
            if drops_unchanged {
                all = all.drop_unchanged();
            }
            let sums = all.reduce(|_, new, sum| sum + new, |_, old, sum| sum - old, "sums");
            sums.to_stream().to("out");
        };
        let inputs: [&[Input]; 3] = [&[("ann", 5, T - 1)], &[("ann", 7, T)], &[]];
        check_crashes(build, inputs, |sums, crash| {
            let is_repeated = crash.is_some() && sums.last() == Some(&9);
            assert!(sums.last() == Some(&7) || is_repeated, "{sums:?} {crash:?}");
        });
    }
}

type Cx<'a> = ProcessorContext<'a, String, i64>;

/// Emits each value a second later.
struct Delay;

impl Processor<String, i64, String, i64> for Delay {
    fn process(&mut self, cx: &mut Cx<'_>, record: Record<'_, String, i64>) -> Result<(), BoxError> {
        let timer = Timer::event_time(record.timestamp_ms + 1_000).with_id(*record.value);
        cx.timers::<String>("timers")?.set(cx, record.key, timer)
    }

    fn on_timer(&mut self, cx: &mut Cx<'_>, timer: Record<'_, String, Timer>) -> Result<(), BoxError> {
        let value = timer.value.id;
        Ok(cx.forward(timer.with_value(&value))?)
    }
}

#[test]
fn a_timer_loses_no_result() {
    assert_emits_buffered("bob", |b| {
        b.add_state_store(Stores::timers::<String>("timers"));
        b.stream::<String, i64>("in")
            .process_with(|| Delay, Connect::stores(["timers"]))
            .to("out");
    });
}

/// Holds a key's value until the next one arrives, and drops a repeated value.
struct Previous;

impl Processor<String, i64, String, i64> for Previous {
    fn process(&mut self, cx: &mut Cx<'_>, record: Record<'_, String, i64>) -> Result<(), BoxError> {
        let store = cx.key_value_store::<String, i64>("held")?;
        let held = store.get(cx, record.key)?.map(|row| row.value);
        store.put(cx, record.key, Some(*record.value), record)?;
        if let Some(held) = held.filter(|held| held != record.value) {
            cx.forward(record.with_value(&held))?;
        }
        Ok(())
    }
}

#[test]
fn a_buffering_processor_loses_no_record() {
    for is_cached in [false, true] {
        assert_emits_buffered("ann", |b| {
            b.add_state_store(Stores::key_value::<String, i64>("held").caching(is_cached));
            b.stream::<String, i64>("in")
                .process_with(|| Previous, Connect::stores(["held"]))
                .to("out");
        });
    }
}
