//! Revisions can be added, changed and removed in a running application. Their stored formats are pinned here.

use streams_core::test_driver::{Deploy, OnOwed, deploy};
use streams_dsl::lock::{LockVerdict, TopologyLock};

use super::super::formats::entry;
use super::*;

/// Returns the topology with revisions for this many hours, or without.
fn version(within_hours: Option<u32>) -> impl Fn(&StreamsBuilder) {
    move |b| match within_hours {
        Some(hours) => send(&sums(&b.stream("in")), hours * HOUR),
        None => drop(units(&sums(&b.stream("in"))).to("out")),
    }
}

fn edit(driver: &mut TopologyTestDriver, build: impl FnOnce(&StreamsBuilder)) -> Result<(), String> {
    match deploy(driver, built(build), OnOwed::Refuse).unwrap() {
        Deploy::Applied(_) => Ok(()),
        Deploy::Refused(reasons) => Err(reasons.join("\n")),
    }
}

#[test]
fn adding_or_changing_the_call_is_compatible() {
    let lock = |hours| TopologyLock::of(&built(version(hours))).unwrap();
    for (old, new) in [(None, Some(2)), (Some(2), Some(48)), (Some(48), Some(2))] {
        let changes = lock(new).compare(&lock(old));
        assert_eq!(changes.verdict(), Some(LockVerdict::Compatible), "{changes}");
    }
    // In arrival order, the brokers must keep the rows for as long as the stores do.
    let text = lock(Some(48)).to_text();
    let retention = format!("\nretention.ms = {}\n", 49 * 60 * MINUTE_MS);
    let of_changelog = format!("\nchangelog.retention.ms = {}\n", 73 * 60 * MINUTE_MS);
    assert!(text.contains(&retention) && text.contains(&of_changelog), "{text}");
}

#[test]
fn a_new_aggregation_does_not_inherit_the_revisions_of_the_old_one() {
    let lock = |aggregate: fn(&Stream) -> Sums| {
        let topology = built(|b| send(&aggregate(&b.stream("in")), HOUR));
        TopologyLock::of(&topology).unwrap()
    };
    let old = lock(|usage| hours(usage, 0).count("calls"));
    let new = lock(|usage| hours(usage, 0).count_distinct(|_, units| *units, "sizes"));
    let changes = new.compare(&old);
    assert_eq!(changes.verdict(), Some(LockVerdict::Compatible), "{changes}");
}

#[test]
fn only_windows_that_are_open_when_the_call_is_added_are_revised() {
    for config in [defaults(), arrival()] {
        let mut driver = start(&config, version(None));
        pipe(&mut driver, "in", "acme", 7, time(10, 10));
        pipe(&mut driver, "in", "acme", 2, time(11, 10));
        edit(&mut driver, version(Some(24))).unwrap();
        for hour in [13, 14] {
            tick(&mut driver, time(hour, 0));
            pipe(&mut driver, "in", "acme", 100, time(10, 20));
            pipe(&mut driver, "in", "acme", 30, time(11, 20));
            driver.restart().unwrap();
        }
        tick(&mut driver, time(15, 0));
        assert_eq!(changes(&driver), [(2, 32), (32, 62)]);
        assert_eq!(dropped_units(&driver), [(DropReason::Late, 100); 2]);
    }
}

#[test]
fn a_grace_period_can_be_replaced_by_revisions() {
    let mut driver = start(&defaults(), |b| {
        units(&final_sums(hours(&b.stream("in"), 24), "sums")).to("out");
    });
    pipe(&mut driver, "in", "acme", 7, time(10, 10));
    tick(&mut driver, time(20, 0));
    edit(&mut driver, version(Some(24))).unwrap();
    pipe(&mut driver, "in", "acme", 100, time(10, 20));
    tick(&mut driver, time(21, 0));
    assert_eq!((results(&driver), changes(&driver)), (vec![7], vec![(7, 107)]));
}

#[test]
fn a_longer_time_applies_only_to_windows_that_can_still_be_revised() {
    for config in [defaults(), arrival()] {
        let mut driver = start(&config, version(Some(2)));
        pipe(&mut driver, "in", "acme", 7, time(5, 10));
        pipe(&mut driver, "in", "acme", 2, time(10, 10));
        tick(&mut driver, time(12, 0));
        edit(&mut driver, version(Some(24))).unwrap();
        tick(&mut driver, time(20, 0));
        driver.restart().unwrap();
        pipe(&mut driver, "in", "acme", 100, time(5, 20));
        pipe(&mut driver, "in", "acme", 30, time(10, 20));
        tick(&mut driver, time(21, 0));
        assert_eq!(changes(&driver), [(2, 32)]);
        assert_eq!(dropped_units(&driver), [(DropReason::Late, 100)]);
    }
}

#[test]
fn a_shorter_time_still_emits_the_waiting_revisions() {
    let mut driver = start(&defaults(), version(Some(48)));
    pipe(&mut driver, "in", "acme", 7, time(10, 10));
    tick(&mut driver, time(50, 0));
    pipe(&mut driver, "in", "acme", 100, time(10, 20));
    edit(&mut driver, version(Some(1))).unwrap();
    pipe(&mut driver, "in", "acme", 1_000, time(10, 20));
    tick(&mut driver, time(50, 1));
    assert_eq!(changes(&driver), [(7, 107)]);
    assert_eq!(dropped_units(&driver), [(DropReason::Late, 1_000)]);
}

#[test]
fn the_call_can_be_removed_only_while_no_revision_waits() {
    let mut driver = start(&defaults(), version(Some(48)));
    send_late_usage(&mut driver);
    let refusal = edit(&mut driver, version(None)).unwrap_err();
    assert!(refusal.contains("1 of its records still owe a result"), "{refusal}");
    tick(&mut driver, time(11, 7));
    edit(&mut driver, version(None)).unwrap();
    tick(&mut driver, time(30, 0));

    // The rows have been deleted in between, so the first deploy's windows must stay as they are.
    edit(&mut driver, version(Some(48))).unwrap();
    pipe(&mut driver, "in", "acme", 5, time(10, 20));
    tick(&mut driver, time(31, 0));
    assert_eq!(changes(&driver), [(7, 107)]);
    assert_eq!(dropped_units(&driver), [(DropReason::Late, 5)]);
}

/// Never change an expected value.
#[test]
fn revised_windows_keep_format_1() {
    let mut driver = start(&with_dead_letters(defaults()), version(Some(2)));
    send_late_usage(&mut driver);
    pipe(&mut driver, "in", "zeta", 1, time(10, 0));
    let due = |driver: &TopologyTestDriver| entry(driver, "in", "held~sums-revisions");
    assert_eq!(due(&driver), Some(i64::MAX - time(11, 7)));
    tick(&mut driver, time(12, 30));
    assert_eq!(due(&driver), Some(0));

    let key = |key: &[u8]| [key, &time(10, 0).to_be_bytes(), &[0; 4]].concat();
    let result = |ms: i64, sum: i64| [&[1][..], &ms.to_be_bytes(), &[0, 0, 0, 8], &sum.to_be_bytes()].concat();
    let row = |due_ms: i64, results: &[&[u8]]| [&[1][..], &due_ms.to_be_bytes(), &results.concat()].concat();
    let (old, new, first) = (
        result(time(10, 10), 7),
        result(time(10, 58), 107),
        result(time(10, 0), 1),
    );
    let logged = driver.read_all("app-sums-revisions-changelog").into_iter();
    assert_eq!(
        Vec::from_iter(logged.map(|it| (it.key.unwrap(), it.value.unwrap()))),
        [
            (key(b"acme"), row(time(11, 7), &[&new, &old])),
            (key(b"zeta"), row(time(11, 7), &[&first, &[0]])),
            (key(b"acme"), row(-1, &[&new])),
            (key(b"zeta"), row(-1, &[&first])),
        ]
    );
    assert_eq!(entry(&driver, "in", "revisable~sums"), Some(time(10, 30) + 1));
    // A redrive is not late for a window that it can revise.
    assert_eq!(entry(&driver, "in", "~late/sums"), Some(time(10, 0)));
}
