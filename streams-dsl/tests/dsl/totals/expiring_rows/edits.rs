//! A running application gains, changes and loses a TTL.

use streams_core::test_driver::{Deploy, OnOwed, deploy, restart_on_lasting_disk};
use streams_dsl::lock::{LockVerdict, TopologyLock};
use streams_dsl::{Optimization, TopologyConfig};

use super::*;

fn with_ttl(hours: Option<u32>) -> impl Fn(&StreamsBuilder) {
    move |b| {
        let stored = match hours {
            Some(hours) => Materialized::named("sums").ttl(hours * HOUR),
            None => Materialized::named("sums"),
        };
        sums(b, stored).to_stream().to("out");
    }
}

fn edit(driver: &mut TopologyTestDriver, hours: Option<u32>) {
    let outcome = deploy(driver, built(with_ttl(hours)), OnOwed::Refuse).unwrap();
    assert_eq!(outcome, Deploy::Applied(Vec::new()));
}

fn tombstones(driver: &TopologyTestDriver) -> Vec<Change> {
    let changes = longs(driver, "out").into_iter();
    changes.filter(|(_, value, _)| value.is_none()).collect()
}

#[test]
fn the_rows_from_before_a_ttl_expire_once_although_the_scan_crashes() {
    const ROWS: i64 = 600;
    for config in orders() {
        let mut driver = start(&config, with_ttl(None));
        let write = |driver: &mut TopologyTestDriver| {
            (0..ROWS).for_each(|number| pipe(driver, "in", &format!("old-{number:03}"), 1, time(72, 0)));
            Ok(())
        };
        driver.with_backlog(write).unwrap();
        send(&mut driver, "in", "recent", 5, 100);
        send(&mut driver, "in", "zeta", 1, 120);
        driver.crash_after(1);
        edit(&mut driver, Some(1));
        send(&mut driver, "in", "old-599", 2, 130);
        driver.restart().unwrap();
        send(&mut driver, "in", "recent", 7, 170);
        assert_eq!(driver.crashes(), 1);
        let old = (0..ROWS).map(|number| change(&format!("old-{number:03}"), None, 120));
        assert_eq!(
            tombstones(&driver),
            Vec::from_iter(old.chain([change("recent", None, 160)]))
        );
        assert!(results(&driver).ends_with(&[2, 7]));
    }
}

#[test]
fn a_changed_ttl_applies_to_every_row_on_any_disk() {
    for keeps_disk in [false, true] {
        for (hours, minute) in [(1, 60), (5, 300)] {
            let mut driver = start(&defaults(), with_ttl(Some(2)));
            if keeps_disk {
                restart_on_lasting_disk(&mut driver).unwrap();
            }
            send(&mut driver, "in", "acme", 7, 0);
            edit(&mut driver, Some(hours));
            send(&mut driver, "in", "zeta", 1, 400);
            assert_eq!(tombstones(&driver), [change("acme", None, minute)]);
        }
    }
}

#[test]
fn a_row_that_was_written_while_the_ttl_was_removed_expires_when_it_returns() {
    for keeps_disk in [false, true] {
        let mut driver = start(&defaults(), with_ttl(Some(1)));
        if keeps_disk {
            restart_on_lasting_disk(&mut driver).unwrap();
        }
        send(&mut driver, "in", "acme", 7, 0);
        edit(&mut driver, None);
        send(&mut driver, "in", "zeta", 1, 90);
        assert_eq!(tombstones(&driver), []);
        edit(&mut driver, Some(1));
        send(&mut driver, "in", "ann", 1, 200);
        assert_eq!(
            tombstones(&driver),
            [change("acme", None, 90), change("zeta", None, 150)]
        );
    }
}

#[test]
fn the_lockfile_says_what_an_edit_does_to_the_rows() {
    let lock = |hours| TopologyLock::of(&built(with_ttl(hours))).unwrap();
    let edits = [
        (None, Some(1), "applies to the existing rows too"),
        (Some(1), Some(2), "applies to the existing rows too"),
        (Some(1), None, "rows no longer expire"),
    ];
    for (old, new, advice) in edits {
        let findings = lock(new).compare(&lock(old)).findings;
        assert!(
            findings
                .iter()
                .all(|finding| finding.verdict == LockVerdict::Compatible)
        );
        assert!(
            findings.iter().any(|finding| finding.advice.contains(advice)),
            "{findings:?}"
        );
    }
}

#[test]
fn moving_a_ttl_to_another_table_renames_no_store() {
    let lock = |expiring: &str, lasting: &str| {
        let topology = built(|b| drop([sums(b, for_an_hour(expiring)), sums(b, lasting.into())]));
        TopologyLock::of(&topology).unwrap()
    };
    let findings = lock("one", "other").compare(&lock("other", "one")).findings;
    assert!(
        findings
            .iter()
            .all(|finding| finding.verdict == LockVerdict::Compatible),
        "{findings:?}"
    );
}

#[test]
fn a_restore_brings_no_row_back_from_the_source_topic() {
    let builder = StreamsBuilder::new();
    prices(&builder).to_stream().to("out");
    let config = TopologyConfig {
        optimization: Optimization::ALL,
        ..TopologyConfig::default()
    };
    let mut driver = TopologyTestDriver::new(&builder.build_with(&config).unwrap(), DriverOptions::default()).unwrap();
    pipe(&mut driver, "prices", "gb", 3, time(0, 0));
    pipe(&mut driver, "prices", "cpu", 5, time(2, 0));
    driver.restart().unwrap();
    assert_eq!(driver.key_value::<String, i64>("rows", &"gb".into()).unwrap(), None);
}
