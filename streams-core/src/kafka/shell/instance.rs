//! The internals of an instance: the state directory, the global thread, the stream threads and their supervisor.

pub(super) mod bounded_run;
pub(super) mod calls;
pub(super) mod cleaner;
mod closed_state;
mod inner;
pub(super) mod lags;
pub(super) mod launch;
pub(crate) mod operate;
pub(super) mod overview;
pub(crate) mod queries;
pub(super) mod replicas;
pub(super) mod restores;
mod rolling;
mod scale_in;
pub(super) mod stale_members;
pub(super) mod streams;
pub(super) mod supervise;
pub(super) mod threads;

use super::sync::lock;
use inner::Inner;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::sync::mpsc::{Sender, channel};

use streams_state::{IdentityOrigin, MemoryBudget, StateDirectory, StateDirectoryConfig};

use super::clock::Clock;
use super::cluster::admin;
use super::cluster::dropped_records::DroppedRecordsTopic;
use super::cluster::internal_topics::InternalTopics;
use super::cluster::{Cluster, topics_of};
use super::memory_pressure::InstanceLimit;
use super::restore::global::{self};
use super::restore::snapshots::{Opener, Snapshots};
use super::state::State;
use super::target::{group_target, with_tokens};
use super::thread::ThreadEvent;
use super::thread::client_queues::ClientQueues;
use super::thread::committed::{InputCheck, SharedHistory};
use super::thread::joined_tables::JoinedTables;
use crate::config;
use crate::config::{ClientIds, OffsetReset, tracing_of};
use crate::error::{Error, ProcessResult, bug, catch_user};
use crate::inspect::doctor::InputNeeds;
use crate::metrics::describe;
use crate::metrics::meters::Recording;
use crate::runtime::{CoreParts, GlobalState, ResetTo, RuntimeSettings};
use crate::stores::GlobalStores;
use crate::topics::Topics;
use launch::Launcher;
use replicas::{ReplicaWatch, SavepointAge};
use restores::Restores;
use rolling::Rollout;
use streams_core_engine::partitioning::JoinChecks;
use streams_core_engine::publish::{ClientMetrics, ReplicaMetrics};
use supervise::Supervisor;

/// How long a start that needs no brokers waits for them, in milliseconds.
const START_WAIT_MS: u64 = 2_000;

impl Inner {
    /// Changes the state if the transition is valid, and notifies the listener.
    pub(super) fn become_state(&self, next: State) -> bool {
        let mut old = None;
        self.state.send_if_modified(|state| {
            let allowed = state.can_become(next);
            if allowed {
                old = Some(*state);
                *state = next;
            }
            allowed
        });
        if let Some(old) = old {
            tracing::info!(from = %old, to = %next, "state changed");
            // Call it outside the lock, because the listener may close the instance.
            let listener = lock(&self.listener).clone();
            if let Some(listener) = listener {
                // This runs on the threads that start, supervise and close the instance. A panic would leave the other
                // threads unsupervised.
                if let Err(panic) = catch_user(|| listener(next, old)) {
                    let message = panic.to_string();
                    tracing::error!(message, "the state listener panicked; the instance keeps running");
                }
            }
        }
        old.is_some()
    }

    pub(super) fn start(self: &Arc<Self>) -> ProcessResult {
        let directory = self.open_directory()?;
        let limit = InstanceLimit::add(directory.memory().total());
        let ids = ClientIds::new(&self.config, &directory.identity().process_id);
        let mut cluster = self.cluster(&ids)?;
        // An OAuth token is shared only while a client exists, so the check must follow the admin client.
        self.check_request_versions(&ids)?;
        (self.inputs).watch(format!("{}-patterns", ids.client_id()), cluster.admin())?;
        let inputs = self.inputs.current();
        let short_session_ms = lock(&self.running).short_session_ms;
        let topics = Arc::new(InternalTopics::new(
            Arc::clone(&self.inputs),
            &self.config,
            &ids,
            short_session_ms,
        ));
        let restores = self.follow_restores(&directory, &ids)?;
        // One reads the disk while the other waits for the brokers.
        let rollout = std::thread::scope(|scope| {
            let finder = std::thread::Builder::new().name(format!("{}-state", ids.client_id()));
            if finder
                .spawn_scoped(scope, || self.find_closed_state(&directory))
                .is_err()
            {
                self.find_closed_state(&directory);
            }
            Rollout::prepare(self, &directory, &ids, &cluster, &topics)
        })?;
        describe();
        self.keep_snapshots(&directory, &ids);
        let (report, reports) = channel();
        let globals = self.start_global(&directory, &mut cluster, &ids, &report)?;
        let replicas = self.watch_replicas(&cluster, &ids);
        lock(&self.running).replicas = Some(replicas);
        let threads = usize::try_from(self.config.num_stream_threads).unwrap_or(1);
        stale_members::let_go(&self.config, &ids, &directory, threads);
        let level = self.config.metrics_recording_level;
        let metrics = ClientMetrics::new(level, ids.client_id(), &self.config.application_id);
        let supervisor = std::thread::Builder::new().name(format!("{}-supervisor", ids.client_id()));
        let queues = ClientQueues::for_cluster(directory.memory(), threads, &inputs.plan, &cluster);
        let launcher = Launcher {
            queues,
            kept: Arc::default(),
            history: Arc::new(SharedHistory::new(
                Arc::clone(&directory),
                InputCheck::new(&inputs.topology, &inputs.plan),
                restores,
                Arc::clone(cluster.conditions()),
            )),
            joined_tables: Arc::new(JoinedTables::new(
                JoinChecks::new(&inputs.topology, &inputs.plan),
                &self.config,
            )),
            topics,
            rollout: rollout.clone(),
            inner: Arc::clone(self),
            directory,
            ids,
            globals,
            report,
        };
        lock(&self.running).orders = Some(launcher.report.clone());
        // The old version processes until here, so restoring the global stores adds nothing to the pause.
        let warms_up = rollout.map_or(Ok(false), |rollout| rollout.needs_warm_up())?;
        if !warms_up {
            launcher.start_all(None)?;
        }
        let warm_up = warms_up.then_some(cluster);
        let supervisor = supervisor.spawn(move || {
            Supervisor::new(launcher, metrics).run(warm_up, &reports);
            drop(limit);
        });
        let supervisor = supervisor.map_err(|error| bug(format!("failed to start the supervisor thread: {error}")))?;
        lock(&self.running).supervisor = Some(supervisor);
        lock(&self.running).started = true;
        Ok(())
    }

    /// Fails if the brokers respond, and lack a request version that transactions need.
    fn check_request_versions(&self, ids: &ClientIds) -> ProcessResult {
        if self.config.processing_guarantee == crate::config::ProcessingGuarantee::AtLeastOnce {
            return Ok(());
        }
        let mut target = group_target(&self.config, ids, 1)?;
        target.request_timeout_ms = START_WAIT_MS;
        let requirements = &crate::membership::codec::requirements::TRANSACTION_REQUESTS;
        let missing = crate::kafka::group::unmet_requirements(&target, requirements);
        if missing.is_empty() {
            return Ok(());
        }
        Err(Box::new(Error::Kafka {
            what: "starting with exactly-once".to_owned(),
            code: "UNSUPPORTED_VERSION".to_owned(),
            message: format!(
                "the brokers do not offer {}; use brokers that do, or set processing.guarantee=at_least_once",
                missing.join(", ")
            ),
        }))
    }

    /// Creates a source of metadata that also prepares the application's own topics.
    fn cluster(&self, ids: &ClientIds) -> ProcessResult<Cluster> {
        let admin = admin(with_tokens(&self.config, self.config.admin_properties(ids)))?;
        let dropped_records = DroppedRecordsTopic::of(&self.config, &lock(&self.handlers));
        Ok(Cluster::new(admin, &self.uncaught.recent.conditions).with_dropped_records(dropped_records))
    }

    /// Checks for a restore before the global stores and a rolling deploy use the directory. If the brokers do not respond, the
    /// stream threads check later.
    fn follow_restores(&self, directory: &Arc<StateDirectory>, ids: &ClientIds) -> ProcessResult<Arc<Restores>> {
        let restores = Arc::new(Restores::new(&self.config, directory));
        let mut target = group_target(&self.config, ids, 1)?;
        target.request_timeout_ms = START_WAIT_MS;
        if directory.identity().origin == IdentityOrigin::Created && !self.rolling_deploys.load(Ordering::Relaxed) {
            return Ok(restores);
        }
        if let Err(failure) = restores.check_once(&target)? {
            tracing::debug!(
                cause = failure.message,
                "failed to check for the restore of a savepoint"
            );
        }
        Ok(restores)
    }

    fn watch_replicas(&self, cluster: &Cluster, ids: &ClientIds) -> ReplicaWatch {
        let config = &self.config;
        let dead_letters = config.effective_dead_letter_topic();
        let inputs = self.inputs.current();
        let topics = topics_of(&inputs.plan)
            .into_iter()
            .map(str::to_owned)
            .chain([dead_letters]);
        let metrics = ReplicaMetrics::new(config.metrics_recording_level, ids.client_id(), &config.application_id);
        ReplicaWatch::start(
            format!("{}-replicas", ids.client_id()),
            cluster.admin().clone(),
            topics.collect(),
            InputNeeds::of(&inputs.topology, &inputs.plan, false),
            Arc::clone(cluster.conditions()),
            metrics,
            SavepointAge::new(config, ids),
        )
    }

    fn keep_snapshots(&self, directory: &Arc<StateDirectory>, ids: &ClientIds) {
        let Some(store) = lock(&self.snapshot_store).clone() else {
            return;
        };
        let (application_id, totals) = (self.config.application_id.clone(), Arc::clone(&self.snapshot_totals));
        let (snapshots, end) = Snapshots::new(store, application_id, Arc::clone(directory), totals);
        let (name, queries) = (format!("{}-snapshots", ids.client_id()), Arc::clone(&self.queries));
        snapshots.keep_saving(name, self.config.snapshot_interval_ms, queries);
        lock(&self.running).snapshots = Some((snapshots, end));
    }

    fn open_directory(&self) -> ProcessResult<Arc<StateDirectory>> {
        let memory = self
            .config
            .memory_max_bytes
            .and_then(|bytes| u64::try_from(bytes).ok())
            .map_or_else(MemoryBudget::detect, MemoryBudget::of);
        let memory = match self
            .config
            .statestore_cache_max_bytes
            .and_then(|bytes| u64::try_from(bytes).ok())
        {
            Some(caches) => memory.with_caches(caches),
            None => memory,
        };
        let mut config = StateDirectoryConfig::new(&self.config.state_dir, &self.config.application_id);
        config.process_id.clone_from(&self.config.process_id);
        config.memory = memory;
        config.statistics = self.config.metrics_recording_level >= crate::metrics::RecordingLevel::Debug;
        let directory = StateDirectory::open(config).map_err(|source| Error::State {
            task: "this process".to_owned(),
            source,
        })?;
        lock(&self.running).directory = Some(Arc::clone(&directory));
        Ok(directory)
    }

    fn settings(&self, directory: &StateDirectory) -> RuntimeSettings {
        let share = self.shares.of(directory.memory());
        RuntimeSettings {
            guarantee: self.config.processing_guarantee,
            tracing: tracing_of(&self.config),
            commit_interval_ms: self.config.effective_commit_interval_ms(),
            commit_adaptive: self.config.commit_adaptive,
            commit_pipelined: self.config.commit_pipelined,
            max_task_idle_ms: self.config.max_task_idle_ms,
            buffered_records_per_partition: usize::try_from(self.config.buffered_records_per_partition)
                .unwrap_or(1_000),
            transaction_timeout_ms: config::transaction_timeout_ms(&self.config),
            task_timeout_ms: self.config.task_timeout_ms,
            purge_interval_ms: self.config.repartition_purge_interval_ms,
            cache_bytes: share.cache_bytes,
            max_uncommitted_bytes: share.uncommitted_bytes,
            recording: Recording {
                level: self.config.metrics_recording_level,
                clock_ns: Some(Clock::now_ns),
            },
            reset: match config::offset_reset(&self.config) {
                OffsetReset::Earliest => Some(ResetTo::Earliest),
                OffsetReset::Latest => Some(ResetTo::Latest),
                OffsetReset::ByDuration(duration) => Some(ResetTo::ByDuration(duration)),
                OffsetReset::None => None,
            },
            ends: self.ends.get().cloned(),
            ..RuntimeSettings::default()
        }
    }

    pub(super) fn parts(&self, directory: &Arc<StateDirectory>, globals: &Arc<GlobalStores>) -> CoreParts {
        let settings = self.settings(directory);
        let running = lock(&self.running);
        let opener = Opener {
            directory: Arc::clone(directory),
            snapshots: running.snapshots.as_ref().map(|(snapshots, _)| Arc::clone(snapshots)),
        };
        drop(running);
        let inputs = self.inputs.current();
        CoreParts {
            settings,
            topology: Arc::clone(&inputs.topology),
            plan: Arc::clone(&inputs.plan),
            topics: Arc::new(Topics::new(&self.config.application_id)),
            handlers: Arc::clone(&lock(&self.handlers)),
            globals: Arc::clone(globals),
            opener: Box::new(opener),
            kept: Arc::default(),
            queries: Arc::clone(&self.queries),
        }
    }

    fn start_global(
        self: &Arc<Self>,
        directory: &Arc<StateDirectory>,
        cluster: &mut Cluster,
        ids: &ClientIds,
        report: &Sender<ThreadEvent>,
    ) -> ProcessResult<Arc<GlobalStores>> {
        let parts = self.parts(directory, &Arc::default());
        let Some(state) = GlobalState::open(&parts)? else {
            return Ok(Arc::default());
        };
        let globals = Arc::new(state.readers(&self.plan));
        let consumer = with_tokens(&self.config, config::global_consumer_properties(&self.config, ids));
        let (report, uncaught) = (report.clone(), Arc::clone(&self.uncaught));
        let failed = move |error| {
            let reaction = Some(uncaught.react(0, error, Clock::new().now_ms()));
            let _ = report.send(ThreadEvent::Ended { thread: 0, reaction });
        };
        let thread = global::start(
            (parts, Arc::clone(&self.controlled), Arc::clone(&self.uncaught)),
            state,
            cluster,
            consumer,
            ids.global_thread(),
            self.config.task_timeout_ms,
            failed,
        )?;
        lock(&self.running).global = Some(thread);
        Ok(globals)
    }
}
