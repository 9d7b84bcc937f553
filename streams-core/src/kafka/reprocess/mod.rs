//! Reprocessing of old input while the live application keeps running.

mod outputs;
mod report;
mod start;
mod warnings;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::SystemTime;

use crate::TopicPartition;
use crate::codec::offset_copy;
use crate::config::{ClientIds, ProcessingGuarantee, ProcessingOrder, StreamsConfig, is_ordered};
use crate::error::{Error, ProcessResult};
use crate::kafka::admin::AdminClient;
use crate::kafka::inspect::Inspector;
use crate::kafka::redrive::with_live_redrives;
use crate::kafka::savepoint::{Progress, Savepoints};
use crate::kafka::shell::{KafkaStreams, RunReport, RunUntil, admin, ranges};
use crate::runtime::{EndingInputs, feeding_windows};
use crate::topology::{
    InternalTopicDefaults, Topology, dynamic_sinks, is_reserved, matches_pattern, outputs_of, plan_of,
    unmatched_patterns, with_cluster_topics, with_outputs,
};
use streams_core_client::clock::Clock;
use streams_core_client::target::with_tokens;

pub use report::{InputPart, ReprocessPreview, ReprocessWarning};
pub(in crate::kafka) use warnings::{configs_of, is_compacted};

/// The timeout for listing the topics, in milliseconds.
const LIST_MS: u64 = 30_000;

/// A run that reprocesses a time or offset range of the input, with a separate group, changelogs and local state. It
/// does not affect the live application's offsets or state, nor the outputs that you redirect.
///
/// ```no_run
/// use std::collections::BTreeMap;
/// use streams_core::kafka::{Reprocess, RunUntil};
/// # fn run(topology: streams_core::topology::Topology, running: streams_core::config::StreamsConfig)
/// # -> Result<(), Box<dyn std::error::Error + Send + Sync>> {
/// let december = RunUntil::time_ms(1_767_225_600_000).from_time_ms(1_764_547_200_000);
/// let again = Reprocess::new(&topology, &running, "billing-december", december).output("invoices", "invoices-december");
/// println!("{}", again.preview()?);        // changes nothing
/// println!("{} records", again.run()?.records);
/// # Ok(()) }
/// ```
///
/// After a crash, a rerun resumes with the same end offsets. Several processes can share the work, unless
/// [windows are downstream of a repartition topic](ReprocessWarning::OneProcess) in arrival order. Anything the run
/// leaves behind is named after its own `application.id`.
///
/// Not in Java, where the application must be stopped and reset.
#[derive(Clone)]
pub struct Reprocess {
    topology: Topology,
    /// The live application's settings.
    live: StreamsConfig,
    config: StreamsConfig,
    until: RunUntil,
    outputs: BTreeMap<String, String>,
    suffix: Option<String>,
    allows_dynamic_sinks: bool,
    /// Whether there are windows downstream of a repartition topic, in arrival order.
    needs_one_thread: bool,
    start: Option<start::Start>,
}

/// Makes a run write its dead letters to its own default topic, whatever topic the live application has.
#[must_use]
pub fn with_own_dead_letters(mut reprocess: Reprocess) -> Reprocess {
    reprocess.config.errors_dead_letter_queue_topic_name = None;
    reprocess
}

impl Reprocess {
    /// Creates a run named `application_id` over the range `until`, with the live application's topology and settings.
    ///
    /// A start time does not apply to compacted inputs, nor to those that feed a table, an aggregate that is looked up or a
    /// processor's store, because a row may be older than the records that use it. In log-time order, the run uses the cut-over that the live application has stored.
    #[must_use]
    pub fn new(topology: &Topology, running: &StreamsConfig, application_id: &str, until: RunUntil) -> Self {
        // This applies regardless of `auto.offset.reset`.
        let until = match until.begin {
            Some(_) => until,
            None => until.from_offsets([]),
        };
        let mut config = running.clone();
        config.application_id = application_id.to_owned();
        // Keep the client id distinct from the live application's in logs and dashboards.
        config.client_id = None;
        // A topology that cannot be planned is rejected later, with the reason.
        let plan = plan_of(topology, application_id, &InternalTopicDefaults::default());
        let is_ordered = is_ordered(config.processing_order);
        let needs_one_thread = !is_ordered && plan.is_ok_and(|plan| !feeding_windows(&plan).is_empty());
        if needs_one_thread {
            config.num_stream_threads = 1;
        }
        Reprocess {
            topology: topology.clone(),
            live: config.clone().application_id(&running.application_id),
            config,
            until,
            outputs: BTreeMap::new(),
            suffix: None,
            allows_dynamic_sinks: false,
            needs_one_thread,
            start: None,
        }
    }

    /// Starts with the state and the offsets of a savepoint, instead of the start of the range. Earlier input is then not needed.
    #[must_use]
    pub fn from_savepoint(mut self, savepoints: &Savepoints, name: &str) -> Self {
        let (savepoints, name) = (savepoints.clone(), name.to_owned());
        (self.start, self.until.begin) = (Some(start::Start { savepoints, name }), None);
        self
    }

    /// Restores the run's [savepoint](Self::from_savepoint), unless that is done. Call it before the run to follow its progress.
    ///
    /// # Errors
    /// Fails if the savepoint cannot be restored, or if the run's application has started from other state.
    pub fn restore(&self, progress: impl FnMut(&Progress)) -> ProcessResult {
        let Some(start) = &self.start else { return Ok(()) };
        self.checked()?;
        start.apply(&self.topology, &self.config, progress)
    }

    /// Appends `suffix` to every output and dead-letter topic, except those redirected with [`output`](Self::output).
    #[must_use]
    pub fn output_suffix(mut self, suffix: impl Into<String>) -> Self {
        self.suffix = Some(suffix.into());
        self
    }

    /// Redirects the output topic `old` to `new`. If `new` is missing, it is created like `old` but retains records of
    /// any event time. Both applications write to outputs that are not redirected.
    #[must_use]
    pub fn output(mut self, old: impl Into<String>, new: impl Into<String>) -> Self {
        self.outputs.insert(old.into(), new.into());
        self
    }

    /// Allows dynamic sinks (`to_dynamic`), which are rejected by default. Their topics are not redirected, so their
    /// closures must choose topics meant for this run.
    #[must_use]
    pub fn allow_dynamic_sinks(mut self) -> Self {
        self.allows_dynamic_sinks = true;
        self
    }

    /// Inspects the inputs and outputs without changing anything.
    ///
    /// # Errors
    /// Fails if [`run`](Self::run) would reject the setup, or if the brokers do not respond.
    pub fn preview(&self) -> ProcessResult<ReprocessPreview> {
        self.preview_of(&self.checked()?, &self.admin()?)
    }

    fn preview_of(&self, topology: &Topology, admin: &AdminClient) -> ProcessResult<ReprocessPreview> {
        let plan = plan_of(topology, &self.config.application_id, &InternalTopicDefaults::default());
        let plan = plan.map_err(Error::from)?;
        let ranges = ranges(admin, topology, &EndingInputs::of(&plan), &self.until)?;
        let live_letters = self.live.effective_dead_letter_topic();
        let (saved, undone) = match &self.start {
            Some(start) => start.plan(
                &self.topology,
                &self.config.clone().errors_dead_letter_queue_topic_name(live_letters),
            )?,
            None => (BTreeMap::new(), None),
        };
        let parts: BTreeMap<TopicPartition, InputPart> = ranges
            .iter()
            .map(|(partition, range)| {
                let part = InputPart {
                    oldest: range.oldest,
                    begin: saved
                        .get(partition)
                        .copied()
                        .or(range.begin)
                        .unwrap_or(range.oldest)
                        .min(range.end),
                    end: range.end,
                };
                (partition.clone(), part)
            })
            .collect();
        let mut outputs: BTreeSet<String> = outputs_of(topology).iter().map(ToString::to_string).collect();
        outputs.extend(self.dead_letters());
        let mut warnings = warnings::of(self, admin, &parts, &outputs)?;
        warnings.extend(undone);
        Ok(ReprocessPreview {
            application_id: self.config.application_id.clone(),
            inputs: parts,
            outputs: outputs.into_iter().collect(),
            warnings,
        })
    }

    /// Creates the application without starting it, so that you can monitor it. Start it by passing
    /// [`until`](Self::until) to [`KafkaStreams::start_until`].
    ///
    /// # Errors
    /// As [`KafkaStreams::new`]; also if the `application.id` is the live one or an output cannot be redirected.
    pub fn streams(&self) -> ProcessResult<KafkaStreams> {
        self.restore(|_| {})?;
        KafkaStreams::new(with_live_redrives(self.checked()?, &self.live), self.run_config()?)
    }

    /// Returns the input range.
    #[must_use]
    pub fn until(&self) -> &RunUntil {
        &self.until
    }

    /// Reprocesses the input in this process.
    ///
    /// # Errors
    /// As [`streams`](Self::streams) and [`KafkaStreams::run_until`].
    pub fn run(&self) -> Result<RunReport, Arc<Error>> {
        self.instance()?.run_until(self.until.clone())
    }

    /// Starts the run, and returns its instance, which can be closed early.
    pub fn start(&self) -> ProcessResult<KafkaStreams> {
        let streams = self.instance()?;
        streams.start_until(self.until.clone()).map(|()| streams)
    }

    fn instance(&self) -> ProcessResult<KafkaStreams> {
        let (topology, admin) = (self.checked()?, self.admin()?);
        self.restore(|_| {})?;
        outputs::make(&admin, &self.renamed())?;
        for warning in self.preview_of(&topology, &admin)?.warnings {
            tracing::warn!("{warning}");
        }
        KafkaStreams::new(with_live_redrives(topology, &self.live), self.run_config()?)
    }

    /// Returns the redirected outputs, as a map from old name to new name.
    fn renamed(&self) -> BTreeMap<String, String> {
        let mut renamed = self.outputs.clone();
        if let Some(suffix) = &self.suffix {
            let outputs = outputs_of(&self.topology);
            let all = outputs.iter().map(ToString::to_string);
            for old in all.chain(self.config.errors_dead_letter_queue_topic_name.clone()) {
                let new = format!("{old}{suffix}");
                renamed.entry(old).or_insert(new);
            }
        }
        renamed
    }

    /// Returns this run's dead-letter topic.
    fn dead_letters(&self) -> Option<String> {
        let old = self.config.errors_dead_letter_queue_topic_name.clone()?;
        Some(self.renamed().remove(&old).unwrap_or(old))
    }

    fn admin(&self) -> ProcessResult<AdminClient> {
        let ids = ClientIds::new(&self.config, "reprocess");
        admin(with_tokens(&self.config, self.config.admin_properties(&ids)))
    }

    fn checked(&self) -> ProcessResult<Topology> {
        let refused = |message: String| Err(Box::new(Error::Config { message }));
        if self.config.application_id == self.live.application_id {
            return refused(format!(
                "cannot reprocess as {}, which is the live application; choose a different application id",
                self.live.application_id
            ));
        }
        if self.config.processing_guarantee == ProcessingGuarantee::AtMostOnce {
            return refused(
                "cannot reprocess with at_most_once, which may lose records; use exactly_once_v2".to_owned(),
            );
        }
        if let Some(sink) = dynamic_sinks(&self.topology)
            .next()
            .filter(|_| !self.allows_dynamic_sinks)
        {
            return refused(format!(
                "sink `{sink}` chooses its topic per record and would write to the live application's topics; build a \
                 topology that chooses other topics, then call Reprocess::allow_dynamic_sinks"
            ));
        }
        let (mut outputs, written) = (self.renamed(), outputs_of(&self.topology));
        let is_letters = |old: &String| Some(old) == self.config.errors_dead_letter_queue_topic_name.as_ref();
        outputs.retain(|old, _| !is_letters(old) || written.contains(&**old));
        let topology = with_outputs(&self.with_live_inputs()?, &outputs).map_err(Error::from)?;
        let plan = plan_of(
            &topology,
            &self.config.application_id,
            &InternalTopicDefaults::default(),
        );
        let plan = plan.map_err(Error::from)?;
        let own = |topic: &&Arc<str>| !plan.reads_repartition(topic);
        if let Some(topic) = EndingInputs::of(&plan).drained.iter().find(own) {
            return refused(format!(
                "the application both writes and reads `{topic}`, so reprocessing would feed records to the live \
                 application; use `repartition` instead, which gives each application a separate topic"
            ));
        }
        Ok(topology)
    }

    /// Returns the topology with the topics that the patterns of the live application read.
    fn with_live_inputs(&self) -> ProcessResult<Topology> {
        if unmatched_patterns(&self.topology).is_empty() {
            return Ok(self.topology.clone());
        }
        let live = &self.live;
        let id = &self.config.application_id;
        let plan = plan_of(&self.topology, id, &InternalTopicDefaults::default());
        let plan = plan.map_err(Error::from)?;
        let internal = plan.internal_topics().into_iter().map(|topic| topic.name.to_string());
        let mut own = vec![offset_copy::topic_name(id)];
        if self.config.errors_dead_letter_queue_topic_name.is_none() {
            own.push(self.config.effective_dead_letter_topic());
        }
        let mut written = self.renamed().into_values().chain(internal).chain(own);
        if let Some(topic) =
            written.find(|topic| matches_pattern(&self.topology, topic) && !is_reserved(&self.topology, live, topic))
        {
            let message = format!(
                "the live application would read `{topic}`, because it matches a pattern; choose another application id or output"
            );
            return Err(Box::new(Error::Config { message }));
        }
        let listed = self.admin()?.list_topics(LIST_MS).map_err(|error| Error::Topics {
            message: error.to_string(),
        })?;
        let topics = listed.iter().map(|(topic, _)| &**topic);
        Ok(with_cluster_topics(&self.topology, live, topics))
    }

    /// Returns the cut-over that the live application has stored, or `None` if it does not run in log-time order.
    #[allow(clippy::result_large_err, reason = "one call at the start")]
    fn live_cutover(&self) -> ProcessResult<Option<SystemTime>> {
        let cutover = Inspector::new(&self.live).and_then(|inspector| inspector.stored_cutover());
        Ok(cutover.map_err(|error| Error::Topics {
            message: format!(
                "failed to read the cut-over of {} from its offsets: {error}",
                self.live.application_id
            ),
        })?)
    }

    fn run_config(&self) -> ProcessResult<StreamsConfig> {
        let mut config = self.with_retention();
        if config.processing_order == ProcessingOrder::LogTime && config.log_time_cutover.is_none() {
            config.log_time_cutover = self.live_cutover()?;
        }
        Ok(config)
    }

    /// Returns the settings with a changelog retention that keeps rows with old event times. Brokers delete by event
    /// time, so a window from December could be deleted in January, and a crash would then lose its state.
    fn with_retention(&self) -> StreamsConfig {
        let mut config = self.config.clone();
        let old_ms = Clock::new().now_ms() - self.until.oldest_ms().unwrap_or(0);
        let additional = &mut config.windowstore_changelog_additional_retention_ms;
        *additional = additional.saturating_add(old_ms.max(0));
        config.errors_dead_letter_queue_topic_name = self.dead_letters();
        config
    }
}
