//! Whether one price differs from another only in ways that make it cheaper.

use super::shape::FINEST;
use super::{Blocks, Price, Quantity, Tier, fill, tier_containing};
use crate::Decimal;

impl Price {
    /// Returns whether it differs from `other` at most in lower unit prices and more included units. Tiers above `most` do not count.
    pub(crate) fn is_at_most(&self, other: &Price, most: &Decimal) -> bool {
        match (self, other) {
            (Price::PerUnit(_) | Price::Graduated(_), Price::PerUnit(_) | Price::Graduated(_)) => {
                let [own, others] = [self, other].map(Price::as_tiers);
                // A flat fee must not come earlier either.
                let costs_no_more = |units: Decimal| {
                    let quantity = Quantity::of(units);
                    self.unchecked_amount(&quantity) <= other.unchecked_amount(&quantity)
                };
                are_tiers_at_most(&own, &others, most) && starts(&own, &others, most).into_iter().all(costs_no_more)
            }
            (Price::Volume(own), Price::Volume(others)) => are_tiers_at_most(own, others, most),
            (
                Price::Package { size, price, free },
                Price::Package {
                    size: other_size,
                    price: other_price,
                    free: other_free,
                },
            ) => size == other_size && price <= other_price && free >= other_free,
            (Price::GraduatedBlocks(own), Price::GraduatedBlocks(others))
            | (Price::VolumeBlocks(own), Price::VolumeBlocks(others)) => are_blocks_at_most(own, others, most),
            // Tallies know the cost of their events only under the bounds that were in force.
            _ if self.per_event().is_some() || other.per_event().is_some() => self == other,
            (Price::Percentage(own), Price::Percentage(others)) => {
                own.percent <= others.percent && own.per_event <= others.per_event
            }
            _ => false,
        }
    }

    fn as_tiers(&self) -> Vec<Tier> {
        match self {
            Price::PerUnit(price) => vec![Tier::above(price.clone())],
            _ => self.tiers().unwrap_or_default().to_vec(),
        }
    }
}

/// Returns the quantities up to `most` at which a tier of either price starts.
fn starts(own: &[Tier], others: &[Tier], most: &Decimal) -> Vec<Decimal> {
    let zero = Decimal::default();
    let limits = own.iter().chain(others).filter_map(|tier| tier.up_to.as_ref());
    let reached = limits.chain([&zero]).filter(|limit| *limit < most);
    reached.map(|limit| limit + &Decimal::unit(FINEST)).collect()
}

/// Returns the fee of the first tier, and of each other tier that has one, with the tier's index.
fn flat_fees(tiers: &[Tier]) -> impl Iterator<Item = (usize, &Decimal)> {
    let fees = tiers.iter().map(|tier| &tier.flat).enumerate();
    fees.filter(|(index, fee)| *index == 0 || !fee.is_zero())
}

fn are_tiers_at_most(own: &[Tier], others: &[Tier], most: &Decimal) -> bool {
    let reached = |tiers: &[Tier]| {
        flat_fees(tiers)
            .filter(|(index, _)| *index <= Tier::index(tiers, most))
            .count()
    };
    let compared = reached(own).max(reached(others));
    let [own_fees, other_fees] = [own, others].map(|tiers| flat_fees(tiers).take(compared).map(|(_, fee)| fee));
    let is_no_dearer = |units: &Decimal| {
        let [own, other] = [own, others].map(|tiers| tier_containing(tiers, units).map(|tier| &tier.unit));
        own <= other
    };
    own_fees.eq(other_fees) && starts(own, others, most).iter().all(is_no_dearer)
}

fn are_blocks_at_most(own: &[Blocks], others: &[Blocks], most: &Decimal) -> bool {
    let mut reached = 0;
    fill(others, most, |_, _| reached += 1);
    for (index, (own, other)) in own.iter().zip(others).take(reached).enumerate() {
        let [own_units, other_units] = [own, other].map(|it| it.max_blocks.as_ref().map(|count| count * &it.size));
        let is_no_worse = if index == 0 && own.price.is_zero() && other.price.is_zero() {
            own_units.is_none() || (other_units.is_some() && own_units >= other_units)
        } else {
            own.size == other.size && own_units == other_units && own.price <= other.price
        };
        if !is_no_worse {
            return false;
        }
    }
    true
}
