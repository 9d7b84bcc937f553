//! Flight delays by weather: each departure is joined with the observation that was current at its scheduled time.

pub mod sample;

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use streams_dsl::DefaultSerde;
use streams_dsl::prelude::*;

/// A departure; the key is the airport.
#[derive(Clone, Debug, Serialize, Deserialize, DefaultSerde)]
pub struct Departure {
    /// The scheduled departure time, in milliseconds since the Unix epoch.
    pub scheduled_ms: i64,
    /// The delay, or `None` if the flight was cancelled.
    pub delay_minutes: Option<i64>,
}

/// An hourly observation; the key is the airport.
#[derive(Clone, Debug, Serialize, Deserialize, DefaultSerde)]
pub struct Weather {
    /// The event time, in milliseconds since the Unix epoch.
    pub at_ms: i64,
    /// Rain and melted snow.
    pub precipitation_inches: f64,
    /// The visibility.
    pub visibility_miles: f64,
}

/// Kinds of weather.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Sky {
    /// Neither wet nor foggy.
    Clear,
    /// Rain or snow.
    Wet,
    /// Visibility below one mile, wet or not.
    Fog,
    /// There was no observation in the preceding hour.
    Unknown,
}

impl Sky {
    fn of(weather: Option<&Weather>) -> Self {
        match weather {
            None => Sky::Unknown,
            Some(weather) if weather.visibility_miles < 1.0 => Sky::Fog,
            Some(weather) if weather.precipitation_inches > 0.0 => Sky::Wet,
            Some(_) => Sky::Clear,
        }
    }
}

/// Totals over departures.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Delays {
    /// The number of flights, including cancelled ones.
    pub flights: u64,
    /// The number of cancelled flights.
    pub cancelled: u64,
    /// The total delay of the flights that departed. Early departures count as negative.
    pub minutes: i64,
}

/// The delays of one airport.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, DefaultSerde)]
pub struct Report(pub BTreeMap<Sky, Delays>);

impl Report {
    fn with(mut self, sky: Sky, delay_minutes: Option<i64>) -> Self {
        let delays = self.0.entry(sky).or_default();
        delays.flights += 1;
        delays.cancelled += u64::from(delay_minutes.is_none());
        delays.minutes += delay_minutes.unwrap_or(0);
        self
    }
}

#[derive(Clone, Serialize, Deserialize, DefaultSerde)]
struct InWeather(Sky, Option<i64>);

/// Builds the topology from `NAME.departures` and `NAME.weather` to `NAME.reports`.
///
/// # Errors
/// Fails if `name` is not valid in a topic name.
pub fn topology(name: &str) -> Result<Topology, TopologyError> {
    let builder = StreamsBuilder::new();
    let scheduled =
        Consumed::<String, Departure>::named("departures").timestamps_by(|_, flight, _| flight.scheduled_ms);
    let observed = Consumed::<String, Weather>::named("observations").timestamps_by(|_, weather, _| weather.at_ms);
    let weather = builder.stream_with(&format!("{name}.weather"), observed);
    // The history retention covers flights that leave late. The grace period covers flights that leave before their
    // hour's observation.
    let as_of = AsOf::stored_in("weather", 2 * DAY).at_most(HOUR).grace(HOUR);
    builder
        .stream_with(&format!("{name}.departures"), scheduled)
        .left_join_as_of(
            &weather,
            |_airport, flight, weather| InWeather(Sky::of(weather), flight.delay_minutes),
            as_of,
        )
        .group_by_key()
        .aggregate(
            Report::default,
            |_airport, InWeather(sky, delay), report| report.with(*sky, *delay),
            "reports",
        )
        .to_stream()
        .to(&format!("{name}.reports"));
    builder.build()
}
