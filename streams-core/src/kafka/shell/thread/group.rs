//! Reports and checks the events of the group, and reads the topic metadata that an assignment needs.

use crate::membership::TaskGate;
use std::sync::Arc;

use super::{StreamThread, ThreadEvent};
use crate::TaskId;
use crate::error::{Error, ProcessResult};
use crate::kafka::admin::TopicOperation;
use crate::kafka::shell::cluster;
use crate::kafka::shell::cluster::inputs::{NO_MATCH, UNREADABLE};
use crate::kafka::shell::state::State;
use crate::kafka::shell::thread::effects::Clients;
use crate::membership::grant_text;
use crate::membership::{MembershipError, MembershipEvent, Status, StatusCode};
use crate::runtime::FailureClass;
use crate::topics::Topics;

/// How long a broker's metadata about the inputs may lag behind the coordinator's, in milliseconds.
const METADATA_LAG_MS: i64 = 10_000;

impl StreamThread {
    pub(super) fn on_event(&mut self, event: &MembershipEvent) -> ProcessResult {
        match event {
            MembershipEvent::Assigned {
                member,
                active,
                ready,
                status,
                standby,
                ..
            } => {
                status.iter().try_for_each(|status| self.check_status(status))?;
                let (tasks, standbys) = (active.len(), standby.len());
                tracing::info!(
                    epoch = member.epoch,
                    tasks,
                    standbys,
                    ready,
                    "received a task assignment"
                );
            }
            MembershipEvent::Epoch { member } if member.epoch != self.core.group().member_epoch => self.counts.doubt(),
            MembershipEvent::Lost { reason, .. } => {
                tracing::warn!(%reason, "lost all tasks; discarding uncommitted work");
                self.clients.auditor.membership_lost();
                self.moves.reassigned();
                self.unresponsive_since_ms = None;
                self.notify(State::Rebalancing);
            }
            MembershipEvent::Status { status, .. } => status.iter().try_for_each(|status| self.check_status(status))?,
            MembershipEvent::Refused { error } => match error {
                MembershipError::Unreachable { .. } => {
                    tracing::warn!(%error, "cannot reach the group coordinator; retrying");
                }
                error => tracing::warn!(%error, "the group coordinator rejected a request; retrying"),
            },
            MembershipEvent::Fatal { error } => {
                let message = self.with_topics(error);
                return Err(Box::new(Error::Membership { message }));
            }
            MembershipEvent::Endpoints { endpoints } => self.core.queries().know_hosts(self.hosts_of(endpoints)),
            MembershipEvent::Epoch { .. } | MembershipEvent::Rebalancing { .. } | MembershipEvent::Left => {}
        }
        Ok(())
    }

    /// Returns an error for topics that stay missing. Under `ReplaceThread` the next thread tries again.
    pub(super) fn check_missing_topics(&self, gate: &TaskGate) -> ProcessResult {
        let now_ms = self.clock.now_ms();
        match gate.missing_source_topics(now_ms) {
            Some(detail) if detail.starts_with(NO_MATCH) => Ok(()),
            Some(detail) => Err(Box::new(Error::Topics {
                message: format!(
                    "{detail} Create them, correct their names in the topology, or grant this client DESCRIBE on them"
                ),
            })),
            None => self
                .clients
                .cluster
                .check_topic_creation(&self.plan, now_ms, self.task_timeout_ms),
        }
    }

    /// Returns the error's message with the affected topics, which the coordinator does not list.
    fn with_topics(&self, error: &MembershipError) -> String {
        let topics = match error {
            MembershipError::TopicAuthorization { .. } => {
                let subs = self.plan.subtopologies.iter();
                let topics: Vec<&str> = subs
                    .flat_map(|sub| sub.external_sources())
                    .map(|topic| &**topic)
                    .collect();
                self.clients.cluster.lacking(TopicOperation::Describe, &topics)
            }
            _ => String::new(),
        };
        format!("{error}{topics}")
    }

    fn check_status(&self, status: &Status) -> ProcessResult {
        match status.code {
            // The request is this instance's own, and the thread that sent it reports the cause.
            StatusCode::ShutdownApplication if self.clients.auditor.history.stops_application() => Ok(()),
            StatusCode::ShutdownApplication => {
                let _ = self.report.send(ThreadEvent::ShutdownApplication {
                    detail: status.detail.clone(),
                });
                Ok(())
            }
            _ if status.detail.starts_with(UNREADABLE) => Err(Box::new(Error::Topics {
                message: status.detail.clone(),
            })),
            _ if status.detail.starts_with(NO_MATCH) => {
                tracing::warn!("{}; no task runs until such a topic is created", status.detail);
                Ok(())
            }
            StatusCode::IncorrectlyPartitionedTopics => Err(Box::new(Error::Topics {
                message: format!(
                    "the application's topics have incompatible partition counts: {}. Joined topics must have the same \
                     number of partitions. If an internal topic ({}-…) differs from its inputs, partitions were added \
                     to the inputs: stop all instances, then move the state with `streams reshard` or discard it by \
                     resetting the application. If the records of those inputs are repartitioned before they reach a \
                     store, a restart with group.protocol=classic is enough",
                    status.detail.trim_end_matches('.'),
                    self.clients.group_id
                ),
            })),
            // The coordinator would report this indefinitely (`KafkaApis`: "Unauthorized to CREATE on topics").
            StatusCode::MissingInternalTopics if status.detail.contains("Unauthorized to CREATE") => {
                let prefix = format!("{}-", self.clients.group_id);
                let resource = format!("--resource-pattern-type prefixed --topic {prefix}");
                Err(Box::new(Error::Topics {
                    message: format!(
                        "not authorized to create the application's internal topics: {}{}",
                        status.detail,
                        grant_text("Create on topics with the prefix", &["Create"], &resource)
                    ),
                }))
            }
            StatusCode::MissingSourceTopics => {
                let detail = &status.detail;
                tracing::warn!(
                    %detail,
                    "source topics are missing; the application stops with an error unless they are created within 10 s"
                );
                Ok(())
            }
            _ => {
                if status.code == StatusCode::MissingInternalTopics {
                    self.clients
                        .cluster
                        .expect_internal_topics(&status.detail, self.clock.now_ms());
                }
                tracing::info!(status = ?status.code, detail = status.detail, "group status");
                Ok(())
            }
        }
    }

    /// Warns of missing outputs, whose first record may come days after startup. This is not an error, because brokers
    /// may create topics on first use, or an operator may be about to.
    fn warn_of_missing_outputs(&self, topics: &Topics) {
        let outputs = self.plan.subtopologies.iter().flat_map(|sub| &sub.sink_topics);
        for topic in outputs.filter(|topic| topics.partitions(topic).is_none()) {
            tracing::warn!(
                topic = &**topic,
                "an output topic does not exist; create it or correct its name in the topology. Unless the brokers \
                 auto-create topics, the first record for it will fail the stream thread"
            );
        }
    }

    /// Reads the partition counts. Returns `false` if the cluster is not responding or does not know these tasks'
    /// inputs yet.
    pub(super) fn learn_topics(&mut self, tasks: &[TaskId]) -> ProcessResult<bool> {
        let answer = self.describe_inputs()?;
        let now_ms = self.clock.now_ms();
        let waited_ms = now_ms - *self.unresponsive_since_ms.get_or_insert(now_ms);
        let error = match answer {
            Ok((inputs, topics))
                if waited_ms < METADATA_LAG_MS && !tasks.iter().all(|task| inputs.plan.has_task(*task, &topics)) =>
            {
                tracing::info!("the broker's metadata does not include all task inputs yet; delaying the assignment");
                return Ok(false);
            }
            Ok((inputs, mut topics)) => {
                self.use_inputs(&inputs);
                self.unresponsive_since_ms = None;
                self.counts.mark_requested(now_ms);
                self.warn_of_missing_outputs(&topics);
                if !tasks.is_empty() {
                    self.joined_tables.verify(&topics, self.clients.cluster.conditions())?;
                }
                let Clients { sizes, cluster, .. } = &mut self.clients;
                topics.set_source(self.counts.source(cluster));
                sizes.learn(cluster, &mut topics);
                if sizes.are_batches_too_large(cluster) {
                    self.core.renew_producer();
                }
                self.core.set_topics(Arc::new(topics));
                return Ok(true);
            }
            Err(error) => error,
        };
        let failure = cluster::failure_of(&error);
        if failure.class == FailureClass::Retriable && waited_ms < self.task_timeout_ms {
            tracing::warn!(%error, "failed to describe the topics; delaying the assignment");
            return Ok(false);
        }
        Err(Box::new(Error::Kafka {
            what: "describing topics".to_owned(),
            code: failure.code,
            message: failure.message,
        }))
    }
}
