//! An aggregation stops if its input has the same keys in several partitions.

use streams_dsl::prelude::*;

use crate::common::{built, longs};

const CUSTOMERS: usize = 30;

type Stream = KStream<String, i64>;
type Sender = fn(&str, i32) -> Partitions;

const JAVA: Sender = |_, _| Partitions::Default;
const LIBRDKAFKA: Sender = |key, count| Partitions::One((crc32(key) % count.unsigned_abs()).cast_signed());
const CUSTOM: Sender = |key, count| Partitions::One(i32::from(*key.as_bytes().last().unwrap()) % count);
const EVERYWHERE: Sender = |_, count| Partitions::Each((0..count).collect());

fn crc32(key: &str) -> u32 {
    let mut crc = u32::MAX;
    for byte in key.bytes() {
        crc ^= u32::from(byte);
        for _ in 0..8 {
            crc = (crc >> 1) ^ (0xedb8_8320 * (crc & 1));
        }
    }
    !crc
}

/// Returns a topology in which the records of `first` and `second` reach `usage` as two other applications would send them.
fn sent_by(senders: [Sender; 2], aggregate: fn(Stream)) -> Topology {
    built(|b| {
        for (topic, sender) in ["first", "second"].into_iter().zip(senders) {
            let produced = Produced::default().partitioned_by(move |_, key: &String, _, count| sender(key, count));
            b.stream::<String, i64>(topic).to_with("usage", produced);
        }
        aggregate(b.stream("usage"));
    })
}

fn start(topology: &Topology) -> TopologyTestDriver {
    let options = DriverOptions {
        partitions: [("usage".to_owned(), 6)].into(),
        ..DriverOptions::default()
    };
    TopologyTestDriver::new(topology, options).unwrap()
}

fn send(driver: &mut TopologyTestDriver, sender: &str, keys: impl Iterator<Item = String>) -> Result<(), String> {
    let (keys, units) = (Vec::from_iter(keys), 50_i64.to_be_bytes());
    let records = keys.iter().map(|key| (Some(key.as_bytes()), Some(&units[..]), 0));
    driver.pipe_all(sender, records).map_err(|error| error.to_string())
}

fn customers() -> impl Iterator<Item = String> + Clone {
    (0..CUSTOMERS).map(|number| format!("customer-{number}"))
}

fn sum(usage: Stream) {
    let totals = usage.group_by_key().reduce(|_, units, sum| sum + units, "totals");
    totals.to_stream().to("out");
}

/// Each sender sends 50 units for each customer. Returns the number of totals of 100.
fn right_totals(topology: &Topology) -> Result<usize, String> {
    let mut driver = start(topology);
    send(&mut driver, "first", customers())?;
    send(&mut driver, "second", customers())?;
    Ok(longs(&driver, "out")
        .iter()
        .filter(|(_, total, _)| *total == Some(100))
        .count())
}

#[test]
fn senders_with_different_partitioners_stop_every_aggregation() {
    let aggregations: [fn(Stream); 6] = [
        sum,
        |usage| sum(usage.filter(|_, units| *units > 0)),
        |usage| drop(usage.group_by_key().count_distinct(|_, units| *units, "distinct")),
        |usage| {
            drop(
                usage
                    .group_by_key()
                    .windowed_by(TimeWindows::of(HOUR).grace(HOUR))
                    .count("hours"),
            )
        },
        |usage| {
            drop(
                usage
                    .group_by_key()
                    .windowed_by(SessionWindows::of(HOUR).grace(HOUR))
                    .count("visits"),
            )
        },
        |usage| {
            drop(
                usage
                    .group_by_key()
                    .cogroup(|_, units, sum: i64| sum + units)
                    .aggregate(|| 0, "both"),
            )
        },
    ];
    for (number, aggregate) in aggregations.into_iter().enumerate() {
        for second in [LIBRDKAFKA, CUSTOM] {
            let error = right_totals(&sent_by([JAVA, second], aggregate)).expect_err(&format!("aggregation {number}"));
            assert!(error.contains("would split the total of a key"), "{error}");
        }
    }
}

#[test]
fn each_printed_remedy_works() {
    let mut topology = sent_by([JAVA, LIBRDKAFKA], sum);
    let error = right_totals(&topology).unwrap_err();
    assert!(error.contains("`.repartition()` on the stream of usage"), "{error}");
    let fixed = sent_by([JAVA, LIBRDKAFKA], |usage| sum(usage.repartition()));
    assert_eq!(right_totals(&fixed), Ok(CUSTOMERS));
    assert!(error.contains(r#"`assume_copartitioned("usage")`"#), "{error}");
    topology.assume_copartitioned("usage");
    assert!(right_totals(&topology).unwrap() < CUSTOMERS);
}

#[test]
fn senders_that_share_a_partitioner_pass() {
    for sender in [JAVA, LIBRDKAFKA, CUSTOM] {
        assert_eq!(right_totals(&sent_by([sender, sender], sum)), Ok(CUSTOMERS));
    }
}

#[test]
fn a_sender_that_starts_late_is_noticed() {
    let mut driver = start(&sent_by([JAVA, LIBRDKAFKA], sum));
    send(&mut driver, "first", customers().cycle().take(6_000)).unwrap();
    assert!(send(&mut driver, "second", customers()).is_err());
}

#[test]
fn heartbeats_in_every_partition_pass() {
    let filtered: fn(Stream) = |usage| sum(usage.filter(|key, _| !key.starts_with("heartbeat")));
    for (aggregate, heartbeat_keys) in [(sum as fn(Stream), 6), (filtered, 100)] {
        let mut driver = start(&sent_by([JAVA, EVERYWHERE], aggregate));
        let heartbeats = (0..heartbeat_keys).map(|number| format!("heartbeat-{number}"));
        send(&mut driver, "second", heartbeats.clone()).unwrap();
        send(&mut driver, "first", customers()).unwrap();
        send(&mut driver, "second", heartbeats).unwrap();
    }
}
