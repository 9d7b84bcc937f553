//! The old result of a joined or collected revision is the one that was emitted.

use streams_core::test_driver::{Deploy, OnOwed, deploy};
use streams_dsl::Revised;
use streams_dsl::lock::{LockVerdict, TopologyLock};

use super::*;

fn priced(sums: Revised<String, i64>, prices: &Prices) -> Revised<String, i64> {
    sums.left_join_table(prices, |_, units, price| units * price.unwrap_or(&0))
}

#[test]
fn a_price_that_changes_after_the_invoice_does_not_change_the_old_amount() {
    type Table = fn(&StreamsBuilder) -> Prices;
    let tables: [Table; 2] = [|b| prices(b, 30 * DAY), |b| b.table("prices").latest()];
    for (table, config) in tables.into_iter().flat_map(|it| [(it, defaults()), (it, arrival())]) {
        let mut driver = start(&config, |b| {
            send_both(&priced(sums(&b.stream("in")).with_revisions(DAY), &table(b)));
        });
        pipe(&mut driver, "prices", "acme", 3, time(0, 0));
        pipe(&mut driver, "in", "acme", 7, time(10, 10));
        tick(&mut driver, time(11, 6));
        // It is backdated to before the usage.
        pipe(&mut driver, "prices", "acme", 5, time(9, 0));
        pipe(&mut driver, "in", "acme", 100, time(10, 58));
        tick(&mut driver, time(11, 7));
        compact_changelogs(&mut driver);
        driver.restart().unwrap();
        pipe(&mut driver, "prices", "acme", 2, time(9, 30));
        pipe(&mut driver, "in", "acme", 3, time(10, 0));
        tick(&mut driver, time(11, 8));
        assert_eq!(
            (results(&driver), changes(&driver)),
            (vec![21], vec![(21, 535), (535, 220)])
        );
    }
}

#[test]
fn a_second_table_can_be_joined_but_not_removed_again() {
    let version = |has_both: bool| {
        move |b: &StreamsBuilder| {
            let net = priced(sums(&b.stream("in")).with_revisions(DAY), &prices(b, 30 * DAY));
            let other = b.table("other").latest();
            send_both(&if has_both { priced(net, &other) } else { net });
        }
    };
    let lock = |has_both| TopologyLock::of(&built(version(has_both))).unwrap();
    let report = lock(false).compare(&lock(true));
    assert_eq!(report.verdict(), Some(LockVerdict::NeedsReset));
    assert!(report.to_string().contains("pass fewer joins"), "{report}");

    let mut driver = start(&defaults(), version(true));
    pipe(&mut driver, "prices", "acme", 3, time(0, 0));
    pipe(&mut driver, "other", "acme", 10, time(0, 0));
    send_late_usage(&mut driver);
    tick(&mut driver, time(11, 7));
    assert_eq!((results(&driver), changes(&driver)), (vec![210], vec![(210, 3_210)]));
}

#[test]
fn a_revision_is_dropped_if_the_join_was_added_after_its_invoice() {
    let version = |is_joined: bool| {
        move |b: &StreamsBuilder| {
            let (sums, prices) = (sums(&b.stream("in")).with_revisions(DAY), prices(b, 30 * DAY));
            send_both(&if is_joined { priced(sums, &prices) } else { sums });
        }
    };
    let mut driver = start(&defaults(), version(false));
    pipe(&mut driver, "prices", "acme", 3, time(0, 0));
    send_late_usage(&mut driver);
    let deployed = deploy(&mut driver, built(version(true)), OnOwed::Refuse).unwrap();
    assert!(matches!(deployed, Deploy::Applied(_)));
    tick(&mut driver, time(11, 7));
    assert_eq!(changes(&driver), []);
    let reasons = Vec::from_iter(dropped(&driver).iter().map(|it| it.details().unwrap().reason));
    assert_eq!(reasons, [Some(DropReason::Late)]);
}

#[test]
fn updates_and_unread_revisions_are_refused() {
    type Build = fn(&StreamsBuilder, &Stream);
    let builds: [(Build, &str); 3] = [
        (
            |_, usage| send_both(&hours(usage, 0).reduce(sum, "sums").with_revisions(DAY)),
            "requires final results",
        ),
        (
            |_, usage| send_both(&sums(usage).values().with_revisions(DAY)),
            "the direct result of `collect`",
        ),
        (
            |b, usage| {
                drop(
                    priced(sums(usage).with_revisions(DAY), &prices(b, 30 * DAY))
                        .results
                        .to("out"),
                )
            },
            "reach no topic",
        ),
    ];
    for (build, problem) in builds {
        let builder = StreamsBuilder::new();
        build(&builder, &builder.stream("in"));
        let error = match builder.build() {
            Ok(topology) => TopologyTestDriver::new(&topology, DriverOptions::of(&defaults()))
                .err()
                .unwrap()
                .to_string(),
            Err(error) => error.to_string(),
        };
        assert!(error.contains(problem), "{error}");
    }
}

fn collected(windows: &TimeWindowedKStream<String, i64>, within: Duration) {
    let sums = windows.collect(|_, values| values.sum::<i64>(), "sums");
    send_both(&sums.with_revisions(within));
}

#[test]
fn collect_keeps_each_late_value_of_one_time() {
    for config in [defaults(), arrival()] {
        let mut driver = start(&config, |b| collected(&hours(&b.stream("in"), 0), DAY));
        send_late_usage(&mut driver);
        for units in [20, 3_000, 40_000] {
            pipe(&mut driver, "in", "acme", units, time(10, 10));
        }
        tick(&mut driver, time(11, 7));
        assert_eq!((results(&driver), changes(&driver)), (vec![7], vec![(7, 43_127)]));
    }
}

#[test]
fn a_collected_window_omits_a_value_that_only_the_next_one_has_accepted() {
    let mut driver = start(&defaults(), |b| {
        let windows = TimeWindows::of(2 * HOUR).advance_by(HOUR).grace(30 * SECOND);
        collected(&b.stream("in").group_by_key().windowed_by(windows), HOUR);
    });
    tick(&mut driver, time(13, 0));
    pipe(&mut driver, "in", "acme", 7, time(11, 0));
    // The window from 10:00 has now expired, within the same minute.
    tick(&mut driver, time(13, 0) + 40_000);
    pipe(&mut driver, "in", "acme", 100, time(11, 0));
    tick(&mut driver, time(13, 2));
    assert_eq!((results(&driver), changes(&driver)), (vec![7], vec![(0, 7), (7, 107)]));
    assert_eq!(dropped_units(&driver), [(DropReason::Late, 100)]);
}

#[test]
fn a_cogroup_is_revised_only_once_all_inputs_have_closed_the_window() {
    let mut driver = start(&arrival(), |b| {
        let [usage, other] = ["in", "other"].map(|topic| b.stream::<String, i64>(topic).group_by_key());
        let both = usage.cogroup(sum).cogroup(&other, sum);
        let sums = both
            .windowed_by(TimeWindows::of(HOUR).grace(MINUTE))
            .aggregate(|| 0, "sums");
        send_both(&sums.suppress(Suppressed::until_window_closes()).with_revisions(DAY));
    });
    send_late_usage(&mut driver);
    driver.restart().unwrap();
    pipe(&mut driver, "in", "acme", 20, time(10, 30));
    pipe(&mut driver, "other", "acme", 3_000, time(10, 30));
    pipe(&mut driver, "other", "clock", 0, time(11, 6));
    pipe(&mut driver, "other", "acme", 40_000, time(10, 30));
    pipe(&mut driver, "in", "acme", 500_000, time(10, 30));
    tick(&mut driver, time(11, 7));
    assert_eq!(
        (results(&driver), changes(&driver)),
        (vec![3_127], vec![(3_127, 543_127)])
    );
}

/// Never change an expected value.
#[test]
fn joined_results_and_the_time_for_standbys_keep_their_formats() {
    let mut driver = start(&defaults(), |b| {
        send_both(&priced(sums(&b.stream("in")).with_revisions(DAY), &prices(b, 30 * DAY)));
    });
    pipe(&mut driver, "prices", "acme", 3, time(0, 0));
    send_late_usage(&mut driver);
    let [record] = &driver.read_all("app-sums-revisions-joined-changelog")[..] else {
        panic!("there is not one row");
    };
    let key = [&b"acme"[..], &time(10, 0).to_be_bytes(), &[0; 4]].concat();
    let result = [
        &[1][..],
        &time(10, 10).to_be_bytes(),
        &[0, 0, 0, 8],
        &21_i64.to_be_bytes(),
    ]
    .concat();
    let value = [&[1][..], &(-1_i64).to_be_bytes(), &result].concat();
    assert_eq!((&record.key, &record.value), (&Some(key), &Some(value)));
    // The time for revisions, the window and the changelog's margin are before the clock.
    let kept_ms = super::super::formats::entry(&driver, "in", "kept:sums-revisions-joined");
    assert_eq!(kept_ms, Some(time(11 - 24 - 1 - 24, 6)));
}
