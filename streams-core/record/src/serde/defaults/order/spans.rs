//! Finds the parts of a store that hold a range of keys.

use super::Order;
use crate::serde::defaults::tuples::take_field;

/// The keys between two byte strings, inclusive. `None` is unbounded.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ByteSpan {
    /// The lowest bytes.
    pub from: Option<Vec<u8>>,
    /// The highest bytes.
    pub to: Option<Vec<u8>>,
    /// Whether higher bytes are lower keys, as for negative floats.
    pub is_descending: bool,
}

/// Disjoint spans that contain a range of keys.
#[derive(Clone, Debug)]
pub struct ByteSpans {
    /// The spans.
    pub spans: Vec<ByteSpan>,
    /// Whether they contain no other keys, and are in the order of the keys.
    pub is_exact: bool,
}

impl ByteSpan {
    fn new(from: Option<&[u8]>, to: Option<&[u8]>) -> Self {
        ByteSpan {
            from: from.map(<[u8]>::to_vec),
            to: to.map(<[u8]>::to_vec),
            is_descending: false,
        }
    }
}

impl ByteSpans {
    fn exactly(spans: Vec<ByteSpan>) -> Self {
        ByteSpans { spans, is_exact: true }
    }

    fn within(from: Option<&[u8]>, to: Option<&[u8]>) -> Self {
        ByteSpans {
            spans: vec![ByteSpan::new(from, to)],
            is_exact: false,
        }
    }
}

impl Order {
    pub(super) fn spans(&self, from: Option<&[u8]>, to: Option<&[u8]>) -> ByteSpans {
        let between = || ByteSpans::exactly(vec![ByteSpan::new(from, to)]);
        match self {
            Order::Bytes | Order::Unsigned(_) => between(),
            Order::Signed(size) => signed(from, to, *size),
            Order::Float(size) => float(from, to, *size),
            Order::Tuple(fields) => tuple(fields, from, to).unwrap_or_else(|| ByteSpans::within(None, None)),
            _ if from.is_some() && from == to => between(),
            // The bytes of negative years come first, but in the wrong order.
            Order::Date if to.is_some_and(has_negative_year) => ByteSpans::within(None, Some(b"0")),
            Order::Date if from.is_none_or(has_negative_year) => ByteSpans::within(None, to),
            Order::Date => between(),
            _ => ByteSpans::within(None, None),
        }
    }
}

fn has_negative_year(date: &[u8]) -> bool {
    date.starts_with(b"-")
}

fn is_negative(number: &[u8]) -> bool {
    number.first().is_some_and(|byte| *byte >= 0x80)
}

/// Returns a number of `size` bytes.
fn filled(first: u8, rest: u8, size: usize) -> Vec<u8> {
    std::iter::once(first)
        .chain(std::iter::repeat(rest))
        .take(size)
        .collect()
}

/// The bytes of negative numbers follow those of the others.
fn signed(from: Option<&[u8]>, to: Option<&[u8]>, size: usize) -> ByteSpans {
    let (min, max) = (filled(0x80, 0, size), filled(0x7f, 0xff, size));
    let (from, to) = (from.unwrap_or(&min), to.unwrap_or(&max));
    ByteSpans::exactly(match (is_negative(from), is_negative(to)) {
        (true, false) => vec![ByteSpan::new(Some(from), None), ByteSpan::new(None, Some(to))],
        (false, true) => Vec::new(),
        _ => vec![ByteSpan::new(Some(from), Some(to))],
    })
}

/// A float is a sign bit and a magnitude. NaN is only in the range without bounds.
fn float(from: Option<&[u8]>, to: Option<&[u8]>, size: usize) -> ByteSpans {
    let (minus_zero, zero) = (filled(0x80, 0, size), filled(0, 0, size));
    let (min, max): (Vec<u8>, Vec<u8>) = match (from.or(to), size) {
        (None, _) => (filled(0xff, 0xff, size), filled(0x7f, 0xff, size)),
        (_, 4) => (
            f32::NEG_INFINITY.to_be_bytes().into(),
            f32::INFINITY.to_be_bytes().into(),
        ),
        _ => (
            f64::NEG_INFINITY.to_be_bytes().into(),
            f64::INFINITY.to_be_bytes().into(),
        ),
    };
    let (mut from, mut to) = (from.unwrap_or(&min), to.unwrap_or(&max));
    let is_nan = |bound: &[u8]| {
        bound
            > if is_negative(bound) {
                min.as_slice()
            } else {
                max.as_slice()
            }
    };
    if is_nan(from) || is_nan(to) {
        return ByteSpans::exactly(Vec::new());
    }
    // The two zeros are equal.
    if from == zero.as_slice() {
        from = &minus_zero;
    }
    if to == minus_zero.as_slice() {
        to = &zero;
    }
    let negative = |highest: &[u8]| ByteSpan {
        is_descending: true,
        ..ByteSpan::new(Some(highest), Some(from))
    };
    ByteSpans::exactly(match (is_negative(from), is_negative(to)) {
        (true, false) => vec![negative(&minus_zero), ByteSpan::new(None, Some(to))],
        (true, true) => vec![negative(to)],
        (false, true) => Vec::new(),
        (false, false) => vec![ByteSpan::new(Some(from), Some(to))],
    })
}

/// The fields in which the bounds agree are a prefix of every key between them. If the next field has a fixed size, it narrows
/// the range further. Returns `None` if a bound is not such a tuple.
fn tuple(fields: &[Order], mut from: Option<&[u8]>, mut to: Option<&[u8]>) -> Option<ByteSpans> {
    let mut prefix = Vec::new();
    for (at, field) in fields.iter().enumerate() {
        let (before, remaining) = (from.unwrap_or_default(), fields.len() - at);
        let (low, high) = (next_field(&mut from)?, next_field(&mut to)?);
        let has_floats = !field.all(|order| !matches!(order, Order::Float(_)));
        if let (Some(after), true) = (from, low == high && !has_floats) {
            prefix.extend_from_slice(before.strip_suffix(after)?);
            continue;
        }
        // Higher than the bytes of that many fields, even if they are all null.
        let above = |fields: usize| vec![0xff; 4 * fields + 1];
        let size = match (field, low.flatten(), high.flatten()) {
            _ if low == Some(None) || high == Some(None) => None,
            (Order::Unsigned(size) | Order::Signed(size) | Order::Float(size), ..) => Some(*size),
            (Order::Date, Some(low), Some(high)) if !has_negative_year(low) && !has_negative_year(high) => {
                Some(low.len())
            }
            _ => None,
        };
        let Some(size) = size else {
            let end = [prefix.clone(), above(remaining)].concat();
            return Some(ByteSpans::within(Some(&prefix), Some(&end)));
        };
        let start = [prefix.as_slice(), &u32::try_from(size).ok()?.to_be_bytes()].concat();
        let mut found = field.spans(low.flatten(), high.flatten());
        for span in &mut found.spans {
            let last = span.to.take().unwrap_or_else(|| vec![0xff; size]);
            span.from = Some([start.clone(), span.from.take().unwrap_or_default()].concat());
            span.to = Some([start.clone(), last, above(remaining - 1)].concat());
        }
        if low.is_none() {
            // Null is the lowest value, and has the highest bytes.
            found.spans.push(ByteSpan::new(Some(&[0xff]), None));
        }
        found.is_exact = remaining == 1 && low.is_some();
        return Some(found);
    }
    Some(ByteSpans::exactly(vec![ByteSpan::new(Some(&prefix), Some(&prefix))]))
}

/// Removes the first field of a bound. Returns `Some(None)` if there is no bound, and `Some(Some(None))` for a null field.
fn next_field<'a>(bound: &mut Option<&'a [u8]>) -> Option<Option<Option<&'a [u8]>>> {
    bound.as_mut().map(take_field::<()>).transpose().ok()
}
