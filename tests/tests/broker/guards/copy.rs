//! The group and every disk are lost, and the copy of the offsets survives.

use streams_core::codec::offset_copy::topic_name;
use streams_core::upgrade::GroupOffset;
use streams_testkit::{Kafka, KafkaOptions, wait_until};
use streams_tests::broker;
use streams_tests::local::{LIMIT, Local, wait_error};

use super::{
    finish, lose_copy, lose_offsets, offsets_of, printed, reset_as_printed, run, send, set_by_hand, set_with_metadata,
    totals,
};
use crate::membership::proxy::Proxy;

/// Runs an application until "c" is processed while "d", which precedes it in the repartition topic, is not.
fn processed_ahead(kafka: &'static Kafka, case: &str) -> Local {
    let mut app = Local::on(kafka, case, |builder, names| {
        let all = builder
            .stream::<String, String>(names.of("in"))
            .group_by(|_, _| "all".to_owned());
        all.reduce(|_, value, all| all + value, "all")
            .to_stream()
            .to(names.of("out"));
    });
    app.topic("in", 2, &[]);
    app.topic("out", 1, &[]);
    let app = app
        .with("processing.order", "event_time")
        .with("group.protocol", "classic");
    let app = app.with("max.input.delay.ms", &i64::MAX.to_string());
    let streams = app.start_running();
    for (partition, value, time_ms, end) in [
        (0, "a", 1, 1),
        (1, "b", 10, 1),
        (0, "d", 1_000, 2),
        (1, "c", 20, 2),
        (1, "e", 30, 3),
    ] {
        app.produce_to("in", partition, &[("", Some(value), time_ms)]);
        app.wait_committed_of(&streams, "in", partition, end);
    }
    finish(&app, &streams, 3);
    app.wipe();
    app
}

/// Also deletes the group, and returns the offsets that it had.
fn lost_while_processed_ahead(case: &str) -> (Local, Vec<GroupOffset>) {
    let app = processed_ahead(broker(), case);
    let offsets = lose_offsets(&app);
    (app, offsets)
}

fn assert_continues_exactly(app: &Local) {
    let streams = app.start_running();
    (0..2).for_each(|partition| app.produce_to("in", partition, &[("", Some("-"), 2_000)]));
    finish(app, &streams, 5);
    let results = app.rows("out").into_iter().map(|row| row.1);
    assert_eq!(Vec::from_iter(results), ["a", "ab", "abc", "abce", "abced"]);
}

fn restore_as_printed(error: &str) -> (u8, String) {
    run(printed(error, "streams restore-offsets"))
}

#[test]
fn exact_offsets_without_metadata_repeat_nothing() {
    let (app, offsets) = lost_while_processed_ahead("copy-by-hand");
    set_by_hand(&app, &offsets);
    assert_continues_exactly(&app);
}

#[test]
fn metadata_with_a_trailing_zero_repeats_nothing() {
    let changes: [fn(&str) -> String; 2] = [|text| format!("{text}\0"), |_| "\0".to_owned()];
    for change in changes {
        let app = processed_ahead(broker(), "copy-zero");
        set_with_metadata(&app, &offsets_of(&app), change);
        assert_continues_exactly(&app);
    }
}

#[test]
fn damaged_metadata_stops_until_it_is_restored() {
    let app = processed_ahead(broker(), "copy-damaged");
    set_with_metadata(&app, &offsets_of(&app), |text| text[..text.len() - 5].to_owned());
    let error = wait_error(&app.start());
    assert!(error.contains("has damaged metadata"), "{error}");
    let upgrade = printed(&error, "streams restore-offsets").replace("restore-offsets", "upgrade");
    let (exit_code, output) = run(upgrade.trim_end_matches(" --apply"));
    assert!(exit_code == 2 && output.contains("has damaged metadata"), "{output}");
    let (exit_code, output) = restore_as_printed(&error);
    assert_eq!(exit_code, 0, "{output}");
    assert_continues_exactly(&app);
}

#[test]
fn the_printed_command_restores_the_offsets() {
    let (app, offsets) = lost_while_processed_ahead("copy-restore");
    let error = wait_error(&app.start());
    let (exit_code, output) = run(printed(&error, "streams restore-offsets").trim_end_matches(" --apply"));
    assert_eq!((exit_code, offsets_of(&app)), (0, Vec::new()), "{output}");

    // Offsets from an older export are refused, and the command replaces them.
    let older = offsets.iter().map(|at| GroupOffset {
        offset: at.offset.min(1),
        ..at.clone()
    });
    set_by_hand(&app, &Vec::from_iter(older));
    let error = wait_error(&app.start());
    assert!(error.contains("the copy of the offsets shows"), "{error}");
    let (exit_code, output) = restore_as_printed(&error);
    assert_eq!(exit_code, 0, "{output}");
    assert_continues_exactly(&app);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn expired_offsets_are_restored() {
    let options = KafkaOptions::own_broker().setting("offsets.retention.minutes", "1");
    let options = options.setting("offsets.retention.check.interval.ms", "1000");
    let app = processed_ahead(Box::leak(Box::new(Kafka::start(options).unwrap())), "copy-expired");
    wait_until("the expiry", 3 * LIMIT, || Ok(offsets_of(&app).is_empty())).unwrap();
    let (exit_code, output) = restore_as_printed(&wait_error(&app.start()));
    assert_eq!(exit_code, 0, "{output}");
    assert_continues_exactly(&app);
}

#[test]
fn without_a_copy_an_unknown_cursor_stops_the_start() {
    let (app, offsets) = lost_while_processed_ahead("copy-missing");
    lose_copy(&app);
    set_by_hand(&app, &offsets);
    let error = wait_error(&app.start());
    assert!(error.contains("could be counted twice"), "{error}");
    let (exit_code, output) = restore_as_printed(&error);
    assert!(exit_code == 2 && output.contains("found no copy"), "{output}");
}

#[test]
fn a_stateless_application_notices_the_loss() {
    let app = Local::new("copy-stateless", &[("in", 1), ("out", 1)], |builder, names| {
        builder.stream::<String, String>(names.of("in")).to(names.of("out"));
    });
    // The offset is committed without a copy, and the next run copies it although it has no input.
    let app = app
        .with("group.protocol", "classic")
        .with("processing.guarantee", "at_least_once");
    send(&app, 0, &["a", "b"]);
    finish(&app, &app.start(), 2);
    let app = app.with("processing.guarantee", "exactly_once_v2");
    finish(&app, &app.start_running(), 2);
    lose_offsets(&app);
    app.wipe();
    assert_eq!(restore_as_printed(&wait_error(&app.start())).0, 0);
    send(&app, 0, &["c"]);
    finish(&app, &app.start(), 3);
    assert_eq!(app.rows("out")[2].1, "c");

    // The copy says nothing about a new topic of the same name, even one that has grown past its offset.
    lose_offsets(&app);
    app.wipe();
    app.kafka().topics().delete(app.name("in")).unwrap();
    app.kafka().create_topic(app.name("in"), 1, &[]).unwrap();
    send(&app, 0, &["d"; 4]);
    finish(&app, &app.start(), 7);
}

#[test]
fn an_outdated_copy_is_not_restored() {
    let app = crate::cases::counting("copy-outdated", 1).with("group.protocol", "classic");
    send(&app, 0, &["a", "a"]);
    finish(&app, &app.start(), 2);
    let app = app.with("processing.guarantee", "at_least_once");
    send(&app, 0, &["a"]);
    finish(&app, &app.start(), 3);
    let app = app.with("processing.guarantee", "exactly_once_v2");
    lose_offsets(&app);
    app.wipe();
    let error = wait_error(&app.start());
    let (exit_code, output) = restore_as_printed(&error);
    assert!(exit_code == 2 && output.contains("outdated"), "{output}");
    reset_as_printed(&error);
    finish(&app, &app.start(), 6);
    assert_eq!(totals(&app), "a=3");
}

fn copying(case: &str) -> Local {
    Local::new(case, &[("in", 1), ("out", 1)], |builder, names| {
        builder.stream::<String, String>(names.of("in")).to(names.of("out"));
    })
}

/// Runs the application, and returns `segment.bytes` and `delete.retention.ms` of its copy.
fn settings_of_copy(app: &Local) -> [String; 3] {
    send(app, 0, &["a"]);
    finish(app, &app.start(), 1);
    let configs = broker().topics().configs(&topic_name(&app.id)).unwrap();
    assert_eq!(configs["message.timestamp.type"], "LogAppendTime");
    ["segment.bytes", "delete.retention.ms", "min.compaction.lag.ms"].map(|name| configs[name].clone())
}

/// Confluent Cloud rejects smaller segments.
#[test]
fn the_copy_has_50_mib_segments_and_short_lived_markers() {
    assert_eq!(
        settings_of_copy(&copying("copy-settings")),
        ["52428800", "3600000", "600000"]
    );
}

#[test]
fn the_copy_is_created_although_a_policy_rejects_its_settings() {
    const CREATE_TOPICS: i16 = 19;
    const POLICY_VIOLATION: i16 = 44;
    let proxy = Proxy::start(broker().bootstrap());
    let app = copying("copy-policy").with("bootstrap.servers", &proxy.address());
    // The copy must be the first topic that the application creates.
    let dropped = format!("{}-dropped-records", app.id);
    broker().create_topic(&dropped, 1, &[]).unwrap();
    // Version 4: the throttle time and one topic with its name, error code and null message.
    let name = topic_name(&app.id);
    let mut response = [0_i32.to_be_bytes(), 1_i32.to_be_bytes()].concat();
    response.extend(i16::try_from(name.len()).unwrap().to_be_bytes());
    response.extend(name.bytes());
    response.extend([POLICY_VIOLATION, -1].into_iter().flat_map(i16::to_be_bytes));
    proxy.respond(CREATE_TOPICS, response);
    assert_eq!(settings_of_copy(&app), ["1073741824", "86400000", "0"]);
}
