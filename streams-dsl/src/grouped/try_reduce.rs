//! `try_reduce`: reductions whose closures can fail.

use std::sync::Arc;

use streams_core::{BoxError, Windowed};

use super::adder::{Adder, Fallible};
use super::reduce::REDUCE;
use super::session_aggregate::Functions;
use super::{CountWindowedKStream, KGroupedStream, SessionWindowedKStream, TimeWindowedKStream};
use crate::config::Materialized;
use crate::kstream::KStream;
use crate::ktable::KTable;

impl<K: 'static, V: Clone + 'static> KGroupedStream<K, V> {
    /// Combines values like [`reduce`](Self::reduce), with a closure that can fail as in [`try_aggregate`](Self::try_aggregate).
    /// `combine` takes the key, the new value and the current result. It is not called for a key's first value.
    ///
    /// A grouped table and `spread_over` have only `try_aggregate`.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     b.stream::<String, i64>("payments")
    ///         .group_by_key()
    ///         .try_reduce(|_account, cents, sum| Ok(sum.checked_add(*cents).ok_or("overflow")?), "balance")
    ///         .to_stream()
    ///         .to("balances")
    /// })
    /// .pipe("payments", [("a", 5, at(0)), ("a", 7, at(1))])
    /// .gives("balances", [("a", 5, at(0)), ("a", 12, at(1))]);
    /// ```
    ///
    /// Java counterpart: a `Reducer` that throws.
    pub fn try_reduce(
        &self,
        combine: impl Fn(&K, &V, &V) -> Result<V, BoxError> + Send + Sync + 'static,
        materialized: impl Into<Materialized<K, V>>,
    ) -> KTable<K, V> {
        let materialized = materialized.into().or_value_serde(&self.value);
        let add = Fallible::reducing(combine, materialized.value.resolve(None));
        self.aggregate_rows(REDUCE, materialized, add)
    }
}

impl<K: Clone + 'static, V: Clone + 'static> TimeWindowedKStream<K, V> {
    /// Combines values like [`reduce`](Self::reduce), with a closure that can fail as in [`try_aggregate`](Self::try_aggregate).
    pub fn try_reduce(
        &self,
        combine: impl Fn(&K, &V, &V) -> Result<V, BoxError> + Send + Sync + 'static,
        materialized: impl Into<Materialized<K, V>>,
    ) -> KTable<Windowed<K>, V> {
        let materialized = materialized.into().or_value_serde(&self.grouped.value);
        let add = Fallible::reducing(combine, materialized.value.resolve(None));
        self.aggregate_rows(REDUCE, materialized, add)
    }
}

impl<K: Clone + 'static, V: Clone + 'static> SessionWindowedKStream<K, V> {
    /// Combines values like [`reduce`](Self::reduce), with a closure that can fail as in [`try_aggregate`](Self::try_aggregate).
    pub fn try_reduce(
        &self,
        combine: impl Fn(&K, &V, &V) -> Result<V, BoxError> + Send + Sync + 'static,
        materialized: impl Into<Materialized<K, V>>,
    ) -> KTable<Windowed<K>, V> {
        let materialized = materialized.into().or_value_serde(&self.grouped.value);
        let combine = Arc::new(combine);
        let adder = || {
            let combine = Arc::clone(&combine);
            let combine = move |key: &K, value: &V, row: &V| combine(key, value, row);
            Fallible::reducing(combine, materialized.value.resolve(None))
        };
        let (add, merge) = (adder(), adder());
        let merge = move |key: &K, earlier: Option<V>, later: V| merge.add(key, &later, earlier);
        self.aggregate_rows(REDUCE, materialized, None, Functions { add, merge })
    }
}

impl<K: 'static, V: Clone + 'static> CountWindowedKStream<K, V> {
    /// Combines values like [`reduce`](Self::reduce), with a closure that can fail as in [`try_aggregate`](Self::try_aggregate).
    #[must_use]
    pub fn try_reduce(
        &self,
        combine: impl Fn(&K, &V, &V) -> Result<V, BoxError> + Send + Sync + 'static,
        materialized: impl Into<Materialized<K, V>>,
    ) -> KStream<K, V> {
        let add = move |key: &K, value: &V, row: Option<V>| match row {
            Some(row) => combine(key, value, &row),
            None => Ok(value.clone()),
        };
        self.aggregate_rows(add, materialized.into().or_value_serde(&self.grouped.value))
    }
}
