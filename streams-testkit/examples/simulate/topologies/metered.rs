//! The metering pipeline in log-time order, across the end of a billing period: late commands, grants, late events and voids.
#![allow(
    clippy::indexing_slicing,
    reason = "indexes are drawn below the lengths of constant arrays"
)]

use streams_dsl::prelude::*;
use streams_metering::{CloudEvent, Meter, Metering, Time};
use streams_testkit::Seeded;
use streams_testkit::simulate::{Compare, InputRecord, Simulation};

use super::built;
use super::ordered::text;
use super::senders::{ACTIVE_MS, HOUR_MS, MIDNIGHT_MS, START_MS, Times, below};

/// The first one never changes its subscription, and the last one subscribes late.
const CUSTOMERS: [&str; 3] = ["ann", "bob", "cyd"];

fn subscribe(at_ms: i64, price: u64) -> String {
    format!(
        r#""action":"subscribe","at":"{}","schedule":{{"anchor":"2025-01-01T00:00:00","zone":"UTC","unit":"hour"}},
        "plan":{{"name":"team","version":{price},"currency":"EUR","fee":"20",
        "charges":[{{"meter":"tokens","price":{{"per_unit":"{price}"}}}}],
        "thresholds":[{{"name":"quota","meter":"tokens","at":{{"levels":[50],"then_every":100}}}}]}}"#,
        Time(at_ms)
    )
}

fn command(customer: &str, action: &str, written_ms: i64) -> InputRecord {
    let json = format!(r#"{{"customer":"{customer}",{action}}}"#);
    InputRecord::new("accounts", customer, json, written_ms)
}

/// Returns the commands. Most of those that are sent live take effect a few seconds before they are written.
fn commands(rng: &mut Seeded, times: Times) -> Vec<InputRecord> {
    let [ann, bob, cyd] = CUSTOMERS;
    let since = subscribe(MIDNIGHT_MS - 2 * HOUR_MS, 1);
    let mut commands = Vec::from([ann, bob].map(|customer| command(customer, &since, START_MS - 5_000)));
    for number in 0..6 {
        let written_ms = times.live_from_ms() + below(rng, ACTIVE_MS);
        let at_ms = written_ms + 2_000 - below(rng, 8_000);
        let (customer, action) = match (number, rng.below(4)) {
            (0, _) => (cyd, subscribe(at_ms, 1)),
            (_, 0) => (bob, subscribe(at_ms, 2 + number)),
            (_, 1) => (bob, format!(r#""action":"cancel","at":"{}""#, Time(at_ms))),
            _ => (
                CUSTOMERS[rng.below(3) as usize],
                format!(
                    r#""action":"grant","id":"g{number}","amount":"60","starts":"{}""#,
                    Time(at_ms)
                ),
            ),
        };
        commands.push(command(customer, &action, written_ms));
    }
    commands.sort_by_key(|command| command.timestamp_ms);
    commands
}

fn usage(rng: &mut Seeded, times: Times) -> Vec<InputRecord> {
    let mut records = Vec::new();
    for sent in times.traffic(rng, 24) {
        let (number, customer) = (sent.number, CUSTOMERS[sent.number as usize % 3]);
        let event = format!(
            r#"{{"specversion":"1.0","source":"gateway","id":"e{number}","type":"completion","subject":"{customer}",
            "time":"{}","data":{{"tokens":{}}}}}"#,
            Time(sent.event_ms),
            10 + number * 7 % 50
        );
        if rng.below(8) == 0 {
            let void = format!(
                r#"{{"specversion":"1.0","source":"support","id":"v{number}","type":"metering.void",
                "data":{{"original":{event}}}}}"#
            );
            let written_ms = sent.written_ms.max(times.live_from_ms()) + below(rng, 6_000);
            records.push(InputRecord::new("usage", format!("v{number}"), void, written_ms));
        }
        records.push(sent.record("usage", format!("e{number}"), event));
    }
    records.sort_by_key(|record| record.timestamp_ms);
    records
}

pub(super) fn metering(rng: &mut Seeded) -> Simulation {
    let topology = built(|b| {
        let metering = Metering::new().meter(Meter::sum("tokens", "tokens"));
        let metering = metering.grace(8 * SECOND).horizon(150 * MINUTE);
        let metered = metering.attach::<CloudEvent>(b, "usage", "accounts");
        let metered = metered.expect("valid settings");
        metered.statements.to("statements");
        metered.alerts.to("alerts");
        metered.rejects.to("rejects");
        metered.conflicts.to("conflicts");
    });
    let times = Times::draw(rng);
    let inputs = [commands(rng, times), usage(rng, times)].concat();
    let simulation = times.simulation(rng, topology, inputs);
    // Several tasks write the conflicts of one customer.
    simulation.compare_topic("conflicts", Compare::AnyOrder).check(|logs| {
        let id = format!("ann/{}/final", Time(MIDNIGHT_MS - HOUR_MS));
        let statements = logs.of_topic("statements").iter();
        match statements
            .filter(|(_, record)| text(record.value.as_deref()).contains(&id))
            .count()
        {
            1 => Ok(()),
            count => Err(format!("{count} statements have the id {id}")),
        }
    })
}
