//! The application, topics and input of a crash test.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use streams_app::App;
use streams_app::internal::AppUnderTest;
use streams_core::config::{GroupProtocol, ProcessingOrder, StreamsConfig};
use streams_core::inspect::Lineage;
use streams_core::topology::{InternalTopicDefaults, Topology, TopologyPlan, plan_of, stores_of};

use super::{CrashTestError, Options};
use crate::simulate::{Compare, InputRecord};

/// The start of the year 2100, since the Unix epoch. All input is history before this cut-over.
const CUTOVER: Duration = Duration::from_secs(4_102_444_800);

/// The number of records in each topic.
pub(super) type Counts = BTreeMap<String, usize>;

pub(super) struct Subject {
    /// Its patterns match the topics of the events.
    pub(super) topology: Topology,
    pub(super) config: StreamsConfig,
    pub(super) plan: TopologyPlan,
    pub(super) inputs: Vec<InputRecord>,
    /// The partition count of each external topic, except that of the dead letters.
    pub(super) partitions: BTreeMap<String, i32>,
    /// The external topics that the application writes, except that of the dead letters.
    pub(super) outputs: BTreeSet<String>,
    pub(super) comparisons: BTreeMap<String, Compare>,
    /// A wall-clock time that no input is ahead of.
    pub(super) start_ms: i64,
    /// Whether the application runs with the record cache.
    pub(super) has_cache: bool,
}

/// Returns the application with the settings under which its results depend only on the events.
pub(super) fn under_test(app: App) -> Result<AppUnderTest, CrashTestError> {
    let mut app = AppUnderTest::new(app)?;
    check_changelogs(&app.topology)?;
    let config = &mut app.config;
    if config.group_protocol == GroupProtocol::Auto {
        // That is the group of a service. A bounded run would choose another.
        config.group_protocol = GroupProtocol::Classic;
    }
    // No record is written after the start, so a longer wait for one changes nothing.
    config.max_input_delay_ms = config.max_input_delay_ms.min(1_000);
    if config.processing_order == ProcessingOrder::LogTime {
        config.log_time_cutover = Some(UNIX_EPOCH + CUTOVER);
    }
    Ok(app)
}

/// A comparison would find such a store only if its loss happened to change an output of these events.
fn check_changelogs(topology: &Topology) -> Result<(), CrashTestError> {
    let unlogged = stores_of(topology).filter(|store| !store.global && store.changelog.is_none());
    let names = Vec::from_iter(unlogged.map(|store| format!("`{}`", store.spec.name)));
    if names.is_empty() {
        return Ok(());
    }
    Err(CrashTestError::new(format!(
        "a store without a changelog loses its rows with the disk: {}; remove `without_logging()`",
        names.join(", ")
    )))
}

/// Returns a whole second, because the simulator's timing depends on the milliseconds and a seed must repeat its run.
#[allow(clippy::disallowed_methods, reason = "the timestamp of events that have none")]
fn now_ms() -> i64 {
    let seconds = SystemTime::now()
        .duration_since(UNIX_EPOCH)
        .unwrap_or_default()
        .as_secs();
    seconds.cast_signed() * 1_000
}

impl Subject {
    pub(super) fn new(app: App, options: Options) -> Result<Self, CrashTestError> {
        let (mut app, now_ms) = (under_test(app)?, now_ms());
        let fields = [&options.key_field, &options.time_field].map(Option::as_deref);
        let mut inputs = Vec::new();
        for event in app.read_events(&options.files, fields, now_ms)? {
            inputs.push(InputRecord {
                topic: event.topic,
                key: event.key,
                value: event.value,
                timestamp_ms: event.timestamp_ms.unwrap_or(now_ms),
                headers: event.headers,
            });
        }
        let mut config = app.config.clone();
        // The undisturbed run has every update.
        let has_cache = config.statestore_cache_max_bytes.replace(0) != Some(0);
        let topology = app.topology.with_topics(inputs.iter().map(|input| &*input.topic));
        let topology = topology.with_time_settings(&config);
        let plan = plan_of(&topology, &config.application_id, &InternalTopicDefaults::default());
        let plan = plan.map_err(CrashTestError::new)?;

        let (mut read, mut outputs) = (BTreeSet::new(), BTreeSet::new());
        for sub in &plan.subtopologies {
            read.extend(sub.external_sources().map(ToString::to_string));
            let external = sub.sink_topics.iter().filter(|topic| !plan.reads_repartition(topic));
            outputs.extend(external.map(ToString::to_string));
        }
        read.extend(plan.global.iter().map(|global| global.topic.to_string()));
        let mut partitions = options.partitions;
        outputs.extend(partitions.keys().filter(|topic| !read.contains(*topic)).cloned());
        outputs.remove(&config.effective_dead_letter_topic());
        let usual_count = if config.processing_order == ProcessingOrder::Arrival {
            1
        } else {
            2
        };
        for topic in read.iter().chain(&outputs) {
            partitions.entry(topic.clone()).or_insert(usual_count);
        }
        Ok(Subject {
            start_ms: inputs.iter().map(|input| input.timestamp_ms).fold(now_ms, i64::max),
            comparisons: options.comparisons,
            has_cache,
            topology,
            config,
            plan,
            inputs,
            partitions,
            outputs,
        })
    }

    pub(super) fn comparison(&self, topic: &str) -> Compare {
        self.comparisons.get(topic).copied().unwrap_or(Compare::AnyOrder)
    }

    /// Returns the outputs from which a cache can omit updates.
    pub(super) fn updated_outputs(&self) -> BTreeSet<String> {
        let lineage = Lineage::of(&self.topology);
        let mut outputs = self.outputs.clone();
        outputs.retain(|topic| lineage.results_in(topic).has_updates);
        outputs
    }

    /// Fails if the undisturbed run has written nothing that is compared, or only dead letters.
    pub(super) fn check_output(&self, counts: &Counts) -> Result<(), CrashTestError> {
        let mut compared = self
            .outputs
            .iter()
            .filter(|topic| self.comparison(topic) != Compare::ByLaw);
        if compared.any(|topic| counts.get(topic).is_some_and(|count| *count > 0)) {
            return Ok(());
        }
        Err(CrashTestError::new(format!(
            "the undisturbed run has no output to compare, so the test proves nothing. It has {}; run the application with \
             --events to see why",
            self.summary(counts)
        )))
    }

    pub(super) fn summary(&self, counts: &Counts) -> String {
        let (mut parts, dead_letters) = (Vec::new(), self.config.effective_dead_letter_topic());
        for topic in self.outputs.iter().chain([&dead_letters]) {
            parts.push(format!("{} in {topic}", counts.get(topic).copied().unwrap_or(0)));
        }
        format!("{} input records, and {}", self.inputs.len(), parts.join(", "))
    }
}
