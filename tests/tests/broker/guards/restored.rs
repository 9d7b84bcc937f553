//! An application starts during or after the restore of a savepoint.

use std::path::Path;
use std::time::Duration;

use streams_core::codec::{MOVED, RestoreMarks, UNFINISHED_RESTORE};
use streams_core::config::parse_optimization;
use streams_dsl::TopologyConfig;
use streams_dsl::dead_letters::RedriveObstacle;
use streams_dsl::prelude::*;
use streams_dsl::redrive::Redrive;
use streams_dsl::savepoint::{Restore, Save, Savepoints};
use streams_snapshots::{ObjectSnapshots, savepoint_storage};
use streams_testkit::wait_until;
use streams_tests::local::{LIMIT, stop, wait_error, wait_running};
use tempfile::TempDir;

use super::service::{Service, assert_fails, assert_succeeds, count};
use super::{finish, lose_copy, offsets_of, send, set_by_hand, totals};

/// Marks the offsets as a restore does that has given `in` the generation 7.
fn renumber(app: &Service) {
    app.edit_metadata(|topic, metadata| {
        let generation = if topic == app.name("in") { 7 } else { 0 };
        RestoreMarks {
            restored_ms: 7,
            saved_ms: 5,
            generation,
        }
        .add_to(metadata);
    });
    lose_copy(app);
}

/// Returns the values of `out` from `first` on, sorted and without the application's id.
fn ids(app: &Service, first: usize) -> String {
    let mut ids = Vec::from_iter(app.rows("out").split_off(first).into_iter().map(|row| row.1));
    ids.sort();
    ids.join(" ").replace(&format!("{}.", app.id), "")
}

fn moved_aside(app: &Service, state: &Path) -> usize {
    let entries = std::fs::read_dir(state.join(&app.id).join("rust-v1"))
        .unwrap()
        .flatten();
    entries
        .filter(|entry| entry.file_name().to_string_lossy().starts_with("before-restore-"))
        .count()
}

#[test]
fn nothing_runs_on_half_a_restore_or_after_a_move() {
    let app = Service::new(count);
    send(&app, 0, &["a"]);
    finish(&app, &app.start(), 1);
    for (successor, cause) in [(MOVED, "has moved:"), (UNFINISHED_RESTORE, "has not finished")] {
        app.edit_metadata(|_, metadata| metadata.retire(successor));
        let error = wait_error(&app.start());
        assert!(error.contains(cause) && !error.contains(successor), "{error}");
        for command in [
            "restore-offsets",
            "upgrade",
            "migrate --apply",
            "reshard --as other --partitions 2",
        ] {
            assert_fails(app.own(command), cause);
        }
        if successor == MOVED {
            assert_fails(app.plain("reset --apply"), cause);
            assert_eq!(app.stored_counts("c")["a"], "1");
        }
    }
    assert_eq!(app.findings("unfinished-restore"), ["error"]);
}

#[test]
fn each_input_keeps_its_generation() {
    let app = Service::new(|builder, id| {
        let [one, other] = ["in", "side"].map(|name| builder.stream::<String, String>(&format!("{id}.{name}")));
        one.merge(&other)
            .map_values_with_id(|_, _, id| id.to_string())
            .repartition_with(Repartitioned::named("all"))
            .to(&format!("{id}.out"));
    });
    let app = app.with_side_topic();
    let next = |before: usize| {
        for topic in ["in", "side"] {
            app.produce(topic, &[("a", Some("a"), 1_000)]);
        }
        finish(&app, &app.start(), before + 2);
        ids(&app, before)
    };
    assert_eq!(next(0), "in-0@0 side-0@0");
    renumber(&app);
    assert_eq!(next(2), "in-0@7:1 side-0@1");
    // Only the state directory has the generation now.
    set_by_hand(&app, &offsets_of(&app));
    lose_copy(&app);
    assert_eq!(next(4), "in-0@7:2 side-0@2");
    app.wipe();
    assert_succeeds(app.own("reset --to-latest --apply"));
    assert_eq!(next(6), "in-0@7:3 side-0@3");
    crate::topics::grow(app.name("in"), 2);
    let resharded = format!("{}2", app.id);
    assert_succeeds(app.own(&format!("reshard --as {resharded} --apply")));
    let mut config = app.config();
    config.application_id = resharded;
    let streams = KafkaStreams::new(app.topology(), config).unwrap();
    send(&app, 0, &["a"]);
    streams.start().unwrap();
    finish(&app, &streams, 9);
    assert_eq!(ids(&app, 8), "in-0@7:4");
}

#[test]
fn buffered_records_keep_their_generation() {
    let app = Service::new(|builder, id| {
        let counts = builder
            .stream::<String, String>(&format!("{id}.in"))
            .group_by_key()
            .count("c");
        let held = counts.suppress(Suppressed::until_time_limit(Duration::from_secs(1)));
        held.to_stream()
            .map_values_with_id(|_, _, id| id.to_string())
            .to(&format!("{id}.out"));
    });
    app.produce("in", &[("a", Some("a"), 1_000), ("b", Some("b"), 3_000)]);
    finish(&app, &app.start(), 1);
    renumber(&app);
    app.produce("in", &[("c", Some("c"), 5_000), ("d", Some("d"), 7_000)]);
    finish(&app, &app.start(), 3);
    assert_eq!(ids(&app, 0), "in-0@0 in-0@1 in-0@7:2");
}

#[test]
fn a_redrive_distinguishes_records_across_a_restore() {
    let app = Service::new(|builder, id| {
        let input = builder
            .stream::<String, String>(&format!("{id}.in"))
            .repartition_with(Repartitioned::named("all"));
        input.peek(|key, _| assert_eq!(key, "good")).to(&format!("{id}.out"));
    });
    let app = app.with_dead_letters();
    let redrive = || {
        let outcome = Redrive::new(app.config()).apply().unwrap();
        (
            outcome.report.sent.values().sum::<u64>(),
            Vec::from_iter(outcome.held_back),
        )
    };
    send(&app, 0, &["old", "good"]);
    finish(&app, &app.start(), 1);
    app.savepoint("create");
    assert_eq!(redrive(), (1, vec![]));
    // The restore discards the redriven record, and the next record gets the offset of the one that had failed.
    app.savepoint("restore --replace --apply");
    send(&app, 0, &["new", "good"]);
    finish(&app, &app.start(), 2);
    for sent in [2, 0] {
        assert_eq!(redrive(), (sent, vec![]));
    }
}

#[test]
fn input_that_a_restore_repeats_is_not_redriven() {
    let app = Service::new(|builder, id| {
        let input = builder.stream::<String, String>(&format!("{id}.in"));
        input.peek(|key, _| assert_eq!(key, "good")).to(&format!("{id}.out"));
    });
    let app = app.with_dead_letters();
    send(&app, 0, &["good"]);
    finish(&app, &app.start(), 1);
    app.savepoint("create");
    send(&app, 0, &["failed", "good"]);
    finish(&app, &app.start(), 2);
    app.savepoint("restore --replace --apply");
    let outcome = Redrive::new(app.config()).apply().unwrap();
    assert_eq!(Vec::from_iter(outcome.held_back), [(RedriveObstacle::Replayed, 1)]);
}

#[test]
fn old_state_is_moved_aside_on_every_host() {
    let app = Service::new(|builder, id| {
        let grouped = builder.stream::<String, String>(&format!("{id}.in")).group_by_key();
        grouped
            .count(Materialized::named("unlogged").without_logging())
            .to_stream()
            .to(&format!("{id}.side"));
        grouped.count("c").to_stream().to(&format!("{id}.out"));
    });
    let app = app
        .with_side_topic()
        .with("num.standby.replicas", "1")
        .with("heartbeat.interval.ms", "200");
    let elsewhere = TempDir::new().unwrap();
    let hosts = [app.state.path(), elsewhere.path()];
    let start = |state| {
        let streams = app.instance_at(state);
        streams.enable_rolling_deploys().unwrap();
        streams.start().unwrap();
        wait_running(&streams);
        streams
    };
    send(&app, 0, &["a"]);
    finish(&app, &start(hosts[0]), 1);
    let left_out = "The store unlogged has no changelog";
    assert!(app.savepoint("create").contains(left_out));
    send(&app, 0, &["a"]);
    finish(&app, &start(hosts[1]), 2);
    assert!(app.savepoint("restore --replace --apply").contains(left_out));

    let [active, standby] = hosts.map(start);
    let has_standby = || Ok(hosts[1].join(&app.id).join("rust-v1/0_0").exists());
    wait_until("the standby", LIMIT, has_standby).unwrap();
    app.wait_committed(&active, "in", 2);
    stop(&active);
    send(&app, 0, &["a"]);
    finish(&app, &standby, 4);
    send(&app, 0, &["a"]);
    finish(&app, &start(hosts[1]), 5);
    assert_eq!(totals(&app), "a=4");
    let unlogged = Vec::from_iter(app.counts("side").into_iter().map(|row| row.1));
    assert_eq!(unlogged, ["1", "1", "1", "1", "2"]);
    assert_eq!(hosts.map(|state| moved_aside(&app, state)), [1, 1]);
}

#[test]
fn a_snapshot_from_before_the_restore_is_ignored() {
    // The only changelog is the input, which a restore does not recreate.
    let (app, builder) = (Service::new(count), StreamsBuilder::new());
    let table = builder.table_with::<String, String>(app.name("in"), Consumed::default(), "rows");
    let updates = table
        .to_stream()
        .group_by_key()
        .count(Materialized::named("unlogged").without_logging());
    updates.to_stream().to(app.name("out"));
    let optimization = parse_optimization("reuse.ktable.source.topics").unwrap();
    let topology = builder
        .build_with(&TopologyConfig {
            optimization,
            ..TopologyConfig::default()
        })
        .unwrap();
    let (config, root) = (
        app.config().property("snapshot.interval.ms", "100").unwrap(),
        TempDir::new().unwrap(),
    );
    let start = |snapshots: &str| {
        let (streams, folder) = (
            KafkaStreams::new(topology.clone(), config.clone()).unwrap(),
            root.path().join(snapshots),
        );
        std::fs::create_dir_all(&folder).unwrap();
        streams
            .set_snapshot_store(ObjectSnapshots::in_folder(&folder).unwrap())
            .unwrap();
        streams.start().unwrap();
        streams
    };
    send(&app, 0, &["a"]);
    finish(&app, &start("early"), 1);
    let (streams, saved) = (
        start("kept"),
        root.path().join(format!("kept/{}/0_0/snapshots", app.id)),
    );
    wait_until("a snapshot", LIMIT, || Ok(crate::snapshots::newest(&saved) > 0)).unwrap();
    stop(&streams);
    app.wipe();
    send(&app, 0, &["a"]);
    finish(&app, &start("kept"), 2);
    assert_eq!(totals(&app), "a=2", "the snapshot is usable until the restore");

    let savepoints = Savepoints::new(
        savepoint_storage(root.path().to_str().unwrap()).unwrap(),
        app.id.clone(),
    );
    let name = Save::new(&savepoints, &topology, &config).run(|_| {}).unwrap().name;
    Restore::new(&savepoints, &name, &topology, &config)
        .replace()
        .apply(|_| {})
        .unwrap();
    send(&app, 0, &["a"]);
    finish(&app, &start("kept"), 3);
    assert_eq!(totals(&app), "a=1");
}
