//! Restores a savepoint. The plan reads all of it and changes nothing; [`write`] then replaces the application's state.

mod compacted;
mod inputs;
mod redriven;
mod renames;
mod report;
mod risks;
mod tables;
mod write;

use std::collections::{BTreeMap, BTreeSet};

pub use report::{OutputOffset, RestoreReport};

use super::cluster::{ClusterGroup, ClusterTopic, Edge, RestoreCluster, SaveCluster, partitions_of};
use super::globals::{self, GlobalState};
use super::index::{Index, Role, SavedTopic, TopicSettings};
use super::layout::Layout;
use super::save::require_stopped;
use super::{OnProgress, Result, Risk, RiskKind, SavepointError, Savepoints};
use crate::TopicPartition;
use crate::codec::{CommitMetadata, UNFINISHED_RESTORE};
use crate::config::ProcessingOrder;
use crate::topology::{InternalTopicDefaults, LockVerdict, TopologyLock, plan_of};
use inputs::Start;
use redriven::Redrives;
use tables::{Contents, TableRows};

/// How far the clock may be behind the savepoint's time, in milliseconds.
const CLOCK_SKEW_MS: i64 = 1_000;

/// The operator's decision about an input.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum InputStart {
    /// None of its records was processed.
    Beginning,
    /// Only the application writes it. Its records in flight are appended, and all others skipped.
    Own,
}

/// What the operator has asked for.
#[derive(Clone, Debug, Default)]
pub struct RestoreOptions {
    /// Whether existing state may be replaced.
    pub replaces: bool,
    /// Whether only the topics of the target's topology are restored, without a comparison of the lockfiles.
    pub is_subset: bool,
    /// Whether to wait for proof that a mirror has stopped, because time passes at the end of an input.
    pub needs_complete_copy: bool,
    /// Whether to give the mirrored inputs `LogAppendTime`, if the originals had it.
    pub takes_over: bool,
    /// The risks that do not stop the restore.
    pub accepted: BTreeSet<RiskKind>,
    /// The new names of inputs, by their saved names.
    pub renames: BTreeMap<String, String>,
    /// The application's processing order.
    pub order: ProcessingOrder,
    /// Whether it runs without exactly-once.
    pub lacks_transactions: bool,
    /// The dead-letter topic to check for redriven records.
    pub dead_letters: Option<String>,
    /// Decisions for whole inputs.
    pub inputs: BTreeMap<String, InputStart>,
    /// Offsets for single partitions.
    pub offsets: BTreeMap<TopicPartition, i64>,
    /// The lockfile of the version that has run on the target last, if that is known.
    pub deployed: Option<TopologyLock>,
}

/// Where the saved records of one topic go.
#[derive(Default)]
struct Route {
    /// The changelog for its rows.
    rows: Option<String>,
    /// Reads the rows of a table that gets a changelog of its own.
    table: Option<TableRows>,
    /// The topic for its records in flight.
    in_flight: Option<String>,
}

/// What has changed since the savepoint.
#[derive(Default)]
struct Evidence {
    /// The compatible changes of the lockfile.
    lock_changes: Vec<String>,
    /// The number of records that compaction may have removed, by input.
    compacted: BTreeMap<String, i64>,
    globals: BTreeMap<String, GlobalState>,
    redrives: Redrives,
    /// Another cluster has saved the running application since its last restore here.
    has_run_elsewhere: bool,
}

/// A restore that is checked and ready.
pub struct RestorePlan<'r> {
    savepoints: &'r Savepoints,
    name: &'r str,
    index: Index,
    target: &'r Layout,
    options: &'r RestoreOptions,
    /// The target's group and topics, as they are now.
    group: ClusterGroup,
    existing: BTreeMap<String, ClusterTopic>,
    /// The topics of the state that the target has now.
    current: Layout,
    has_state: bool,
    /// One for each of the savepoint's topics.
    routes: Vec<Route>,
    created: BTreeMap<String, TopicSettings>,
    starts: BTreeMap<TopicPartition, Start>,
    /// The inputs that are the topics on which the savepoint was created.
    originals: std::collections::BTreeSet<String>,
    /// The mirrored inputs that get `LogAppendTime`.
    taken_over: Vec<String>,
    blockers: Vec<String>,
    evidence: Evidence,
    output_ends: Vec<OutputOffset>,
    /// Why the state that the restore replaces could not be stored.
    location_error: Option<SavepointError>,
    now_ms: i64,
}

impl<'r> RestorePlan<'r> {
    /// Checks the savepoint and the target, and finds the positions in the inputs.
    ///
    /// # Errors
    /// Fails if the savepoint is damaged, something blocks the restore, or a request fails.
    pub fn new(
        cluster: &mut dyn RestoreCluster,
        savepoints: &'r Savepoints,
        name: &'r str,
        target: &'r Layout,
        options: &'r RestoreOptions,
        progress: OnProgress<'_>,
    ) -> Result<Self> {
        let mut plan = Self::examine(cluster, savepoints, name, target, options, progress)?;
        plan.blockers.extend(cluster.validate(&plan.created)?);
        plan.refuse_if_blocked()?;
        let contents = Contents::read(&plan, progress)?;
        plan.blockers = contents.compare(&plan, cluster)?;
        plan.refuse_if_blocked()?;
        plan.offsets(&write::Written::default(), cluster.now_ms())?;
        match report::output_ends(cluster, target) {
            Ok(ends) => plan.output_ends = ends,
            Err(error) => tracing::warn!(%error, "failed to list the output offsets from which results repeat"),
        }
        if plan.has_state {
            let chunk_bytes = plan.index.chunks.first().map_or(1, |chunk| chunk.bytes as usize);
            plan.location_error = savepoints.of(target).probe(plan.now_ms, chunk_bytes).err();
        }
        Ok(plan)
    }

    /// Gathers the facts for the [risks](Self::risks), without reading the saved records.
    pub(crate) fn examine(
        cluster: &mut dyn SaveCluster,
        savepoints: &'r Savepoints,
        name: &'r str,
        target: &'r Layout,
        options: &'r RestoreOptions,
        progress: OnProgress<'_>,
    ) -> Result<Self> {
        let mut plan = RestorePlan {
            savepoints,
            name,
            index: savepoints.index(name)?,
            target,
            options,
            group: cluster.group()?,
            existing: BTreeMap::new(),
            current: target.clone(),
            has_state: false,
            routes: Vec::new(),
            created: BTreeMap::new(),
            starts: BTreeMap::new(),
            originals: std::collections::BTreeSet::new(),
            taken_over: Vec::new(),
            blockers: Vec::new(),
            evidence: Evidence::default(),
            output_ends: Vec::new(),
            location_error: None,
            now_ms: cluster.now_ms(),
        };
        plan.rename_inputs()?;
        plan.check_savepoint(plan.now_ms)?;
        for topic in plan.index.topics.clone() {
            let route = plan.route(&topic, plan.now_ms);
            plan.routes.push(route);
        }
        plan.find_current_state(cluster)?;
        plan.find_starts(cluster, progress)?;
        plan.find_compacted(cluster)?;
        plan.evidence.redrives = plan.find_redrives(cluster);
        let moved_here_ms = plan.last_restore_ms();
        for info in savepoints.list()? {
            let ids = info.cluster.as_ref().zip(target.cluster.as_ref());
            let is_foreign = ids.map_or(info.is_foreign, |(saved, own)| saved != own);
            plan.evidence.has_run_elsewhere |= is_foreign && !info.is_retired && info.time_ms > moved_here_ms;
        }
        for topic in &target.global_topics {
            let state = globals::compare(cluster, topic, &plan.index);
            let state = state.unwrap_or_else(|error| GlobalState::Unknown(error.to_string()));
            plan.evidence.globals.insert(topic.clone(), state);
        }
        Ok(plan)
    }

    /// Returns the ways in which the run after the restore can differ from the original.
    #[must_use]
    pub fn risks(&self) -> Vec<Risk> {
        risks::list(self)
    }

    /// Returns what makes the restore impossible.
    #[must_use]
    pub fn blockers(&self) -> &[String] {
        &self.blockers
    }

    /// Returns an input that exists, and that the application reads.
    fn input(&self, name: &str) -> Option<&ClusterTopic> {
        self.existing
            .get(name)
            .filter(|_| self.target.topics.contains_key(name))
    }

    fn refuse_if_blocked(&self) -> Result<()> {
        let (mut blockers, mut others) = (self.blockers.clone(), Vec::new());
        for risk in self.risks() {
            if risk.stops { &mut blockers } else { &mut others }.push(risk.to_string());
        }
        if blockers.is_empty() {
            return Ok(());
        }
        let (name, blockers, others) = (self.name, blockers.join("\n- "), others.join("\n- "));
        Err(SavepointError::Refused(format!(
            "cannot restore {name}; nothing was changed:\n- {blockers}\nOther risks, which do not stop it:\n- {others}"
        )))
    }

    fn check_savepoint(&mut self, now_ms: i64) -> Result<()> {
        if now_ms + CLOCK_SKEW_MS < self.index.time_ms {
            let behind_ms = self.index.time_ms - now_ms;
            self.blockers.push(format!(
                "this host's clock is {behind_ms} ms behind the savepoint; correct it, or wait"
            ));
        }
        if self.options.is_subset {
            return Ok(());
        }
        let saved = TopologyLock::parse(&self.index.lock).map_err(|error| SavepointError::damaged(self.name, error))?;
        for changelog in
            crate::topology::OwedRecords::of(&self.target.lock, &saved, &self.index.application_id).changelogs()
        {
            self.blockers.push(format!(
                "this version lacks the store of {changelog}, whose records can still owe results. Restore with the version that \
                 has saved it, and then run `streams upgrade` with this one"
            ));
        }
        for finding in self.target.lock.compare(&saved).findings {
            let mut converted = self.index.topics.iter().filter_map(|topic| self.converted_table(topic));
            if converted.any(|store| finding.what.starts_with(&format!("store `{store}`: changelog "))) {
                continue;
            }
            match finding.verdict {
                LockVerdict::Compatible => self.evidence.lock_changes.push(finding.what),
                LockVerdict::Rename => self.blockers.push(format!(
                    "this version cannot use the saved state: {}. Restore with the version that has saved it, and then run \
                     `streams upgrade` with this one. Otherwise {}",
                    finding.what, finding.advice
                )),
                LockVerdict::NeedsReset => self.blockers.push(format!(
                    "this version cannot use the saved state: {}. Restore and run the version that has saved it. If only a \
                     topic has another name, pass --input OLD=NEW",
                    finding.what
                )),
            }
        }
        Ok(())
    }

    /// Returns the store that had this input as its changelog, if it has one of its own now.
    fn converted_table<'t>(&self, topic: &'t SavedTopic) -> Option<&'t str> {
        let store = topic.role.store().filter(|_| !topic.role.is_internal())?;
        self.target
            .topics
            .contains_key(&self.target.changelog_of(store))
            .then_some(store)
    }

    /// Returns a saved topic's name on the target.
    fn name_of(&self, topic: &SavedTopic) -> String {
        match topic.name.strip_prefix(&self.index.application_id) {
            Some(suffix) if topic.role.is_internal() => format!("{}{suffix}", self.target.application_id),
            _ => topic.name.clone(),
        }
    }

    fn route(&mut self, topic: &SavedTopic, now_ms: i64) -> Route {
        let (name, mut route) = (self.name_of(topic), Route::default());
        // The start-up guards report records in flight that this version would not read.
        let is_needed = topic.role == Role::Repartition && !self.options.is_subset;
        if !is_needed && !self.target.topics.contains_key(&name) {
            return route;
        }
        let mut settings = topic.settings.clone();
        match topic.role {
            Role::Changelog { .. } => route.rows = Some(name),
            Role::Repartition => route.in_flight = Some(name),
            Role::Input { .. } => {
                route.in_flight = Some(name).filter(|name| self.options.inputs.get(name) == Some(&InputStart::Own));
                let Some(store) = self.converted_table(topic) else {
                    return route;
                };
                route.rows = Some(self.target.changelog_of(store));
                route.table = Some(TableRows::new(self.target, &topic.name));
                settings.configs = self.planned_configs(&self.target.changelog_of(store));
            }
        }
        extend_retention(&mut settings, now_ms - self.index.time_ms);
        let created = route.rows.as_ref().or(route.in_flight.as_ref());
        self.created.extend(created.map(|name| (name.clone(), settings)));
        route
    }

    fn planned_configs(&self, topic: &str) -> BTreeMap<String, String> {
        let plan = plan_of(
            &self.target.topology,
            &self.target.application_id,
            &InternalTopicDefaults::default(),
        );
        let mut planned = plan.iter().flat_map(|plan| plan.internal_topics());
        planned
            .find(|planned| *planned.name == *topic)
            .map(|planned| planned.configs.clone())
            .unwrap_or_default()
    }

    /// Finds all internal topics of the target, also those that only a later version has used.
    fn find_current_state(&mut self, cluster: &mut dyn SaveCluster) -> Result<()> {
        if let Some(deployed) = &self.options.deployed {
            self.current = self.target.clone().with_version(deployed.clone());
        }
        for (at, committed) in &self.group.offsets {
            let is_internal = crate::topology::is_repartition_name(&self.target.application_id, &at.topic);
            let role = if is_internal {
                Role::Repartition
            } else {
                Role::PLAIN_INPUT
            };
            self.current.topics.entry(at.topic.to_string()).or_insert(role);
            for mark in CommitMetadata::decode(&committed.metadata)
                .unwrap_or_default()
                .changelog_marks()
            {
                let store = mark.store.to_owned();
                self.current
                    .topics
                    .insert(self.target.changelog_of(&store), Role::Changelog { store });
            }
        }
        for name in self.created.keys() {
            self.current.topics.entry(name.clone()).or_insert(Role::Repartition);
        }
        self.existing = cluster.describe(&self.current.names())?;
        self.current.topics.retain(|name, _| self.existing.contains_key(name));
        let mut internal = Vec::new();
        for name in self.current_internal_topics() {
            let count = self.existing.get(name).map_or(0, |topic| topic.settings.partitions);
            internal.extend(partitions_of(name, count));
        }
        let has_records = cluster.list(&internal, Edge::End)?.values().any(|end| *end > 0);
        self.has_state = !self.is_resumed() && (has_records || !self.group.offsets.is_empty());
        Ok(())
    }

    fn current_internal_topics(&self) -> BTreeSet<&str> {
        let internal = self.current.topics.iter().filter(|(_, role)| role.is_internal());
        internal.map(|(name, _)| &**name).collect()
    }

    /// Returns whether an earlier restore was interrupted. It has already kept the state that it replaced.
    fn is_resumed(&self) -> bool {
        let mut all = self
            .group
            .offsets
            .values()
            .filter_map(|it| CommitMetadata::decode(&it.metadata).ok());
        all.any(|metadata| metadata.successor() == Some(UNFINISHED_RESTORE))
    }

    /// Fails unless the target may be changed. A dry run is possible without that.
    fn check_target(&self) -> Result<()> {
        let id = &self.target.application_id;
        if let Some(error) = &self.location_error {
            return Err(SavepointError::Refused(format!(
                "cannot keep the present state: {error}. Make room or allow writing there, or restore with --as to a new id"
            )));
        }
        require_stopped(id, &self.group)?;
        if self.has_state && !self.options.replaces {
            return Err(SavepointError::Refused(format!(
                "{id} already has offsets or state. Pass --replace, which keeps them as a savepoint, or restore with --as to a new id"
            )));
        }
        Ok(())
    }
}

/// Brokers delete and compact by the records' timestamps, but the restored application continues from the savepoint's time.
fn extend_retention(settings: &mut TopicSettings, age_ms: i64) {
    let number = |name: &str| settings.configs.get(name)?.parse::<i64>().ok();
    let longest_lag_ms = number("max.compaction.lag.ms")
        .filter(|ms| *ms >= 0)
        .unwrap_or(i64::MAX);
    for (name, most_ms) in [("retention.ms", i64::MAX), ("min.compaction.lag.ms", longest_lag_ms)] {
        if let Some(value) = settings.configs.get_mut(name)
            && let Ok(ms @ 1..) = value.parse::<i64>()
        {
            *value = ms.saturating_add(age_ms.max(0)).min(most_ms).to_string();
        }
    }
}
