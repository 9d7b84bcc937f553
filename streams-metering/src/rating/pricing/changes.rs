//! Where the price of a gauge or a level really changes. A difference that the usage does not reach is no change.

use std::ops::Range;

use super::runs::Run;
use crate::Decimal;
use crate::rating::ratio::Ratio;

/// Divides consecutive runs into stretches with one price, and returns their positions.
///
/// `is_same` compares two neighbours by the usage of the stretch that they would share.
pub(super) fn stretches<T>(runs: &[T], mut is_same: impl FnMut(&T, &T, &[T]) -> bool) -> Vec<Range<usize>> {
    let (mut stretches, mut stack) = (Vec::new(), vec![(0, runs)]);
    while let Some((start, runs)) = stack.pop() {
        // The last change goes first, so that the usage after it has no effect on the earlier ones.
        let mut pairs = runs.iter().zip(runs.iter().skip(1));
        if let Some(last) = pairs.rposition(|(old, new)| !is_same(old, new, runs)) {
            let (earlier, later) = runs.split_at(last + 1);
            stack.extend([(start + earlier.len(), later), (start, earlier)]);
        } else {
            stretches.push(start..start + runs.len());
        }
    }
    stretches
}

impl Run<'_> {
    pub(super) fn cap(&self) -> Option<&Decimal> {
        self.charge?.1.adjust.cap.as_ref()
    }

    /// Returns whether an amount is above its cap after its discount.
    pub(super) fn exceeds_cap(&self, amount: &Ratio) -> bool {
        self.cap()
            .is_some_and(|cap| (&amount.times(&self.rate()) - &Ratio::from(cap.clone())).is_positive())
    }

    /// Returns whether its discount or its cap leaves nothing to pay.
    pub(super) fn is_free(&self) -> bool {
        self.rate().is_zero() || self.cap().is_some_and(Decimal::is_zero)
    }
}
