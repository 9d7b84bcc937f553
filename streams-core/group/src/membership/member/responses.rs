//! Handles a member's responses and failures.

use super::tasks::TaskSet;
use super::{DeferredEvents, Member, Phase};
use crate::membership::codec::describe::DescribedGroup;
use crate::membership::codec::heartbeat::HeartbeatResponse;
use crate::membership::topology_diff::differences;
use crate::membership::{GroupTopology, LostReason, MembershipError, MembershipEvent, Status, StatusCode};

/// What the caller must do with its connection after a response.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Coordination {
    /// Keep it.
    Keep,
    /// The broker is not the group's coordinator. Rediscover the coordinator.
    FindAgain,
}

/// A heartbeat's error codes, grouped by the member's reaction. Source:
/// `StreamsGroupHeartbeatRequestManager.onErrorResponse`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Answer {
    /// 0.
    Accepted,
    /// 15, 16: the coordinator is unavailable or has moved.
    OtherCoordinator,
    /// 7, 13, 14, 89: a transient error (timeout, network, loading, throttling).
    Retry,
    /// 25, 110: the member was removed.
    Fenced,
    /// 69: no such group, or a group of another type.
    NotFound,
    /// 29: a topic permission is missing. The member stays in the group.
    TopicAuthorization,
    /// All others.
    Refused(i16),
}

impl From<i16> for Answer {
    fn from(code: i16) -> Self {
        match code {
            0 => Self::Accepted,
            15 | 16 => Self::OtherCoordinator,
            7 | 13 | 14 | 89 => Self::Retry,
            25 | 110 => Self::Fenced,
            69 => Self::NotFound,
            29 => Self::TopicAuthorization,
            code => Self::Refused(code),
        }
    }
}

/// The message that distinguishes a changed topology from other invalid requests (both are error 42).
const TOPOLOGY_CHANGED: &str = "Topology updates are not supported";

/// The message with which a broker before 4.4 rejects static members (error 42).
const NO_STATIC_MEMBERS: &str = "Static membership";
/// Another member with this static identity has not left.
const UNRELEASED_INSTANCE_ID: i16 = 111;

impl Member {
    /// Handles the response to the last heartbeat.
    pub fn on_answer(&mut self, response: HeartbeatResponse, now_ms: i64) -> Coordination {
        let answer = Answer::from(response.error_code);
        let leaving = match &mut self.phase {
            Phase::Leaving { attempts_left, .. } => {
                *attempts_left = attempts_left.saturating_sub(1);
                Some(*attempts_left)
            }
            Phase::Joining | Phase::Joined => None,
            // This responds to the leave of a thread that exceeded its poll interval. There is nothing more to send,
            // whatever the result.
            Phase::Overslept { .. } | Phase::Explaining { .. } | Phase::Ended => return Coordination::Keep,
        };
        if let Some(attempts_left) = leaving {
            return self.on_leave_response(answer, attempts_left);
        }
        let throttle_ms = i64::from(response.throttle_time_ms.max(0));
        let coordination = match answer {
            Answer::Accepted => {
                self.accepted(response, now_ms);
                Coordination::Keep
            }
            Answer::OtherCoordinator | Answer::Retry => {
                // The request was not executed, but the coordinator may have lost the fields that were sent earlier.
                self.resend_state();
                self.cadence.failed(now_ms);
                self.notices.failing(&mut self.cadence, &message(&response), now_ms);
                if answer == Answer::Retry {
                    Coordination::Keep
                } else {
                    Coordination::FindAgain
                }
            }
            _ => {
                self.refused(answer, &response, now_ms);
                Coordination::Keep
            }
        };
        if throttle_ms > 0 {
            self.cadence.throttle(now_ms, throttle_ms);
        }
        coordination
    }

    /// Handles a request that got no response because of a connection failure, a timeout or undecodable bytes. The
    /// coordinator may still have executed it.
    pub fn on_failure(&mut self, cause: &str, now_ms: i64) {
        if let Phase::Leaving { attempts_left, .. } = &mut self.phase {
            *attempts_left = attempts_left.saturating_sub(1);
            if *attempts_left == 0 {
                self.end(MembershipEvent::Left);
            }
            return;
        }
        if let Phase::Explaining { broker_message } = &self.phase {
            let broker_message = broker_message.clone();
            return self.explain_without_group(broker_message);
        }
        self.in_doubt |= self.phase == Phase::Joined;
        self.resend_state();
        self.cadence.failed(now_ms);
        self.notices.failing(&mut self.cadence, cause, now_ms);
    }

    /// Handles a fatal error that the caller detected, such as unsupported brokers or a rejected setting.
    pub fn on_fatal(&mut self, error: MembershipError) {
        if self.phase != Phase::Ended {
            self.end(MembershipEvent::Fatal { error });
        }
    }

    /// Handles the group description that [`Step::Describe`](super::Step::Describe) requested.
    pub fn on_described(&mut self, group: &DescribedGroup, now_ms: i64) -> Coordination {
        let answer = Answer::from(group.error_code);
        if let Phase::Explaining { broker_message } = &self.phase {
            let broker_message = broker_message.clone();
            self.explain(group, broker_message);
            return Coordination::Keep;
        }
        match answer {
            Answer::OtherCoordinator | Answer::Retry => {
                self.cadence.failed(now_ms);
                if answer == Answer::Retry {
                    Coordination::Keep
                } else {
                    Coordination::FindAgain
                }
            }
            _ => {
                self.settle_doubt(group, now_ms);
                Coordination::Keep
            }
        }
    }

    fn on_leave_response(&mut self, answer: Answer, attempts_left: u32) -> Coordination {
        match answer {
            Answer::OtherCoordinator | Answer::Retry if attempts_left > 0 => Coordination::FindAgain,
            // The member has left or was not a member, which are both fine. After any other error, the session timeout
            // removes it.
            _ => {
                self.end(MembershipEvent::Left);
                Coordination::Keep
            }
        }
    }

    fn resend_state(&mut self) {
        self.send_tasks = self.phase == Phase::Joined;
    }

    fn accepted(&mut self, response: HeartbeatResponse, now_ms: i64) {
        let joined_now = self.phase == Phase::Joining;
        let epoch_changed = joined_now || response.member_epoch != self.epoch;
        // Report an unchanged epoch too, if the thread requested confirmation.
        let tells_epoch = self.cadence.is_awaited() || epoch_changed;
        self.phase = Phase::Joined;
        self.epoch = response.member_epoch;
        self.endpoint_epoch = response.endpoint_epoch;
        self.send_tasks = false;
        self.offsets.set_interval(response.task_offset_interval_ms);
        let status_changed = self.take_statuses(&response);
        match response.tasks.as_ref().map(TaskSet::from_wire) {
            Some(Some(tasks)) => self.assign(tasks),
            Some(None) => {
                let reason = "it assigned a task of an unknown sub-topology";
                return self.end(self.notices.misunderstood(reason));
            }
            // The lost response may have revoked tasks. Report nothing until that is known: under the newer epoch a
            // commit is accepted for any task, and tasks that were waiting for their topics would start.
            None if self.in_doubt => {
                self.describe_due = true;
                self.deferred.epoch |= tells_epoch;
                self.deferred.status |= status_changed;
            }
            None => {
                if tells_epoch {
                    self.report_epoch();
                }
                if status_changed {
                    self.report_status();
                }
            }
        }
        if let Some(endpoints) = response.endpoints {
            self.notices.notify(MembershipEvent::Endpoints { endpoints });
        }
        let waiting = self.waits();
        self.cadence.succeeded(
            now_ms,
            i64::from(response.heartbeat_interval_ms),
            waiting,
            epoch_changed,
        );
    }

    fn report_epoch(&mut self) {
        let member = self.identity();
        self.notices.notify(MembershipEvent::Epoch { member });
    }

    fn report_status(&mut self) {
        let (ready, status) = (self.ready(), self.statuses.clone());
        self.notices.notify(MembershipEvent::Status { ready, status });
    }

    fn assign(&mut self, tasks: TaskSet) {
        self.in_doubt = false;
        self.describe_due = false;
        self.deferred = DeferredEvents::default();
        self.held.add(&tasks);
        self.assigned = tasks;
        let assignment = self.notices.number();
        self.notices.notify(MembershipEvent::Assigned {
            assignment,
            member: self.identity(),
            active: self.assigned.active.iter().copied().collect(),
            standby: self.assigned.standby.iter().copied().collect(),
            ready: self.ready(),
            status: self.statuses.clone(),
        });
    }

    /// Stores the response's statuses, unless they are null. Returns whether they changed.
    fn take_statuses(&mut self, response: &HeartbeatResponse) -> bool {
        let Some(statuses) = &response.status else { return false };
        let statuses: Vec<Status> = statuses.iter().map(Status::from).collect();
        let changed = statuses != self.statuses;
        self.statuses = statuses;
        changed
    }

    fn ready(&self) -> bool {
        self.statuses.iter().all(Status::lets_tasks_run)
    }

    /// Returns whether the member is waiting for tasks: it has had none since the join, or a status is about to change.
    fn waits(&self) -> bool {
        let delayed = self
            .statuses
            .iter()
            .any(|status| status.code == StatusCode::AssignmentDelayed);
        self.held.is_empty() || delayed || !self.ready()
    }

    fn refused(&mut self, answer: Answer, response: &HeartbeatResponse, now_ms: i64) {
        let broker_message = message(response);
        let group = self.config.group_id.clone();
        match answer {
            Answer::Fenced => self.rejoin(LostReason::Fenced, now_ms),
            Answer::NotFound if self.phase == Phase::Joined => self.rejoin(LostReason::GroupDeleted, now_ms),
            Answer::TopicAuthorization if self.phase == Phase::Joining => {
                // The member has no tasks yet and would wait indefinitely.
                let error = MembershipError::TopicAuthorization { group, broker_message };
                self.end(MembershipEvent::Fatal { error });
            }
            Answer::TopicAuthorization => {
                self.resend_state();
                self.cadence.failed(now_ms);
                let error = MembershipError::TopicAuthorization { group, broker_message };
                self.notices.notify(MembershipEvent::Refused { error });
            }
            Answer::Refused(42) if self.config.instance_id.is_some() && broker_message.contains(NO_STATIC_MEMBERS) => {
                let key = "group.instance.id";
                let value = self.config.instance_id.take().unwrap_or_default();
                let reason = format!(
                    "the brokers do not support static membership in streams groups (added in Kafka 4.4), so this \
                     member continues as a dynamic member and its tasks will move when it leaves. Broker: \
                     {broker_message}"
                );
                let error = MembershipError::Setting { key, value, reason };
                self.notices.notify(MembershipEvent::Refused { error });
                self.rejoin_as_new(now_ms);
            }
            Answer::Refused(UNRELEASED_INSTANCE_ID) if self.phase == Phase::Joining => {
                // The previous member was killed, and the coordinator keeps it until its session times out.
                self.cadence.failed(now_ms);
                self.notices.failing(&mut self.cadence, &broker_message, now_ms);
            }
            Answer::Refused(42) if broker_message.contains(TOPOLOGY_CHANGED) => {
                self.phase = Phase::Explaining { broker_message };
            }
            _ => {
                let error = fatal(group, response.error_code, broker_message);
                self.end(MembershipEvent::Fatal { error });
            }
        }
    }

    /// Rejoins immediately. A member that had joined loses its tasks.
    fn rejoin_as_new(&mut self, now_ms: i64) {
        if self.phase == Phase::Joined {
            self.lose(LostReason::Fenced);
        }
        self.phase = Phase::Joining;
        self.cadence.restart(now_ms);
    }

    /// Rejoins immediately the first time, and after a backoff from then on, because the member may be removed
    /// repeatedly.
    fn rejoin(&mut self, reason: LostReason, now_ms: i64) {
        let joined = self.phase == Phase::Joined;
        self.lose(reason);
        self.phase = Phase::Joining;
        if joined {
            self.cadence.restart(now_ms);
        } else {
            self.cadence.failed(now_ms);
        }
    }

    /// Compares this member's entry with its known state. Only its own heartbeats change the entry, so it has the
    /// contents of the lost response.
    fn settle_doubt(&mut self, group: &DescribedGroup, now_ms: i64) {
        let entry = group
            .members
            .iter()
            .find(|member| member.member_id == self.config.member_id);
        let entry = entry.filter(|member| member.member_epoch == self.epoch);
        let Some(tasks) = entry.and_then(|member| TaskSet::from_wire(&member.assignment)) else {
            // The entry is missing or has changed since. Rejoining returns the full assignment.
            return self.rejoin(LostReason::OutOfStep, now_ms);
        };
        self.in_doubt = false;
        self.describe_due = false;
        if tasks != self.assigned {
            return self.assign(tasks);
        }
        let deferred = std::mem::take(&mut self.deferred);
        if deferred.epoch {
            self.report_epoch();
        }
        if deferred.status {
            self.report_status();
        }
    }

    fn explain(&mut self, group: &DescribedGroup, broker_message: String) {
        let stored = group.topology.as_ref().and_then(GroupTopology::from_described);
        match stored {
            Some(stored) => {
                let found = differences(&self.config.topology, &stored);
                self.end_changed(found, broker_message);
            }
            None => self.explain_without_group(broker_message),
        }
    }

    fn explain_without_group(&mut self, broker_message: String) {
        let unknown = "the broker did not return the group's topology (a source topic is missing, or the group cannot be \
             described)";
        self.end_changed(vec![unknown.to_owned()], broker_message);
    }

    fn end_changed(&mut self, differences: Vec<String>, broker_message: String) {
        let group = self.config.group_id.clone();
        self.end(MembershipEvent::Fatal {
            error: MembershipError::TopologyChanged {
                group,
                differences,
                broker_message,
            },
        });
    }
}

fn message(response: &HeartbeatResponse) -> String {
    response
        .error_message
        .clone()
        .unwrap_or_else(|| format!("error {}", response.error_code))
}

/// Returns the error that ends the membership.
fn fatal(group: String, code: i16, broker_message: String) -> MembershipError {
    match code {
        30 => MembershipError::GroupAuthorization { group, broker_message },
        35 => MembershipError::StreamsGroupsUnsupported {
            group,
            reason: broker_message,
        },
        42 => MembershipError::Protocol {
            group,
            reason: broker_message,
        },
        69 => MembershipError::NotAStreamsGroup { group, broker_message },
        81 => MembershipError::GroupFull { group, broker_message },
        82 => MembershipError::Setting {
            key: "group.instance.id",
            value: group,
            reason: format!(
                "another process is using the same id; give each process its own. Broker: {broker_message}"
            ),
        },
        130..=132 => MembershipError::InvalidTopology {
            group,
            code,
            broker_message,
        },
        code => MembershipError::Unexpected {
            group,
            code,
            broker_message,
        },
    }
}
