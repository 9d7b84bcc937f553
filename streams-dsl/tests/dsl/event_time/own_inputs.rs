//! A table or an unrelated stream does not close a window.

use streams_dsl::prelude::*;

use crate::common::built;

use super::{Cx, read};

type Stream = KStream<String, i64>;

fn at(hour: i64, minute: i64) -> i64 {
    (hour * 60 + minute) * 60_000
}

fn start(topology: &Topology, partitions: i32) -> TopologyTestDriver {
    let partitions = ["usage", "prices"].map(|topic| (topic.to_owned(), partitions)).into();
    TopologyTestDriver::new(
        topology,
        DriverOptions {
            partitions,
            ..DriverOptions::default()
        },
    )
    .unwrap()
}

fn send(driver: &mut TopologyTestDriver, topic: &str, key: &str, value: i64, time_ms: i64) {
    TestInput::<String, i64>::of(topic)
        .pipe(driver, key, value, time_ms)
        .unwrap();
}

fn sums(stream: &Stream, windows: TimeWindows, store: &str) -> Stream {
    let windows = stream
        .group_by_key()
        .windowed_by(windows)
        .emit_strategy(EmitStrategy::OnWindowClose);
    let sums = windows.reduce(|_, value, sum| sum + value, store).to_stream();
    sums.map(|key, sum| (key.key.clone(), sum.unwrap_or(0)))
}

fn hours(stream: &Stream) -> Stream {
    sums(stream, TimeWindows::of(HOUR).grace(5 * MINUTE), "hours")
}

fn versioned_prices(b: &StreamsBuilder) -> KTable<String, i64> {
    b.table_with(
        "prices",
        Consumed::default(),
        Materialized::named("prices").versioned(24 * HOUR),
    )
}

fn priced(stream: &Stream, prices: &KTable<String, i64>) -> Stream {
    stream.left_join_table(prices, |_, units, price| units * price.unwrap_or(&1))
}

fn invoices(b: &StreamsBuilder) {
    priced(&hours(&b.stream("usage")), &versioned_prices(b)).to("out");
}

/// Sends 120 units, with a price and a restart after the tenth. Returns the sum of the results.
fn catch_up(driver: &mut TopologyTestDriver) -> i64 {
    for minute in 0..120 {
        if minute == 10 {
            send(driver, "prices", "bob", 9, at(10, 50));
            driver.restart().unwrap();
        }
        send(driver, "usage", "ann", 1, at(7, minute));
    }
    send(driver, "usage", "ann", 0, at(12, 0));
    TestOutput::<String, i64>::of("out")
        .read_values_to_list(driver)
        .unwrap()
        .iter()
        .sum()
}

#[test]
fn a_price_makes_usage_late_only_without_the_setting() {
    let shapes: [fn(&StreamsBuilder); 6] = [
        invoices,
        |b| {
            priced(&hours(&b.stream("usage")), &b.table("prices").latest()).to("out");
        },
        |b| {
            hours(&priced(&b.stream("usage"), &b.table("prices"))).to("out");
        },
        |b| {
            hours(&priced(&b.stream("usage"), &b.table("prices")).repartition()).to("out");
        },
        |b| {
            let hours = hours(&priced(&b.stream("usage"), &b.table("prices")));
            sums(&hours, TimeWindows::of(2 * HOUR).grace(Duration::ZERO), "pairs").to("out");
        },
        |b| {
            hours(&b.stream("usage"))
                .merge(&b.stream::<String, i64>("prices").map_values(|_, _| 0))
                .to("out");
        },
    ];
    for (number, shape) in shapes.into_iter().enumerate() {
        for partitions in [1, 4] {
            let billed = catch_up(&mut start(&built(shape), partitions));
            assert_eq!(billed, 120, "shape {number}, {partitions} partitions");
        }
    }
}

#[test]
fn a_price_closes_no_session_join_or_suppression() {
    let shapes: [fn(&Stream) -> Stream; 3] = [
        |usage| {
            let sessions = usage
                .group_by_key()
                .windowed_by(SessionWindows::of(5 * MINUTE).grace(Duration::ZERO))
                .emit_strategy(EmitStrategy::OnWindowClose);
            let sums = sessions.reduce(|_, value, sum| sum + value, "sessions").to_stream();
            sums.map(|key, sum| (key.key.clone(), sum.unwrap_or(0)))
        },
        |usage| {
            let hours = usage
                .group_by_key()
                .windowed_by(TimeWindows::of(HOUR).grace(Duration::ZERO));
            let table = hours.reduce(|_, value, sum| sum + value, "hours");
            let sums = table.suppress(Suppressed::until_window_closes()).to_stream();
            sums.map(|key, sum| (key.key.clone(), sum.unwrap_or(0)))
        },
        // Each unit joins with the next one. Only the last has no partner, and counts as -1.
        |usage| {
            let windows = JoinWindows::of(MINUTE).later_by_at_least(SECOND).grace(5 * MINUTE);
            let copies: Stream = usage.map_values(|_, units| *units);
            usage.left_join(&copies, |_, units, next| units * next.unwrap_or(&-1), windows)
        },
    ];
    for (number, (shape, owed)) in shapes.into_iter().zip([120, 120, 118]).enumerate() {
        let billed = |partitions: i32| {
            let build = |b: &StreamsBuilder| {
                shape(&priced(&b.stream("usage"), &b.table("prices"))).to("out");
            };
            catch_up(&mut start(&built(build), partitions))
        };
        assert_eq!([billed(1), billed(4)], [owed; 2], "shape {number}");
    }
}

#[test]
fn a_stream_join_keeps_its_rows_for_final_results() {
    for hours_are_left in [true, false] {
        let build = |b: &StreamsBuilder| {
            let mut sides = [hours(&b.stream("usage")), b.stream("prices")];
            if !hours_are_left {
                sides.reverse();
            }
            sides[0]
                .join(
                    &sides[1],
                    |_, left, right| left * right,
                    JoinWindows::of(MINUTE).grace(Duration::ZERO),
                )
                .to("out");
        };
        let mut driver = start(&built(build), 1);
        send(&mut driver, "prices", "ann", 3, at(7, 10));
        send(&mut driver, "usage", "ann", 7, at(7, 10));
        send(&mut driver, "prices", "bob", 5, at(8, 0));
        driver.restart().unwrap();
        send(&mut driver, "usage", "bob", 1, at(8, 5));
        assert_eq!(read(&mut driver), ["ann 21"]);
        assert_eq!(driver.dropped_records(), 0);
    }
}

#[test]
fn a_price_in_one_task_keeps_a_backlog_in_order() {
    let build = |b: &StreamsBuilder| {
        let usage = priced(&b.stream("usage"), &b.table("prices"));
        hours(&usage.select_key(|_, _| "all".to_owned())).to("out");
    };
    let mut driver = start(&built(build), 4);
    send(&mut driver, "prices", "a", 1, at(23, 0));
    let backlog = |driver: &mut TopologyTestDriver| {
        for minute in 0..=605 {
            send(driver, "usage", "a", 1, at(7, minute));
            send(driver, "usage", "c", 1, at(7, minute));
        }
        Ok(())
    };
    driver.with_backlog(backlog).unwrap();
    assert_eq!(read(&mut driver), ["all 120"; 10]);
}

#[test]
fn another_partition_closes_a_quiet_partitions_window() {
    let mut driver = start(&built(invoices), 4);
    send(&mut driver, "usage", "a", 7, at(7, 0));
    send(&mut driver, "usage", "c", 1, at(8, 5));
    assert_eq!(read(&mut driver), ["a 7"]);
}

#[test]
fn a_later_result_finds_the_price_of_its_time() {
    for (is_versioned, update_ms, waits) in [
        (true, at(10, 0), false),
        (true, at(90, 0), true),
        (false, at(10, 0), true),
    ] {
        let build = |b: &StreamsBuilder| {
            let prices = if is_versioned {
                versioned_prices(b)
            } else {
                b.table("prices").latest()
            };
            priced(&hours(&b.stream("usage")), &prices).to("out");
            prices.to_stream().to("updates");
        };
        let mut driver = start(&built(build), 2);
        send(&mut driver, "prices", "ann", 3, at(6, 0));
        send(&mut driver, "usage", "ann", 7, at(7, 0));
        send(&mut driver, "prices", "ann", 5, update_ms);
        assert_eq!(driver.read_all("updates").len(), if waits { 1 } else { 2 });
        send(&mut driver, "usage", "ann", 1, update_ms + 1);
        assert_eq!(read(&mut driver), ["ann 21"]);
        assert_eq!(
            (driver.read_all("updates").len(), driver.out_of_order_records()),
            (2, 0)
        );
    }
}

/// Forwards its watermark, in minutes, an hour after each record.
struct Reminder;

impl Processor<String, i64, String, i64> for Reminder {
    fn process(&mut self, cx: &mut Cx<'_>, record: Record<'_, String, i64>) -> Result<(), BoxError> {
        cx.timers("timers")?
            .set(cx, record.key, Timer::event_time(record.timestamp_ms + at(1, 0)))
    }

    fn on_timer(&mut self, cx: &mut Cx<'_>, timer: Record<'_, String, Timer>) -> Result<(), BoxError> {
        let minutes = cx.watermark_ms().ok_or("there is no watermark")? / 60_000;
        Ok(cx.forward(timer.with_value(&minutes))?)
    }
}

#[test]
fn a_price_still_fires_timers_beside_an_open_window() {
    let build = |b: &StreamsBuilder| {
        b.add_state_store(Stores::timers::<String>("timers"));
        let usage = priced(&b.stream("usage"), &b.table("prices"));
        hours(&usage).to("out");
        usage
            .process_with(|| Reminder, Connect::stores(["timers"]))
            .repartition()
            .to("out");
    };
    let mut driver = start(&built(build), 2);
    send(&mut driver, "usage", "ann", 7, at(7, 30));
    send(&mut driver, "prices", "bob", 5, at(10, 0));
    assert_eq!(read(&mut driver), ["ann 510"]);
}

#[test]
fn a_timer_behind_final_results_waits_for_them() {
    let build = |b: &StreamsBuilder| {
        b.add_state_store(Stores::timers::<String>("timers"));
        let hours = hours(&priced(&b.stream("usage"), &b.table("prices")));
        hours.process_with(|| Reminder, Connect::stores(["timers"])).to("out");
    };
    let mut driver = start(&built(build), 1);
    send(&mut driver, "usage", "ann", 1, at(7, 30));
    send(&mut driver, "usage", "ann", 1, at(8, 10));
    send(&mut driver, "prices", "bob", 5, at(12, 0));
    assert_eq!(read(&mut driver), [""; 0]);
    send(&mut driver, "usage", "ann", 1, at(12, 1));
    assert_eq!(read(&mut driver), ["ann 550"]);
}
