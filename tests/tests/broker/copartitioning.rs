//! Joined topics that were written with librdkafka's default partitioner.

use std::time::Duration;

use rdkafka::ClientConfig;
use rdkafka::producer::{BaseProducer, BaseRecord, Producer};
use streams_dsl::inspect::{Examination, Inspector};
use streams_dsl::{KTable, StreamsBuilder, StreamsConfig};
use streams_tests::local::{Local, Names, stop, wait_error};

const KEYS: usize = 40;

type Prices = KTable<String, String>;

fn charge(builder: &StreamsBuilder, names: &Names, prepare: fn(Prices) -> Prices) {
    let prices = prepare(builder.table(names.of("prices")));
    let events = builder.stream::<String, String>(names.of("events"));
    events
        .join_table(&prices, |_, _, price| price.clone())
        .to(names.of("out"));
}

fn app(case: &str, prepare: fn(Prices) -> Prices) -> Local {
    let topics = [("prices", 4), ("events", 4), ("out", 1)];
    Local::new(case, &topics, move |builder, names| charge(builder, names, prepare))
}

/// Writes one record for each key with one of librdkafka's partitioners.
fn write(app: &Local, topic: &str, partitioner: &str, keys: std::ops::Range<usize>) {
    let mut config = ClientConfig::new();
    config
        .set("bootstrap.servers", app.kafka().bootstrap())
        .set("partitioner", partitioner);
    let producer: BaseProducer = config.set("enable.idempotence", "true").create().unwrap();
    for key in keys.map(|number| format!("item-{number}")) {
        producer
            .send(BaseRecord::to(app.name(topic)).key(&key).payload("3"))
            .unwrap();
    }
    producer.flush(Duration::from_secs(60)).unwrap();
}

#[test]
fn a_crc32_table_stops_the_join_before_an_event_is_missed_and_doctor_finds_it() {
    let app = app("crc32-table", |prices| prices);
    write(&app, "prices", "consistent_random", 0..KEYS);
    // The rows are committed, so the second run knows them only from its sample.
    let streams = app.start_running();
    app.wait_lag_0(&streams, "prices");
    stop(&streams);
    write(&app, "events", "murmur2_random", 0..KEYS);
    let error = wait_error(&app.start());
    assert!(
        error.contains(&format!("the keys of {} fit CRC32", app.name("prices"))),
        "{error}"
    );
    assert!(error.contains("`.repartition(\""), "{error}");
    let committed = app.kafka().topics().committed_offsets(&app.id, app.name("events"));
    let consumed = usize::try_from(committed.unwrap().values().sum::<i64>()).unwrap();
    assert_eq!(app.records("out").len(), consumed, "every committed event is charged");

    let builder = StreamsBuilder::new();
    let events = builder.stream::<String, String>(app.name("events"));
    let prices: Prices = builder.table(app.name("prices"));
    events
        .join_table(&prices, |_, _, price| price.clone())
        .to(app.name("out"));
    let examination = Examination {
        topology: Some(builder.build().unwrap()),
        sample: 200,
        ..Examination::default()
    };
    let inspector = Inspector::new(&StreamsConfig::new(&app.id, app.kafka().bootstrap())).unwrap();
    let finding = inspector.examine_partitioning(&examination).unwrap().unwrap();
    assert_eq!(
        (finding.rule, &*finding.subject),
        ("copartitioning", app.name("prices"))
    );
}

#[test]
fn topics_that_share_a_partitioner_are_joined() {
    let app = app("both-crc32", |prices| prices);
    write(&app, "prices", "consistent_random", 0..KEYS);
    write(&app, "events", "consistent_random", 0..KEYS);
    let streams = app.start_running();
    app.wait_lag_0(&streams, "events");
    stop(&streams);
    assert_eq!(app.records("out").len(), KEYS);
}

#[test]
fn no_event_overtakes_the_rows_of_a_repartitioned_table() {
    let app = app("repartitioned-table", |prices| prices.repartition("prices-by-key")).with("num.stream.threads", "2");
    write(&app, "prices", "consistent_random", 0..KEYS);
    write(&app, "events", "murmur2_random", 0..KEYS);
    let streams = app.start_running();
    // Live, each event follows its price by less than a commit.
    for first in [KEYS, 2 * KEYS] {
        write(&app, "prices", "fnv1a_random", first..first + KEYS);
        write(&app, "events", "murmur2_random", first..first + KEYS);
    }
    app.wait_lag_0(&streams, "events");
    stop(&streams);
    assert_eq!(app.records("out").len(), 3 * KEYS);
}
