//! January 2013 at New York's airports, and the expected output computed without streams.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::path::Path;

use examples_input::read_csv;
use serde::Deserialize;
use serde_json::{Value, json};
use streams_dsl::BoxError;

use crate::{Departure, Report, Sky, Weather};

/// A record's topic name suffix, key and value.
pub type Sent = (&'static str, String, Value);

const AIRPORTS: [&str; 3] = ["EWR", "JFK", "LGA"];
const MINUTE_MS: i64 = 60_000;

/// Returns the records of these January days in arrival order; a flight arrives when it departs. `root` is the
/// repository's root directory.
///
/// Each airport ends with one synthetic departure. It advances stream time to release the real ones, and itself stays
/// buffered indefinitely.
///
/// # Errors
/// Fails if the files cannot be read.
pub fn records(root: &Path, days: RangeInclusive<u8>) -> Result<Vec<Sent>, BoxError> {
    let columns = ["origin", "day", "time_hour", "minute", "dep_delay"];
    let flights = read_csv(&root.join("tests/usage-billing/data/flights.csv"), &columns, |row| {
        let scheduled_ms = row.time_ms("time_hour")? + row.integer("minute", 0..=59)? * MINUTE_MS;
        let delay_minutes = row
            .optional("dep_delay")
            .map(|_| row.integer("dep_delay", -1_440..=14_400))
            .transpose()?;
        let left_ms = scheduled_ms + delay_minutes.unwrap_or(0) * MINUTE_MS;
        let sent = (
            "departures",
            row.code("origin")?,
            json!(Departure {
                scheduled_ms,
                delay_minutes
            }),
        );
        Ok((row.integer("day", 1..=31)?, left_ms, sent))
    });
    let columns = ["origin", "day", "time_hour", "precip", "visib"];
    let observations = read_csv(
        &root.join("examples/delays-and-weather/data/weather.csv"),
        &columns,
        |row| {
            let weather = Weather {
                at_ms: row.time_ms("time_hour")?,
                precipitation_inches: row.number("precip")?,
                visibility_miles: row.number("visib")?,
            };
            Ok((
                row.integer("day", 1..=31)?,
                weather.at_ms,
                ("weather", row.code("origin")?, json!(weather)),
            ))
        },
    );
    let mut known: Vec<(i64, Sent)> = Vec::new();
    for rows in [flights, observations] {
        let rows = rows.map_err(|error| format!("{error:#}"))?.into_iter();
        let chosen = rows.filter(|(day, ..)| u8::try_from(*day).is_ok_and(|day| days.contains(&day)));
        known.extend(chosen.map(|(_, known_ms, sent)| (known_ms, sent)));
    }
    known.sort_by_key(|(known_ms, _)| *known_ms);
    let end_ms = known.last().map_or(0, |(known_ms, _)| known_ms + 180 * MINUTE_MS);
    let ends = AIRPORTS.map(|airport| ("departures", airport.to_owned(), json!({ "scheduled_ms": end_ms })));
    Ok(known.into_iter().map(|(_, sent)| sent).chain(ends).collect())
}

/// Returns the expected reports of [`records`], computed with all observations known in advance.
///
/// # Errors
/// Fails if a value does not have its topic's type.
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
