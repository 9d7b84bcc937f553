//! Formats, deduplication and rejects.

use serde_json::json;
use streams_core::test_driver::broker_of;
use streams_dsl::prelude::*;
use streams_metering::*;

use crate::harness::*;

fn structured(id: &str, data: &str) -> String {
    format!(r#"{{"specversion":"1.0","source":"api","type":"call","subject":"acme","id":"{id}","data":{data}}}"#)
}

#[test]
fn quantities_are_exact_as_numbers_and_as_strings() {
    let mut service = Service::refunding(per_unit("1"));
    for (id, units) in ["0.1", "\"0.2\"", "1e-20", "9007199254740993", "\" -1E+2 \""]
        .into_iter()
        .enumerate()
    {
        let event = format!(
            "\u{feff} {}\r\n",
            structured(&id.to_string(), &format!("{{\"units\":{units}}}"))
        );
        service.write("usage", time("01-02"), event.as_bytes(), Headers::empty());
    }
    assert_eq!(
        service.lines(),
        ["units 9007199254740893.30000000000000000001 9007199254740893.30"]
    );
}

#[test]
fn a_retry_is_a_duplicate_in_any_mode_formatting_or_period() {
    let mut service = Service::subscribed(per_unit("1"));
    let attributes = [
        ("specversion", "1.0"),
        ("source", "api"),
        ("type", "call"),
        ("subject", "acme"),
        ("id", "a"),
    ];
    let mut headers = Headers::default();
    for (name, value) in attributes
        .into_iter()
        .chain([("time", "2026-02-01T05:29:59.9999+05:30")])
    {
        headers.add(&format!("ce_{name}"), Some(value.as_bytes()));
    }
    service.write(
        "usage",
        time("02-01"),
        br#"{"units": 5, "tags": {"b": [1, 2], "a": "x"}}"#,
        &headers,
    );
    service.driver.restart().unwrap();
    let retry = structured("a", r#"{"tags":{"a":"\u0078","b":[1,2]},"units":5.0,"none":null}"#);
    service.write("usage", time("03-07"), retry.as_bytes(), Headers::empty());
    service.pass("04-02");
    assert_eq!(
        service.totals(),
        ["01-01/final 5.00", "02-01/final 0.00", "03-01/final 0.00"]
    );
    assert_eq!(
        (service.rejects(), service.read::<Conflict>("conflicts")),
        (vec![], vec![])
    );
}

#[test]
fn reused_id_with_another_body_conflicts_within_one_source() {
    let mut service = Service::subscribed(per_unit("1"));
    service.send(&units("a", "01-02", 1));
    service.send(&units("a", "01-02", 10));
    let mut elsewhere = units("a", "01-02", 100);
    elsewhere["source"] = "batch".into();
    service.send(&elsewhere);
    assert_eq!(service.lines(), ["units 101 101.00"]);
    let [conflict] = &service.read::<Conflict>("conflicts")[..] else {
        panic!("expected one conflict")
    };
    assert!(matches!(&conflict.message, Message::Usage(event) if event.data["units"] == "10"));
    assert_eq!((&*conflict.origin.topic, conflict.origin.offset), ("usage", 1));
}

#[test]
fn expired_id_is_rejected_and_its_row_deleted() {
    let mut service = Service::subscribed(per_unit("1"));
    service.send(&units("a", "01-02", 1));
    for id in 0..20 {
        service.send(&units(&id.to_string(), "02-06", 1));
    }
    service.send(&units("a", "01-02", 1));
    assert_eq!(service.rejects(), [RejectReason::TooOld]);
    let changelog = broker_of(&service.driver).read_committed("billing-metering-ids-changelog");
    assert_eq!(changelog.iter().filter(|(_, record)| record.value.is_none()).count(), 1);
}

#[test]
fn ids_are_logged_restored_and_expired_in_packs() {
    let metering = Metering::new().meter(Meter::sum("units", "units"));
    let mut service = Service::tuned(metering, ProcessingOrder::EventTime, 1, |options| {
        options.commit_each = false
    });
    service.command("01-01", &subscribe("01-01", per_unit("1")));
    let mut events = Vec::from_iter((0..600).map(|id| units(&id.to_string(), "01-02", 1)));
    events.push(correction("void", time("01-02"), &events[599], None));
    let send_all = |service: &mut Service| {
        let pipe = |driver: &mut TopologyTestDriver| {
            let (mut values, written) = (events.iter().map(ToString::to_string), time("01-02").0);
            values.try_for_each(|value| driver.pipe("usage", None, Some(value.as_bytes()), written, Headers::empty()))
        };
        service.driver.with_backlog(pipe).unwrap();
    };
    let records =
        |service: &Service, topic| broker_of(&service.driver).read_committed(&format!("billing-metering-{topic}"));
    send_all(&mut service);
    let counts =
        ["by-id-repartition", "ids-changelog", "by-customer-repartition"].map(|topic| records(&service, topic).len());
    assert!(counts.iter().all(|count| (2..=12).contains(count)), "{counts:?}");

    service.driver.restart().unwrap();
    send_all(&mut service);
    assert_eq!(
        (service.lines(), service.rejects()),
        (vec!["units 599 599.00".to_owned()], vec![])
    );

    service.send(&units("later", "02-20", 1));
    let mut live = std::collections::BTreeSet::new();
    for (_, record) in records(&service, "ids-changelog") {
        assert!(if record.value.is_some() {
            live.insert(record.key)
        } else {
            live.remove(&record.key)
        });
    }
    assert_eq!(live.len(), 1);
}

#[test]
fn bad_event_is_rejected_with_cause_and_can_be_resent() {
    let with = |name: &str, value: serde_json::Value| {
        let mut event = units("a", "01-02", 1);
        event[name] = value;
        event.to_string()
    };
    let wide = format!("{{\"{}\":{{{}\"b\":1}}}}", "a".repeat(9_000), "\"b\":1,".repeat(9_000));
    let cases = [
        (String::new(), "not a JSON object"),
        (format!("[{}]", units("a", "01-02", 1)), "one CloudEvent per record"),
        ("{\"id\":".to_owned(), "cannot read the CloudEvent"),
        (with("specversion", "0.3".into()), "set it to \"1.0\""),
        (with("id", "".into()), "id is missing"),
        (with("subject", json!(null)), "`subject`"),
        (with("time", "2026-01-02T00:00:00".into()), "with an offset"),
        (with("time", "1969-12-31T00:00:00Z".into()), "from 1970"),
        (
            with("time", "2029-01-01T00:00:00Z".into()),
            "the event time 1861920000000 is more than max.time.ahead.ms (300000) after 1767312000000,",
        ),
        (with("type", "ping".into()), "no meter"),
        (with("type", "metering.void".into()), "missing field `original`"),
        (with("data", "text".into()), "needs \"units\""),
        (with("data", json!({})), "needs \"units\""),
        (with("data", json!({"units": "1,5"})), "not a decimal number"),
        (with("data", json!({"units": "NaN"})), "not a decimal number"),
        (with("data", json!({"units": "1e999999999"})), "not a decimal number"),
        (with("data", json!({"units": 1e30})), "more than 28 digits"),
        (structured("a", r#"{"units": 7, "units": 7000}"#), "twice"),
        (with("data_base64", "e30=".into()), "send one of them"),
        (
            with("data", json!({"units": 1, "text": "x".repeat(900_000)})),
            "at most 262144",
        ),
        (structured("a", &wide), "fewer or shorter"),
    ];
    let mut service = Service::subscribed(per_unit("1"));
    for (offset, (event, cause)) in (0..).zip(cases) {
        service.write("usage", time("01-02"), event.as_bytes(), Headers::empty());
        let rejects = service.read::<Reject>("rejects");
        assert!(
            rejects.len() == 1 && rejects[0].message.contains(cause),
            "{cause}: {rejects:?}"
        );
        assert_eq!(rejects[0].origin.offset, offset);
    }
    service.send(&units("a", "01-02", 1));
    assert_eq!(service.lines(), ["units 1 1.00"]);
    assert_eq!(service.totals(), [""; 0]);
}

#[test]
fn valid_cloud_events_are_counted() {
    let mut service = Service::new(Metering::new().meter(Meter::count("units")));
    service.command("01-01", &subscribe("01-01", per_unit("1")));
    let nested = format!("{}1{}", "{\"a\":".repeat(500), "}".repeat(500));
    let names = Vec::from_iter((0..2_000).map(|name| format!("\"{name}\":1")));
    let long_paths = format!("{{\"{}\":{{{}}}}}", "a".repeat(100), names.join(","));
    let unused = r#"{"a.b": 1, "a": {"b": 2}, "cut": "\ud83d", "\ud83d": ["\ud83d"], "n": 1, "n": 2}"#;
    let data = [
        "\"<much wow=\\\"xml\\\"/>\"",
        "[1, 2]",
        "1.5",
        "true",
        "null",
        unused,
        &nested,
        &long_paths,
    ];
    let mut events = Vec::from_iter((0..).zip(data).map(|(id, data)| structured(&format!("{id}"), data)));
    events.push(structured("bytes", "\"AP8=\"").replace("\"data\"", "\"data_base64\""));
    events.push(structured(&"i".repeat(5_000), "{}").replace("api", &"https://example.com/".repeat(500)));
    for event in &events {
        service.write("usage", time("01-02"), event.as_bytes(), Headers::empty());
    }
    for (id, value) in [("text", &b"{not JSON"[..]), ("binary", b"\xff\0"), ("empty", b"")] {
        let mut headers = Headers::default();
        let attributes = [
            ("specversion", "1.0"),
            ("source", "api"),
            ("type", "call"),
            ("subject", "acme"),
            ("id", id),
        ];
        for (name, value) in attributes {
            headers.add(&format!("ce_{name}"), Some(value.as_bytes()));
        }
        headers.add("content-type", Some(b"application/octet-stream"));
        service.write("usage", time("01-02"), value, &headers);
    }
    assert_eq!(service.read::<Reject>("rejects"), []);
    assert_eq!(service.lines(), ["units 13 13.00"]);
}

#[test]
fn json_in_base64_is_read() {
    let mut service = Service::subscribed(per_unit("1"));
    let event = structured("a", "\"eyJ1bml0cyI6IDd9\"").replace("\"data\"", "\"data_base64\"");
    for event in [event, structured("a", r#"{"units": 7}"#)] {
        service.write("usage", time("01-02"), event.as_bytes(), Headers::empty());
    }
    assert_eq!(service.lines(), ["units 7 7.00"]);
    assert_eq!(service.account().periods[0].counts.duplicate, 1);
}

#[test]
fn correction_ids_are_unique_within_their_source() {
    let mut service = Service::subscribed(per_unit("1"));
    let (first, second) = (units("a", "01-02", 1), units("a", "01-02", 2));
    service.send(&first);
    service.send(&correction("1", time("01-03"), &first, Some(&second)));
    let mut void = correction("1", time("01-04"), &second, None);
    void["source"] = "finance".into();
    service.send(&void);
    assert_eq!(service.lines(), [""; 0]);
}

#[test]
fn an_invalid_definition_is_an_error() {
    let error = |metering: Metering| {
        let attached = metering.attach::<CloudEvent>(&StreamsBuilder::new(), "usage", "accounts");
        attached.err().unwrap().to_string()
    };
    let counting = || Metering::new().meter(Meter::count("calls"));
    assert!(error(Metering::new()).contains("no meter"));
    assert!(error(counting().meter(Meter::sum("calls", "n"))).contains("rename one"));
    assert!(error(counting().horizon(HOUR)).contains("longer than the grace period"));
}

#[test]
fn a_reject_from_the_future_has_its_times() {
    let mut service = Service::subscribed(per_unit("1"));
    for event in [units("a", "03-01", 1), units("b", "01-02", -1)] {
        service.write("usage", time("01-02"), event.to_string().as_bytes(), Headers::empty());
    }
    let rejects = service.inspect("acme", |account| account.rejects().unwrap());
    let ahead = Vec::from_iter(rejects.iter().filter_map(inspect::RecentReject::time_ahead));
    let expected = json!([{"time": time("03-01"), "written": time("01-02"), "limit_ms": 300_000}]);
    assert_eq!((rejects.len(), json!(ahead)), (2, expected));
}
