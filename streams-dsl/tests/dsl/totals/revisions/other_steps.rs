//! Revisions together with the steps before and after them.

use super::*;

type Build = fn(&StreamsBuilder, &Stream);

/// Returns the message of the refusal, or an empty string.
fn refusal(build: impl FnOnce(&StreamsBuilder, &Stream)) -> String {
    let started = try_start(&defaults(), 1, |b| build(b, &b.stream("in")));
    started.err().map(|error| error.to_string()).unwrap_or_default()
}

fn correct(usage: &Stream, prices: &Prices) {
    send_both(
        &sums(usage)
            .with_revisions(DAY)
            .left_join_table(prices, |_, units, _| *units),
    );
}

#[test]
fn the_history_of_a_price_must_cover_the_stated_time() {
    let short = refusal(|b, usage| correct(usage, &prices(b, 25 * HOUR)));
    assert!(
        short.contains("joins revisions with the table of `prices`") && short.contains("at least 90060000 ms"),
        "{short}"
    );
    let of_plain_join = refusal(|b, usage| {
        let revisions = sums(usage).revisions(DAY).filter(|_, _| true);
        revisions
            .join_table(&prices(b, 25 * HOUR), |_, _, price| *price)
            .to("out");
    });
    assert!(of_plain_join.contains("at least 90060000 ms"), "{of_plain_join}");
    let plain = refusal(|b, usage| correct(usage, &b.table("prices")));
    assert!(plain.contains("is not versioned"), "{plain}");
    assert_eq!(refusal(|b, usage| correct(usage, &prices(b, 25 * HOUR + MINUTE))), "");
    assert_eq!(refusal(|b, usage| correct(usage, &b.table("prices").latest())), "");
}

#[test]
fn a_step_that_would_lose_a_revising_record_is_refused() {
    type Step = fn(&StreamsBuilder, &Stream, Duration) -> Stream;
    let steps: [(Step, &str); 4] = [
        (
            |_, usage, time| usage.drop_duplicates(DuplicatesWithin::of(MINUTE).grace(time), "seen"),
            "`seen` before it drops them after 86400000 ms",
        ),
        (
            |b, usage, time| {
                let windows = JoinWindows::of(MINUTE).grace(time);
                usage.join(&b.stream::<String, i64>("other"), |_, units, _| *units, windows)
            },
            "drops them after 86400000 ms",
        ),
        (
            |b, usage, time| usage.join_table(&prices(b, time), |_, units, _| *units),
            "a history of only 86400000 ms",
        ),
        (
            |b, usage, time| {
                let prices = b.stream::<String, i64>("prices");
                usage.join_as_of(&prices, |_, units, _| *units, AsOf::stored_in("versions", time))
            },
            "a history of only 86400000 ms",
        ),
    ];
    for (step, problem) in steps {
        let with = |time| refusal(|b, usage| send(&sums(&step(b, usage, time).repartition()), DAY));
        let message = with(DAY);
        assert!(
            message.contains(problem) && message.contains("at least 90000000 ms"),
            "{message}"
        );
        assert_eq!(with(25 * HOUR), "");
    }
}

#[test]
fn such_a_step_is_accepted_if_the_program_handles_its_late_records() {
    let refused: [(Build, &str); 2] = [
        (
            |b, usage| {
                send(
                    &sums(&usage.join_table(&b.table("prices"), |_, units, _: &i64| *units)),
                    DAY,
                )
            },
            "not versioned",
        ),
        (
            |_, usage| send(&sums(&units(&final_sums(hours(usage, 0), "first"))), DAY),
            "`first` before it drops those that miss its own windows",
        ),
    ];
    for (build, problem) in refused {
        let message = refusal(build);
        assert!(message.contains(problem), "{message}");
    }
    let accepted: [Build; 3] = [
        |b, usage| {
            let names = b.table::<String, i64>("prices").latest();
            send(&sums(&usage.join_table(&names, |_, units, _| *units)), DAY);
        },
        |_, usage| {
            let unique = usage.drop_duplicates(MINUTE, "seen");
            usage.late(&unique).to("late");
            send(&sums(&unique), DAY);
        },
        |_, usage| {
            let first = final_sums(hours(usage, 0), "first");
            first.revisions(DAY).to("first-revisions");
            send(&sums(&units(&first)), DAY);
        },
    ];
    for build in accepted {
        assert_eq!(refusal(build), "");
    }
}

#[test]
fn only_the_result_of_a_fixed_window_has_revisions() {
    let builds: [Build; 6] = [
        |_, s| drop(sums(s).filter(|_, sum| *sum > 0).revisions(DAY)),
        |_, s| {
            let sums = sums(s);
            drop([sums.revisions(DAY), sums.revisions(DAY)]);
        },
        |_, s| {
            let sessions = s.group_by_key().windowed_by(SessionWindows::of(HOUR).grace(MINUTE));
            drop(sessions.count("n").revisions(DAY));
        },
        |_, s| {
            let sliding = s.group_by_key().windowed_by(SlidingWindows::of(HOUR).grace(MINUTE));
            drop(sliding.count("n").revisions(DAY));
        },
        |_, s| {
            drop(
                s.group_by_key()
                    .windowed_by(UnlimitedWindows::new())
                    .count("n")
                    .revisions(DAY),
            )
        },
        |_, s| {
            let windows = s
                .group_by_key()
                .cogroup(sum)
                .windowed_by(SlidingWindows::of(HOUR).grace(MINUTE));
            drop(windows.aggregate(|| 0, "n").revisions(DAY));
        },
    ];
    for build in builds {
        let builder = StreamsBuilder::new();
        build(&builder, &builder.stream("in"));
        let error = builder.build().err().unwrap().to_string();
        assert!(error.contains("`revisions` requires the result table"), "{error}");
    }
}

#[test]
fn a_join_of_final_results_emits_once_and_without_the_late_records() {
    let mut driver = start(&defaults(), |b| {
        let (usage, other) = (sums(&b.stream("in")), final_sums(hours(&b.stream("other"), 5), "other"));
        units(&usage.join(&other, |_, units, other| units + other)).to("out");
        usage.revisions(DAY).to("revisions");
    });
    pipe(&mut driver, "other", "acme", 1_000, time(10, 0));
    // The join still waits for its other side when the window is revised.
    send_late_usage(&mut driver);
    tick(&mut driver, time(11, 7));
    pipe(&mut driver, "other", "clock", 0, time(20, 0));
    assert_eq!((results(&driver), changes(&driver)), (vec![1_007], vec![(7, 107)]));
}

#[test]
fn a_window_downstream_waits_for_the_revisions() {
    type Hours = fn(&Stream) -> Sums;
    let suppressed: Hours = |usage| {
        let sums = hours(usage, 0).reduce(sum, "sums");
        sums.suppress(Suppressed::until_window_closes())
    };
    for hourly in [sums, suppressed] {
        let mut driver = try_start(&defaults(), 2, |b| {
            let hourly = hourly(&b.stream("in"));
            let corrections = hourly
                .revisions(10 * HOUR)
                .map_values(|_, it| it.difference(|sum| *sum));
            let all = hourly.values().merge(&corrections).group_by(|_, _| "all".to_owned());
            let days = all.windowed_by(TimeWindows::of(DAY).grace(Duration::ZERO));
            units(&final_sums(days, "days")).to("out");
        })
        .unwrap();
        pipe(&mut driver, "in", "acme", 7, time(23, 10));
        tick(&mut driver, time(34, 0) - 1);
        pipe(&mut driver, "in", "acme", 100, time(23, 0));
        tick(&mut driver, time(36, 0));
        assert_eq!((results(&driver), driver.dropped_records()), (vec![107], 0));
    }
}
