//! An application with the formats of 0.1.5, and with the operators whose rules depended on its edition. The release and the
//! current code both compile this file. Its output depends on the input only.

use std::collections::BTreeSet;
use std::fmt::Debug;
use std::time::Duration;

use serde_json::json;
use streams_app::App;
use streams_dsl::prelude::*;
use streams_testkit::{Record, RunningApp};

use super::service::{Outputs, Service, time_ms};

/// The ids of the fixture's applications. This one ran as an `App` with the edition.
pub(crate) const WITH_EDITION: &str = "edition";
/// It ran as an `App` without the edition.
pub(crate) const WITHOUT_EDITION: &str = "plain";
/// It ran as a `KafkaStreams` with default settings, and so in arrival order.
pub(crate) const IN_ARRIVAL_ORDER: &str = "arrival";
/// It ran as an `App` without the edition, with [`StoreNames::Unusable`].
pub(crate) const WITH_UNUSABLE_NAMES: &str = "names";

pub(crate) const REPARTITION_TOPIC: &str = "versions-repartition";
pub(crate) const CUSTOMERS: usize = 4;
/// The number of stores in [`counts`].
pub(crate) const COUNTS: usize = 7;

#[derive(Clone, Copy, PartialEq)]
pub(crate) enum StoreNames {
    /// One is a key of the offset metadata, and the others fill that metadata.
    Unusable,
    Short,
}

impl StoreNames {
    pub(crate) fn get(self, number: usize) -> String {
        match (self, number) {
            (StoreNames::Unusable, 0) => "standing".to_owned(),
            (StoreNames::Unusable, _) => format!("count-{number}-{}", "x".repeat(160)),
            (StoreNames::Short, _) => format!("count-{number}"),
        }
    }
}

/// Returns the application with this id.
pub(crate) fn app(id: &str, names: StoreNames) -> App {
    if id == WITH_UNUSABLE_NAMES {
        App::new(id, counts(id, names))
    } else {
        App::new(id, billing(id))
    }
}

/// Runs the billing topology as a `KafkaStreams` with the settings of the environment, until it fails.
pub(crate) fn run_embedded(id: &str) -> ! {
    let config = StreamsConfig::from_env(std::env::vars()).unwrap();
    let streams = KafkaStreams::new(billing(id), config).unwrap();
    streams.start().unwrap();
    while !streams.wait_for(DAY, |state| state.is_final()) {}
    eprintln!("{}", streams.error().unwrap());
    std::process::exit(1)
}

/// Counts each customer's records per hour, once in every store.
fn counts(id: &str, names: StoreNames) -> Topology {
    let builder = StreamsBuilder::new();
    let usage = builder.stream::<String, i64>(&format!("{id}-usage"));
    for number in 0..COUNTS {
        let counts = final_hours(&usage, 0).count(names.get(number).as_str());
        write_windows(id, &format!("count-{number}"), &counts);
    }
    builder.build().unwrap()
}

/// A usage record's value is its units, which also serve as its id. A price's value is `hour * 100 + cents`, and applies from
/// that hour on.
pub(crate) fn billing(id: &str) -> Topology {
    let builder = StreamsBuilder::new();
    let usage = builder.stream::<String, i64>(&format!("{id}-usage"));
    let usage = usage.drop_duplicates_by(DuplicatesWithin::of(DAY).per_key(), |_, units| *units, "seen");

    let by_hour = Consumed::default().timestamps_by(|_, price: &Option<i64>, _| time_ms(0, price.unwrap() / 100 * 60));
    let prices = builder.stream_with::<String, Option<i64>>(&format!("{id}-prices"), by_hour);
    let prices = prices.select_key(|customer, _| customer.clone());
    let prices = prices.repartition_with(Repartitioned::named("versions"));
    let prices = prices.to_table(Materialized::<String, i64>::named("versions").versioned(DAY));
    let sampled = usage.filter(|_, units| units % 60 == 0);
    let priced = sampled.left_join_table(&prices, |_, units, price| (*units, price.map(|price| price % 100)));
    write(id, "priced", &priced);

    // At the kill, only the first of these has emitted one of the hours.
    let sums = final_hours(&usage, 0).reduce(|_, units, sum| sum + units, "sums");
    let counts = final_hours(&usage, 1).count("counts");
    write_windows(id, "sums", &sums);
    let joined = sums.outer_join(&counts, |_, sum, count| format!("{sum:?} in {count:?}"));
    write_windows(id, "joined", &joined);

    let orders = usage.filter(|_, units| units % 30 == 0);
    let payments = usage.filter(|_, units| units % 60 == 10);
    let paid = orders.left_join_with(
        &payments,
        |_, order, payment| (*order, payment.copied()),
        JoinWindows::of(15 * MINUTE).grace(Duration::ZERO),
        StreamJoined::named("paid").store_named("paid"),
    );
    write(id, "paid", &paid);
    builder.build().unwrap()
}

fn final_hours(usage: &KStream<String, i64>, grace_hours: u32) -> TimeWindowedKStream<String, i64> {
    let windows = TimeWindows::of(HOUR).grace(grace_hours * HOUR);
    let hours = usage.group_by_key().windowed_by(windows);
    hours.emit_strategy(EmitStrategy::OnWindowClose)
}

/// Writes to the output topic. A key is the name of an operator, then the record's key.
fn write<V: Debug + 'static>(id: &str, name: &'static str, stream: &KStream<String, V>) {
    let labelled = stream.map(move |key, value| (format!("{name} {key}"), format!("{value:?}")));
    labelled.to(format!("{id}-results").as_str());
}

fn write_windows<V: Debug + Clone + 'static>(id: &str, name: &str, table: &KTable<Windowed<String>, V>) {
    let name = name.to_owned();
    let labelled = table.to_stream().map(move |windowed, value| {
        let hour = (windowed.window.start_ms - time_ms(0, 0)) / 3_600_000;
        (format!("{name} {} {hour}", windowed.key), format!("{value:?}"))
    });
    labelled.to(format!("{id}-results").as_str());
}

pub(crate) fn wait_for_input(service: &Service<'_>, app: &mut RunningApp) {
    let inputs: &[&str] = if service.id == WITH_UNUSABLE_NAMES {
        &["usage"]
    } else {
        &["usage", "prices", REPARTITION_TOPIC]
    };
    service.wait(app, || Ok(service.backlog(inputs)? == 0));
}

/// Waits until the last input is processed and its results are written, and returns all output.
pub(crate) fn finish(service: &Service<'_>, app: &mut RunningApp) -> Outputs {
    wait_for_input(service, app);
    // The last windows close when their task has seen the other task's progress.
    let last_results: &[(&str, &str)] = if service.id == WITH_UNUSABLE_NAMES {
        &[("count-0", " 6"), ("count-6", " 6")]
    } else {
        &[("sums", " 6"), ("joined", " 6"), ("paid", "(390, None)")]
    };
    service.wait(app, || {
        let results = service.kafka.collect(&service.topic("results"))?;
        Ok(last_results.iter().all(|(operator, end)| {
            let of_operator = results.iter().filter(|it| it.key_text().starts_with(operator));
            let last = of_operator.filter(|it| it.key_text().ends_with(end) || it.value_text() == *end);
            BTreeSet::from_iter(last.map(Record::key_text)).len() == CUSTOMERS
        }))
    });
    outputs(service)
}

/// Returns the committed results and dropped records.
pub(crate) fn outputs(service: &Service<'_>) -> Outputs {
    let mut outputs = Outputs::new();
    for record in service.kafka.collect(&service.topic("results")).unwrap() {
        let values = outputs.entry(record.key_text()).or_default();
        values.push(json!(record.value_text()));
    }
    let dropped_records = service.topic("dropped-records");
    if service.kafka.topics().list().unwrap().contains(&dropped_records) {
        for record in service.kafka.collect(&dropped_records).unwrap() {
            let operator = String::from_utf8_lossy(record.header("__streams.errors.operator").unwrap());
            // The release named the processor, and later versions name its store.
            let operator = match &*operator {
                "sums" => "KSTREAM-REDUCE-0000000012",
                "counts" => "KSTREAM-AGGREGATE-0000000013",
                processor => processor,
            };
            let values = outputs.entry(format!("dropped {} {operator}", record.key_text()));
            let units = i64::from_be_bytes(record.value.clone().unwrap().try_into().unwrap());
            values.or_default().push(json!(units));
        }
    }
    outputs
}
