//! The serialized records that wait for a table join. Nothing here is generic, so applications do not compile the store again.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use streams_core::codec::BufferedValue;
use streams_core::processor::{NodeBuilder, RowBytes, TaskContext, forward_released, operator};
use streams_core::stores::{KeyValueStore, QueueFront, QueuedRow};
use streams_core::topology::{Holds, Placement, StoreDefinition, StoreRole, TopologyError};
use streams_core::{BoxError, ProcessResult, Record};
use streams_state::Direction;

use crate::stores::Stores;

pub(super) fn definition(name: &str, placement: Placement) -> StoreDefinition {
    let store = Stores::key_value::<Vec<u8>, Vec<u8>>(name).without_times();
    store
        .placed(placement)
        .in_role(StoreRole::Buffer(Holds::DelayedRecords))
        .definition()
}

pub(super) fn record_key(row: &[u8]) -> Option<&[u8]> {
    row.get(9..row.len().checked_sub(4)?)
}

/// Receives the key and the value of a row.
type Release<'a> = dyn Fn(&mut TaskContext, &[u8], &[u8]) -> ProcessResult + 'a;

pub(super) struct Buffer {
    /// Keyed by `00 ++ time8 ++ key ++ sequence number4`, in Java's changelog format.
    pub(super) rows: Rc<KeyValueStore<Vec<u8>, Vec<u8>>>,
    front: RefCell<QueueFront>,
    sequence: Cell<u32>,
    /// Rows up to this time can have a higher sequence number. `None` until the store has been read.
    restored_until_ms: Cell<Option<i64>>,
    /// No buffered record is older than this.
    pub(super) due_ms: Cell<i64>,
}

fn time_of(key: &[u8]) -> i64 {
    let time = key.get(1..).and_then(<[u8]>::first_chunk);
    time.map_or(0, |time| i64::from_be_bytes(*time))
}

impl Buffer {
    pub(super) fn open(builder: &mut NodeBuilder<'_>, name: &str) -> Result<Self, TopologyError> {
        Ok(Buffer {
            rows: builder.store(name)?,
            front: RefCell::default(),
            sequence: Cell::new(0),
            restored_until_ms: Cell::new(None),
            due_ms: Cell::new(i64::MIN),
        })
    }

    /// Returns the earliest event time from `bound_ms` on.
    pub(super) fn first_ms(&self, cx: &mut TaskContext, bound_ms: i64) -> ProcessResult<Option<i64>> {
        let first_ms = self.with_first(cx, |row| time_of(&row.key))?;
        if first_ms.is_none_or(|first_ms| bound_ms <= first_ms) {
            return Ok(first_ms);
        }
        let mut lower = vec![0];
        lower.extend_from_slice(&bound_ms.to_be_bytes());
        let mut rows = self.rows.range(cx, Some(&lower), None, Direction::Forward)?;
        Ok(rows.next().transpose()?.map(|(key, _)| time_of(&key)))
    }

    fn with_first<R>(&self, cx: &mut TaskContext, read: impl FnOnce(&QueuedRow) -> R) -> ProcessResult<Option<R>> {
        let scan = || {
            let rows = self.rows.range(cx, None, None, Direction::Forward)?;
            Ok(rows.map(|row| {
                let (key, row) = row?;
                let (key, value) = (key.into(), row.value.into());
                Ok(QueuedRow { key, value })
            }))
        };
        Ok(self.front.borrow_mut().first_from(&[], scan)?.map(read))
    }

    /// Adds a record. `key` has no sequence number yet.
    pub(super) fn push(&self, cx: &mut TaskContext, mut key: Vec<u8>, row: Vec<u8>, time_ms: i64) -> ProcessResult {
        let sequence = self.next_sequence(cx, &key, time_ms)?;
        key.extend_from_slice(&sequence.to_be_bytes());
        self.due_ms.set(self.due_ms.get().min(time_ms));
        self.write(cx, &key, Some(row))
    }

    fn write(&self, cx: &mut TaskContext, key: &Vec<u8>, row: Option<Vec<u8>>) -> ProcessResult {
        self.front.borrow_mut().write(key, row.as_deref());
        // Java sets no timestamp, so its producer uses the wall clock.
        let now = Record::new(&(), &(), cx.now_ms());
        self.rows.put(cx, key, row, now).map(drop)
    }

    /// Returns a sequence number above those of all buffered records with the same time and key. Java resets the
    /// sequence on restart and overwrites records.
    fn next_sequence(&self, cx: &mut TaskContext, key: &[u8], time_ms: i64) -> ProcessResult<u32> {
        if self.restored_until_ms.get().is_none() {
            let last = self
                .rows
                .range(cx, None, None, Direction::Reverse)?
                .next()
                .transpose()?;
            self.restored_until_ms
                .set(Some(last.map_or(-1, |(key, _)| time_of(&key))));
        }
        let mut last = self.sequence.get();
        if Some(time_ms) <= self.restored_until_ms.get() {
            for row in self.rows.prefix_scan(cx, key)? {
                let (found, _) = row?;
                if let Some((of, sequence)) = found.split_last_chunk::<4>()
                    && of == key
                {
                    last = last.max(u32::from_be_bytes(*sequence));
                }
            }
        }
        let next = last.wrapping_add(1) & 0x7fff_ffff;
        if next == 0 {
            self.restored_until_ms.set(None);
        }
        self.sequence.set(next);
        Ok(next)
    }

    /// Releases and deletes the records up to and including `until_ms`, ordered by time, key and arrival.
    pub(super) fn drain(&self, cx: &mut TaskContext, until_ms: i64, release: &Release<'_>) -> ProcessResult {
        while self.due_ms.get().max(0) <= until_ms {
            let first_ms = self.with_first(cx, |row| time_of(&row.key))?;
            self.due_ms.set(first_ms.unwrap_or(i64::MAX));
            if first_ms.is_none_or(|first_ms| first_ms > until_ms) {
                break;
            }
            if let Some(row) = self.with_first(cx, QueuedRow::clone)? {
                release(cx, &row.key, &row.value)?;
                self.write(cx, &row.key.into(), None)?;
            }
        }
        Ok(())
    }

    /// Passes a buffered record to the handler, with its stored bytes.
    #[cold]
    pub(super) fn report_unreadable(
        &self,
        cx: &mut TaskContext,
        node: &str,
        key: &[u8],
        row: &[u8],
        error: BoxError,
    ) -> ProcessResult {
        let bytes = |_: &mut TaskContext| {
            Some(RowBytes {
                key: Some(record_key(key)?.to_vec()),
                value: BufferedValue::decode_grace(row).ok()?.new,
                window: None,
            })
        };
        forward_released(
            cx,
            self.rows.name(),
            |cx| operator::user_code_failed(cx, node, error),
            bytes,
        )
    }
}
