//! Tests the assignment invariants for any layout and any history.
#![cfg(test)]
#![allow(clippy::unwrap_used, clippy::indexing_slicing, clippy::panic, missing_docs)]

use std::collections::{BTreeMap, BTreeSet};

use proptest::prelude::*;

use super::super::layout::{SubtopologyLayout, TaskLayout};
use super::*;

/// Returns sub-topologies with these task counts. Those with an odd number are stateful.
pub(super) fn layout(tasks: &[i32]) -> TaskLayout {
    let subtopologies = (0..).zip(tasks).map(|(id, tasks)| {
        let layout = SubtopologyLayout {
            tasks: *tasks,
            is_stateful: id % 2 == 1,
            sources: BTreeMap::from([(format!("in-{id}"), *tasks)]),
        };
        (id, layout)
    });
    TaskLayout {
        subtopologies: subtopologies.collect(),
        ..TaskLayout::default()
    }
}

fn member(member_id: String, process: u8) -> Candidate {
    Candidate {
        member_id,
        process_id: format!("p{process}"),
        ..Candidate::default()
    }
}

/// Returns one member for each given process.
fn members(processes: &[u8]) -> Vec<Candidate> {
    let numbered = |(index, process): (usize, &u8)| member(format!("m{index:02}"), *process);
    processes.iter().enumerate().map(numbered).collect()
}

/// Returns the members as they rejoin after applying these assignments.
fn follow(members: &[Candidate], shares: &[Share]) -> Vec<Candidate> {
    let next = |(member, share): (&Candidate, &Share)| Candidate {
        active: share.active.clone(),
        standby: share.standby.clone(),
        ..member.clone()
    };
    members.iter().zip(shares).map(next).collect()
}

/// Rebalances until no member must rejoin, and returns the resulting members.
fn settle(layout: &TaskLayout, members: &[Candidate], replicas: usize) -> (usize, Vec<Candidate>) {
    let mut members = members.to_vec();
    for round in 1..10 {
        let shares = assign(layout, &members, replicas);
        members = follow(&members, &shares);
        if shares.iter().all(|share| !share.join_again) {
            return (round, members);
        }
    }
    panic!("it never settles: {members:#?}");
}

fn active(members: &[Candidate]) -> Vec<usize> {
    members.iter().map(|member| member.active.len()).collect()
}

pub(super) fn task(subtopology: u32, partition: i32) -> TaskId {
    TaskId::new(subtopology, partition)
}

/// Checks the invariants of every assignment, assuming that members report their tasks truthfully.
fn check(layout: &TaskLayout, before: &[Candidate], shares: &[Share], replicas: usize) {
    let all: BTreeSet<TaskId> = layout.task_ids().collect();
    let mut given: BTreeMap<TaskId, usize> = BTreeMap::new();
    for (index, share) in shares.iter().enumerate() {
        for task in &share.active {
            assert!(all.contains(task), "{task} does not exist");
            assert!(given.insert(*task, index).is_none(), "{task} has two owners");
            let other = before
                .iter()
                .enumerate()
                .find(|(other, member)| *other != index && member.active.contains(task));
            assert!(other.is_none(), "{task} is given away while {other:?} may work on it");
        }
    }
    for task in &all {
        let waits = || {
            before
                .iter()
                .zip(shares)
                .any(|(member, share)| member.active.contains(task) && share.join_again)
        };
        assert!(
            given.contains_key(task) || waits(),
            "{task} is nobody's, and nobody will give it up"
        );
    }
    let processes: BTreeSet<&str> = before.iter().map(|member| &*member.process_id).collect();
    for task in layout.stateful_ids() {
        let copies = before
            .iter()
            .zip(shares)
            .filter(|(_, share)| share.standby.contains(&task));
        let places: Vec<&str> = copies.map(|(member, _)| &*member.process_id).collect();
        let distinct: BTreeSet<&str> = places.iter().copied().collect();
        assert_eq!(places.len(), distinct.len(), "{task} has two copies in one process");
        assert_eq!(places.len(), replicas.min(processes.len() - 1), "{task}");
        if let Some(owner) = given.get(&task) {
            assert!(
                !distinct.contains(&*before[*owner].process_id),
                "{task} has a copy beside itself"
            );
        }
    }
}

fn check_balance(members: &[Candidate]) {
    let loads = active(members);
    let (least, most) = (loads.iter().min().unwrap(), loads.iter().max().unwrap());
    assert!(most - least <= 1, "{loads:?}");
}

#[test]
fn released_tasks_cause_no_more_revocations() {
    let layout = layout(&[1, 8]);
    let (_, mut members) = settle(&layout, &members(&[3, 1, 1, 3, 3, 2, 3]), 2);
    members.retain(|member| !["m00", "m04"].contains(&&*member.member_id));
    members.extend([member("n0".into(), 0), member("n1".into(), 4)]);
    assert!(settle(&layout, &members, 2).0 <= 2);
}

proptest! {
    #[test]
    fn every_task_has_one_owner_and_assignment_is_balanced(
        tasks in prop::collection::vec(0i32..9, 1..4),
        processes in prop::collection::vec(0u8..4, 1..8),
        replicas in 0usize..3,
    ) {
        let (layout, members) = (layout(&tasks), members(&processes));
        let shares = assign(&layout, &members, replicas);
        check(&layout, &members, &shares, replicas);
        let (rounds, members) = settle(&layout, &members, replicas);
        prop_assert_eq!(rounds, 1);
        check_balance(&members);
    }

    #[test]
    fn membership_changes_settle_in_two_rounds(
        tasks in prop::collection::vec(1i32..9, 1..4),
        processes in prop::collection::vec(0u8..4, 2..8),
        gone in prop::collection::vec(any::<prop::sample::Index>(), 0..3),
        more in prop::collection::vec(0u8..6, 0..3),
        replicas in 0usize..3,
    ) {
        let layout = layout(&tasks);
        let (_, mut members) = settle(&layout, &members(&processes), replicas);
        for gone in gone {
            if members.len() > 1 {
                members.remove(gone.index(members.len()));
            }
        }
        for (index, process) in more.iter().enumerate() {
            members.push(member(format!("n{index}"), *process));
        }
        let shares = assign(&layout, &members, replicas);
        check(&layout, &members, &shares, replicas);
        let (rounds, members) = settle(&layout, &members, replicas);
        prop_assert!(rounds <= 2, "{} rounds", rounds);
        check_balance(&members);
        // The assignment is stable.
        let again = assign(&layout, &members, replicas);
        prop_assert_eq!(follow(&members, &again), members);
    }

    #[test]
    fn the_order_in_which_members_are_listed_makes_no_difference(
        tasks in prop::collection::vec(1i32..9, 1..4),
        processes in prop::collection::vec(0u8..4, 1..8),
        by in 0usize..8,
    ) {
        let (layout, members) = (layout(&tasks), members(&processes));
        let of = |members: &[Candidate]| -> BTreeMap<String, Share> {
            let shares = assign(&layout, members, 1);
            members.iter().map(|member| member.member_id.clone()).zip(shares).collect()
        };
        let mut turned = members.clone();
        turned.rotate_left(by % members.len());
        prop_assert_eq!(of(&members), of(&turned));
    }

    #[test]
    fn doubly_claimed_task_is_unassigned_until_both_members_release_it(
        processes in prop::collection::vec(0u8..4, 2..6),
    ) {
        let layout = layout(&[4]);
        let mut members = members(&processes);
        for member in &mut members[..2] {
            member.active.insert(task(0, 0));
        }
        let shares = assign(&layout, &members, 0);
        prop_assert!(shares.iter().all(|share| !share.active.contains(&task(0, 0))));
        prop_assert!(shares[0].join_again && shares[1].join_again);
        let (_, members) = settle(&layout, &members, 0);
        prop_assert_eq!(active(&members).iter().sum::<usize>(), 4);
    }
}

#[test]
fn a_new_member_takes_its_share_and_no_more() {
    let layout = layout(&[8]);
    let (_, mut all) = settle(&layout, &members(&[0, 1]), 0);
    all.push(members(&[0, 1, 2]).pop().unwrap());
    let shares = assign(&layout, &all, 0);
    assert_eq!(shares[2], Share::default(), "it waits for what the others give up");
    let kept: Vec<usize> = shares.iter().map(|share| share.active.len()).collect();
    assert_eq!(kept, [3, 3, 0]);
    let (rounds, settled) = settle(&layout, &all, 0);
    assert_eq!((rounds, active(&settled)), (2, vec![3, 3, 2]));
}

#[test]
fn few_tasks_are_spread_over_processes_before_threads() {
    let (_, settled) = settle(&layout(&[2]), &members(&[0, 0, 1, 1]), 0);
    assert_eq!(active(&settled[..2]).iter().sum::<usize>(), 1);
    assert_eq!(active(&settled[2..]).iter().sum::<usize>(), 1);
    // This also holds if they all start in one process.
    let mut crowded = members(&[0, 0, 1, 1]);
    crowded[0].active.insert(task(0, 0));
    crowded[1].active.insert(task(0, 1));
    let (_, settled) = settle(&layout(&[2]), &crowded, 0);
    assert_eq!(active(&settled[2..]).iter().sum::<usize>(), 1);
}

#[test]
fn task_of_a_departed_member_goes_to_its_standby() {
    let layout = layout(&[0, 6]);
    let (_, mut all) = settle(&layout, &members(&[0, 1, 2]), 1);
    let gone = all.remove(0);
    let copies: BTreeMap<TaskId, String> = all
        .iter()
        .flat_map(|member| member.standby.iter().map(|task| (*task, member.member_id.clone())))
        .collect();
    let (rounds, settled) = settle(&layout, &all, 1);
    assert_eq!(rounds, 1);
    let warm = gone.active.iter().filter(|task| {
        let holder = settled.iter().find(|member| member.active.contains(task)).unwrap();
        copies.get(task) == Some(&holder.member_id)
    });
    assert_eq!(warm.count(), gone.active.len());
}

#[test]
fn inputs_of_unequal_partition_counts_are_assigned_with_their_task() {
    let sources = BTreeMap::from([("orders".to_owned(), 4), ("rates".to_owned(), 2)]);
    let layout = TaskLayout {
        subtopologies: BTreeMap::from([(
            0,
            SubtopologyLayout {
                tasks: 4,
                is_stateful: true,
                sources,
            },
        )]),
        ..TaskLayout::default()
    };
    let shares = assign(&layout, &members(&[0, 1, 2]), 0);
    let mut read = BTreeSet::new();
    for share in &shares {
        for topic in layout.partitions_of(&share.active) {
            for partition in &topic.partitions {
                assert!(share.active.contains(&task(0, *partition)));
                assert!(read.insert((topic.topic.clone(), *partition)), "read twice");
            }
        }
    }
    assert_eq!(read.len(), 6);
}
