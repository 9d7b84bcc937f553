//! A replay meets records that were redriven to its input.

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use streams_core::dead_letters::REDRIVEN_HEADER;
use streams_dsl::prelude::*;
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

    assert_warns(
        app.own("explain --store c --key late"),
        "1 of 8 records changed this key",
    );
    assert_succeeds(app.own(&format!("reprocess --as {}2 --output-suffix .again --apply", app.id)));
    let again = app.kafka().collect(&format!("{}.again", app.name("out"))).unwrap();
    let late = again.iter().rfind(|record| record.key.as_deref() == Some(b"late"));
    assert_eq!(late.unwrap().value, Some(1_i64.to_be_bytes().to_vec()));
}

/// Bills usage by the hour, at the price of its value. Both are in `in`, and the lookup follows a repartition topic.
fn bill_by_price(builder: &StreamsBuilder, id: &str) {
    let input = builder.stream::<String, String>(&format!("{id}.in"));
    let prices = input
        .filter(|key, _| key == "price")
        .map(|_, sku| (sku.clone(), Some(3_i64)));
    let usage = input.filter(|key, _| key != "price").select_key(|_, sku| sku.clone());
    let price = |_: &String, _: &String, price: Option<&i64>| price.copied().ok_or(BoxError::from("no price"));
    let priced = usage.try_left_join_table(&prices.to_table::<i64>("prices"), price);
    let hours = priced.group_by_key().windowed_by(TimeWindows::of(HOUR).grace(MINUTE));
    let sums = hours
        .emit_strategy(EmitStrategy::OnWindowClose)
        .reduce(|_, cents, sum| sum + cents, "sums");
    sums.to_stream()
        .select_key(|hour, _| hour.key.clone())
        .to(&format!("{id}.out"));
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn reprocess_and_explain_count_a_record_that_was_redriven_after_a_repartition() {
    let app = Service::new(bill_by_price).with_dead_letters();
    let wait_for_letters = |count| {
        let (streams, collector) = (app.start(), app.kafka().collector());
        collector
            .wait_for_count(app.name("side"), count, streams_tests::local::LIMIT)
            .unwrap();
        finish(&app, &streams, 0);
    };
    app.produce(
        "in",
        &[
            ("ann", Some("cpu"), 1_000),
            ("price", Some("cpu"), 2_000),
            ("ann", Some("cpu"), 3_000),
        ],
    );
    wait_for_letters(1);
    app.savepoint("create");
    assert_warns(app.own("dlq redrive --apply"), "1 records redriven");
    // The redrive and the task have each written a note.
    wait_for_letters(3);
    app.produce("in", &[("ann", Some("cpu"), 7_200_000)]);
    finish(&app, &app.start(), 1);
    assert_eq!(totals(&app), "cpu=6");

    assert_warns(app.own("reprocess --compare"), "1 equal, 0 changed");
    let (_, explained) = app.own("explain --store sums --key cpu");
    assert!(
        explained.contains("00:00:00Z = 6") && !explained.contains("differs"),
        "{explained}"
    );

    let savepoints = Savepoints::new(streams_snapshots::savepoint_storage(app.location()).unwrap(), &app.id);
    let preview = format!(
        "reprocess --as {}2 --savepoint {}",
        app.id,
        savepoints.newest().unwrap().name
    );
    for command in [&preview, "savepoint restore --replace"] {
        assert_warns(
            app.own(&app.located(command)),
            "redriven to a repartition topic after it",
        );
    }
}

#[test]
fn a_copy_replaces_no_later_record_in_a_table_or_a_compacted_topic() {
    let table = Service::new(|builder, id| {
        let rows = builder.table::<String, i64>(&format!("{id}.in"));
        rows.to_stream().to(&format!("{id}.out"));
    });
    let stream = Service::new(|builder, id| {
        let rows = builder.stream::<String, Option<i64>>(&format!("{id}.side"));
        rows.to(&format!("{id}.out"));
    });
    stream
        .kafka()
        .create_topic(stream.name("side"), 1, &[("cleanup.policy", "compact")])
        .unwrap();
    for (app, input, exit_code, cause) in [(table, "in", 0, "a later row"), (stream, "side", 1, "is compacted")] {
        let app = app.with("deserialization.exception.handler", "LogAndContinueExceptionHandler");
        app.produce(
            input,
            &[
                ("deleted", Some("x"), 1_000),
                ("last", Some("x"), 1_000),
                ("deleted", None, 2_000),
            ],
        );
        finish(&app, &app.start(), 1);
        let planned = app.own("dlq redrive");
        assert!(planned.1.contains("1 records would be redriven"), "{planned:?}");
        assert_exits(planned, exit_code, cause);
    }
}

#[test]
fn a_redriven_row_reaches_a_sibling_but_does_not_bring_a_deleted_key_back() {
    static PARSES: AtomicBool = AtomicBool::new(false);
    let app = Service::new(|builder, id| {
        let (input, output) = (format!("{id}.in"), format!("{id}.out"));
        let plans = builder.stream::<String, Option<String>>(&input);
        let plans = plans.try_map_values(|_, plan| match plan {
            Some(_) if !PARSES.load(Ordering::Relaxed) => Err("unknown plan".into()),
            _ => Ok(plan.as_ref().map(|_| 1_i64)),
        });
        plans.to_table::<i64>("plans").to_stream().to(&output);
        plans.select_key(|key, _| format!("audit-{key}")).to(&output);
    });
    let app = app.with_dead_letters();
    let gold = Some("gold");
    app.produce(
        "in",
        &[("acme", gold, 1_000), ("zeta", gold, 1_000), ("acme", None, 2_000)],
    );
    finish(&app, &app.start(), 2);
    PARSES.store(true, Ordering::Relaxed);
    assert_warns(app.own("dlq redrive --apply"), "2 records redriven");
    finish(&app, &app.start(), 5);
    let written = app.kafka().collect(app.name("out")).unwrap();
    let rows = written.iter().filter(|record| record.value.is_some());
    let mut keys = Vec::from_iter(rows.map(|record| str::from_utf8(record.key.as_deref().unwrap()).unwrap()));
    keys.sort_unstable();
    assert_eq!(keys, ["audit-acme", "audit-zeta", "zeta"]);
}

/// Counts by the hour. The records that miss their window go to `side`.
fn count_with_grace(builder: &StreamsBuilder, id: &str, grace: Duration) {
    let input = builder.stream::<String, String>(&format!("{id}.in"));
    let hours = input.group_by_key().windowed_by(TimeWindows::of(HOUR).grace(grace));
    let hours = hours.emit_strategy(EmitStrategy::OnWindowClose);
    let counts = hours.count("c");
    hours
        .late(&counts)
        .select_key(|hour, _| hour.key.clone())
        .to(&format!("{id}.side"));
    counts
        .to_stream()
        .select_key(|hour, _| hour.key.clone())
        .to(&format!("{id}.out"));
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn a_record_that_is_late_only_in_a_comparison_gives_no_correction() {
    let app = Service::new(|builder, id| count_with_grace(builder, id, HOUR)).with_side_topic();
    // The application counts the minute 171 and not the minute 2. With less grace, both are late.
    let minutes = [1, 130, 2, 170, 200, 171, 400];
    app.produce("in", &minutes.map(|minute| ("ann", Some("x"), minute * 60_000)));
    finish(&app, &app.start(), 3);
    let stray = NewRecord::new("bob", 1_i64.to_be_bytes()).at(60_000);
    app.kafka().produce(app.name("out"), [stray]).unwrap();

    let builder = StreamsBuilder::new();
    count_with_grace(&builder, &app.id, MINUTE);
    let command = "reprocess --compare --format jsonl".split(' ');
    let printed = streams_cli::ask(command, Some((&app.config(), &builder.build().unwrap())));
    assert!(
        printed.out.lines().count() == 1 && printed.out.contains("bob"),
        "{}{}",
        printed.out,
        printed.err
    );
    assert!(
        printed.err.contains("unverified, because records were late"),
        "{}",
        printed.err
    );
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
