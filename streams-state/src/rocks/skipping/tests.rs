#![allow(clippy::unwrap_used, clippy::indexing_slicing, clippy::type_complexity)]

use std::collections::BTreeSet;
use std::ops::Bound;

use super::super::tests::directory;
use super::*;
use crate::{EpochMetadata, RangeIter, StoreId, StoreSpec, TaskState};

struct Store {
    state: TaskState,
    id: StoreId,
    _root: tempfile::TempDir,
}

impl Store {
    fn open() -> Self {
        let root = tempfile::tempdir().unwrap();
        let state = TaskState::open(&directory(root.path()), "0_0", vec![StoreSpec::key_value("s")]).unwrap();
        let id = state.store_id("s").unwrap();
        Store { state, id, _root: root }
    }

    fn write(&mut self, key: u32, exists: bool) {
        let value = exists.then_some(&b"v"[..]);
        self.state.put(self.id, &key.to_be_bytes(), value).unwrap();
    }

    fn commit(&mut self) {
        self.state.freeze().unwrap();
        self.state.apply(&EpochMetadata::default()).unwrap();
    }

    fn scan(&mut self, from: u32, until: Option<u32>, direction: Direction) -> RangeIter {
        let (from, until) = (from.to_be_bytes(), until.map(u32::to_be_bytes));
        let upper = until.as_ref().map_or(Bound::Unbounded, |key| Bound::Excluded(&key[..]));
        let rows = self.state.range(self.id, Bound::Included(&from), upper, direction);
        rows.unwrap()
    }
}

fn keys(rows: &mut RangeIter) -> impl Iterator<Item = u32> {
    rows.map(|row| u32::from_be_bytes((*row.unwrap().0).try_into().unwrap()))
}

/// A multiplication that scatters consecutive numbers.
fn scattered(number: u32) -> u32 {
    number.wrapping_mul(2_654_435_761)
}

#[test]
fn the_scans_of_a_queue_pass_a_bounded_number_of_tombstones() {
    const ROWS: u32 = 6_000;
    let orders: [(fn(u32) -> u32, Direction, usize); 4] = [
        (|number| number, Direction::Forward, 1),
        (|number| u32::MAX - number, Direction::Reverse, 1),
        (scattered, Direction::Forward, usize::MAX),
        (scattered, Direction::Reverse, usize::MAX),
    ];
    for (key_of, direction, taken) in orders {
        let (mut store, before, mut in_overlay) = (Store::open(), tombstones_passed(), 0);
        // A scan of scattered keys reads all rows. Only its start skips the tombstones of the epoch, so that is short.
        let epoch = if taken == 1 { 1_500 } else { 10 };
        for number in 0..ROWS {
            store.write(key_of(number), true);
            if number >= 3 {
                let mut rows = store.scan(0, None, direction);
                assert_eq!(keys(&mut rows).take(taken).count(), taken.min(4));
                in_overlay += rows.tombstones_passed();
                drop(rows);
                store.write(key_of(number - 3), false);
            }
            if number % epoch == 0 {
                store.commit();
            }
        }
        let per_scan = (tombstones_passed() - before + in_overlay as u64) / u64::from(ROWS);
        assert!(per_scan < 40, "{per_scan} tombstones per scan, {direction:?}, {taken}");
    }
}

#[test]
fn scans_that_skip_tombstones_find_every_row() {
    for seed in 0..6 {
        let mut draws = (1..).map(|number| scattered(scattered(number + (seed << 20)) >> 7) >> 12);
        let mut below = |bound: u32| draws.next().unwrap() % bound;
        let (mut store, mut rows, mut committed) = (Store::open(), BTreeSet::new(), BTreeSet::new());
        let mut earlier = None::<(RangeIter, Vec<u32>)>;
        for _ in 0..1_500 {
            let (operation, key, length) = (below(40), below(600), below(200));
            match operation {
                0..10 => {
                    store.write(key, true);
                    rows.insert(key);
                }
                10..13 => {
                    for key in key..key + length {
                        store.write(key, false);
                        rows.remove(&key);
                    }
                }
                13..17 => {
                    store.commit();
                    committed.clone_from(&rows);
                }
                17 => {
                    store.state.drop_all();
                    rows.clone_from(&committed);
                }
                _ => {
                    let until = (length > 40).then_some(key + 2 * length);
                    let direction = [Direction::Forward, Direction::Reverse][operation as usize % 2];
                    let mut scan = store.scan(key, until, direction);
                    let mut expected = Vec::from_iter(rows.range(key..until.unwrap_or(u32::MAX)).copied());
                    if direction == Direction::Reverse {
                        expected.reverse();
                    }
                    if operation > 32 {
                        let target = below(800);
                        scan.seek(&target.to_be_bytes()).unwrap();
                        expected.retain(|key| *key == target || (*key > target) == (direction == Direction::Forward));
                    }
                    // Some scans are read after later writes and commits.
                    let due = match operation % 3 {
                        0 => earlier.replace((scan, expected)),
                        _ => Some((scan, expected)),
                    };
                    if let Some((mut scan, expected)) = due {
                        assert_eq!(Vec::from_iter(keys(&mut scan)), expected, "seed {seed}");
                    }
                }
            }
        }
        let gaps = &store.state.database().unwrap().gaps;
        assert!(gaps.of(0).is_some(), "seed {seed} found no gap");
    }
}
