//! The time-weighted mean of a level, such as stored bytes or seats.

use std::ops::Range;

use serde::{Deserialize, Serialize};

use crate::{Decimal, Error, Rounding, Time};

/// The changes of a level up to the end of a period, in constant space. The order of the changes does not matter.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Level {
    /// The level after all changes.
    pub(crate) last: Decimal,
    /// The sum of each change times the milliseconds of the period that passed before it.
    pub(crate) moment: Decimal,
}

impl Level {
    /// Adds a change at `time`. One before the period counts for all of it, and one after it is ignored.
    pub fn change(&mut self, period: &Range<Time>, time: Time, by: &Decimal) {
        if time < period.end {
            self.last += by;
            self.moment += &(by * &time.0.saturating_sub(period.start.0).max(0).into());
        }
    }

    /// Returns the mean level over the period.
    ///
    /// # Errors
    /// Fails if the period is empty.
    pub fn mean(&self, period: &Range<Time>, rounding: Rounding) -> Result<Decimal, Error> {
        let length = Decimal::from(period.end.0.saturating_sub(period.start.0).max(0));
        (&(&self.last * &length) - &self.moment).divide(&length, rounding)
    }
}
