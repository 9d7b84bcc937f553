//! Tests the decisions on a model of a rollout.
#![cfg(test)]
#![allow(clippy::unwrap_used, clippy::indexing_slicing)]

use super::*;
use crate::membership::codec::consumer_protocol::{AssignedData, Assignment, write_assignment};
use crate::membership::codec::describe_classic::ClassicMember;
use crate::membership::codec::warm_up::Advice;

fn group_of(pods: std::ops::Range<usize>, threads: usize) -> ClassicGroup {
    let mut members = Vec::new();
    for pod in pods {
        members.extend((1..=threads).map(|thread| ClassicMember {
            instance_id: Some(format!("pod-{pod}-{thread}")),
            ..ClassicMember::default()
        }));
    }
    ClassicGroup {
        state: "Stable".to_owned(),
        members,
        ..ClassicGroup::default()
    }
}

struct Rollout {
    seed: u64,
    /// Three sub-topologies of equal size.
    tasks: BTreeSet<TaskId>,
    old: usize,
    new: Vec<SharePlan>,
    claims: ShareClaims,
}

impl Rollout {
    /// Returns rollouts of 1 to 12 instances, with 0 to 36 tasks.
    fn all() -> Vec<Rollout> {
        let mut all = Vec::new();
        for old in 1..=12 {
            for partitions in 0..=12 {
                all.extend((0..4).map(|seed| Rollout::new(old, partitions, seed)));
            }
        }
        all
    }

    fn new(old: usize, partitions: i32, seed: u64) -> Self {
        let tasks = (0..3).flat_map(|sub| (0..partitions).map(move |partition| TaskId::new(sub, partition)));
        Rollout {
            seed,
            tasks: tasks.collect(),
            old,
            new: Vec::new(),
            claims: ShareClaims::default(),
        }
    }

    fn below(&mut self, bound: usize) -> usize {
        self.seed = self.seed.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        usize::try_from(self.seed >> 33).unwrap() % bound
    }

    fn write(&mut self, plan: &SharePlan, round: Option<u32>) {
        self.claims.0.retain(|claim| claim.instance != plan.instance);
        self.claims.0.push(ShareClaim {
            version: 0,
            instance: plan.instance.clone(),
            tasks: plan.tasks.clone(),
            shares: plan.shares,
            round,
        });
    }

    fn start(&mut self, name: &str) {
        let mut local = self.tasks.clone();
        local.retain(|_| self.below(3) == 0);
        let threads = 1 + self.below(3);
        let plan = SharePlan::new(name, &self.tasks, &local, &group_of(0..self.old, threads), &self.claims);
        self.write(&plan, None);
        self.new.push(plan);
    }

    fn replace_one(&mut self) {
        self.old -= 1;
        self.start(&format!("pod-{}", self.old));
    }

    /// Lets all new instances become warm and take their steps. Returns whether one of them switches.
    fn switches(&mut self) -> bool {
        for _ in 0..3 {
            for plan in self.new.clone() {
                match plan.next_step(&self.claims) {
                    ShareStep::Confirm(round) => self.write(&plan, Some(round)),
                    ShareStep::Switch => return true,
                    ShareStep::AwaitConfirmations | ShareStep::AwaitInstances => {}
                }
            }
        }
        false
    }

    /// Replaces instances until the switch, at which the live ones must have all state.
    fn finish(&mut self) {
        while !self.switches() {
            self.replace_one();
        }
        let warm = self.new.iter().flat_map(|plan| plan.tasks.iter().copied());
        assert_eq!(BTreeSet::from_iter(warm), self.tasks);
    }

    fn assert_switches_at_half(&mut self) {
        let half = ((self.old + self.new.len()) / 2).max(1);
        self.finish();
        assert_eq!(self.new.len(), half);
        for plan in &self.new {
            assert!(plan.tasks.len() <= self.tasks.len().div_ceil(half), "{plan:?}");
            for sub in 0..3 {
                let alike = plan.tasks.iter().filter(|task| task.subtopology == sub).count();
                assert!(alike <= (self.tasks.len() / 3).div_ceil(half), "{plan:?}");
            }
        }
    }
}

#[test]
fn every_count_switches_at_half() {
    for mut rollout in Rollout::all() {
        rollout.assert_switches_at_half();
    }
}

#[test]
fn concurrent_warm_ups_get_different_shares() {
    for mut rollout in Rollout::all() {
        for _ in 0..rollout.old / 2 {
            rollout.replace_one();
        }
        rollout.assert_switches_at_half();
    }
}

#[test]
fn a_restart_keeps_its_share() {
    for mut rollout in Rollout::all() {
        rollout.replace_one();
        let killed = rollout.new.remove(0);
        rollout.start(&killed.instance);
        assert_eq!(rollout.new[0].tasks, killed.tasks);
        rollout.assert_switches_at_half();
    }
}

#[test]
fn a_restart_keeps_its_share_while_the_next_instance_is_down() {
    for instances in [4, 6, 8] {
        let mut rollout = Rollout::new(instances, 12, 0);
        rollout.replace_one();
        rollout.old -= 1;
        let killed = rollout.new.remove(0);
        rollout.start(&killed.instance);
        assert_eq!(rollout.new[0].tasks, killed.tasks);
        rollout.start(&format!("pod-{}", rollout.old));
        rollout.assert_switches_at_half();
    }
}

#[test]
fn the_second_instance_counts_the_third_while_it_is_down() {
    for mut rollout in Rollout::all()
        .into_iter()
        .filter(|rollout| rollout.old >= 6 && rollout.old % 2 == 0)
    {
        rollout.replace_one();
        rollout.old -= 2;
        rollout.start(&format!("pod-{}", rollout.old + 1));
        assert_eq!(rollout.new[1].shares, rollout.new[0].shares);
        rollout.start(&format!("pod-{}", rollout.old));
        rollout.assert_switches_at_half();
    }
}

#[test]
fn a_stalled_rollout_switches_after_a_scale_down() {
    let mut rollout = Rollout::new(12, 12, 0);
    rollout.replace_one();
    rollout.new.clear();
    rollout.old = 4;
    rollout.finish();
    assert_eq!(rollout.new.len(), 3);
}

#[test]
fn a_dead_instance_loses_its_share() {
    for mut rollout in Rollout::all().into_iter().filter(|rollout| rollout.old >= 4) {
        rollout.replace_one();
        if rollout.below(2) == 0 {
            assert!(!rollout.switches());
        }
        rollout.new.clear();
        rollout.start("new-disk");
        rollout.finish();
        assert!(rollout.new.len() <= rollout.old + 1);
    }
}

#[test]
fn an_undone_rollout_can_be_repeated() {
    for mut rollout in Rollout::all() {
        for _ in 1..rollout.old / 2 {
            rollout.replace_one();
            assert!(!rollout.switches());
        }
        rollout.old += std::mem::take(&mut rollout.new).len();
        rollout.assert_switches_at_half();
    }
}

#[test]
fn local_state_is_preferred() {
    let Rollout { tasks, claims, .. } = Rollout::new(6, 3, 0);
    let local = BTreeSet::from([TaskId::new(0, 2), TaskId::new(1, 1), TaskId::new(2, 2)]);
    let plan = SharePlan::new("pod-5", &tasks, &local, &group_of(0..5, 1), &claims);
    assert_eq!(plan.tasks, local);
}

#[test]
fn the_leader_waits_for_every_warm_thread() {
    let mut rollout = Rollout::new(6, 3, 0);
    rollout.finish();
    let groups = [group_of(0..5, 2), group_of(3..6, 1), group_of(3..6, 2)];
    assert_eq!(
        groups.map(|group| rollout.claims.have_joined(&group, 2)),
        [false, false, true]
    );
}

#[test]
fn only_a_progressing_warm_up_delays_the_rollout() {
    let recovery = |join_again: bool, stalled: &[TaskId]| {
        let assignment = Assignment {
            partitions: Vec::new(),
            data: Some(AssignedData {
                join_again,
                ..AssignedData::default()
            }),
        };
        let advice = Advice {
            warm_ups: [TaskId::new(0, 0)].into(),
            stalled: stalled.iter().copied().collect(),
            ..Advice::default()
        };
        let mut group = group_of(0..1, 1);
        group.members[0].assignment = write_assignment(&assignment, Some(&advice));
        GroupRecovery::of(&group)
    };
    assert_eq!(recovery(true, &[]), GroupRecovery::Rebalancing);
    assert_eq!(recovery(false, &[]), GroupRecovery::WarmingUp);
    assert_eq!(recovery(false, &[TaskId::new(0, 0)]), GroupRecovery::Complete);
}

#[test]
fn claim_format_is_pinned() {
    const STORED: &str = "1 3735928559 2 3 1_0,2_11 billing-5";
    let claim = ShareClaim {
        version: 0xdead_beef,
        instance: "billing-5".to_owned(),
        tasks: [TaskId::new(1, 0), TaskId::new(2, 11)].into(),
        shares: 3,
        round: Some(2),
    };
    assert_eq!(claim.encode(), STORED);
    assert_eq!(ShareClaim::decode(STORED), Some(claim));
    assert_eq!(ShareClaim::decode("1 0 cold 0  "), Some(ShareClaim::default()));
}
