//! Executes a recovery: discards planned steps and uncommitted work, and recreates every task from its factories with
//! the committed state. Processor fields, clocks and schedules are not in any store, so only a rebuild rolls them back.

use crate::runtime::core::StreamThreadCore;
use crate::runtime::slot::Slot;
use crate::runtime::step::Step;

impl StreamThreadCore {
    /// Drops the planned steps, except those that remain necessary: an unusable producer must still be replaced, the
    /// group still waits for its acknowledgement, an in-doubt claim may still take effect, and a stalled thread must
    /// still receive a response from the group.
    pub(in crate::runtime) fn clear_steps(&mut self) -> KeptSteps {
        let any = |is: fn(&Step) -> bool| self.steps.iter().any(is);
        let kept = KeptSteps {
            rejoin: any(|step| matches!(step, Step::ReadBack | Step::Rejoin)),
            hear: any(|step| matches!(step, Step::Hear { .. })),
            recreate: self.steps.contains(&Step::RecreateProducer),
            acknowledge: self.steps.contains(&Step::Acknowledge),
        };
        self.steps.clear();
        kept
    }

    /// Plans how to resolve the open transaction: a new producer if the old one is unusable, otherwise an abort.
    pub(in crate::runtime) fn plan_settling(&mut self, kept: KeptSteps) {
        if kept.rejoin {
            self.plan_rejoin();
        }
        if kept.hear {
            self.replan_group_wait();
        }
        if kept.recreate {
            self.producer.set_ready(false);
            self.steps.push_back(Step::RecreateProducer);
        } else if self.producer.began_ms().is_some() {
            self.steps.push_back(Step::Abort);
        }
        self.steps.push_back(Step::Unassign);
        if kept.acknowledge {
            self.steps.push_back(Step::Acknowledge);
        }
        if !self.is_transactional() && self.producer.is_ready() {
            // Sent records cannot be recalled. They must be delivered or abandoned before the log is read again.
            self.steps.push_back(Step::Settle);
        }
    }

    /// Forgets the epoch after all tasks are lost.
    pub(in crate::runtime) fn forget_epoch(&mut self) {
        self.commit.closed = None;
        self.commit.undecided.clear();
        self.commit.epoch = self.commit.epoch.wrapping_add(1).max(1);
        self.commit.epoch_size.dropped();
        self.plain_lost();
    }

    pub(in crate::runtime) fn drop_uncommitted(&mut self) {
        let closed = self.commit.closed.take();
        self.commit
            .undecided
            .extend(closed.into_iter().flat_map(|closed| closed.tasks));
        self.plain_dropped();
        self.commit.is_requested = false;
        self.membership.tasks_recreated();
        self.commit.epoch_size.dropped();
        self.partitions.new_incarnation();
        self.commit.epoch = self.commit.epoch.wrapping_add(1).max(1);
        let running: Vec<_> = self
            .tasks
            .iter()
            .filter(|(_, slot)| matches!(slot, Slot::Running(_)))
            .map(|(id, _)| *id)
            .collect();
        for id in running {
            self.partitions.release(id);
            if let Some(Slot::Running(task)) = self.tasks.remove(&id) {
                self.retire(id, task.counters());
                let (state, schedules) = task.into_committed();
                self.tasks.insert(
                    id,
                    Slot::Waiting {
                        state: Some(state),
                        schedules,
                    },
                );
            }
        }
    }
}

/// Steps that a recovery keeps.
#[derive(Clone, Copy)]
#[allow(
    clippy::struct_excessive_bools,
    reason = "each is due or not, whatever the others are"
)]
pub(in crate::runtime) struct KeptSteps {
    recreate: bool,
    acknowledge: bool,
    rejoin: bool,
    hear: bool,
}

impl KeptSteps {
    /// Also recreates the producer.
    pub(super) fn and_recreate(self) -> Self {
        KeptSteps { recreate: true, ..self }
    }

    /// Also sends the group an acknowledgement.
    pub(in crate::runtime) fn and_acknowledge(self) -> Self {
        KeptSteps {
            acknowledge: true,
            ..self
        }
    }
}
