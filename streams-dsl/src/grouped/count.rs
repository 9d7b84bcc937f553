//! `count`, windowed and non-windowed.

use streams_core::Windowed;

use super::store::Names;
use super::{KGroupedStream, TimeWindowedKStream};
use crate::config::Materialized;
use crate::ktable::KTable;
use crate::names::NameKind;

pub(super) const COUNT: Names = Names {
    step: NameKind::Aggregate,
    burns_if_unnamed: true,
};

impl<K: 'static, V: 'static> KGroupedStream<K, V> {
    /// Counts the records of each key. Records with a null key or value are dropped and reported in the drop metrics.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| b.stream::<String, i64>("visits").group_by_key().count("visits-by-user").to_stream().to("counts"))
    ///     .pipe("visits", [("ann", 3, at(0)), ("ann", 4, at(1))])
    ///     .gives("counts", [("ann", 1, at(0)), ("ann", 2, at(1))]);
    /// ```
    ///
    /// Java counterpart: `KGroupedStream.count`.
    pub fn count(&self, materialized: impl Into<Materialized<K, i64>>) -> KTable<K, i64> {
        self.aggregate_rows(COUNT, materialized.into(), one_more::<K, V>)
    }
}

impl<K: Clone + 'static, V: 'static> TimeWindowedKStream<K, V> {
    /// Counts the records of each key and window. Records with a null key are dropped. As in Java, null values are
    /// included, except in sliding windows.
    ///
    /// Java counterpart: `TimeWindowedKStream.count`.
    pub fn count(&self, materialized: impl Into<Materialized<K, i64>>) -> KTable<Windowed<K>, i64> {
        self.aggregate_rows(COUNT, materialized.into(), one_more::<K, V>)
    }
}

/// The adder of a count.
#[allow(clippy::unnecessary_wraps, reason = "the signature of an adder")]
pub(super) fn one_more<K, V>(_: &K, _: &V, count: Option<i64>) -> Option<i64> {
    Some(count.unwrap_or(0) + 1)
}
