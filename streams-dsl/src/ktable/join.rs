//! Primary-key joins of two tables.

use std::sync::Arc;

use streams_core::serde::DefaultSerde;

use super::final_join::FinalJoin;
use super::join_node::{Combine, JoinedView, side};
use super::source::TableFlags;
use super::view::View;
use super::{KTable, RequestOld, merge};
use crate::config::Materialized;
use crate::graph::{Companion, Lookups, Processor, Timing};
use crate::names::NameKind;
use crate::stores::{KeyValueShape, StateStore};
use crate::windows::Closing;

/// The sides that must exist for a result.
#[derive(Clone, Copy)]
struct Needs {
    left: bool,
    right: bool,
}

impl<K: 'static, V: Clone + 'static> KTable<K, V> {
    /// Joins the rows of both tables that have the same key.
    ///
    /// An update on either side updates the result; a delete on either side, or a null result (`None` of an `Option`),
    /// deletes it. A result has the later event time of the two rows. Null keys are [dropped](crate#dropped-records).
    /// As in Java, a tombstone may be emitted for a row that never existed.
    ///
    /// Both tables are materialized and must have the same partition count. The result is not stored: each lookup, such
    /// as by another join, recomputes it.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let (stock, prices) = (b.table::<String, i64>("stock"), b.table::<String, i64>("prices"));
    ///     stock.join(&prices, |_item, count, price| count * price).to_stream().to("worth")
    /// })
    /// .pipe("stock", [("tea", Some(2), at(5))])
    /// .pipe("prices", [("tea", Some(3), at(1)), ("ink", Some(9), at(6)), ("tea", None, at(7))])
    /// .gives("worth", [("tea", Some(6), at(5)), ("tea", None, at(7))]);
    /// ```
    ///
    /// Java counterpart: `KTable.join`.
    #[must_use]
    pub fn join<VO: 'static, V2: DefaultSerde + Clone>(
        &self,
        other: &KTable<K, VO>,
        join: impl Fn(&K, &V, &VO) -> V2 + Send + Sync + 'static,
    ) -> KTable<K, V2> {
        self.join_with(other, join, Materialized::unnamed())
    }

    /// Joins like [`join`](Self::join), and stores the result if `materialized` has a name or explicit serdes. An
    /// unnamed store gets a generated name.
    pub fn join_with<VO: 'static, V2: Clone + 'static>(
        &self,
        other: &KTable<K, VO>,
        join: impl Fn(&K, &V, &VO) -> V2 + Send + Sync + 'static,
        materialized: impl Into<Materialized<K, V2>>,
    ) -> KTable<K, V2> {
        let needs = Needs {
            left: true,
            right: true,
        };
        let join = move |key: &K, left: Option<&V>, right: Option<&VO>| Some(join(key, left?, right?));
        self.add_join(other, needs, join, materialized.into())
    }

    /// Joins like [`join`](Self::join), but passes `None` for rows without a match in `other`.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let (stock, prices) = (b.table::<String, i64>("stock"), b.table::<String, i64>("prices"));
    ///     stock.left_join(&prices, |_item, count, price| count * price.unwrap_or(&1)).to_stream().to("worth")
    /// })
    /// .pipe("stock", [("tea", Some(2), at(5))])
    /// .pipe("prices", [("tea", Some(3), at(6)), ("ink", Some(9), at(7))])
    /// .gives("worth", [("tea", Some(2), at(5)), ("tea", Some(6), at(6))]);
    /// ```
    ///
    /// Java counterpart: `KTable.leftJoin`.
    #[must_use]
    pub fn left_join<VO: 'static, V2: DefaultSerde + Clone>(
        &self,
        other: &KTable<K, VO>,
        join: impl Fn(&K, &V, Option<&VO>) -> V2 + Send + Sync + 'static,
    ) -> KTable<K, V2> {
        self.left_join_with(other, join, Materialized::unnamed())
    }

    /// Joins like [`left_join`](Self::left_join), and stores the result if `materialized` has a name or explicit
    /// serdes. An unnamed store gets a generated name.
    pub fn left_join_with<VO: 'static, V2: Clone + 'static>(
        &self,
        other: &KTable<K, VO>,
        join: impl Fn(&K, &V, Option<&VO>) -> V2 + Send + Sync + 'static,
        materialized: impl Into<Materialized<K, V2>>,
    ) -> KTable<K, V2> {
        let needs = Needs {
            left: true,
            right: false,
        };
        let join = move |key: &K, left: Option<&V>, right: Option<&VO>| Some(join(key, left?, right));
        self.add_join(other, needs, join, materialized.into())
    }

    /// Joins like [`join`](Self::join), but includes the unmatched rows of both tables. At least one of the two values
    /// is `Some`.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let (eu, us) = (b.table::<String, i64>("eu"), b.table::<String, i64>("us"));
    ///     eu.outer_join(&us, |_item, eu, us| eu.unwrap_or(&0) + us.unwrap_or(&0)).to_stream().to("all")
    /// })
    /// .pipe("us", [("tea", Some(2), at(5))])
    /// .pipe("eu", [("tea", Some(3), at(1))])
    /// .pipe("us", [("tea", None::<i64>, at(6))])
    /// .gives("all", [("tea", Some(2), at(5)), ("tea", Some(5), at(5)), ("tea", Some(3), at(6))]);
    /// ```
    ///
    /// Java counterpart: `KTable.outerJoin`.
    #[must_use]
    pub fn outer_join<VO: 'static, V2: DefaultSerde + Clone>(
        &self,
        other: &KTable<K, VO>,
        join: impl Fn(&K, Option<&V>, Option<&VO>) -> V2 + Send + Sync + 'static,
    ) -> KTable<K, V2> {
        self.outer_join_with(other, join, Materialized::unnamed())
    }

    /// Joins like [`outer_join`](Self::outer_join), and stores the result if `materialized` has a name or explicit
    /// serdes. An unnamed store gets a generated name.
    pub fn outer_join_with<VO: 'static, V2: Clone + 'static>(
        &self,
        other: &KTable<K, VO>,
        join: impl Fn(&K, Option<&V>, Option<&VO>) -> V2 + Send + Sync + 'static,
        materialized: impl Into<Materialized<K, V2>>,
    ) -> KTable<K, V2> {
        let needs = Needs {
            left: false,
            right: false,
        };
        let join = move |key: &K, left: Option<&V>, right: Option<&VO>| {
            (left.is_some() || right.is_some()).then(|| join(key, left, right))
        };
        self.add_join(other, needs, join, materialized.into())
    }

    /// Adds the two sides and the merge node, numbered in Java's order (`KTableImpl.doJoin`).
    fn add_join<VO: 'static, V2: Clone + 'static>(
        &self,
        other: &KTable<K, VO>,
        needs: Needs,
        join: impl Fn(&K, Option<&V>, Option<&VO>) -> Option<V2> + Send + Sync + 'static,
        materialized: Materialized<K, V2>,
    ) -> KTable<K, V2> {
        let key = materialized.key.clone().unwrap_or_else(|| Arc::clone(&self.key));
        let value = materialized.value.resolve(None);
        let nulls = Arc::clone(&value);
        let join: Arc<Combine<K, V, VO, V2>> =
            Arc::new(move |key, left, right| join(key, left, right).filter(|result| !nulls.is_null(result)));
        let turned = Arc::clone(&join);
        let turned: Arc<Combine<K, VO, V, V2>> = Arc::new(move |key, right, left| turned(key, left, right));
        let flags = Arc::new(TableFlags::default());
        let (this_view, other_view) = (self.view_for_join(other), other.view_for_join(self));
        let this_side = side(
            &self.key,
            &other_view,
            needs.right,
            Arc::clone(&join),
            Arc::clone(&flags),
        );
        let other_side = side(&other.key, &this_view, needs.left, turned, Arc::clone(&flags));
        let [this_side, other_side] = FinalJoin::sides(self, other, &join).unwrap_or([this_side, other_side]);
        // Java stores a join's result whenever a `Materialized` is given, under a generated name if it has none.
        let is_stored = materialized.explicit || materialized.requests_store();
        let stored = is_stored.then(|| materialized.store_name(&self.builder, NameKind::TableMerge));
        let merge = merge::factory::<K, V2>(stored.as_deref().map(Arc::from), Arc::clone(&flags));
        let mut sources = self.sources.clone();
        sources.extend(other.sources.iter().filter(|source| !self.sources.contains(source)));
        let same_builder = self.builder.same_as(&other.builder);
        let node = self.builder.with(|graph| {
            if !same_builder {
                graph.found("cannot join tables from different builders");
            }
            // A node id from another builder is invalid here; the build fails anyway.
            let other_node = if same_builder { other.node } else { self.node };
            // Old values are needed to avoid deleting a result that never existed.
            if !needs.right {
                (self.request_old)(graph, true);
            }
            if !needs.left && same_builder {
                (other.request_old)(graph, true);
            }
            for stored_by in self.view.stored_by.iter().chain(&other.view.stored_by) {
                graph.materialize(*stored_by);
            }
            let name = graph.names.node(NameKind::TableMerge, None);
            let this = Processor::using(this_side, other.view.stores.clone(), other.view.reader_timing());
            let this_name = graph.names.node(NameKind::TableJoinThis, None);
            let this = graph.add(this_name, &[self.node], this);
            let that = Processor::using(other_side, self.view.stores.clone(), self.view.reader_timing());
            let that_name = graph.names.node(NameKind::TableJoinOther, None);
            let that = graph.add(that_name, &[other_node], that);
            let kind = match &stored {
                None => Processor::stateless(merge),
                Some(store) => {
                    let store = StateStore::of(
                        store,
                        Arc::clone(&key),
                        Arc::clone(&value),
                        KeyValueShape,
                        &materialized,
                    );
                    Processor::with_store(merge, store.definition(), Timing::immediate(Lookups::None))
                }
            };
            graph.copartitions.push(sources.clone());
            let node = graph.add(name, &[this, that], kind);
            graph.join_by_key(
                node,
                other.stored_key(),
                vec![self.sources.clone(), other.sources.clone()],
            );
            for part in [this, that, node] {
                if let Some(added) = graph.node_mut(part) {
                    added.flags.is_table_join = true;
                }
            }
            if let Some(added) = graph.node_mut(node) {
                added.companions = vec![
                    (Companion::Node(this), "-join-this".to_owned()),
                    (Companion::Node(that), "-join-other".to_owned()),
                ];
            }
            node
        });
        let (left_old, right_old) = (Arc::clone(&self.request_old), Arc::clone(&other.request_old));
        let request_old: RequestOld = Arc::new(move |graph, _| {
            left_old(graph, true);
            right_old(graph, true);
            flags.send_old();
            true
        });
        let view = match stored {
            Some(store) => View::of_store(node, &store),
            None => JoinedView::of(&this_view, &other_view, join),
        };
        KTable {
            builder: self.builder.clone(),
            node,
            key,
            value,
            sources,
            view,
            request_old,
            closing: Closing::later(self.closing, other.closing),
        }
    }
}
