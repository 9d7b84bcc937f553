//! Releases of an application that change its meters or its horizon.

use streams_core::test_driver::broker_of;
use streams_dsl::lock::{LockVerdict, TopologyLock};
use streams_dsl::prelude::*;
use streams_metering::*;

use crate::harness::*;

fn tokens() -> Meter {
    Meter::sum("units", "units").of_type("call")
}

fn metering(meters: impl IntoIterator<Item = Meter>) -> Metering {
    meters.into_iter().fold(Metering::new(), Metering::meter)
}

#[test]
fn a_change_that_alters_bills_is_refused() {
    let lock = |meters: Vec<Meter>| TopologyLock::of(&topology(metering(meters))).unwrap();
    let (old, calls, at) = (lock(vec![tokens()]), || Meter::count("calls"), time("02-01"));
    let unsafe_changes = [
        Meter::sum("tokens", "units").of_type("call"),
        Meter::sum("units", "tokens").of_type("call"),
        Meter::max("units", "units").of_type("call"),
        Meter::sum("units", "units"),
        tokens().group_by(["region"]),
        tokens().filter(|event| event.source == "api"),
        tokens().starting_at(at),
    ];
    for meter in unsafe_changes {
        let report = lock(vec![meter, calls()]).compare(&old);
        let text = report.to_string();
        assert!(
            report.verdict() == Some(LockVerdict::NeedsReset)
                && text.contains("sum(\"units\")")
                && text.contains("Changing a meter"),
            "{text}"
        );
    }
    let report = lock(vec![calls().starting_at(at), tokens().optional().retired_at(at)]).compare(&old);
    assert_eq!(report.verdict(), Some(LockVerdict::Compatible), "{report}");
}

#[test]
fn an_addition_that_would_change_a_replay_is_refused() {
    let (at, refunds) = (time("02-01"), || metering([tokens().allowing_negative()]));
    let compare = |old: Metering, new: Metering| {
        let [old, new] = [old, new].map(|it| TopologyLock::of(&topology(it)).unwrap());
        new.compare(&old)
    };
    let (plain, upgraded) = (|| metering([tokens()]), || metering([tokens()]).new_rules_from(at));
    for (old, new, advice) in [
        (plain(), plain().meter(Meter::count("calls")), "`.starting_at(TIME)`"),
        (plain(), refunds(), "negative values"),
        (upgraded(), refunds().new_rules_from(at), "negative values"),
        (upgraded(), plain(), "new_rules_from"),
        (refunds(), plain(), "negative values"),
    ] {
        let report = compare(old, new);
        let is_refused = report.verdict() == Some(LockVerdict::NeedsReset);
        assert!(is_refused && report.to_string().contains(advice), "{report}");
    }
    let added = Meter::sum("refunds", "units").allowing_negative().starting_at(at);
    for new in [refunds().new_rules_from(at), plain().meter(added)] {
        let report = compare(plain(), new);
        assert_eq!(report.verdict(), Some(LockVerdict::Compatible), "{report}");
    }
}

/// 0.1.5 does not start if the deployed lock has a definition that its own lacks.
#[test]
fn the_upgrade_adds_no_definition_and_its_time_can_be_corrected() {
    let lock = |metering| TopologyLock::of(&topology(metering)).unwrap().to_text();
    let upgraded = |at| lock(metering([tokens().allowing_negative()]).new_rules_from(time(at)));
    let definitions = |text: String| text.matches("\ndefinition.").count();
    assert_eq!(definitions(upgraded("02-01")), 1);
    assert_eq!(upgraded("02-01"), upgraded("03-01"));
}

#[test]
fn a_meter_is_replaced_at_an_instant() {
    let mut service = Service::subscribed(per_unit("1"));
    service.send(&units("a", "01-02", 100));
    let successor = Meter::sum("tokens", "units").starting_at(time("01-10"));
    let release = metering([tokens().retired_at(time("01-10")), successor]);
    service.driver.restart_with(topology(release)).unwrap();
    service.send(&units("b", "01-10", 20));
    service.send(&units("late", "01-09", 3));
    service.command("01-11", &subscribe("02-01", per_unit("2")));
    assert_eq!(
        (service.lines(), service.rejects()),
        (vec!["tokens 20 0".into(), "units 103 103.00".into()], vec![])
    );
}

#[test]
fn added_meters_block_no_void_and_no_event() {
    let mut service = Service::subscribed(per_unit("1"));
    let first = units("a", "01-02", 100);
    service.send(&first);
    let release = metering([
        Meter::count("calls"),
        tokens(),
        Meter::sum("cached", "cached").optional(),
    ]);
    service.driver.restart_with(topology(release)).unwrap();
    service.send(&units("b", "01-03", 20));
    service.send(&correction("1", time("01-04"), &first, None));
    assert_eq!(
        (service.lines(), service.rejects()),
        (vec!["calls 1 0".into(), "units 20 20.00".into()], vec![])
    );
}

#[test]
fn a_longer_horizon_does_not_accept_forgotten_ids() {
    let release = |days: u32| metering([tokens()]).horizon(days * DAY);
    let mut service = Service::new(release(5));
    service.command("01-01", &subscribe("01-01", per_unit("1")));
    let (first, later) = (units("a", "01-02", 100), units("b", "01-10", 20));
    let reach = |service: &mut Service, at| (0..20).for_each(|id| service.send(&units(&format!("{at}{id}"), at, 0)));
    service.send(&first);
    reach(&mut service, "01-08");
    service.driver.restart_with(topology(release(35))).unwrap();
    reach(&mut service, "01-08T01:00");
    service.driver.restart().unwrap();
    reach(&mut service, "01-20");
    service.send(&first);
    assert_eq!(service.rejects(), [RejectReason::TooOld]);
    service.send(&later);
    assert_eq!(
        (service.lines(), service.rejects()),
        (vec!["units 120 120.00".into()], vec![])
    );
}

#[test]
fn an_older_instance_books_the_levels_that_a_newer_one_has_read() {
    const TOPIC: &str = "billing-metering-by-id-repartition";
    let service = |meters: Vec<Meter>| Service::partitioned(metering(meters), ProcessingOrder::EventTime, 1);
    let (mut old, mut new) = (
        service(vec![tokens()]),
        service(vec![tokens(), Meter::level("seats", "units")]),
    );
    old.command("01-01", &subscribe("01-01", per_unit("1")));
    new.send(&units("a", "01-02", 500));
    new.send(&units("b", "01-03", 21));
    for (_, record) in broker_of(&new.driver).read_committed(TOPIC) {
        let (key, value) = (record.key.as_deref(), record.value.as_deref());
        let written = old.driver.pipe(TOPIC, key, value, record.timestamp_ms, &record.headers);
        written.unwrap();
    }
    old.pass("01-04");
    let rows = broker_of(&old.driver).read_committed("billing-metering-ledger-changelog");
    let level = rows
        .iter()
        .rfind(|(_, row)| row.key.as_ref().unwrap().starts_with(b"acme\0l"));
    assert!(level.unwrap().1.value.as_ref().unwrap().ends_with(b"521"));
}
