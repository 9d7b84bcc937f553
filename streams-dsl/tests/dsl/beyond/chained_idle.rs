//! Windows that close by the wall clock wait for the operators upstream.

use std::time::Duration;

use streams_dsl::prelude::*;

use super::orders::{ORDERS, T, numbers, options, send, start};
use crate::common::pipe;

type Stream = KStream<String, i64>;
type Stage = fn(&StreamsBuilder, &Stream) -> Stream;

const IDLE: Duration = Duration::from_secs(2);

fn units(sums: &KTable<Windowed<String>, i64>) -> Stream {
    sums.to_stream().map(|key, sum| (key.key.clone(), sum.unwrap()))
}

fn seconds(stream: &Stream) -> TimeWindowedKStream<String, i64> {
    stream
        .group_by_key()
        .windowed_by(TimeWindows::of(2 * SECOND).grace(6 * SECOND))
}

fn finals(windows: TimeWindowedKStream<String, i64>, name: &str) -> Stream {
    units(
        &windows
            .emit_strategy(EmitStrategy::OnWindowClose)
            .reduce(|_, units, sum| sum + units, name),
    )
}

fn idle_windows(_: &StreamsBuilder, stream: &Stream) -> Stream {
    finals(seconds(stream).close_when_idle(IDLE), "first")
}

fn idle_sessions(_: &StreamsBuilder, stream: &Stream) -> Stream {
    let sessions = stream
        .group_by_key()
        .windowed_by(SessionWindows::of(100 * MILLISECOND).grace(8 * SECOND));
    let sessions = sessions
        .emit_strategy(EmitStrategy::OnWindowClose)
        .close_when_idle(IDLE);
    units(&sessions.reduce(|_, units, sum| sum + units, "sessions"))
}

fn roll_up(_: &StreamsBuilder, stream: &Stream) -> Stream {
    finals(
        stream
            .group_by_key()
            .windowed_by(TimeWindows::of(4 * SECOND).grace(Duration::ZERO))
            .close_when_idle(IDLE),
        "second",
    )
}

fn chain(order: ProcessingOrder, partitions: i32, stages: &[Stage]) -> TopologyTestDriver {
    let mut options = options();
    options.partitions.insert("in".to_owned(), partitions);
    start(order, options, |b| {
        stages
            .iter()
            .fold(b.stream("in"), |stream, stage| stage(b, &stream))
            .to("out");
    })
}

/// Sends 260 units in 13 s.
fn send_usage(driver: &mut TopologyTestDriver) {
    for second in 0..13 {
        send(driver, &["ann", "bob", "cy", "di"].map(|key| (key, 5, second * 1_000)));
    }
}

fn wait(driver: &mut TopologyTestDriver, seconds: i64) {
    for _ in 0..seconds {
        driver.advance_wall_clock_ms(1_000).unwrap();
    }
}

fn total(driver: &TopologyTestDriver) -> i64 {
    numbers(driver, "out").iter().sum()
}

#[test]
fn chained_windows_lose_nothing() {
    let chains: [&[Stage]; 6] = [
        &[idle_windows, roll_up],
        &[idle_sessions, roll_up],
        &[idle_windows, idle_sessions, roll_up],
        &[
            |_, stream| finals(seconds(stream).close_when_idle(15 * SECOND), "first"),
            roll_up,
        ],
        &[idle_windows, |_, stream| stream.repartition().repartition(), roll_up],
        &[idle_windows, |_, stream| {
            let sliding = stream
                .group_by_key()
                .windowed_by(SlidingWindows::of(10 * MILLISECOND).grace(Duration::ZERO));
            finals(sliding.close_by_wall_clock(SECOND), "second")
        }],
    ];
    for order in ORDERS {
        for (at, stages) in chains.iter().enumerate() {
            let mut driver = chain(order, 1, stages);
            send_usage(&mut driver);
            wait(&mut driver, 35);
            assert_eq!((total(&driver), driver.dropped_records()), (260, 0), "{order:?} {at}");
        }
    }
}

#[test]
fn a_restart_after_downtime_loses_nothing() {
    let slow: Stage = |_, stream| finals(seconds(stream).close_when_idle(8 * SECOND), "first");
    let mut driver = chain(ProcessingOrder::EventTime, 3, &[slow, roll_up]);
    send_usage(&mut driver);
    let downtime = |driver: &mut TopologyTestDriver| {
        driver.advance_wall_clock_ms(600_000)?;
        driver.restart()
    };
    driver.with_backlog(downtime).unwrap();
    wait(&mut driver, 20);
    assert_eq!((total(&driver), driver.dropped_records()), (260, 0));
}

#[test]
fn the_upstream_grace_still_applies() {
    for order in [ProcessingOrder::EventTime, ProcessingOrder::Arrival] {
        let mut driver = chain(order, 1, &[idle_windows, roll_up]);
        send_usage(&mut driver);
        wait(&mut driver, 34);
        // Both operators are empty, and the record is 7 s old.
        send(&mut driver, &[("ann", 1, 39_000)]);
        wait(&mut driver, 15);
        assert_eq!(total(&driver), 261, "{order:?}");
    }
}

#[test]
fn a_topic_in_between_loses_nothing() {
    let through: Stage = |b, stream| {
        stream.to("sums");
        b.stream("sums")
    };
    let mut driver = chain(ProcessingOrder::EventTime, 1, &[idle_windows, through, roll_up]);
    send_usage(&mut driver);
    wait(&mut driver, 25);
    assert_eq!(total(&driver), 260);
}

fn left_join(b: &StreamsBuilder, stream: &Stream) -> Stream {
    let other = b.stream::<String, i64>("other");
    stream.left_join(
        &other,
        |_, units, _| *units,
        JoinWindows::of(MILLISECOND).grace(6 * SECOND),
    )
}

#[test]
fn records_held_upstream_keep_their_window_open() {
    let holders: [Stage; 5] = [
        |_, stream| finals(seconds(stream), "first"),
        |_, stream| {
            let sums = seconds(stream).reduce(|_, units, sum| sum + units, "first");
            units(&sums.suppress(Suppressed::until_window_closes()))
        },
        |_, stream| {
            let cogroup = stream.group_by_key().cogroup(|_, units, sum: i64| sum + units);
            let sums = cogroup
                .windowed_by(TimeWindows::of(20 * SECOND).grace(Duration::ZERO))
                .aggregate(|| 0, "first");
            units(&sums.suppress(Suppressed::until_window_closes()))
        },
        |b, stream| {
            let prices = Materialized::named("prices").versioned(HOUR);
            let prices = b.table_with::<String, i64>("prices", Consumed::default(), prices);
            stream.left_join_table_with(&prices, |_, units, _| *units, Joined::named("priced").grace(6 * SECOND))
        },
        left_join,
    ];
    for order in ORDERS {
        for (at, holder) in holders.into_iter().enumerate() {
            let mut driver = chain(order, 1, &[holder, roll_up]);
            send_usage(&mut driver);
            wait(&mut driver, 20);
            driver.restart().unwrap();
            wait(&mut driver, 10);
            send(&mut driver, &[("ann", 0, 43_000)]);
            wait(&mut driver, 8);
            assert_eq!((total(&driver), driver.dropped_records()), (260, 0), "{order:?} {at}");
        }
    }
}

#[test]
fn a_quiet_partition_keeps_no_later_window_open() {
    let first: Stage = |_, stream| finals(seconds(stream), "first").select_key(|_, _| "all".to_owned());
    let mut driver = chain(ProcessingOrder::Arrival, 3, &[first, roll_up]);
    // Only the partition of "ann" continues. The others hold their first window indefinitely.
    send(&mut driver, &["ann", "bob", "cy", "di"].map(|key| (key, 0, 0)));
    send(&mut driver, &[("ann", 5, 60_000), ("ann", 0, 90_000)]);
    wait(&mut driver, 8);
    assert_eq!(total(&driver), 5);
}

#[test]
fn an_empty_buffer_keeps_no_window_open() {
    for order in ORDERS {
        let mut driver = chain(order, 1, &[left_join, roll_up]);
        send(&mut driver, &[("ann", 5, 0)]);
        pipe(&mut driver, "other", "ann", 1, T);
        wait(&mut driver, 15);
        assert_eq!(total(&driver), 5, "{order:?}");
    }
}

#[test]
fn a_later_window_upstream_keeps_none_open() {
    let mut driver = chain(
        ProcessingOrder::EventTime,
        1,
        &[|_, stream| finals(seconds(stream), "first"), roll_up],
    );
    send(&mut driver, &[("ann", 5, 3_000), ("ann", 1, 10_000)]);
    wait(&mut driver, 8);
    assert_eq!(total(&driver), 5);
}
