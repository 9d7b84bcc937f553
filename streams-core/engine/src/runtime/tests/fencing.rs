//! Repeated fencing: by a second process with the same identity, or by a leader that has evicted the member.

use super::nodes::copy;
use super::{World, failure};
use crate::TaskId;
use crate::error::{Error, ProcessResult};
use crate::runtime::{AbortReason, Effect, FailureClass};

fn world() -> World {
    let mut world = World::new(copy(), 1 << 20);
    world.start();
    world
}

#[derive(Clone, Copy)]
enum Call {
    SendOffsets,
    Commit,
    /// Sending the offsets of an epoch that is dropped before the response arrives.
    Orphaned,
}

/// Feeds a record, and fails one call of its transaction.
fn fail(world: &mut World, call: Call, class: FailureClass) -> ProcessResult {
    world.feed([("a", 1)]);
    world.run_to(|effect| match call {
        Call::SendOffsets | Call::Orphaned => matches!(effect, Effect::SendOffsets { .. }),
        Call::Commit => matches!(effect, Effect::CommitTransaction { .. }),
    });
    if let Call::Orphaned = call {
        world.core().abort_and_rebuild(AbortReason::OutOfRange);
    }
    world.respond(failure(class))
}

fn fence(world: &mut World, call: Call, times: usize) {
    for _ in 0..times {
        fail(world, call, FailureClass::Fenced).unwrap();
    }
}

fn assert_exact(mut world: World, records: usize) {
    world.run_to_end();
    assert_eq!(world.all("out").len(), records);
}

#[test]
fn rule_1_13_repeated_fencing_stops_the_thread() {
    for call in [Call::SendOffsets, Call::Commit, Call::Orphaned] {
        for commits_between in [false, true] {
            let mut world = world();
            for _ in 0..4 {
                fail(&mut world, call, FailureClass::Fenced).unwrap();
                if commits_between {
                    world.run_to_end();
                }
            }
            let error = fail(&mut world, call, FailureClass::Fenced).unwrap_err();
            assert!(matches!(*error, Error::TaskMigrated { .. }), "{error}");
            assert!(error.to_string().contains("process.id"), "{error}");
        }
    }
}

#[test]
fn rare_fencing_is_survived() {
    for call in [Call::SendOffsets, Call::Commit] {
        let mut world = world();
        for _ in 0..10 {
            fence(&mut world, call, 1);
            world.run_to_end();
            world.now_ms += 300_000;
        }
        assert_exact(world, 10);
    }
}

/// The leader fences once per rebalance, before or after the member learns of its eviction.
#[test]
fn repeated_evictions_are_survived() {
    for call in [Call::SendOffsets, Call::Commit] {
        let mut world = world();
        for _ in 0..5 {
            fence(&mut world, call, 2);
            world.core().on_lost().unwrap();
            let member = world.new_member();
            world.core().on_assigned(member, [TaskId::new(0, 0), TaskId::new(0, 1)]);
            fence(&mut world, call, 1);
            world.run_to_end();
        }
        assert_exact(world, 15);
    }
}

/// While its heartbeats get no response, only rejected commits tell the member of its eviction.
#[test]
fn fencing_of_a_stale_member_is_survived() {
    for fenced in [Call::SendOffsets, Call::Commit] {
        for rejected in [Call::SendOffsets, Call::Orphaned] {
            let mut world = world();
            for _ in 0..5 {
                fence(&mut world, fenced, 2);
                fail(&mut world, rejected, FailureClass::StaleMember).unwrap();
            }
            assert_exact(world, 15);
        }
    }
}
