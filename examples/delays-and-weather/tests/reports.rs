//! The topology on the test driver.
#![allow(clippy::unwrap_used)]

use std::collections::BTreeMap;
use std::path::Path;

use delays_and_weather::sample::{self, Sent};
use delays_and_weather::{Delays, Report, Sky, topology};
use serde_json::json;
use streams_app::prelude::*;

fn reports(sent: &[Sent]) -> BTreeMap<String, Report> {
    let app = App::new("t", topology("t"));
    let mut driver = app.test_driver().unwrap();
    for (topic, key, value) in sent {
        let input = TestInput::<String, String>::of(&format!("t.{topic}"));
        input.pipe(&mut driver, key, value.to_string(), 0).unwrap();
    }
    TestOutput::<String, Report>::of("t.reports")
        .read_key_values_to_map(&mut driver)
        .unwrap()
}

#[test]
fn early_and_late_flights_get_the_weather_of_their_scheduled_time() {
    let flight = |minute: i64, delay: Option<i64>| {
        (
            "departures",
            "JFK".to_owned(),
            json!({ "scheduled_ms": minute * 60_000, "delay_minutes": delay }),
        )
    };
    let weather = |minute: i64, miles: f64| {
        let weather = json!({ "at_ms": minute * 60_000, "precipitation_inches": 0, "visibility_miles": miles });
        ("weather", "JFK".to_owned(), weather)
    };
    let sent = [
        weather(0, 10.0),
        flight(62, Some(-5)),
        weather(60, 0.5),
        weather(120, 10.0),
        flight(181, None),
        flight(70, Some(200)),
        flight(999, None),
    ];
    let delays = |flights, cancelled, minutes| Delays {
        flights,
        cancelled,
        minutes,
    };
    let expected = [(Sky::Fog, delays(2, 0, 195)), (Sky::Unknown, delays(1, 1, 0))];
    assert_eq!(reports(&sent)["JFK"], Report(expected.into()));
}

/// They have rain, fog, and the longest delay of the year.
#[test]
fn five_real_days_give_what_a_batch_computes() {
    let sent = sample::records(Path::new("../.."), 9..=13).unwrap();
    let expected = sample::batch(&sent).unwrap();
    assert!(
        [Sky::Clear, Sky::Wet, Sky::Fog]
            .iter()
            .all(|sky| expected["JFK"].0[sky].flights > 10)
    );
    assert_eq!(reports(&sent), expected);
}
