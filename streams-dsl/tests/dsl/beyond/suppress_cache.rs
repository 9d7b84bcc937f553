//! Neither the cache's size nor the times of commits change a final or suppressed result.

use streams_dsl::prelude::*;

use super::orders::{T, numbers, options, scattered, send, start};
use crate::common::ms;

type Grouped = KGroupedStream<String, i64>;

/// Adds a value to a list. Some values delete the row.
fn add(value: i64, list: Option<String>) -> Option<String> {
    (value % 13 > 1).then(|| format!("{} {value}", list.unwrap_or_default()))
}

fn lists(windows: &TimeWindowedKStream<String, i64>) -> KTable<Windowed<String>, String> {
    windows.aggregate_opt(|_, value, list| add(*value, list), "lists")
}

fn hopping(grouped: &Grouped) -> TimeWindowedKStream<String, i64> {
    grouped.windowed_by(TimeWindows::of(ms(60)).advance_by(ms(30)).grace(ms(10)))
}

fn sliding(grouped: &Grouped) -> TimeWindowedKStream<String, i64> {
    grouped.windowed_by(SlidingWindows::of(ms(20)).grace(ms(10)))
}

fn sessions(grouped: &Grouped, emit: EmitStrategy) -> KTable<Windowed<String>, String> {
    let sessions = grouped
        .windowed_by(SessionWindows::of(ms(10)).grace(ms(10)))
        .emit_strategy(emit);
    sessions.aggregate_opt(
        |_, value, list| add(*value, list),
        |_, one, other| Some(one + &other),
        "lists",
    )
}

/// Compares keys, values, times, headers and order with those of a run without a cache.
fn check<K: DefaultSerde>(build: impl Fn(&Grouped) -> KTable<K, String>) {
    for order in [ProcessingOrder::EventTime, ProcessingOrder::LogTime] {
        let run = |cache_bytes: usize, batch: usize| {
            let mut options = options();
            options.settings.cache_bytes = cache_bytes;
            let mut driver = start(order, options, |b| {
                build(&b.stream::<String, i64>("in").group_by_key())
                    .to_stream()
                    .to("out");
            });
            for (at, records) in scattered(120).chunks(batch).enumerate() {
                let write = |driver: &mut TopologyTestDriver| {
                    for (key, value, time_ms) in records {
                        let mut record = TestRecord::new(*key, *value, T + time_ms);
                        record.headers = [("n", Some(&value.to_be_bytes()[..]))].into_iter().collect();
                        TestInput::<String, i64>::of("in").pipe_record(driver, &record)?;
                    }
                    Ok(())
                };
                driver.with_backlog(write).unwrap();
                if at == 4 {
                    driver.restart().unwrap();
                }
            }
            let results = driver.read_all("out").into_iter();
            Vec::from_iter(results.map(|result| (result.key, result.value, result.timestamp_ms, result.headers)))
        };
        let expected = run(0, 120);
        assert!(expected.len() > 8, "{order:?}");
        for (cache_bytes, batch) in [(1 << 20, 120), (1 << 20, 13), (1_500, 50)] {
            assert!(run(cache_bytes, batch) == expected, "{order:?} {cache_bytes} {batch}");
        }
    }
}

#[test]
fn on_window_close() {
    check(|grouped| lists(&hopping(grouped).emit_strategy(EmitStrategy::OnWindowClose)));
    check(|grouped| lists(&sliding(grouped).emit_strategy(EmitStrategy::OnWindowClose)));
    check(|grouped| sessions(grouped, EmitStrategy::OnWindowClose));
}

#[test]
fn until_window_closes() {
    let closed = Suppressed::until_window_closes;
    check(|grouped| lists(&hopping(grouped)).suppress(closed()));
    check(|grouped| {
        lists(&hopping(grouped))
            .filter(|_, list| list.len() % 2 == 0)
            .suppress(closed())
    });
    check(|grouped| lists(&sliding(grouped)).suppress(closed()));
    check(|grouped| sessions(grouped, EmitStrategy::OnWindowUpdate).suppress(closed()));
}

#[test]
fn until_time_limit() {
    let totals = |grouped: &Grouped| grouped.aggregate_opt(|_, value, list| add(*value, list), "lists");
    check(|grouped| totals(grouped).suppress(Suppressed::until_time_limit(ms(25))));
    check(|grouped| totals(grouped).suppress(Suppressed::until_time_limit(ms(25)).max_records(2)));
    check(|grouped| lists(&hopping(grouped)).suppress(Suppressed::until_time_limit(ms(25))));
    check(|grouped| sessions(grouped, EmitStrategy::OnWindowUpdate).suppress(Suppressed::until_time_limit(ms(25))));
}

#[test]
fn a_failure_before_suppress_is_a_bad_record() {
    for cache_bytes in [0, 1 << 20] {
        let mut options = options();
        options.settings.cache_bytes = cache_bytes;
        let mut driver = start(ProcessingOrder::EventTime, options, |b| {
            let stream = b.stream::<String, i64>("in");
            stream.bad_records().to("bad");
            let seconds = stream
                .group_by_key()
                .windowed_by(TimeWindows::of(SECOND).grace(Duration::ZERO));
            let shares = seconds
                .reduce(|_, units, sum| sum + units, "sums")
                .map_values(|_, sum| 100 / sum);
            shares.suppress(Suppressed::until_window_closes()).to_stream().to("out");
        });
        send(&mut driver, &[("ann", 5, 0), ("ann", -5, 1), ("bob", 1, 5_000)]);
        assert_eq!(numbers(&driver, "out"), [20], "{cache_bytes}");
        assert_eq!(numbers(&driver, "bad"), [-5], "{cache_bytes}");
    }
}

/// A serde that cannot write the number 2.
struct NoTwo;

impl Serde<i64> for NoTwo {
    fn serialize(&self, topic: &str, value: &i64, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        assert!(*value != 2, "cannot write 2");
        i64::shared().serialize(topic, value, out)
    }

    fn deserialize(&self, topic: &str, bytes: Option<&[u8]>) -> Result<i64, SerdeError> {
        i64::shared().deserialize(topic, bytes)
    }
}

#[test]
fn an_unwritable_row_stops_before_the_commit() {
    for cache_bytes in [0, 1 << 20] {
        let mut options = options();
        options.settings.cache_bytes = cache_bytes;
        let mut driver = start(ProcessingOrder::EventTime, options, |b| {
            let stream = b.stream::<String, i64>("in");
            stream.bad_records().to("bad");
            let counts = hopping(&stream.group_by_key()).count(Materialized::with(String::shared(), NoTwo));
            counts.suppress(Suppressed::until_window_closes()).to_stream().to("out");
        });
        let records = [("ann", 1, T), ("ann", 1, T), ("bob", 1, T + 1_000)];
        let piped = driver.with_backlog(|driver| TestInput::<String, i64>::of("in").pipe_all(driver, records));
        let error = piped.unwrap_err();
        assert!(format!("{error:?}").contains("cannot write 2"), "{error}");
        assert!(driver.read_all("out").is_empty() && driver.read_all("bad").is_empty());
    }
}
