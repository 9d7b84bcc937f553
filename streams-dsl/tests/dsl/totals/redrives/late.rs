//! Late records, and failed ones that are late by the time of their redrive.

use super::*;

const LATE: RedriveDecision = RedriveDecision::HeldBack(RedriveObstacle::Late);

/// Sums by day and by 30 days.
fn day_and_month(s: &Stream, reads_late: bool) {
    let moved = s.repartition_with(Repartitioned::named("moved")).group_by_key();
    let days = moved.windowed_by(TimeWindows::of(DAY).grace(Duration::ZERO));
    let sums = days.reduce(|_, sum, units| sum + units, "days");
    if reads_late {
        days.late(&sums).select_key(|day, _| day.key.clone()).to("late");
    }
    let months = moved.windowed_by(TimeWindows::of(30 * DAY).grace(Duration::ZERO));
    units(&months.reduce(|_, sum, units| sum + units, "months")).to("month");
}

#[test]
fn the_month_does_not_count_what_the_day_has_dropped_again() {
    let mut service = Service::start(|_, s| day_and_month(s, false));
    service.send(14_400, time(60, 0));
    service.send(3_600, time(10, 0));
    assert_eq!(service.letters()[0].details().unwrap().operator.unwrap(), "days");
    assert_eq!(service.redrive(), [LATE]);

    service.deploy(|_, s| day_and_month(s, true));
    service.send(0, time(61, 0));
    assert_eq!(service.redrive(), [SENT]);
    assert_eq!(service.redrive(), []);
    assert_eq!(service.values("late"), [3_600]);
    assert_eq!(service.values("month").last(), Some(&18_000));
}

#[test]
fn a_longer_grace_period_counts_a_redriven_record_once() {
    let build = |grace_hours, reads_late| {
        move |_: &StreamsBuilder, s: &Stream| {
            let windows = hours(s, grace_hours).emit_strategy(EmitStrategy::OnWindowClose);
            let sums = windows.reduce(|_, sum, units| sum + units, "sums");
            units(&sums).to("out");
            if reads_late {
                windows.late(&sums).select_key(|hour, _| hour.key.clone()).to("late");
            }
        }
    };
    let mut service = Service::start(build(0, false));
    for (units, time_ms) in [(7, time(10, 10)), (0, time(11, 6)), (100, time(10, 58))] {
        service.send(units, time_ms);
    }
    service.deploy(build(0, true));
    service.send(0, time(11, 7));
    assert_eq!(service.redrive(), [SENT]);
    service.send(0, time(20, 0));
    assert_eq!([service.values("out"), service.values("late")], [[7], [100]]);
    assert_eq!(service.replay(build(1, true)).values("out"), [107]);
    assert_eq!(service.replay(build(0, true)).values("late"), [100]);
}

#[test]
fn only_the_closed_windows_and_the_late_stream_receive_a_late_record() {
    type Build = fn(&Stream, bool);
    let cases: [(Build, &[i64]); 3] = [
        (
            |s, reads_late| {
                let windows = TimeWindows::of(HOUR).advance_by(15 * MINUTE).grace(Duration::ZERO);
                let grouped = s.group_by_key().windowed_by(windows);
                let sums = grouped.reduce(|_, sum, units| sum + units, "sums");
                units(&sums).to("out");
                if reads_late {
                    grouped
                        .late(&sums)
                        .select_key(|window, _| window.key.clone())
                        .to("late");
                }
            },
            &[100, 100],
        ),
        (
            |s, reads_late| {
                let windows = streams_dsl::SlidingWindows::of(10 * MINUTE).grace(Duration::ZERO);
                let grouped = s.group_by_key().windowed_by(windows);
                let sums = grouped.reduce(|_, sum, units| sum + units, "sums");
                units(&sums).to("out");
                if reads_late {
                    grouped
                        .late(&sums)
                        .select_key(|window, _| window.key.clone())
                        .to("late");
                }
            },
            &[100],
        ),
        (
            |s, reads_late| {
                s.to("out");
                let unique = s.drop_duplicates(MINUTE, "seen");
                if reads_late {
                    s.late(&unique).to("late");
                }
            },
            &[100],
        ),
    ];
    for (at, (build, late)) in cases.into_iter().enumerate() {
        let mut service = Service::start(|_, s| build(s, false));
        service.send(0, time(11, 20));
        service.send(100, time(10, 50));
        assert_eq!(service.redrive(), [LATE], "case {at}");
        service.deploy(|_, s| build(s, true));
        service.send(0, time(11, 21));
        let before = service.values("out");
        assert_eq!(service.redrive(), [SENT], "case {at}");
        assert_eq!(
            (service.values("out"), &*service.values("late")),
            (before, late),
            "case {at}"
        );
    }
}

#[test]
fn a_failed_record_whose_window_has_closed_since_is_dropped_there() {
    let build = |code: Code| {
        move |_: &StreamsBuilder, s: &Stream| {
            bill(s, 5, "sibling");
            bill(&code.price(s), 0, "out");
        }
    };
    let mut service = Service::start(build(Code::Broken));
    service.send(100, time(10, 0));
    service.send(0, time(11, 30));
    service.deploy(build(Code::Fixed));
    assert_eq!(service.redrive(), [SENT]);
    assert_eq!(service.redrive(), [LATE]);
    service.send(0, time(20, 0));
    assert_eq!((service.values("out"), service.values("sibling")), (vec![], vec![100]));
    assert_eq!(service.replay(build(Code::Fixed)).values("out"), [100]);
}

#[test]
fn a_failed_record_whose_window_has_closed_since_becomes_a_revision() {
    let build = |code: Code| {
        move |_: &StreamsBuilder, s: &Stream| {
            bill(s, 5, "sibling");
            let sums = final_sums(hours(&code.price(s), 0), "sums");
            units(&sums).to("out");
            let revised = sums
                .revisions(DAY)
                .flat_map_values(|_, revision| revision.new.as_ref().map(|row| row.value));
            revised.select_key(|hour, _| hour.key.clone()).to("revised");
        }
    };
    let mut service = Service::start(build(Code::Broken));
    for (units, time_ms) in [(7, time(10, 10)), (100, time(10, 20)), (0, time(11, 30))] {
        service.send(units, time_ms);
    }
    service.deploy(build(Code::Fixed));
    assert_eq!(service.redrive(), [SENT]);
    service.send(0, time(20, 0));
    assert_eq!(
        ["out", "revised", "sibling"].map(|topic| service.values(topic)),
        [[7], [107], [107]]
    );
    assert_eq!(service.redrive(), []);
}

#[test]
fn a_dropped_record_names_the_users_store() {
    let cases: [fn(&TimeWindowedKStream<String, i64>); 4] = [
        |windows| drop(windows.aggregate(|| 0_i64, |_, units, sum| sum + units, "named")),
        |windows| drop(windows.top_n(3, |units| *units, "named")),
        |windows| drop(windows.count_distinct(|_, units| *units, "named")),
        |windows| drop(windows.collect(|_, _| 0_i64, "named")),
    ];
    for (at, build) in cases.into_iter().enumerate() {
        let mut service = Service::start(|_, s| build(&hours(s, 0)));
        service.send(0, time(12, 0));
        service.send(100, time(10, 0));
        let operator = service.letters()[0].details().unwrap().operator.unwrap();
        assert!(operator.starts_with("named"), "case {at}: {operator}");
    }
}
