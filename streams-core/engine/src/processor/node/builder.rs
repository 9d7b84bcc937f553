//! Gives a factory its node's typed children and stores while a task is built.

use std::any::Any;
use std::rc::Rc;
use std::sync::Arc;

use super::{AnyNode, Children, Takes};
use crate::calls::CallStep;
use crate::error::{ProcessResult, TopologyError};
use crate::metrics::meters::NodeMeter;
use crate::processor::TaskContext;
use crate::serde::SharedSerde;
use crate::stores::{GlobalStore, KeyValueStore, TableStore, TaskStores};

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

    pub(in crate::processor) fn side_children(&self) -> Vec<(&'static str, AnyNode)> {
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
