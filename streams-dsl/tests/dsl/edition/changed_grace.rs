//! A restart with another grace period reopens no window, and loses none.

use super::*;
use crate::common::pipe;

type Stage = fn(&StreamsBuilder, &Stream, u32) -> Stream;

fn topology(stage: Stage, grace_hours: u32) -> impl FnOnce(&StreamsBuilder) {
    move |b| drop(stage(b, &b.stream("in"), grace_hours).to("out"))
}

fn sum(_: &String, units: &i64, sum: i64) -> i64 {
    sum + units
}

const FINAL: [Stage; 6] = [
    |_, s, grace| units(&final_sums(hours(s, grace), "sums")),
    |_, s, grace| {
        units(
            &hours(s, grace)
                .reduce(sum, "sums")
                .suppress(Suppressed::until_window_closes()),
        )
    },
    |_, s, grace| {
        let sessions = s
            .group_by_key()
            .windowed_by(SessionWindows::of(10 * MINUTE).grace(grace * HOUR));
        units(&sessions.emit_strategy(EmitStrategy::OnWindowClose).reduce(sum, "sums"))
    },
    |_, s, grace| {
        let sliding = s
            .group_by_key()
            .windowed_by(SlidingWindows::of(MINUTE).grace(grace * HOUR));
        units(&final_sums(sliding, "sums"))
    },
    |_, s, grace| {
        let sums = hours(s, grace).collect(|_, values| values.sum::<i64>(), "sums");
        sums.select_key(|window, _| window.key.clone())
    },
    |_, s, grace| {
        let windows = TimeWindows::of(HOUR).grace(grace * HOUR);
        let sums = s
            .group_by_key()
            .cogroup(sum)
            .windowed_by(windows)
            .aggregate(|| 0, "sums");
        units(&sums.suppress(Suppressed::until_window_closes()))
    },
];

/// Sends 7 units, closes their window, restarts twice with two hours of grace, and sends 100 units for the closed window.
fn lengthen(config: &StreamsConfig, stage: Stage) -> TopologyTestDriver {
    let mut driver = start(config, topology(stage, 0));
    pipe(&mut driver, "in", "acme", 7, time(10, 10));
    pipe(&mut driver, "in", "acme", 0, time(11, 10));
    driver
        .restart_with(built(topology(stage, 2)).with_time_settings(config))
        .unwrap();
    pipe(&mut driver, "in", "zeta", 0, time(11, 11));
    driver.restart().unwrap();
    pipe(&mut driver, "in", "acme", 100, time(10, 30));
    pipe(&mut driver, "in", "zeta", 0, time(20, 0));
    driver
}

#[test]
fn a_longer_grace_reopens_no_window() {
    let updates: Stage = |_, s, grace| units(&hours(s, grace).reduce(sum, "sums"));
    for (at, stage) in FINAL.into_iter().chain([updates]).enumerate() {
        let driver = lengthen(&edition(), stage);
        assert_eq!(results(&driver), [7], "stage {at}");
        assert_eq!(dropped_units(&driver), [(DropReason::Late, 100)], "stage {at}");
        for config in [released(), StreamsConfig::new("app", "")] {
            let driver = lengthen(&config, stage);
            assert_eq!((results(&driver), driver.dropped_records()), (vec![7], 1), "stage {at}");
        }
    }
}

#[test]
fn a_longer_grace_applies_to_open_windows() {
    let mut driver = lengthen(&edition(), FINAL[0]);
    pipe(&mut driver, "in", "acme", 5, time(18, 30));
    pipe(&mut driver, "in", "zeta", 0, time(30, 0));
    assert_eq!(results(&driver), [7, 5]);
}

#[test]
fn a_longer_grace_passes_no_duplicate() {
    let stage: Stage = |_, s, grace| s.drop_duplicates(DuplicatesWithin::of(30 * MINUTE).grace(grace * HOUR), "seen");
    let driver = lengthen(&edition(), stage);
    assert_eq!(dropped_units(&driver), [(DropReason::Late, 100)]);
}

#[test]
fn a_longer_grace_hides_no_expired_match() {
    let stream_join: Stage = |b, s, grace| {
        let windows = JoinWindows::of(30 * MINUTE).grace(grace * 12 * HOUR);
        s.join(&b.stream::<String, i64>("other"), |_, units, _| *units, windows)
    };
    let table_join: Stage = |b, s, grace| {
        let versions = Materialized::<String, i64>::named("versions").versioned(HOUR + grace * 12 * HOUR);
        s.join_table(&b.table_with("other", Consumed::default(), versions), |_, units, _| {
            *units
        })
    };
    for (at, stage) in [stream_join, table_join].into_iter().enumerate() {
        let mut driver = start(&edition(), topology(stage, 0));
        for hour in [1, 2, 10, 20] {
            pipe(&mut driver, "other", "acme", 1, time(hour, 0));
        }
        driver.restart().unwrap();
        pipe(&mut driver, "other", "acme", 1, time(21, 0));
        driver
            .restart_with(built(topology(stage, 2)).with_time_settings(&edition()))
            .unwrap();
        // The operator cannot know that this key had no row in the time that it has discarded.
        pipe(&mut driver, "in", "zeta", 100, time(1, 10));
        assert_eq!(results(&driver), [0; 0], "stage {at}");
        assert_eq!(dropped_units(&driver), [(DropReason::Late, 100)], "stage {at}");
    }
}

#[test]
fn a_shorter_grace_emits_the_windows_that_it_closes() {
    for config in [edition(), released(), StreamsConfig::new("app", "")] {
        for (at, stage) in FINAL.into_iter().enumerate() {
            let mut driver = start(&config, topology(stage, 9));
            pipe(&mut driver, "in", "acme", 7, time(10, 10));
            pipe(&mut driver, "in", "zeta", 0, time(18, 0));
            driver
                .restart_with(built(topology(stage, 0)).with_time_settings(&config))
                .unwrap();
            pipe(&mut driver, "in", "zeta", 0, time(30, 0));
            assert_eq!(results(&driver), [7], "stage {at}");
        }
    }
}

#[test]
fn a_shorter_grace_makes_no_result_late_downstream() {
    let daily: Stage = |_, s, grace| {
        let hourly = units(&final_sums(hours(s, grace), "sums"));
        units(&final_sums(
            hourly.group_by_key().windowed_by(TimeWindows::of(DAY)),
            "days",
        ))
    };
    for config in [edition(), released()] {
        let mut driver = start(&config, topology(daily, 9));
        pipe(&mut driver, "in", "acme", 0, time(0, 10));
        pipe(&mut driver, "in", "acme", 7, time(23, 10));
        pipe(&mut driver, "in", "zeta", 0, time(30, 0));
        driver
            .restart_with(built(topology(daily, 0)).with_time_settings(&config))
            .unwrap();
        driver.restart().unwrap();
        pipe(&mut driver, "in", "zeta", 5, time(31, 0));
        driver.advance_wall_clock_ms(26 * 60 * MINUTE_MS).unwrap();
        pipe(&mut driver, "in", "zeta", 3, time(73, 0));
        driver.restart().unwrap();
        // The day after the deploy closes without the earlier grace period.
        pipe(&mut driver, "in", "zeta", 0, time(97, 10));
        assert_eq!(results(&driver), [7, 5, 3]);
    }
}

#[test]
fn a_task_without_a_clock_keeps_an_overdue_result_as_dropped() {
    let again: Stage = |b, s, grace| units(&final_sums(hours(&FINAL[0](b, s, grace), 0), "again"));
    let mut driver = start(&edition(), topology(again, 9));
    pipe(&mut driver, "in", "acme", 7, time(10, 10));
    pipe(&mut driver, "in", "zeta", 0, time(18, 0));
    driver
        .restart_with(built(topology(again, 0)).with_time_settings(&edition()))
        .unwrap();
    pipe(&mut driver, "in", "zeta", 0, time(30, 0));
    let dropped = dropped_units(&driver).into_iter().map(|(_, units)| units);
    assert_eq!(dropped.chain(results(&driver)).sum::<i64>(), 7);
}
