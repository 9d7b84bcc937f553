//! Monitors the world: checks the invariants, and detects when a phase or the entire run is done.

use streams_core::TopicPartition;
use streams_core::codec::offset_copy;
use streams_core::test_driver::Log;

use super::scenario::APPLICATION_ID;
use super::world::{Event, QUIET_MS, SLOW_QUIET_MS, Undo, World};

/// The interval between two checks, in ms.
pub(super) const WATCH_MS: i64 = 250;

impl World<'_> {
    /// Checks that committed offsets never go back, which would mean committing work that another member already did.
    pub(super) fn check_offsets(&mut self) {
        for at in self.source_partitions() {
            let Some((offset, _)) = self.broker.committed(&at) else {
                continue;
            };
            let offset = *offset;
            if let Some(seen) = self
                .committed_seen
                .insert(at.clone(), offset)
                .filter(|seen| *seen > offset)
            {
                return self.fail(format!(
                    "the committed offset of {at} went back from {seen} to {offset}"
                ));
            }
        }
    }

    /// Returns the partitions that tasks read.
    pub(super) fn source_partitions(&self) -> Vec<TopicPartition> {
        let scenario = self.scenario;
        let of_topic = |topic: &std::sync::Arc<str>| {
            let partitions = 0..scenario.topics.partitions(topic).unwrap_or(0);
            Vec::from_iter(partitions.map(|partition| TopicPartition::new(topic.clone(), partition)))
        };
        scenario.sources.iter().flat_map(of_topic).collect()
    }

    /// Returns the highest event time of all inputs, in ms.
    pub(super) fn newest_ms(&self) -> Option<i64> {
        let records = self.phases.iter().flatten();
        records.map(|record| record.timestamp_ms).max()
    }

    /// Checks whether the phase or the entire run is done.
    pub(super) fn watch(&mut self) {
        self.after(WATCH_MS, Event::Watch);
        let copy_topic = offset_copy::topic_name(APPLICATION_ID);
        let ends: i64 = self
            .broker
            .topic_names()
            .filter(|topic| *topic != copy_topic)
            .map(|topic| self.end_of(topic))
            .sum();
        if ends != self.seen_end || self.is_struck() || self.has_marker_fault() || !self.is_consumed() {
            self.seen_end = ends;
            self.quiet_since_ms = self.now_ms;
        }
        self.watch_damage();
        self.check_moves();
        if self.now_ms >= self.profile.until_ms && !self.healed && !self.is_struck() {
            self.heal();
        }
        if self.is_saving() {
            // A replay from the cut must not meet the input of a later phase.
            self.quiet_since_ms = self.now_ms;
        } else if self.scenario.is_log_time() {
            let is_healthy = self.healed && self.hung_input.is_none() && self.is_settled();
            self.watch_log_time(is_healthy);
            // Timers keep firing for a while after the last record.
            if self.is_all_fed() && self.now_ms - self.newest_ms().unwrap_or(0) > 5_000 && self.is_consumed() {
                self.end_faults_soon();
            }
        } else {
            self.watch_phase();
        }
        let quiet_ms = if self.profile.stays_slow {
            SLOW_QUIET_MS
        } else {
            QUIET_MS
        };
        let last_input_ms = self.scenario.is_log_time().then(|| self.newest_ms()).flatten();
        let since_ms = self.profile.until_ms.max(last_input_ms.unwrap_or(0));
        if self.healed && self.hung_input.is_none() && self.now_ms - since_ms > quiet_ms {
            self.fail(format!(
                "livelock: not done {} s after the last fault. {}",
                quiet_ms / 1_000,
                self.show()
            ));
        }
    }

    /// Starts the next phase or ends the run once the application is quiet.
    fn watch_phase(&mut self) {
        // A thread that has just received its tasks may still have wall-clock work to do.
        let is_settled = self.phase + 1 < self.phases.len() || self.is_settled();
        if !is_settled {
            self.settled_since_ms = self.now_ms;
        }
        let is_disturbed = !self.healed || self.hung_input.is_some() || self.profile.stays_slow;
        self.check_liveness(is_settled && !is_disturbed);
        let all_fed = self.phases.get(self.phase).is_none_or(|phase| self.fed >= phase.len());
        let quiet = all_fed && !self.is_struck() && self.now_ms - self.quiet_since_ms >= self.scenario.settle_ms;
        if quiet && self.phase + 1 < self.phases.len() {
            self.phase += 1;
            self.fed = 0;
            self.quiet_since_ms = self.now_ms;
            self.note(|| "the next phase begins".to_owned());
            self.feed_phase();
        } else if quiet && self.phase + 1 >= self.phases.len() {
            self.done = self.healed && self.now_ms - self.settled_since_ms >= self.scenario.settle_ms;
            self.end_faults_soon();
        }
    }

    /// Shortens the time of faults, because there is no work left for them to affect.
    fn end_faults_soon(&mut self) {
        if !self.healed && !self.is_struck() && self.profile.calamity.is_none() {
            self.profile.until_ms = self.profile.until_ms.min(self.now_ms + 8_000);
        }
    }

    /// Returns the end of a topic's data, ignoring the markers of commits that only advanced positions.
    fn end_of(&self, topic: &str) -> i64 {
        let count = self.broker.partitions(topic).unwrap_or(0);
        let end = |partition| {
            let log = self.broker.log(&TopicPartition::new(topic, partition));
            log.map_or(0, Log::high_watermark)
        };
        (0..count).map(end).sum()
    }

    /// Returns whether every input record is committed as processed, and every global table is fully loaded.
    pub(super) fn is_consumed(&self) -> bool {
        let scenario = self.scenario;
        // An open transaction matters if it has written records, but not if it only commits offsets after a clock
        // check. An instance that starts now reads global tables up to the last stable offset.
        let logs = scenario.topics.iter().flat_map(|(topic, count)| {
            (0..count).filter_map(move |partition| self.broker.log(&TopicPartition::new(topic, partition)))
        });
        if logs
            .into_iter()
            .any(|log| log.last_stable_offset() < log.high_watermark())
        {
            return false;
        }
        // Without idleness, the last records wait for input that never comes.
        let may_wait = scenario.live_within_ms.is_some() && scenario.topology.time.max_input_delay_ms == i64::MAX;
        if self.has_unprocessed_records() && (!may_wait || self.allowed_work().is_some()) {
            return false;
        }
        if scenario.pace.is_some() && self.has_due_timers() {
            return false;
        }
        self.instances.iter().filter(|instance| instance.up).all(|instance| {
            instance.global.as_ref().is_none_or(|global| {
                global.consumer.positions().all(|(topic_partition, position)| {
                    let end = self.broker.log(topic_partition).map_or(0, Log::high_watermark);
                    position >= end
                })
            })
        })
    }

    pub(super) fn has_unprocessed_records(&self) -> bool {
        self.source_partitions().iter().any(|at| {
            let committed = self.broker.committed(at).map_or(0, |(offset, _)| *offset);
            let log = self.broker.log(at);
            log.is_some_and(|log| !log.read_committed(committed, 1).0.is_empty())
        })
    }

    /// Returns whether every task runs on exactly the one thread that the group assigned it to.
    fn is_settled(&mut self) -> bool {
        if self.has_marker_fault() || self.has_unchecked_topic() {
            return false;
        }
        let mut owned = Vec::new();
        for instance in self.instances.iter().filter(|instance| instance.up) {
            let awake = instance.paused_until_ms.max(instance.threads_stalled_until_ms) <= self.now_ms;
            if instance.threads.is_empty() || !instance.replacing.is_empty() || !awake {
                return false;
            }
            for thread in instance.threads.iter().flatten() {
                let status = thread.core.status();
                if !status.settled || thread.wakes_at_ms > self.now_ms + 500 {
                    return false;
                }
                // It can commit nothing until it has received the response or timed out.
                let waits = thread.call.is_some() && thread.answered.is_none();
                if waits && self.now_ms - thread.called_at_ms > 250 {
                    return false;
                }
                // At-most-once commits offsets before the work, so its output may still have to be sent.
                if self.scenario.claims() && thread.core.has_uncommitted() {
                    return false;
                }
                owned.extend(status.tasks.iter().map(|task| task.id));
            }
        }
        owned.sort_unstable();
        owned.iter().eq(self.group.tasks()) && self.group.is_stable() && self.are_moves_done()
    }

    /// Ends all faults.
    fn heal(&mut self) {
        self.note(|| "fault injection stops".to_owned());
        self.healed = true;
        self.profile.until_ms = self.now_ms;
        self.broker.delay_markers(false);
        while self.broker.write_marker(0) {}
        self.undo(Undo::CoordinatorBack);
        self.end_foreign();
        self.end_user_faults();
        for instance in 0..self.instances.len() {
            self.undo(Undo::DiskFreed(instance));
            // A paused instance wakes up by itself.
            self.hold_start(instance, 0);
            if let Some(machine) = self.instances.get_mut(instance) {
                machine.writes_fail = false;
                machine.disk.fail_writes(0);
                if !machine.up {
                    self.plan_start(instance, 100);
                }
            }
        }
    }

    /// Returns the state of everything, for a report.
    pub(super) fn show(&self) -> String {
        let mut lines = vec![
            self.group.show(),
            format!(
                "phase {} of {}, {} records fed",
                self.phase + 1,
                self.phases.len(),
                self.fed
            ),
        ];
        for instance in &self.instances {
            lines.push(format!(
                "instance {} incarnation {} up {} stopping {} paused until {}",
                instance.number,
                instance.life,
                instance.up,
                instance.stopping,
                instance.paused_until_ms - self.scenario.start_ms
            ));
            for thread in instance.threads.iter().flatten() {
                let status = thread.core.status();
                let tasks: Vec<String> = status
                    .tasks
                    .iter()
                    .map(|task| format!("{} {:?} {}", task.id, task.phase, task.buffered))
                    .collect();
                lines.push(format!(
                    "  {} at {:?} call {:?} group {:?} tasks [{}] uncommitted {}",
                    thread.key,
                    thread.thread_loop,
                    thread.call,
                    thread.core.group(),
                    tasks.join(", "),
                    thread.core.has_uncommitted()
                ));
            }
        }
        for topic in self.scenario.topics.iter().map(|(topic, _)| topic) {
            for partition in 0..self.broker.partitions(topic).unwrap_or(0) {
                let topic_partition = TopicPartition::new(topic, partition);
                if let Some(log) = self.broker.log(&topic_partition) {
                    let committed = self.broker.committed(&topic_partition).map(|(offset, _)| *offset);
                    lines.push(format!(
                        "  {topic_partition}: start {} stable {} end {} committed {committed:?}",
                        log.log_start(),
                        log.last_stable_offset(),
                        log.high_watermark()
                    ));
                }
            }
        }
        lines.join("\n")
    }
}
