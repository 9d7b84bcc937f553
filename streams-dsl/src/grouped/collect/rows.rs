//! The store of `collect`. Each value has one row, even if windows overlap.

use std::rc::Rc;
use std::sync::Arc;

use streams_core::__private::values_between;
use streams_core::processor::{NodeBuilder, TaskContext};
use streams_core::stores::{Direction, KeyValueStore, Layout, SessionStore, TypedStore, WindowEnds, WindowStore};
use streams_core::topology::TopologyError;
use streams_core::{ProcessResult, Record, Window, Windowed};

use crate::grouped::window_node::{AddItem, KeepFrom, WindowItems};
use crate::grouped::windowed::{WindowKind, sizes};
use crate::stores::Shape;
use crate::windows::Enumerable;

/// The record's key, its event time, and a number that rises among the key's records of that time.
pub(super) type RowKey<K> = (K, (i64, i64));

pub(super) type Values<V> = Box<dyn Iterator<Item = ProcessResult<V>>>;

/// How the rows are stored.
#[derive(Clone, Copy)]
pub(super) enum Arrangement {
    /// In a window store, where they expire.
    Panes(Panes),
    /// In a key-value store, because a session can outlast any retention.
    Sessions,
}

/// Tumbling spans of time that are as long as the longest window. A window has its values in one or two of them.
#[derive(Clone, Copy)]
pub(super) struct Panes {
    size_ms: i64,
    retention_ms: i64,
    overlap: Overlap,
}

#[derive(Clone, Copy)]
enum Overlap {
    /// A record's last window starts less than this long before it.
    Advance(i64),
    Sliding,
}

impl Panes {
    fn start_ms(self, time_ms: i64) -> i64 {
        time_ms - time_ms % self.size_ms
    }
}

impl Arrangement {
    pub(super) fn of<K>(windows: WindowKind<K>) -> Self {
        let (shape, ends, ..) = sizes(windows, true, None);
        let size_ms = ends.longest_ms().max(1);
        Arrangement::Panes(Panes {
            size_ms,
            retention_ms: shape.retention_ms().saturating_add(size_ms),
            overlap: match windows {
                WindowKind::Time(windows) => Overlap::Advance(windows.advance_ms()),
                WindowKind::Sliding(_) => Overlap::Sliding,
                WindowKind::Calendar(_) | WindowKind::Zoned(..) | WindowKind::Unlimited(_) => {
                    Overlap::Advance(i64::MAX)
                }
            },
        })
    }

    pub(super) fn shape(self) -> Shape {
        match self {
            Arrangement::Panes(panes) => Shape::Window {
                ends: WindowEnds::Size(panes.size_ms),
                retention_ms: panes.retention_ms,
                bucket_ms: Some(panes.size_ms),
            },
            Arrangement::Sessions => Shape::KeyValue,
        }
    }
}

#[derive(Clone)]
pub(super) struct ValueStore {
    pub(super) name: Arc<str>,
    pub(super) arrangement: Arrangement,
}

impl ValueStore {
    pub(super) fn rows<K: 'static, V: 'static>(
        &self,
        builder: &NodeBuilder<'_>,
    ) -> Result<ValueRows<K, V>, TopologyError> {
        Ok(match self.arrangement {
            Arrangement::Panes(panes) => ValueRows::Panes(builder.store(&self.name)?, panes),
            Arrangement::Sessions => ValueRows::Sessions(builder.store(&self.name)?),
        })
    }
}

/// A row's number is the count of its session, or of its last window. That closes last, so it counts all records of the time.
impl<K: Clone + 'static, V: Clone + 'static> WindowItems<K, V> for ValueStore {
    fn open(
        &self,
        builder: &mut NodeBuilder<'_>,
        counts: &str,
        keep_from: KeepFrom,
    ) -> Result<AddItem<K, V>, TopologyError> {
        let rows = self.rows::<K, V>(builder)?;
        let ValueRows::Panes(ref store, panes) = rows else {
            let counts = builder.store::<SessionStore<K, i64>>(counts)?;
            return Ok(Box::new(move |cx, session, record| {
                let number = count_of(&counts, cx, record.key, session)?;
                rows.put(cx, number, record).map(|()| true)
            }));
        };
        store.keep_from(move |cx| keep_from(cx).map(|time_ms| panes.start_ms(time_ms)));
        let counts = builder.store::<WindowStore<K, i64>>(counts)?;
        Ok(Box::new(move |cx, window, record| {
            let time_ms = record.timestamp_ms;
            let number = match panes.overlap {
                Overlap::Advance(advance_ms) if time_ms - window.start_ms >= advance_ms => return Ok(true),
                Overlap::Advance(_) => count_of(&counts, cx, record.key, window)?,
                // Sliding windows are created later, so none is the last.
                Overlap::Sliding => rows.first_free_number(cx, record)?,
            };
            rows.put(cx, number, record).map(|()| true)
        }))
    }

    fn takes_nulls(&self) -> bool {
        false
    }
}

fn count_of<K: Clone, L: Layout<Key = Windowed<K>>>(
    counts: &TypedStore<L, i64>,
    cx: &mut TaskContext,
    key: &K,
    window: Window,
) -> ProcessResult<i64> {
    let count = counts.get(cx, &Windowed::new(key.clone(), window))?;
    Ok(count.map_or(0, |count| count.value))
}

/// The store in one task.
pub(super) enum ValueRows<K: 'static, V> {
    Panes(Rc<WindowStore<RowKey<K>, V>>, Panes),
    Sessions(Rc<KeyValueStore<RowKey<K>, V>>),
}

impl<K: Clone + 'static, V: 'static> ValueRows<K, V> {
    fn put(&self, cx: &mut TaskContext, number: i64, record: Record<'_, K, V>) -> ProcessResult
    where
        V: Clone,
    {
        let key = (record.key.clone(), (record.timestamp_ms, number));
        let value = Some(record.value.clone());
        match self {
            ValueRows::Panes(store, panes) => store.put(cx, &in_pane(key, *panes), value, record).map(drop),
            ValueRows::Sessions(store) => store.put(cx, &key, value, record).map(drop),
        }
    }

    /// Returns the next number for the record's time, if its rows are numbered from 1 without gaps.
    fn first_free_number(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult<i64> {
        // Doubles the number until it is free, and then bisects.
        let (mut taken, mut free) = (0_i64, i64::MAX);
        while free - taken > 1 {
            let number = taken + taken.clamp(1, (free - taken) / 2);
            let key = (record.key.clone(), (record.timestamp_ms, number));
            let is_taken = match self {
                ValueRows::Panes(store, panes) => store.read(cx, &in_pane(key, *panes), |row| row.is_some())?,
                ValueRows::Sessions(store) => store.read(cx, &key, |row| row.is_some())?,
            };
            if is_taken {
                taken = number;
            } else {
                free = number;
            }
        }
        Ok(free)
    }

    pub(super) fn read(&self, cx: &mut TaskContext, key: &K, window: Window) -> ProcessResult<Values<V>> {
        match self {
            ValueRows::Panes(store, panes) => {
                let last_ms = match panes.overlap {
                    Overlap::Advance(_) => window.end_ms - 1,
                    Overlap::Sliding => window.end_ms,
                };
                let [from, to] = bounds(key, window.start_ms, last_ms);
                let (first_pane, last_pane) = (panes.start_ms(window.start_ms), panes.start_ms(last_ms));
                let first = values_between(store, cx, &from, &to, first_pane)?;
                if first_pane == last_pane {
                    return Ok(Box::new(first.fuse()));
                }
                Ok(Box::new(
                    first.chain(values_between(store, cx, &from, &to, last_pane)?).fuse(),
                ))
            }
            ValueRows::Sessions(store) => {
                let [from, to] = bounds(key, window.start_ms, window.end_ms);
                let rows = store.range(cx, Some(&from), Some(&to), Direction::Forward)?;
                Ok(Box::new(rows.map(|row| row.map(|(_, row)| row.value))))
            }
        }
    }

    /// Deletes the rows of a closed session. A later session can reach back into its time.
    pub(super) fn discard(&self, cx: &mut TaskContext, closed: &Windowed<K>) -> ProcessResult {
        let ValueRows::Sessions(store) = self else {
            return Ok(());
        };
        let [from, to] = bounds(&closed.key, closed.window.start_ms, closed.window.end_ms);
        for row in store.range(cx, Some(&from), Some(&to), Direction::Forward)? {
            let (key, _) = row?;
            store.put(cx, &key, None, Record::new(&(), &(), closed.window.end_ms))?;
        }
        Ok(())
    }
}

fn in_pane<K>(key: RowKey<K>, panes: Panes) -> Windowed<RowKey<K>> {
    let (_, (time_ms, _)) = key;
    Windowed::new(key, Window::of_size(panes.start_ms(time_ms), panes.size_ms))
}

fn bounds<K: Clone>(key: &K, first_ms: i64, last_ms: i64) -> [RowKey<K>; 2] {
    [(key.clone(), (first_ms, 0)), (key.clone(), (last_ms, i64::MAX))]
}
