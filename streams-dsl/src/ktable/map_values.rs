//! `map_values` for tables.

use std::sync::Arc;

use streams_core::serde::{DefaultSerde, SharedSerde};

use super::KTable;
use super::derived::Rules;
use crate::config::Materialized;
use crate::names::NameKind;

const RULES: Rules = Rules {
    step: NameKind::TableMapValues,
    skip_absent: false,
};

impl<K: 'static, V: 'static> KTable<K, V> {
    /// Maps each row's value to a new value. Tombstones pass through, and a null result (`None` of an `Option`) deletes
    /// the row.
    ///
    /// The result is not stored: each lookup, such as by a join, recomputes it.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| b.table::<String, i64>("cents").map_values(|_account, cents| cents / 100).to_stream().to("euros"))
    ///     .pipe("cents", [("a", Some(250), at(0)), ("a", None, at(1))])
    ///     .gives("euros", [("a", Some(2), at(0)), ("a", None, at(1))]);
    /// ```
    #[must_use]
    pub fn map_values<V2: DefaultSerde + Clone>(
        &self,
        map: impl Fn(&K, &V) -> V2 + Send + Sync + 'static,
    ) -> KTable<K, V2> {
        self.map_values_with(map, Materialized::unnamed())
    }

    /// Maps values like [`map_values`](Self::map_values), and stores the result if `materialized` has a name.
    pub fn map_values_with<V2: Clone + 'static>(
        &self,
        map: impl Fn(&K, &V) -> V2 + Send + Sync + 'static,
        materialized: impl Into<Materialized<K, V2>>,
    ) -> KTable<K, V2> {
        let materialized = materialized.into();
        let serde = materialized.value.resolve(None);
        let nulls = Arc::clone(&serde);
        self.derive(RULES, serde, &materialized, move |key, value| {
            let mapped = map(key, value);
            (!nulls.is_null(&mapped)).then_some(mapped)
        })
    }

    /// Maps each row's value to a new value, or removes the row if `map` returns `None`.
    #[must_use]
    pub fn filter_map_values<V2: DefaultSerde + Clone>(
        &self,
        map: impl Fn(&K, &V) -> Option<V2> + Send + Sync + 'static,
    ) -> KTable<K, V2> {
        let materialized = Materialized::unnamed();
        self.derive(RULES, materialized.value.resolve(None), &materialized, map)
    }

    /// Maps values like [`filter_map_values`](Self::filter_map_values), with an explicit value serde.
    pub(crate) fn filter_map_values_with<V2: Clone + 'static>(
        &self,
        map: impl Fn(&K, &V) -> Option<V2> + Send + Sync + 'static,
        value: SharedSerde<V2>,
    ) -> KTable<K, V2> {
        let materialized = Materialized::none(Arc::clone(&self.key), Arc::clone(&value));
        self.derive(RULES, value, &materialized, map)
    }
}
