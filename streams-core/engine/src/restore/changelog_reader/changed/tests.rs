#![allow(clippy::unwrap_used, clippy::indexing_slicing, clippy::panic)]

use super::*;
use crate::fetch::PartitionId;
use crate::restore::EndedRestore;
use crate::restore::changelog_reader::tests::{eof, job, rows};
use crate::restore::job::RestoreFailure;

const SAME: u8 = 1;
const ANOTHER: u8 = 2;

/// Creates a full restore up to offset 5 that has read two rows.
fn begun(standby: bool) -> (ChangelogReader, PartitionId) {
    let mut job = job(0, 5);
    job.standby = standby;
    job.changelogs[0].from_zero = true;
    job.changelogs[0].metadata.changelog_topic_id = Some([SAME; 16]);
    let mut restores = ChangelogReader::default();
    let Ok(assignments) = restores.start(job, 0) else {
        panic!("it does not begin")
    };
    restores.take(rows(assignments[0].id, 0..2));
    assert!(round(&mut restores, Some((SAME, 5)), 0).is_none());
    (restores, assignments[0].id)
}

/// Runs a round as the shell does, against a log with this id and end offset. `None` means that no broker responds.
fn round(restores: &mut ChangelogReader, log: Option<(u8, i64)>, now_ms: i64) -> Option<EndedRestore> {
    let answer = |question: LogCheck| {
        let (id, end) = log?;
        let (topic_id, end) = ([id; 16], question.with_end.then_some(end));
        Some((question.topic_partition, LogStatus::There { topic_id, end }))
    };
    let logs = restores.logs_wanted(now_ms).into_iter().filter_map(answer).collect();
    restores.logs_known(&logs, now_ms);
    restores.round(now_ms, |_, _| true, || {}).pop()
}

/// Returns why the restore was handed back to start-up.
fn reason(ended: &EndedRestore) -> &str {
    match &ended.restored.failure {
        Some(RestoreFailure::Call(failure)) if failure.class == FailureClass::Retriable => &failure.message,
        other => panic!("{other:?}"),
    }
}

#[test]
fn rule_2_4d_log_truncated_below_target_ends_the_restore() {
    for standby in [false, true] {
        let (mut restores, id) = begun(standby);
        restores.take(eof(id, 2));
        let held = round(&mut restores, Some((SAME, 5)), 10_000);
        assert!(held.is_none(), "an open transaction is waited for");
        let ended = round(&mut restores, Some((SAME, 2)), 20_000).unwrap();
        assert!(reason(&ended).contains("app-counts-changelog-0 was truncated"));
    }
}

#[test]
fn rule_2_4c_recreated_topic_ends_restores_and_standbys() {
    for standby in [false, true] {
        let (mut restores, _) = begun(standby);
        let ended = round(&mut restores, Some((ANOTHER, 9)), 10_000).unwrap();
        assert!(reason(&ended).contains("deleted and recreated"));
    }
}

#[test]
fn rule_2_4c_rows_of_two_topics_are_never_a_finished_restore() {
    let (mut restores, id) = begun(false);
    restores.take(rows(id, 2..5));
    let ended = round(&mut restores, Some((ANOTHER, 5)), 1).unwrap();
    assert!(reason(&ended).contains("deleted and recreated"));
    let state = &ended.restored.state;
    assert!(state.is_restoring_from_zero(state.store_id("counts").unwrap()).unwrap());
}

#[test]
fn a_restore_ends_in_the_round_in_which_its_topic_is_confirmed() {
    let (mut restores, id) = begun(false);
    assert_eq!(restores.logs_wanted(1), [], "nothing is asked in every round");
    restores.take(rows(id, 2..5));
    assert!(round(&mut restores, None, 1).is_none());
    let ended = round(&mut restores, Some((SAME, 5)), 2).unwrap();
    assert!(ended.restored.failure.is_none());
}

#[test]
fn confirmation_timeout_defers_to_startup_and_keeps_the_position() {
    let (mut restores, id) = begun(false);
    restores.take(rows(id, 2..5));
    assert!(round(&mut restores, None, 1).is_none());
    let ended = round(&mut restores, None, 1 + CONFIRM_LIMIT_MS).unwrap();
    assert!(reason(&ended).contains("app-counts-changelog"));
    let state = &ended.restored.state;
    assert_eq!(
        state
            .store_metadata(state.store_id("counts").unwrap())
            .unwrap()
            .position,
        5
    );
}
