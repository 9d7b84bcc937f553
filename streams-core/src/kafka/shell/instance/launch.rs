//! Creates a stream thread and its clients, at start-up or as a replacement.

use std::sync::Arc;
use std::sync::mpsc::Sender;

use streams_state::StateDirectory;

use super::inner::{Inner, ThreadHandle};
use super::rolling::{HistoryWatch, WarmUp};
use crate::config;
use crate::config::{ClientIds, GroupProtocol, ProcessingGuarantee};
use crate::error::{Error, ProcessResult};
use crate::kafka::consumer::BatchConsumer;
use crate::kafka::group::{
    ClassicMembership, InternalTopicManager, MembershipConfig, StreamsMembership, TransactionWatch, leave_consumer,
    leave_surplus,
};
use crate::kafka::shell::clock::Clock;
use crate::kafka::shell::cluster::internal_topics::InternalTopics;
use crate::kafka::shell::controls::Seen;
use crate::kafka::shell::handover::MoveReporter;
use crate::kafka::shell::hooks::wall_clock;
use crate::kafka::shell::restore::restorer::{Restorer, StandbyLimits};
use crate::kafka::shell::state::State;
use crate::kafka::shell::sync::lock;
use crate::kafka::shell::target::{group_target, with_tokens};
use crate::kafka::shell::thread::client_queues::ClientQueues;
use crate::kafka::shell::thread::committed::{Auditor, CommittedReader, SharedHistory};
use crate::kafka::shell::thread::committer::Committer;
use crate::kafka::shell::thread::effects::{Checks, Clients};
use crate::kafka::shell::thread::joined_tables::JoinedTables;
use crate::kafka::shell::thread::markers::MarkersWatch;
use crate::kafka::shell::thread::partition_counts::Counts;
use crate::kafka::shell::thread::progress::ProgressPoller;
use crate::kafka::shell::thread::purger::Purger;
use crate::kafka::shell::thread::size_limits::Sizes;
use crate::kafka::shell::thread::{Shared, StreamThread, ThreadEvent};
use crate::kafka::transaction_logs::ClusterTransactions;
use crate::membership::MembershipError;
use crate::membership::classic::{Inventory, WarmUps};
use crate::metrics::activity::ActivitySampler;
use crate::query::QueryRegistry;
use crate::runtime::commit_check::CommitChecks;
use crate::runtime::{RetainedStores, StreamThreadCore};
use crate::stores::GlobalStores;
use streams_core_engine::publish::{BufferMetrics, ThreadMetrics};

/// The shared resources from which an instance starts its stream threads.
pub(super) struct Launcher {
    pub(super) inner: Arc<Inner>,
    pub(crate) directory: Arc<StateDirectory>,
    pub(crate) ids: ClientIds,
    pub(super) globals: Arc<GlobalStores>,
    pub(crate) topics: Arc<InternalTopics>,
    pub(crate) queues: ClientQueues,
    pub(crate) kept: Arc<RetainedStores>,
    pub(crate) history: Arc<SharedHistory>,
    pub(crate) joined_tables: Arc<JoinedTables>,
    pub(super) rollout: Option<Arc<super::rolling::Rollout>>,
    pub(crate) report: Sender<ThreadEvent>,
}

impl Launcher {
    /// Activates the topology, after the `warm_up` if there is one, and starts the configured stream threads.
    pub(super) fn start_all(&self, warm_up: Option<WarmUp<'_>>) -> ProcessResult {
        let inner = &self.inner;
        let threads = usize::try_from(inner.config.num_stream_threads).unwrap_or(1);
        let is_active = match &self.rollout {
            Some(rollout) => rollout.activate(self, warm_up, threads)?,
            None => true,
        };
        if !is_active {
            inner.check_threads();
        }
        if let Some(rollout) = self.rollout.clone() {
            let watch = HistoryWatch::start(Arc::downgrade(inner), rollout, (!is_active).then_some(threads))?;
            lock(&inner.running).deploys = Some(watch);
        }
        for number in (1..=threads).filter(|_| is_active) {
            let handle = self.start(number)?;
            lock(&inner.running).threads.insert(number, handle);
        }
        if !inner.is_open() {
            // The instance was closed before these threads existed to receive the stop signal.
            inner.stop_threads();
        }
        Ok(())
    }

    /// Returns the member id for a thread. Exactly-once reuses the stored id, so that a restart resumes immediately;
    /// the transactional id fences a second process with the same identity. The other guarantees have no such fence and
    /// use a new id. The previous member, whose process has exited, then leaves the group, so that its tasks need not
    /// wait for the session timeout. Members of classic groups get their id from the coordinator and are fenced by
    /// their static identity.
    fn member_id(&self, number: usize) -> ProcessResult<String> {
        let config = &self.inner.config;
        let failed = |source| Error::State {
            task: "this process".to_owned(),
            source,
        };
        if config.processing_guarantee == ProcessingGuarantee::ExactlyOnceV2 {
            return Ok(self.directory.member_id(number).map_err(failed)?);
        }
        let (member_id, before) = self.directory.renew_member_id(number).map_err(failed)?;
        if let Some(before) = before.filter(|_| config.group_protocol != GroupProtocol::Classic) {
            let target = group_target(config, &self.ids, number)?;
            let left = match config.group_protocol {
                GroupProtocol::Consumer => leave_consumer(&target, &before),
                _ => leave_surplus(&target, &before),
            };
            if matches!(left, Err(MembershipError::StreamsGroupsUnsupported { .. })) {
                tracing::debug!(
                    thread = number,
                    "the brokers do not support streams groups; there is no previous member to remove"
                );
            } else if let Err(error) = left {
                tracing::warn!(
                    thread = number, %error,
                    "failed to remove the previous process's member from the group; its tasks are reassigned after the \
                     session timeout"
                );
            }
        }
        Ok(member_id)
    }

    /// Creates the restorer of the thread with this number. `standby_rate` is in bytes per second; 0 is unlimited.
    pub(super) fn restorer(&self, number: usize, queries: Arc<QueryRegistry>, standby_rate: i64) -> Restorer {
        let (config, ids) = (&self.inner.config, &self.ids);
        let consumer = self
            .queues
            .restore_consumer(config::restore_consumer_properties(config, ids, number));
        Restorer::new(
            with_tokens(config, consumer),
            ids.state_updater(number),
            ids.stream_thread(number),
            StandbyLimits {
                bytes_per_second: u64::try_from(standby_rate).unwrap_or(0),
                acceptable_lag: config.acceptable_recovery_lag,
            },
            lock(&self.inner.restore_listeners).clone(),
            queries,
        )
    }

    pub(super) fn move_reporter(&self, number: usize) -> (MoveReporter, Arc<Inventory>) {
        let (inner, thread) = (&self.inner, self.ids.stream_thread(number));
        let level = inner.config.metrics_recording_level;
        MoveReporter::new(&inner.moves, &thread, level, &inner.uncaught.recent.conditions)
    }

    /// Starts the thread with this number, counting from 1.
    pub(crate) fn start(&self, number: usize) -> ProcessResult<ThreadHandle> {
        let Launcher {
            inner,
            directory,
            ids,
            globals,
            topics,
            queues,
            kept,
            history,
            joined_tables,
            rollout,
            report,
        } = self;
        let config = &inner.config;
        let kafka = |what: &str, error: crate::kafka::errors::ClientError| Error::Kafka {
            what: what.to_owned(),
            code: error.name.clone(),
            message: error.to_string(),
        };
        let member_id = self.member_id(number)?;
        let mut consumer = BatchConsumer::new(with_tokens(
            config,
            queues.main_consumer(config::main_consumer_properties(config, ids, number)),
        ))
        .map_err(|error| kafka("creating a consumer", error))?;
        // Look up the partition leaders while the thread joins its group, so that the first fetch need not wait for
        // them.
        let sources = inner.plan.subtopologies.iter().flat_map(|sub| sub.source_topics.keys());
        consumer.know(sources.map(|topic| &**topic));
        let target = group_target(config, ids, number)?;
        let committed = CommittedReader::new(target.clone());
        let auditor = Auditor::new(config, Arc::clone(&inner.plan), target.clone(), Arc::clone(history));
        let producer_config = with_tokens(
            config,
            queues.producer(config::producer_properties(config, ids, number)),
        );
        let markers = producer_config.get("transactional.id").and_then(|id| {
            let watch = TransactionWatch::new(target.clone(), id.to_owned());
            MarkersWatch::start(&ids.stream_thread(number), watch, consumer.wake_handle())
        });
        let mut membership = MembershipConfig::new(
            target,
            member_id,
            &directory.identity().process_id,
            inner.plan.group_topology(),
        );
        membership.max_poll_interval_ms = config::max_poll_interval_ms(config);
        membership.rebalance_timeout_ms = i32::try_from(config::max_poll_interval_ms(config)).unwrap_or(i32::MAX);
        membership.heartbeat_max_ms = config.streams_heartbeat_max_ms;
        membership.rack_id = config::client_rack(config).map(str::to_owned);
        membership.endpoint = config::application_endpoint(config);
        // Java 4.4 names an instance's static members the same way.
        membership.instance_id = config::group_instance_id(config).map(|id| format!("{id}-{number}"));
        membership.client_tags = config::client_tags(config)
            .iter()
            .map(|(k, v)| (k.clone(), v.clone()))
            .collect();
        membership.protocol = config.group_protocol;
        membership.classic = Some(ClassicMembership {
            identity: ids.static_member(number),
            session_timeout_ms: config::session_timeout_ms(config),
            heartbeat_interval_ms: config::heartbeat_interval_ms(config),
            standby_replicas: usize::try_from(config.num_standby_replicas).unwrap_or(0),
            topics: Arc::clone(topics) as Arc<dyn InternalTopicManager>,
        });
        if let Some(rollout) = rollout {
            rollout.configure(&mut membership);
        }
        let (moves, inventory) = self.move_reporter(number);
        let warm_ups = WarmUps {
            inventory,
            rack: membership.rack_id.clone(),
            max_replicas: usize::try_from(config.max_warmup_replicas).unwrap_or(0),
        };
        let (events, commands) =
            StreamsMembership::start_with(membership, Some(warm_ups)).map_err(|error| Error::Membership {
                message: error.to_string(),
            })?;
        let committer = Committer::start(
            &ids.stream_thread(number),
            consumer.wake_handle(),
            config::transaction_timeout_ms(config),
        )?;
        let dead_letters = lock(&inner.handlers).dead_letter_topic.clone();
        let properties = config::producer_properties(config, ids, number);
        let sizes = Sizes::new(&inner.plan, dead_letters.as_deref(), &properties);
        let cluster = inner.cluster(ids)?;
        let checks = (producer_config.get("transactional.id")).map(|id| {
            let commits = CommitChecks::new(&config.application_id, id, &sizes.written());
            let new_client = || ClusterTransactions::new(config, committed.target(), cluster.admin());
            Checks::start(
                ids.stream_thread(number),
                config.metrics_recording_level,
                commits,
                new_client,
            )
        });
        let clients = Clients {
            group_id: config.application_id.clone(),
            consumer,
            producer: None,
            buffer_metrics: BufferMetrics::new(&ids.stream_thread(number)),
            producer_logins: Default::default(),
            committer,
            purger: Purger::default(),
            markers,
            checks: checks.transpose()?,
            transactional: config.processing_guarantee == ProcessingGuarantee::ExactlyOnceV2,
            sizes,
            producer_config,
            cluster,
            has_written_drops: false,
            restorer: self.restorer(
                number,
                Arc::clone(&inner.queries),
                config.standby_update_max_bytes_per_second,
            ),
            committed,
            auditor,
            membership: commands,
            assignment: 0,
            producer_epoch: 0,
            sent_epoch: None,
            flushing_epoch: 0,
            took_ns: Vec::new(),
        };
        let conditions = Arc::clone(&inner.uncaught.recent.conditions);
        clients
            .cluster
            .limits()
            .on_expired_output(config.stop_on_expired_output);
        let (target, wake) = (clients.committed.target().clone(), clients.consumer.wake_handle());
        let progress = ProgressPoller::new(config, ids, number, target, wake, conditions);
        let joined_tables = Arc::clone(joined_tables);
        let shared = Arc::new(Shared::default());
        shared.query_queue.wake_by(clients.consumer.wake_handle());
        let (inner, shared_in, directory, globals) = (
            Arc::clone(inner),
            Arc::clone(&shared),
            Arc::clone(directory),
            Arc::clone(globals),
        );
        let (kept, report) = (Arc::clone(kept), report.clone());
        let (poll_ms, max_poll_interval_ms) = (config.poll_ms.max(1), config::max_poll_interval_ms(config));
        let level = config.metrics_recording_level;
        let inner_timeout_ms = config.task_timeout_ms;
        let name = ids.stream_thread(number);
        let thread_id = name.clone();
        let body = move || {
            // The core and its tasks are created here and never leave this thread.
            let clock = wall_clock();
            let mut parts = inner.parts(&directory, &globals);
            parts.kept = kept;
            parts.settings.call_runner = Some(inner.calls.runner(clients.consumer.wake_handle()));
            let mut core = StreamThreadCore::new(parts, clock.now_ms());
            core.set_guards(clients.auditor.settings.clone(), Arc::clone(&joined_tables.checks));
            core.set_end_time(inner.end_time_ms.get().copied());
            core.confirm_tasks_by(clients.membership.contact(config::session_timeout_ms(&inner.config)));
            let (plan, uncaught) = (Arc::clone(&inner.plan), Arc::clone(&inner.uncaught));
            let (shares, memory) = (Arc::clone(&inner.shares), *directory.memory());
            let controlled = Arc::clone(&inner.controlled);
            let inputs = Arc::clone(&inner.inputs);
            drop(inner);
            let metrics = ThreadMetrics::new(level, &thread_id, clock.now_ms(), Clock::now_ns());
            let thread = StreamThread {
                number,
                core,
                counts: Counts::new(&clients.producer_config),
                progress,
                joined_tables,
                clients,
                events,
                plan,
                inputs,
                shared: shared_in,
                report,
                clock,
                poll_ms,
                state: State::Created,
                polled_ns: 0,
                membership_has_ended: false,
                max_poll_interval_ms,
                next_publish_ms: 0,
                published_ns: Clock::now_ns(),
                deep_ms: 0,
                unresponsive_since_ms: None,
                task_timeout_ms: inner_timeout_ms,
                metrics,
                activity: ActivitySampler::default(),
                uncaught,
                share: shares.of(&memory),
                shares,
                memory,
                controlled,
                controls_seen: Seen::default(),
                moves,
            };
            thread.run();
        };
        let thread = std::thread::Builder::new().name(name.clone()).spawn(body);
        let thread = thread.map_err(|error| Error::Bug {
            what: format!("failed to start a stream thread: {error}"),
        })?;
        Ok(ThreadHandle {
            name,
            shared,
            thread: Some(thread),
            state: State::Rebalancing,
            ended: false,
            replacing: false,
            leaving: false,
        })
    }
}
