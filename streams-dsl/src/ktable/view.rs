//! Views through which other operators look up a table's rows.

use std::rc::Rc;
use std::sync::Arc;

use streams_core::ProcessResult;
use streams_core::processor::{NodeBuilder, ReadAhead, TaskContext};
use streams_core::stores::{Layout, StoredBytes, TableStore, TypedStore};
use streams_core::topology::TopologyError;

use crate::graph::{Lookups, NodeId, Timing};

/// A table's rows within one task.
pub(crate) trait TableView<K, V> {
    /// Calls `read` once with the row's value and event time (ms since the Unix epoch), or with `None`.
    fn read(&self, cx: &mut TaskContext, key: &K, read: &mut dyn FnMut(Option<(&V, i64)>)) -> ProcessResult;

    /// Reads the row that was valid at a time (ms since the Unix epoch). An unversioned table returns its latest row.
    fn read_as_of(
        &self,
        cx: &mut TaskContext,
        key: &K,
        _as_of_ms: i64,
        read: &mut dyn FnMut(Option<(&V, i64)>),
    ) -> ProcessResult {
        self.read(cx, key, read)
    }

    /// Returns the state of the row's stored bytes. A computed row has none.
    fn stored_bytes(&self, _cx: &mut TaskContext, _key: &K) -> ProcessResult<StoredBytes> {
        Ok(StoredBytes::Absent)
    }

    /// Returns whether the row, or one that it is computed from, has a cached update that has not been forwarded yet.
    fn is_pending(&self, _cx: &TaskContext, _key: &K) -> ProcessResult<bool> {
        Ok(false)
    }

    /// Requests the stored rows that a lookup of `key` will read.
    fn read_ahead(&self, _rows: &mut ReadAhead<'_>, _key: &K) {}
}

/// A view of a table's store, versioned or not.
struct RowsView<K: 'static, V>(TableStore<K, V>);

impl<K: 'static, V: 'static> TableView<K, V> for RowsView<K, V> {
    fn read(&self, cx: &mut TaskContext, key: &K, read: &mut dyn FnMut(Option<(&V, i64)>)) -> ProcessResult {
        self.0.read(cx, key, read)
    }

    fn read_as_of(
        &self,
        cx: &mut TaskContext,
        key: &K,
        as_of_ms: i64,
        read: &mut dyn FnMut(Option<(&V, i64)>),
    ) -> ProcessResult {
        self.0.read_as_of(cx, key, as_of_ms, read)
    }

    fn is_pending(&self, cx: &TaskContext, key: &K) -> ProcessResult<bool> {
        match &self.0 {
            TableStore::Plain(store) | TableStore::Expiring(store) => store.is_pending(cx, key),
            TableStore::Versioned(_) => Ok(false),
        }
    }

    fn stored_bytes(&self, cx: &mut TaskContext, key: &K) -> ProcessResult<StoredBytes> {
        self.0.stored_bytes(cx, key)
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, key: &K) {
        self.0.read_ahead(rows, key);
    }
}

/// A view of a typed store.
pub(crate) struct StoreView<L: Layout, V>(pub(crate) Rc<TypedStore<L, V>>);

impl<L: Layout, V: 'static> TableView<L::Key, V> for StoreView<L, V> {
    fn read(&self, cx: &mut TaskContext, key: &L::Key, read: &mut dyn FnMut(Option<(&V, i64)>)) -> ProcessResult {
        self.0.read(cx, key, read)
    }

    fn is_pending(&self, cx: &TaskContext, key: &L::Key) -> ProcessResult<bool> {
        self.0.is_pending(cx, key)
    }

    fn stored_bytes(&self, cx: &mut TaskContext, key: &L::Key) -> ProcessResult<StoredBytes> {
        self.0.stored_bytes(cx, key)
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, key: &L::Key) {
        self.0.read_ahead(rows, key);
    }
}

type Open<K, V> = dyn Fn(&mut NodeBuilder<'_>) -> Result<Rc<dyn TableView<K, V>>, TopologyError> + Send + Sync;

/// A factory of table views, for nodes that are connected to `stores`.
pub(crate) struct View<K, V> {
    /// The nodes that must be materialized for this view.
    pub(crate) stored_by: Vec<NodeId>,
    pub(crate) stores: Vec<Arc<str>>,
    /// `Windows` if a row is read from time windows, and otherwise `Tables`. `Unknown` if it runs a user's transformer.
    pub(crate) lookups: Lookups,
    /// Whether a stream looks up the current row, whatever the time of its record.
    pub(crate) is_latest: bool,
    pub(crate) open: Arc<Open<K, V>>,
}

impl<K, V> Clone for View<K, V> {
    fn clone(&self) -> Self {
        View {
            stored_by: self.stored_by.clone(),
            stores: self.stores.clone(),
            lookups: self.lookups,
            is_latest: self.is_latest,
            open: Arc::clone(&self.open),
        }
    }
}

impl<K: 'static, V: 'static> View<K, V> {
    /// Returns the timing of a node that only looks up rows in this view.
    pub(crate) fn reader_timing(&self) -> Timing {
        Timing::immediate(self.lookups)
    }

    /// Returns a view of the same stores, whose rows are read through `wrap`.
    pub(crate) fn wrapped(
        self,
        wrap: impl Fn(&mut NodeBuilder<'_>, Rc<dyn TableView<K, V>>) -> Rc<dyn TableView<K, V>> + Send + Sync + 'static,
    ) -> Self {
        let inner = self.open;
        let open = move |builder: &mut NodeBuilder<'_>| inner(builder).map(|rows| wrap(builder, rows));
        View {
            open: Arc::new(open),
            ..self
        }
    }

    /// Returns the view of a table's store, versioned or not.
    pub(crate) fn of_store(stored_by: NodeId, store: &str) -> Self {
        let store: Arc<str> = store.into();
        let name = Arc::clone(&store);
        let open = move |builder: &mut NodeBuilder<'_>| {
            let view: Rc<dyn TableView<K, V>> = Rc::new(RowsView(builder.table_store::<K, V>(&name)?));
            Ok(view)
        };
        View {
            stored_by: vec![stored_by],
            stores: vec![store],
            lookups: Lookups::Tables,
            is_latest: false,
            open: Arc::new(open),
        }
    }
}
