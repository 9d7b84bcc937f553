//! The handle that starts, monitors and closes an instance. Java: `KafkaStreams`.

use crate::snapshots::SnapshotStore;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, Weak};
use std::time::Duration;

use streams_core_client::client_set::ClientSet;
use streams_core_client::deadline::Deadline;
use tokio::sync::watch;

use super::inner::{Inner, ThreadHandle};
use crate::config::{GroupProtocol, StreamsConfig};
use crate::error::{Error, ProcessResult};
use crate::kafka::shell::clock::Clock;
use crate::kafka::shell::cluster::inputs::InputTopics;
use crate::kafka::shell::memory_quota::MemoryQuotas;
use crate::kafka::shell::state::State;
use crate::kafka::shell::sync::lock;
use crate::processor::ErrorHandlers;
use crate::query::HostInfo;
use crate::restore::StorePosition;
use crate::runtime::{CoreStatus, RestoreProgress, StreamThreadExceptionResponse};
use crate::topology::{
    InternalTopicDefaults, Topology, check_config, check_for_streams_group, order_warning, plan_of,
    unordered_output_warning,
};
use crate::{TaskId, config};

/// The status of one stream thread.
#[derive(Clone, Debug)]
pub struct ThreadMetadata {
    /// The thread's name.
    pub name: String,
    /// The thread's tasks, totals and memory; `None` before its first loop iteration. Updated every 100 ms and before
    /// each commit, so the counters cover every committed record.
    pub status: Option<CoreStatus>,
    /// The progress of running and queued restores, by task.
    pub restores: BTreeMap<TaskId, RestoreProgress>,
    /// The store positions of standby and restoring tasks. [`CoreStatus::standbys`] lists the standby tasks. Java:
    /// `ThreadMetadata.standbyTasks`.
    pub stores: BTreeMap<TaskId, Vec<StorePosition>>,
    /// Whether the thread has been unresponsive for `max.poll.interval.ms`, for example because user code does not
    /// return. If so, the group has reassigned its tasks and the other fields are stale.
    pub is_stuck: bool,
}

impl ThreadMetadata {
    /// Returns `true` if the thread has completed a loop iteration, is not [stuck](Self::is_stuck), runs all its tasks
    /// and has no input blocked by another producer's hanging transaction (see [`CoreStatus::hanging`]).
    #[must_use]
    pub fn is_ready(&self) -> bool {
        let works = |status: &CoreStatus| status.settled && status.hanging.is_empty();
        !self.is_stuck && self.status.as_ref().is_some_and(works)
    }
}

/// A handle for health probes. It does not keep the instance alive.
#[derive(Clone)]
pub struct Health(pub(super) Weak<Inner>);

impl Health {
    /// Returns `true` unless the instance has been closed, dropped or stopped by an error.
    #[must_use]
    pub fn is_live(&self) -> bool {
        let inner = self.0.upgrade();
        inner.is_some_and(|inner| {
            !matches!(
                *inner.state.borrow(),
                State::NotRunning | State::PendingError | State::Error
            )
        })
    }

    /// Returns `true` once [`KafkaStreams::start`] has restored the global stores and started the stream threads, or the
    /// warm-up of a rolling deploy. It does not depend on tasks or their restores, and stays `true` during rebalances.
    #[must_use]
    pub fn has_started(&self) -> bool {
        self.0.upgrade().is_some_and(|inner| lock(&inner.running).started)
    }

    /// Returns [`KafkaStreams::is_ready`], or `false` if the instance was dropped.
    #[must_use]
    pub fn is_ready(&self) -> bool {
        self.0.upgrade().is_some_and(|inner| inner.is_ready())
    }
}

impl Inner {
    /// Returns the set of all Kafka clients that were created from this instance's configuration.
    pub(super) fn clients(&self) -> Arc<ClientSet> {
        ClientSet::of(&self.config).unwrap_or_default()
    }

    fn metadata(&self) -> Vec<ThreadMetadata> {
        let running = lock(&self.running);
        running.threads.values().map(ThreadHandle::metadata).collect()
    }

    fn is_ready(&self) -> bool {
        if self.moves.awaits_switch() {
            return self.is_open();
        }
        *self.state.borrow() == State::Running
            && self.moves.has_warmed_up()
            && self.metadata().iter().all(ThreadMetadata::is_ready)
    }
}

/// An instance of an application: a topology with its threads and state.
///
/// ```no_run
/// # use streams_core::topology::Topology;
/// # use streams_core::config::{StreamsConfig};
/// # use streams_core::kafka::KafkaStreams;
/// # fn run(topology: Topology) -> Result<(), Box<streams_core::Error>> {
/// let config = StreamsConfig::new("billing", "localhost:9092").state_dir("/var/lib/billing");
/// let streams = KafkaStreams::new(topology, config)?;
/// streams.start()?;
/// // …
/// streams.close(std::time::Duration::from_secs(30));
/// # Ok(()) }
/// ```
///
/// Java counterpart: `org.apache.kafka.streams.KafkaStreams`.
pub struct KafkaStreams {
    pub(super) inner: Arc<Inner>,
    /// The application's copy. Clients that are created from it do not belong to this instance.
    config: StreamsConfig,
}

impl KafkaStreams {
    /// Creates an instance without starting it. Validates the configuration and topology, and reports all problems.
    ///
    /// # Errors
    /// [`Error::Config`] or [`Error::Topology`].
    pub fn new(topology: Topology, config: StreamsConfig) -> ProcessResult<Self> {
        let warnings = config.validate().map_err(|error| Error::Config {
            message: error.to_string(),
        })?;
        // The state directory logs this warning itself when it is opened, using the resolved path.
        for warning in warnings.iter().filter(|warning| warning.key != "state.dir") {
            tracing::warn!("{warning}");
        }
        let defaults = InternalTopicDefaults {
            replication_factor: i16::try_from(config.replication_factor).unwrap_or(-1),
            topic_configs: config::topic_configs(&config).clone(),
            window_store_additional_retention_ms: config.windowstore_changelog_additional_retention_ms,
        };
        let topology = topology.with_time_settings(&config);
        check_config(&topology, &config).map_err(Error::from)?;
        let group_protocol = match (check_for_streams_group(&topology), config.group_protocol) {
            (Ok(()), protocol) => protocol,
            (Err(_), GroupProtocol::Auto | GroupProtocol::Classic) => GroupProtocol::Classic,
            (Err(error), _) => return Err(Error::from(error).into()),
        };
        let plan = plan_of(&topology, &config.application_id, &defaults).map_err(Error::from)?;
        let warnings = [order_warning(&topology, &plan), unordered_output_warning(&topology)];
        for warning in warnings.into_iter().flatten() {
            tracing::warn!("{warning}");
        }
        let handlers = ErrorHandlers::of(&config);
        let threads = usize::try_from(config.num_stream_threads).unwrap_or(1);
        let mut own_config = config.clone();
        own_config.group_protocol = group_protocol;
        ClientSet::attach(&mut own_config);
        let (topology, plan) = (Arc::new(topology), Arc::new(plan));
        let inner = Inner {
            inputs: Arc::new(InputTopics::new(&topology, &plan, &config, defaults)),
            topology,
            plan,
            config: own_config,
            handlers: Mutex::new(Arc::new(handlers)),
            listener: Mutex::new(None),
            restore_listeners: Mutex::default(),
            snapshot_store: Mutex::default(),
            snapshot_totals: Arc::default(),
            state: watch::Sender::new(State::Created),
            running: Mutex::default(),
            error: Mutex::new(None),
            uncaught: Arc::default(),
            shares: Arc::new(MemoryQuotas::new(threads)),
            queries: Arc::default(),
            stores: std::sync::OnceLock::new(),
            controlled: Arc::default(),
            moves: Arc::default(),
            calls: Arc::default(),
            rolling_deploys: false.into(),
            deploy_check: std::sync::OnceLock::new(),
            ends: std::sync::OnceLock::new(),
            end_time_ms: std::sync::OnceLock::new(),
            finished: Mutex::new(None),
        };
        let own = config::application_endpoint(&inner.config);
        inner
            .queries
            .set_own_host(own.map(|(host, port)| HostInfo::new(host, port)));
        Ok(KafkaStreams {
            inner: Arc::new(inner),
            config,
        })
    }

    /// Returns the configuration. In [`Applications`](crate::kafka::Applications), it includes the memory share.
    #[must_use]
    pub fn config(&self) -> &StreamsConfig {
        &self.config
    }

    /// Sets the listener for state changes. Call it before [`start`](Self::start).
    pub fn set_state_listener(&self, listener: impl Fn(State, State) + Send + Sync + 'static) {
        *lock(&self.inner.listener) = Some(Arc::new(Box::new(listener)));
    }

    /// Replaces the configured error handlers. Call it before [`start`](Self::start). If `handlers` has no dead-letter
    /// topic, `errors.dead.letter.queue.topic.name` still applies.
    pub fn set_error_handlers(&self, mut handlers: ErrorHandlers) {
        let configured = self.inner.config.effective_dead_letter_topic();
        handlers.dead_letter_topic = handlers.dead_letter_topic.or_else(|| Some(configured.into()));
        handlers.log_record_content |= self.inner.config.log_record_content;
        let mut all = lock(&self.inner.handlers);
        *all = Arc::new(handlers);
        self.inner.controlled.handlers_of_code(&all);
        self.inner.inputs.set_dead_letter_topic(all.dead_letter_topic.clone());
    }

    /// Sets the handler for errors that end a stream thread. Call it before [`start`](Self::start). Without one the
    /// client stops, as in Java. It runs on the failing thread after the transaction is aborted, and receives a panic
    /// in a user closure as [`Error::Processing`]. Java: `setUncaughtExceptionHandler` (KIP-671).
    ///
    /// With `ReplaceThread`, the first replacement starts after half a second, and the delay doubles each time, up to
    /// one minute. The global thread is never replaced.
    ///
    /// Regardless of the handler, the client stops on the fifth failure of:
    ///
    /// - the same offset within an hour (the error identifies the record);
    /// - a store that is unreadable or inconsistent with its changelog;
    /// - a punctuator, unless it succeeds in between or an hour passes without a failure.
    ///
    /// Broker outages do not count.
    ///
    /// ```no_run
    /// # use streams_core::{Error, kafka::{KafkaStreams, StreamThreadExceptionResponse}};
    /// # fn set(streams: &KafkaStreams) -> Result<(), Box<Error>> {
    /// streams.set_uncaught_exception_handler(|error| match error {
    ///     Error::Timeout { .. } | Error::Kafka { .. } => StreamThreadExceptionResponse::ReplaceThread,
    ///     _ => StreamThreadExceptionResponse::ShutdownClient,
    /// })
    /// # }
    /// ```
    ///
    /// # Errors
    /// [`Error::Config`] if the instance has already started.
    pub fn set_uncaught_exception_handler(
        &self,
        handler: impl Fn(&Error) -> StreamThreadExceptionResponse + Send + Sync + 'static,
    ) -> ProcessResult {
        if self.state() != State::Created {
            return Err(Box::new(Error::Config {
                message: format!(
                    "the handler must be set before the instance starts; its state is {}",
                    self.state()
                ),
            }));
        }
        self.inner.uncaught.set(Box::new(handler));
        Ok(())
    }

    /// Opens the state directory, restores the global stores and starts the stream threads. Returns once the threads
    /// are running; they receive their tasks with the group's first assignment.
    ///
    /// # Errors
    /// Fails on a second call, or if a resource cannot be opened or reached, which puts the instance in error.
    pub fn start(&self) -> ProcessResult {
        if !self.inner.become_state(State::Rebalancing) {
            return Err(Box::new(Error::Config {
                message: format!("an instance can be started only once; its state is {}", self.state()),
            }));
        }
        self.inner.start().inspect_err(|_| self.inner.undo_start())
    }

    /// Returns the instance's state.
    #[must_use]
    pub fn state(&self) -> State {
        *self.inner.state.borrow()
    }

    /// Returns `true` if the instance is running and every thread is [ready](ThreadMetadata::is_ready). Use it for a
    /// readiness probe. A new instance of a classic group is not running until its share of the tasks has moved to it, and
    /// not ready until its standbys have caught up or stalled. With `deploy.switch.at.half`, an instance is also ready while
    /// it waits with a warm share for the rest of a [rolling deploy](Self::enable_rolling_deploys).
    #[must_use]
    pub fn is_ready(&self) -> bool {
        self.inner.is_ready()
    }

    /// Returns a handle for health probes that may outlive the instance.
    #[must_use]
    pub fn health(&self) -> Health {
        Health(Arc::downgrade(&self.inner))
    }

    /// Returns a receiver for watching the state from async code.
    #[must_use]
    pub fn state_changes(&self) -> watch::Receiver<State> {
        self.inner.state.subscribe()
    }

    /// Blocks until `wanted` accepts the state. Returns `false` if `timeout` elapses first.
    pub fn wait_for(&self, timeout: Duration, wanted: impl Fn(State) -> bool) -> bool {
        let clock = Clock::new();
        let end_ms = clock
            .now_ms()
            .saturating_add(i64::try_from(timeout.as_millis()).unwrap_or(i64::MAX));
        loop {
            if wanted(self.state()) {
                return true;
            }
            if clock.now_ms() >= end_ms {
                return false;
            }
            std::thread::park_timeout(Duration::from_millis(2));
        }
    }

    /// Returns the error that stopped the instance, if any.
    #[must_use]
    pub fn error(&self) -> Option<Arc<Error>> {
        lock(&self.inner.error).clone()
    }

    /// Returns the status of each stream thread. Java: `metadataForLocalThreads`.
    #[must_use]
    pub fn threads(&self) -> Vec<ThreadMetadata> {
        self.inner.metadata()
    }

    /// Starts another stream thread and returns its name, or `None` unless the instance is running or rebalancing. The
    /// thread gets the lowest free number, an equal share of the caches, and tasks with the next assignment. May be
    /// called from any thread. The count is not persisted: the next start uses `num.stream.threads`.
    ///
    /// ```no_run
    /// # fn run(streams: &streams_core::kafka::KafkaStreams) -> Result<(), Box<streams_core::Error>> {
    /// if let Some(name) = streams.add_stream_thread()? {
    ///     println!("{name} takes its share");
    /// }
    /// # Ok(()) }
    /// ```
    ///
    /// Java: `addStreamThread` (KIP-663).
    ///
    /// # Errors
    /// Fails if the thread's clients cannot be created or its identity cannot be stored. Other threads keep running.
    pub fn add_stream_thread(&self) -> ProcessResult<Option<String>> {
        self.inner.add_thread()
    }

    /// Stops one stream thread, which commits, releases its tasks and leaves the group. Returns its name once it has
    /// stopped, or `None` if there is no thread or the instance is neither running nor rebalancing.
    ///
    /// Its cache share goes to the other threads. A stream thread that calls this stops another thread, or itself
    /// (without waiting) if it is the only one. An instance without threads keeps its state, so you can add threads
    /// later.
    ///
    /// Java: `removeStreamThread` (KIP-663).
    ///
    /// # Errors
    /// [`Error::Timeout`] if the thread has not stopped within `timeout`. Its shutdown continues.
    pub fn remove_stream_thread(&self, timeout: Duration) -> ProcessResult<Option<String>> {
        self.inner.remove_thread(timeout)
    }

    /// Returns the process id of this instance, or `None` before it starts.
    #[must_use]
    pub fn process_id(&self) -> Option<String> {
        lock(&self.inner.running)
            .directory
            .as_ref()
            .map(|directory| directory.identity().process_id.clone())
    }

    /// Finishes the current records, commits, leaves the group and stops. Returns `true` if that completes within
    /// `timeout`: the stores are closed and the threads of all Kafka clients have ended, so the process may exit.
    /// Otherwise, or if a state listener is the caller, the shutdown continues in the background.
    ///
    /// A producer whose commit still waits for an unreachable coordinator is not waited for. It ends in the background.
    ///
    /// Close every instance before the process exits. Otherwise the exit is an ordinary crash for state and offsets. On
    /// Linux with glibc it keeps its status, but skips static destructors and earlier `atexit` handlers. Elsewhere,
    /// RocksDB's static destructors run while its threads may be working, which can kill the process with a signal.
    pub fn close(&self, timeout: Duration) -> bool {
        let deadline = Deadline::after_ms(milliseconds(timeout));
        self.begin_close(timeout);
        let may_wait = self.state().is_final() || !self.inner.is_in_listener();
        may_wait
            && self.wait_for(timeout, State::is_final)
            && self
                .inner
                .clients()
                .wait_destroyed(Duration::from_millis(deadline.remaining_ms()))
    }

    /// Closes the instance like [`close`](Self::close), without blocking an async worker thread.
    pub async fn close_async(&self, timeout: Duration) -> bool {
        let mut changes = self.state_changes();
        self.begin_close(timeout);
        let closed = async {
            let _ = changes.wait_for(|state| state.is_final()).await;
            while !self.inner.clients().wait_destroyed(Duration::ZERO) {
                tokio::time::sleep(Duration::from_millis(10)).await;
            }
        };
        tokio::time::timeout(timeout, closed).await.is_ok()
    }

    fn begin_close(&self, timeout: Duration) {
        let state = self.state();
        self.inner.become_state(State::PendingShutdown);
        self.inner.stop_threads_within(milliseconds(timeout));
        if state == State::Created {
            self.inner.become_state(State::NotRunning);
        }
    }
}

/// Converts a timeout to milliseconds. The result is at least 1, because 0 means unspecified.
fn milliseconds(timeout: Duration) -> u64 {
    u64::try_from(timeout.as_millis()).unwrap_or(u64::MAX).max(1)
}

impl Drop for KafkaStreams {
    /// Signals an unclosed instance to stop, like [`close`](KafkaStreams::close) without waiting.
    fn drop(&mut self) {
        if self.inner.is_open() {
            self.inner.become_state(State::PendingShutdown);
        }
        self.inner.stop_threads();
    }
}

impl KafkaStreams {
    /// Sets the store for task snapshots, so that a host without state can start from a snapshot instead of the entire
    /// changelog. Call it before [`start`](Self::start). Snapshots are saved every `snapshot.interval.ms`.
    ///
    /// `streams-snapshots` implements it for a directory or any other object store. Not in Java.
    ///
    /// # Errors
    /// [`Error::Config`](crate::Error::Config) if the instance has already started.
    pub fn set_snapshot_store(&self, store: impl SnapshotStore + 'static) -> ProcessResult {
        self.check_not_started()?;
        *lock(&self.inner.snapshot_store) = Some(Arc::new(store));
        Ok(())
    }

    /// Returns the time (Unix epoch milliseconds) up to which the on-disk stores of all running tasks are saved in the
    /// [snapshot store](Self::set_snapshot_store), or `None` while a task has no snapshot from this instance.
    #[must_use]
    pub fn snapshots_until_ms(&self) -> Option<i64> {
        self.inner.snapshot_totals.until_ms()
    }
}
