//! The key layouts of stores. Each has its own type, so that a program compiles only the stores that it uses.

use std::rc::Rc;
use std::sync::Arc;

use streams_core::stores::{KeyValueLayout, ManagedStore, SessionLayout, StoreBuilder, WindowEnds, WindowLayout};
use streams_state::StoreSpec;

use super::{Forwarding, TypedFactory};

/// Keys.
#[derive(Clone, Copy, Debug)]
pub(crate) struct KeyValueShape;

/// Keys and window starts.
#[derive(Clone, Copy, Debug)]
pub(crate) struct WindowShape {
    /// The rule that derives a window's end from its start.
    pub(crate) ends: WindowEnds,
    /// How long rows are kept after their window's start.
    pub(crate) retention_ms: i64,
    /// The width of time buckets, if not the default.
    pub(crate) bucket_ms: Option<i64>,
}

/// Keys and sessions.
#[derive(Clone, Copy, Debug)]
pub(crate) struct SessionShape {
    /// How long rows are kept after their session's end.
    pub(crate) retention_ms: i64,
}

/// The key layout of a store.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Shape {
    KeyValue,
    Window(WindowShape),
    Session(SessionShape),
}

impl Shape {
    pub(super) fn spec(self, name: &str) -> StoreSpec {
        match self {
            Shape::KeyValue => StoreSpec::key_value(name),
            Shape::Window(shape) => {
                let spec = StoreSpec::window(name, shape.retention_ms, false);
                match shape.bucket_ms {
                    Some(width_ms) => spec.with_buckets_of(width_ms.max(1)),
                    None => spec,
                }
            }
            Shape::Session(shape) => StoreSpec::session(name, shape.retention_ms),
        }
    }
}

/// One of the layouts, known at compile time.
pub(crate) trait StoreShape: Copy + Send + Sync + 'static {
    fn shape(self) -> Shape;

    fn open<K: 'static, V: 'static>(
        self,
        factory: &TypedFactory<K, V>,
        builder: StoreBuilder,
        forwarding: Forwarding,
    ) -> Rc<dyn ManagedStore>;
}

impl StoreShape for KeyValueShape {
    fn shape(self) -> Shape {
        Shape::KeyValue
    }

    fn open<K: 'static, V: 'static>(
        self,
        factory: &TypedFactory<K, V>,
        builder: StoreBuilder,
        forwarding: Forwarding,
    ) -> Rc<dyn ManagedStore> {
        let layout = KeyValueLayout::new(Arc::clone(&factory.key));
        factory.with_layout(builder, layout, None, forwarding)
    }
}

impl StoreShape for WindowShape {
    fn shape(self) -> Shape {
        Shape::Window(self)
    }

    fn open<K: 'static, V: 'static>(
        self,
        factory: &TypedFactory<K, V>,
        builder: StoreBuilder,
        forwarding: Forwarding,
    ) -> Rc<dyn ManagedStore> {
        let layout = WindowLayout::with_ends(Arc::clone(&factory.key), self.ends);
        factory.with_layout(builder, layout, Some(self.retention_ms), forwarding)
    }
}

impl StoreShape for SessionShape {
    fn shape(self) -> Shape {
        Shape::Session(self)
    }

    fn open<K: 'static, V: 'static>(
        self,
        factory: &TypedFactory<K, V>,
        builder: StoreBuilder,
        forwarding: Forwarding,
    ) -> Rc<dyn ManagedStore> {
        let layout = SessionLayout::new(Arc::clone(&factory.key));
        factory.with_layout(builder, layout, Some(self.retention_ms), forwarding)
    }
}
