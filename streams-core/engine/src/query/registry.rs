//! The registry through which other threads query an instance's tasks. It is updated only when a task starts or stops,
//! never for a record or a commit.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, PoisonError, RwLock, RwLockReadGuard, RwLockWriteGuard};

use streams_state::{HeldSnapshot, StateError, StateReader, StateSnapshot};

use super::{HostInfo, HostMap, Position, StandbyFreshness};
use crate::TaskId;
use crate::codec::advance_position;
use crate::topics::Topics;
use crate::topology::TopologyPlan;

/// A registry of an instance's queryable and incoming tasks, and of the hosts of all other tasks.
#[derive(Debug, Default)]
pub struct QueryRegistry(RwLock<List>);

#[derive(Debug, Default)]
struct List {
    next: u64,
    active: BTreeMap<TaskId, Served>,
    standbys: BTreeMap<TaskId, Served>,
    /// By stream thread.
    assigned: BTreeMap<u64, BTreeSet<TaskId>>,
    /// Whether any stream thread has had an assignment, even an empty one.
    has_joined: bool,
    /// By stream thread too.
    contacts: BTreeMap<u64, Box<dyn GroupContact>>,
    /// The partition count of each topic that tasks read.
    partitions: BTreeMap<Arc<str>, i32>,
    /// How many tasks each sub-topology has.
    tasks: BTreeMap<u32, i32>,
    /// The partition counts of the changelogs.
    changelogs: BTreeMap<Arc<str>, i32>,
    hosts: Arc<HostMap>,
    own: Option<HostInfo>,
}

/// A stream thread's contact with its group. A disconnected thread keeps its tasks while the group reassigns them.
pub trait GroupContact: std::fmt::Debug + Send + Sync {
    /// Returns how long the group has not responded, in ms, or `None` if that is less than the session timeout.
    fn lost_for_ms(&self) -> Option<i64>;
}

/// A task's queryable state.
#[derive(Clone, Debug)]
pub(super) struct Served {
    number: u64,
    reader: StateReader,
    /// The task's starting position in its inputs. The state includes all earlier records.
    begun: Arc<Position>,
    pub(super) copy: Option<StandbyFreshness>,
}

impl Served {
    pub(super) fn snapshot(&self) -> Result<(StateSnapshot, Position), StateError> {
        let snapshot = self.reader.snapshot()?;
        let position = self.position(snapshot.input_offsets());
        Ok((snapshot, position))
    }

    pub(super) fn hold(&self) -> Result<(HeldSnapshot, Position), StateError> {
        let snapshot = self.reader.hold()?;
        let position = self.position(snapshot.input_offsets());
        Ok((snapshot, position))
    }

    /// Returns the state's position. A standby's state has the offsets of an earlier incarnation, if any.
    fn position(&self, offsets: &BTreeMap<(String, i32), i64>) -> Position {
        let mut position = Position::clone(&self.begun);
        if self.copy.is_none() {
            for ((topic, partition), next) in offsets {
                advance_position(&mut position, topic, *partition, next - 1);
            }
        }
        position
    }
}

/// A guard that keeps a task registered for queries until it is dropped.
#[derive(Debug)]
pub struct ServedTask {
    board: Arc<QueryRegistry>,
    task: TaskId,
    number: u64,
    standby: bool,
}

impl Drop for ServedTask {
    fn drop(&mut self) {
        let mut list = self.board.write();
        let tasks = match self.standby {
            true => &mut list.standbys,
            false => &mut list.active,
        };
        if tasks.get(&self.task).is_some_and(|served| served.number == self.number) {
            tasks.remove(&self.task);
        }
    }
}

/// The tasks assigned to one stream thread, whether or not they are running.
#[derive(Debug)]
pub struct AssignedTasks {
    board: Arc<QueryRegistry>,
    number: u64,
}

impl AssignedTasks {
    /// Replaces the set of assigned tasks.
    pub fn set(&self, tasks: BTreeSet<TaskId>) {
        let mut list = self.board.write();
        list.assigned.insert(self.number, tasks);
        list.has_joined = true;
    }

    /// Treats the assignment as valid only while `contact` is not lost.
    pub fn confirm_by(&self, contact: Box<dyn GroupContact>) {
        self.board.write().contacts.insert(self.number, contact);
    }
}

impl Drop for AssignedTasks {
    fn drop(&mut self) {
        let mut list = self.board.write();
        list.assigned.remove(&self.number);
        list.contacts.remove(&self.number);
    }
}

impl QueryRegistry {
    fn read(&self) -> RwLockReadGuard<'_, List> {
        self.0.read().unwrap_or_else(PoisonError::into_inner)
    }

    fn write(&self) -> RwLockWriteGuard<'_, List> {
        self.0.write().unwrap_or_else(PoisonError::into_inner)
    }

    /// Registers a running task whose state includes its inputs up to `begun`.
    pub fn serve(self: &Arc<Self>, task: TaskId, reader: StateReader, begun: Position) -> ServedTask {
        self.add(task, reader, begun, None)
    }

    /// Registers a standby replica that is complete except for the lag in `age`.
    pub fn serve_copy(self: &Arc<Self>, task: TaskId, reader: StateReader, age: StandbyFreshness) -> ServedTask {
        self.add(task, reader, Position::default(), Some(age))
    }

    fn add(
        self: &Arc<Self>,
        task: TaskId,
        reader: StateReader,
        begun: Position,
        copy: Option<StandbyFreshness>,
    ) -> ServedTask {
        let mut list = self.write();
        list.next += 1;
        let (number, standby) = (list.next, copy.is_some());
        let served = Served {
            number,
            reader,
            begun: Arc::new(begun),
            copy,
        };
        match standby {
            true => list.standbys.insert(task, served),
            false => list.active.insert(task, served),
        };
        drop(list);
        ServedTask {
            board: Arc::clone(self),
            task,
            number,
            standby,
        }
    }

    /// Registers a stream thread and returns the handle for its assignment.
    pub fn join(self: &Arc<Self>) -> AssignedTasks {
        let mut list = self.write();
        list.next += 1;
        AssignedTasks {
            board: Arc::clone(self),
            number: list.next,
        }
    }

    /// Records the topics' partition counts and the resulting task counts.
    pub fn know_topics(&self, plan: &TopologyPlan, topics: &Topics) {
        let count = |topic: &str| topics.partitions(topic);
        if let Ok(derived) = plan.resolve(count) {
            // Repartition topics keep their counts when an input grows.
            let resolved = plan.resolve_keeping(count, |_, _| true).unwrap_or(derived);
            let external = plan.subtopologies.iter().flat_map(|sub| sub.external_sources());
            let external = external.filter_map(|topic| Some((Arc::clone(topic), topics.partitions(topic)?)));
            let mut list = self.write();
            list.partitions = external.chain(resolved.repartition).collect();
            list.tasks = resolved.tasks;
            let changelogs = resolved.changelogs.into_keys();
            list.changelogs = changelogs
                .filter_map(|topic| count(&topic).map(|count| (topic, count)))
                .collect();
        }
    }

    /// Returns `false` if a changelog is known to lack this partition.
    pub fn has_changelog(&self, at: &crate::TopicPartition) -> bool {
        let count = self.read().changelogs.get(&at.topic).copied();
        count.is_none_or(|count| at.partition < count)
    }

    /// Records the host map that the group reported.
    pub fn know_hosts(&self, hosts: HostMap) {
        self.write().hosts = Arc::new(hosts);
    }

    /// Returns the running tasks with their state readers.
    #[must_use]
    pub fn running(&self) -> Vec<(TaskId, StateReader)> {
        let list = self.read();
        let active = list.active.iter();
        active.map(|(task, served)| (*task, served.reader.clone())).collect()
    }

    /// Sets this instance's query endpoint.
    pub fn set_own_host(&self, own: Option<HostInfo>) {
        self.write().own = own;
    }

    /// Returns this instance's `application.server`.
    #[must_use]
    pub fn own_host(&self) -> Option<HostInfo> {
        self.read().own.clone()
    }

    /// Returns the host map.
    #[must_use]
    pub fn hosts(&self) -> Arc<HostMap> {
        Arc::clone(&self.read().hosts)
    }

    /// Returns the number of tasks of a sub-topology, if known.
    #[must_use]
    pub fn tasks_of(&self, subtopology: u32) -> Option<i32> {
        self.read().tasks.get(&subtopology).copied()
    }

    /// Returns the largest partition count of the topics, if known.
    pub(super) fn max_partitions(&self, topics: &[Arc<str>]) -> Option<i32> {
        let list = self.read();
        topics
            .iter()
            .filter_map(|topic| list.partitions.get(topic))
            .copied()
            .max()
    }

    /// Returns the largest partition count of the known topics that `is_wanted` accepts.
    pub(super) fn max_partitions_where(&self, is_wanted: impl Fn(&str) -> bool) -> Option<i32> {
        let list = self.read();
        let wanted = list.partitions.iter().filter(|(topic, _)| is_wanted(topic));
        wanted.map(|(_, count)| *count).max()
    }

    /// Returns [`GroupContact::lost_for_ms`] of the thread that owns a task.
    pub(super) fn unconfirmed_ms(&self, task: TaskId) -> Option<i64> {
        let list = self.read();
        let owners = list.assigned.iter().filter(|(_, tasks)| tasks.contains(&task));
        owners
            .filter_map(|(thread, _)| list.contacts.get(thread)?.lost_for_ms())
            .max()
    }

    /// Returns the partitions of a sub-topology that are on this instance or about to be.
    pub(super) fn partitions_of(&self, subtopology: u32, copies: bool) -> BTreeSet<i32> {
        let list = self.read();
        let assigned = list.assigned.values().flatten().chain(list.active.keys());
        let copies = list.standbys.keys().filter(|_| copies);
        let tasks = assigned.chain(copies).filter(|task| task.subtopology == subtopology);
        tasks.map(|task| task.partition).collect()
    }

    pub(super) fn active(&self, task: TaskId) -> Option<Served> {
        self.read().active.get(&task).cloned()
    }

    pub(super) fn standby(&self, task: TaskId) -> Option<Served> {
        self.read().standbys.get(&task).cloned()
    }

    /// Returns whether the group has sent this instance its first assignment.
    pub(super) fn has_joined(&self) -> bool {
        self.read().has_joined
    }

    /// Returns whether a task is assigned to this instance.
    pub(super) fn is_assigned(&self, task: TaskId) -> bool {
        self.read().assigned.values().any(|tasks| tasks.contains(&task))
    }
}
