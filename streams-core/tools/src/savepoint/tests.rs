//! The search in mirrors, and the catalog. The simulator and the broker tests cover saving and restoring.

use std::sync::Arc;

use proptest::prelude::*;

use super::anchor::{Anchor, Digest, Miss, Search, Target};
use super::catalog::new_name;
use super::chunks::ChunkWriter;
use super::index::{Index, Role, SavedTopic, TopicSettings};
use super::storage::MemoryStorage;
use super::*;
use crate::fetch::{PartitionBatch, PartitionId};

const DAY_MS: i64 = 86_400_000;
const SAVED_MS: i64 = 100 * DAY_MS;

fn record(timestamp_ms: i64, key: u64) -> Digest {
    Digest {
        timestamp_ms,
        key,
        value: 0,
    }
}

fn anchor(log: &[Digest], offset: usize) -> Anchor {
    let mut anchor = Anchor::default();
    for record in &log[..offset] {
        anchor.push(*record);
    }
    for record in &log[offset..] {
        anchor.push_later(*record);
    }
    anchor
}

fn find(anchor: &Anchor, copy: &[Digest], change: impl FnOnce(&mut Target)) -> std::result::Result<i64, Miss> {
    let from = match anchor.search_from() {
        cluster::Edge::Time(time_ms) => copy.iter().take_while(|record| record.timestamp_ms < time_ms).count(),
        _ => 0,
    };
    let mut target = Target {
        log: 0..copy.len() as i64,
        from: from as i64,
        is_compacted: false,
        has_append_time: true,
        saved_ms: SAVED_MS,
        partition_time_ms: None,
        expired_ms: i64::MIN,
    };
    change(&mut target);
    let mut search = Search::new(anchor, target);
    for (offset, record) in (0..).zip(copy).skip(from) {
        search.push(offset, *record);
    }
    search.finish()
}

/// A log whose timestamps never fall, with many equal records, and an offset in it.
fn log_and_offset() -> impl Strategy<Value = (Vec<Digest>, usize)> {
    (
        prop::collection::vec((0..12_i64, 0..3_u64), 1..150),
        any::<prop::sample::Index>(),
    )
        .prop_map(|(steps, offset)| {
            let (mut time_ms, mut log) = (2, vec![record(1, 9)]);
            for (step, key) in steps {
                time_ms += i64::from(step == 0);
                log.push(record(time_ms, key));
            }
            let offset = offset.index(log.len() + 1);
            (log, offset)
        })
}

proptest! {
    #[test]
    fn a_faithful_copy_gives_the_position((log, offset) in log_and_offset()) {
        prop_assert_eq!(find(&anchor(&log, offset), &log, |_| {}), Ok(offset as i64));
    }

    #[test]
    fn a_copy_that_is_behind_gives_no_position((log, offset) in log_and_offset(), missing in 1..40_usize) {
        prop_assert!(find(&anchor(&log, offset), &log[..offset.saturating_sub(missing)], |_| ()).is_err());
    }

    #[test]
    fn a_trimmed_copy_never_gives_a_wrong_position((log, offset) in log_and_offset(), trimmed in 0..150_usize) {
        let trimmed = trimmed.min(log.len());
        if let Ok(found) = find(&anchor(&log, offset), &log[trimmed..], |_| {}) {
            prop_assert_eq!(found, offset as i64 - trimmed as i64);
        }
    }
}

fn distinct(count: i64) -> Vec<Digest> {
    (1..=count).map(|number| record(number, number as u64 % 30)).collect()
}

#[test]
fn each_fault_of_a_mirror_is_named() {
    let log = distinct(60);
    let find = |copy: &[Digest]| find(&anchor(&log, 40), copy, |_| {});
    assert_eq!(find(&log[..39]), Err(Miss::Behind));
    assert_eq!(
        (find(&log[35..]), find(&log[40..]), find(&log[41..])),
        (Ok(5), Ok(0), Err(Miss::Gone))
    );
    assert_eq!(
        find(&[&log[..42], &log[38..]].concat()),
        Err(Miss::Ambiguous(vec![40, 44]))
    );
    assert_eq!(
        find(&[&log[..38], &[record(38, 99)], &log[38..]].concat()),
        Err(Miss::Differs)
    );
    assert_eq!(
        find(&Vec::from_iter(log.iter().map(|it| record(500, it.key)))),
        Err(Miss::Restamped)
    );
}

#[test]
fn a_compacted_copy_continues_after_what_is_left() {
    let log = distinct(100);
    let find = |copy: &[Digest], has_append_time| {
        find(&anchor(&log, 40), copy, |target| {
            (target.is_compacted, target.has_append_time) = (true, has_append_time)
        })
    };
    assert_eq!(find(&[log[2], log[30], log[45], log[69]], false), Ok(2));
    assert_eq!(find(&[log[2], log[45], log[69]], true), Ok(1));
    assert_eq!(find(&[log[2], log[45], log[69]], false), Err(Miss::Ambiguous(vec![1])));
    assert_eq!(find(&[log[2], log[30]], true), Err(Miss::Behind));
}

#[test]
fn a_quiet_partition_may_have_expired() {
    let (old, new) = (distinct(5), record(SAVED_MS + 1, 0));
    let expired_at = |expired_ms| find(&anchor(&old, 5), &[new], |target| target.expired_ms = expired_ms);
    assert_eq!(
        [0, DAY_MS, SAVED_MS].map(expired_at),
        [Err(Miss::Gone), Ok(0), Err(Miss::Gone)]
    );
    let emptied = Anchor {
        is_trimmed: true,
        ..Anchor::default()
    };
    assert_eq!(find(&emptied, &[old[4], new], |_| {}), Ok(1));
    assert_eq!(
        find(&emptied, &[old[4], new], |target| target.has_append_time = false),
        Err(Miss::Ambiguous(vec![0, 1]))
    );
}

#[test]
fn a_processed_record_from_the_future_is_not_new() {
    let emptied = Anchor {
        is_trimmed: true,
        ..Anchor::default()
    };
    let processed = record(SAVED_MS + 5, 0);
    let found = find(&emptied, &[processed], |target| {
        target.partition_time_ms = Some(processed.timestamp_ms)
    });
    assert_eq!(found, Err(Miss::Ambiguous(vec![0, 1])));
}

/// Writes a savepoint with one record. Without a kind, it stays incomplete.
fn write(savepoints: &Savepoints, day: i64, kind: Option<SavepointKind>) -> String {
    let (name, mut batch) = (new_name(day * DAY_MS), PartitionBatch::new(PartitionId(0), 0));
    assert!(batch.push(7, 9, -1, Some(b"key"), None, [("name", Some(&b"value"[..]))]));
    let mut chunks = ChunkWriter::new(savepoints, &name);
    chunks.push(0, 0, &batch.get(0).unwrap()).unwrap();
    let chunks = chunks.finish().unwrap();
    let Some(kind) = kind else { return name };
    let topic = SavedTopic {
        name: "app-a-repartition".to_owned(),
        role: Role::Repartition,
        id: [1; 16],
        settings: TopicSettings {
            partitions: 1,
            ..TopicSettings::default()
        },
        has_append_time: false,
        is_compacted: false,
        retention_ms: None,
        positions: Vec::new(),
    };
    let index = Index {
        application_id: "app".to_owned(),
        kind,
        time_ms: day * DAY_MS,
        lock: String::new(),
        topics: vec![topic],
        left_out: Vec::new(),
        defects: Vec::new(),
        chunks,
        cluster: None,
        globals: Vec::new(),
    };
    savepoints.put_index(&name, &index).unwrap();
    name
}

#[test]
fn every_changed_byte_is_noticed() {
    let storage = Arc::new(MemoryStorage::default());
    let savepoints = Savepoints::new(storage.clone(), "app");
    let name = write(&savepoints, 1, Some(SavepointKind::Regular));
    let files = storage.files().clone();
    for (path, whole) in files {
        for at in 0..whole.len() {
            storage.files().get_mut(&path).unwrap()[at] ^= 0x10;
            let checked = savepoints.check(&name, |_| {});
            assert!(
                matches!(checked, Err(SavepointError::Damaged { .. })),
                "{path} {at}: {checked:?}"
            );
            storage.files().insert(path.clone(), whole.clone());
        }
    }
    assert_eq!(savepoints.check(&name, |_| {}).unwrap().records, 1);
    assert!(
        Index::decode(b"streams-savepoint 2 0\n{}")
            .unwrap_err()
            .contains("later release")
    );
}

#[test]
fn pruning_keeps_what_may_be_needed() {
    use SavepointKind::{Regular, Replaced};
    let storage = Arc::new(MemoryStorage::default());
    let savepoints = Savepoints::new(storage.clone(), "app");
    let kinds = [Some(Replaced), Some(Regular), None, Some(Regular), Some(Regular), None];
    let names = Vec::from_iter((1..).zip(kinds).map(|(day, kind)| write(&savepoints, day, kind)));
    storage.put("app/notes/index", Vec::new()).unwrap();
    assert!(savepoints.remove("notes").is_err() && savepoints.remove("..").is_err());

    let newest = storage
        .files()
        .remove_entry(&format!("app/{}/000000.lz4", names[4]))
        .unwrap();
    assert!(savepoints.prune(2, |_| {}).is_err());
    assert_eq!(savepoints.names().unwrap(), names);
    storage.files().extend([newest]);
    assert_eq!(savepoints.prune(2, |_| {}).unwrap(), names[1..3]);
    assert_eq!(savepoints.names().unwrap(), [&names[..1], &names[3..]].concat());
}

#[test]
fn monthly_savepoints_reach_back_before_last_month() {
    let savepoints = Savepoints::new(Arc::new(MemoryStorage::default()), "app");
    // From 2 January to 11 April, twice a day.
    for day in (1..=100).flat_map(|day| [day; 2]) {
        let name = write(&savepoints, day, Some(SavepointKind::Regular));
        if day == 5 {
            savepoints.pin(&name).unwrap();
        }
        savepoints.prune(Keep::last(2).daily(3).monthly(3), |_| {}).unwrap();
    }
    let days = Vec::from_iter(savepoints.names().unwrap().iter().map(|name| name[4..8].to_owned()));
    assert_eq!(days.join(" "), "0106 0106 0228 0331 0409 0410 0411 0411");
}

#[test]
fn the_additions_of_0_1_5_keep_their_format() {
    const STORED: &str = concat!(
        r#"{"application_id":"app","kind":"regular","time_ms":1,"lock":"","topics":[],"left_out":[],"defects":[],"chunks":[],"#,
        r#""cluster":"east","globals":[{"topic":"prices","id":[0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,1],"digest":1833924397997807973,"#,
        r#""ends":{"0":{"offset":7,"timestamp_ms":9}}}]}"#
    );
    let written = String::from_utf8(index::rewrite_index(STORED.as_bytes()).unwrap()).unwrap();
    assert_eq!(written.lines().nth(1), Some(STORED));
    let mut prices = table::Table::default();
    prices.update(Some(b"a"), Some(b"3"));
    prices.update(Some(b"b"), Some(b"4"));
    assert!(
        STORED.contains(&format!(":{},", prices.digest())),
        "{}",
        prices.digest()
    );
}

#[test]
fn the_default_is_never_superseded_or_older_than_a_damaged_one() {
    let storage = Arc::new(MemoryStorage::default());
    let savepoints = Savepoints::new(storage.clone(), "app");
    let names = [1, 2].map(|day| write(&savepoints, day, Some(SavepointKind::Regular)));
    for (name, day) in names.iter().zip(1..) {
        savepoints.supersede_after(name, day * DAY_MS).unwrap();
        assert_eq!(savepoints.newest().unwrap().name, *name);
    }
    storage.put(&format!("app/{}/index", names[1]), Vec::new()).unwrap();
    assert!(matches!(savepoints.newest(), Err(SavepointError::Damaged { .. })));
}

#[test]
fn an_offset_that_retention_has_passed_gets_no_anchor() {
    assert_eq!(anchor::range_around(10, 4, 0..12), Some(6..12));
    assert_eq!(anchor::range_around(10, 4, 10..20), Some(10..14));
    assert_eq!(anchor::range_around(10, 4, 11..20), None);
}
