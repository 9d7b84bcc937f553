//! The times for which sorted commands subscribe each customer.

use std::collections::BTreeMap;
use std::ops::Range;

use super::commands::{Entry, Kind, Name};
use super::warnings::Changes;
use crate::Time;
use crate::digest::digest;

/// The subscribed times by customer. Where only the ledger knows a command's effect, the time counts as subscribed.
#[derive(Default)]
pub struct Coverage(BTreeMap<Name, Vec<Range<Time>>>);

impl Coverage {
    /// Adds the sorted commands of one subscription.
    pub(super) fn add(&mut self, sorted: &[Entry]) {
        let (mut timeline, mut has_subscribed) = (BTreeMap::new(), false);
        for entry in Changes::of(sorted).new {
            has_subscribed |= entry.kind == Kind::Subscribe;
            if entry.replaces || entry.kind == Kind::Cancel {
                let removed = timeline.split_off(&entry.time);
                // A `withdraw` without a time keeps the entry of its own instant.
                if entry.kind == Kind::Withdraw && removed.get(&entry.time) == Some(&Kind::Subscribe) {
                    timeline.insert(entry.time, Kind::Subscribe);
                }
            }
            if entry.kind == Kind::Cancel && entry.replaces {
                while let Some(postponed) = timeline.last_entry().filter(|last| *last.get() == Kind::Cancel) {
                    postponed.remove();
                }
            }
            // One for the running plan withdraws a scheduled end. The plans are not known here.
            if entry.kind == Kind::Subscribe
                && (entry.has_id || !timeline.contains_key(&entry.time))
                && timeline
                    .range(..=entry.time)
                    .next_back()
                    .is_some_and(|(_, kind)| *kind == Kind::Subscribe)
                && let Some(written) = entry.timestamp
            {
                let mut later = timeline.range(entry.time.just_after()..);
                if later.all(|(time, kind)| *kind == Kind::Cancel && *time > written) {
                    timeline.split_off(&entry.time.just_after());
                }
            }
            if has_subscribed && entry.kind != Kind::Withdraw {
                timeline.insert(entry.time, entry.kind);
            }
        }
        let Some(first) = sorted.first() else { return };
        let ends = timeline.keys().skip(1).chain([&Time::MAX]);
        for ((start, kind), end) in timeline.iter().zip(ends) {
            if *kind == Kind::Subscribe {
                self.0.entry(first.customer).or_default().push(*start..*end);
            }
        }
    }

    /// Adds the times of other commands.
    pub fn extend(&mut self, other: Coverage) {
        for (customer, ranges) in other.0 {
            self.0.entry(customer).or_default().extend(ranges);
        }
    }

    /// Returns whether a subscription of the customer covers `time`.
    #[must_use]
    pub fn covers(&self, customer: &str, time: Time) -> bool {
        let mut ranges = self.0.get(&digest([customer])).into_iter().flatten();
        ranges.any(|range| range.contains(&time))
    }
}
