//! A changelog is deleted.

use streams_core::kafka::reset::Reset;
use streams_dsl::StreamsConfig;
use streams_tests::local::{LIMIT, Local, stop, wait_error, wait_running};
use tempfile::TempDir;

use super::{finish, offsets_of, reset_as_printed, send, set_by_hand, start_with_printed, totals};
use crate::cases::counting;

/// An application that has counted a=2 and has lost its changelog since.
fn without_changelog(app: Local) -> Local {
    send(&app, 0, &["a", "a"]);
    finish(&app, &app.start(), 2);
    app.kafka().topics().delete(&app.changelog("c")).unwrap();
    send(&app, 0, &["a"]);
    app
}

#[test]
fn rule_2_4c_deleted_changelog_stops_instances_without_local_state_too() {
    let app = without_changelog(counting("deleted-two", 1).with("streams.heartbeat.max.ms", "100"));
    let elsewhere = TempDir::new().unwrap();
    let (first, second) = (app.start(), app.instance_at(elsewhere.path()));
    second.start().unwrap();
    let errors = [wait_error(&first), wait_error(&second)];
    for error in &errors {
        assert!(error.contains(&app.changelog("c")), "{error}");
    }
    assert_eq!(totals(&app), "a=2");
    reset_as_printed(&errors[0]);
    finish(&app, &app.start(), 5);
    assert_eq!(totals(&app), "a=3");
}

#[test]
fn rule_2_4c_changelog_deleted_while_running_stops_the_next_owner() {
    let app = counting("deleted-running", 1).with("streams.heartbeat.max.ms", "100");
    send(&app, 0, &["a", "a"]);
    let owner = app.start_running();
    app.wait_committed(&owner, "in", 2);
    let elsewhere = TempDir::new().unwrap();
    let other = app.instance_at(elsewhere.path());
    other.start().unwrap();
    wait_running(&other);
    app.kafka().topics().delete(&app.changelog("c")).unwrap();
    // It may have stopped by itself already.
    owner.close(LIMIT);
    send(&app, 0, &["a"]);
    let error = wait_error(&other);
    assert!(error.contains(&app.changelog("c")), "{error}");
    assert_eq!(totals(&app), "a=2");
}

#[test]
fn rule_2_4c_state_left_by_a_remote_reset_is_reported() {
    let app = counting("left-over", 1);
    send(&app, 0, &["a", "a"]);
    finish(&app, &app.start(), 2);
    let elsewhere = TempDir::new().unwrap();
    let config = StreamsConfig::new(&app.id, app.kafka().bootstrap()).state_dir(elsewhere.path());
    Reset::new(config).apply().unwrap();
    let error = wait_error(&app.start());
    assert!(error.contains("delete the local state of task 0_0"), "{error}");
    app.wipe();
    finish(&app, &app.start(), 4);
    assert_eq!(totals(&app), "a=2");
}

#[test]
fn rule_2_4c_store_loss_needs_accepting_only_once() {
    let app = counting("deleted-accepted", 1).with("processing.guarantee", "at_least_once");
    let app = app.with("group.protocol", "classic");
    send(&app, 0, &["a", "a"]);
    finish(&app, &app.start(), 2);
    app.kafka().topics().delete(&app.changelog("c")).unwrap();
    let error = wait_error(&app.start());
    assert!(error.contains("delete the local state"), "{error}");
    app.wipe();
    let before = offsets_of(&app);
    let streams = start_with_printed(&app, &error, "allow.lost.stores");
    stop(&streams);
    assert_ne!(
        offsets_of(&app),
        before,
        "the new changelog is recorded without any input"
    );
    send(&app, 0, &["a"]);
    finish(&app, &app.start(), 3);
    assert_eq!(totals(&app), "a=1");

    app.kafka().topics().delete(&app.changelog("c")).unwrap();
    app.wipe();
    let app = app.with("allow.lost.stores", "c");
    let error = wait_error(&app.start());
    assert!(error.contains("`allow.lost.stores=c:2`"), "{error}");
}

/// The offsets have no topic id, like those of the first release. Only the local state shows the loss.
#[test]
fn rule_2_4c_local_state_detects_loss_without_a_topic_id() {
    let app = without_changelog(counting("deleted-bare", 1));
    set_by_hand(&app, &offsets_of(&app));
    let error = wait_error(&app.start());
    assert!(error.contains("delete the local state of task 0_0"), "{error}");
    std::fs::remove_dir_all(app.state.path().join(&app.id).join("rust-v1/0_0")).unwrap();
    let streams = app.start();
    wait_running(&streams);
    finish(&app, &streams, 3);
    assert_eq!(totals(&app), "a=1");
}
