#![allow(clippy::unwrap_used, clippy::expect_used, clippy::indexing_slicing, clippy::panic)]

use streams_state::{StoreMetadata, StoreSpec, TaskState};

use super::*;
use crate::TopicPartition;

pub(super) const NO_HEADERS: [(&str, Option<&[u8]>); 0] = [];

pub(super) fn job(partition: i32, to: i64) -> RestoreJob {
    let task = TaskId::new(0, partition);
    let state = TaskState::in_memory(&task.to_string(), vec![StoreSpec::key_value("counts")]).unwrap();
    let changelog = ChangelogRestore {
        store: state.store_id("counts").unwrap(),
        name: "counts".to_owned(),
        topic_partition: TopicPartition::new("app-counts-changelog", partition),
        from: 0,
        to,
        exact_end: false,
        from_zero: false,
        resumed: false,
        timestamped: false,
        rows: None,
        buffered: None,
        metadata: StoreMetadata {
            changelog_topic_id: None,
            position: 0,
            own_commit: false,
            applied_at_ms: 0,
        },
        meanwhile_ms: 0,
        oldest_state_ms: None,
    };
    RestoreJob {
        task,
        incarnation: 7,
        state,
        changelogs: vec![changelog],
        standby: false,
        inputs: Vec::new(),
    }
}

/// Restores of the partitions 0, 1 … to these ends, and the numbers that they are fetched under.
fn started(ends: &[i64]) -> (ChangelogReader, Vec<PartitionId>) {
    let mut restores = ChangelogReader::default();
    let ids = ends.iter().enumerate().map(|(partition, to)| {
        let job = job(i32::try_from(partition).unwrap(), *to);
        let Ok(assignments) = restores.start(job, 0) else {
            panic!("it does not begin")
        };
        assert_eq!((assignments[0].start_offset, assignments[0].incarnation), (0, 7));
        assignments[0].id
    });
    let ids = ids.collect();
    (restores, ids)
}

pub(super) fn rows(id: PartitionId, offsets: std::ops::Range<i64>) -> Fetched {
    let mut batch = PartitionBatch::new(id, 7);
    for offset in offsets {
        assert!(batch.push(offset, 0, -1, Some(b"key"), Some(&offset.to_be_bytes()), NO_HEADERS));
    }
    Fetched::Records(batch)
}

pub(super) fn eof(partition: PartitionId, offset: i64) -> Fetched {
    let incarnation = 7;
    Fetched::Eof {
        partition,
        incarnation,
        offset,
    }
}

fn failed(partition: Option<PartitionId>, kind: FetchErrorKind) -> Fetched {
    Fetched::Error(FetchError {
        partition: partition.map(|id| (id, 7)),
        kind,
        message: "told to fail".to_owned(),
    })
}

/// Runs one round and returns the restores that ended, with their failure codes.
fn round(restores: &mut ChangelogReader) -> Vec<(i32, Option<(FailureClass, String)>)> {
    let ended = restores.round(0, |_, lease| lease == 7, || {});
    ended.iter().map(outcome).collect()
}

fn outcome(ended: &EndedRestore) -> (i32, Option<(FailureClass, String)>) {
    let failure = ended.restored.failure.as_ref().map(|failure| match failure {
        RestoreFailure::Call(failure) => (failure.class, failure.code.clone()),
        RestoreFailure::Fatal(error) => panic!("{error}"),
    });
    (ended.restored.task.partition, failure)
}

fn code(class: FailureClass, code: &str) -> Option<(FailureClass, String)> {
    Some((class, code.to_owned()))
}

#[test]
fn rule_5_1_waiting_restore_does_not_block_others() {
    let (mut restores, ids) = started(&[3, 3]);
    restores.take(rows(ids[0], 0..2));
    restores.take(rows(ids[1], 0..3));
    assert_eq!(round(&mut restores), [(1, None)]);
    assert_eq!(restores.partitions().collect::<Vec<_>>(), [ids[0]]);
    let progress: Vec<_> = restores.progress().map(|(_, progress)| progress).collect();
    assert_eq!((progress[0].restored, progress[0].remaining), (2, 1));
    restores.take(rows(ids[0], 2..3));
    assert_eq!(round(&mut restores), [(0, None)]);
    assert!(restores.is_empty());
}

#[test]
fn rule_5_3_restore_ends_at_target_offset_not_at_eof() {
    let (mut restores, ids) = started(&[5]);
    restores.take(rows(ids[0], 0..2));
    restores.take(eof(ids[0], 2));
    assert_eq!(round(&mut restores), []);
    // Only markers follow the last row.
    restores.take(eof(ids[0], 6));
    let ended = restores.round(0, |_, _| true, || {});
    assert_eq!(outcome(&ended[0]), (0, None));
    assert_eq!(ended[0].changelogs[0].1, 6);
    let state = &ended[0].restored.state;
    let id = state.store_id("counts").unwrap();
    assert_eq!(state.store_metadata(id).unwrap().position, 6);
    assert_eq!(ended[0].restored.records["counts"], 2);
}

#[test]
fn unwanted_restore_is_cancelled_and_releases_its_partition() {
    let (mut restores, ids) = started(&[3, 3]);
    restores.take(rows(ids[0], 0..1));
    let ended = restores.round(0, |task, _| task.partition == 1, || {});
    let ended: Vec<_> = ended.iter().map(outcome).collect();
    assert_eq!(ended, [(0, code(FailureClass::Retriable, "NOT_WANTED"))]);
    assert_eq!(restores.partitions().collect::<Vec<_>>(), [ids[1]]);
}

#[test]
fn fetch_error_ends_only_the_affected_restores() {
    let (mut restores, ids) = started(&[3, 3, 3]);
    restores.take(failed(None, FetchErrorKind::Transport));
    assert_eq!(round(&mut restores), []);
    restores.take(failed(Some(ids[1]), FetchErrorKind::OutOfRange { offset: 0 }));
    assert_eq!(round(&mut restores), [(1, code(FailureClass::Retriable, "FETCH"))]);
    restores.take(failed(Some(ids[0]), FetchErrorKind::TopicAuthorization));
    let denied = code(FailureClass::Stop, "TOPIC_AUTHORIZATION_FAILED");
    assert_eq!(round(&mut restores), [(0, denied)]);
    restores.take(failed(None, FetchErrorKind::Authentication));
    assert_eq!(round(&mut restores), []);
    restores.take(failed(None, FetchErrorKind::Fatal));
    assert_eq!(round(&mut restores), [(2, code(FailureClass::Stop, "FETCH"))]);
    assert!(restores.is_empty());
}

#[test]
fn consumer_failure_ends_all_restores_at_their_applied_offsets() {
    let (mut restores, ids) = started(&[3, 3]);
    restores.take(rows(ids[0], 0..2));
    assert_eq!(round(&mut restores), []);
    restores.take(rows(ids[0], 2..3));
    let failure = CallFailure {
        class: FailureClass::Retriable,
        code: "_TRANSPORT".to_owned(),
        message: "told to fail".to_owned(),
    };
    let ended = restores.fail_all(&failure);
    let lost = code(FailureClass::Retriable, "_TRANSPORT");
    let ends: Vec<_> = ended.iter().map(outcome).collect();
    assert_eq!(ends, [(0, lost.clone()), (1, lost)]);
    assert_eq!(ended[0].changelogs[0].1, 2);
    assert!(restores.is_empty());
}

#[test]
fn failed_assignment_ends_only_its_own_restore() {
    let (mut restores, _) = started(&[3, 3]);
    let failure = CallFailure {
        class: FailureClass::Stop,
        code: "_INVALID_ARG".to_owned(),
        message: "told to fail".to_owned(),
    };
    assert!(restores.fail(TaskId::new(0, 0), 6, &failure).is_none());
    let ended = restores.fail(TaskId::new(0, 0), 7, &failure).unwrap();
    assert_eq!(outcome(&ended), (0, code(FailureClass::Stop, "_INVALID_ARG")));
    assert_eq!(restores.partitions().count(), 1);
}

#[test]
fn restore_events_are_recorded_only_when_enabled() {
    let steps = |wanted: bool| {
        let (mut restores, ids) = {
            let mut restores = ChangelogReader::default();
            if wanted {
                restores.tell_restores();
            }
            let Ok(assignments) = restores.start(job(0, 10), 0) else {
                panic!("it does not begin")
            };
            let ids: Vec<_> = assignments.iter().map(|assignment| assignment.id).collect();
            (restores, ids)
        };
        restores.take(rows(ids[0], 0..4));
        assert!(restores.round(1, |_, _| true, || ()).is_empty());
        restores.take(rows(ids[0], 4..10));
        assert_eq!(restores.round(2, |_, _| true, || ()).len(), 1);
        let told = restores.take_restore_events().into_iter();
        told.map(|(_, event)| match event {
            RestoreEvent::Start { at } => format!("start {}", at.position),
            RestoreEvent::Batch { at, records } => format!("{records} to {}", at.position),
            RestoreEvent::End { at } => format!("end {}", at.records),
            RestoreEvent::Suspended { .. } => "suspended".to_owned(),
        })
        .collect::<Vec<_>>()
    };
    assert_eq!(steps(true), ["start 0", "4 to 4", "6 to 10", "end 10"]);
    assert_eq!(steps(false), [""; 0]);
}

#[test]
fn remaining_time_is_estimated_from_the_restore_rate() {
    let (mut restores, ids) = started(&[1_000]);
    assert_eq!(restores.progress().next().unwrap().1.left_ms, None);
    restores.take(rows(ids[0], 0..200));
    assert!(restores.round(2_000, |_, _| true, || {}).is_empty());
    let (_, progress) = restores.progress().next().unwrap();
    assert_eq!((progress.per_second, progress.left_ms), (100, Some(8_000)));
}

#[test]
fn rule_5_1_stall_is_blamed_on_transaction_only_if_broker_confirms() {
    let (mut restores, ids) = started(&[5]);
    let told_at = |restores: &mut ChangelogReader, now_ms| {
        assert!(restores.round(now_ms, |_, _| true, || {}).is_empty());
        let (_, progress) = restores.progress().next().unwrap();
        (progress.waiting, progress.hanging)
    };
    const HOUR_MS: i64 = 3_600_000;
    restores.take(rows(ids[0], 0..2));
    assert_eq!(told_at(&mut restores, 0), (false, false));
    assert_eq!(told_at(&mut restores, HOUR_MS), (false, false), "the broker is away");
    restores.take(eof(ids[0], 2));
    assert_eq!(told_at(&mut restores, HOUR_MS), (false, false));
    assert_eq!(told_at(&mut restores, HOUR_MS + 6_000), (true, false));
    assert_eq!(told_at(&mut restores, 2 * HOUR_MS), (true, true));
    restores.take(rows(ids[0], 2..3));
    assert_eq!(told_at(&mut restores, 2 * HOUR_MS), (false, false));
}
