//! The group's offsets are lost.

use std::process::Command;

use streams_dsl::{KafkaStreams, Repartitioned, StreamsBuilder, StreamsConfig};
use streams_testkit::wait_until;
use streams_tests::local::{LIMIT, Local, stop, wait_error, wait_running};
use streams_tests::peers;
use tempfile::TempDir;

use super::{
    cut_partition, finish, lose_copy, lose_offsets, offsets_of, printed, reset_as_printed, send, set_by_hand,
    start_with_printed, totals,
};

fn rekeyed_count(case: &str, partitions: i32) -> Local {
    Local::new(case, &[("in", partitions), ("out", 1)], |builder, names| {
        let stream = builder.stream::<String, String>(names.of("in"));
        let grouped = stream.select_key(|_, value| value.clone()).group_by_key();
        grouped.count("c").to_stream().to(names.of("out"));
    })
}

fn stateless(case: &str) -> Local {
    Local::new(case, &[("in", 1), ("out", 1)], |builder, names| {
        builder.stream::<String, String>(names.of("in")).to(names.of("out"));
    })
}

#[test]
fn rule_2_5_no_task_commits_while_downstream_offsets_are_lost() {
    let app = rekeyed_count("lost-upstream", 1);
    send(&app, 0, &["a", "a", "b"]);
    finish(&app, &app.start(), 3);
    let saved = lose_offsets(&app);
    app.wipe();
    let error = wait_error(&app.start());
    assert!(error.contains("the group has no committed offset of"), "{error}");
    assert_eq!(offsets_of(&app), []);

    let libs = peers::jars(peers::CURRENT);
    let folder = TempDir::new().unwrap();
    let lines = saved
        .iter()
        .map(|at| format!("{},{},{}\n", at.topic, at.partition, at.offset));
    std::fs::write(folder.path().join("offsets.csv"), lines.collect::<String>()).unwrap();
    let tool = Command::new("java")
        .args(["-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp"])
        .arg(format!("{}/*", libs.display()))
        .arg("org.apache.kafka.tools.consumer.group.ConsumerGroupCommand")
        .args(printed(&error, "kafka-consumer-groups.sh").split(' ').skip(1))
        .current_dir(folder.path())
        .output();
    assert_eq!(offsets_of(&app).len(), saved.len(), "{tool:?}");
    send(&app, 0, &["a"]);
    finish(&app, &app.start(), 4);
    assert_eq!(totals(&app), "a=3 b=1");
}

#[test]
fn rule_2_5_offsets_that_are_restored_in_part_stop_every_task() {
    let app = rekeyed_count("lost-in-part", 2).with("group.protocol", "classic");
    send(&app, 0, &["a"]);
    send(&app, 1, &["a", "b"]);
    finish(&app, &app.start(), 3);
    let saved = lose_offsets(&app);
    app.wipe();
    set_by_hand(
        &app,
        saved
            .iter()
            .filter(|at| at.topic != app.name("in") || at.partition == 0),
    );
    let error = wait_error(&app.start());
    assert!(error.contains(&format!("{}-1", app.name("in"))), "{error}");

    set_by_hand(&app, &saved);
    send(&app, 1, &["a"]);
    finish(&app, &app.start(), 4);
    assert_eq!(totals(&app), "a=3 b=1");
}

#[test]
fn rule_2_5_lost_offsets_stop_at_least_once_until_reset() {
    let app = rekeyed_count("lost-at-least-once", 1).with("processing.guarantee", "at_least_once");
    let app = app.with("group.protocol", "classic");
    send(&app, 0, &["a", "a", "b"]);
    finish(&app, &app.start(), 3);
    lose_offsets(&app);
    app.wipe();
    let error = wait_error(&app.start());
    assert_eq!(offsets_of(&app), []);
    reset_as_printed(&error);
    finish(&app, &app.start(), 6);
    assert_eq!(totals(&app), "a=2 b=1");
}

#[test]
fn rule_2_5_stateless_application_replays_input_only_on_request() {
    for guarantee in ["exactly_once_v2", "at_least_once"] {
        let app = stateless("lost-stateless").with("processing.guarantee", guarantee);
        send(&app, 0, &["a"; 10]);
        finish(&app, &app.start(), 10);
        lose_offsets(&app);
        let error = wait_error(&app.start());
        assert!(error.contains("state directory"), "{error}");
        assert_eq!(app.records("out").len(), 10);
        reset_as_printed(&error);
        finish(&app, &app.start(), 20);

        lose_offsets(&app);
        finish(&app, &start_with_printed(&app, &error, "allow.input.replay"), 30);

        // The setting is left in place, and does not accept the next loss. Only exactly-once has a copy of the offsets.
        let input = app.name("in").to_owned();
        let app = app.with("allow.input.replay", &input);
        stop(&app.start_running());
        lose_offsets(&app);
        if guarantee == "exactly_once_v2" {
            app.wipe();
        }
        let error = wait_error(&app.start());
        assert!(error.contains(&format!("`allow.input.replay={input}:2`")), "{error}");
        finish(&app, &start_with_printed(&app, &error, "allow.input.replay"), 40);
    }
}

#[test]
fn rule_2_5_identity_without_input_history_counts_as_earlier_run() {
    let app = stateless("lost-released");
    // A run that commits nothing proves nothing.
    stop(&app.start_running());
    send(&app, 0, &["a"]);
    finish(&app, &app.start(), 1);
    // Directories of the first release have no such file.
    let forget = || std::fs::remove_file(app.state.path().join(&app.id).join("rust-v1/inputs.json")).unwrap();
    forget();
    stop(&app.start_running());
    forget();
    lose_offsets(&app);
    let error = wait_error(&app.start());
    assert!(error.contains("state directory"), "{error}");
}

#[test]
fn rule_2_5_rewound_offsets_block_startup_until_restored_or_reset() {
    let app = crate::cases::counting("set-back", 1);
    send(&app, 0, &["a", "a"]);
    finish(&app, &app.start(), 2);
    lose_copy(&app);
    let mut offsets = offsets_of(&app);
    offsets[0].offset = 1;
    set_by_hand(&app, &offsets);
    let error = wait_error(&app.start());
    assert!(error.contains("contains input up to offset 2"), "{error}");
    offsets[0].offset = 2;
    set_by_hand(&app, &offsets);
    send(&app, 0, &["a"]);
    finish(&app, &app.start(), 3);
    assert_eq!(totals(&app), "a=3");

    set_by_hand(&app, &offsets);
    reset_as_printed(&wait_error(&app.start()));
    finish(&app, &app.start(), 6);
    assert_eq!(totals(&app), "a=3");
}

#[test]
fn rule_2_5_rewound_upstream_input_is_replayed_only_on_request() {
    let app = rekeyed_count("moved-back", 1);
    send(&app, 0, &["a", "a"]);
    finish(&app, &app.start(), 2);
    let mut input = offsets_of(&app);
    input.retain(|at| at.topic == app.name("in"));
    input[0].offset = 1;
    set_by_hand(&app, &input);
    let error = wait_error(&app.start());
    assert!(error.contains("committed up to offset 2"), "{error}");
    finish(&app, &start_with_printed(&app, &error, "allow.input.replay"), 3);
    assert_eq!(totals(&app), "a=3");
}

#[test]
fn rule_2_5_remedies_fix_missing_reset_policy_and_excessive_offset() {
    let app = crate::cases::counting("no-policy", 1).with("auto.offset.reset", "none");
    send(&app, 0, &["a", "a"]);
    let error = wait_error(&app.start());
    assert!(error.contains("set it to earliest"), "{error}");
    let app = app.with("auto.offset.reset", "earliest");
    finish(&app, &app.start(), 2);

    let mut offsets = offsets_of(&app);
    offsets[0].offset = 100;
    set_by_hand(&app, &offsets);
    let error = wait_error(&app.start());
    assert!(error.contains("ends before the committed offset 100"), "{error}");
    reset_as_printed(&error);
    finish(&app, &app.start(), 4);
    assert_eq!(totals(&app), "a=2");
}

#[test]
fn first_start_warns_once_per_input() {
    let app = Local::new("warned", &[("in", 3), ("out", 1)], |builder, names| {
        builder.stream::<String, String>(names.of("in")).to(names.of("out"));
    });
    (0..3).for_each(|partition| send(&app, partition, &["a"]));
    let child = Command::new(std::env::current_exe().unwrap())
        .args(["--exact", "guards::offsets::logging_copy", "--ignored", "--nocapture"])
        .env(
            "COPY",
            [app.kafka().bootstrap(), &app.id, app.name("in"), app.name("out")].join(" "),
        )
        .output()
        .unwrap();
    let log = String::from_utf8_lossy(&child.stdout);
    let names_it = |line: &&str| line.contains("auto.offset.reset=earliest") && line.contains(app.name("in"));
    let warnings = Vec::from_iter(log.lines().filter(names_it));
    assert!(child.status.success(), "{child:?}");
    assert!(
        matches!(warnings[..], [one] if one.contains("This is expected")),
        "{log}"
    );
}

#[test]
#[ignore = "run by first_start_warns_once_per_input"]
fn logging_copy() {
    let Ok(copy) = std::env::var("COPY") else { return };
    let [bootstrap, id, input, output] = copy.split(' ').collect::<Vec<_>>()[..] else {
        panic!("{copy}")
    };
    tracing_subscriber::fmt().with_env_filter("warn").init();
    let (builder, state) = (StreamsBuilder::new(), TempDir::new().unwrap());
    builder.stream::<String, String>(input).to(output);
    let config = StreamsConfig::new(id, bootstrap).state_dir(state.path());
    let streams = KafkaStreams::new(builder.build().unwrap(), config).unwrap();
    streams.start().unwrap();
    wait_running(&streams);
    stop(&streams);
}

/// Only the instance with the old state directory can know of the loss.
#[test]
fn rule_2_5_an_instance_with_local_evidence_stops_the_other_instances() {
    let app = Local::new("lost-local", &[("in", 2), ("out", 1)], |builder, names| {
        builder.stream::<String, String>(names.of("in")).to(names.of("out"));
    });
    // In event-time order, even a paused instance commits its starting offsets, which then look like those after a reset.
    let app = app
        .with("streams.heartbeat.max.ms", "100")
        .with("processing.order", "arrival");
    send(&app, 0, &["a"]);
    finish(&app, &app.start(), 1);
    lose_offsets(&app);
    lose_copy(&app);
    let elsewhere = TempDir::new().unwrap();
    let other = app.instance_at(elsewhere.path());
    // It joins first, and processes nothing before the instance that knows has joined too.
    other.pause();
    other.start().unwrap();
    wait_running(&other);
    let error = wait_error(&app.start());
    assert!(error.contains("state directory"), "{error}");
    let error = wait_error(&other);
    assert!(error.contains("requested an application shutdown"), "{error}");
    assert_eq!(app.records("out").len(), 1);
}

/// Under at-least-once the first instance has written to the internal topics and has committed none of that. Only in arrival
/// order do records pass a repartition topic before a commit.
#[test]
fn a_first_start_is_not_stopped_by_what_other_instances_have_written() {
    for (guarantee, order, interval_ms) in [
        ("exactly_once_v2", "event_time", "100"),
        ("at_least_once", "event_time", "100"),
        ("at_least_once", "arrival", "600000"),
    ] {
        let app = rekeyed_count("first-start", 4)
            .with("processing.order", order)
            .with("processing.guarantee", guarantee)
            .with("commit.interval.ms", interval_ms)
            .with("commit.adaptive", "false")
            .with("streams.heartbeat.max.ms", "100")
            .with("num.stream.threads", "2");
        send(&app, 0, &["a"]);
        let first = app.start_running();
        app.kafka()
            .collector()
            .wait_for_count(app.name("out"), 1, LIMIT)
            .unwrap();
        let elsewhere = TempDir::new().unwrap();
        let second = app.instance_at(elsewhere.path());
        second.start().unwrap();
        wait_running(&second);
        stop(&first);
        (1..4).for_each(|partition| send(&app, partition, &["a"]));
        finish(&app, &second, 4);
        assert_eq!(totals(&app), "a=4");
    }
}

#[test]
fn input_that_was_deleted_unread_is_skipped_only_with_a_reset_policy() {
    let app = stateless("deleted-unread");
    send(&app, 0, &["a"]);
    finish(&app, &app.start(), 1);
    send(&app, 0, &["b", "c"]);
    cut_partition(&app, 0, 2);
    let app = app.with("auto.offset.reset", "none");
    let error = wait_error(&app.start());
    assert!(error.contains("set auto.offset.reset"), "{error}");
    let app = app.with("auto.offset.reset", "earliest");
    finish(&app, &app.start(), 2);
}

#[test]
fn offsets_that_were_set_to_zero_stop_an_instance_without_local_state() {
    let app = Local::new("rewound-elsewhere", &[("in", 1), ("out", 1)], |builder, names| {
        let grouped = builder.stream::<String, String>(names.of("in")).group_by_key();
        grouped.count("c").to_stream().to(names.of("out"));
    });
    send(&app, 0, &["a", "a", "a"]);
    finish(&app, &app.start(), 3);
    let mut offsets = offsets_of(&app);
    offsets.iter_mut().for_each(|offset| offset.offset = 0);
    set_by_hand(&app, &offsets);
    app.wipe();
    reset_as_printed(&wait_error(&app.start()));
    finish(&app, &app.start(), 6);
    assert_eq!(totals(&app), "a=3");
}

#[test]
fn deleted_repartition_topic_blocks_startup_until_reset_or_accepted() {
    for is_reset in [false, true] {
        let app = Local::new("deleted-repartition", &[("in", 1), ("out", 1)], |builder, names| {
            let stream = builder.stream::<String, String>(names.of("in"));
            stream.repartition_with(Repartitioned::named("r")).to(names.of("out"));
        });
        send(&app, 0, &["a"]);
        finish(&app, &app.start(), 1);
        let topic = format!("{}-r-repartition", app.id);
        app.kafka().topics().delete(&topic).unwrap();
        let is_forgotten = || Ok(offsets_of(&app).iter().all(|offset| offset.topic != topic));
        wait_until("the topic's offsets to be deleted", LIMIT, is_forgotten).unwrap();
        send(&app, 0, &["b"]);
        let error = wait_error(&app.start());
        assert!(error.contains(&format!("{topic} was deleted")), "{error}");
        if is_reset {
            reset_as_printed(&error);
            finish(&app, &app.start(), 3);
        } else {
            finish(&app, &start_with_printed(&app, &error, "allow.input.replay"), 2);
        }
    }
}
