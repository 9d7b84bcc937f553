//! Processed repartition records are kept for ten purge intervals and then deleted, however short each run is.

use streams_dsl::RunUntil;
use streams_dsl::prelude::*;
use streams_testkit::wait_until;
use streams_tests::local::{LIMIT, Local};
use streams_tests::log_time::now_ms;

const INTERVAL_MS: i64 = 2_000;

/// Processes one record in a bounded run on an empty disk, and returns the values that the repartition topic then has.
fn run(app: &Local, value: &str) -> Vec<String> {
    app.produce("in", &[("key", Some(value), now_ms())]);
    app.instance_at(app.state.path()).run_until(RunUntil::now()).unwrap();
    app.wipe();
    let kept = app.kafka().collect(&format!("{}-all-repartition", app.id)).unwrap();
    kept.iter().map(streams_testkit::Record::value_text).collect()
}

#[test]
fn a_short_run_purges_the_records_of_earlier_runs() {
    let app = Local::new("short-runs", &[("in", 1), ("out", 1)], |builder, names| {
        let input = builder.stream::<String, String>(names.of("in"));
        input.repartition_with(Repartitioned::named("all")).to(names.of("out"));
    });
    let app = app
        .with("processing.order", "event_time")
        .with("group.protocol", "classic");
    assert_eq!(run(&app, "first"), ["first"]);
    assert_eq!(run(&app, "second"), ["first", "second"]);

    let app = app.with("repartition.purge.interval.ms", &INTERVAL_MS.to_string());
    let expiry_ms = now_ms() + 11 * INTERVAL_MS;
    wait_until("the records to expire", LIMIT, || Ok(now_ms() > expiry_ms)).unwrap();
    let kept = run(&app, "third");
    assert!(kept.iter().all(|value| value == "third"), "{kept:?}");
    assert_eq!(app.records("out").len(), 3);
}
