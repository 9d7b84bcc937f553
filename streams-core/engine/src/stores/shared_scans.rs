//! Reads many key ranges of a window store in one pass. Opening a scan costs as much as passing a dozen rows.

use std::cell::RefCell;
use std::ops::Bound;
use std::rc::Rc;

use streams_state::{Direction, StateError, WindowIter};

use super::WindowStore;
use super::decode::Decoder;
use super::managed::StoreBuilder;
use crate::error::{Error, ProcessResult};
use crate::metrics::meters::StoreOp;
use crate::processor::{GuardedSerde, TaskContext};

/// The most scans that stay open.
const MAX_CURSORS: usize = 64;
/// The most bytes that a scan passes to reach the next range. Beyond that, a new scan is cheaper.
const MAX_SKIPPED_BYTES: usize = 4_096;
/// The cost of passing a row, besides its key and value.
const ROW_BYTES: usize = 128;

/// The open scans of one window store, for [`values_in_windows`].
#[derive(Default)]
pub struct SharedScans {
    /// One for each window and key length, because keys that start with their length ascend only within a length. `None` outside
    /// [`during`](Self::during).
    cursors: RefCell<Option<Vec<Rc<RefCell<Cursor>>>>>,
}

impl SharedScans {
    /// Runs `work`, in which a read continues the scan of an earlier one if its keys follow closely. The scans are then closed,
    /// because they keep the storage from freeing memory and files.
    pub fn during<R>(&self, work: impl FnOnce() -> R) -> R {
        self.cursors.replace(Some(Vec::new()));
        let result = work();
        self.cursors.take();
        result
    }

    /// Returns a cursor at the first row of a range.
    fn seek(
        &self,
        cx: &mut TaskContext,
        store: &StoreBuilder,
        range: Range<'_>,
    ) -> Result<Rc<RefCell<Cursor>>, StateError> {
        let mut cursors = self.cursors.borrow_mut();
        let Some(cursors) = &mut *cursors else {
            return Cursor::open(cx, store, range);
        };
        if let Some(at) = cursors.iter().position(|cursor| cursor.borrow().serves(range)) {
            // An iterator that still has the cursor must keep its place.
            if let Some(cursor) = cursors.get(at).filter(|cursor| Rc::strong_count(cursor) == 1)
                && cursor.borrow_mut().skip_to(range, cx.state.write_count(store.id))?
            {
                return Ok(Rc::clone(cursor));
            }
            cursors.remove(at);
        } else if cursors.len() == MAX_CURSORS {
            cursors.remove(0);
        }
        let cursor = Cursor::open(cx, store, range)?;
        cursors.push(Rc::clone(&cursor));
        Ok(cursor)
    }
}

/// The serialized keys from `from` to `to` (inclusive) in one window.
#[derive(Clone, Copy)]
struct Range<'a> {
    start_ms: i64,
    from: &'a [u8],
    to: &'a [u8],
}

/// A scan to the end of a window.
struct Cursor {
    rows: WindowIter,
    start_ms: i64,
    /// The store's write count in the snapshot that `rows` reads.
    write_count: u64,
    /// The last key of the current range. No row after it has been passed.
    to: Vec<u8>,
    position: Position,
    key: Vec<u8>,
    value: Vec<u8>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Position {
    /// The cursor's key and value are those of the next row.
    Row,
    End,
    Failed,
}

impl Cursor {
    fn open(cx: &mut TaskContext, store: &StoreBuilder, range: Range<'_>) -> Result<Rc<RefCell<Self>>, StateError> {
        let (started, start_ms) = (store.meter.start(), range.start_ms);
        let (lower, upper) = (Bound::Included(range.from), Bound::Unbounded);
        let rows = cx
            .state()
            .window_fetch_range(store.id, lower, upper, start_ms, start_ms, Direction::Forward)?;
        store.meter.done(StoreOp::Range, started);
        let mut cursor = Cursor {
            rows,
            start_ms,
            write_count: cx.state.write_count(store.id),
            to: range.to.to_vec(),
            position: Position::End,
            key: Vec::new(),
            value: Vec::new(),
        };
        cursor.advance()?;
        Ok(Rc::new(RefCell::new(cursor)))
    }

    fn serves(&self, range: Range<'_>) -> bool {
        self.start_ms == range.start_ms && self.to.len() == range.to.len()
    }

    /// Moves to the first row of a range. Returns `false` if that takes a new scan.
    fn skip_to(&mut self, range: Range<'_>, write_count: u64) -> Result<bool, StateError> {
        if self.position == Position::Failed || self.write_count != write_count || range.from <= self.to.as_slice() {
            return Ok(false);
        }
        range.to.clone_into(&mut self.to);
        let mut skipped = 0;
        while self.position == Position::Row && self.key.as_slice() < range.from {
            skipped += ROW_BYTES + self.key.len() + self.value.len();
            if skipped > MAX_SKIPPED_BYTES {
                return Ok(false);
            }
            self.advance()?;
        }
        Ok(true)
    }

    fn advance(&mut self) -> Result<(), StateError> {
        self.position = Position::Failed;
        self.position = match self.rows.next_row()? {
            Some((row, value)) => {
                row.key.clone_into(&mut self.key);
                value.clone_into(&mut self.value);
                Position::Row
            }
            None => Position::End,
        };
        Ok(())
    }

    fn next_value<V: 'static>(&mut self, decoder: &Decoder<V>) -> ProcessResult<Option<V>> {
        if self.position != Position::Row || self.key > self.to {
            return Ok(None);
        }
        let row = decoder.decode(&self.value);
        self.advance().map_err(|source| Error::state(decoder.task, source))?;
        Ok(Some(row?.value))
    }
}

/// Returns a snapshot of the values from the key `from` to the key `to` (inclusive), in the window that starts at `first_ms`
/// and then in the one that starts at `second_ms`, if that differs. Within a window, they are ordered by key bytes. No key of
/// the store may be a prefix of another.
///
/// # Errors
/// Fails if rows cannot be read.
pub fn values_in_windows<K: 'static, V: 'static>(
    store: &WindowStore<K, V>,
    cx: &mut TaskContext,
    scans: &SharedScans,
    [from, to]: &[K; 2],
    [first_ms, second_ms]: [i64; 2],
) -> ProcessResult<impl Iterator<Item = ProcessResult<V>> + use<K, V>> {
    store.serialize_dirty(cx)?;
    let mut keys = store.key_buffer.take();
    keys.clear();
    let mut append = |key: &K| {
        let written = store
            .layout
            .key_serde()
            .serialize_guarded(&store.base.topic, key, &mut keys);
        written.map_err(|source| store.base.unwritable(cx, "key", source))?;
        ProcessResult::Ok(keys.len())
    };
    let from_len = append(from)?;
    append(to)?;
    let ((from, to), task) = (keys.split_at(from_len), cx.task());
    let mut seek = |start_ms| {
        let cursor = scans.seek(cx, &store.base, Range { start_ms, from, to });
        cursor.map_err(|source| Error::state(task, source))
    };
    let mut current = Some(seek(first_ms)?);
    let mut next = (second_ms != first_ms).then(|| seek(second_ms)).transpose()?;
    store.key_buffer.replace(keys);
    let decoder = store.decoder(cx);
    Ok(std::iter::from_fn(move || {
        loop {
            let value = current.as_ref()?.borrow_mut().next_value(&decoder).transpose();
            if value.is_some() {
                return value;
            }
            current = next.take();
        }
    }))
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;
    use streams_state::StoreSpec;

    use super::*;
    use crate::serde::DefaultSerde;
    use crate::stores::tests::{builder, context};
    use crate::stores::{StoreOptions, WindowLayout};
    use crate::{Record, Window, Windowed};

    proptest! {
        #![proptest_config(ProptestConfig { cases: 64, rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

        /// Ranges overlap, go back and leave gaps. Some are read in part, or only after later ranges and writes.
        #[test]
        fn shared_scans_return_the_rows_of_separate_ones(
            steps in prop::collection::vec((0..8_u8, -9..40_i64, 0..6_i64, 0..3_i64), 1..80),
        ) {
            let mut cx = context(StoreSpec::window("s", 1_000, false));
            let options = StoreOptions { caching: false, timestamped: true };
            let layout = WindowLayout::new(i64::shared(), 10);
            let store = WindowStore::<i64, i64>::new(builder(&cx, 0, None), layout, i64::shared(), options);
            let put = |cx: &mut TaskContext, rows: &mut BTreeMap<_, _>, start_ms: i64, key: i64, value: i64| {
                let row = Windowed::new(key, Window::of_size(start_ms, 10));
                store.put(cx, &row, Some(value), Record::new(&(), &(), start_ms)).unwrap();
                rows.insert((start_ms, key), value);
            };
            let (scans, mut rows) = (SharedScans::default(), BTreeMap::new());
            for key in 0..300 {
                put(&mut cx, &mut rows, key % 4 / 3 * 10, key, key);
            }
            scans.during(|| {
                let (mut from, mut unread) = (0, Vec::new());
                for (kind, gap, len, panes) in steps {
                    from = (from + gap).rem_euclid(320);
                    let starts_ms = [panes / 2 * 10, panes.min(1) * 10];
                    if kind == 0 {
                        put(&mut cx, &mut rows, starts_ms[0], from, -len);
                    }
                    let is_inside = |(start_ms, key): &(i64, i64)| starts_ms.contains(start_ms) && (from..=from + len).contains(key);
                    let expected = Vec::from_iter(rows.iter().filter(|(row, _)| is_inside(row)).map(|(_, value)| *value));
                    let mut values = values_in_windows(&store, &mut cx, &scans, &[from, from + len], starts_ms).unwrap();
                    match kind {
                        1 => assert_eq!(values.next().transpose().unwrap(), expected.first().copied()),
                        2 => unread.push((values, expected)),
                        _ => assert_eq!(Vec::from_iter(values.map(Result::unwrap)), expected),
                    }
                }
                for (values, expected) in unread {
                    assert_eq!(Vec::from_iter(values.map(Result::unwrap)), expected);
                }
            });
            assert!(scans.cursors.borrow().is_none());
        }
    }
}
