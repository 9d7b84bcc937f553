//! Decides from sampled keys whether two topics are partitioned differently.
//!
//! Any partitioner is valid as long as both topics use it, so a key outside its murmur2 partition proves nothing by itself.
//! There is a conflict if a key is found in different partitions of the two topics, or if the keys of one topic fit a
//! well-known partitioner too well for chance and those of the other do not. Streams get an allowance for heartbeat keys.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::Hasher;

use crate::murmur2::partition_for_key;

/// Keys that are remembered for each topic. Later ones are still compared with them.
pub(super) const MAX_KEYS: usize = 4_096;
/// How many misplaced keys of a stream may be heartbeats: one for each partition, up to this number.
const HEARTBEAT_KEYS: usize = 16;
/// A fit counts as real if its probability under a custom partitioner is at most 2^-20, about one in a million.
pub(super) const CERTAIN_BITS: f64 = 20.0;

/// The default partitioners of Kafka's clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Partitioner {
    Murmur2,
    Crc32,
    Fnv1a,
}

impl Partitioner {
    pub(super) const ALL: [Partitioner; 3] = [Partitioner::Murmur2, Partitioner::Crc32, Partitioner::Fnv1a];

    /// Returns its name, and the clients that use it.
    pub(super) fn label(self) -> &'static str {
        match self {
            Partitioner::Murmur2 => "murmur2 (the default of Java and of this library)",
            Partitioner::Crc32 => "CRC32 (the default of librdkafka and the clients built on it)",
            Partitioner::Fnv1a => "FNV-1a (the default of Sarama)",
        }
    }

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

/// Returns how many keys of a stream with `count` partitions may be heartbeats.
pub(super) fn heartbeat_keys(count: i32) -> usize {
    usize::try_from(count).unwrap_or(0).min(HEARTBEAT_KEYS)
}

/// Returns how unlikely it is that `keys` fit a partitioner by chance, as a power of two. Each misfit cancels four of them.
pub(super) fn fit_bits(keys: usize, misfits: usize, count: i32) -> f64 {
    keys.saturating_sub(4 * misfits) as f64 * f64::from(count).log2()
}

fn fnv1a_32(bytes: &[u8]) -> u32 {
    (bytes.iter()).fold(0x811c_9dc5, |hash, byte| {
        (hash ^ u32::from(*byte)).wrapping_mul(0x0100_0193)
    })
}

/// Where the keys of one topic were found.
#[derive(Clone, Debug)]
pub(super) struct Evidence {
    count: i32,
    /// The topic is written by this library with the default partitioner, so no keys are needed.
    is_murmur2: bool,
    /// Every row of a table matters. A stream may carry heartbeats, which are sent to every partition and filtered out.
    is_table: bool,
    /// The partition in which each key was first found, by the key's hash.
    keys: BTreeMap<u64, i32>,
    /// For each of [`Partitioner::ALL`], some of the keys that it would put elsewhere.
    misfits: [BTreeSet<u64>; 3],
    /// A key that another stream has in another partition.
    clash: Option<u64>,
}

impl Evidence {
    pub(super) fn new(count: i32, is_murmur2: bool, is_table: bool) -> Self {
        Evidence {
            count,
            is_murmur2,
            is_table,
            keys: BTreeMap::new(),
            misfits: Default::default(),
            clash: None,
        }
    }

    pub(super) fn add(&mut self, key: &[u8], partition: i32) {
        let hash = hash_of(key);
        for (known, misfits) in Partitioner::ALL.into_iter().zip(&mut self.misfits) {
            if misfits.len() <= HEARTBEAT_KEYS && known.partition(key, self.count) != partition {
                misfits.insert(hash);
            }
        }
        if self.keys.len() < MAX_KEYS {
            self.keys.entry(hash).or_insert(partition);
        }
    }

    /// Returns whether `other` has this key, found here in `partition`, in another partition. Between two streams it takes two
    /// such keys.
    pub(super) fn clashes(&mut self, other: &Evidence, key: &[u8], partition: i32) -> bool {
        let hash = hash_of(key);
        other.keys.get(&hash).is_some_and(|there| *there != partition)
            && (self.is_table || other.is_table || *self.clash.get_or_insert(hash) != hash)
    }

    /// Returns whether the two topics certainly use different partitioners.
    pub(super) fn contradicts(&self, other: &Evidence) -> bool {
        let is_shared = |(known, _): (Partitioner, f64)| other.candidates().any(|(also, _)| also == known);
        let bits = |evidence: &Evidence| evidence.candidates().map(|(_, bits)| bits).fold(0.0, f64::max);
        !self.candidates().any(is_shared) && bits(self) + bits(other) >= CERTAIN_BITS
    }

    /// Returns the partitioners that may have written the topic, each with how unlikely its fit is by chance, as a power of two.
    fn candidates(&self) -> impl Iterator<Item = (Partitioner, f64)> {
        let tolerated = if self.is_table { 0 } else { heartbeat_keys(self.count) };
        (Partitioner::ALL.into_iter().zip(&self.misfits)).filter_map(move |(known, misfits)| match self.is_murmur2 {
            true => (known == Partitioner::Murmur2).then_some((known, f64::INFINITY)),
            false => {
                (misfits.len() <= tolerated).then(|| (known, fit_bits(self.keys.len(), misfits.len(), self.count)))
            }
        })
    }

    /// Returns how many keys were found outside their murmur2 partition.
    pub(super) fn murmur2_misfits(&self) -> usize {
        self.misfits.first().map_or(0, BTreeSet::len)
    }

    /// Completes "the keys of the topic …". A partitioner that only a few keys fit is not named.
    pub(super) fn description(&self) -> String {
        match self.candidates().find(|(_, bits)| *bits >= CERTAIN_BITS / 2.0) {
            _ if self.murmur2_misfits() == 0 => format!("fit {}", Partitioner::Murmur2.label()),
            Some((known @ (Partitioner::Crc32 | Partitioner::Fnv1a), _)) => format!("fit {}", known.label()),
            Some((Partitioner::Murmur2, _)) | None => {
                "do not fit murmur2 (its writer uses another partitioner, such as librdkafka's default CRC32, or another key \
                 format, or partitions were added)"
                    .to_owned()
            }
        }
    }
}

pub(super) fn hash_of(key: &[u8]) -> u64 {
    let mut hasher = std::hash::DefaultHasher::new();
    hasher.write(key);
    hasher.finish()
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn evidence(keys: &[Vec<u8>], count: i32, place: impl Fn(&[u8]) -> i32) -> Evidence {
        let mut evidence = Evidence::new(count, false, false);
        keys.iter().for_each(|key| evidence.add(key, place(key)));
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
                    prop_assert_eq!(left.contradicts(&right), one != other);
                }
            }
        }

        #[test]
        fn one_custom_partitioner_on_both_sides_is_never_a_conflict(seed: u64, count in 2..64_i32) {
            let custom = |key: &[u8]| i32::try_from(hash_of(key) % u64::from(count.unsigned_abs())).unwrap();
            let (mut left, mut right) = (Evidence::new(count, false, true), Evidence::new(count, false, false));
            for (one, other) in keys(seed, "left").iter().zip(keys(seed, "right")) {
                left.add(one, custom(one));
                right.add(&other, custom(&other));
                prop_assert!(!left.contradicts(&right));
            }
        }
    }
}
