//! A restore gives the right totals, or stops and names the risk.

use streams_dsl::prelude::*;
use streams_testkit::{Aging, Kafka, NewRecord, Transaction};
use streams_tests::local::{stop, wait_error};
use streams_tests::unique;

use super::service::{Build, Service, assert_exits, assert_fails, assert_succeeds};
use super::{finish, offsets_of, totals};
use crate::permissions::strict_broker;

const RESTORE: &str = "savepoint restore --replace --copy-complete --apply";

fn number(text: &str) -> i64 {
    text.parse().unwrap()
}

fn sum(amounts: &KStream<String, i64>, id: &str) {
    let sums = amounts
        .group_by_key()
        .aggregate(|| 0_i64, |_, amount, sum| sum + amount, "sums");
    sums.to_stream().to(&format!("{id}.out"));
}

fn units(builder: &StreamsBuilder, topic: &str) -> KStream<String, i64> {
    builder
        .stream::<String, String>(topic)
        .map_values(|_, text| number(text))
}

fn priced_from(builder: &StreamsBuilder, id: &str, usage: &str) {
    let prices = builder.table_with::<String, String>(&format!("{id}.side"), Consumed::default(), "prices");
    sum(
        &units(builder, usage).join_table(&prices, |_, units, price| units * number(price)),
        id,
    );
}

fn priced(builder: &StreamsBuilder, id: &str) {
    priced_from(builder, id, &format!("{id}.in"));
}

fn globally_priced(builder: &StreamsBuilder, id: &str) {
    let prices = builder.global_table::<String, String>(&format!("{id}.side"));
    let usage = units(builder, &format!("{id}.in"));
    sum(
        &usage.join_global(&prices, |key, _| key.clone(), |_, units, price| units * number(price)),
        id,
    );
}

fn write(app: &Service, topic: &str, value: &str, time_ms: i64) {
    app.produce(topic, &[("a", Some(value), time_ms)]);
}

fn copy(app: &Service, topic: &str, to: &Kafka, name: &str) {
    let records = app.records(topic).into_iter();
    to.produce(
        name,
        records.map(|it| NewRecord::new(it.key_text(), it.value_text()).at(it.timestamp)),
    )
    .unwrap();
}

/// Asserts that the restore stops before any change, and that the doctor knows why.
#[track_caller]
fn assert_stops(app: &Service, risk: &str) {
    let before = offsets_of(app);
    assert_fails(app.own(&app.located(RESTORE)), &format!("--accept {risk}"));
    assert_eq!(offsets_of(app), before);
    assert!(!app.savepoint("list").contains("replaced"));
    let (exit_code, _) = app.own("doctor --sample 0");
    assert_exits(
        app.own(&app.located("doctor --sample 0")),
        exit_code,
        &format!("--accept {risk}"),
    );
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn compacted_prices_stop_a_restore() {
    let kafka: &Kafka = Box::leak(Box::new(Kafka::start(Aging::broker()).unwrap()));
    let app = Service::on(kafka, &unique("priced"), priced).with("statestore.cache.max.bytes", "0");
    let prices = app.name("side");
    let configs = [
        ("cleanup.policy", "compact"),
        ("min.compaction.lag.ms", "9000000000000"),
    ];
    kafka.create_topic(prices, 1, &configs).unwrap();
    write(&app, "side", "3", 1_000);
    write(&app, "in", "10", 2_000);
    finish(&app, &app.start(), 1);
    app.savepoint("create");
    for (price, units, time_ms) in [("4", "100", 3_000), ("5", "1", 5_000)] {
        write(&app, "side", price, time_ms);
        write(&app, "in", units, time_ms + 1);
    }
    finish(&app, &app.start(), 3);
    assert_eq!(totals(&app), "a=435");
    // Markers and aborted records are no evidence.
    let aborted = Transaction::begin(kafka.bootstrap(), "sender").unwrap();
    aborted.send(prices, [NewRecord::new("a", "9").at(6_000)]).unwrap();
    aborted.abort().unwrap();
    let warning = app.savepoint("restore --replace");

    Aging::default().compact([prices]).apply(kafka).unwrap();
    assert_stops(&app, "compacted-input");
    assert!(warning.contains("min.compaction.lag.ms"), "{warning}");
    assert_succeeds(app.own(&app.located(&format!("{RESTORE} --accept compacted-input"))));
    finish(&app, &app.start(), 5);
    assert_eq!(totals(&app), "a=335");
}

#[test]
fn a_changed_global_table_stops_a_restore() {
    let app = Service::new(globally_priced).with_side_topic();
    write(&app, "side", "3", 1_000);
    write(&app, "in", "10", 2_000);
    finish(&app, &app.start(), 1);
    app.savepoint("create");
    write(&app, "in", "100", 3_000);
    write(&app, "side", "3", 4_000);
    app.savepoint("restore --replace");
    // Neither the timestamps nor, in the end, the rows show these changes.
    for price in ["5", "3"] {
        write(&app, "side", price, 1_000);
        assert_stops(&app, "changed-global-table");
    }
    let accepting = |risk| app.own(&app.located(&format!("{RESTORE} --accept {risk}")));
    assert_fails(accepting("compacted-input"), "--accept changed-global-table");
    let end = app.kafka().topics().end_offsets(app.name("out")).unwrap()[&0];
    assert_exits(
        accepting("changed-global-table"),
        0,
        &format!("{}-0@{end}", app.name("out")),
    );
    finish(&app, &app.start(), 2);
    assert_eq!(totals(&app), "a=330");

    let mirror = Service::on(strict_broker(), &app.id, globally_priced).with_side_topic();
    mirror.mirror(app.kafka(), app.name("in"));
    assert_fails(mirror.own(&app.located(RESTORE)), "--accept changed-global-table");
    write(&mirror, "side", "3", 1_000);
    assert_succeeds(mirror.own(&app.located(RESTORE)));
}

#[test]
fn a_prefixed_input_counts_once() {
    let app = Service::new(priced).with_side_topic();
    write(&app, "side", "3", 1_000);
    write(&app, "in", "10", 2_000);
    finish(&app, &app.start(), 1);
    let name = super::backups::create(&app, &app.located("savepoint create"));
    write(&app, "in", "5", 3_000);

    let prefixed: Build = |builder, id| priced_from(builder, id, &format!("east.{id}.in"));
    let mirror = Service::on(strict_broker(), &app.id, prefixed).with_side_topic();
    let (old, new) = (app.name("in"), format!("east.{}", app.name("in")));
    mirror.kafka().create_topic(&new, 1, &[("retention.ms", "-1")]).unwrap();
    copy(&app, "in", mirror.kafka(), &new);
    copy(&app, "side", mirror.kafka(), app.name("side"));
    let (restore, flag) = (app.located(RESTORE), format!("--input {old}={new}"));
    assert_fails(mirror.own(&restore), &flag);
    for (wrong, cause) in [
        (format!("typo={new}"), "typo is not an input of the savepoint"),
        (format!("{old}=typo"), "does not read typo"),
        (format!("{old}={}", app.name("side")), "two inputs"),
    ] {
        assert_fails(mirror.own(&format!("{restore} --input {wrong}")), cause);
    }
    let id = unique("again");
    let reprocess = app.located(&format!(
        "reprocess --as {id} --savepoint {name} --output-suffix=-again"
    ));
    let first = format!("savepoint restore {name} --as {id} --copy-complete --apply");
    assert_fails(mirror.own(&reprocess), &first);
    assert_succeeds(mirror.own(&app.located(&format!("{first} {flag}"))));
    assert_succeeds(mirror.own(&reprocess));
    assert_succeeds(mirror.own(&format!("{restore} {flag}")));
    finish(&mirror, &mirror.start(), 1);
    assert_eq!(totals(&mirror), "a=45");
}

#[test]
fn a_copy_beside_a_new_topic_with_the_old_name_stops_a_restore() {
    let app = Service::new(|builder, id| sum(&units(builder, &format!("{id}.in")), id));
    write(&app, "in", "10", 2_000);
    finish(&app, &app.start(), 1);
    app.savepoint("create");
    let mirror = Service::on(strict_broker(), &app.id, |builder, id| {
        let [local, copied] = ["", "east_"].map(|prefix| units(builder, &format!("{prefix}{id}.in")));
        sum(&local.merge(&copied), id);
    });
    let (old, new) = (app.name("in"), format!("east_{}", app.name("in")));
    mirror.kafka().create_topic(&new, 1, &[("retention.ms", "-1")]).unwrap();
    copy(&app, "in", mirror.kafka(), &new);
    for flag in [format!("--offset {old}:0=0"), format!("--new-input {old}")] {
        let restore = app.located(&format!("{RESTORE} {flag}"));
        assert_fails(mirror.own(&restore), &format!("--input {old}={new}"));
    }
}

#[test]
fn unnamed_tables_follow_their_prefixed_topics() {
    fn build(builder: &StreamsBuilder, id: &str, prefix: &str) {
        let prices = builder.table::<String, String>(&format!("{prefix}{id}.side"));
        let _ = builder.global_table::<String, String>(&format!("{prefix}{id}.global"));
        let usage = units(builder, &format!("{prefix}{id}.in"));
        sum(&usage.join_table(&prices, |_, units, price| units * number(price)), id);
    }
    let app = Service::new(|builder, id| build(builder, id, "")).with_side_topic();
    app.kafka().create_topic(&format!("{}.global", app.id), 1, &[]).unwrap();
    write(&app, "side", "3", 1_000);
    write(&app, "in", "10", 2_000);
    finish(&app, &app.start(), 1);
    app.savepoint("create");
    write(&app, "in", "5", 3_000);

    let mirror = Service::on(strict_broker(), &app.id, |builder, id| build(builder, id, "east."));
    let mut restore = app.located(RESTORE);
    for topic in ["in", "side", "global"] {
        let new = format!("east.{}.{topic}", app.id);
        mirror.kafka().create_topic(&new, 1, &[("retention.ms", "-1")]).unwrap();
        if topic != "global" {
            copy(&app, topic, mirror.kafka(), &new);
        }
        restore += &format!(" --input {}.{topic}={new}", app.id);
    }
    assert_succeeds(mirror.own(&restore));
    finish(&mirror, &mirror.start(), 1);
    assert_eq!(totals(&mirror), "a=45");
}

#[test]
fn a_savepoint_from_before_a_reshard_replaces_nothing() {
    let app = Service::new(|builder, id| sum(&units(builder, &format!("{id}.in")), id));
    write(&app, "in", "10", 1_000);
    finish(&app, &app.start(), 1);
    app.savepoint("create");
    write(&app, "in", "5", 2_000);
    finish(&app, &app.start(), 2);
    crate::reshard::grow(app.name("in"), 2);
    let id = unique("resharded");
    let resharded = app.own(&format!("reshard --as {id} --apply"));
    assert_fails(
        app.own(&app.located(&format!("{RESTORE} --as {id}"))),
        "--accept partition-count",
    );
    assert_exits(resharded, 0, "streams savepoint create");
    let changelog = format!("{id}-sums-changelog");
    assert_eq!(app.kafka().topics().end_offsets(&changelog).unwrap().len(), 2);
}

#[test]
fn a_savepoint_from_just_before_a_reshard_replaces_nothing() {
    let app = Service::new(|builder, id| sum(&units(builder, &format!("{id}.in")), id));
    write(&app, "in", "10", 1_000);
    finish(&app, &app.start(), 1);
    crate::reshard::grow(app.name("in"), 2);
    app.savepoint("create");
    let id = unique("resharded");
    assert_succeeds(app.own(&format!("reshard --as {id} --apply")));
    assert_fails(
        app.own(&app.located(&format!("{RESTORE} --as {id}"))),
        "--accept partition-count",
    );
}

#[test]
fn added_partitions_before_a_repartition_need_no_flag() {
    let app = Service::new(super::service::count);
    write(&app, "in", "a", 1_000);
    finish(&app, &app.start(), 1);
    app.savepoint("create");
    crate::reshard::grow(app.name("in"), 2);
    app.produce_to("in", 1, &[("b", Some("a"), 2_000)]);
    assert_succeeds(app.own(&app.located(RESTORE)));
    finish(&app, &app.start(), 2);
    assert_eq!(totals(&app), "a=2");
}

fn windowed(builder: &StreamsBuilder, id: &str, size: std::time::Duration) {
    let grouped = units(builder, &format!("{id}.in")).group_by_key();
    grouped.windowed_by(TimeWindows::of(size).grace(MINUTE)).count("sums");
}

#[test]
fn the_restored_lockfile_counts_as_deployed() {
    let app = Service::new(|builder, id| windowed(builder, id, HOUR));
    let builder = StreamsBuilder::new();
    windowed(&builder, &app.id, DAY);
    let daily = builder.build().unwrap();
    let rolling = |topology: &Topology| {
        let streams = KafkaStreams::new(topology.clone(), app.config()).unwrap();
        streams.enable_rolling_deploys().unwrap();
        streams.start().map(|()| streams)
    };
    // The first restore finds no topology history, as on a new cluster.
    for records in [1, 2] {
        write(&app, "in", "10", 1_000);
        let streams = if records == 1 {
            app.start()
        } else {
            rolling(&app.topology()).unwrap()
        };
        app.wait_committed(&streams, "in", records);
        stop(&streams);
        app.savepoint("create");
        app.savepoint("restore --replace --apply");
        let printed = streams_cli::ask(["upgrade"], Some((&app.config(), &daily)));
        assert!(
            printed.exit_code != 0 && format!("{printed:?}").contains("window.size.ms"),
            "{printed:?}"
        );
        let error = rolling(&daily).map_or_else(|error| error.to_string(), |streams| wait_error(&streams));
        assert!(error.contains("window.size.ms"), "{error}");
    }
}
