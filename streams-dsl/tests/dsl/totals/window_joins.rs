//! Joins of windowed tables.

use super::*;
use crate::common::pipe;

pub(super) fn add(_: &Windowed<String>, left: Option<&i64>, right: Option<&i64>) -> i64 {
    left.unwrap_or(&0) + right.unwrap_or(&0)
}

pub(super) fn sums(stream: &Stream, grace_hours: u32, name: &str) -> Sums {
    hours(stream, grace_hours).reduce(|_, units, sum| sum + units, name)
}

pub(super) fn suppressed(sums: &Sums) -> Sums {
    sums.suppress(Suppressed::until_window_closes())
}

/// Lets both inputs advance, one hour at a time.
fn advance(driver: &mut TopologyTestDriver, hours: std::ops::Range<i64>) {
    for hour in hours {
        pipe(driver, "in", &format!("key-{hour}"), 0, time(hour, 30));
        pipe(driver, "other", &format!("key-{hour}"), 0, time(hour, 30));
    }
}

#[test]
fn a_row_waits_for_the_delayed_side() {
    for config in [defaults(), arrival()] {
        let mut driver = start(&config, |b| {
            let sessions = b
                .stream::<String, i64>("in")
                .group_by_key()
                .windowed_by(SessionWindows::of(4 * HOUR).grace(Duration::ZERO));
            let sessions = sessions.emit_strategy(EmitStrategy::OnWindowClose);
            let delayed = units(&sessions.reduce(|_, units, sum| sum + units, "sessions"));
            let joined = sums(&delayed, 0, "left").outer_join(&sums(&b.stream("other"), 0, "right"), add);
            units(&joined).to("out");
        });
        pipe(&mut driver, "in", "acme", 7, time(10, 10));
        pipe(&mut driver, "other", "acme", 100, time(10, 10));
        advance(&mut driver, 11..14);
        driver.restart().unwrap();
        advance(&mut driver, 14..24);
        assert_eq!(results(&driver), [100, 107]);
    }
}

#[test]
fn a_row_waits_for_the_side_with_the_longer_grace() {
    for config in [defaults(), arrival()] {
        let mut driver = start(&config, |b| {
            let (left, right) = (sums(&b.stream("in"), 9, "left"), sums(&b.stream("other"), 0, "right"));
            units(&left.outer_join(&right, add)).to("out");
        });
        pipe(&mut driver, "other", "acme", 100, time(10, 10));
        advance(&mut driver, 11..18);
        pipe(&mut driver, "in", "acme", 7, time(10, 10));
        assert_eq!(results(&driver), [100, 107]);
    }
}

#[test]
fn a_row_waits_for_a_delayed_stream() {
    let mut driver = start(&defaults(), |b| {
        let finals = final_sums(hours(&b.stream("in"), 9), "left").to_stream();
        let joined = finals.join_table(&sums(&b.stream("other"), 0, "right"), |_, left, right| {
            left.unwrap() + right
        });
        joined.select_key(|window, _| window.key.clone()).to("out");
    });
    pipe(&mut driver, "in", "acme", 7, time(10, 10));
    pipe(&mut driver, "other", "acme", 100, time(10, 10));
    advance(&mut driver, 11..24);
    assert_eq!(results(&driver), [107]);
}

type Side = fn(&Stream, &str) -> Sums;

const FINAL_SIDES: [Side; 7] = [
    |s, name| final_sums(hours(s, 0), name),
    |s, name| final_sums(hours(s, 3), name),
    |s, name| suppressed(&sums(s, 0, name)),
    |s, name| suppressed(&sums(s, 2, name)).map_values(|_, sum| *sum),
    |s, name| final_sums(hours(s, 1), name).filter_with(|_, _| true, &*format!("{name}-kept")),
    |s, name| {
        let kept = final_sums(hours(s, 4), name).filter_with(|_, _| true, &*format!("{name}-kept"));
        kept.map_values_with(|_, sum| *sum, &*format!("{name}-copy"))
    },
    |s, name| {
        final_sums(hours(s, 0), name).outer_join(
            &final_sums(hours(&s.filter(|_, _| true), 1), &format!("{name}-2")),
            |_, sum, _| *sum.unwrap_or(&0),
        )
    },
];

#[test]
fn a_join_of_final_results_emits_each_window_once() {
    let arrival = arrival();
    for config in [defaults(), arrival] {
        for (left_at, left) in FINAL_SIDES.into_iter().enumerate() {
            for (right_at, right) in FINAL_SIDES.into_iter().enumerate() {
                let mut driver = start(&config, |b| {
                    let joined = left(&b.stream("in"), "left").outer_join(&right(&b.stream("other"), "right"), add);
                    units(&joined).to("out");
                });
                pipe(&mut driver, "in", "both", 7, time(10, 10));
                pipe(&mut driver, "in", "left", 1, time(10, 10));
                pipe(&mut driver, "other", "both", 100, time(10, 20));
                pipe(&mut driver, "other", "right", 2, time(10, 20));
                for hour in 11..17 {
                    advance(&mut driver, hour..hour + 1);
                    driver.restart().unwrap();
                }
                assert_eq!(
                    results(&driver),
                    [107, 1, 2],
                    "{left_at} {right_at} {:?}",
                    config.processing_order
                );
            }
        }
    }
}

#[test]
fn a_final_result_needs_no_record_on_the_other_side() {
    for right in FINAL_SIDES {
        let mut driver = start(&defaults(), |b| {
            let joined = FINAL_SIDES[0](&b.stream("in"), "left").outer_join(&right(&b.stream("other"), "right"), add);
            units(&joined).to("out");
        });
        pipe(&mut driver, "in", "acme", 7, time(10, 10));
        pipe(&mut driver, "in", "acme", 0, time(16, 0));
        assert_eq!(results(&driver), [7]);
    }
}

#[test]
fn a_failed_join_keeps_both_rows() {
    let mut driver = start(&with_dead_letters(defaults()), |b| {
        let [left, right] = ["in", "other"].map(|topic| FINAL_SIDES[0](&b.stream(topic), topic));
        let results = units(&left.outer_join(&right, add));
        results
            .try_map_values(|_, _| Err::<i64, _>(BoxError::from("no price")))
            .to("out");
    });
    pipe(&mut driver, "in", "acme", 7, time(10, 10));
    pipe(&mut driver, "other", "acme", 100, time(10, 10));
    pipe(&mut driver, "in", "acme", 0, time(11, 0));
    assert_eq!(
        dropped_units(&driver),
        [(DropReason::Failed, 7), (DropReason::Failed, 100)]
    );
}

#[test]
fn a_row_that_fails_before_the_join_is_reported_once() {
    for order in [ProcessingOrder::EventTime, ProcessingOrder::Arrival] {
        let mut driver = start(&with_dead_letters(defaults().processing_order(order)), |b| {
            let [left, right] = ["in", "other"].map(|topic| FINAL_SIDES[0](&b.stream(topic), topic));
            let checked = left.map_values(|_, sum| if *sum == 7 { panic!("no price") } else { *sum });
            units(&checked.outer_join(&right, add)).to("out");
        });
        pipe(&mut driver, "in", "acme", 7, time(10, 10));
        pipe(&mut driver, "other", "acme", 100, time(10, 10));
        advance(&mut driver, 11..12);
        assert_eq!(
            (results(&driver), dropped_units(&driver)),
            (vec![100], vec![(DropReason::Failed, 7)])
        );
    }
}

#[test]
fn a_record_that_a_left_join_has_closed_is_in_one_result() {
    for config in [defaults(), arrival()] {
        let mut driver = start(&config, |b| {
            let (left, right) = (b.stream::<String, i64>("in"), b.stream::<String, i64>("other"));
            left.left_join(
                &right,
                |_, a, b| a + b.unwrap_or(&0),
                JoinWindows::of(10 * MINUTE).grace(Duration::ZERO),
            )
            .to("out");
        });
        pipe(&mut driver, "in", "acme", 7, time(10, 0));
        pipe(&mut driver, "other", "zeta", 0, time(10, 15));
        pipe(&mut driver, "other", "acme", 100, time(10, 8));
        assert_eq!(results(&driver), [7]);
        assert_eq!(dropped_units(&driver), [(DropReason::Late, 100)]);
    }
}

#[test]
fn an_outer_join_reports_the_record_whose_match_has_closed() {
    for (config, expected) in [(defaults(), vec![7]), (arrival(), vec![7, 100])] {
        let mut driver = start(&config, |b| {
            let (left, right) = (b.stream::<String, i64>("in"), b.stream::<String, i64>("other"));
            let sum = |_: &String, a: Option<&i64>, b: Option<&i64>| a.unwrap_or(&0) + b.unwrap_or(&0);
            let joined = left.outer_join(&right, sum, JoinWindows::of(10 * MINUTE).grace(Duration::ZERO));
            joined.to("out");
            right.late(&joined).to("late");
        });
        pipe(&mut driver, "in", "acme", 7, time(10, 0));
        pipe(&mut driver, "other", "zeta", 0, time(10, 15));
        pipe(&mut driver, "other", "acme", 100, time(10, 8));
        pipe(&mut driver, "other", "zeta", 0, time(11, 0));
        assert_eq!(results(&driver), expected);
        let late = crate::common::longs(&driver, "late");
        assert_eq!(late, [("acme".to_owned(), Some(100), time(10, 8))]);
    }
}

fn sessions(stream: &Stream, grace_hours: u32, emit: EmitStrategy, name: &str) -> Sums {
    let windows = SessionWindows::of(HOUR).grace(grace_hours * HOUR);
    let sessions = stream.group_by_key().windowed_by(windows).emit_strategy(emit);
    sessions.reduce(|_, units, sum| sum + units, name)
}

#[test]
fn a_joined_session_has_the_time_of_its_end() {
    for config in [defaults(), arrival()] {
        let mut driver = start(&config, |b| {
            let [left, right] =
                ["in", "other"].map(|topic| sessions(&b.stream(topic), 0, EmitStrategy::OnWindowClose, topic));
            units(&left.outer_join(&right, add)).to("out");
        });
        pipe(&mut driver, "in", "acme", 7, time(10, 10));
        pipe(&mut driver, "other", "acme", 100, time(10, 10));
        advance(&mut driver, 15..16);
        let times = Vec::from_iter(driver.read_all("out").iter().map(|record| record.timestamp_ms));
        assert_eq!(
            (times.first(), times.last()),
            (Some(&time(10, 10)), Some(&time(10, 10)))
        );
    }
}

#[test]
fn updates_are_not_joined_with_an_unfinished_final_result() {
    let mut driver = start(&defaults(), |b| {
        let finals = sessions(&b.stream("in"), 0, EmitStrategy::OnWindowClose, "left");
        let updates = sessions(&b.stream("other"), 0, EmitStrategy::OnWindowUpdate, "right");
        units(&suppressed(&finals.outer_join(&updates, add))).to("out");
    });
    pipe(&mut driver, "in", "acme", 7, time(10, 10));
    pipe(&mut driver, "other", "acme", 100, time(10, 10));
    // This replaces the session of the 7 units, without an update.
    pipe(&mut driver, "in", "acme", 5, time(10, 20));
    advance(&mut driver, 20..21);
    assert_eq!(results(&driver), [100, 12]);
}

#[test]
fn a_shorter_grace_keeps_the_rows_that_a_join_waits_for() {
    let topology = |grace_hours, emit| {
        move |b: &StreamsBuilder| {
            let left = sessions(&b.stream("in"), grace_hours, EmitStrategy::OnWindowClose, "left");
            let right = sessions(&b.stream("other"), 0, emit, "right");
            units(&left.outer_join(&right, add)).to("out");
        }
    };
    for emit in [EmitStrategy::OnWindowClose, EmitStrategy::OnWindowUpdate] {
        let mut driver = start(&defaults(), topology(9, emit));
        pipe(&mut driver, "in", "acme", 7, time(10, 10));
        pipe(&mut driver, "other", "acme", 100, time(10, 10));
        advance(&mut driver, 11..18);
        driver.restart_with(built(topology(0, emit))).unwrap();
        advance(&mut driver, 18..19);
        assert_eq!(results(&driver).last(), Some(&107), "{emit:?}");
    }
}

/// Starts a topology in arrival order, whose caches are flushed only after a whole backlog.
fn start_cached(build: impl FnOnce(&StreamsBuilder)) -> TopologyTestDriver {
    let config = arrival();
    let mut options = DriverOptions::of(&config);
    (options.commit_each, options.settings.cache_bytes) = (false, 1 << 20);
    TopologyTestDriver::new(&built(build), options).unwrap()
}

#[test]
fn caches_change_no_total_of_a_grouped_join() {
    let mut driver = start_cached(|b| {
        let [left, right] = ["left", "right"].map(|name| b.stream::<String, i64>(name).group_by_key().count(name));
        let joined = left.outer_join(&right, |_, left, right| left.unwrap_or(&0) + right.unwrap_or(&0));
        let all = joined.group_by(|_, count| ("all".to_owned(), *count));
        let total = all.reduce(|_, count, sum| sum + count, |_, count, sum| sum - count, "total");
        total.to_stream().to("out");
    });
    let write = |driver: &mut TopologyTestDriver| {
        pipe(driver, "left", "acme", 7, T);
        pipe(driver, "right", "acme", 7, T);
        Ok(())
    };
    driver.with_backlog(write).unwrap();
    driver.with_backlog(write).unwrap();
    assert_eq!(results(&driver).last(), Some(&4));
}

#[test]
fn a_cogroup_keeps_its_rows_for_an_input_without_records() {
    let mut driver = start_cached(|b| {
        let sum = |_: &String, units: &i64, sum: i64| sum + units;
        let [left, right] = ["in", "other"].map(|topic| b.stream::<String, i64>(topic).group_by_key());
        let both = left
            .cogroup(sum)
            .cogroup(&right, sum)
            .windowed_by(TimeWindows::of(HOUR).grace(Duration::ZERO));
        units(&both.aggregate(|| 0, "sums")).to("out");
    });
    pipe(&mut driver, "in", "acme", 7, time(10, 10));
    pipe(&mut driver, "in", "acme", 0, time(20, 0));
    pipe(&mut driver, "other", "acme", 100, time(10, 10));
    assert_eq!(results(&driver), [7, 107]);
}

#[test]
fn a_crash_loses_no_window_that_waits_for_a_silent_suppress() {
    for records in 1..=4 {
        let mut driver = start(&defaults(), |b| {
            let left = suppressed(&sums(&b.stream("other"), 0, "left"));
            units(&left.outer_join(&final_sums(hours(&b.stream("in"), 3), "right"), add)).to("out");
        });
        pipe(&mut driver, "in", "acme", 7, time(10, 10));
        driver.crash_after(records);
        pipe(&mut driver, "in", "zeta", 0, time(20, 0));
        assert_eq!(results(&driver), [7], "after {records} records");
    }
}

#[test]
fn a_cache_makes_no_suppress_emit_twice() {
    let mut driver = start_cached(|b| drop(units(&suppressed(&sums(&b.stream("in"), 1, "sums"))).to("out")));
    pipe(&mut driver, "in", "acme", 7, time(10, 10));
    let write = |driver: &mut TopologyTestDriver| {
        for (units, time_ms) in [(0, time(11, 10)), (100, time(10, 50)), (0, time(12, 0))] {
            pipe(driver, "in", "acme", units, time_ms);
        }
        Ok(())
    };
    driver.with_backlog(write).unwrap();
    assert_eq!(results(&driver), [107]);
}
