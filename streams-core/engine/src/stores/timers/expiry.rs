//! Expires the rows of a table that has a TTL. The table's own store keeps its format, so it can gain or lose a TTL.
//!
//! Each row has a timer at or before its timestamp, which fires one TTL later. A changed TTL therefore needs no rewrite. An
//! update does not move the timer: one that fires too early is set again.

use std::any::Any;
use std::cell::{Cell, OnceCell, RefCell};
use std::ops::Bound;
use std::rc::{Rc, Weak};
use std::sync::Arc;

use streams_state::{Direction, StoreId, StoreSpec};

use super::{TIMERS_PER_STEP, Timer, TimerStore, new_timer_store, timer_record_key, timer_row};
use crate::Record;
use crate::codec::MetadataKey;
use crate::error::{Error, ProcessResult, TopologyError, bug};
use crate::order::Timeline;
use crate::processor::PunctuationType::StreamTime;
use crate::processor::{NodeBuilder, RecordContext, TaskContext, forward_released, operator};
use crate::serde::DefaultSerde;
use crate::stores::{
    KeyValueLayout, KeyValueStore, Layout, ManagedStore, StoreBuilder, StoreFactory, TaskStores, TypedStore, Update,
    ValueAndTimestamp, row_bytes,
};
use crate::topology::{ChangelogDefinition, Placement, StoreDefinition};

const SUFFIX: &str = "-expiry";
/// The task can commit after it has given this many existing rows a timer.
const ROWS_PER_STEP: usize = 256;

/// Returns the name of the store that has the timers of a table's rows.
#[must_use]
pub fn expiry_store_name(table: &str) -> String {
    format!("{table}{SUFFIX}")
}

/// Returns the name of the table whose timers a store has, if its name has that form.
pub(crate) fn expiring_table(store: &str) -> Option<&str> {
    store.strip_suffix(SUFFIX)
}

/// Defines the store of timers for a table that has a TTL. It is kept, logged and partitioned like the table.
#[must_use]
pub fn expiry_store(table: &StoreDefinition) -> Option<StoreDefinition> {
    let factory = ExpiryFactory {
        table: table.spec.name.as_str().into(),
        ttl_ms: table.factory.ttl_ms()?,
    };
    let mut spec = StoreSpec::key_value(expiry_store_name(&table.spec.name));
    spec.persistent = table.spec.persistent;
    let changelog = table.changelog.as_ref();
    let changelog = changelog.map(|log| ChangelogDefinition::of(&spec).with_configs(log.configs.clone()));
    let placement = match table.placement.clone() {
        Placement::Key(part) => Placement::Key(Arc::new(move |row| part(timer_record_key(row)?))),
        _ => Placement::Unknown,
    };
    Some(StoreDefinition {
        place_is_open: table.place_is_open,
        placement,
        ..StoreDefinition::new(spec, changelog, Arc::new(factory))
    })
}

/// Makes the rows of `table` expire by the watermark of the node that is being built.
///
/// # Errors
/// Fails if the node is not connected to the table's [`expiry_store`].
pub fn start_expiry(builder: &mut NodeBuilder<'_>, table: &str) -> Result<(), TopologyError> {
    let (expiry, node) = (builder.store::<RowExpiry>(&expiry_store_name(table))?, builder.name());
    let (cx, fired) = (builder.context(), Rc::clone(&expiry));
    // A processor upstream can write rows before this node's hook runs.
    let fire = move |cx: &mut TaskContext, time_ms| fired.fire(cx, time_ms);
    let alarm = expiry.timers.add_alarm(cx, &node, StreamTime, expiry.ttl_ms, fire);
    cx.punctuations.run_before_records(alarm);
    expiry.timeline.set(cx.source.timeline_of(&node));
    let order = cx.source.plan.as_ref();
    expiry
        .hold_ms
        .set(order.map_or(0, |order| order.declared_hold_ms(&node)));
    builder.on_init(move |cx| {
        expiry.start(cx)?;
        if expiry.unscanned.borrow().is_some() {
            cx.punctuations.wake_by(alarm, 0);
        }
        Ok(())
    });
    Ok(())
}

struct ExpiryFactory {
    table: Arc<str>,
    ttl_ms: i64,
}

impl StoreFactory for ExpiryFactory {
    fn build(&self, builder: StoreBuilder) -> Rc<dyn ManagedStore> {
        Rc::new(RowExpiry {
            timers: new_timer_store(builder, Vec::<u8>::shared()),
            table: Arc::clone(&self.table),
            ttl_ms: self.ttl_ms,
            rows: OnceCell::new(),
            timeline: Cell::new(Timeline::Task),
            hold_ms: Cell::new(0),
            unscanned: RefCell::default(),
            has_cached_tombstones: Cell::new(false),
        })
    }

    fn is_timestamped(&self) -> bool {
        false
    }
}

/// The timers of one table's rows in one task.
pub(in crate::stores) struct RowExpiry {
    /// Their keys are the table's serialized keys.
    timers: TimerStore<Vec<u8>>,
    table: Arc<str>,
    ttl_ms: i64,
    rows: OnceCell<Weak<dyn ExpiringRows>>,
    timeline: Cell<Timeline>,
    /// How far the table's watermark is behind its timeline.
    hold_ms: Cell<i64>,
    /// The key from which rows may still lack a timer.
    unscanned: RefCell<Option<Vec<u8>>>,
    /// Whether the table's cache may hold the tombstone of an expiry that it has not forwarded.
    has_cached_tombstones: Cell<bool>,
}

pub(in crate::stores) type Row<V> = Option<ValueAndTimestamp<V>>;

/// Computes the next row, as for [`KeyValueStore::update`].
pub(in crate::stores) type ChangeRow<'a, V> = dyn FnMut(&mut TaskContext, Row<V>) -> ProcessResult<Option<Row<V>>> + 'a;

/// [`RowExpiry::update`], for a store of any layout.
pub(in crate::stores) type UpdateExpiring<L, V> = Box<
    dyn Fn(
        &mut TaskContext,
        &TypedStore<L, V>,
        Record<'_, <L as Layout>::Key, ()>,
        &mut ChangeRow<'_, V>,
    ) -> ProcessResult<Update<V>>,
>;

impl RowExpiry {
    /// Makes every write to a table set the row's timer, whichever node writes. Returns `false` if the table has no TTL.
    pub(in crate::stores) fn attach<K: 'static, V: 'static>(
        stores: &TaskStores,
        rows: &Rc<KeyValueStore<K, V>>,
    ) -> bool {
        let Some(expiry) = stores.get::<RowExpiry>(&expiry_store_name(rows.name())) else {
            return false;
        };
        let weak: Weak<KeyValueStore<K, V>> = Rc::downgrade(rows);
        expiry.rows.get_or_init(|| weak);
        let update: UpdateExpiring<KeyValueLayout<K>, V> =
            Box::new(move |cx, rows, record, change| expiry.update(cx, rows, record, change));
        rows.expiry.get_or_init(|| update);
        true
    }

    /// Updates a row of the table, and makes sure that it expires.
    fn update<K: 'static, V: 'static>(
        &self,
        cx: &mut TaskContext,
        rows: &KeyValueStore<K, V>,
        record: Record<'_, K, ()>,
        change: &mut ChangeRow<'_, V>,
    ) -> ProcessResult<Update<V>> {
        // The cache must not replace a tombstone with the key's next row. A processor can also write during a flush.
        if self.has_cached_tombstones.get()
            && rows.cache.borrow().flushing() == 0
            && rows.is_pending(cx, record.key)?
            && rows.read(cx, record.key, |row| row.is_none())?
        {
            self.has_cached_tombstones.set(false);
            // The flush can lead to other updates of the table.
            let backup = rows.next_backup.take();
            rows.flush_dirty(cx)?;
            rows.next_backup.set(backup);
        }
        let Some(key) = rows.encode(cx, record.key)? else {
            return Ok(Update::NullKey);
        };
        let mut earlier_ms = None;
        let update = rows.update_encoded(cx, key, record, |cx, before| {
            let before_ms = before.as_ref().map_or(i64::MAX, |row| row.timestamp_ms);
            let after = change(cx, before)?;
            if let Some(Some(row)) = &after
                && row.timestamp_ms < before_ms
            {
                earlier_ms = Some(row.timestamp_ms);
            }
            Ok(after)
        })?;
        if let Some(row_ms) = earlier_ms
            && let Some(key) = rows.base.encode_key(cx, rows.layout.key_serde(), record.key)?
        {
            self.set_unless_earlier(cx, &key, self.timer_of_new_row(cx, row_ms))?;
        }
        Ok(update)
    }

    /// A row that is already overdue gets a timer after all that have fired, so that no search passes their tombstones again.
    fn timer_of_new_row(&self, cx: &TaskContext, row_ms: i64) -> Timer {
        let expired_ms = self.watermark_ms(cx).saturating_sub(self.ttl_ms);
        if row_ms > expired_ms {
            return Timer::event_time(row_ms);
        }
        Timer::event_time(expired_ms).with_id(cx.counters.processed_records.cast_signed())
    }

    fn watermark_ms(&self, cx: &TaskContext) -> i64 {
        match cx.source.plan {
            Some(_) => cx
                .source
                .time_of(self.timeline.get())
                .saturating_sub(self.hold_ms.get()),
            None => cx.stream_time_ms,
        }
    }

    fn set_unless_earlier(&self, cx: &mut TaskContext, key: &[u8], timer: Timer) -> ProcessResult {
        let row = timer_row(timer.id, key);
        let old = self.timers.rows.get(cx, &row)?;
        if old.as_ref().is_some_and(|old| *old <= timer.due()) {
            return Ok(());
        }
        let mut alarms = self.timers.alarms.borrow_mut();
        let alarm = alarms.first_mut().ok_or_else(|| bug("a TTL has no alarm"))?;
        self.timers.replace(cx, alarm, &row, old, timer)
    }

    /// Sets the alarm for the first timer, and starts to scan the table unless the last commit says that every row has one.
    fn start(&self, cx: &mut TaskContext) -> ProcessResult {
        self.timers.take_due(cx, StreamTime, -1)?;
        let is_complete = operator::operator_time(cx, &MetadataKey::RowsHaveTimers.with(&self.table));
        // The timers may have been left behind when the table was renamed.
        let mut timers = (self.timers.rows).range(cx, Bound::Unbounded, Bound::Unbounded, Direction::Forward)?;
        let has_timers = self.timers.rows.state(cx, timers.next().transpose())?.is_some();
        if has_timers && operator::observed(cx, is_complete) > 0 {
            return Ok(());
        }
        operator::clear_clock(cx, is_complete);
        self.scan(cx, &[])
    }

    /// Gives a timer to the next rows that were written without a TTL. Repeating it after a crash is harmless.
    fn scan(&self, cx: &mut TaskContext, from: &[u8]) -> ProcessResult {
        let (task, table) = (cx.task(), self.table_id(cx)?);
        let rows = (cx.state).range(table, Bound::Included(from), Bound::Unbounded, Direction::Forward);
        for (count, row) in rows.map_err(|source| Error::state(task, source))?.enumerate() {
            let (key, row) = row.map_err(|source| Error::state(task, source))?;
            if count == ROWS_PER_STEP {
                self.unscanned.replace(Some(key.into_vec()));
                return Ok(());
            }
            self.set_unless_earlier(cx, &key, Timer::event_time(timestamp_of(&row)))?;
        }
        let is_complete = operator::operator_time(cx, &MetadataKey::RowsHaveTimers.with(&self.table));
        operator::advance_clock(cx, is_complete, 1);
        Ok(())
    }

    fn table_id(&self, cx: &TaskContext) -> ProcessResult<StoreId> {
        let id = cx.state.store_id(&self.table);
        id.ok_or_else(|| bug(format!("the table {} is not in the task's state", self.table)))
    }

    /// Deletes the first rows whose timestamps are at most `expired_ms`. The task can commit before it deletes more.
    fn fire(&self, cx: &mut TaskContext, expired_ms: i64) -> ProcessResult {
        if let Some(from) = self.unscanned.take() {
            cx.punctuations.repeat_running();
            return self.scan(cx, &from);
        }
        let rows = self.rows.get().and_then(Weak::upgrade);
        let rows = rows.ok_or_else(|| bug(format!("no node writes the table {}", self.table)))?;
        for _ in 0..TIMERS_PER_STEP {
            if cx.reads_ahead() {
                let table = self.table_id(cx)?;
                self.timers.read_ahead(cx, StreamTime, expired_ms, &|rows, key, _| {
                    rows.requests().row(table, key);
                })?;
            }
            let Some((key, timer)) = self.timers.take_due(cx, StreamTime, expired_ms)? else {
                return Ok(());
            };
            let Some(row_ms) = rows.timestamp_ms(cx, &key)? else {
                continue;
            };
            if row_ms > timer.at_ms {
                self.set_unless_earlier(cx, &key, Timer::event_time(row_ms))?;
                continue;
            }
            // The tombstone of an overdue row must not be late for windows downstream.
            let deleted_ms = row_ms.saturating_add(self.ttl_ms).max(self.watermark_ms(cx));
            cx.current = RecordContext::of_punctuation(deleted_ms);
            rows.expire(cx, &key)?;
            self.has_cached_tombstones.set(true);
        }
        cx.punctuations.repeat_running();
        Ok(())
    }
}

impl ManagedStore for RowExpiry {
    fn flush(&self, _: &mut TaskContext) -> ProcessResult {
        self.has_cached_tombstones.set(false);
        Ok(())
    }

    fn as_any(self: Rc<Self>) -> Rc<dyn Any> {
        self
    }
}

fn timestamp_of(row: &[u8]) -> i64 {
    row.first_chunk().map_or(0, |time| i64::from_be_bytes(*time))
}

/// A table's store, by serialized key.
trait ExpiringRows {
    fn timestamp_ms(&self, cx: &TaskContext, key: &[u8]) -> ProcessResult<Option<i64>>;

    /// Deletes a row at the time of the current context, and emits the change.
    fn expire(&self, cx: &mut TaskContext, key: &[u8]) -> ProcessResult;
}

impl<K: 'static, V: 'static> ExpiringRows for KeyValueStore<K, V> {
    fn timestamp_ms(&self, cx: &TaskContext, key: &[u8]) -> ProcessResult<Option<i64>> {
        self.row_time_ms(cx, key)
    }

    fn expire(&self, cx: &mut TaskContext, key: &[u8]) -> ProcessResult {
        // The cache must not replace the row's last value with its tombstone.
        if self.forwards_later() && self.has_dirty_entry(key) {
            self.flush_dirty(cx)?;
        }
        let deletion = Record::new(&(), &(), cx.current.timestamp_ms);
        let identity = || Some([key, &deletion.timestamp_ms.to_be_bytes()[..]].concat());
        operator::for_released(cx, &self.base.topic, identity, |cx| {
            let update = self.update_encoded(cx, key.to_vec(), deletion, |_, _| Ok(Some(None)))?;
            let listener = self.listener.borrow().clone();
            let (Update::Changed(change, _), Some(listener)) = (update, listener) else {
                return Ok(());
            };
            let key = self.layout.decode(&self.base.topic, key);
            let key = key.map_err(|source| self.unreadable(cx, &source))?;
            let record = deletion.with_key(&key).with_value(&*change);
            let bytes = |_: &mut TaskContext| row_bytes(self, &key, None);
            forward_released(cx, &self.base.name, |cx| listener.flushed(cx, record), bytes)
        })
    }
}
