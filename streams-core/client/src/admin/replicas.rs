//! The rule for the replicas of every topic that this library creates.

use super::{AdminClient, TopicSpec};
use crate::deadline::{Deadline, native_ms};
use crate::errors::ClientError;

const MIN_IN_SYNC: &str = "min.insync.replicas";
/// With these, a broker can fail without losing a record or blocking writes.
const REPLICAS: i32 = 3;
const IN_SYNC_REPLICAS: i32 = 2;

/// What the rule knows about a cluster. Reading the defaults needs a permission that the client may lack.
struct Replication {
    brokers: i32,
    default_factor: Option<i32>,
    default_in_sync: Option<i32>,
}

impl Replication {
    /// Returns one replica for each broker, up to three, and no fewer than the brokers' default. Returns -1 for that default
    /// if it is unknown and cannot be lower.
    fn factor(&self) -> i32 {
        let wanted = self.brokers.min(REPLICAS);
        match self.default_factor {
            Some(default) => wanted.max(default),
            None if wanted > 1 => wanted,
            None => -1,
        }
    }

    fn set_factor(&self, spec: &mut TopicSpec) {
        if spec.replication_factor == -1 {
            spec.replication_factor = self.factor();
        }
    }

    fn set_in_sync(&self, spec: &mut TopicSpec) {
        let is_set = spec.configs.iter().any(|(name, _)| name == MIN_IN_SYNC);
        if spec.replication_factor >= REPLICAS && !is_set && self.default_in_sync <= Some(IN_SYNC_REPLICAS) {
            spec.configs
                .push((MIN_IN_SYNC.to_owned(), IN_SYNC_REPLICAS.to_string()));
        }
    }

    fn has_safe_defaults(&self) -> bool {
        let factor = self.factor();
        factor == self.default_factor.unwrap_or(-1)
            && (factor < REPLICAS || self.default_in_sync >= Some(IN_SYNC_REPLICAS))
    }
}

impl AdminClient {
    /// Returns `specs` with their replicas. A replication factor of -1 becomes one replica for each broker, up to three, and no
    /// fewer than the brokers' default. With three or more, two must be in sync. A choice that the cluster's policy rejects is
    /// left to the brokers.
    ///
    /// # Errors
    /// Fails if a request fails or times out.
    pub fn choose_replicas(&self, specs: &[TopicSpec], timeout_ms: u64) -> Result<Vec<TopicSpec>, ClientError> {
        let deadline = Deadline::after_ms(timeout_ms);
        let cluster = self.replication(timeout_ms)?;
        let mut with_factor = specs.to_vec();
        with_factor.iter_mut().for_each(|spec| cluster.set_factor(spec));
        let mut with_both = with_factor.clone();
        with_both.iter_mut().for_each(|spec| cluster.set_in_sync(spec));
        let is_rejected = |error: &ClientError| matches!(&*error.name, "POLICY_VIOLATION" | "INVALID_CONFIG");
        for choice in [with_both, with_factor] {
            if choice.iter().all(|spec| spec.replication_factor <= 1) {
                return Ok(choice);
            }
            let results = self.request_topics(&choice, true, deadline.remaining_ms().max(1))?;
            if !results
                .iter()
                .any(|(_, result)| result.as_ref().is_err_and(is_rejected))
            {
                return Ok(choice);
            }
        }
        Ok(specs.to_vec())
    }

    /// Returns whether the brokers' defaults give a topic the replicas of [`choose_replicas`](Self::choose_replicas).
    ///
    /// # Errors
    /// Fails if the request fails or times out.
    pub fn has_safe_defaults(&self, timeout_ms: u64) -> Result<bool, ClientError> {
        Ok(self.replication(timeout_ms)?.has_safe_defaults())
    }

    fn replication(&self, timeout_ms: u64) -> Result<Replication, ClientError> {
        let metadata = self.client()?.metadata(native_ms(timeout_ms));
        let brokers = metadata
            .map_err(|error| ClientError::new("listing brokers", "", error))?
            .brokers;
        // A hosted service may deny or ignore this request.
        let describe = |broker: &i32| self.describe_broker_configs(*broker, timeout_ms / 4 + 1).ok();
        let configs = brokers.first().and_then(describe).unwrap_or_default();
        let number = |name: &str| configs.get(name)?.value.as_ref()?.parse::<i32>().ok();
        Ok(Replication {
            brokers: i32::try_from(brokers.len()).unwrap_or(i32::MAX),
            default_factor: number("default.replication.factor"),
            default_in_sync: number(MIN_IN_SYNC),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the factor, the configs and whether the defaults suffice.
    fn chosen(brokers: i32, defaults: Option<(i32, i32)>) -> (i32, usize, bool) {
        let cluster = Replication {
            brokers,
            default_factor: defaults.map(|(factor, _)| factor),
            default_in_sync: defaults.map(|(_, in_sync)| in_sync),
        };
        let mut spec = TopicSpec {
            name: "topic".to_owned(),
            partitions: 1,
            replication_factor: -1,
            configs: Vec::new(),
        };
        cluster.set_factor(&mut spec);
        cluster.set_in_sync(&mut spec);
        (spec.replication_factor, spec.configs.len(), cluster.has_safe_defaults())
    }

    #[test]
    fn a_topic_gets_up_to_three_replicas() {
        assert_eq!(chosen(1, Some((1, 1))), (1, 0, true));
        assert_eq!(chosen(2, Some((1, 1))), (2, 0, false));
        assert_eq!(chosen(9, Some((1, 1))), (3, 1, false));
        assert_eq!(chosen(9, Some((3, 1))), (3, 1, false));
        assert_eq!(chosen(9, None), (3, 1, false));
    }

    #[test]
    fn a_topic_gets_no_less_than_the_defaults() {
        assert_eq!(chosen(2, Some((3, 2))), (3, 1, true), "a broker is down");
        assert_eq!(chosen(6, Some((4, 3))), (4, 0, true));
        assert_eq!(chosen(1, None), (-1, 0, true));
    }
}
