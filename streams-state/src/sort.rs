//! Sorts rows by their keys, with few visits to the keys' bytes.

/// Fewer rows than this are compared directly.
const FEW: usize = 16;
/// Enough for a time bucket, a tenant and a name, each after a constant part.
const PASSES: u32 = 3;

/// A row's number, and the eight bytes of its key that the current pass compares.
struct Abbreviated {
    bytes: u64,
    row: u32,
}

/// Returns the numbers of `rows` in the order of their keys.
pub fn sorted_by_key<'k>(rows: impl Iterator<Item = u32>, key: impl Fn(u32) -> &'k [u8]) -> Vec<u32> {
    let mut order = Vec::from_iter(rows.map(|row| Abbreviated { bytes: 0, row }));
    sort(&mut order, &key, PASSES);
    order.iter().map(|item| item.row).collect()
}

/// Sorts by the eight bytes after the keys' common prefix, and then sorts each tie in the same way.
fn sort<'k>(items: &mut [Abbreviated], key: &impl Fn(u32) -> &'k [u8], passes: u32) {
    if items.len() < FEW || passes == 0 {
        items.sort_unstable_by_key(|item| key(item.row));
        return;
    }
    let mut prefix = items.first().map(|item| key(item.row)).unwrap_or_default();
    for item in &*items {
        let other = key(item.row);
        if !other.starts_with(prefix) {
            let common = prefix.iter().zip(other).take_while(|(a, b)| a == b).count();
            prefix = prefix.get(..common).unwrap_or_default();
        }
    }
    for item in &mut *items {
        let rest = key(item.row).get(prefix.len()..).unwrap_or_default();
        let padded = || std::array::from_fn(|at| rest.get(at).copied().unwrap_or(0));
        item.bytes = u64::from_be_bytes(rest.first_chunk().copied().unwrap_or_else(padded));
    }
    items.sort_unstable_by_key(|item| item.bytes);
    for tie in items.chunk_by_mut(|a, b| a.bytes == b.bytes) {
        sort(tie, key, passes - 1);
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::indexing_slicing)]
    use proptest::prelude::*;

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: proptest::test_runner::RngSeed::Fixed(7), ..ProptestConfig::default() })]

        #[test]
        fn order_is_that_of_the_bytes(parts in prop::collection::vec(prop::collection::vec(0..2_u8, 0..7), 0..400), width in 1..12_usize) {
            let mut keys = Vec::from_iter(parts.iter().map(|key| Vec::from_iter(key.iter().flat_map(|byte| vec![*byte; width]))));
            let order = super::sorted_by_key(0..keys.len() as u32, |row| &keys[row as usize]);
            let sorted = Vec::from_iter(order.iter().map(|row| keys[*row as usize].clone()));
            keys.sort();
            prop_assert_eq!(sorted, keys);
        }
    }
}
