//! Final windows that look up prices, which must not close them.

use std::collections::BTreeMap;

use streams_dsl::prelude::*;
use streams_testkit::Seeded;
use streams_testkit::simulate::{Compare, InputRecord, Logs, Simulation};

use super::ordered::{equal, key_of, rekeyed, single_reader, text, with_config};
use super::{built, records, some};

const SIZE_MS: i64 = 2_000;
const GRACE_MS: i64 = 1_000;

/// Tables are looked up before and after the windows. `plans` is updated long after the last usage, which closes no window.
pub(super) fn invoices(rng: &mut Seeded) -> Simulation {
    let topology = built(|b| {
        let plans = b.table::<String, String>("plans");
        let usage = b
            .stream::<String, String>("in")
            .left_join_table(&plans, |_, value, _| value.clone());
        let windows = rekeyed(&usage, 1, 3)
            .group_by_key()
            .windowed_by(TimeWindows::of(2 * SECOND).grace(SECOND));
        let counts = windows
            .emit_strategy(EmitStrategy::OnWindowClose)
            .count("counts")
            .to_stream();
        let lines = counts.map(|key, count| {
            (
                "k0".to_owned(),
                format!("{} {} {count:?}", key.key, key.window.start_ms),
            )
        });
        let prices = b.table::<String, String>("prices");
        lines
            .left_join_table(&prices.latest(), |_, line, price| format!("{line} {price:?}"))
            .to("invoices");
    });
    let mut inputs = Vec::new();
    for topic in ["in", "plans", "prices"] {
        let count = some(rng) / 2;
        inputs.extend(records(rng, topic, count, 0, 2_000));
    }
    let last_ms = inputs.iter().map(|record| record.timestamp_ms).max().unwrap_or(0);
    inputs.push(InputRecord::new("in", "k0", "last", last_ms + 1));
    inputs.push(InputRecord::new("plans", "k1", "later", last_ms + 10 * SIZE_MS));
    let config = StreamsConfig::new("app", "").processing_order(ProcessingOrder::EventTime);
    let simulation = with_config(rng, topology, inputs, &config);
    simulation.at_once().compare(Compare::AnyOrder).check(check)
}

fn check(logs: &Logs) -> Result<(), String> {
    let (usage, prices) = (single_reader(logs, "in"), single_reader(logs, "prices"));
    let last_ms = usage.last().map_or(0, |read| read.time_ms);
    let mut counts = BTreeMap::new();
    for read in &usage {
        let start_ms = read.timestamp_ms - read.timestamp_ms % SIZE_MS;
        if (read.time_ms + 1..=last_ms).contains(&(start_ms + SIZE_MS + GRACE_MS)) {
            *counts.entry((key_of(&read.value, 1), start_ms)).or_insert(0_i64) += 1;
        }
    }
    let mut expected = Vec::new();
    for ((key, start_ms), count) in counts {
        let due_ms = start_ms + SIZE_MS + GRACE_MS;
        let price = prices
            .iter()
            .rfind(|price| price.time_ms <= due_ms && price.value.starts_with("k0:"));
        expected.push(format!(
            "{key} {start_ms} Some({count}) {:?}",
            price.map(|price| &price.value)
        ));
    }
    let mut found = Vec::from_iter(
        logs.of_topic("invoices")
            .iter()
            .map(|(_, record)| text(record.value.as_deref())),
    );
    found.sort();
    expected.sort();
    equal("invoices", &found, &expected)
}
