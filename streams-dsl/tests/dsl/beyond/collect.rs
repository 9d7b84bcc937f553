//! `collect` passes each closed window exactly its values.

use std::collections::BTreeSet;
use std::ops::Range;

use streams_core::metrics::RecordingLevel;
use streams_core::metrics::meters::{Recording, StoreOp};
use streams_core::test_driver::core_of;
use streams_dsl::prelude::*;
use streams_dsl::testing::{at, run, session, window};
use streams_dsl::{WindowValues, Zoned, ZonedWindows};

use super::orders::{ORDERS, T, numbers, options, scattered, send, start};
use crate::common::ms;

fn list<K>(_: &Windowed<K>, values: WindowValues<'_, i64>) -> String {
    format!("{:?}", Vec::from_iter(values))
}

/// Checks the lists against the input, whose times are multiplied by `scale`. `end_ms` is 1 if a window includes its end.
fn check(scale: i64, end_ms: i64, build: impl Fn(&KStream<String, i64>) -> KStream<Windowed<String>, String>) {
    check_overlapping(scale, end_ms, |_| Vec::new(), build);
}

/// Like [`check`], and requires a result for each window that `windows_of` returns for a record's time.
fn check_overlapping(
    scale: i64,
    end_ms: i64,
    windows_of: impl Fn(i64) -> Vec<Range<i64>>,
    build: impl Fn(&KStream<String, i64>) -> KStream<Windowed<String>, String>,
) {
    let records = Vec::from_iter(
        scattered(90)
            .into_iter()
            .map(|(key, n, time_ms)| (key, n, time_ms * scale)),
    );
    let mut sorted = records.clone();
    sorted.sort_by_key(|(_, _, time_ms)| *time_ms);
    for order in ORDERS {
        let mut driver = start(order, options(), |b| {
            let describe =
                |key: &Windowed<String>| format!("{} {} {}", key.key, key.window.start_ms, key.window.end_ms);
            build(&b.stream("in")).select_key(move |key, _| describe(key)).to("out");
        });
        for batch in records.chunks(17) {
            send(&mut driver, batch);
            driver.restart().unwrap();
        }
        send(&mut driver, &[("end", 0, 10_000 * scale)]);
        let (mut missing, mut emitted) = (records.clone(), BTreeSet::new());
        for (window, values) in TestOutput::<String, String>::of("out")
            .read_key_values_to_list(&mut driver)
            .unwrap()
        {
            assert!(emitted.insert(window.clone()), "{order:?}: {window} was emitted twice");
            let parts = Vec::from_iter(window.split(' '));
            let times = parts[1].parse::<i64>().unwrap() - T..parts[2].parse::<i64>().unwrap() - T + end_ms;
            let inside = sorted
                .iter()
                .filter(|(key, _, time_ms)| *key == parts[0] && times.contains(time_ms));
            let expected = Vec::from_iter(inside.map(|(_, value, _)| *value));
            assert_eq!(values, format!("{expected:?}"), "{order:?} {window}");
            missing.retain(|(_, value, _)| !expected.contains(value));
        }
        assert_eq!(missing, [], "{order:?}");
        for (key, _, time_ms) in &records {
            for window in windows_of(T + time_ms) {
                let window = format!("{key} {} {}", window.start, window.end);
                assert!(emitted.contains(&window), "{order:?}: {window} is missing");
            }
        }
    }
}

#[test]
fn every_kind_of_window_gets_its_values() {
    for advance_ms in [50_i64, 20] {
        let windows = TimeWindows::of(ms(50))
            .grace(ms(40))
            .advance_by(ms(advance_ms.unsigned_abs()));
        let windows_of = |time_ms: i64| {
            let starts = (time_ms - 49..=time_ms).filter(|start_ms| start_ms % advance_ms == 0);
            Vec::from_iter(starts.map(|start_ms| start_ms..start_ms + 50))
        };
        check_overlapping(1, 0, windows_of, |stream| {
            stream.group_by_key().windowed_by(windows).collect(list, "lists")
        });
    }
    let sliding = SlidingWindows::of(ms(20)).grace(ms(40));
    let ending_at = |time_ms: i64| Vec::from_iter(Some(time_ms - 20..time_ms));
    check_overlapping(1, 1, ending_at, |stream| {
        stream.group_by_key().windowed_by(sliding).collect(list, "lists")
    });
    let sessions = SessionWindows::of(ms(10)).grace(ms(40));
    check(1, 1, |stream| {
        stream.group_by_key().windowed_by(sessions).collect(list, "lists")
    });
    let days = CalendarWindows::of(Calendar::days("Europe/Berlin")).grace(DAY);
    check(1_000_000, 0, |stream| {
        stream.group_by_key().windowed_by(days).collect(list, "lists")
    });
    check(1_000_000, 0, |stream| {
        let zoned = stream.group_by(|key, _| Zoned::new(key.clone(), "Asia/Tokyo".parse().unwrap()));
        let lists = zoned
            .windowed_by(ZonedWindows::days().grace(DAY))
            .collect(list, "lists");
        lists.select_key(|day, _| Windowed::new(day.key.key.clone(), day.window))
    });
}

#[test]
fn overlapping_sessions_share_no_value() {
    run(|b| {
        let sessions = b
            .stream::<String, i64>("in")
            .group_by_key()
            .windowed_by(SessionWindows::of(ms(10)).grace(Duration::ZERO));
        sessions.collect(list, "lists").to("out")
    })
    .pipe(
        "in",
        [
            ("a", 1, at(10)),
            ("a", 2, at(21)),
            ("a", 3, at(12)),
            ("a", 4, at(9)),
            ("a", 5, at(10)),
            ("b", 0, at(99)),
        ],
    )
    .gives(
        "out",
        [
            (session("a", 10, 10), "[1]", at(10)),
            (session("a", 9, 21), "[4, 5, 3, 2]", at(21)),
        ],
    );
}

#[test]
fn the_values_of_closed_sessions_are_deleted() {
    for order in ORDERS {
        let mut driver = start(order, options(), |b| {
            let grouped = b.stream::<String, i64>("in").group_by_key();
            grouped
                .windowed_by(SessionWindows::of(ms(10)).grace(Duration::ZERO))
                .collect(list, "lists")
                .to("out");
        });
        for hour in 0..8 {
            send(
                &mut driver,
                &[("a", 1, hour * 3_600_000), ("a", 2, hour * 3_600_000 + 5)],
            );
            if hour % 3 == 0 {
                driver.restart().unwrap();
            }
        }
        // The last closed session and the open one remain.
        let logged = driver.read_all("app-lists-values-changelog");
        assert_eq!(logged.iter().filter(|row| row.value.is_none()).count(), 12, "{order:?}");
    }
}

/// Starts a driver that counts the operations of its stores.
pub(super) fn counting(build: impl FnOnce(&StreamsBuilder)) -> TopologyTestDriver {
    let mut options = options();
    options.settings.recording = Recording {
        level: RecordingLevel::Debug,
        clock_ns: Some(|| 0),
    };
    start(ProcessingOrder::Arrival, options, build)
}

pub(super) fn operations(driver: &TopologyTestDriver, store: &str, op: StoreOp) -> u64 {
    let mut count = 0;
    for (_, meters) in core_of(driver).task_meters() {
        for meter in meters.stores().iter().filter(|meter| &*meter.store == store) {
            count += meter.op_ns(op).unwrap().count();
        }
    }
    count
}

#[test]
fn the_keys_of_a_window_share_their_scans() {
    let mut driver = counting(|b| {
        let hops = TimeWindows::of(ms(120)).advance_by(ms(10)).grace(Duration::ZERO);
        let windows = b.stream::<String, i64>("in").group_by_key().windowed_by(hops);
        windows.collect(|_, values| values.sum::<i64>(), "lists").to("out");
    });
    // The keys have two lengths, so the results are not in the order of the rows.
    let keys = Vec::from_iter((0..50).map(|key| key.to_string()));
    let records = Vec::from_iter((0..240).zip(keys.iter().cycle()).map(|(n, key)| (key.as_str(), n, n)));
    send(&mut driver, &records);
    send(&mut driver, &[("end", 0, 1_000)]);
    let sums = TestOutput::<Vec<u8>, i64>::of("out")
        .read_values_to_list(&mut driver)
        .unwrap();
    assert_eq!(sums.iter().sum::<i64>(), 12 * (0..240).sum::<i64>());
    // There are 35 windows, each in up to two panes.
    let scans = operations(&driver, "lists-values", StoreOp::Range);
    assert!(
        (35..=35 * 2 * 2).contains(&scans),
        "{scans} scans for {} results",
        sums.len()
    );
    assert_eq!(operations(&driver, "lists-values", StoreOp::Fetch), 0);
}

#[test]
fn a_short_session_that_is_read_to_its_end_is_scanned_once() {
    for (values, taken, scans) in [(3, usize::MAX, 9), (3, 1, 17), (40, usize::MAX, 17)] {
        let mut driver = counting(|b| {
            let gaps = SessionWindows::of(ms(10)).grace(Duration::ZERO);
            let sessions = b.stream::<String, i64>("in").group_by_key().windowed_by(gaps);
            sessions
                .collect(move |_, values| values.take(taken).sum::<i64>(), "lists")
                .to("out");
        });
        for second in 0..10 {
            let records = (0..values).map(|n| ("a", n, second * 1_000 + n / 2));
            send(&mut driver, &Vec::from_iter(records));
        }
        assert_eq!(operations(&driver, "lists-values", StoreOp::Range), scans);
        assert_eq!(operations(&driver, "lists-values", StoreOp::Get), 0);
        // Nine sessions have closed, and the last of them keeps its values.
        let logged = driver.read_all("app-lists-values-changelog");
        let (written, deleted): (Vec<_>, Vec<_>) = logged.iter().partition(|row| row.value.is_some());
        let expected = written.iter().take(8 * usize::try_from(values).unwrap());
        assert!(expected.map(|row| &row.key).eq(deleted.iter().map(|row| &row.key)));
    }
}

#[test]
fn late_and_null_values_are_reported() {
    run(|b| {
        let minutes = b
            .stream::<String, Option<i64>>("in")
            .group_by_key()
            .windowed_by(TimeWindows::of(MINUTE).grace(Duration::ZERO));
        let minutes = minutes.close_when_idle(SECOND);
        let sums = minutes.collect(|_, values| values.flatten().sum::<i64>(), "lists");
        sums.to("out");
        minutes.late_of(&sums).to("late")
    })
    .pipe("in", [("a", Some(1), at(0)), ("a", None, at(1))])
    .advance(70_000)
    .pipe("in", [("a", 2, at(2))])
    .gives("out", [(window("a", 0), 1, at(0))])
    .gives("late", [(window("a", 0), 2, at(2))])
    .dropped(2);
}

fn hourly_sums(b: &StreamsBuilder) {
    let hours = b
        .stream::<String, i64>("in")
        .group_by_key()
        .windowed_by(TimeWindows::of(HOUR).grace(Duration::ZERO));
    hours.collect(|_, values| values.sum::<i64>(), "lists").to("out");
}

#[test]
fn the_stored_bytes_are_stable() {
    let mut driver = crate::common::driver(hourly_sums);
    crate::common::pipe(&mut driver, "in", "a", 6, 5);
    crate::common::pipe(&mut driver, "in", "a", 7, 5);
    let row = driver.read_all("app-lists-values-changelog").pop().unwrap();
    let key: [&[u8]; 5] = [
        b"\0\0\0\x01a\x01\0\0\0\x08",
        &5_i64.to_be_bytes(),
        b"\x01",
        &1_i64.to_be_bytes(),
        &[0; 12],
    ];
    assert_eq!(
        (row.key.unwrap(), row.value.unwrap()),
        (key.concat(), 7_i64.to_be_bytes().to_vec())
    );
}

/// A serde that cannot read the number 2.
struct NoTwo;

impl Serde<i64> for NoTwo {
    fn serialize(&self, topic: &str, value: &i64, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        i64::shared().serialize(topic, value, out)
    }

    fn deserialize(&self, topic: &str, bytes: Option<&[u8]>) -> Result<i64, SerdeError> {
        i64::shared().deserialize(topic, bytes.filter(|bytes| !bytes.ends_with(&[2])))
    }
}

#[test]
fn an_unreadable_value_gives_no_partial_result() {
    let mut driver = crate::common::driver(|b| {
        let seconds = b
            .stream::<String, i64>("in")
            .group_by_key()
            .windowed_by(TimeWindows::of(SECOND).grace(Duration::ZERO));
        seconds
            .collect(list, Materialized::with(String::shared(), NoTwo))
            .to("out");
    });
    let piped = TestInput::<String, i64>::of("in").pipe_all(&mut driver, [("a", 1, 0), ("a", 2, 1), ("a", 3, 1_000)]);
    assert!(
        piped
            .unwrap_err()
            .to_string()
            .contains("cannot deserialize a stored row")
    );
    assert!(driver.read_all("out").is_empty());
}

/// Sends the values with one timestamp, in ten commits.
fn check_long_list(count: i64) {
    let mut driver = start(ProcessingOrder::EventTime, options(), hourly_sums);
    for part in 0..10 {
        send(
            &mut driver,
            &Vec::from_iter((1..=count / 10).map(|n| ("ann", part * count / 10 + n, 0))),
        );
    }
    let logged = numbers(&driver, "app-lists-values-changelog");
    assert!(logged.into_iter().eq(1..=count));
    driver.restart().unwrap();
    send(&mut driver, &[("ann", 0, 3_600_000)]);
    assert_eq!(numbers(&driver, "out"), [count * (count + 1) / 2]);
}

#[test]
fn each_value_is_logged_once() {
    check_long_list(2_000);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn a_window_takes_a_million_values() {
    check_long_list(1_000_000);
}
