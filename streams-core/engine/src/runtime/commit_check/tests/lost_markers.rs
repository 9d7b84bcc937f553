//! A lost marker is written only with a proven outcome.

use super::*;

impl Writer {
    /// Loses a commit marker while the output may not be read, and lets the checks and the offsets' marks pass that commit.
    fn lose_marker_unnoticed(&mut self) {
        self.logs().deny_read(["out"]);
        self.run(Commits, Lost);
        assert!(!self.check_after(CHECK_MS));
        self.commit(Vec::new(), Written);
        self.logs().deny_read([]);
    }

    /// Aborts a transaction before it has a manifest, and loses the marker.
    fn lose_early_abort(&mut self) {
        self.send(&self.out.clone(), vec![record("key", "aborted")]);
        self.end(Abort, Lost);
    }

    fn compact_copy(&mut self) {
        assert!(self.log(&copy().at).compact(i64::MAX, true) > 0);
    }

    #[track_caller]
    fn assert_restart_stops(&mut self, reason: &str) {
        let lost = self.logs().lost().len();
        let stop = self.restart();
        assert!(
            matches!(&stop, Err(Blocked::Unproven(text)) if text.contains(reason)),
            "{stop:?}"
        );
        assert_eq!(self.logs().lost().len(), lost);
    }
}

#[test]
fn a_lost_marker_is_written_with_its_true_outcome() {
    for at in [TopicPartition::new("out", 0), copy().at] {
        for (decision, visible) in [(Abort, 1), (Commits, 2)] {
            let mut writer = Writer::new();
            writer.faulty = vec![Some(at.clone())];
            writer.run(Commits, Written);
            writer.run(decision, Lost);
            writer.restart().unwrap();
            assert_eq!((writer.visible().len(), writer.logs().lost().len()), (visible, 0));
            assert_eq!(writer.torn(), [""; 0]);
        }
    }
}

#[test]
fn a_transaction_that_never_wrote_its_manifest_is_aborted() {
    for commits in [0, 3] {
        let mut writer = Writer::new();
        for _ in 0..commits {
            writer.run(Commits, Written);
        }
        writer.log(&copy().at).compact(i64::MAX, true);
        writer.restart().unwrap();
        writer.lose_early_abort();
        writer.restart().unwrap();
        assert_eq!((writer.visible().len(), writer.logs().lost().len()), (commits, 0));
    }
}

#[test]
fn a_running_producer_proves_its_abort_without_the_copy() {
    let mut writer = Writer::new();
    writer.commit(Vec::new(), Written);
    writer.commit(Vec::new(), Written);
    writer.compact_copy();
    writer.lose_early_abort();
    writer.settle().unwrap();
    assert_eq!((writer.visible().len(), writer.logs().lost().len()), (0, 0));
}

#[test]
fn a_commit_that_the_checks_have_passed_gets_a_commit_marker() {
    for other_records in [0, 25_000] {
        let mut writer = Writer::new();
        writer.lose_marker_unnoticed();
        for _ in 0..other_records {
            writer.log(&copy().at).append(record("other:0", ""), None);
        }
        writer.restart().unwrap();
        assert_eq!(writer.visible(), ["0"]);
    }
}

#[test]
fn granting_read_replaces_a_lost_marker_without_a_restart() {
    let mut writer = Writer::new();
    writer.lose_marker_unnoticed();
    assert!(!writer.check_after(REFRESH_MS));
    assert!(writer.checks.lost.is_due(&writer.checks.unchecked, writer.now_ms));
    writer.settle().unwrap();
    assert_eq!(writer.visible(), ["0"]);
}

#[test]
fn a_compacted_manifest_is_no_proof_of_an_abort() {
    let mut writer = Writer::new();
    writer.lose_marker_unnoticed();
    writer.compact_copy();
    assert!(!writer.check_after(REFRESH_MS));
    assert!(matches!(writer.settle(), Err(Blocked::Unproven(_))));
    writer.assert_restart_stops("compaction has removed");
}

#[test]
fn a_commit_of_a_release_without_manifests_is_not_aborted() {
    let mut writer = Writer::new();
    writer.run(Commits, Written);
    let marked = writer.broker.committed(&input()).cloned();
    writer.restart().unwrap();
    writer.has_manifests = false;
    writer.run(Commits, Lost);
    // Marks vouch only for the producer that has written them.
    writer.broker.set_committed(&input(), marked);
    writer.assert_restart_stops("without a manifest");
}

#[test]
fn a_commit_from_before_the_copy_is_not_aborted() {
    let mut writer = Writer::new();
    writer.run(Commits, Lost);
    writer.logs().recreate(&copy().at.topic);
    writer.assert_restart_stops("without a manifest");
}

#[test]
fn an_unreadable_copy_is_no_proof_of_an_abort() {
    let mut writer = Writer::new();
    writer.run(Commits, Lost);
    writer.logs().deny_read([&*copy().at.topic]);
    writer.assert_restart_stops("cannot be read");
}

#[test]
fn a_transaction_that_lost_all_markers_gets_none() {
    let mut writer = Writer::new();
    writer.faulty.extend([None, Some(copy().at)]);
    writer.run(Commits, Written);
    writer.run(Commits, Lost);
    writer.assert_restart_stops("none of its other parts");
    writer
        .checks
        .on_pending_offsets(&mut MemoryTransactions(&mut writer.broker));
    assert!(!writer.broker.is_stable(&input()));
}

#[test]
fn an_aborted_transaction_joined_to_a_commit_never_becomes_visible() {
    let mut writer = Writer::new();
    writer.run(Commits, Lost);
    writer.run(Abort, Lost);
    writer.restart().unwrap();
    assert_eq!((writer.visible().len(), writer.torn().len()), (0, 1));
}

#[test]
fn an_abort_never_tears_a_commit_that_the_checks_have_passed() {
    let mut writer = Writer::new();
    writer.lose_marker_unnoticed();
    writer.run(Abort, Lost);
    writer.assert_restart_stops("others aborted");
}

#[test]
fn offsets_that_lost_their_marker_get_their_true_outcome() {
    for (earlier, decision, offset) in [
        (1, Abort, Some(1)),
        (1, Commits, Some(2)),
        (0, Abort, None),
        (0, Commits, Some(1)),
    ] {
        let mut writer = Writer::new();
        writer.faulty = vec![None];
        for _ in 0..earlier {
            writer.run(Commits, Written);
        }
        writer.run(decision, Lost);
        writer.restart().unwrap();
        assert!(!writer.broker.is_stable(&input()));
        writer
            .checks
            .on_pending_offsets(&mut MemoryTransactions(&mut writer.broker));
        assert!(writer.broker.is_stable(&input()));
        assert_eq!(writer.broker.committed(&input()).map(|(offset, _)| *offset), offset);
    }
}

#[test]
fn a_running_producer_ends_pending_offsets_after_each_transaction() {
    let mut writer = Writer::new();
    writer.faulty = vec![None];
    for (decision, fate, offset) in [
        (Commits, Written, 1),
        (Commits, Lost, 2),
        (Commits, Lost, 3),
        (Abort, Lost, 3),
    ] {
        writer.run(decision, fate);
        assert_eq!(writer.broker.is_stable(&input()), matches!(fate, Written));
        writer
            .checks
            .on_pending_offsets(&mut MemoryTransactions(&mut writer.broker));
        assert!(writer.broker.is_stable(&input()));
        assert_eq!(writer.broker.committed(&input()).unwrap().0, offset);
    }
}

#[test]
fn pending_offsets_of_a_release_without_manifests_are_not_aborted() {
    for earlier in [0, 1] {
        let mut writer = Writer::new();
        (writer.faulty, writer.has_manifests) = (vec![None], false);
        for _ in 0..earlier {
            writer.run(Commits, Written);
        }
        writer.run(Commits, Lost);
        writer.restart().unwrap();
        writer
            .checks
            .on_pending_offsets(&mut MemoryTransactions(&mut writer.broker));
        assert!(!writer.broker.is_stable(&input()));
    }
}

#[test]
fn a_first_transaction_without_output_gets_its_true_marker() {
    for (decision, copied) in [(Abort, 0), (Commits, 2)] {
        let mut writer = Writer::new();
        writer.faulty = vec![Some(copy().at)];
        writer.prepare(Vec::new());
        writer.end(decision, Lost);
        writer.restart().unwrap();
        assert!(writer.logs().lost().is_empty());
        assert_eq!(writer.broker.read_committed(&copy().at.topic).len(), copied);
    }
}

#[test]
fn the_next_owners_commit_proves_the_outcome_without_markers() {
    for (decision, visible) in [(Abort, &["0", "1"][..]), (Commits, &["0", "1", "2"])] {
        let mut writer = Writer::new();
        writer.faulty.push(Some(copy().at));
        writer.run(Commits, Written);
        writer.run(decision, Lost);
        writer.transactional_id = "app-2";
        writer.restart().unwrap();
        writer.run(Commits, Written);
        writer.transactional_id = ID;
        writer.restart().unwrap();
        assert_eq!(writer.visible(), visible);
    }
}

#[test]
fn a_thread_without_tasks_notices_a_granted_permission() {
    let mut writer = Writer::new();
    writer.logs().deny_read(["out"]);
    writer.checks = CommitChecks::new("app", ID, &["out"]);
    writer.checks.on_producer(ProducerEvent::Initialized, 0);
    writer.settle().unwrap();
    assert!(writer.checks.status(0).skipped.contains_key("out"));
    writer.logs().deny_read([]);
    assert!(!writer.check_after(REFRESH_MS));
    assert!(writer.checks.status(0).skipped.is_empty());
}

#[test]
fn half_a_truncated_transaction_gets_no_marker() {
    let mut writer = Writer::new();
    writer.commit(vec![record("a", "1"), record("b", "2")], Written);
    writer.log(&writer.out.clone()).truncate_and_reopen(1);
    writer.assert_restart_stops("truncated");
}

/// Blocking requests, and no background checks.
struct Foreground<'b>(MemoryTransactions<'b>);

impl CheckIo for Foreground<'_> {
    fn logs(&mut self) -> &mut dyn TransactionLogs {
        &mut self.0
    }

    fn submit(&mut self, _: Check) -> ProcessResult {
        Ok(())
    }

    fn finished(&mut self) -> Option<Check> {
        None
    }
}

impl Writer {
    fn begin(&mut self) -> Result<(), CallFailure> {
        let io = &mut Foreground(MemoryTransactions(&mut self.broker));
        self.checks.before_begin(io, self.now_ms).unwrap()
    }

    /// Ends a transaction of another task, and returns the offset of the usual input, or 0.
    fn run_other_task(&mut self, decision: Decision) -> i64 {
        self.begin().unwrap();
        let offsets = vec![(TopicPartition::new("in", 1), 1, String::new())];
        self.broker.send_offsets(&self.session, offsets, 0).unwrap();
        self.end(decision, Written);
        assert!(self.broker.is_stable(&input()));
        self.broker.committed(&input()).map_or(0, |(offset, _)| *offset)
    }

    fn after_losing_the_marker_of_offsets(decision: Decision) -> Self {
        let mut writer = Writer::new();
        writer.faulty = vec![None];
        writer.run(Commits, Written);
        writer.run(decision, Lost);
        writer
    }
}

#[test]
fn another_tasks_transaction_does_not_decide_lost_offsets() {
    let mut running = Writer::after_losing_the_marker_of_offsets(Abort);
    assert_eq!(running.run_other_task(Commits), 1);
    for (first, second, offset) in [(Abort, Commits, 1), (Commits, Abort, 2)] {
        let mut writer = Writer::after_losing_the_marker_of_offsets(first);
        writer.restart().unwrap();
        assert_eq!(writer.run_other_task(second), offset);
        assert_eq!(writer.torn(), [""; 0]);
    }
}

#[test]
fn another_tasks_transaction_does_not_decide_a_first_offset() {
    for (first, second, offset) in [(Abort, Commits, 0), (Commits, Abort, 1)] {
        let mut writer = Writer::new();
        writer.faulty = vec![None];
        writer.run(first, Lost);
        writer.restart().unwrap();
        assert_eq!(writer.run_other_task(second), offset);
        assert_eq!(writer.torn(), [""; 0]);
    }
}

#[test]
fn the_first_offset_of_a_new_input_gets_its_marker() {
    let mut writer = Writer::new();
    writer.faulty = vec![None];
    writer.checks.inputs.clear();
    let plans = [plan_reading("other"), plan_reading("in")];
    for plan in &plans {
        writer.checks.add_inputs(plan);
    }
    writer.run(Commits, Lost);
    writer
        .checks
        .on_pending_offsets(&mut MemoryTransactions(&mut writer.broker));
    assert_eq!(writer.broker.committed(&input()).unwrap().0, 1);
}

#[test]
fn no_transaction_begins_before_lost_offsets_are_ended() {
    let mut writer = Writer::after_losing_the_marker_of_offsets(Abort);
    writer.logs().set_down(true);
    assert_eq!(writer.begin().unwrap_err().class, FailureClass::Retriable);
    writer.logs().set_down(false);
    assert_eq!(writer.run_other_task(Commits), 1);
}

#[test]
fn a_thread_without_tasks_ends_its_lost_offsets() {
    let mut writer = Writer::after_losing_the_marker_of_offsets(Abort);
    writer.session = writer.broker.init_producer(ID);
    writer.checks = CommitChecks::new("app", ID, &["out"]);
    writer.checks.on_producer(ProducerEvent::Initialized, 0);
    let io = &mut Foreground(MemoryTransactions(&mut writer.broker));
    writer.checks.settle_if_due(io, 0).unwrap();
    assert!(writer.broker.is_stable(&input()));
    assert_eq!(writer.broker.committed(&input()).unwrap().0, 1);
}
