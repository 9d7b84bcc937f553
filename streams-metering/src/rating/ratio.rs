//! Exact fractions, so that a prorated amount is rounded only once.

use std::iter::Sum;
use std::ops::{Add, Mul, Sub};

use crate::{Decimal, Rounding};

#[derive(Clone)]
pub(super) struct Ratio {
    numerator: Decimal,
    /// Positive.
    denominator: Decimal,
}

impl Ratio {
    /// Returns zero unless `whole` is positive.
    pub(super) fn new(part: i64, whole: i64) -> Self {
        Ratio::from(Decimal::from(part)).over(&Decimal::from(whole).into())
    }

    /// Divides by a positive number. Any other gives zero.
    pub(super) fn over(&self, divisor: &Ratio) -> Ratio {
        match divisor.is_positive() {
            true => Ratio {
                numerator: &self.numerator * &divisor.denominator,
                denominator: &self.denominator * &divisor.numerator,
            },
            false => Ratio::default(),
        }
    }

    pub(super) fn times(&self, factor: &Decimal) -> Ratio {
        Ratio {
            numerator: &self.numerator * factor,
            denominator: self.denominator.clone(),
        }
    }

    pub(super) fn is_one(&self) -> bool {
        self.numerator == self.denominator
    }

    pub(super) fn is_positive(&self) -> bool {
        self.numerator.is_positive()
    }

    pub(super) fn is_negative(&self) -> bool {
        self.numerator.is_negative()
    }

    pub(super) fn round(&self, rounding: Rounding) -> Decimal {
        self.numerator.divide(&self.denominator, rounding).unwrap_or_default()
    }
}

impl Default for Ratio {
    fn default() -> Self {
        Decimal::default().into()
    }
}

impl From<Decimal> for Ratio {
    fn from(numerator: Decimal) -> Self {
        let denominator = 1.into();
        Ratio { numerator, denominator }
    }
}

impl Add for &Ratio {
    type Output = Ratio;

    fn add(self, other: &Ratio) -> Ratio {
        if self.numerator.is_zero() {
            return other.clone();
        }
        match self.denominator == other.denominator {
            true => Ratio {
                numerator: &self.numerator + &other.numerator,
                denominator: self.denominator.clone(),
            },
            false => Ratio {
                numerator: &(&self.numerator * &other.denominator) + &(&other.numerator * &self.denominator),
                denominator: &self.denominator * &other.denominator,
            },
        }
    }
}

impl Sub for &Ratio {
    type Output = Ratio;

    fn sub(self, other: &Ratio) -> Ratio {
        self.add(&other.times(&Decimal::from(-1)))
    }
}

impl Mul for &Ratio {
    type Output = Ratio;

    fn mul(self, other: &Ratio) -> Ratio {
        Ratio {
            numerator: &self.numerator * &other.numerator,
            denominator: &self.denominator * &other.denominator,
        }
    }
}

impl Sum for Ratio {
    fn sum<I: Iterator<Item = Ratio>>(ratios: I) -> Self {
        ratios.reduce(|sum, ratio| &sum + &ratio).unwrap_or_default()
    }
}
