//! The pipeline: three stages, each with its own topic.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use streams_dsl::{
    Consumed, DAY, Grouped, HOUR, Joined, KStream, Materialized, StreamsBuilder, TimeWindows, Topology, TopologyError,
    Windowed,
};

use crate::model::{Airline, BillingEvent, Departure, Plane, Totals, Usage};
use crate::time;
use crate::topics::{Names, RETENTION};

/// How long after the end of its day a departure still counts in the daily total. A later one becomes a correction.
pub const GRACE_HOURS: u32 = 3;
/// How long the daily totals stay in their store.
const RETENTION_DAYS: u32 = 367;

/// A callback for each departure that enters the pipeline. It runs on a stream thread, inside the open transaction.
pub type OnDeparture = Arc<dyn Fn() + Send + Sync>;

/// Counts departures as they enter the pipeline, including those that are reprocessed after an abort.
pub fn counting(counter: Arc<AtomicU64>) -> OnDeparture {
    Arc::new(move || {
        counter.fetch_add(1, Ordering::Relaxed);
    })
}

/// Builds the topology.
///
/// # Errors
/// Fails only if the code is changed to an invalid topology.
pub fn build(names: &Names, on_departure: OnDeparture) -> Result<Topology, TopologyError> {
    let builder = StreamsBuilder::new();
    let usage = normalize(&builder, names, on_departure);
    let events = charge(&builder, names, &usage);
    total(names, &events);
    builder.build()
}

/// Stage 1: separates billable departures from cancelled ones.
fn normalize(builder: &StreamsBuilder, names: &Names, on_departure: OnDeparture) -> KStream<String, Usage> {
    let departures = builder
        .stream::<String, Departure>(&names.raw())
        .peek(move |_, _| on_departure())
        .split();
    let cancelled = departures.branch("cancelled", |_, departure| departure.is_cancelled());
    cancelled
        .map_values(|_, departure| departure.usage())
        .to(&names.cancelled());
    let usage = departures
        .default_branch("billable")
        .map_values(|_, departure| departure.usage());
    usage.to(&names.normalized());
    usage
}

/// Stage 2: adds the aircraft's seats, the airline's name and the charge.
fn charge(builder: &StreamsBuilder, names: &Names, usage: &KStream<String, Usage>) -> KStream<String, BillingEvent> {
    let planes = builder.table_with::<String, Plane>(&names.planes(), Consumed::default(), kept("planes"));
    let airlines = builder.global_table::<String, Airline>(&names.airlines());
    let events = usage
        .select_key(|_, usage| usage.tail_number())
        .left_join_table_with(&planes, |_, usage, plane| usage.bill(plane), Joined::named("by-tail"))
        .left_join_global(
            &airlines,
            |_, event| event.usage.carrier.clone(),
            |_, event, airline| BillingEvent {
                airline: airline.map(|airline| airline.name.clone()),
                ..event.clone()
            },
        );
    events.to(&names.events());
    events
}

/// Stage 3: computes daily and monthly totals.
fn total(names: &Names, events: &KStream<String, BillingEvent>) {
    let by_day = events.group_by_with(
        |_, event| format!("{}|{}", event.usage.carrier, event.usage.origin),
        Grouped::named("by-origin"),
    );
    let by_day = by_day.windowed_by(TimeWindows::of(DAY).grace(GRACE_HOURS * HOUR));
    let store = kept("daily").retention(RETENTION_DAYS * DAY);
    let daily = by_day.aggregate(Totals::default, |_, event, totals| totals.with(event), store);
    daily.to_stream().select_key(|day, _| key_of(day)).to(&names.daily());
    let by_month = events.group_by_with(
        |_, event| format!("{}|{}", event.usage.carrier, month_of(event)),
        Grouped::named("by-month"),
    );
    by_month
        .aggregate(Totals::default, |_, event, totals| totals.with(event), kept("monthly"))
        .to_stream()
        .to(&names.invoices());
    by_day
        .late(&daily)
        .select_key(|day, _| key_of(day))
        .to(&names.corrections());
}

fn key_of(day: &Windowed<String>) -> String {
    format!("{}|{}", day.key, time::date(day.window.start_ms))
}

/// `YYYY-MM` of the scheduled departure, which is a UTC time.
fn month_of(event: &BillingEvent) -> &str {
    event.usage.scheduled.get(..7).unwrap_or_default()
}

/// Returns a named store whose changelog has unlimited retention.
fn kept<K: 'static, V: streams_dsl::DefaultSerde>(store: &str) -> Materialized<K, V> {
    Materialized::named(store).logging([RETENTION])
}
