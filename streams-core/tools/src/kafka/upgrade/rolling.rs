//! Decides whether a starting instance may replace the topology that the application runs, and records the change.

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicI64, Ordering};

use super::history::{History, Version};
use super::{Clients, MAX_STEPS, UpgradeError};
use crate::config::StreamsConfig;
use crate::kafka::group::{describe_classic_group, offsets_so_far};
use crate::topology::{LockVerdict, TopologyLock};
use crate::upgrade::{GroupOffset, marked_changelogs};

/// The relation of an instance's topology to the active one.
#[derive(Clone, Debug, PartialEq, Eq)]
#[doc(hidden)]
pub enum Admission {
    /// It is the active topology.
    Active,
    /// No topology is recorded, or the application has no data yet.
    First,
    /// It can replace the active topology. The string describes the changes.
    Replaces(String),
    /// A later deploy has replaced it.
    Superseded,
    /// It must not start. The string has the changes and the remedy.
    Refused(String),
}

/// One instance's view of the topology history.
#[doc(hidden)]
pub struct RollingDeploy {
    clients: Clients,
    lock: TopologyLock,
    version: Version,
    /// The end offset of the history when this topology was last seen to be active, or -1.
    active_at: AtomicI64,
}

impl RollingDeploy {
    pub fn new(config: &StreamsConfig, lock: TopologyLock) -> Result<Self, UpgradeError> {
        Ok(RollingDeploy {
            clients: Clients::new(config, "deploy")?,
            version: Version::new(&lock, config),
            lock,
            active_at: AtomicI64::new(-1),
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
                (Admission::First | Admission::Replaces(_), history) => {
                    self.clients.append_to_history(&history, Some(&self.version))?;
                }
                (admission, _) => return Ok(admission),
            }
        }
        Err(self.restless())
    }

    fn restless(&self) -> UpgradeError {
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
        let Some(active) = history.versions.last() else {
            return Ok(Admission::First);
        };
        if *active == self.version {
            self.active_at.store(history.end, Ordering::SeqCst);
            return Ok(Admission::Active);
        }
        let is_earlier = history.versions.contains(&self.version);
        if last_run.is_some_and(|last| last == self.version() || (is_earlier && last != active.0)) {
            return Ok(Admission::Superseded);
        }
        let has_members = !describe_classic_group(&self.clients.target)?.members.is_empty();
        let offsets = offsets_so_far(&self.clients.target)?;
        if !has_members && offsets.is_empty() {
            return Ok(Admission::First);
        }
        let old = active.lock().map_err(|error| UpgradeError::Read {
            topic: self.clients.history_topic(),
            reason: error.to_string(),
        })?;
        let (unsafe_changes, safe_changes): (Vec<_>, Vec<_>) = (self.lock.compare(&old).findings.into_iter())
            .partition(|finding| finding.verdict != LockVerdict::Compatible);
        let mut problems: Vec<String> = unsafe_changes.iter().map(ToString::to_string).collect();
        if active.order() != self.version.order() {
            problems.push(format!("{}, previously {}", self.version.order(), active.order()));
        }
        if problems.is_empty() {
            problems.extend(self.lock.rolling_hazards(&old));
            problems.extend(self.store_problems(&old, &offsets)?);
            problems.extend(self.repartition_problems(&old, &offsets, has_members)?);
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
            return Ok(Admission::Replaces(changes.collect::<Vec<_>>().join("; ")));
        }
        problems.extend(changes.map(|change| format!("also changed: {change}")));
        Ok(Admission::Refused(format!(
            "a rolling deploy cannot apply this topology to `{id}`, and the deployed version is unaffected:\n- {}\n\
             Revert the change, or stop all instances and run `streams upgrade --application-id {id} --from \
             topology.lock.before --to topology.lock --apply`",
            problems.join("\n- "),
            id = self.clients.config.application_id
        )))
    }

    /// Finds stores that would miss records, and those that the start-up guards would take for renamed.
    fn store_problems(&self, old: &TopologyLock, offsets: &[GroupOffset]) -> Result<Vec<String>, UpgradeError> {
        let config = &self.clients.config;
        let prefix = format!("{}-", config.application_id);
        let changelogs = |lock: &TopologyLock| -> BTreeSet<String> {
            let logs = lock.changelogs().into_iter();
            logs.map(|log| format!("{prefix}{}", log.topic)).collect()
        };
        let store = |topic: &str| {
            let name = topic.strip_prefix(&prefix).unwrap_or(topic);
            name.strip_suffix("-changelog").unwrap_or(name).to_owned()
        };
        let lost = || config.allow_lost_stores.iter().flat_map(|list| list.split(','));
        let is_needed = |store: &String| !lost().any(|lost| lost.trim() == store);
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
                     it a new name, or accept the gap with `allow.lost.stores={store}`"
                )
            })
            .collect();
        before.extend(marked_changelogs(&config.application_id, offsets));
        let gone = self
            .clients
            .partitions_of(before.difference(&after).map(|log| &**log))?;
        let gone: BTreeSet<String> = gone.iter().map(|at| store(&at.topic)).filter(is_needed).collect();
        if !gone.is_empty() {
            let gone = Vec::from_iter(gone).join(",");
            problems.push(format!(
                "the store `{gone}` was removed and `{}` was added, which may be a rename; if the old rows are not \
                 needed, deploy with `allow.lost.stores={gone}`",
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
        let kept = self.lock.repartitions();
        let mut problems = Vec::new();
        for removed in old.repartitions() {
            if kept.iter().any(|kept| kept.topic == removed.topic) {
                continue;
            }
            let topic = format!("{}-{}", self.clients.config.application_id, removed.topic);
            if has_members || !self.clients.unread(&[&topic], offsets)?.is_empty() {
                problems.push(format!(
                    "the repartition topic `{}` was removed, but only the deployed version can process its remaining \
                     records",
                    removed.topic
                ));
            }
        }
        Ok(problems)
    }
}
