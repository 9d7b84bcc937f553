//! Connects an aggregation's store with the `suppress` that is its only reader. In event-time and log-time order, the store
//! can then keep its values in the cache instead of serializing and forwarding every update.

use std::cell::OnceCell;
use std::rc::{Rc, Weak};

use streams_core::processor::{NodeBuilder, operator};
use streams_core::stores::{DeferredRows, Layout, Suppressor, TableStore, TypedStore, WindowEnd, defer};

use crate::graph::{Role, Suppression};

/// The two ends, shared under the name of the `suppress` node. That node is built first.
pub(crate) struct SuppressLink<K> {
    suppressor: OnceCell<Weak<dyn Suppressor>>,
    rows: OnceCell<Weak<dyn DeferredRows<K>>>,
}

impl<K> Default for SuppressLink<K> {
    fn default() -> Self {
        SuppressLink {
            suppressor: OnceCell::new(),
            rows: OnceCell::new(),
        }
    }
}

impl<K> SuppressLink<K> {
    pub(crate) fn set_suppressor<S: Suppressor + 'static>(&self, suppressor: &Rc<S>) {
        let suppressor: Weak<S> = Rc::downgrade(suppressor);
        self.suppressor.get_or_init(|| suppressor);
    }

    /// Returns the store, if it defers its updates.
    pub(crate) fn rows(&self) -> Option<Rc<dyn DeferredRows<K>>> {
        self.rows.get()?.upgrade()
    }
}

/// Makes the store of the node that is being built defer its updates, if it can, and returns whether it does.
pub(super) fn connect<L: Layout, A: 'static>(
    builder: &mut NodeBuilder<'_>,
    store: &Rc<TypedStore<L, A>>,
    end_of: Option<WindowEnd<L>>,
) -> bool {
    let Some(reader) = Role::of(builder).suppressed_by else {
        return false;
    };
    // After a skipped failure in between, the buffer keeps the update before it, which must not depend on commits.
    if !reader.is_direct && operator::handlers(builder.context()).processing.may_resume() {
        return false;
    }
    let link = builder.shared::<SuppressLink<L::Key>>(&reader.node);
    let Some(suppressor) = link.suppressor.get() else {
        return false;
    };
    let end_of = end_of.filter(|_| reader.suppression == Suppression::WindowClose);
    let rows: Weak<TypedStore<L, A>> = Rc::downgrade(store);
    defer(store, Weak::clone(suppressor), end_of) && link.rows.set(rows).is_ok()
}

/// Like [`connect`], for an aggregation without windows.
pub(super) fn connect_table<K: 'static, A: 'static>(builder: &mut NodeBuilder<'_>, store: &TableStore<K, A>) {
    if let TableStore::Plain(store) = store {
        connect(builder, store, None);
    }
}
