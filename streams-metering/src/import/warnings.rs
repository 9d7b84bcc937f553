//! Finds the effects of sorted commands that the author of their file may not expect.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use super::commands::{Entry, Kind};
use crate::Time;

/// An effect of a command that may not be meant.
#[derive(Clone, Copy)]
#[non_exhaustive]
pub enum OrderWarning {
    /// A cancellation implicitly withdraws the subscription from this time.
    Withdraws(Time),
    /// It replaces the subscription from this time, and no timestamps confirm their order.
    ReplacesSubscription(Time),
    /// The same for a cancellation.
    ReplacesCancellation(Time),
    /// A cancellation was moved before a subscription of the same instant, and no other one ends that.
    SwitchesPlan,
    /// A cancellation was moved after a subscription of the same instant.
    EndsAtStart,
    /// A cancellation precedes all subscriptions.
    EndsNothing,
    /// It repeats a command that cancels, replaces or withdraws, has no id, and would undo the commands in between.
    Repeats,
}

impl OrderWarning {
    /// Returns whether a subscription is withdrawn implicitly.
    #[must_use]
    pub fn is_withdrawal(self) -> bool {
        matches!(self, Self::Withdraws(_))
    }
}

impl fmt::Display for OrderWarning {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let effect: &str = match self {
            Self::Withdraws(start) => {
                return write!(
                    f,
                    "the cancellation also withdraws the subscription from {start}; if that is meant, set `replace_scheduled`"
                );
            }
            Self::Repeats => {
                return f.write_str(
                    "the command is refused because it repeats an earlier one; unless it is a retry, give it an `id`",
                );
            }
            Self::ReplacesSubscription(start) => &format!("the command replaces the subscription from {start}"),
            Self::ReplacesCancellation(end) => &format!("the command replaces the cancellation for {end}"),
            Self::SwitchesPlan => {
                "the cancellation ends only the old plan, and the one that starts at its time continues"
            }
            Self::EndsAtStart => "the cancellation ends the subscription that starts at its time",
            Self::EndsNothing => "the cancellation precedes every subscription, and ends none of them",
        };
        write!(
            f,
            "{effect}; if that is not meant, give the records timestamps in the intended order"
        )
    }
}

/// The commands that change a subscription's timeline, divided as the ledger does.
#[derive(Default)]
pub(super) struct Changes {
    /// Those that are not retries.
    pub(super) new: Vec<Entry>,
    /// The retries without an id, by the position of the last new command before them.
    repeated: BTreeMap<usize, Vec<Entry>>,
}

impl Changes {
    pub(super) fn of(sorted: &[Entry]) -> Self {
        let (mut changes, mut keys, mut has_subscription) = (Changes::default(), BTreeSet::new(), false);
        for entry in sorted {
            if !matches!(entry.kind, Kind::Subscribe | Kind::Cancel | Kind::Withdraw) {
                continue;
            }
            has_subscription |= entry.kind == Kind::Subscribe;
            // A command before the first subscription is rejected, so the ledger does not remember it.
            if !has_subscription
                || (entry.retry_key.is_none_or(|key| keys.insert(key)) && !changes.repeats_cancellation(entry))
            {
                changes.new.push(*entry);
            } else if !entry.has_id
                && let Some(last) = changes.new.last()
            {
                changes.repeated.entry(last.position).or_default().push(*entry);
            }
        }
        changes
    }

    /// Returns whether a cancellation without an id repeats an earlier one, and would end a subscription that was sent since.
    fn repeats_cancellation(&self, entry: &Entry) -> bool {
        let is_plain = |it: &Entry| it.kind == Kind::Cancel && it.retry_key.is_none() && it.time == entry.time;
        let mut since_first = self.new.iter().skip_while(|earlier| !is_plain(earlier));
        is_plain(entry) && since_first.any(|later| later.kind == Kind::Subscribe && later.time >= entry.time)
    }
}

/// Returns the warnings for the commands of one target, by their positions in the file.
pub(super) fn find(sorted: &[Entry]) -> BTreeMap<usize, Vec<OrderWarning>> {
    let changes = Changes::of(sorted);
    let (mut timeline, mut found) = (BTreeMap::<Time, Entry>::new(), BTreeMap::new());
    let mut rest = changes.new.as_slice();
    while let Some((entry, later)) = rest.split_first() {
        let mut warnings = Vec::new();
        if entry.kind == Kind::Cancel {
            warnings.extend(of_cancellation(entry, &timeline, later));
        }
        if entry.replaces || entry.kind == Kind::Cancel {
            let removed = timeline.split_off(&entry.time);
            let was_subscribed = timeline
                .values()
                .next_back()
                .is_some_and(|last| last.kind == Kind::Subscribe);
            for old in removed.values() {
                if old.time > entry.time
                    || (was_subscribed && entry.kind == Kind::Cancel && old.kind == Kind::Subscribe)
                {
                    warnings.extend(of_removal(entry, old, later.first()));
                }
            }
        }
        if entry.kind != Kind::Withdraw {
            timeline.insert(entry.time, *entry);
        }
        if !warnings.is_empty() {
            found.insert(entry.position, warnings);
        }
        for repeated in changes.repeated.get(&entry.position).into_iter().flatten() {
            if would_change(repeated, &timeline) {
                found.insert(repeated.position, vec![OrderWarning::Repeats]);
            }
        }
        rest = later;
    }
    found
}

/// Returns whether a command that replaces or withdraws would change a timeline.
fn would_change(entry: &Entry, timeline: &BTreeMap<Time, Entry>) -> bool {
    let Some((time, last)) = timeline.range(entry.time..).next_back() else {
        return entry.kind != Kind::Withdraw;
    };
    match entry.kind {
        Kind::Cancel => *time > entry.time || last.kind != Kind::Cancel,
        _ => last.retry_key != entry.retry_key,
    }
}

fn of_cancellation(entry: &Entry, timeline: &BTreeMap<Time, Entry>, later: &[Entry]) -> Option<OrderWarning> {
    if timeline.is_empty() && later.iter().any(|next| next.kind == Kind::Subscribe) {
        return Some(OrderWarning::EndsNothing);
    }
    if entry.switches_to(later.first()) {
        let next = later.first()?;
        let was_moved = next.position < entry.position && !next.is_written_after(entry);
        return (was_moved && later.iter().all(|next| next.kind != Kind::Cancel)).then_some(OrderWarning::SwitchesPlan);
    }
    let start = timeline.get(&entry.time).filter(|old| old.kind == Kind::Subscribe)?;
    (entry.position < start.position && !entry.is_written_after(start)).then_some(OrderWarning::EndsAtStart)
}

fn of_removal(entry: &Entry, removed: &Entry, next: Option<&Entry>) -> Option<OrderWarning> {
    let is_confirmed = entry.is_written_after(removed);
    if !entry.replaces && !entry.switches_to(next) {
        // It is ordinary to withdraw a change that has not taken effect yet.
        let was_scheduled = is_confirmed && entry.timestamp <= Some(removed.time);
        return (removed.kind == Kind::Subscribe && !was_scheduled).then_some(OrderWarning::Withdraws(removed.time));
    }
    match removed.kind {
        _ if is_confirmed || entry.kind == Kind::Withdraw => None,
        Kind::Subscribe => Some(OrderWarning::ReplacesSubscription(removed.time)),
        _ => Some(OrderWarning::ReplacesCancellation(removed.time)),
    }
}
