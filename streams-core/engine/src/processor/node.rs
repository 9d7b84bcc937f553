//! Nodes. The topology stores factories, from which each task builds its own chain of typed nodes.
//!
//! Types are erased only while a task is built. At run time, a record passes by reference from typed parent to typed
//! child (about 2 ns per hop).

use std::any::Any;
use std::cell::Cell;
use std::ops::ControlFlow;
use std::rc::Rc;
use std::sync::Arc;

use super::dropped::released::RowBytes;
use super::dropped::routing::hop::{Hop, Inject, inject};
use super::dropped::serdes::bytes_by_type;
use super::rows::RowReader;
use super::{ReadAhead, RecordTimes, TaskContext, Upcoming};
use crate::calls::CallStep;
use crate::error::{ProcessResult, TopologyError};
use crate::fetch::FetchedRecord;
use crate::metrics::meters::NodeMeter;
use crate::serde::{Format, SharedSerde};
use crate::stores::{GlobalStore, KeyValueStore, StoreSerdes, TableStore, TaskStores};
use crate::topics::SourceTopic;
use crate::{Record, TopicPartition};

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

/// A factory for one node per task. It is shared by all threads; each node stays on the thread that built it.
pub trait NodeFactory: Send + Sync {
    /// Builds the node. Its children already exist.
    ///
    /// # Errors
    /// Fails if types or stores do not match.
    fn build(&self, builder: &mut NodeBuilder<'_>) -> Result<AnyNode, TopologyError>;

    /// Returns the key and value formats that a sink writes, or `None` if they are unknown or this is not a sink.
    fn written(&self) -> Option<(Format, Format)> {
        None
    }

    /// Returns a sink's serdes, or `None` if they are unknown or this is not a sink.
    fn serdes(&self) -> Option<StoreSerdes> {
        None
    }

    /// Returns whether the node treats its records as table rows.
    fn makes_table(&self) -> bool {
        false
    }

    /// Returns whether the node is a sink with a custom partitioner.
    fn has_partitioner(&self) -> bool {
        false
    }

    /// Returns whether the node is a sink that sends this serialized record to several of `count` partitions.
    fn sends_copies(&self, _topic: &str, _key: &[u8], _value: Option<&[u8]>, _count: i32) -> bool {
        false
    }

    /// Returns this sink redirected to another topic, or `None` if it is not a sink or cannot be redirected.
    fn writing_to(&self, _topic: &SourceTopic) -> Option<Arc<dyn NodeFactory>> {
        None
    }
}

impl<F> NodeFactory for F
where
    F: Fn(&mut NodeBuilder<'_>) -> Result<AnyNode, TopologyError> + Send + Sync,
{
    fn build(&self, builder: &mut NodeBuilder<'_>) -> Result<AnyNode, TopologyError> {
        self(builder)
    }
}

/// A fetched record before deserialization.
#[derive(Clone, Copy)]
pub struct RawRecord<'a> {
    /// The record's bytes, offset and timestamp.
    pub record: &'a FetchedRecord<'a>,
    /// The record's partition.
    pub topic_partition: &'a TopicPartition,
}

/// A node that deserializes fetched records and forwards them to its children.
pub trait SourceNode {
    /// Returns whether records wait in their topic until they are due ([`DUE_HEADER`](super::DUE_HEADER)).
    fn waits_until_due(&self) -> bool {
        false
    }

    /// Returns the event time (ms since the Unix epoch) if `record_ms` alone determines it. On `None`, the caller uses
    /// [`timestamp`](Self::timestamp). The two must agree.
    fn own_timestamp(&self, _record_ms: i64) -> Option<i64> {
        None
    }

    /// Returns the record's event time (ms since the Unix epoch), or `None` if the node dropped and
    /// [counted](TaskContext::drop_record) it. `partition_time_ms` is the partition's highest event time, or -1.
    ///
    /// # Errors
    /// Fails if there is no valid timestamp and the extractor's policy is to fail.
    fn timestamp(&self, cx: &mut TaskContext, raw: RawRecord<'_>, partition_time_ms: i64)
    -> ProcessResult<Option<i64>>;

    /// Returns the record as `(K, V)` with its event time before it is processed, for [calls](crate::calls), or `None`
    /// if it will not reach the children. Updates no counter and calls no handler.
    ///
    /// # Errors
    /// Returns the serdes' errors.
    fn preview(
        &self,
        _raw: RawRecord<'_>,
        _times: RecordTimes,
    ) -> Result<Option<(Box<dyn Any>, i64)>, crate::serde::SerdeError> {
        Ok(None)
    }

    /// Shows a queued record to the children's [`read_ahead`](Downstream::read_ahead). Breaks if a serde is
    /// unavailable, so that the next records do not wait for it too. Updates no counter and calls no handler.
    fn read_ahead(&self, _rows: &mut ReadAhead<'_>, _raw: RawRecord<'_>, _times: RecordTimes) -> ControlFlow<()> {
        ControlFlow::Continue(())
    }

    /// Deserializes and forwards the record. `cx` carries its context and event time.
    ///
    /// # Errors
    /// As [`Downstream::process`].
    fn process(&self, cx: &mut TaskContext, raw: RawRecord<'_>) -> ProcessResult;
}

/// A factory for one source node per task.
pub trait SourceFactory: Send + Sync {
    /// Builds the node. Its children already exist.
    ///
    /// # Errors
    /// Fails if the types do not match.
    fn build(&self, builder: &mut NodeBuilder<'_>) -> Result<Rc<dyn SourceNode>, TopologyError>;

    /// Returns the reader with which `node` restores a table that uses this topic as its changelog. With `None`, every
    /// record with a key is a row, at the record's own timestamp.
    fn rows(&self, _node: &Arc<str>) -> Option<Arc<dyn RowReader>> {
        None
    }

    /// Deserializes a key of the topic. Returns `None` if that is not possible.
    fn read_key(&self, _topic: &str, _key: &[u8]) -> Option<Box<dyn Any>> {
        None
    }

    /// Applies [`Serde::partition_bytes`](crate::Serde::partition_bytes) to a key of the topic.
    fn partition_bytes<'k>(&self, key: &'k [u8]) -> &'k [u8] {
        key
    }

    /// Returns the key and value formats that the source reads, or `None` if they are unknown.
    fn formats(&self) -> Option<(Format, Format)> {
        None
    }

    /// Returns the source's serdes, or `None` if they are unknown.
    fn serdes(&self) -> Option<StoreSerdes> {
        None
    }

    /// Returns whether the program's extractor finds the event time, so that the record's own timestamp is free for the broker.
    fn extracts_time(&self) -> bool {
        false
    }

    /// Returns whether its records wait until they are due, as retries do.
    fn is_delayed(&self) -> bool {
        false
    }
}

impl<F> SourceFactory for F
where
    F: Fn(&mut NodeBuilder<'_>) -> Result<Rc<dyn SourceNode>, TopologyError> + Send + Sync,
{
    fn build(&self, builder: &mut NodeBuilder<'_>) -> Result<Rc<dyn SourceNode>, TopologyError> {
        self(builder)
    }
}

type InitHook = Box<dyn FnOnce(&mut TaskContext) -> ProcessResult>;
type CloseHook = Box<dyn FnOnce(&mut TaskContext)>;

/// A factory's access to the node's name, children and stores, and to the task's lifecycle hooks.
pub struct NodeBuilder<'a> {
    name: Arc<str>,
    children: Vec<(Arc<str>, AnyNode)>,
    store_names: Vec<Arc<str>>,
    stores: &'a TaskStores,
    cx: &'a mut TaskContext,
    graph: &'a mut BuiltGraph,
}

/// The result of building a task's nodes: the work to be done while the task runs.
#[derive(Default)]
pub(crate) struct BuiltGraph {
    pub(crate) init: Vec<InitHook>,
    pub(crate) close: Vec<CloseHook>,
    pub(crate) calls: Vec<Rc<CallStep>>,
    shared: Vec<(String, Rc<dyn Any>)>,
}

impl<'a> NodeBuilder<'a> {
    pub(crate) fn new(
        name: Arc<str>,
        children: Vec<(Arc<str>, AnyNode)>,
        store_names: Vec<Arc<str>>,
        stores: &'a TaskStores,
        cx: &'a mut TaskContext,
        graph: &'a mut BuiltGraph,
    ) -> Self {
        NodeBuilder {
            name,
            children,
            store_names,
            stores,
            cx,
            graph,
        }
    }

    /// Returns the node's name.
    #[must_use]
    pub fn name(&self) -> Arc<str> {
        Arc::clone(&self.name)
    }

    /// Returns the children, which must all accept these types.
    ///
    /// # Errors
    /// Fails if a child expects different types, which only a manually built topology can cause.
    pub fn children<K: 'static, V: 'static>(&self) -> Result<Children<K, V>, TopologyError> {
        self.typed_children(Takes::Results)
    }

    /// Returns the children that receive the records this node drops as late. [`children`](Self::children) omits them.
    ///
    /// # Errors
    /// Fails if one of the children expects other types.
    pub fn late_children<K: 'static, V: 'static>(&self) -> Result<Children<K, V>, TopologyError> {
        self.typed_children(Takes::Late)
    }

    fn typed_children<K: 'static, V: 'static>(&self, takes: Takes) -> Result<Children<K, V>, TopologyError> {
        let children = self.children.iter().filter(|(_, child)| child.takes == takes);
        let typed = children.map(|(name, child)| {
            child.typed::<K, V>().ok_or_else(|| TopologyError::Types {
                parent: self.name.to_string(),
                child: name.to_string(),
                gives: std::any::type_name::<(K, V)>(),
                takes: child.types,
            })
        });
        Ok(Children::new(typed.collect::<Result<_, _>>()?))
    }

    /// Returns only the named child, for a node whose children have different types.
    ///
    /// # Errors
    /// Fails if the child does not exist or expects different types.
    pub fn child<K: 'static, V: 'static>(&self, name: &str) -> Result<Children<K, V>, TopologyError> {
        let found = self.children.iter().find(|(child, _)| &**child == name);
        let (_, child) = found.ok_or_else(|| TopologyError::Unknown {
            node: self.name.to_string(),
            what: "child",
            name: name.to_owned(),
        })?;
        let typed = child.typed().ok_or_else(|| TopologyError::Types {
            parent: self.name.to_string(),
            child: name.to_owned(),
            gives: std::any::type_name::<(K, V)>(),
            takes: child.types,
        })?;
        Ok(Children::new(vec![typed]))
    }

    /// Returns the children's names in wiring order, excluding readers of side outputs.
    #[must_use]
    pub fn child_names(&self) -> Vec<Arc<str>> {
        let children = self
            .children
            .iter()
            .filter(|(_, child)| !matches!(child.takes, Takes::Side(_)));
        children.map(|(name, _)| Arc::clone(name)).collect()
    }

    pub(super) fn side_children(&self) -> Vec<(&'static str, AnyNode)> {
        let side = |(_, child): &(_, AnyNode)| match child.takes {
            Takes::Side(name) => Some((name, child.clone())),
            Takes::Results | Takes::Late => None,
        };
        self.children.iter().filter_map(side).collect()
    }

    /// Returns the children of a node with two outputs, split by the pair of types that they accept.
    ///
    /// # Errors
    /// Fails if a child accepts neither.
    #[allow(clippy::type_complexity, reason = "a pair of children")]
    pub fn children_of_two<K1: 'static, V1: 'static, K2: 'static, V2: 'static>(
        &self,
    ) -> Result<(Children<K1, V1>, Children<K2, V2>), TopologyError> {
        let (mut first, mut second) = (Vec::new(), Vec::new());
        for (name, child) in &self.children {
            match (child.typed::<K1, V1>(), child.typed::<K2, V2>()) {
                (Some(node), _) => first.push(node),
                (None, Some(node)) => second.push(node),
                (None, None) => {
                    return Err(TopologyError::Types {
                        parent: self.name.to_string(),
                        child: name.to_string(),
                        gives: std::any::type_name::<((K1, V1), (K2, V2))>(),
                        takes: child.types,
                    });
                }
            }
        }
        Ok((Children::new(first), Children::new(second)))
    }

    /// Returns a connected store as the type it was defined with.
    ///
    /// # Errors
    /// Fails if the store is not connected or has a different type.
    pub fn store<S: 'static>(&self, store: &str) -> Result<Rc<S>, TopologyError> {
        if !self.store_names.iter().any(|name| &**name == store) {
            return Err(TopologyError::StoreNotConnected {
                node: self.name.to_string(),
                store: store.to_owned(),
            });
        }
        self.stores.get(store).ok_or_else(|| TopologyError::StoreType {
            node: self.name.to_string(),
            store: store.to_owned(),
            wanted: std::any::type_name::<S>(),
        })
    }

    /// Returns the store of a connected table, versioned or not.
    ///
    /// # Errors
    /// Fails if the store is not connected or has a different type.
    pub fn table_store<K: 'static, V: 'static>(&self, store: &str) -> Result<TableStore<K, V>, TopologyError> {
        if let (true, Some(found)) = (
            self.store_names.iter().any(|name| &**name == store),
            TableStore::find(self.stores, store),
        ) {
            return Ok(found);
        }
        self.store::<KeyValueStore<K, V>>(store).map(TableStore::Plain)
    }

    /// Returns the value of type `S` that the nodes of this task share under `name`, creating it on first use. The value is not
    /// logged, and is dropped with the nodes, for example after an aborted transaction.
    pub fn shared<S: Default + 'static>(&mut self, name: &str) -> Rc<S> {
        let mut known = self.graph.shared.iter().filter(|(known, _)| known == name);
        known
            .find_map(|(_, value)| Rc::clone(value).downcast().ok())
            .unwrap_or_else(|| {
                let value = Rc::new(S::default());
                self.graph
                    .shared
                    .push((name.to_owned(), Rc::clone(&value) as Rc<dyn Any>));
                value
            })
    }

    /// Returns a typed global key-value store.
    ///
    /// # Errors
    /// Fails if there is no global store with this name.
    pub fn global_store<K: 'static, V: 'static>(
        &self,
        store: &str,
        key: SharedSerde<K>,
        value: SharedSerde<V>,
    ) -> Result<GlobalStore<K, V>, TopologyError> {
        let reader = self
            .cx
            .globals()
            .reader(store)
            .cloned()
            .ok_or_else(|| TopologyError::Unknown {
                node: self.name.to_string(),
                what: "global store",
                name: store.to_owned(),
            })?;
        Ok(GlobalStore::new(store.into(), reader, key, value))
    }

    /// Returns the names of the connected stores.
    #[must_use]
    pub fn store_names(&self) -> &[Arc<str>] {
        &self.store_names
    }

    /// Returns all stores of the task, for nodes that look them up later. Such nodes must check the connection.
    #[must_use]
    pub fn stores(&self) -> TaskStores {
        self.stores.clone()
    }

    /// Returns the node's meter, for counting the records that it emits with a delay.
    pub fn meter(&mut self) -> Rc<NodeMeter> {
        self.cx.meters.node(&self.name)
    }

    /// Returns the task's context, for one-time setup such as output topics and operator clocks.
    pub fn context(&mut self) -> &mut TaskContext {
        self.cx
    }

    pub(crate) fn call_ahead(&mut self, step: Rc<CallStep>) {
        self.graph.calls.push(step);
    }

    /// Registers a hook that runs once before the first record, after the task's state is restored.
    pub fn on_init(&mut self, hook: impl FnOnce(&mut TaskContext) -> ProcessResult + 'static) {
        self.graph.init.push(Box::new(hook));
    }

    /// Registers a hook that runs once when the task closes or its nodes are rebuilt. Its writes are discarded.
    pub fn on_close(&mut self, hook: impl FnOnce(&mut TaskContext) + 'static) {
        self.graph.close.push(Box::new(hook));
    }
}
