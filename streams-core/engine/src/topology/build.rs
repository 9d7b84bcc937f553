//! Builds a topology. Nothing fails here: problems are collected for [`Topology::validate`], which reports them all.

use std::sync::Arc;

use super::{
    AutoOffsetReset, GlobalStoreDefinition, NodeDefinition, NodeKind, SinkTopic, SourceTopic, StoreDefinition,
    TopicPattern, Topology, TopologyError,
};
use crate::processor::{NodeFactory, SourceFactory};

impl Topology {
    /// Creates an empty topology.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Returns the global stores in insertion order.
    #[must_use]
    pub(crate) fn global_stores(&self) -> &[GlobalStoreDefinition] {
        &self.global_stores
    }
}

/// Adds untyped nodes, stores and topics to a topology. Users have the DSL and `TopologyBuilder` for that.
pub struct Editor<'t>(pub(super) &'t mut Topology);

impl<'t> Editor<'t> {
    /// Starts to edit `topology`.
    pub fn of(topology: &'t mut Topology) -> Self {
        Editor(topology)
    }

    /// Adds a node that reads topics. Java: `Topology.addSource`.
    pub fn add_source(
        &mut self,
        name: &str,
        topics: Vec<SourceTopic>,
        reset: AutoOffsetReset,
        factory: Arc<dyn SourceFactory>,
    ) -> &mut Self {
        let pattern = None;
        self.add_node(
            name,
            &[],
            NodeKind::Source {
                topics,
                factory,
                reset,
                pattern,
            },
        )
    }

    /// Adds a node that reads all topics that match a pattern; [`with_topics`](Topology::with_topics) resolves them. Java:
    /// `Topology.addSource` with a `Pattern`.
    pub fn add_pattern_source(
        &mut self,
        name: &str,
        pattern: TopicPattern,
        reset: AutoOffsetReset,
        factory: Arc<dyn SourceFactory>,
    ) -> &mut Self {
        self.add_node(
            name,
            &[],
            NodeKind::Source {
                topics: Vec::new(),
                factory,
                reset,
                pattern: Some(pattern),
            },
        )
    }

    /// Adds a node that processes the records of `parents`, which must already exist. Java: `Topology.addProcessor`.
    pub fn add_processor(&mut self, name: &str, parents: &[&str], factory: Arc<dyn NodeFactory>) -> &mut Self {
        self.add_node(name, parents, NodeKind::Processor { factory })
    }

    /// Adds a node that writes to a topic. Java: `Topology.addSink`.
    pub fn add_sink(
        &mut self,
        name: &str,
        parents: &[&str],
        topic: SinkTopic,
        factory: Arc<dyn NodeFactory>,
    ) -> &mut Self {
        self.add_node(name, parents, NodeKind::Sink { topic, factory })
    }

    /// Adds a store, to be connected with [`connect_store`](Self::connect_store). Adding it again with the same factory
    /// has no effect. Validation rejects a different store with the same name, and a store that is connected to no node
    /// (which Java never creates). Java: `Topology.addStateStore`.
    pub fn add_store(&mut self, store: StoreDefinition) -> &mut Self {
        let name: Arc<str> = store.spec.name.as_str().into();
        match self.0.stores.get(&name) {
            Some(known) if !Arc::ptr_eq(&known.factory, &store.factory) => {
                self.0.problems.push(TopologyError::Duplicate {
                    what: "store",
                    name: name.to_string(),
                });
            }
            Some(_) => {}
            None => {
                self.0.stores.insert(name, store);
            }
        }
        self
    }

    /// Connects a store to a processor. Nodes that share a store run in the same tasks, so their sub-topologies merge.
    ///
    /// A global store may be connected too, but merges nothing because every node can read it. Java:
    /// `Topology.connectProcessorAndStateStores`, which rejects global stores because they need no connection.
    pub fn connect_store(&mut self, node: &str, store: &str) -> &mut Self {
        let Some(definition) = self.0.nodes.iter_mut().find(|definition| &*definition.name == node) else {
            self.0.problems.push(TopologyError::Unknown {
                node: store.to_owned(),
                what: "node",
                name: node.to_owned(),
            });
            return self;
        };
        if !definition.stores.iter().any(|known| &**known == store) {
            definition.stores.push(store.into());
        }
        self
    }

    /// Adds a global store, with a source that reads `topic` from the beginning and a processor that writes the store.
    /// The store must not have a changelog, because `topic` serves as one.
    ///
    /// Java: `Topology.addGlobalStore`.
    pub fn add_global_store(
        &mut self,
        mut store: StoreDefinition,
        topic: &str,
        source: (&str, Arc<dyn SourceFactory>),
        processor: (&str, Arc<dyn NodeFactory>),
    ) -> &mut Self {
        let (source_name, source_factory) = source;
        let (processor_name, processor_factory) = processor;
        let name: Arc<str> = store.spec.name.as_str().into();
        store.global = true;
        self.add_source(
            source_name,
            vec![SourceTopic::external(topic)],
            AutoOffsetReset::Earliest,
            source_factory,
        );
        self.add_processor(processor_name, &[source_name], processor_factory);
        if self.0.stores.contains_key(&name) {
            self.0.problems.push(TopologyError::Duplicate {
                what: "store",
                name: name.to_string(),
            });
        } else {
            self.0.stores.insert(Arc::clone(&name), store);
        }
        self.connect_store(processor_name, &name);
        self.0.global_stores.push(GlobalStoreDefinition {
            store: name,
            source: source_name.into(),
            processor: processor_name.into(),
            topic: topic.into(),
        });
        self
    }

    /// Declares that joined topics must have equal partition counts. List the topics of every joined source.
    ///
    /// Java: `InternalTopologyBuilder.copartitionSources`, which takes the sources' node names.
    pub fn copartition(&mut self, topics: Vec<SourceTopic>) -> &mut Self {
        if !topics.is_empty() {
            self.0.copartition_groups.push(topics);
        }
        self
    }

    /// Declares an internal repartition topic, named without the application id. Without `partitions`, its count
    /// follows the sources that feed it. Java: `InternalTopologyBuilder.addInternalTopic`.
    pub fn repartition_topic(&mut self, name: &str, partitions: Option<i32>) -> &mut Self {
        if let Some(known) = self.0.repartition_topics.get(name)
            && *known != partitions
        {
            self.0.problems.push(TopologyError::Invalid(format!(
                "repartition topic `{name}` is declared with conflicting partition counts ({} and {}); use the same \
                 count",
                count_text(*known),
                count_text(partitions)
            )));
        }
        self.0.repartition_topics.insert(name.into(), partitions);
        self
    }

    fn add_node(&mut self, name: &str, parents: &[&str], kind: NodeKind) -> &mut Self {
        let parents = parents.iter().map(|parent| Arc::from(*parent)).collect();
        self.0.nodes.push(NodeDefinition {
            name: name.into(),
            parents,
            stores: Vec::new(),
            kind,
        });
        self
    }
}

/// Returns the names of all stores, including global ones.
pub fn store_names(topology: &Topology) -> impl Iterator<Item = &Arc<str>> {
    topology.stores.keys()
}

/// Returns a store's kind and storage backend.
#[must_use]
pub fn store_spec<'t>(topology: &'t Topology, name: &str) -> Option<&'t streams_state::StoreSpec> {
    topology.stores.get(name).map(|store| &store.spec)
}

/// Returns the names of the repartition topics, without the application id.
pub fn repartition_topic_names(topology: &Topology) -> impl Iterator<Item = &Arc<str>> {
    topology.repartition_topics.keys()
}

/// Returns the nodes in insertion order, parents before children.
#[must_use]
pub fn nodes_of(topology: &Topology) -> &[NodeDefinition] {
    &topology.nodes
}

/// Returns the store with this name.
#[must_use]
pub fn find_store<'t>(topology: &'t Topology, name: &str) -> Option<&'t StoreDefinition> {
    topology.stores.get(name)
}

/// Returns all stores, including global ones, sorted by name.
pub fn stores_of(topology: &Topology) -> impl Iterator<Item = &StoreDefinition> {
    topology.stores.values()
}

fn count_text(partitions: Option<i32>) -> String {
    partitions.map_or_else(|| "inherited from upstream".to_owned(), |count| count.to_string())
}
