//! Where the steps of a price are, for changes from one price to another.

use std::ops::Range;

use super::{Blocks, Price, Quantity, fill, whole_blocks};
use crate::{Decimal, Rounding, RoundingMode};

/// No input has more decimal places.
pub(super) const FINEST: Rounding = Rounding::new(RoundingMode::Floor, 28);

impl Price {
    /// Returns whether a unit costs the same whatever was used before it.
    pub(crate) fn is_linear(&self) -> bool {
        matches!(self, Price::PerUnit(_) | Price::Percentage(_))
    }

    pub(crate) fn has_blocks(&self) -> bool {
        matches!(
            self,
            Price::Package { .. } | Price::GraduatedBlocks(_) | Price::VolumeBlocks(_)
        )
    }

    /// Returns the package or block that has the last of `units`, unless that is free. `total` selects a volume tier.
    pub(crate) fn charged_block(&self, units: &Decimal, total: &Decimal) -> Option<Range<Decimal>> {
        let (end, size, price) = match self {
            Price::Package { size, price, free } if units > free => {
                (free + &(&whole_blocks(&(units - free), size) * size), size, price)
            }
            Price::GraduatedBlocks(tiers) => {
                let filled = filled(tiers, units);
                let end = filled
                    .iter()
                    .fold(Decimal::default(), |end, it| &end + &(&it.blocks * it.size));
                (end, filled.last()?.size, filled.last()?.price)
            }
            Price::VolumeBlocks(tiers) => {
                let Filled { size, price, .. } = filled(tiers, total).pop()?;
                (&whole_blocks(units, size) * size, size, price)
            }
            _ => return None,
        };
        (units.is_positive() && price.is_positive()).then(|| &end - size..end)
    }

    /// Returns whether `holds` for the amounts of two prices at every quantity from 0 to `units`. Packages and blocks must also
    /// be the same that far.
    pub(crate) fn compares_up_to(
        &self,
        other: &Price,
        units: &Decimal,
        holds: impl Fn(&Decimal, &Decimal) -> bool,
    ) -> bool {
        let is_comparable = match (self, other) {
            (Price::GraduatedBlocks(own), Price::GraduatedBlocks(others))
            | (Price::VolumeBlocks(own), Price::VolumeBlocks(others)) => filled(own, units) == filled(others, units),
            _ => self == other || !(self.has_blocks() || other.has_blocks()),
        };
        let one_event = Quantity {
            events: 1,
            ..Quantity::default()
        };
        // Between these quantities, both prices are linear.
        let mut corners = vec![Quantity::default(), one_event, Quantity::of(units.clone())];
        for tier in self.tiers().into_iter().chain(other.tiers()).flatten() {
            if let Some(limit) = tier.up_to.as_ref().filter(|limit| *limit < units) {
                corners.extend([limit.clone(), limit + &Decimal::unit(FINEST)].map(Quantity::of));
            }
        }
        is_comparable
            && corners
                .iter()
                .all(|it| holds(&self.unchecked_amount(it), &other.unchecked_amount(it)))
    }
}

/// The blocks that a quantity takes from one tier.
#[derive(PartialEq)]
struct Filled<'t> {
    blocks: Decimal,
    size: &'t Decimal,
    price: &'t Decimal,
}

fn filled<'t>(tiers: &'t [Blocks], units: &Decimal) -> Vec<Filled<'t>> {
    let mut filled = Vec::new();
    fill(tiers, units, |Blocks { size, price, .. }, blocks| {
        let blocks = blocks.clone();
        filled.push(Filled { blocks, size, price });
    });
    filled
}
