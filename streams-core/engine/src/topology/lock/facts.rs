//! Extracts a lock's facts from a topology and its plan.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use streams_state::{StoreKind, StoreSpec};

use super::super::{
    ChangelogPlan, InternalTopic, InternalTopicDefaults, NodeDefinition, NodeKind, SinkTopic, SourceTopic,
    SubtopologyPlan, Topology, TopologyError, TopologyPlan,
};
use super::{Facts, Section, TopologyLock};
use crate::serde::Format;
use crate::stores::timers::expiry::expiring_table;
use crate::topology::{Holds, StoreRole, WindowAdvance, find_store, nodes_of, plan_of};

/// A placeholder for the application id, which is not in the file. It is as short as possible, so that it makes no name
/// too long.
const APPLICATION: &str = "a";

/// The prefix of internal topics.
const PREFIX: &str = "a-";

pub(super) fn of(topology: &Topology) -> Result<TopologyLock, TopologyError> {
    let plan = plan_of(topology, APPLICATION, &InternalTopicDefaults::default())?;
    let teller = FactCollector { topology, plan: &plan };
    let mut lock = TopologyLock::default();
    for subtopology in &plan.subtopologies {
        let facts = teller.subtopology(subtopology);
        lock.sections.insert(Section::Subtopology(subtopology.id), facts);
        for store in &subtopology.stores {
            let changelog = subtopology
                .changelogs
                .iter()
                .find(|changelog| changelog.store == *store);
            if let Some(facts) = teller.store(store, changelog) {
                lock.sections.insert(Section::Store(store.to_string()), facts);
            }
        }
        for topic in &subtopology.repartition_sources {
            let name = undecorated(&topic.name).to_owned();
            let facts = teller.repartition(&name, topic);
            lock.sections.insert(Section::Repartition(name), facts);
        }
    }
    for global in topology.global_stores() {
        if let Some(mut facts) = teller.store(&global.store, None) {
            facts.insert("changelog".to_owned(), format!("topic {}", global.topic));
            facts.insert("from".to_owned(), global.topic.to_string());
            facts.insert("global".to_owned(), "yes".to_owned());
            lock.sections.insert(Section::Store(global.store.to_string()), facts);
        }
    }
    Ok(lock)
}

fn undecorated(internal: &str) -> &str {
    internal.strip_prefix(PREFIX).unwrap_or(internal)
}

fn joined<'n>(names: impl IntoIterator<Item = &'n str>) -> String {
    let sorted: BTreeSet<&str> = names.into_iter().collect();
    sorted.into_iter().collect::<Vec<_>>().join(", ")
}

fn put(facts: &mut Facts, key: &str, value: impl ToString) {
    // One fact is one line, whatever a serde calls its format.
    let value = value.to_string().replace(char::is_control, " ");
    facts.insert(key.to_owned(), value.trim().to_owned());
}

fn put_format(facts: &mut Facts, what: &str, format: &Format) {
    put(facts, what, &format.format);
    put(facts, &format!("{what}.type"), &format.type_name);
    let lists = [
        // The order of a key's fields decides its bytes.
        ("fields", Vec::from_iter(format.named_fields())),
        ("layout", Vec::from_iter(format.layouts())),
        ("variants", Vec::from_iter(format.variants())),
    ];
    for (fact, entries) in lists {
        if !entries.is_empty() {
            put(facts, &format!("{what}.{fact}"), entries.join(", "));
        }
    }
    if !format.older.is_empty() {
        put(
            facts,
            &format!("{what}.older"),
            format.older.join(super::rules::BETWEEN_FORMATS),
        );
    }
}

fn put_configs(facts: &mut Facts, prefix: &str, configs: &BTreeMap<String, String>) {
    for (key, value) in configs {
        put(facts, &format!("{prefix}.{key}"), value);
    }
}

struct FactCollector<'a> {
    topology: &'a Topology,
    plan: &'a TopologyPlan,
}

impl FactCollector<'_> {
    /// Returns the name of a topic without the application id.
    fn shown(&self, topic: &str) -> String {
        if self.plan.reads_repartition(topic) {
            undecorated(topic).to_owned()
        } else {
            topic.to_owned()
        }
    }

    /// Returns the topics and patterns that a sub-topology reads.
    fn reads(&self, plan: &SubtopologyPlan) -> Vec<String> {
        let nodes = plan.nodes.iter().filter_map(|at| nodes_of(self.topology).get(*at));
        let topics = plan.source_topics.keys().map(|topic| self.shown(topic));
        topics.chain(nodes.filter_map(pattern_of)).collect()
    }

    fn subtopology(&self, plan: &SubtopologyPlan) -> Facts {
        let mut facts = Facts::new();
        let reads = self.reads(plan);
        put(&mut facts, "reads", joined(reads.iter().map(String::as_str)));
        let repartitions = plan.repartition_sinks.iter().map(|topic| undecorated(topic));
        put(&mut facts, "repartitions", joined(repartitions));
        put(&mut facts, "stores", joined(plan.stores.iter().map(|store| &**store)));
        let equal = plan.copartition_groups.iter().map(|group| {
            let topics: Vec<String> = group.iter().map(|topic| self.shown(topic)).collect();
            joined(topics.iter().map(String::as_str))
        });
        let equal: BTreeSet<String> = equal.collect();
        put(
            &mut facts,
            "equal.partitions",
            equal.into_iter().collect::<Vec<_>>().join("; "),
        );
        facts.retain(|_, value| !value.is_empty());
        facts
    }

    fn store(&self, name: &Arc<str>, changelog: Option<&ChangelogPlan>) -> Option<Facts> {
        let definition = find_store(self.topology, name)?;
        let mut facts = Facts::new();
        put_layout(&mut facts, &definition.spec);
        put_role(&mut facts, &definition.role);
        if let Some(ttl_ms) = definition.factory.ttl_ms() {
            put(&mut facts, "row.ttl.ms", ttl_ms);
        }
        if let Some(table) = expiring_table(name)
            && find_store(self.topology, table).is_some_and(|table| table.factory.ttl_ms().is_some())
        {
            put(&mut facts, "expires", table);
        }
        if let Some(formats) = definition.factory.formats() {
            put_format(&mut facts, "key", &formats.key);
            put_format(&mut facts, "value", &formats.value);
            if let Some(size_ms) = formats.window_size_ms {
                put(&mut facts, "window.size.ms", size_ms);
            }
        }
        if definition.factory.is_timestamped() {
            put(&mut facts, "value.time", "in front");
        }
        for (name, text) in definition.factory.definitions() {
            put(&mut facts, &definition_fact(name), text.replace(char::is_control, " "));
        }
        // The node that was added first populates the store; the others only read it.
        let filler = nodes_of(self.topology).iter().find(|node| node.stores.contains(name));
        put(
            &mut facts,
            "from",
            joined(self.origins(filler.into_iter()).iter().map(String::as_str)),
        );
        match changelog {
            None => put(&mut facts, "changelog", "off"),
            Some(changelog) if changelog.source_topic => {
                put(&mut facts, "changelog", format!("topic {}", changelog.topic.name));
            }
            Some(changelog) => {
                put(&mut facts, "changelog", undecorated(&changelog.topic.name));
                put_configs(&mut facts, "changelog", &changelog.topic.configs);
            }
        }
        Some(facts)
    }

    fn repartition(&self, name: &str, topic: &InternalTopic) -> Facts {
        let mut facts = Facts::new();
        put_configs(&mut facts, "config", &topic.configs);
        let writers: Vec<&NodeDefinition> = nodes_of(self.topology)
            .iter()
            .filter(|node| writes(node, name))
            .collect();
        for writer in &writers {
            if let NodeKind::Sink { factory, .. } = &writer.kind
                && let Some((key, value)) = factory.written()
            {
                put_format(&mut facts, "key", &key);
                put_format(&mut facts, "value", &value);
            }
        }
        let origins = self.origins(writers.into_iter());
        put(&mut facts, "from", joined(origins.iter().map(String::as_str)));
        let feeders = self
            .plan
            .subtopologies
            .iter()
            .filter(|plan| plan.repartition_sinks.contains(&topic.name));
        let feeders: Vec<String> = feeders.flat_map(|plan| self.reads(plan)).collect();
        let partitions = match topic.partitions {
            Some(count) => count.to_string(),
            None => format!(
                "as many as the largest of {}",
                joined(feeders.iter().map(String::as_str))
            ),
        };
        put(&mut facts, "partitions", partitions);
        facts
    }

    /// Returns the external topics whose records reach these nodes, including through repartition topics.
    fn origins<'n>(&self, nodes: impl Iterator<Item = &'n NodeDefinition>) -> BTreeSet<String> {
        let indices = self.topology.node_indices();
        let mut waiting: Vec<&str> = nodes.map(|node| &*node.name).collect();
        let (mut seen, mut origins) = (BTreeSet::new(), BTreeSet::new());
        while let Some(name) = waiting.pop() {
            let node = indices.get(name).and_then(|at| nodes_of(self.topology).get(*at));
            let Some(node) = node.filter(|_| seen.insert(name.to_owned())) else {
                continue;
            };
            waiting.extend(node.parents.iter().map(|parent| &**parent));
            let NodeKind::Source { topics, .. } = &node.kind else {
                continue;
            };
            origins.extend(pattern_of(node));
            for topic in topics {
                if topic.internal {
                    let writers = nodes_of(self.topology).iter().filter(|node| writes(node, &topic.name));
                    waiting.extend(writers.map(|writer| &*writer.name));
                } else {
                    origins.insert(topic.name.to_string());
                }
            }
        }
        origins
    }
}

/// Returns the pattern of a source that follows the cluster's topics. It is between slashes, which no topic name has.
fn pattern_of(node: &NodeDefinition) -> Option<String> {
    let NodeKind::Source { topics, pattern, .. } = &node.kind else {
        return None;
    };
    let pattern = pattern.as_ref().filter(|_| topics.is_empty())?;
    // Spaces separate the names in a list.
    Some(format!("/{}/", pattern.as_str().replace(' ', "\\x20")))
}

/// Returns whether a node is a sink of this repartition topic.
fn writes(node: &NodeDefinition, repartition: &str) -> bool {
    matches!(
        &node.kind,
        NodeKind::Sink { topic: SinkTopic::Static(SourceTopic { name, internal: true }), .. } if &**name == repartition
    )
}

fn put_role(facts: &mut Facts, role: &StoreRole) {
    match role {
        StoreRole::Rows => {}
        StoreRole::Windows { advance, emits } => {
            put(facts, "emits", emits.name());
            match advance {
                WindowAdvance::Every(advance_ms) => put(facts, "window.advance.ms", advance_ms),
                WindowAdvance::Sliding => put(facts, "window.advance.ms", "sliding"),
                WindowAdvance::Free => {}
            }
        }
        StoreRole::ItemsOf(store) => put(facts, "items.of", store),
        StoreRole::RevisionsOf(store) => {
            put(facts, "holds", Holds::Revisions.name());
            put(facts, "revises", store);
        }
        StoreRole::Buffer(holds) => put(facts, "holds", holds.name()),
        StoreRole::Suppressed {
            holds,
            windows,
            grouped_by,
        } => {
            put(facts, "holds", holds.name());
            if let Some(store) = windows {
                put(facts, "holds.for", store);
            }
            if let Some(store) = grouped_by {
                put(facts, "feeds", store);
            }
        }
    }
}

fn put_layout(facts: &mut Facts, spec: &StoreSpec) {
    let kind = match spec.kind {
        StoreKind::KeyValue => "key-value",
        StoreKind::Window {
            retention_ms,
            retain_duplicates,
            ..
        } => {
            put(facts, "retention.ms", retention_ms);
            if retain_duplicates { "join-window" } else { "window" }
        }
        StoreKind::Session { retention_ms, .. } => {
            put(facts, "retention.ms", retention_ms);
            "session"
        }
        StoreKind::Versioned {
            history_retention_ms, ..
        } => {
            put(facts, "history.ms", history_retention_ms);
            "versioned"
        }
        StoreKind::Expiring { default_ttl_ms } => {
            put(facts, "ttl.ms", default_ttl_ms);
            "expiring"
        }
        _ => "other",
    };
    put(facts, "kind", kind);
    put(facts, "place", if spec.persistent { "disk" } else { "memory" });
}

/// Returns the name of the fact that records a store's definition.
pub(super) fn definition_fact(name: &str) -> String {
    // A fact is one line, and its name ends at the first ` =`.
    let name = name.escape_debug().to_string().replace('=', "\\u{3d}");
    // 0.1.5 does not start if a definition that it does not know is missing, and a rollback to it must be possible.
    let prefix = if name.starts_with("rules.") { "" } else { "definition." };
    format!("{prefix}{name}")
}
