//! Bills whose late usage is corrected. The invoice plus its corrections must be the bill of a run in which nothing was late.

use std::collections::BTreeMap;

use streams_dsl::prelude::*;
use streams_testkit::Seeded;
use streams_testkit::simulate::{Compare, InputRecord, Logs, START_MS, Simulation};

use super::ordered::{equal, ordered, text};
use super::{Entry, built};

pub(super) const ALL: [Entry; 1] = [Entry {
    name: "revised-bills",
    share: 2,
    make: bills,
}];

const SIZE_MS: i64 = 2_000;
const ADVANCE_MS: i64 = 1_000;
/// No record is further behind. It is less than the input's span, so that rows expire during a run.
const LATE_MS: u64 = 6_000;
const FROM_MS: i64 = START_MS - 100_000;
const KEYS: u64 = 3;

/// The sum and the maximum of a window's units.
type Total = (i64, i64);

fn add((sum, peak): Total, units: i64) -> Total {
    (sum + units, peak.max(units))
}

/// The first 20 units cost twice as much, and the peak has a fee.
fn cents((sum, peak): Total, price: i64) -> i64 {
    (sum + sum.min(20)) * price + 1_000 * peak
}

/// A value is `UNITS:NUMBER`.
fn units_of(value: &str) -> i64 {
    value
        .split(':')
        .next()
        .and_then(|units| units.parse().ok())
        .unwrap_or(0)
}

/// Every writer of the repartition topic has records of every customer.
fn customer_of(value: &str) -> String {
    format!("c{}", value.bytes().map(u64::from).sum::<u64>() % KEYS)
}

/// Hopping windows after a repartition topic, emitted on close or suppressed, and priced by a versioned table.
fn bills(rng: &mut Seeded) -> Simulation {
    let is_suppressed = rng.below(3) == 0;
    let topology = built(|b| {
        let versions = Materialized::named("prices").versioned(HOUR);
        let prices = b.table_with::<String, String>("prices", Consumed::default(), versions);
        let usage = b.stream::<String, String>("in").group_by(|_, value| customer_of(value));
        let mut windows = usage.windowed_by(TimeWindows::of(2 * SECOND).advance_by(SECOND).grace(Duration::ZERO));
        if !is_suppressed {
            windows = windows.emit_strategy(EmitStrategy::OnWindowClose);
        }
        let mut totals = windows.aggregate(Total::default, |_, value, total| add(total, units_of(value)), "totals");
        if is_suppressed {
            totals = totals.suppress(Suppressed::until_window_closes());
        }
        let price = |_: &Windowed<String>, total: &Total, price: Option<&String>| {
            cents(*total, price.map_or(0, |price| units_of(price)))
        };
        let name = |window: &Windowed<String>| format!("{}@{}", window.key, window.window.start_ms);
        let revised = totals.with_revisions(Duration::from_millis(LATE_MS));
        let billed = revised.left_join_table(&prices, price);
        billed
            .results
            .map(move |window, cents| (name(window), cents.to_string()))
            .to("invoices");
        billed
            .revisions
            .map(move |window, it| (name(window), it.difference(|cents| *cents).to_string()))
            .to("corrections");
    });

    let mut inputs = Vec::new();
    for customer in 0..KEYS {
        let mut from_ms = FROM_MS - 10_000;
        while from_ms < FROM_MS + 20_000 {
            let price = (1 + rng.below(9)).to_string();
            inputs.push(InputRecord::new("prices", format!("c{customer}"), price, from_ms));
            from_ms += 1 + rng.below(15_000) as i64;
        }
    }
    // A price after a newer one in its partition would itself be late.
    inputs.sort_by_key(|price| price.timestamp_ms);
    let mut time_ms = FROM_MS;
    for number in 0..30 + rng.below(30) {
        time_ms += rng.below(800) as i64;
        let late_ms = if rng.below(2) == 0 { rng.below(LATE_MS) } else { 0 };
        let (key, value) = (format!("k{}", rng.below(2)), format!("{}:{number}", 1 + rng.below(15)));
        inputs.push(InputRecord::new("in", key, value, time_ms - late_ms as i64));
    }
    // It closes every window but its own, and releases the last revisions.
    inputs.push(InputRecord::new("in", "k0", "0:last", time_ms + 10_000));
    let simulation = ordered(rng, topology, inputs).at_once().compare(Compare::Exact);
    simulation.check(|logs| equal("invoices plus corrections", &billed(logs)?, &punctual_bill(logs)))
}

fn billed(logs: &Logs) -> Result<BTreeMap<String, i64>, String> {
    let mut amounts = BTreeMap::new();
    for topic in ["invoices", "corrections"] {
        for (_, record) in logs.of_topic(topic) {
            let window = text(record.key.as_deref());
            if topic == "invoices" && amounts.contains_key(&window) {
                return Err(format!("{window} has two invoices"));
            }
            *amounts.entry(window).or_default() += units_of(&text(record.value.as_deref()));
        }
    }
    Ok(amounts)
}

fn punctual_bill(logs: &Logs) -> BTreeMap<String, i64> {
    let mut windows: BTreeMap<(String, i64), (Total, i64)> = BTreeMap::new();
    for (_, record) in logs.of_topic("in") {
        let (value, time_ms) = (text(record.value.as_deref()), record.timestamp_ms);
        if units_of(&value) == 0 {
            continue;
        }
        for earlier in 0..SIZE_MS / ADVANCE_MS {
            let start_ms = (time_ms / ADVANCE_MS - earlier) * ADVANCE_MS;
            let (total, last_ms) = windows.entry((customer_of(&value), start_ms)).or_default();
            (*total, *last_ms) = (add(*total, units_of(&value)), time_ms.max(*last_ms));
        }
    }
    let mut amounts = BTreeMap::new();
    for ((customer, start_ms), (total, last_ms)) in windows {
        let mut price = 0;
        for (_, version) in logs.of_topic("prices") {
            if text(version.key.as_deref()) == customer && version.timestamp_ms <= last_ms {
                price = units_of(&text(version.value.as_deref()));
            }
        }
        amounts.insert(format!("{customer}@{start_ms}"), cents(total, price));
    }
    amounts
}
