//! `processing.order=log_time` on a real broker.

use streams_core::kafka::inspect::{DoctorOptions, Inspector};
use streams_core::kafka::reset::Reset;
use streams_dsl::prelude::*;
use streams_dsl::{RunUntil, TopicPartition};
use streams_testkit::{NewRecord, Transaction, wait_until};
use streams_tests::broker;
use streams_tests::local::{LIMIT, stop, wait_error};
use streams_tests::log_time::{APPEND_TIME, Outputs, WINDOW_MS, Windows, event, now_ms, topology};

/// The start of a window in 2023.
const OLD_MS: i64 = 1_700_000_000_000;

fn instance(app: &Windows<'_>, config: StreamsConfig) -> KafkaStreams {
    KafkaStreams::new(topology(&app.id).unwrap(), config).unwrap()
}

fn send(app: &Windows<'_>, records: impl IntoIterator<Item = NewRecord>) {
    broker().produce(&app.topic("usage"), records).unwrap();
}

fn windows(values: &[&str]) -> Outputs {
    let of_project = ("p".to_owned(), values.iter().map(|&value| value.to_owned()).collect());
    (!values.is_empty()).then_some(of_project).into_iter().collect()
}

#[test]
fn silence_closes_a_window_and_then_nothing_is_committed() {
    let app = Windows::new(broker(), 2, &[APPEND_TIME]).unwrap();
    let streams = instance(&app, app.config());
    streams.start().unwrap();
    let sent_ms = now_ms();
    let events = [("open", 200_000), ("late", -60_000), ("future", 600_000), ("a", 2_000)];
    send(
        &app,
        events.map(|(name, ahead_ms)| event("p", name, sent_ms + ahead_ms).partition(0)),
    );
    broker()
        .collector()
        .wait_for_count(&app.topic("out"), 1, LIMIT)
        .unwrap();

    let copy = format!("{}-committed-offsets", app.id);
    let mut last = (Default::default(), 0);
    let quiet = wait_until("three seconds without a commit", LIMIT, || {
        let ends = broker().topics().end_offsets(&copy)?;
        if ends != last.0 {
            last = (ends, now_ms());
        }
        Ok(now_ms() - last.1 > 3_000)
    });
    quiet.unwrap();
    assert_eq!(app.read("out").unwrap(), windows(&["a,"]));
    assert_eq!(app.replay().unwrap(), windows(&["a,"]));
    assert_eq!(app.progress().unwrap().1, 0);
    stop(&streams);
}

/// The test sets the log times, so the inputs have `CreateTime`.
#[test]
fn a_bounded_run_fires_the_timers_before_its_end() {
    let app = Windows::new(broker(), 1, &[]).unwrap();
    let run = |until| {
        instance(&app, app.config()).run_until(until).unwrap();
        app.read("out").unwrap()
    };
    let closes_ms = OLD_MS + 2 * WINDOW_MS;
    send(&app, [event("p", "a", OLD_MS).at(OLD_MS)]);
    let usage = TopicPartition::new(app.topic("usage"), 0);
    assert_eq!(run(RunUntil::offsets([(usage, 1)])), windows(&[]));
    assert_eq!(run(RunUntil::time_ms(closes_ms).named("at")), windows(&[]));
    assert_eq!(run(RunUntil::time_ms(closes_ms + 1).named("after")), windows(&["a,"]));
}

#[test]
fn a_bounded_run_does_not_pass_an_open_transaction() {
    let app = Windows::new(broker(), 1, &[]).unwrap();
    send(&app, [event("p", "a", OLD_MS).at(OLD_MS)]);
    let open = Transaction::begin(broker().bootstrap(), &app.topic("sender")).unwrap();
    open.send(&app.topic("usage"), [event("p", "b", OLD_MS).at(OLD_MS)])
        .unwrap();
    instance(&app, app.config()).run_until(RunUntil::now()).unwrap();
    open.commit().unwrap();
    instance(&app, app.config()).run_until(RunUntil::now()).unwrap();
    assert_eq!(app.read("out").unwrap(), windows(&["a,b,"]));
}

#[test]
fn the_cutover_is_checked_stored_and_used_by_replays() {
    let app = Windows::new(broker(), 1, &[APPEND_TIME]).unwrap();
    let with_cutover = |time_ms: i64| app.config().property("log.time.cutover", &time_ms.to_string()).unwrap();
    let run = |config| drop(instance(&app, config).run_until(RunUntil::now()).unwrap());
    let refusal = |config| {
        let streams = instance(&app, config);
        streams.start().unwrap();
        wait_error(&streams)
    };
    let before_ms = now_ms();
    send(&app, [event("p", "a", OLD_MS), event("p", "b", OLD_MS + 60_000)]);
    run(app.config().processing_order(ProcessingOrder::EventTime));
    assert_eq!(app.read("out").unwrap(), windows(&["a,"]));
    assert!(refusal(with_cutover(before_ms)).contains("Set log.time.cutover to a later instant"));

    let cutover_ms = now_ms();
    wait_until("the input delay", LIMIT, || Ok(now_ms() > cutover_ms + 1_000)).unwrap();
    send(&app, [event("p", "late", OLD_MS + 60_000)]);
    run(with_cutover(cutover_ms));
    assert_eq!(app.read("out").unwrap(), windows(&["a,", "b,"]));
    assert_eq!(app.replay().unwrap(), windows(&["a,", "b,"]));

    Reset::new(app.config())
        .own(format!("{}-windows-changelog", app.id))
        .apply()
        .unwrap();
    run(app.config());
    assert_eq!(app.read("out").unwrap(), windows(&["a,", "b,", "a,", "b,"]));

    // The offsets show `doctor` the order.
    broker().topics().replace_configs(&app.topic("prices"), &[]).unwrap();
    let inspector = Inspector::new(&StreamsConfig::new(&app.id, broker().bootstrap())).unwrap();
    let options = DoctorOptions::default();
    let findings = inspector.examine_inputs(&options, &inspector.examine(&options).unwrap(), &mut Vec::new());
    let findings = Vec::from_iter(findings.iter().map(|finding| (finding.rule, &finding.subject)));
    assert_eq!(findings, [("create-time", &app.topic("prices"))]);
}
