//! The start refuses the topologies that give a wrong total unless their author has thought about it.

use streams_core::topology::TopologyLock;
use streams_dsl::lock::LockVerdict;

use super::*;
use crate::common::pipe;

fn sum(_: &String, units: &i64, sum: i64) -> i64 {
    sum + units
}

/// Returns the message of the refusal, or an empty string.
fn refusal(build: impl FnOnce(&StreamsBuilder, &Stream)) -> String {
    let started = try_start(&defaults(), 1, |b| build(b, &b.stream("in")));
    started.err().map(|error| error.to_string()).unwrap_or_default()
}

type Build = fn(&StreamsBuilder, &Stream);

#[test]
fn a_window_needs_a_stated_grace_period() {
    let cases: [(&str, Build); 9] = [
        ("TimeWindows", |_, s| {
            drop(s.group_by_key().windowed_by(TimeWindows::of(HOUR)).count("n"))
        }),
        ("SlidingWindows", |_, s| {
            drop(s.group_by_key().windowed_by(SlidingWindows::of(HOUR)).count("n"))
        }),
        ("SessionWindows", |_, s| {
            drop(s.group_by_key().windowed_by(SessionWindows::of(HOUR)).count("n"))
        }),
        ("CalendarWindows", |_, s| {
            drop(
                s.group_by_key()
                    .windowed_by(CalendarWindows::of(Calendar::days("UTC")))
                    .count("n"),
            );
        }),
        ("ZonedWindows", |b, _| {
            let usage = b.stream::<Zoned<String>, i64>("other").group_by_key();
            drop(usage.windowed_by(ZonedWindows::days()).count("n"));
        }),
        ("TimeWindows", |_, s| {
            drop(
                s.group_by_key()
                    .cogroup(sum)
                    .windowed_by(TimeWindows::of(HOUR))
                    .aggregate(|| 0, "n"),
            );
        }),
        ("SessionWindows", |_, s| {
            let sessions = s.group_by_key().cogroup(sum).windowed_by(SessionWindows::of(HOUR));
            drop(sessions.aggregate(|| 0, |_, a, b| a + b, "n"));
        }),
        ("JoinWindows", |_, s| {
            drop(s.join(s, |_, a, b| a + b, JoinWindows::of(HOUR)))
        }),
        ("JoinWindows", |_, s| {
            drop(s.left_join(s, |_, a, _| *a, JoinWindows::of(HOUR)))
        }),
    ];
    for (windows, build) in cases {
        let message = refusal(build);
        for part in [windows, ".grace(5 * MINUTE)", ".grace(Duration::ZERO)"] {
            assert!(message.contains(part), "{windows}: {message}");
        }
    }
}

#[test]
fn windows_that_state_when_they_close_need_none() {
    let cases: [Build; 4] = [
        |_, s| drop(hours(s, 0).count("n")),
        |_, s| drop(s.group_by_key().windowed_by(UnlimitedWindows::from_ms(0)).count("n")),
        |_, s| drop(s.group_by_key().count_windowed(3).reduce(sum, "n")),
        |_, s| {
            let windows = TimeWindows::of(HOUR).close_with(Calendar::days("UTC"));
            drop(s.group_by_key().windowed_by(windows).count("n"));
        },
    ];
    for build in cases {
        assert_eq!(refusal(build), "");
    }
}

fn daily(stream: &Stream) {
    let days = stream.group_by_key().windowed_by(TimeWindows::of(DAY).grace(HOUR));
    units(&final_sums(days, "days")).to("out");
}

#[test]
fn the_updates_of_windows_are_not_aggregated_again() {
    let tables: [fn(&Stream) -> Sums; 5] = [
        |s| hours(s, 0).reduce(sum, "hours"),
        |s| hours(s, 0).reduce(sum, "hours").map_values(|_, units| *units),
        |s| {
            hours(s, 0)
                .reduce(sum, "hours")
                .suppress(Suppressed::until_time_limit(MINUTE))
        },
        |s| {
            hours(s, 0)
                .reduce(sum, "hours")
                .join(&final_sums(hours(s, 0), "final"), |_, a, b| a + b)
        },
        |s| {
            let windows = TimeWindows::of(HOUR).grace(MINUTE);
            s.group_by_key()
                .cogroup(sum)
                .windowed_by(windows)
                .aggregate(|| 0, "hours")
        },
    ];
    for (at, table) in tables.into_iter().enumerate() {
        let message = refusal(|_, s| daily(&units(&table(s)).repartition().merge(s)));
        for part in ["until_window_closes", "as_events"] {
            assert!(message.contains(part), "table {at}: {message}");
        }
        assert_eq!(refusal(|_, s| daily(&units(&table(s)).as_events())), "");
    }
}

#[test]
fn the_first_way_out_gives_the_right_total() {
    let mut driver = start(&defaults(), |b| {
        let sums = hours(&b.stream("in"), 0).reduce(sum, "hours");
        daily(&units(&sums.suppress(Suppressed::until_window_closes())));
    });
    for (units, minute) in [(3, 0), (5, 1), (0, 2_000)] {
        pipe(&mut driver, "in", "acme", units, time(10, minute));
    }
    assert_eq!(results(&driver), [8]);
}

#[test]
fn an_unwindowed_table_after_final_results_can_be_aggregated_again() {
    let build: Build = |_, s| {
        let totals = units(&final_sums(hours(s, 0), "hours"))
            .group_by_key()
            .reduce(sum, "totals");
        drop(totals.values().group_by_key().count("updates"));
    };
    assert_eq!(refusal(build), "");
}

type Prices = KTable<String, i64>;

fn prices(b: &StreamsBuilder, history: Option<Duration>) -> Prices {
    let store = Materialized::<String, i64>::named("prices");
    match history {
        Some(history) => b.table_with("prices", Consumed::default(), store.versioned(history)),
        None => b.table_with("prices", Consumed::default(), store),
    }
}

fn bill(usage: &Stream, prices: &Prices) {
    let sums = final_sums(hours(usage, 1), "hours").values();
    let amounts = sums.join_table(prices, |_, units, price| units * price);
    amounts.select_key(|hour, _| hour.key.clone()).to("out");
}

#[test]
fn final_results_need_a_table_whose_history_covers_their_window() {
    for history in [None, Some(119 * MINUTE)] {
        let message = refusal(|b, s| bill(s, &prices(b, history).map_values(|_, price| *price)));
        for part in ["7200000 ms", "Materialized::versioned", "latest()"] {
            assert!(message.contains(part), "{message}");
        }
        assert_eq!(
            refusal(|b, s| bill(s, &prices(b, history).latest().filter(|_, _| true))),
            ""
        );
    }
    assert_eq!(refusal(|b, s| bill(s, &prices(b, Some(2 * HOUR)))), "");
}

#[test]
fn every_kind_of_final_result_does() {
    let results: [fn(&Stream) -> Stream; 3] = [
        |s| {
            units(
                &hours(s, 0)
                    .reduce(sum, "hours")
                    .suppress(Suppressed::until_window_closes()),
            )
        },
        |s| units(&final_sums(hours(s, 0), "a").join(&final_sums(hours(s, 0), "b"), |_, a, b| a + b)),
        |s| {
            let sums = hours(s, 0).collect(|_, values| values.sum::<i64>(), "hours");
            sums.select_key(|hour, _| hour.key.clone())
        },
    ];
    for results in results {
        let message = refusal(|b, s| drop(results(s).left_join_table(&prices(b, None), |_, units, _| *units)));
        assert!(message.contains("latest()"), "{message}");
    }
    assert_eq!(
        refusal(|b, s| drop(s.join_table(&prices(b, None), |_, a, b| a * b))),
        ""
    );
}

#[test]
fn a_versioned_table_gives_the_price_of_the_window_and_latest_the_current_one() {
    let tables: [(fn(&StreamsBuilder) -> Prices, i64); 3] = [
        (|b| prices(b, Some(DAY)), 21),
        (|b| prices(b, None).latest(), 35),
        (|b| prices(b, Some(MINUTE)).latest(), 35),
    ];
    for (table, cents) in tables {
        let mut driver = start(&defaults(), |b| bill(&b.stream("in"), &table(b)));
        pipe(&mut driver, "prices", "acme", 3, time(9, 0));
        pipe(&mut driver, "in", "acme", 7, time(10, 10));
        pipe(&mut driver, "prices", "acme", 5, time(11, 30));
        pipe(&mut driver, "in", "acme", 0, time(13, 0));
        assert_eq!((results(&driver), dropped_units(&driver)), (vec![cents], vec![]));
    }
}

#[test]
fn a_table_that_becomes_versioned_keeps_its_rows() {
    let plain = |b: &StreamsBuilder| bill(&b.stream("in"), &prices(b, None).latest());
    let versioned = |b: &StreamsBuilder| bill(&b.stream("in"), &prices(b, Some(2 * HOUR)));
    let [old, new] = [built(plain), built(versioned)].map(|topology| TopologyLock::of(&topology).unwrap());
    assert_eq!(new.compare(&old).verdict(), Some(LockVerdict::Compatible));

    let mut driver = start(&defaults(), plain);
    pipe(&mut driver, "prices", "zeta", 5, time(9, 0));
    // The changelog has this row after one that is newer by more than the history.
    pipe(&mut driver, "prices", "acme", 3, time(1, 0));
    driver.restart_with(built(versioned)).unwrap();
    pipe(&mut driver, "in", "acme", 7, time(10, 10));
    pipe(&mut driver, "in", "acme", 0, time(13, 0));
    assert_eq!(results(&driver), [21]);
}
