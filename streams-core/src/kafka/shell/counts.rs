//! Partition counts between two assignments: the group says nothing when an output grows, or an input whose tasks exist.

use std::sync::Arc;

use super::cluster::{Cluster, topics_of};
use crate::kafka::properties::ClientProperties;
use crate::runtime::StreamThreadCore;
use crate::topics::Topics;
use crate::topology::TopologyPlan;

/// The default of `metadata.max.age.ms`.
const MAX_AGE_MS: i64 = 300_000;
/// How long a thread that has counts waits for newer ones, milliseconds.
const LOOK_MS: u64 = 1_000;

/// When a stream thread asks for the counts again.
pub(super) struct Counts {
    max_age_ms: i64,
    next_ms: i64,
}

impl Counts {
    /// As often as a producer of these settings renews its metadata; never, if it does not.
    pub(super) fn new(producer: &ClientProperties) -> Self {
        let given = producer.get("topic.metadata.refresh.interval.ms");
        let given_ms = given.and_then(|text| text.parse().ok()).unwrap_or(MAX_AGE_MS);
        Counts {
            max_age_ms: if given_ms > 0 { given_ms } else { i64::MAX },
            next_ms: i64::MAX,
        }
    }

    /// The counts were asked for now.
    pub(super) fn asked(&mut self, now_ms: i64) {
        self.next_ms = now_ms.saturating_add(self.max_age_ms);
    }

    /// The group has a new epoch, as it has when an input grew.
    pub(super) fn doubt(&mut self) {
        self.next_ms = i64::MIN;
    }

    /// Tells the core the counts if that is due. Where there is no answer, what was known stays.
    pub(super) fn look(&mut self, cluster: &Cluster, plan: &TopologyPlan, core: &mut StreamThreadCore, now_ms: i64) {
        if now_ms < self.next_ms {
            return;
        }
        self.asked(now_ms);
        let mut topics = Topics::clone(core.topics());
        for (topic, count) in cluster.partitions_of(&topics_of(plan), LOOK_MS) {
            // Partitions are never taken away: a broker that tells of fewer is behind.
            topics.set_partitions(&topic, count.max(topics.partitions(&topic).unwrap_or(0)));
        }
        core.set_topics(Arc::new(topics));
    }
}
