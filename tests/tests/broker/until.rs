//! Bounded runs that read up to an end offset, commit exactly that range and stop: single, concurrent and repeated.

use std::collections::BTreeMap;
use std::time::Duration;

use rdkafka::admin::AdminOptions;
use rdkafka::{Offset, TopicPartitionList};
use streams_core::kafka::StreamThreadExceptionResponse;
use streams_core::serde::{Serde, SerdeError, Utf8};
use streams_dsl::{
    Consumed, Error, Grouped, KafkaStreams, Reprocess, ReprocessWarning, RunUntil, StreamsBuilder, StreamsConfig,
    TopicPartition,
};
use streams_testkit::{NewRecord, wait_until};
use streams_tests::local::{LIMIT, Local, Names, count_text, stop, wait_error, wait_running};
use streams_tests::{broker, unique};

use crate::cases::{admin, wait};

#[path = "until/windows.rs"]
mod windows;

/// Its records are old, and brokers delete by event time.
fn with_topics(case: &str, topology: impl Fn(&StreamsBuilder, &Names) + Send + Sync + 'static) -> Local {
    let mut app = Local::without_topics(case, topology);
    for topic in ["in", "out"] {
        app.topic(topic, 2, &[("retention.ms", "-1")]);
    }
    app
}

/// Counts by a different key, so that half of the work is downstream of a repartition topic.
fn counting(case: &str) -> Local {
    with_topics(case, |builder, names| {
        let stream = builder.stream::<String, String>(names.of("in"));
        let grouped = stream.group_by_with(|_, value| value.clone(), Grouped::named("by-value"));
        grouped.count("counts").to_stream().to(names.of("out"));
    })
}

/// `count` records with every value of `a` to `e`, in both partitions.
fn feed(app: &Local, count: usize) {
    for partition in 0..2 {
        let records = (0..count).map(|at| {
            let value = ["a", "b", "c", "d", "e"][at % 5];
            NewRecord::new(format!("{at}"), value)
                .partition(partition)
                .at(1_000 + at as i64)
        });
        app.kafka().produce(app.name("in"), records).unwrap();
    }
}

fn last_counts(app: &Local) -> BTreeMap<String, String> {
    app.counts("out")
        .into_iter()
        .map(|(key, count, _)| (key, count))
        .collect()
}

fn all_are(count: usize) -> BTreeMap<String, String> {
    ["a", "b", "c", "d", "e"]
        .map(|key| (key.to_owned(), count.to_string()))
        .into()
}

fn committed(app: &Local) -> BTreeMap<i32, i64> {
    app.kafka().topics().committed_offsets(&app.id, app.name("in")).unwrap()
}

#[test]
fn run_ends_at_given_offsets_and_the_next_run_resumes() {
    let app = counting("ends");
    feed(&app, 100);
    let at = |partition| TopicPartition::new(app.name("in"), partition);
    let ends = [(at(0), 50), (at(1), 25)];
    let streams = app.instance_at(app.state.path());
    let done = streams.run_until(RunUntil::offsets(ends.clone())).unwrap();
    assert_eq!(done.ends, ends.into());
    assert_eq!(committed(&app), BTreeMap::from([(0, 50), (1, 25)]));
    assert_eq!(last_counts(&app), all_are(15));
    assert!(done.records >= 75, "{done:?}: repartitioned records count too");

    let streams = app.instance_at(app.state.path());
    streams.run_until(RunUntil::now()).unwrap();
    assert_eq!(committed(&app), BTreeMap::from([(0, 100), (1, 100)]));
    assert_eq!(last_counts(&app), all_are(40));
    // There is no new input, so it ends immediately.
    app.instance_at(app.state.path()).run_until(RunUntil::now()).unwrap();
    assert_eq!(last_counts(&app), all_are(40));
}

#[test]
fn several_instances_share_the_work_and_end_together_at_the_same_offsets() {
    let app = counting("together");
    feed(&app, 500);
    let other = tempfile::tempdir().unwrap();
    let instances = [app.instance_at(app.state.path()), app.instance_at(other.path())];
    let ends: Vec<_> = std::thread::scope(|scope| {
        let runs = instances
            .each_ref()
            .map(|streams| scope.spawn(|| streams.run_until(RunUntil::now().named("once")).unwrap().ends));
        // Records that arrive during the run are left for the next one.
        feed(&app, 5);
        runs.into_iter().map(|run| run.join().unwrap()).collect()
    });
    assert_eq!(ends[0], ends[1]);
    let exactly: BTreeMap<i32, i64> = ends[0].iter().map(|(at, end)| (at.partition, *end)).collect();
    assert_eq!(committed(&app), exactly);
    let read: i64 = exactly.values().sum();
    let counted: i64 = last_counts(&app)
        .values()
        .map(|count| count.parse::<i64>().unwrap())
        .sum();
    assert_eq!(counted, read);
    // An instance that joins a named run after it has finished has nothing to do.
    let late = app
        .instance_at(app.state.path())
        .run_until(RunUntil::now().named("once"))
        .unwrap();
    assert_eq!(late.ends, ends[0]);
}

#[test]
fn closed_stalled_or_invalid_bounded_run_returns_an_error() {
    let app = counting("closed");
    feed(&app, 5);
    let streams = app.instance_at(app.state.path());
    streams.pause();
    streams.start_until(RunUntil::now()).unwrap();
    wait_running(&streams);
    stop(&streams);
    assert!(matches!(*streams.run_report().unwrap_err(), Error::Unfinished));
    let beyond = || RunUntil::offsets([(TopicPartition::new(app.name("in"), 0), 500)]);
    let refused = app.instance_at(app.state.path()).run_until(beyond()).unwrap_err();
    assert!(
        refused.to_string().contains("until now instead of until offset 500"),
        "{refused}"
    );

    let streams = app.instance_at(app.state.path());
    streams
        .start_until(beyond().named("never").stall_limit(Duration::from_millis(200)))
        .unwrap();
    let error = wait_error(&streams);
    assert!(error.contains("RunUntil::stall_limit"), "{error}");

    let at_most_once = counting("claims").with_guarantee("at_most_once");
    let refused = at_most_once
        .instance_at(at_most_once.state.path())
        .run_until(RunUntil::now());
    assert!(refused.unwrap_err().to_string().contains("at_most_once"));
}

/// The application that runs, and the same one for old input.
struct Running {
    app: Local,
    streams: KafkaStreams,
}

impl Running {
    fn reprocess(&self, until: RunUntil) -> Reprocess {
        let builder = StreamsBuilder::new();
        let stream = builder.stream::<String, String>(self.app.name("in"));
        stream
            .group_by_key()
            .count("counts")
            .to_stream()
            .to(self.app.name("out"));
        let state = self.app.state.path().join("again");
        let config = StreamsConfig::new(&self.app.id, broker().bootstrap()).state_dir(state);
        Reprocess::new(&builder.build().unwrap(), &config, &unique("again"), until)
    }
}

#[test]
fn reprocessing_runs_concurrently_with_the_live_application() {
    let app = with_topics("running", |builder, names| {
        let stream = builder.stream::<String, String>(names.of("in"));
        stream.group_by_key().count("counts").to_stream().to(names.of("out"));
    });
    for time in 0..30 {
        // 0 would mean now.
        app.produce_to("in", 0, &[("a", Some("x"), 1_000 * time + 1)]);
    }
    let streams = app.start_running();
    app.wait_committed(&streams, "in", 30);
    let running = Running { app, streams };
    let between = || RunUntil::time_ms(20_000).from_time_ms(5_000);

    let builder = StreamsBuilder::new();
    builder.stream::<String, String>("in").to("out");
    let config = StreamsConfig::new("x", broker().bootstrap());
    let same = Reprocess::new(&builder.build().unwrap(), &config, "x", between());
    assert!(
        same.preview()
            .unwrap_err()
            .to_string()
            .contains("a different application id")
    );

    let again = running.reprocess(between()).output_suffix("-again");
    let preview = again.preview().unwrap();
    let part = preview.inputs[&TopicPartition::new(running.app.name("in"), 0)];
    assert_eq!((part.begin, part.end), (5, 20));
    assert_eq!(preview.outputs, [format!("{}-again", running.app.name("out"))]);
    assert_eq!(preview.warnings, []);
    again.run().unwrap();
    let results = broker().collect(&preview.outputs[0]).unwrap();
    let counts: Vec<String> = results
        .iter()
        .map(|record| count_text(record.value.as_deref()))
        .collect();
    assert_eq!(counts.last().map(String::as_str), Some("15"));
    assert_eq!(
        broker().topics().configs(&preview.outputs[0]).unwrap()["retention.ms"],
        "-1"
    );
    // Again: it is done, and counts nothing twice.
    assert_eq!(again.run().unwrap().records, 0);

    // Without a separate output there is a warning.
    let shared = running.reprocess(between()).preview().unwrap();
    assert!(
        shared.to_string().contains("the live application also writes to"),
        "{shared}"
    );
    running.app.produce_to("in", 0, &[("a", Some("x"), 31_000)]);
    let goes_on = wait_until("the application that runs to go on", LIMIT, || {
        Ok(running.app.counts("out").last().is_some_and(|last| last.1 == "31"))
    });
    goes_on.unwrap();
    stop(&running.streams);
}

/// Fails as an outage does, which may end any number of threads.
struct Away;

impl Serde<String> for Away {
    fn serialize(&self, _: &str, _: &String, _: &mut Vec<u8>) -> Result<bool, SerdeError> {
        Ok(false)
    }

    fn deserialize(&self, _: &str, _: Option<&[u8]>) -> Result<String, SerdeError> {
        Err(SerdeError::Unavailable {
            message: "the registry is away".to_owned(),
        })
    }
}

#[test]
fn endless_thread_replacement_ends_at_the_stall_limit() {
    let app = with_topics("replaced", |builder, names| {
        builder
            .stream_with::<String, String>(names.of("in"), Consumed::with(Utf8, Away))
            .to(names.of("out"));
    });
    feed(&app, 1);
    let streams = app.instance_at(app.state.path());
    streams
        .set_uncaught_exception_handler(|_| StreamThreadExceptionResponse::ReplaceThread)
        .unwrap();
    streams
        .start_until(RunUntil::now().stall_limit(Duration::from_secs(2)))
        .unwrap();
    let error = wait_error(&streams);
    assert!(error.contains("RunUntil::stall_limit"), "{error}");
}

#[test]
fn reused_run_id_reads_the_requested_range_or_fails() {
    let app = with_topics("rerun", |builder, names| {
        builder
            .stream::<String, String>(names.of("in"))
            .group_by_key()
            .count("counts")
            .to_stream()
            .to(names.of("out"));
    });
    // Unlike in `feed`, each key is in one partition, as `group_by_key` needs.
    let record = |at: i32| {
        NewRecord::new(at.to_string(), "a")
            .partition(at % 2)
            .at(1_000 + i64::from(at))
    };
    app.kafka().produce(app.name("in"), (0..10).map(record)).unwrap();
    let run = |from_ms, until_ms| {
        let state = tempfile::tempdir().unwrap();
        let done = app
            .instance_at(state.path())
            .run_until(RunUntil::time_ms(until_ms).from_time_ms(from_ms));
        done.map_err(|error| error.to_string())
    };
    run(1_002, 1_004).unwrap();
    let refused = run(1_002, 1_006).unwrap_err();
    assert!(
        refused.contains("until time 1004 instead of from time 1002 until time 1006"),
        "{refused}"
    );
    let is_deleted = || Ok(wait(admin().delete_groups(&[&app.id], &AdminOptions::new())).unwrap()[0].is_ok());
    wait_until("the group to be empty and deleted", LIMIT, is_deleted).unwrap();
    let refused = run(1_005, 1_008).unwrap_err();
    assert!(refused.contains("holds state from an earlier run"), "{refused}");
    app.kafka().topics().delete(&app.changelog("counts")).unwrap();
    run(1_005, 1_008).unwrap();
    assert_eq!(
        last_counts(&app).into_keys().collect::<Vec<_>>(),
        ["2", "3", "5", "6", "7"]
    );
}

#[test]
fn preview_reads_entire_tables_warns_of_retention_and_rejects_dynamic_sinks() {
    let mut app = with_topics("preview", |_, _| {});
    app.topic("table", 2, &[("retention.ms", "-1")]);
    app.topic("compacted", 1, &[("cleanup.policy", "compact")]);
    app.topic("brief", 1, &[("retention.ms", "60000")]);
    feed(&app, 10);
    app.produce_to("table", 0, &[("a", Some("old row"), 1)]);
    let mut before = TopicPartitionList::new();
    before
        .add_partition_offset(app.name("in"), 0, Offset::Offset(5))
        .unwrap();
    wait(admin().delete_records(&before, &AdminOptions::new())).unwrap();
    let builder = StreamsBuilder::new();
    let table = builder.table::<String, String>(app.name("table"));
    let stream = builder.stream::<String, String>(app.name("in"));
    stream
        .join_table(&table, |_, _, row: &String| row.clone())
        .to(app.name("out"));
    builder
        .stream::<String, String>(app.name("compacted"))
        .to_dynamic(|key, _, _| key.clone());
    let config = StreamsConfig::new(&app.id, broker().bootstrap());
    let until = RunUntil::now().from_time_ms(1_002);
    let again = Reprocess::new(&builder.build().unwrap(), &config, &unique("again"), until)
        .output(app.name("out"), app.name("brief"));
    let refused = again.run().unwrap_err().to_string();
    assert!(refused.contains("chooses its topic per record"), "{refused}");

    let preview = again.allow_dynamic_sinks().preview().unwrap();
    let at = |topic, partition| TopicPartition::new(app.name(topic), partition);
    assert_eq!(
        [at("table", 0), at("in", 1)].map(|at| preview.inputs[&at].begin),
        [0, 2]
    );
    let expected = [
        ReprocessWarning::InputCompacted {
            topic: app.name("compacted").to_owned(),
        },
        ReprocessWarning::InputGone {
            partition: at("in", 0),
            oldest: 5,
        },
        ReprocessWarning::OutputDeleted {
            topic: app.name("brief").to_owned(),
            retention_ms: 60_000,
        },
    ];
    assert_eq!(preview.warnings, expected);
}
