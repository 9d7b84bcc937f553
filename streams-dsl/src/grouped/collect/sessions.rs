//! The values of sessions. They are deleted only after the close is committed, because a session can close again after a crash
//! under at-least-once.
//!
//! A later session can reach back into the time of a closed one. A row's timestamp is therefore the end that its session had when
//! the row was written, which is after the end of every session that was closed by then.

use std::rc::Rc;

use streams_core::codec::MetadataKey;
use streams_core::processor::{NodeBuilder, OperatorTime, TaskContext, expiry_time_ms, operator};
use streams_core::stores::{
    Direction, KeyValueStore, PendingWindows, Rows, SessionLayout, SessionStore, range_by_bytes,
};
use streams_core::topology::TopologyError;
use streams_core::{ProcessResult, Record, Window, Windowed};

use super::rows::{RowKey, Values, bounds, count_of};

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
        Ok(Box::new(rows.filter_map(move |row| match row {
            Ok(((_, (time_ms, _)), row)) => {
                let has_row =
                    |(other, _): &(Window, i64)| other.start_ms <= time_ms && row.timestamp_ms <= other.end_ms;
                let is_emitted = earlier.iter().any(has_row);
                (!is_emitted).then_some(Ok(row.value))
            }
            Err(error) => Some(Err(error)),
        })))
    }

    /// Deletes the values that no restart needs. Other sessions that end at `closing_end_ms` may still await emission.
    fn delete_committed(&self, cx: &mut TaskContext, closing_end_ms: i64) -> ProcessResult {
        let before_ms = expiry_time_ms(cx, self.emitted).min(closing_end_ms);
        while let Some((session, _)) = self.undeleted.take_first(cx, before_ms.saturating_sub(1))? {
            let end_ms = session.window.end_ms;
            for row in self.rows.scan(cx, &session.key, session.window, Direction::Forward)? {
                let (key, row) = row?;
                if row.timestamp_ms <= end_ms {
                    self.rows.values.put(cx, &key, None, Record::new(&(), &(), end_ms))?;
                }
            }
        }
        operator::advance_clock(cx, self.deleted, before_ms);
        Ok(())
    }
}
