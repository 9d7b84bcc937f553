//! Group membership over a dedicated connection. librdkafka does not support streams groups (KIP-1071), and its classic
//! membership is incompatible with manually assigned partitions.
//!
//! [`StreamsMembership::start`] starts one heartbeat thread per stream thread. [`Member`] or
//! [`ClassicMember`](crate::membership::classic::ClassicMember) makes the decisions; this module only supplies a clock,
//! a socket and a thread.
//!
//! The connection is secured like the consumer's ([`crate::security`]).

mod addresses;
pub(crate) mod broker;
mod classic;
mod clock;
mod connection;
mod coordinator;
mod group_admin;
mod known_brokers;
mod leader_sessions;
mod leaders;
pub(crate) mod log_ends;
mod mailbox;
mod member_connection;
mod oneshot;
mod security_mismatch;
mod session;
mod streams;
mod thread;
mod transaction;
pub(crate) mod transaction_client;

#[cfg(test)]
mod tests;

use std::sync::Arc;
use std::sync::mpsc::{Receiver, sync_channel};
use std::time::Duration;

use self::classic::Classic;
use self::clock::Clock;
use self::mailbox::Mailbox;
use self::streams::Streams;
use self::thread::Beginning;
use crate::config::GroupProtocol;
use crate::membership::classic::{ClassicConfig, WarmUps};
use crate::membership::codec::offset_commit::{CommittedTopic, OffsetCommitRequest};
use crate::membership::consumer::ConsumerGroup;
use crate::membership::member::{Member, MemberConfig};
use crate::membership::{GroupTopology, MembershipCommand, MembershipError, MembershipEvent};
use crate::record::TaskId;
use crate::security::Security;

pub use self::broker::{
    batch_heads, cluster_metadata, describe_transactions, list_transactions, producers_of, unmet_requirements,
    write_abort_marker,
};
pub use self::broker::{known_by_each_broker, may_read_group, may_write_transactions, offers_of};
pub use self::classic::InternalTopicManager;
pub use self::group_admin::offsets_so_far;
pub use self::group_admin::{
    CommittedOffsets, EmptyGroupOutcome, committed_offsets, delete_group, describe_classic_group,
    describe_consumer_group, set_offsets,
};
pub use self::log_ends::{EndsReader, LogEnds, LogEndsError};
pub use self::oneshot::{describe_group, leave_classic, leave_consumer, leave_surplus};
pub use self::transaction::TransactionWatch;
pub use self::transaction_client::TransactionClient;

/// The capacity of a stream thread's event queue. A thread that falls this far behind has long since lost its tasks, so
/// its membership ends.
const EVENT_QUEUE_LIMIT: usize = 1024;

/// After the application's id, this names the group that holds the end offsets of a bounded run.
pub const BOUNDED_RUN_SUFFIX: &str = "-until";

/// A group and the settings for connecting to it.
#[derive(Clone, Debug)]
pub struct GroupTarget {
    /// `bootstrap.servers`: a comma-separated list of `host:port`.
    pub bootstrap: String,
    /// `application.id`.
    pub group_id: String,
    /// `client.id`.
    pub client_id: String,
    /// How the connections are secured.
    pub security: Security,
    /// `request.timeout.ms`: the timeout of one connection attempt or request, in milliseconds.
    pub request_timeout_ms: u64,
}

impl GroupTarget {
    /// Creates a target that uses plaintext, a ten-second request timeout and the group id as the client id.
    pub fn new(bootstrap: impl Into<String>, group_id: impl Into<String>) -> Self {
        let group_id = group_id.into();
        Self {
            bootstrap: bootstrap.into(),
            client_id: group_id.clone(),
            group_id,
            security: Security::plaintext(),
            request_timeout_ms: 10_000,
        }
    }

    fn request_timeout(&self) -> Duration {
        Duration::from_millis(self.request_timeout_ms)
    }

    /// # Errors
    /// [`MembershipError::Setting`] for a setting that this connection does not support.
    fn check(&self) -> Result<(), MembershipError> {
        if coordinator::servers(&self.bootstrap).is_empty() {
            let reason = "no server specified; expected a comma-separated list of host:port".to_owned();
            return Err(MembershipError::Setting {
                key: "bootstrap.servers",
                value: self.bootstrap.clone(),
                reason,
            });
        }
        Ok(())
    }
}

/// The configuration of a group member.
#[derive(Clone, Debug)]
pub struct MembershipConfig {
    /// The group and the settings for connecting to it.
    pub target: GroupTarget,
    /// Member id of the stream thread. Reuse it after a crash only under exactly-once, where the transactional id
    /// fences.
    pub member_id: String,
    /// Process id, shared by the stream threads of a process.
    pub process_id: String,
    /// Static identity of the stream thread (`group.instance.id` and its number).
    pub instance_id: Option<String>,
    /// `client.rack`.
    pub rack_id: Option<String>,
    /// `client.tag.*`.
    pub client_tags: Vec<(String, String)>,
    /// `application.server`: host and port.
    pub endpoint: Option<(String, u16)>,
    /// How long the coordinator waits for revoked tasks, milliseconds.
    pub rebalance_timeout_ms: i32,
    /// `max.poll.interval.ms`.
    pub max_poll_interval_ms: i64,
    /// `streams.heartbeat.max.ms`: upper bound of the time between heartbeats; `None` is the coordinator's interval.
    pub heartbeat_max_ms: Option<i64>,
    /// The topology.
    pub topology: GroupTopology,
    /// `group.protocol`.
    pub protocol: GroupProtocol,
    /// The additional settings for a classic group. Without them, the classic protocol cannot be used.
    pub classic: Option<ClassicMembership>,
}

/// The additional settings of a classic group's member.
#[derive(Clone, Debug)]
pub struct ClassicMembership {
    /// The stream thread's static identity if `instance_id` is not set. It is stored with the state, so a restarted
    /// thread gets its tasks back immediately. A member that is closed still leaves the group.
    pub identity: String,
    /// `session.timeout.ms`.
    pub session_timeout_ms: i32,
    /// `heartbeat.interval.ms`.
    pub heartbeat_interval_ms: i64,
    /// `num.standby.replicas`.
    pub standby_replicas: usize,
    /// Manages the topics while this member is the group leader.
    pub topics: Arc<dyn InternalTopicManager>,
}

/// The default `max.poll.interval.ms`, as in Java.
const DEFAULT_MAX_POLL_INTERVAL_MS: i32 = 300_000;

impl MembershipConfig {
    /// Creates the configuration of a streams group member with Java's defaults: five minutes for both timeouts, the
    /// coordinator's heartbeat interval, and no rack, tags or endpoint.
    pub fn new(
        target: GroupTarget,
        member_id: impl Into<String>,
        process_id: impl Into<String>,
        topology: GroupTopology,
    ) -> Self {
        Self {
            target,
            member_id: member_id.into(),
            process_id: process_id.into(),
            instance_id: None,
            rack_id: None,
            client_tags: Vec::new(),
            endpoint: None,
            rebalance_timeout_ms: DEFAULT_MAX_POLL_INTERVAL_MS,
            max_poll_interval_ms: i64::from(DEFAULT_MAX_POLL_INTERVAL_MS),
            heartbeat_max_ms: None,
            topology,
            protocol: GroupProtocol::Streams,
            classic: None,
        }
    }

    fn member(&self) -> MemberConfig {
        MemberConfig {
            group_id: self.target.group_id.clone(),
            bootstrap: self.target.bootstrap.clone(),
            member_id: self.member_id.clone(),
            process_id: self.process_id.clone(),
            instance_id: self.instance_id.clone(),
            rack_id: self.rack_id.clone(),
            client_tags: self.client_tags.clone(),
            endpoint: self.endpoint.clone(),
            rebalance_timeout_ms: self.rebalance_timeout_ms,
            max_poll_interval_ms: self.max_poll_interval_ms,
            heartbeat_max_ms: self.heartbeat_max_ms,
            topology: self.topology.clone(),
        }
    }

    fn classic(&self, clock: Clock, warm_ups: Option<WarmUps>) -> Option<Classic> {
        let classic = self.classic.as_ref()?;
        let config = ClassicConfig {
            group_id: self.target.group_id.clone(),
            bootstrap: self.target.bootstrap.clone(),
            process_id: self.process_id.clone(),
            comes_back: self.instance_id.is_some(),
            endpoint: self.endpoint.clone(),
            instance_id: self.instance_id.clone().unwrap_or_else(|| classic.identity.clone()),
            session_timeout_ms: classic.session_timeout_ms,
            heartbeat_interval_ms: classic.heartbeat_interval_ms,
            rebalance_timeout_ms: self.rebalance_timeout_ms,
            max_poll_interval_ms: self.max_poll_interval_ms,
            standby_replicas: classic.standby_replicas,
            yields: self.protocol == GroupProtocol::Auto,
            topology: self.topology.clone(),
        };
        let (target, topics) = (self.target.clone(), Arc::clone(&classic.topics));
        Some(Classic::new(
            config,
            target,
            topics,
            self.short_session_ms(),
            warm_ups,
            clock.now_ms(),
        ))
    }

    /// Under `auto`, the group may be a streams group, whose session timeout is set on the brokers.
    fn short_session_ms(&self) -> Option<i32> {
        let classic = self
            .classic
            .as_ref()
            .filter(|_| self.protocol == GroupProtocol::Classic);
        classic?.topics.short_session_ms()
    }

    fn beginning(&self, clock: Clock, warm_ups: Option<WarmUps>) -> Result<Beginning, MembershipError> {
        let classic = self.classic(clock, warm_ups);
        let nobody = || MembershipError::Setting {
            key: "group.protocol",
            value: format!("{:?}", self.protocol).to_lowercase(),
            reason: "this protocol needs an internal topic manager, but none was provided".to_owned(),
        };
        if self.protocol == GroupProtocol::Classic {
            return classic.map(Box::new).map(Beginning::Classic).ok_or_else(nobody);
        }
        let classic = classic.filter(|_| self.protocol == GroupProtocol::Auto);
        let wants_standbys = self.classic.as_ref().filter(|classic| classic.standby_replicas > 0);
        let wants_standbys = wants_standbys.map(|classic| Arc::clone(&classic.topics));
        let member = Member::new(self.member(), clock.now_ms())?;
        let streams = Streams::new(member, self.target.clone(), classic.is_some(), wants_standbys);
        if self.protocol == GroupProtocol::Consumer {
            let topics = &self.classic.as_ref().ok_or_else(nobody)?.topics;
            let group = ConsumerGroup::new(self.topology.source_topics());
            let streams = streams.in_consumer_group(group, Arc::clone(topics));
            return Ok(Beginning::Streams(Box::new(streams)));
        }
        let streams = streams.creating_topics(self.classic.as_ref().map(|classic| Arc::clone(&classic.topics)));
        Ok(match classic {
            Some(classic) => Beginning::Auto(Box::new(streams), Box::new(classic)),
            None => Beginning::Streams(Box::new(streams)),
        })
    }
}

/// Starts memberships.
#[derive(Debug)]
pub struct StreamsMembership;

impl StreamsMembership {
    /// Joins the group and maintains the membership on a dedicated thread, until it is told to leave or the
    /// [`CommandSender`] is dropped. Dropping does not leave the group: it looks like a crash, and the member's tasks
    /// are not reassigned until the session times out.
    ///
    /// A closed event channel means that the membership has ended, as after [`Fatal`](MembershipEvent::Fatal) and
    /// [`Left`](MembershipEvent::Left).
    ///
    /// # Errors
    /// [`MembershipError::Setting`] or [`MembershipError::TopologyNotDescribable`]. Broker errors arrive as events.
    pub fn start(config: MembershipConfig) -> Result<(Receiver<MembershipEvent>, CommandSender), MembershipError> {
        Self::start_with(config, None)
    }

    /// Like [`start`](Self::start). With `warm_ups`, the member takes part in the warm-ups of a classic group.
    ///
    /// # Errors
    /// As [`start`](Self::start).
    pub fn start_with(
        config: MembershipConfig,
        warm_ups: Option<WarmUps>,
    ) -> Result<(Receiver<MembershipEvent>, CommandSender), MembershipError> {
        config.target.check()?;
        let clock = Clock::start();
        let beginning = config.beginning(clock, warm_ups)?;
        let (mailbox, short_session_ms) = (Arc::new(Mailbox::new(clock)), config.short_session_ms());
        let (events, received) = sync_channel(EVENT_QUEUE_LIMIT);
        thread::spawn(config.target.group_id, beginning, Arc::clone(&mailbox), events)?;
        Ok((
            received,
            CommandSender {
                mailbox,
                short_session_ms,
            },
        ))
    }
}

/// The stream thread's handle to its membership. Sending never blocks.
#[derive(Debug)]
pub struct CommandSender {
    mailbox: Arc<Mailbox>,
    short_session_ms: Option<i32>,
}

impl CommandSender {
    /// Sends a command. Only the latest `Owned` takes effect. `Alive` uses the current time and ignores its timestamp.
    pub fn send(&self, command: MembershipCommand) {
        match command {
            MembershipCommand::Alive { .. } => self.alive(),
            command => self.mailbox.put(command),
        }
    }

    /// Reports that assignment number `assignment` is applied: these tasks are owned, and all others are committed and
    /// released.
    pub fn owned(&self, assignment: u64, active: Vec<TaskId>, standby: Vec<TaskId>) {
        self.send(MembershipCommand::Owned {
            assignment,
            active,
            standby,
        });
    }

    /// Returns a handle that commits offsets on this membership's connection from any thread.
    #[must_use]
    pub fn offsets(&self) -> OffsetCommitter {
        OffsetCommitter {
            mailbox: Arc::clone(&self.mailbox),
        }
    }

    /// Reports that the stream thread is alive. This is a single atomic store; call it in every loop iteration.
    pub fn alive(&self) {
        self.mailbox.stamp_alive();
    }

    /// Returns a handle with which any thread can check whether the coordinator has responded within
    /// `session_timeout_ms`, or within the shorter timeout that the member has requested.
    pub fn contact(&self, session_timeout_ms: i32) -> Box<dyn crate::query::GroupContact> {
        Box::new(mailbox::Contact {
            mailbox: Arc::clone(&self.mailbox),
            session_timeout_ms: self.short_session_ms.unwrap_or(session_timeout_ms).into(),
        })
    }

    /// Leaves the group, waiting up to `timeout`. Returns whether that completed in time. If not, the heartbeat thread
    /// keeps trying until its own timeouts expire.
    pub fn leave(&self, shutdown_application: bool, timeout: Duration) -> bool {
        self.send(MembershipCommand::Leave { shutdown_application });
        self.mailbox.wait_ended(timeout)
    }
}

/// The reason an `OffsetCommit` request got no response.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum OffsetCommitFailure {
    /// It was not sent.
    #[error("the offset commit was not sent: {0}")]
    NotSent(String),
    /// It was sent, but its outcome is unknown. It may still take effect.
    #[error("the outcome of the offset commit is unknown: {0}")]
    Unknown(String),
}

/// Commits offsets on a membership's connection, between heartbeats. librdkafka cannot do this for a streams group
/// member: it does not know the membership, so the coordinator rejects its commits.
#[derive(Clone, Debug)]
pub struct OffsetCommitter {
    mailbox: Arc<Mailbox>,
}

impl OffsetCommitter {
    /// Commits offsets and waits up to `timeout` for the response. Returns each partition's error code. Calls must not
    /// overlap.
    ///
    /// # Errors
    /// [`OffsetCommitFailure`] if no response arrives.
    pub fn commit(
        &self,
        request: OffsetCommitRequest,
        timeout: Duration,
    ) -> Result<Vec<CommittedTopic>, OffsetCommitFailure> {
        self.mailbox.commit(request, timeout)
    }
}

impl Drop for CommandSender {
    fn drop(&mut self) {
        self.mailbox.close();
    }
}
