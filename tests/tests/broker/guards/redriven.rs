//! A replay meets records that were redriven to its input.

use std::sync::atomic::{AtomicBool, Ordering};

use streams_dsl::StreamsBuilder;
use streams_dsl::savepoint::{Restore, Savepoints};

use super::service::{Service, assert_fails, assert_succeeds};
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
fn no_replay_doubles_a_redriven_record_silently() {
    let app = Service::new(count_good).with_dead_letters();
    let (input, letters) = (app.name("in"), app.name("side"));
    send(&app, 0, &["early", "good"]);
    finish(&app, &app.start(), 1);
    app.savepoint("create");
    let savepoints = Savepoints::new(streams_snapshots::savepoint_storage(app.location()).unwrap(), &app.id);
    let name = savepoints.newest().unwrap().name;
    app.produce("in", &[("late", Some("2"), 2_000), ("good", Some("3"), 3_000)]);
    finish(&app, &app.start(), 2);
    IS_FIXED.store(true, Ordering::Relaxed);
    assert_warns(app.own("dlq redrive --apply"), "streams savepoint create");

    // Only `late` is replayed together with its copy.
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
        &doubled,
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

    app.savepoint("create");
    app.savepoint("restore --replace --apply");
    finish(&app, &app.start(), 4);
    assert_eq!(totals(&app), "early=1 good=2 late=1");
    assert_succeeds(app.own(&format!("{restore} --accept-redriven")));
    finish(&app, &app.start(), 8);
    assert_eq!(totals(&app), "early=1 good=2 late=2");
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
