//! Record size limits, tested against a real broker's responses.

use std::sync::Arc;

use rdkafka::admin::{AdminOptions, AlterConfig, ResourceSpecifier};
use streams_core::kafka::producer::TransactionalProducer;
use streams_core::output::OutputBuffer;
use streams_dsl::{ErrorHandlers, KafkaStreams, LogAndContinue, StreamsBuilder};
use streams_testkit::{NewRecord, wait_until};
use streams_tests::local::{LIMIT, Local, Names, stop, wait_error, wait_running};

use crate::cases::{admin, wait};
use crate::invalid::failed_record;

/// A copy to a topic whose batches have `bytes` at most.
fn copying(case: &str, bytes: usize, topology: impl Fn(&StreamsBuilder, &Names) + Send + Sync + 'static) -> Local {
    let mut app = Local::without_topics(case, topology);
    app.topic("in", 1, &[]);
    app.topic("out", 1, &[("max.message.bytes", &bytes.to_string())]);
    app
}

fn copy(builder: &StreamsBuilder, names: &Names) {
    builder.stream::<String, String>(names.of("in")).to(names.of("out"));
}

/// Writes a record with the key `k` and a value of each length in `lengths`.
fn produce(app: &Local, lengths: impl IntoIterator<Item = usize>) {
    let records = lengths
        .into_iter()
        .map(|length| NewRecord::new("k", vec![b'x'; length]));
    app.kafka()
        .produce(app.name("in"), records.collect::<Vec<_>>())
        .unwrap();
}

fn start_resuming(app: &Local) -> KafkaStreams {
    let streams = app.instance_at(app.state.path());
    streams.set_error_handlers(ErrorHandlers {
        production: Arc::new(LogAndContinue),
        ..ErrorHandlers::default()
    });
    streams.start().unwrap();
    wait_running(&streams);
    streams
}

fn counts(streams: &KafkaStreams) -> (u64, u64) {
    let statuses = streams.threads().into_iter().filter_map(|thread| thread.status);
    statuses.fold((0, 0), |(dropped, fenced), status| {
        (
            dropped + status.counters.dropped_records,
            fenced + status.totals.producers,
        )
    })
}

/// The size of a batch with the key `k` and one value of 128 to 8,191 bytes.
const fn batch_of(value: usize) -> usize {
    61 + 2 + 3 + 2 + 2 + value + 1
}

#[test]
fn rule_4_4_size_check_matches_broker_limit_exactly() {
    let app = copying("exact-size", batch_of(5_000), copy);
    produce(&app, [5_000, 5_001, 5_000]);
    let streams = start_resuming(&app);
    app.wait_committed(&streams, "in", 3);
    assert_eq!(counts(&streams), (1, 0), "dropped, and no producer was replaced");
    stop(&streams);
    let lengths: Vec<usize> = app.rows("out").iter().map(|row| row.1.len()).collect();
    assert_eq!(lengths, [5_000, 5_000]);
}

/// librdkafka builds batches of up to a million bytes for every topic, and does not split a rejected one.
#[test]
fn rule_4_4_batches_fit_a_small_topic_limit() {
    let app = copying("small-batches", 4_000, copy);
    produce(&app, (0..5_000).map(|_| 100));
    let streams = app.start_running();
    app.wait_committed(&streams, "in", 5_000);
    assert_eq!(counts(&streams), (0, 0));
    stop(&streams);
    assert_eq!(app.rows("out").len(), 5_000);
}

#[test]
fn rule_4_4_lowered_limit_is_learned_from_rejection() {
    let app = copying("shrinking", 1_000_000, copy);
    produce(&app, [2_000]);
    let streams = start_resuming(&app);
    app.wait_committed(&streams, "in", 1);
    let smaller = AlterConfig::new(ResourceSpecifier::Topic(app.name("out"))).set("max.message.bytes", "1000");
    wait(admin().alter_configs([&smaller], &AdminOptions::new())).unwrap();
    let is_told = || Ok(app.kafka().topics().configs(app.name("out"))?["max.message.bytes"] == "1000");
    wait_until("the broker to have the new limit", LIMIT, is_told).unwrap();
    // The broker reports a change before its logs apply it, and reports the next change only after that.
    app.kafka()
        .create_topic(&streams_tests::unique("behind"), 1, &[])
        .unwrap();
    produce(&app, [500, 2_000, 600]);
    app.wait_committed(&streams, "in", 4);
    assert_eq!(counts(&streams), (1, 1), "one record dropped, one producer replaced");
    stop(&streams);
    let lengths: Vec<usize> = app.rows("out").iter().map(|row| row.1.len()).collect();
    assert_eq!(lengths, [2_000, 500, 600]);
}

/// A dynamic topic is not known until a record arrives.
#[test]
fn rule_4_4_dynamic_topic_limit_is_learned_from_a_rejection() {
    let app = copying("chosen", 1_000, |builder, names| {
        let out = names.of("out").to_owned();
        let stream = builder.stream::<String, String>(names.of("in"));
        stream.to_dynamic(move |_, _, _| out.clone());
    });
    produce(&app, [500, 2_000, 600]);
    let streams = start_resuming(&app);
    app.wait_committed(&streams, "in", 3);
    assert_eq!(counts(&streams), (1, 1));
    stop(&streams);
    assert_eq!(app.rows("out").len(), 2);
}

#[test]
fn rule_4_4_oversized_changelog_row_stops_and_reports_both_sizes() {
    let mut app = Local::without_topics("large-row", |builder, names| {
        let grouped = builder.stream::<String, String>(names.of("in")).group_by_key();
        let all = grouped.reduce(|_, new, all: String| all + new, "all");
        all.to_stream().to(names.of("out"));
    });
    app.topic("in", 1, &[]);
    app.topic("out", 1, &[]);
    let changelog = app.changelog("all");
    let configs = [("cleanup.policy", "compact"), ("max.message.bytes", "1000")];
    app.kafka().create_topic(&changelog, 1, &configs).unwrap();
    // The row grows: the third makes it too large.
    produce(&app, [400, 400, 400]);
    let streams = app.instance_at(app.state.path());
    streams.set_error_handlers(ErrorHandlers {
        production: Arc::new(LogAndContinue),
        processing: Arc::new(LogAndContinue),
        ..ErrorHandlers::default()
    });
    streams.start().unwrap();
    let error = wait_error(&streams);
    let bytes = format!("{} bytes", batch_of(1_200));
    for words in [
        &*changelog,
        &bytes,
        "at most 1000",
        "max.message.bytes",
        "murmur2",
        "no handler",
    ] {
        assert!(error.contains(words), "{words}: {error}");
    }
    assert!(app.kafka().collect(&changelog).unwrap().len() <= 2);
}

/// The topic for dead letters is the configuration's, the handlers are given in code.
#[test]
fn rule_4_4_record_over_compressing_client_limit_becomes_dead_letter() {
    let mut app = copying("client-size", 1_000_000, |builder, names| {
        let stream = builder.stream::<String, String>(names.of("in"));
        stream.map_values(|_, value| value.repeat(100)).to(names.of("out"));
    });
    app.topic("dead", 1, &[]);
    let dead = app.name("dead").to_owned();
    let app = app
        .with("errors.dead.letter.queue.topic.name", &dead)
        .with("producer.compression.type", "lz4")
        .with("producer.max.request.size", "10000");
    produce(&app, [99, 100]);
    let streams = start_resuming(&app);
    app.wait_committed(&streams, "in", 2);
    stop(&streams);
    let lengths = |topic| app.rows(topic).iter().map(|row| row.1.len()).collect::<Vec<_>>();
    assert_eq!((lengths("out"), lengths("dead")), (vec![9_900], vec![100]));
}

/// Writes a record with the key `k` to `in`, with a producer that has no size limit of its own.
pub(crate) fn produce_large(app: &Local, value: &[u8], compression: &str) {
    let settings = [
        ("bootstrap.servers", app.kafka().bootstrap()),
        ("message.max.bytes", "100000000"),
        ("compression.type", compression),
    ];
    let settings = settings.map(|(name, value)| (name.to_owned(), value.to_owned()));
    let mut producer = TransactionalProducer::new(settings.to_vec()).unwrap();
    let mut outbox = OutputBuffer::default();
    let topic = outbox.topic(app.name("in"));
    outbox.push(topic, 0, 1, Some(b"k"), Some(value), [], 0).unwrap();
    let epoch = producer.begin().unwrap();
    producer.send_all(&outbox).unwrap();
    producer.flush(60_000).unwrap();
    assert_eq!(producer.reports(epoch).acked, 1);
}

/// The longest value that a topic with the brokers' default limit of 1,048,588 bytes accepts with the key `k`.
const LONGEST_VALUE: usize = 1_048_588 - 73;

#[test]
fn largest_input_record_fits_an_output_with_the_same_limit() {
    for (limit, value) in [("1048588", LONGEST_VALUE), ("12000000", 11_999_000)] {
        let mut app = Local::without_topics("same-limit", copy);
        app.topic("in", 1, &[("max.message.bytes", limit)]);
        app.topic("out", 1, &[("max.message.bytes", limit)]);
        // The producer's share of this memory is less than the larger record.
        let app = app.with("memory.max.bytes", "268435456");
        produce_large(&app, &vec![b'x'; value], "none");
        let streams = app.start();
        app.wait_committed(&streams, "in", 1);
        stop(&streams);
        assert_eq!(app.rows("out")[0].1.len(), value);
    }
}

#[test]
fn oversized_compressed_record_is_forwarded_with_the_suggested_compression() {
    let app = Local::new("compressed", &[("in", 1), ("out", 1)], copy);
    produce_large(&app, &vec![b'x'; 3_000_000], "lz4");
    let error = wait_error(&app.start());
    assert!(error.contains("producer.compression.type"), "{error}");
    let streams = app.start_running_with("producer.compression.type", "lz4");
    app.wait_committed(&streams, "in", 1);
    stop(&streams);
    assert_eq!(app.rows("out")[0].1.len(), 3_000_000);
}

/// With compression only the broker knows whether the output and its dead letter fit.
#[test]
fn the_largest_record_of_an_input_yields_a_whole_dead_letter() {
    let mut state = 1_u64;
    let mut random_byte = || {
        state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        (state >> 56) as u8
    };
    let value: Vec<u8> = (0..LONGEST_VALUE).map(|_| random_byte()).collect();
    for compression in ["none", "lz4"] {
        let mut app = copying("long-letter", 100_000, |builder, names| {
            builder.stream::<String, Vec<u8>>(names.of("in")).to(names.of("out"));
        });
        app.topic("dead", 1, &[]);
        let dead = app.name("dead").to_owned();
        let app = app
            .with("errors.dead.letter.queue.topic.name", &dead)
            .with("producer.compression.type", compression);
        produce_large(&app, &value, "none");
        produce(&app, [10]);
        let streams = start_resuming(&app);
        app.wait_committed(&streams, "in", 2);
        stop(&streams);
        assert_eq!(app.records("out").len(), 1);
        let [letter] = <[_; 1]>::try_from(app.records("dead")).ok().unwrap();
        let failed = failed_record(letter);
        assert_eq!((&*failed.place.topic, failed.offset), (app.name("in"), 0));
        assert!(failed.value.as_ref() == Some(&value));
    }
}

#[test]
fn a_dead_letter_that_does_not_fit_stops_the_application() {
    let mut app = copying("unfit-letter", 1_000, copy);
    app.topic("dead", 1, &[("max.message.bytes", "5000")]);
    let dead = app.name("dead").to_owned();
    let app = app.with("errors.dead.letter.queue.topic.name", &dead);
    let streams = start_resuming(&app);
    produce(&app, [5_000]);
    let error = wait_error(&streams);
    assert!(error.contains(&format!("topic {dead} accepts at most 5000")), "{error}");
    assert_eq!(app.records("dead").len(), 0);
}
