//! Plans, and two months of made-up usage with retries, a plan change, a void, a late event and bad records.

use serde_json::{Value, json};
use streams_metering::Time;

use crate::Input;

const HOUR_MS: i64 = 3_600_000;
const DAY_MS: i64 = 24 * HOUR_MS;
/// 1 January 2025, UTC.
const START_MS: i64 = 1_735_689_600_000;

/// Returns a plan without a fee. Cloud costs are passed through.
#[must_use]
pub fn pay_as_you_go() -> Value {
    json!({
        "name": "pay-as-you-go", "version": 1, "currency": "USD",
        "charges": [
            {"meter": "input_tokens", "price": {"per_unit": "0.000003"}},
            {"meter": "output_tokens", "price": {"per_unit": "0.000015"}},
            {"meter": "requests", "price": {"per_unit": 0}},
            {"meter": "cloud_cost", "price": {"per_unit": 1}},
        ],
        "thresholds": [{"name": "quota", "meter": "input_tokens", "at": {"levels": [10_000_000]}}],
    })
}

fn team() -> Value {
    let input_tiers = json!([{"up_to": 2_000_000, "unit": 0}, {"unit": "0.000002"}]);
    json!({
        "name": "team", "version": 1, "currency": "USD", "fee": 20, "minimum": 25,
        "charges": [
            {"meter": "input_tokens", "price": {"graduated": input_tiers}},
            {"meter": "output_tokens", "price": {"per_unit": "0.00001"}},
            {"meter": "requests", "price": {"package": {"size": 100, "price": 1, "free": 100}}},
        ],
    })
}

/// Returns a command that subscribes a customer to calendar months in `zone`.
#[must_use]
pub fn subscribe(customer: &str, at: Time, zone: &str, plan: &Value) -> Value {
    let schedule = json!({"anchor": "2025-01-01", "zone": zone, "unit": "month"});
    json!({"customer": customer, "action": "subscribe", "at": at, "schedule": schedule, "plan": plan})
}

/// Returns the records of `customers` customers with `calls` calls each, in the order in which they are written.
#[must_use]
pub fn records(customers: i64, calls: i64) -> Vec<Input> {
    records_from(Time(START_MS), customers, calls)
}

fn completion(customer: &str, id: &str, time: Time, (model, size): (&str, i64)) -> Value {
    let data = json!({"model": model, "input_tokens": size * 10_000, "output_tokens": size * 700});
    json!({"specversion": "1.0", "source": customer, "id": id, "type": "completion", "subject": customer,
        "time": time, "data": data})
}

/// Returns a call of each customer for every six hours in `times`.
#[must_use]
pub fn calls(times: std::ops::Range<Time>, customers: i64) -> Vec<Input> {
    let times = (times.start.0..times.end.0).step_by(6 * HOUR_MS as usize);
    let calls = (0..).zip(times).flat_map(|(index, time_ms)| {
        (0..customers).map(move |number| {
            let (customer, key) = (format!("customer-{number}"), format!("recent-{index}"));
            let model = if index % 3 == 0 { "small" } else { "large" };
            let size = 1 + (index * index * 7 + number * 11) % 23;
            Input {
                topic: "usage",
                json: completion(&customer, &key, Time(time_ms), (model, size)).to_string(),
                key,
                timestamp_ms: time_ms,
            }
        })
    });
    calls.collect()
}

/// Like [`records`], from the start of another month.
#[must_use]
pub fn records_from(start: Time, customers: i64, calls: i64) -> Vec<Input> {
    let mut records = Vec::new();
    let mut write = |topic, key: &str, json: &Value, after_ms: i64| {
        let (key, json, timestamp_ms) = (key.to_owned(), json.to_string(), start.0 + after_ms);
        records.push(Input {
            topic,
            key,
            json,
            timestamp_ms,
        });
    };
    let at = |after_ms: i64| Time(start.0 + after_ms);
    for (number, zone) in (0..customers).zip(["UTC", "Asia/Kolkata"].iter().cycle()) {
        let customer = &format!("customer-{number}");
        write(
            "accounts",
            customer,
            &subscribe(customer, at(0), zone, &pay_as_you_go()),
            0,
        );
        if number % 2 == 1 {
            write(
                "accounts",
                customer,
                &subscribe(customer, at(14 * DAY_MS), zone, &team()),
                9 * DAY_MS,
            );
        }
        let grant = json!({"customer": customer, "action": "grant", "id": "trial", "amount": 5, "starts": at(0)});
        write("accounts", customer, &grant, 0);
        let call = |id: &str, after_ms: i64, size: i64| completion(customer, id, at(after_ms), ("large", size));
        for index in 0..calls {
            let (id, after_ms) = (&format!("call-{index}"), 58 * DAY_MS / calls * index + number * 1_000);
            let size = 1 + (index * 37 + number * 11) % 90;
            write("usage", id, &call(id, after_ms, size), after_ms);
            if index % 5 == 0 {
                write("usage", id, &call(id, after_ms + DAY_MS, size), after_ms + DAY_MS);
            }
        }
        let (late, after_ms) = (call("late", 29 * DAY_MS, 50), 33 * DAY_MS + number);
        write("usage", "late", &late, after_ms);
        write("usage", "late", &call("late", after_ms, 51), after_ms + HOUR_MS);
        let void = json!({"specversion": "1.0", "source": "support", "id": "refund", "type": "metering.void",
            "time": at(after_ms + DAY_MS), "data": {"original": late}});
        write("usage", "late", &void, after_ms + DAY_MS);
        write("usage", customer, &json!({"tokens": 5}), 40 * DAY_MS);
        write("usage", customer, &call("march", 60 * DAY_MS, 1), 60 * DAY_MS);
    }
    records.sort_by_key(|record| record.timestamp_ms);
    records
}
