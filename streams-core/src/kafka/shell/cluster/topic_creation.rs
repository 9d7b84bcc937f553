//! Finds out why internal topics stay missing, and stops the start if waiting cannot help.
//!
//! A group reports a failed creation as text only. So the member sends the same CreateTopics request for validation,
//! which creates nothing and returns error codes.

use super::REQUEST_TIMEOUT_MS;
use super::internal_topics::missing_topics;
use crate::error::{Error, ProcessResult};
use crate::kafka::admin::AdminClient;
use crate::kafka::errors::ClientError;
use crate::topology::TopologyPlan;
use streams_core_client::code;
use streams_core_client::deadline::Deadline;

/// The time before the first check and between checks, in milliseconds.
const CHECK_EVERY_MS: i64 = 2_000;
/// The time between warnings, in milliseconds.
const WARN_EVERY_MS: i64 = 30_000;
/// The time that the brokers of a new cluster get to register, in milliseconds.
const REGISTRATION_MS: i64 = 10_000;

/// A wait for internal topics. Times are in milliseconds since the Unix epoch.
#[derive(Debug)]
pub(super) struct TopicCreation {
    /// Whether the leader of a classic group creates them.
    by_leader: bool,
    since_ms: i64,
    check_ms: i64,
    warn_ms: i64,
}

impl TopicCreation {
    pub(crate) fn new(by_leader: bool, now_ms: i64) -> Self {
        TopicCreation {
            by_leader,
            since_ms: now_ms,
            check_ms: now_ms + CHECK_EVERY_MS,
            warn_ms: now_ms + CHECK_EVERY_MS * 2,
        }
    }

    /// Checks the missing topics if that is due. Returns whether the wait continues.
    pub(crate) fn check(
        &mut self,
        admin: &AdminClient,
        plan: &TopologyPlan,
        now_ms: i64,
        task_timeout_ms: i64,
    ) -> ProcessResult<bool> {
        if now_ms < self.check_ms {
            return Ok(true);
        }
        self.check_ms = now_ms + CHECK_EVERY_MS;
        let Some(specs) = missing_topics(admin, plan, self.by_leader, Deadline::after_ms(REQUEST_TIMEOUT_MS)) else {
            return Ok(true);
        };
        if specs.is_empty() {
            return Ok(false);
        }
        let errors: Vec<ClientError> = match admin.validate_topics(&specs, REQUEST_TIMEOUT_MS) {
            Ok(results) => results.into_iter().filter_map(|(_, result)| result.err()).collect(),
            Err(error) => vec![error],
        };
        let waited_ms = now_ms - self.since_ms;
        for error in &errors {
            if let Some(remedy) = remedy(error, waited_ms, task_timeout_ms) {
                let message = format!(
                    "an internal topic cannot be created: {error}; {remedy}. A streams group keeps the names and settings that \
                     it was started with: after changing them, run `streams upgrade --bootstrap SERVER --application-id {} --apply`",
                    plan.application_id
                );
                return Err(Box::new(Error::Topics { message }));
            }
        }
        if now_ms >= self.warn_ms {
            self.warn_ms = now_ms + WARN_EVERY_MS;
            let topics: Vec<&str> = specs.iter().map(|spec| &*spec.name).collect();
            let cause = errors.first().map(ToString::to_string);
            tracing::warn!(
                ?topics,
                cause,
                waited_ms,
                "internal topics are still missing; no task can start"
            );
        }
        Ok(true)
    }
}

/// Returns the remedy for a permanent error, or `None` while waiting may help.
fn remedy(error: &ClientError, waited_ms: i64, task_timeout_ms: i64) -> Option<&'static str> {
    match error.code {
        code::TOPIC_EXCEPTION => Some(
            "rename the store or the repartition topic, change application.id, or delete the topic whose name \
                 collides",
        ),
        code::INVALID_CONFIG => Some(
            "correct the `topic.` setting, or the logging configuration of the store. An empty value, as in \
             `topic.segment.bytes=`, leaves a config out",
        ),
        code::POLICY_VIOLATION | code::INVALID_PARTITIONS | code::INVALID_REQUEST | code::INVALID_ARG => Some(
            "adjust replication.factor, the `topic.` settings or the number of partitions, or create the topic \
             manually",
        ),
        code::INVALID_REPLICATION_FACTOR => {
            // A KRaft controller counts registered brokers, which include those that are down. ZooKeeper-based clusters
            // count live brokers, and "all brokers are fenced" has this code too.
            let counts_registered = error.message.contains("registered");
            let patience_ms = if counts_registered {
                REGISTRATION_MS
            } else {
                task_timeout_ms
            };
            (waited_ms >= patience_ms).then_some("lower replication.factor, or add brokers")
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kafka::errors::CREATE_TOPICS;
    use streams_core_client::NativeError;

    fn stops(code: i32, message: &str, waited_ms: i64) -> bool {
        let error = ClientError::new(CREATE_TOPICS, "topic", NativeError::new(code, message));
        remedy(&error, waited_ms, 300_000).is_some()
    }

    #[test]
    fn an_outage_is_waited_for_and_a_policy_is_not() {
        assert!(stops(code::POLICY_VIOLATION, "no", 0));
        for passing in [code::TIMED_OUT, code::NOT_CONTROLLER, code::TOPIC_ALREADY_EXISTS] {
            assert!(!stops(passing, "later", i64::MAX));
        }
        let replicas = |message, waited_ms| stops(code::INVALID_REPLICATION_FACTOR, message, waited_ms);
        let registered = "only 1 broker(s) are registered";
        assert!(!replicas(registered, 9_999) && replicas(registered, 10_000));
        for down in ["All brokers are currently fenced", "larger than available brokers: 2"] {
            assert!(!replicas(down, 299_999) && replicas(down, 300_000));
        }
    }
}
