//! A late record revises its window, and the invoice plus its corrections is the bill of a run in which nothing was late.

mod billed;
mod deploys;
mod oracle;
mod other_steps;

use streams_core::config::ProcessingGuarantee;
use streams_core::test_driver::{close_windows, compact_changelogs};

use super::*;
use crate::common::pipe;

type Prices = KTable<String, i64>;

fn sum<K>(_: &K, units: &i64, sum: i64) -> i64 {
    sum + units
}

fn sums(usage: &Stream) -> Sums {
    final_sums(hours(usage, 0), "sums")
}

fn prices(b: &StreamsBuilder, history: Duration) -> Prices {
    let versions = Materialized::named("prices").versioned(history);
    b.table_with("prices", Consumed::default(), versions)
}

/// Writes the results to `out`, and their revisions to `revisions`.
fn send(sums: &Sums, within: Duration) {
    units(sums).to("out");
    sums.revisions(within).to("revisions");
}

fn send_both(revised: &streams_dsl::Revised<String, i64>) {
    revised.results.select_key(|window, _| window.key.clone()).to("out");
    revised.revisions.to("revisions");
}

fn revisions(driver: &TopologyTestDriver) -> Vec<Revision<i64>> {
    let records = driver.read_all("revisions").into_iter();
    records
        .map(|record| serde_json::from_slice(&record.value.unwrap()).unwrap())
        .collect()
}

/// Returns the old and the new value of each revision. The old value of an empty window is 0.
fn changes(driver: &TopologyTestDriver) -> Vec<(i64, i64)> {
    let value = |result: Option<ValueAndTimestamp<i64>>| result.map_or(0, |result| result.value);
    let revisions = revisions(driver).into_iter();
    revisions.map(|it| (value(it.old), value(it.new))).collect()
}

/// Advances event time without adding to a total.
fn tick(driver: &mut TopologyTestDriver, time_ms: i64) {
    pipe(driver, "in", "clock", 0, time_ms);
}

/// Invoices 7 units for the hour from 10:00, and then sends 100 more.
fn send_late_usage(driver: &mut TopologyTestDriver) {
    pipe(driver, "in", "acme", 7, time(10, 10));
    tick(driver, time(11, 6));
    pipe(driver, "in", "acme", 100, time(10, 58));
}

/// Runs that usage through a bill with a price of 3, and from 10:30 of 5. Returns the invoices and the corrections.
fn bill(aggregate: fn(&Stream) -> Sums, cents: fn(i64, i64) -> i64) -> (Vec<i64>, Vec<i64>) {
    let mut driver = start(&defaults(), |b| {
        let (totals, prices) = (aggregate(&b.stream("in")), prices(b, 30 * DAY));
        let price = move |_: &Windowed<String>, units: &i64, price: Option<&i64>| cents(*units, *price.unwrap_or(&0));
        send_both(&totals.with_revisions(DAY).left_join_table(&prices, price));
    });
    pipe(&mut driver, "prices", "acme", 3, time(0, 0));
    pipe(&mut driver, "prices", "acme", 5, time(10, 30));
    send_late_usage(&mut driver);
    tick(&mut driver, time(11, 7));
    assert_eq!(driver.dropped_records(), 0);
    let corrections = revisions(&driver).into_iter().map(|it| it.difference(|cents| *cents));
    (results(&driver), corrections.collect())
}

#[test]
fn a_price_that_changes_within_the_window_gives_21_and_514() {
    assert_eq!(bill(sums, |units, price| units * price), (vec![21], vec![514]));
}

#[test]
fn a_maximum_is_corrected_by_its_increase() {
    let peaks = |usage: &Stream| {
        let hours = hours(usage, 0).emit_strategy(EmitStrategy::OnWindowClose);
        hours.reduce(|_, units, peak| peak.max(*units), "peaks")
    };
    assert_eq!(bill(peaks, |units, _| units), (vec![7], vec![93]));
}

#[test]
fn late_units_continue_in_the_tier_that_the_invoice_has_reached() {
    let tiered = |units: i64, _| 4 * units.min(10) + (units - 10).max(0);
    assert_eq!(bill(sums, tiered), (vec![28], vec![12 + 97]));
}

#[test]
fn a_revision_has_its_window_and_both_results_with_their_timestamps() {
    for config in [defaults(), arrival()] {
        let mut driver = start(&config, |b| send(&sums(&b.stream("in")), DAY));
        send_late_usage(&mut driver);
        tick(&mut driver, time(11, 7));
        let output = TestOutput::<Windowed<String>, String>::of("revisions");
        let [revision] = &output.read_records_to_list(&mut driver).unwrap()[..] else {
            panic!("there is not one revision");
        };
        let (old_ms, new_ms) = (time(10, 10), time(10, 58));
        assert_eq!(
            (&*revision.key.key, revision.key.window.start_ms),
            ("acme", time(10, 0))
        );
        assert_eq!(
            revision.value,
            format!(r#"{{"old":{{"value":7,"timestamp_ms":{old_ms}}},"new":{{"value":107,"timestamp_ms":{new_ms}}}}}"#)
        );
        assert_eq!(revision.timestamp_ms, new_ms);
        assert_eq!(results(&driver), [7]);
    }
}

#[test]
fn an_empty_window_has_no_old_result_and_no_final_one() {
    let mut driver = start(&defaults(), |b| send(&sums(&b.stream("in")), DAY));
    tick(&mut driver, time(11, 6));
    pipe(&mut driver, "in", "acme", 100, time(10, 58));
    tick(&mut driver, time(20, 0));
    let (value, timestamp_ms) = (100, time(10, 58));
    let new = Some(ValueAndTimestamp { value, timestamp_ms });
    assert_eq!(revisions(&driver), [Revision { old: None, new }]);
    assert_eq!(results(&driver), [0; 0]);
}

#[test]
fn a_null_aggregate_deletes_the_result() {
    let mut driver = start(&defaults(), |b| {
        let add = |_: &String, units: &i64, sum: Option<i64>| Some(sum.unwrap_or(0) + units).filter(|sum| *sum != 0);
        let sums = hours(&b.stream("in"), 0).aggregate(|| None, add, "sums");
        sums.revisions(DAY).to("revisions");
    });
    pipe(&mut driver, "in", "acme", 7, time(10, 10));
    for (minute, units) in [(1, -7), (2, 0), (3, 2)] {
        tick(&mut driver, time(11, minute));
        pipe(&mut driver, "in", "acme", units, time(10, 20));
    }
    tick(&mut driver, time(11, 4));
    assert_eq!(changes(&driver), [(7, 0), (0, 2)]);
    assert_eq!(revisions(&driver)[0].new, None);
}

#[test]
fn late_records_are_combined_until_the_next_minute_whatever_the_commits_and_the_wall_clock() {
    type Disturbance = fn(&mut TopologyTestDriver);
    let disturbances: [Disturbance; 4] = [
        |_| {},
        |driver| driver.restart().unwrap(),
        |driver| driver.crash_after(1),
        |driver| driver.advance_wall_clock_time(10 * MINUTE).unwrap(),
    ];
    for config in [defaults(), arrival()] {
        for disturb in disturbances {
            let mut driver = start(&config, |b| send(&sums(&b.stream("in")), DAY));
            pipe(&mut driver, "in", "acme", 7, time(10, 10));
            for (now_ms, units) in [(time(11, 6), 10), (time(11, 7) - 1, 20), (time(11, 7), 40)] {
                tick(&mut driver, now_ms);
                disturb(&mut driver);
                pipe(&mut driver, "in", "acme", units, time(10, 5));
                disturb(&mut driver);
            }
            assert_eq!(changes(&driver), [(7, 37)]);
            tick(&mut driver, time(11, 8));
            assert_eq!(changes(&driver), [(7, 37), (37, 77)]);
        }
    }
}

#[test]
fn a_record_is_late_only_after_the_stated_time() {
    for config in [defaults(), arrival()] {
        let mut driver = start(&config, |b| {
            let windows = hours(&b.stream("in"), 1).emit_strategy(EmitStrategy::OnWindowClose);
            let sums = windows.reduce(sum, "sums");
            send(&sums, 2 * HOUR);
            windows.late(&sums).to("late");
        });
        pipe(&mut driver, "in", "acme", 7, time(10, 10));
        tick(&mut driver, time(14, 0) - 1);
        pipe(&mut driver, "in", "acme", 100, time(10, 20));
        assert_eq!(driver.dropped_records(), 0);
        // The window's time is over, but its revision is still emitted.
        tick(&mut driver, time(14, 0));
        pipe(&mut driver, "in", "acme", 1_000, time(10, 30));
        tick(&mut driver, time(30, 0));
        assert_eq!(changes(&driver), [(7, 107)]);
        let late = crate::common::longs(&driver, "late");
        assert_eq!(Vec::from_iter(late.iter().map(|(_, units, _)| *units)), [Some(1_000)]);
    }
}

#[test]
fn a_restore_keeps_the_waiting_revision_of_a_window_whose_time_is_over() {
    let mut driver = start(&defaults(), |b| send(&sums(&b.stream("in")), 6 * MINUTE + SECOND));
    send_late_usage(&mut driver);
    tick(&mut driver, time(11, 7) - 1);
    driver.restart().unwrap();
    tick(&mut driver, time(11, 7));
    assert_eq!(changes(&driver), [(7, 107)]);
}

#[test]
fn an_outdated_row_does_not_repeat_its_revision() {
    const CHANGELOG: &str = "app-sums-revisions-changelog";
    let mut driver = start(&defaults(), |b| send(&sums(&b.stream("in")), HOUR));
    send_late_usage(&mut driver);
    tick(&mut driver, time(40, 0));
    // A standby has this row if the later one was purged before it read it.
    let row = driver.read_all(CHANGELOG).remove(0);
    let (key, value) = (row.key.as_deref(), row.value.as_deref());
    driver
        .pipe(CHANGELOG, key, value, row.timestamp_ms, &row.headers)
        .unwrap();
    driver.restart().unwrap();
    tick(&mut driver, time(41, 0));
    assert_eq!(changes(&driver), [(7, 107)]);
}

#[test]
fn rows_expire_after_the_stated_time() {
    let mut driver = start(&defaults(), |b| send(&sums(&b.stream("in")), 2 * HOUR));
    send_late_usage(&mut driver);
    let row = |driver: &mut TopologyTestDriver| driver.window_value::<String, i64>("sums", &"acme".into(), time(10, 0));
    tick(&mut driver, time(12, 59));
    assert!(row(&mut driver).unwrap().is_some());
    tick(&mut driver, time(40, 0));
    assert!(row(&mut driver).unwrap().is_none());
}

#[test]
fn a_hopping_record_counts_revises_and_is_late_by_window() {
    type Aggregate = fn(TimeWindowedKStream<String, i64>) -> Sums;
    let aggregates: [Aggregate; 2] = [
        |windows| windows.reduce(sum, "sums"),
        |windows| windows.try_aggregate(|| 0, |_, units, sum| Ok(sum + units), "sums"),
    ];
    for aggregate in aggregates {
        let mut driver = start(&defaults(), |b| {
            let windows = TimeWindows::of(3 * HOUR).advance_by(HOUR).grace(Duration::ZERO);
            let windows = b.stream::<String, i64>("in").group_by_key().windowed_by(windows);
            send(&aggregate(windows.emit_strategy(EmitStrategy::OnWindowClose)), HOUR);
        });
        tick(&mut driver, time(12, 30));
        pipe(&mut driver, "in", "acme", 5, time(10, 10));
        tick(&mut driver, time(30, 0));
        assert_eq!((results(&driver), changes(&driver)), (vec![5], vec![(0, 5)]));
        let windows = Vec::from_iter(dropped(&driver).iter().map(|it| it.details().unwrap().window));
        assert_eq!(windows, [Some(Window::new(time(8, 0), time(11, 0)))]);
    }
}

#[test]
fn a_record_that_fails_for_one_hopping_window_revises_none() {
    let mut driver = start(&with_dead_letters(defaults()), |b| {
        let windows = TimeWindows::of(2 * HOUR).advance_by(HOUR).grace(Duration::ZERO);
        let windows = b.stream::<String, i64>("in").group_by_key().windowed_by(windows);
        let add = |_: &String, units: &i64, sum: &i64| Ok(i64::from(i8::try_from(sum + units)?));
        send(&windows.try_aggregate(|| 0, add, "sums"), DAY);
    });
    pipe(&mut driver, "in", "acme", 100, time(11, 30));
    tick(&mut driver, time(14, 0));
    // It fits into the window from 09:00, but not into that from 10:00.
    pipe(&mut driver, "in", "acme", 50, time(10, 30));
    pipe(&mut driver, "in", "acme", 2, time(10, 30));
    tick(&mut driver, time(15, 0));
    assert_eq!(changes(&driver), [(0, 2), (100, 102)]);
    assert_eq!(dropped(&driver).len(), 1);
}

#[test]
fn a_distinct_count_remembers_the_items_of_closed_windows() {
    let mut driver = start(&defaults(), |b| {
        let windows = hours(&b.stream("in"), 0).emit_strategy(EmitStrategy::OnWindowClose);
        send(&windows.count_distinct(|_, user| *user, "users"), DAY);
    });
    pipe(&mut driver, "in", "acme", 1, time(10, 10));
    tick(&mut driver, time(30, 0));
    driver.restart().unwrap();
    for user in [1, 2, 2] {
        pipe(&mut driver, "in", "acme", user, time(10, 20));
    }
    tick(&mut driver, time(30, 1));
    assert_eq!(changes(&driver), [(1, 2)]);
}

#[test]
fn a_backfill_of_one_customer_after_another_is_billed_completely() {
    let mut driver = try_start(&defaults(), 2, |b| send(&sums(&b.stream("in")), 7 * DAY)).unwrap();
    let backfill = |driver: &mut TopologyTestDriver| {
        for customer in 0..12 {
            for half_hours in 0..48 {
                pipe(driver, "in", &format!("c{customer}"), 15, time(0, 30 * half_hours));
            }
        }
        tick(driver, time(24, 0));
        Ok(())
    };
    driver.with_backlog(backfill).unwrap();
    let invoiced: i64 = results(&driver).iter().sum();
    let corrections = Vec::from_iter(changes(&driver).iter().map(|(old, new)| new - old));
    assert_eq!(invoiced + corrections.iter().sum::<i64>(), 8_640);
    assert!(invoiced < 2_000, "{invoiced}");
    assert_eq!(corrections, [30; 230], "each late hour has one correction");
    assert_eq!(driver.dropped_records(), 0);
}

#[test]
fn a_revision_needs_no_further_record_if_time_passes_by_itself() {
    let by_value = || Consumed::default().timestamps_by(|_, _: &i64, times| times.record_ms.min(time(72, 10)));
    for (config, closes_when_idle) in [(log_time(), false), (defaults(), true), (arrival(), true)] {
        let mut driver = start(&config, |b| {
            let mut windows = hours(&b.stream_with("in", by_value()), 0).emit_strategy(EmitStrategy::OnWindowClose);
            if closes_when_idle {
                windows = windows.close_when_idle(10 * SECOND);
            }
            send(&windows.reduce(sum, "sums"), DAY);
        });
        wait_until(&mut driver, time(72, 10));
        pipe(&mut driver, "in", "acme", 7, time(72, 10));
        wait_until(&mut driver, time(73, 5));
        pipe(&mut driver, "in", "acme", 100, time(73, 5));
        assert_eq!((results(&driver), changes(&driver)), (vec![7], vec![]));
        wait_until(&mut driver, time(73, 7));
        assert_eq!(changes(&driver), [(7, 107)]);
    }
}

#[test]
fn the_end_of_a_file_emits_the_waiting_revisions() {
    for emit in [EmitStrategy::OnWindowClose, EmitStrategy::OnWindowUpdate] {
        for config in [defaults(), arrival()] {
            let mut driver = start(&config, |b| {
                send(&hours(&b.stream("in"), 0).emit_strategy(emit).reduce(sum, "sums"), DAY);
            });
            send_late_usage(&mut driver);
            close_windows(&mut driver).unwrap();
            assert_eq!((results(&driver), changes(&driver)), (vec![7], vec![(7, 107)]));
        }
    }
}

#[test]
fn at_least_once_loses_no_revision() {
    let config = defaults().processing_guarantee(ProcessingGuarantee::AtLeastOnce);
    let mut driver = start(&config, |b| send(&sums(&b.stream("in")), MINUTE * 30));
    send_late_usage(&mut driver);
    driver.crash_after(1);
    tick(&mut driver, time(30, 0));
    assert_eq!(driver.crashes(), 1);
    assert_eq!(changes(&driver).last(), Some(&(7, 107)));
}

#[test]
fn late_records_stay_dropped_records_if_nothing_reads_the_revisions() {
    let mut driver = start(&defaults(), |b| drop(sums(&b.stream("in")).revisions(DAY)));
    send_late_usage(&mut driver);
    assert_eq!(dropped_units(&driver), [(DropReason::Late, 100)]);
}

#[test]
fn each_revision_has_an_id_of_its_own() {
    let mut driver = start(&defaults(), |b| {
        let sums = sums(&b.stream("in"));
        let revised = sums.revisions(DAY).map_values(|_, it| it.difference(|sum| *sum));
        let all = sums.values().filter(|_, sum| *sum != 0).merge(&revised);
        all.map_values_with_id(|_, _, id| id.to_string()).to("ids");
    });
    send_late_usage(&mut driver);
    tick(&mut driver, time(11, 7));
    pipe(&mut driver, "in", "acme", 100, time(10, 58));
    tick(&mut driver, time(11, 8));
    let ids = std::collections::BTreeSet::from_iter(driver.read_all("ids").into_iter().map(|it| it.value));
    assert_eq!(ids.len(), 3);
}
