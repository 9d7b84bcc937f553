//! A repair is exact, or says that it is not, or changes nothing.

use streams_state::{StoreMetadata, StoreSpec, TaskState};

use super::super::repair::{IfUnknown, RepairError, RepairOptions, RepairReport, repair};
use super::*;
use crate::TaskId;
use crate::codec::row_pack::{self, PackedRow, RowPack};
use crate::codec::{Cursor, SOURCE_TIME_HEADER, SourceTime, TaskProgress};
use crate::fetch::PartitionId;
use crate::runtime::ChangelogRestore;
use crate::test_driver::batch_of;
use crate::test_driver::broker::repair::MemoryRepair;

const CHANGELOG: &str = "app-store-changelog";

impl Writer {
    /// Repairs the commits. The topic `table` is compacted, and the configuration of `secret` may not be read.
    fn repair(&mut self, if_unknown: IfUnknown) -> Result<RepairReport, RepairError> {
        let mut client = MemoryRepair::new(&mut self.broker);
        client.compacted = (*self.out.topic != *"secret").then(|| ["table".to_owned()].into());
        let report = repair(
            "app",
            RepairOptions {
                applies: true,
                if_unknown,
            },
            &mut client,
        )?;
        while self.broker.write_marker(0) {}
        assert_eq!(self.torn(), [""; 0]);
        Ok(report)
    }

    /// Repairs the commits, and returns the reasons why that is not exact.
    fn problems(&mut self, if_unknown: IfUnknown) -> String {
        let torn = self.repair(if_unknown).unwrap().torn;
        assert!(!torn.is_empty());
        Vec::from_iter(torn.into_iter().flat_map(|commit| commit.problems)).join("; ")
    }

    #[track_caller]
    fn assert_refuses(&mut self, text: &str) {
        let state = |writer: &mut Writer| {
            let ends = [writer.out.clone(), copy().at].map(|at| writer.log(&at).high_watermark());
            (ends, writer.broker.committed(&input()).cloned())
        };
        let before = state(self);
        let error = self.repair(IfUnknown::Stop).unwrap_err().to_string();
        assert!(error.contains(text), "{error}");
        assert_eq!(state(self), before);
    }

    /// Commits one transaction, and a second one only in the copy.
    fn with_torn_second_commit() -> Self {
        let mut writer = Writer::new();
        writer.faulty.push(None);
        writer.run(Commits, Written);
        writer.run(Commits, Reversed);
        writer
    }

    fn committed_offset(&self) -> i64 {
        self.broker.committed(&input()).unwrap().0
    }

    /// Restores a store from the output.
    fn restore(&mut self, spec: StoreSpec) -> TaskState {
        let mut state = TaskState::in_memory("restored", vec![spec]).unwrap();
        let log = self.broker.log(&self.out).unwrap();
        let changelog = ChangelogRestore {
            store: state.store_id("store").unwrap(),
            name: "store".to_owned(),
            topic_partition: self.out.clone(),
            from: 0,
            to: log.high_watermark(),
            exact_end: false,
            from_zero: true,
            resumed: false,
            timestamped: true,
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
        let fetch = |from| {
            let (records, next) = log.read_committed(from, 1);
            (batch_of(PartitionId(0), 0, &records), next)
        };
        crate::restore::replay_all(&mut state, &changelog, fetch).unwrap();
        state
    }
}

#[test]
fn consecutive_torn_commits_are_completed_in_order() {
    let mut writer = Writer::with_torn_second_commit();
    writer.run(Commits, Reversed);
    assert_eq!(writer.problems(IfUnknown::Stop), "");
    assert_eq!(writer.visible(), ["0", "1", "2"]);
    assert_eq!(writer.committed_offset(), 3);
    assert!(writer.repair(IfUnknown::Stop).unwrap().torn.is_empty());
}

#[test]
fn another_open_transaction_is_named_and_nothing_changes() {
    for is_older in [true, false] {
        let mut writer = Writer::new();
        let older = is_older.then(|| writer.open_other());
        writer.run(Commits, Reversed);
        let other = older.unwrap_or_else(|| writer.open_other());
        writer.assert_refuses("an open transaction of other blocks out-0");
        writer.broker.end_transaction(&other, false).unwrap();
        assert_eq!(writer.problems(IfUnknown::Stop), "");
        assert_eq!(writer.visible(), ["0"]);
    }
}

#[test]
fn offsets_that_moved_without_a_manifest_need_a_decision() {
    for (decision, visible) in [(IfUnknown::Skip, 1), (IfUnknown::Write, 2)] {
        for keeps_marks in [false, true] {
            let mut writer = Writer::with_torn_second_commit();
            let (_, marked) = writer.broker.committed(&input()).cloned().unwrap();
            let metadata = if keeps_marks { marked } else { String::new() };
            writer.broker.set_committed(&input(), Some((5, metadata)));
            writer.assert_refuses("may have been processed again");
            assert!(writer.problems(decision).contains("may have been processed again"));
            assert_eq!((writer.visible().len(), writer.committed_offset()), (visible, 5));
        }
    }
}

#[test]
fn an_at_least_once_run_without_offsets_needs_a_decision() {
    let mut writer = Writer::with_torn_second_commit();
    writer.log(&writer.out.clone()).append(record("key", "1"), None);
    writer.assert_refuses("written without a transaction");
    let mut writer = Writer::with_torn_second_commit();
    writer.broker.set_committed(&input(), None);
    writer.assert_refuses("the offsets are lost");
}

#[test]
fn a_compacted_manifest_is_reported_as_unknown() {
    let mut writer = Writer::new();
    writer.run(Commits, Reversed);
    writer.run(Commits, Reversed);
    writer.log(&copy().at).compact(i64::MAX, true);
    let unknown = writer.repair(IfUnknown::Stop).unwrap().unknown;
    assert_eq!(
        unknown,
        ["transaction 0 (retention or compaction has removed the evidence)"]
    );
}

#[test]
fn a_repaired_commit_stays_repaired_after_compaction() {
    let mut writer = Writer::new();
    writer.run(Commits, Reversed);
    assert_eq!(writer.problems(IfUnknown::Stop), "");
    // Another task's manifest has listed a later offset, and is replaced itself.
    let commit = Some(writer.log(&copy().at).append(record("in:0", ""), None));
    let (offset, mut text) = writer.broker.committed(&input()).cloned().unwrap();
    offsets::edit(&mut text, |metadata| {
        CommitMarks { commit, checked: 0 }.add_to(metadata)
    });
    writer.broker.set_committed(&input(), Some((offset, text)));
    writer.log(&copy().at).compact(i64::MAX, true);
    let survey = Survey::of_group(&copy(), &mut writer.logs()).unwrap();
    assert_eq!(
        Vec::from_iter(survey.commits.iter().map(Commit::is_committed)),
        [true, true]
    );
    assert_eq!(survey.torn().count(), 0);
}

#[test]
fn a_commit_whose_input_was_repeated_is_not_written_again() {
    let mut writer = Writer::with_torn_second_commit();
    writer.restart().unwrap();
    writer.commit(Vec::new(), Written);
    assert!(writer.problems(IfUnknown::Stop).contains("was processed again"));
    assert_eq!(writer.visible(), ["0"]);
}

#[test]
fn state_that_another_producer_built_on_is_not_called_exact() {
    let mut writer = Writer::to(CHANGELOG);
    writer.run(Commits, Reversed);
    writer.restart().unwrap();
    writer.commit(Vec::new(), Written);
    assert!(writer.problems(IfUnknown::Stop).contains("without the aborted rows"));
}

#[test]
fn records_that_may_not_be_read_are_not_given_up() {
    let mut writer = Writer::with_torn_second_commit();
    writer.logs().deny_read(["out"]);
    writer.assert_refuses("outcome in out-0 is unknown");
    writer.repair(IfUnknown::Write).unwrap_err();
    writer.logs().deny_read([]);
    assert_eq!(writer.problems(IfUnknown::Stop), "");
    assert_eq!(writer.visible(), ["0", "1"]);
}

#[test]
fn only_the_records_below_the_log_start_count_as_deleted() {
    let mut writer = Writer::new();
    writer.commit(["a", "b", "c"].map(|key| record(key, key)).into(), Reversed);
    writer.log(&writer.out.clone()).delete_before(1);
    assert_eq!(
        writer.problems(IfUnknown::Stop),
        "1 of its records in out-0 are already deleted"
    );
    assert_eq!(writer.visible(), ["b", "c"]);
}

#[test]
fn newer_records_of_a_key_are_kept_or_reported() {
    let torn = |topic| {
        let mut writer = Writer::to(topic);
        writer.run(Commits, Reversed);
        writer.run(Commits, Written);
        writer
    };
    let mut writer = torn("table");
    assert_eq!(writer.problems(IfUnknown::Stop), "");
    assert_eq!(writer.visible(), ["1"]);
    let mut writer = torn("table");
    writer.broker.set_committed(&writer.out, Some((0, String::new())));
    assert!(writer.problems(IfUnknown::Stop).contains("arrive late"));
    assert_eq!(writer.visible(), ["1"]);
    let mut writer = torn("out");
    assert_eq!(writer.repair(IfUnknown::Stop).unwrap().torn[0].reordered, ["out-0"]);
    assert_eq!(writer.visible(), ["1", "0"]);
    torn("secret").assert_refuses("if secret-0 is compacted");
    assert!(
        torn("app-x-repartition")
            .problems(IfUnknown::Stop)
            .contains("arrive late")
    );
}

#[test]
fn records_that_a_downstream_task_has_passed_are_late() {
    let source = SourceTime {
        time_ms: 10,
        writer: TaskId::new(0, 0),
    };
    let header = source.encode();
    for (topic, time_ms, commit, is_late) in [
        ("app-next-repartition", 10, Some(1), true),
        ("app-next-repartition", 10, None, true),
        ("app-next-repartition", 9, Some(1), false),
        ("app-previous-repartition", 10, Some(0), false),
        ("app-torn-repartition", 10, Some(1), false),
    ] {
        let mut writer = Writer::to("app-torn-repartition");
        let mut aborted = record("key", "0");
        aborted.headers = Headers::from_iter([(SOURCE_TIME_HEADER, Some(header.as_slice()))]);
        writer.commit(vec![aborted], Reversed);
        let mut metadata = CommitMetadata::default();
        metadata.set_progress(TaskProgress {
            time_ms,
            rank: 0,
            watermark_ms: time_ms,
            timer_ms: i64::MAX,
            highest_ms: time_ms,
            out_of_order: 0,
        });
        let key = (SourceTime { time_ms, ..source }, 0);
        metadata.set_cursor(Cursor { read_to: 1, key }, 1);
        metadata.mark_copied(copy().id);
        CommitMarks { commit, checked: 0 }.add_to(&mut metadata);
        let committed = Some((1, metadata.encode().unwrap()));
        writer.broker.set_committed(&TopicPartition::new(topic, 1), committed);
        let problems = writer.problems(IfUnknown::Stop);
        assert_eq!(problems.contains("arrive late"), is_late, "{topic} at {time_ms}");
        assert_eq!(writer.visible(), ["0"]);
    }
}

#[test]
fn a_repaired_versioned_store_has_every_version() {
    let version = |key, value, timestamp_ms| LogRecord {
        timestamp_ms,
        ..record(key, value)
    };
    let mut writer = Writer::to(CHANGELOG);
    writer.commit(vec![version("eur", "1", 0)], Written);
    writer.commit(vec![version("eur", "2", 10), version("usd", "7", 10)], Reversed);
    writer.commit(vec![version("eur", "3", 20)], Written);
    assert_eq!(writer.problems(IfUnknown::Stop), "");
    // With the short history, the aborted versions start before it.
    for history_ms in [100, 6] {
        let mut state = writer.restore(StoreSpec::versioned("store", history_ms));
        let mut store = state.versioned(state.store_id("store").unwrap()).unwrap();
        for (key, time_ms, value) in [("eur", 15, "2"), ("eur", 20, "3"), ("usd", 20, "7")] {
            let found = store
                .get_as_of(key.as_bytes(), time_ms)
                .unwrap()
                .map(|version| version.value);
            assert_eq!(found.as_deref(), Some(value.as_bytes()), "{key} at {time_ms}");
        }
    }
}

#[test]
fn a_repaired_row_pack_overwrites_no_newer_row() {
    let pack = |keys: [&str; 2], value: &str| {
        let mut pack = RowPack::default();
        for key in keys {
            pack.push(PackedRow {
                key: key.as_bytes(),
                value: value.as_bytes(),
                timestamp_ms: 0,
                expires_ms: 100,
            });
        }
        let headers = Headers::from_iter([row_pack::HEADER]);
        LogRecord {
            headers,
            ..record(pack.key(), pack.value())
        }
    };
    let mut writer = Writer::to(CHANGELOG);
    writer.commit(vec![pack(["a", "b"], "aborted"), record("c", "aborted")], Reversed);
    writer.commit(vec![record("b", "amended"), pack(["c", "d"], "packed")], Written);
    writer.commit(vec![record("d", "amended")], Written);
    assert_eq!(writer.problems(IfUnknown::Stop), "");
    let mut state = writer.restore(StoreSpec::expiring("store", 100));
    let store = state.expiring(state.store_id("store").unwrap()).unwrap();
    for (key, value) in [("a", "aborted"), ("b", "amended"), ("c", "packed"), ("d", "amended")] {
        let mut found = Vec::new();
        store
            .get(key.as_bytes(), &mut |row| found = row.unwrap().0.to_vec())
            .unwrap();
        assert!(found.ends_with(value.as_bytes()), "{key}");
    }
}
