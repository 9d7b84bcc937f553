//! Exact decimal numbers, rounding and allocation.

use std::borrow::Cow;
use std::fmt;
use std::iter::Sum;
use std::ops::{Add, AddAssign, Div, Mul, Neg, Rem, Sub, SubAssign};
use std::str::FromStr;

use bigdecimal::num_bigint::BigInt;
use bigdecimal::{BigDecimal, Signed, ToPrimitive, Zero};
use serde::de::{self, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::Error;
use crate::error::{ensure, quoted};

/// The most digits that an input may have on each side of the decimal point.
const MAX_DIGITS: i64 = 28;
/// The longest text of a stored number. Sums and products of inputs stay far below it.
const MAX_TEXT_BYTES: usize = 400;

/// An exact decimal number. Sums and products never round or overflow; division takes a [`Rounding`].
///
/// Parsing accepts up to 28 digits on each side of the decimal point, with or without an exponent. In JSON a decimal
/// is a string or an integer. Equality is by value, so `1.50` equals `1.5`.
#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Decimal(BigDecimal);

/// How to round a value that lies between two results.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RoundingMode {
    /// To the nearest, with ties away from zero.
    HalfAway,
    /// To the nearest, with ties to the even digit.
    HalfEven,
    /// Towards positive infinity.
    Ceil,
    /// Towards negative infinity.
    Floor,
}

/// A rounding mode and a number of decimal places.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Rounding {
    /// The mode.
    pub mode: RoundingMode,
    /// The decimal places to keep. -2 rounds to hundreds.
    pub places: i8,
}

impl Rounding {
    /// Two places, with ties away from zero.
    pub const CENTS: Rounding = Rounding::new(RoundingMode::HalfAway, 2);

    /// Creates a rounding.
    #[must_use]
    pub const fn new(mode: RoundingMode, places: i8) -> Self {
        Rounding { mode, places }
    }
}

impl Default for Rounding {
    fn default() -> Self {
        Rounding::CENTS
    }
}

impl Decimal {
    /// Returns whether this is zero.
    #[must_use]
    pub fn is_zero(&self) -> bool {
        self.0.is_zero()
    }

    /// Returns whether this is less than zero.
    #[must_use]
    pub fn is_negative(&self) -> bool {
        self.0.is_negative()
    }

    /// Returns whether this is greater than zero.
    #[must_use]
    pub fn is_positive(&self) -> bool {
        self.0.is_positive()
    }

    /// Returns the same value without trailing zeros.
    #[must_use]
    pub fn normalized(&self) -> Decimal {
        let Some((mut units, mut scale)) = self.small().filter(|(units, _)| *units != 0) else {
            return Decimal(self.0.normalized());
        };
        while units % 10 == 0 {
            (units, scale) = (units / 10, scale - 1);
        }
        Decimal(BigDecimal::new(units.into(), scale))
    }

    /// Returns the units and the scale, if the units are few. `BigDecimal` allocates several times for each step.
    fn small(&self) -> Option<(i64, i64)> {
        let (units, scale) = self.0.as_bigint_and_scale();
        Some((units.to_i64()?, scale))
    }

    /// Returns `percent` hundredths of this value.
    #[must_use]
    pub fn percent(&self, percent: &Decimal) -> Decimal {
        Decimal(&self.0 * &percent.0 * BigDecimal::new(1.into(), 2))
    }

    /// Rounds to exactly `rounding.places` decimal places.
    #[must_use]
    pub fn round(&self, rounding: Rounding) -> Decimal {
        self.divide(&Decimal::from(1), rounding).unwrap_or_default()
    }

    /// Divides, and rounds the exact quotient once. To prorate an amount, multiply it by the part first.
    ///
    /// # Errors
    /// Fails if `divisor` is zero.
    pub fn divide(&self, divisor: &Decimal, rounding: Rounding) -> Result<Decimal, Error> {
        ensure!(!divisor.is_zero(), "cannot divide {self} by zero");
        let places = i64::from(rounding.places);
        let scale = (self.0.fractional_digit_count() - places).max(divisor.0.fractional_digit_count());
        let units = match self.small_units(scale + places).zip(divisor.small_units(scale)) {
            Some((dividend, divisor)) => quotient::<i128>(&dividend, &divisor, rounding.mode).into(),
            None => quotient::<BigInt>(&self.units(scale + places), &divisor.units(scale), rounding.mode),
        };
        Ok(Decimal(BigDecimal::new(units, places)))
    }

    /// Returns the smallest positive result of a rounding.
    pub(crate) fn unit(rounding: Rounding) -> Decimal {
        Decimal(BigDecimal::new(1.into(), rounding.places.into()))
    }

    /// Returns the value times 10^`scale`. `scale` must be at least the number of decimal places.
    fn units(&self, scale: i64) -> BigInt {
        self.0.with_scale(scale).into_bigint_and_scale().0
    }

    /// Like [`units`](Self::units), if the result is far below the limit of its type.
    fn small_units(&self, scale: i64) -> Option<i128> {
        let (units, own) = self.small()?;
        let shift = u32::try_from(scale - own).ok().filter(|shift| *shift <= 18)?;
        Some(i128::from(units) * 10_i128.pow(shift))
    }

    /// Parses a number with up to `digits` digits on each side of the decimal point.
    fn parse(text: &str, digits: i64) -> Result<Decimal, Error> {
        // Most quantities are small integers, and most prices have few digits.
        if let Ok(integer) = text.parse::<u64>() {
            return Ok(integer.into());
        }
        if let Some((whole, fraction)) = text.split_once('.').filter(|_| text.len() <= 19) {
            let units = whole.bytes().chain(fraction.bytes());
            let units = units.map(|byte| char::from(byte).to_digit(10).map(u64::from));
            let units = units.reduce(|units, digit| Some(10 * units? + digit?)).flatten();
            if let Some(units) = units.filter(|_| !whole.is_empty() && !fraction.is_empty()) {
                return Ok(Decimal(BigDecimal::new(units.into(), fraction.len() as i64)));
            }
        }
        let is_plain = |c: char| c.is_ascii_digit() || "+-.eE".contains(c);
        let has_short_exponent = text.split(['e', 'E']).nth(1).is_none_or(|exponent| exponent.len() <= 4);
        let has_inner_sign = text.contains(".-") || text.contains(".+");
        let is_readable = text.len() <= MAX_TEXT_BYTES && text.chars().all(is_plain) && !has_inner_sign;
        let value = (is_readable && has_short_exponent).then_some(text);
        let value = value.and_then(|text| BigDecimal::from_str(text).ok());
        let value = value.ok_or_else(|| {
            let text = quoted(text);
            Error(format!("{text} is not a decimal number; write it like 1234.5"))
        })?;
        let fits = |value: &BigDecimal| {
            let places = value.fractional_digit_count();
            places <= digits && (value.digits() as i64) - places <= digits
        };
        let value = if fits(&value) { value } else { value.normalized() };
        ensure!(
            fits(&value),
            "{} has more than {digits} digits before or after the decimal point; use another unit",
            quoted(text)
        );
        Ok(Decimal(value))
    }

    /// Parses usage and returns its text, which for a plain integer is the input. Places past the limit, as in the residue of a
    /// float, are rounded.
    pub(crate) fn reformat(text: &str) -> Result<Cow<'_, str>, Error> {
        match text.as_bytes() {
            [b'1'..=b'9', rest @ ..] if rest.len() < 19 && rest.iter().all(u8::is_ascii_digit) => Ok(text.into()),
            _ => match text.parse::<Decimal>() {
                Ok(number) => Ok(number.to_string().into()),
                Err(error) => Decimal::parse_rounded(text).map(Cow::Owned).ok_or(error),
            },
        }
    }

    fn parse_rounded(text: &str) -> Option<String> {
        let number = Decimal::parse(text.trim(), MAX_TEXT_BYTES as i64).ok()?;
        let rounded = number.round(Rounding::new(RoundingMode::HalfEven, MAX_DIGITS as i8));
        Some(rounded.normalized().to_string()).filter(|text| text.parse::<Decimal>().is_ok())
    }

    /// Checks that a deserialized value is within the limits of parsing.
    pub(crate) fn check(&self, what: &str) -> Result<(), Error> {
        ensure!(!self.is_negative(), "{what} is {self}; it must not be negative");
        self.to_string().parse::<Decimal>().map(drop)
    }
}

/// Splits an amount in proportion to `weights` into parts with `places` decimal places that add up to it.
/// Leftover units go to the largest remainders; ties go to the earlier weight.
///
/// # Errors
/// Fails if a weight is negative, if all are zero, or if the amount has more than `places` decimal places.
pub fn allocate(whole: &Decimal, weights: &[Decimal], places: i8) -> Result<Vec<Decimal>, Error> {
    let total: Decimal = weights.iter().sum();
    ensure!(
        total.is_positive() && !weights.iter().any(Decimal::is_negative),
        "cannot allocate {whole}: use weights that are not negative and not all zero"
    );
    let down = Rounding::new(RoundingMode::Floor, places);
    ensure!(
        whole.round(down) == *whole,
        "cannot allocate {whole} in parts with {places} decimal places; round it first"
    );
    let amount = Decimal(whole.0.abs());
    let mut parts = Vec::new();
    for weight in weights {
        let share = &amount * weight;
        let part = share.divide(&total, down)?;
        parts.push((&share - &(&part * &total), part));
    }
    let mut left = &amount - &parts.iter().map(|(_, part)| part).sum();
    let unit = Decimal::unit(down);
    let mut by_remainder: Vec<_> = parts.iter_mut().collect();
    by_remainder.sort_by(|a, b| b.0.cmp(&a.0));
    for (_, part) in by_remainder {
        if left.is_positive() {
            *part += &unit;
            left -= &unit;
        }
    }
    let signed = |(_, part)| if whole.is_negative() { -&part } else { part };
    Ok(parts.into_iter().map(signed).collect())
}

/// Divides two integers, and rounds the result.
fn quotient<T: Signed + Ord + From<u8>>(dividend: &T, divisor: &T, mode: RoundingMode) -> T
where
    for<'a> &'a T: Div<Output = T> + Rem<Output = T>,
{
    let (quotient, remainder) = (dividend / divisor, dividend % divisor);
    let sign = dividend.signum() * divisor.signum();
    let against_half = || (remainder.abs() * T::from(2)).cmp(&divisor.abs());
    let is_odd = || !(&quotient % &T::from(2)).is_zero();
    let away_from_zero = !remainder.is_zero()
        && match mode {
            RoundingMode::HalfAway => against_half().is_ge(),
            RoundingMode::HalfEven => against_half().is_gt() || (against_half().is_eq() && is_odd()),
            RoundingMode::Ceil => sign.is_positive(),
            RoundingMode::Floor => sign.is_negative(),
        };
    if away_from_zero { quotient + sign } else { quotient }
}

impl FromStr for Decimal {
    type Err = Error;

    fn from_str(text: &str) -> Result<Self, Error> {
        Decimal::parse(text.trim(), MAX_DIGITS)
    }
}

impl fmt::Display for Decimal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // Each reading is written as text, and `BigDecimal` allocates several times to format a number.
        let (units, scale) = self.0.as_bigint_and_scale();
        if let (Some(units), Ok(places @ 0..=18), None) =
            (units.to_u64(), u32::try_from(scale), f.width().or(f.precision()))
        {
            let (whole, fraction, places) = (units / 10_u64.pow(places), units % 10_u64.pow(places), places as usize);
            return if places == 0 {
                write!(f, "{whole}")
            } else {
                write!(f, "{whole}.{fraction:0places$}")
            };
        }
        // A zero with a negative scale would print as "000".
        let scale = self.0.fractional_digit_count().max(0);
        f.pad(&self.0.with_scale(scale).to_plain_string())
    }
}

impl fmt::Debug for Decimal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

macro_rules! from_integers {
    ($($integer:ty),*) => {$(
        impl From<$integer> for Decimal {
            fn from(value: $integer) -> Self {
                Decimal(value.into())
            }
        }
    )*};
}
from_integers!(i32, i64, u32, u64);

macro_rules! operators {
    ($($name:ident $method:ident),*) => {$(
        impl $name for &Decimal {
            type Output = Decimal;

            fn $method(self, other: &Decimal) -> Decimal {
                Decimal((&self.0).$method(&other.0))
            }
        }
    )*};
}
operators!(Add add, Sub sub, Mul mul);

impl AddAssign<&Decimal> for Decimal {
    fn add_assign(&mut self, other: &Decimal) {
        self.0 += &other.0;
    }
}

impl SubAssign<&Decimal> for Decimal {
    fn sub_assign(&mut self, other: &Decimal) {
        self.0 -= &other.0;
    }
}

impl Neg for &Decimal {
    type Output = Decimal;

    fn neg(self) -> Decimal {
        Decimal(-&self.0)
    }
}

impl<'a> Sum<&'a Decimal> for Decimal {
    fn sum<I: Iterator<Item = &'a Decimal>>(values: I) -> Self {
        Decimal(values.map(|value| &value.0).sum())
    }
}

impl Serialize for Decimal {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for Decimal {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        match deserializer.is_human_readable() {
            true => deserializer.deserialize_any(DecimalVisitor),
            false => deserializer.deserialize_str(DecimalVisitor),
        }
    }
}

struct DecimalVisitor;

impl Visitor<'_> for DecimalVisitor {
    type Value = Decimal;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an integer or a decimal in a string, such as \"0.25\"")
    }

    fn visit_str<E: de::Error>(self, text: &str) -> Result<Decimal, E> {
        Decimal::parse(text.trim(), MAX_TEXT_BYTES as i64 / 2).map_err(E::custom)
    }

    fn visit_i64<E: de::Error>(self, value: i64) -> Result<Decimal, E> {
        Ok(value.into())
    }

    fn visit_u64<E: de::Error>(self, value: u64) -> Result<Decimal, E> {
        Ok(value.into())
    }
}
