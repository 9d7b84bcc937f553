//! Injects damage, only to data that the first instance has on its disk, so that the instance can detect it.

use streams_core::record::GLOBAL_TASK;
use streams_core::test_driver::{Log, LogRecord};
use streams_core::topology::find_store;
use streams_core::{Headers, TaskId, TopicPartition};
use streams_state::{MemoryDisk, TaskState};

use super::fatal_faults::{Damage, FatalFault};
use super::process::Instance;
use super::world::World;

impl World<'_> {
    pub(super) fn inject_damage(&mut self, harm: &mut Damage) {
        let Some(disk) = self.instances.first().map(|machine| machine.disk.clone()) else {
            return;
        };
        match harm.calamity {
            FatalFault::OffsetsExpired | FatalFault::OffsetsLower => self.damage_offsets(harm, &disk),
            FatalFault::ChangelogRemade | FatalFault::ChangelogTruncated => self.damage_changelogs(harm, &disk),
            FatalFault::InputTrimmed => self.damage_inputs(harm),
            FatalFault::GlobalTruncated => self.damage_global(harm, &disk),
            FatalFault::IdentityCopied => {
                let first = self.instances.first().map(Instance::process_id);
                if let Some(second) = self.instances.get_mut(1) {
                    second.borrowed = first;
                }
            }
            FatalFault::Hangs => {}
        }
    }

    /// Returns a task's state as stored on a disk. It must not be open.
    pub(super) fn state_on(&self, disk: &MemoryDisk, task: TaskId) -> Option<TaskState> {
        let topology = &self.scenario.topology;
        let names: Vec<_> = if task == GLOBAL_TASK {
            self.scenario.plan.global.iter().map(|global| &global.store).collect()
        } else {
            self.scenario
                .plan
                .subtopology(task.subtopology)?
                .stores
                .iter()
                .collect()
        };
        let stores = names.into_iter().filter_map(|name| find_store(topology, name));
        let specs: Vec<_> = stores.map(|store| store.spec.clone()).collect();
        if specs.is_empty() {
            return None;
        }
        TaskState::on_memory_disk(disk, &task.to_string(), specs).ok()
    }

    fn damage_offsets(&mut self, harm: &mut Damage, disk: &MemoryDisk) {
        for task in self.scenario.tasks.clone() {
            let Some(state) = self.state_on(disk, task) else {
                continue;
            };
            for ((topic, partition), in_state) in state.input_offsets() {
                let topic_partition = TopicPartition::new(topic.as_str(), *partition);
                let Some(committed) = self.broker.committed(&topic_partition).cloned() else {
                    continue;
                };
                if *in_state <= 0 {
                    continue;
                }
                let lower = match harm.calamity {
                    FatalFault::OffsetsLower => {
                        let below = u64::try_from(*in_state).unwrap_or(1);
                        Some((i64::try_from(self.rng.below(below)).unwrap_or(0), String::new()))
                    }
                    _ => None,
                };
                harm.fixed
                    .insert(topic_partition.clone(), lower.as_ref().map(|(offset, _)| *offset));
                self.broker.set_committed(&topic_partition, lower);
                harm.offsets.insert(topic_partition, committed);
                harm.tasks.insert(task);
            }
        }
        self.committed_seen.clear();
    }

    fn damage_changelogs(&mut self, harm: &mut Damage, disk: &MemoryDisk) {
        for (number, topic_partition) in self.changelog_partitions() {
            let Some(changelog) = self.scenario.changelogs.get(number) else {
                continue;
            };
            let task = TaskId::new(changelog.subtopology, topic_partition.partition);
            let Some(state) = self.state_on(disk, task) else {
                continue;
            };
            let id = state.store_id(&changelog.store);
            let position = id.and_then(|id| Some(state.store_metadata(id)?.position));
            let Some(position) = position.filter(|position| *position > 0) else {
                continue;
            };
            let ends = u64::try_from(position).unwrap_or(1);
            let (below, more) = (self.rng.below(ends), self.rng.below(2) == 0);
            let Some(log) = self.broker.log_mut(&topic_partition) else {
                continue;
            };
            let mut other = Log::default();
            if harm.calamity == FatalFault::ChangelogTruncated {
                other = log.clone();
                // A new marker takes an offset, and must not fill the log up to the position.
                let end = i64::try_from(below).unwrap_or(0).min(position - 2).max(0);
                let reopened = other.truncate_and_reopen(end).into_iter();
                harm.reopened
                    .extend(reopened.map(|(number, commits)| (topic_partition.clone(), number, commits)));
            } else if more {
                // The position falls within the new log.
                for _ in 0..position + 3 {
                    other.append(other_record(), None);
                }
            }
            harm.logs.insert(topic_partition.clone(), std::mem::replace(log, other));
            harm.tasks.insert(task);
        }
        self.fix_inputs(harm);
    }

    fn damage_inputs(&mut self, harm: &mut Damage) {
        let is_committed = |topic: &std::sync::Arc<str>| {
            let mut partitions = 0..self.scenario.topics.partitions(topic).unwrap_or(0);
            partitions.all(|partition| {
                self.broker
                    .committed(&TopicPartition::new(&**topic, partition))
                    .is_some()
            })
        };
        if !self.scenario.sources.iter().all(is_committed) {
            // Without a committed offset it could not start at all now.
            return;
        }
        let topics: Vec<_> = self.scenario.trimmable.iter().cloned().collect();
        let mut found = Vec::new();
        for topic in topics {
            for partition in 0..self.scenario.topics.partitions(&topic).unwrap_or(0) {
                let topic_partition = TopicPartition::new(&*topic, partition);
                let Some((committed, _)) = self.broker.committed(&topic_partition) else {
                    continue;
                };
                let end = self.broker.log(&topic_partition).map_or(0, Log::high_watermark);
                if *committed < end {
                    found.push((topic_partition, *committed));
                }
            }
        }
        for (topic_partition, committed) in found {
            if let Some(log) = self.broker.log_mut(&topic_partition) {
                harm.logs.insert(topic_partition.clone(), log.clone());
                log.delete_before(committed + 1);
                harm.fixed.insert(topic_partition, Some(committed));
            }
        }
    }

    fn damage_global(&mut self, harm: &mut Damage, disk: &MemoryDisk) {
        let Some(state) = self.state_on(disk, GLOBAL_TASK) else {
            return;
        };
        for ((topic, partition), applied) in state.input_offsets() {
            let topic_partition = TopicPartition::new(topic.as_str(), *partition);
            if *applied == 0 {
                continue;
            }
            if let Some(log) = self.broker.log_mut(&topic_partition) {
                harm.logs.insert(topic_partition, log.clone());
                log.truncate(applied - 1);
                harm.tasks.insert(GLOBAL_TASK);
            }
        }
    }

    /// Records that the affected tasks' input offsets must not move.
    fn fix_inputs(&self, harm: &mut Damage) {
        for task in &harm.tasks {
            let Some(plan) = self.scenario.plan.subtopology(task.subtopology) else {
                continue;
            };
            for topic in plan.source_topics.keys() {
                let topic_partition = TopicPartition::new(&**topic, task.partition);
                let committed = self.broker.committed(&topic_partition).map(|(offset, _)| *offset);
                harm.fixed.insert(topic_partition, committed);
            }
        }
    }
}

/// Returns a record from another producer.
pub(super) fn other_record() -> LogRecord {
    LogRecord {
        offset: 0,
        timestamp_ms: 0,
        key: Some(b"of another".to_vec()),
        value: Some(b"of another".to_vec()),
        headers: Headers::default(),
    }
}
