//! Reads one key's rows from the time buckets of a window or session store, so that Bloom filters can skip the files without it.

use std::ffi::CStr;
use std::ops::{Bound, RangeInclusive};

use crate::codec::window_key::BUCKET;
use crate::error::StateError;
use crate::range::{Direction, RangeIter};
use crate::store::KeyValueStore;

/// Each bucket takes an iterator of its own, even an empty one. More buckets than this are read with a single one.
pub(crate) const MAX_BUCKETS: u64 = 4;

/// Returns the part of a local key that filters contain: the bucket, any leading zeros, and the rest through the next zero.
///
/// A time starts with a zero, so this usually ends just after the row's key. Unlike that key, no prefix starts with another.
/// All rows between two with the same prefix therefore have it too, which RocksDB requires.
#[cfg_attr(not(feature = "rocksdb"), allow(dead_code))]
pub(crate) fn filter_prefix(local_key: &[u8]) -> Option<&[u8]> {
    let start = BUCKET + local_key.get(BUCKET..)?.iter().position(|byte| *byte != 0)?;
    let text = CStr::from_bytes_until_nul(local_key.get(start..)?).ok()?;
    local_key.get(..=start + text.count_bytes())
}

/// Returns the local key of a changelog key in a bucket.
pub(crate) fn bucketed(bucket: u64, inside: &[u8]) -> Vec<u8> {
    [&bucket.to_be_bytes(), inside].concat()
}

/// Returns the rows from `first` to `last` in each bucket, or `None` if there are too many buckets.
pub(crate) fn rows_of_key(
    rows: &mut impl KeyValueStore,
    buckets: RangeInclusive<u64>,
    (first, last): (&[u8], &[u8]),
    direction: Direction,
) -> Result<Option<RangeIter>, StateError> {
    if buckets.end().saturating_sub(*buckets.start()) >= MAX_BUCKETS {
        return Ok(None);
    }
    let mut all = RangeIter::merge(Vec::new(), direction);
    for bucket in buckets {
        let (from, to) = (bucketed(bucket, first), bucketed(bucket, last));
        all.add_disjoint(rows.range(Bound::Included(&from), Bound::Included(&to), direction)?);
    }
    Ok(Some(all))
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::codec::window_key::WindowKey;

    #[test]
    fn a_prefix_covers_text_and_numbers() {
        for key in [&b"customer-7"[..], &4_711_i64.to_be_bytes()] {
            let (start_ms, sequence) = (1_700_000_000_000, 1);
            let local = WindowKey {
                key,
                start_ms,
                sequence,
            }
            .to_local_key(3);
            assert_eq!(filter_prefix(&local), Some(&bucketed(3, &[key, &[0]].concat())[..]));
        }
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: proptest::test_runner::RngSeed::Fixed(7), ..ProptestConfig::default() })]

        #[test]
        fn keys_with_one_prefix_are_adjacent(keys in prop::collection::btree_set(prop::collection::vec(0..3_u8, 0..5), 0..60)) {
            let keys = Vec::from_iter(keys.iter().map(|key| bucketed(1, key)));
            let mut prefixes = Vec::from_iter(keys.iter().map(|key| filter_prefix(key)));
            prefixes.dedup();
            let prefixes = Vec::from_iter(prefixes.into_iter().flatten());
            prop_assert!(prefixes.is_sorted_by(|a, b| a < b), "{prefixes:?}");
        }
    }
}
