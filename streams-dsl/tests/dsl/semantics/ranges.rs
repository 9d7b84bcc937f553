//! `range` returns the keys that `PartialOrd` puts between its bounds, in that order, whatever their bytes are.

use std::fmt::Debug;
use std::sync::atomic::{AtomicUsize, Ordering};

use jiff::civil::date;
use jiff::{SignedDuration, Timestamp};
use rust_decimal::Decimal;
use serde::{Deserialize, Serialize};
use streams_core::test_driver::ask_store;
use streams_dsl::ProcessResult;
use streams_dsl::prelude::*;

/// Puts each key into a TTL store.
struct Remember;

impl<K: 'static> Processor<K, i64, (), ()> for Remember {
    fn process(&mut self, cx: &mut ProcessorContext<'_, (), ()>, record: Record<'_, K, i64>) -> Result<(), BoxError> {
        cx.ttl_store::<K, i64>("ttl")?
            .put(cx, record.key, Some(record.value), record)?;
        Ok(())
    }
}

/// Returns a driver whose stores `table`, `global` and `ttl` have these keys.
fn filled<K: DefaultSerde + Clone>(keys: &[K]) -> TopologyTestDriver {
    let builder = StreamsBuilder::new();
    builder.table_with::<K, i64>("table", Consumed::default(), "table");
    builder.global_table_with::<K, i64>("global", Consumed::default(), Materialized::named("global"));
    builder.add_state_store(Stores::ttl::<K, i64>("ttl", HOUR));
    builder
        .stream::<K, i64>("ttl")
        .process_with(|| Remember, Connect::stores(["ttl"]));
    let mut driver = TopologyTestDriver::new(&builder.build().unwrap(), DriverOptions::default()).unwrap();
    for key in keys {
        for topic in ["table", "global", "ttl"] {
            TestInput::<K, i64>::of(topic)
                .pipe(&mut driver, key.clone(), 1, 0)
                .unwrap();
        }
    }
    driver
}

fn keys_of<K, V, E: Debug>(rows: impl Iterator<Item = Result<(K, V), E>>) -> Vec<K> {
    rows.map(|row| row.unwrap().0).collect()
}

/// Checks every pair of bounds in each kind of store. `keys` are in ascending order.
fn check<K: DefaultSerde + Clone + Debug + PartialOrd>(keys: &[K]) {
    assert!(keys.is_sorted());
    let mut driver = filled(keys);
    let bounds = || keys.iter().map(Some).chain([None]);
    for (from, to) in bounds().flat_map(|from| bounds().map(move |to| (from, to))) {
        let is_inside = |key: &&K| from.is_none_or(|from| from <= *key) && to.is_none_or(|to| *key <= to);
        let mut expected = Vec::from_iter(keys.iter().filter(is_inside).cloned());
        for direction in [Direction::Reverse, Direction::Forward] {
            expected.reverse();
            if from.or(to).is_none() && direction == Direction::Forward {
                continue;
            }
            let mut found = Vec::new();
            for store in ["table", "global", "ttl"] {
                let store = driver.store::<K, i64>(store).unwrap();
                found.push(keys_of(store.range(from, to, direction).unwrap()));
            }
            let in_table = ask_store(&mut driver, "table", |store: &KeyValueStore<K, i64>, cx| {
                Ok(Some(keys_of(store.range(cx, from, to, direction)?)))
            });
            let in_ttl = ask_store(&mut driver, "ttl", |store: &TtlStore<K, i64>, cx| {
                Ok(Some(keys_of(store.range(cx, from, to, direction)?)))
            });
            found.extend([in_table, in_ttl].map(|keys| keys.unwrap().unwrap()));
            for (store, found) in found.iter().enumerate() {
                assert_eq!(*found, expected, "{from:?} to {to:?}, {direction:?}, store {store}");
            }
        }
    }
}

#[test]
fn numbers_are_ordered_by_value() {
    check(&[i64::MIN, -7, -5, -2, 0, 3, 5, 9, 256, i64::MAX]);
    check(&[i8::MIN, -1, 0, i8::MAX]);
    check(&[0, 255, 256, u64::MAX]);
    check(&[f64::NEG_INFINITY, -10.5, -2.0, -0.0, 0.0, 1e-9, 2.0, f64::INFINITY]);
    check(&[-3.5_f32, -1.0, 0.0, 7.0]);
    check(&[-1005, -200, -15, -1, 0, 5, 90, 100, 1000, 1001].map(|cents| Decimal::new(cents, 2)));
}

#[test]
fn nan_is_between_no_bounds() {
    let store = filled(&[f64::NAN, -f64::NAN, 1.0]);
    let store = store.store::<f64, i64>("table").unwrap();
    let count = |from, to| store.range(from, to, Direction::Forward).unwrap().count();
    assert_eq!([count(Some(&0.0), None), count(None, Some(&1.0))], [1, 1]);
    assert_eq!([count(None, Some(&f64::NAN)), count(None, None)], [0, 3]);
}

#[test]
fn times_are_ordered_by_value() {
    check(&[-400, -44, 0, 1999, 2027].map(|year| date(year, 3, 15)));
    check(&[-100_000_000_000_000, -1, 0, 250, 1_000].map(|ms| Timestamp::from_millisecond(ms).unwrap()));
    check(&[-3_600, -5, 0, 9, 10, 7_200].map(SignedDuration::from_secs));
}

#[test]
fn tuples_are_ordered_field_by_field() {
    let names = [
        ("acme", -1),
        ("acme", 0),
        ("acme", 7),
        ("bo", 1),
        ("cargo", -3),
        ("cargo", 2),
        ("zeta", 0),
    ];
    check(&names.map(|(name, number): (&str, i64)| (name.to_owned(), number)));
    let numbers = [(-2, "b"), (-1, "ab"), (-1, "b"), (0, ""), (3, "aa"), (3, "z")];
    check(&numbers.map(|(number, name): (i32, &str)| (number, name.to_owned())));
    check::<(Option<i64>, Option<i64>, Option<f64>)>(&[
        (None, None, None),
        (None, Some(-1), Some(1.0)),
        (Some(-1), None, None),
        (Some(-1), Some(2), None),
        (Some(-1), Some(2), Some(-2.0)),
        (Some(-1), Some(2), Some(-1.0)),
        (Some(-1), Some(2), Some(4.0)),
        (Some(4), None, Some(0.0)),
    ]);
    check(&[-4, 1999, 2027].map(|year| (true, date(year, 1, 1))));
    check(&[vec![-1_i64], vec![-1, 5], vec![0], vec![2, 0, 0], vec![3]]);
}

#[test]
fn json_keys_have_the_order_of_their_type() {
    #[derive(Clone, Debug, PartialEq, PartialOrd, Serialize, Deserialize, streams_dsl::DefaultSerde)]
    enum Plan {
        Free,
        Business { seats: u32 },
        Enterprise(i64),
    }
    let plans = [
        Plan::Free,
        Plan::Business { seats: 9 },
        Plan::Business { seats: 10 },
        Plan::Enterprise(-1),
        Plan::Enterprise(5),
    ];
    check(&plans);
    check(&plans.map(|plan| ("acme".to_owned(), plan)));
}

static READS: AtomicUsize = AtomicUsize::new(0);

/// Defines a key with a serde of its own.
macro_rules! custom_key {
    ($(#[$derive:meta])? $key:ident, $serde:ident, $to:ident, $from:ident $(, $method:item)?) => {
        #[derive(Clone, Debug, PartialEq)]
        $(#[$derive])?
        struct $key(u16);

        #[derive(Default)]
        struct $serde;

        impl DefaultSerde for $key {
            type Serde = $serde;
        }

        impl Serde<$key> for $serde {
            fn serialize(&self, _: &str, key: &$key, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
                out.extend(key.0.$to());
                Ok(true)
            }

            fn deserialize(&self, _: &str, bytes: Option<&[u8]>) -> Result<$key, SerdeError> {
                READS.fetch_add(usize::from(self.sorts_by_bytes()), Ordering::Relaxed);
                Ok($key(u16::$from(bytes.unwrap().try_into().unwrap())))
            }

            $($method)?
        }
    };
}

#[test]
fn a_custom_serde_has_the_order_of_its_type() {
    custom_key!(
        #[derive(PartialOrd)]
        Little,
        LittleSerde,
        to_le_bytes,
        from_le_bytes
    );
    check(&[1, 255, 256, 513].map(Little));

    // More rows than a page or a batch.
    let driver = filled(&Vec::from_iter((0..2_100).map(Little)));
    let rows = driver.store::<Little, i64>("table").unwrap();
    let found = keys_of(rows.range(Some(&Little(5)), None, Direction::Forward).unwrap());
    assert_eq!(found, Vec::from_iter((5..2_100).map(Little)));
}

#[test]
fn a_serde_that_sorts_by_bytes_reads_only_the_range() {
    custom_key!(
        #[derive(PartialOrd)]
        Big,
        BigSerde,
        to_be_bytes,
        from_be_bytes,
        fn sorts_by_bytes(&self) -> bool {
            true
        }
    );
    let driver = filled(&Vec::from_iter((0..50).map(Big)));
    let (store, before) = (
        driver.store::<Big, i64>("table").unwrap(),
        READS.load(Ordering::Relaxed),
    );
    let found = keys_of(store.range(Some(&Big(7)), Some(&Big(8)), Direction::Forward).unwrap());
    assert_eq!(
        (found, READS.load(Ordering::Relaxed) - before),
        (vec![Big(7), Big(8)], 2)
    );
}

#[test]
fn keys_without_partial_ord_have_the_order_of_their_format() {
    custom_key!(Bytewise, BytewiseSerde, to_be_bytes, from_be_bytes);
    let mut driver = filled(&[1, 255, 256, 513].map(Bytewise));
    let found = ask_store(&mut driver, "table", |store: &KeyValueStore<Bytewise, i64>, cx| {
        Ok(Some(keys_of(store.range(
            cx,
            Some(&Bytewise(255)),
            Some(&Bytewise(256)),
            Direction::Forward,
        )?)))
    });
    assert_eq!(found.unwrap().unwrap(), [255, 256].map(Bytewise));

    #[derive(Clone, Debug, PartialEq, Serialize, Deserialize, streams_dsl::DefaultSerde)]
    struct Day {
        year: i32,
        day: f64,
    }
    let days = [
        (-1, 3.0),
        (2026, 365.0),
        (2027, 1e-9),
        (2027, 9.0),
        (2027, 10.0),
        (2027, 100.0),
    ];
    let days = days.map(|(year, day)| Day { year, day });
    let driver = filled(&days);
    let store = driver.store::<Day, i64>("table").unwrap();
    let found = store.range(Some(&days[1]), Some(&days[4]), Direction::Forward);
    assert_eq!(keys_of(found.unwrap()), days[1..=4]);
}

#[test]
fn bounds_without_any_order_are_an_error() {
    /// Generic code that does not require `PartialOrd`.
    fn count<K: 'static>(driver: &mut TopologyTestDriver, from: Option<&K>) -> ProcessResult<Option<usize>> {
        ask_store(driver, "table", |store: &KeyValueStore<K, i64>, cx| {
            Ok(Some(store.range(cx, from, None, Direction::Reverse)?.count()))
        })
    }
    let mut driver = filled(&[vec![1_i64], vec![2]]);
    assert_eq!(count::<Vec<i64>>(&mut driver, None).unwrap(), Some(2));
    let error = count(&mut driver, Some(&vec![1_i64])).unwrap_err().to_string();
    assert!(error.contains("derive `PartialOrd` for `Vec<i64>`"), "{error}");
}

#[test]
fn the_text_of_a_tuples_field_is_no_prefix() {
    let driver = filled(&[("acme".to_owned(), 1_i64), ("acme-2".to_owned(), 1)]);
    let store = driver.store::<(String, i64), i64>("table").unwrap();
    let error = store.prefix_scan(b"acme").err().unwrap().to_string();
    assert!(
        error.contains("the length of the first field") && error.contains("use `range`"),
        "{error}"
    );
    assert_eq!(store.prefix_scan(b"\0\0\0\x04acme").unwrap().count(), 1);
}

#[test]
fn a_processor_reads_a_range_of_a_global_table() {
    let scan = || {
        super::Calls::<String>(|cx, _| {
            let rows = cx
                .global_table::<i64, i64>("rows")?
                .range(cx, Some(&-5), Some(&5), Direction::Forward)?;
            Ok(format!("{:?}", keys_of(rows)))
        })
    };
    let build = |b: &StreamsBuilder| {
        b.global_table_with::<i64, i64>("rows", Consumed::default(), Materialized::named("rows"));
        b.stream::<String, String>("in").process(scan).to("out");
    };
    let mut driver = super::in_event_time(build, DriverOptions::default());
    for key in [-7, -2, 0, 3, 9] {
        TestInput::<i64, i64>::of("rows").pipe(&mut driver, key, 1, 0).unwrap();
    }
    super::send(&mut driver, "in", "a", "").unwrap();
    assert_eq!(super::texts(&mut driver, "out"), ["[-2, 0, 3]"]);
}
