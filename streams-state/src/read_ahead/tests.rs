use std::collections::BTreeMap;
use std::ops::Bound;

use crate::{
    BatchId, Direction, EpochMetadata, KeyValueStore, MemoryDisk, PendingRead, ReadRequests, StoreId, StoreMetadata,
    StoreSpec, TaskState,
};

const ID: StoreId = StoreId(0);
const POSITION: StoreMetadata = StoreMetadata {
    changelog_topic_id: None,
    position: 1,
    own_commit: false,
    applied_at_ms: 0,
};

type Model = BTreeMap<Vec<u8>, Vec<u8>>;

fn slow_disk(max_bytes: usize) -> (MemoryDisk, TaskState) {
    let disk = MemoryDisk::default();
    disk.read_ahead_within(max_bytes);
    let state = TaskState::on_memory_disk(&disk, "0_0", vec![StoreSpec::key_value("sums")]).unwrap();
    (disk, state)
}

fn commit(state: &mut TaskState, key: &[u8], value: &[u8]) {
    state.put(ID, key, Some(value)).unwrap();
    state.freeze().unwrap();
    state.apply(&EpochMetadata::default()).unwrap();
}

fn read_ahead(disk: &MemoryDisk, state: &mut TaskState, key: &[u8]) -> BatchId {
    let mut requests = ReadRequests(state);
    requests.row(ID, key);
    let batch = requests.submit();
    disk.take_reads().into_iter().for_each(PendingRead::finish);
    batch
}

/// Runs random operations, and compares each read with a map.
fn check_against_model(seed: u64, state: &mut TaskState, disk: &MemoryDisk) {
    let mut random = fastrand::Rng::with_seed(seed);
    let mut committed = Model::new();
    for row in state.prefix(ID, &[], Direction::Forward).unwrap() {
        let (key, value) = row.unwrap();
        committed.insert(key.into(), value.into());
    }
    let (mut current, mut frozen) = (committed.clone(), None);
    let (mut batches, mut pending) = (Vec::new(), Vec::new());
    for step in 0..600_u32 {
        let key = vec![random.u8(..4), random.u8(..3)];
        match random.u8(..20) {
            0..3 => {
                let value = random.bool().then(|| step.to_be_bytes().to_vec());
                state.put(ID, &key, value.as_deref()).unwrap();
                match value {
                    Some(value) => current.insert(key, value),
                    None => current.remove(&key),
                };
            }
            3..7 => match frozen.take() {
                Some(rows) => {
                    state.apply(&EpochMetadata::default()).unwrap();
                    committed = rows;
                }
                None => {
                    state.freeze().unwrap();
                    frozen = Some(current.clone());
                }
            },
            7..10 => {
                let mut requests = ReadRequests(state);
                for _ in 0..random.u8(1..6) {
                    let key = [random.u8(..4), random.u8(..3)];
                    match random.u8(..4) {
                        0 => requests.prefix(ID, &key[..random.usize(1..=2)]),
                        _ => requests.row(ID, &key),
                    }
                }
                batches.push(requests.submit());
                pending.extend(disk.take_reads());
            }
            10..13 if !pending.is_empty() => match pending.swap_remove(random.usize(..pending.len())) {
                read if random.u8(..5) == 0 => read.fail(),
                read => read.finish(),
            },
            13 if !batches.is_empty() => {
                ReadRequests(state).release(batches.swap_remove(random.usize(..batches.len())))
            }
            14 if random.u8(..4) == 0 => {
                state.view(ID).unwrap().delete_below(&key).unwrap();
                current = current.split_off(&key);
            }
            15 if random.u8(..4) == 0 => {
                if frozen.take().is_some() || state.is_dirty() {
                    state.drop_all();
                }
                let value = step.to_be_bytes();
                state.restore(ID, [(&key[..], Some(&value[..]))], POSITION).unwrap();
                committed.insert(key, value.to_vec());
                current = committed.clone();
            }
            16 | 17 => {
                let until = [key[0], key[1] + random.u8(1..3)];
                let (from, to) = (Bound::Included(&key[..]), Bound::Excluded(&until[..]));
                let rows = state.range(ID, from, to, Direction::Reverse).unwrap();
                let rows = rows.map(|row| row.map(|(key, value)| (key.to_vec(), value.to_vec())).unwrap());
                let expected = current.range::<[u8], _>((from, to)).rev();
                let expected = expected.map(|(key, value)| (key.clone(), value.clone()));
                assert_eq!(
                    Vec::from_iter(rows),
                    Vec::from_iter(expected),
                    "seed {seed}, step {step}"
                );
            }
            _ => {
                let value = state.get_vec(ID, &key).unwrap();
                assert_eq!(value.as_ref(), current.get(&key), "seed {seed}, step {step}");
            }
        }
    }
    state.drop_all();
}

#[test]
fn no_read_is_stale() {
    for seed in 0..200 {
        let (disk, mut state) = slow_disk(if seed % 4 == 0 { 2_000 } else { 1 << 20 });
        check_against_model(seed, &mut state, &disk);
        assert_eq!(disk.readers().unwrap().bytes(), 0);
    }
}

#[test]
fn an_abort_frees_the_rows() {
    let (disk, mut state) = slow_disk(1 << 20);
    commit(&mut state, b"a", b"1");
    read_ahead(&disk, &mut state, b"a");
    assert!(disk.readers().unwrap().bytes() > 0);
    state.drop_all();
    assert_eq!(disk.readers().unwrap().bytes(), 0);
}

#[test]
fn a_large_value_does_not_exceed_the_memory() {
    let (disk, mut state) = slow_disk(1_000);
    commit(&mut state, b"a", &[7; 2_000]);
    read_ahead(&disk, &mut state, b"a");
    assert!(disk.readers().unwrap().bytes() <= 1_000);
    assert_eq!(state.get_vec(ID, b"a").unwrap().unwrap(), [7; 2_000]);
}

#[test]
fn only_a_row_that_was_read_ahead_is_awaited() {
    let (disk, mut state) = slow_disk(1_000);
    commit(&mut state, b"small", b"1");
    commit(&mut state, b"large", &[0; 2_000]);
    state.put(ID, b"written", Some(b"2")).unwrap();
    let keys: [&[u8]; 5] = [b"small", b"absent", b"written", b"large", b"not requested"];
    for key in &keys[..4] {
        read_ahead(&disk, &mut state, key);
    }
    let is_ready = keys.map(|key| ReadRequests(&mut state).wait_for_row(ID, key));
    assert_eq!(is_ready, [true, true, true, false, false]);
}

#[test]
fn a_repeated_key_is_read_once() {
    let (disk, mut state) = slow_disk(1 << 20);
    let mut requests = ReadRequests(&mut state);
    for number in 0..1_000_u32 {
        requests.row(ID, &(number % 20).to_be_bytes());
    }
    requests.submit();
    // The four readers get five keys each.
    assert_eq!(disk.take_reads().len(), 4);
}

#[test]
fn unused_reads_pause_the_requests() {
    for (used_every, expected) in [(1, 2_000), (2, 2_000), (10, super::SAMPLE_READS)] {
        let (disk, mut state) = slow_disk(1 << 20);
        let mut reads = 0;
        for number in 0..2_000_u32 {
            let mut requests = ReadRequests(&mut state);
            requests.row(ID, &number.to_be_bytes());
            let batch = requests.submit();
            reads += disk.take_reads().len();
            if number % used_every == 0 {
                assert_eq!(state.get_vec(ID, &number.to_be_bytes()).unwrap(), None);
            }
            ReadRequests(&mut state).release(batch);
        }
        assert_eq!(reads, expected, "every {used_every}");
    }
}

#[cfg(feature = "rocksdb")]
mod on_rocksdb {
    use super::*;
    use crate::read_ahead::pool::Speed;
    use crate::{StateDirectory, StateDirectoryConfig};

    #[test]
    fn no_read_is_stale_with_reader_threads() {
        let root = tempfile::tempdir().unwrap();
        let directory = StateDirectory::open(StateDirectoryConfig::new(root.path(), "app")).unwrap();
        for seed in 0..10 {
            let speed = if seed % 2 == 0 { Speed::VerySlow } else { Speed::Fast };
            (0..32).for_each(|_| directory.readers().note_speed(speed));
            let mut state = TaskState::open(&directory, "0_0", vec![StoreSpec::key_value("sums")]).unwrap();
            check_against_model(seed, &mut state, &MemoryDisk::default());
            // A task is revoked while its reads are in flight.
            let mut requests = ReadRequests(&mut state);
            (0..500_u32).for_each(|number| requests.row(ID, &number.to_be_bytes()));
            requests.submit();
            state.close().unwrap();
        }
        assert!(crate::reader_jobs() > 0);
    }

    #[test]
    fn a_busy_cpu_is_no_slow_disk() {
        let (pool, mut random) = (
            crate::read_ahead::pool::ReaderPool::new(&crate::MemoryBudget::of(1 << 30)),
            fastrand::Rng::with_seed(1),
        );
        for _ in 0..10_000 {
            pool.note_speed(match random.u8(..100) {
                0..2 => Speed::VerySlow,
                2..15 => Speed::Slow,
                _ => Speed::Fast,
            });
            assert!(!pool.is_slow());
        }
        (0..4).for_each(|_| pool.note_speed(Speed::VerySlow));
        assert!(pool.is_slow());
    }

    #[test]
    fn rows_and_absences_are_read_once() {
        let root = tempfile::tempdir().unwrap();
        let directory = StateDirectory::open(StateDirectoryConfig::new(root.path(), "app")).unwrap();
        let specs = vec![StoreSpec::key_value("sums"), StoreSpec::session("visits", 1_000)];
        let (mut state, visits) = (TaskState::open(&directory, "0_0", specs).unwrap(), StoreId(1));
        state.session_put(visits, b"a", 5, 7, Some(b"2")).unwrap();
        commit(&mut state, b"a", b"1");
        (0..8).for_each(|_| directory.readers().note_speed(Speed::VerySlow));
        let mut requests = ReadRequests(&mut state);
        requests.row(ID, b"a");
        requests.row(ID, b"b");
        requests.rows_of_key(visits, b"a", 2..=9);
        requests.submit();
        assert_eq!(state.get_vec(ID, b"a").unwrap().unwrap(), b"1");
        assert_eq!(state.get_vec(ID, b"b").unwrap(), None);
        assert_eq!(state.session_find_ending(visits, b"a", 3..=20, 30).unwrap().count(), 1);
        assert_eq!([ID, visits].map(|id| state.read_counts(id).unwrap().reads), [2, 1]);
    }

    #[test]
    fn a_fast_disk_is_read_in_one_batch() {
        let root = tempfile::tempdir().unwrap();
        let directory = StateDirectory::open(StateDirectoryConfig::new(root.path(), "app")).unwrap();
        let mut state = TaskState::open(&directory, "0_0", vec![StoreSpec::key_value("sums")]).unwrap();
        commit(&mut state, b"a", b"1");
        commit(&mut state, b"c", b"3");
        let mut requests = ReadRequests(&mut state);
        for key in [b"c", b"b", b"a"] {
            requests.row(ID, key);
        }
        requests.submit();
        for (key, value) in [(b"c", Some(b"3".to_vec())), (b"b", None), (b"a", Some(b"1".to_vec()))] {
            assert_eq!(state.get_vec(ID, key).unwrap(), value);
            assert_eq!(state.read_counts(ID).unwrap().reads, 3);
        }
    }

    #[test]
    fn a_store_in_the_block_cache_reads_nothing_ahead() {
        let root = tempfile::tempdir().unwrap();
        let directory = StateDirectory::open(StateDirectoryConfig::new(root.path(), "app")).unwrap();
        let mut state = TaskState::open(&directory, "0_0", vec![StoreSpec::key_value("sums")]).unwrap();
        commit(&mut state, b"a", b"1");
        for _ in 0..10_000 {
            assert!(!ReadRequests(&mut state).note_record());
            state.get_vec(ID, b"a").unwrap();
        }
    }
}
