//! Numbers and times in the text of a calculation.

use std::ops::Range;

use streams_dsl::internal::zone_rules;

use crate::schedule::DAY_MS;
use crate::{Decimal, Rounding, RoundingMode, Time, Zone};

const HOUR_MS: i64 = DAY_MS / 24;
/// A share of time is multiplied by a whole period's price, so with fewer places a reader would not get the amount.
pub(super) const SHARE: Rounding = Rounding::new(RoundingMode::HalfAway, 10);

/// Returns a number with its decimal places, and with commas between its thousands.
pub(super) fn amount(value: &Decimal) -> String {
    let mut text = value.to_string();
    let (first, mut end) = (usize::from(value.is_negative()), text.find('.').unwrap_or(text.len()));
    while end > first + 3 {
        end -= 3;
        text.insert(end, ',');
    }
    text
}

/// Like [`amount`], without zeros at the end.
pub(super) fn number(value: &Decimal) -> String {
    amount(&value.normalized())
}

/// Like [`number`], with at most these decimal places, unless that would make it zero.
pub(super) fn rounded(value: &Decimal, places: i8) -> String {
    let short = value.round(Rounding::new(RoundingMode::HalfAway, places));
    number(if short.is_zero() { value } else { &short })
}

fn with_noun(number: String, noun: &str) -> String {
    match (&*number, noun) {
        (_, "") => number,
        ("1" | "-1", _) => format!("{number} {noun}"),
        _ => format!("{number} {noun}s"),
    }
}

/// Returns a text such as `3 packages`.
pub(super) fn counted(quantity: &Decimal, noun: &str) -> String {
    with_noun(rounded(quantity, 6), noun)
}

/// Returns a text such as `3 packages × 5`. The quantity keeps enough places for the product to give the rounded amount.
pub(super) fn product(quantity: &Decimal, noun: &str, price: &Decimal, rounding: Rounding) -> String {
    let price = number(price);
    let digits = price.find('.').unwrap_or(price.len());
    let places = i8::try_from(digits).map_or(i8::MAX, |digits| digits.saturating_add(rounding.places.max(1) + 1));
    format!("{} × {price}", with_noun(rounded(quantity, places), noun))
}

/// Returns a text such as `3 of 31 days`. It has hours if that avoids a fraction, as when the clocks change.
pub(super) fn fraction(part_ms: i64, whole_ms: i64) -> String {
    let divides = |unit_ms: i64| part_ms % unit_ms == 0 && whole_ms % unit_ms == 0;
    let (unit_ms, noun) = if whole_ms < 2 * DAY_MS || (divides(HOUR_MS) && !divides(DAY_MS)) {
        (HOUR_MS, "hour")
    } else {
        (DAY_MS, "day")
    };
    let [part, whole] = [part_ms, whole_ms].map(|ms| {
        let units = Decimal::from(ms).divide(&unit_ms.into(), SHARE);
        number(&units.unwrap_or_default())
    });
    format!("{part} of {}", with_noun(whole, noun))
}

/// Returns a text such as `2026-01-01 to 2026-01-04 12:30`. Without a zone, the times are in UTC.
pub(super) fn times(range: &Range<Time>, zone: Option<&Zone>) -> String {
    let [start, end] = [range.start, range.end].map(|time| {
        let local = match zone {
            Some(zone) => zone_rules(zone).to_datetime(time.timestamp()),
            None => jiff::tz::Offset::UTC.to_datetime(time.timestamp()),
        };
        match (local.hour(), local.minute()) {
            (0, 0) => local.date().to_string(),
            (hour, minute) => format!("{} {hour:02}:{minute:02}", local.date()),
        }
    });
    format!("{start} to {end}")
}
