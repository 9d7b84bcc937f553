//! Nodes, and the edges between them. The topology stores [factories](NodeFactory), from which each task builds its own nodes.
//!
//! Types are erased only while a task is built. At run time, a record passes by reference from typed parent to typed
//! child (about 2 ns per hop).

mod builder;
mod factory;

use std::any::Any;
use std::cell::Cell;
use std::rc::Rc;

use super::dropped::released::RowBytes;
use super::dropped::routing::hop::{Hop, Inject, inject};
use super::dropped::serdes::bytes_by_type;
use super::{ReadAhead, TaskContext, Upcoming, lend};
use crate::Record;
use crate::error::ProcessResult;

pub(crate) use builder::BuiltGraph;
pub use builder::NodeBuilder;
pub use factory::{NodeFactory, RawRecord, SourceFactory, SourceNode};

/// A node that receives records with keys `K` and values `V`.
pub trait Downstream<K, V> {
    /// Processes one record and returns when its entire subtree is done (depth first, as in Java).
    ///
    /// # Errors
    /// Returns only failures that stop the thread, not those that a handler skips.
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult;

    /// Requests the rows that the node will read for a later record, and shows it to the children that will get its
    /// key. It runs none of the user's closures and changes nothing.
    fn read_ahead(&self, _rows: &mut ReadAhead<'_>, _record: Upcoming<'_, K, V>) {}
}

/// The children of a node, in wiring order.
pub struct Children<K, V> {
    nodes: Box<[Child<K, V>]>,
    /// Returns the bytes of a record that was dropped downstream.
    pub(super) serialize: fn(&TaskContext, Record<'_, K, V>) -> Option<RowBytes>,
}

/// A node, and how many records have reached it from all its parents.
pub(super) struct Child<K, V> {
    node: Rc<dyn Downstream<K, V>>,
    reached: Rc<Cell<u64>>,
    is_read: bool,
    hop: Hop<K, V>,
}

impl<K, V> Child<K, V> {
    #[inline]
    pub(super) fn process(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        if cx.is_routing() {
            return self.hop.enter(cx, record, &*self.node, &self.reached);
        }
        self.reached.set(self.reached.get().wrapping_add(1));
        self.node.process(cx, record)?;
        if cx.is_routing() {
            self.hop.leave(cx, record);
        }
        Ok(())
    }
}

impl<K: 'static, V: 'static> Children<K, V> {
    fn new(nodes: Vec<Child<K, V>>) -> Self {
        Children {
            nodes: nodes.into(),
            serialize: bytes_by_type,
        }
    }
}

impl<K, V> Children<K, V> {
    /// Returns whether their records can reach a topic, a store, a processor or `for_each`.
    #[must_use]
    pub fn are_read(&self) -> bool {
        self.nodes.iter().any(|child| child.is_read)
    }

    /// Forwards a record to each child in turn.
    ///
    /// # Errors
    /// Returns the first fatal failure of a child.
    #[inline]
    pub fn forward(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        for node in &self.nodes {
            node.process(cx, record)?;
        }
        Ok(())
    }

    /// Like [`forward`](Self::forward), for a new value that the caller has no further use for. A child may [keep](lend) it.
    ///
    /// # Errors
    /// Returns the first fatal failure of a child.
    #[inline]
    pub fn forward_value<I>(&self, cx: &mut TaskContext, record: Record<'_, K, I>, value: V) -> ProcessResult
    where
        V: 'static,
    {
        lend(cx, value, |cx, value| self.forward(cx, record.with_value(value))).map(drop)
    }

    /// Forwards a record to child `index` only. If there is none, discards it, as a branch without a default does.
    ///
    /// # Errors
    /// Returns the child's fatal failure.
    pub fn forward_to(&self, index: usize, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        self.nodes.get(index).map_or(Ok(()), |node| node.process(cx, record))
    }

    /// Calls [`Downstream::read_ahead`] on each child.
    pub fn read_ahead(&self, rows: &mut ReadAhead<'_>, record: Upcoming<'_, K, V>) {
        for child in &self.nodes {
            child.node.read_ahead(rows, record);
        }
    }

    /// Returns the number of children.
    #[must_use]
    pub fn len(&self) -> usize {
        self.nodes.len()
    }

    /// Returns `true` if there are no children.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.nodes.is_empty()
    }
}

/// A type-erased node. Only its factory and those of its parents know its types.
#[derive(Clone)]
pub struct AnyNode {
    node: Rc<dyn Any>,
    pub(super) types: &'static str,
    takes: Takes,
    /// Its index in the topology.
    pub(crate) number: usize,
    pub(super) inject: Inject,
    pub(crate) reached: Rc<Cell<u64>>,
    /// See [`Children::are_read`].
    pub(crate) is_read: bool,
}

/// Which records of its parent a node receives.
#[derive(Clone, Copy, PartialEq)]
enum Takes {
    Results,
    Late,
    Side(&'static str),
}

struct Typed<K, V>(Rc<dyn Downstream<K, V>>);

impl AnyNode {
    /// Erases a node's types.
    pub fn new<K: 'static, V: 'static>(node: Rc<dyn Downstream<K, V>>) -> Self {
        AnyNode {
            node: Rc::new(Typed(node)),
            types: std::any::type_name::<(K, V)>(),
            takes: Takes::Results,
            number: 0,
            inject: inject::<K, V>,
            reached: Rc::default(),
            is_read: false,
        }
    }

    /// Declares that the node's records count as [read](Children::are_read), although it has no store and no children.
    #[must_use]
    pub fn consuming(mut self) -> Self {
        self.is_read = true;
        self
    }

    /// Makes the node receive its parent's late records instead of its results; see [`NodeBuilder::late_children`].
    #[must_use]
    pub fn taking_late_records(mut self) -> Self {
        self.takes = Takes::Late;
        self
    }

    /// Makes the node receive a [side output](super::SideOutput) of its parent instead of its results.
    #[must_use]
    pub fn taking_side_output(mut self, name: &'static str) -> Self {
        self.takes = Takes::Side(name);
        self
    }

    pub(super) fn typed<K: 'static, V: 'static>(&self) -> Option<Child<K, V>> {
        self.node.downcast_ref::<Typed<K, V>>().map(|typed| Child {
            node: Rc::clone(&typed.0),
            reached: Rc::clone(&self.reached),
            is_read: self.is_read,
            hop: Hop::new(self.number),
        })
    }
}
