//! Topologies from short lines, with factories that are never called.
#![allow(clippy::unwrap_used, clippy::expect_used, clippy::indexing_slicing, clippy::panic)]

use std::rc::Rc;
use std::sync::Arc;

use streams_state::StoreSpec;

use crate::processor::{AnyNode, NodeBuilder, NodeFactory, SourceFactory, SourceNode};
use crate::stores::{ManagedStore, StoreBuilder, StoreFactory};
use crate::topology::{
    AutoOffsetReset, ChangelogDefinition, Editor, SinkTopic, SourceTopic, StoreDefinition, Topology, TopologyError,
    find_store,
};

struct NeverBuilt;

impl NodeFactory for NeverBuilt {
    fn build(&self, _: &mut NodeBuilder<'_>) -> Result<AnyNode, TopologyError> {
        panic!("these tests make no tasks")
    }
}

impl SourceFactory for NeverBuilt {
    fn build(&self, _: &mut NodeBuilder<'_>) -> Result<Rc<dyn SourceNode>, TopologyError> {
        panic!("these tests make no tasks")
    }
}

impl StoreFactory for NeverBuilt {
    fn build(&self, _: StoreBuilder) -> Rc<dyn ManagedStore> {
        panic!("these tests make no tasks")
    }
}

pub(crate) fn node() -> Arc<dyn NodeFactory> {
    Arc::new(NeverBuilt)
}

pub(super) fn source() -> Arc<dyn SourceFactory> {
    Arc::new(NeverBuilt)
}

/// Creates a key-value store with a changelog.
pub(super) fn store(name: &str) -> StoreDefinition {
    let spec = StoreSpec::key_value(name);
    let changelog = Some(ChangelogDefinition::of(&spec));
    StoreDefinition {
        spec,
        changelog,
        factory: Arc::new(NeverBuilt),
        global: false,
        headers_of_deletes: false,
        place_is_open: false,
        role: Default::default(),
        placement: Default::default(),
    }
}

pub(super) fn global_store(name: &str) -> StoreDefinition {
    StoreDefinition {
        changelog: None,
        ..store(name)
    }
}

/// Parses a topic: `name`, or `=name` for an internal one.
pub(super) fn topic(text: &str) -> SourceTopic {
    text.strip_prefix('=')
        .map_or_else(|| SourceTopic::external(text), SourceTopic::internal)
}

pub(crate) type TopologyText<'a> = &'a [&'a str];

/// Builds a topology from lines, in order: `source NAME: TOPIC…`, `proc NAME < PARENT… [STORE…]`,
/// `sink NAME: TOPIC < PARENT…`, `global STORE: TOPIC SOURCE PROC`, `repartition TOPIC [COUNT]`, `copartition TOPIC…`.
/// Internal topic names start with `=`.
pub(crate) fn topology(lines: TopologyText<'_>) -> Topology {
    let mut topology = Topology::new();
    for line in lines {
        add(&mut topology, line);
    }
    topology
}

fn add(topology: &mut Topology, line: &str) {
    let (kind, rest) = line.split_once(' ').unwrap();
    let (head, stores) = rest
        .split_once('[')
        .map_or((rest, ""), |(head, stores)| (head, stores.trim_end_matches(']')));
    let (head, parents) = head.split_once('<').unwrap_or((head, ""));
    let parents: Vec<&str> = parents.split_whitespace().collect();
    let (name, topics) = head.split_once(':').unwrap_or((head, ""));
    let (name, words) = (name.trim(), topics.split_whitespace().collect::<Vec<_>>());
    match kind {
        "source" => {
            let topics = words.iter().map(|word| topic(word)).collect();
            Editor::of(topology).add_source(name, topics, AutoOffsetReset::Configured, source());
        }
        "proc" => {
            Editor::of(topology).add_processor(name, &parents, node());
            for store_name in stores.split_whitespace() {
                if find_store(topology, store_name).is_none() {
                    Editor::of(topology).add_store(store(store_name));
                }
                Editor::of(topology).connect_store(name, store_name);
            }
        }
        "sink" => {
            Editor::of(topology).add_sink(name, &parents, SinkTopic::Static(topic(words[0])), node());
        }
        "global" => {
            Editor::of(topology).add_global_store(
                global_store(name),
                words[0],
                (words[1], source()),
                (words[2], node()),
            );
        }
        "repartition" => {
            let (name, count) = name
                .split_once(' ')
                .map_or((name, None), |(n, count)| (n, count.parse().ok()));
            Editor::of(topology).repartition_topic(name, count);
        }
        "copartition" => {
            Editor::of(topology).copartition(name.split_whitespace().map(topic).collect());
        }
        _ => panic!("{line}"),
    }
}
