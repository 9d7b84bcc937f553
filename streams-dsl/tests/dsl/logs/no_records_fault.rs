//! Tests failures that no handler may skip, because continuing would lose more than the current record.

use std::sync::Arc;

use streams_core::processor::ErrorHandlers;
use streams_dsl::prelude::*;
use streams_dsl::{Error, SerdeError};

use super::failures::{going_on, pipe};
use super::logged;

const WRITE_PANICS: i64 = 13;
const WRITE_FAILS: i64 = 14;
const READ_PANICS: i64 = 15;
const READ_FAILS: i64 = 16;

/// A number for which some values fail to serialize and others fail to deserialize.
#[derive(Clone, Default)]
struct Row(i64);

#[derive(Default)]
struct RowSerde;

impl DefaultSerde for Row {
    type Serde = RowSerde;
}

fn lucky(number: i64, panics: i64, fails: i64) -> Result<i64, SerdeError> {
    assert!(number != panics, "unlucky");
    let (type_name, message) = ("Row", "unlucky".to_owned());
    match number == fails {
        true => Err(SerdeError::Convert { type_name, message }),
        false => Ok(number),
    }
}

impl Serde<Row> for RowSerde {
    fn serialize(&self, _: &str, row: &Row, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        out.extend(lucky(row.0, WRITE_PANICS, WRITE_FAILS)?.to_be_bytes());
        Ok(true)
    }
    fn deserialize(&self, topic: &str, bytes: Option<&[u8]>) -> Result<Row, SerdeError> {
        let number = <i64 as DefaultSerde>::Serde::default().deserialize(topic, bytes)?;
        lucky(number, READ_PANICS, READ_FAILS).map(Row)
    }
}

type Cx<'a> = ProcessorContext<'a, String, i64>;
type Work = fn(&mut Cx<'_>, Record<'_, String, i64>) -> Result<(), BoxError>;
type Build = fn(&StreamsBuilder);

struct Doing(Work);

impl Processor<String, i64, String, i64> for Doing {
    fn process(&mut self, cx: &mut Cx<'_>, record: Record<'_, String, i64>) -> Result<(), BoxError> {
        (self.0)(cx, record)
    }
}

/// A processor with the store `s`.
fn with_store<K: 'static, V: 'static>(builder: &StreamsBuilder, store: StateStore<K, V>, work: Work) {
    builder.add_state_store(store);
    let stream = builder.stream::<String, i64>("in");
    stream
        .process_with(move || Doing(work), Connect::stores(["s"]))
        .to("out");
}

fn driver(
    build: impl FnOnce(&StreamsBuilder),
    handlers: ErrorHandlers,
    cache_bytes: usize,
) -> Result<TopologyTestDriver, Box<Error>> {
    let builder = StreamsBuilder::new();
    build(&builder);
    let mut options = DriverOptions {
        handlers: Arc::new(handlers),
        partitions: [("out".to_owned(), 1)].into(),
        commit_each: cache_bytes == 0,
        ..DriverOptions::default()
    };
    options.settings.cache_bytes = cache_bytes;
    TopologyTestDriver::new(&builder.build().unwrap(), options)
}

/// Pipes the numbers without a cache flush between them.
fn pipe_together(driver: &mut TopologyTestDriver, numbers: &[i64]) -> Result<(), Box<Error>> {
    let values: Vec<_> = numbers.iter().map(|number| number.to_be_bytes()).collect();
    driver.pipe_all("in", values.iter().map(|value| (Some(&b"a"[..]), Some(&value[..]), 0)))
}

fn commit(driver: &mut TopologyTestDriver) -> Result<(), Box<Error>> {
    driver.advance_wall_clock_time(MINUTE)
}

/// Each keeps the last number, and reads what was there before.
const STORES: &[(&str, Build)] = &[
    ("an aggregation", |b| {
        let grouped = b.stream::<String, i64>("in").group_by_key();
        grouped.aggregate(Row::default, |_, value, _| Row(*value), "s");
    }),
    ("an aggregation behind a processor", |b| {
        let stream = b.stream::<String, i64>("in");
        let passed = stream.process_values(|| Passing);
        let grouped = passed.group_by_key();
        grouped.aggregate(Row::default, |_, value, _| Row(*value), "s");
    }),
    ("values", |b| {
        with_store(b, Stores::key_value::<String, Row>("s").caching(true), |cx, record| {
            let store = cx.key_value_store::<String, Row>("s")?;
            store.get(cx, record.key)?;
            store.put(cx, record.key, Some(Row(*record.value)), record)?;
            Ok(())
        });
    }),
    ("keys", |b| {
        with_store(b, Stores::key_value::<Row, i64>("s").caching(true), |cx, record| {
            let store = cx.key_value_store::<Row, i64>("s")?;
            for row in store.range(cx, None, None, Direction::Forward)? {
                row?;
            }
            store.put(cx, &Row(*record.value), Some(0), record)?;
            Ok(())
        });
    }),
    ("rows that expire", |b| {
        with_store(b, Stores::ttl::<String, Row>("s", DAY), |cx, record| {
            let store = cx.ttl_store::<String, Row>("s")?;
            store.get(cx, record.key)?;
            store.put(cx, record.key, Some(&Row(*record.value)), record)?;
            Ok(())
        });
    }),
    ("versions", |b| {
        with_store(b, Stores::versioned::<String, Row>("s", DAY), |cx, record| {
            let store = cx.versioned_store::<String, Row>("s")?;
            store.get(cx, record.key)?;
            store.put(cx, record.key, Some(Row(*record.value)), record)?;
            Ok(())
        });
    }),
    ("windows", |b| {
        with_store(b, Stores::window::<String, Row>("s", DAY, HOUR), |cx, record| {
            let store = cx.window_store::<String, Row>("s")?;
            let hour = Windowed::new(record.key.clone(), Window::new(0, 3_600_000));
            store.get(cx, &hour)?;
            store.put(cx, &hour, Some(Row(*record.value)), record)?;
            Ok(())
        });
    }),
];

struct Passing;

impl FixedKeyProcessor<String, i64, i64> for Passing {
    fn process(
        &mut self,
        cx: &mut FixedKeyContext<'_, String, i64>,
        record: FixedKeyRecord<'_, String, i64>,
    ) -> Result<(), BoxError> {
        Ok(cx.forward(record)?)
    }
}

#[test]
fn store_serde_failure_stops_the_thread_regardless_of_handlers() {
    let mut passed = Vec::new();
    for (name, build) in STORES {
        for (number, cache_bytes) in (WRITE_PANICS..=READ_FAILS).flat_map(|number| [(number, 0), (number, 1 << 20)]) {
            let mut driver = driver(build, going_on(), cache_bytes).unwrap();
            let ended = streams_core::error::catch_user(|| {
                pipe(&mut driver, number)?;
                commit(&mut driver)?;
                driver.restart()?;
                pipe(&mut driver, 17)?;
                commit(&mut driver)
            });
            let told = ended.map(|ended| ended.map_err(|error| error.to_string()));
            let place = if number < READ_PANICS {
                "in-0 at offset 0"
            } else {
                "store s"
            };
            let is_told = matches!(&told, Ok(Err(error)) if error.contains("unlucky") && error.contains(place));
            if !is_told || driver.dropped_records() > 0 {
                passed.push(format!("{name}, {number}, cache of {cache_bytes}: {told:?}"));
            }
        }
    }
    assert!(passed.is_empty(), "{passed:#?}");
}

#[test]
fn disk_error_in_a_processor_is_never_skipped() {
    let work: Work = |_, _| {
        let source = streams_state::StateError::Io {
            action: "read",
            path: "state".into(),
            source: std::io::Error::other("no space").into(),
        };
        let task = "task 0_0".to_owned();
        // As `?` would propagate a store's error.
        Err(Box::new(Error::State { task, source }).into())
    };
    for has_bad_records in [false, true] {
        let build = |b: &StreamsBuilder| {
            let stream = b.stream::<String, i64>("in");
            stream.process(move || Doing(work)).to("out");
            if has_bad_records {
                stream.bad_records().to("bad");
            }
        };
        let mut driver = driver(build, going_on(), 0).unwrap();
        let error = pipe(&mut driver, 1).unwrap_err().to_string();
        assert!(
            error.contains("no space") && error.contains("in-0 at offset 0"),
            "{error}"
        );
    }
}

/// Sums in place, and fails to return the row for the numbers 13 to 15.
fn summing(builder: &StreamsBuilder) {
    with_store(
        builder,
        Stores::key_value::<String, i64>("s").caching(true),
        |cx, record| {
            let store = cx.key_value_store::<String, i64>("s")?;
            store.update(cx, record.key, record, |_, before| match *record.value {
                13 => panic!("unlucky"),
                14 => Err(Box::new(Error::Config {
                    message: "unlucky".to_owned(),
                })),
                15 => Ok(None),
                number => Ok(Some(Some(ValueAndTimestamp {
                    value: before.map_or(0, |before| before.value) + number,
                    timestamp_ms: record.timestamp_ms,
                }))),
            })?;
            let sum = store.get(cx, record.key)?.map_or(0, |row| row.value);
            Ok(cx.forward(record.with_value(&sum))?)
        },
    );
}

#[test]
fn rule_3_1_failed_processor_update_keeps_cached_row() {
    for failing in 13..=15 {
        let mut driver = driver(summing, going_on(), 1 << 20).unwrap();
        pipe_together(&mut driver, &[1, 2, failing, 20]).unwrap();
        commit(&mut driver).unwrap();
        let sum = driver.read_all("out").pop().unwrap().value;
        assert_eq!(sum, Some(23_i64.to_be_bytes().to_vec()), "{failing}");
    }
}

#[test]
fn rule_3_1_update_keeping_a_cached_row_fails_explicitly() {
    let mut driver = driver(summing, ErrorHandlers::default(), 1 << 20).unwrap();
    let error = pipe_together(&mut driver, &[1, 15, 20]).unwrap_err().to_string();
    assert!(error.contains("return it as it was passed in"), "{error}");
}

struct NoBegin {
    panics: bool,
}

impl NoBegin {
    fn fail(&self) -> Result<(), BoxError> {
        assert!(!self.panics, "unlucky");
        Err("unlucky".into())
    }
}

impl Processor<String, i64, String, i64> for NoBegin {
    fn init(&mut self, _: &mut Cx<'_>) -> Result<(), BoxError> {
        self.fail()
    }
    fn process(&mut self, _: &mut Cx<'_>, _: Record<'_, String, i64>) -> Result<(), BoxError> {
        Ok(())
    }
}

impl ValueTransformer<String, i64, i64> for NoBegin {
    fn init(&mut self, _: &mut ValueTransformerContext<'_>) -> Result<(), BoxError> {
        self.fail()
    }
    fn transform(
        &mut self,
        _: &mut ValueTransformerContext<'_>,
        _: &String,
        _: Option<&i64>,
    ) -> Result<Option<i64>, BoxError> {
        Ok(None)
    }
}

#[test]
fn failed_init_stops_processing_regardless_of_handlers() {
    for (panics, is_processor) in [(false, false), (false, true), (true, false), (true, true)] {
        let make = move || NoBegin { panics };
        let build = |b: &StreamsBuilder| match is_processor {
            true => drop(b.stream::<String, i64>("in").process(make)),
            false => drop(b.table::<String, i64>("in").transform_values(make)),
        };
        let ended = driver(build, going_on(), 0).and_then(|mut driver| pipe(&mut driver, 1));
        let error = ended.unwrap_err().to_string();
        assert!(
            error.contains("at initialization") && error.contains("unlucky"),
            "{error}"
        );
    }
}

#[test]
fn full_strict_buffer_shuts_down_without_dead_letters() {
    let build = |b: &StreamsBuilder| {
        let counts = b.stream::<String, i64>("in").group_by(|_, value| *value).count("s");
        let strict = Suppressed::until_time_limit(DAY).max_records(1).shut_down_when_full();
        counts.suppress(strict).to_stream().to("out");
    };
    let mut driver = driver(build, going_on(), 0).unwrap();
    pipe(&mut driver, 1).unwrap();
    let error = pipe(&mut driver, 2).unwrap_err().to_string();
    assert!(error.contains("the suppression buffer is full"), "{error}");
}

#[test]
fn dynamic_sink_never_bypasses_its_custom_partitioner() {
    let writing_to = |topic: &'static str| {
        let build = move |b: &StreamsBuilder| {
            let twice = Produced::default().partitioned_by(|_, _, _, _| Partitions::Each(vec![0, 0]));
            b.stream::<String, i64>("in")
                .to_dynamic_with(move |_, _, _| topic.to_owned(), twice);
        };
        driver(build, going_on(), 0).unwrap()
    };
    let mut known = writing_to("out");
    pipe(&mut known, 1).unwrap();
    assert_eq!(known.read_all("out").len(), 2);
    let error = pipe(&mut writing_to("missing"), 1).unwrap_err().to_string();
    assert!(
        error.contains("partitioner") && error.contains("topic missing"),
        "{error}"
    );
}

#[test]
fn bad_global_record_is_counted_and_logged_without_dead_letter() {
    let build = |b: &StreamsBuilder| {
        let prices = b.global_table::<String, i64>("prices");
        let stream = b.stream::<String, i64>("in");
        let priced = stream.join_global(&prices, |key, _| key.clone(), |_, _, price| *price);
        priced.to("out");
    };
    let bad = |driver: &mut TopologyTestDriver| driver.pipe("prices", Some(b"a"), Some(b"?"), 1, Headers::empty());
    let log = logged(|| {
        let mut driver = driver(build, going_on(), 0).unwrap();
        bad(&mut driver).unwrap();
        assert_eq!((driver.dropped_records(), driver.read_all("dead").len()), (1, 0));
    });
    assert_eq!(log.lines("records were dropped").len(), 1);
    assert_eq!(log.lines("no dead letter").len(), 1, "{:?}", log.lines("WARN"));
    let error = bad(&mut driver(build, ErrorHandlers::default(), 0).unwrap()).unwrap_err();
    assert!(error.to_string().contains("prices-0 at offset 0"), "{error}");
}
