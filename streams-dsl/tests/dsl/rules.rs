//! The scenarios of `tests/RULES.md` that need DSL operators, run on the test driver.

use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};

use streams_core::processor::{ErrorHandlers, LogAndContinue, PunctuationType, PunctuatorId};
use streams_core::serde::{DefaultSerde, Serde, SerdeError};
use streams_dsl::{
    BoxError, Connect, Consumed, DriverOptions, EmitStrategy, FixedKeyContext, FixedKeyProcessor, FixedKeyRecord, HOUR,
    Headers, JoinWindows, Materialized, Record, SECOND, SessionWindows, SlidingWindows, Stores, StreamsBuilder,
    Suppressed, TableJoined, TimeWindows, TopologyTestDriver,
};

fn resuming() -> Arc<ErrorHandlers> {
    Arc::new(ErrorHandlers {
        processing: Arc::new(LogAndContinue),
        ..ErrorHandlers::default()
    })
}

/// A cache that holds everything until all input is processed.
fn cached(handlers: Arc<ErrorHandlers>) -> DriverOptions {
    DriverOptions {
        handlers,
        ..crate::common::cached()
    }
}

/// Values of one key with their times, in one commit.
fn pipe_together(driver: &mut TopologyTestDriver, topic: &str, records: &[(i64, i64)]) {
    let records: Vec<_> = records.iter().map(|(value, at)| (value.to_be_bytes(), *at)).collect();
    let records = records
        .iter()
        .map(|(value, at)| (Some(&b"a"[..]), Some(&value[..]), *at));
    driver.pipe_all(topic, records).unwrap();
}

fn numbers(driver: &TopologyTestDriver, topic: &str) -> Vec<Option<i64>> {
    let number = |bytes: Vec<u8>| i64::from_be_bytes(bytes.try_into().unwrap());
    driver
        .read_all(topic)
        .into_iter()
        .map(|r| r.value.map(number))
        .collect()
}

/// A number whose serde loses its last digit.
#[derive(Clone, Debug)]
struct Rough(i64);

#[derive(Clone, Debug, Default)]
struct Tens;

impl Serde<Rough> for Tens {
    fn serialize(&self, topic: &str, value: &Rough, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        i64::shared().serialize(topic, &(value.0 / 10 * 10), out)
    }

    fn deserialize(&self, topic: &str, bytes: Option<&[u8]>) -> Result<Rough, SerdeError> {
        i64::shared().deserialize(topic, bytes).map(Rough)
    }
}

impl DefaultSerde for Rough {
    type Serde = Tens;
}

#[test]
fn rule_3_9_test_driver_exposes_lossy_serde() {
    let sums = |options: DriverOptions| {
        let builder = StreamsBuilder::new();
        let grouped = builder.stream::<String, i64>("in").group_by_key();
        let sums = grouped.aggregate(|| Rough(0), |_, new, sum: Rough| Rough(sum.0 + new), "sum");
        sums.to_stream().to("out");
        let mut driver = TopologyTestDriver::new(&builder.build().unwrap(), options).unwrap();
        pipe_together(&mut driver, "in", &[(17, 5); 3]);
        numbers(&driver, "app-sum-changelog")
    };
    assert_eq!(sums(DriverOptions::default()), [10, 20, 30].map(Some));
    let mut evicting = cached(Arc::default());
    evicting.settings.cache_bytes = 1;
    assert_eq!(sums(evicting), [10, 20, 30].map(Some));
    // As the guide warns, a row that stays in the cache does not go through its serde.
    assert_eq!(sums(cached(Arc::default())), [Some(50)]);
}

/// Three updates of one key at one time, with the cache on.
fn updated_thrice(builder: &StreamsBuilder) -> TopologyTestDriver {
    let mut driver = TopologyTestDriver::new(&builder.build().unwrap(), cached(Arc::default())).unwrap();
    pipe_together(&mut driver, "in", &[(1, 5_000), (2, 5_000), (3, 5_000)]);
    driver
}

#[test]
fn rule_3_10_only_versioned_aggregates_are_uncached() {
    let builder = StreamsBuilder::new();
    let grouped = builder.stream::<String, i64>("in").group_by_key();
    let store = |name: &str| Materialized::named(name).caching(true);
    let _ = grouped.count(store("rows"));
    let _ = grouped.count(store("versions").versioned(HOUR));
    for (emit, name) in [
        (EmitStrategy::OnWindowUpdate, "updated"),
        (EmitStrategy::OnWindowClose, "closed"),
    ] {
        let windows = grouped.windowed_by(TimeWindows::of(SECOND).grace(SECOND));
        let _ = windows.emit_strategy(emit).count(store(&format!("{name}-windows")));
        let sliding = grouped.windowed_by(SlidingWindows::of(SECOND).grace(SECOND));
        let _ = sliding.emit_strategy(emit).count(store(&format!("{name}-sliding")));
        let sessions = grouped.windowed_by(SessionWindows::of(SECOND).grace(SECOND));
        let _ = sessions.emit_strategy(emit).count(store(&format!("{name}-sessions")));
    }
    let driver = updated_thrice(&builder);
    let logged = |store: &str| -> Vec<i64> {
        numbers(&driver, &format!("app-{store}-changelog"))
            .into_iter()
            .flatten()
            .collect()
    };
    for store in ["rows", "updated-windows", "updated-sliding", "updated-sessions"] {
        assert_eq!(logged(store), [3], "{store}");
    }
    for store in ["closed-windows", "closed-sliding", "closed-sessions"] {
        assert_eq!(logged(store), [3], "{store}");
    }
    assert_eq!(logged("versions"), [1, 2, 3]);
}

#[test]
fn rule_3_10_stream_join_keeps_every_record_with_caching() {
    let builder = StreamsBuilder::new();
    let (left, right) = (
        builder.stream::<String, i64>("in"),
        builder.stream::<String, i64>("right"),
    );
    let windows = JoinWindows::of(SECOND).grace(SECOND);
    left.join(&right, |_, left, right| left + right, windows).to("out");
    let mut driver = updated_thrice(&builder);
    pipe_together(&mut driver, "right", &[(10, 5_000)]);
    assert_eq!(numbers(&driver, "out"), [11, 12, 13].map(Some));
}

#[test]
fn rule_3_10_subscriptions_and_suppress_output_are_not_cached() {
    let builder = StreamsBuilder::new();
    let table = |name: &str| {
        builder.table_with::<String, i64>(name, Consumed::default(), Materialized::named(name).caching(false))
    };
    let (rows, others) = (table("in"), table("others"));
    let at_once = Suppressed::until_time_limit(std::time::Duration::ZERO);
    rows.suppress(at_once).to_stream().to("out");
    let other = |key: &String, _: &i64| Some(key.clone());
    let sum = |_: &String, row: &i64, other: &i64| row + other;
    rows.join_foreign_key_with(&others, other, sum, TableJoined::named("fk"), Materialized::unnamed())
        .to_stream()
        .to("joined");
    let driver = updated_thrice(&builder);
    assert_eq!(numbers(&driver, "out"), [1, 2, 3].map(Some));
    assert_eq!(driver.read_all("app-fk-subscription-store-changelog").len(), 3);
}

#[test]
fn rule_3_10_merging_cached_sessions_emits_tombstone_first() {
    let builder = StreamsBuilder::new();
    let grouped = builder.stream::<String, i64>("in").group_by_key();
    let sessions = grouped.windowed_by(SessionWindows::of(SECOND).grace(HOUR));
    sessions
        .count("s")
        .to_stream()
        .map(|key, count| (key.key.clone(), *count))
        .to("out");
    let mut driver = updated_thrice(&builder);
    // The second record joins the stored session and one that only the cache has.
    pipe_together(&mut driver, "in", &[(4, 7_000), (5, 6_000)]);
    assert_eq!(numbers(&driver, "out"), [Some(3), None, Some(5)]);
}

/// Sums, with a downstream step that fails on 13. `a` reaches 13, then `b` reaches 2.
fn flushed(handlers: Arc<ErrorHandlers>) -> (TopologyTestDriver, Result<(), String>) {
    let builder = StreamsBuilder::new();
    builder
        .stream::<String, i64>("in")
        .group_by_key()
        .reduce(|_, new, sum| sum + new, "sum")
        .to_stream()
        .map_values(|_, sum: &Option<i64>| {
            assert!(*sum != Some(13), "unlucky");
            *sum
        })
        .to("out");
    let mut driver = TopologyTestDriver::new(&builder.build().unwrap(), cached(handlers)).unwrap();
    let values = [6_i64, 7, 2].map(i64::to_be_bytes);
    let records = [&b"a"[..], b"a", b"b"].into_iter().zip(&values);
    let piped = driver.pipe_all("in", records.map(|(key, value)| (Some(key), Some(&value[..]), 5)));
    let flushed = piped.map_err(|error| error.to_string());
    (driver, flushed)
}

#[test]
fn rule_4_5_flush_failure_drops_output_but_keeps_the_row() {
    let (driver, flushed) = flushed(resuming());
    flushed.unwrap();
    let keys = |topic: &str| -> Vec<Vec<u8>> { driver.read_all(topic).into_iter().map(|r| r.key.unwrap()).collect() };
    assert_eq!(keys("out"), [b"b"]);
    assert_eq!(keys("app-sum-changelog"), [b"a", b"b"]);
    let sum = &driver.read_all("app-sum-changelog")[0];
    assert_eq!(sum.value.as_deref(), Some(&13_i64.to_be_bytes()[..]));
}

#[test]
fn rule_4_5_flush_failure_reports_the_record_of_the_entry() {
    let (driver, flushed) = flushed(Arc::default());
    let text = flushed.unwrap_err();
    assert!(text.contains("in-0 at offset 1"), "{text}");
    assert!(driver.read_all("out").is_empty());
}

/// Writes a row each second, and fails after the first one.
struct Flaky(Arc<AtomicU32>);

impl FixedKeyProcessor<String, i64, i64> for Flaky {
    fn init(&mut self, cx: &mut FixedKeyContext<'_, String, i64>) -> Result<(), BoxError> {
        cx.schedule_every(SECOND, PunctuationType::WallClockTime);
        Ok(())
    }

    fn process(
        &mut self,
        cx: &mut FixedKeyContext<'_, String, i64>,
        record: FixedKeyRecord<'_, String, i64>,
    ) -> Result<(), BoxError> {
        Ok(cx.forward(record)?)
    }

    fn punctuate(
        &mut self,
        cx: &mut FixedKeyContext<'_, String, i64>,
        _: PunctuatorId,
        timestamp_ms: i64,
    ) -> Result<(), BoxError> {
        let rows = cx.key_value_store::<String, i64>("rows")?;
        let number = self.0.fetch_add(1, Ordering::Relaxed);
        let key = format!("row-{number}");
        rows.put(cx, &key, Some(1), Record::new(&key, &(), timestamp_ms))?;
        assert!(number > 0, "not at the first time");
        Ok(())
    }
}

#[test]
fn rule_4_6_failed_punctuation_stops_and_commits_nothing() {
    let times = Arc::new(AtomicU32::new(0));
    let counted = Arc::clone(&times);
    let builder = StreamsBuilder::new();
    builder.add_state_store(Stores::key_value::<String, i64>("rows"));
    builder
        .stream::<String, i64>("in")
        .process_values_with(move || Flaky(Arc::clone(&counted)), Connect::stores(["rows"]))
        .to("out");
    let options = DriverOptions {
        handlers: resuming(),
        ..DriverOptions::default()
    };
    let mut driver = TopologyTestDriver::new(&builder.build().unwrap(), options).unwrap();
    driver
        .pipe("in", Some(b"a"), Some(&1_i64.to_be_bytes()), 5, Headers::empty())
        .unwrap();
    let error = driver.advance_wall_clock_ms(1_000).unwrap_err().to_string();
    for part in ["not at the first time", "cannot be skipped", "has no input record"] {
        assert!(error.contains(part), "{error}");
    }
    assert_eq!(times.load(Ordering::Relaxed), 1);
    assert!(driver.read_all("app-rows-changelog").is_empty());
}
