//! An application with the DSL's formats of 0.2.0. The release and the current code both compile this file. Its output depends on
//! the input only.

use std::fmt::Debug;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use serde_json::json;
use streams_app::App;
use streams_core::murmur2::partition_for_key;
use streams_dsl::Revised;
use streams_dsl::prelude::*;
use streams_serdes::Avro;
use streams_testkit::{NewRecord, RunningApp};

use super::service::{LIMIT, Outputs, PARTITIONS, Service, time_ms};

/// The application id, which also starts the name of each topic.
pub(crate) const ID: &str = "revisions";
pub(crate) const CUSTOMERS: usize = 4;
/// The units that the balance rejects until the application is [fixed](Code::Fixed).
pub(crate) const REJECTED_UNITS: i64 = 50;

const BALANCE_SCHEMA: &str = r#"[
    {"type": "record", "name": "Owed", "fields": [{"name": "units", "type": "long"}]},
    {"type": "record", "name": "Prepaid", "fields": [{"name": "units", "type": "long"}]}
]"#;

/// Its variants are in another order than the schema's branches, so Avro's legacy layout would swap them.
#[derive(Clone, Debug, Serialize, Deserialize)]
enum Balance {
    Prepaid(Amount),
    Owed(Amount),
}

#[derive(Clone, Debug, Serialize, Deserialize)]
struct Amount {
    units: i64,
}

impl Balance {
    fn add(self, units: i64) -> Self {
        let owed = match self {
            Balance::Prepaid(amount) => units - amount.units,
            Balance::Owed(amount) => units + amount.units,
        };
        if owed < 0 {
            Balance::Prepaid(Amount { units: -owed })
        } else {
            Balance::Owed(Amount { units: owed })
        }
    }
}

#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Code {
    /// It writes dead letters for [`REJECTED_UNITS`].
    Faulty,
    Fixed,
}

/// A usage record's value is its units, and a price's value is the cents per unit.
pub(crate) fn app(code: Code) -> App {
    let builder = StreamsBuilder::new();
    let usage = builder.stream::<String, i64>("revisions-usage");
    let versions = Materialized::named("prices").versioned(30 * DAY);
    let prices = builder.table_with::<String, i64>("revisions-prices", Consumed::default(), versions);

    let hours = usage.group_by_key();
    let hours = hours.windowed_by(TimeWindows::of(HOUR).grace(Duration::ZERO));
    let largest = hours.collect(|_, units| units.max(), "largest");
    write_revised("largest", &largest.with_revisions(DAY));
    let sums = hours.emit_strategy(EmitStrategy::OnWindowClose);
    let sums = sums.reduce(|_, units, sum| sum + units, "sums").with_revisions(DAY);
    let cents = |_: &Windowed<String>, units: &i64, price: Option<&i64>| units * price.unwrap();
    write_revised("cents", &sums.left_join_table(&prices, cents));

    let logins = usage.filter(|_, units| [10, 20, 150, 190, 350].contains(units));
    let logins = logins.drop_duplicates_by(DuplicatesWithin::of(DAY).per_key(), |_, units| *units, "seen");
    let expiring = Materialized::<String, i64>::named("active")
        .ttl(2 * HOUR)
        .caching(false);
    write("active", &logins.group_by_key().count(expiring).to_stream());

    builder.add_state_store(Stores::ttl::<String, i64>("notified", 145 * MINUTE));
    let in_time = usage.filter(|_, units| (10..1_000).contains(units));
    write(
        "notices",
        &in_time.process_with(|| Throttle, Connect::stores(["notified"])),
    );

    let checked = usage.try_map_values(move |_, units| {
        if code == Code::Faulty && *units == REJECTED_UNITS {
            Err("rejected".into())
        } else {
            Ok(*units)
        }
    });
    let in_avro = Materialized::with(String::shared(), Avro::<Balance>::schema(BALANCE_SCHEMA).unwrap());
    let balances = checked.group_by_key().aggregate(
        || Balance::Prepaid(Amount { units: 100 }),
        |_, units, balance| balance.add(*units),
        in_avro.with_name("balances"),
    );
    write("balance", &balances.values());

    App::new(ID, builder.build()).dead_letters("revisions-dead-letters")
}

/// Forwards a record only if its key's row in a TTL store has expired.
struct Throttle;

impl Processor<String, i64, String, i64> for Throttle {
    fn process(
        &mut self,
        cx: &mut ProcessorContext<'_, String, i64>,
        record: Record<'_, String, i64>,
    ) -> Result<(), BoxError> {
        let notified = cx.ttl_store::<String, i64>("notified")?;
        if notified.get(cx, record.key)?.is_none() {
            notified.put(cx, record.key, Some(record.value), record)?;
            cx.forward(record)?;
        }
        Ok(())
    }
}

/// Writes to the output topic. A key is the name of an operator, then the record's key.
fn write<V: Debug + 'static>(name: &'static str, stream: &KStream<String, V>) {
    let labelled = stream.map(move |key, value| (format!("{name} {key}"), format!("{value:?}")));
    labelled.to("revisions-results");
}

/// Writes each result, and each revision as `old to new`.
fn write_revised<V: Clone + Debug + 'static>(name: &'static str, revised: &Revised<String, V>) {
    let key = move |windowed: &Windowed<String>| {
        let hour = (windowed.window.start_ms - time_ms(0, 0)) / 3_600_000;
        format!("{name} {} {hour}", windowed.key)
    };
    let results = revised
        .results
        .map(move |hour, value| (key(hour), format!("{value:?}")));
    results.to("revisions-results");
    let revisions = revised.revisions.map(move |hour, revision| {
        let [old, new] = [&revision.old, &revision.new].map(|result| &result.as_ref().unwrap().value);
        (key(hour), format!("{old:?} to {new:?}"))
    });
    revisions.to("revisions-results");
}

/// Sends each minute and value for every customer.
pub(crate) fn send(service: &Service<'_>, name: &str, values: impl IntoIterator<Item = (i64, i64)>) {
    let mut records = Vec::new();
    for (minute, value) in values {
        for number in 0..CUSTOMERS {
            let customer = format!("c{number}");
            let partition = partition_for_key(customer.as_bytes(), PARTITIONS);
            let record = NewRecord::new(customer, value.to_be_bytes());
            records.push(record.at(time_ms(0, minute)).partition(partition));
        }
    }
    service.kafka.produce(&service.topic(name), records).unwrap();
}

pub(crate) fn wait_for_input(service: &Service<'_>, app: &mut RunningApp) {
    service.wait(app, || Ok(service.backlog(&["usage", "prices"])? == 0));
}

/// Processes the waiting input and redrives the dead letters. Then stops the program and returns all output.
pub(crate) fn finish(service: &Service<'_>, app: &mut RunningApp) -> Outputs {
    wait_for_input(service, app);
    let bootstrap = service.kafka.bootstrap();
    let words = format!("--bootstrap {bootstrap} --application-id {ID} dlq redrive --dlq {ID}-dead-letters --apply");
    let printed = streams_cli::ask(words.split(' '), None);
    assert_eq!(printed.exit_code, 0, "{printed:?}");
    // This record closes the last hour, and would emit a revision if a window had counted a redriven record again.
    send(service, "usage", [(600, 0)]);
    wait_for_input(service, app);
    assert!(app.terminate(LIMIT).unwrap().is_success(), "{:#?}", app.lines());

    let mut outputs = Outputs::new();
    for record in service.kafka.collect(&service.topic("results")).unwrap() {
        let values = outputs.entry(record.key_text()).or_default();
        // The cache decides which updates of a table are emitted.
        if record.key_text().starts_with("balance") {
            values.clear();
        }
        values.push(json!(record.value_text()));
    }
    for letter in service.kafka.collect(&service.topic("dead-letters")).unwrap() {
        // The topic also has the notes of the redrive.
        if letter.header("__streams.errors.exception").is_none() {
            continue;
        }
        let values = outputs.entry(format!("dead-letters {}", letter.key_text()));
        let units = i64::from_be_bytes(letter.value.unwrap().try_into().unwrap());
        values.or_default().push(json!(units));
    }
    outputs
}
