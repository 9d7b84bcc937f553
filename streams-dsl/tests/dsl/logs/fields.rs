//! The fields by which a record is found in the log.

use std::sync::Arc;

use streams_dsl::prelude::*;
use streams_dsl::{OnError, Retries};

use super::{Log, logged};

const TRACE: &str = "000000000000000000000000000000ab";

/// Returns the log of a record that fails, is retried, and fails permanently.
fn log_of(config: StreamsConfig, value: &str) -> Log {
    logged(|| {
        let builder = StreamsBuilder::new();
        let stream = builder.stream::<String, String>("in");
        stream
            .map_values_with_retries(Retries::named("charge", [SECOND]), |_, _, _| Err::<String, _>("closed"))
            .to("out");
        let mut options = DriverOptions::of(&config.processing_exception_handler(OnError::Continue));
        Arc::make_mut(&mut options.handlers).business_key = Some(Arc::new(|record| {
            tracing::info!(?record, "asked");
            Some("tenant-7".to_owned())
        }));
        let mut driver = TopologyTestDriver::new(&builder.build().unwrap(), options).unwrap();
        let mut headers = Headers::default();
        headers.add(
            "traceparent",
            Some(format!("00-{TRACE}-00000000000000cd-00").as_bytes()),
        );
        headers.add("card", Some(b"4711"));
        driver
            .pipe("in", Some(b"ann"), Some(value.as_bytes()), 1, &headers)
            .unwrap();
        driver.advance_wall_clock_time(2 * SECOND).unwrap();
    })
}

#[track_caller]
fn assert_has(log: &Log, line: &str, fields: &[&str]) {
    let line = log.lines(line).into_iter().next().unwrap_or_default();
    assert!(fields.iter().all(|field| line.contains(field)), "{fields:?}: {line}");
}

#[test]
fn record_log_lines_have_position_trace_key_attempt_and_result() {
    let log = log_of(StreamsConfig::new("app", "localhost:9092"), "secret");
    let (place, trace) = ("topic=\"in\" partition=0 offset=0", &format!("trace_id=\"{TRACE}\""));
    assert_has(&log, "TRACE streams_core::record", &[place, trace]);
    assert_has(
        &log,
        "scheduled for retry",
        &[place, trace, "attempt=1", "result=\"retried\""],
    );
    assert_has(
        &log,
        "processing failed",
        &[trace, "task_id=0_0", "business_key=\"tenant-7\"", "result=\"skipped\""],
    );
    assert_has(&log, "asked", &["content: None"]);
    assert!(log.lines("secret").is_empty() && log.lines("4711").is_empty());
}

#[test]
fn log_record_content_shows_a_failed_record_escaped_and_cut() {
    let config = StreamsConfig::new("app", "localhost:9092").log_record_content(true);
    let log = log_of(config, &format!("a\nb{}", "c".repeat(1_030)));
    assert_has(
        &log,
        "processing failed",
        &[r#"key: "ann", value: "a\nbc"#, "and 9 more bytes", r#""card": "4711""#],
    );
}
