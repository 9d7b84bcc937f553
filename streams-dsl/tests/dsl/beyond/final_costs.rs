//! A row that only has a final result is serialized and logged per commit, not per event.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use streams_dsl::prelude::*;
use streams_dsl::{Zoned, ZonedWindows};

use super::orders::{ORDERS, numbers, options, send, skipping, start};

const EVENTS: i64 = 300;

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

impl Counting {
    fn store<K: DefaultSerde>(&self) -> Materialized<K, String> {
        Materialized::with(K::shared(), self.clone()).with_name("lists")
    }

    fn windows<K: DefaultSerde + Clone>(&self, windows: &TimeWindowedKStream<K, i64>) -> KTable<Windowed<K>, String> {
        windows.aggregate(String::new, |_, _, list| list + "x", self.store())
    }

    fn sessions(&self, stream: &KStream<String, i64>, emit: EmitStrategy) -> KTable<Windowed<String>, String> {
        let sessions = stream
            .group_by_key()
            .windowed_by(SessionWindows::of(MINUTE).grace(Duration::ZERO))
            .emit_strategy(emit);
        sessions.aggregate(
            String::new,
            |_, _, list| list + "x",
            |_, one, other| one + &other,
            self.store(),
        )
    }
}

/// Sends the events `step_ms` apart in one commit, and checks that each of `rows` rows is logged once and has them all.
/// Returns the most serde calls per row in any order.
fn run<K: 'static>(
    rows: usize,
    step_ms: i64,
    build: impl Fn(&KStream<String, i64>, &Counting) -> KTable<K, String>,
) -> usize {
    run_with(&options(), rows, step_ms, build)
}

fn run_with<K: 'static>(
    options: &DriverOptions,
    rows: usize,
    step_ms: i64,
    build: impl Fn(&KStream<String, i64>, &Counting) -> KTable<K, String>,
) -> usize {
    let mut most = 0;
    for order in ORDERS {
        let serde = Counting::default();
        let mut driver = start(order, options.clone(), |b| {
            let lists = build(&b.stream("in"), &serde).to_stream();
            let lengths = lists.map(|_, list| (String::new(), i64::try_from(list.as_ref().unwrap().len()).unwrap()));
            // A repartition topic must receive its records in an order that does not depend on caches.
            lengths.repartition().to("out");
        });
        send(
            &mut driver,
            &Vec::from_iter((0..EVENTS).map(|n| ("ann", n, n * step_ms))),
        );
        driver.advance_wall_clock_ms(5_000).unwrap();
        assert_eq!(driver.read_all("app-lists-changelog").len(), rows, "{order:?}");
        most = most.max(serde.0.load(Ordering::Relaxed) / rows);
        driver.restart().unwrap();
        send(&mut driver, &[("bob", 0, 2 * 86_400_000)]);
        driver.advance_wall_clock_ms(5_000).unwrap();
        assert_eq!(numbers(&driver, "out"), vec![EVENTS; rows], "{order:?}");
    }
    most
}

fn on_close<K: 'static>(windows: TimeWindowedKStream<K, i64>) -> TimeWindowedKStream<K, i64> {
    windows.emit_strategy(EmitStrategy::OnWindowClose)
}

fn hours(stream: &KStream<String, i64>) -> TimeWindowedKStream<String, i64> {
    stream
        .group_by_key()
        .windowed_by(TimeWindows::of(HOUR).grace(Duration::ZERO))
}

#[test]
fn final_windows_write_a_row_once_per_commit() {
    let hopping = TimeWindows::of(HOUR).advance_by(30 * MINUTE).grace(Duration::ZERO);
    let days = CalendarWindows::of(Calendar::days("UTC")).grace(Duration::ZERO);
    let calls = [
        run(1, 1, |stream, lists| lists.windows(&on_close(hours(stream)))),
        run(2, 1, |stream, lists| {
            lists.windows(&on_close(stream.group_by_key().windowed_by(hopping)))
        }),
        run(1, 1, |stream, lists| {
            lists.windows(&on_close(stream.group_by_key().windowed_by(days)))
        }),
        run(1, 1, |stream, lists| {
            let zoned = stream.group_by(|key, _| Zoned::new(key.clone(), "UTC".parse().unwrap()));
            lists.windows(&on_close(zoned.windowed_by(ZonedWindows::days().grace(Duration::ZERO))))
        }),
        run(1, 1, |stream, lists| {
            lists.sessions(stream, EmitStrategy::OnWindowClose)
        }),
    ];
    assert!(calls.iter().all(|calls| *calls <= 3), "{calls:?}");
}

#[test]
fn sliding_windows_log_a_row_once_per_commit() {
    let sliding = SlidingWindows::of(MINUTE).grace(MINUTE);
    run(1, 0, |stream, lists| {
        lists.windows(&on_close(stream.group_by_key().windowed_by(sliding)))
    });
}

#[test]
fn suppress_serializes_a_row_per_commit() {
    let closed = Suppressed::until_window_closes;
    let calls = [
        run(1, 1, |stream, lists| lists.windows(&hours(stream)).suppress(closed())),
        run(1, 1, |stream, lists| {
            lists
                .windows(&hours(stream))
                .filter(|_, list| list.len() != 2)
                .suppress(closed())
        }),
        run(1, 1, |stream, lists| {
            lists.sessions(stream, EmitStrategy::OnWindowUpdate).suppress(closed())
        }),
        run(1, 1, |stream, lists| {
            let lists = stream
                .group_by_key()
                .aggregate(String::new, |_, _, list| list + "x", lists.store());
            lists.suppress(Suppressed::until_time_limit(HOUR))
        }),
    ];
    assert!(calls.iter().all(|calls| *calls <= 6), "{calls:?}");
}

#[test]
fn try_aggregate_needs_no_backup_to_skip_a_record() {
    let options = skipping(1 << 20);
    let add = |_: &String, _: &i64, list: &String| Ok::<_, BoxError>(format!("{list}x"));
    let hopping = TimeWindows::of(HOUR).advance_by(30 * MINUTE).grace(Duration::ZERO);
    let calls = [
        run_with(&options, 1, 1, |stream, lists| {
            on_close(hours(stream)).try_aggregate(String::new, add, lists.store())
        }),
        run_with(&options, 2, 1, |stream, lists| {
            on_close(stream.group_by_key().windowed_by(hopping)).try_aggregate(String::new, add, lists.store())
        }),
        run_with(&options, 1, 1, |stream, lists| {
            let lists = stream.group_by_key().try_aggregate(String::new, add, lists.store());
            lists.suppress(Suppressed::until_time_limit(HOUR))
        }),
    ];
    assert!(calls.iter().all(|calls| *calls <= 6), "{calls:?}");
}
