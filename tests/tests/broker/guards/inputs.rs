//! An input is deleted and created again while the application is down.

use streams_core::kafka::group::{EmptyGroupOutcome, set_offsets};
use streams_core::upgrade::GroupOffset;
use streams_testkit::wait_until;
use streams_tests::local::{LIMIT, Local, wait_error};

use super::{finish, group, offsets_of, send, set_by_hand, start_with_printed, totals};

/// Processes 5 records, and replaces the input by a new topic with 8. Returns the offsets of the old topic.
fn recreate_input(app: &Local) -> Vec<GroupOffset> {
    send(app, 0, &["a"; 5]);
    finish(app, &app.start(), 5);
    let offsets = offsets_of(app);
    app.kafka().topics().delete(app.name("in")).unwrap();
    let are_deleted = || Ok(offsets_of(app).is_empty());
    wait_until("the brokers to delete the offsets", LIMIT, are_deleted).unwrap();
    app.kafka().create_topic(app.name("in"), 1, &[]).unwrap();
    send(app, 0, &["a"; 8]);
    offsets
}

/// Commits the old offsets for the new topic, as an instance does that has not noticed the change.
fn commit_late(app: &Local, offsets: &[GroupOffset]) {
    let is_set = || Ok(set_offsets(&group(app), offsets).unwrap() == EmptyGroupOutcome::Done);
    wait_until("the offsets to be set", LIMIT, is_set).unwrap();
}

#[test]
fn an_offset_of_the_deleted_topic_is_ignored() {
    for guarantee in ["exactly_once_v2", "at_least_once"] {
        let app = Local::new("recreated-copy", &[("in", 1), ("out", 1)], |builder, names| {
            builder.stream::<String, String>(names.of("in")).to(names.of("out"));
        });
        let app = app.with("processing.guarantee", guarantee);
        let app = app.with("commit.interval.ms", "100");
        commit_late(&app, &recreate_input(&app));
        app.wipe();
        let streams = app.start();
        app.wait_committed(&streams, "in", 8);
        assert_eq!(app.records("out").len(), 5 + 8, "{guarantee}");
        finish(&app, &streams, 5 + 8);
    }
}

#[test]
fn a_count_names_the_recreated_input_and_a_working_remedy() {
    let app = crate::cases::counting("recreated-count", 1);
    let old = recreate_input(&app);
    let cause = format!("the input {} was deleted and created again", app.name("in"));
    let stop = |evidence: &str| {
        let error = wait_error(&app.start());
        assert!(error.contains(&cause), "{evidence}: {error}");
        error
    };
    stop("the state directory");
    app.wipe();
    stop("the copy of the offsets");
    super::lose_copy(&app);
    commit_late(&app, &old);
    app.wipe();
    let error = stop("the offset's metadata");

    let at_start = |offset: &GroupOffset| GroupOffset {
        offset: 0,
        ..offset.clone()
    };
    set_by_hand(&app, &Vec::from_iter(old.iter().map(at_start)));
    app.wipe();
    finish(&app, &start_with_printed(&app, &error, "allow.input.replay"), 5 + 8);
    assert_eq!(totals(&app), "a=13");
}
