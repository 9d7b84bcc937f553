//! State and its changelog after a crash, with open transactions, and when the two disagree. Covers sections 2 and 5 of
//! `tests/RULES.md`.

use streams_state::{MemoryDisk, StoreSpec, TaskState};

use super::World;
use super::nodes::{copy, counting, counting_through, ordering};
use crate::error::Error;
use crate::fetch::FetchErrorKind;
use crate::runtime::{
    CallFailure, Effect, FailureClass, GroupIdentity, Outcome, ResetTo, RestoreFailure, RestoreJob, Restored,
};
use crate::test_driver::{LogRecord, ProducerSession};
use crate::{Headers, TaskId, TopicPartition};

const CHANGELOG: &str = "app-counts-changelog";

/// Counts on a disk, 10 for each of `a`, `b`, `c`.
fn counted() -> World {
    let mut world = World::new(counting(), 1 << 20);
    world.disk = Some(MemoryDisk::default());
    world.feed((0..30).map(|at| (["a", "b", "c"][at as usize % 3], i64::from(at))));
    world.start();
    world.run_to_end();
    world
}

fn restart(world: &mut World) {
    world.kill();
    world.start();
}

fn count(world: &World, key: &str) -> String {
    let value = world.latest("out")[key.as_bytes()].clone().unwrap();
    String::from_utf8(value).unwrap()
}

/// Runs to the end and returns the restores as `(task, is full restore)`.
fn restores(world: &mut World) -> Vec<(TaskId, bool)> {
    let mut found = Vec::new();
    world
        .run(|_, effect| {
            if let Effect::Restore(job) = effect {
                found.push((job.task, job.changelogs[0].from_zero));
            }
            false
        })
        .unwrap();
    found
}

/// Appends a row to a changelog in another producer's open transaction.
fn open_row(world: &mut World, key: &str, count: i64) -> ProducerSession {
    let session = world.broker.init_producer("another");
    let record = LogRecord {
        offset: 0,
        timestamp_ms: 0,
        key: Some(key.as_bytes().to_vec()),
        value: Some(count.to_be_bytes().to_vec()),
        headers: Headers::default(),
    };
    let partition = i32::from(key.as_bytes()[0]) % 2;
    let at = TopicPartition::new(CHANGELOG, partition);
    world.broker.send(&session, &at, record, world.now_ms).unwrap();
    session
}

/// Takes the next restore from the core without executing it.
pub(super) fn next_restore(world: &mut World) -> RestoreJob {
    for _ in 0..1_000 {
        let process = world.process.as_mut().unwrap();
        while let Some(effect) = process.core.next_effect(world.now_ms).unwrap() {
            if let Effect::Restore(job) = effect {
                return job;
            }
            process
                .shell
                .perform(effect, &mut process.core, &mut world.broker, world.now_ms)
                .unwrap();
        }
        world.now_ms += 7;
    }
    panic!("nothing is restored");
}

fn result(job: RestoreJob, failure: Option<RestoreFailure>, rows: u64) -> Restored {
    Restored {
        task: job.task,
        incarnation: job.incarnation,
        state: job.state,
        records: [("counts".to_owned(), rows)].into(),
        stores: Vec::new(),
        failure,
    }
}

fn retriable(code: &str) -> RestoreFailure {
    RestoreFailure::Call(CallFailure {
        class: FailureClass::Retriable,
        code: code.to_owned(),
        message: "told to fail".to_owned(),
    })
}

#[test]
fn rule_2_1_fully_applied_store_needs_no_restore_after_crash() {
    let mut world = counted();
    restart(&mut world);
    assert_eq!(restores(&mut world), []);
    assert_eq!(world.core().status().totals.restored_records, 0);
    world.feed([("a", 100)]);
    world.run_to_end();
    assert_eq!(count(&world, "a"), "11");
}

#[test]
fn rule_2_1_crash_before_apply_replays_only_that_epoch() {
    let mut world = counted();
    world.feed([("a", 100), ("c", 101)]);
    world.run_to(|effect| matches!(effect, Effect::Apply { .. }));
    restart(&mut world);
    assert_eq!(restores(&mut world), [(TaskId::new(0, 1), false)]);
    assert_eq!(world.core().status().totals.restored_records, 2);
    world.feed([("a", 102)]);
    world.run_to_end();
    assert_eq!(
        (count(&world, "a"), count(&world, "c")),
        ("12".to_owned(), "11".to_owned())
    );
}

/// `in-order` has seen time 100. Older records must not be sent again, whichever owner resumes and from whichever
/// state.
fn ordered() -> World {
    let mut world = World::new(ordering(), 1 << 20);
    world.disk = Some(MemoryDisk::default());
    world.feed([("a", 90), ("a", 100)]);
    world.start();
    world.run_to_end();
    assert_eq!(world.all("out").len(), 2);
    world
}

#[test]
fn rule_2_2_owner_without_state_reads_operator_times_from_commit() {
    let mut world = ordered();
    world.disk = Some(MemoryDisk::default());
    restart(&mut world);
    world.feed([("a", 50), ("a", 101)]);
    world.run_to_end();
    assert_eq!(world.all("out").len(), 3);
}

#[test]
fn rule_2_2_committed_operator_times_survive_a_crash_before_apply() {
    let mut world = ordered();
    world.feed([("a", 200)]);
    world.run_to(|effect| matches!(effect, Effect::Apply { .. }));
    restart(&mut world);
    world.feed([("a", 150), ("a", 201)]);
    world.run_to_end();
    assert_eq!(world.all("out").len(), 4);
}

#[test]
fn rule_2_2_manual_offsets_fall_back_to_local_stream_times() {
    let mut world = ordered();
    world.kill();
    // The reset tool writes the same offset again, without our metadata.
    let input = TopicPartition::new("in", 1);
    let offset = world.broker.committed(&input).unwrap().0;
    let tool = world.broker.init_producer("tool");
    let offsets = vec![(input, offset, String::new())];
    world.broker.send_offsets(&tool, offsets, world.now_ms).unwrap();
    world.broker.end_transaction(&tool, true).unwrap();
    world.start();
    world.feed([("a", 50), ("a", 101)]);
    world.run_to_end();
    assert_eq!(world.all("out").len(), 3, "what was late is sent");
}

#[test]
fn rule_2_4_compaction_past_position_forces_full_restore() {
    let mut world = counted();
    world.feed([("a", 100)]);
    world.run_to(|effect| matches!(effect, Effect::Apply { .. }));
    world.kill();
    let at = TopicPartition::new(CHANGELOG, 1);
    let log = world.broker.log_mut(&at).unwrap();
    let end = log.high_watermark();
    log.delete_before(end - 1);
    world.start();
    assert_eq!(restores(&mut world), [(TaskId::new(0, 1), true)]);
}

#[test]
fn rule_2_4_changelog_trimmed_during_replay_is_reassessed() {
    let mut world = counted();
    world.feed([("a", 100)]);
    world.run_to(|effect| matches!(effect, Effect::Apply { .. }));
    restart(&mut world);
    let job = next_restore(&mut world);
    assert!(!job.changelogs[0].from_zero);
    let at = TopicPartition::new(CHANGELOG, 1);
    let log = world.broker.log_mut(&at).unwrap();
    let end = log.high_watermark();
    log.delete_before(end - 1);
    let now_ms = world.now_ms;
    let failed = result(job, Some(retriable("OFFSET_OUT_OF_RANGE")), 0);
    world.core().on_restored(failed, now_ms).unwrap();
    assert_eq!(restores(&mut world), [(TaskId::new(0, 1), true)]);
}

#[test]
fn rule_2_5_rewound_offsets_stop_the_task_with_a_remedy() {
    let mut world = counted();
    world.kill();
    let input = TopicPartition::new("in", 1);
    let tool = world.broker.init_producer("tool");
    let offsets = vec![(input, 3, String::new())];
    world.broker.send_offsets(&tool, offsets, world.now_ms).unwrap();
    world.broker.end_transaction(&tool, true).unwrap();
    world.start();
    let error = world.run(|_, _| false).unwrap_err();
    assert!(matches!(*error, Error::TaskCorrupted { .. }), "{error}");
    let text = error.to_string();
    assert!(
        text.contains("in-1") && text.contains("the committed offset is 3"),
        "{text}"
    );
    assert!(text.contains("counted twice"), "{text}");
}

/// The group was deleted, and the instance that takes over has no local state.
#[test]
fn rule_2_5_changelog_rows_without_committed_offsets_stop_the_task() {
    let world = counted();
    let log = world.broker.log(&TopicPartition::new(CHANGELOG, 1)).unwrap();
    let (rows, _) = log.read_committed(0, usize::MAX);
    let stopped = |world: &mut World| {
        let text = world.run(|_, _| false).unwrap_err().to_string();
        assert!(text.contains(CHANGELOG) && text.contains("in-1"), "{text}");
        assert!(text.contains("counted twice"), "{text}");
    };
    let mut world = World::new(counting(), 1 << 20);
    world.disk = Some(MemoryDisk::default());
    for row in rows {
        world
            .broker
            .log_mut(&TopicPartition::new(CHANGELOG, 1))
            .unwrap()
            .append(row, None);
    }
    world.feed([("a", 1), ("b", 2)]);
    world.start();
    stopped(&mut world);
    // The restored state is on disk now, which does not make it valid.
    restart(&mut world);
    stopped(&mut world);
    // Manually set offsets state the operator's intent. The other partition has no rows, so its task continues anyway.
    world.kill();
    let tool = world.broker.init_producer("tool");
    let offsets = vec![(TopicPartition::new("in", 1), 0, String::new())];
    world.broker.send_offsets(&tool, offsets, 0).unwrap();
    world.broker.end_transaction(&tool, true).unwrap();
    world.start();
    world.run_to_end();
    assert_eq!(count(&world, "a"), "11");
}

#[test]
fn rule_2_5_rows_newer_than_offset_response_are_accepted() {
    let mut world = counted();
    world.kill();
    world.disk = Some(MemoryDisk::default());
    world.start();
    let asking = |_, effect: &Effect| matches!(effect, Effect::FetchCommitted { .. });
    assert!(world.run(asking).unwrap());
    // The thread was paused holding this response from before the first commit, while another owner made progress.
    let answer = [0, 1].map(|partition| (TopicPartition::new("in", partition), None));
    let now_ms = world.now_ms;
    let answer = Outcome::Committed(answer.into_iter().collect());
    world.core().on_outcome(answer, now_ms).unwrap();
    world.run_to_end();
    world.feed([("a", 1)]);
    world.run_to_end();
    assert_eq!(count(&world, "a"), "11");
}

#[test]
fn rule_2_5_aborted_first_transaction_in_changelog_is_ignored() {
    let mut world = World::new(counting(), 1 << 20);
    world.disk = Some(MemoryDisk::default());
    world.feed([("a", 1), ("b", 2)]);
    world.start();
    world.run_to(|effect| matches!(effect, Effect::CommitTransaction { .. }));
    restart(&mut world);
    world.run_to_end();
    assert_eq!(
        (count(&world, "a"), count(&world, "b")),
        ("1".to_owned(), "1".to_owned())
    );
}

#[test]
fn rule_2_5_truncated_input_is_not_counted_twice() {
    for policy in [ResetTo::Earliest, ResetTo::ByDuration(std::time::Duration::MAX)] {
        let mut world = counted();
        world.kill();
        world.settings.reset = Some(policy);
        world.start();
        world.run_to_end();
        // The client reports the position as out of range and the log starts below it, so the log was truncated.
        world.fetch_fails(1, FetchErrorKind::OutOfRange { offset: 20 }).unwrap();
        let error = world.run(|_, _| false).unwrap_err();
        let text = error.to_string();
        assert!(matches!(*error, Error::TaskCorrupted { .. }), "{text}");
        assert!(
            text.contains("in-1") && text.contains("auto.offset.reset=latest"),
            "{text}"
        );
        assert_eq!(count(&world, "a"), "10");
    }
}

#[test]
fn rule_2_5_truncated_input_resumes_at_end_under_latest() {
    let mut world = counted();
    world.kill();
    world.settings.reset = Some(ResetTo::Latest);
    world.start();
    world.run_to_end();
    world.fetch_fails(1, FetchErrorKind::OutOfRange { offset: 20 }).unwrap();
    world.run_to_end();
    world.feed([("a", 100)]);
    world.run_to_end();
    assert_eq!(count(&world, "a"), "11");
}

#[test]
fn rule_2_5_truncated_input_is_not_counted_twice_after_repartition() {
    let mut world = World::new(counting_through(), 0);
    world.broker.create_topic("app-through", 2);
    world.tasks.extend([TaskId::new(1, 0), TaskId::new(1, 1)]);
    world.feed([("a", 1), ("a", 2)]);
    world.start();
    world.run_to_end();
    world.fetch_fails(1, FetchErrorKind::OutOfRange { offset: 2 }).unwrap();
    let ended = world.run(|_, _| false);
    assert_eq!(count(&world, "a"), "2");
    let text = ended.unwrap_err().to_string();
    assert!(
        text.contains("in-1") && text.contains("auto.offset.reset=latest"),
        "{text}"
    );
}

#[test]
fn stateless_task_rereads_truncated_input_under_the_reset_policy() {
    let mut world = World::new(copy(), 0);
    world.feed([("a", 1), ("a", 2)]);
    world.start();
    world.run_to_end();
    world.fetch_fails(1, FetchErrorKind::OutOfRange { offset: 2 }).unwrap();
    world.run_to_end();
    assert_eq!(world.all("out").len(), 4);
}

#[test]
fn rule_5_3_restore_waits_past_open_transactions_for_its_target() {
    for committed in [true, false] {
        let mut world = counted();
        world.kill();
        let other = open_row(&mut world, "a", 41);
        world.start();
        let mut attempts = 0;
        let waits = world
            .run(|_, effect| {
                attempts += usize::from(matches!(effect, Effect::Restore(_)));
                attempts == 10
            })
            .unwrap();
        assert!(waits, "it ended although the transaction is open");
        world.broker.end_transaction(&other, committed).unwrap();
        restart(&mut world);
        world.feed([("a", 100)]);
        world.run_to_end();
        let expected = if committed { "42" } else { "11" };
        assert_eq!(count(&world, "a"), expected, "committed: {committed}");
    }
}

#[test]
fn rule_5_4_restore_result_is_ignored_after_reassignment() {
    let mut world = counted();
    world.disk = Some(MemoryDisk::default());
    restart(&mut world);
    let job = next_restore(&mut world);
    let task = job.task;
    let now_ms = world.now_ms;
    let core = world.core();
    core.on_lost().unwrap();
    let member_id = "m".to_owned();
    core.on_assigned(
        GroupIdentity {
            member_id,
            member_epoch: 3,
        },
        [task],
    );
    // The restorer still has the state: the task waits for it.
    let waiting = world.run(|_, effect| matches!(effect, Effect::Acknowledge { .. }));
    assert!(waiting.unwrap());
    world.core().on_outcome(Outcome::Done, now_ms).unwrap();
    for _ in 0..20 {
        let process = world.process.as_mut().unwrap();
        while let Some(effect) = process.core.next_effect(world.now_ms).unwrap() {
            assert!(!matches!(effect, Effect::Restore(_)), "two hands have one state");
            process
                .shell
                .perform(effect, &mut process.core, &mut world.broker, world.now_ms)
                .unwrap();
        }
        world.now_ms += 50;
    }
    // The restore reports success although it did not apply everything.
    world.core().on_restored(result(job, None, 1), now_ms).unwrap();
    world.run_to_end();
    world.feed([("a", 100), ("b", 101)]);
    world.run_to_end();
    let key = if task.partition == 1 { "a" } else { "b" };
    assert_eq!(count(&world, key), "11");
}

/// A task whose state is still held by another thread of the process does not block other tasks from starting.
#[test]
fn rule_1_15_task_with_locked_state_blocks_no_other_task() {
    let mut world = counted();
    world.kill();
    let disk = world.disk.clone().unwrap();
    let held = TaskState::on_memory_disk(&disk, "0_0", vec![StoreSpec::key_value("counts")]).unwrap();
    world.feed([("a", 100), ("b", 101)]);
    world.start();
    for _ in 0..200 {
        let process = world.process.as_mut().unwrap();
        while let Some(effect) = process.core.next_effect(world.now_ms).unwrap() {
            process
                .shell
                .perform(effect, &mut process.core, &mut world.broker, world.now_ms)
                .unwrap();
        }
        let mut fetched = process.shell.fetch(&world.broker, 3);
        process.core.accept(&mut fetched).unwrap();
        process.core.process(world.now_ms, 2).unwrap();
        world.now_ms += 20;
    }
    assert_eq!(
        (count(&world, "a"), count(&world, "b")),
        ("11".to_owned(), "10".to_owned())
    );
    drop(held);
    world.run_to_end();
    assert_eq!(count(&world, "b"), "11");
}

#[test]
fn progressing_restore_outlasts_task_timeout() {
    let mut world = counted();
    world.disk = Some(MemoryDisk::default());
    restart(&mut world);
    for _ in 0..20 {
        let job = next_restore(&mut world);
        world.now_ms += 200_000;
        let now_ms = world.now_ms;
        let failed = result(job, Some(retriable("_TRANSPORT")), 1);
        world.core().on_restored(failed, now_ms).unwrap();
    }
    world.run_to_end();
}

#[test]
fn obsolete_restore_failure_does_not_count_towards_later_timeouts() {
    let mut world = counted();
    world.disk = Some(MemoryDisk::default());
    restart(&mut world);
    let job = next_restore(&mut world);
    let log = world.broker.log_mut(&job.changelogs[0].topic_partition).unwrap();
    log.delete_before(log.high_watermark());
    let now_ms = world.now_ms;
    let failed = result(job, Some(retriable("CHANGELOG_CHANGED")), 0);
    world.core().on_restored(failed, now_ms).unwrap();
    world.run_to_end();
    assert!(world.core().start_ups.is_empty());
}

#[test]
fn stalled_restore_fails_at_task_timeout() {
    let mut world = counted();
    world.disk = Some(MemoryDisk::default());
    restart(&mut world);
    let mut ended = None;
    for _ in 0..5 {
        let job = next_restore(&mut world);
        world.now_ms += 200_000;
        let now_ms = world.now_ms;
        let failed = result(job, Some(retriable("UNKNOWN_TOPIC_OR_PART")), 0);
        ended = world.core().on_restored(failed, now_ms).err();
        if ended.is_some() {
            break;
        }
    }
    let text = ended.expect("it is tried for ever").to_string();
    assert!(
        text.contains("UNKNOWN_TOPIC_OR_PART") && text.contains("task.timeout.ms"),
        "{text}"
    );
}

/// A process that was paused while its task moved reads at an offset that is now below the log start. That does not
/// mean that the log ended there.
#[test]
fn rule_2_5_position_before_log_start_resumes_at_later_commit() {
    let mut world = counted();
    world.fetch_fails(0, FetchErrorKind::OutOfRange { offset: 0 }).unwrap();
    world.feed([("a", 100), ("b", 101)]);
    world.run_to_end();
    assert_eq!(
        (count(&world, "a"), count(&world, "b")),
        ("11".to_owned(), "11".to_owned())
    );
}
