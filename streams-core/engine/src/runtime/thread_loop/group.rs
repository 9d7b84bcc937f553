//! Applies the group's events to the core in order, each one completely before the next.

use std::collections::VecDeque;

use super::ThreadIo;
use crate::error::{Error, ProcessResult};
use crate::membership::{GivenTasks, MemberEpoch, MembershipEvent, TaskGate, overtaken_by_loss};
use crate::runtime::{GroupIdentity, StreamThreadCore};

/// How long an assignment waits for topic metadata before it is tried again.
const RETRY_MS: i64 = 200;

#[derive(Debug, Default)]
pub(super) struct GroupEvents {
    /// Withholds tasks that the group assigned before they can run.
    gate: TaskGate,
    /// The number of the latest assignment.
    assignment: u64,
    /// An assignment that cannot be applied yet, and the time of its next attempt.
    waiting: Option<(MembershipEvent, i64)>,
    /// The events that arrived after it.
    queued: VecDeque<MembershipEvent>,
    /// The thread is stopping and accepts no tasks.
    is_closed: bool,
}

impl GroupEvents {
    pub(super) fn assignment(&self) -> u64 {
        self.assignment
    }

    pub(super) fn is_final(&self, now_ms: i64) -> bool {
        self.gate.is_open(now_ms)
    }

    /// Makes the core commit and release all its tasks.
    pub(super) fn close(&mut self, core: &mut StreamThreadCore) {
        self.is_closed = true;
        self.waiting = None;
        core.on_assigned(core.group().clone(), []);
    }

    pub(super) fn apply_all(&mut self, io: &mut impl ThreadIo) -> ProcessResult {
        loop {
            let event = match self.waiting.take() {
                Some((event, next_ms)) if io.now_ms() < next_ms => {
                    self.queued.extend(std::iter::from_fn(|| io.next_event()));
                    if overtaken_by_loss(&mut self.queued) {
                        continue;
                    }
                    self.waiting = Some((event, next_ms));
                    return Ok(());
                }
                Some((event, _)) => event,
                None => match self.queued.pop_front().or_else(|| io.next_event()) {
                    Some(event) => event,
                    None if self.is_closed => return Ok(()),
                    None => return io.check_group(&self.gate),
                },
            };
            self.apply(io, event)?;
        }
    }

    fn apply(&mut self, io: &mut impl ThreadIo, event: MembershipEvent) -> ProcessResult {
        io.inspect_event(&event)?;
        if let MembershipEvent::Assigned {
            assignment,
            ready,
            active,
            standby,
            ..
        } = &event
        {
            self.assignment = *assignment;
            // A standby needs the partition counts too, to know which of its changelogs exist.
            let has_tasks = !(active.is_empty() && standby.is_empty());
            if *ready && has_tasks && !self.is_closed && !io.refresh_topics(active)? {
                self.waiting = Some((event, io.now_ms() + RETRY_MS));
                return Ok(());
            }
        }
        let now_ms = io.now_ms();
        match event {
            MembershipEvent::Assigned {
                member,
                active,
                standby,
                ready,
                status,
                ..
            } => {
                let tasks = self
                    .gate
                    .assigned(GivenTasks { active, standby }, ready, &status, now_ms);
                let tasks = if self.is_closed { GivenTasks::default() } else { tasks };
                io.assigned(tasks.active.len());
                io.core()
                    .on_assigned_with(identity(member), tasks.active, tasks.standby);
            }
            MembershipEvent::Rebalancing { assignment } => {
                self.assignment = assignment;
                io.core().on_rebalancing(now_ms);
            }
            MembershipEvent::Epoch { member } => io.core().on_epoch(identity(member)),
            MembershipEvent::Lost { assignment, .. } => {
                self.assignment = assignment;
                self.gate.lost();
                io.core().on_lost()?;
            }
            MembershipEvent::Status { ready, status } => {
                if let Some(GivenTasks { active, standby }) = self.gate.changed(ready, &status, now_ms) {
                    let group = io.core().group().clone();
                    let member = MemberEpoch {
                        member_id: group.member_id,
                        epoch: group.member_epoch,
                    };
                    let (assignment, status) = (self.assignment, Vec::new());
                    return self.apply(
                        io,
                        MembershipEvent::Assigned {
                            assignment,
                            member,
                            active,
                            standby,
                            ready,
                            status,
                        },
                    );
                }
            }
            MembershipEvent::Fatal { error } => {
                let message = error.to_string();
                return Err(Box::new(Error::Membership { message }));
            }
            MembershipEvent::Endpoints { .. } | MembershipEvent::Refused { .. } | MembershipEvent::Left => {}
        }
        Ok(())
    }
}

fn identity(member: MemberEpoch) -> GroupIdentity {
    GroupIdentity {
        member_id: member.member_id,
        member_epoch: member.epoch,
    }
}
