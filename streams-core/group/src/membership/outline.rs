//! A group's topology as lines of text, for detecting changes.

use std::collections::BTreeSet;

use crate::membership::{GroupTopology, Subtopology, TopicInfo};

/// Returns the parts of a topology that a coordinator stores, as sorted lines. Partition counts are omitted, because
/// they follow from the source topics and may grow while the topology stays the same.
///
/// # Example
/// ```
/// use streams_core::membership::{GroupTopology, Subtopology};
/// let subtopology = Subtopology { source_topics: vec!["orders".into()], ..Subtopology::default() };
/// let topology = GroupTopology { subtopologies: vec![subtopology] };
/// assert_eq!(streams_core::upgrade::outline(&topology), ["0 reads orders"]);
/// ```
#[must_use]
pub fn outline(topology: &GroupTopology) -> Vec<String> {
    let mut lines: Vec<String> = topology.subtopologies.iter().flat_map(lines_of).collect();
    lines.sort_unstable();
    lines
}

fn lines_of(subtopology: &Subtopology) -> Vec<String> {
    let id = subtopology.id;
    let reads = subtopology
        .source_topics
        .iter()
        .map(|topic| format!("{id} reads {topic}"));
    let sinks = &subtopology.repartition_sink_topics;
    let writes = sinks.iter().map(|topic| format!("{id} writes {topic}"));
    let of = |kind: &'static str| move |topic: &TopicInfo| line_of(id, kind, topic);
    let repartitions = subtopology.repartition_source_topics.iter().map(of("repartition"));
    let changelogs = subtopology.state_changelog_topics.iter().map(of("changelog"));
    reads.chain(writes).chain(repartitions).chain(changelogs).collect()
}

fn line_of(id: u32, kind: &str, topic: &TopicInfo) -> String {
    let configs = topic.configs.iter().map(|(key, value)| format!(" {key}={value}"));
    let configs: String = configs.collect();
    format!("{id} {kind} {}{configs}", topic.name)
}

/// Returns the topics in an outline: all that are read, and the changelogs.
#[must_use]
pub fn topics(outline: &[String]) -> BTreeSet<String> {
    let names = outline
        .iter()
        .filter_map(|line| match line.splitn(4, ' ').collect::<Vec<_>>()[..] {
            [_, "reads" | "writes" | "repartition" | "changelog", topic, ..] => Some(topic.to_owned()),
            _ => None,
        });
    names.collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_topics_of_an_outline_are_those_of_the_topology() {
        let topic = |name: &str| TopicInfo {
            name: name.into(),
            configs: vec![("cleanup.policy".into(), "compact".into())],
            ..TopicInfo::default()
        };
        let subtopology = Subtopology {
            source_topics: vec!["orders".into()],
            repartition_source_topics: vec![topic("app-a-repartition")],
            state_changelog_topics: vec![topic("app-b-changelog")],
            ..Subtopology::default()
        };
        let outline = outline(&GroupTopology {
            subtopologies: vec![subtopology],
        });
        let found: Vec<String> = topics(&outline).into_iter().collect();
        assert_eq!(found, ["app-a-repartition", "app-b-changelog", "orders"]);
    }
}
