//! Decides when processed repartition records and expired changelog records are deleted.

use crate::TaskId;
use crate::runtime::core::StreamThreadCore;
use crate::runtime::effect::Effect;
use crate::runtime::slot::Slot;
use crate::task::Task;

impl StreamThreadCore {
    /// Records the offsets up to which repartition topics may be purged. Only commits known to have succeeded count,
    /// because a rewind after any other commit reads the records again.
    pub(super) fn note_purgeable(&mut self) {
        let Some(closed) = &self.commit.closed else { return };
        for (id, epoch) in &closed.tasks {
            let Some(Slot::Running(task)) = self.tasks.get(id) else {
                continue;
            };
            for offset in &epoch.offsets {
                let at = &offset.topic_partition;
                if self.plan.reads_repartition(&at.topic) && !task.kept_records.keeps(at) {
                    self.commit.purgeable.insert(at.clone(), offset.offset);
                }
            }
        }
    }

    pub(in crate::runtime) fn is_purge_due(&self, now_ms: i64) -> bool {
        let has_waited = now_ms - self.commit.last_purge_ms >= self.settings.purge_interval_ms;
        (has_waited && !self.commit.purgeable.is_empty())
            || self.running().any(|task| self.may_purge_kept(task, now_ms))
    }

    pub(super) fn purge_effect(&mut self, now_ms: i64) -> Effect {
        self.commit.last_purge_ms = now_ms;
        let mut before = std::mem::take(&mut self.commit.purgeable);
        let due = self.running().filter(|task| self.may_purge_kept(task, now_ms));
        for id in Vec::from_iter(due.map(Task::id)) {
            if let Some(Slot::Running(task)) = self.tasks.get_mut(&id) {
                task.kept_records.take_expired(now_ms, &mut before);
            }
        }
        Effect::Purge {
            before: before.into_iter().collect(),
        }
    }

    /// Records also expire while the application is stopped, but a commit that a crash has torn is found only when its tasks
    /// start again. The tasks of other threads get one interval for that.
    fn may_purge_kept(&self, task: &Task, now_ms: i64) -> bool {
        task.kept_records.has_expired(now_ms) && (!task.kept_records.has_just_started(now_ms) || self.runs_all_tasks())
    }

    fn runs_all_tasks(&self) -> bool {
        for sub in &self.plan.subtopologies {
            let counts = sub
                .source_topics
                .keys()
                .filter_map(|topic| self.topics.partitions(topic));
            for partition in 0..counts.max().unwrap_or(1) {
                if !matches!(self.tasks.get(&TaskId::new(sub.id, partition)), Some(Slot::Running(_))) {
                    return false;
                }
            }
        }
        true
    }
}
