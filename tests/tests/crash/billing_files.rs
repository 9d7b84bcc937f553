//! The tutorial's program on files in any order. Its horizon is 70 days.

#[path = "billing_files/commands.rs"]
mod commands;

use std::process::{Command, Output};

use serde_json::{Value, json};
use streams_metering::{Decimal, Statement, StatementKind};

fn time(day: &str) -> String {
    format!("2025-{day}T00:00:00Z")
}

fn subscribe(customer: &str, day: &str, more: Value) -> Value {
    let mut plan = json!({"name": "team", "version": 1, "currency": "USD", "charges": [{"meter": "tokens", "price": {"per_unit": 1}}]});
    plan.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    json!({"customer": customer, "action": "subscribe", "at": time(day), "plan": plan,
        "schedule": {"anchor": "2025-01-01", "zone": "UTC", "unit": "month"}})
}

fn cancel(customer: &str, day: &str) -> Value {
    json!({"customer": customer, "action": "cancel", "at": time(day)})
}

fn event(customer: &str, day: &str, tokens: i64) -> Value {
    json!({"specversion": "1.0", "source": customer, "id": day, "type": "call", "subject": customer, "time": time(day),
        "data": {"tokens": tokens}})
}

/// Runs the program on whole records, and returns the final statements and corrections.
#[track_caller]
fn bill_records(records: impl Iterator<Item = Value>, flags: &[&str]) -> Vec<Statement> {
    let output = run(records, flags);
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    statements_in(&output)
}

fn run(records: impl Iterator<Item = Value>, flags: &[&str]) -> Output {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, String::from_iter(records.map(|record| format!("{record}\n")))).unwrap();
    let mut program = Command::new(env!("CARGO_BIN_EXE_tutorial"));
    program.arg("--events").arg(file.path()).args(flags).output().unwrap()
}

fn statements_in(output: &Output) -> Vec<Statement> {
    let records = serde_json::Deserializer::from_slice(&output.stdout).into_iter::<Value>();
    let records = records
        .map(Result::unwrap)
        .filter(|record| record["topic"] == "statements");
    let statements = records.map(|mut record| serde_json::from_value::<Statement>(record["value"].take()).unwrap());
    statements.filter(|it| it.kind != StatementKind::Draft).collect()
}

fn record(value: &Value) -> Value {
    json!({"topic": if value.get("action").is_some() { "accounts" } else { "usage" }, "value": value})
}

fn written((day, value): &(&str, Value)) -> Value {
    let mut record = record(value);
    record["timestamp"] = time(day).into();
    record
}

#[track_caller]
fn bill(values: &[Value], order: &str) -> Vec<Statement> {
    bill_records(
        values.iter().map(record),
        &["--close", &format!("--set=processing.order={order}")],
    )
}

fn due(statements: &[Statement], customer: &str) -> String {
    let own = statements.iter().filter(|it| it.customer == customer);
    own.map(|it| &it.due).sum::<Decimal>().to_string()
}

fn totals(statements: &[Statement]) -> Vec<String> {
    statements.iter().map(|it| it.total.to_string()).collect()
}

#[test]
fn a_file_is_billed_by_customer_or_newest_first() {
    let history = |customer| {
        let start = |day| subscribe(customer, day, json!({"fee": 20}));
        let mut values = vec![start("01-01"), cancel(customer, "03-01"), start("03-01")];
        values
            .push(json!({"customer": customer, "action": "grant", "id": "g", "amount": 150, "starts": time("05-01")}));
        values.push(json!({"customer": customer, "action": "revoke", "id": "g", "at": time("06-01")}));
        values.push(cancel(customer, "07-01"));
        values.extend((1..=6).map(|month| event(customer, &format!("{month:02}-10"), 120)));
        // A void without a time.
        let original = event(customer, "02-10", 120);
        values.push(json!({"specversion": "1.0", "source": "support", "id": "v", "type": "metering.void", "data": {"original": original}}));
        values
    };
    let mut by_customer = ["acme", "globex"].map(history).concat();
    // In arrival order, only a later record closes a period.
    by_customer.push(subscribe("initech", "07-02", json!({})));
    let newest_first = Vec::from_iter(by_customer.iter().rev().cloned());
    for order in ["log_time", "event_time", "arrival"] {
        for values in [&by_customer, &newest_first] {
            let statements = bill(values, order);
            assert_eq!(
                ["acme", "globex"].map(|it| due(&statements, it)),
                ["580.00"; 2],
                "{order}"
            );
        }
    }
}

#[test]
fn a_void_can_precede_its_event() {
    let (first, second) = (event("acme", "01-05", 1), event("acme", "01-06", 2));
    let void = json!({"specversion": "1.0", "source": "support", "id": "v", "type": "metering.void", "time": time("01-07"),
        "data": {"original": first}});
    assert_eq!(
        totals(&bill(
            &[subscribe("acme", "01-01", json!({})), void, second, first],
            "log_time"
        )),
        ["2.00"]
    );
}

#[test]
fn a_late_event_within_the_horizon_stays_a_correction() {
    let values = [
        subscribe("acme", "01-01", json!({})),
        event("acme", "02-10", 2),
        event("acme", "01-20", 1),
    ];
    assert_eq!(totals(&bill(&values, "log_time")), ["0.00", "1.00", "2.00"]);
}

#[test]
fn closing_bills_no_future_period() {
    let mut support = subscribe("acme", "01-01", json!({"fee": 365, "charges": []}));
    (support["subscription"], support["schedule"]["unit"]) = ("support".into(), "year".into());
    let mut values = vec![
        support,
        subscribe("acme", "04-01", json!({"minimum": 50})),
        event("acme", "04-05", 70),
    ];
    assert_eq!(totals(&bill(&values, "log_time")), ["70.00"]);

    // Another customer's year must close, but the months after the file must not.
    let mut yearly = subscribe("globex", "01-01", json!({}));
    yearly["schedule"]["unit"] = "year".into();
    values.extend([yearly, event("globex", "04-06", 3)]);
    let statements = bill(&values, "log_time");
    assert_eq!(["acme", "globex"].map(|it| due(&statements, it)), ["435.00", "3.00"]);
}

#[test]
fn closing_waits_for_a_delayed_statement_without_usage() {
    // The grace period ends at 06:00, and acme's statement is delayed by almost ten minutes.
    let mut last = event("stranger", "02-01", 1);
    last["time"] = "2025-02-01T06:05:00Z".into();
    let values = [subscribe("acme", "01-01", json!({"fee": 20})), last];
    let output = run(values.iter().map(record), &["--close"]);
    assert_eq!(totals(&statements_in(&output)), ["20.00"]);

    let unreadable = json!({"topic": "usage", "value": {}, "timestamp": "2025-02-01T06:05:00Z"});
    let dump = [written(&("01-01", values[0].clone())), unreadable];
    let output = run(dump.into_iter(), &["--close", "--log-time"]);
    assert_eq!(totals(&statements_in(&output)), ["20.00"]);
}

#[test]
fn old_hourly_history_is_billed() {
    let mut hourly = subscribe("acme", "01-01", json!({}));
    hourly["schedule"]["unit"] = "hour".into();
    let mut call = event("acme", "01-01", 1);
    call["time"] = "2025-01-01T00:10:00Z".into();
    for order in ["log_time", "event_time"] {
        assert_eq!(totals(&bill(&[hourly.clone(), call.clone()], order)), ["1.00"]);
    }
}

#[test]
fn a_dump_replays_with_its_corrections() {
    let dump = [
        ("01-01", subscribe("acme", "01-01", json!({"fee": 31}))),
        ("02-03", cancel("acme", "01-11")),
        ("02-05", event("acme", "01-06", 2)),
        ("01-05", event("acme", "01-05", 1)),
    ];
    let statements = bill_records(dump.iter().map(written), &["--log-time"]);
    assert_eq!(totals(&statements), ["32.00", "-21.00", "2.00"]);
}

#[test]
fn out_of_order_commands_are_billed_in_logical_order() {
    let start = |day, fee: i64| subscribe("acme", day, json!({"fee": fee}));
    let moved = [
        start("03-01", 5),
        cancel("acme", "02-01"),
        start("02-01", 20),
        event("acme", "03-05", 1),
    ];
    assert_eq!(totals(&bill(&moved, "log_time")), ["20.00", "21.00"]);

    let newest_first = [
        ("01-09", event("acme", "01-09", 1)),
        ("01-05", start("01-01", 20)),
        ("01-01", start("01-01", 5)),
    ];
    assert_eq!(
        totals(&bill_records(newest_first.iter().map(written), &["--close"])),
        ["21.00"]
    );
}

#[test]
fn a_restart_at_one_instant_is_billed_newest_first() {
    let start = |day| subscribe("acme", day, json!({}));
    let values = [
        event("acme", "02-05", 2),
        event("acme", "01-05", 1),
        start("02-01"),
        cancel("acme", "02-01"),
        start("01-01"),
    ];
    assert_eq!(due(&bill(&values, "log_time"), "acme"), "3.00");
}

#[test]
fn a_pending_event_delays_no_statement() {
    let values = [
        subscribe("acme", "01-01", json!({})),
        cancel("acme", "02-01"),
        event("acme", "02-05", 2),
        event("acme", "01-05", 10),
    ];
    let output = run(values.iter().map(record), &["--close"]);
    assert_eq!(due(&statements_in(&output), "acme"), "10.00");
    assert_eq!(output.status.code(), Some(1));
}

#[test]
fn a_period_that_cannot_be_closed_fails_the_run() {
    let values = [subscribe("acme", "01-01", json!({})), event("acme", "01-05", 10)];
    let output = run(
        values.iter().map(record),
        &["--close", "--set=processing.order=arrival"],
    );
    let error = String::from_utf8_lossy(&output.stderr);
    assert!(
        output.status.code() == Some(1) && error.contains("1 period(s) could not be closed"),
        "{error}"
    );
}
