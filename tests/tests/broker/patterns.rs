//! Pattern sources with `App`'s defaults: event-time order and rolling deploys.

use std::path::Path;

use streams_core::kafka::group::{GroupTarget, delete_group};
use streams_core::kafka::reset::Reset;
use streams_dsl::prelude::*;
use streams_dsl::{Reprocess, RunUntil, State};
use streams_testkit::{NewRecord, wait_until};
use streams_tests::acls::try_exchange;
use streams_tests::broker;
use streams_tests::classic_groups::members;
use streams_tests::local::{LIMIT, Local, count_text, stop, wait_error, wait_running};
use streams_tests::log_time::now_ms;
use tempfile::TempDir;

use crate::membership::proxy::{METADATA, Proxy};

/// Counts all records. The pattern also matches the output and the internal topics.
fn count_all(builder: &StreamsBuilder, output: &str) {
    let pattern = format!("{}[.-].*", output.trim_end_matches(".out"));
    let input = builder.stream_pattern::<String, String>(&pattern, Consumed::default());
    let counts = input.group_by(|_, _| "all".to_owned()).count("counts");
    counts.to_stream().to(output);
}

fn counting(topics: &[(&str, i32)]) -> Local {
    let topics = [topics, &[("out", 1)]].concat();
    let app = Local::new("pattern", &topics, |builder, names| count_all(builder, names.of("out")));
    app.with("processing.order", "event_time")
}

/// Returns an application whose store gets the input without a repartition topic.
fn counting_by_key() -> Local {
    let app = Local::new("pattern-store", &[("a", 2), ("out", 1)], |builder, names| {
        let pattern = names.of("out").replace(".out", "[.-].*");
        let input = builder.stream_pattern::<String, String>(&pattern, Consumed::default());
        input.group_by_key().count("counts").to_stream().to(names.of("out"));
    });
    app.with("processing.order", "event_time")
}

fn start_at(app: &Local, state: &Path) -> KafkaStreams {
    let streams = app.instance_at(state);
    streams.enable_rolling_deploys().unwrap();
    streams.start().unwrap();
    streams
}

fn start(app: &Local) -> KafkaStreams {
    start_at(app, app.state.path())
}

/// Writes a record to each partition of a topic.
fn fill(app: &Local, short: &str, partitions: i32) {
    let records = (0..partitions).map(|partition| NewRecord::new("key", "x").partition(partition));
    broker().produce(app.name(short), records).unwrap();
}

fn add(app: &mut Local, short: &str, partitions: i32) {
    app.topic(short, partitions, &[]);
    fill(app, short, partitions);
}

/// Waits for `count` results, and requires that they count up from 1.
fn assert_counted(app: &Local, running: &[&KafkaStreams], count: usize) {
    let arrived = wait_until("the counts", LIMIT, || {
        for streams in running {
            assert!(streams.error().is_none(), "{:?}", streams.error());
        }
        Ok(app.records("out").len() >= count)
    });
    let counts = Vec::from_iter(app.counts("out").into_iter().map(|(_, count, _)| count));
    let expected = Vec::from_iter((1..=count).map(|count| count.to_string()));
    assert_eq!(counts, expected, "{arrived:?}");
}

/// Returns whether the coordinator protects a topic's offsets from `OffsetDelete`, as it does from expiry.
fn is_subscribed(app: &Local, short: &str) -> bool {
    const GROUP_SUBSCRIBED_TO_TOPIC: [u8; 2] = [0, 86];
    let string = |text: &str| [&u16::try_from(text.len()).unwrap().to_be_bytes(), text.as_bytes()].concat();
    let (header, one) = ([0, 47, 0, 0, 0, 0, 0, 1, 0, 0], [0, 0, 0, 1]);
    let request = [
        &header[..],
        &string(&app.id),
        &one,
        &string(app.name(short)),
        &one,
        &[0; 4],
    ];
    let response = try_exchange(broker().bootstrap(), &request.concat()).unwrap();
    response.ends_with(&GROUP_SUBSCRIBED_TO_TOPIC)
}

#[test]
fn a_later_and_larger_topic_is_read_by_all_instances() {
    let mut app = counting(&[("a", 2)]).with("auto.offset.reset", "latest");
    let other = TempDir::new().unwrap();
    let (first, second) = (start(&app), start_at(&app, other.path()));
    let wait_for_tasks = |expected: usize| {
        let shared = wait_until("both instances to have tasks", LIMIT, || {
            let members = members(broker(), &app.id).unwrap_or_default();
            let tasks = Vec::from_iter(members.values().map(|member| member.active.len()));
            Ok(tasks.len() == 2 && !tasks.contains(&0) && tasks.iter().sum::<usize>() == expected)
        });
        shared.unwrap();
    };
    wait_for_tasks(4);
    (0..2).for_each(|partition| app.wait_committed_of(&first, "a", partition, 0));
    fill(&app, "a", 2);
    assert_counted(&app, &[&first, &second], 2);

    add(&mut app, "b", 5);
    assert_counted(&app, &[&first, &second], 7);
    assert!(is_subscribed(&app, "b"), "the topic's offsets would expire");
    stop(&first);
    stop(&second);
}

#[test]
fn topics_can_be_added_and_deleted_between_restarts() {
    let mut app = counting(&[("a", 3), ("b", 1)]);
    fill(&app, "a", 3);
    let streams = start(&app);
    assert_counted(&app, &[&streams], 3);
    stop(&streams);

    // The repartition topic now has more partitions than any input.
    broker().topics().delete(app.name("a")).unwrap();
    add(&mut app, "c", 2);
    let streams = start(&app);
    assert_counted(&app, &[&streams], 5);
    let counts = streams.store::<String, i64>("counts").unwrap();
    let count = || counts.get(&"all".to_owned()).ok()?.result.map(|row| row.value);
    wait_until("the count in the store", LIMIT, || Ok(count() == Some(5))).unwrap();
    stop(&streams);
}

/// A record is in process during the deletion, so its task's next commit includes an offset of the deleted topic.
#[test]
fn deleting_a_topic_leaves_the_others_running() {
    for guarantee in ["exactly_once_v2", "at_least_once"] {
        let mut app = Local::without_topics("pattern", |builder, names| {
            let (deleted, pattern) = (names.of("b").to_owned(), names.of("out").replace(".out", "[.-].*"));
            let input = builder.stream_pattern::<String, String>(&pattern, Consumed::default());
            let input = input.peek(move |key, _| {
                if key == "delete" {
                    broker().topics().delete(&deleted).unwrap();
                }
            });
            let counts = input.group_by(|_, _| "all".to_owned()).count("counts");
            counts.to_stream().to(names.of("out"));
        })
        .with("processing.guarantee", guarantee);
        for (short, partitions) in [("a", 1), ("b", 3), ("out", 1)] {
            app.topic(short, partitions, &[]);
        }
        fill(&app, "b", 3);
        let streams = start(&app);
        assert_counted(&app, &[&streams], 3);
        app.produce("b", &[("delete", Some("x"), now_ms())]);
        let is_deleted = || Ok(!broker().topics().list()?.iter().any(|topic| topic == app.name("b")));
        wait_until("the deletion", LIMIT, is_deleted).unwrap();
        fill(&app, "a", 1);
        app.wait_committed(&streams, "a", 1);
        // An abort loses the record of the deleted topic.
        let kept = broker().collect(&format!("{}-counts-repartition", app.id)).unwrap();
        assert_counted(&app, &[&streams], kept.len().max(4));
        stop(&streams);
    }
}

#[test]
fn an_application_waits_while_no_topic_matches() {
    let mut app = counting(&[]);
    let streams = start(&app);
    // A missing topic that is read by name stops the application after 10 s.
    let has_changed = streams.wait_for(std::time::Duration::from_secs(12), |state| state != State::Rebalancing);
    assert!(!has_changed, "{:?}", streams.error());
    add(&mut app, "a", 2);
    assert_counted(&app, &[&streams], 2);

    broker().topics().delete(app.name("a")).unwrap();
    assert!(streams.wait_for(LIMIT, |state| state != State::Running));
    add(&mut app, "b", 1);
    assert_counted(&app, &[&streams], 3);
    stop(&streams);
}

/// The old topic's record is written first, usually before the instance knows the new topic. No partition becomes idle.
#[test]
fn a_new_topic_is_merged_in_event_time_order() {
    let mut app = counting(&[("a", 1)]).with("max.input.delay.ms", &i64::MAX.to_string());
    let streams = start(&app);
    let first_ms = now_ms();
    app.produce("a", &[("key", Some("x"), first_ms)]);
    app.wait_committed(&streams, "a", 1);
    app.topic("b", 2, &[]);
    let time_ms = now_ms();
    for (short, partition, later_ms) in [("a", 0, 2), ("b", 0, 1), ("b", 1, 0)] {
        // The second record releases the others.
        let rows = [later_ms, 10].map(|later_ms| ("key", Some("x"), time_ms + later_ms));
        app.produce_to(short, partition, &rows);
    }
    let counts = broker().collector().wait_for_count(app.name("out"), 4, LIMIT).unwrap();
    // A count has the latest timestamp of its records.
    let times = Vec::from_iter(counts.iter().take(4).map(|record| record.timestamp));
    assert_eq!(times, [first_ms, time_ms, time_ms + 1, time_ms + 2]);
    stop(&streams);
}

#[test]
fn a_store_rejects_a_topic_with_another_partition_count() {
    let mut app = counting_by_key();
    let send = |app: &Local, short| broker().produce(app.name(short), [NewRecord::new("key", "x")]).unwrap();
    let streams = start(&app);
    send(&app, "a");
    wait_running(&streams);
    app.topic("b", 2, &[]);
    send(&app, "b");
    assert_counted(&app, &[&streams], 2);
    let counts = streams.store::<String, i64>("counts").unwrap();
    let count = || counts.get(&"key".to_owned()).ok()?.result.map(|row| row.value);
    wait_until("the count in the store", LIMIT, || Ok(count() == Some(2))).unwrap();

    add(&mut app, "c", 1);
    let error = wait_error(&streams);
    assert!(error.contains(&format!("{}: 1", app.name("c"))), "{error}");
    assert_eq!(app.records("out").len(), 2);
}

#[test]
fn a_rolling_deploy_adds_a_store_to_a_pattern_topology() {
    let mut app = counting(&[("a", 1)]);
    fill(&app, "a", 1);
    let old = start(&app);
    assert_counted(&app, &[&old], 1);
    add(&mut app, "b", 1);
    assert_counted(&app, &[&old], 2);

    let (builder, state) = (StreamsBuilder::new(), TempDir::new().unwrap());
    count_all(&builder, app.name("out"));
    app.topic("c", 1, &[]);
    let table = format!("table-{}", app.id);
    broker().create_topic(&table, 1, &[]).unwrap();
    builder.stream::<String, String>(&table).group_by_key().count("added");
    let config = StreamsConfig::new(&app.id, broker().bootstrap()).state_dir(state.path());
    let config = config.processing_order(ProcessingOrder::EventTime);
    let new = KafkaStreams::new(builder.build().unwrap(), config).unwrap();
    new.enable_rolling_deploys().unwrap();
    new.start().unwrap();
    wait_until("the old version to stop", LIMIT, || Ok(old.threads().is_empty())).unwrap();
    fill(&app, "c", 1);
    assert_counted(&app, &[&old, &new], 3);
    stop(&old);
    stop(&new);
}

#[test]
fn lost_offsets_of_a_matching_topic_stop_the_start() {
    let app = counting(&[("a", 1)]);
    fill(&app, "a", 1);
    let streams = start(&app);
    assert_counted(&app, &[&streams], 1);
    stop(&streams);
    delete_group(&GroupTarget::new(broker().bootstrap(), &app.id)).unwrap();
    let error = wait_error(&start(&app));
    assert!(
        error.contains("no committed offset") && error.contains(app.name("a")),
        "{error}"
    );
}

#[test]
fn bounded_runs_and_tools_use_the_matching_topics() {
    let mut app = counting(&[("a", 1)]);
    let run = |app: &Local| app.instance_at(app.state.path()).run_until(RunUntil::now()).unwrap();
    fill(&app, "a", 1);
    add(&mut app, "b", 2);
    run(&app);
    assert_counted(&app, &[], 3);

    let builder = StreamsBuilder::new();
    count_all(&builder, app.name("out"));
    let topology = builder.build().unwrap();
    let config = StreamsConfig::new(&app.id, broker().bootstrap()).state_dir(app.state.path());
    let config = config.processing_order(ProcessingOrder::EventTime);
    let replay = || Reprocess::new(&topology, &config, &format!("replay-{}", app.id), RunUntil::now());
    let error = replay().output_suffix("-replay").run().unwrap_err().to_string();
    assert!(error.contains("the live application would read"), "{error}");
    let output = format!("replayed-{}", app.id);
    replay().output(app.name("out"), &output).run().unwrap();
    let last = broker().collect(&output).unwrap().pop().unwrap();
    assert_eq!(count_text(last.value.as_deref()), "3");

    let lock = streams_core::topology::TopologyLock::of(&topology).unwrap();
    Reset::new(config).lock(lock).apply().unwrap();
    let offsets = broker().topics().committed_offsets(&app.id, app.name("b")).unwrap();
    assert_eq!(offsets, [(0, 0), (1, 0)].into());
}

#[test]
fn a_streams_group_rejects_a_pattern() {
    let builder = StreamsBuilder::new();
    count_all(&builder, "pattern.out");
    let config = StreamsConfig::new("pattern", broker().bootstrap());
    let config = config.property("group.protocol", "streams").unwrap();
    let error = KafkaStreams::new(builder.build().unwrap(), config).err().unwrap();
    assert!(error.to_string().contains("group.protocol=classic"), "{error}");
}

/// Two applications run side by side, so one is the clock for the other.
#[test]
fn the_refresh_interval_limits_the_listings() {
    let [usual, slow] = [(); 2].map(|()| Proxy::start(broker().bootstrap()));
    let behind = |proxy: &Proxy| counting(&[("a", 1)]).with("bootstrap.servers", &proxy.address());
    let apps = [
        behind(&usual),
        behind(&slow).with("pattern.refresh.interval.ms", "5000"),
    ];
    let running = apps.each_ref().map(start);
    for (app, streams) in apps.iter().zip(&running) {
        fill(app, "a", 1);
        assert_counted(app, &[streams], 1);
    }
    let (usual_before, slow_before) = (usual.count(METADATA), slow.count(METADATA));
    wait_until("the listings", LIMIT, || Ok(usual.count(METADATA) >= usual_before + 30)).unwrap();
    let requests = slow.count(METADATA) - slow_before;
    assert!(requests <= 22, "{requests} requests instead of 30");
    running.iter().for_each(stop);
}
