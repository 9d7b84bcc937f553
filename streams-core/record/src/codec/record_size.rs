//! Computes a record's size as a single-record batch, which is the size that the broker checks against
//! `max.message.bytes`. Format: KIP-98, `DefaultRecordBatch.RECORD_BATCH_OVERHEAD` and `DefaultRecord.sizeInBytes`
//! (magic 2).

use crate::output::OutRecord;

/// The head of a batch.
const BATCH_BYTES: usize = 61;
/// An upper bound on the overhead of a record without headers: attributes, two one-byte deltas, and four varints of up
/// to five bytes.
const MAX_OVERHEAD: usize = BATCH_BYTES + 3 + 4 * 5;

/// Returns an upper bound on the size of a record with `payload` bytes of key, value and packed headers. Cheaper than
/// the exact size.
#[inline]
pub fn at_most(payload: usize) -> usize {
    // A packed header has eight bytes for its lengths, and one on the wire at most ten.
    payload.saturating_add(payload / 4).saturating_add(MAX_OVERHEAD)
}

/// Returns the size of an uncompressed batch that contains only this record.
#[inline]
pub fn batch_bytes(record: &OutRecord<'_>) -> usize {
    batch_bytes_of(record.key, record.value, record.headers.clone())
}

/// Returns [`batch_bytes`] for the parts of a record.
pub fn batch_bytes_of<'h>(
    key: Option<&[u8]>,
    value: Option<&[u8]>,
    headers: impl Iterator<Item = (&'h str, Option<&'h [u8]>)>,
) -> usize {
    let field = |bytes: Option<&[u8]>| match bytes {
        Some(bytes) => varint_bytes(bytes.len()) + bytes.len(),
        // The length −1.
        None => 1,
    };
    let (mut count, mut header_bytes) = (0, 0);
    for (name, value) in headers {
        count += 1;
        header_bytes += field(Some(name.as_bytes())) + field(value);
    }
    // Attributes, and the timestamp and offset deltas, which are 0.
    let body = 3 + field(key) + field(value) + varint_bytes(count) + header_bytes;
    BATCH_BYTES + varint_bytes(body) + body
}

/// Returns the size of a length encoded as a zigzag varint.
#[inline]
fn varint_bytes(length: usize) -> usize {
    let bits = usize::BITS - (length << 1).leading_zeros();
    (bits.max(1).div_ceil(7)) as usize
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::{at_most, batch_bytes};
    use crate::output::OutputBuffer;

    /// Returns the size and its upper bound.
    fn sizes(key: Option<&[u8]>, value: Option<&[u8]>, headers: &[(&str, Option<&[u8]>)]) -> (usize, usize) {
        let mut outbox = OutputBuffer::default();
        let topic = outbox.topic("t");
        outbox
            .push(topic, 0, 1, key, value, headers.iter().copied(), 0)
            .unwrap();
        let bound = at_most(outbox.bytes());
        (batch_bytes(&outbox.iter().next().unwrap()), bound)
    }

    /// These are the sizes that `DumpLogSegments` shows for such batches on a broker.
    #[test]
    fn single_record_batch_size_matches_the_broker() {
        assert_eq!(sizes(None, None, &[]).0, 61 + 1 + 3 + 1 + 1 + 1);
        assert_eq!(sizes(Some(b"k"), Some(b"value"), &[]).0, 61 + 1 + 3 + 2 + 6 + 1);
        assert_eq!(sizes(Some(b"k"), Some(&[0; 63]), &[]).0, 61 + 2 + 3 + 2 + 64 + 1);
        assert_eq!(sizes(Some(b"k"), Some(&[0; 64]), &[]).0, 61 + 2 + 3 + 2 + 66 + 1);
        assert_eq!(
            sizes(None, Some(b""), &[("h", None), ("h", Some(b"xy"))]).0,
            61 + 1 + 3 + 1 + 1 + 1 + 3 + 5
        );
    }

    #[test]
    fn the_cheap_bound_is_never_below_the_size() {
        let names: Vec<String> = (0..200).map(|at| "h".repeat(at % 3)).collect();
        let headers: Vec<(&str, Option<&[u8]>)> = names.iter().map(|name| (name.as_str(), None)).collect();
        for length in [0, 1, 62, 63, 64, 8_191, 8_192, 1_048_576] {
            let value = vec![0; length];
            for headers in [&headers[..0], &headers[..1], &headers[..]] {
                let (size, bound) = sizes(Some(&value), Some(&value), headers);
                assert!(size <= bound, "{size} > {bound} with {} headers", headers.len());
            }
        }
    }
}
