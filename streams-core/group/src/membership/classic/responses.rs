//! Handles the responses and failures of a classic group member.

use super::{Barred, ClassicMember, Coordination, Phase, TopicsReport, claims_count};
use crate::membership::codec::classic::{CodeResponse, JoinGroupResponse, SyncGroupResponse};
use crate::membership::codec::consumer_protocol::{AssignedData, read_assignment};
use crate::membership::member::tasks::ids;
use crate::membership::{LostReason, MembershipError, MembershipEvent, Status, StatusCode};

/// How long to wait beyond this member's session timeout for members with another protocol, in milliseconds. They may
/// be dead members whose sessions have not expired yet.
const BARRED_MORE_MS: i64 = 5_000;

/// How often a fenced identity may be reclaimed. Two processes that share one would otherwise do so indefinitely.
const MAX_FENCES: u32 = 5;

const INVALID_SESSION_TIMEOUT: i16 = 26;

/// Error codes, grouped by the member's reaction. Source: `AbstractCoordinator`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ResponseKind {
    /// 0.
    Accepted,
    /// 15, 16: the coordinator is unavailable or has moved.
    OtherCoordinator,
    /// 7, 13, 14, 89: a transient error.
    Retry,
    /// 27: the group rebalances.
    Rebalancing,
    /// 22: the group has moved to a new generation without this member.
    OldGeneration,
    /// 25: the coordinator has removed the member.
    Unknown,
    /// 82: another process has the identity.
    Replaced,
    /// 23: live members have another protocol.
    Barred,
    /// All others.
    Refused(i16),
}

impl From<i16> for ResponseKind {
    fn from(code: i16) -> Self {
        match code {
            0 => Self::Accepted,
            15 | 16 => Self::OtherCoordinator,
            7 | 13 | 14 | 89 => Self::Retry,
            27 => Self::Rebalancing,
            22 => Self::OldGeneration,
            25 => Self::Unknown,
            82 => Self::Replaced,
            23 => Self::Barred,
            code => Self::Refused(code),
        }
    }
}

impl ClassicMember {
    /// Handles a join response.
    pub fn on_joined(&mut self, response: JoinGroupResponse, now_ms: i64) -> Coordination {
        if self.phase != Phase::Joining {
            return Coordination::Keep;
        }
        let answer = ResponseKind::from(response.error_code);
        if answer != ResponseKind::Accepted {
            return self.refused(answer, response.throttle_time_ms, now_ms);
        }
        self.barred = None;
        let works = !(self.held.active.is_empty() && self.held.standby.is_empty());
        let same = response.member_id == self.member_id;
        if works && !(same && claims_count(self.claimed, response.generation)) {
            // The group has rebalanced without this member's claims, so other members may have its tasks.
            self.lose(LostReason::Fenced);
        }
        self.is_stored &= same;
        self.member_id = response.member_id;
        self.generation = response.generation;
        self.leads = response.leader == self.member_id;
        let member = self.identity();
        self.notices.notify(MembershipEvent::Epoch { member });
        self.phase = if self.leads && !response.skip_assignment {
            Phase::Leading {
                members: response.members,
            }
        } else {
            let assignments = Vec::new();
            Phase::Syncing { assignments }
        };
        self.check_at_ms = now_ms;
        Coordination::Keep
    }

    /// Handles a sync response.
    pub fn on_synced(&mut self, response: &SyncGroupResponse, now_ms: i64) -> Coordination {
        if !matches!(self.phase, Phase::Syncing { .. }) {
            return Coordination::Keep;
        }
        if self.alarm_until_ms.is_some() {
            // The leader has either received the shutdown request by now or never will.
            self.leave_now();
            return Coordination::Keep;
        }
        let answer = ResponseKind::from(response.error_code);
        if answer != ResponseKind::Accepted {
            return self.refused(answer, response.throttle_time_ms, now_ms);
        }
        // The coordinator sends an assignment only after persisting it, together with the members.
        (self.is_stored, self.fences) = (true, 0);
        self.phase = Phase::Stable;
        self.assigned_at_ms = now_ms;
        match read_assignment(&response.assignment) {
            Ok((assignment, advice)) => {
                // The stream thread reads the advice when it gets the assignment.
                self.set_advice(advice);
                self.assign(assignment.data.unwrap_or_default(), now_ms);
            }
            Err(error) => {
                let reason = format!("cannot decode the assignment: {error}");
                self.end(self.notices.misunderstood(&reason));
            }
        }
        Coordination::Keep
    }

    fn assign(&mut self, data: AssignedData, now_ms: i64) {
        let (Some(active), Some(standby)) = (ids(&data.active), ids(&data.standby)) else {
            let reason = "the leader assigned an invalid task id";
            return self.end(self.notices.misunderstood(reason));
        };
        let mut given = super::Tasks { active, standby };
        let mut status: Vec<Status> = data.status.iter().map(Status::from).collect();
        if self.claimed < 0 {
            // This status predates the member. A static member receives the previous process's assignment.
            status.retain(|status| status.code != StatusCode::ShutdownApplication);
        }
        self.join_again = data.join_again;
        if data.topology != self.topology && given != super::Tasks::default() {
            // These tasks were assigned to the previous process, which had a different topology.
            given = super::Tasks::default();
            self.join_again = true;
        }
        let assignment = self.notices.number();
        self.held.active.extend(&given.active);
        self.held.standby.extend(&given.standby);
        self.assigned = given;
        self.statuses = status;
        let ready = self.statuses.iter().all(Status::lets_tasks_run);
        self.notices.notify(MembershipEvent::Assigned {
            assignment,
            member: self.identity(),
            active: self.assigned.active.iter().copied().collect(),
            standby: self.assigned.standby.iter().copied().collect(),
            ready,
            status: self.statuses.clone(),
        });
        if data.endpoints != self.endpoints {
            self.endpoints.clone_from(&data.endpoints);
            let endpoints = data.endpoints;
            self.notices.notify(MembershipEvent::Endpoints { endpoints });
        }
        self.cadence
            .succeeded(now_ms, self.config.heartbeat_interval_ms, !ready, true);
    }

    /// Handles a heartbeat response.
    pub fn on_heartbeat(&mut self, response: CodeResponse, now_ms: i64) -> Coordination {
        if self.phase != Phase::Stable {
            return Coordination::Keep;
        }
        let answer = ResponseKind::from(response.error_code);
        if answer != ResponseKind::Accepted {
            return self.refused(answer, response.throttle_time_ms, now_ms);
        }
        if self.cadence.is_awaited() {
            let member = self.identity();
            self.notices.notify(MembershipEvent::Epoch { member });
        }
        let waits = !self.statuses.iter().all(Status::lets_tasks_run);
        self.cadence
            .succeeded(now_ms, self.config.heartbeat_interval_ms, waits, false);
        self.throttle(response.throttle_time_ms, now_ms);
        Coordination::Keep
    }

    /// Handles a leave response.
    pub fn on_left(&mut self, response: CodeResponse) -> Coordination {
        let Phase::Leaving { attempts_left } = &mut self.phase else {
            // The leave was for a thread that exceeded its poll interval. There is nothing more to send, whatever the
            // result.
            return Coordination::Keep;
        };
        *attempts_left = attempts_left.saturating_sub(1);
        match ResponseKind::from(response.error_code) {
            ResponseKind::OtherCoordinator | ResponseKind::Retry if *attempts_left > 0 => Coordination::FindAgain,
            // The member has left or was not a member. After any other error, the session timeout removes it.
            _ => {
                self.end(MembershipEvent::Left);
                Coordination::Keep
            }
        }
    }

    /// Handles the result of the leader's topic check.
    pub fn on_topics(&mut self, report: TopicsReport, now_ms: i64) {
        match &self.phase {
            Phase::Leading { members } => {
                let members = members.clone();
                let assignments = self.share_out(&members, report, now_ms);
                self.phase = Phase::Syncing { assignments };
            }
            Phase::Stable if self.leads => {
                self.recheck_topics(&report, now_ms);
                let known = match &report {
                    TopicsReport::Ready(_) => true,
                    // A slow broker causes this too. Members of a topology that was in fact replaced leave by themselves.
                    TopicsReport::NotReady(all) => all.iter().all(|status| status.code != StatusCode::StaleTopology),
                    TopicsReport::Unknown(_) => false,
                };
                let changed = match &self.topics {
                    Some(before) => *before != report,
                    // A returning leader knows only whether the group was waiting for something.
                    None => !self.statuses.is_empty(),
                };
                if known {
                    self.topics = Some(report);
                }
                if known && changed {
                    self.rebalance(now_ms);
                }
            }
            _ => {}
        }
    }

    /// Handles a request that got no response. The coordinator may still have executed it.
    pub fn on_failure(&mut self, cause: &str, now_ms: i64) {
        match &mut self.phase {
            Phase::Leaving { attempts_left } => {
                *attempts_left = attempts_left.saturating_sub(1);
                if *attempts_left == 0 {
                    self.end(MembershipEvent::Left);
                }
                return;
            }
            Phase::Ended | Phase::Overslept { .. } => return,
            _ if self.alarm_until_ms.is_some() => return self.leave_now(),
            // A join is safe to repeat, and its response reveals the group's state.
            Phase::Leading { .. } | Phase::Syncing { .. } => self.rebalance(now_ms),
            Phase::Joining | Phase::Quieting { .. } | Phase::Stable => {}
        }
        self.cadence.failed(now_ms);
        self.notices.failing(&mut self.cadence, cause, now_ms);
    }

    /// Handles a fatal error that the caller detected.
    pub fn on_fatal(&mut self, error: MembershipError) {
        if self.phase != Phase::Ended {
            self.end(MembershipEvent::Fatal { error });
        }
    }

    fn refused(&mut self, answer: ResponseKind, throttle_ms: i32, now_ms: i64) -> Coordination {
        if self.alarm_until_ms.is_some() {
            self.leave_now();
            return Coordination::Keep;
        }
        let joining = self.phase == Phase::Joining;
        match answer {
            ResponseKind::Accepted => {}
            ResponseKind::OtherCoordinator | ResponseKind::Retry => {
                if matches!(self.phase, Phase::Leading { .. } | Phase::Syncing { .. }) {
                    self.rebalance(now_ms);
                }
                self.cadence.failed(now_ms);
                self.notices
                    .failing(&mut self.cadence, "the coordinator is loading or has moved", now_ms);
                self.throttle(throttle_ms, now_ms);
                if answer == ResponseKind::OtherCoordinator {
                    return Coordination::FindAgain;
                }
            }
            ResponseKind::Rebalancing if joining => self.cadence.failed(now_ms),
            ResponseKind::Rebalancing => self.rebalance(now_ms),
            ResponseKind::OldGeneration | ResponseKind::Unknown => {
                if answer == ResponseKind::Unknown {
                    self.member_id.clear();
                }
                let was_member = self.generation >= 0;
                if was_member {
                    self.lose(LostReason::Fenced);
                }
                self.phase = Phase::Joining;
                // Rejoin immediately the first time, and after a backoff from then on.
                if joining && !was_member {
                    self.cadence.failed(now_ms);
                } else {
                    self.cadence.restart(now_ms);
                }
            }
            // The coordinator has moved to a broker that never read this id, so there the identity still belongs to the
            // previous member.
            ResponseKind::Replaced if !self.is_stored && self.fences < MAX_FENCES => {
                self.fences += 1;
                if self.generation >= 0 {
                    self.lose(LostReason::Fenced);
                }
                self.member_id.clear();
                self.phase = Phase::Joining;
                self.cadence.failed(now_ms);
            }
            ResponseKind::Replaced => {
                let (key, value) = ("group.instance.id", self.config.instance_id.clone());
                let reason = "another process with the same identity has replaced this one; give each process its own \
                     state.dir, process.id or group.instance.id"
                    .to_owned();
                let error = MembershipError::Setting { key, value, reason };
                self.end(MembershipEvent::Fatal { error });
            }
            ResponseKind::Barred => self.barred(now_ms),
            ResponseKind::Refused(INVALID_SESSION_TIMEOUT) if self.short_session_ms.is_some() => {
                self.short_session_ms = None;
                self.cadence.at_once(now_ms);
            }
            ResponseKind::Refused(code) => {
                let error = self.fatal(code);
                self.end(MembershipEvent::Fatal { error });
            }
        }
        Coordination::Keep
    }

    /// Handles members with another protocol in the group. Those of a killed process disappear when their sessions
    /// expire.
    fn barred(&mut self, now_ms: i64) {
        let error = MembershipError::OtherProtocol {
            group: self.config.group_id.clone(),
        };
        if self.generation >= 0 {
            // They own the entire group, including this member's former tasks.
            self.lose(LostReason::Fenced);
        }
        let patience_ms = i64::from(self.config.session_timeout_ms) + BARRED_MORE_MS;
        let Barred { since_ms, refusals } = self.barred.unwrap_or(Barred {
            since_ms: now_ms,
            refusals: 0,
        });
        if now_ms - since_ms >= patience_ms {
            return self.end(MembershipEvent::Fatal { error });
        }
        let yields = self.config.yields;
        // A streams group accepts this member immediately, so the first rejection need not be reported.
        if refusals == u32::from(yields) {
            self.notices.notify(MembershipEvent::Refused { error });
        }
        let refusals = refusals.saturating_add(1);
        self.barred = Some(Barred { since_ms, refusals });
        self.checks_group_type = yields;
        self.cadence.failed(now_ms);
    }

    fn fatal(&self, code: i16) -> MembershipError {
        let group = self.config.group_id.clone();
        let broker_message = format!("error {code}");
        match code {
            30 => MembershipError::GroupAuthorization { group, broker_message },
            81 => MembershipError::GroupFull { group, broker_message },
            INVALID_SESSION_TIMEOUT => MembershipError::Setting {
                key: "session.timeout.ms",
                value: self.config.session_timeout_ms.to_string(),
                reason: "the brokers accept values from group.min.session.timeout.ms (6000 by default) to group.max.session.timeout.ms (1800000)"
                    .to_owned(),
            },
            code => MembershipError::Unexpected {
                group,
                code,
                broker_message,
            },
        }
    }

    fn throttle(&mut self, throttle_ms: i32, now_ms: i64) {
        if throttle_ms > 0 {
            self.cadence.throttle(now_ms, i64::from(throttle_ms));
        }
    }
}
