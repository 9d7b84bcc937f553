//! A one-page summary of an application.

use std::collections::BTreeSet;

use serde::Serialize;

use crate::config::{ProcessingGuarantee, StreamsConfig};
use crate::topology::{
    InternalTopicDefaults, NodeKind, SinkTopic, SourceTopic, Topology, TopologyError, TopologyLock, locked_stores,
    nodes_of, plan_of,
};

/// A one-page summary of an application, for its README or for the consumers of its results.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct ApplicationSummary {
    /// The application id, which is also the group id.
    pub application_id: String,
    /// The processing guarantee.
    pub guarantee: String,
    /// The input topics and patterns.
    pub inputs: BTreeSet<String>,
    /// The topics that it writes.
    pub outputs: Vec<CardOutput>,
    /// The stores that it keeps.
    pub stores: Vec<CardStore>,
    /// The retry topics.
    pub retries: Vec<String>,
    /// The destination of records that fail permanently; `None` if they stop the application.
    pub dead_letters: Option<String>,
    /// The application's owner.
    pub owner: Option<String>,
}

/// An output topic.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct CardOutput {
    /// Its name, or how it is chosen.
    pub topic: String,
    /// The key format.
    pub key: String,
    /// The value format.
    pub value: String,
}

/// A store.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct CardStore {
    /// Its name.
    pub store: String,
    /// Its kind.
    pub kind: String,
    /// The key format.
    pub key: String,
}

impl ApplicationSummary {
    /// Summarizes a topology with its configuration.
    ///
    /// # Errors
    /// Returns all problems that [`Topology::validate`] finds.
    pub fn of(topology: &Topology, config: &StreamsConfig) -> Result<Self, TopologyError> {
        let plan = plan_of(topology, &config.application_id, &InternalTopicDefaults::default())?;
        let (mut inputs, mut outputs) = (BTreeSet::new(), BTreeSet::new());
        for node in nodes_of(topology) {
            match &node.kind {
                NodeKind::Source {
                    pattern: Some(pattern), ..
                } => drop(inputs.insert(format!("topics matching {}", pattern.as_str()))),
                NodeKind::Source { topics, .. } => {
                    let external = topics.iter().filter(|topic| !topic.internal);
                    inputs.extend(external.map(|topic| topic.name.to_string()));
                }
                NodeKind::Sink {
                    topic: SinkTopic::Static(SourceTopic { internal: true, .. }),
                    ..
                }
                | NodeKind::Processor { .. } => {}
                NodeKind::Sink { topic, factory } => {
                    let (key, value) = factory
                        .written()
                        .map(|(key, value)| (key.format, value.format))
                        .unwrap_or_default();
                    let topic = match topic {
                        SinkTopic::Static(topic) => topic.name.to_string(),
                        SinkTopic::Dynamic(how) => format!("chosen for each record ({how})"),
                    };
                    outputs.insert(CardOutput { topic, key, value });
                }
            }
        }
        let stores = locked_stores(&TopologyLock::of(topology)?, &config.application_id);
        let stores = stores.into_iter().map(|store| CardStore {
            store: store.name,
            kind: store.kind,
            key: store.key,
        });
        // The tiers of `map_values_with_retries`.
        let retries = plan.internal_topics().into_iter().map(|topic| topic.name.to_string());
        let retries = retries.filter(|topic| topic.contains("-retry-") && topic.ends_with("-repartition"));
        Ok(ApplicationSummary {
            application_id: config.application_id.clone(),
            guarantee: match config.processing_guarantee {
                ProcessingGuarantee::ExactlyOnceV2 => "exactly once",
                ProcessingGuarantee::AtLeastOnce => "at least once",
                ProcessingGuarantee::AtMostOnce => "at most once",
            }
            .to_owned(),
            inputs,
            outputs: outputs.into_iter().collect(),
            stores: stores.collect(),
            retries: retries.collect(),
            dead_letters: Some(config.effective_dead_letter_topic()),
            owner: None,
        })
    }
}
