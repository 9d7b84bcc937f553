//! Decides whether a starting instance may replace the topology that the application runs, and records the change.

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicI64, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};

use super::buffers::RemovedBuffers;
use super::drain::{self, DRAIN_MS, DrainWatch};
use super::refusal::{self, Remedy};
use super::topology_history::{History, Version};
use super::{Clients, MAX_STEPS, UpgradeError};
use crate::codec::AcceptedMarks;
use crate::codec::drain_request::Request;
use crate::config::{AcceptedLosses, NumberedLosses, StreamsConfig};
use crate::kafka::clock::Clock;
use crate::kafka::group::{GroupTarget, describe_classic_group, offsets_so_far};
use crate::kafka::mirrored::metadata_of;
use crate::runtime::GroupOffsets;
use crate::topology::{LockVerdict, TopologyLock, locked_changelogs, locked_repartitions, rolling_hazards};
use crate::upgrade::{GroupOffset, marked_changelogs};

/// The relation of an instance's topology to the active one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Admission {
    /// It is the active topology.
    Active,
    /// No topology is recorded, or the application has no data yet.
    First,
    /// It can replace the active topology.
    Replaces(Replacement),
    /// A later deploy has replaced it, or a rollback is about to.
    Superseded,
    /// It must not start. The string has the changes and the remedy.
    Refused(String),
}

/// A compatible change of the topology.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Replacement {
    /// The lock of the active topology.
    pub deployed: TopologyLock,
    /// The changes, for the log.
    pub changes: String,
}

/// The timeout of the requests that delay a shutdown, in milliseconds.
const CLOSING_MS: u64 = 2_000;
/// How long the topics must have been drained before the last instance closes, in milliseconds.
const CLOSING_QUIET_MS: u64 = 500;

/// Returns whether a rolling deploy can go from one processing order to another. Until the cut-over, log-time order is the
/// same as event-time order.
fn can_follow(old: &str, new: &str, cutover_ms: Option<i64>, now_ms: i64) -> bool {
    const EVENT_TIME: &str = "processing.order=event_time";
    const LOG_TIME: &str = "processing.order=log_time";
    match (old, new) {
        (EVENT_TIME, LOG_TIME) => true,
        (LOG_TIME, EVENT_TIME) => cutover_ms.is_none_or(|cutover_ms| now_ms < cutover_ms),
        _ => old == new,
    }
}

/// What the history last showed about a rollback from this topology.
#[derive(Default)]
struct Rollback {
    /// The repartition topics that the previous topology lacks.
    added: Vec<String>,
    request: Option<Request>,
}

/// One instance's view of the topology history.
pub struct RollingDeploy {
    pub(super) clients: Clients,
    lock: TopologyLock,
    pub(super) version: Version,
    /// The end offset of the history when this topology was last seen to be active, or -1.
    active_at: AtomicI64,
    rollback: Mutex<Rollback>,
}

impl RollingDeploy {
    /// Creates the view of an instance whose topology has this lock.
    pub fn new(config: &StreamsConfig, lock: TopologyLock) -> Result<Self, UpgradeError> {
        Ok(RollingDeploy {
            clients: Clients::new(config, "deploy")?,
            version: Version::new(&lock, config),
            lock,
            active_at: AtomicI64::new(-1),
            rollback: Mutex::default(),
        })
    }

    /// Returns the text that identifies this topology.
    pub fn version(&self) -> &str {
        &self.version.0
    }

    /// Returns the end offset of the history. It changes with every deploy of another topology.
    pub fn history_end(&self, timeout_ms: u64) -> Option<i64> {
        self.clients.history_end(timeout_ms).ok().flatten()
    }

    /// Returns `true` if the brokers confirm that no topology was recorded since this one was seen to be active.
    pub fn is_still_active(&self, timeout_ms: u64) -> bool {
        self.history_end(timeout_ms) == Some(self.active_at.load(Ordering::SeqCst))
    }

    /// Compares this topology with the active one, and changes nothing. `last_run` is the [version](Self::version) that
    /// last ran in this instance's state directory. It distinguishes a rollback from the restart of an old instance.
    pub fn admission(&self, last_run: Option<&str>) -> Result<Admission, UpgradeError> {
        Ok(self.decide(last_run)?.0)
    }

    /// Makes this topology the active one if it is admitted. Returns `Active`, `Superseded` or `Refused`.
    pub fn activate(&self, last_run: Option<&str>) -> Result<Admission, UpgradeError> {
        for _ in 0..MAX_STEPS {
            match self.decide(last_run)? {
                (Admission::First, history) => self.clients.append_to_history(&history, Some(&self.version))?,
                (Admission::Replaces(_), history) => {
                    let problems = self.wait_for_last_commit(&history)?;
                    if !problems.is_empty() {
                        return Ok(Admission::Refused(self.refusal(&problems, Remedy::Upgrade)));
                    }
                    self.clients.append_to_history(&history, Some(&self.version))?;
                }
                (admission, _) => return Ok(admission),
            }
        }
        Err(self.restless())
    }

    /// Returns the refusal if this topology removes a store whose records owe results at this moment. It saves a warm-up;
    /// [`activate`](Self::activate) decides.
    pub fn refusal_for_buffers(&self) -> Result<Option<String>, UpgradeError> {
        let old = self.active_lock(&self.clients.history()?)?;
        let Some(mut removed) = RemovedBuffers::of(&self.clients, &self.lock, &old) else {
            return Ok(None);
        };
        let problems = self.owed_results(&mut removed)?;
        Ok((!problems.is_empty()).then(|| self.refusal(&problems, Remedy::Upgrade)))
    }

    fn owed_results(&self, removed: &mut RemovedBuffers<'_>) -> Result<Vec<String>, UpgradeError> {
        let owing = removed.owing(&offsets_so_far(&self.clients.target)?)?;
        Ok(owing.iter().map(ToString::to_string).collect())
    }

    /// Stops the deployed version first if this one removes something that can hold its records. Returns the reasons against
    /// the switch; the deployed version then resumes.
    fn wait_for_last_commit(&self, history: &History) -> Result<Vec<String>, UpgradeError> {
        let old = self.active_lock(history)?;
        let (topics, mut buffers) = (
            self.removed_from(&old),
            RemovedBuffers::of(&self.clients, &self.lock, &old),
        );
        if let Some(buffers) = &mut buffers {
            // Most of a changelog is read here, so that the pause is short.
            let problems = self.owed_results(buffers)?;
            if !problems.is_empty() {
                return Ok(problems);
            }
        } else if topics.is_empty() || !history.versions.contains(&self.version) {
            return Ok(Vec::new());
        }
        if !self.clients.drain(history, &topics)? {
            let work = if topics.is_empty() {
                "stopped".to_owned()
            } else {
                format!("drained {}", topics.join(", "))
            };
            let seconds = DRAIN_MS / 1_000;
            return Ok(vec![format!(
                "the deployed version has not {work} within {seconds} s; check its log and its lag"
            )]);
        }
        let Some(buffers) = &mut buffers else {
            return Ok(Vec::new());
        };
        let (mut problems, latest) = (self.owed_results(buffers)?, self.clients.history()?);
        if latest.versions != history.versions {
            // Another instance has switched, so this one's record will be ignored.
            return Ok(Vec::new());
        }
        if !latest
            .request
            .is_some_and(|request| request.stops && drain::lasts(&request, drain::MARGIN_MS / 2))
        {
            problems
                .push("the deployed version resumed before its removed stores were checked; deploy again".to_owned());
        }
        if !problems.is_empty() {
            self.clients.append_request(history, None)?;
        }
        Ok(problems)
    }

    /// Returns the topics that a rollback has requested this topology to drain.
    pub fn requested_drain(&self) -> Option<Vec<String>> {
        let request = self.rollback().request.clone();
        request
            .filter(|request| drain::lasts(request, 0))
            .map(|request| request.topics)
    }

    /// Returns the topics to drain before an instance with this many stream threads closes: those that a rollback would
    /// remove, unless other instances remain to drain them.
    pub fn closing_drain(&self, threads: usize) -> Option<Vec<String>> {
        let added = Some(self.rollback().added.clone()).filter(|added| !added.is_empty())?;
        let target = GroupTarget {
            request_timeout_ms: CLOSING_MS,
            ..self.clients.target.clone()
        };
        (describe_classic_group(&target).ok()?.members.len() <= threads).then_some(added)
    }

    /// Returns a watch for the end of a [`closing_drain`](Self::closing_drain).
    pub fn watch_drain<'a>(&'a self, topics: &'a [String]) -> DrainWatch<'a> {
        DrainWatch::new(&self.clients, topics, CLOSING_QUIET_MS)
    }

    /// Returns the source time from which tasks in event-time order hold back their records during a drain.
    pub fn hold_ms(&self) -> Result<i64, UpgradeError> {
        Ok(drain::hold_ms(&offsets_so_far(&self.clients.target)?))
    }

    fn rollback(&self) -> MutexGuard<'_, Rollback> {
        self.rollback.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn active_lock(&self, history: &History) -> Result<TopologyLock, UpgradeError> {
        let lock = history.versions.last().map(Version::lock).transpose();
        lock.map(Option::unwrap_or_default).map_err(|error| UpgradeError::Read {
            topic: self.clients.history_topic(),
            reason: error.to_string(),
        })
    }

    /// Returns the full names of the repartition topics that `old` has and this topology lacks.
    fn removed_from(&self, old: &TopologyLock) -> Vec<String> {
        self.only_in(old, &self.lock)
    }

    fn only_in(&self, lock: &TopologyLock, other: &TopologyLock) -> Vec<String> {
        let (mut own, others) = (locked_repartitions(lock), locked_repartitions(other));
        own.retain(|own| others.iter().all(|other| other.topic != own.topic));
        let id = &self.clients.config.application_id;
        own.iter().map(|own| format!("{id}-{}", own.topic)).collect()
    }

    fn refusal(&self, problems: &[String], remedy: Remedy) -> String {
        refusal::text(&self.clients.config.application_id, problems, remedy)
    }

    pub(super) fn restless(&self) -> UpgradeError {
        let group = self.clients.config.application_id.clone();
        UpgradeError::Restless { group }
    }

    fn decide(&self, last_run: Option<&str>) -> Result<(Admission, History), UpgradeError> {
        let mut history = self.clients.history()?;
        for _ in 0..MAX_STEPS {
            let admission = self.compare(&history, last_run)?;
            if !matches!(admission, Admission::Refused(_)) {
                return Ok((admission, history));
            }
            // Another instance may have activated this topology in the meantime, and filled its new changelogs.
            let again = self.clients.history()?;
            if again == history {
                return Ok((admission, history));
            }
            history = again;
        }
        Err(self.restless())
    }

    fn compare(&self, history: &History, last_run: Option<&str>) -> Result<Admission, UpgradeError> {
        let Some((active, earlier)) = history.versions.split_last() else {
            return Ok(Admission::First);
        };
        if *active == self.version {
            let previous = earlier.last().and_then(|previous| previous.lock().ok());
            let request = history.request.clone().filter(|request| drain::lasts(request, 0));
            let is_stopped = request.as_ref().is_some_and(|request| request.stops);
            let added = previous.map_or(Vec::new(), |previous| self.only_in(&self.lock, &previous));
            *self.rollback() = Rollback { added, request };
            if is_stopped {
                return Ok(Admission::Superseded);
            }
            self.active_at.store(history.end, Ordering::SeqCst);
            return Ok(Admission::Active);
        }
        *self.rollback() = Rollback::default();
        let is_earlier = history.versions.contains(&self.version);
        if last_run.is_some_and(|last| last == self.version() || (is_earlier && last != active.0)) {
            return Ok(Admission::Superseded);
        }
        let has_members = !describe_classic_group(&self.clients.target)?.members.is_empty();
        let offsets = offsets_so_far(&self.clients.target)?;
        if !has_members && offsets.is_empty() {
            return Ok(Admission::First);
        }
        let old = self.active_lock(history)?;
        let (unsafe_changes, safe_changes): (Vec<_>, Vec<_>) = (self.lock.compare(&old).findings.into_iter())
            .partition(|finding| finding.verdict != LockVerdict::Compatible);
        let mut problems: Vec<String> = refusal::problems_of(&unsafe_changes);
        let stored = GroupOffsets::new(&offsets);
        if let Err(reason) = stored.check_cutover(&self.clients.config) {
            return Ok(Admission::Refused(format!(
                "{reason}. The deployed version is unaffected"
            )));
        }
        if !can_follow(
            active.order(),
            self.version.order(),
            stored.cutover_ms(),
            Clock::new().now_ms(),
        ) {
            problems.push(format!("{}, previously {}", self.version.order(), active.order()));
        }
        if problems.is_empty() {
            problems.extend(rolling_hazards(&self.lock, &old));
            problems.extend(self.store_problems(&old, &offsets)?);
            // For a rollback, running instances drain the topics.
            if !(is_earlier && has_members) {
                problems.extend(self.repartition_problems(&old, &offsets, has_members)?);
            }
        }
        if problems.is_empty() && is_earlier && last_run.is_none() {
            problems.push(
                "this topology was deployed earlier and then replaced, and with an empty state directory a rollback \
                 looks the same as an old instance that was rescheduled"
                    .to_owned(),
            );
        }
        let changes = safe_changes.into_iter().map(|finding| finding.what);
        if problems.is_empty() {
            let changes = changes.collect::<Vec<_>>().join("; ");
            return Ok(Admission::Replaces(Replacement { deployed: old, changes }));
        }
        problems.extend(changes.map(|change| format!("also changed: {change}")));
        Ok(Admission::Refused(self.refusal(&problems, Remedy::of(&unsafe_changes))))
    }

    /// Finds stores that would miss records, and those that the start-up guards would take for renamed.
    fn store_problems(&self, old: &TopologyLock, offsets: &[GroupOffset]) -> Result<Vec<String>, UpgradeError> {
        let config = &self.clients.config;
        let prefix = format!("{}-", config.application_id);
        let changelogs = |lock: &TopologyLock| -> BTreeSet<String> {
            let logs = locked_changelogs(lock).into_iter();
            logs.map(|log| format!("{prefix}{}", log.topic)).collect()
        };
        let store = |topic: &str| {
            let name = topic.strip_prefix(&prefix).unwrap_or(topic);
            name.strip_suffix("-changelog").unwrap_or(name).to_owned()
        };
        let accepted = AcceptedLosses::of(config).unwrap_or_default().stores;
        let marks = Vec::from_iter(offsets.iter().map(|offset| AcceptedMarks::of(&metadata_of(offset))));
        let used = |store: &str| marks.iter().map(|marks| marks.of_store(store)).max().unwrap_or(0);
        let is_needed = |store: &String| !accepted.accepts(store, used(store));
        let entry = |store: &String| NumberedLosses::entry(store, used(store));
        let (mut before, after) = (changelogs(old), changelogs(&self.lock));
        let added: Vec<&str> = after
            .iter()
            .filter(|log| !before.contains(*log))
            .map(|log| &**log)
            .collect();
        if added.is_empty() {
            return Ok(Vec::new());
        }
        let filled = self.clients.filled(&added)?;
        let mut problems: Vec<String> = (filled.iter().map(|topic| store(topic)).filter(is_needed))
            .map(|store| {
                format!(
                    "the store `{store}` has rows from an earlier deploy and lacks the records processed since; give \
                     it a new name, or accept the gap with `allow.lost.stores={}`",
                    entry(&store)
                )
            })
            .collect();
        before.extend(marked_changelogs(&config.application_id, offsets));
        let gone = self
            .clients
            .partitions_of(before.difference(&after).map(|log| &**log))?;
        let gone: BTreeSet<String> = gone.iter().map(|at| store(&at.topic)).filter(is_needed).collect();
        if !gone.is_empty() {
            let setting = Vec::from_iter(gone.iter().map(entry)).join(",");
            let gone = Vec::from_iter(gone).join(",");
            problems.push(format!(
                "the store `{gone}` was removed and `{}` was added, which may be a rename; if the old rows are not \
                 needed, deploy with `allow.lost.stores={setting}`",
                Vec::from_iter(added.iter().map(|topic| store(topic))).join(",")
            ));
        }
        Ok(problems)
    }

    /// Finds removed repartition topics that have unprocessed records, or can still get some.
    fn repartition_problems(
        &self,
        old: &TopologyLock,
        offsets: &[GroupOffset],
        has_members: bool,
    ) -> Result<Vec<String>, UpgradeError> {
        let (prefix, mut problems) = (format!("{}-", self.clients.config.application_id), Vec::new());
        for topic in self.removed_from(old) {
            if has_members || !self.clients.unread(&[&topic], offsets)?.is_empty() {
                problems.push(format!(
                    "the repartition topic `{}` was removed, but only the deployed version can process its remaining \
                     records",
                    topic.strip_prefix(&prefix).unwrap_or(&topic)
                ));
            }
        }
        Ok(problems)
    }
}
