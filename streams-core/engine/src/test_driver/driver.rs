//! The test driver: one instance with one thread, an in-memory broker and a manually advanced clock.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use super::LogRecord;
use super::backlog::{Backlog, FETCH_RECORDS};
use super::broker::MemoryBroker;
use super::restart::{Crashes, Disk, ProcessSeed};
use super::shell::MemoryShell;
use crate::config::{ProcessingOrder, StreamsConfig, tracing_of};
use crate::dead_letters::details::dropped_records_topic;
use crate::error::{Error, ProcessResult, bug};
use crate::fetch::{Fetched, PartitionBatch};
use crate::metrics::{ProblemCount, sum_problems};
use crate::murmur2::partition_for_key;
use crate::processor::ErrorHandlers;
use crate::runtime::{Effect, GlobalCore, GlobalState, RuntimeSettings, StreamThreadCore};
use crate::topics::Topics;
use crate::topology::{InternalTopicDefaults, TimeSettings, Topology, TopologyPlan, plan_of};
use crate::{Headers, TopicPartition};

/// The options of a test driver. The defaults are those of [`StreamsConfig`], with no record cache, the clock at 0 and one
/// partition per topic.
#[derive(Clone)]
pub struct DriverOptions {
    /// `application.id`.
    pub application_id: String,
    /// The settings of the stream thread.
    pub settings: RuntimeSettings,
    /// The order of processing, which [`of`](Self::of) sets. `None` keeps that of [`Topology::with_time_settings`], or the default.
    /// Under at-most-once, that default is arrival order.
    pub time: Option<TimeSettings>,
    /// The error handlers.
    pub handlers: Arc<ErrorHandlers>,
    /// Partition counts by topic; the default is 1. Also list the topics that the topology does not name: those that
    /// `to_dynamic` chooses and those that match a pattern.
    pub partitions: BTreeMap<String, i32>,
    /// The initial wall-clock time, in milliseconds since the Unix epoch.
    pub now_ms: i64,
    /// Whether everything is committed after each record, as Java's driver does.
    pub commit_each: bool,
}

impl Default for DriverOptions {
    fn default() -> Self {
        DriverOptions {
            application_id: "app".to_owned(),
            settings: RuntimeSettings {
                cache_bytes: 0,
                ..RuntimeSettings::default()
            },
            time: None,
            handlers: Arc::default(),
            partitions: BTreeMap::new(),
            now_ms: 0,
            commit_each: true,
        }
    }
}

impl DriverOptions {
    /// Takes every setting that affects results from `config`, such as the order of processing, the guarantee and the handlers.
    /// The record cache is off unless `statestore.cache.max.bytes` is set, so that a test sees every update.
    ///
    /// ```
    /// use streams_core::{config::{OnError, StreamsConfig}, test_driver::DriverOptions};
    /// let config = StreamsConfig::new("billing", "localhost:9092").processing_exception_handler(OnError::Continue);
    /// assert_eq!(DriverOptions::of(&config).application_id, "billing");
    /// ```
    ///
    /// Java counterpart: `new TopologyTestDriver(topology, properties)`.
    #[must_use]
    pub fn of(config: &StreamsConfig) -> Self {
        let defaults = DriverOptions::default();
        let cache_bytes = config.statestore_cache_max_bytes.unwrap_or(0);
        DriverOptions {
            application_id: config.application_id.clone(),
            time: Some(TimeSettings::of(config)),
            handlers: Arc::new(ErrorHandlers::of(config)),
            settings: RuntimeSettings {
                guarantee: config.processing_guarantee,
                tracing: tracing_of(config),
                max_task_idle_ms: config.max_task_idle_ms,
                cache_bytes: usize::try_from(cache_bytes).unwrap_or(0),
                ..defaults.settings
            },
            ..defaults
        }
    }
}

/// A driver that feeds the production engine record by record, without a broker.
///
/// Write typed records with [`TestInput`](super::TestInput) and read them with [`TestOutput`](super::TestOutput). The
/// byte-level methods here are for testing malformed input. Inspect stores with [`key_value`](Self::key_value),
/// [`key_values`](Self::key_values) and [`window_value`](Self::window_value). The wall clock advances only when you
/// move it, and stream time advances with the records. In log-time order, a piped timestamp is the record's log time, and
/// time also passes up to the wall clock.
///
/// The topology's topics exist from the start, with one partition unless [`DriverOptions::partitions`] overrides that.
/// The driver commits after each record ([`DriverOptions::commit_each`]). A failure in user code is returned by the
/// call that piped the record.
///
/// The order of processing is that of production: event time, unless the settings that you pass to
/// [`DriverOptions::of`] choose another. The wall clock starts at 0. Except in log-time order, the
/// driver checks `max.time.ahead.ms` only if you set `DriverOptions::now_ms`. Internal topics are accessible by their
/// full names, `<application.id>-…`.
///
/// Java counterpart: `TopologyTestDriver`.
pub struct TopologyTestDriver {
    pub(super) core: StreamThreadCore,
    pub(super) global: Option<GlobalCore>,
    pub(super) shell: MemoryShell,
    pub(super) broker: MemoryBroker,
    pub(super) can_restart: bool,
    pub(super) process: ProcessSeed,
    pub(super) now_ms: i64,
    pub(super) crashes: Crashes,
    commit_each: bool,
    passed_ms: Option<i64>,
    /// Piped records stay in their topics.
    is_suspended: bool,
    read: BTreeMap<(String, i32), i64>,
}

impl TopologyTestDriver {
    /// Creates a driver, with all topics created and all tasks running.
    ///
    /// # Errors
    /// Fails if the topology cannot be run, or if its order does not support the guarantee.
    pub fn new(topology: &Topology, mut options: DriverOptions) -> ProcessResult<Self> {
        if options.handlers.dead_letter_topic.is_none() {
            let topic = dropped_records_topic(&options.application_id);
            Arc::make_mut(&mut options.handlers).dead_letter_topic = Some(topic.into());
        }
        let mut topology = topology.with_topics(options.partitions.keys().map(String::as_str));
        let guarantee = options.settings.guarantee;
        topology.time = options.time.unwrap_or(topology.time.or_production_defaults(guarantee));
        topology.time.check_guarantee(guarantee).map_err(Error::from)?;
        // No producer is slow here, and a clock that was not set is no reference for the future. A log time is one.
        topology.time.max_input_delay_ms = -1;
        if options.now_ms == 0 && topology.time.order != ProcessingOrder::LogTime {
            topology.time.max_time_ahead_ms = i64::MAX;
        }
        let plan = Arc::new(
            plan_of(&topology, &options.application_id, &InternalTopicDefaults::default()).map_err(Error::from)?,
        );
        let mut broker = MemoryBroker::default();
        let topics = Arc::new(make_topics(&plan, &options, &mut broker)?);
        let mut process = ProcessSeed {
            application_id: options.application_id.clone(),
            settings: options.settings,
            topology: Arc::new(topology),
            plan: Arc::clone(&plan),
            topics: Arc::clone(&topics),
            handlers: options.handlers,
            globals: Arc::default(),
            tasks: Vec::new(),
            queries: Arc::default(),
            partitions: options.partitions,
            disk: Disk::Lost,
        };
        let global_state = GlobalState::open(&process.parts())?;
        if let Some(state) = &global_state {
            process.globals = Arc::new(state.readers(&plan));
        }
        let mut logs = Vec::new();
        for global in &plan.global {
            let partitions = 0..broker.partitions(&global.topic).unwrap_or(1);
            logs.extend(partitions.map(|partition| (TopicPartition::new(&*global.topic, partition), 0, 0)));
        }
        let global = global_state
            .map(|state| GlobalCore::new(&process.parts(), state, &logs, options.now_ms))
            .transpose()?;
        let tasks = plan.resolve(|topic| topics.partitions(topic)).map_err(Error::from)?;
        process.tasks = tasks.task_ids().collect();
        let (core, shell) = process.start(options.now_ms);
        let mut driver = TopologyTestDriver {
            core,
            global,
            shell,
            broker,
            can_restart: true,
            process,
            now_ms: options.now_ms,
            crashes: Crashes::default(),
            commit_each: options.commit_each,
            passed_ms: None,
            is_suspended: false,
            read: BTreeMap::new(),
        };
        driver.run_until_idle()?;
        Ok(driver)
    }

    /// Pipes one serialized record and processes everything that results from it. `timestamp_ms` is event time.
    ///
    /// # Errors
    /// Fails if the topology fails. The driver then behaves like a failed stream thread.
    pub fn pipe(
        &mut self,
        topic: &str,
        key: Option<&[u8]>,
        value: Option<&[u8]>,
        timestamp_ms: i64,
        headers: &Headers,
    ) -> ProcessResult {
        self.append(topic, key, value, timestamp_ms, headers)?;
        self.run_until_idle()
    }

    /// Pipes a batch of keys, values and event times. All are appended before the first is processed, so tasks with
    /// several inputs choose among them by event time. This is much faster than piping them one by one.
    ///
    /// # Errors
    /// As [`pipe`](Self::pipe).
    pub fn pipe_all<'r>(
        &mut self,
        topic: &str,
        records: impl IntoIterator<Item = (Option<&'r [u8]>, Option<&'r [u8]>, i64)>,
    ) -> ProcessResult {
        for (key, value, timestamp_ms) in records {
            self.append(topic, key, value, timestamp_ms, Headers::empty())?;
        }
        self.run_until_idle()
    }

    /// Pipes a backlog: the records that `pipe` sends stay in their topics until it returns, and are then processed together, as
    /// after an outage.
    ///
    /// # Errors
    /// Returns the error from `pipe`, or from processing the backlog.
    pub fn with_backlog(&mut self, pipe: impl FnOnce(&mut Self) -> ProcessResult) -> ProcessResult {
        let was_suspended = std::mem::replace(&mut self.is_suspended, true);
        let piped = pipe(self);
        self.is_suspended = was_suspended;
        piped.and_then(|()| self.run_until_idle())
    }

    /// Returns the number of records that arrived after their source time had passed, in event-time or log-time order.
    #[must_use]
    pub fn out_of_order_records(&self) -> u64 {
        self.core
            .task_meters()
            .map(|(_, meters)| meters.out_of_order_records())
            .sum()
    }

    /// Writes one record to a topic. Records of global tables are applied immediately.
    pub(super) fn append(
        &mut self,
        topic: &str,
        key: Option<&[u8]>,
        value: Option<&[u8]>,
        timestamp_ms: i64,
        headers: &Headers,
    ) -> ProcessResult {
        let count = self.broker.partitions(topic).ok_or_else(|| self.no_topic(topic))?;
        let partition = key.map_or(0, |key| partition_for_key(key, count));
        let record = LogRecord {
            offset: 0,
            timestamp_ms,
            key: key.map(<[u8]>::to_vec),
            value: value.map(<[u8]>::to_vec),
            headers: headers.clone(),
        };
        self.append_to(&TopicPartition::new(topic, partition), &record)
    }

    fn append_to(&mut self, topic_partition: &TopicPartition, record: &LogRecord) -> ProcessResult {
        let (key, value, timestamp_ms) = (record.key.as_deref(), record.value.as_deref(), record.timestamp_ms);
        let log = self
            .broker
            .log_mut(topic_partition)
            .ok_or_else(|| bug("a partition of the topic is missing"))?;
        let offset = log.append(record.clone(), None);
        if let Some(global) = &mut self.global {
            let id = global
                .assignments()
                .iter()
                .find(|a| a.topic_partition == *topic_partition)
                .map(|a| a.id);
            if let Some(id) = id {
                let mut batch = PartitionBatch::new(id, 0);
                let headers = record
                    .headers
                    .iter()
                    .map(|header| (&*header.key, header.value.as_deref()));
                if !batch.push(offset, timestamp_ms, -1, key, value, headers) {
                    return Err(bug("a record does not fit into a batch"));
                }
                let now_ms = match self.process.topology.time.order {
                    ProcessingOrder::LogTime => self.now_ms.max(timestamp_ms),
                    _ => self.now_ms,
                };
                global.apply(&mut vec![Fetched::Records(batch)], now_ms)?;
            }
        }
        Ok(())
    }

    /// Shuts down gracefully: commits, closes the tasks and calls each processor's
    /// [`close`](crate::processor::Processor::close). Dropping the driver instead is like killing the process. Java:
    /// `close`.
    ///
    /// # Errors
    /// Fails if the commit fails.
    pub fn close(mut self) -> ProcessResult {
        let left = crate::runtime::GroupIdentity {
            member_id: "driver".to_owned(),
            member_epoch: 2,
        };
        self.core.on_assigned(left, []);
        self.run_until_idle()
    }

    /// Advances the wall clock and runs the wall-clock punctuations and the `commit.interval.ms` commit if they are
    /// due. Stream time does not change, except in log-time order. Java: `advanceWallClockTime`.
    ///
    /// # Errors
    /// Fails if the topology fails.
    pub fn advance_wall_clock_time(&mut self, by: Duration) -> ProcessResult {
        self.advance_wall_clock_ms(i64::try_from(by.as_millis()).unwrap_or(i64::MAX))
    }

    /// Like [`advance_wall_clock_time`](Self::advance_wall_clock_time), in milliseconds.
    ///
    /// # Errors
    /// Fails if the topology fails.
    pub fn advance_wall_clock_ms(&mut self, by_ms: i64) -> ProcessResult {
        self.now_ms = self.now_ms.saturating_add(by_ms);
        self.run_until_idle()
    }

    /// Returns the wall-clock time, in milliseconds since the Unix epoch.
    #[must_use]
    pub fn now_ms(&self) -> i64 {
        self.now_ms
    }

    /// Returns a topic's next unread committed record as bytes, partition by partition, or `None` if there is none or
    /// the topic does not exist. Use [`TestOutput`](super::TestOutput) for typed records.
    pub fn read_record(&mut self, topic: &str) -> Option<LogRecord> {
        self.read_next(topic).map(|(_, record)| record)
    }

    /// Reads the next record together with its partition.
    pub(super) fn read_next(&mut self, topic: &str) -> Option<(i32, LogRecord)> {
        let count = self.broker.partitions(topic)?;
        for partition in 0..count {
            let position = self.read.entry((topic.to_owned(), partition)).or_default();
            let (mut records, next) = self
                .broker
                .log(&TopicPartition::new(topic, partition))?
                .read_committed(*position, 1);
            *position = next;
            if let Some(record) = records.pop() {
                return Some((partition, record));
            }
        }
        None
    }

    /// Returns the unread committed records of a topic.
    pub(super) fn unread(&self, topic: &str) -> impl Iterator<Item = &LogRecord> {
        let of_partition = move |partition| {
            let position = self.read.get(&(topic.to_owned(), partition)).copied().unwrap_or(0);
            let log = self.broker.log(&TopicPartition::new(topic, partition))?;
            Some(log.stable_entries(position).flatten())
        };
        let partitions = 0..self.broker.partitions(topic).unwrap_or(0);
        partitions.filter_map(of_partition).flatten()
    }

    /// Returns every committed record of a topic, from the beginning.
    #[must_use]
    pub fn read_all(&self, topic: &str) -> Vec<LogRecord> {
        self.broker
            .read_committed(topic)
            .into_iter()
            .map(|(_, record)| record)
            .collect()
    }

    /// Returns the number of records dropped by all tasks, including global tables (`dropped-records-total`).
    ///
    /// Java does not count the following cases as dropped, so this leaves them out. Each is listed with its reason.
    ///
    /// - A repartition, for a record with a null key: `unpartitioned`, in `unpartitioned-records-total`.
    /// - The producer, for a record that the client rejects before sending and the production handler skips, under
    ///   at-most-once: `refused`, in `refused-records-total`; logged as
    ///   `records that could not be sent were dropped`.
    /// - A stream-stream join in arrival order, for a late record that its store still accepts: `late`.
    /// - A join with a versioned table, for an unmatched record older than the table's history: `late`.
    /// - Unlimited windows, for a record before their start: `invalid-timestamp`.
    /// - A table's `group_by`, for a null group or value, or an older version of a row: `null-key`, `null-value` or
    ///   `outdated`.
    ///
    /// Records that await a retry (`retried-records-total`) or are read again after an abort (`outdated-records-total`)
    /// are not dropped.
    #[must_use]
    pub fn dropped_records(&self) -> u64 {
        self.counted_by_tasks().dropped_records + self.global.as_ref().map_or(0, GlobalCore::dropped_records)
    }

    /// Returns the cases of the application's [problems](crate::metrics::Problem). Watched ones are measured again after five
    /// seconds of the wall clock.
    #[must_use]
    pub fn problems(&self) -> Vec<ProblemCount> {
        sum_problems(
            self.core
                .task_meters()
                .flat_map(|(_, meters)| meters.problems.borrow().clone()),
        )
    }

    pub(super) fn no_topic(&self, topic: &str) -> Box<Error> {
        let topics: Vec<&str> = self.broker.topic_names().collect();
        Box::new(Error::Topics {
            message: format!(
                "the topology neither reads nor writes topic `{topic}`; its topics are {}",
                topics.join(", ")
            ),
        })
    }

    pub(super) fn run_until_idle(&mut self) -> ProcessResult {
        self.run(None)
    }

    pub(super) fn run(&mut self, mut backlog: Option<&mut (dyn Backlog + '_)>) -> ProcessResult {
        const ROUNDS: i64 = 1_000_000;
        /// A backlog is committed after this many records, which bounds the memory.
        const EPOCH_RECORDS: usize = 20_000;
        if self.is_suspended {
            return Ok(());
        }
        let partitions = backlog.as_ref().map(|backlog| backlog.partitions()).unwrap_or_default();
        let mut uncommitted = 0;
        for _ in 0..ROUNDS + partitions.iter().map(|(_, records)| records).sum::<i64>() {
            self.core.skip_start_up_pause();
            self.perform_effects()?;
            backlog.as_deref_mut().map_or(Ok(()), |backlog| self.load(backlog))?;
            let mut fetched = self.shell.fetch(&self.broker, FETCH_RECORDS);
            let got = !fetched.is_empty();
            for fetched in &mut fetched {
                if let Fetched::Records(batch) = fetched {
                    batch.has_broker_times = self.core.cutover_ms().is_some();
                }
            }
            self.core.accept(&mut fetched)?;
            self.core.pass_time_to(self.passed_ms);
            if let Some(request) = self.core.start_progress_poll(self.now_ms) {
                self.core
                    .on_progress(Some(self.broker.progress(&request)), self.now_ms)?;
            }
            let before = self.core.buffered();
            let budget = if self.commit_each { 1 } else { usize::MAX };
            let done = self.core.process(self.now_ms, self.crashes.limit(budget))?;
            self.crashes.count(done);
            uncommitted += done;
            let is_full = backlog.is_some() && uncommitted >= EPOCH_RECORDS;
            let is_due = self.commit_each || !got || is_full || self.crashes.is_planned();
            let commits = is_due && (self.core.has_uncommitted() || self.core.has_awaited_progress());
            if commits {
                self.core.request_commit();
            }
            self.perform_effects()?;
            if let Some(backlog) = backlog.as_deref_mut().filter(|_| commits) {
                uncommitted = 0;
                self.discard_processed(backlog)?;
            }
            // A commit makes repartition records visible, so check again. The same goes for a call result that arrived
            // at the end of a task's turn.
            let waits = self.core.has_uncommitted() || self.core.has_claimed() || self.core.buffered() > before;
            if !commits && !got && done == 0 && self.core.status_settled() && !waits {
                return Ok(());
            }
        }
        Err(bug(
            "the topology is still busy after a million iterations; check whether it writes to its own input",
        ))
    }

    fn perform_effects(&mut self) -> ProcessResult {
        while let Some(effect) = self.core.next_effect(self.now_ms)? {
            let is_commit = matches!(effect, Effect::CommitTransaction { .. } | Effect::CommitOffsets { .. });
            if is_commit && self.crash_if_due() {
                continue;
            }
            self.shell
                .perform(effect, &mut self.core, &mut self.broker, self.now_ms)?;
        }
        Ok(())
    }
}

/// Returns how many stream records found no row in a table join (`join-misses-total`, summed over all joins).
#[must_use]
pub fn join_misses(driver: &TopologyTestDriver) -> u64 {
    driver.core.join_misses()
}

/// Returns the stream thread's core, for inspection.
#[must_use]
pub fn core_of(driver: &TopologyTestDriver) -> &StreamThreadCore {
    &driver.core
}

/// Returns the in-memory broker, for inspection.
#[must_use]
pub fn broker_of(driver: &TopologyTestDriver) -> &MemoryBroker {
    &driver.broker
}

/// Returns the topology's plan.
#[must_use]
pub fn planned_topology(driver: &TopologyTestDriver) -> &TopologyPlan {
    &driver.process.plan
}

/// Fires the event-time timers up to `time_ms`, as a record of that time would. It has no effect in arrival order.
///
/// # Errors
/// Fails if the topology fails.
pub fn pass_time_to(driver: &mut TopologyTestDriver, time_ms: i64) -> ProcessResult {
    driver.passed_ms = driver.passed_ms.max(Some(time_ms));
    driver.advance_wall_clock_ms(time_ms.saturating_sub(driver.now_ms).max(0))
}

/// Like [`TopologyTestDriver::pipe`], but writes to a given partition. The record keeps its offset, by which a redriven copy
/// finds it, unless earlier ones are still waiting.
///
/// # Errors
/// Fails if the partition does not exist, or if the topology fails.
pub fn pipe_to(driver: &mut TopologyTestDriver, at: &TopicPartition, record: &LogRecord) -> ProcessResult {
    let committed = driver.broker.committed(at).map_or(0, |(offset, _)| *offset);
    if let Some(log) = driver.broker.log_mut(at)
        && committed == log.high_watermark()
        && committed < record.offset
    {
        log.skip_to(record.offset);
    }
    driver.append_to(at, record)?;
    driver.run_until_idle()
}

pub(super) fn make_topics(
    plan: &TopologyPlan,
    options: &DriverOptions,
    broker: &mut MemoryBroker,
) -> ProcessResult<Topics> {
    let mut topics = Topics::new(&options.application_id);
    let external = plan
        .subtopologies
        .iter()
        .flat_map(|sub| sub.external_sources().chain(&sub.sink_topics));
    let external = external.chain(plan.global.iter().map(|global| &global.topic));
    for topic in external {
        topics.set_partitions(topic, options.partitions.get(&**topic).copied().unwrap_or(1));
    }
    let resolved = plan.resolve(|topic| topics.partitions(topic)).map_err(Error::from)?;
    for (topic, count) in resolved.internal() {
        topics.set_partitions(topic, count);
    }
    for (topic, count) in topics.iter() {
        broker.create_topic(topic, count);
    }
    // Only the test knows the topics that are chosen per record.
    for (topic, count) in &options.partitions {
        broker.create_topic(topic, *count);
        topics.set_partitions(topic, topics.partitions(topic).unwrap_or(*count));
    }
    if let Some(topic) = &options.handlers.dead_letter_topic {
        broker.create_topic(topic, 1);
    }
    Ok(topics)
}
