//! `try_aggregate`: aggregations whose closures can fail.

use std::sync::Arc;

use streams_core::{BoxError, Windowed};

use super::adder::{Adder, Fallible};
use super::aggregate::AGGREGATE;
use super::session_aggregate::Functions;
use super::{
    CountWindowedKStream, KGroupedStream, KGroupedTable, SessionWindowedKStream, SpreadKGroupedStream,
    TimeWindowedKStream,
};
use crate::config::Materialized;
use crate::kstream::KStream;
use crate::ktable::KTable;

impl<K: 'static, V: 'static> KGroupedStream<K, V> {
    /// Aggregates like [`aggregate`](Self::aggregate), with a closure that can fail. `add` borrows the current aggregate and
    /// returns the next one.
    ///
    /// An error goes to the processing handler, which stops the application by default. If the handler skips the record, that
    /// goes to the dead-letter topic and the aggregate stays unchanged. Nodes and stores are the same as those of `aggregate`.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     b.stream::<String, i64>("payments")
    ///         .group_by_key()
    ///         .try_aggregate(|| 0_i64, |_account, cents, sum| Ok(sum.checked_add(*cents).ok_or("overflow")?), "balance")
    ///         .to_stream()
    ///         .to("balances")
    /// })
    /// .pipe("payments", [("a", 5, at(0)), ("a", 7, at(1))])
    /// .gives("balances", [("a", 5, at(0)), ("a", 12, at(1))]);
    /// ```
    ///
    /// Java counterpart: an `Aggregator` that throws.
    pub fn try_aggregate<A: 'static>(
        &self,
        init: impl Fn() -> A + Send + Sync + 'static,
        add: impl Fn(&K, &V, &A) -> Result<A, BoxError> + Send + Sync + 'static,
        materialized: impl Into<Materialized<K, A>>,
    ) -> KTable<K, A> {
        let materialized = materialized.into();
        let add = Fallible::new(init, add, materialized.value.resolve(None));
        self.aggregate_rows(AGGREGATE, materialized, add)
    }
}

impl<K: Clone + 'static, V: 'static> TimeWindowedKStream<K, V> {
    /// Aggregates like [`aggregate`](Self::aggregate), with a closure that can fail as in [`KGroupedStream::try_aggregate`].
    ///
    /// If a record fails in one of its windows, it changes none of them and is reported once. It still advances stream time.
    pub fn try_aggregate<A: 'static>(
        &self,
        init: impl Fn() -> A + Send + Sync + 'static,
        add: impl Fn(&K, &V, &A) -> Result<A, BoxError> + Send + Sync + 'static,
        materialized: impl Into<Materialized<K, A>>,
    ) -> KTable<Windowed<K>, A> {
        let materialized = materialized.into();
        let add = Fallible::new(init, add, materialized.value.resolve(None));
        self.aggregate_rows(AGGREGATE, materialized, add)
    }
}

impl<K: Clone + 'static, V: 'static> SessionWindowedKStream<K, V> {
    /// Aggregates like [`aggregate`](Self::aggregate), with closures that can fail as in [`KGroupedStream::try_aggregate`].
    ///
    /// If `add` or `merge` fails, the record neither extends nor merges any session. It still advances stream time.
    pub fn try_aggregate<A: 'static>(
        &self,
        init: impl Fn() -> A + Send + Sync + 'static,
        add: impl Fn(&K, &V, &A) -> Result<A, BoxError> + Send + Sync + 'static,
        merge: impl Fn(&K, &A, &A) -> Result<A, BoxError> + Send + Sync + 'static,
        materialized: impl Into<Materialized<K, A>>,
    ) -> KTable<Windowed<K>, A> {
        let (init, start) = twice(init);
        let materialized = materialized.into();
        let add = Fallible::new(init, add, materialized.value.resolve(None));
        let merge = move |key: &K, later: &A, earlier: &A| merge(key, earlier, later);
        let merge = Fallible::new(start, merge, materialized.value.resolve(None));
        let merge = move |key: &K, earlier: Option<A>, later: A| merge.add(key, &later, earlier);
        self.aggregate_rows(AGGREGATE, materialized, None, Functions { add, merge })
    }
}

impl<K: 'static, V: 'static> KGroupedTable<K, V> {
    /// Aggregates like [`aggregate`](Self::aggregate), with closures that can fail as in [`KGroupedStream::try_aggregate`].
    ///
    /// If either fails, the application stops even if the handler skips errors, because the row's next update would subtract a
    /// value that was never added. So it does after a failure in `group_by`, or in a step before it that has no store. Filter out
    /// invalid rows before `group_by`.
    pub fn try_aggregate<A: 'static>(
        &self,
        init: impl Fn() -> A + Send + Sync + 'static,
        add: impl Fn(&K, &V, &A) -> Result<A, BoxError> + Send + Sync + 'static,
        subtract: impl Fn(&K, &V, &A) -> Result<A, BoxError> + Send + Sync + 'static,
        materialized: impl Into<Materialized<K, A>>,
    ) -> KTable<K, A> {
        let (init, start) = twice(init);
        let materialized = materialized.into();
        let add = Fallible::new(init, add, materialized.value.resolve(None));
        let subtract = Fallible::new(start, subtract, materialized.value.resolve(None));
        self.aggregate_rows(materialized, add, subtract)
    }
}

impl<K: 'static, V: 'static> CountWindowedKStream<K, V> {
    /// Aggregates like [`aggregate`](Self::aggregate), with a closure that can fail as in [`KGroupedStream::try_aggregate`]. A
    /// record that fails does not fill the window.
    #[must_use]
    pub fn try_aggregate<A: 'static>(
        &self,
        init: impl Fn() -> A + Send + Sync + 'static,
        add: impl Fn(&K, &V, &A) -> Result<A, BoxError> + Send + Sync + 'static,
        materialized: impl Into<Materialized<K, A>>,
    ) -> KStream<K, A> {
        let add = move |key: &K, value: &V, row: Option<A>| add(key, value, &row.unwrap_or_else(&init));
        self.aggregate_rows(add, materialized.into())
    }
}

impl<K: Clone + 'static, V: 'static> SpreadKGroupedStream<K, V> {
    /// Aggregates like [`aggregate`](Self::aggregate), with an `add` that can fail as in [`KGroupedStream::try_aggregate`].
    ///
    /// `merge` cannot fail, because it combines records that have been accepted. Choose a type that holds the sum of all parts.
    pub fn try_aggregate<A: Clone + 'static>(
        &self,
        init: impl Fn() -> A + Send + Sync + 'static,
        add: impl Fn(&K, &V, &A) -> Result<A, BoxError> + Send + Sync + 'static,
        merge: impl Fn(&K, A, A) -> A + Send + Sync + 'static,
        materialized: impl Into<Materialized<K, A>>,
    ) -> KTable<K, A> {
        let materialized = materialized.into();
        let add = Fallible::new(init, add, materialized.value.resolve(None));
        self.aggregate_rows(add, merge, materialized)
    }
}

/// Shares an initializer between two functions.
fn twice<A: 'static>(init: impl Fn() -> A + Send + Sync + 'static) -> (impl Fn() -> A, impl Fn() -> A) {
    let one = Arc::new(init);
    let other = Arc::clone(&one);
    (move || one(), move || other())
}
