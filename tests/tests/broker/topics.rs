//! The errors for missing or incompatible topics.

#[path = "topics/internal.rs"]
mod internal;
#[path = "topics/replicas.rs"]
mod replicas;

pub(crate) use internal::follow_remedies;
use rdkafka::admin::{AdminOptions, NewPartitions};
use streams_dsl::{Consumed, Materialized, Partitions, Produced, Window, Windowed};
use streams_testkit::wait_until;
use streams_tests::broker;
use streams_tests::local::{LIMIT, Local, expected, stop, wait_error};

use crate::cases::{admin, wait};

pub(crate) fn join(case: &str, left: i32, right: i32) -> Local {
    let topics = [("L", left), ("R", right), ("out", 1)];
    Local::new(case, &topics, |builder, names| {
        let rows =
            builder.table_with::<String, String>(names.of("R"), Consumed::default(), Materialized::named("rows"));
        let stream = builder.stream::<String, String>(names.of("L"));
        stream
            .join_table(&rows, |_, left, right| format!("{left}{right}"))
            .to(names.of("out"));
    })
}

/// Returns the standalone numbers in a message, sorted. Digits within names are ignored.
fn numbers(text: &str) -> Vec<u32> {
    let words = text.split(|c: char| !c.is_alphanumeric() && !matches!(c, '-' | '_'));
    let mut numbers: Vec<u32> = words.filter_map(|word| word.parse().ok()).collect();
    numbers.sort_unstable();
    numbers
}

#[test]
fn copartitioning_error_has_both_partition_counts() {
    let app = join("copartition", 2, 3);
    let error = wait_error(&app.start());
    let (left, right) = (format!("{}=2", app.name("L")), format!("{}=3", app.name("R")));
    for words in [&*left, &*right, "same number of partitions"] {
        assert!(error.contains(words), "{words}: {error}");
    }
}

#[test]
fn internal_topic_partition_mismatch_reports_both_counts() {
    let mut app = Local::without_topics("internal-count", |builder, names| {
        let stream = builder.stream::<String, String>(names.of("in"));
        stream.group_by_key().count("c").to_stream().to(names.of("out"));
    });
    app.topic("in", 2, &[]);
    app.topic("out", 1, &[]);
    let changelog = app.changelog("c");
    broker()
        .create_topic(&changelog, 5, &[("cleanup.policy", "compact")])
        .unwrap();
    let error = wait_error(&app.start());
    assert!(error.contains(&changelog), "{error}");
    assert_eq!(numbers(&error), [2, 5], "{error}");
}

#[test]
fn missing_source_topic_is_reported() {
    let mut app = Local::without_topics("missing", |builder, names| {
        builder.stream::<String, String>(names.of("in")).to(names.of("out"));
    });
    let missing = app.name_topic("in");
    app.topic("out", 1, &[]);
    let error = wait_error(&app.start());
    assert!(error.contains(&missing) && error.contains("Create them"), "{error}");
}

#[test]
fn source_topic_created_during_startup_is_read() {
    let mut app = Local::without_topics("late", |builder, names| {
        builder.stream::<String, String>(names.of("in")).to(names.of("out"));
    });
    let late = app.name_topic("in");
    app.topic("out", 1, &[]);
    let streams = app.start();
    broker().create_topic(&late, 2, &[]).unwrap();
    app.produce("in", &[("a", Some("x"), 1)]);
    app.wait_committed(&streams, "in", 1);
    stop(&streams);
}

#[test]
fn input_deleted_while_running_is_reported() {
    let app = join("vanishing", 1, 1);
    let streams = app.start_running();
    app.produce("R", &[("a", Some("y"), 1)]);
    app.wait_committed(&streams, "R", 1);
    app.produce("L", &[("a", Some("x"), 2)]);
    app.wait_committed(&streams, "L", 1);
    broker().topics().delete(app.name("L")).unwrap();
    let error = wait_error(&streams);
    assert!(
        error.contains(app.name("L")) && !error.contains(app.name("R")),
        "{error}"
    );
    // The consumer or the group notices first.
    assert!(
        error.contains("recreate it") || error.contains("Create them"),
        "{error}"
    );
    assert_eq!(app.rows("out"), expected(&[("a", "xy", 2)]));
}

/// Not the transaction's time is blamed, which the missing topic uses up.
#[test]
fn missing_output_topic_is_reported_and_written_once_created() {
    let mut app = Local::without_topics("no-output", |builder, names| {
        builder.stream::<String, String>(names.of("in")).to(names.of("out"));
    });
    let late = app.name_topic("out");
    app.topic("in", 1, &[]);
    let streams = app.start_running();
    app.produce("in", &[("a", Some("x"), crate::invalid::now_ms())]);
    let error = wait_error(&streams);
    assert!(error.contains(&late) && error.contains("create it"), "{error}");
    drop(streams);
    broker().create_topic(&late, 1, &[]).unwrap();
    let streams = app.start_running();
    app.wait_committed(&streams, "in", 1);
    let written = app.kafka().topics().end_offsets(&late).unwrap();
    assert!(written.values().any(|end| *end > 0), "{written:?}");
    stop(&streams);
}

#[test]
fn missing_output_error_has_a_remedy_under_every_guarantee() {
    let started = ["exactly_once_v2", "at_least_once", "at_most_once"].map(|guarantee| {
        let mut app = Local::without_topics("no-output-text", |builder, names| {
            builder.stream::<String, String>(names.of("in")).to(names.of("out"));
        })
        .with_guarantee(guarantee);
        let missing = app.name_topic("out");
        app.topic("in", 1, &[]);
        app.produce("in", &[("a", Some("x"), crate::invalid::now_ms())]);
        (app.start(), missing, app)
    });
    for (streams, missing, _app) in &started {
        let error = wait_error(streams);
        let names_it = error.contains(&format!("for topic {missing} was rejected"));
        assert!(names_it && error.matches("create it").count() == 1, "{error}");
    }
}

/// Gives a topic more partitions.
pub(crate) fn grow(topic: &str, partitions: usize) {
    let more = NewPartitions::new(topic, partitions);
    wait(admin().create_partitions([&more], &AdminOptions::new())).unwrap();
    wait_until("the new partitions to be known", LIMIT, || {
        Ok(usize::try_from(broker().topics().partitions(topic)?).ok() == Some(partitions))
    })
    .unwrap();
}

/// The changelog keeps its original partition count, so its keys are placed by the old count.
#[test]
fn grown_stateful_input_is_reported_with_both_counts() {
    let app = Local::new("growing", &[("in", 2), ("out", 1)], |builder, names| {
        let stream = builder.stream::<String, String>(names.of("in"));
        stream.group_by_key().count("c").to_stream().to(names.of("out"));
    });
    let streams = app.start_running();
    app.produce("in", &[("a", Some("x"), 1)]);
    app.wait_committed(&streams, "in", 1);
    grow(app.name("in"), 4);
    let error = wait_error(&streams);
    assert_eq!(numbers(&error), [2, 4], "{error}");
    for words in [&*app.changelog("c"), "streams reshard"] {
        assert!(error.contains(words), "{words}: {error}");
    }
    assert_eq!(app.counts("out").len(), 1);
}

#[test]
fn grown_stateless_input_is_read_completely() {
    let app = Local::new("growing-copy", &[("in", 1), ("out", 1)], |builder, names| {
        builder.stream::<String, String>(names.of("in")).to(names.of("out"));
    });
    let streams = app.start_running();
    app.produce("in", &[("a", Some("x"), 1)]);
    app.wait_committed(&streams, "in", 1);
    grow(app.name("in"), 3);
    app.produce_to("in", 2, &[("b", Some("y"), 2)]);
    app.wait_committed_of(&streams, "in", 2, 1);
    stop(&streams);
    assert_eq!(app.rows("out").len(), 2);
}

/// There is no new task, so the group assigns nothing.
#[test]
fn the_smaller_of_two_inputs_is_fully_read_after_growing() {
    let app = Local::new("growing-merge", &[("L", 2), ("R", 1), ("out", 1)], |builder, names| {
        let right = builder.stream::<String, String>(names.of("R"));
        let left = builder.stream::<String, String>(names.of("L"));
        left.merge(&right).to(names.of("out"));
    });
    let streams = app.start_running();
    app.produce("R", &[("a", Some("x"), 1)]);
    app.wait_committed(&streams, "R", 1);
    grow(app.name("R"), 2);
    app.produce_to("R", 1, &[("b", Some("y"), 2)]);
    app.wait_committed_of(&streams, "R", 1, 1);
    stop(&streams);
    assert_eq!(app.rows("out"), expected(&[("a", "x", 1), ("b", "y", 2)]));
}

fn to_the_last() -> Produced<String, String> {
    Produced::default().partitioned_by(|_, _, _, count| Partitions::One(count - 1))
}

/// Consumers find each key in the partition where other producers would put it.
#[test]
fn an_output_that_grows_uses_its_new_partition_count() {
    let topics = [("in", 1), ("named", 1), ("chosen", 1)];
    let app = Local::new("growing-output", &topics, |builder, names| {
        let stream = builder.stream::<String, String>(names.of("in"));
        stream.to_with(names.of("named"), to_the_last());
        let chosen = names.of("chosen").to_owned();
        stream.to_dynamic_with(move |_, _, _| chosen.clone(), to_the_last());
    })
    .with("metadata.max.age.ms", "500");
    let streams = app.start_running();
    let mut sent = 0;
    let mut send = || {
        app.produce("in", &[("a", Some("x"), 1)]);
        sent += 1;
        app.wait_committed(&streams, "in", sent);
        usize::try_from(sent).unwrap()
    };
    let mut records = send();
    for output in ["named", "chosen"] {
        grow(app.name(output), 3);
        wait_until("a record in the new last partition", LIMIT, || {
            records = send();
            Ok(app.records(output).iter().any(|record| record.partition == 2))
        })
        .unwrap();
    }
    stop(&streams);
    assert_eq!(app.records("named").len(), records);
    assert_eq!(app.records("chosen").len(), records);
}

#[test]
fn dynamic_topic_is_partitioned_like_a_static_one() {
    let outputs = ["named", "chosen", "named-windows", "chosen-windows"];
    let topics: Vec<_> = outputs.iter().map(|topic| (*topic, 5)).chain([("in", 1)]).collect();
    let app = Local::new("chosen", &topics, |builder, names| {
        let stream = builder.stream::<String, String>(names.of("in"));
        stream.to_with(names.of("named"), to_the_last());
        let chosen = names.of("chosen").to_owned();
        stream.to_dynamic_with(move |_, _, _| chosen.clone(), to_the_last());
        let windows = stream.select_key(|key, _| Windowed::new(key.clone(), Window::new(0, 10)));
        windows.to(names.of("named-windows"));
        let chosen = names.of("chosen-windows").to_owned();
        windows.to_dynamic(move |_, _, _| chosen.clone());
    });
    let rows = ["a", "b", "c", "d", "e", "f", "g", "h"].map(|key| (key, Some("x"), 1));
    app.produce("in", &rows);
    let streams = app.start();
    app.wait_committed(&streams, "in", 8);
    stop(&streams);
    let [named, chosen, named_windows, chosen_windows] = outputs.map(|output| {
        let records = app.records(output).into_iter();
        let mut places: Vec<_> = records.map(|record| (record.key, record.partition)).collect();
        places.sort_unstable();
        places
    });
    assert_eq!((named.len(), named_windows.len()), (8, 8));
    assert_eq!(chosen, named);
    assert_eq!(chosen_windows, named_windows);
}
