//! Retention has cut an input from which the state was computed.

use streams_core::codec::CommitMetadata;
use streams_core::topology::{cumulative_input, is_reserved, savepoints_topic};
use streams_dsl::StreamsBuilder;
use streams_dsl::internal::attach;
use streams_testkit::NewRecord;
use streams_tests::local::wait_error;

use super::service::{Build, Service, assert_fails, assert_succeeds, count};
use super::{cut_partition, finish, lose_offsets, offsets_of, printed, run, send, totals};

const CUT: &str = "below offset 1 were deleted";

pub(super) fn cumulative(builder: &StreamsBuilder, id: &str) {
    attach(builder, cumulative_input(&format!("{id}.in")));
    count(builder, id);
}

/// Counts a=2.
fn counted(build: Build) -> Service {
    let app = Service::new(build);
    send(&app, 0, &["a", "a"]);
    finish(&app, &app.start(), 2);
    app
}

pub(super) fn cut(app: &Service, offset: i64) {
    cut_partition(app, 0, offset);
}

#[test]
fn a_reset_keeps_state_that_cannot_be_recomputed() {
    let app = counted(cumulative);
    assert_succeeds(app.own("reset"));
    app.savepoint("create");
    cut(&app, 1);
    let offsets = offsets_of(&app);
    assert_fails(app.own("reset --apply"), CUT);
    assert_fails(app.plain("reset --apply"), CUT);
    assert_eq!(lose_offsets(&app), offsets);

    let error = wait_error(&app.start());
    let (restore, reset) = (
        printed(&error, "streams savepoint restore"),
        printed(&error, "streams reset"),
    );
    assert!(error.find(restore) < error.find(reset), "{error}");
    assert_fails(run(reset), CUT);
    assert_eq!(app.stored_counts("c")["a"], "2");
    app.savepoint(restore);
    send(&app, 0, &["a"]);
    finish(&app, &app.start(), 3);
    assert_eq!(totals(&app), "a=3");

    assert_succeeds(run(&format!("{reset} {}", printed(&run(reset).1, "--accept"))));
    finish(&app, &app.start(), 5);
    assert_eq!(totals(&app), "a=2");
}

#[test]
fn a_stateless_replay_reports_missing_history() {
    let app = Service::new(|builder, id| {
        let input = format!("{id}.in");
        builder
            .require_history(&input)
            .stream::<String, String>(&input)
            .to(&format!("{id}.out"));
    });
    send(&app, 0, &["a", "a"]);
    cut(&app, 1);
    let (exit_code, output) = app.own(&format!("reprocess --as {}2 --apply", app.id));
    assert!(
        exit_code == 1 && output.contains("history that may be lost"),
        "{output}"
    );
}

#[test]
fn a_reset_keeps_any_store_whose_input_is_cut() {
    let app = counted(count);
    cut(&app, 1);
    let offsets = offsets_of(&app);
    assert_fails(app.plain("reset --apply"), CUT);
    assert_fails(app.own("reset --apply"), CUT);
    assert_fails(app.own("reset --to-time 0 --apply"), CUT);
    assert_eq!(offsets_of(&app), offsets);
    assert_succeeds(app.own("reset --to-latest"));
    assert_succeeds(app.own("reset --accept-missing-history"));
    // Metering needs all its input, even in releases that did not record that.
    app.kafka()
        .create_topic(&app.changelog("metering-ledger"), 1, &[])
        .unwrap();
    assert_fails(app.plain("reset --to-latest --apply"), CUT);
}

#[test]
fn a_reset_needs_no_input_that_reaches_no_store() {
    let app = counted(|builder, id| {
        builder
            .stream::<String, String>(&format!("{id}.in"))
            .to(&format!("{id}.out"));
    });
    cut(&app, 1);
    assert_succeeds(app.plain("reset"));
    assert_succeeds(app.own("reset"));
}

#[test]
fn finite_retention_of_required_history_refuses_only_a_first_start() {
    let app = Service::new(|builder, id| count(builder.require_history(&format!("{id}.in")), id));
    let keep = |ms| {
        let topics = app.kafka().topics();
        topics.replace_configs(app.name("in"), &[("retention.ms", ms)]).unwrap();
    };
    keep("4000000000000");
    send(&app, 0, &["a"]);
    for _ in 0..2 {
        let error = wait_error(&app.start());
        assert!(error.contains("'retention.ms=-1'"), "{error}");
    }
    keep("-1");
    finish(&app, &app.start(), 1);
    keep("4000000000000");
    send(&app, 0, &["a"]);
    finish(&app, &app.start(), 2);
}

#[test]
fn the_doctor_compares_retention_with_the_newest_savepoint() {
    let app = Service::new(cumulative);
    let now_ms = i64::try_from(std::time::UNIX_EPOCH.elapsed().unwrap().as_millis()).unwrap();
    app.produce("in", &[("a", Some("a"), now_ms)]);
    finish(&app, &app.start(), 1);
    assert_eq!(app.findings("savepoint"), [""; 0]);
    app.kafka()
        .topics()
        .replace_configs(app.name("in"), &[("retention.ms", "36000000")])
        .unwrap();
    let topic = savepoints_topic(&app.id);
    assert!(
        is_reserved(&app.topology(), &app.config(), &topic),
        "a pattern could match it"
    );
    app.kafka().create_topic(&topic, 1, &[]).unwrap();
    assert_eq!(app.findings("savepoint"), ["warning"]);
    for (hours, expected) in [(11, "error"), (6, "warning"), (4, "")] {
        app.kafka()
            .produce(
                &topic,
                [NewRecord::new("newest", "name").at(now_ms - hours * 3_600_000)],
            )
            .unwrap();
        assert_eq!(app.findings("savepoint").concat(), expected, "{hours} h");
    }
}

#[test]
fn a_reset_keeps_state_from_a_replaced_input() {
    let old = counted(cumulative);
    let new = Service::new(cumulative);
    crate::topics::grow(new.name("in"), 2);
    let line = format!(
        "reshard --as {} --input {}={} --apply",
        new.id,
        old.name("in"),
        new.name("in")
    );
    let printed = streams_cli::ask(line.split(' '), Some((&old.config(), &new.topology())));
    assert_succeeds((printed.exit_code, printed.out + &printed.err));
    send(&new, 0, &["a"]);
    finish(&new, &new.start(), 1);
    assert_eq!(totals(&new), "a=3");
    assert_fails(new.plain("reset --apply"), "has replaced another input");
}

#[test]
fn a_reset_takes_the_cutover_of_a_lost_group_from_the_copy() {
    let app = Service::new(count)
        .with("processing.order", "log_time")
        .with("log.time.cutover", "5000");
    send(&app, 0, &["a"]);
    finish(&app, &app.start(), 1);
    lose_offsets(&app);
    assert_succeeds(app.own("reset --apply"));
    let metadata = CommitMetadata::decode(&offsets_of(&app)[0].metadata).unwrap();
    assert_eq!(metadata.cutover_ms(), Some(5_000));
}
