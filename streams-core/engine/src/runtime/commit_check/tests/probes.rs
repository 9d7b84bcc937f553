//! Finding torn commits, and nothing else.

use super::*;
use crate::membership::codec::probe::LogSlice;
use crate::runtime::commit_check::commit::Unknown;

#[test]
fn a_torn_commit_is_found_between_whole_and_aborted_ones() {
    let mut writer = Writer::new();
    writer.run(Abort, Written);
    writer.run(Commits, Written);
    writer.run(Commits, Reversed);
    writer.run(Abort, Written);
    writer.run(Commits, Written);
    let expected = "transaction 6 of app-1 is committed in app-committed-offsets-0; aborted in out-0";
    assert_eq!(writer.torn(), [expected]);
}

#[test]
fn compacted_aborted_records_are_not_reported_as_a_torn_commit() {
    let mut writer = Writer::new();
    writer.run(Commits, Written);
    writer.run(Abort, Written);
    // The cleaner removes the records, the marker and the entry of the index.
    let log = writer.log(&writer.out.clone());
    log.truncate(2);
    for _ in 0..3 {
        log.append(record("other", "other"), None);
    }
    assert_eq!(writer.torn(), [""; 0]);
}

#[test]
fn an_empty_marker_has_an_unknown_outcome() {
    let mut writer = Writer::new();
    writer.run(Abort, Written);
    let out = writer.out.clone();
    let mut slice = logs::fetch_one(&mut writer.logs(), &out, 1, Reach::All).unwrap();
    let end = |slice: &LogSlice| probe::marker_end(slice, &slice.log.batches[0]);
    assert_eq!(end(&slice), Some(End::Aborted));
    slice.empty_markers.push(1);
    assert_eq!(end(&slice), Some(End::Unknown(Unknown::Deleted)));
}

#[test]
fn offsets_from_before_another_owners_commit_raise_no_alarm() {
    let mut writer = Writer::new();
    writer.run(Commits, Written);
    let stale = [(input(), writer.broker.committed(&input()).cloned())];
    writer.run(Commits, Written);
    let logs = &mut MemoryTransactions(&mut writer.broker);
    let (survey, unanswered) = writer.checks.survey_start(&stale, logs).unwrap();
    assert_eq!(survey.torn().count(), 0);
    assert_eq!(unanswered.unwrap().to_string(), "the offsets have changed");
}

#[test]
fn a_torn_commit_is_found_behind_another_producers_open_transaction() {
    let mut writer = Writer::new();
    writer.prepare(vec![record("key", "0")]);
    writer.open_other();
    writer.end(Commits, Reversed);
    assert_eq!(writer.torn().len(), 1);
}

#[test]
fn only_an_input_with_records_is_searched_far_back() {
    let mut writer = Writer::new();
    writer.broker.create_topic("in", 1);
    writer.faulty = vec![None];
    writer.run(Commits, Reversed);
    writer.send(&copy().at, vec![record("other:0", ""); 1_500]);
    let manifests = |writer: &mut Writer| {
        let offsets = Offsets::of_inputs(&[(input(), None)], &copy());
        Survey::read(&copy(), offsets, &mut writer.logs())
            .unwrap()
            .commits
            .len()
    };
    assert_eq!(manifests(&mut writer), 0);
    writer.send(&input(), vec![record("", "")]);
    assert_eq!(manifests(&mut writer), 1);
}

#[test]
fn an_output_recreated_while_running_raises_no_alarm() {
    for (first, second) in [(Commits, Abort), (Abort, Commits)] {
        let mut writer = Writer::new();
        writer.run(first, Written);
        writer.logs().recreate("out");
        writer.run(second, Written);
        assert_eq!(writer.torn(), [""; 0]);
        assert!(!writer.check_after(REFRESH_MS));
        writer.run(Commits, Reversed);
        assert!(writer.check_after(CHECK_MS));
    }
}

#[test]
fn a_recreated_output_raises_no_alarm_without_topic_ids() {
    for (first, second) in [(Commits, Abort), (Abort, Commits)] {
        let mut writer = Writer::new();
        writer.checks.topic_ids.clear();
        writer.run(first, Written);
        writer.logs().recreate("out");
        writer.restart().unwrap();
        writer.run(second, Written);
        assert_eq!(writer.torn(), [""; 0]);
    }
}

#[test]
fn granting_read_turns_the_check_on() {
    let mut writer = Writer::new();
    writer.logs().deny_read(["out"]);
    writer.run(Commits, Written);
    for _ in 0..2 {
        assert!(!writer.check_after(REFRESH_MS));
        assert_eq!(Vec::from_iter(writer.checks.status(0).skipped.into_keys()), ["out"]);
    }
    writer.logs().deny_read([]);
    assert!(!writer.check_after(REFRESH_MS));
    assert_eq!(writer.checks.status(0), CheckStatus::default());
    writer.run(Commits, Reversed);
    assert!(writer.check_after(CHECK_MS));
}

#[test]
fn an_unreadable_manifest_is_reported_and_stops_no_start() {
    let mut writer = Writer::new();
    writer
        .log(&copy().at)
        .append(record("manifest in-0:0:delta", [1, 9]), None);
    let logs = &mut MemoryTransactions(&mut writer.broker);
    let (survey, unanswered) = writer.checks.survey_start(&[(input(), None)], logs).unwrap();
    assert_eq!(unanswered, None);
    assert!(survey.skipped()["app-committed-offsets"].contains("version 9"));
}

#[test]
fn failing_checks_show_their_age_and_cause() {
    let mut writer = Writer::new();
    writer.run(Commits, Reversed);
    writer.logs().set_down(true);
    assert!(!writer.check_after(70_000));
    let status = writer.checks.status(writer.now_ms);
    assert_eq!(status.oldest_ms, 70_000);
    assert!(status.cause.unwrap().contains("no leader"));
    writer.logs().set_down(false);
    assert!(writer.check_after(CHECK_MS));
}

#[test]
fn unchecked_commits_have_a_limit() {
    let mut writer = Writer::new();
    for _ in 0..=unchecked::MAX_UNCHECKED {
        writer.run(Commits, Written);
    }
    assert_eq!(writer.checks.unchecked.known().count(), 9_001);
    assert!(!writer.checks.unchecked.accounts_for(&writer.out));
}
