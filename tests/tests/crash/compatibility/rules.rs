//! The current code keeps the statements of 0.1.5 for records that the new rules treat differently.

use std::path::Path;

use serde_json::{Value, json};
use streams_metering::{Metering, Time};
use streams_testkit::{ChildApp, Kafka};
use tempfile::TempDir;

use super::billing::{current_program, run_command};
use super::log_time;
use super::metering::produce;
use super::service::{APRIL, FEBRUARY, Input, MARCH, Service, broker_options, time_ms};

/// Adds the calls that an upgraded service needs. The time, the start of 2100, follows every release's records.
pub(crate) fn with_new_rules(metering: Metering) -> Metering {
    metering.limit("quota").new_rules_from(Time(4_102_444_800_000))
}

/// Returns records of the customer `acme`, each with the day on which it was written.
fn records() -> Vec<(i64, Value)> {
    let at = |day| Time(time_ms(day, 0));
    let subscribe = |day| {
        json!({"customer": "acme", "action": "subscribe", "at": at(day),
            "schedule": {"anchor": "2025-01-01", "zone": "UTC", "unit": "month"},
            "plan": {"name": "yen", "version": 1, "currency": "JPY", "fee": 10,
                "charges": [{"meter": "tokens", "price": {"per_unit": 1}}]}})
    };
    let tokens = |time: &str, tokens: i64| {
        json!({"specversion": "1.0", "source": "api", "id": time, "type": "completion", "subject": "acme", "time": time,
            "data": {"model": "large", "tokens": tokens}})
    };
    let cancel = json!({"customer": "acme", "action": "cancel", "at": at(APRIL)});
    let grant = json!({"customer": "acme", "action": "grant", "id": "g", "amount": "0.4", "starts": at(MARCH)});
    vec![
        (FEBRUARY + 1, subscribe(-92)),
        (MARCH, grant),
        (MARCH + 2, tokens("2025-03-02T00:00:00Z", 100)),
        (MARCH + 3, tokens("2025-03-03T00:00:00Z", -30)),
        (MARCH + 4, tokens("2025-03-04T00:00:00.123456789012Z", 5_000)),
        (MARCH + 5, tokens("2025-03-05T00:00:00+24:00", 7)),
        (MARCH + 6, cancel.clone()),
        (MARCH + 7, subscribe(MARCH + 7)),
        (MARCH + 8, subscribe(APRIL + 10)),
        (MARCH + 9, cancel),
    ]
}

pub(super) fn upgrade(program: &Path) {
    let (kafka, state) = (&Kafka::start(broker_options()).unwrap(), TempDir::new().unwrap());
    let service = Service { kafka, id: "rules" };
    service.create_topics();
    let mut input = log_time::input(6);
    for (day, value) in records() {
        let topic = if value["action"].is_string() {
            "accounts"
        } else {
            "usage"
        };
        input.push(Input {
            topic,
            partition: 0,
            time_ms: time_ms(day, 1),
            key: "acme".to_owned(),
            value,
        });
    }
    input.sort_by_key(|input| input.time_ms);
    produce(&service, &input);
    let run = |program: ChildApp| log_time::finish(&service, &mut service.start(program, state.path()));
    let issued = run(log_time::with_cutover(ChildApp::new(program)));
    let finals = issued["statements acme"].iter().filter(|it| it["kind"] == "final");
    let due = Vec::from_iter(finals.map(|it| it["due"].as_str().unwrap()));
    assert_eq!(due, ["10", "10", "10", "10", "10", "86.6"]);

    assert_eq!(run(current_program().0), issued);
    let report = run_command(&service, "verify", state.path(), 0);
    assert!(report.contains(" 0 different, 0 not verified"), "{report}");
}
