//! The order of the commands for one subscription or one grant.

use std::collections::{BTreeMap, BTreeSet};

use super::commands::{Entry, Kind};
use crate::Time;

/// Sorts the commands of one target, which are in the order of their file.
pub(super) fn sort(entries: &mut [Entry]) {
    if entries.iter().all(|entry| entry.timestamp.is_some()) {
        entries.sort_by_key(|entry| entry.timestamp);
    }
    if let Some(index) = entries.iter().position(|entry| entry.kind == Kind::Grant) {
        // A grant can be revoked before its start.
        entries.swap(0, index);
        return;
    }
    constrain(entries);
    let is_same_run = |a: &Entry, b: &Entry| !a.is_barrier && !b.is_barrier;
    let looks_reversed = looks_reversed(entries);
    for run in entries.chunk_by_mut(is_same_run) {
        run.sort_by_key(|entry| entry.order);
    }
    if looks_reversed || !entries.is_sorted_by_key(|entry| entry.position) {
        let mut is_subscribed = false;
        for tied in entries.chunk_by_mut(|a, b| is_same_run(a, b) && a.order == b.order) {
            is_subscribed = break_tie(tied, is_subscribed);
        }
    }
}

/// Keeps those commands behind earlier lines that make sense only there.
fn constrain(entries: &mut [Entry]) {
    let starts = entries.iter().filter(|entry| entry.kind == Kind::Subscribe);
    let first_start = starts.map(|entry| entry.time).min();
    let (mut listed_start, mut highest) = (None::<Time>, (Time(0), Time(0)));
    for entry in entries {
        match (entry.kind, listed_start) {
            (Kind::Subscribe, _) => listed_start = Some(entry.time.min(listed_start.unwrap_or(Time::MAX))),
            // Nothing runs at its time, so it can only be meant to withdraw.
            (Kind::Cancel, Some(start)) if entry.time < start && Some(entry.time) <= first_start => {
                entry.is_barrier = true;
            }
            // It applies to a whole period, including the changes after the time that it names.
            (Kind::Rerate, Some(start)) if start <= entry.time => entry.order = entry.order.max(highest),
            _ => {}
        }
        highest = highest.max(entry.order);
    }
}

/// Returns whether the file's order leaves a command without a subscription.
fn looks_reversed(entries: &[Entry]) -> bool {
    let ends_twice = |three: &[Entry]| {
        matches!(three, [start, end, next]
            if [start.kind, end.kind, next.kind] == [Kind::Subscribe, Kind::Cancel, Kind::Cancel]
                && start.time == end.time && end.time < next.time && !next.is_barrier)
    };
    entries.first().is_some_and(|first| first.kind != Kind::Subscribe) || entries.windows(3).any(ends_twice)
}

/// Orders the commands of one instant: a subscription can start, end, start again and be re-rated. Returns whether one is in
/// force afterwards.
fn break_tie(tied: &mut [Entry], was_subscribed: bool) -> bool {
    let first = tied
        .iter()
        .find(|entry| entry.kind == Kind::Subscribe && !was_subscribed);
    let first = first.map(|entry| entry.position);
    tied.sort_by_key(|entry| (Some(entry.position) != first, entry.kind));
    let last = tied.iter().rfind(|entry| entry.kind != Kind::Rerate);
    last.map_or(was_subscribed, |entry| entry.kind != Kind::Cancel)
}

/// Dates each cancellation that replaces others, and has no timestamp, before the last change. It then postpones an earlier one.
/// Returns whether there was any.
pub(super) fn date_postponements(entries: &mut [Entry]) -> bool {
    let (mut previous, mut has_any) = (Time::MAX, false);
    for entry in entries.iter_mut().filter(|entry| entry.kind != Kind::Rerate) {
        if entry.kind == Kind::Cancel && entry.replaces && entry.is_movable {
            (entry.due, has_any) = (entry.due.min(previous), true);
        }
        previous = entry.due;
    }
    has_any
}

/// Returns the starts of the subscriptions that cancellations withdraw without saying so, by the positions of those cancellations.
pub(super) fn implicit_withdrawals(sorted: &[Entry]) -> BTreeMap<usize, Vec<Time>> {
    let (mut timeline, mut ids, mut found) = (BTreeMap::new(), BTreeSet::new(), BTreeMap::new());
    for (index, entry) in sorted.iter().enumerate() {
        let is_change = matches!(entry.kind, Kind::Subscribe | Kind::Cancel | Kind::Withdraw);
        if !is_change || entry.id.is_some_and(|id| !ids.insert(id)) {
            continue;
        }
        if entry.replaces {
            timeline.split_off(&entry.time);
        } else if entry.kind == Kind::Cancel {
            let mut removed = timeline.split_off(&entry.time);
            let was_subscribed = timeline.values().next_back() == Some(&Kind::Subscribe);
            removed.retain(|start, kind| *kind == Kind::Subscribe && (was_subscribed || *start > entry.time));
            // It is ordinary to withdraw a change that has not taken effect yet.
            removed.retain(|start, _| entry.timestamp.is_none_or(|written| *start < written));
            // To cancel and subscribe at one instant is another way to replace what is scheduled.
            let next = sorted.get(index + 1).map(|next| (next.kind, next.time));
            if !removed.is_empty() && next != Some((Kind::Subscribe, entry.time)) {
                found.insert(entry.position, removed.into_keys().collect());
            }
        }
        if entry.kind != Kind::Withdraw {
            timeline.insert(entry.time, entry.kind);
        }
    }
    found
}
