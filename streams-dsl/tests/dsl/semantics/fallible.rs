//! The `try_` forms of the stateless operators, and a table's `values`.

use std::sync::Arc;

use streams_dsl::prelude::*;
use streams_dsl::{ErrorHandlers, LogAndContinue};

use super::{in_event_time, send, texts};
use crate::common::built;

/// Each adds 1 to a number.
const STEPS: [fn(KStream<String, String>) -> KStream<String, u8>; 4] = [
    |stream| stream.try_map(|key, text| Ok((key.clone(), text.parse::<u8>()?.checked_add(1).ok_or("overflow")?))),
    |stream| stream.try_map_values(|_, text| Ok(text.parse::<u8>()?.checked_add(1).ok_or("overflow")?)),
    |stream| {
        stream.try_flat_map(|key, text| Ok([(key.clone(), text.parse::<u8>()?.checked_add(1).ok_or("overflow")?)]))
    },
    |stream| stream.try_flat_map_values(|_, text| Ok([text.parse::<u8>()?.checked_add(1).ok_or("overflow")?])),
];

#[test]
fn an_error_stops_by_default() {
    for step in STEPS {
        let mut driver = in_event_time(|b| drop(step(b.stream("in"))), DriverOptions::default());
        let error = send(&mut driver, "in", "ann", "255").unwrap_err();
        assert!(error.contains("overflow"), "{error}");
    }
}

#[test]
fn an_anyhow_error_keeps_its_message() {
    let parse = |text: &str| -> anyhow::Result<u8> { anyhow::Context::context(text.parse(), "not a quantity") };
    let build = |b: &StreamsBuilder| {
        drop(
            b.stream::<String, String>("in")
                .try_map_values(move |_, text| Ok(parse(text)?)),
        )
    };
    let error = send(&mut in_event_time(build, DriverOptions::default()), "in", "ann", "x").unwrap_err();
    assert!(error.contains("not a quantity"), "{error}");
}

#[test]
fn a_skipped_record_is_a_dead_letter() {
    for step in STEPS {
        let handlers = ErrorHandlers {
            processing: Arc::new(LogAndContinue),
            dead_letter_topic: Some("dead".into()),
            ..ErrorHandlers::default()
        };
        let options = DriverOptions {
            handlers: Arc::new(handlers),
            partitions: [("dead".to_owned(), 1)].into(),
            ..DriverOptions::default()
        };
        let build = |b: &StreamsBuilder| drop(step(b.stream("in")).map_values(|_, sum| sum.to_string()).to("out"));
        let mut driver = in_event_time(build, options);
        for value in ["1", "x", "255", "2"] {
            send(&mut driver, "in", "ann", value).unwrap();
        }
        assert_eq!(texts(&mut driver, "out"), ["2", "3"]);
        assert_eq!(texts(&mut driver, "dead"), ["x", "255"]);
        assert_eq!(driver.dropped_records(), 2);
    }
}

#[test]
fn values_keeps_the_serdes_and_omits_deletions() {
    let consumed = Consumed::with(String::shared(), Json::<f64>::new());
    let mut driver = in_event_time(
        |b| drop(b.table_with("in", consumed, "rows").values().to("out")),
        DriverOptions::default(),
    );
    send(&mut driver, "in", "gb", "0.5").unwrap();
    driver.pipe("in", Some(b"gb"), None, 1, Headers::empty()).unwrap();
    send(&mut driver, "in", "gb", "0.25").unwrap();
    assert_eq!(texts(&mut driver, "out"), ["0.5", "0.25"]);
}

#[test]
fn values_renames_no_node() {
    let short = built(|b| drop(b.table::<String, i64>("in").values().to("out")));
    let long = built(|b| {
        drop(
            b.table::<String, i64>("in")
                .to_stream()
                .flat_map_values(|_, row| *row)
                .to("out"),
        )
    });
    assert_eq!(short.describe(), long.describe());
}
