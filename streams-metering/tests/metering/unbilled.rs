//! The lists of a customer's last rejects, conflicts and duplicates.

use std::fmt::Write;

use serde_json::{Value, json};
use streams_core::test_driver::broker_of;
use streams_dsl::prelude::*;
use streams_metering::inspect::{ACCOUNTS_STORE, LEDGER_STORE, RecentReject};
use streams_metering::*;

use crate::cases::{april, command, live, used};
use crate::harness::*;

/// Returns `ID from SOURCE` for each entry, oldest first.
fn ids(entries: Vec<RecentReject>) -> Vec<String> {
    let mut ids = Vec::new();
    for entry in entries.into_iter().rev() {
        assert!(entry.origin.is_some(), "{entry:?}");
        ids.extend(entry.id.map(|it| format!("{} from {}", it.id, it.source)));
    }
    ids
}

fn listed(service: &mut Service) -> [Vec<String>; 2] {
    service.inspect("acme", |it| [it.rejects().unwrap(), it.duplicates().unwrap()].map(ids))
}

fn invalid(id: &str, fields: Value) -> Value {
    with(units(id, "04-02", 1), fields)
}

#[test]
fn every_reject_that_names_a_customer_is_listed_with_its_id() {
    let first = units("first", "04-02", 1);
    let mut void = correction("void", time("04-10"), &first, None);
    void["data"]["original"]["specversion"] = Value::Null;
    let steps = [
        april(json!({})),
        ("04-02", first.clone()),
        ("04-03", invalid("ahead", json!({"time": time("04-03T01:00")}))),
        ("04-04", invalid("time", json!({"time": "yesterday"}))),
        ("04-05", invalid("number", json!({"time": 7}))),
        ("04-06", invalid("version", json!({"specversion": "0.3"}))),
        ("04-07", invalid("data", json!({"data": {}}))),
        ("04-08", invalid("first", json!({"data": {"units": 2}}))),
        ("04-09", command("revoke", json!({"id": "none"}))),
        ("04-10", void),
    ];
    let mut service = live(&steps, "04-11");
    let headers = [
        ("ce_specversion", "9"),
        ("ce_subject", "acme"),
        ("ce_id", "binary"),
        ("ce_source", "edge"),
    ];
    let headers = Headers::from_iter(headers.map(|(name, value)| (name, Some(value.as_bytes()))));
    service.write("usage", time("04-12"), b"{}", &headers);
    service.pass("04-13");
    let events = ["ahead", "time", "number", "version", "data", "first"].map(|id| format!("{id} from api"));
    let others = ["none from ", "void from support", "binary from edge"].map(str::to_owned);
    assert_eq!(listed(&mut service), [[&events[..], &others].concat(), vec![]]);
    let rejects = service.read::<Reject>("rejects");
    assert_eq!(Vec::from_iter(rejects.iter().map(|it| &*it.customer)), ["acme"; 8]);
}

#[test]
fn retries_are_listed_after_the_final_statement_and_for_corrections() {
    let [first, second] = ["first", "second"].map(|id| units(id, "04-20", 1));
    let void = |replacement| correction("void", time("04-21"), &second, replacement);
    let steps = [
        april(json!({})),
        ("04-20", first.clone()),
        ("04-20", second.clone()),
        ("04-21", void(None)),
        ("04-22", void(None)),
        ("04-23", void(Some(&second))),
        ("05-04", first),
    ];
    let mut service = live(&steps, "05-09");
    let expected = [vec!["void from support"], vec!["void from support", "first from api"]];
    assert_eq!(listed(&mut service), expected);
    assert_eq!(service.totals(), ["04-01/final 1.00"]);
    let counts = service.inspect("acme", |it| it.outcomes(0).unwrap().counts);
    assert_eq!((counts.duplicate, counts.rejected), (1, 0));
}

#[test]
fn the_lists_are_bounded_and_create_no_account() {
    let mut service = Service::subscribed(per_unit("1"));
    service.send(&invalid("data", json!({"data": {}})));
    let long = "é".repeat(9_000);
    for id in (0..50).map(|number| format!("{number}{long}")) {
        let event = units(&id, "04-02", 1);
        for event in [
            &event,
            &event,
            &invalid(&id, json!({"specversion": "", "subject": id[..1]})),
        ] {
            service.send(event);
        }
    }
    let [rejects, duplicates] = listed(&mut service);
    assert_eq!((rejects.len(), duplicates.len()), (1, 20));
    assert!(duplicates[0].starts_with("30é") && duplicates[19].starts_with("49é") && duplicates[0].len() < 300);
    let accounts = service.driver.key_values::<String, Account>(ACCOUNTS_STORE).unwrap();
    assert_eq!(accounts.len(), 1);
    service.pass("09-01");
    assert!(listed(&mut service).iter().all(Vec::is_empty));
}

#[test]
fn the_calculations_of_a_large_statement_keep_their_format() {
    let mut steps = vec![april(json!({}))];
    for number in 0..1_200 {
        let data = json!({"units": 2, "model": format!("{number:0200}")});
        steps.push(("04-02", event(&number.to_string(), "04-02", data)));
    }
    let (mut service, mut text) = (live(&steps, "05-09"), String::new());
    for (key, row) in service.driver.key_values::<Vec<u8>, Vec<u8>>(LEDGER_STORE).unwrap() {
        if key.starts_with(b"acme\0k") {
            // The calculations differ only in the indexes of their lines.
            let (start, end) = (&row.value[..100], &row.value[row.value.len() - 50..]);
            let [key, start, end] = [&key[..], start, end].map(<[u8]>::escape_ascii);
            writeln!(text, "{key} => {} bytes: {start} … {end}", row.value.len()).unwrap();
        }
    }
    assert!(text.lines().count() > 1, "{text}");
    expect_test::expect_file!["format-2-calculations.txt"].assert_eq(&text);
}

#[test]
fn remarks_and_lists_keep_their_format() {
    let steps = [
        april(json!({"fee": 2})),
        used("04-02", 1),
        used("04-02", 1),
        ("04-03", invalid("time", json!({"time": "yesterday"}))),
        ("04-04", invalid("data", json!({"data": {}}))),
    ];
    let (mut service, mut text) = (live(&steps, "05-09"), String::new());
    for (key, row) in service.driver.key_values::<Vec<u8>, Vec<u8>>(LEDGER_STORE).unwrap() {
        if key.starts_with(b"acme") && b"grv".contains(&key[5]) {
            writeln!(text, "{} => {}", key.escape_ascii(), row.value.escape_ascii()).unwrap();
        }
    }
    for (_, record) in broker_of(&service.driver).read_committed("billing-metering-by-customer-repartition") {
        if let Some(header) = record.headers.last("metering-event") {
            writeln!(
                text,
                "metering-event: {}",
                header.value.as_deref().unwrap().escape_ascii()
            )
            .unwrap();
        }
    }
    expect_test::expect_file!["format-2-remarks.txt"].assert_eq(&text);
}
