//! Decides from sampled keys whether two topics are partitioned differently.
//!
//! Any partitioner is valid as long as both topics use it, so a key outside its murmur2 partition proves nothing by itself. There
//! is a conflict if one key is found in different partitions of the two topics, or if the keys of one topic fit a well-known
//! partitioner too well for chance and a key of the other topic does not.

use std::collections::BTreeMap;
use std::hash::Hasher;

use crate::murmur2::partition_for_key;

/// Keys that are remembered for each topic. Later ones are still compared with them.
const MOST_KEYS: usize = 4_096;
/// A fit is taken for real if it has a chance of at most 2^-20, about one in a million, under a custom partitioner.
const CERTAIN_BITS: f64 = 20.0;

/// The default partitioners of Kafka's clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Partitioner {
    Murmur2,
    Crc32,
    Fnv1a,
}

impl Partitioner {
    pub(super) const ALL: [Partitioner; 3] = [Partitioner::Murmur2, Partitioner::Crc32, Partitioner::Fnv1a];

    /// Source: `rd_kafka_msg_partitioner_consistent` and `rd_fnv1a` in librdkafka; the latter follows Sarama.
    pub(super) fn partition(self, key: &[u8], count: i32) -> i32 {
        let hash = match self {
            Partitioner::Murmur2 => return partition_for_key(key, count),
            Partitioner::Crc32 => crc32fast::hash(key),
            Partitioner::Fnv1a => fnv1a_32(key).cast_signed().unsigned_abs(),
        };
        (hash % count.max(1).unsigned_abs()).cast_signed()
    }
}

fn fnv1a_32(bytes: &[u8]) -> u32 {
    (bytes.iter()).fold(0x811c_9dc5, |hash, byte| {
        (hash ^ u32::from(*byte)).wrapping_mul(0x0100_0193)
    })
}

/// Where the keys of one topic were found.
#[derive(Clone, Debug)]
pub(super) struct Evidence {
    /// The topic is written by this library with the default partitioner, so no keys are needed.
    is_murmur2: bool,
    /// The partitioners that fit every key.
    fits: Vec<Partitioner>,
    /// The partition in which each key was first found, by the key's hash.
    keys: BTreeMap<u64, i32>,
}

impl Evidence {
    pub(super) fn new(is_murmur2: bool) -> Self {
        Evidence {
            is_murmur2,
            fits: Partitioner::ALL
                .into_iter()
                .filter(|known| !is_murmur2 || *known == Partitioner::Murmur2)
                .collect(),
            keys: BTreeMap::new(),
        }
    }

    pub(super) fn add(&mut self, key: &[u8], partition: i32, count: i32) {
        self.fits.retain(|known| known.partition(key, count) == partition);
        if self.keys.len() < MOST_KEYS {
            self.keys.entry(hash_of(key)).or_insert(partition);
        }
    }

    /// Returns the partition in which this key was found.
    pub(super) fn partition_of(&self, key: &[u8]) -> Option<i32> {
        self.keys.get(&hash_of(key)).copied()
    }

    /// Returns whether the two topics certainly use different partitioners.
    pub(super) fn contradicts(&self, other: &Evidence, count: i32) -> bool {
        !self.fits.iter().any(|known| other.fits.contains(known))
            && self.bits(count) + other.bits(count) >= CERTAIN_BITS
    }

    /// Returns how unlikely the fit would be by chance, as a power of two.
    fn bits(&self, count: i32) -> f64 {
        match self {
            Evidence { is_murmur2: true, .. } => f64::INFINITY,
            Evidence { fits, .. } if fits.is_empty() => 0.0,
            Evidence { keys, .. } => keys.len() as f64 * f64::from(count).log2(),
        }
    }

    pub(super) fn fits_murmur2(&self) -> bool {
        self.fits.contains(&Partitioner::Murmur2)
    }

    /// Completes "the keys of the topic …". A partitioner that only a few keys fit is not named.
    pub(super) fn description(&self, count: i32) -> &'static str {
        let named = self.fits.first().filter(|_| self.bits(count) >= CERTAIN_BITS / 2.0);
        match named {
            _ if self.fits_murmur2() => "fit murmur2 (the default of Java and of this library)",
            Some(Partitioner::Crc32) => "fit CRC32 (the default of librdkafka and the clients built on it)",
            Some(Partitioner::Fnv1a) => "fit FNV-1a (the default of Sarama)",
            Some(Partitioner::Murmur2) | None => {
                "do not fit murmur2 (its writer uses another partitioner, such as librdkafka's default CRC32, or another key \
                 format, or partitions were added)"
            }
        }
    }
}

fn hash_of(key: &[u8]) -> u64 {
    let mut hasher = std::hash::DefaultHasher::new();
    hasher.write(key);
    hasher.finish()
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn evidence(keys: &[Vec<u8>], count: i32, place: impl Fn(&[u8]) -> i32) -> Evidence {
        let mut evidence = Evidence::new(false);
        keys.iter().for_each(|key| evidence.add(key, place(key), count));
        evidence
    }

    fn keys(seed: u64, prefix: &str) -> Vec<Vec<u8>> {
        (0..40)
            .map(|number| format!("{prefix}-{seed}-{number}").into_bytes())
            .collect()
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: proptest::test_runner::RngSeed::Fixed(1), ..ProptestConfig::default() })]

        #[test]
        fn different_default_partitioners_are_recognized_without_a_common_key(seed: u64, count in 2..64_i32) {
            for one in Partitioner::ALL {
                for other in Partitioner::ALL {
                    let left = evidence(&keys(seed, "left"), count, |key| one.partition(key, count));
                    let right = evidence(&keys(seed, "right"), count, |key| other.partition(key, count));
                    prop_assert_eq!(left.contradicts(&right, count), one != other);
                }
            }
        }

        #[test]
        fn one_custom_partitioner_on_both_sides_is_never_a_conflict(seed: u64, count in 2..64_i32) {
            let custom = |key: &[u8]| i32::try_from(hash_of(key) % u64::from(count.unsigned_abs())).unwrap();
            let (mut left, mut right) = (Evidence::new(false), Evidence::new(false));
            for (one, other) in keys(seed, "left").iter().zip(keys(seed, "right")) {
                left.add(one, custom(one), count);
                right.add(&other, custom(&other), count);
                prop_assert!(!left.contradicts(&right, count));
            }
        }
    }
}
