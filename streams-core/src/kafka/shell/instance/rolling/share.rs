//! Coordinates the new instances of a deploy that switches at half. [`SharePlan`] makes the decisions.

use std::collections::BTreeSet;

use streams_core_client::deadline::Deadline;

use super::{Rollout, failed};
use crate::error::ProcessResult;
use crate::kafka::group::{GroupTarget, describe_classic_group};
use crate::kafka::shell::handover::Moves;
use crate::kafka::shell::sync::lock;
use crate::kafka::upgrade::{ClaimLog, UpgradeError};
use crate::membership::classic::{GroupRecovery, ShareClaims, SharePlan, ShareStep};
use crate::{TaskId, config};

/// How long to wait for the other warm instances to confirm their claims, or to join the group, in milliseconds.
const PEERS_MS: u64 = 10_000;
/// How long a group that does not finish rebalancing delays the rollout, in milliseconds. The deploy may be its fix.
const UNSTABLE_MS: u64 = 60_000;

/// The share of the tasks that this instance warms up.
pub(super) struct Share<'a> {
    pub(super) plan: SharePlan,
    log: ClaimLog<'a>,
    target: &'a GroupTarget,
    confirmations: Deadline,
    rebalance: Deadline,
}

impl<'a> Share<'a> {
    /// Claims a share of the `stateful` tasks. Returns `None` if this instance must warm up all of them.
    pub(super) fn claim(
        rollout: &'a Rollout,
        target: &'a GroupTarget,
        stateful: &BTreeSet<TaskId>,
        moves: &Moves,
    ) -> ProcessResult<Option<Self>> {
        if !rollout.config.deploy_switch_at_half {
            return Ok(None);
        }
        let instance = config::group_instance_id(&rollout.config).unwrap_or(&rollout.process_id);
        let mut log = ClaimLog::new(&rollout.deploy);
        let plan = log
            .claim(instance, stateful, &moves.inventory.closed_tasks())
            .map_err(failed)?;
        Ok(plan.map(|plan| Share {
            plan,
            log,
            target,
            confirmations: Deadline::after_ms(PEERS_MS),
            rebalance: Deadline::after_ms(UNSTABLE_MS),
        }))
    }

    /// Takes the next step, and returns whether the new version is to take over now.
    pub(super) fn poll(&mut self, is_warm: bool, moves: &Moves) -> bool {
        self.step(is_warm, moves).unwrap_or_else(|error| {
            tracing::warn!(%error, "failed to coordinate the deploy with the other instances; retrying");
            false
        })
    }

    fn step(&mut self, is_warm: bool, moves: &Moves) -> Result<bool, UpgradeError> {
        self.log.refresh()?;
        if self.log.has_switched() {
            return Ok(true);
        }
        if !is_warm {
            return Ok(false);
        }
        match self.plan.next_step(&self.log.claims()) {
            ShareStep::Switch => return Ok(true),
            ShareStep::Confirm(round) => {
                self.log.write(&self.plan, Some(round))?;
                self.confirmations = Deadline::after_ms(PEERS_MS);
                self.rebalance = Deadline::after_ms(UNSTABLE_MS);
            }
            // Readiness would make the rollout stop one old instance too many.
            ShareStep::AwaitConfirmations if !self.confirmations.has_passed() => {}
            ShareStep::AwaitConfirmations | ShareStep::AwaitInstances => {
                if !moves.awaits_switch() && self.has_group_recovered()? {
                    tracing::info!(
                        needed = self.plan.shares,
                        "this share is warm; the deployed version processes until enough instances are replaced"
                    );
                    moves.set_awaits_switch(true);
                }
            }
        }
        Ok(false)
    }

    /// Returns whether the old instances can lose another one without waiting for a restore.
    fn has_group_recovered(&mut self) -> Result<bool, UpgradeError> {
        Ok(match GroupRecovery::of(&describe_classic_group(self.target)?) {
            GroupRecovery::Complete => true,
            GroupRecovery::Rebalancing => self.rebalance.has_passed(),
            GroupRecovery::WarmingUp => {
                self.rebalance = Deadline::after_ms(UNSTABLE_MS);
                false
            }
        })
    }

    /// Ends the warm-up, and returns the instances that join the group next.
    pub(super) fn finish(mut self, threads: usize, moves: &Moves) -> Peers {
        // The last poll may have missed confirmations. If this fails, the leader only waits for fewer instances.
        if !self.log.has_switched() && self.plan.next_step(&self.log.claims()) != ShareStep::Switch {
            let _ = self.log.refresh();
        }
        moves.set_awaits_switch(false);
        // Otherwise all instances with tasks would be unready together, until their standbys have caught up.
        moves.set_warmed_up();
        Peers {
            claims: self.log.claims(),
            threads,
            target: self.target.clone(),
            deadline: Deadline::after_ms(PEERS_MS),
            is_awaited: false,
        }
    }
}

/// The instances that have warmed up together.
#[derive(Clone)]
pub(super) struct Peers {
    claims: ShareClaims,
    threads: usize,
    target: GroupTarget,
    deadline: Deadline,
    /// Whether this instance has delayed an assignment for them.
    is_awaited: bool,
}

impl Rollout {
    /// Returns whether a leader must delay its first assignment, which would give all tasks to the first instance to join.
    pub(super) fn awaits_peers(&self, timeout_ms: u64) -> bool {
        let Some(mut peers) = lock(&self.peers).clone() else {
            return false;
        };
        if peers.deadline.has_passed() {
            if peers.is_awaited {
                tracing::warn!("assigning tasks without all warm instances; check that they are running");
            }
            *lock(&self.peers) = None;
            return false;
        }
        peers.target.request_timeout_ms = timeout_ms.max(1);
        let group = describe_classic_group(&peers.target);
        let have_joined = group.is_ok_and(|group| peers.claims.have_joined(&group, peers.threads));
        peers.is_awaited = true;
        *lock(&self.peers) = (!have_joined).then_some(peers);
        !have_joined
    }
}
