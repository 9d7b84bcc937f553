//! The parts of a price, told apart by what they charge for. Items with one unit price are merged instead.

use super::{Item, Position, Price};

/// What a part charges for.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Part {
    /// The units, packages or blocks in the tier with this index. A price without tiers has only the index 0.
    Units(usize),
    /// The flat fee of the tier with this index.
    FlatFee(usize),
    /// A percentage's fee for each event.
    EventFees,
}

pub(crate) struct PricedPart {
    pub(crate) part: Part,
    pub(crate) item: Item,
}

impl Price {
    /// Returns the parts of `through` minus those of `before`.
    pub(crate) fn parts(&self, before: Option<Position<'_>>, through: Position<'_>) -> Vec<PricedPart> {
        let mut parts = Vec::<PricedPart>::new();
        for (position, sign) in [(Some(through), 1), (before, -1)] {
            let Some(position) = position else { continue };
            self.each_item(position, &mut |part, count, unit_price| {
                let quantity = count * &sign.into();
                match parts.iter_mut().find(|known| known.part == part) {
                    Some(known) => known.item.quantity += &quantity,
                    None => {
                        let unit_price = unit_price.clone();
                        let item = Item { quantity, unit_price };
                        parts.push(PricedPart { part, item });
                    }
                }
            });
        }
        parts.retain(|it| !it.item.quantity.is_zero());
        parts
    }
}
