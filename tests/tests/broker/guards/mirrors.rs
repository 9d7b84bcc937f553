//! An application starts on a mirror of its cluster.

use streams_tests::local::wait_error;
use streams_tests::{broker, unique};

use super::history::cumulative;
use super::service::{Build, Service, assert_exits, assert_fails, count};
use super::{finish, offsets_of, printed, reset_as_printed, send, set_by_hand, set_with_metadata, totals};
use crate::permissions::strict_broker;

/// Returns an application that has processed two records, and its twin on a cluster with a copy of those and a third.
fn mirrored(build: Build) -> (Service, Service) {
    let id = unique("mirrored");
    let [old, new] = [strict_broker(), broker()].map(|kafka| Service::on(kafka, &id, build));
    send(&old, 0, &["a", "a"]);
    finish(&old, &old.start(), 2);
    new.mirror(old.kafka(), old.name("in"));
    send(&new, 0, &["a"]);
    (old, new)
}

fn sync_input_offsets(old: &Service, new: &Service) {
    let offsets = offsets_of(old);
    set_with_metadata(
        new,
        offsets.iter().filter(|at| at.topic == old.name("in")),
        str::to_owned,
    );
}

fn assert_stops(app: &Service) -> String {
    let error = wait_error(&app.start());
    assert!(
        error.contains("copied from another cluster") && !error.contains("marker"),
        "{error}"
    );
    printed(&error, "streams savepoint restore");
    assert_eq!(app.findings("mirrored"), ["error"]);
    assert_eq!(totals(app), "");
    error
}

#[test]
fn mirrored_offsets_without_state_stop_the_application() {
    let (old, new) = mirrored(cumulative);
    sync_input_offsets(&old, &new);
    assert_stops(&new);
    assert_exits(new.plain("doctor"), 1, "copied from another cluster");
    assert_fails(new.plain("reset --apply"), "is a copy");
    assert_fails(new.own("reprocess --as again"), "has replaced another topic");
    let offsets = offsets_of(&new);
    set_with_metadata(&new, &offsets, |text| text[..text.len() - 5].to_owned());
    assert_eq!(new.findings("damaged-metadata"), ["error"]);
    // An operator may choose the same offsets.
    set_by_hand(&new, &offsets);
    finish(&new, &new.start(), 1);
    assert_eq!(totals(&new), "a=1");
}

#[test]
fn a_mirror_of_all_topics_stops_the_application() {
    let (old, new) = mirrored(count);
    for topic in old.kafka().topics().list().unwrap() {
        if topic.starts_with(&format!("{}-", old.id)) {
            new.mirror(old.kafka(), &topic);
        }
    }
    assert_stops(&new);
    set_with_metadata(&new, &offsets_of(&old), str::to_owned);
    reset_as_printed(&assert_stops(&new));
    finish(&new, &new.start(), 3);
    assert_eq!(totals(&new), "a=3");
}

#[test]
fn a_stateless_application_continues_at_mirrored_offsets() {
    let (old, new) = mirrored(|builder, id| {
        builder
            .stream::<String, String>(&format!("{id}.in"))
            .to(&format!("{id}.out"));
    });
    sync_input_offsets(&old, &new);
    assert_eq!(new.findings("mirrored"), [""; 0]);
    finish(&new, &new.start(), 1);
}
