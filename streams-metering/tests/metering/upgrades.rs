//! State from earlier releases, which have another rule for changes. The tests edit stored rows into what those leave.

use serde_json::json;
use streams_core::codec::CommitMetadata;
use streams_core::test_driver::broker_of;
use streams_dsl::prelude::*;
use streams_metering::inspect::{Pipeline, RunMode, Setting};
use streams_metering::*;

use crate::cases::*;
use crate::harness::*;

fn service(meter: Meter) -> Service {
    Service::partitioned(Metering::new().meter(meter), ProcessingOrder::EventTime, 1)
}

/// Replaces a text in the one clause of the contract that has it, and restarts.
fn edit_contract(service: &mut Service, old: &str, new: &str) {
    let mut rows = service
        .driver
        .key_values::<Vec<u8>, Vec<u8>>("metering-ledger")
        .unwrap();
    rows.retain(|(key, row)| key.starts_with(b"acme\0c") && String::from_utf8_lossy(&row.value).contains(old));
    let [(key, row)] = &rows[..] else {
        panic!("{} rows", rows.len())
    };
    let (topic, json) = (
        "billing-metering-ledger-changelog",
        String::from_utf8_lossy(&row.value).replace(old, new),
    );
    service
        .driver
        .pipe(topic, Some(key), Some(json.as_bytes()), 0, Headers::empty())
        .unwrap();
    service.driver.restart().unwrap();
}

#[test]
fn a_wrong_bill_stands_until_a_command_reaches_it() {
    let mut service = service(Meter::max("units", "units"));
    // This flat fee gives the amount of the earlier rule.
    let small = json!({"graduated": [{"up_to": 10, "unit": 0, "flat": 4_950}, {"unit": 5}]});
    service.command("03-31", &april(priced(small, json!({}))).1);
    service.command("04-16", &change("04-16", priced(included(1_000, 5), json!({}))));
    service.send(&units("a", "04-20", 1_000));
    service.pass("05-02");
    edit_contract(&mut service, "4950", "0");
    service.send(&units("b", "05-20", 1_000));
    service.command("05-21", &cancel("07-01"));
    service.pass("06-02");
    assert_eq!(service.totals(), ["04-01/final 2475.00", "05-01/final 0.00"]);
    service.command("06-03", &grant("04-20", 0, json!({})));
    assert_eq!(service.totals(), ["04-01/correction-1 -2475.00"]);
}

/// Returns a service that has billed 176.50 for April, which today's rule prices at 40. A yearly add-on overlaps all months.
fn overbilled(more: &[serde_json::Value]) -> Service {
    let (mut service, mut add_on) = (
        service(sum()),
        subscribe("01-01", plan(json!(null), json!({"charges": []}))),
    );
    (add_on["schedule"]["unit"], add_on["subscription"]) = ("year".into(), "support".into());
    service.command("01-01", &add_on);
    let fee = |flat| priced(crate::changed_prices::entry(flat), json!({}));
    for command in [april(fee(333)).1, change("04-16", fee(20))].iter().chain(more) {
        service.command("03-31", command);
    }
    service.pass("05-02");
    edit_contract(&mut service, "\"333\"", "\"60\"");
    service
}

#[test]
fn a_release_that_prices_differently_corrects_nothing_by_itself() {
    let mut service = overbilled(&[cancel("05-01")]);
    service.pass("2027-01-02T00:00:00Z");
    let totals = Vec::from_iter(service.statements().iter().map(|it| it.total.to_string()));
    assert_eq!(totals, ["176.50", "0.00"]);
}

#[test]
fn a_bill_that_stays_uncorrected_keeps_its_draws() {
    let mut service = overbilled(&[grant("04-01", 50, json!({})), cancel("06-01")]);
    service.pass("06-02");
    // April has drawn all 50, so nothing is left for May's 20.
    assert_eq!(service.due(), number("146.50"));
}

#[test]
fn a_slice_over_several_months_is_divided() {
    let mut service = service(sum());
    for (at, units, months) in [
        ("01-01", 1_200, json!({"unit": "year"})),
        ("02-01", 100, json!({"every": 12})),
    ] {
        let mut command = change(at, priced(included(units, 1), json!({})));
        command["schedule"] = with(command["schedule"].take(), months);
        service.command(at, &command);
    }
    for (at, amount) in [("03-05", 100), ("04-05", 150), ("05-05", 60)] {
        service.send(&units(at, at, amount));
    }
    edit_contract(&mut service, "\"every\":12", "\"every\":1");
    let lines = ["units 100 0.00", "units 150 50.00", "units 60 0.00"];
    assert_eq!(service.lines(), lines);
    service.command("05-06", &cancel("2027-01-01T00:00:00Z"));
    let rows = service
        .driver
        .key_values::<Vec<u8>, Vec<u8>>("metering-ledger")
        .unwrap();
    assert_eq!(rows.iter().filter(|(key, _)| key.starts_with(b"acme\0s")).count(), 3);
    assert_eq!(service.lines(), lines);
    for at in ["05-20", "06-20"] {
        service.send(&units(at, at, 60));
    }
    service.pass("2027-01-02T00:00:00Z");
    assert_eq!(service.totals(), ["01-01/final 70.00"]);
}

#[test]
fn only_an_upgrade_records_a_changed_rule() {
    let config = StreamsConfig::new("billing", "localhost:9092").processing_order(ProcessingOrder::EventTime);
    let release = |records_rule: bool| {
        let topology = topology(Metering::new().meter(sum())).with_time_settings(&config);
        if records_rule {
            Pipeline::of(&topology)
                .unwrap()
                .run_as(RunMode::Service { generation: 0 });
        }
        topology
    };
    for is_upgrade in [false, true] {
        let mut service = Service::configured(release(!is_upgrade), &config, 1, |_| {});
        service.pass("04-01");
        service.driver.restart_with(release(true)).unwrap();
        service.pass("04-02");
        let input = streams_dsl::TopicPartition::new("billing-metering-by-customer-repartition", 0);
        let broker = broker_of(&service.driver);
        let metadata = CommitMetadata::decode(&broker.committed(&input).unwrap().1).unwrap();
        assert!(metadata.entries.contains_key("~set-rule"));
        assert_eq!(Setting::Rule.changed_at(&metadata).is_some(), is_upgrade);
    }
}
