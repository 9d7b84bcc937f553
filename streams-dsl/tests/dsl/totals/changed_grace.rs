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
    driver.restart_with(built(topology(stage, 2))).unwrap();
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
        for config in [defaults(), arrival()] {
            let driver = lengthen(&config, stage);
            assert_eq!(results(&driver), [7], "stage {at}");
            assert_eq!(dropped_units(&driver), [(DropReason::Late, 100)], "stage {at}");
        }
    }
}

#[test]
fn a_longer_grace_applies_to_open_windows() {
    let mut driver = lengthen(&defaults(), FINAL[0]);
    pipe(&mut driver, "in", "acme", 5, time(18, 30));
    pipe(&mut driver, "in", "zeta", 0, time(30, 0));
    assert_eq!(results(&driver), [7, 5]);
}

#[test]
fn a_longer_grace_passes_no_duplicate() {
    let stage: Stage = |_, s, grace| s.drop_duplicates(DuplicatesWithin::of(30 * MINUTE).grace(grace * HOUR), "seen");
    let driver = lengthen(&defaults(), stage);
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
        let mut driver = start(&defaults(), topology(stage, 0));
        for hour in [1, 2, 10, 20] {
            pipe(&mut driver, "other", "acme", 1, time(hour, 0));
        }
        driver.restart().unwrap();
        pipe(&mut driver, "other", "acme", 1, time(21, 0));
        driver.restart_with(built(topology(stage, 2))).unwrap();
        // The operator cannot know that this key had no row in the time that it has discarded.
        pipe(&mut driver, "in", "zeta", 100, time(1, 10));
        assert_eq!(results(&driver), [0; 0], "stage {at}");
        assert_eq!(dropped_units(&driver), [(DropReason::Late, 100)], "stage {at}");
    }
}

#[test]
fn a_shorter_grace_emits_the_windows_that_it_closes() {
    for config in [defaults(), arrival()] {
        for (at, stage) in FINAL.into_iter().enumerate() {
            let mut driver = start(&config, topology(stage, 9));
            pipe(&mut driver, "in", "acme", 7, time(10, 10));
            pipe(&mut driver, "in", "zeta", 0, time(18, 0));
            driver.restart_with(built(topology(stage, 0))).unwrap();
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
            hourly
                .group_by_key()
                .windowed_by(TimeWindows::of(DAY).grace(Duration::ZERO)),
            "days",
        ))
    };
    let config = defaults();
    let mut driver = start(&config, topology(daily, 9));
    pipe(&mut driver, "in", "acme", 0, time(0, 10));
    pipe(&mut driver, "in", "acme", 7, time(23, 10));
    pipe(&mut driver, "in", "zeta", 0, time(30, 0));
    driver.restart_with(built(topology(daily, 0))).unwrap();
    driver.restart().unwrap();
    pipe(&mut driver, "in", "zeta", 5, time(31, 0));
    driver.advance_wall_clock_ms(26 * 60 * MINUTE_MS).unwrap();
    pipe(&mut driver, "in", "zeta", 3, time(73, 0));
    driver.restart().unwrap();
    // The day after the deploy closes without the earlier grace period.
    pipe(&mut driver, "in", "zeta", 0, time(97, 10));
    assert_eq!(results(&driver), [7, 5, 3]);
}

#[test]
fn an_overdue_result_is_late_for_no_operator() {
    let stages: [Stage; 3] = [
        // The second task has had no record before the deploy.
        |b, s, grace| units(&final_sums(hours(&FINAL[0](b, s, grace), 0), "again")),
        |b, s, grace| {
            let merged = FINAL[0](b, s, grace).merge(&s.filter(|key, _| key == "zeta"));
            merged.drop_duplicates(DuplicatesWithin::of(MINUTE), "seen")
        },
        // The sum of the grace periods stays the same.
        |b, s, grace| {
            let again = units(&final_sums(hours(&FINAL[0](b, s, grace), 9 - grace), "again"));
            units(&final_sums(hours(&again, 0), "third"))
        },
    ];
    for (at, stage) in stages.into_iter().enumerate() {
        let config = defaults();
        let mut driver = start(&config, topology(stage, 9));
        pipe(&mut driver, "in", "acme", 7, time(10, 10));
        pipe(&mut driver, "in", "zeta", 0, time(18, 0));
        let shorter = built(topology(stage, 0));
        driver.restart_with(shorter).unwrap();
        for hour in [19, 25, 60] {
            pipe(&mut driver, "in", "zeta", 0, time(hour, 0));
            driver.restart().unwrap();
        }
        assert_eq!((results(&driver), driver.dropped_records()), (vec![7], 0), "stage {at}");
    }
}

#[test]
fn long_store_names_reopen_no_window() {
    let topology = |length: usize, grace| {
        move |b: &StreamsBuilder| {
            let input = b.stream("in");
            for number in 0..8 {
                units(&hours(&input, grace).reduce(sum, &*format!("{number:x>length$}"))).to("out");
            }
        }
    };
    for config in [defaults(), arrival()] {
        let mut started = 0;
        for length in (100..220).step_by(10) {
            let mut driver = match try_start(&config, 1, topology(length, 0)) {
                Ok(driver) => driver,
                Err(error) if error.to_string().contains("metadata") => continue,
                Err(error) => panic!("{error}"),
            };
            pipe(&mut driver, "in", "acme", 0, time(11, 10));
            let longer = built(topology(length, 2));
            driver.restart_with(longer).unwrap();
            pipe(&mut driver, "in", "acme", 100, time(10, 30));
            assert_eq!(results(&driver), [0; 0], "{length} characters");
            started += 1;
        }
        assert!(started > 0);
    }
}

#[test]
fn a_longer_grace_pairs_no_record_that_was_emitted_alone() {
    let join: Stage = |b, s, grace| {
        let windows = JoinWindows::of(10 * MINUTE).grace(grace * HOUR);
        s.left_join(
            &b.stream::<String, i64>("other"),
            |_, a, b| a + b.unwrap_or(&0),
            windows,
        )
    };
    let mut driver = start(&defaults(), topology(join, 0));
    pipe(&mut driver, "in", "acme", 7, time(10, 0));
    pipe(&mut driver, "other", "zeta", 0, time(10, 15));
    driver.restart_with(built(topology(join, 2))).unwrap();
    pipe(&mut driver, "other", "acme", 100, time(10, 8));
    assert_eq!(results(&driver), [7]);
    assert_eq!(dropped_units(&driver), [(DropReason::Late, 100)]);
}

#[test]
fn only_event_times_delay_the_purge_of_a_changelog() {
    let again: Stage = |b, s, grace| {
        let hourly = hours(&FINAL[0](b, s, grace), 0).close_by_wall_clock(10 * DAY);
        units(&final_sums(hourly, "again"))
    };
    let mut driver = start(&defaults(), topology(again, 1));
    pipe(&mut driver, "in", "acme", 7, time(10, 10));
    driver.restart_with(built(topology(again, 0))).unwrap();
    for hour in 11..20 {
        pipe(&mut driver, "in", "acme", 7, time(hour, 10));
    }
    for (topic, key) in [("in", "purge-time:sums"), ("app-again-repartition", "purge-time:again")] {
        let time_ms = formats::entry(&driver, topic, key).unwrap();
        assert!(time_ms < time(20, 0), "{key} is {time_ms}");
    }
}
