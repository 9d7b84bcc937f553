//! The example `saas-billing` as users run it with `--bootstrap`: its API, its pages and its commands.

#[path = "billing_service/answers.rs"]
mod answers;
#[path = "billing_service/browser.rs"]
mod browser;
#[path = "billing_service/events.rs"]
mod events;
#[path = "billing_service/explain.rs"]
mod explain;
#[path = "billing_service/explain_sources.rs"]
mod explain_sources;
#[path = "billing_service/export.rs"]
mod export;
#[path = "billing_service/failover.rs"]
mod failover;
#[path = "billing_service/import.rs"]
mod import;
#[path = "billing_service/import_guards.rs"]
mod import_guards;
#[path = "billing_service/recovery.rs"]
mod recovery;
#[path = "billing_service/writes.rs"]
mod writes;

use std::net::TcpListener;
use std::sync::LazyLock;

use saas_billing::sample;
use serde_json::{Value, json};
use streams_metering::inspect::{period_boundary, period_index};
use streams_metering::{Schedule, Statement, StatementKind, Time, Unit};
use streams_testkit::{ChildApp, Exit, Kafka, NewRecord, RunningApp, wait_until};
use streams_tests::log_time::{APPEND_TIME, now_ms};
use streams_tests::ops::panels;
use streams_tests::prometheus::{Prometheus, get, request};
use streams_tests::{broker, unique};
use tempfile::TempDir;

use crate::application::LIMIT;

const PROGRAM: &str = env!("CARGO_BIN_EXE_billing-example");
const AUTHORIZED: &str = "Authorization: Bearer secret\r\n";
const DAY_MS: i64 = 86_400_000;
/// A name that is markup, a formula and a path.
const ODD: &str = "=<img src=x>/ü";
const ODD_IN_URL: &str = "%3D%3Cimg%20src%3Dx%3E%2F%C3%BC";

/// The periods start on the day of the month that was two weeks ago, so no test runs near the end of one.
static ANCHOR: LazyLock<String> = LazyLock::new(|| {
    let day = Time(now_ms() - 14 * DAY_MS).to_string()[8..10].to_owned();
    format!("2025-01-{}", day.min("28".to_owned()))
});
static MONTHS: LazyLock<Schedule> = LazyLock::new(|| Schedule::new(&ANCHOR, "UTC", 1, Unit::Month).unwrap());

/// Returns the command that subscribes a customer with the periods of [`MONTHS`].
fn subscription(customer: &str, at: Time, plan: &Value) -> Value {
    let mut command = sample::subscribe(customer, at, "UTC", plan);
    command["schedule"]["anchor"] = json!(*ANCHOR);
    command
}

struct Service<'a> {
    kafka: &'a Kafka,
    id: String,
    state: TempDir,
    /// The start of the last period, which is final.
    last_month: Time,
}

fn event(customer: &str, id: &str, time_ms: i64, tokens: i64) -> Value {
    let data = json!({"model": "large", "input_tokens": tokens, "output_tokens": 0});
    json!({"specversion": "1.0", "source": customer, "id": id, "type": "completion", "subject": customer,
        "time": Time(time_ms), "data": data})
}

impl<'a> Service<'a> {
    fn new() -> Self {
        let service = Service::without_topics(broker());
        for name in ["usage", "accounts", "statements", "alerts", "rejects", "conflicts"] {
            let time = ["usage", "accounts"].contains(&name).then_some(APPEND_TIME);
            let configs = Vec::from_iter(time.into_iter().chain([("retention.ms", "-1")]));
            broker().create_topic(&service.topic(name), 2, &configs).unwrap();
        }
        service
    }

    fn without_topics(kafka: &'a Kafka) -> Self {
        Service {
            kafka,
            id: unique("bills"),
            state: TempDir::new().unwrap(),
            last_month: period_boundary(&MONTHS, period_index(&MONTHS, Time(now_ms())) - 1),
        }
    }

    fn topic(&self, name: &str) -> String {
        format!("{}.{name}", self.id)
    }

    fn send(&self, topic: &str, values: impl IntoIterator<Item = Value>) {
        let record = |(key, value): (u32, Value)| NewRecord::new(key.to_string(), value.to_string());
        self.kafka
            .produce(&self.topic(topic), (0..).zip(values).map(record))
            .unwrap();
    }

    fn program(&self) -> ChildApp {
        let flags = ["--bootstrap", self.kafka.bootstrap(), "--application-id", &self.id];
        ChildApp::new(PROGRAM).args(flags).args(["--prefix", &self.topic("")])
    }

    /// Returns an instance and its HTTP address.
    fn start(&self, name: &str, change: impl FnOnce(ChildApp) -> ChildApp) -> (RunningApp, String) {
        let address = TcpListener::bind("127.0.0.1:0")
            .unwrap()
            .local_addr()
            .unwrap()
            .to_string();
        let app = self
            .program()
            .args(["--http", &address, "--set=streams.heartbeat.max.ms=300"]);
        let mut running = change(app.env("STREAMS_STATE_DIR", self.state.path().join(name)))
            .start()
            .unwrap();
        let listening = running.wait_for_line(LIMIT, |line| line.contains("listening for HTTP"));
        listening.unwrap_or_else(|error| panic!("{error}: {:#?}", running.lines()));
        (running, address)
    }

    fn command(&self, arguments: &[&str]) -> (Exit, String) {
        let mut command = self.program().args(arguments.iter().copied()).start().unwrap();
        (command.wait(LIMIT).unwrap(), command.lines().join("\n"))
    }

    fn statement(&self, id: &str) -> Statement {
        let is_wanted = |record: &streams_testkit::Record| record.value_json::<Statement>().unwrap().id == id;
        let found = self
            .kafka
            .wait_until(&self.topic("statements"), LIMIT, |all| all.iter().any(is_wanted));
        let found = found.unwrap_or_else(|error| panic!("{id}: {error}"));
        found.into_iter().find(is_wanted).unwrap().value_json().unwrap()
    }
}

/// Waits until a route of the API gives an answer that `is_expected`.
fn wait_for_response(address: &str, route: &str, is_expected: impl Fn(&Value) -> bool) -> Value {
    let mut body = Value::Null;
    let answered = wait_until(route, LIMIT, || {
        let (head, text) = request(address, &format!("GET /billing/customers/{route}"), AUTHORIZED, "").unwrap();
        body = serde_json::from_str(&text).unwrap();
        Ok(head.contains(" 200 ") && is_expected(&body))
    });
    answered.unwrap_or_else(|error| panic!("{error}: {body}"));
    let name = route.split(['/', '?']).nth(1).unwrap();
    assert_documented(&body, (&format!("/billing/customers/{{customer}}/{name}"), "get"), 200);
    body
}

/// Asserts that an answer has the fields of its schema in the OpenAPI file, and no others.
fn assert_documented(answer: &Value, (path, method): (&str, &str), status: u16) {
    fn check(spec: &Value, schema: &Value, value: &Value) {
        if let Some(target) = schema["$ref"].as_str() {
            return check(spec, spec.pointer(&target[1..]).unwrap(), value);
        }
        let kind = match value {
            _ if schema["additionalProperties"] == true => return assert!(value.is_object(), "{value}"),
            Value::Null => return assert_eq!(schema["oneOf"][1]["type"], "null", "{schema}"),
            _ if schema["oneOf"].is_array() => return check(spec, &schema["oneOf"][0], value),
            Value::Object(fields) => {
                let mut required = schema["required"].as_array().into_iter().flatten();
                assert!(
                    required.all(|name| fields.contains_key(name.as_str().unwrap())),
                    "{value}"
                );
                for (name, field) in fields {
                    check(
                        spec,
                        schema["properties"]
                            .get(name)
                            .unwrap_or(&schema["additionalProperties"]),
                        field,
                    );
                }
                "object"
            }
            Value::Array(items) => {
                items.iter().for_each(|item| check(spec, &schema["items"], item));
                "array"
            }
            Value::Bool(_) => "boolean",
            Value::Number(_) => "integer",
            Value::String(_) => "string",
        };
        assert_eq!(schema["type"], kind, "{value}");
    }
    let spec: Value = serde_json::from_str(include_str!("../../../streams-billing/src/api/openapi.json")).unwrap();
    let responses = &spec["paths"][path][method]["responses"];
    let mut response = responses.get(status.to_string()).unwrap_or(&responses["default"]);
    if let Some(target) = response["$ref"].as_str() {
        response = spec.pointer(&target[1..]).unwrap();
    }
    check(&spec, &response["content"]["application/json"]["schema"], answer);
}

#[test]
fn every_instance_serves_queries_and_unbilled_usage_is_reported() {
    let service = Service::new();
    let instances = ["a", "b"].map(|name| service.start(name, |app| app));
    let (start, mut plan) = (service.last_month, sample::pay_as_you_go());
    plan["charges"].as_array_mut().unwrap().pop();
    // These two are in different partitions.
    let customers = [("acme", "acme"), (ODD, ODD_IN_URL)];
    assert_ne!(
        streams_dsl::partition_for_key(b"acme", 2),
        streams_dsl::partition_for_key(ODD.as_bytes(), 2)
    );
    service.send("accounts", customers.map(|(name, _)| subscription(name, start, &plan)));
    let now = now_ms();
    let usage = customers.map(|(name, _)| [event(name, "1", now, 4_000_000), event(name, "2", start.0, 1_000_000)]);
    service.send("usage", usage.concat());
    let (mut renamed, mut unpriced) = (event("acme", "3", now, 1), event("acme", "4", now, 1));
    renamed["data"] = json!({"tokens": 1});
    (unpriced["type"], unpriced["data"]) = (json!("cloud_cost"), json!({"cost": 1}));
    service.send(
        "usage",
        [
            event("acme", "1", now, 5),
            renamed,
            unpriced,
            event("Acme", "5", now, 1),
        ],
    );

    for (_, address) in &instances {
        let has_tasks = || get(address, "/status.json").1.contains(r#""phase":"running""#);
        wait_until("tasks on both instances", LIMIT, || Ok(has_tasks())).unwrap();
    }
    for ((_, address), (_, customer)) in instances.iter().flat_map(|it| customers.map(|customer| (it, customer))) {
        let allowance = wait_for_response(address, &format!("{customer}/allowance"), |it| {
            it["limits"][0]["used"] == "4000000"
        });
        assert_eq!(
            (&allowance["allowed"], &allowance["limits"][0]["remaining"]),
            (&json!(true), &json!("6000000"))
        );
        let route = format!(
            "{customer}/usage?from={start}&to={}&meter=input_tokens&limit=1",
            Time(now + 1)
        );
        let first = wait_for_response(address, &route, |it| it["rows"][0]["quantity"] == "1000000");
        let route = format!("{route}&after={}", first["next"].as_str().unwrap());
        wait_for_response(address, &route, |it| {
            it["rows"][0]["quantity"] == "4000000" && it["next"].is_null()
        });
        let has_period = |bill: &Value| {
            bill["periods"]
                .as_array()
                .unwrap()
                .iter()
                .any(|it| it["total"] == "12.00")
        };
        wait_for_response(address, &format!("{customer}/bill"), has_period);
        wait_for_response(address, &format!("{customer}/statements"), |it| {
            it["statements"][0]["total"] == "3.00"
        });
    }
    let [(_, address), (_, other)] = &instances;
    wait_for_response(address, "acme/rejects", |it| {
        it["rejects"].as_array().unwrap().len() == 2
    });
    wait_for_response(address, "acme/allowance?prepaid=true", |it| it["allowed"] == false);
    service.send(
        "accounts",
        [json!({"customer": "acme", "action": "grant", "id": "top-up", "amount": 100})],
    );
    wait_for_response(other, "acme/allowance?prepaid=true", |it| {
        it["allowed"] == true && it["balance"] == "100"
    });
    wait_for_response(other, "acme/bill", |it| it["grants"][0]["left"] == "100");
    for (route, status, remedy) in [
        ("nobody/bill", " 404 ", "no usage and no subscription"),
        ("acme/usage?from=2026-02-30", " 400 ", "use a date such as"),
        ("acme/usage?from=2020-01-01&to=2026-01-01", " 400 ", "at most 1000 days"),
        ("acme/usage?zone=Mars", " 400 ", "zone"),
        ("acme/usage?meter=token", " 400 ", "input_tokens"),
        ("acme/statements?after=%2A", " 400 ", "`next`"),
        ("acme/allowance?limt=quota", " 400 ", "unknown parameter"),
        ("acme/allowance?limit=qouta", " 400 ", "quota"),
    ] {
        for address in [address, other] {
            let (head, body) = get(address, &format!("/billing/customers/{route}"));
            assert!(
                head.contains(status) && body.contains(remedy),
                "{route}: {head}\n{body}"
            );
        }
    }

    let runbooks = ["Rejected usage", "Conflicting usage", "Pending usage", "Unpriced usage"];
    let shown = |target| get(address, target).1 + &get(other, target).1;
    let has_findings = || runbooks.iter().all(|it| shown("/status.json").contains(it));
    wait_until("the findings", LIMIT, || Ok(has_findings())).unwrap();
    assert!(shown("/metrics").contains(r#"metering_events_total{outcome="received"}"#));
    let prometheus = Prometheus::start(&[address, other]);
    let mut missing = panels();
    missing.retain(|panel| panel.expressions[0].contains(crate::ops::PROBLEMS));
    assert_eq!(missing.len(), 5);
    let evaluated = wait_until("metering's panels", LIMIT, || {
        missing.retain(|panel| {
            let expected = if runbooks.contains(&&*panel.title) { "1" } else { "0" };
            !prometheus
                .query(&panel.expressions[0])
                .unwrap()
                .iter()
                .any(|it| it["value"][1] == expected)
        });
        Ok(missing.is_empty())
    });
    evaluated.unwrap_or_else(|error| panic!("{error}: {}", missing[0].title));
    for (mut running, _) in instances {
        assert!(running.terminate(LIMIT).unwrap().is_success());
    }
    let (exit, findings) = service.command(&["streams", "doctor", "--sample=0"]);
    let has_runbook = |it: &&str| findings.contains(&it.to_lowercase().replace(' ', "-"));
    assert!(exit == Exit::Code(1) && runbooks.iter().all(has_runbook), "{findings}");
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_the_demo_ends_with_verify() {
    let mut demo = ChildApp::new(PROGRAM).arg("--demo").start().unwrap();
    let (exit, lines) = (demo.wait(4 * LIMIT).unwrap(), demo.lines().join("\n"));
    assert!(
        exit.is_success() && lines.contains(" equal, 0 different, 0 not verified"),
        "{lines}"
    );
}
