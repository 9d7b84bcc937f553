//! Old input in windows downstream of a repartition topic: no task runs ahead and makes the others' records late.

use std::collections::BTreeMap;

use streams_dsl::prelude::*;
use streams_dsl::{DropReason, Grouped, Reprocess, ReprocessWarning, RunUntil};
use streams_testkit::NewRecord;
use streams_tests::local::{Local, count_text};
use streams_tests::{broker, unique};

const PARTITIONS: i32 = 4;
/// One each ten minutes: four weeks.
const RECORDS: i32 = 4_032;

/// Counts the values of each hour, without any grace.
fn hourly(builder: &StreamsBuilder, input: &str, output: &str) {
    let stream = builder.stream::<String, String>(input);
    let grouped = stream.group_by_with(|_, value| value.clone(), Grouped::named("by-value"));
    grouped
        .windowed_by(TimeWindows::of(HOUR).grace(Duration::ZERO))
        .count("hours")
        .to_stream()
        .to(output);
}

/// Returns an application with a month of input, with consecutive records in different partitions.
fn month(case: &str) -> Local {
    let mut app = Local::without_topics(case, |builder, names| hourly(builder, names.of("in"), names.of("out")));
    for topic in ["in", "out"] {
        app.topic(topic, PARTITIONS, &[("retention.ms", "-1")]);
    }
    let records = (0..RECORDS).map(|at| {
        let record = NewRecord::new("tenant", format!("project-{}", at % 5));
        record.partition(at % PARTITIONS).at(1 + i64::from(at) * 600_000)
    });
    app.kafka().produce(app.name("in"), records).unwrap();
    app
}

/// The sum of the last counts of all windows.
fn billed(output: &str) -> i32 {
    let records = broker().collect(output).unwrap();
    let last: BTreeMap<_, _> = records.into_iter().map(|record| (record.key, record.value)).collect();
    last.values()
        .map(|count| count_text(count.as_deref()).parse::<i32>().unwrap())
        .sum()
}

/// In arrival order, that takes a single thread.
#[test]
fn a_month_of_several_partitions_is_billed_whole() {
    let app = month("whole-month");
    let builder = StreamsBuilder::new();
    hourly(&builder, app.name("in"), app.name("out"));
    let live = StreamsConfig::new(&app.id, broker().bootstrap()).state_dir(app.state.path());
    let live = live.num_stream_threads(4).processing_order(ProcessingOrder::Arrival);
    let again =
        Reprocess::new(&builder.build().unwrap(), &live, &unique("again"), RunUntil::now()).output_suffix("-again");
    let preview = again.preview().unwrap();
    assert_eq!(preview.warnings, [ReprocessWarning::OneProcess]);
    let done = again.run().unwrap();
    assert_eq!((billed(&preview.outputs[0]), done.dropped), (RECORDS, Vec::new()));
}

#[test]
fn in_event_time_order_a_month_is_reprocessed_on_several_threads() {
    let app = month("ordered-month");
    let builder = StreamsBuilder::new();
    hourly(&builder, app.name("in"), app.name("out"));
    let live = StreamsConfig::new(&app.id, broker().bootstrap()).state_dir(app.state.path());
    let live = live.num_stream_threads(2).processing_order(ProcessingOrder::EventTime);
    let again =
        Reprocess::new(&builder.build().unwrap(), &live, &unique("again"), RunUntil::now()).output_suffix("-again");
    let preview = again.preview().unwrap();
    assert_eq!(preview.warnings, []);
    assert_eq!(again.streams().unwrap().config().num_stream_threads, 2);
    let done = again.run().unwrap();
    assert_eq!((billed(&preview.outputs[0]), done.dropped), (RECORDS, Vec::new()));
}

#[test]
fn what_was_late_in_its_own_partition_is_dropped_and_reported() {
    let app = month("late-in-month").with("windowstore.changelog.additional.retention.ms", "9000000000000");
    app.produce_to("in", 0, &[("tenant", Some("project-1"), 5)]);
    let done = app.instance_at(app.state.path()).run_until(RunUntil::now()).unwrap();
    assert_eq!(
        (billed(app.name("out")), done.dropped),
        (RECORDS, vec![(DropReason::Late, 1)])
    );
}
