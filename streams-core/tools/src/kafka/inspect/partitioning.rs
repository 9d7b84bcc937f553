//! Samples the keys of joined topics for the check in `crate::partitioning`.

use std::collections::{BTreeMap, BTreeSet};

use super::{DoctorOptions, Finding, InspectError, Inspector, Severity};
use crate::kafka::admin::Isolation;
use crate::murmur3::hash128;
use crate::partitioning::{JoinChecks, Placed};
use crate::topology::{InternalTopicDefaults, plan_of};

/// About how many records are read from the end of a topic.
const SAMPLE_RECORDS: i64 = 4_096;

type LastRecords = BTreeMap<i32, (i64, Option<[u8; 16]>)>;

impl Inspector {
    /// Returns a finding if two topics that the application joins by key are partitioned differently. This needs
    /// [`DoctorOptions::topology`].
    ///
    /// # Errors
    /// Fails if the brokers do not respond.
    pub fn examine_partitioning(&self, examination: &DoctorOptions) -> Result<Option<Finding>, InspectError> {
        let Some(topology) = examination.topology.as_ref().filter(|_| examination.sample > 0) else {
            return Ok(None);
        };
        let plan = plan_of(
            topology,
            &self.clients.config.application_id,
            &InternalTopicDefaults::default(),
        );
        let checks = JoinChecks::new(
            topology,
            &plan.map_err(|error| InspectError::Topology(error.to_string()))?,
        );
        for (topic, is_table) in checks.external_topics() {
            // Missing topics and permissions have separate findings.
            if let Err(error) = self.sample_keys(&checks, topic, is_table) {
                tracing::warn!(topic, %error, "failed to sample a joined topic; its partitioning is not checked");
            }
        }
        Ok(checks.conflict().map(|conflict| Finding {
            rule: "copartitioning",
            severity: Severity::Error,
            subject: conflict.topic.to_string(),
            reason: conflict.reason.clone(),
            remedy: conflict.remedy.clone(),
            link: "joins.md#co-partitioning",
        }))
    }

    /// Adds the last committed records of each partition of `topic` to `checks`. In a table only a key's newest row
    /// counts.
    pub fn sample_keys(&self, checks: &JoinChecks, topic: &str, is_table: bool) -> Result<(), InspectError> {
        let partitions = self.existing(topic)?;
        let count = i32::try_from(partitions.len()).unwrap_or(i32::MAX);
        if count == 1 {
            return Ok(());
        }
        let each = (SAMPLE_RECORDS / i64::from(count)).max(8);
        let (starts, ends): (Vec<_>, Vec<_>) = (self.ends(&partitions)?.into_iter())
            .map(|(at, ends)| {
                (
                    (at, ends.start.max(ends.last_stable_offset - each)),
                    ends.last_stable_offset,
                )
            })
            .unzip();
        // For each key, the timestamp and the value's hash of its last record in each partition.
        let mut keys: BTreeMap<Vec<u8>, LastRecords> = BTreeMap::new();
        self.clients
            .read_between(&starts, &ends, Isolation::ReadCommitted, |at, record| {
                if let Some(key) = record.key.filter(|key| !key.is_empty()) {
                    keys.entry(key.to_vec())
                        .or_default()
                        .insert(at.partition, (record.timestamp_ms, record.value.map(hash128)));
                }
                Ok(true)
            })?;
        let is_replicated = |found: &LastRecords| {
            let values: BTreeSet<_> = found.values().map(|(_, value)| value).collect();
            found.len() == partitions.len() && values.len() == 1
        };
        if is_table && !keys.is_empty() && keys.values().all(is_replicated) {
            checks.exempt(topic, count);
        }
        for (key, found) in &keys {
            let newest_ms = found.values().map(|(time_ms, _)| time_ms).max().filter(|_| is_table);
            for (&partition, _) in found.iter().filter(|(_, (time_ms, _))| Some(time_ms) >= newest_ms) {
                checks.observe(
                    topic,
                    count,
                    &Placed {
                        key,
                        value: None,
                        partition,
                    },
                );
            }
        }
        Ok(())
    }
}
