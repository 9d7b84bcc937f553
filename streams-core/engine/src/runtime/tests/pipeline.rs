//! Tests that processing the next epoch during a commit always produces the same output as waiting for each commit.

use super::nodes::{copy, counting};
use super::{World, failure};
use crate::TaskId;
use crate::config::ProcessingGuarantee;
use crate::runtime::{Effect, FailureClass, GroupIdentity};
use crate::topology::Topology;

const KEYS: [&str; 5] = ["a", "b", "c", "d", "e"];

fn world(topology: &Topology) -> World {
    let mut world = World::new(topology.clone(), 1);
    world.feed((0..150).map(|at| (KEYS[at * 7 % 5], 100 + at as i64)));
    world.start();
    world
}

pub(super) fn is_of_a_commit(effect: &Effect) -> bool {
    matches!(
        effect,
        Effect::Flush { .. }
            | Effect::SendOffsets { .. }
            | Effect::CommitTransaction { .. }
            | Effect::CommitOffsets { .. }
    )
}

/// Like [`World::run`], but the calls of a commit return only after `rounds` more rounds of fetching and processing.
/// `stop` may end the run while call number `n` is in flight, in which case this returns `true`. Also returns how many
/// records were processed while calls were in flight.
fn run_late(world: &mut World, rounds: usize, stop: impl Fn(usize) -> bool) -> (bool, usize) {
    let (mut calls, mut ahead) = (0, 0);
    let mut away: Option<(Effect, usize)> = None;
    for _ in 0..100_000 {
        let process = world.process.as_mut().unwrap();
        if let Some((effect, left)) = away.take() {
            if left > 0 && !process.core.waits_for_commit() {
                away = Some((effect, left - 1));
            } else {
                process
                    .shell
                    .perform(effect, &mut process.core, &mut world.broker, world.now_ms)
                    .unwrap();
            }
        }
        while away.is_none() {
            let Some(effect) = process.core.next_effect(world.now_ms).unwrap() else {
                break;
            };
            if is_of_a_commit(&effect) {
                if stop(calls) {
                    return (true, ahead);
                }
                calls += 1;
                away = Some((effect, rounds));
            } else {
                process
                    .shell
                    .perform(effect, &mut process.core, &mut world.broker, world.now_ms)
                    .unwrap();
            }
        }
        let mut fetched = process.shell.fetch(&world.broker, 3);
        let got = !fetched.is_empty();
        process.core.accept(&mut fetched).unwrap();
        let done = process.core.process(world.now_ms, 2).unwrap();
        if away.is_some() {
            ahead += done;
        }
        world.now_ms += 7;
        let idle = away.is_none() && process.core.buffered() == 0;
        if idle && !got && done == 0 && process.core.status().settled && !process.core.has_uncommitted() {
            return (false, ahead);
        }
    }
    panic!("still busy");
}

fn assert_exact(world: &World, counts: bool, what: &str) {
    assert_eq!(world.all("out").len(), 150, "{what}");
    if counts {
        let latest = world.latest("out");
        assert!(
            latest.values().all(|value| value.as_deref() == Some(b"30")),
            "{what}: {latest:?}"
        );
        assert_eq!(world.latest("app-counts-changelog").len(), KEYS.len(), "{what}");
    }
}

#[test]
fn records_are_processed_while_a_commit_is_in_flight() {
    for (topology, counts) in [(copy(), false), (counting(), true)] {
        let mut world = world(&topology);
        let (_, ahead) = run_late(&mut world, 3, |_| false);
        assert!(ahead > 10, "only {ahead} records were processed meanwhile");
        assert_exact(&world, counts, "undisturbed");
    }
}

#[test]
fn kill_during_any_call_neither_loses_nor_repeats_records() {
    for (topology, counts) in [(copy(), false), (counting(), true)] {
        for cut in 0.. {
            let mut world = world(&topology);
            if !run_late(&mut world, 3, |calls| calls == cut).0 {
                assert!(cut > 10, "the run is too short to prove anything: {cut} calls");
                break;
            }
            world.kill();
            world.start();
            run_late(&mut world, 2, |_| false);
            assert_exact(&world, counts, &format!("killed at call {cut}"));
        }
    }
}

#[test]
fn a_failure_of_any_call_drops_both_epochs_and_loses_nothing() {
    for class in [
        FailureClass::Abortable,
        FailureClass::StaleMember,
        FailureClass::Fatal,
        FailureClass::Fenced,
        FailureClass::Retriable,
    ] {
        for cut in [3, 4, 5, 9, 10, 11] {
            let mut world = world(&counting());
            assert!(run_late(&mut world, 3, |calls| calls == cut).0);
            // Part of the next epoch is processed before the response arrives.
            work_on(&mut world);
            world.respond(failure(class)).unwrap();
            run_late(&mut world, 3, |_| false);
            assert_exact(&world, true, &format!("{class:?} at call {cut}"));
        }
    }
}

/// Without transactions, at-least-once also processes the next epoch concurrently; at-most-once does not.
#[test]
fn kill_during_any_call_keeps_the_non_transactional_guarantee() {
    for guarantee in [ProcessingGuarantee::AtLeastOnce, ProcessingGuarantee::AtMostOnce] {
        let at_least_once = guarantee == ProcessingGuarantee::AtLeastOnce;
        let fresh = || {
            let mut world = World::new(copy(), 1);
            world.settings.guarantee = guarantee;
            world.settings.buffered_records_per_partition = 10;
            world.feed((0..150).map(|at| (KEYS[at * 7 % 5], 100 + at as i64)));
            world.start();
            world
        };
        for cut in 0.. {
            let mut world = fresh();
            let (killed, ahead) = run_late(&mut world, 3, |calls| calls == cut);
            if !killed {
                assert!(cut > 10, "the run is too short to prove anything: {cut} calls");
                assert_eq!(ahead > 10, at_least_once, "{ahead} records were processed meanwhile");
                assert_eq!(world.all("out").len(), 150);
                break;
            }
            world.kill();
            world.start();
            run_late(&mut world, 2, |_| false);
            let mut places = vec![0; 150];
            for (_, _, _, value) in world.all("out") {
                places[String::from_utf8(value.unwrap()).unwrap().parse::<usize>().unwrap()] += 1;
            }
            let kept = places
                .iter()
                .all(|times| if at_least_once { *times >= 1 } else { *times <= 1 });
            assert!(kept, "{guarantee:?}, killed at call {cut}: {places:?}");
        }
    }
}

fn work_on(world: &mut World) {
    for _ in 0..3 {
        let process = world.process.as_mut().unwrap();
        let mut fetched = process.shell.fetch(&world.broker, 3);
        process.core.accept(&mut fetched).unwrap();
        process.core.process(world.now_ms, 2).unwrap();
        world.now_ms += 1;
    }
}

fn group() -> GroupIdentity {
    GroupIdentity {
        member_id: "m".to_owned(),
        member_epoch: 2,
    }
}

/// An in-flight epoch is not applied to a store that may have a new owner.
#[test]
fn rule_1_4_in_flight_commit_is_not_applied_to_lost_tasks() {
    for (carried_out, class) in [
        (true, None),
        (false, Some(FailureClass::Abortable)),
        (false, Some(FailureClass::StaleMember)),
        (false, Some(FailureClass::Fatal)),
        (false, Some(FailureClass::Fenced)),
        (false, Some(FailureClass::Retriable)),
        // The broker executed the call; only the response was lost.
        (true, Some(FailureClass::Retriable)),
    ] {
        for cut in [3, 4, 5, 6, 7, 8] {
            let what = format!("{class:?} at call {cut}, carried out: {carried_out}");
            let mut world = world(&counting());
            let mut held = None;
            run_to_call(&mut world, cut, &mut held);
            work_on(&mut world);
            let now_ms = world.now_ms;
            let process = world.process.as_mut().unwrap();
            process.core.on_lost().unwrap();
            assert!(
                process.core.next_effect(now_ms).unwrap().is_none(),
                "{what}: an answer is missing"
            );
            let effect = held.take().unwrap();
            match class {
                None => process
                    .shell
                    .perform(effect, &mut process.core, &mut world.broker, now_ms)
                    .unwrap(),
                Some(class) => {
                    if carried_out && matches!(effect, Effect::CommitTransaction { .. }) {
                        process.shell.end_transaction(&mut world.broker, true);
                    }
                    world.respond(failure(class)).unwrap();
                }
            }
            let process = world.process.as_mut().unwrap();
            let mut acknowledged = false;
            while let Some(effect) = process.core.next_effect(now_ms).unwrap() {
                assert!(!matches!(effect, Effect::Apply { .. }), "{what}");
                acknowledged |= matches!(&effect, Effect::Acknowledge { tasks, .. } if tasks.is_empty());
                process
                    .shell
                    .perform(effect, &mut process.core, &mut world.broker, now_ms)
                    .unwrap();
            }
            assert!(acknowledged, "{what}: the group waits for the acknowledgement");
            process
                .core
                .on_assigned(group(), [TaskId::new(0, 0), TaskId::new(0, 1)]);
            run_late(&mut world, 1, |_| false);
            assert_exact(&world, true, &what);
        }
    }
}

/// Runs to commit call number `cut` and leaves it in flight.
fn run_to_call(world: &mut World, cut: usize, held: &mut Option<Effect>) {
    let mut calls = 0;
    for _ in 0..10_000 {
        let process = world.process.as_mut().unwrap();
        while let Some(effect) = process.core.next_effect(world.now_ms).unwrap() {
            if is_of_a_commit(&effect) {
                if calls == cut {
                    *held = Some(effect);
                    return;
                }
                calls += 1;
            }
            process
                .shell
                .perform(effect, &mut process.core, &mut world.broker, world.now_ms)
                .unwrap();
        }
        let mut fetched = process.shell.fetch(&world.broker, 3);
        process.core.accept(&mut fetched).unwrap();
        process.core.process(world.now_ms, 2).unwrap();
        world.now_ms += 7;
    }
    panic!("call {cut} was not reached");
}

/// Records processed during an in-flight commit are committed before their task is released.
#[test]
fn rule_1_5_revocation_awaits_in_flight_commit_and_commits_the_rest() {
    let mut world = world(&counting());
    let mut held = None;
    run_to_call(&mut world, 4, &mut held);
    work_on(&mut world);
    let now_ms = world.now_ms;
    let process = world.process.as_mut().unwrap();
    process.core.on_assigned(group(), [TaskId::new(0, 0)]);
    assert!(process.core.waits_for_commit());
    assert_eq!(process.core.process(now_ms, 10).unwrap(), 0);
    let effect = held.take().unwrap();
    process
        .shell
        .perform(effect, &mut process.core, &mut world.broker, now_ms)
        .unwrap();
    let (mut commits, mut released) = (0, None);
    while let Some(effect) = process.core.next_effect(now_ms).unwrap() {
        commits += usize::from(matches!(effect, Effect::CommitTransaction { .. }));
        if let Effect::Acknowledge { tasks, .. } = &effect {
            released = Some((commits, tasks.clone()));
        }
        process
            .shell
            .perform(effect, &mut process.core, &mut world.broker, now_ms)
            .unwrap();
    }
    assert_eq!(released, Some((2, vec![TaskId::new(0, 0)])));
    process
        .core
        .on_assigned(group(), [TaskId::new(0, 0), TaskId::new(0, 1)]);
    run_late(&mut world, 2, |_| false);
    assert_exact(&world, true, "after the task came back");
}

#[test]
fn epoch_at_memory_limit_waits_for_previous_commit() {
    let mut world = world(&counting());
    world.settings.max_uncommitted_bytes = 60;
    world.kill();
    world.start();
    let mut held = None;
    run_to_call(&mut world, 1, &mut held);
    for _ in 0..20 {
        work_on(&mut world);
    }
    let core = &mut world.process.as_mut().unwrap().core;
    assert!(core.waits_for_commit());
    assert!(core.buffered() > 0, "there is nothing left that could wait");
}

/// Runs until all output is written, and returns how many transactions timed out. `took_ms` returns how long each
/// record takes. The thread learns a call's outcome only after the current record, and the broker aborts a transaction
/// that takes too long.
fn run_slow(records: usize, took_ms: impl Fn(usize, i64) -> i64) -> u64 {
    let mut world = World::new(copy(), 1);
    let timeout_ms = world.settings.transaction_timeout_ms;
    // Little is written, so no transaction begins before its epoch is closed.
    world.settings.send_bytes = 128 << 10;
    world.feed((0..records).map(|at| ("a", at as i64)));
    world.start();
    let (mut away, mut processed): (Option<Effect>, usize) = (None, 0);
    for _ in 0..records * 400 {
        world.broker.end_overdue(world.now_ms, timeout_ms);
        let process = world.process.as_mut().unwrap();
        let mut effect = away.take();
        loop {
            effect = match effect {
                Some(effect) => Some(effect),
                None => match process.core.next_effect(world.now_ms).unwrap() {
                    Some(effect) if is_of_a_commit(&effect) => {
                        away = Some(effect);
                        break;
                    }
                    effect => effect,
                },
            };
            let Some(effect) = effect.take() else { break };
            process
                .shell
                .perform(effect, &mut process.core, &mut world.broker, world.now_ms)
                .unwrap();
        }
        let mut fetched = process.shell.fetch(&world.broker, 3);
        process.core.accept(&mut fetched).unwrap();
        let done = process.core.process(world.now_ms, 1).unwrap();
        world.now_ms += 1;
        for _ in 0..done {
            world.now_ms += took_ms(processed, timeout_ms);
            processed += 1;
        }
        if world.all("out").len() == records {
            return world.core().status().totals.transaction_timeouts;
        }
    }
    panic!("{} of {records} records got through", world.all("out").len());
}

#[test]
fn rule_1_11_slow_records_do_not_time_out_pipelined_commits() {
    assert_eq!(run_slow(6, |_, timeout_ms| 2 * timeout_ms), 0);
    assert_eq!(run_slow(100, |_, timeout_ms| 2 * timeout_ms), 0);
}

#[test]
fn rule_1_11_consistently_slow_records_cause_at_most_one_timeout() {
    let slow_from_the_tenth = |number, timeout_ms| if number < 10 { 1 } else { 2 * timeout_ms };
    let timeouts = run_slow(100, slow_from_the_tenth);
    assert!(timeouts <= 1, "{timeouts} transactions ran out of their time");
}

/// One record in ten is slow; each wrong guess doubles the backoff.
#[test]
fn rule_1_11_occasional_slow_records_cause_few_timeouts() {
    let one_of_ten = |number, timeout_ms| if number % 10 == 9 { 2 * timeout_ms } else { 1 };
    let timeouts = run_slow(400, one_of_ten);
    assert!(timeouts <= 4, "{timeouts} transactions ran out of their time");
}

#[test]
fn rule_1_12_output_buffered_during_slow_commit_is_bounded() {
    let mut world = World::new(copy(), 0);
    world.settings.send_bytes = 16;
    world.feed((0..2_000).map(|at| ("a", at)));
    world.start();
    world.run_to(is_of_a_commit);
    let process = world.process.as_mut().unwrap();
    let (core, mut ahead) = (&mut process.core, 0);
    core.accept(&mut process.shell.fetch(&world.broker, 1_000)).unwrap();
    while core.process(world.now_ms, 1).unwrap() > 0 {
        ahead += 1;
    }
    assert!(ahead > 1 && core.buffered() > 0, "{ahead} records");
    assert!(core.waits_for_commit() && !core.is_full());
}
