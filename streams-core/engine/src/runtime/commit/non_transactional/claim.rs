//! At-most-once: records are claimed by committing their offsets, and processed only once that commit is known to have
//! succeeded.
//!
//! A claim covers exactly the records about to be processed. The next is made after their outputs are delivered and
//! their state is applied, so a crash loses at most one claim. No record is processed twice, because a successful claim
//! is never repeated and no member reads below a committed offset.
//!
//! A claim with an unknown outcome is read back; its metadata has a unique number. If the group holds that number, the
//! claim succeeded while this member owned the task, so no other member can claim these records. Otherwise the claim
//! may still be in flight and could overwrite a later offset. The member then leaves and rejoins under a new id, so
//! that its earlier requests are rejected.
//!
//! A claim precedes the operator clock updates of its records. If the clocks advanced, they are committed before the
//! epoch sends anything. Otherwise the next owner would start with the old clocks and emit the same windows again.

use super::PAUSE_MS;
use super::offsets::wait;
use crate::error::ProcessResult;
use crate::fetch::PartitionId;
use crate::record::CommittedOffset;
use crate::runtime::commit::recovery::stop;
use crate::runtime::core::StreamThreadCore;
use crate::runtime::effect::{CallFailure, Effect, FailureClass};
use crate::runtime::slot::Slot;
use crate::runtime::status::meter::AbortReason;
use crate::runtime::step::Step;
use crate::task::Task;
use crate::{TaskId, TopicPartition};

/// Offsets whose commit is in flight.
#[derive(Debug)]
pub(super) struct Claim {
    offsets: Vec<(PartitionId, CommittedOffset)>,
}

impl StreamThreadCore {
    /// Returns whether claimed records are waiting to be processed (at-most-once). A thread processes them before it
    /// releases its tasks.
    #[must_use]
    pub fn has_claimed(&self) -> bool {
        let gets_on = |task: &Task| {
            task.has_claimed() && (!self.commit.non_transactional.stalled || self.is_last_chance(task.id()))
        };
        self.claims() && self.running().any(gets_on)
    }

    /// Returns whether a task's claimed records must be processed now, because the task is being revoked or rebuilt. It
    /// then waits neither for the throttle nor for its other inputs, of which no more is claimed.
    pub(in crate::runtime) fn is_last_chance(&self, task: TaskId) -> bool {
        self.claims() && self.membership.ends(task)
    }

    /// Returns whether processing is blocked because a claim made under the previous membership may still be in flight.
    pub(in crate::runtime) fn is_rejoining(&self) -> bool {
        self.commit.non_transactional.rejoining
    }

    /// Notes that `done` records were processed. Claimed records that still wait are waiting for other inputs
    /// (`max.task.idle.ms`).
    pub(in crate::runtime) fn note_progress(&mut self, done: usize) {
        self.commit.non_transactional.stalled = done == 0;
    }

    /// Returns whether a claim's epoch should close: as soon as the claim is used up and there is more to claim,
    /// otherwise as under the other guarantees.
    pub(in crate::runtime) fn is_claimed_epoch_due(&self, now_ms: i64) -> bool {
        let touched = self.running().any(Task::is_touched);
        let next = || self.working().any(Task::has_unclaimed);
        touched && (self.is_full() || (!self.has_claimed() && (next() || self.is_commit_due_by_time(now_ms))))
    }

    /// Returns whether to claim now: there are records to claim, and all earlier claims are processed and applied.
    pub(in crate::runtime) fn is_claim_due(&self, now_ms: i64) -> bool {
        if !self.claims()
            || self.membership.holds_commits(now_ms)
            || self.commit.non_transactional.rejoining
            || self.commit.closed.is_some()
            || self.has_claimed()
        {
            return false;
        }
        let touched = self.running().any(Task::is_touched);
        // Positions that advanced only past transaction markers are committed at the interval, so that the lag reaches
        // 0.
        let markers = || {
            now_ms - self.commit.last_commit_ms >= self.settings.commit_interval_ms.max(1_000)
                && self.running().any(Task::has_passed_markers)
        };
        // An empty claim has no effect and would be planned again immediately, in an endless loop.
        let most = self.settings.buffered_records_per_partition;
        !touched
            && (self.working().any(Task::has_unclaimed) || markers())
            && self.working().any(|task| task.can_claim(most))
    }

    /// Returns the effect that claims the waiting records, within the queue limits.
    pub(in crate::runtime) fn claim_effect(&mut self) -> ProcessResult<Option<Effect>> {
        let (most, number) = (self.settings.buffered_records_per_partition, self.claim_number());
        let mut offsets = Vec::new();
        for task in self.working() {
            offsets.extend(task.claimable(most, number)?);
        }
        Ok(self.claim_of(offsets))
    }

    /// Returns whether clocks have advanced beyond their committed values (at-most-once).
    pub(in crate::runtime) fn has_unclaimed_clocks(&self) -> bool {
        self.claims() && self.running().any(Task::has_moved_clocks)
    }

    /// Returns the effect that commits the clocks as of the claimed records, at the claimed offsets.
    pub(in crate::runtime) fn claim_clocks_effect(&mut self) -> ProcessResult<Option<Effect>> {
        let number = self.claim_number();
        let mut offsets = Vec::new();
        for task in self.running().filter(|task| task.has_moved_clocks()) {
            offsets.extend(task.clocks(number)?);
        }
        Ok(self.claim_of(offsets))
    }

    fn claim_of(&mut self, offsets: Vec<(PartitionId, CommittedOffset)>) -> Option<Effect> {
        if offsets.is_empty() {
            return None;
        }
        let effect = Effect::CommitOffsets {
            offsets: offsets.iter().map(|(_, offset)| offset.clone()).collect(),
            group: self.group().clone(),
        };
        self.commit.non_transactional.claim = Some(Claim { offsets });
        Some(effect)
    }

    /// Returns a number that is unique among the claims of all members, because the member id is random.
    fn claim_number(&mut self) -> i64 {
        self.commit.non_transactional.claims = self.commit.non_transactional.claims.wrapping_add(1);
        let id = self.group().member_id.as_bytes().iter();
        // FNV-1a, 64 bits.
        let bytes = id
            .chain(&self.commit.non_transactional.claims.to_be_bytes())
            .copied()
            .collect::<Vec<u8>>();
        let hash = bytes.iter().fold(0xcbf2_9ce4_8422_2325_u64, |hash, byte| {
            (hash ^ u64::from(*byte)).wrapping_mul(0x0100_0000_01b3)
        });
        i64::from_ne_bytes(hash.to_ne_bytes())
    }

    pub(super) fn claim_succeeded(&mut self) -> ProcessResult {
        let Some(claim) = self.commit.non_transactional.claim.take() else {
            return Ok(()); // The tasks were lost while the claim was in flight, and the claimed records with them.
        };
        self.totals.commits += 1;
        self.commit.non_transactional.stalled = false;
        for (partition, committed) in claim.offsets {
            let Some(id) = self.partitions.task_of(partition) else {
                continue;
            };
            if self.plan.reads_repartition(&committed.topic_partition.topic) {
                self.commit
                    .purgeable
                    .insert(committed.topic_partition, committed.offset);
            }
            if let Some(Slot::Running(task)) = self.tasks.get_mut(&id) {
                task.claim(partition, committed.offset)?;
            }
        }
        Ok(())
    }

    pub(super) fn claim_refused(&mut self, step: &Step, failure: CallFailure, now_ms: i64) -> ProcessResult {
        if self.commit.non_transactional.claim.is_none() {
            match failure.class {
                FailureClass::Stop => return Err(stop(&Step::Claim, failure)),
                // Nothing waits for the claim any more, but it may still take effect later.
                FailureClass::Unknown => self.rejoin_group(),
                _ => {}
            }
            return Ok(());
        }
        if failure.class == FailureClass::Stop {
            return Err(stop(&Step::Claim, failure));
        }
        if !self.may_try_again(now_ms) {
            return Err(self.waited_too_long("claiming records", &failure, now_ms));
        }
        tracing::info!(code = failure.code, message = failure.message, class = ?failure.class, "failed to claim records");
        if *step == Step::ClaimClocks && matches!(failure.class, FailureClass::Retriable | FailureClass::StaleMember) {
            self.steps.push_front(Step::ClaimClocks);
        }
        match failure.class {
            // The claim was not executed and is not in flight, so a new claim replaces it.
            FailureClass::Retriable => {
                self.commit.non_transactional.claim = None;
                self.steps.push_front(wait(now_ms + PAUSE_MS, None));
            }
            FailureClass::StaleMember => {
                self.commit.non_transactional.claim = None;
                self.request_epoch(now_ms);
            }
            _ => self.steps.push_front(Step::ReadBack),
        }
        Ok(())
    }

    /// Returns the effect that reads back the group's offsets for the claimed partitions.
    pub(in crate::runtime) fn read_back_effect(&self) -> Option<Effect> {
        let claim = self.commit.non_transactional.claim.as_ref()?;
        let partitions = claim.offsets.iter().map(|(_, offset)| offset.topic_partition.clone());
        Some(Effect::FetchCommitted {
            partitions: partitions.collect(),
        })
    }

    pub(super) fn read_back(&mut self, found: &[(TopicPartition, Option<(i64, String)>)]) -> ProcessResult {
        let Some(claim) = &self.commit.non_transactional.claim else {
            return Ok(());
        };
        let holds = |(_, claimed): &(PartitionId, CommittedOffset)| {
            found.iter().any(|(topic_partition, committed)| {
                let same =
                    |(offset, metadata): &(i64, String)| *offset == claimed.offset && *metadata == claimed.metadata;
                *topic_partition == claimed.topic_partition && committed.as_ref().is_some_and(same)
            })
        };
        if claim.offsets.iter().all(holds) {
            tracing::info!("the claim succeeded, although its response was lost");
            return self.claim_succeeded();
        }
        tracing::warn!(
            "a claim has not taken effect; leaving and rejoining the group so that it cannot take effect later"
        );
        self.rejoin_group();
        Ok(())
    }

    fn rejoin_group(&mut self) {
        if self.commit.closed.is_some() {
            // Its clocks are not committed, so none of its output is sent.
            self.abort_and_rebuild(AbortReason::StaleMember);
        }
        self.plan_rejoin();
    }

    /// Abandons the in-doubt claim, along with the membership that made it.
    pub(in crate::runtime) fn plan_rejoin(&mut self) {
        self.commit.non_transactional.claim = None;
        self.commit.non_transactional.rejoining = true;
        self.steps.push_front(Step::Rejoin);
    }

    pub(super) fn read_back_failed(&mut self, failure: CallFailure, now_ms: i64) -> ProcessResult {
        if self.commit.non_transactional.claim.is_none() {
            return Ok(());
        }
        if failure.class != FailureClass::Retriable {
            return Err(stop(&Step::ReadBack, failure));
        }
        if !self.may_try_again(now_ms) {
            return Err(self.waited_too_long("verifying a claim", &failure, now_ms));
        }
        self.steps.push_front(Step::ReadBack);
        self.steps.push_front(wait(now_ms + PAUSE_MS, None));
        Ok(())
    }
}
