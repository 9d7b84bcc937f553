//! The two formats of an expiring row, which can mix in one store. Numbers are big-endian.
//!
//! | format | bytes |
//! |---|---|
//! | plain | expiry time 8, value |
//! | compact | tag 1, lifetime 5, timestamp 6, the value without its timestamp |
//!
//! A typed store's value starts with a timestamp of 8 bytes. The lifetime is the expiry time minus that timestamp. Most rows of a
//! store have the same tag and lifetime, so block compression removes both, and only one time per row takes disk space.

use std::borrow::Cow;

use super::{NEVER_MS, PACKED};

/// The tag without its flags. In a plain row, this byte would mean a packed row that expires in over 80 million years.
const TAG: u8 = 0xa4;
const IS_PACKED: u8 = 1;
/// After its timestamp, the value has the byte 1, eight other bytes and the byte 0, and the 1 and the 0 are left out. They are the
/// version and the state of nearly every metering id. LZ4 cannot remove single bytes between hashes.
const IS_SHORTENED: u8 = 2;

const LIFETIME_BYTES: usize = 5;
const TIMESTAMP_BYTES: usize = 6;

/// The format in which rows are written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RowFormat {
    /// What releases before 0.2.0 could write. Tests write it to check that it is still read.
    #[cfg(test)]
    Plain,
    /// A row whose times do not fit, such as one that never expires, is still plain.
    Compact,
}

impl RowFormat {
    /// Encodes a row. `stored_ms` is its expiry time, with the mark [`PACKED`] if it is packed.
    pub(crate) fn encode(self, stored_ms: i64, value: &[u8]) -> Vec<u8> {
        let mut row = Vec::with_capacity(size_of::<i64>() + value.len());
        self.append(stored_ms, value, &mut row);
        row
    }

    /// Like [`encode`](Self::encode), but appends the row to `out`.
    pub(crate) fn append(self, stored_ms: i64, value: &[u8], out: &mut Vec<u8>) {
        if self == Self::Compact && append_compact(stored_ms, value, out).is_some() {
            return;
        }
        out.extend(match stored_ms.to_be_bytes() {
            [first, ..] if is_tag(first) => (NEVER_MS | PACKED).to_be_bytes(),
            time => time,
        });
        out.extend_from_slice(value);
    }
}

fn is_tag(byte: u8) -> bool {
    byte & !(IS_PACKED | IS_SHORTENED) == TAG
}

/// Returns `None` and appends nothing if the row has no compact form.
fn append_compact(stored_ms: i64, value: &[u8], out: &mut Vec<u8>) -> Option<()> {
    let (timestamp, rest) = value.split_first_chunk::<8>()?;
    let timestamp_ms = i64::from_be_bytes(*timestamp);
    let timestamp = narrow::<TIMESTAMP_BYTES>(timestamp_ms)?;
    let lifetime = narrow::<LIFETIME_BYTES>((stored_ms & !PACKED) - timestamp_ms)?;
    let tag = if stored_ms & PACKED == 0 { TAG } else { TAG | IS_PACKED };
    let (tag, between, after): (u8, &[u8], &[u8]) = match rest.split_at_checked(10) {
        Some(([1, between @ .., 0], after)) => (tag | IS_SHORTENED, between, after),
        _ => (tag, [].as_slice(), rest),
    };
    out.push(tag);
    out.extend(lifetime);
    out.extend(timestamp);
    out.extend_from_slice(between);
    out.extend_from_slice(after);
    Some(())
}

/// Returns a number in `N` bytes, or `None` if it is negative or too large.
fn narrow<const N: usize>(number: i64) -> Option<[u8; N]> {
    let bytes = *number.to_be_bytes().last_chunk::<N>()?;
    (widen(&bytes) == number).then_some(bytes)
}

fn widen(bytes: &[u8]) -> i64 {
    bytes.iter().fold(0, |number, byte| (number << 8) | i64::from(*byte))
}

struct CompactRow<'a> {
    tag: u8,
    stored_ms: i64,
    timestamp_ms: i64,
    rest: &'a [u8],
}

fn parse_compact(row: &[u8]) -> Option<CompactRow<'_>> {
    let (&tag, rest) = row.split_first()?;
    if !is_tag(tag) {
        return None;
    }
    let (lifetime, rest) = rest.split_at_checked(LIFETIME_BYTES)?;
    let (timestamp, rest) = rest.split_at_checked(TIMESTAMP_BYTES)?;
    let timestamp_ms = widen(timestamp);
    let mark = if tag & IS_PACKED == 0 { 0 } else { PACKED };
    Some(CompactRow {
        tag,
        stored_ms: (timestamp_ms + widen(lifetime)) | mark,
        timestamp_ms,
        rest,
    })
}

/// Returns the expiry time of a row of either format, with its mark.
pub(crate) fn stored_time(row: &[u8]) -> Option<i64> {
    match parse_compact(row) {
        Some(compact) => Some(compact.stored_ms),
        None => row.first_chunk().copied().map(i64::from_be_bytes),
    }
}

/// Converts a row of either format to the plain one.
pub(crate) fn to_plain(row: &[u8]) -> Cow<'_, [u8]> {
    let Some(compact) = parse_compact(row) else {
        return Cow::Borrowed(row);
    };
    let (expiry, timestamp) = (compact.stored_ms.to_be_bytes(), compact.timestamp_ms.to_be_bytes());
    Cow::Owned(match compact.rest.split_at_checked(8) {
        Some((between, after)) if compact.tag & IS_SHORTENED != 0 => {
            [expiry.as_slice(), &timestamp, &[1], between, &[0], after].concat()
        }
        _ => [expiry.as_slice(), &timestamp, compact.rest].concat(),
    })
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn timed(time_ms: i64, rest: &[u8]) -> Vec<u8> {
        [time_ms.to_be_bytes().as_slice(), rest].concat()
    }

    #[test]
    fn compact_bytes_are_stable() {
        const TIMESTAMP_MS: i64 = 0x01a3_185c_5000;
        const EXPIRY_MS: i64 = TIMESTAMP_MS + 0xb43e_9400;
        let check = |stored_ms: i64, rest: &[u8], row: &[u8]| {
            let value = timed(TIMESTAMP_MS, rest);
            assert_eq!(RowFormat::Compact.encode(stored_ms, &value), row);
            assert_eq!(to_plain(row).into_owned(), timed(stored_ms, &value));
        };
        check(EXPIRY_MS, b"value", b"\xa4\0\xb4\x3e\x94\0\x01\xa3\x18\x5c\x50\0value");
        check(
            EXPIRY_MS | PACKED,
            b"\x01contents\0rest",
            b"\xa7\0\xb4\x3e\x94\0\x01\xa3\x18\x5c\x50\0contentsrest",
        );
        check(
            NEVER_MS,
            b"",
            b"\x7f\xff\xff\xff\xff\xff\xff\xff\0\0\x01\xa3\x18\x5c\x50\0",
        );
    }

    #[test]
    fn an_expiry_that_looks_like_a_tag_becomes_never() {
        let row = RowFormat::Plain.encode(i64::from(TAG) << 56, b"a long value");
        assert_eq!(to_plain(&row).into_owned(), timed(NEVER_MS | PACKED, b"a long value"));
    }

    /// Generates numbers around the limits of the compact fields.
    fn times() -> impl Strategy<Value = i64> {
        let limits = vec![0, 1 << 20, 1 << 39, 1 << 40, 1 << 48, i64::MIN, i64::MAX];
        (proptest::sample::select(limits), -2_i64..3).prop_map(|(limit, step)| limit.saturating_add(step))
    }

    proptest! {
        #[test]
        fn both_formats_decode_to_the_released_layout(
            timestamp_ms in times(),
            lifetime_ms in times(),
            rest in proptest::collection::vec(0_u8..2, 14),
        ) {
            let expiry_ms = timestamp_ms.saturating_add(lifetime_ms).max(0);
            let mut value = timed(timestamp_ms, &rest);
            while value.pop().is_some() {
                for stored_ms in [expiry_ms, expiry_ms | PACKED] {
                    let released = timed(stored_ms, &value);
                    prop_assert_eq!(&RowFormat::Plain.encode(stored_ms, &value), &released);
                    let row = RowFormat::Compact.encode(stored_ms, &value);
                    prop_assert_eq!(stored_time(&row), Some(stored_ms));
                    prop_assert_eq!(to_plain(&row).into_owned(), released);
                }
            }
        }
    }
}
