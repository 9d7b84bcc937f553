//! An application in event-time order with the operators and settings that store the formats of 0.1.4. The release and the
//! current code both compile this file. Its output depends on the input only.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Debug;
use std::time::Duration;

use serde_json::json;
use streams_app::App;
use streams_dsl::prelude::*;
use streams_testkit::RunningApp;

use super::service::{LIMIT, Outputs, Service, time_ms};

/// The application id, which also starts the name of each topic.
pub(crate) const ID: &str = "operators";
pub(crate) const REPARTITION_TOPIC: &str = "by-remainder-repartition";

/// An aggregate with a default serde for tuples, collections and an unsigned integer.
type Summary = (u64, BTreeSet<i64>, BTreeMap<String, Vec<u32>>);

pub(crate) fn app() -> App {
    let builder = StreamsBuilder::new();
    builder.require_history("operators-events");
    let events = builder.stream::<String, i64>("operators-events");
    let prices = builder.table_with::<String, i64>("operators-prices", Consumed::default(), "prices");
    let (grouped, sum) = (events.group_by_key(), |_: &String, value: &i64, sum: i64| sum + value);

    let hours = grouped.windowed_by(TimeWindows::of(HOUR).grace(Duration::ZERO));
    write_windows("values", &hours.collect(|_, values| Vec::from_iter(values), "values"));
    let sessions = grouped.windowed_by(SessionWindows::of(5 * MINUTE).grace(Duration::ZERO));
    write_windows(
        "visits",
        &sessions.collect(|_, values| Vec::from_iter(values), "visits"),
    );

    // The price table is an input of the windows' task, but not of the windows.
    let priced = events.join_table(&prices, |_, value, price| value * price);
    write("priced", &priced.filter(|_, amount| amount % 7 == 0));

    // The days wait for the buffered hours. They are never idle for long enough to close by the wall clock.
    let suppressed = hours
        .reduce(sum, "hours")
        .suppress(Suppressed::until_window_closes().with_name("suppressed"));
    let suppressed = suppressed.to_stream().flat_map_values(|_, sum| *sum);
    write_windows("hours", &suppressed);
    let by_remainder = suppressed.group_by_with(|_, sum| (sum % 3).to_string(), Grouped::named("by-remainder"));
    let days = by_remainder.windowed_by(TimeWindows::of(DAY).grace(Duration::ZERO));
    let days = days.emit_strategy(EmitStrategy::OnWindowClose);
    write_windows(
        "days",
        &days.close_when_idle(36_500 * DAY).reduce(sum, "days").to_stream(),
    );

    let summaries = events.filter(|_, value| value % 20 == 0).group_by_key();
    write(
        "summaries",
        &summaries
            .aggregate(Summary::default, summarize, "summaries")
            .to_stream(),
    );

    builder.add_state_store(Stores::ttl::<String, i64>("previous", HOUR));
    let sampled = events.filter(|_, value| value % 10 == 5);
    write(
        "previous",
        &sampled.process_with(|| Previous, Connect::stores(["previous"])),
    );

    let checked = events.try_map_values(|_, value| {
        if value % 50 == 7 {
            Err("rejected".into())
        } else {
            Ok(*value)
        }
    });
    write("checked", &checked.filter(|_, value| value % 50 == 8));

    App::new(ID, builder.build()).dead_letters("operators-dead-letters")
}

#[allow(clippy::ptr_arg, reason = "the signature of an aggregator")]
fn summarize(_: &String, value: &i64, (count, mut all, mut by_size): Summary) -> Summary {
    all.insert(*value);
    let size = if *value < 150 { "small" } else { "large" };
    by_size
        .entry(size.to_owned())
        .or_default()
        .push(u32::try_from(*value).unwrap());
    (count + 1, all, by_size)
}

/// Forwards the key's previous value from a TTL store.
struct Previous;

impl Processor<String, i64, String, String> for Previous {
    fn process(
        &mut self,
        cx: &mut ProcessorContext<'_, String, String>,
        record: Record<'_, String, i64>,
    ) -> Result<(), BoxError> {
        let store = cx.ttl_store::<String, i64>("previous")?;
        let previous = store.get(cx, record.key)?.map(|row| row.value);
        store.put(cx, record.key, Some(record.value), record)?;
        Ok(cx.forward(record.with_value(&format!("{previous:?}")))?)
    }
}

/// Writes to the output topic. A key is the name of an operator, then the record's key.
fn write<V: Debug + 'static>(name: &'static str, stream: &KStream<String, V>) {
    let labelled = stream.map(move |key, value| (format!("{name} {key}"), format!("{value:?}")));
    labelled.to("operators-results");
}

fn write_windows<V: Debug + 'static>(name: &'static str, stream: &KStream<Windowed<String>, V>) {
    let labelled = stream.map(move |windowed, value| {
        let minute = (windowed.window.start_ms - time_ms(0, 0)) / 60_000;
        (format!("{name} {} {minute}", windowed.key), format!("{value:?}"))
    });
    labelled.to("operators-results");
}

pub(crate) fn wait_for_input(service: &Service<'_>, app: &mut RunningApp) {
    service.wait(app, || {
        Ok(service.backlog(&["events", "prices", REPARTITION_TOPIC])? == 0)
    });
}

/// Waits until the last input is processed, stops the program and returns all output.
pub(crate) fn finish(service: &Service<'_>, app: &mut RunningApp) -> Outputs {
    wait_for_input(service, app);
    // The first day closes when its task has seen the other task's progress. It has one result for each remainder.
    service.wait(app, || {
        let results = service.kafka.collect(&service.topic("results"))?;
        Ok(results.iter().filter(|it| it.key_text().starts_with("days")).count() >= 3)
    });
    assert!(app.terminate(LIMIT).unwrap().is_success(), "{:#?}", app.lines());
    let mut outputs = Outputs::new();
    for record in service.kafka.collect(&service.topic("results")).unwrap() {
        let values = outputs.entry(record.key_text()).or_default();
        // The cache decides which updates of a table are emitted.
        if record.key_text().starts_with("summaries") {
            values.clear();
        }
        values.push(json!(record.value_text()));
    }
    for letter in service.kafka.collect(&service.topic("dead-letters")).unwrap() {
        let values = outputs
            .entry(format!("dead-letters {}", letter.key_text()))
            .or_default();
        values.push(json!(letter.value));
    }
    outputs
}
