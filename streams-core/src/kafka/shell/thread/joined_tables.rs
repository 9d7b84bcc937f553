//! Samples the joined tables once per instance, before its first task starts. See `streams_core_engine::partitioning`.

use std::sync::{Arc, Once};

use crate::config::StreamsConfig;
use crate::error::ProcessResult;
use crate::kafka::inspect::Inspector;
use crate::kafka::shell::conditions::Conditions;
use crate::kafka::shell::safeguards::Safeguard;
use crate::topics::Topics;
use streams_core_engine::partitioning::JoinChecks;

/// The timeout of each request, in milliseconds.
const REQUEST_MS: u64 = 10_000;

pub(crate) struct JoinedTables {
    pub(crate) checks: Arc<JoinChecks>,
    config: StreamsConfig,
    sampled: Once,
}

impl JoinedTables {
    pub(crate) fn new(checks: JoinChecks, config: &StreamsConfig) -> Self {
        JoinedTables {
            checks: Arc::new(checks),
            config: config.clone(),
            sampled: Once::new(),
        }
    }

    /// Fails if a table is partitioned differently from a topic it is joined with.
    pub(super) fn verify(&self, topics: &Topics, conditions: &Conditions) -> ProcessResult {
        self.sampled.call_once(|| {
            let is_split = |topic: &str| topics.partitions(topic).is_some_and(|count| count > 1);
            let joined = self.checks.external_topics().into_iter();
            for (topic, _) in joined.filter(|(topic, is_table)| *is_table && is_split(topic)) {
                let inspector = Inspector::new(&self.config).map(|inspector| inspector.within_ms(REQUEST_MS));
                if let Err(error) = inspector
                    .map_err(Box::new)
                    .and_then(|inspector| Ok(inspector.sample_keys(&self.checks, topic, true)?))
                {
                    conditions.safeguard_fails(Safeguard::JoinedTable, topic, error);
                }
            }
        });
        self.checks.verify()
    }
}
