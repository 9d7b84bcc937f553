//! A replay meets records that were redriven to its input.

use std::sync::atomic::{AtomicBool, Ordering};

use streams_core::dead_letters::REDRIVEN_HEADER;
use streams_dsl::StreamsBuilder;
use streams_dsl::savepoint::{Restore, Savepoints};
use streams_testkit::NewRecord;

use super::service::{Service, assert_exits, assert_fails, assert_succeeds};
use super::{finish, offsets_of, send, totals};
use crate::permissions::strict_broker;

static IS_FIXED: AtomicBool = AtomicBool::new(false);

fn count_good(builder: &StreamsBuilder, id: &str) {
    let input = builder.stream::<String, String>(&format!("{id}.in"));
    let good = input.peek(|key, _| assert!(key == "good" || IS_FIXED.load(Ordering::Relaxed)));
    good.group_by_key().count("c").to_stream().to(&format!("{id}.out"));
}

#[track_caller]
fn assert_warns((exit_code, output): (u8, String), warning: &str) {
    assert!(exit_code == 0 && output.contains(warning), "{exit_code}: {output}");
}

#[test]
fn a_restore_a_reset_and_a_reprocessing_count_a_redriven_record_once() {
    let app = Service::new(count_good).with_dead_letters();
    send(&app, 0, &["early", "good"]);
    finish(&app, &app.start(), 1);
    app.savepoint("create");
    app.produce("in", &[("late", Some("2"), 2_000), ("good", Some("3"), 3_000)]);
    finish(&app, &app.start(), 2);
    IS_FIXED.store(true, Ordering::Relaxed);
    assert_warns(app.own("dlq redrive --apply"), "2 records redriven");
    finish(&app, &app.start(), 4);
    assert_eq!(totals(&app), "early=1 good=2 late=1");

    // The savepoint lacks `early`, and the replay reads the original of `late`.
    app.savepoint("restore --replace --apply");
    app.produce("in", &[("last", Some("4"), 4_000)]);
    finish(&app, &app.start(), 8);
    assert_eq!(totals(&app), "early=1 good=2 last=1 late=1");

    assert_succeeds(app.own("reset --apply"));
    app.produce("in", &[("last", Some("5"), 5_000)]);
    finish(&app, &app.start(), 14);
    assert_eq!(totals(&app), "early=1 good=2 last=2 late=1");
    assert_warns(app.own("dlq redrive --apply"), "no records redriven");

    assert_succeeds(app.own(&format!("reprocess --as {}2 --output-suffix .again --apply", app.id)));
    let again = app.kafka().collect(&format!("{}.again", app.name("out"))).unwrap();
    let late = again.iter().rfind(|record| record.key.as_deref() == Some(b"late"));
    assert_eq!(late.unwrap().value, Some(1_i64.to_be_bytes().to_vec()));
}

#[test]
fn no_replay_doubles_the_copy_of_an_earlier_release_silently() {
    let app = Service::new(count_good).with_dead_letters();
    let (input, letters) = (app.name("in"), app.name("side"));
    app.produce("in", &[("good", Some("0"), 500), ("good", Some("1"), 1_000)]);
    finish(&app, &app.start(), 2);
    app.savepoint("create");
    let savepoints = Savepoints::new(streams_snapshots::savepoint_storage(app.location()).unwrap(), &app.id);
    let name = savepoints.newest().unwrap().name;
    app.produce("in", &[("good", Some("2"), 2_000), ("good", Some("3"), 3_000)]);
    let note = NewRecord::new("", "").header(REDRIVEN_HEADER, format!("{input}-0@0,2"));
    app.kafka().produce(letters, [note]).unwrap();

    // Only the second of those records is replayed together with its copy.
    let (offsets, doubled) = (offsets_of(&app), format!("copies: {input}-0@2"));
    let restore = app.located(&format!("savepoint restore {name} --replace --apply"));
    assert_fails(app.own(&restore), &format!("{doubled}. "));
    assert_eq!((offsets_of(&app), savepoints.list().unwrap().len()), (offsets, 1));
    Restore::new(&savepoints, &name, &app.topology(), &app.config())
        .subset()
        .plan(|_| {})
        .unwrap();
    assert_warns(
        app.own(&app.located(&format!("reprocess --as {}2 --savepoint {name}", app.id))),
        &format!("{input}-0@2"),
    );
    assert_warns(app.own("reset"), &format!("copies: {input}-0@0, {input}-0@2"));

    let mirror = Service::on(strict_broker(), &app.id, count_good).with_dead_letters();
    mirror.kafka().topics().delete(letters).unwrap();
    mirror.mirror(app.kafka(), input);
    let plan = app.located("savepoint restore --copy-complete");
    assert_warns(mirror.own(&plan), "a redrive can go unnoticed");
    mirror.mirror(app.kafka(), letters);
    assert_fails(mirror.own(&plan), &format!("{doubled}. "));
    assert_succeeds(mirror.own(&format!("{plan} --new-input {input}")));
    assert_succeeds(app.own(&format!("{restore} --accept-redriven")));
}

#[test]
fn the_dead_letter_of_an_earlier_release_is_redriven_after_the_upgrade() {
    let app = Service::new(|builder, id| {
        let input = builder.stream::<String, String>(&format!("{id}.in"));
        input.for_each(|key, _| assert_eq!(key, "good"));
        let counts = input.filter(|_, _| true).named("price").group_by_key().count("c");
        counts.to_stream().to(&format!("{id}.out"));
    });
    let app = app.with_dead_letters();
    send(&app, 0, &["good"]);
    finish(&app, &app.start(), 1);
    let mut letter = NewRecord::new("failed", "1").at(1_000);
    for (name, value) in [
        ("exception", "ProcessingException"),
        ("topic", app.name("in")),
        ("partition", "0"),
        ("offset", "0"),
        ("operator", "price"),
        ("reason", "failed"),
    ] {
        letter = letter.header(format!("__streams.errors.{name}"), value);
    }
    app.kafka().produce(app.name("side"), [letter]).unwrap();
    app.edit_metadata(|_, metadata| metadata.entries.retain(|key, _| !key.starts_with("pass:")));
    assert_exits(
        app.plain(&format!("dlq redrive --apply --dlq {}", app.name("side"))),
        1,
        "release 0.2.0 or later",
    );

    // The new release commits without any input.
    let streams = app.start();
    let is_foreign = || Ok(app.own("dlq redrive --apply").1.contains("has dropped fewer records"));
    streams_testkit::wait_until("the upgrade", streams_tests::local::LIMIT, is_foreign).unwrap();
    finish(&app, &streams, 1);

    app.edit_metadata(|_, metadata| metadata.entries.extend([("~drop/0_0/failed".into(), 1)]));
    assert_warns(app.own("dlq redrive --apply"), "1 records redriven");
    finish(&app, &app.start(), 2);
    assert_eq!(totals(&app), "failed=1 good=1");
    assert_warns(app.own("dlq redrive"), "no records would be redriven");
}

#[test]
fn an_own_topic_does_not_lose_a_redriven_record() {
    let app = Service::new(|builder, id| {
        let [input, output] = ["in", "out"].map(|name| format!("{id}.{name}"));
        builder.stream::<String, String>(&input).to(&output);
        builder
            .stream::<String, String>(&output)
            .for_each(|key, _| assert_eq!(key, "good"));
    });
    let app = app.with_dead_letters().with("processing.order", "arrival");
    let output = app.name("out");
    let (_, acls) = app.own("describe --acls --savepoints");
    let is_written = |topic| acls.contains(&format!("--operation Write --topic {}", app.name(topic)));
    assert_eq!(["in", "out", "side"].map(is_written), [false, true, false], "{acls}");
    assert!(
        acls.contains(&format!(
            "DescribeConfigs --operation Read --topic {}",
            app.name("side")
        )),
        "{acls}"
    );

    send(&app, 0, &["bad"]);
    let streams = app.start();
    app.kafka()
        .collector()
        .wait_for_count(app.name("side"), 1, streams_tests::local::LIMIT)
        .unwrap();
    finish(&app, &streams, 1);
    app.savepoint("create");
    assert_succeeds(app.own("dlq redrive --apply"));
    let restore = app.located(&format!("savepoint restore --replace --own {output}"));
    assert_fails(app.own(&restore), &format!("would skip their copies: {output}-0@0"));
}
