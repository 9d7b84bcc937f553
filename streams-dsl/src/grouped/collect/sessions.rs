//! The values of sessions. They are deleted only after the close is committed, because a session can close again after a crash
//! under at-least-once.
//!
//! A later session can reach back into the time of a closed one. A row's timestamp is therefore the end that its session had when
//! the row was written, which is after the end of every session that was closed by then.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use streams_core::codec::MetadataKey;
use streams_core::processor::{NodeBuilder, OperatorTime, TaskContext, expiry_time_ms, operator};
use streams_core::stores::{
    Direction, KeyValueStore, PendingWindows, Rows, SessionLayout, SessionStore, range_by_bytes, row_bytes,
};
use streams_core::topology::TopologyError;
use streams_core::{ProcessResult, Record, Window, Windowed};

use super::rows::{RowKey, Values, bounds, count_of};

/// The most closed sessions whose rows are listed for their deletion. Others are scanned again.
const MAX_LISTED_SESSIONS: usize = 4_096;
/// The most rows of a listed session. A longer one is scanned again, which costs little per row.
const MAX_LISTED_ROWS: usize = 32;

/// The two stores in one task.
pub(super) struct SessionRows<K: 'static, V> {
    values: Rc<KeyValueStore<RowKey<K>, V>>,
    counts: Rc<SessionStore<K, i64>>,
}

impl<K: Clone + 'static, V: 'static> SessionRows<K, V> {
    pub(super) fn open(builder: &NodeBuilder<'_>, values: &str, counts: &str) -> Result<Self, TopologyError> {
        Ok(SessionRows {
            values: builder.store(values)?,
            counts: builder.store(counts)?,
        })
    }

    /// Stores the value of a record that `session` has counted.
    pub(super) fn put(&self, cx: &mut TaskContext, session: Window, record: Record<'_, K, V>) -> ProcessResult
    where
        V: Clone,
    {
        let time_ms = record.timestamp_ms;
        let number = if time_ms == session.end_ms {
            count_of(&self.counts, cx, record.key, session)?
        } else {
            // A closed session may have rows of this time, with higher counts.
            let mut rows = self.scan(cx, record.key, Window::new(time_ms, time_ms), Direction::Reverse)?;
            rows.next().transpose()?.map_or(1, |((_, (_, last)), _)| last + 1)
        };
        let key = (record.key.clone(), (time_ms, number));
        let value = Some(record.value.clone());
        self.values
            .put(cx, &key, value, record.with_timestamp(session.end_ms))
            .map(drop)
    }

    fn scan(
        &self,
        cx: &mut TaskContext,
        key: &K,
        times: Window,
        direction: Direction,
    ) -> ProcessResult<Rows<RowKey<K>, V>> {
        range_by_bytes(&self.values, cx, &bounds(key, times.start_ms, times.end_ms), direction)
    }
}

/// Reads the values of sessions as they close, and deletes those of earlier ones.
pub(super) struct ClosedSessions<K: 'static, V> {
    rows: SessionRows<K, V>,
    /// The sessions whose values have yet to be deleted.
    undeleted: Rc<PendingWindows<SessionLayout<K>, i64>>,
    listed: Rc<ListedSessions>,
    /// The sessions that end before this time have been emitted.
    emitted: OperatorTime,
    /// The sessions that end before this time have no values left.
    deleted: OperatorTime,
}

impl<K: Clone + 'static, V: 'static> ClosedSessions<K, V> {
    pub(super) fn open(builder: &mut NodeBuilder<'_>, values: &str, counts: &str) -> Result<Self, TopologyError> {
        let rows = SessionRows::<K, V>::open(builder, values, counts)?;
        let emitted = operator::operator_time(builder.context(), counts);
        let deleted = operator::operator_time(builder.context(), &MetadataKey::DeletedSessions.with(counts));
        rows.counts.keep_from(move |cx| Some(operator::observed(cx, deleted)));
        let undeleted = Rc::new(PendingWindows::new(Rc::clone(&rows.counts)));
        let loaded = Rc::clone(&undeleted);
        builder.on_init(move |cx| loaded.load(cx, operator::observed(cx, deleted).max(0)));
        Ok(ClosedSessions {
            rows,
            undeleted,
            listed: Rc::default(),
            emitted,
            deleted,
        })
    }

    pub(super) fn read(&self, cx: &mut TaskContext, closed: &Windowed<K>) -> ProcessResult<Values<V>> {
        self.delete_committed(cx, closed.window.end_ms)?;
        self.undeleted.note(cx, closed, true)?;
        let Window { start_ms, end_ms } = closed.window;
        let mut earlier = self.rows.counts.find(cx, &closed.key, start_ms, end_ms)?;
        earlier.retain(|(other, _)| other.end_ms < end_ms);
        let rows = self.rows.scan(cx, &closed.key, closed.window, Direction::Forward)?;
        let has_room = self.listed.borrow().len() < MAX_LISTED_SESSIONS;
        let listing = self.identity(closed).filter(|_| has_room).map(|identity| Listing {
            sessions: Rc::clone(&self.listed),
            identity,
            rows: Vec::new(),
        });
        Ok(Box::new(SessionValues {
            rows,
            end_ms,
            earlier,
            listing,
        }))
    }

    fn identity(&self, session: &Windowed<K>) -> Option<Vec<u8>> {
        row_bytes(&self.rows.counts, session, None)?.key
    }

    /// Deletes the values that no restart needs. Other sessions that end at `closing_end_ms` may still await emission.
    fn delete_committed(&self, cx: &mut TaskContext, closing_end_ms: i64) -> ProcessResult {
        let before_ms = expiry_time_ms(cx, self.emitted).min(closing_end_ms);
        while let Some(session) = self.undeleted.take_first_key(cx, before_ms.saturating_sub(1))? {
            self.delete(cx, &session)?;
        }
        operator::advance_clock(cx, self.deleted, before_ms);
        Ok(())
    }

    fn delete(&self, cx: &mut TaskContext, session: &Windowed<K>) -> ProcessResult {
        let (values, end_ms) = (&self.rows.values, session.window.end_ms);
        let tombstone = Record::new(&(), &(), end_ms);
        if let Some(identity) = self.identity(session)
            && let Some(rows) = self.listed.borrow_mut().remove(&identity)
        {
            for row in rows {
                values.put(cx, &(session.key.clone(), row), None, tombstone)?;
            }
            return Ok(());
        }
        for row in self.rows.scan(cx, &session.key, session.window, Direction::Forward)? {
            let (key, row) = row?;
            if row.timestamp_ms <= end_ms {
                values.put(cx, &key, None, tombstone)?;
            }
        }
        Ok(())
    }
}

/// The event times and numbers of the rows of closed sessions, by the sessions' serialized keys. A list stays complete, because
/// a row that is written later belongs to a session with a later end.
type ListedSessions = RefCell<BTreeMap<Vec<u8>, Vec<(i64, i64)>>>;

/// The rows of a session that have been read so far.
struct Listing {
    sessions: Rc<ListedSessions>,
    identity: Vec<u8>,
    rows: Vec<(i64, i64)>,
}

/// The values of a closed session. If all of them are read, their rows are listed.
struct SessionValues<K, V> {
    rows: Rows<RowKey<K>, V>,
    end_ms: i64,
    /// The sessions of the key that overlap this one and closed before it, with their counts.
    earlier: Vec<(Window, i64)>,
    listing: Option<Listing>,
}

impl<K: 'static, V: 'static> Iterator for SessionValues<K, V> {
    type Item = ProcessResult<V>;

    fn next(&mut self) -> Option<Self::Item> {
        for row in &mut self.rows {
            let listing = self.listing.take();
            let ((_, (time_ms, number)), row) = match row {
                Ok(row) => row,
                Err(error) => return Some(Err(error)),
            };
            let has_row = |(other, _): &(Window, i64)| other.start_ms <= time_ms && row.timestamp_ms <= other.end_ms;
            if self.earlier.iter().any(has_row) {
                continue;
            }
            // Sessions that share their time with another are rare, and are not listed.
            if let Some(mut listing) = listing
                && row.timestamp_ms <= self.end_ms
                && listing.rows.len() < MAX_LISTED_ROWS
            {
                listing.rows.push((time_ms, number));
                self.listing = Some(listing);
            }
            return Some(Ok(row.value));
        }
        if let Some(listing) = self.listing.take() {
            listing.sessions.borrow_mut().insert(listing.identity, listing.rows);
        }
        None
    }
}
