//! Global stores after a restart: rows and positions are consistent, and no row survives that was deleted while the
//! instance was down.

use std::sync::Arc;

use streams_state::{ChangelogFacts, Cleanup, Direction, MemoryDisk, StoreSpec};

use super::World;
use super::tables::{TableStore, put};
use crate::error::{Error, ProcessResult};
use crate::fetch::{FetchError, FetchErrorKind, Fetched, PartitionId};
use crate::processor::{Timestamps, TypedSource};
use crate::restore::LogStatus;
use crate::runtime::{GlobalCore, GlobalState};
use crate::serde::DefaultSerde;
use crate::test_driver::{LogRecord, batch_of};
use crate::topology::{Editor, StoreDefinition, Topology};
use crate::{Headers, TopicPartition};

const HOUR_MS: i64 = 3_600_000;

fn topology() -> Topology {
    let mut topology = Topology::new();
    let source = TypedSource {
        key: String::shared(),
        value: Option::<i64>::shared(),
        timestamps: Timestamps::FailOnInvalid,
    };
    let store = StoreDefinition {
        spec: StoreSpec::key_value("table"),
        changelog: None,
        factory: Arc::new(TableStore),
        global: true,
        headers_of_deletes: false,
        place_is_open: false,
        role: Default::default(),
        placement: Default::default(),
    };
    Editor::of(&mut topology).add_global_store(store, "prices", ("source", Arc::new(source)), ("put", Arc::new(put)));
    topology
}

fn world() -> World {
    let mut world = World::new(topology(), 0);
    world.disk = Some(MemoryDisk::default());
    world.broker.create_topic("prices", 1);
    write(&mut world, &[("a", Some(1)), ("b", Some(2))]);
    world
}

fn at() -> TopicPartition {
    TopicPartition::new("prices", 0)
}

fn write(world: &mut World, rows: &[(&str, Option<i64>)]) {
    let log = world.broker.log_mut(&at()).unwrap();
    for (key, value) in rows {
        let record = LogRecord {
            offset: 0,
            timestamp_ms: 5,
            key: Some(key.as_bytes().to_vec()),
            value: value.map(|value| value.to_be_bytes().to_vec()),
            headers: Headers::default(),
        };
        log.append(record, None);
    }
}

fn facts(world: &World, topic_id: u8) -> ChangelogFacts {
    let log = world.broker.log(&at()).unwrap();
    ChangelogFacts {
        topic_id: Some([topic_id; 16]),
        log_start: log.log_start(),
        high_watermark: log.high_watermark(),
        cleanup: Cleanup::Compact,
        delete_retention_ms: 24 * HOUR_MS,
        source_topic_committed: None,
        store: streams_state::StoreKind::KeyValue,
    }
}

/// Starts the global task at this time, loads it to the end of its topic and returns its rows.
fn start(world: &World, topic_id: u8, now_ms: i64) -> ProcessResult<Vec<(Vec<u8>, i64)>> {
    start_with(world, facts(world, topic_id), now_ms)
}

fn start_with(world: &World, facts: ChangelogFacts, now_ms: i64) -> ProcessResult<Vec<(Vec<u8>, i64)>> {
    let parts = world.parts();
    let mut state = GlobalState::open(&parts)?.unwrap();
    state.compare(&parts.plan, &[(at(), facts)], now_ms)?;
    let logs = [(at(), facts.log_start, facts.high_watermark)];
    let mut core = GlobalCore::new(&parts, state, &logs, now_ms)?;
    let from = core.assignments()[0].start_offset;
    let (records, next) = world.broker.log(&at()).unwrap().read_committed(from, usize::MAX);
    let eof = Fetched::Eof {
        partition: PartitionId(0),
        incarnation: 0,
        offset: next,
    };
    core.apply(
        &mut vec![Fetched::Records(batch_of(PartitionId(0), 0, &records)), eof],
        now_ms,
    )?;
    assert!(core.is_restored());
    drop(core);
    Ok(rows_of(&mut GlobalState::open(&parts)?.unwrap()))
}

fn rows_of(state: &mut GlobalState) -> Vec<(Vec<u8>, i64)> {
    let id = state.state.store_id("table").unwrap();
    let rows = state.state.prefix(id, b"", Direction::Forward).unwrap();
    let row = |(key, value): (Vec<u8>, Vec<u8>)| (key, i64::from_be_bytes(value[8..].try_into().unwrap()));
    rows.map(|row| row.unwrap())
        .map(|(key, value)| row((key.to_vec(), value.to_vec())))
        .collect()
}

fn rows(rows: &[(&str, i64)]) -> Vec<(Vec<u8>, i64)> {
    rows.iter()
        .map(|(key, value)| (key.as_bytes().to_vec(), *value))
        .collect()
}

/// Returns the rows present at start-up, and the offset from which reading starts.
fn found_at_start(world: &World) -> (Vec<(Vec<u8>, i64)>, i64) {
    let (parts, facts) = (world.parts(), facts(world, 1));
    let mut state = GlobalState::open(&parts).unwrap().unwrap();
    state.compare(&parts.plan, &[(at(), facts)], HOUR_MS).unwrap();
    let rows = rows_of(&mut state);
    let logs = [(at(), facts.log_start, facts.high_watermark)];
    let core = GlobalCore::new(&parts, state, &logs, HOUR_MS).unwrap();
    (rows, core.assignments()[0].start_offset)
}

#[test]
fn rule_5_6_rows_and_their_position_are_lost_together() {
    let mut world = world();
    start(&world, 1, 0).unwrap();
    write(&mut world, &[("a", None), ("c", Some(3))]);
    start(&world, 1, HOUR_MS).unwrap();
    world.disk.as_ref().unwrap().lose_power(1);
    assert_eq!(found_at_start(&world), (rows(&[("a", 1), ("b", 2)]), 2));
}

#[test]
fn rule_5_6_restart_resumes_after_applied_records() {
    let mut world = world();
    assert_eq!(start(&world, 1, 0).unwrap(), rows(&[("a", 1), ("b", 2)]));
    write(&mut world, &[("a", None), ("c", Some(3))]);
    assert_eq!(found_at_start(&world), (rows(&[("a", 1), ("b", 2)]), 2));
    start(&world, 1, HOUR_MS).unwrap();
    assert_eq!(found_at_start(&world), (rows(&[("b", 2), ("c", 3)]), 4));
}

#[test]
fn rule_2_4b_row_deleted_during_long_downtime_is_removed() {
    for (away_ms, restored) in [(11 * HOUR_MS, false), (72 * HOUR_MS, true)] {
        let mut world = world();
        start(&world, 1, 0).unwrap();
        write(&mut world, &[("a", None), ("c", Some(3))]);
        // The broker's cleaner keeps deletions for a day.
        let log = world.broker.log_mut(&at()).unwrap();
        log.compact(i64::MAX, !restored);
        assert_eq!(
            start(&world, 1, away_ms).unwrap(),
            rows(&[("b", 2), ("c", 3)]),
            "{away_ms}"
        );
        // After that, the store counts as fresh again.
        write(&mut world, &[("d", Some(4))]);
        let found = start(&world, 1, away_ms + HOUR_MS).unwrap();
        assert_eq!(found, rows(&[("b", 2), ("c", 3), ("d", 4)]), "{away_ms}");
    }
}

#[test]
fn rule_2_4b_current_global_store_is_kept_at_any_age() {
    let world = world();
    start(&world, 1, 0).unwrap();
    // Nothing may be read again, so the log is effectively empty.
    let mut world = world;
    world.broker.log_mut(&at()).unwrap().compact(i64::MAX, false);
    assert_eq!(start(&world, 1, 1_000 * HOUR_MS).unwrap(), rows(&[("a", 1), ("b", 2)]));
}

#[test]
fn rule_2_4c_stops_if_global_topic_was_recreated() {
    let world = world();
    start(&world, 1, 0).unwrap();
    let error = start(&world, 2, HOUR_MS).unwrap_err();
    assert!(matches!(*error, Error::TaskCorrupted { .. }), "{error}");
    assert!(
        error.to_string().contains("prices was deleted and recreated"),
        "{error}"
    );
}

/// Returns the global task at start-up, before it has read anything.
fn filling(world: &World) -> GlobalCore {
    let parts = world.parts();
    let mut state = GlobalState::open(&parts).unwrap().unwrap();
    state.compare(&parts.plan, &[(at(), facts(world, 1))], 0).unwrap();
    let mut core = GlobalCore::new(&parts, state, &[(at(), 0, 2)], 0).unwrap();
    assert_eq!(core.logs_wanted(0), []);
    core
}

/// Responds to its log checks with this topic id and end offset.
fn look(core: &mut GlobalCore, id: u8, end: i64, now_ms: i64) -> ProcessResult {
    let logs = core.logs_wanted(now_ms).into_iter().map(|asked| {
        let (topic_id, end) = ([id; 16], asked.with_end.then_some(end));
        (asked.topic_partition, LogStatus::There { topic_id, end })
    });
    core.logs_known(&logs.collect())
}

#[test]
fn rule_2_4c_stops_if_global_topic_is_recreated_while_read() {
    let mut core = filling(&world());
    look(&mut core, 1, 2, HOUR_MS).unwrap();
    let text = look(&mut core, 2, 2, 2 * HOUR_MS).unwrap_err().to_string();
    assert!(text.contains("prices was deleted and recreated"), "{text}");
}

#[test]
fn rule_2_4d_truncated_global_topic_restores_to_its_new_end() {
    let mut core = filling(&world());
    look(&mut core, 1, 7, HOUR_MS).unwrap();
    assert_eq!(core.remaining(), 2, "what came since the start is not waited for");
    look(&mut core, 1, 0, 2 * HOUR_MS).unwrap();
    assert!(core.is_restored());
}

#[test]
fn unreadable_global_topic_stops_the_instance() {
    for kind in [
        FetchErrorKind::OutOfRange { offset: 7 },
        FetchErrorKind::UnknownTopic,
        FetchErrorKind::TopicAuthorization,
    ] {
        let world = world();
        let parts = world.parts();
        let state = GlobalState::open(&parts).unwrap().unwrap();
        let mut core = GlobalCore::new(&parts, state, &[(at(), 0, 2)], 0).unwrap();
        let error = Fetched::Error(FetchError {
            partition: Some((PartitionId(0), 0)),
            kind,
            message: "told to fail".to_owned(),
        });
        let text = core.apply(&mut vec![error], 0).unwrap_err().to_string();
        assert!(text.contains("global table") && text.contains("told to fail"), "{text}");
    }
}

#[test]
fn rule_2_4b_deleted_row_does_not_survive_a_trimmed_topic() {
    let mut world = world();
    start(&world, 1, 0).unwrap();
    write(&mut world, &[("a", None), ("c", Some(3))]);
    let log = world.broker.log_mut(&at()).unwrap();
    log.compact(i64::MAX, false);
    log.delete_before(1);
    let facts = ChangelogFacts {
        cleanup: Cleanup::CompactDelete,
        ..facts(&world, 1)
    };
    assert_eq!(
        start_with(&world, facts, 72 * HOUR_MS).unwrap(),
        rows(&[("b", 2), ("c", 3)])
    );
}
