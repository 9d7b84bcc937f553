//! The decisions of a rolling deploy that switches at half (`deploy.switch.at.half`).
//!
//! Each new instance claims a share of the stateful tasks, and warms it up outside the group. When it is warm, it starts
//! a *round*, in which the other warm instances repeat their claims. Only the claims of the latest round are *confirmed*,
//! so that of a dead instance lapses without heartbeats or clocks. The new version takes over when the confirmed claims
//! cover all tasks.
//!
//! Claims only decide when the switch happens. A wrong one can lengthen the pause, but cannot make two versions process.

pub(crate) mod claim;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;

use self::claim::ShareClaim;
use crate::membership::codec::consumer_protocol::read_assignment;
use crate::membership::codec::describe_classic::ClassicGroup;
use crate::record::TaskId;

/// The latest claim of each instance of one topology, oldest first.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ShareClaims(pub Vec<ShareClaim>);

impl ShareClaims {
    fn round(&self) -> u32 {
        self.0.iter().filter_map(|claim| claim.round).max().unwrap_or(0)
    }

    fn of(&self, instance: &str) -> Option<&ShareClaim> {
        self.0.iter().find(|claim| claim.instance == instance)
    }

    fn confirmed(&self) -> impl Iterator<Item = &ShareClaim> {
        let round = Some(self.round());
        self.0.iter().filter(move |claim| claim.round == round)
    }

    /// Returns whether each instance with a confirmed claim has `threads` members in the group.
    #[must_use]
    pub fn have_joined(&self, group: &ClassicGroup, threads: usize) -> bool {
        let members = |claim: &ShareClaim| instances(group).filter(|name| *name == claim.instance).count();
        self.confirmed().all(|claim| members(claim) >= threads)
    }
}

/// Returns the instance of each member.
fn instances(group: &ClassicGroup) -> impl Iterator<Item = &str> {
    group.members.iter().map(|member| {
        let identity = member.instance_id.as_deref().unwrap_or(&member.member_id);
        identity.rsplit_once('-').map_or(identity, |(instance, _)| instance)
    })
}

/// What a new instance does next, once its share is warm.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ShareStep {
    /// Writes its claim with this round.
    Confirm(u32),
    /// Waits for other instances to confirm their claims, which would cover all tasks.
    AwaitConfirmations,
    /// Waits for the rollout to replace another instance.
    AwaitInstances,
    /// Records the new topology.
    Switch,
}

/// A new instance's part in a deploy.
#[derive(Clone, Debug)]
pub struct SharePlan {
    /// See [`ShareClaim::instance`].
    pub instance: String,
    /// The tasks to warm up.
    pub tasks: BTreeSet<TaskId>,
    /// The number of new instances at the switch: half of all instances, rounded down, and at least 1.
    pub shares: usize,
    stateful: BTreeSet<TaskId>,
}

impl SharePlan {
    /// Chooses an equal part of each sub-topology's unclaimed tasks, preferring those with `local` state. `group` has the
    /// old instances.
    #[must_use]
    pub fn new(
        instance: &str,
        stateful: &BTreeSet<TaskId>,
        local: &BTreeSet<TaskId>,
        group: &ClassicGroup,
        claims: &ShareClaims,
    ) -> Self {
        let mut all = BTreeSet::from_iter(instances(group));
        all.extend(claims.0.iter().map(|claim| claim.instance.as_str()));
        all.insert(instance);
        // An instance that has stopped and has no claim yet is missing from `all`, but earlier claims counted it.
        // The upper bound lets a rollout finish after a scale-down.
        let counted = claims.0.iter().map(|claim| claim.shares).max().unwrap_or(0);
        let shares = counted.min(all.len().div_ceil(2)).max(all.len() / 2).max(1);

        // If every share is claimed already, take over the one whose instance is most likely dead.
        let round = Some(claims.round());
        let mut others = Vec::from_iter(claims.0.iter().rev().filter(|claim| claim.instance != instance));
        others.retain(|claim| instances(group).all(|old| old != claim.instance));
        others.sort_by_key(|claim| claim.round != round);
        others.truncate(shares - 1);
        let mut free = Vec::from_iter(stateful.iter().copied());
        free.retain(|task| others.iter().all(|claim| !claim.tasks.contains(task)));

        let earlier = claims.of(instance);
        free.sort_by_key(|task| {
            let was_claimed = earlier.is_some_and(|claim| claim.tasks.contains(task));
            (task.subtopology, !was_claimed, !local.contains(task))
        });
        // Rounding the running total keeps the remainders of the sub-topologies from adding up.
        let (mut tasks, mut total) = (BTreeSet::<TaskId>::new(), 0_usize);
        for alike in free.chunk_by(|a, b| a.subtopology == b.subtopology) {
            total += alike.len();
            let count = total.div_ceil(shares - others.len()) - tasks.len();
            tasks.extend(alike.iter().copied().take(count));
        }
        SharePlan {
            instance: instance.to_owned(),
            tasks,
            shares,
            stateful: stateful.clone(),
        }
    }

    /// Returns the next step. Call it only while the share is warm.
    #[must_use]
    pub fn next_step(&self, claims: &ShareClaims) -> ShareStep {
        let latest = claims.round();
        let warm = claims.0.iter().filter(|claim| claim.round.is_some());
        match claims.of(&self.instance).and_then(|claim| claim.round) {
            None => ShareStep::Confirm(latest.saturating_add(1)),
            Some(round) if round < latest => ShareStep::Confirm(latest),
            Some(_) if self.is_covered(claims.confirmed()) => ShareStep::Switch,
            Some(_) if self.is_covered(warm) => ShareStep::AwaitConfirmations,
            Some(_) => ShareStep::AwaitInstances,
        }
    }

    /// The number of instances counts too, because they also divide the stateless tasks.
    fn is_covered<'a>(&self, claims: impl Iterator<Item = &'a ShareClaim>) -> bool {
        let claims = Vec::from_iter(claims);
        let is_claimed = |task: &TaskId| claims.iter().any(|claim| claim.tasks.contains(task));
        claims.len() >= self.shares && self.stateful.iter().all(is_claimed)
    }
}

/// How far a group has recovered from the loss of an instance.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum GroupRecovery {
    /// Its assignment is not final.
    Rebalancing,
    /// A warm-up is making progress.
    WarmingUp,
    /// The next instance can stop.
    Complete,
}

impl GroupRecovery {
    /// Reads the members' assignments. They list cold standbys only if the leader has `deploy.switch.at.half`.
    #[must_use]
    pub fn of(group: &ClassicGroup) -> Self {
        if group.state != "Stable" {
            return Self::Rebalancing;
        }
        let mut recovery = Self::Complete;
        for member in &group.members {
            let (assignment, advice) = read_assignment(&member.assignment).unwrap_or_default();
            if (assignment.data).is_none_or(|data| data.join_again || !data.status.is_empty()) {
                return Self::Rebalancing;
            }
            if advice.is_some_and(|advice| !advice.warm_ups.is_subset(&advice.stalled)) {
                recovery = Self::WarmingUp;
            }
        }
        recovery
    }
}
