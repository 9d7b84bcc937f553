//! `filter` and `filter_not` for tables.

use std::sync::Arc;

use super::KTable;
use super::derived::Rules;
use crate::config::Materialized;
use crate::names::NameKind;

const RULES: Rules = Rules {
    step: NameKind::TableFilter,
    skip_absent: true,
};

impl<K: 'static, V: Clone + 'static> KTable<K, V> {
    /// Returns a table of the rows for which `keep` returns `true`. A row that no longer matches is deleted downstream.
    ///
    /// `keep` is not called for tombstones. As in Java, tombstones for rows that did not exist are skipped only if this
    /// table is materialized.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| b.table::<String, i64>("balances").filter(|_account, cents| *cents < 0).to_stream().to("overdrawn"))
    ///     .pipe("balances", [("a", -5, at(0)), ("a", 5, at(1))])
    ///     .gives("overdrawn", [("a", Some(-5), at(0)), ("a", None, at(1))]);
    /// ```
    #[must_use]
    pub fn filter(&self, keep: impl Fn(&K, &V) -> bool + Send + Sync + 'static) -> KTable<K, V> {
        let materialized = Materialized::none(Arc::clone(&self.key), Arc::clone(&self.value));
        self.filter_with(keep, materialized)
    }

    /// Filters like [`filter`](Self::filter), and stores the result if `materialized` has a name.
    pub fn filter_with(
        &self,
        keep: impl Fn(&K, &V) -> bool + Send + Sync + 'static,
        materialized: impl Into<Materialized<K, V>>,
    ) -> KTable<K, V> {
        let materialized = materialized.into();
        let value = materialized.value.resolve(Some(&self.value));
        self.derive(RULES, value, &materialized, move |key, value| {
            keep(key, value).then(|| value.clone())
        })
    }

    /// Returns a table of the rows for which `drop` returns `false`.
    #[must_use]
    pub fn filter_not(&self, drop: impl Fn(&K, &V) -> bool + Send + Sync + 'static) -> KTable<K, V> {
        self.filter(move |key, value| !drop(key, value))
    }

    /// Filters like [`filter_not`](Self::filter_not), and stores the result if `materialized` has a name.
    pub fn filter_not_with(
        &self,
        drop: impl Fn(&K, &V) -> bool + Send + Sync + 'static,
        materialized: impl Into<Materialized<K, V>>,
    ) -> KTable<K, V> {
        self.filter_with(move |key, value| !drop(key, value), materialized)
    }
}
