//! Sources that read all topics that match a pattern.

use std::collections::BTreeSet;
use std::sync::Arc;

use regex_lite::Regex;

use super::{NodeKind, SourceTopic, Topology, TopologyError};

/// A regular expression that must match a topic's entire name.
///
/// ```
/// use streams_core::topology::TopicPattern;
/// let usage = TopicPattern::new("usage-.*")?;
/// assert!(usage.matches("usage-eu"));
/// assert!(!usage.matches("old-usage-eu"));
/// # Ok::<(), streams_core::topology::TopologyError>(())
/// ```
///
/// The syntax is that of [`regex-lite`](https://docs.rs/regex-lite/latest/regex_lite/#syntax): Java's without
/// look-around and backreferences. Java counterpart: `java.util.regex.Pattern`.
#[derive(Clone, Debug)]
pub struct TopicPattern {
    text: Arc<str>,
    regex: Regex,
}

impl TopicPattern {
    /// Compiles a pattern.
    ///
    /// # Errors
    /// Fails if `text` is not a valid regular expression.
    pub fn new(text: &str) -> Result<Self, TopologyError> {
        // Compile it unwrapped first: `a)(b` is invalid, but would be valid inside parentheses.
        let whole = Regex::new(text).and_then(|_| Regex::new(&format!("^(?:{text})$")));
        let regex = whole.map_err(|error| {
            let reason = error.to_string();
            let reason = reason.lines().last().unwrap_or("syntax error").trim();
            TopologyError::Invalid(format!(
                "topic pattern `{text}` is not a valid regular expression ({reason}); correct it, or list the topics \
                 by name"
            ))
        })?;
        Ok(TopicPattern {
            text: text.into(),
            regex,
        })
    }

    /// Returns the pattern's source text.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.text
    }

    /// Returns `true` if the entire topic name matches.
    #[must_use]
    pub fn matches(&self, topic: &str) -> bool {
        self.regex.is_match(topic)
    }
}

impl PartialEq for TopicPattern {
    fn eq(&self, other: &Self) -> bool {
        self.text == other.text
    }
}

impl Eq for TopicPattern {}

impl Topology {
    /// Returns a copy of the topology whose pattern sources read the matching `topics`, sorted by name. Topics that a
    /// source reads by name are excluded. An instance of the result reads only these topics, whereas a pattern without topics
    /// follows the cluster. Java: `InternalTopologyBuilder.setSubscriptionUpdates`.
    #[must_use]
    pub fn with_topics<'a>(&self, topics: impl IntoIterator<Item = &'a str>) -> Topology {
        let topics: BTreeSet<&str> = topics.into_iter().collect();
        let mut bound = self.clone();
        let named: BTreeSet<Arc<str>> = self.named_sources().map(|topic| Arc::clone(&topic.name)).collect();
        for node in &mut bound.nodes {
            if let NodeKind::Source {
                pattern: Some(pattern),
                topics: read,
                ..
            } = &mut node.kind
            {
                let fitting = topics.iter().filter(|topic| pattern.matches(topic));
                *read = fitting
                    .filter(|topic| !named.contains(**topic))
                    .map(|topic| SourceTopic::external(topic))
                    .collect();
            }
        }
        bound
    }

    /// Returns the external topics that sources read by name.
    pub(crate) fn named_sources(&self) -> impl Iterator<Item = &SourceTopic> {
        let topics = self.nodes.iter().filter_map(|node| match &node.kind {
            NodeKind::Source {
                topics, pattern: None, ..
            } => Some(topics),
            _ => None,
        });
        topics.flatten().filter(|topic| !topic.internal)
    }

    /// Reports named topics that also match a pattern, because they would be read twice.
    pub(super) fn check_patterns(&self, findings: &mut Vec<TopologyError>) {
        for (source, pattern) in source_patterns(self) {
            for topic in self.named_sources().filter(|topic| pattern.matches(&topic.name)) {
                findings.push(TopologyError::Invalid(format!(
                    "topic `{}` is read by name and also by source `{source}`, whose pattern `{}` matches it; read it \
                     only once, for example by excluding it from the pattern",
                    topic.name,
                    pattern.as_str()
                )));
            }
        }
    }
}

/// Returns the name and pattern of each pattern source, in source order.
pub fn source_patterns(topology: &Topology) -> impl Iterator<Item = (&str, &TopicPattern)> {
    topology.nodes.iter().filter_map(|node| match &node.kind {
        NodeKind::Source {
            pattern: Some(pattern), ..
        } => Some((&*node.name, pattern)),
        _ => None,
    })
}

/// Checks the topology for a streams group, whose members must list their topics (KIP-1071), as in Java.
///
/// # Errors
/// Reports each pattern source that was not [given](Topology::with_topics) any topics.
pub fn check_for_streams_group(topology: &Topology) -> Result<(), TopologyError> {
    let unbound = topology.nodes.iter().filter_map(|node| match &node.kind {
        NodeKind::Source {
            topics,
            pattern: Some(pattern),
            ..
        } if topics.is_empty() => Some((&node.name, pattern)),
        _ => None,
    });
    let findings = unbound.map(|(node, pattern)| {
        TopologyError::Invalid(format!(
            "source `{node}` subscribes to the pattern `{}`, but a streams group (KIP-1071) or a consumer group \
             (KIP-848) requires explicit topic names; set group.protocol=classic, or list the topics with `stream_of`",
            pattern.as_str()
        ))
    });
    TopologyError::all(findings.collect())
}

#[cfg(test)]
mod tests {
    use super::super::test_support::{source, topology};
    use super::super::{AutoOffsetReset, InternalTopicDefaults};
    use super::*;
    use crate::topology::Editor;
    use crate::topology::plan_of;

    fn by_pattern(text: &str) -> Topology {
        let mut topology = topology(&["source named: other"]);
        let pattern = TopicPattern::new(text).unwrap();
        Editor::of(&mut topology).add_pattern_source("all", pattern, AutoOffsetReset::Configured, source());
        topology
    }

    fn read(topology: &Topology) -> Vec<String> {
        let plan = plan_of(topology, "app", &InternalTopicDefaults::default()).unwrap();
        let topics = plan.subtopologies.iter().flat_map(|sub| sub.source_topics.keys());
        topics.map(ToString::to_string).collect()
    }

    #[test]
    fn pattern_reads_existing_topics_that_match_in_full() {
        let topology = by_pattern("in-.*|x");
        assert_eq!(read(&topology), ["other"]);
        let bound = topology.with_topics(["in-b", "in-a", "x", "xx", "pin-a"]);
        assert_eq!(read(&bound), ["other", "in-a", "in-b", "x"]);
        assert_eq!(
            bound.describe(),
            topology.describe(),
            "the pattern is what is described"
        );
    }

    #[test]
    fn named_topic_matching_a_pattern_is_rejected() {
        let found = by_pattern("o.*").validate().unwrap_err().to_string();
        assert!(found.contains("`other`") && found.contains("`o.*`"), "{found}");
    }

    #[test]
    fn topic_matching_two_patterns_is_rejected_once_it_exists() {
        let mut topology = by_pattern("in-.*");
        let more = TopicPattern::new(".*-a").unwrap();
        Editor::of(&mut topology).add_pattern_source("more", more, AutoOffsetReset::Configured, source());
        assert_eq!(topology.validate(), Ok(()));
        let found = topology.with_topics(["in-a"]).validate().unwrap_err();
        assert!(matches!(found, TopologyError::TopicReadTwice { .. }), "{found}");
    }

    #[test]
    fn invalid_regular_expression_is_rejected() {
        let told = TopicPattern::new("in-[").unwrap_err().to_string();
        assert!(TopicPattern::new("a)(b").is_err());
        assert!(
            told.contains("`in-[`") && told.contains("unclosed character class"),
            "{told}"
        );
    }

    #[test]
    fn a_streams_group_rejects_patterns_with_a_remedy() {
        let refused = check_for_streams_group(&by_pattern("in-.*")).unwrap_err().to_string();
        assert!(refused.contains("`all`") && refused.contains("stream_of"), "{refused}");
        assert_eq!(check_for_streams_group(&topology(&["source named: other"])), Ok(()));
        assert_eq!(
            check_for_streams_group(&by_pattern("in-.*").with_topics(["in-a"])),
            Ok(())
        );
    }
}
