//! Building blocks shared by the operators' nodes.

use std::rc::Rc;
use std::sync::Arc;

use streams_core::processor::{
    AnyNode, Children, Downstream, DropReason, Loss, NodeBuilder, NodeFactory, ReadAhead, RowBytes, TaskContext,
    Upcoming, lose, operator, without_value,
};
use streams_core::serde::Serde;
use streams_core::stores::{FlushListener, TableStore};
use streams_core::{Change, ProcessResult, Record};

/// A node's name, for error reports, and its children.
pub(crate) struct Parts<K, V> {
    pub(crate) name: Arc<str>,
    pub(crate) children: Children<K, V>,
}

/// Returns a factory of stateless nodes.
pub(crate) fn factory<KI, VI, KO, VO, N>(
    make: impl Fn(Parts<KO, VO>) -> N + Send + Sync + 'static,
) -> Arc<dyn NodeFactory>
where
    N: Downstream<KI, VI> + 'static,
    KI: 'static,
    VI: 'static,
    KO: 'static,
    VO: 'static,
{
    Arc::new(move |builder: &mut NodeBuilder<'_>| {
        let parts = Parts {
            name: builder.name(),
            children: builder.children()?,
        };
        Ok(AnyNode::new::<KI, VI>(Rc::new(make(parts))))
    })
}

/// Forwards every record unchanged. Used for branches, merges and placeholder nodes.
pub(crate) struct PassThrough<K, V>(pub(crate) Parts<K, V>);

impl<K, V> Downstream<K, V> for PassThrough<K, V> {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        self.0.children.forward(cx, record)
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, record: Upcoming<'_, K, V>) {
        self.0.children.read_ahead(rows, record);
    }
}

/// Forwards the changes that a store flushes.
pub(crate) struct ForwardChanges<K, V>(pub(crate) Rc<Children<K, Change<V>>>);

impl<K, V> FlushListener<K, V> for ForwardChanges<K, V> {
    fn flushed(&self, cx: &mut TaskContext, record: Record<'_, K, Change<V>>) -> ProcessResult {
        self.0.forward(cx, record)
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, record: Upcoming<'_, K, Change<V>>) {
        self.0.read_ahead(rows, record);
    }
}

/// Requests the row that a record will update in a table's store, if it has one. Unless the cache keeps the change
/// until its flush, the children request theirs too.
pub(crate) fn read_update_ahead<K: 'static, V, A: 'static>(
    rows: &mut ReadAhead<'_>,
    store: Option<&TableStore<K, A>>,
    children: &Children<K, Change<A>>,
    record: Upcoming<'_, K, V>,
) {
    if let Some(store) = store {
        store.read_ahead(rows, record.key());
    }
    if !matches!(store, Some(TableStore::Plain(store)) if store.is_cached()) {
        children.read_ahead(rows, without_value(record));
    }
}

/// Drops a record for an operator that has its serdes, and so can keep one that has no bytes yet.
#[cold]
pub(crate) fn lose_record<K: 'static, V: 'static>(
    cx: &mut TaskContext,
    loss: Loss<'_>,
    key: &dyn Serde<K>,
    value: &dyn Serde<V>,
    record: Record<'_, K, V>,
) -> ProcessResult {
    let serialize = |topic: &str| RowBytes::of(topic, key, record.key, value, Some(record.value));
    lose(cx, loss.or_serialized(&serialize))
}

/// Returns `node` behind a guard that drops the records after `latest_ms`, whose windows would overflow.
pub(crate) fn without_overflow<K: 'static, V: 'static, N: Downstream<K, V> + 'static>(
    builder: &mut NodeBuilder<'_>,
    latest_ms: i64,
    node: Rc<N>,
) -> AnyNode {
    operator::limit_stream_time(builder.context(), latest_ms);
    let name = builder.name();
    AnyNode::new::<K, V>(Rc::new(OverflowGuard { name, latest_ms, node }))
}

struct OverflowGuard<N> {
    name: Arc<str>,
    latest_ms: i64,
    node: Rc<N>,
}

impl<K, V, N: Downstream<K, V>> Downstream<K, V> for OverflowGuard<N> {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        if record.timestamp_ms > self.latest_ms {
            return lose(cx, Loss::new(&self.name, DropReason::InvalidTimestamp));
        }
        self.node.process(cx, record)
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, record: Upcoming<'_, K, V>) {
        if record.timestamp_ms() <= self.latest_ms {
            self.node.read_ahead(rows, record);
        }
    }
}
