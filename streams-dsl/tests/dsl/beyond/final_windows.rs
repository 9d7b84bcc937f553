//! Time windows that close and expire between two flushes are emitted, but neither stored nor logged.

use std::collections::{BTreeMap, BTreeSet};

use streams_core::config::ProcessingGuarantee;
use streams_dsl::prelude::*;

use super::orders::{T, numbers, options, send, start};
use crate::common::ms;

const KEYS: [&str; 3] = ["c", "ab", "a"];
const SIZE_MS: i64 = 60;
const GRACE_MS: i64 = 30;

/// A key, a value and a time that counts from `T`.
type Event = (&'static str, i64, i64);

#[derive(Clone, Copy, Debug)]
enum Form {
    OnClose,
    Suppress,
}

#[derive(Debug, PartialEq)]
struct Sum {
    start_ms: i64,
    key: String,
    value: i64,
    timestamp_ms: i64,
}

impl Sum {
    fn of(key: Windowed<String>, value: i64, timestamp_ms: i64) -> Self {
        Sum {
            start_ms: key.window.start_ms - T,
            key: key.key,
            value,
            timestamp_ms: timestamp_ms - T,
        }
    }
}

fn sums(
    stream: &KStream<String, i64>,
    form: Form,
    windows: TimeWindows,
    store: Materialized<String, i64>,
) -> KTable<Windowed<String>, i64> {
    let windows = stream.group_by_key().windowed_by(windows);
    let add = |_: &String, value: &i64, sum: i64| sum + value;
    match form {
        Form::OnClose => windows.emit_strategy(EmitStrategy::OnWindowClose).reduce(add, store),
        Form::Suppress => windows.reduce(add, store).suppress(Suppressed::until_window_closes()),
    }
}

/// Returns events with some gaps of several windows. None is late.
fn events(seed: u64, order: ProcessingOrder) -> Vec<Event> {
    let mut random = fastrand::Rng::with_seed(seed);
    let disorder_ms = if order == ProcessingOrder::LogTime { 1 } else { GRACE_MS };
    let (mut events, mut now_ms) = (Vec::new(), 1_000);
    for value in 1..=90 {
        now_ms += if random.u8(..15) == 0 { 200 } else { random.i64(1..25) };
        events.push((KEYS[random.usize(..3)], value, now_ms - random.i64(0..disorder_ms)));
    }
    events
}

/// Computes the sums without the library, ordered by window and key.
fn batch_sums(events: &[Event], advance_ms: i64) -> Vec<Sum> {
    let mut sums = BTreeMap::new();
    for &(key, value, time_ms) in events {
        for back in 0..SIZE_MS / advance_ms {
            let start_ms = (time_ms / advance_ms - back) * advance_ms;
            let sum = sums.entry((start_ms, key)).or_insert_with(|| Sum {
                start_ms,
                key: key.to_owned(),
                value: 0,
                timestamp_ms: time_ms,
            });
            sum.value += value;
            sum.timestamp_ms = sum.timestamp_ms.max(time_ms);
        }
    }
    sums.into_values().collect()
}

fn stored(driver: &mut TopologyTestDriver) -> Vec<Sum> {
    let rows = driver.window_values::<String, i64>("sums", T, T + 60_000).unwrap();
    let mut sums = Vec::from_iter(
        rows.into_iter()
            .map(|(key, row)| Sum::of(key, row.value, row.timestamp_ms)),
    );
    sums.sort_by_key(|sum| (sum.start_ms, sum.key.clone()));
    sums
}

fn assert_whole_windows(stored: &[Sum], mut expected: Vec<Sum>, case: &str) {
    let starts = BTreeSet::from_iter(stored.iter().map(|sum| sum.start_ms));
    expected.retain(|sum| starts.contains(&sum.start_ms));
    assert!(!stored.is_empty(), "{case}");
    assert_eq!(stored, expected, "{case}");
}

/// Compares the results, and the store after each commit, with the batch computation.
fn check(form: Form, order: ProcessingOrder) {
    let runs = [
        (0, 30),
        (1_500, 7),
        (4_000, 30),
        (1 << 20, 1),
        (1 << 20, 20),
        (1 << 20, 90),
    ];
    for (seed, advance_ms) in [(1, SIZE_MS), (2, SIZE_MS / 3)] {
        let events = events(seed, order);
        let windows = TimeWindows::of(ms(SIZE_MS.unsigned_abs()))
            .advance_by(ms(advance_ms.unsigned_abs()))
            .grace(ms(GRACE_MS.unsigned_abs()));
        for (cache_bytes, per_commit) in runs {
            let case = format!("{order:?}, seed {seed}, {cache_bytes} bytes, {per_commit} per commit");
            let mut options = options();
            options.settings.cache_bytes = cache_bytes;
            let mut driver = start(order, options, |b| {
                sums(&b.stream("in"), form, windows, Materialized::named("sums"))
                    .to_stream()
                    .to("out");
            });
            let mut sent = 0;
            for backlog in events.chunks(per_commit) {
                send(&mut driver, backlog);
                sent += backlog.len();
                if (60..64).contains(&sent) {
                    driver.restart().unwrap();
                }
                // In log-time order, the last events may still wait for the clock.
                if order != ProcessingOrder::LogTime {
                    assert_whole_windows(&stored(&mut driver), batch_sums(&events[..sent], advance_ms), &case);
                }
            }
            send(&mut driver, &[("end", 0, 30_000)]);
            driver.advance_wall_clock_ms(5_000).unwrap();
            let output = TestOutput::<Windowed<String>, i64>::of("out");
            let records = output.read_records_to_list(&mut driver).unwrap().into_iter();
            let mut results =
                Vec::from_iter(records.map(|record| Sum::of(record.key, record.value, record.timestamp_ms)));
            results.retain(|sum| sum.key != "end");
            assert_eq!(results, batch_sums(&events, advance_ms), "{case}");
        }
    }
}

#[test]
fn on_window_close_equals_a_batch() {
    check(Form::OnClose, ProcessingOrder::EventTime);
    check(Form::OnClose, ProcessingOrder::LogTime);
    check(Form::OnClose, ProcessingOrder::Arrival);
}

#[test]
fn suppress_equals_a_batch() {
    check(Form::Suppress, ProcessingOrder::EventTime);
    check(Form::Suppress, ProcessingOrder::LogTime);
}

/// Processes 50 windows of three keys in one commit. Checks how many rows are logged, and stored after a restart.
fn check_backlog(store: fn() -> Materialized<String, i64>, rows: usize) {
    let events = Vec::from_iter((0..50).flat_map(|n| KEYS.map(|key| (key, n, n * SIZE_MS))));
    let all = batch_sums(&events, SIZE_MS);
    for form in [Form::OnClose, Form::Suppress] {
        let mut driver = start(ProcessingOrder::EventTime, options(), |b| {
            let windows = TimeWindows::of(ms(SIZE_MS.unsigned_abs())).grace(Duration::ZERO);
            sums(&b.stream("in"), form, windows, store()).to_stream().to("out");
        });
        send(&mut driver, &events);
        assert_eq!(driver.read_all("app-sums-changelog").len(), rows, "{form:?}");
        driver.restart().unwrap();
        assert_eq!(stored(&mut driver), &all[all.len() - rows..], "{form:?}");
        assert_eq!(driver.read_all("out").len(), 49 * 3, "{form:?}");
    }
}

#[test]
fn a_backlog_logs_only_live_windows() {
    // The last window is open, and the one before it is in the last millisecond of its retention.
    check_backlog(|| Materialized::named("sums"), 2 * 3);
}

#[test]
fn a_longer_retention_logs_every_window() {
    check_backlog(|| Materialized::named("sums").retention(HOUR), 50 * 3);
}

/// A replay after a crash must find the rows that it has already added to.
#[test]
fn at_least_once_logs_every_window() {
    let events = Vec::from_iter((0..50).flat_map(|n| KEYS.map(|key| (key, n, n * SIZE_MS))));
    for form in [Form::OnClose, Form::Suppress] {
        let mut options = options();
        options.settings.guarantee = ProcessingGuarantee::AtLeastOnce;
        let mut driver = start(ProcessingOrder::EventTime, options, |b| {
            let (windows, store) = (
                TimeWindows::of(ms(SIZE_MS.unsigned_abs())).grace(Duration::ZERO),
                Materialized::named("sums"),
            );
            sums(&b.stream("in"), form, windows, store).to_stream().to("out");
        });
        send(&mut driver, &events);
        assert_eq!(driver.read_all("app-sums-changelog").len(), 50 * 3, "{form:?}");
        assert_eq!(driver.read_all("out").len(), 49 * 3, "{form:?}");
    }
}

#[test]
fn a_join_finds_the_window_that_closed_last() {
    for cache_bytes in [0, 1 << 20] {
        let mut options = options();
        options.settings.cache_bytes = cache_bytes;
        let mut driver = start(ProcessingOrder::EventTime, options, |b| {
            let (stream, windows) = (
                b.stream::<String, i64>("in"),
                TimeWindows::of(ms(60)).grace(Duration::ZERO),
            );
            let early = sums(&stream, Form::OnClose, windows, Materialized::named("early"));
            let late = sums(
                &stream,
                Form::OnClose,
                windows.grace(ms(30)),
                Materialized::named("late"),
            );
            late.join(&early, |_, late, early| late + early).to_stream().to("out");
        });
        send(&mut driver, &[("a", 1, 0), ("b", 0, 70)]);
        send(&mut driver, &[("b", 0, 95)]);
        assert_eq!(numbers(&driver, "out"), [2], "{cache_bytes}");
    }
}
