//! Reprocesses the input of a service's pipeline as a temporary application.

use std::collections::BTreeSet;
use std::io::Write as _;
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use streams_app::ProgressBar;
use streams_dsl::inspect::{Inspector, ReadFrom, ReadPart};
use streams_dsl::lock::TopologyLock;
use streams_dsl::reset::Reset;
use streams_dsl::{
    BoxError, Reprocess, ReprocessPreview, ReprocessWarning, RunUntil, StreamsConfig, TopicPartition, Topology,
};
use streams_metering::__private::UNSORTED;
use streams_metering::Time;
use streams_metering::inspect::Pipeline;
use tempfile::TempDir;

use super::compare::ALL_TIME;
use crate::service::{Service, now};

/// The records that a replay has rejected because history is not sorted, or may not be.
#[derive(Default)]
pub(super) struct TooOld {
    /// Their partitions and offsets. An abort repeats rejects.
    pub(super) records: BTreeSet<(i32, i64)>,
    /// The position and the message of one of them.
    pub(super) first: Option<String>,
}

pub(super) struct Replay {
    /// The temporary application's settings.
    pub(super) config: StreamsConfig,
    /// The topic of its statements.
    pub(super) topic: String,
    /// The inputs that have lost records, each with the latest event time that those can have.
    pub(super) lost: Vec<(String, Time)>,
    pub(super) too_old: Arc<Mutex<TooOld>>,
    topology: Topology,
    reprocess: Reprocess,
    preview: ReprocessPreview,
    _state: TempDir,
}

impl Replay {
    /// Plans a replay up to `watermark`. `cutover` is `None` unless the service runs in log-time order.
    pub(super) fn new(service: &Service<'_>, cutover: Option<Time>, watermark: Time) -> Result<Self, BoxError> {
        let id = service.topic(&format!("verify-{}", now().0));
        let (topic, inputs) = (format!("{id}-statements"), service.pipeline.topics());
        let until = match cutover.filter(|cutover| *cutover <= now()) {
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
        let state = tempfile::Builder::new().prefix("verify-").tempdir()?;
        let mut config = service.config.clone().state_dir(state.path()).num_standby_replicas(0);
        (config.application_server, config.errors_dead_letter_queue_topic_name) = (None, None);
        let topology = service.pipeline.alone(&service.statements)?;
        let too_old = Arc::new(Mutex::new(TooOld::default()));
        let observed = Arc::clone(&too_old);
        let pipeline = Pipeline::of(&topology).ok_or("the replay has no pipeline")?;
        pipeline.observe_rejects(Box::new(move |origin, message| {
            if message.contains(UNSORTED) {
                let mut found = observed.lock().unwrap_or_else(PoisonError::into_inner);
                found.records.insert((origin.partition, origin.offset));
                found.first.get_or_insert_with(|| {
                    format!("{}-{}@{}: {message}", origin.topic, origin.partition, origin.offset)
                });
            }
        }));
        let reprocess = Reprocess::new(&topology, &config, &id, until).output(&service.statements, &topic);
        let (preview, mut lost) = (reprocess.preview()?, Vec::new());
        for warning in &preview.warnings {
            let until = match warning {
                ReprocessWarning::InputGone { partition, .. } if *partition.topic == *inputs[0] => {
                    let ahead_ms = config.effective_max_time_ahead_ms();
                    Time(first_time(&service.inspector, partition)?.0.saturating_add(ahead_ms))
                }
                ReprocessWarning::InputGone { .. } | ReprocessWarning::InputCompacted { .. } => ALL_TIME,
                _ => continue,
            };
            lost.push((warning.to_string(), until));
        }
        config.application_id = id;
        Ok(Replay {
            config,
            topic,
            lost,
            too_old,
            topology,
            reprocess,
            preview,
            _state: state,
        })
    }

    /// Runs it, and shows how much of the input is committed.
    pub(super) fn run(&self) -> Result<(), BoxError> {
        let (id, inputs) = (&self.config.application_id, &self.preview.inputs);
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
        let (sender, result) = channel();
        std::thread::scope(|scope| {
            scope.spawn(move || sender.send(self.reprocess.run()));
            loop {
                match result.recv_timeout(Duration::from_secs(1)) {
                    Ok(result) => return Ok(result.map(drop)?),
                    Err(RecvTimeoutError::Timeout) => bar.set(committed().unwrap_or(0), total.unsigned_abs()),
                    Err(RecvTimeoutError::Disconnected) => return Err("the replay has ended without a result".into()),
                }
            }
        })
    }

    pub(super) fn delete(&self) -> Result<(), BoxError> {
        let reset = Reset::new(self.config.clone()).lock(TopologyLock::of(&self.topology)?);
        Ok(reset.own(&self.topic).delete()?)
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
