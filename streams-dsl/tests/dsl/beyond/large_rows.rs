//! An update of a large row neither parses nor serializes all of it, and a failed one still leaves the old row.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use streams_dsl::prelude::*;

use super::orders::{ORDERS, numbers, options, scattered, send, skipping, start};

const CACHE_BYTES: usize = 10 << 20;
/// A row starts with this many bytes, and gains a digit with each record.
const PADDING: usize = 40_000;
const EVENTS: i64 = 1_200;

/// A serde for text that counts its calls.
#[derive(Clone, Default)]
struct Counting(Arc<AtomicUsize>);

impl Serde<String> for Counting {
    fn serialize(&self, topic: &str, value: &String, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        self.0.fetch_add(1, Ordering::Relaxed);
        String::shared().serialize(topic, value, out)
    }

    fn deserialize(&self, topic: &str, bytes: Option<&[u8]>) -> Result<String, SerdeError> {
        self.0.fetch_add(1, Ordering::Relaxed);
        String::shared().deserialize(topic, bytes)
    }
}

/// A value that cannot be cloned, and that its serde loses.
#[derive(serde::Serialize, serde::Deserialize)]
struct Amount {
    #[serde(skip)]
    units: i64,
}

impl DefaultSerde for Amount {
    type Serde = Json<Self>;
}

fn padded() -> String {
    " ".repeat(PADDING)
}

/// Appends a digit. For a negative value, it panics after it has changed the row.
fn append(value: i64, mut row: String) -> String {
    row.push_str(&(value % 10).to_string());
    assert!(value >= 0, "a bad record");
    row
}

/// Returns a number that depends on every digit and on their order.
fn digest(row: &str) -> i64 {
    let digits = row.get(PADDING..).unwrap().bytes();
    digits.fold(0, |sum, digit| (sum * 31 + i64::from(digit)) % 1_000_003)
}

type Build = fn(&KStream<String, i64>, Materialized<String, String>) -> KStream<String, i64>;

fn table(stream: &KStream<String, i64>, stored: Materialized<String, String>) -> KTable<String, String> {
    let grouped = stream.group_by_key();
    grouped.aggregate(padded, |_, value, row| append(*value, row), stored)
}

fn digests(table: &KTable<String, String>) -> KStream<String, i64> {
    table.values().map_values(|_, row| digest(row))
}

fn in_windows(
    windows: &TimeWindowedKStream<String, i64>,
    stored: Materialized<String, String>,
) -> KStream<String, i64> {
    let rows = windows.aggregate(padded, |_, value, row| append(*value, row), stored);
    rows.values().map(|key, row| (key.key.clone(), digest(row)))
}

const TOPOLOGIES: [(&str, Build); 8] = [
    ("plain", |stream, stored| digests(&table(stream, stored))),
    ("repartitioned", |stream, stored| {
        digests(&table(stream, stored)).repartition()
    }),
    ("expiring", |stream, stored| digests(&table(stream, stored.ttl(HOUR)))),
    ("read during its own update", |stream, stored| {
        let rows = table(stream, stored);
        digests(&rows).join_table(&rows, |_, sent, row| sent + digest(row))
    }),
    ("mapped", |stream, stored| {
        let amounts = stream
            .flat_map_values(|_, value| [*value])
            .map_values(|_, value| Amount { units: *value });
        let rows = (amounts.group_by_key()).aggregate(padded, |_, value, row| append(value.units, row), stored);
        digests(&rows)
    }),
    ("cogrouped", |stream, stored| {
        let half = |rest| {
            stream
                .filter(move |_, value| value.rem_euclid(2) == rest)
                .group_by_key()
        };
        let even = half(0).cogroup(|_, value, row| append(*value, row));
        let both = even.cogroup(&half(1), |_, value, row| append(3 * value, row));
        digests(&both.aggregate(padded, stored))
    }),
    ("hopping", |stream, stored| {
        let windows = TimeWindows::of(HOUR).advance_by(30 * MINUTE).grace(Duration::ZERO);
        in_windows(&stream.group_by_key().windowed_by(windows), stored).repartition()
    }),
    ("grouped table", |stream, stored| {
        let rows = stream
            .map(|key, value| (format!("{key}{value}"), Some(*value)))
            .to_table("rows");
        let grouped = rows.group_by(|_, value| ("ann".to_owned(), *value));
        digests(&grouped.aggregate(padded, |_, value, row| append(*value, row), |_, _, row| row, stored))
    }),
];

struct Outcome {
    results: Vec<i64>,
    serde_calls: usize,
}

fn run(order: ProcessingOrder, options: DriverOptions, build: Build, commits: &[Vec<i64>]) -> Outcome {
    let serde = Counting::default();
    let mut driver = start(order, options, |b| {
        let stored = Materialized::with(String::shared(), serde.clone()).with_name("lists");
        build(&b.stream("in"), stored).to("out");
    });
    for values in commits {
        send(
            &mut driver,
            &Vec::from_iter(values.iter().map(|value| ("ann", *value, 0))),
        );
        driver.advance_wall_clock_ms(5_000).unwrap();
    }
    Outcome {
        results: numbers(&driver, "out"),
        serde_calls: serde.0.load(Ordering::Relaxed),
    }
}

#[test]
fn the_serde_of_a_large_row_is_not_called_for_each_update() {
    let commits = [Vec::from_iter(0..EVENTS)];
    for (name, build) in TOPOLOGIES {
        for (handler, options) in [("stopping", options()), ("skipping", skipping(CACHE_BYTES))] {
            let outcome = run(ProcessingOrder::EventTime, options, build, &commits);
            assert!(!outcome.results.is_empty(), "{name}");
            assert!(outcome.serde_calls < 60, "{name}, {handler}: {}", outcome.serde_calls);
        }
    }
}

#[test]
fn a_panic_leaves_a_large_row_as_it_was() {
    // Failures come first in a commit, after one another, and after more updates than a journal holds.
    let is_bad = |value: i64| [1, 40, 41, 44, 100, 103, 110, 490, 499].contains(&value);
    let values =
        |range: std::ops::Range<i64>| Vec::from_iter(range.map(|value| if is_bad(value) { -value } else { value }));
    let commits = [values(0..100), values(100..105), values(105..500)];
    let clean = commits.clone().map(|mut values| {
        values.retain(|value| *value >= 0);
        values
    });
    // A grouped table never skips an update.
    for (name, build) in TOPOLOGIES.into_iter().filter(|(name, _)| *name != "grouped table") {
        let expected = run(ProcessingOrder::EventTime, skipping(0), build, &clean).results;
        for cache_bytes in [CACHE_BYTES, 5 * PADDING] {
            let results = run(ProcessingOrder::EventTime, skipping(cache_bytes), build, &commits).results;
            assert_eq!(results.last(), expected.last(), "{name}, {cache_bytes}");
            // These emit every update.
            if matches!(name, "repartitioned" | "hopping" | "read during its own update") {
                assert_eq!(results, expected, "{name}, {cache_bytes}");
            }
        }
    }
}

#[test]
fn sliding_windows_give_the_same_updates_from_the_cache_as_from_the_store() {
    let records = scattered(400);
    for order in ORDERS.into_iter().filter(|order| *order != ProcessingOrder::Arrival) {
        let results = |cache_bytes| {
            let mut driver = start(order, skipping(cache_bytes), |b| {
                let windows = SlidingWindows::of(60 * MILLISECOND).grace(20 * MILLISECOND);
                let grouped = b.stream::<String, i64>("in").group_by_key().windowed_by(windows);
                // Some windows are deleted.
                let add = |_: &String, value: &i64, sum: Option<i64>| {
                    Some(sum.unwrap_or(0) + value).filter(|sum| sum % 13 != 0)
                };
                let sums = grouped.aggregate_opt(add, "sums").values();
                let sums = sums.map(|key, sum| (key.key.clone(), sum * 10_000 + key.window.start_ms % 10_000));
                sums.repartition().to("out");
            });
            for (number, records) in records.chunks(30).enumerate() {
                send(&mut driver, records);
                driver.advance_wall_clock_ms(5_000).unwrap();
                if number % 4 == 3 {
                    driver.restart().unwrap();
                }
            }
            numbers(&driver, "out")
        };
        let expected = results(0);
        assert!(!expected.is_empty());
        for cache_bytes in [1, 3_000, CACHE_BYTES] {
            assert_eq!(results(cache_bytes), expected, "{order:?}, {cache_bytes}");
        }
    }
}

#[test]
fn a_dense_sliding_window_is_serialized_per_commit_and_not_per_record() {
    let serde = Counting::default();
    let mut driver = start(ProcessingOrder::EventTime, options(), |b| {
        let windows = SlidingWindows::of(MINUTE).grace(Duration::ZERO);
        let stored = Materialized::with(String::shared(), serde.clone()).with_name("lists");
        let grouped = b.stream::<String, i64>("in").group_by_key().windowed_by(windows);
        let lists = grouped.aggregate(String::new, |_, value, row| append(*value, row), stored);
        lists.values().map(|key, row| (key.key.clone(), row.clone())).to("out");
    });
    send(&mut driver, &Vec::from_iter((0..100).map(|n| ("ann", n, 2 * n))));
    driver.advance_wall_clock_ms(5_000).unwrap();
    assert_eq!(driver.read_all("out").len(), 199);
    assert!(serde.0.load(Ordering::Relaxed) < 500);
}

#[test]
fn a_join_parses_the_latest_version_once_and_sees_the_next() {
    let serde = Counting::default();
    let mut driver = start(ProcessingOrder::EventTime, options(), |b| {
        let all = b.stream::<String, i64>("in");
        let prices = all.filter(|_, value| *value < 0);
        let prices = prices.map_values(|_, price| (*price != -9).then(|| (-price).to_string()));
        let stored = Materialized::with(String::shared(), serde.clone()).with_name("prices");
        let usage = all.filter(|_, value| *value >= 0);
        let price =
            |_: &String, _: &i64, price: Option<&String>| price.map_or(0, |price| price.parse::<i64>().unwrap());
        (usage.left_join_table(&prices.to_table(stored.versioned(HOUR)), price)).to("out");
    });
    let mut records = vec![("ann", -3, 10)];
    records.extend([("ann", 1, 20); 100]);
    records.extend([
        ("ann", -5, 30),
        ("ann", 1, 40),
        ("ann", 1, 25),
        ("ann", 1, 5),
        ("ann", 1, 45),
    ]);
    records.extend([("ann", -9, 50), ("ann", 1, 60)]);
    send(&mut driver, &records);
    driver.advance_wall_clock_ms(5_000).unwrap();
    assert_eq!(numbers(&driver, "out"), [&[3; 100][..], &[5, 3, 0, 5, 0]].concat());
    assert!(serde.0.load(Ordering::Relaxed) < 10);
}

#[test]
fn an_error_of_try_aggregate_calls_no_closure_again() {
    let calls = Arc::new(AtomicUsize::new(0));
    let counted = Arc::clone(&calls);
    let mut driver = start(ProcessingOrder::EventTime, skipping(CACHE_BYTES), |b| {
        let add = move |_: &String, value: &i64, row: &String| {
            counted.fetch_add(1, Ordering::Relaxed);
            Ok(append(u8::try_from(*value)?.into(), row.clone()))
        };
        let grouped = b.stream::<String, i64>("in").group_by_key();
        digests(&grouped.try_aggregate(padded, add, "lists"))
            .repartition()
            .to("out");
    });
    send(&mut driver, &[1, 2, 3, 4, 5, -1, 6].map(|value| ("ann", value, 0)));
    driver.advance_wall_clock_ms(5_000).unwrap();
    assert_eq!(numbers(&driver, "out").last(), Some(&digest(&(padded() + "123456"))));
    assert_eq!(calls.load(Ordering::Relaxed), 7);
}
