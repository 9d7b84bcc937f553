//! Foreign-key joins of two tables (KIP-213): `join_foreign_key` and `left_join_foreign_key`.
//!
//! A changed left row sends a subscription to the partition of its foreign key, which stores it and responds with the
//! foreign row. A changed foreign row sends a response to all its subscribers. Responses return to the left row's
//! partition and apply only if that row has not changed since it subscribed.
//!
//! An inner join, like Java's, usually gets no response if the foreign row is missing. It therefore cannot simply drop an
//! outdated response that deletes a result; see [`subscriber`].

mod build;
mod foreign_table;
mod freshness;
#[cfg(test)]
mod interleavings;
mod receive;
mod resolve;
mod send;
mod subscriber;
#[cfg(test)]
mod tests;
mod wire;

use std::sync::Arc;

use streams_core::murmur3::hash128;
use streams_core::processor::{NodeBuilder, operator};
use streams_core::serde::{DefaultSerde, SerdeError, SharedSerde};
use streams_core::stores::KeyValueStore;

use super::KTable;
use crate::config::{Materialized, TableJoined};

/// Serialized subscriptions by combined key.
type Subscriptions = KeyValueStore<Vec<u8>, Vec<u8>>;

/// The pseudo-topic names passed to serdes, as in Java (`decoratePseudoTopic`), so that a schema registry keeps these
/// schemas apart from the real topic's.
struct Topics {
    primary_key: String,
    foreign_key: String,
    value_hash: String,
}

impl Topics {
    fn of(builder: &mut NodeBuilder<'_>, registration: &str) -> Self {
        let topic = operator::topics(builder.context()).internal(registration);
        Topics {
            primary_key: format!("{topic}-pk"),
            foreign_key: format!("{topic}-fk"),
            value_hash: format!("{topic}-vh"),
        }
    }

    fn foreign_key_hash<KO: 'static>(
        &self,
        serde: &SharedSerde<KO>,
        key: Option<&KO>,
    ) -> Result<Option<[u8; 16]>, SerdeError> {
        let mut bytes = Vec::new();
        let present = key.map_or(Ok(false), |key| serde.serialize(&self.foreign_key, key, &mut bytes))?;
        Ok(present.then(|| hash128(&bytes)))
    }
}

impl<K: 'static, V: Clone + 'static> KTable<K, V> {
    /// Joins each row with the row of `other` whose key `foreign_key` extracts from it.
    ///
    /// Many rows may share a foreign key. A row for which `foreign_key` returns `None` has no result. An update on
    /// either side updates the result; a delete on either side, or a null result (`None` of an `Option`), deletes it.
    ///
    /// Both tables are materialized, and their partition counts may differ. Subscriptions travel to the foreign key's
    /// partition through a `…-subscription-registration-…` topic, and responses return through a second topic. The two
    /// are not ordered relative to each other, so intermediate results may be skipped; the final result is always
    /// emitted. A result has the later event time of the two rows if this table changed, and the foreign row's if
    /// `other` changed.
    ///
    /// A row stays joined when its serialized form changes, for example with a new field or serde version. After a
    /// restart, a response to an earlier value of a row can repeat the row's current result.
    ///
    /// Rows without a foreign key, outdated responses and out-of-order updates of a versioned table count as dropped.
    /// Unlike in Java, a foreign value that serializes to zero bytes, such as an empty string, is a row like any other,
    /// and deleting a nonexistent foreign row emits nothing.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let (orders, customers) = (b.table::<String, String>("orders"), b.table::<String, String>("customers"));
    ///     // An order's value is the id of its customer.
    ///     let named = orders.join_foreign_key(&customers, |_order, id| Some(id.clone()), |_order, id, name| format!("{id}: {name}"));
    ///     named.to_stream().to("named-orders")
    /// })
    /// .pipe("customers", [("c7", Some("Ann"), at(2))])
    /// .pipe("orders", [("o1", "c7", at(1)), ("o2", "c8", at(3))])
    /// .pipe("customers", [("c7", Some("Anne"), at(4)), ("c7", None, at(5))])
    /// .gives("named-orders", [("o1", Some("c7: Ann"), at(2)), ("o1", Some("c7: Anne"), at(4)), ("o1", None, at(5))]);
    /// ```
    ///
    /// Java counterpart: `KTable.join` with a foreign-key extractor (KIP-213).
    #[must_use]
    pub fn join_foreign_key<KO: 'static, VO: Clone + 'static, V2: DefaultSerde + Clone>(
        &self,
        other: &KTable<KO, VO>,
        foreign_key: impl Fn(&K, &V) -> Option<KO> + Send + Sync + 'static,
        join: impl Fn(&K, &V, &VO) -> V2 + Send + Sync + 'static,
    ) -> KTable<K, V2> {
        self.join_foreign_key_with(
            other,
            foreign_key,
            join,
            TableJoined::default(),
            Materialized::unnamed(),
        )
    }

    /// Joins like [`join_foreign_key`](Self::join_foreign_key), with custom names and partitioners. Stores the result
    /// if `materialized` has a name.
    pub fn join_foreign_key_with<KO: 'static, VO: Clone + 'static, V2: Clone + 'static>(
        &self,
        other: &KTable<KO, VO>,
        foreign_key: impl Fn(&K, &V) -> Option<KO> + Send + Sync + 'static,
        join: impl Fn(&K, &V, &VO) -> V2 + Send + Sync + 'static,
        joined: TableJoined<K, KO>,
        materialized: impl Into<Materialized<K, V2>>,
    ) -> KTable<K, V2> {
        let materialized = materialized.into();
        // An inner join has no result without a foreign row.
        let join = move |key: &K, left: &V, right: Option<&VO>| right.map(|right| join(key, left, right));
        let (extract, combine) = (Arc::new(foreign_key), Arc::new(join));
        self.add_foreign_join(other, extract, combine, false, joined, materialized)
    }

    /// Joins like [`join_foreign_key`](Self::join_foreign_key), but passes `None` if the foreign row is missing or the
    /// row has no foreign key (KIP-962).
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let (orders, customers) = (b.table::<String, String>("orders"), b.table::<String, String>("customers"));
    ///     let id = |_: &String, id: &String| (!id.is_empty()).then(|| id.clone());
    ///     let named = orders.left_join_foreign_key(&customers, id, |_, id, name| format!("{id}: {name:?}"));
    ///     named.to_stream().to("named-orders")
    /// })
    /// .pipe("orders", [("o1", "", at(1)), ("o1", "c7", at(2))])
    /// .pipe("customers", [("c7", "Ann", at(3))])
    /// .gives("named-orders", [("o1", ": None", at(1)), ("o1", "c7: None", at(2)), ("o1", "c7: Some(\"Ann\")", at(3))]);
    /// ```
    ///
    /// Java counterpart: `KTable.leftJoin` with a foreign-key extractor.
    #[must_use]
    pub fn left_join_foreign_key<KO: 'static, VO: Clone + 'static, V2: DefaultSerde + Clone>(
        &self,
        other: &KTable<KO, VO>,
        foreign_key: impl Fn(&K, &V) -> Option<KO> + Send + Sync + 'static,
        join: impl Fn(&K, &V, Option<&VO>) -> V2 + Send + Sync + 'static,
    ) -> KTable<K, V2> {
        self.left_join_foreign_key_with(
            other,
            foreign_key,
            join,
            TableJoined::default(),
            Materialized::unnamed(),
        )
    }

    /// Joins like [`left_join_foreign_key`](Self::left_join_foreign_key), with custom names and partitioners. Stores
    /// the result if `materialized` has a name.
    pub fn left_join_foreign_key_with<KO: 'static, VO: Clone + 'static, V2: Clone + 'static>(
        &self,
        other: &KTable<KO, VO>,
        foreign_key: impl Fn(&K, &V) -> Option<KO> + Send + Sync + 'static,
        join: impl Fn(&K, &V, Option<&VO>) -> V2 + Send + Sync + 'static,
        joined: TableJoined<K, KO>,
        materialized: impl Into<Materialized<K, V2>>,
    ) -> KTable<K, V2> {
        let materialized = materialized.into();
        let join = move |key: &K, left: &V, right: Option<&VO>| Some(join(key, left, right));
        let (extract, combine) = (Arc::new(foreign_key), Arc::new(join));
        self.add_foreign_join(other, extract, combine, true, joined, materialized)
    }
}
