//! Feeds the metering pipeline in real time, and compares its bills with a batch computation over its input topic.
//!
//! The billing rule: an event counts once per id, with the content of its first record, unless it is voided; an amendment
//! replaces it. A customer has two periods. In each, the first 100 units cost 7 cents each, later ones 3 cents, and every
//! event 1 cent. A period's bill is its final statement plus its corrections.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use serde_json::{Value, json};
use streams_dsl::prelude::*;
use streams_metering::{CloudEvent, Meter, Metering, Time};
use streams_testkit::{Kafka, NewRecord, Record, Seeded, wait_until};

use super::instances::Instances;
use super::timeline::Timeline;

/// The application id.
pub(crate) const ID: &str = "metering";
const PARTITIONS: i32 = 3;
const CUSTOMERS: u64 = 60;
/// New events per second.
const RATE: u64 = 100;
/// The longest delay of a late event. It exceeds the grace period, so that there are corrections.
const LATE_MS: i64 = 30_000;
const HOUR_MS: i64 = 3_600_000;
/// The customer whose events advance event time after the round. It has no subscription.
const CLOCK: &str = "clock";

pub(crate) fn topology() -> Result<Topology, BoxError> {
    let builder = StreamsBuilder::new();
    let metered = Metering::new()
        .meter(Meter::sum("units", "units"))
        .meter(Meter::count("events"))
        .grace(5 * SECOND)
        .attach::<CloudEvent>(&builder, "usage", "accounts")?;
    metered.statements.to("statements");
    metered.alerts.to("alerts");
    metered.rejects.to("rejects");
    metered.conflicts.to("conflicts");
    Ok(builder.build()?)
}

pub(crate) fn create_topics(kafka: &Kafka) {
    for topic in ["usage", "accounts", "statements", "alerts", "rejects", "conflicts"] {
        kafka
            .create_topic(topic, PARTITIONS, &[("retention.ms", "-1")])
            .unwrap();
    }
}

#[allow(clippy::disallowed_methods, reason = "live events carry the wall clock")]
fn now_ms() -> i64 {
    i64::try_from(std::time::UNIX_EPOCH.elapsed().unwrap().as_millis()).unwrap()
}

fn usage(id: &str, customer: &str, time_ms: i64, units: u64) -> Value {
    json!({"specversion": "1.0", "source": "chaos", "type": "use", "id": id, "subject": customer,
        "time": Time(time_ms), "data": {"units": units}})
}

/// The subscriptions of a round. They all start and end together, and each has one period boundary in between.
pub(crate) struct Billing {
    seed: u64,
    start_ms: i64,
    end_ms: i64,
    boundaries: BTreeMap<String, i64>,
}

impl Billing {
    /// Writes subscriptions that end `seconds` from now.
    pub(crate) fn subscribe(kafka: &Kafka, seed: u64, seconds: u64) -> Self {
        let (now_ms, mut seeded) = (now_ms() / 1_000 * 1_000, Seeded::new(seed));
        let after = |seconds: u64| now_ms + 1_000 * i64::try_from(seconds).unwrap();
        let boundary = |n| (format!("c{n}"), after(seeded.below(seconds)));
        let billing = Billing {
            seed,
            start_ms: now_ms - LATE_MS,
            end_ms: after(seconds),
            boundaries: (0..CUSTOMERS).map(boundary).collect(),
        };
        let plan = json!({"name": "p", "version": 1, "currency": "EUR",
            "charges": [{"meter": "units", "price": {"graduated": [{"up_to": 100, "unit": "0.07"}, {"unit": "0.03"}]}},
                {"meter": "events", "price": {"per_unit": "0.01"}}],
            "thresholds": [{"name": "busy", "meter": "events", "at": {"levels": [5], "then_every": 5}}]});
        let commands = billing.boundaries.iter().flat_map(|(customer, boundary_ms)| {
            let anchor = Time(boundary_ms - HOUR_MS).to_string();
            let schedule = json!({"anchor": &anchor[..19], "zone": "UTC", "unit": "hour", "every": 1});
            [
                json!({"customer": customer, "action": "subscribe", "at": Time(billing.start_ms), "schedule": schedule, "plan": plan}),
                json!({"customer": customer, "action": "cancel", "at": Time(billing.end_ms)}),
            ]
            .map(|command| NewRecord::new(&**customer, command.to_string()))
        });
        kafka.produce("accounts", commands).unwrap();
        billing
    }

    /// Writes a batch every second until `end`. Like a real producer, it repeats a batch that failed, which may duplicate it.
    pub(crate) fn feed(&self, kafka: &Kafka, timeline: &Timeline, end: Duration) {
        let mut seeded = Seeded::new(self.seed);
        // Acknowledged events without a follow-up. All records about one event have its id as their key.
        let mut written: Vec<Value> = Vec::new();
        let (started, mut ids) = (timeline.elapsed(), 0..0);
        loop {
            if !timeline.pass(Duration::from_secs(1)) || timeline.elapsed() >= end {
                return;
            }
            let now_ms = now_ms().min(self.end_ms - 1);
            let mut event = |id: &str| {
                let delay_ms = match seeded.below(10) {
                    0 => i64::try_from(seeded.below(LATE_MS.unsigned_abs())).unwrap(),
                    _ => 0,
                };
                let customer = format!("c{}", seeded.below(CUSTOMERS));
                usage(id, &customer, now_ms - delay_ms, 1 + seeded.below(9))
            };
            // A write that was held up is followed by a larger batch.
            ids = ids.end..RATE * timeline.elapsed().saturating_sub(started).as_secs();
            let new: Vec<Value> = ids.clone().map(|id| event(&id.to_string())).collect();
            let record =
                |about: &Value, value: &Value| NewRecord::new(about["id"].as_str().unwrap(), value.to_string());
            let mut records: Vec<NewRecord> = new.iter().map(|event| record(event, event)).collect();
            records.push(NewRecord::keyless("unreadable"));
            for kind in 0..written.len().min(new.len() / 8) {
                let original = written.swap_remove(usize::try_from(seeded.below(written.len() as u64)).unwrap());
                let mut changed = original.clone();
                changed["data"]["units"] = json!(10 + seeded.below(9));
                let correction = |kind: &str, data: Value| {
                    json!({"specversion": "1.0", "source": "support", "id": original["id"], "type": kind,
                        "time": Time(now_ms), "data": data})
                };
                let follow_up = match kind % 12 {
                    0 => changed,
                    1 | 2 => correction("metering.void", json!({"original": original})),
                    3 | 4 => correction("metering.amend", json!({"original": original, "replacement": changed})),
                    _ => original.clone(),
                };
                records.push(record(&original, &follow_up));
            }
            while let Err(error) = kafka.produce("usage", records.clone()) {
                timeline.log(format!("a batch of usage failed: {error}"));
                if !timeline.pass(Duration::from_secs(1)) || timeline.elapsed() >= end {
                    return;
                }
            }
            written.extend(new);
        }
    }

    /// Waits until every period is final and compares all outputs. Returns a summary.
    pub(crate) fn verify(&self, kafka: &Kafka, instances: &mut Instances<'_>, limit: Duration) -> String {
        let input = kafka.collect("usage").unwrap();
        let expected = self.batch(&input);
        let mut ticks = 0..;
        let waited = wait_until("the final statements", limit, || {
            instances.look_after();
            // No period closes while all input is idle.
            let tick = usage(&format!("tick-{}", ticks.next().unwrap()), CLOCK, now_ms(), 1);
            kafka.produce("usage", [NewRecord::keyless(tick.to_string())])?;
            let is_final = |statement: &&Value| statement["kind"] == "final";
            Ok(read(kafka, "statements").iter().filter(is_final).count() >= expected.bills.len())
        });
        // Event time has passed all input by then, but each task commits its outputs separately.
        let waited_for_others = wait_until("the other outputs", Duration::from_secs(30), || {
            Ok(origins(kafka, "rejects").len() >= expected.rejects.len()
                && origins(kafka, "conflicts").len() >= expected.conflicts.len())
        });
        // After a timeout, a missing output may only be slow. The comparisons still run, because they also find doubled ones.
        let waits = format!("the wait for statements: {waited:?}; for the other outputs: {waited_for_others:?}");
        assert_eq!(
            origins(kafka, "rejects"),
            expected.rejects,
            "{waits}; the last reject: {:#?}",
            read(kafka, "rejects").last()
        );
        assert_eq!(origins(kafka, "conflicts"), expected.conflicts, "{waits}");

        let (statements, alerts) = (read(kafka, "statements"), read(kafka, "alerts"));
        let mut ids = BTreeSet::new();
        for output in statements.iter().chain(&alerts) {
            assert!(ids.insert(output["id"].as_str().unwrap()), "emitted twice: {output}");
        }
        let mut bills = BTreeMap::new();
        for statement in statements.iter().filter(|statement| statement["kind"] != "draft") {
            let period = (text(&statement["customer"]), text(&statement["start"]));
            *bills.entry(period).or_insert(0) += text(&statement["total"]).replace('.', "").parse::<i64>().unwrap();
        }
        let periods: BTreeSet<_> = bills.keys().chain(expected.bills.keys()).collect();
        let compared = periods
            .into_iter()
            .map(|at| (at, bills.get(at), expected.bills.get(at)));
        let wrong: Vec<_> = compared.filter(|(_, billed, right)| billed != right).collect();
        assert!(
            wrong.is_empty(),
            "{waits}; (period, cents billed, cents owed): {wrong:?}"
        );
        waited.unwrap();
        let corrections = statements.iter().filter(|statement| statement["kind"] == "correction");
        let (corrections, alerts) = (corrections.count(), alerts.len());
        assert!(corrections > 0 && alerts > 0, "the input was too simple");
        format!(
            "{} bills from {} usage records, with {corrections} corrections, {alerts} alerts, {} rejects and {} conflicts",
            bills.len(),
            input.len(),
            expected.rejects.len(),
            expected.conflicts.len()
        )
    }

    /// Applies the billing rule. It shares no code with the pipeline, except the format of times.
    fn batch(&self, input: &[Record]) -> Expected {
        let (mut expected, mut first, mut live) = (Expected::default(), BTreeMap::new(), BTreeMap::new());
        for record in input {
            let origin = (record.partition.into(), record.offset);
            let Ok(event) = record.value_json::<Value>() else {
                expected.rejects.push(origin);
                continue;
            };
            let id = text(&event["id"]);
            if let Some(seen) = first.get(&(text(&event["source"]), id.clone())) {
                expected.conflicts.extend((*seen != event).then_some(origin));
                continue;
            }
            first.insert((text(&event["source"]), id.clone()), event.clone());
            match event["type"].as_str().unwrap() {
                "metering.void" => live.remove(&id),
                "metering.amend" => live.insert(id, event["data"]["replacement"].clone()),
                _ => live.insert(id, event),
            };
        }
        for (customer, boundary_ms) in &self.boundaries {
            for period in [[self.start_ms, *boundary_ms], [*boundary_ms, self.end_ms]] {
                // These strings sort by time.
                let [from, to] = period.map(|ms| Time(ms).to_string());
                let is_inside =
                    |event: &&Value| event["subject"] == *customer && (&from..&to).contains(&&text(&event["time"]));
                let quantities = live.values().filter(is_inside);
                let (events, units) = quantities.fold((0, 0), |(events, units), event| {
                    (events + 1, units + event["data"]["units"].as_i64().unwrap())
                });
                let cents = 7 * units.min(100) + 3 * (units - 100).max(0) + events;
                expected.bills.insert((customer.clone(), from), cents);
            }
        }
        expected.rejects.sort_unstable();
        expected.conflicts.sort_unstable();
        expected
    }
}

#[derive(Default)]
struct Expected {
    /// Cents by customer and start of the period.
    bills: BTreeMap<(String, String), i64>,
    /// Partitions and offsets in the usage topic.
    rejects: Vec<(i64, i64)>,
    conflicts: Vec<(i64, i64)>,
}

fn text(value: &Value) -> String {
    value.as_str().unwrap().to_owned()
}

fn read(kafka: &Kafka, topic: &str) -> Vec<Value> {
    let records = kafka.collect(topic).unwrap();
    records.iter().map(|record| record.value_json().unwrap()).collect()
}

/// Returns the sorted positions of the input records that an output topic reports.
fn origins(kafka: &Kafka, topic: &str) -> Vec<(i64, i64)> {
    let origin = |output: &Value| {
        ["partition", "offset"]
            .map(|field| output["origin"][field].as_i64().unwrap())
            .into()
    };
    let mut origins: Vec<(i64, i64)> = read(kafka, topic).iter().map(origin).collect();
    origins.sort_unstable();
    origins
}
