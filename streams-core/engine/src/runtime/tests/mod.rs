//! A test harness for the core: an in-memory broker that outlives the process, and a process that can be killed after
//! any effect.
#![allow(clippy::unwrap_used, clippy::expect_used, clippy::indexing_slicing, clippy::panic)]

mod adaptive;
mod at_least_once;
mod at_most_once;
mod caches;
mod clocks;
mod control;
mod crash;
mod ends;
mod faults;
mod fencing;
mod gaps;
mod global;
mod growing;
mod in_time_order;
mod kept;
mod latest;
mod marks;
mod meters;
mod nodes;
mod order;
mod outages;
mod pipeline;
mod punctual;
mod purges;
mod queries;
mod reactions;
mod rebalance;
mod restoring;
mod rules;
mod sizes;
mod snapshots;
mod spans;
mod standbys;
mod storm;
mod tables;
mod timeouts;
mod turns;
mod versions;
mod windows;

use std::sync::Arc;

use streams_state::{MemoryDisk, StoreSpec, TaskState};

use super::{
    CallFailure, Controls, CoreParts, Effect, FailureClass, GroupIdentity, Outcome, RuntimeSettings, StreamThreadCore,
};
use crate::error::ProcessResult;
use crate::fetch::{FetchError, FetchErrorKind, Fetched};
use crate::processor::ErrorHandlers;
use crate::query::QueryRegistry;
use crate::test_driver::{LogRecord, MemoryBroker, MemoryShell};
use crate::topics::Topics;
use crate::topology::{InternalTopicDefaults, Topology, plan_of};
use crate::{Headers, TaskId, TopicPartition};

/// A process, and the state that outlives it.
pub(super) struct World {
    pub(super) broker: MemoryBroker,
    topology: Topology,
    pub(super) settings: RuntimeSettings,
    pub(super) handlers: Arc<ErrorHandlers>,
    /// The number of processes and members created, used to give each a unique id.
    members: u32,
    pub(super) now_ms: i64,
    pub(super) process: Option<Process>,
    /// The assigned tasks.
    pub(super) tasks: Vec<TaskId>,
    /// The tasks for which it keeps standby replicas.
    pub(super) standbys: Vec<TaskId>,
    pub(super) transactional_id: &'static str,
    /// Where state outlives the process, if it does.
    pub(super) disk: Option<MemoryDisk>,
    /// An optional source for state that is not on disk.
    pub(super) elsewhere: Option<snapshots::Elsewhere>,
    /// `max.message.bytes` of topics.
    pub(super) max_message_bytes: Vec<(&'static str, usize)>,
    pub(super) effects: usize,
    /// Pauses all tasks from the first round that starts after this many effects.
    pub(super) pause_after: Option<usize>,
    pub(super) trace: Vec<String>,
    pub(super) queries: Arc<QueryRegistry>,
    /// Of the process; another world with the same one and the same disk is another thread of it.
    pub(super) kept: Arc<super::RetainedStores>,
}

pub(super) struct Process {
    pub(super) core: StreamThreadCore,
    pub(super) shell: MemoryShell,
}

pub(super) fn failure(class: FailureClass) -> Outcome {
    Outcome::Failed(CallFailure {
        class,
        code: "TEST".to_owned(),
        message: "told to fail".to_owned(),
    })
}

fn is_flush(effect: &Effect) -> bool {
    matches!(effect, Effect::Flush { .. })
}

impl World {
    pub(super) fn new(topology: Topology, cache_bytes: usize) -> Self {
        let mut broker = MemoryBroker::default();
        for topic in ["in", "out"] {
            broker.create_topic(topic, 2);
        }
        broker.create_topic("app-counts-changelog", 2);
        broker.create_topic("app-dropped-records", 1);
        let settings = RuntimeSettings {
            cache_bytes,
            send_bytes: 5,
            commit_interval_ms: 15,
            ..RuntimeSettings::default()
        };
        World {
            broker,
            topology,
            settings,
            handlers: Arc::default(),
            members: 0,
            now_ms: 1_000,
            process: None,
            tasks: vec![TaskId::new(0, 0), TaskId::new(0, 1)],
            standbys: Vec::new(),
            transactional_id: "app-p-1",
            disk: None,
            elsewhere: None,
            max_message_bytes: Vec::new(),
            effects: 0,
            pause_after: None,
            trace: Vec::new(),
            queries: Arc::default(),
            kept: Arc::default(),
        }
    }

    pub(super) fn feed(&mut self, records: impl IntoIterator<Item = (&'static str, i64)>) {
        for (at, (key, time)) in records.into_iter().enumerate() {
            let partition = i32::from(key.as_bytes()[0]) % 2;
            let value = Some(format!("{at}").into_bytes());
            let record = LogRecord {
                offset: 0,
                timestamp_ms: time,
                key: Some(key.as_bytes().to_vec()),
                value,
                headers: Headers::default(),
            };
            self.broker
                .log_mut(&TopicPartition::new("in", partition))
                .unwrap()
                .append(record, None);
        }
    }

    /// Returns the components of a core in this world.
    pub(super) fn parts(&self) -> CoreParts {
        let plan = Arc::new(plan_of(&self.topology, "app", &InternalTopicDefaults::default()).unwrap());
        let mut topics = Topics::new("app");
        for topic in self.broker.topic_names() {
            topics.set_partitions(topic, self.broker.partitions(topic).unwrap());
        }
        for (topic, bytes) in &self.max_message_bytes {
            topics.set_max_message_bytes(topic, *bytes);
        }
        let disk = self.disk.clone();
        let opener = move |task: TaskId, specs: Vec<StoreSpec>| match &disk {
            Some(disk) => TaskState::on_memory_disk(disk, &task.to_string(), specs),
            None => TaskState::in_memory(&task.to_string(), specs),
        };
        CoreParts {
            settings: self.settings.clone(),
            topology: Arc::new(self.topology.clone()),
            plan,
            topics: Arc::new(topics),
            handlers: Arc::clone(&self.handlers),
            globals: Arc::default(),
            opener: match &self.elsewhere {
                Some(elsewhere) => Box::new(elsewhere.clone()),
                None => Box::new(opener),
            },
            kept: Arc::clone(&self.kept),
            queries: Arc::clone(&self.queries),
        }
    }

    pub(super) fn start(&mut self) {
        let mut core = StreamThreadCore::new(self.parts(), self.now_ms);
        let group = self.new_member();
        core.on_assigned_with(group, self.tasks.clone(), self.standbys.clone());
        self.process = Some(Process {
            core,
            shell: MemoryShell::new(self.transactional_id),
        });
        let queries = Arc::clone(&self.queries);
        let process = self.process.as_mut().unwrap();
        process.shell.standbys().show_standbys(queries);
    }

    pub(super) fn new_member(&mut self) -> GroupIdentity {
        self.members += 1;
        GroupIdentity {
            member_id: format!("m{}", self.members),
            member_epoch: 1,
        }
    }

    /// Kills the process, leaving only what the broker has.
    pub(super) fn kill(&mut self) {
        self.process = None;
        self.kept = Arc::default();
    }

    /// Runs until there is nothing left to do, or until `stop` returns `true` before an effect is executed. Returns
    /// whether it was stopped.
    pub(super) fn run(&mut self, mut stop: impl FnMut(usize, &Effect) -> bool) -> ProcessResult<bool> {
        for _ in 0..100_000 {
            let process = self.process.as_mut().unwrap();
            if self.pause_after.take_if(|after| self.effects >= *after).is_some() {
                let paused = true;
                process.core.control(Controls {
                    paused,
                    ..Controls::default()
                });
            }
            while let Some(effect) = process.core.next_effect(self.now_ms)? {
                if stop(self.effects, &effect) {
                    return Ok(true);
                }
                self.effects += 1;
                self.trace.push(format!("{effect:?}"));
                process
                    .shell
                    .perform(effect, &mut process.core, &mut self.broker, self.now_ms)?;
                if process.shell.take_rejoin() {
                    self.members += 1;
                    process.core.on_lost()?;
                    let group = GroupIdentity {
                        member_id: format!("m{}", self.members),
                        member_epoch: 1,
                    };
                    process.core.on_assigned(group, [TaskId::new(0, 0), TaskId::new(0, 1)]);
                }
            }
            let followed = process.shell.follow(&mut process.core, &self.broker, 3, self.now_ms)?;
            let mut fetched = process.shell.fetch(&self.broker, 3);
            let got = followed || !fetched.is_empty();
            process.core.accept(&mut fetched)?;
            let done = process.core.process(self.now_ms, 2)?;
            self.now_ms += 7;
            let idle = process.core.buffered() == 0 && process.core.waits_until_ms(self.now_ms).is_none();
            if idle && !got && done == 0 && process.core.status().settled && !process.core.has_uncommitted() {
                return Ok(false);
            }
        }
        panic!("still busy: {:?}", &self.trace[self.trace.len().saturating_sub(20)..]);
    }

    pub(super) fn core(&mut self) -> &mut StreamThreadCore {
        &mut self.process.as_mut().unwrap().core
    }

    /// Runs up to the first effect that matches `is`, without executing it.
    pub(super) fn run_to(&mut self, is: impl Fn(&Effect) -> bool) {
        assert!(self.run(|_, effect| is(effect)).unwrap(), "there was no such effect");
    }

    /// Reports the outcome of the pending call to the core.
    pub(super) fn respond(&mut self, outcome: Outcome) -> ProcessResult {
        let now_ms = self.now_ms;
        self.core().on_outcome(outcome, now_ms)
    }

    /// Runs to the first effect that matches `is`, and reports `outcome` instead of executing it.
    pub(super) fn respond_at(&mut self, is: impl Fn(&Effect) -> bool, outcome: Outcome) -> ProcessResult {
        self.run_to(is);
        self.respond(outcome)
    }

    /// Reports a fetch error of this kind to the core.
    pub(super) fn fetch_fails(&mut self, partition: i32, kind: FetchErrorKind) -> ProcessResult {
        let core = self.core();
        let at = TopicPartition::new("in", partition);
        let error = FetchError {
            partition: Some(core.partitions.find(&at).unwrap()),
            kind,
            message: "told to fail".to_owned(),
        };
        core.accept(&mut vec![Fetched::Error(error)])
    }

    pub(super) fn run_to_end(&mut self) {
        assert!(!self.run(|_, _| false).unwrap());
    }

    /// Returns the last committed value of each key in a topic.
    pub(super) fn latest(&self, topic: &str) -> std::collections::BTreeMap<Vec<u8>, Option<Vec<u8>>> {
        self.broker
            .read_committed(topic)
            .into_iter()
            .map(|(_, record)| (record.key.unwrap(), record.value))
            .collect()
    }

    /// Returns all committed records of a topic, without offsets.
    pub(super) fn all(&self, topic: &str) -> Vec<(i32, i64, Option<Vec<u8>>, Option<Vec<u8>>)> {
        let records = self.broker.read_committed(topic).into_iter();
        records
            .map(|(partition, r)| (partition, r.timestamp_ms, r.key, r.value))
            .collect()
    }
}
