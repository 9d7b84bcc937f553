//! Decides from sampled keys whether the senders of one topic put a key in different partitions.
//!
//! Any single partitioner is valid. There is proof if more keys than the heartbeats can explain are each found in two
//! partitions. An instance may read only one partition, so there is also proof if some keys fit only one well-known
//! partitioner and the others only a second one, both too well for chance.

use std::collections::{BTreeMap, BTreeSet};

use super::Placed;
use super::evidence::{CERTAIN_BITS, MAX_KEYS, Partitioner, fit_bits, hash_of, heartbeat_keys};

/// More keys than a proof needs of one kind, even with the greatest number of heartbeats.
const ENOUGH_KEYS: usize = 128;
const PAIRS: [(Partitioner, Partitioner); 3] = [
    (Partitioner::Murmur2, Partitioner::Crc32),
    (Partitioner::Murmur2, Partitioner::Fnv1a),
    (Partitioner::Crc32, Partitioner::Fnv1a),
];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Proof {
    /// The keys follow these two partitioners.
    Partitioners(Partitioner, Partitioner),
    /// This number of keys were each found in two partitions.
    Keys(usize),
}

/// Where the keys of a topic were found. Keys are kept as hashes.
#[derive(Default)]
pub(super) struct KeyPlaces {
    count: i32,
    /// The partition in which each key was first found.
    first: BTreeMap<u64, i32>,
    /// The keys that were also found in another partition.
    split: BTreeSet<u64>,
    /// For each of [`PAIRS`].
    fits: [PairFit; 3],
}

/// The keys that were found where only one of two partitioners, or neither, puts them.
#[derive(Default)]
struct PairFit {
    only_one: BTreeSet<u64>,
    only_other: BTreeSet<u64>,
    neither: BTreeSet<u64>,
}

impl KeyPlaces {
    /// Adds a record of a topic with `count` partitions. `row_key` is its key as the aggregation serializes it.
    pub(super) fn add(&mut self, row_key: &[u8], record: &Placed<'_>, count: i32) -> Option<Proof> {
        if self.count != count {
            *self = KeyPlaces {
                count,
                ..KeyPlaces::default()
            };
        }
        let hash = hash_of(row_key);
        let fits = |known: Partitioner| known.partition(record.key, count) == record.partition;
        for ((one, other), fit) in PAIRS.into_iter().zip(&mut self.fits) {
            // The lowest bits of CRC32 and FNV-1a are both linear in the key's bits, so they can be each other's opposite
            // for all similar keys. Any partitioner would then fit one of the two.
            if count == 2 && one == Partitioner::Crc32 {
                continue;
            }
            fit.add(hash, fits(one), fits(other));
            if fit.is_certain(count) {
                return Some(Proof::Partitioners(one, other));
            }
        }
        match self.first.get(&hash) {
            Some(first) if *first != record.partition => drop(self.split.insert(hash)),
            None if self.first.len() < MAX_KEYS => drop(self.first.insert(hash, record.partition)),
            _ => {}
        }
        (self.split.len() > heartbeat_keys(count)).then_some(Proof::Keys(self.split.len()))
    }
}

impl PairFit {
    fn add(&mut self, hash: u64, fits_one: bool, fits_other: bool) {
        let keys = match (fits_one, fits_other) {
            (true, true) => return,
            (true, false) => &mut self.only_one,
            (false, true) => &mut self.only_other,
            (false, false) => &mut self.neither,
        };
        if keys.len() < ENOUGH_KEYS {
            keys.insert(hash);
        }
    }

    fn is_certain(&self, count: i32) -> bool {
        let (fewer, misfits) = (self.only_one.len().min(self.only_other.len()), self.neither.len());
        misfits <= heartbeat_keys(count) && fit_bits(fewer, misfits, count) >= CERTAIN_BITS
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn keys(seed: u64, number: usize) -> impl Iterator<Item = Vec<u8>> {
        (0..number).map(move |number| format!("customer-{seed}-{number}").into_bytes())
    }

    fn proof(count: i32, records: impl IntoIterator<Item = (Vec<u8>, i32)>) -> Option<Proof> {
        let mut places = KeyPlaces::default();
        records.into_iter().find_map(|(key, partition)| {
            let (key, value) = (&key[..], None);
            places.add(key, &Placed { key, value, partition }, count)
        })
    }

    proptest! {
        #![proptest_config(ProptestConfig {
            rng_seed: proptest::test_runner::RngSeed::Fixed(1),
            cases: 64,
            ..ProptestConfig::default()
        })]

        #[test]
        fn one_partition_shows_two_partitioners(seed: u64, count in 3..12_i32) {
            for (one, other) in PAIRS {
                let is_here = |key: &Vec<u8>| one.partition(key, count) == 1 || other.partition(key, count) == 1;
                let records = keys(seed, 500).filter(is_here).map(|key| (key, 1));
                prop_assert_eq!(proof(count, records), Some(Proof::Partitioners(one, other)));
            }
        }

        #[test]
        fn a_single_partitioner_with_heartbeats_is_no_proof(seed: u64, count in 2..9_i32) {
            let custom = |key: &[u8]| i32::try_from(hash_of(key) % u64::from(count.unsigned_abs())).unwrap();
            let murmur2 = |key: &[u8]| Partitioner::Murmur2.partition(key, count);
            let partitioners: [&dyn Fn(&[u8]) -> i32; 5] = [
                &murmur2,
                &|key| Partitioner::Crc32.partition(key, count),
                &custom,
                &|key| i32::from(*key.last().unwrap()) % count,
                &|key| if key.ends_with(b"7") { 0 } else { murmur2(key) },
            ];
            for place in partitioners {
                let beats = (0..count * count).map(|beat| (format!("beat-{}", beat / count).into_bytes(), beat % count));
                let records = keys(seed, 400).map(|key| (key.clone(), place(&key)));
                prop_assert_eq!(proof(count, beats.chain(records)), None);
            }
        }
    }

    #[test]
    fn a_sender_that_ignores_the_key_is_proof() {
        let records = keys(0, 10).flat_map(|key| [(key.clone(), 0), (key, 1)]);
        assert_eq!(proof(4, records), Some(Proof::Keys(5)));
    }
}
