//! Starts tasks in the only safe order: initialize the producer, read the stable committed offsets, list the changelog
//! end offsets, restore, process. In any other order the restore could miss changelog records that the committed
//! offsets cover. Every step can be retried, and commits continue in the meantime.

mod activate;
mod changelogs;
pub(crate) mod gaps;
mod inputs;
mod marks;
mod orphaned_rows;
pub(crate) mod recreated;
mod standby;
mod validate_store;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::core::StreamThreadCore;
use super::effect::{CallFailure, Effect, FailureClass, Outcome};
use super::guards::GuardSettings;
use super::settings::StateOpener;
use super::slot::Slot;
use super::step::Step;
use crate::codec::offset_copy;
use crate::error::{Error, ProcessResult, bug};
use crate::partitioning::JoinChecks;
use crate::stores::GlobalStores;
use crate::task::lineage::KnownRestores;
use crate::topology::{SubtopologyPlan, TopologyPlan};
use crate::{TaskId, TopicPartition};

/// A start offset that is not known yet.
const UNRESOLVED: i64 = i64::MIN;
/// The delay before a failed start-up is retried.
const RETRY_MS: i64 = 100;
/// The interval between warnings about a start-up that keeps failing, in milliseconds.
const WARN_MS: i64 = 10_000;
/// How often to check whether state being fetched from elsewhere has arrived, in milliseconds.
pub(super) const BRING_MS: i64 = 500;

/// The start offset of an input that must be committed, because another lookup could return a later one: after an accepted gap,
/// and with `auto.offset.reset=latest` or `by_duration`.
#[derive(Clone, Copy, Debug)]
pub(super) struct LatestStart {
    task: crate::TaskId,
    offset: i64,
    /// The group's committed offset at that time. A different value means that another owner has made progress since.
    committed: Option<i64>,
}

/// The parts of a start-up that can fail temporarily.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Failing {
    /// A request to the cluster, identified by its effect's name.
    Call(&'static str),
    /// The restore of a task.
    Restore(TaskId),
}

/// The state of task start-ups.
pub(super) struct StartUps {
    opener: Box<dyn StateOpener>,
    globals: Arc<GlobalStores>,
    guards: GuardSettings,
    known_restores: KnownRestores,
    copy_topic: Option<crate::task::CopyTopic>,
    join_checks: Arc<JoinChecks>,
    /// No request of a start-up is made before this time.
    after_ms: i64,
    /// When a start-up that keeps failing was last logged as a warning.
    warned_ms: i64,
    /// The parts that are failing, with the time of their first failure.
    failing_since_ms: BTreeMap<Failing, i64>,
    /// Inputs whose position was out of range, with that position.
    reset_next: BTreeMap<TopicPartition, i64>,
    /// Of those, the ones whose log start must be compared with their committed offset before their reset policy applies.
    may_have_gaps: BTreeSet<TopicPartition>,
    /// The deleted records that have stopped the thread.
    refused_gap: Option<gaps::InputGap>,
    /// Kept across aborts and lost memberships until they are committed, because the end of the log moves on.
    latest_starts: BTreeMap<TopicPartition, LatestStart>,
    /// Tasks that have rows but no committed offsets. The offsets are fetched once more before that is an error.
    without_offsets: BTreeSet<TaskId>,
    /// Each task's first slot for the delivery reports of its changelogs.
    first_slots: BTreeMap<TaskId, u32>,
    next_slot: u32,
    stops_application: bool,
}

impl StartUps {
    pub(super) fn new(opener: Box<dyn StateOpener>, globals: Arc<GlobalStores>, join_checks: JoinChecks) -> Self {
        StartUps {
            opener,
            globals,
            guards: GuardSettings::default(),
            known_restores: KnownRestores::new(),
            copy_topic: None,
            join_checks: Arc::new(join_checks),
            after_ms: 0,
            warned_ms: i64::MIN,
            failing_since_ms: BTreeMap::new(),
            reset_next: BTreeMap::new(),
            may_have_gaps: BTreeSet::new(),
            refused_gap: None,
            latest_starts: BTreeMap::new(),
            without_offsets: BTreeSet::new(),
            first_slots: BTreeMap::new(),
            next_slot: 1,
            stops_application: false,
        }
    }

    pub(super) fn delay_until(&mut self, after_ms: i64) {
        self.after_ms = after_ms;
    }

    /// Records a failure, and returns the time of the first in a row.
    pub(super) fn failed(&mut self, what: Failing, now_ms: i64) -> i64 {
        *self.failing_since_ms.entry(what).or_insert(now_ms)
    }

    pub(super) fn succeeded(&mut self, what: Failing) {
        self.failing_since_ms.remove(&what);
    }

    /// Makes the next start-up look for a new start of an input whose position is out of range.
    pub(super) fn reset(&mut self, input: TopicPartition, position: i64) {
        self.reset_next.insert(input, position);
    }

    /// Forgets a revoked task. A pending reset belongs to this ownership: the next owner starts from the committed offset.
    pub(super) fn forget_task(&mut self, task: TaskId, plan: &TopologyPlan) {
        let reads = |topic| {
            plan.subtopology(task.subtopology)
                .is_some_and(|sub| sub.source_topics.contains_key(&topic))
        };
        let stays = |at: &TopicPartition| at.partition != task.partition || !reads(Arc::clone(&at.topic));
        self.reset_next.retain(|at, _| stays(at));
        self.latest_starts.retain(|at, _| stays(at));
        self.without_offsets.remove(&task);
        self.succeeded(Failing::Restore(task));
    }

    /// Returns whether no failure and no uncommitted start is remembered.
    #[cfg(test)]
    pub(super) fn is_empty(&self) -> bool {
        self.failing_since_ms.is_empty() && self.latest_starts.is_empty()
    }

    #[cfg(test)]
    pub(super) fn accept(&mut self, key: &str, value: &str) {
        let config = crate::config::StreamsConfig::new("app", "host:1").property(key, value);
        let accepted = config
            .ok()
            .and_then(|config| crate::config::AcceptedLosses::of(&config).ok());
        self.guards.accepted = accepted.unwrap_or_default();
    }

    pub(super) fn forget_all(&mut self) {
        self.without_offsets.clear();
        self.reset_next.clear();
        self.failing_since_ms.clear();
    }
}

impl StreamThreadCore {
    /// Sets the checks of task start-ups, which the threads of an instance share.
    pub fn set_guards(&mut self, guards: GuardSettings, join_checks: Arc<JoinChecks>) {
        (self.start_ups.guards, self.start_ups.join_checks) = (guards, join_checks);
    }

    /// Sets whether the tasks that start from now on [copy their offsets](crate::codec::offset_copy), by the id of the topic.
    /// Only transactions can keep a copy exact, so other guarantees write none.
    pub fn set_offset_copy(&mut self, topic_id: Option<[u8; 16]>, inputs: &BTreeMap<String, super::TopicFacts>) {
        let input_ids = inputs
            .iter()
            .map(|(name, topic)| (name.clone(), offset_copy::short_id(topic.id)));
        let topic = |id| crate::task::CopyTopic {
            name: offset_copy::topic_name(&self.plan.application_id).into(),
            id: offset_copy::short_id(id),
            input_ids: Arc::new(input_ids.collect()),
        };
        self.start_ups.copy_topic = topic_id.filter(|_| self.is_transactional()).map(topic);
    }

    /// Returns whether a check has failed on evidence that only this instance has. All instances must stop then, because another
    /// one would take the task and compute wrong results.
    pub fn stops_application(&self) -> bool {
        self.start_ups.stops_application
    }

    pub(super) fn guards(&self) -> &GuardSettings {
        &self.start_ups.guards
    }

    /// Returns whether the thread stops at given end offsets.
    pub fn is_bounded(&self) -> bool {
        self.settings.ends.is_some()
    }

    /// Returns the latest known topics.
    #[must_use]
    pub fn topics(&self) -> &std::sync::Arc<crate::topics::Topics> {
        &self.topics
    }

    /// Returns one of the tasks whose start-up waits for the offsets that are being fetched, if any does.
    pub fn starting_task(&self) -> Option<TaskId> {
        let mut tasks = self.tasks.iter();
        let waiting = tasks.find(|(_, slot)| matches!(slot, Slot::Waiting { .. }));
        waiting
            .map(|(id, _)| *id)
            .filter(|_| self.in_flight == Some(Step::FetchCommitted))
    }

    /// Returns the next startup step. Tasks that are ready go first and never wait for others: another task's request
    /// may be pending for a long time, or its state may still be held by the previous owner.
    pub(super) fn next_start_up_step(&self, now_ms: i64) -> Option<Step> {
        let any = |wanted: fn(&Slot) -> bool| self.tasks.iter().find(|(_, slot)| wanted(slot)).map(|(id, _)| *id);
        if let Some(task) = any(|slot| matches!(slot, Slot::Restored { .. })) {
            return Some(Step::Assign(task));
        }
        if let Some(task) = any(|slot| matches!(slot, Slot::Restorable { .. })) {
            return Some(Step::Restore(task));
        }
        if now_ms < self.start_ups.after_ms {
            return None;
        }
        if any(|slot| matches!(slot, Slot::Waiting { .. })).is_some() {
            return Some(Step::FetchCommitted);
        }
        let unresolved = |slot: &Slot| matches!(slot, Slot::Starting { inputs, .. } if inputs.iter().any(|i| i.start_offset == UNRESOLVED));
        if any(unresolved).is_some() {
            return Some(Step::ResolveReset);
        }
        any(|slot| matches!(slot, Slot::Starting { .. })).map(|_| Step::ListChangelogs)
    }

    pub(super) fn start_up_effect(&mut self, step: &Step, now_ms: i64) -> ProcessResult<Option<Effect>> {
        match step {
            Step::FetchCommitted => {
                let waiting = self
                    .tasks
                    .iter()
                    .filter(|(_, slot)| matches!(slot, Slot::Waiting { .. }));
                let mut partitions = Vec::new();
                for (id, _) in waiting {
                    partitions.extend(self.input_partitions(*id)?);
                }
                Ok(Some(Effect::FetchCommitted { partitions }))
            }
            Step::ResolveReset => self.resolve_effect(now_ms).map(Some),
            Step::ListChangelogs => {
                let partitions = self.changelogs_of_starting()?;
                if partitions.is_empty() {
                    self.changelogs_known(&BTreeMap::new(), now_ms)?;
                    return Ok(None);
                }
                Ok(Some(Effect::ListChangelogs { partitions }))
            }
            Step::Restore(task) => Ok(self.start_restore(*task)),
            Step::Assign(task) => self.start_task(*task, now_ms),
            _ => Err(bug(format!("{step:?} is not a startup step"))),
        }
    }

    pub(super) fn start_up_step_done(&mut self, step: &Step, outcome: Outcome, now_ms: i64) -> ProcessResult {
        self.start_ups.succeeded(failing(step));
        match (step, outcome) {
            (Step::FetchCommitted, Outcome::Committed(offsets)) => self.committed_known(offsets),
            (Step::ResolveReset, Outcome::Started(offsets)) => self.starts_known(&offsets),
            (Step::ListChangelogs, Outcome::Changelogs(facts)) => {
                self.changelogs_known(&facts.into_iter().collect(), now_ms)
            }
            (Step::Assign(_), Outcome::Done) => Ok(()),
            (step, outcome) => Err(bug(format!("unexpected outcome {outcome:?} for step {step:?}"))),
        }
    }

    /// Ends the pause before the next attempt at a start-up, for a caller whose clock stands still.
    pub(crate) fn skip_start_up_pause(&mut self) {
        self.start_ups.after_ms = 0;
    }

    /// Retries a failed part of a start-up, until it has failed for `task.timeout.ms` without progress.
    pub(super) fn start_up_failed(&mut self, what: Failing, failure: CallFailure, now_ms: i64) -> ProcessResult {
        let since_ms = self.start_ups.failed(what, now_ms);
        if failure.class != FailureClass::Retriable {
            return Err(Box::new(Error::Kafka {
                what: "task startup".to_owned(),
                code: failure.code,
                message: failure.message,
            }));
        }
        if now_ms - since_ms > self.settings.task_timeout_ms {
            let what = format!("task startup ({}: {})", failure.code, failure.message);
            return Err(Box::new(Error::Timeout {
                what,
                waited_ms: now_ms - since_ms,
                setting: "task.timeout.ms",
            }));
        }
        if now_ms - since_ms.max(self.start_ups.warned_ms) >= WARN_MS {
            self.start_ups.warned_ms = now_ms;
            tracing::warn!(
                code = failure.code,
                cause = failure.message,
                waited_ms = now_ms - since_ms,
                "tasks cannot start yet; the thread stops if that lasts for task.timeout.ms"
            );
        }
        tracing::info!(code = failure.code, message = failure.message, "retrying task startup");
        self.start_ups.after_ms = now_ms + RETRY_MS;
        Ok(())
    }

    fn subtopology(&self, task: TaskId) -> ProcessResult<&SubtopologyPlan> {
        self.plan
            .subtopology(task.subtopology)
            .ok_or_else(|| bug(format!("task {task} belongs to no sub-topology")))
    }
}

/// Sets the restore marks for inputs whose offsets have lost their metadata. Without them, new records would get the
/// event ids of old ones.
pub fn set_known_restores(core: &mut StreamThreadCore, marks: KnownRestores) {
    core.start_ups.known_restores = marks;
}

/// Returns the request that a step makes, identified by its effect's name.
pub(super) fn failing(step: &Step) -> Failing {
    Failing::Call(match step {
        Step::FetchCommitted => "fetch-committed",
        Step::ResolveReset => "resolve-reset",
        Step::ListChangelogs => "list-changelogs",
        _ => "assign",
    })
}
