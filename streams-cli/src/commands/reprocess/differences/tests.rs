//! Tests which results differ, and which differences are verified.

use super::Origin::{Live, LiveAndNew, Recomputed};
use super::*;

/// Compares records of one key between the times 10 and 20. Each has a time and a value, which is empty for a delete.
fn compare(kind: ResultKind, window: Option<Span>, records: &[(Origin, i64, &str)]) -> (Vec<String>, Counts) {
    compare_with(Doubts::default(), kind, window, records)
}

fn compare_with(
    doubts: Doubts,
    kind: ResultKind,
    window: Option<Span>,
    records: &[(Origin, i64, &str)],
) -> (Vec<String>, Counts) {
    let selection = Selection {
        kind,
        times: 10..20,
        saved_ms: None,
        doubts,
    };
    let (mut slots, mut counts) = (Slots::default(), Counts::default());
    let slot = Slot {
        window,
        key: "ann".to_owned(),
        time_ms: None,
    };
    for (origin, time_ms, value) in records.iter().copied().filter(|_| selection.may_include(&slot)) {
        let value = (!value.is_empty()).then(|| value.to_owned());
        let is_update = kind == ResultKind::Updates;
        slots.add(Entry {
            slot: slot.clone(),
            origin,
            time_ms,
            value,
            is_update,
        });
    }
    let text = |it: Difference| match it.doubt {
        Some(doubt) => format!("{doubt:?}"),
        None => format!("{}>{}", it.live.unwrap_or_default(), it.recomputed.unwrap_or_default()),
    };
    let differences = slots.compare(&selection, &mut counts).into_iter().map(text).collect();
    (differences, counts)
}

fn window(start_ms: i64, end_ms: i64) -> Option<Span> {
    Some(Span {
        start_ms,
        end_ms: Some(end_ms),
    })
}

#[test]
fn only_the_last_update_counts_and_a_delete_leaves_no_result() {
    let updates = |records| compare(ResultKind::Updates, None, records);
    let same = updates(&[(Live, 1, "1"), (Live, 11, "2"), (Live, 25, "3"), (Recomputed, 25, "3")]);
    assert_eq!(
        same,
        (
            Vec::new(),
            Counts {
                equal: 1,
                ..Counts::default()
            }
        )
    );
    assert_eq!(
        updates(&[(Live, 11, "2"), (Live, 12, "3"), (Recomputed, 12, "2")]).0,
        ["3>2"]
    );
    assert_eq!(
        updates(&[(Live, 11, "2"), (Live, 12, "")]),
        (Vec::new(), Counts::default())
    );
    assert_eq!(
        updates(&[(Live, 11, "2"), (Recomputed, 11, "2"), (Recomputed, 12, "")]).0,
        ["2>"]
    );
}

#[test]
fn every_final_result_counts_so_a_duplicate_is_a_difference() {
    let finals = |records| compare(ResultKind::Events, window(10, 20), records).0;
    assert_eq!(
        finals(&[(Live, 11, "7"), (Live, 11, "7"), (Recomputed, 12, "7")]),
        ["7>"]
    );
    assert_eq!(
        finals(&[
            (Live, 11, "a"),
            (Live, 11, "b"),
            (Recomputed, 11, "c"),
            (Recomputed, 11, "a")
        ]),
        ["b>c"]
    );
    assert_eq!(finals(&[(Recomputed, 11, "7")]), [">7"]);
}

#[test]
fn a_window_is_compared_if_it_overlaps_the_range() {
    let found = |start_ms, end_ms| {
        let records = [(Live, start_ms, "1"), (Recomputed, start_ms, "2")];
        compare(ResultKind::Events, window(start_ms, end_ms), &records).0.len()
    };
    assert_eq!(
        [found(0, 10), found(0, 11), found(10, 10), found(19, 30), found(20, 30)],
        [0, 1, 1, 1, 0]
    );
}

#[test]
fn results_of_unknown_windows_do_not_cancel_each_other() {
    let finals = |records| compare(ResultKind::Events, None, records).0;
    assert_eq!(
        finals(&[(Live, 5, "7"), (Live, 15, "9"), (Recomputed, 15, "7")]),
        ["9>7"]
    );
    assert_eq!(finals(&[(Live, 9, "7"), (Recomputed, 15, "8")]), ["7>8"]);
}

#[test]
fn a_result_that_the_application_changes_during_the_comparison_is_not_verified() {
    let updates = |time_ms, last| {
        compare(
            ResultKind::Updates,
            None,
            &[(LiveAndNew, time_ms, last), (Recomputed, 11, "2")],
        )
    };
    let (found, counts) = updates(12, "3");
    assert_eq!(found, ["Unsettled"]);
    assert_eq!((counts.unverified, counts.different()), (1, 0));
    assert_eq!(updates(12, "2").0, ["Unsettled"]);
    assert_eq!(updates(11, "2").1.equal, 1);
}

const MISSING: &[(Origin, i64, &str)] = &[(Recomputed, 11, "7")];
const CHANGED: &[(Origin, i64, &str)] = &[(Live, 11, "107"), (Recomputed, 11, "7")];

/// Returns the findings for a missing and for a changed final result.
fn invoices(doubts: Doubts) -> Vec<String> {
    let found = |records| compare_with(doubts, ResultKind::Events, window(10, 20), records).0;
    [found(MISSING), found(CHANGED)].concat()
}

#[test]
fn a_lagging_application_can_still_issue_or_revise_a_result() {
    let mut doubts = Doubts {
        is_lagging: true,
        ..Doubts::default()
    };
    assert_eq!(invoices(doubts), ["Lagging", "107>7"]);
    doubts.is_replaceable = true;
    assert_eq!(invoices(doubts), ["Lagging", "Lagging"]);
}

#[test]
fn a_result_or_a_revision_that_may_have_been_removed_is_not_missing() {
    let removed = |removed_ms, revisions_removed_ms| {
        invoices(Doubts {
            removed_ms,
            revisions_removed_ms,
            ..Doubts::default()
        })
    };
    assert_eq!(removed(Some(10), None), ["Removed", "107>7"]);
    assert_eq!(removed(None, Some(10)), ["Removed", "Removed"]);
    assert_eq!(removed(Some(9), Some(9)), [">7", "107>7"]);
}

#[test]
fn a_record_that_only_the_run_lacks_affects_the_results_from_its_time_on() {
    let dropped = |time_ms| Doubts {
        dropped_ms: Some(time_ms),
        ..Doubts::default()
    };
    assert_eq!(invoices(dropped(19)), ["Dropped", "Dropped"]);
    assert_eq!(invoices(dropped(20)), [">7", "107>7"]);
    assert_eq!(
        compare_with(dropped(25), ResultKind::Updates, None, CHANGED).0,
        ["Dropped"]
    );
    let deleted = Doubts {
        has_other_input: true,
        ..Doubts::default()
    };
    assert_eq!(invoices(deleted), ["Input", "Input"]);
}
