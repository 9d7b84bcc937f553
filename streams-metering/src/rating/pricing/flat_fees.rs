//! Which tiers a count or a sum has reached, through changes of its price. The flat fee of each tier after the first is due
//! once.

use std::mem::discriminant;

use crate::{Decimal, Price, Tier};

#[derive(Default)]
pub(super) struct Reached<'a> {
    /// The last tiers, and which of them are reached. The first never is, because [`first_fees`](super::first_fees) charges it.
    tiers: &'a [Tier],
    pub(super) flags: Vec<bool>,
    /// The price of the last run, if it had one.
    price: Option<&'a Price>,
    /// The usage before the first run had a price without tiers.
    pub(super) began_without_tiers: bool,
    /// The tier whose fee a volume price has charged. It has only one, even if another plan moves its tiers.
    volume_tier: Option<usize>,
}

/// Returns the total above which each tier starts.
fn starts(tiers: &[Tier]) -> Vec<Option<&Decimal>> {
    let ends = tiers.iter().map(|tier| tier.up_to.as_ref());
    [None].into_iter().chain(ends).take(tiers.len()).collect()
}

impl<'a> Reached<'a> {
    /// Continues under another price, with `units` used. A tier is the same as an earlier one with its start, or else its position.
    pub(super) fn change(&mut self, price: &'a Price, units: &Decimal) {
        let previous = self.price.replace(price);
        if previous.map(discriminant) != Some(discriminant(price)) {
            self.volume_tier = None;
        }
        let Some(tiers) = price.tiers() else { return };
        let lacked_tiers = previous.map_or(self.began_without_tiers, |it| it.tiers().is_none());
        let (old, new) = (starts(self.tiers), starts(tiers));
        let is_reached = |(position, start): (usize, &Option<&Decimal>)| {
            let moved = || {
                old.get(position)
                    .is_some_and(|start| !new.contains(start))
                    .then_some(position)
            };
            let same = old.iter().position(|old| old == start).or_else(moved);
            // A tier that usage has passed while it did not exist is free.
            let is_free = start.is_some_and(|start| units > start && (same.is_none() || lacked_tiers));
            is_free || same.and_then(|same| self.flags.get(same)) == Some(&true)
        };
        (self.flags, self.tiers) = (new.iter().enumerate().map(is_reached).collect(), tiers);
    }

    /// Notes that the running total has reached `units` on its way to `total`.
    pub(super) fn reach(&mut self, units: &Decimal, total: &Decimal) {
        let [reached, last] = [units, total].map(|units| Tier::index(self.tiers, units));
        match self.price {
            Some(Price::Graduated(_)) => {}
            Some(Price::Volume(tiers)) if reached >= last && self.volume_tier.is_none() => {
                let is_new = self.flags.get(last) == Some(&false);
                let has_fee = is_new && tiers.get(last).is_some_and(|tier| !tier.flat.is_zero());
                self.volume_tier = has_fee.then_some(last);
            }
            _ => return,
        }
        for flag in self.flags.iter_mut().skip(1).take(reached.min(last)) {
            *flag = true;
        }
    }

    /// Returns whether the fee of the first tier applies to this total.
    pub(super) fn is_in_first_tier(&self, total: &Decimal) -> bool {
        match self.price {
            Some(Price::Volume(tiers)) => Tier::index(tiers, total) == 0 && self.volume_tier.unwrap_or(0) == 0,
            _ => true,
        }
    }
}
