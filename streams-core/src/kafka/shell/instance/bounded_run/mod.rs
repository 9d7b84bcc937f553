//! Bounded runs: the application reads its inputs up to fixed end offsets, commits exactly those, and stops.

mod agree;
mod end_time;
mod ranges;
mod watch;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use super::streams::KafkaStreams;
use crate::TopicPartition;
use crate::config::{ClientIds, ProcessingGuarantee, is_ordered};
use crate::dead_letters::DROP_REASONS;
use crate::error::{Error, ProcessResult};
use crate::kafka::shell::cluster::admin;
use crate::kafka::shell::state::State;
use crate::kafka::shell::sync::lock;
use crate::kafka::shell::target::with_tokens;
use crate::processor::DropReason;
use crate::runtime::{EndingInputs, feeding_windows};

use agree::Agreement;
pub(crate) use ranges::ranges;

/// The default time that a run may stall before it fails, in milliseconds.
const STALL_LIMIT_MS: u64 = 300_000;

/// A position in every input.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) enum Place {
    /// The current end offset, excluding open transactions.
    #[default]
    Latest,
    /// The first record with at least this timestamp (milliseconds since the Unix epoch), or [`Latest`](Self::Latest)
    /// if there is none.
    TimeMs(i64),
    /// These offsets. Unlisted partitions use [`Latest`](Self::Latest).
    Offsets(BTreeMap<TopicPartition, i64>),
}

/// The input range of a bounded run, for [`KafkaStreams::run_until`].
///
/// The end offsets are looked up at the first start and stored as the offsets of the group `<application.id>-until`.
/// All instances stop at the same offsets, even after a crash. Once they are reached, the next unnamed run looks up new
/// ones. While they are in force, a run that requests a different range is rejected.
///
/// ```
/// use streams_core::TopicPartition;
/// use streams_core::kafka::RunUntil;
/// let now = RunUntil::now();                                       // the records that exist at the start
/// let new_year = RunUntil::time_ms(1_767_225_600_000);             // records of the old year
/// let exactly = RunUntil::offsets([(TopicPartition::new("usage", 0), 4_711)]).named("audit");
/// assert_ne!(now, new_year);
/// # let _ = exactly;
/// ```
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RunUntil {
    pub(crate) end: Place,
    pub(crate) begin: Option<Place>,
    pub(crate) name: Option<String>,
    stall_limit: Duration,
}

impl RunUntil {
    fn at(end: Place) -> Self {
        RunUntil {
            end,
            begin: None,
            name: None,
            stall_limit: Duration::from_millis(STALL_LIMIT_MS),
        }
    }

    /// Ends at the inputs' end offsets at start-up, excluding open transactions.
    #[must_use]
    pub fn now() -> Self {
        Self::at(Place::Latest)
    }

    /// Ends before each partition's first record with an event time of at least `time_ms` (Unix epoch milliseconds), or
    /// else at its current end. Records after that offset are not read, even if their event time is earlier.
    #[must_use]
    pub fn time_ms(time_ms: i64) -> Self {
        Self::at(Place::TimeMs(time_ms))
    }

    /// Ends at these offsets (exclusive). Unlisted partitions end at their current end offset.
    #[must_use]
    pub fn offsets(ends: impl IntoIterator<Item = (TopicPartition, i64)>) -> Self {
        Self::at(Place::Offsets(ends.into_iter().collect()))
    }

    /// Starts at the first records with an event time of at least `time_ms` (Unix epoch milliseconds). The application
    /// must have no commits yet: these offsets are set together with the end offsets, before the first instance starts.
    /// The run is rejected if the topology [requires the history](crate::topology::Topology::require_history) of an input.
    #[must_use]
    pub fn from_time_ms(mut self, time_ms: i64) -> Self {
        self.begin = Some(Place::TimeMs(time_ms));
        self
    }

    /// Starts at these offsets, and at the oldest record of unlisted partitions. Otherwise like
    /// [`from_time_ms`](Self::from_time_ms).
    #[must_use]
    pub fn from_offsets(mut self, begins: impl IntoIterator<Item = (TopicPartition, i64)>) -> Self {
        self.begin = Some(Place::Offsets(begins.into_iter().collect()));
        self
    }

    /// Returns the earliest requested event time, if known, in milliseconds since the Unix epoch.
    pub(crate) fn oldest_ms(&self) -> Option<i64> {
        match &self.begin {
            Some(Place::TimeMs(time_ms)) => Some(*time_ms),
            _ => None,
        }
    }

    /// Describes the requested range of a partition. The description is stored with the end offset, for later runs to
    /// compare.
    fn request(&self, partition: &TopicPartition) -> String {
        let words = |place: &Place, usual: &str| match place {
            Place::Latest => usual.to_owned(),
            Place::TimeMs(time_ms) => format!("time {time_ms}"),
            Place::Offsets(offsets) => offsets
                .get(partition)
                .map_or_else(|| usual.to_owned(), |offset| format!("offset {offset}")),
        };
        let end = words(&self.end, "now");
        match &self.begin {
            Some(begin) => format!("from {} until {end}", words(begin, "the oldest")),
            None => format!("until {end}"),
        }
    }

    /// Names the run. A name keeps its end offsets for the brokers' `offsets.retention.minutes`, one week by default.
    /// Within that time, a finished run that is restarted reports nothing to do.
    #[must_use]
    pub fn named(mut self, name: impl Into<String>) -> Self {
        self.name = Some(name.into());
        self
    }

    /// Sets how long the run may go without a commit, while all tasks run and input remains, before it fails. Default:
    /// 5 minutes. Records awaiting a retry count as remaining input, so the limit must exceed the retry delay. The
    /// limit also applies to threads that repeatedly fail and are replaced.
    #[must_use]
    pub fn stall_limit(mut self, limit: Duration) -> Self {
        self.stall_limit = limit;
        self
    }
}

/// The result of a bounded run.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct RunReport {
    /// The end offset (exclusive) of each partition.
    pub ends: BTreeMap<TopicPartition, i64>,
    /// The log time up to which the run had all records, in milliseconds since the Unix epoch. It is `None` in other orders, for a
    /// run that ends at offsets, and if an input ends at an open transaction or at records that are not replicated yet.
    pub end_time_ms: Option<i64>,
    /// The number of records that this instance processed, including those from repartition topics.
    pub records: u64,
    /// The number of dropped records for each reason that occurred. Both counts include reprocessing after an abort,
    /// and exclude other instances and work before a crash.
    pub dropped: Vec<(DropReason, u64)>,
}

impl KafkaStreams {
    /// Starts the instance, reads all inputs up to `until`, commits exactly those offsets and closes. Topics that the
    /// application itself writes, such as repartition topics, are read until drained. Several instances can share the
    /// work; each keeps running until all have finished.
    ///
    /// ```no_run
    /// # use streams_core::kafka::{KafkaStreams, RunUntil};
    /// # fn run(streams: &KafkaStreams) -> Result<(), Box<dyn std::error::Error + Send + Sync>> {
    /// let done = streams.run_until(RunUntil::now())?;
    /// println!("{} records", done.records);
    /// # Ok(()) }
    /// ```
    ///
    /// Final results (`emit_strategy` on window close, `suppress`) are emitted only when event time closes their
    /// window. Windows still open at the end stay in the state and are emitted by a later run that continues from
    /// there. The run does not wait for the output of wall-clock punctuations after the last record. In log-time order, it
    /// also fires the timers that are due before its end time, unless it ends at [offsets](RunUntil::offsets).
    ///
    /// In arrival order, windows downstream of a repartition topic lose no records only on **one thread of one
    /// instance**, whose tasks then advance together in event time. Check [`RunReport::dropped`], or set
    /// `processing.order=event_time`.
    ///
    /// Not in Java, which has no bounded runs.
    ///
    /// # Errors
    /// As [`start`](Self::start); the error that stopped the application; [`Error::Timeout`] if it stalls;
    /// [`Error::Unfinished`] if it was closed early. A rerun resumes with the same end offsets.
    pub fn run_until(&self, until: RunUntil) -> Result<RunReport, Arc<Error>> {
        self.start_until(until)?;
        self.wait_for(Duration::MAX, State::is_final);
        self.run_report()
    }

    /// Starts a bounded run like [`run_until`](Self::run_until), but does not wait. When the run finishes, the
    /// [state](Self::state) is `NOT_RUNNING` and [`run_report`](Self::run_report) returns the result.
    ///
    /// # Errors
    /// As [`start`](Self::start); also under `at_most_once`, or if the end offsets cannot be looked up or stored.
    pub fn start_until(&self, until: RunUntil) -> ProcessResult {
        let inner = &self.inner;
        if inner.config.processing_guarantee == ProcessingGuarantee::AtMostOnce {
            return Err(Box::new(Error::Config {
                message:
                    "a bounded run cannot detect its end with processing.guarantee=at_most_once, which commits offsets \
                     before processing their records; use exactly_once_v2 or at_least_once"
                        .to_owned(),
            }));
        }
        if self.state() != State::Created {
            return Err(Box::new(Error::Config {
                message: format!("an instance can be started only once; its state is {}", self.state()),
            }));
        }
        let ids = ClientIds::new(&inner.config, "until");
        let fixed = (inner.inputs).fix(|| admin(with_tokens(&inner.config, inner.config.admin_properties(&ids))))?;
        let inputs = EndingInputs::of(&fixed.plan);
        let (ends, end_time_ms) =
            Agreement::new(&inner.config, &fixed.plan, &until)?.reach(&fixed.topology, &inputs, &until)?;
        let ends = Arc::new(ends);
        tracing::info!(
            partitions = ends.len(),
            end_time_ms,
            "starting a bounded run; the instance will close at the end offsets"
        );
        let is_ordered = is_ordered(inner.config.processing_order);
        if !is_ordered && inner.config.num_stream_threads > 1 && !feeding_windows(&inner.plan).is_empty() {
            tracing::warn!(
                "the topology has windows downstream of a repartition topic and runs on several threads; one thread \
                 may get days ahead in event time, and the other threads' records are then dropped as late; set \
                 processing.order=event_time or num.stream.threads=1"
            );
        }
        for (partition, end) in &*ends {
            tracing::debug!(%partition, end, "end offset of the bounded run");
        }
        let _ = inner.ends.set(Arc::clone(&ends));
        if let Some(time_ms) = end_time_ms {
            let _ = inner.end_time_ms.set(time_ms);
        }
        self.start()?;
        watch::start(inner, inputs, ends, until.stall_limit)
    }

    /// Returns the result of a finished bounded run.
    ///
    /// # Errors
    /// The error that stopped the run; [`Error::Unfinished`] if it is still running or was closed early.
    pub fn run_report(&self) -> Result<RunReport, Arc<Error>> {
        if let Some(error) = self.error() {
            return Err(error);
        }
        let inner = &self.inner;
        match (self.state().is_final(), &*lock(&inner.finished), inner.ends.get()) {
            (true, Some(counters), Some(ends)) => Ok(RunReport {
                ends: BTreeMap::clone(ends),
                end_time_ms: inner.end_time_ms.get().copied(),
                records: counters.processed_records,
                dropped: DROP_REASONS
                    .into_iter()
                    .zip(counters.dropped_by)
                    .filter(|(_, records)| *records > 0)
                    .collect(),
            }),
            _ => Err(Arc::new(Error::Unfinished)),
        }
    }
}
