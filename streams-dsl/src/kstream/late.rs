//! `late` for steps without windowed keys: deduplication, joins and versioned tables.

use std::rc::Rc;
use std::sync::Arc;

use streams_core::processor::{AnyNode, Children, Downstream, NodeBuilder, TaskContext, operator};
use streams_core::serde::SharedSerde;
use streams_core::stores::{VersionedStore, on_expired, on_late_version, take_expired_updates};
use streams_core::{BoxError, Change, ProcessResult, Record};

use super::KStream;
use crate::graph::{Graph, Kind, LateOutlet, NodeId, Processor, Shared, Timing};
use crate::ktable::KTable;
use crate::names::NameKind;
use crate::node::{Parts, PassThrough};

impl<K: 'static, V: 'static> KStream<K, V> {
    /// Returns the records of this stream that were late for the step that produced `result`. They keep their key, value, event
    /// time and headers, are emitted in the transaction that drops them, and still count in `dropped-records-total`.
    /// If the returned stream reaches no topic, store, processor or `for_each`, they are dropped records as before.
    ///
    /// `result` must be the stream that one of these steps returned, and this stream must be an input of that step:
    ///
    /// | step | a record is late when |
    /// |---|---|
    /// | [`drop_duplicates`](Self::drop_duplicates), `drop_duplicates_by` | it is older than the grace period. It may be a duplicate |
    /// | [`join`](Self::join), `left_join`, `outer_join`; either stream | its window or that of a match has closed, so that pairs could be missing |
    /// | [`join_table`](Self::join_table) with a versioned table, [`join_as_of`](Self::join_as_of), and their left joins | it is older than the table's history and finds no row |
    /// | the right stream of `join_as_of` | it is older than the history |
    ///
    /// A late record has no result. In arrival order, a join also emits what Java would for it.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let usage = b.stream::<String, i64>("usage");
    ///     let unique = usage.drop_duplicates(MINUTE, "seen");
    ///     unique.to("billable");
    ///     usage.late(&unique).to("to-review")
    /// })
    /// .pipe("usage", [("a", 1, at(3_600_000)), ("b", 2, at(0))])
    /// .gives("billable", [("a", 1, at(3_600_000))])
    /// .gives("to-review", [("b", 2, at(0))]);
    /// ```
    ///
    /// Not in Java.
    #[must_use]
    pub fn late<K2, V2>(&self, result: &KStream<K2, V2>) -> KStream<K, V> {
        let problem = "`late` requires the direct result of `drop_duplicates`, a stream-stream join or a versioned table join on this stream, not a stream derived from it";
        self.late_for(
            (&result.builder, result.node),
            (self.key.clone(), self.value.clone()),
            problem,
        )
    }

    /// Adds the node that receives this stream's late records from the step that ends in `result`.
    pub(crate) fn late_for<KL>(
        &self,
        (builder, result): (&Shared, NodeId),
        (key, value): (Option<SharedSerde<KL>>, Option<SharedSerde<V>>),
        problem: &str,
    ) -> KStream<KL, V> {
        let same_builder = self.builder.same_as(builder);
        let (node, sources) = self.builder.with(|graph| {
            let mut outlets = graph.late_outlets.iter();
            let found = outlets.find(|outlet| same_builder && (outlet.result, outlet.input) == (result, self.node));
            match found.cloned() {
                Some(outlet) => (add_late(graph, outlet.parent, outlet.kind), outlet.sources),
                None => {
                    graph.found(problem);
                    (add_late(graph, self.node, late_records::<K, V>()), self.sources.clone())
                }
            }
        });
        KStream {
            builder: self.builder.clone(),
            node,
            key,
            value,
            sources,
            key_changed: false,
        }
    }

    /// Declares that node `parent` passes this stream's late records to its late children, and that its step ends in `result`.
    /// `sources` are those of the stream as the step reads it.
    pub(crate) fn offer_late(&self, graph: &mut Graph, (parent, result): (NodeId, NodeId), sources: &[NodeId]) {
        graph.late_outlets.push(LateOutlet {
            result,
            input: self.node,
            parent,
            sources: sources.to_vec(),
            kind: late_records::<K, V>(),
        });
    }
}

impl<K: 'static, V: 'static> KTable<K, V> {
    /// Returns the updates that this versioned table drops because they are older than its history; `None` is a deletion. They
    /// still count in `dropped-records-total`. The table must be materialized with
    /// [`Materialized::versioned`](crate::Materialized::versioned).
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let prices = b.stream::<String, Option<i64>>("prices").to_table(Materialized::named("versions").versioned(MINUTE));
    ///     prices.late().to("late-prices")
    /// })
    /// .pipe("prices", [("tea", Some(3), at(3_600_000)), ("tea", Some(2), at(0))])
    /// .gives("late-prices", [("tea", Some(2), at(0))]);
    /// ```
    ///
    /// Not in Java.
    #[must_use]
    pub fn late(&self) -> KStream<K, Option<V>> {
        self.stream_of("late", Updates::Expired)
    }

    /// Returns the versions that arrive after a stream-table join has looked up this table as of their time or later, so that
    /// its results may need a correction. Each has the time from which it applies; `None` is a deletion.
    ///
    /// The table still stores such a version, unless it is [older than the history](Self::late). With or without this stream, it
    /// is counted as the [problem](crate::Problem) `late-versions`. [`Joined::grace`](crate::Joined::grace) makes a join wait for
    /// a table that is always slightly behind.
    ///
    /// The times of lookups are kept for each task, not for each key. A version can therefore be reported although only other
    /// keys were looked up. One that repeats the stored version is not, and neither is a new row unless some lookup has found none.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let prices = b.table_with::<String, i64>("prices", Consumed::default(), Materialized::named("prices").versioned(DAY));
    ///     b.stream::<String, i64>("usage").join_table(&prices, |_, units, price| units * price).to("amounts");
    ///     prices.late_versions().to("prices-to-review")
    /// })
    /// .pipe("prices", [("gb", 3, at(0))])
    /// .pipe("usage", [("gb", 7, at(2_000))])
    /// .pipe("prices", [("gb", 5, at(1_000)), ("gb", 6, at(3_000))])
    /// .gives("amounts", [("gb", 21, at(2_000))])
    /// .gives("prices-to-review", [("gb", 5, at(1_000))]);
    /// ```
    ///
    /// Not in Java.
    #[must_use]
    pub fn late_versions(&self) -> KStream<K, Option<V>> {
        self.stream_of("late_versions", Updates::AfterLookups)
    }

    fn stream_of(&self, method: &str, updates: Updates) -> KStream<K, Option<V>> {
        let node = self.builder.with(|graph| {
            if self.view.stored_by != [self.node] || !graph.is_versioned(&self.view.stored_by) {
                graph.found(format!(
                    "`{method}` requires a table with its own versioned store; use `Materialized::versioned`"
                ));
            }
            graph.materialize(self.node);
            add_late(
                graph,
                self.node,
                self.listener(updates, |parts| Rc::new(PassThrough(parts))),
            )
        });
        self.updates_at(node)
    }

    /// Declares this versioned table's expired updates to be the late records of `input`, in the step that ends in `result`.
    pub(crate) fn offer_late(&self, input: &KStream<K, V>, result: NodeId) {
        let serde = Arc::clone(&self.value);
        let outlet = LateOutlet {
            result,
            input: input.node,
            parent: self.node,
            sources: self.sources.clone(),
            kind: self.listener(Updates::Expired, move |parts| {
                Rc::new(NullForDeletion(parts, Arc::clone(&serde)))
            }),
        };
        self.builder.with(|graph| graph.late_outlets.push(outlet));
    }

    /// Returns a child for this table that passes some updates of its store to the node that `make` returns.
    fn listener<VO: 'static>(
        &self,
        updates: Updates,
        make: impl Fn(Parts<K, VO>) -> Rc<dyn Downstream<K, Option<V>>> + Send + Sync + 'static,
    ) -> Kind {
        let store = self.view.stores.first().cloned().unwrap_or_default();
        let factory = move |builder: &mut NodeBuilder<'_>| {
            let (name, children): (_, Children<K, VO>) = (builder.name(), builder.children()?);
            let versions = builder.store::<VersionedStore<K, V>>(&store)?;
            if updates == Updates::Expired && children.are_read() {
                take_expired_updates(&versions);
            }
            let listener = make(Parts { name, children });
            match updates {
                Updates::Expired => on_expired(&versions, &listener),
                Updates::AfterLookups => on_late_version(&versions, &listener),
            }
            Ok(AnyNode::new::<K, Change<V>>(Rc::new(ListenerOwner {
                _listener: listener,
            })))
        };
        Processor::using(
            Arc::new(factory),
            self.view.stores.clone(),
            Timing::of_dropped_records(),
        )
    }
}

/// The updates of a versioned table that a stream receives.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Updates {
    /// Those that are older than the history.
    Expired,
    /// Those that arrive after their time was looked up.
    AfterLookups,
}

/// Adds a node for late records below `parent`.
pub(crate) fn add_late(graph: &mut Graph, parent: NodeId, kind: Kind) -> NodeId {
    let name = graph.names.node(NameKind::Late, None);
    let node = graph.add(name, &[parent], kind);
    if let Some(added) = graph.node_mut(node) {
        // This node creates new keys and values, so a downstream repartition must not move above it.
        added.flags.key_changing = true;
    }
    node
}

/// Returns a node that forwards what its parent passes to its late children.
fn late_records<K: 'static, V: 'static>() -> Kind {
    let factory = Arc::new(|builder: &mut NodeBuilder<'_>| {
        let (name, children) = (builder.name(), builder.children::<K, V>()?);
        Ok(AnyNode::new::<K, V>(Rc::new(PassThrough(Parts { name, children }))).taking_late_records())
    });
    Processor::using(factory, Vec::new(), Timing::of_dropped_records())
}

/// Owns the listener of a table's store, and ignores the table's changes.
struct ListenerOwner<K, V> {
    _listener: Rc<dyn Downstream<K, Option<V>>>,
}

impl<K, V> Downstream<K, Change<V>> for ListenerOwner<K, V> {
    fn process(&self, _: &mut TaskContext, _: Record<'_, K, Change<V>>) -> ProcessResult {
        Ok(())
    }
}

/// Converts a table's updates back into its input stream, in which a deletion is the serde's null.
struct NullForDeletion<K, V>(Parts<K, V>, SharedSerde<V>);

impl<K, V: 'static> Downstream<K, Option<V>> for NullForDeletion<K, V> {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, Option<V>>) -> ProcessResult {
        let Self(Parts { name, children }, serde) = self;
        if let Some(value) = record.value {
            return children.forward(cx, record.with_value(value));
        }
        match operator::try_user(cx, name, || serde.deserialize(name, None).map_err(BoxError::from))? {
            Some(null) => children.forward(cx, record.with_value(&null)),
            None => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests;
