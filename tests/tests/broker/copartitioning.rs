//! Joined topics that were written with librdkafka's default partitioner.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use rdkafka::ClientConfig;
use rdkafka::producer::{BaseProducer, BaseRecord, Producer};
use streams_core::kafka::inspect::{DoctorOptions, Inspector};
use streams_dsl::lock::TopologyLock;
use streams_dsl::upgrade::Upgrade;
use streams_dsl::{StreamsBuilder, StreamsConfig, Topology};
use streams_tests::local::{Local, stop, wait_error};

use crate::guards::{offsets_of, set_by_hand};

const KEYS: usize = 40;
const TOPICS: [&str; 3] = ["prices", "events", "out"];

fn charge(builder: &StreamsBuilder, [prices, events, out]: [&str; 3], is_repartitioned: bool) {
    let mut prices = builder.table::<String, String>(prices);
    if is_repartitioned {
        prices = prices.repartition("prices-by-key");
    }
    let events = builder.stream::<String, String>(events);
    events.join_table(&prices, |_, _, price| price.clone()).to(out);
}

/// Returns the application and the switch that repartitions its table.
fn app(case: &str, is_repartitioned: bool) -> (Local, Arc<AtomicBool>) {
    let switch = Arc::new(AtomicBool::new(is_repartitioned));
    let is_on = Arc::clone(&switch);
    let app = Local::new(case, &TOPICS.map(|topic| (topic, 4)), move |builder, names| {
        charge(
            builder,
            TOPICS.map(|topic| names.of(topic)),
            is_on.load(Ordering::Relaxed),
        );
    });
    (app, switch)
}

fn topology(app: &Local, is_repartitioned: bool) -> Topology {
    let builder = StreamsBuilder::new();
    charge(&builder, TOPICS.map(|topic| app.name(topic)), is_repartitioned);
    builder.build().unwrap()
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
fn crc32_table_stops_the_join_and_the_remedy_loses_nothing() {
    let (app, is_repartitioned) = app("crc32-table", false);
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

    let examination = DoctorOptions {
        topology: Some(topology(&app, false)),
        sample: 200,
        ..DoctorOptions::default()
    };
    let config = StreamsConfig::new(&app.id, app.kafka().bootstrap());
    let inspector = Inspector::new(&config).unwrap();
    let finding = inspector.examine_partitioning(&examination).unwrap().unwrap();
    assert_eq!(
        (finding.rule, &*finding.subject),
        ("copartitioning", app.name("prices"))
    );

    // The guide's steps for an application that has run before.
    let [from, to] = [false, true].map(|is_new| TopologyLock::of(&topology(&app, is_new)).unwrap());
    let upgrade = Upgrade::new(config).from(from).to(to);
    upgrade
        .saved_in(app.state.path().join("offsets.json"))
        .apply(|_| {})
        .unwrap();
    let mut rewound = offsets_of(&app);
    rewound.retain(|offset| offset.topic == app.name("prices"));
    rewound.iter_mut().for_each(|offset| offset.offset = 0);
    set_by_hand(&app, &rewound);
    is_repartitioned.store(true, Ordering::Relaxed);
    let streams = app.start_running_with("allow.input.replay", app.name("prices"));
    app.wait_lag_0(&streams, "events");
    stop(&streams);
    assert_eq!(app.records("out").len(), KEYS);
}

#[test]
fn topics_that_share_a_partitioner_are_joined() {
    let (app, _) = app("both-crc32", false);
    write(&app, "prices", "consistent_random", 0..KEYS);
    write(&app, "events", "consistent_random", 0..KEYS);
    let streams = app.start_running();
    app.wait_lag_0(&streams, "events");
    stop(&streams);
    assert_eq!(app.records("out").len(), KEYS);
}

#[test]
fn no_event_overtakes_the_rows_of_a_repartitioned_table() {
    let app = app("repartitioned-table", true).0.with("num.stream.threads", "2");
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
