//! Runs the classic group protocol on the group's connection.

use std::collections::BTreeSet;
use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use super::GroupTarget;
use super::mailbox::Mailbox;
use super::member_connection::MemberConnection;
use super::session::{SessionError, SessionProtocol};
use super::thread::{Protocol, Turn};
use crate::membership::classic::{
    ClassicConfig, ClassicMember, ClassicStep, Coordination, MatchedTopics, TopicsReport, WarmUps, set_matched_topics,
};
use crate::membership::codec::classic::{HEARTBEAT_VERSION, JOIN_VERSIONS, LEAVE_VERSIONS, SYNC_VERSIONS};
use crate::membership::codec::describe_classic::{self, DescribeClassicRequest};
use crate::membership::{MembershipCommand, MembershipError, MembershipEvent};

/// How much longer than the rebalance timeout a join response may take, as in Java (`JOIN_GROUP_TIMEOUT_LAPSE`).
const LAPSE: Duration = Duration::from_secs(5);

/// Manages the application's topics for the group leader: creates missing internal topics and reports which tasks
/// exist.
pub trait InternalTopicManager: fmt::Debug + Send + Sync {
    /// Checks the topics, taking at most `timeout_ms`.
    fn look(&self, timeout_ms: u64) -> TopicsReport;

    /// Returns the number of standby replicas in the group's broker-side config (`streams.num.standby.replicas`), or
    /// `None` if the brokers do not report it within `timeout_ms`.
    fn group_standbys(&self, timeout_ms: u64) -> Option<u32>;

    /// Creates the missing internal topics if the coordinator of a streams group would give them too few replicas. Returns
    /// `false` if the call must be repeated.
    fn create_before_coordinator(&self, _timeout_ms: u64) -> bool {
        true
    }

    /// Returns a session timeout that is shorter than the configured one, to be used if the brokers allow it.
    fn short_session_ms(&self) -> Option<i32> {
        None
    }

    /// Receives the process ids of all members when the leader is about to assign tasks. It must not block.
    fn on_processes(&self, _processes: BTreeSet<String>) {}

    /// Returns the known topics of the pattern sources. It must not block.
    fn matched_topics(&self) -> MatchedTopics {
        MatchedTopics::default()
    }
}

/// A member of a classic group with its connection.
pub(super) struct Classic {
    member: ClassicMember,
    group_id: String,
    line: MemberConnection,
    topics: Arc<dyn InternalTopicManager>,
    /// How long to wait for a delayed response. A join completes when all members have joined, and a sync when the
    /// leader has assigned the tasks.
    patience: Duration,
    /// Whether to try another protocol.
    yielded: bool,
}

impl Classic {
    pub(super) fn new(
        config: ClassicConfig,
        mut target: GroupTarget,
        topics: Arc<dyn InternalTopicManager>,
        short_session_ms: Option<i32>,
        warm_ups: Option<WarmUps>,
        now_ms: i64,
    ) -> Self {
        let rebalance_ms = u64::try_from(config.rebalance_timeout_ms).unwrap_or(0);
        let mut member = ClassicMember::new(config, now_ms);
        if let Some(warm_ups) = warm_ups {
            warm_ups.enable(&mut member);
        }
        if let Some(session_ms) = short_session_ms {
            member.prefer_session_timeout(session_ms);
            // After a coordinator has failed silently, the member must reach the next one within a session.
            target.request_timeout_ms = target
                .request_timeout_ms
                .min(session_ms.unsigned_abs().div_ceil(2).into());
        }
        Self {
            member,
            group_id: target.group_id.clone(),
            line: MemberConnection::new(target, SessionProtocol::Classic),
            topics,
            patience: Duration::from_millis(rebalance_ms) + LAPSE,
            yielded: false,
        }
    }

    /// Takes over from another protocol's member, numbering events after `assignment`.
    pub(super) fn take_over(&mut self, assignment: u64) {
        self.member.take_over(assignment);
    }

    /// Returns the number of the latest event if this member stopped because the group may use another protocol.
    pub(super) fn yielded(&mut self) -> Option<u64> {
        std::mem::take(&mut self.yielded).then(|| self.member.assignment())
    }
}

impl Protocol for Classic {
    type Step = ClassicStep;

    fn on_command(&mut self, command: MembershipCommand, now_ms: i64) {
        self.member.on_command(command, now_ms);
    }

    fn next(&mut self, now_ms: i64) -> Turn<ClassicStep> {
        set_matched_topics(&mut self.member, self.topics.matched_topics(), now_ms);
        match self.member.next(now_ms) {
            ClassicStep::End => Turn::End,
            ClassicStep::Elsewhere => {
                self.yielded = true;
                self.line.hang_up();
                Turn::End
            }
            ClassicStep::Wait { until_ms } => Turn::Wait { until_ms },
            step => Turn::Do(step),
        }
    }

    fn execute(&mut self, step: ClassicStep, mailbox: &Mailbox) -> Result<Coordination, SessionError> {
        let clock = mailbox.clock();
        if let ClassicStep::Topics { timeout_ms } = step {
            if let Some(processes) = self.member.processes() {
                self.topics.on_processes(processes);
            }
            let report = self.topics.look(timeout_ms);
            if let (TopicsReport::Ready(layout), true) = (&report, self.member.inherits_assignment()) {
                let group_id = self.group_id.clone();
                let request = DescribeClassicRequest { group_id };
                let groups = self.line.session()?.request(&request, describe_classic::VERSION)?;
                let members = groups.iter().flat_map(|group| &group.members);
                let assignments = members.map(|member| &*member.assignment);
                self.member.on_inherited(layout, assignments, clock.now_ms());
            }
            self.member.on_topics(report, clock.now_ms());
            return Ok(Coordination::Keep);
        }
        let session = self.line.session()?;
        let member = &mut self.member;
        let goes_on = || {
            let Some(commands) = mailbox.take() else { return false };
            for command in commands {
                member.on_command(command, clock.now_ms());
            }
            !member.gives_up(clock.now_ms())
        };
        match step {
            ClassicStep::Join(request) => {
                match session.request_delayed(&request, JOIN_VERSIONS, self.patience, goes_on)? {
                    Some(response) => Ok(self.member.on_joined(response, clock.now_ms())),
                    // The next request needs a connection without a pending response.
                    None => Ok(Coordination::FindAgain),
                }
            }
            ClassicStep::Sync(request) => {
                match session.request_delayed(&request, SYNC_VERSIONS, self.patience, goes_on)? {
                    Some(response) => Ok(self.member.on_synced(&response, clock.now_ms())),
                    None => Ok(Coordination::FindAgain),
                }
            }
            ClassicStep::Heartbeat(request) => {
                let response = session.request(&request, HEARTBEAT_VERSION)?;
                Ok(self.member.on_heartbeat(response, clock.now_ms()))
            }
            ClassicStep::Leave(request) => Ok(self.member.on_left(session.request_in(&request, LEAVE_VERSIONS)?)),
            ClassicStep::Topics { .. } | ClassicStep::Wait { .. } | ClassicStep::Elsewhere | ClassicStep::End => {
                Ok(Coordination::Keep)
            }
        }
    }

    fn on_failure(&mut self, cause: &str, now_ms: i64) {
        self.member.on_failure(cause, now_ms);
    }

    fn on_fatal(&mut self, error: MembershipError) {
        self.member.on_fatal(error);
    }

    fn pop_event(&mut self) -> Option<MembershipEvent> {
        self.member.pop_event()
    }

    fn line(&mut self) -> &mut MemberConnection {
        &mut self.line
    }
}
