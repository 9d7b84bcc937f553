//! Replays topics into stores concurrently with the stream threads: each one's restore thread, and the global thread.
//! The restore thread passes fetched records to the core's [`ChangelogReader`], and its loop mirrors the production shell's
//! (`streams-core/src/kafka/shell/restore/restorer/work.rs`).

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use streams_core::fetch::PartitionId;
use streams_core::restore::{ChangelogReader, EndedRestore, LogCheck, LogStatus};
use streams_core::runtime::{CallFailure, FailureClass, Outcome, RestoreJob, Restored};
use streams_core::test_driver::MemoryConsumer;
use streams_core::{TaskId, TopicPartition};

use super::calls::failure;
use super::oracle::{Passed, standby_differs};
use super::process::Key;
use super::world::{Event, World};

/// The restore thread of a stream thread.
#[derive(Default)]
pub(super) struct Restorer {
    waiting: VecDeque<RestoreJob>,
    restores: ChangelogReader,
    results: VecDeque<Restored>,
    consumer: MemoryConsumer,
    /// The fetched partitions, and when each was last read while it was slow.
    partitions: BTreeMap<PartitionId, (TopicPartition, i64)>,
    /// Whose results are waited for, by task and lease.
    wanted: BTreeSet<(TaskId, u64)>,
    passed: Passed,
    /// A round is planned.
    pub(super) awake: bool,
}

impl Restorer {
    pub(super) fn submit(&mut self, job: RestoreJob) {
        self.wanted.insert((job.task, job.incarnation));
        self.waiting.push_back(job);
    }

    /// Returns a finished job, if there is one.
    pub(super) fn try_result(&mut self) -> Option<Restored> {
        let restored = self.results.pop_front()?;
        self.wanted.remove(&(restored.task, restored.incarnation));
        Some(restored)
    }

    /// Cancels the restores for which `waited_for` returns `false`.
    pub(super) fn keep(&mut self, waited_for: impl Fn(TaskId, u64) -> bool) {
        self.wanted.retain(|(task, lease)| waited_for(*task, *lease));
    }

    pub(super) fn reader(&self) -> &ChangelogReader {
        &self.restores
    }

    fn is_idle(&self) -> bool {
        self.waiting.is_empty() && self.restores.is_empty()
    }

    fn start(&mut self, job: RestoreJob, now_ms: i64) {
        let lease = (job.task, job.incarnation);
        let assignments = match self.restores.start(job, now_ms) {
            Ok(assignments) => assignments,
            Err(ended) => return self.end(*ended),
        };
        let fetched = assignments
            .iter()
            .map(|one| (one.id, (one.topic_partition.clone(), now_ms)));
        self.partitions.extend(fetched);
        if let Outcome::Failed(failure) = self.consumer.assign(assignments)
            && let Some(ended) = self.restores.fail(lease.0, lease.1, &failure)
        {
            self.end(ended);
        }
    }

    /// Discards the consumer, so that the next job gets a new one.
    fn lose_consumer(&mut self, failure: &CallFailure) {
        for ended in self.restores.fail_all(failure) {
            self.end(ended);
        }
    }

    /// Returns the state together with the result.
    fn end(&mut self, ended: EndedRestore) {
        self.consumer.unassign(&ended.partitions);
        self.partitions.retain(|id, _| !ended.partitions.contains(id));
        self.results.push_back(ended.restored);
    }
}

impl World<'_> {
    /// Runs one round of the restore thread.
    pub(super) fn restore(&mut self, key: Key) {
        if let Some(until_ms) = self.paused_until(key) {
            return self.at(until_ms, Event::Restore(key));
        }
        let Some(mut thread) = self.take(key) else { return };
        let clock_ms = self.clock_ms(key.instance);
        let restorer = &mut thread.restorer;
        while let Some(job) = restorer.waiting.pop_front() {
            restorer.start(job, clock_ms);
        }
        self.restore_round(key, restorer);
        restorer.awake = !restorer.is_idle();
        if restorer.awake {
            let pause_ms = if restorer.restores.only_follows() { 100 } else { 25 };
            let ms = 1 + self.random_ms(pause_ms) + self.disk_ms(key.instance);
            self.after(ms, Event::Restore(key));
        }
        self.put_back(thread);
    }

    fn restore_round(&mut self, key: Key, restorer: &mut Restorer) {
        if self.profile.fetch_fails(&mut self.rng, self.now_ms) {
            self.note(|| format!("{key}: its restore consumer fails"));
            return restorer.lose_consumer(&failure(FailureClass::Retriable, "_TRANSPORT"));
        }
        // Partitions respond at arbitrary times.
        let clock_ms = self.clock_ms(key.instance);
        self.report_limits(restorer, clock_ms);
        let ids: Vec<PartitionId> = restorer.restores.partitions().collect();
        let mut slow: Vec<PartitionId> = ids.iter().filter(|_| self.rng.below(3) == 0).copied().collect();
        restorer.restores.pauses(clock_ms);
        slow.extend(restorer.restores.paused());
        // Old records arrive one at a time.
        let (mut fast, mut due) = (Vec::new(), Vec::new());
        for (id, (at, read_ms)) in restorer.partitions.iter_mut().filter(|(id, _)| !slow.contains(id)) {
            let position = restorer.consumer.positions().find(|(of, _)| **of == *at);
            match position.and_then(|(_, position)| self.read_ms(at, position)) {
                None => fast.push(*id),
                Some(ms) if clock_ms - *read_ms >= ms => {
                    *read_ms = clock_ms;
                    due.push(*id);
                }
                Some(_) => {}
            }
        }
        let most = usize::try_from(1 + self.rng.below(30)).unwrap_or(1);
        for (fetched, most) in [(fast, most), (due, 1)] {
            restorer.consumer.set_paused(&ids, true);
            restorer.consumer.set_paused(&fetched, false);
            for item in restorer.consumer.fetch(&self.broker, most) {
                restorer.restores.take(item);
            }
        }
        self.report_logs(restorer, clock_ms);
        let wanted = &restorer.wanted;
        let is_wanted = |task, lease| wanted.contains(&(task, lease));
        let ended = restorer.restores.round(clock_ms, is_wanted, || {});
        restorer.restores.take_events();
        self.check_standbys(key, restorer);
        for ended in ended {
            self.note(|| {
                let at = |changelog: &streams_core::runtime::ChangelogRestore| changelog.topic_partition.to_string();
                let ends = ended.changelogs.iter();
                let ends: Vec<String> = ends.map(|(changelog, to)| format!("{}@{to}", at(changelog))).collect();
                format!(
                    "{key} has restored {} to [{}]: {:?}",
                    ended.restored.task,
                    ends.join(" "),
                    ended.restored.failure
                )
            });
            restorer.end(ended);
        }
    }

    /// Reports whether the changelogs are still the ones that the jobs started with.
    fn report_logs(&self, restorer: &mut Restorer, clock_ms: i64) {
        let answer = |asked: LogCheck| {
            let facts = self.facts_of(&asked.topic_partition);
            let (topic_id, end) = (facts.topic_id?, asked.with_end.then_some(facts.high_watermark));
            Some((asked.topic_partition, LogStatus::There { topic_id, end }))
        };
        let logs = restorer.restores.logs_wanted(clock_ms).into_iter().filter_map(answer);
        restorer.restores.logs_known(&logs.collect(), clock_ms);
    }

    /// Reports how far standbys may apply source topics. As with librdkafka, only offsets that no open transaction is
    /// about to change are reported.
    fn report_limits(&self, restorer: &mut Restorer, clock_ms: i64) {
        let wanted = restorer.restores.limits_wanted(clock_ms).into_iter();
        let stable = wanted.filter(|at| self.broker.is_stable(at));
        #[cfg(test)]
        let stable = stable.map(|at| (self.ahead_of_commits(&at), at));
        #[cfg(not(test))]
        let stable = stable.map(|at| (None, at));
        for (ahead, at) in stable {
            let (committed, metadata) = self.broker.committed(&at).cloned().unzip();
            if let Some(offset) = ahead.or(committed) {
                restorer
                    .restores
                    .limit_known(&at, offset, &metadata.unwrap_or_default());
            }
        }
    }

    /// Occasionally compares every standby with its changelog.
    fn check_standbys(&mut self, key: Key, restorer: &mut Restorer) {
        if !self.group.standbys() || !self.sequence_number().is_multiple_of(8) {
            return;
        }
        let mut wrong = None;
        for (task, state, positions) in restorer.restores.standby_states() {
            self.profile.count("standby compared");
            for at in positions {
                if self.lacks_torn_rows(&at.topic_partition, at.position) {
                    continue;
                }
                let difference = standby_differs(state, &at, &mut restorer.passed, self);
                wrong = wrong.or(difference.map(|what| format!("{key}: the standby of {task} at {at:?}: {what}")));
            }
        }
        if let Some(what) = wrong {
            self.fail(what);
        }
    }

    pub(super) fn global(&mut self, instance: usize, life: u32) {
        let (now_ms, most) = (self.now_ms, self.profile.fetch_records);
        let clock_ms = self.clock_ms(instance);
        let Some(machine) = self.instances.get_mut(instance) else {
            return;
        };
        if !machine.up || machine.life != life {
            return;
        }
        if machine.paused_until_ms > now_ms {
            let until_ms = machine.paused_until_ms;
            return self.at(until_ms, Event::Global(instance, life));
        }
        let Some(global) = &mut machine.global else { return };
        let mut fetched = global.consumer.fetch(&self.broker, most);
        let applied = global.core.apply(&mut fetched, clock_ms);
        let starts = global.core.is_restored() && machine.threads.is_empty() && !machine.stopping;
        match applied {
            Ok(_) => {
                let ms = 1 + self.random_ms(60);
                self.after(ms, Event::Global(instance, life));
                if starts {
                    self.start_threads(instance);
                }
            }
            Err(error) => self.instance_failed(instance, error),
        }
    }
}
