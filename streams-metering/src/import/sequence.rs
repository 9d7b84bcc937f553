//! The order of the commands for one subscription or one grant.

use super::commands::{Entry, Kind};
use crate::Time;

/// Sorts the commands of one target, which are in the order of their file.
pub(super) fn sort(entries: &mut [Entry]) {
    sort_dated(entries);
    if let Some(index) = entries.iter().position(|entry| entry.kind == Kind::Grant) {
        // A grant can be revoked before its start.
        entries.swap(0, index);
        return;
    }
    let listed = Vec::from_iter(entries.iter().map(|entry| entry.position));
    constrain(entries);
    sort_by_time(entries);
    restore_timestamp_order(entries);
    let has_moved = entries.iter().map(|entry| entry.position).ne(listed);
    break_ties(entries, has_moved);
}

/// Sorts the commands that have timestamps. The others keep their places.
fn sort_dated(entries: &mut [Entry]) {
    let mut dated = Vec::from_iter(entries.iter().copied().filter(|entry| entry.timestamp.is_some()));
    dated.sort_by_key(|entry| entry.timestamp);
    for (place, entry) in entries.iter_mut().filter(|entry| entry.timestamp.is_some()).zip(dated) {
        *place = entry;
    }
}

/// Marks the commands that make sense only after the earlier lines, and those that make no sense where they are.
fn constrain(entries: &mut [Entry]) {
    let starts = entries.iter().filter(|entry| entry.kind == Kind::Subscribe);
    let first_start = starts.map(|entry| entry.time).min();
    let (mut lowest_start, mut highest_start) = (Time::MAX, Time(0));
    let (mut previous, mut highest, mut is_in_order) = (Time(0), Time(0), true);
    let mut rest = entries;
    while let Some((entry, later)) = rest.split_first_mut() {
        entry.is_orphan = entry.kind != Kind::Subscribe && lowest_start == Time::MAX;
        match entry.kind {
            Kind::Subscribe => {
                lowest_start = lowest_start.min(entry.time);
                highest_start = highest_start.max(entry.time);
            }
            Kind::Cancel if !entry.is_orphan => {
                let precedes_all = entry.time < lowest_start && Some(entry.time) <= first_start;
                let is_between = lowest_start <= entry.time && entry.time < highest_start;
                entry.is_barrier |= precedes_all || (is_in_order && is_between && entry.switches_to(later.first()));
            }
            // It applies to a whole period, including the changes after the time that it names.
            Kind::Rerate if lowest_start <= entry.time => entry.sort_time = entry.time.max(highest),
            Kind::Rerate => entry.sort_time = entry.time.max(entry.timestamp.unwrap_or_default()).just_after(),
            _ => {}
        }
        is_in_order &= !entry.is_orphan && (entry.is_barrier || previous <= entry.sort_time);
        previous = entry.sort_time;
        highest = highest.max(previous);
        rest = later;
    }
}

/// Sorts by effective times. Only orphans cross a barrier.
fn sort_by_time(entries: &mut [Entry]) {
    for run in entries.chunk_by_mut(|a, b| !a.is_barrier && !b.is_barrier && a.is_orphan == b.is_orphan) {
        run.sort_by_key(|entry| entry.sort_time);
    }
    // With ascending keys, the orphans and the others are merged without changing the order of either.
    let (mut highest, mut lowest) = (Time(0), Time::MAX);
    for orphan in entries.iter_mut().filter(|entry| entry.is_orphan) {
        highest = highest.max(orphan.sort_time);
        orphan.sort_time = highest;
    }
    for entry in entries.iter_mut().rev().filter(|entry| !entry.is_orphan) {
        lowest = lowest.min(entry.sort_time);
        entry.sort_time = lowest;
    }
    entries.sort_by_key(|entry| entry.sort_time);
}

/// Lets timestamps overrule effective times. If that leaves a command without one several possible places, its line decides.
fn restore_timestamp_order(entries: &mut [Entry]) {
    let ranked = entries.iter().copied().enumerate();
    let (mut dated, mut undated): (Vec<_>, Vec<_>) = ranked.partition(|(_, entry)| entry.timestamp.is_some());
    dated.sort_by_key(|(_, entry)| entry.timestamp);
    let (mut highest_ranks, mut highest) = (Vec::new(), 0);
    for (rank, _) in &dated {
        highest = highest.max(*rank);
        highest_ranks.push(highest);
    }
    let mut last_first = Vec::with_capacity(entries.len());
    for ((rank, entry), highest) in dated.into_iter().zip(highest_ranks).rev() {
        while let Some(&(other_rank, other)) = undated.last()
            && (other_rank > highest || (other_rank > rank && other.position > entry.position))
        {
            last_first.push(other);
            undated.pop();
        }
        last_first.push(entry);
    }
    let first = undated.into_iter().map(|(_, entry)| entry);
    for (place, entry) in entries.iter_mut().zip(first.chain(last_first.into_iter().rev())) {
        *place = entry;
    }
}

/// Orders the commands of each instant. A running subscription ends before the next one starts. If none runs and the lines
/// are out of order, the cancellation belongs to the subscription that starts then.
fn break_ties(entries: &mut [Entry], has_moved: bool) {
    let mut running = Time::MAX..Time::MAX;
    for tied in entries.chunk_by_mut(|a, b| a.time == b.time) {
        if tied.iter().any(|entry| running.contains(&entry.time)) {
            move_to_front(tied, Kind::Cancel);
        } else if has_moved || tied.iter().any(|entry| entry.is_orphan) {
            move_to_front(tied, Kind::Subscribe);
        }
        for entry in tied {
            match entry.kind {
                Kind::Subscribe => running = running.start.min(entry.time)..Time::MAX,
                Kind::Cancel => running.end = entry.time,
                Kind::Withdraw if entry.time <= running.end => running.end = Time::MAX,
                _ => {}
            }
        }
    }
}

/// Moves the first command of a kind to the front, unless a timestamp or a barrier prevents it.
fn move_to_front(tied: &mut [Entry], kind: Kind) {
    let index = tied.iter().position(|entry| entry.kind == kind);
    let Some(part) = index.and_then(|index| tied.get_mut(..=index)) else {
        return;
    };
    let Some((moved, others)) = part.split_last() else {
        return;
    };
    let can_cross = |other: &Entry| {
        !moved.is_written_after(other)
            && (other.is_orphan != moved.is_orphan || !(other.is_barrier || moved.is_barrier))
    };
    if others.iter().all(can_cross) {
        part.rotate_right(1);
    }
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
