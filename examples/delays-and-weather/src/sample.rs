//! January 2013 at New York's airports, and what has to come of it by a computation without streams.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::path::Path;

use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use streams_dsl::BoxError;

use crate::{Departure, Report, Sky, Weather};

/// The end of the topic's name, key and value.
pub type Sent = (&'static str, String, Value);

const AIRPORTS: [&str; 3] = ["EWR", "JFK", "LGA"];
const MINUTE_MS: i64 = 60_000;

#[derive(Deserialize)]
struct FlightRow {
    origin: String,
    day: u8,
    time_hour: String,
    minute: i64,
    #[serde(deserialize_with = "csv::invalid_option")]
    dep_delay: Option<i64>,
}

#[derive(Deserialize)]
struct WeatherRow {
    origin: String,
    day: u8,
    time_hour: String,
    precip: f64,
    visib: f64,
}

/// These days of January in the order in which they became known: a flight when it left. `examples` is the folder of all examples.
///
/// At the end each airport gets one made-up departure. It moves the time on, so that the real ones stop waiting, and waits for ever itself.
///
/// # Errors
/// When the files can't be read.
pub fn records(examples: &Path, days: RangeInclusive<u8>) -> Result<Vec<Sent>, BoxError> {
    let mut known: Vec<(i64, Sent)> = Vec::new();
    let flights: Vec<FlightRow> = rows(&examples.join("usage-billing/data/flights.csv"))?;
    for row in flights.into_iter().filter(|row| days.contains(&row.day)) {
        let (scheduled_ms, delay_minutes) = (time_ms(&row.time_hour)? + row.minute * MINUTE_MS, row.dep_delay);
        let flight = Departure {
            scheduled_ms,
            delay_minutes,
        };
        let left_ms = scheduled_ms + delay_minutes.unwrap_or(0) * MINUTE_MS;
        known.push((left_ms, ("departures", row.origin, json!(flight))));
    }
    let observations: Vec<WeatherRow> = rows(&examples.join("delays-and-weather/data/weather.csv"))?;
    for row in observations.into_iter().filter(|row| days.contains(&row.day)) {
        let weather = Weather {
            at_ms: time_ms(&row.time_hour)?,
            precipitation_inches: row.precip,
            visibility_miles: row.visib,
        };
        known.push((weather.at_ms, ("weather", row.origin, json!(weather))));
    }
    known.sort_by_key(|(known_ms, _)| *known_ms);
    let end_ms = known.last().map_or(0, |(known_ms, _)| known_ms + 180 * MINUTE_MS);
    let ends = AIRPORTS.map(|airport| ("departures", airport.to_owned(), json!({ "scheduled_ms": end_ms })));
    Ok(known.into_iter().map(|(_, sent)| sent).chain(ends).collect())
}

/// The reports of [`records`], with all the weather known beforehand.
///
/// # Errors
/// A value that is not of its topic.
pub fn batch(sent: &[Sent]) -> serde_json::Result<BTreeMap<String, Report>> {
    let real = sent.iter().rev().skip(AIRPORTS.len());
    let (observations, flights): (Vec<_>, Vec<_>) = real.partition(|(topic, ..)| *topic == "weather");
    let mut observed = BTreeMap::new();
    for (_, airport, weather) in observations {
        let weather = Weather::deserialize(weather)?;
        observed.insert((airport, weather.at_ms), weather);
    }
    let mut reports: BTreeMap<String, Report> = BTreeMap::new();
    for (_, airport, flight) in flights {
        let flight = Departure::deserialize(flight)?;
        let hour_before = (airport, flight.scheduled_ms - 60 * MINUTE_MS)..=(airport, flight.scheduled_ms);
        let sky = Sky::of(observed.range(hour_before).next_back().map(|(_, weather)| weather));
        let report = reports.remove(airport).unwrap_or_default();
        reports.insert(airport.clone(), report.with(sky, flight.delay_minutes));
    }
    Ok(reports)
}

fn rows<T: DeserializeOwned>(file: &Path) -> Result<Vec<T>, BoxError> {
    let rows = csv::Reader::from_path(file).and_then(|reader| reader.into_deserialize().collect());
    rows.map_err(|error| format!("{}: {error}; run this at the root of the checkout", file.display()).into())
}

fn time_ms(text: &str) -> Result<i64, jiff::Error> {
    Ok(text.parse::<jiff::Timestamp>()?.as_millisecond())
}
