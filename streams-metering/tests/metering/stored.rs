//! The stored formats. Later releases must still read what the fixtures show.

use std::fmt::Write;

use base64::prelude::*;
use serde_json::{Value, json};
use streams_core::test_driver::broker_of;
use streams_core::topology::plan_of;
use streams_dsl::prelude::*;
use streams_metering::*;

use crate::harness::*;

#[test]
fn the_internal_topics_keep_their_format() {
    let meters = [
        Meter::max("units", "units"),
        Meter::level("level", "units"),
        Meter::mean("mean", "units"),
    ];
    let mut service = Service::new(meters.into_iter().fold(Metering::new(), Metering::meter));
    let (first, amended) = (units("a", "01-02", 1), units("a", "01-03", 2));
    service.send(&first);
    service.command(
        "01-02",
        &subscribe("01-01", plan(json!({"per_unit": 1}), json!({"fee": 2}))),
    );
    service.send(&first);
    service.send(&json!({"time": time("01-02")}));
    service.send(&correction("1", time("02-02"), &first, Some(&amended)));

    let mut text = String::new();
    let broker = broker_of(&service.driver);
    for topic in broker
        .topic_names()
        .filter(|topic| topic.starts_with("billing-metering"))
    {
        writeln!(text, "{topic}").unwrap();
        let records = broker.read_committed(topic);
        let earlier = if topic.contains("accounts") || topic.contains("periods") {
            records.len() - 1
        } else {
            0
        };
        for (_, record) in records.into_iter().skip(earlier) {
            let [key, value] =
                [record.key, record.value].map(|bytes| bytes.unwrap_or_default().escape_ascii().to_string());
            // Earlier releases do not read these tables. `format-2-remarks.txt` has their rows.
            if key.starts_with("acme\\x00g") || key.starts_with("acme\\x00v") {
                continue;
            }
            writeln!(text, "  {key} => {value}|").unwrap();
        }
    }
    // Only the rows with facts differ from the first release of the format, whose pages were plain.
    let plain = include_str!("format-2.txt");
    assert_eq!(text.lines().count(), plain.lines().count());
    let mut compact = String::new();
    for (line, plain_line) in text.lines().zip(plain.lines()) {
        if line != plain_line {
            writeln!(compact, "{line}").unwrap();
        }
    }
    expect_test::expect_file!["format-2-compact.txt"].assert_eq(&compact);
}

#[test]
fn command_ids_outcomes_and_re_ratings_keep_their_format() {
    let metering = Metering::new().meter(Meter::sum("units", "units"));
    let mut service = Service::new(metering.new_rules_from(time("12-01")));
    service.command("01-01", &subscribe("01-01", per_unit("1")));
    for apply in [false, true] {
        let rerate = json!({"customer": "acme", "action": "rerate", "id": "fix", "period": time("01-02"), "plan": per_unit("2"),
            "apply": apply});
        service.command("01-03", &rerate);
    }
    service.command(
        "01-04",
        &json!({"customer": "acme", "action": "cancel", "at": time("01-20")}),
    );
    let (rows, mut text) = (
        service
            .driver
            .key_values::<Vec<u8>, Vec<u8>>("metering-ledger")
            .unwrap(),
        String::new(),
    );
    for (key, row) in rows.iter().filter(|(key, _)| b"bde".contains(&key[5])) {
        writeln!(text, "{} => {}", key.escape_ascii(), row.value.escape_ascii()).unwrap();
    }
    expect_test::expect_file!["format-2-additions.txt"].assert_eq(&text);
}

#[test]
fn the_usage_time_keeps_its_metadata_entry() {
    let entry = [&b"\0\0\0\x06~usage"[..], &time("01-02").0.to_be_bytes()].concat();
    for (order, expected) in [(ProcessingOrder::Arrival, true), (ProcessingOrder::LogTime, false)] {
        let mut service = Service::in_order(Metering::new().meter(Meter::sum("units", "units")), order);
        service.send(&units("a", "01-02", 1));
        service.pass("01-03");
        let broker = broker_of(&service.driver);
        let has_entry = (broker.topic_names())
            .filter_map(|topic| broker.committed(&streams_dsl::TopicPartition::new(topic, 0)))
            .map(|(_, metadata)| BASE64_STANDARD.decode(metadata).unwrap())
            .any(|bytes| bytes.windows(entry.len()).any(|it| it == entry));
        assert_eq!(has_entry, expected, "{order:?}");
    }
}

#[test]
fn headers_keep_their_names() {
    let mut service = Service::summing();
    service.command(
        "01-01",
        &json!({"customer": "acme", "action": "upgrade", "id": "first"}),
    );
    let records = broker_of(&service.driver).read_committed("billing-metering-by-customer-repartition");
    let ids = records
        .iter()
        .filter_map(|(_, record)| record.headers.last("metering-command")?.value.as_deref());
    assert_eq!(Vec::from_iter(ids), [b"first"]);
    assert_eq!(streams_metering::inspect::WRITTEN_HEADER, "metering-written");
}

#[test]
fn the_marks_of_the_new_rules_keep_their_format() {
    let mut service = Service::subscribed(per_unit("1"));
    service.send(&units("a", "01-02", -1));
    let records = broker_of(&service.driver).read_committed("billing-metering-by-id-repartition");
    assert!(records[0].1.headers.last("metering-new-rules").is_some());
    service.command("01-03", &crate::cases::grant("01-03", 1, json!({})));
    let rows = service
        .driver
        .key_values::<Vec<u8>, Vec<u8>>("metering-ledger")
        .unwrap();
    assert!(
        rows.iter()
            .any(|(_, row)| row.value.ends_with(br#""alerted":null,"pays_whole_units":true}]}"#))
    );
}

#[test]
fn import_markers_keep_their_format() {
    use streams_metering::inspect::ImportMarker;
    let finished = r#"{"metering_import":"finished/1","last_written":"2026-01-01T00:00:00.000Z","cutover":"2026-01-01T00:00:01.000Z"}"#;
    let mut service = Service::summing();
    for (json, marker) in [
        (r#"{"metering_import":"started/1"}"#, Some(ImportMarker::Started)),
        (finished, Some(ImportMarker::finished(time("01-01")))),
        (r#"{"metering_import":"finished/2"}"#, None),
    ] {
        assert_eq!(ImportMarker::parse(json.as_bytes()), marker);
        service.write("accounts", time("01-01"), json.as_bytes(), Headers::empty());
    }
    let command = with(
        subscribe("01-01", per_unit("1")),
        json!({"metering_import": "started/1"}),
    );
    service.command("01-01", &command);
    assert_eq!(service.rejects(), [RejectReason::Invalid]);
}

#[test]
fn equal_offsets_of_two_generations_stay_apart() {
    const TOPIC: &str = "billing-metering-by-customer-repartition";
    let metering = Metering::new().meter(Meter::sum("units", "units"));
    let mut service = Service::partitioned(metering, ProcessingOrder::Arrival, 1);
    service.command(
        "01-01",
        &with(subscribe("01-01", per_unit("1")), json!({"id": "first"})),
    );
    let preview = json!({"customer": "acme", "action": "rerate", "period": time("01-02"), "plan": per_unit("2")});
    service.command("01-03", &preview);
    let headers = Headers::from_iter([("metering-generation", Some(&7_i64.to_be_bytes()[..]))]);
    for (_, record) in broker_of(&service.driver).read_committed(TOPIC) {
        let (key, value) = (record.key.as_deref(), record.value.as_deref());
        service
            .driver
            .pipe(TOPIC, key, value, record.timestamp_ms, &headers)
            .unwrap();
    }
    assert_eq!(service.totals(), ["01-01/preview-0-1 0.00", "01-01/preview-0-1-7 0.00"]);
    let records = service.inspect("acme", |account| {
        streams_metering::inspect::command_records(account, "first").unwrap()
    });
    assert_eq!(
        Vec::from_iter(records.iter().map(|it| (it.generation, it.offset))),
        [(7, 0), (0, 0)]
    );
    let rows = service
        .driver
        .key_values::<Vec<u8>, Vec<u8>>("metering-ledger")
        .unwrap();
    let (_, outcomes) = rows.iter().find(|(key, _)| key[5] == b'e').unwrap();
    assert!(outcomes.value.ends_with(&[2, 14, 0]));
}

/// Starts with the changelogs that commit `cc7ad39a` had written by 20 February, and returns the rest of the fixture. That has
/// the later input, and what that commit emits for it.
fn migrated() -> (Service, Vec<Value>) {
    let others = [
        Meter::sum,
        Meter::min,
        Meter::max,
        Meter::mean,
        Meter::latest,
        Meter::distinct,
        Meter::level,
    ];
    let names = ["sum", "min", "max", "mean", "latest", "distinct", "level"];
    let meters = others.iter().zip(names).map(|(new, name)| new(name, "units"));
    let metering = meters.fold(Metering::new().horizon(70 * DAY), Metering::meter);
    let mut service = Service::partitioned(metering, ProcessingOrder::EventTime, 1);
    let mut rest = Vec::new();
    for line in include_str!("format-1.txt").lines() {
        let row: Value = serde_json::from_str(line).unwrap();
        let Some(topic) = row["changelog"].as_str() else {
            rest.push(row);
            continue;
        };
        let [key, value, expiry] = ["key", "value", "dies-at"]
            .map(|name| row[name].as_str().map(|text| BASE64_STANDARD.decode(text).unwrap()));
        let mut headers = Headers::default();
        if let Some(expiry) = &expiry {
            headers.add("dies-at", Some(expiry));
        }
        let written = service.driver.pipe(
            topic,
            key.as_deref(),
            value.as_deref(),
            row["time"].as_i64().unwrap(),
            &headers,
        );
        written.unwrap();
    }
    service.driver.restart().unwrap();
    (service, rest)
}

#[test]
fn migrated_format_1_state_gives_the_original_statements_and_alerts() {
    let (mut service, rest) = migrated();
    let before = service.account();
    service.send(&event("unread", "02-20", json!({})));
    let after = service.account();
    assert_eq!(service.totals(), [""; 0]);
    let shown = |account: &Account| {
        Vec::from_iter(
            account.periods[0]
                .lines()
                .into_iter()
                .map(|line| (line.quantity, line.amount, line.offsets)),
        )
    };
    assert_eq!(shown(&before), shown(&after));

    for row in rest.iter().filter(|row| row["input"].is_string()) {
        let (topic, value) = (row["input"].as_str().unwrap(), row["value"].to_string());
        service.write(
            topic,
            Time(row["time"].as_i64().unwrap()),
            value.as_bytes(),
            Headers::empty(),
        );
    }
    let mut statements = Vec::from_iter(
        service
            .statements()
            .iter()
            .map(|it| format!("{} {} {}", it.id, it.total, it.credits)),
    );
    statements.sort();
    assert_eq!(
        statements,
        Vec::from_iter(rest.iter().filter_map(|row| row["statement"].as_str()))
    );
    let alerts = Vec::from_iter(service.read::<Alert>("alerts").into_iter().map(|alert| alert.id));
    assert_eq!(
        alerts,
        Vec::from_iter(rest.iter().filter_map(|row| row["alert"].as_str()))
    );
    assert_eq!(service.rejects(), [RejectReason::Invalid]);
}

#[test]
fn a_cut_inside_migrated_usage_applies_at_its_end() {
    let (mut service, _) = migrated();
    service.pass("02-21");
    service.command(
        "02-21",
        &json!({"customer": "acme", "action": "cancel", "at": time("02-12")}),
    );
    let rejects = service.read::<Reject>("rejects");
    assert!(
        rejects[0].reason == RejectReason::Adjusted && rejects[0].message.contains("2026-02-15T00:00:00.001Z"),
        "{rejects:?}"
    );
    assert_eq!(service.statements().pop().unwrap().end, Time(time("02-15").0 + 1));
}

#[test]
fn a_window_named_like_a_metering_entry_is_reported() {
    use streams_dsl::prelude::*;
    let collisions = |store: &str, order: ProcessingOrder| {
        let builder = StreamsBuilder::new();
        let metering = Metering::new().meter(Meter::count("calls"));
        let metered = metering.attach::<CloudEvent>(&builder, "usage", "accounts").unwrap();
        let days = builder
            .stream::<String, i64>("visits")
            .group_by_key()
            .windowed_by(TimeWindows::of(DAY).grace(Duration::ZERO));
        // The merge puts the window into the ledger's task.
        let counts = days.count(store).to_stream().map_values(|_, _| ());
        let joined = metered.statements.map_values(|_, _| ());
        counts
            .map(|key, _| (key.key.clone(), ()))
            .merge(&joined)
            .for_each(|_, _| {});
        let config = StreamsConfig::new("app", "").processing_order(order);
        let topology = builder.build().unwrap().with_time_settings(&config);
        let refusal = plan_of(&topology, "app", &Default::default()).err();
        refusal.map_or(0, |error| error.to_string().matches("would share the entry").count())
    };
    assert_eq!(collisions("usage", ProcessingOrder::Arrival), 1);
    assert_eq!(collisions("usage", ProcessingOrder::LogTime), 0);
    assert_eq!(collisions("set-grace", ProcessingOrder::LogTime), 1);
    assert_eq!(collisions("days", ProcessingOrder::Arrival), 0);
}
