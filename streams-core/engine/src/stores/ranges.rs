//! `range` for each kind of store. A key's `PartialOrd` decides its order, but keys need not have one: where the inherent
//! method does not apply, Rust finds the method of the same name in a trait.

use streams_state::Direction;

use super::key_range::KeyBounds;
use super::{GlobalStore, KeyValueStore, Rows, TtlIter, TtlStore, ValueAndTimestamp};
use crate::error::ProcessResult;
use crate::processor::TaskContext;
use crate::query::{QueryError, QueryRows, ReadOnlyKeyValueStore};

/// `range` on a processor's store whose keys lack `PartialOrd`. The prelude imports it.
pub trait RangeByFormat<K> {
    /// The iterator over the rows.
    type Rows;

    /// Like [`KeyValueStore::range`], in the order of the keys' format. JSON objects compare field by field, as written, and
    /// the keys of your own serde compare by their bytes.
    ///
    /// # Errors
    /// Also fails for bounds in a format without an order, such as Avro. Derive `PartialOrd` for those keys.
    fn range(
        &self,
        cx: &mut TaskContext,
        from: Option<&K>,
        to: Option<&K>,
        direction: Direction,
    ) -> ProcessResult<Self::Rows>;
}

/// `range` on a queried store whose keys lack `PartialOrd`. The prelude imports it.
pub trait QueryRangeByFormat<K, V> {
    /// Like [`ReadOnlyKeyValueStore::range`], in the order of [`RangeByFormat::range`].
    ///
    /// # Errors
    /// As those methods.
    fn range(&self, from: Option<&K>, to: Option<&K>, direction: Direction) -> Queried<K, V>;
}

type Queried<K, V> = Result<QueryRows<(K, ValueAndTimestamp<V>)>, QueryError>;

impl<'a, K> KeyBounds<'a, K> {
    pub(crate) fn by_format(from: Option<&'a K>, to: Option<&'a K>, direction: Direction) -> Self {
        KeyBounds {
            from,
            to,
            direction,
            compare: None,
        }
    }

    pub(crate) fn by_type(from: Option<&'a K>, to: Option<&'a K>, direction: Direction) -> Self
    where
        K: PartialOrd,
    {
        KeyBounds {
            compare: Some(K::partial_cmp),
            ..KeyBounds::by_format(from, to, direction)
        }
    }
}

impl<K: PartialOrd + 'static, V: 'static> KeyValueStore<K, V> {
    /// Returns a snapshot of the rows from `from` to `to` (inclusive; `None` is unbounded), in the order of the keys. Later
    /// writes do not affect it. Java: `range` and `reverseRange`, which compare bytes.
    ///
    /// For strings, bytes, numbers and times, it reads only the range. For tuples, it reads at most the rows that have the
    /// leading fields in which the bounds agree. For other keys, it reads the whole store, unless their serde
    /// [sorts by bytes](crate::Serde::sorts_by_bytes). Rows that have to be sorted are held in memory.
    ///
    /// Going forward without bounds is like [`all`](Self::all): it sorts nothing.
    ///
    /// # Errors
    /// Fails if rows cannot be read.
    pub fn range(
        &self,
        cx: &mut TaskContext,
        from: Option<&K>,
        to: Option<&K>,
        direction: Direction,
    ) -> ProcessResult<Rows<K, V>> {
        self.select(cx, &KeyBounds::by_type(from, to, direction))
    }
}

impl<K: PartialOrd + 'static, V: 'static> TtlStore<K, V> {
    /// Returns a snapshot of the unexpired rows between two keys, like [`KeyValueStore::range`].
    ///
    /// # Errors
    /// Fails if rows cannot be read.
    pub fn range(
        &self,
        cx: &mut TaskContext,
        from: Option<&K>,
        to: Option<&K>,
        direction: Direction,
    ) -> ProcessResult<TtlIter<K, V>> {
        self.select(cx, &KeyBounds::by_type(from, to, direction))
    }
}

impl<K: PartialOrd + 'static, V: 'static> GlobalStore<K, V> {
    /// Returns a snapshot of the rows between two keys, like [`KeyValueStore::range`].
    ///
    /// # Errors
    /// Fails if rows cannot be read.
    pub fn range(
        &self,
        cx: &TaskContext,
        from: Option<&K>,
        to: Option<&K>,
        direction: Direction,
    ) -> ProcessResult<Rows<K, V>> {
        self.select(cx, &KeyBounds::by_type(from, to, direction))
    }
}

impl<K: PartialOrd + 'static, V: 'static> ReadOnlyKeyValueStore<K, V> {
    /// Returns the rows from `from` to `to` (inclusive; `None` is unbounded), ordered by partition, then key. See
    /// [`KeyValueStore::range`] for its cost. Java: `range`, `reverseRange` and `RangeQuery`, which compare bytes.
    ///
    /// # Errors
    /// As [`get`](Self::get).
    pub fn range(&self, from: Option<&K>, to: Option<&K>, direction: Direction) -> Queried<K, V> {
        self.select(&KeyBounds::by_type(from, to, direction))
    }
}

impl<K: 'static, V: 'static> QueryRangeByFormat<K, V> for ReadOnlyKeyValueStore<K, V> {
    fn range(&self, from: Option<&K>, to: Option<&K>, direction: Direction) -> Queried<K, V> {
        self.select(&KeyBounds::by_format(from, to, direction))
    }
}

macro_rules! range_by_format {
    ($($store:ident: $rows:ident),*) => {$(
        impl<K: 'static, V: 'static> RangeByFormat<K> for $store<K, V> {
            type Rows = $rows<K, V>;

            fn range(
                &self,
                cx: &mut TaskContext,
                from: Option<&K>,
                to: Option<&K>,
                direction: Direction,
            ) -> ProcessResult<Self::Rows> {
                self.select(cx, &KeyBounds::by_format(from, to, direction))
            }
        }
    )*};
}

range_by_format!(KeyValueStore: Rows, TtlStore: TtlIter, GlobalStore: Rows);
