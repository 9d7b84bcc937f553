//! The node that turns records into updates of a table, for `table`, `global_table` and `to_table`.

use std::rc::Rc;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use streams_core::processor::{
    AnyNode, Children, Downstream, DropReason, Loss, NodeBuilder, NodeFactory, ReadAhead, TaskContext, Upcoming, lose,
    operator, without_value,
};
use streams_core::serde::SharedSerde;
use streams_core::stores::{TableStore, Update};
use streams_core::topology::TopologyError;
use streams_core::{Change, ProcessResult, Record};

use crate::node::ForwardChanges;

/// The features that later steps require of a table.
#[derive(Debug, Default)]
pub(crate) struct TableFlags {
    /// Changes carry the old value.
    pub(crate) send_old: AtomicBool,
}

impl TableFlags {
    pub(crate) fn sends_old(&self) -> bool {
        self.send_old.load(Ordering::Relaxed)
    }

    pub(crate) fn send_old(&self) {
        self.send_old.store(true, Ordering::Relaxed);
    }
}

/// Creates the node. It stores rows if the topology connected it to its store.
pub(crate) fn source_factory<K: 'static, V: Clone + 'static>(
    store: Arc<str>,
    key: SharedSerde<K>,
    flags: Arc<TableFlags>,
) -> Arc<dyn NodeFactory> {
    Arc::new(TableFactory(move |builder: &mut NodeBuilder<'_>| {
        let children = Rc::new(builder.children::<K, Change<V>>()?);
        let (name, key) = (builder.name(), Arc::clone(&key));
        if !builder.store_names().contains(&store) {
            return Ok(AnyNode::new(Rc::new(PassingTable { name, key, children })));
        }
        let store = builder.table_store::<K, V>(&store)?;
        store.set_listener(Rc::new(ForwardChanges(Rc::clone(&children))), flags.sends_old());
        Ok(AnyNode::new(Rc::new(StoredTable { name, store, children })))
    }))
}

struct TableFactory<F>(F);

impl<F: NodeFactory> NodeFactory for TableFactory<F> {
    fn build(&self, builder: &mut NodeBuilder<'_>) -> Result<AnyNode, TopologyError> {
        self.0.build(builder)
    }

    fn makes_table(&self) -> bool {
        true
    }
}

/// A table whose rows are never looked up.
struct PassingTable<K, V> {
    name: Arc<str>,
    key: SharedSerde<K>,
    children: Rc<Children<K, Change<V>>>,
}

impl<K: 'static, V: Clone> Downstream<K, Option<V>> for PassingTable<K, V> {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, Option<V>>) -> ProcessResult {
        if self.key.is_null(record.key) {
            return lose(cx, Loss::new(&self.name, DropReason::NullKey));
        }
        let change = Change::new(record.value.clone(), None);
        self.children.forward(cx, record.with_value(&change))
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, record: Upcoming<'_, K, Option<V>>) {
        self.children.read_ahead(rows, without_value(record));
    }
}

struct StoredTable<K: 'static, V> {
    name: Arc<str>,
    store: TableStore<K, V>,
    children: Rc<Children<K, Change<V>>>,
}

impl<K: 'static, V: Clone + 'static> Downstream<K, Option<V>> for StoredTable<K, V> {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, Option<V>>) -> ProcessResult {
        if let Some(obsolete_ms) = operator::obsolete_from_ms(cx, record.timestamp_ms) {
            let time_of = |row: Option<(&V, i64)>| row.map(|(_, row_ms)| row_ms);
            match self.store.read_as_of(cx, record.key, record.timestamp_ms, time_of)? {
                Some(row_ms) if row_ms > record.timestamp_ms => {
                    return lose(cx, Loss::new(&self.name, DropReason::Outdated));
                }
                Some(row_ms) if row_ms >= obsolete_ms => return Ok(()),
                _ => {}
            }
        }
        match self.store.put(cx, record.key, record.value.clone(), record)? {
            Update::NullKey => lose(cx, Loss::new(&self.name, DropReason::NullKey)),
            Update::Skipped | Update::Deferred => Ok(()),
            Update::Changed(change, timestamp_ms) => self
                .children
                .forward(cx, record.with_value(&*change).with_timestamp(timestamp_ms)),
        }
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, record: Upcoming<'_, K, Option<V>>) {
        crate::node::read_update_ahead(rows, Some(&self.store), &self.children, record);
    }
}
