//! The serialized records that wait for a table join. Nothing here is generic, so applications do not compile the store again.

use std::cell::Cell;
use std::rc::Rc;

use streams_core::codec::BufferedValue;
use streams_core::processor::{NodeBuilder, RowBytes, TaskContext, forward_released, operator};
use streams_core::stores::KeyValueStore;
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
    sequence: Cell<u32>,
    /// No buffered record is older than this.
    pub(super) due_ms: Cell<i64>,
}

impl Buffer {
    pub(super) fn open(builder: &mut NodeBuilder<'_>, name: &str) -> Result<Self, TopologyError> {
        Ok(Buffer {
            rows: builder.store(name)?,
            sequence: Cell::new(0),
            due_ms: Cell::new(i64::MIN),
        })
    }

    /// Returns the earliest event time from `bound_ms` on.
    pub(super) fn first_ms(&self, cx: &mut TaskContext, bound_ms: i64) -> ProcessResult<Option<i64>> {
        let mut lower = vec![0];
        lower.extend_from_slice(&bound_ms.max(0).to_be_bytes());
        let mut rows = self.rows.range(cx, Some(&lower), None, Direction::Forward)?;
        let first = rows.next().transpose()?;
        let time = first.as_ref().and_then(|(key, _)| key.get(1..)?.first_chunk());
        Ok(time.map(|time| i64::from_be_bytes(*time)))
    }

    /// Adds a record. `key` has no sequence number yet.
    pub(super) fn push(&self, cx: &mut TaskContext, mut key: Vec<u8>, row: Vec<u8>, time_ms: i64) -> ProcessResult {
        let sequence = self.next_sequence(cx, &key)?;
        key.extend_from_slice(&sequence.to_be_bytes());
        self.write(cx, &key, Some(row))?;
        self.due_ms.set(self.due_ms.get().min(time_ms));
        Ok(())
    }

    fn write(&self, cx: &mut TaskContext, key: &Vec<u8>, row: Option<Vec<u8>>) -> ProcessResult {
        // Java sets no timestamp, so its producer uses the wall clock.
        let now = Record::new(&(), &(), cx.now_ms());
        self.rows.put(cx, key, row, now).map(drop)
    }

    /// Returns a sequence number above those of all buffered records with the same time and key. Java resets the
    /// sequence on restart and overwrites records.
    fn next_sequence(&self, cx: &mut TaskContext, key: &[u8]) -> ProcessResult<u32> {
        let mut last = self.sequence.get();
        for row in self.rows.prefix_scan(cx, key)? {
            let (found, _) = row?;
            if let (Some((of, sequence)), true) = (found.split_last_chunk::<4>(), found.len() == key.len() + 4) {
                last = last.max(if of == key { u32::from_be_bytes(*sequence) } else { 0 });
            }
        }
        let next = last.wrapping_add(1) & 0x7fff_ffff;
        self.sequence.set(next);
        Ok(next)
    }

    /// Releases and deletes the records up to and including `until_ms`, ordered by time, key and arrival.
    pub(super) fn drain(&self, cx: &mut TaskContext, until_ms: i64, release: &Release<'_>) -> ProcessResult {
        if until_ms < self.due_ms.get().max(0) {
            return Ok(());
        }
        let mut upper = vec![0];
        upper.extend_from_slice(&until_ms.saturating_add(1).to_be_bytes());
        for row in self.rows.range(cx, None, Some(&upper), Direction::Forward)? {
            let (key, row) = row?;
            release(cx, &key, &row.value)?;
            self.write(cx, &key, None)?;
        }
        self.due_ms.set(until_ms.saturating_add(1));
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
