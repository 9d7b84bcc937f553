//! The store of `collect`. Each value has one row, even if windows overlap.

use std::rc::Rc;
use std::sync::Arc;

use streams_core::codec::MetadataKey;
use streams_core::processor::{NodeBuilder, TaskContext};
use streams_core::stores::{Layout, SharedScans, TypedStore, WindowEnds, WindowStore, values_in_windows};
use streams_core::topology::TopologyError;
use streams_core::{ProcessResult, Record, Window, Windowed};

use super::sessions::{ClosedSessions, SessionRows};
use crate::grouped::window_node::{AddItem, KeepFrom, WindowItems};
use crate::grouped::windowed::{WindowKind, sizes};
use crate::stores::WindowShape;
use crate::windows::Enumerable;
use crate::windows::finals::Finals;

/// The record's key, its event time, and a number that rises among the key's records of that time.
pub(super) type RowKey<K> = (K, (i64, i64));

pub(super) type Values<V> = Box<dyn Iterator<Item = ProcessResult<V>>>;

/// Returns the values of a window that has just closed or been revised.
pub(super) type ReadValues<K, V> = Box<dyn Fn(&mut TaskContext, &Windowed<K>) -> ProcessResult<Values<V>>>;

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
            retention_ms: shape.retention_ms.saturating_add(size_ms),
            overlap: match windows {
                WindowKind::Time(windows) => Overlap::Advance(windows.advance_ms()),
                WindowKind::Sliding(_) => Overlap::Sliding,
                WindowKind::Calendar(_) | WindowKind::Zoned(..) | WindowKind::Unlimited(_) => {
                    Overlap::Advance(i64::MAX)
                }
            },
        })
    }

    /// Returns the shape of the store, unless it is a key-value store.
    pub(super) fn window_shape(self) -> Option<WindowShape> {
        match self {
            Arrangement::Panes(panes) => Some(WindowShape {
                ends: WindowEnds::Size(panes.size_ms),
                retention_ms: panes.retention_ms,
                bucket_ms: Some(panes.size_ms),
            }),
            Arrangement::Sessions => None,
        }
    }
}

#[derive(Clone)]
pub(super) struct ValueStore {
    pub(super) name: Arc<str>,
    pub(super) arrangement: Arrangement,
}

impl ValueStore {
    /// Keeps the values of the windows that start at or after the time that `keep_from` returns.
    pub(super) fn keep_from<K: Clone + 'static, V: 'static>(
        &self,
        builder: &mut NodeBuilder<'_>,
        keep_from: KeepFrom,
    ) -> Result<(), TopologyError> {
        if let Arrangement::Panes(panes) = self.arrangement {
            let store = builder.store::<WindowStore<RowKey<K>, V>>(&self.name)?;
            store.keep_from(move |cx| keep_from(cx).map(|time_ms| panes.start_ms(time_ms)));
        }
        Ok(())
    }

    /// Opens the store for reading. `counts` is the name of the aggregation's own store.
    pub(super) fn reader<K: Clone + 'static, V: 'static>(
        &self,
        builder: &mut NodeBuilder<'_>,
        counts: &str,
    ) -> Result<ReadValues<K, V>, TopologyError> {
        let Arrangement::Panes(panes) = self.arrangement else {
            let sessions = ClosedSessions::<K, V>::open(builder, &self.name, counts)?;
            return Ok(Box::new(move |cx, closed| sessions.read(cx, closed)));
        };
        let store = builder.store(&self.name)?;
        let rows = PaneRows::<K, V> { store, panes };
        let scans = builder.shared::<SharedScans>(counts);
        Ok(Box::new(move |cx, closed| rows.read(cx, &scans, closed)))
    }
}

/// In a pane, a row's number is the count of its last window. That closes last, so it counts all records of the time.
impl<K: Clone + 'static, V: Clone + 'static> WindowItems<K, V> for ValueStore {
    fn open(
        &self,
        builder: &mut NodeBuilder<'_>,
        counts: &str,
        keep_from: KeepFrom,
    ) -> Result<AddItem<K, V>, TopologyError> {
        let Arrangement::Panes(panes) = self.arrangement else {
            let rows = SessionRows::<K, V>::open(builder, &self.name, counts)?;
            return Ok(Box::new(move |cx, session, record| {
                rows.put(cx, session, record).map(|()| true)
            }));
        };
        self.keep_from::<K, V>(builder, keep_from)?;
        let store = builder.store(&self.name)?;
        let rows = PaneRows::<K, V> { store, panes };
        let finals = builder.shared::<Finals>(&MetadataKey::Clock.with(counts));
        let counts = builder.store::<WindowStore<K, i64>>(counts)?;
        Ok(Box::new(move |cx, window, record| {
            let time_ms = record.timestamp_ms;
            let number = match panes.overlap {
                Overlap::Advance(advance_ms) if time_ms - window.start_ms >= advance_ms => return Ok(true),
                Overlap::Advance(_) if window.end_ms > finals.emitted_end_ms() => {
                    count_of(&counts, cx, record.key, window)?
                }
                // The count of a window that is being revised stays as it was at closing.
                Overlap::Advance(_) => {
                    let count = count_of(&counts, cx, record.key, window)?;
                    rows.first_free_number(cx, record, count)?
                }
                // Sliding windows are created later, so none is the last.
                Overlap::Sliding => rows.first_free_number(cx, record, 0)?,
            };
            rows.put(cx, number, record).map(|()| true)
        }))
    }

    fn takes_nulls(&self) -> bool {
        false
    }
}

pub(super) fn count_of<K: Clone, L: Layout<Key = Windowed<K>>>(
    counts: &TypedStore<L, i64>,
    cx: &mut TaskContext,
    key: &K,
    window: Window,
) -> ProcessResult<i64> {
    let count = counts.get(cx, &Windowed::new(key.clone(), window))?;
    Ok(count.map_or(0, |count| count.value))
}

/// The store of panes in one task.
struct PaneRows<K: 'static, V> {
    store: Rc<WindowStore<RowKey<K>, V>>,
    panes: Panes,
}

impl<K: Clone + 'static, V: 'static> PaneRows<K, V> {
    fn put(&self, cx: &mut TaskContext, number: i64, record: Record<'_, K, V>) -> ProcessResult
    where
        V: Clone,
    {
        let key = (record.key.clone(), (record.timestamp_ms, number));
        let value = Some(record.value.clone());
        self.store.put(cx, &in_pane(key, self.panes), value, record).map(drop)
    }

    /// Returns the next number for the record's time, if its numbers above `after` have no gaps.
    fn first_free_number(&self, cx: &mut TaskContext, record: Record<'_, K, V>, after: i64) -> ProcessResult<i64> {
        // Doubles the number until it is free, and then bisects.
        let (mut taken, mut free) = (after, i64::MAX);
        while free - taken > 1 {
            let number = taken + taken.clamp(1, (free - taken) / 2);
            let key = (record.key.clone(), (record.timestamp_ms, number));
            if self.store.read(cx, &in_pane(key, self.panes), |row| row.is_some())? {
                taken = number;
            } else {
                free = number;
            }
        }
        Ok(free)
    }

    fn read(&self, cx: &mut TaskContext, scans: &SharedScans, closed: &Windowed<K>) -> ProcessResult<Values<V>> {
        let (PaneRows { store, panes }, window) = (self, closed.window);
        let last_ms = match panes.overlap {
            Overlap::Advance(_) => window.end_ms - 1,
            Overlap::Sliding => window.end_ms,
        };
        let keys = bounds(&closed.key, window.start_ms, last_ms);
        let starts_ms = [panes.start_ms(window.start_ms), panes.start_ms(last_ms)];
        Ok(Box::new(values_in_windows(store, cx, scans, &keys, starts_ms)?))
    }
}

fn in_pane<K>(key: RowKey<K>, panes: Panes) -> Windowed<RowKey<K>> {
    let (_, (time_ms, _)) = key;
    Windowed::new(key, Window::of_size(panes.start_ms(time_ms), panes.size_ms))
}

pub(super) fn bounds<K: Clone>(key: &K, first_ms: i64, last_ms: i64) -> [RowKey<K>; 2] {
    [(key.clone(), (first_ms, 0)), (key.clone(), (last_ms, i64::MAX))]
}
