//! Follows the open package or block of a count or a sum through changes of its price. Only one that was charged continues.

use super::runs::Run;
use crate::{Decimal, Price};

/// The last block that was charged.
#[derive(Clone)]
pub(super) struct Paid {
    size: Decimal,
    /// Its unused units.
    left: Decimal,
    /// The units are those that several lines have brought into a pool. They only fill up the pool's own last block.
    is_pooled: bool,
}

impl Paid {
    /// Adds up the blocks that lines bring into a pool, if they have the size of the first.
    pub(super) fn pooled(mut blocks: impl Iterator<Item = Paid>) -> Option<Paid> {
        let mut sum = blocks.next()?;
        for block in blocks {
            if block.size == sum.size {
                sum.left += &block.left;
            }
        }
        Some(Paid { is_pooled: true, ..sum })
    }
}

#[derive(Default)]
pub(super) struct OpenBlock<'a> {
    pub(super) paid: Option<Paid>,
    /// The last run's price, and whether its discount or cap made it free.
    terms: Option<(&'a Price, bool)>,
    skipped: Decimal,
}

impl<'a> OpenBlock<'a> {
    /// Continues with a run, and returns how many of the `used` units its price leaves out so that its blocks start in the right
    /// place. `total` selects a volume tier.
    pub(super) fn change(&mut self, run: &Run<'a>, used: &Decimal, total: &Decimal) -> Decimal {
        let terms = run
            .price()
            .filter(|price| price.has_blocks())
            .map(|price| (price, run.is_free()));
        if self.terms != terms {
            self.terms = terms;
            self.skipped = self
                .position(used, total)
                .map(|position| used - &position)
                .unwrap_or_default();
        }
        self.skipped.clone()
    }

    /// Returns the quantity from which a new price continues, unless that is `used` itself.
    fn position(&self, used: &Decimal, total: &Decimal) -> Option<Decimal> {
        let block = self.terms?.0.charged_block(used, total)?;
        if let Some(paid) = &self.paid
            && paid.size == &block.end - &block.start
            && paid.left.is_positive()
        {
            let position = &block.end - &paid.left;
            return (!paid.is_pooled || position > *used).then_some(position);
        }
        (*used < block.end).then_some(block.start)
    }

    /// Notes that the run's own units have taken its price to `position`.
    pub(super) fn reach(&mut self, position: &Decimal, total: &Decimal) {
        let block = match self.terms {
            Some((price, false)) => price.charged_block(position, total),
            _ => None,
        };
        self.paid = block.map(|block| Paid {
            size: &block.end - &block.start,
            left: &block.end - position,
            is_pooled: false,
        });
    }
}
