//! The outcomes of commands, and the error messages for invalid events.

use serde_json::{Value, json};
use streams_dsl::prelude::*;
use streams_metering::inspect::{CommandRecord, Outcome, command_records};
use streams_metering::*;

use crate::harness::*;

fn records(service: &mut Service, id: &str) -> Vec<CommandRecord> {
    service.inspect("acme", |account| command_records(account, id).unwrap())
}

fn preview(price: &str) -> Value {
    json!({"customer": "acme", "action": "rerate", "id": "fix", "period": time("01-02"), "plan": per_unit(price)})
}

/// Returns a service with one subscription. Its cut-over is in the future, so all input is history.
fn before_cutover() -> Service {
    let config = StreamsConfig::new("billing", "localhost:9092").processing_order(ProcessingOrder::LogTime);
    let config = config.property("log.time.cutover", "2027-01-01T00:00:00Z").unwrap();
    let topology = topology(Metering::new().meter(Meter::sum("units", "units")));
    let mut service = Service::configured(topology, &config, 1, |options| options.now_ms = time("12-01").0);
    service.command(
        "01-02",
        &with(subscribe("01-01", per_unit("1")), json!({"id": "first"})),
    );
    service
}

#[test]
fn a_preview_and_its_retry_have_its_amounts() {
    let mut service = Service::subscribed(per_unit("1"));
    service.send(&units("a", "01-02", 10));
    for price in ["2", "3", "2"] {
        service.command("01-03", &preview(price));
    }
    let shown = records(&mut service, "fix").into_iter().map(|record| {
        let preview = record.preview().unwrap();
        format!(
            "{:?} {} {} {}",
            record.outcome, preview.total_before, preview.total_after, preview.due
        )
    });
    assert_eq!(
        Vec::from_iter(shown),
        [
            "Repeated 10.00 20.00 10.00",
            "Applied 10.00 30.00 20.00",
            "Applied 10.00 20.00 10.00"
        ]
    );
}

#[test]
fn every_copy_keeps_its_outcome() {
    let mut service = before_cutover();
    for price in [["2"; 30], ["3"; 30]].concat() {
        service.command("01-10", &with(preview(price), json!({"apply": true})));
    }
    let outcomes = |service: &mut Service| {
        let kept = records(service, "fix");
        assert!(kept.len() <= 16);
        Vec::from_iter((1..=60).map(|offset| kept.iter().rfind(|it| it.covers(0, 0, offset)).unwrap().outcome))
    };
    assert_eq!(outcomes(&mut service), [Outcome::Pending; 60]);
    service.send(&units("a", "01-20", 1));
    let expected = [
        &[Outcome::Applied][..],
        &[Outcome::Repeated; 29],
        &[Outcome::Rejected; 30],
    ];
    assert_eq!(outcomes(&mut service), expected.concat());
}

#[test]
fn an_outcome_in_history_is_not_dated_1970() {
    assert_eq!(records(&mut before_cutover(), "first")[0].time, time("01-02"));
}

#[test]
fn an_error_names_its_field() {
    let error = |event: &Value| {
        let read = CloudEvent(event.to_string().into_bytes()).to_message(Headers::empty(), Time(0));
        read.unwrap_err().to_string()
    };
    for field in ["specversion", "id", "source", "type", "subject", "time"] {
        let event = with(units("a", "01-02", 1), json!({field: 42}));
        assert!(error(&event).contains(&format!("`{field}`")), "{}", error(&event));
        let void = correction("v", time("01-03"), &event, None);
        assert!(
            error(&void).contains(&format!("`original.{field}`")),
            "{}",
            error(&void)
        );
    }
}
