//! Changes a group's topology and keeps its offsets, by executing the plan of [`crate::upgrade`].

mod buffers;
pub(super) mod claims;
mod copier;
mod drain;
mod error;
mod file;
mod group;
mod records;
mod recreate_topics;
mod refusal;
mod report;
mod rolling;
mod topology_history;

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::Arc;

use crate::config;
use crate::config::{ClientIds, ProcessingGuarantee, StreamsConfig, is_ordered};
use crate::kafka::admin::AdminClient;
use crate::kafka::group::{EmptyGroupOutcome, GroupTarget, delete_group};
use crate::kafka::properties::ClientProperties;
use crate::kafka::target::{group_target, with_tokens};
use crate::topology::{LockVerdict, TopologyLock, locked_versioned_changelogs, outline_of};
use crate::upgrade::{
    ChangelogCopy, ClusterFacts, GroupNow, GroupOffset, GroupType, Pending, Plan, SavedGroup, Step, Versions,
    marked_changelogs, next_step, repartitions_of, topics,
};

pub use crate::topology::Fate;
pub use crate::upgrade::{Disagreement, Outcome, TopicAction, UpgradeBlocker};
pub use claims::ClaimLog;
pub(super) use copier::Copier;
pub use drain::DrainWatch;
pub use error::UpgradeError;
pub(super) use recreate_topics::Topics;
pub use report::{Event, Preview};
pub use rolling::{Admission, Replacement, RollingDeploy};

/// The maximum number of steps in one run. An upgrade takes five, or more if the application is started concurrently.
const MAX_STEPS: usize = 20;
/// How long to wait for deliveries and new topics, in milliseconds.
const WRITE_LIMIT_MS: u64 = 60_000;

/// A tool that changes the topology of an application's group. It saves the committed offsets to a file, deletes the
/// group, and commits them to a new group that adopts the next member's topology. Stop all instances first.
///
/// After a crash or interruption, a rerun resumes from the file. It also works for Java applications. Without lockfiles
/// it knows stores only by name, and rejects an upgrade in which a store may have been renamed.
///
/// # Example
/// ```no_run
/// use streams_core::config::StreamsConfig;
/// use streams_core::kafka::upgrade::Upgrade;
/// # fn run(old: streams_core::topology::TopologyLock, new: streams_core::topology::TopologyLock)
/// # -> Result<(), streams_core::kafka::upgrade::UpgradeError> {
/// let upgrade = Upgrade::new(StreamsConfig::new("billing", "localhost:9092")).from(old).to(new);
/// println!("{}", upgrade.preview()?);              // changes nothing
/// upgrade.apply(|event| println!("{event}"))?;     // then start the new version
/// # Ok(()) }
/// ```
///
/// Not in Java, where a changed topology needs a new `application.id` or manual deletion of the group.
#[derive(Clone, Debug)]
pub struct Upgrade {
    config: StreamsConfig,
    old: Option<TopologyLock>,
    new: Option<TopologyLock>,
    file: PathBuf,
    read_by_new: BTreeSet<String>,
    given_up: BTreeSet<String>,
    /// Whether to upgrade even a group that appears to have the new topology.
    anyway: bool,
}

/// The Kafka clients, configured with the application's settings.
pub struct Clients {
    pub(super) target: GroupTarget,
    pub(super) admin: AdminClient,
    consumer: Vec<(String, String)>,
    producer: Vec<(String, String)>,
    pub(super) config: StreamsConfig,
    ids: ClientIds,
    replication_factor: i32,
    pub(super) timeout_ms: u64,
    /// The changelogs that must not be compacted, if these clients create them.
    pub(super) versioned_changelogs: BTreeSet<Arc<str>>,
}

/// The timeout of each request, in milliseconds.
const REQUEST_TIMEOUT_MS: u64 = 30_000;

fn admin_of(config: &StreamsConfig, ids: &ClientIds) -> Result<AdminClient, UpgradeError> {
    Ok(AdminClient::new(with_tokens(config, config.admin_properties(ids)))?)
}

impl Clients {
    /// Creates clients whose ids include `purpose`.
    pub fn new(config: &StreamsConfig, purpose: &str) -> Result<Self, UpgradeError> {
        let ids = ClientIds::new(config, purpose);
        let target = group_target(config, &ids, 1).map_err(|error| UpgradeError::Config(error.to_string()))?;
        let mut consumer = config::main_consumer_properties(config, &ids, 1);
        consumer.push(("isolation.level".to_owned(), "read_committed".to_owned()));
        Ok(Clients {
            target,
            admin: admin_of(config, &ids)?,
            consumer,
            producer: config::producer_properties(config, &ids, 1),
            config: config.clone(),
            ids,
            replication_factor: config.replication_factor,
            timeout_ms: REQUEST_TIMEOUT_MS,
            versioned_changelogs: BTreeSet::new(),
        })
    }

    /// Returns the properties of a producer with this transactional id, regardless of the application's guarantee.
    pub fn transactional_properties(&self, transactional_id: &str) -> ClientProperties {
        let guarantee = ProcessingGuarantee::ExactlyOnceV2;
        let config = self.config.clone().processing_guarantee(guarantee);
        let mut properties = config::producer_properties(&config, &self.ids, 1);
        properties.retain(|(name, _)| name != "transactional.id");
        properties.push(("transactional.id".to_owned(), transactional_id.to_owned()));
        self.with_tokens(properties)
    }

    pub(super) fn with_tokens(&self, properties: Vec<(String, String)>) -> ClientProperties {
        with_tokens(&self.config, properties)
    }
}

impl Upgrade {
    /// Creates an upgrade for the application with these settings. The offsets are saved to
    /// `<application.id>.offsets.json` in the working directory; see [`saved_in`](Self::saved_in).
    #[must_use]
    pub fn new(config: StreamsConfig) -> Self {
        let file = PathBuf::from(format!("{}.offsets.json", config.application_id));
        Upgrade {
            config,
            old: None,
            new: None,
            file,
            read_by_new: BTreeSet::new(),
            given_up: BTreeSet::new(),
            anyway: false,
        }
    }

    /// Sets the old version's lockfile. The default is the topology that a rolling deploy or a restore recorded last. Without either,
    /// stores and topics are known only by name.
    #[must_use]
    pub fn from(mut self, old: TopologyLock) -> Self {
        self.old = Some(old);
        self
    }

    /// Sets the new version's lockfile: [`TopologyLock::of`] its topology.
    #[must_use]
    pub fn to(mut self, new: TopologyLock) -> Self {
        self.new = Some(new);
        self
    }

    /// Sets the file that holds the offsets while the group has none. Put it on a disk that outlives this process.
    #[must_use]
    pub fn saved_in(mut self, file: impl Into<PathBuf>) -> Self {
        self.file = file.into();
        self
    }

    /// Declares, in place of a lockfile, that the new version reads this repartition topic. Its unprocessed records
    /// then do not block the upgrade.
    #[must_use]
    pub fn reads(mut self, topic: impl Into<String>) -> Self {
        self.read_by_new.insert(topic.into());
        self
    }

    /// Abandons the unprocessed records in this repartition topic. Otherwise they block the upgrade unless the new
    /// version takes them over, because no other code can process them. For a changelog, declares that the rows of a
    /// store that the new version lacks are not needed. Those that still owe a result become dropped records.
    #[must_use]
    pub fn give_up(mut self, topic: impl Into<String>) -> Self {
        self.given_up.insert(topic.into());
        self
    }

    /// Upgrades even if the group appears to have the new topology. Details that it does not report (copartitioning,
    /// internal topic configs) may still differ and make the brokers reject the new version. Without [`to`](Self::to),
    /// this also declares that the new version keeps the generated names of all stores.
    #[must_use]
    pub fn anyway(mut self) -> Self {
        self.anyway = true;
        self
    }

    /// Inspects the group, its topics and the lockfiles without changing anything.
    ///
    /// # Errors
    /// Fails if the group has members, a broker request fails or the file cannot be read. Blockers are reported in the
    /// plan, not as errors.
    pub fn preview(&self) -> Result<Preview, UpgradeError> {
        let clients = Clients::new(&self.config, "upgrade")?;
        let upgrade = self.with_deployed(&clients)?;
        let (saved, group, next) = upgrade.look(&clients)?;
        let plan = match next {
            Step::Save | Step::Delete => {
                clients.check_commits()?;
                upgrade.plan(&clients, &group, saved.as_ref())?
            }
            Step::Commit(_) | Step::Done(_) => Plan::default(),
        };
        Ok(Preview {
            group: group.kind,
            offsets: group.offsets,
            plan,
            next,
            file: self.file.clone(),
        })
    }

    /// Runs the upgrade and calls `tell` after each step. Start the new version afterwards.
    ///
    /// # Errors
    /// As [`preview`](Self::preview); also on blockers. The offsets are always in the group or in the file.
    pub fn apply(&self, tell: impl FnMut(&Event)) -> Result<Outcome, UpgradeError> {
        let mut clients = Clients::new(&self.config, "upgrade")?;
        if let Some(new) = &self.new {
            clients.versioned_changelogs = locked_versioned_changelogs(new, &self.config.application_id);
        }
        self.with_deployed(&clients)?.run(clients, tell)
    }

    /// Takes a missing old lockfile from the topology history, unless that already ends with the new version's topics.
    fn with_deployed(&self, clients: &Clients) -> Result<Self, UpgradeError> {
        let mut upgrade = self.clone();
        if let (None, Some(new)) = (&self.old, &self.new) {
            let id = &self.config.application_id;
            let differs = |old: &TopologyLock| {
                let is_unsafe = new
                    .compare(old)
                    .verdict()
                    .is_some_and(|verdict| verdict != LockVerdict::Compatible);
                is_unsafe || topics(&outline_of(old, id)) != topics(&outline_of(new, id))
            };
            upgrade.old = clients.recorded_lock()?.filter(differs);
        }
        Ok(upgrade)
    }

    fn run(&self, clients: Clients, mut tell: impl FnMut(&Event)) -> Result<Outcome, UpgradeError> {
        let mut copied: Option<Vec<GroupOffset>> = None;
        for _ in 0..MAX_STEPS {
            let (saved, group, step) = self.look(&clients)?;
            match step {
                Step::Save => {
                    clients.check_commits()?;
                    let plan = self.checked_plan(&clients, &group, saved.as_ref())?;
                    let mut saved = self.saved(&group, &plan);
                    for begin in &plan.begun {
                        let begins = clients.begin(begin, &saved.offsets)?;
                        saved.begins.extend(begins);
                    }
                    file::write(&self.file, &saved)?;
                    let (file, partitions) = (self.file.clone(), group.offsets.len());
                    tell(&Event::Saved { file, partitions });
                }
                // The application may have run until just now, so copy its changelogs as of its latest offsets.
                Step::Delete if copied.as_ref() != Some(&group.offsets) => {
                    clients.check_commits()?;
                    let plan = self.checked_plan(&clients, &group, saved.as_ref())?;
                    for carry in &plan.carried {
                        let records = clients.copy(&carry.from, &carry.to)?;
                        let carry = carry.clone();
                        tell(&Event::Copied { carry, records });
                    }
                    for owing in &plan.given_up {
                        let (store, records) = (owing.store.clone(), clients.drop_records(owing)?);
                        tell(&Event::Dropped { store, records });
                    }
                    if let Some(saved) = saved {
                        self.hand_on(
                            &clients,
                            &plan,
                            saved,
                            &self.offsets_for_new_version(&group, &plan),
                            &mut tell,
                        )?;
                    }
                    copied = Some(group.offsets);
                }
                Step::Delete => match delete_group(&clients.target)? {
                    EmptyGroupOutcome::Done => tell(&Event::Deleted),
                    EmptyGroupOutcome::HasMembers => return Err(clients.live()),
                },
                Step::Commit(offsets) => {
                    if let Some(mut saved) = saved.filter(|saved| saved.classic_is_old) {
                        saved.classic_is_old = false;
                        file::write(&self.file, &saved)?;
                    }
                    clients.commit(&offsets)?;
                    let partitions = offsets.len();
                    tell(&Event::Committed { partitions });
                }
                Step::Done(outcome) => {
                    clients.clear_history()?;
                    if let Some(file) = file::finish(&self.file)? {
                        tell(&Event::Finished { file });
                    }
                    return Ok(outcome);
                }
            }
        }
        let group = self.config.application_id.clone();
        Err(UpgradeError::Restless { group })
    }

    /// Copies unprocessed repartition records to the topics that the new version reads. Their start offsets are saved
    /// before the group is deleted, so that a resumed run has them.
    fn hand_on(
        &self,
        clients: &Clients,
        plan: &Plan,
        mut saved: SavedGroup,
        offsets: &[GroupOffset],
        tell: &mut impl FnMut(&Event),
    ) -> Result<(), UpgradeError> {
        for Pending { topic, to, .. } in &plan.pending {
            // Whether the records are copied or abandoned, the old topic has no unprocessed records afterwards.
            let read = clients.partitions_of(std::iter::once(&**topic))?;
            saved.begins.retain(|old| old.topic != *topic);
            saved.begins.extend(clients.ends(&read, Some(topic), offsets)?);
            let Some(begin) = plan.begun.iter().find(|begin| Some(&begin.topic) == to.as_ref()) else {
                file::write(&self.file, &saved)?;
                continue;
            };
            let (begins, records) = clients.hand_on(topic, begin, offsets)?;
            saved.begins.retain(|old| old.topic != begin.topic);
            saved.begins.extend(begins);
            file::write(&self.file, &saved)?;
            let (from, to) = (topic.clone(), begin.topic.clone());
            let carry = ChangelogCopy { from, to };
            tell(&Event::HandedOn { carry, records });
        }
        Ok(())
    }

    /// Reads the saved file and the group's state, and derives the next step.
    fn look(&self, clients: &Clients) -> Result<(Option<SavedGroup>, GroupNow, Step), UpgradeError> {
        let mut saved = file::read(&self.file, &self.config.application_id)?;
        let group = clients.whole_group()?;
        UpgradeError::check_metadata(&group.offsets)?;
        if let Some(saved) = &mut saved {
            // Offsets of a topic that has since been deleted cannot be committed and are not needed.
            let all = saved.offsets.iter().chain(&saved.begins);
            let names: BTreeSet<&str> = all.map(|offset| &*offset.topic).collect();
            let there = clients.partitions_of(names.into_iter())?;
            let there: BTreeSet<&str> = there.iter().map(|partition| &*partition.topic).collect();
            saved.offsets.retain(|offset| there.contains(&*offset.topic));
            saved.begins.retain(|offset| there.contains(&*offset.topic));
        }
        // A lockfile does not show the topic configs that event-time order adds.
        let new = self.new.as_ref().filter(|_| !self.anyway && !self.is_ordered());
        let wanted = new.map(|new| outline_of(new, &self.config.application_id));
        let next = |wanted| {
            let path = self.file.clone();
            next_step(saved.as_ref(), &group, wanted).map_err(|source| UpgradeError::Disagreement { path, source })
        };
        let mut step = next(wanted.as_deref())?;
        if let Step::Done(outcome @ (Outcome::TakesAnyTopology | Outcome::SameTopology)) = step {
            let plan = self.plan(clients, &group, saved.as_ref())?;
            let edited = self.offsets_for_new_version(&group, &plan);
            let has_work =
                self.new.is_some() && (!plan.allows(outcome) || plan.is_outstanding(&group.offsets, &edited));
            if has_work || plan.needs_lockfiles() || plan.is_processed_ahead() {
                // Continue as for a group with the old topology.
                step = match next(None)? {
                    Step::Done(_) => Step::Save,
                    step => step,
                };
            }
        }
        Ok((saved, group, step))
    }

    fn is_ordered(&self) -> bool {
        is_ordered(self.config.processing_order)
    }

    fn versions(&self) -> Versions<'_> {
        Versions {
            application_id: &self.config.application_id,
            old: self.old.as_ref(),
            new: self.new.as_ref(),
        }
    }

    fn offsets_for_new_version(&self, group: &GroupNow, plan: &Plan) -> Vec<GroupOffset> {
        plan.offsets_for_new_version(self.versions(), |topic| self.given_up.contains(topic), &group.offsets)
    }

    fn saved(&self, group: &GroupNow, plan: &Plan) -> SavedGroup {
        let topology = match &group.kind {
            GroupType::Streams { topology } => topology.clone(),
            _ => Vec::new(),
        };
        let mut saved = SavedGroup::new(
            &self.config.application_id,
            topology,
            self.offsets_for_new_version(group, plan),
        );
        saved.copies = plan.carried.iter().map(|carry| carry.to.clone()).collect();
        saved.classic_is_old = group.kind == GroupType::Classic;
        saved
    }

    fn checked_plan(
        &self,
        clients: &Clients,
        group: &GroupNow,
        saved: Option<&SavedGroup>,
    ) -> Result<Plan, UpgradeError> {
        let plan = self.plan(clients, group, saved)?;
        if plan.obstacles.is_empty() {
            return Ok(plan);
        }
        let plan = Box::new(plan);
        Err(UpgradeError::Obstacles { plan })
    }

    fn plan(&self, clients: &Clients, group: &GroupNow, saved: Option<&SavedGroup>) -> Result<Plan, UpgradeError> {
        let mut plan = self.plan_topics(clients, group, saved)?;
        plan.require_drained(&group.offsets, self.is_ordered());
        if let (Some(new), Some(old)) = (&self.new, &self.old)
            && let Some(mut removed) = buffers::RemovedBuffers::of(clients, new, old)
        {
            for owing in clients.without_dropped(removed.owing(&group.offsets)?)? {
                if owing.obstacle.is_none() && self.given_up.contains(&owing.changelog) {
                    plan.given_up.push(owing);
                } else {
                    plan.obstacles.push(UpgradeBlocker::Owed(owing.to_string()));
                }
            }
        } else if self.old.is_none() && plan.obstacles.is_empty() {
            // The offsets name the stores that were in use last. Older ones were checked when they were removed.
            let in_use = marked_changelogs(&self.config.application_id, &group.offsets);
            let mut removed = Vec::new();
            for log in plan.changelogs.iter().filter(|log| log.fate == Fate::Dropped) {
                if in_use.contains(&log.topic) && !self.given_up.contains(&log.topic) {
                    removed.push(&*log.topic);
                }
            }
            for topic in clients.filled(&removed)? {
                plan.obstacles.push(UpgradeBlocker::Owed(format!(
                    "the new version does not use {topic}, whose records may still owe results. Pass the lockfile of the old \
                     version to check that: `--from topology.lock.before`. To discard its rows unchecked, pass `--give-up {topic}`"
                )));
            }
        }
        Ok(plan)
    }

    fn plan_topics(
        &self,
        clients: &Clients,
        group: &GroupNow,
        saved: Option<&SavedGroup>,
    ) -> Result<Plan, UpgradeError> {
        let versions = self.versions();
        let mut facts = ClusterFacts::default();
        facts.partitions.extend(clients.admin.list_topics(clients.timeout_ms)?);
        if let GroupType::Streams { topology } = &group.kind
            && !topology.is_empty()
        {
            // If the group already has the new topology, only its offsets reveal the old stores.
            let mut of_group = topics(topology);
            of_group.extend(marked_changelogs(versions.application_id, &group.offsets));
            facts.of_group = Some(of_group);
        }
        facts.committed = group.offsets.iter().map(|offset| offset.topic.clone()).collect();
        let own = repartitions_of(versions.application_id, facts.partitions.keys());
        facts.unread = clients.unread(&own, &group.offsets)?;
        facts.unread.retain(|topic, _| !self.read_by_new.contains(topic));
        facts.given_up.clone_from(&self.given_up);
        let mut plan = Plan::of(versions, &facts);
        if self.old.is_none() || self.new.is_none() {
            if self.new.is_some() || !self.anyway {
                let changelogs = versions.new_changelogs();
                let filled = clients.filled(&changelogs.iter().map(String::as_str).collect::<Vec<_>>())?;
                plan.require_lockfiles(versions, &facts, &filled);
            }
            return Ok(plan);
        }
        // Copies left by an interrupted attempt belong to this upgrade.
        let is_ours = |topic: &str| saved.is_some_and(|saved| saved.copies.iter().any(|copy| copy == topic));
        let targets = plan.carried.iter().map(|carry| &*carry.to);
        let targets: Vec<&str> = targets.filter(|topic| !is_ours(topic)).collect();
        if targets.is_empty() {
            return Ok(plan);
        }
        facts.filled = clients.filled(&targets)?.into_iter().collect();
        Ok(Plan::of(versions, &facts))
    }
}
