//! Reprocesses the input of a service's pipeline as a temporary application.

mod start;

use std::collections::BTreeSet;
use std::io::Write as _;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use std::time::{Duration, UNIX_EPOCH};

use streams_core::config;
use streams_core::dead_letters::dropped_records_topic;
use streams_core::kafka::inspect::{Inspector, ReadFrom, ReadPart};
use streams_core::kafka::reset::Reset;
use streams_core::kafka::{INTERRUPTED, StopSignals, exit_now, with_own_dead_letters};
use streams_core::progress_bar::{ProgressBar, progress_bars};
use streams_dsl::lock::TopologyLock;
use streams_dsl::savepoint::{Restore, SavepointError, SavepointInfo, Savepoints};
use streams_dsl::{
    BoxError, KafkaStreams, ProcessingOrder, Reprocess, ReprocessPreview, ReprocessWarning, RunUntil, State,
    StreamsConfig, TopicPartition, Topology, partition_for_key,
};
use streams_metering::Time;
use streams_metering::inspect::{LEDGER_INPUT, Pipeline, UNSORTED};
use tempfile::TempDir;

pub(crate) use self::start::StartArgs;
use crate::committed::Committed;
use crate::rules_date;
use crate::service::{Service, TIMEOUT_MS, now};
use crate::verify::ALL_TIME;

const INCOMPLETE: &str = "the replay is incomplete, because an input ends at an open transaction or at records that are not \
                          replicated yet; repeat this command when `streams lag` shows no records held back";

/// A time for each of the ledger's tasks, by partition: its committed watermark, or how far it is known to be complete.
pub(crate) struct Watermarks(pub(crate) Vec<Time>);

impl Watermarks {
    pub(crate) fn read(service: &Service<'_>) -> Result<Self, BoxError> {
        Self::of_application(service.config)?.require_any(service)
    }

    pub(crate) fn require_any(self, service: &Service<'_>) -> Result<Self, BoxError> {
        if self.highest() == Time(0) {
            let (id, remedy) = (
                &service.config.application_id,
                "check --application-id, and run the service in log-time or event-time order",
            );
            return Err(format!("{id} has committed no watermark, so there is nothing to recompute; {remedy}").into());
        }
        Ok(self)
    }

    fn of_application(config: &StreamsConfig) -> Result<Self, BoxError> {
        let topic = format!("{}-{LEDGER_INPUT}", config.application_id);
        let mut inputs = Inspector::new(config)?.within_ms(TIMEOUT_MS).watermarks()?;
        inputs.retain(|input| input.topic == topic);
        inputs.sort_by_key(|input| input.partition);
        Ok(Watermarks(
            inputs.iter().map(|it| Time(it.watermark_ms.unwrap_or(0))).collect(),
        ))
    }

    pub(crate) fn of(&self, customer: &str) -> Time {
        let partition = partition_for_key(customer.as_bytes(), self.0.len().max(1) as i32);
        self.0.get(partition as usize).copied().unwrap_or_default()
    }

    pub(crate) fn highest(&self) -> Time {
        self.0.iter().copied().max().unwrap_or_default()
    }
}

/// The records that a replay has rejected because history is not sorted, or may not be.
#[derive(Default)]
pub(crate) struct TooOld {
    /// Their partitions and offsets. An abort repeats rejects.
    pub(crate) records: BTreeSet<(i32, i64)>,
    /// The position and the message of one of them.
    pub(crate) first: Option<String>,
}

/// What a replay in log time must reach. An open transaction in an input can prevent that.
#[derive(Clone, Copy)]
pub(crate) enum Goal {
    /// The ledger's timers up to this time. The service cannot have read past an open transaction either.
    Timers(Time),
    /// All records and timers before its end time.
    EndTime,
}

pub(crate) struct Replay {
    /// The temporary application's settings.
    pub(crate) config: StreamsConfig,
    /// The topic of its statements.
    pub(crate) topic: String,
    /// The inputs that have lost records, each with the latest event time that those can have.
    pub(crate) lost: Vec<(String, Time)>,
    pub(crate) too_old: Arc<Mutex<TooOld>>,
    /// The position and the message of the first reject of any kind.
    pub(crate) first_reject: Arc<OnceLock<String>>,
    /// `None` unless the service runs in log-time order.
    pub(crate) cutover: Option<Time>,
    /// The temporary application's pipeline.
    pub(crate) pipeline: Pipeline,
    goal: Option<Goal>,
    topology: Topology,
    reprocess: Reprocess,
    /// The savepoint from which it starts, if any.
    pub(crate) savepoint: Option<SavepointInfo>,
    restore: Option<Restore>,
    state: TempDir,
}

/// Returns the service's cut-over, or `None` unless it runs in log-time order.
pub(crate) fn cutover(service: &Service<'_>) -> Result<Option<Time>, BoxError> {
    if service.config.processing_order != ProcessingOrder::LogTime {
        return Ok(None);
    }
    Ok(match service.inspector.stored_cutover()? {
        Some(stored) => Some(Time(stored.duration_since(UNIX_EPOCH)?.as_millis() as i64)),
        // The service has yet to start.
        None if service.inspector.watermarks()?.is_empty() => {
            Some(Time(config::log_time_cutover_ms(service.config).unwrap_or(0)))
        }
        None => None,
    })
}

impl Replay {
    /// Plans a replay of the input that the service has processed, up to `watermark`.
    pub(crate) fn up_to(service: &Service<'_>, cutover: Option<Time>, watermark: Time) -> Result<Self, BoxError> {
        let inputs = service.pipeline.topics();
        let passed_cutover = cutover.filter(|cutover| *cutover <= now());
        let until = match passed_cutover {
            Some(cutover) => RunUntil::time_ms(watermark.max(cutover).0 + 1),
            // The watermark is an event time, and says nothing about the records' timestamps.
            None => {
                let partitions = service.inspector.lag()?.partitions.into_iter();
                let ends = partitions.filter(|it| inputs.contains(&&*it.topic)).map(|it| {
                    let end = it.committed.unwrap_or(0).max(it.ends.start);
                    (TopicPartition::new(it.topic, it.partition), end)
                });
                RunUntil::offsets(ends)
            }
        };
        Self::new(
            service,
            cutover,
            until,
            passed_cutover.and(Some(Goal::Timers(watermark))),
        )
    }

    pub(crate) fn new(
        service: &Service<'_>,
        cutover: Option<Time>,
        until: RunUntil,
        goal: Option<Goal>,
    ) -> Result<Self, BoxError> {
        rules_date::check_replay(service)?;
        let id = service.topic(&format!("verify-{}", now().0));
        let (topic, inputs) = (format!("{id}-statements"), service.pipeline.topics());
        let state = tempfile::Builder::new().prefix("verify-").tempdir();
        let state = state.map_err(|error| format!("cannot create a temporary directory: {error}; set TMPDIR"))?;
        let mut config = service.config.clone().state_dir(state.path()).num_standby_replicas(0);
        config.application_server = None;
        let topology = service.pipeline.alone(&service.statements)?;
        let too_old = Arc::new(Mutex::new(TooOld::default()));
        let first_reject = Arc::new(OnceLock::new());
        let (observed, first) = (Arc::clone(&too_old), Arc::clone(&first_reject));
        let pipeline = Pipeline::of(&topology).ok_or("the replay has no pipeline")?;
        pipeline.observe_rejects(Box::new(move |origin, message| {
            let describe = || format!("{}-{}@{}: {message}", origin.topic, origin.partition, origin.offset);
            first.get_or_init(describe);
            if message.contains(UNSORTED) {
                let mut found = observed.lock().unwrap_or_else(PoisonError::into_inner);
                found.records.insert((origin.partition, origin.offset));
                found.first.get_or_insert_with(describe);
            }
        }));
        let reprocess = Reprocess::new(&topology, &config, &id, until).output(&service.statements, &topic);
        let reprocess = with_own_dead_letters(reprocess);
        let (preview, mut lost) = (reprocess.preview()?, Vec::new());
        for warning in &preview.warnings {
            let until = match warning {
                ReprocessWarning::InputGone { partition, .. } | ReprocessWarning::InputReplaced { partition }
                    if *partition.topic == *inputs[0] =>
                {
                    let ahead_ms = config::effective_max_time_ahead_ms(&config);
                    Time(first_time(&service.inspector, partition)?.0.saturating_add(ahead_ms))
                }
                ReprocessWarning::InputGone { .. }
                | ReprocessWarning::InputReplaced { .. }
                | ReprocessWarning::InputCompacted { .. } => ALL_TIME,
                _ => continue,
            };
            lost.push((warning.to_string(), until));
        }
        (config.application_id, config.errors_dead_letter_queue_topic_name) = (id, None);
        Ok(Replay {
            config,
            topic,
            lost,
            too_old,
            first_reject,
            topology,
            reprocess,
            goal,
            savepoint: None,
            restore: None,
            cutover,
            pipeline,
            state,
        })
    }

    /// Makes it start from a savepoint, if that is intact and the inputs have all records since.
    pub(crate) fn start_from(&mut self, savepoints: &Savepoints, info: SavepointInfo) -> Result<(), SavepointError> {
        let restore = Restore::new(savepoints, &info.name, &self.topology, &self.config).subset();
        restore.plan(progress_bars())?;
        self.reprocess = self.reprocess.clone().from_savepoint(savepoints, &info.name);
        (self.restore, self.savepoint, self.lost) = (Some(restore), Some(info), Vec::new());
        Ok(())
    }

    /// Runs it, calls `read` with the watermarks at its start, and deletes it. A signal also deletes it, and then ends the process.
    pub(crate) fn run<T>(&self, read: impl FnOnce(&Watermarks) -> Result<T, BoxError>) -> Result<T, BoxError> {
        let (sender, interrupted) = std::sync::mpsc::channel();
        let signals = StopSignals::for_command(move || {
            let _ = sender.send(());
        })?;
        // Whoever creates or deletes topics holds the lock.
        let instance = Mutex::new(None);
        let lock = || instance.lock().unwrap_or_else(PoisonError::into_inner);
        std::thread::scope(|scope| {
            scope.spawn(|| {
                if interrupted.into_iter().next().is_some() {
                    let id = &self.config.application_id;
                    let _ = writeln!(
                        std::io::stderr(),
                        "Interrupted. Deleting the topics and groups of {id}."
                    );
                    let mut locked = lock();
                    self.delete(locked.take());
                    let _ = std::fs::remove_dir_all(self.state.path());
                    exit_now(INTERRUPTED);
                }
            });
            let run = || {
                let mut locked = lock();
                if let Some(restore) = &self.restore {
                    restore.apply(progress_bars())?;
                }
                let (start, preview) = (Watermarks::of_application(&self.config)?, self.reprocess.preview()?);
                let streams = Arc::clone(locked.insert(Arc::new(self.reprocess.start()?)));
                drop(locked);
                self.wait_for(&streams, &preview)?;
                read(&start)
            };
            let result = run();
            let mut locked = lock();
            self.delete(locked.take());
            drop(signals);
            result
        })
    }

    /// Shows how much of the input is committed, until the run has ended. Fails if it has missed its goal.
    fn wait_for(&self, streams: &KafkaStreams, preview: &ReprocessPreview) -> Result<(), BoxError> {
        let (id, inputs) = (&self.config.application_id, &preview.inputs);
        let total: i64 = inputs.values().map(|part| part.end - part.begin).sum();
        writeln!(
            std::io::stderr(),
            "Recomputing {total} offsets as the temporary application {id}."
        )?;
        let (inspector, mut bar) = (Inspector::new(&self.config)?, ProgressBar::new("recomputing"));
        let committed = || {
            let partitions = inspector.lag().ok()?.partitions;
            let done = partitions.iter().filter_map(|it| {
                let part = inputs.get(&TopicPartition::new(&*it.topic, it.partition))?;
                Some(it.committed?.min(part.end) - part.begin)
            });
            u64::try_from(done.sum::<i64>()).ok()
        };
        while !streams.wait_for(Duration::from_secs(1), State::is_final) {
            bar.set(committed().unwrap_or(0), total.unsigned_abs());
        }
        let has_end_time = streams.run_report()?.end_time_ms.is_some();
        match self.goal.filter(|_| !has_end_time) {
            None => Ok(()),
            Some(Goal::Timers(end)) if !Committed::read(&self.config)?.has_timer_by(end) => Ok(()),
            Some(_) => Err(INCOMPLETE.into()),
        }
    }

    fn delete(&self, instance: Option<Arc<KafkaStreams>>) {
        let delete = || -> Result<(), BoxError> {
            if instance.is_some_and(|streams| !streams.close(Duration::from_secs(30))) {
                return Err("it has not stopped".into());
            }
            let reset = Reset::new(self.config.clone()).lock(TopologyLock::of(&self.topology)?);
            let dropped_records = dropped_records_topic(&self.config.application_id);
            Ok(reset.own(&self.topic).own(dropped_records).delete()?)
        };
        if let Err(error) = delete() {
            let id = &self.config.application_id;
            let _ = writeln!(
                std::io::stderr(),
                "cannot delete the topics and groups whose names start with {id}; delete them yourself: {error}"
            );
        }
    }
}

/// Returns the timestamp of a partition's oldest record, or the current time if it has none.
fn first_time(inspector: &Inspector, at: &TopicPartition) -> Result<Time, BoxError> {
    let parts = inspector.read(&ReadPart {
        topic: at.topic.to_string(),
        partitions: vec![at.partition],
        from: ReadFrom::Beginning,
        limit: 1,
        uncommitted: false,
    })?;
    let first = parts.iter().flat_map(|part| &part.records).next();
    Ok(first.map_or_else(now, |record| Time(record.timestamp_ms)))
}
