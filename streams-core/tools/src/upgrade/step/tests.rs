#![allow(clippy::unwrap_used, clippy::panic, clippy::indexing_slicing)]
use super::*;

fn offset(partition: i32, offset: i64) -> GroupOffset {
    GroupOffset {
        topic: "orders".into(),
        partition,
        offset,
        leader_epoch: 0,
        metadata: "times".into(),
    }
}

fn streams(topology: &str) -> GroupType {
    GroupType::Streams {
        topology: vec![topology.into()],
    }
}

/// A model of the group and the file, which an upgrade changes. It can be interrupted between any two steps.
#[derive(Clone, Debug, PartialEq)]
struct World {
    group: GroupNow,
    file: Option<SavedGroup>,
    begins: Vec<GroupOffset>,
}

impl World {
    fn with(kind: GroupType, offsets: Vec<GroupOffset>) -> Self {
        let group = GroupNow { kind, offsets };
        World {
            group,
            file: None,
            begins: Vec::new(),
        }
    }

    /// Runs one step. Returns `Some` if it was the last.
    fn step(&mut self) -> Option<Outcome> {
        match next_step(self.file.as_ref(), &self.group, None).unwrap() {
            Step::Save => {
                let topology = match &self.group.kind {
                    GroupType::Streams { topology } => topology.clone(),
                    _ => Vec::new(),
                };
                let mut saved = SavedGroup::new("app", topology, self.group.offsets.clone());
                saved.begins = self.begins.clone();
                self.file = Some(saved);
            }
            Step::Delete => self.group = World::with(GroupType::Absent, Vec::new()).group,
            Step::Commit(offsets) => {
                if self.group.kind == GroupType::Absent {
                    self.group.kind = GroupType::Classic;
                }
                // The worst case: only the first offset is committed.
                self.group.offsets.push(offsets[0].clone());
            }
            Step::Done(outcome) => return Some(outcome),
        }
        None
    }

    fn run(mut self) -> (Outcome, World) {
        for _ in 0..20 {
            if let Some(outcome) = self.step() {
                return (outcome, self);
            }
        }
        panic!("it never ends: {self:?}");
    }
}

#[test]
fn offsets_and_their_metadata_outlive_the_group_and_its_topology() {
    let offsets = vec![offset(0, 7), offset(1, 9)];
    for kind in [streams("old"), GroupType::Consumer] {
        let (outcome, world) = World::with(kind, offsets.clone()).run();
        assert_eq!((outcome, &world.group.kind), (Outcome::Restored, &GroupType::Classic));
        assert_eq!(world.group.offsets, offsets);
    }
}

#[test]
fn upgrade_interrupted_at_any_step_resumes_to_the_same_result() {
    let offsets = vec![offset(0, 7), offset(1, 9), offset(2, 0)];
    let mut start = World::with(streams("old"), offsets);
    start.begins = vec![offset(7, 0), offset(8, 0)];
    let (_, end) = start.clone().run();
    assert_eq!(
        end.group.offsets.len(),
        5,
        "the new version's own topics have offsets too"
    );
    let mut stopped = start;
    while stopped.step().is_none() {
        // Only the file survives the interruption. The old version may run in between, as long as its group exists.
        assert_eq!(stopped.clone().run().1, end);
    }
}

#[test]
fn offsets_committed_before_group_deletion_are_saved_again() {
    let mut world = World::with(streams("old"), vec![offset(0, 7)]);
    world.step();
    world.group.offsets = vec![offset(0, 50), offset(1, 3)];
    let (outcome, end) = world.run();
    assert_eq!(outcome, Outcome::Restored);
    assert_eq!(end.group.offsets, [offset(0, 50), offset(1, 3)]);
}

#[test]
fn upgrade_changes_nothing_after_the_new_version_takes_over() {
    let mut world = World::with(streams("old"), vec![offset(0, 7)]);
    while world.step().is_none() {}
    world.group.kind = streams("new");
    assert_eq!(world.clone().run().0, Outcome::TakenOver);
    world.group.offsets = vec![offset(0, 8)];
    let before = world.group.clone();
    let (outcome, end) = world.run();
    assert_eq!((outcome, end.group), (Outcome::TakenOver, before));
}

#[test]
fn offsets_that_conflict_with_the_saved_ones_fail_the_upgrade() {
    let saved = SavedGroup::new("app", vec!["old".into()], vec![offset(0, 7), offset(1, 9)]);
    for (kind, offsets) in [
        (streams("new"), vec![offset(0, 3), offset(1, 9)]),
        (streams("old"), vec![offset(0, 8)]),
        (GroupType::Classic, vec![offset(0, 6)]),
    ] {
        let now = GroupNow { kind, offsets };
        let disagreement = next_step(Some(&saved), &now, None).unwrap_err();
        assert!(disagreement.to_string().contains("orders-"), "{disagreement}");
    }
}

#[test]
fn a_restart_that_committed_nothing_gets_the_saved_offsets() {
    let saved = SavedGroup::new("app", vec!["old".into()], vec![offset(0, 7)]);
    for kind in [streams("old"), streams("new"), GroupType::Classic, GroupType::Absent] {
        let group = GroupNow {
            kind,
            offsets: Vec::new(),
        };
        let (_, end) = World {
            group,
            file: Some(saved.clone()),
            begins: Vec::new(),
        }
        .run();
        assert_eq!(end.group.offsets, [offset(0, 7)]);
        assert_ne!(end.group.kind, streams("old"), "the group still has the old topology");
    }
}

#[test]
fn groups_without_topology_need_no_upgrade() {
    assert_eq!(World::with(GroupType::Absent, Vec::new()).run().0, Outcome::NoGroup);
    let classic = World::with(GroupType::Classic, vec![offset(0, 7)]);
    assert_eq!(classic.clone().run(), (Outcome::TakesAnyTopology, classic));
}

#[test]
fn group_with_the_target_topology_is_unchanged() {
    let group = World::with(streams("new"), vec![offset(0, 7)]).group;
    let same = Step::Done(Outcome::SameTopology);
    let wanted = ["new".to_owned()];
    assert_eq!(next_step(None, &group, Some(&wanted)).unwrap(), same);
    // An upgrade that was started and is no longer wanted.
    let saved = SavedGroup::new("app", vec!["new".into()], group.offsets.clone());
    assert_eq!(next_step(Some(&saved), &group, Some(&wanted)).unwrap(), same);
    // Missing offsets take precedence.
    let empty = GroupNow {
        offsets: Vec::new(),
        ..group
    };
    assert_eq!(
        next_step(Some(&saved), &empty, Some(&wanted)).unwrap(),
        Step::Commit(saved.offsets.clone())
    );
}
