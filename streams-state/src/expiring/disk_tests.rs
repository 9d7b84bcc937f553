//! Compact rows in RocksDB.
#![allow(clippy::unwrap_used)]

use std::path::Path;

use super::RowFormat::{self, Compact, Plain};
use crate::codec::metadata::{MetadataRow, StoredLayout};
use crate::{
    EpochMetadata, ExpiringChange, PageOf, StateDirectory, StateDirectoryConfig, StoreId, StoreMetadata, StoreQuery,
    StoreSpec, StoredTask, TaskState,
};

const IDS: StoreId = StoreId(0);
const START_MS: i64 = 1_800_000_000_000;
const HORIZON_MS: i64 = 35 * 86_400_000;
const POSITION: StoreMetadata = StoreMetadata {
    changelog_topic_id: None,
    position: 1,
    own_commit: false,
    applied_at_ms: 0,
};

#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Row {
    key: Vec<u8>,
    value: Vec<u8>,
    expiry_ms: i64,
}

/// Returns a row like that of a metering id: timestamp, version, content hash, state, checksum, and a delay of up to a second.
fn random_id(rng: &mut fastrand::Rng, horizon_ms: i64) -> Row {
    let timestamp_ms = START_MS + rng.i64(0..horizon_ms);
    let mut value = timestamp_ms.to_be_bytes().to_vec();
    value.push(1);
    value.extend(rng.u64(..).to_be_bytes());
    value.push(0);
    value.extend(rng.u32(..).to_be_bytes());
    value.extend([rng.u8(128..), rng.u8(1..16)]);
    Row {
        key: (0..12).map(|_| rng.u8(..)).collect(),
        value,
        expiry_ms: timestamp_ms + horizon_ms,
    }
}

fn open(root: &Path, format: RowFormat) -> TaskState {
    let directory = StateDirectory::open(StateDirectoryConfig::new(root, "app")).unwrap();
    let mut state = TaskState::open(&directory, "0_0", vec![StoreSpec::expiring("ids", HORIZON_MS)]).unwrap();
    state.row_format = format;
    state
}

fn restore_pack(state: &mut TaskState, rows: &[Row]) {
    let pack = rows.iter().map(|row| row.expiry_ms).max().unwrap().to_be_bytes();
    let rows = rows.iter().map(|row| (&row.key[..], row.value.clone(), row.expiry_ms));
    let changes = [ExpiringChange::Pack(&pack, rows.collect())];
    state.restore_expiring_changes(IDS, &changes, POSITION).unwrap();
}

fn queried(state: &TaskState, query: &StoreQuery) -> Vec<Row> {
    let page = state.snapshot().unwrap().query("ids", query, &PageOf::default());
    let rows = page.unwrap().rows.into_iter().map(|row| Row {
        key: row.key,
        value: row.value,
        expiry_ms: row.end_ms.unwrap(),
    });
    rows.collect()
}

fn read_offline(task: &Path) -> Vec<Row> {
    let mut rows = Vec::new();
    let visited = StoredTask::open(task).unwrap().rows("ids", &mut |row| {
        rows.push(Row {
            key: row.key.to_vec(),
            value: row.value.unwrap().to_vec(),
            expiry_ms: row.to_ms.unwrap(),
        });
        true
    });
    visited.unwrap();
    rows
}

#[test]
fn formats_and_horizons_mix_across_restarts() {
    let root = tempfile::tempdir().unwrap();
    let mut rng = fastrand::Rng::with_seed(1);
    let mut expected = Vec::new();
    for (round, format) in (1_i64..).zip([Plain, Compact, Plain, Compact]) {
        let mut state = open(root.path(), format);
        let [restored, packed, single] = [round * HORIZON_MS; 3].map(|horizon_ms| random_id(&mut rng, horizon_ms));
        restore_pack(&mut state, std::slice::from_ref(&restored));
        let mut store = state.expiring(IDS).unwrap();
        store
            .insert_packed(&packed.key, &packed.value, packed.expiry_ms)
            .unwrap();
        store.put(&single.key, Some(&single.value), single.expiry_ms).unwrap();
        state.freeze().unwrap();
        state.apply(&EpochMetadata::default()).unwrap();
        expected.extend([restored, packed, single]);
        expected.sort();

        assert_eq!(queried(&state, &StoreQuery::Prefix { prefix: Vec::new() }), expected);
        for row in &expected {
            let found = queried(&state, &StoreQuery::Get { key: row.key.clone() });
            assert_eq!(found.first(), Some(row));
        }
        let snapshot = root.path().join(format!("snapshot-{round}"));
        state.reader().copy_files(&snapshot).unwrap().unwrap();
        assert_eq!(read_offline(&snapshot), expected);
        state.close().unwrap();
    }
}

/// Releases up to 0.1.3 open the kinds 1 to 5, and stop at any other.
#[test]
fn opening_a_store_of_plain_rows_changes_its_stored_kind() {
    let root = tempfile::tempdir().unwrap();
    let stored_kind = |state: &TaskState| {
        let mut kind = None;
        let visited = state.database().unwrap().metadata_rows(&mut |key, value| {
            if key.starts_with(b"l") {
                kind = value.first().copied();
            }
            Ok(())
        });
        visited.unwrap();
        kind
    };
    let state = open(root.path(), Plain);
    assert_eq!(stored_kind(&state), Some(6));
    let database = state.database().unwrap();
    let mut batch = database.batch();
    database.add_row(&mut batch, &MetadataRow::Layout("ids", StoredLayout::Expiring));
    database.write(batch).unwrap();
    assert_eq!(stored_kind(&state), Some(5));
    state.close().unwrap();
    assert_eq!(stored_kind(&open(root.path(), Compact)), Some(6));
}

#[test]
fn a_compact_id_takes_under_38_bytes_on_disk() {
    const COUNT: u64 = 50_000;
    let mut rng = fastrand::Rng::with_seed(2);
    let rows: Vec<Row> = (0..COUNT).map(|_| random_id(&mut rng, HORIZON_MS)).collect();
    let [plain, compact] = [Plain, Compact].map(|format| {
        let root = tempfile::tempdir().unwrap();
        let mut state = open(root.path(), format);
        state.set_bulk_bytes(64 << 20);
        state.begin_full_restore(IDS).unwrap();
        for pack in rows.chunks(250) {
            restore_pack(&mut state, pack);
        }
        state.finish_full_restore(IDS, POSITION).unwrap();
        for row in rows.iter().step_by(500) {
            let found = queried(&state, &StoreQuery::Get { key: row.key.clone() });
            assert_eq!(found.first(), Some(row));
        }
        state.property(IDS, "live-sst-files-size").unwrap()
    });
    println!("{COUNT} ids: {plain} bytes in plain rows, {compact} in compact rows");
    // The hashes alone take 22 bytes, so a smaller size means that rows are not in files.
    assert!((22 * COUNT..38 * COUNT).contains(&compact));
    assert!(compact + 8 * COUNT < plain);
}
