//! Runs the streams group protocol (KIP-1071) on the group's connection, or the consumer group protocol (KIP-848), into
//! which [`ConsumerGroup`] translates it.

use std::sync::Arc;

use tracing::{info, warn};

use super::mailbox::Mailbox;
use super::member_connection::MemberConnection;
use super::session::{SessionError, SessionProtocol, no_consumer_groups};
use super::thread::{Protocol, Turn};
use super::{GroupTarget, InternalTopicManager};
use crate::membership::codec::describe::DescribedGroup;
use crate::membership::consumer::ConsumerGroup;
use crate::membership::member::{Coordination, Member, Step};
use crate::membership::{MembershipCommand, MembershipError, MembershipEvent};

/// How long a consumer group member may spend checking the topics between two heartbeats, in milliseconds.
const CHECK_TIMEOUT_MS: u64 = 10_000;

/// A member of a streams group with its connection.
pub(super) struct Streams {
    member: Member,
    group: String,
    line: MemberConnection,
    /// Whether to fall back to another protocol if the coordinator cannot provide a streams group.
    yields: bool,
    /// The reason for the fallback.
    unfit: Option<String>,
    /// Whether the protocol has been logged.
    is_logged: bool,
    /// Whether the group has accepted this member.
    is_member: bool,
    /// Reads the group's broker-side config. Present if `num.standby.replicas` is set, which the broker decides under
    /// this protocol.
    wants_standbys: Option<Arc<dyn InternalTopicManager>>,
    /// Present until the internal topics exist or can be left to the coordinator.
    creates_topics: Option<Arc<dyn InternalTopicManager>>,
    /// Present if the group is a consumer group.
    consumer: Option<(ConsumerGroup, Arc<dyn InternalTopicManager>)>,
}

impl Streams {
    /// Creates the member. If `yields` is set, it may report a fallback through [`unfit`](Self::unfit) instead of
    /// failing.
    pub(super) fn new(
        member: Member,
        target: GroupTarget,
        yields: bool,
        wants_standbys: Option<Arc<dyn InternalTopicManager>>,
    ) -> Self {
        Self {
            member,
            group: target.group_id.clone(),
            line: MemberConnection::new(target, SessionProtocol::Streams),
            yields,
            unfit: None,
            is_logged: !yields,
            is_member: false,
            wants_standbys,
            creates_topics: None,
            consumer: None,
        }
    }

    /// Lets `topics` create the internal topics before a heartbeat makes the coordinator create them.
    pub(super) fn creating_topics(mut self, topics: Option<Arc<dyn InternalTopicManager>>) -> Self {
        self.creates_topics = topics;
        self
    }

    /// Makes the member join a consumer group instead.
    pub(super) fn in_consumer_group(mut self, group: ConsumerGroup, topics: Arc<dyn InternalTopicManager>) -> Self {
        self.line = self.line.speaking(SessionProtocol::Consumer);
        self.consumer = Some((group, topics));
        self
    }

    /// Takes over from another protocol's member, numbering events after `assignment`.
    pub(super) fn take_over(&mut self, assignment: u64, now_ms: i64) {
        self.member.take_over(assignment, now_ms);
    }

    /// Returns the reason and the number of the latest event if this member stopped because it cannot use a streams
    /// group.
    pub(super) fn unfit(&mut self) -> Option<(String, u64)> {
        let reason = self.unfit.take()?;
        self.line.hang_up();
        Some((reason, self.member.assignment()))
    }

    /// Records that the group has accepted this member, on its first assignment or member epoch.
    fn joined(&mut self) {
        self.is_member = true;
        let group = &self.group;
        if !std::mem::replace(&mut self.is_logged, true) {
            info!(
                group,
                "using the streams group protocol (KIP-1071), which the brokers support"
            );
        }
    }

    /// Logs once where to configure standby replicas, if the application wants them and the group has none.
    fn hint(&mut self) {
        let group = &self.group;
        let Some(keeper) = self.wants_standbys.take() else {
            return;
        };
        if keeper
            .group_standbys(CHECK_TIMEOUT_MS)
            .is_none_or(|replicas| replicas == 0)
        {
            warn!(
                group,
                "num.standby.replicas is set, but this group has no standby tasks. A streams group takes the number \
                 from its group config on the broker: kafka-configs.sh --bootstrap-server HOST:PORT --alter \
                 --entity-type groups --entity-name {group} --add-config streams.num.standby.replicas=1"
            );
        }
    }
}

impl Protocol for Streams {
    type Step = Step;

    fn on_command(&mut self, command: MembershipCommand, now_ms: i64) {
        // A member that is leaving needs no fallback.
        self.yields &= !matches!(command, MembershipCommand::Leave { .. });
        self.member.on_command(command, now_ms);
    }

    fn next(&mut self, now_ms: i64) -> Turn<Step> {
        match self.member.next(now_ms) {
            Step::End => Turn::End,
            Step::Wait { until_ms } => {
                // There is time for another request now.
                if self.is_member {
                    self.hint();
                }
                Turn::Wait { until_ms }
            }
            step => Turn::Do(step),
        }
    }

    fn execute(&mut self, step: Step, mailbox: &Mailbox) -> Result<Coordination, SessionError> {
        let session = self.line.session()?;
        let clock = mailbox.clock();
        match step {
            Step::Heartbeat(request) => {
                let response = match &mut self.consumer {
                    None => {
                        (self.creates_topics).take_if(|topics| topics.create_before_coordinator(CHECK_TIMEOUT_MS));
                        session.heartbeat(&request)?
                    }
                    Some((group, topics)) => {
                        if group.wants_topics(clock.now_ms()) {
                            group.on_topics(topics.look(CHECK_TIMEOUT_MS), clock.now_ms());
                        }
                        group.response(session.consumer_heartbeat(&group.request(&request))?)
                    }
                };
                Ok(self.member.on_answer(response, clock.now_ms()))
            }
            // Rejoining returns the full assignment.
            Step::Describe(_) if self.consumer.is_some() => {
                Ok(self.member.on_described(&DescribedGroup::default(), clock.now_ms()))
            }
            Step::Describe(request) => {
                let group = session.describe(&request)?;
                Ok(self.member.on_described(&group, clock.now_ms()))
            }
            Step::Wait { .. } | Step::End => Ok(Coordination::Keep),
        }
    }

    fn on_failure(&mut self, cause: &str, now_ms: i64) {
        self.member.on_failure(cause, now_ms);
    }

    fn on_fatal(&mut self, error: MembershipError) {
        self.member.on_fatal(error);
    }

    fn pop_event(&mut self) -> Option<MembershipEvent> {
        let event = self.member.pop_event()?;
        match &event {
            MembershipEvent::Assigned { .. } | MembershipEvent::Epoch { .. } => self.joined(),
            MembershipEvent::Fatal {
                error: MembershipError::StreamsGroupsUnsupported { .. },
            } if self.consumer.is_some() => {
                let error = no_consumer_groups();
                return Some(MembershipEvent::Fatal { error });
            }
            MembershipEvent::Fatal {
                error: MembershipError::StreamsGroupsUnsupported { reason, .. },
            } if self.yields => {
                self.unfit = Some(format!("the brokers do not support streams groups: {reason}"));
                return None;
            }
            MembershipEvent::Fatal {
                error: MembershipError::NotAStreamsGroup { broker_message, .. },
            } if self.yields => {
                // The brokers were upgraded while the application was running, and the other members still use the old
                // protocol.
                self.unfit = Some(format!(
                    "{broker_message} To switch to a streams group, stop all members at the same time"
                ));
                return None;
            }
            _ => {}
        }
        Some(event)
    }

    fn line(&mut self) -> &mut MemberConnection {
        &mut self.line
    }
}
