//! Selects the records of a partition whose keys are worth checking. The others cost one hash.

use super::Placed;
use super::evidence::Partitioner;
use crate::fetch::FetchedRecord;

/// The first records of a partition, which are all selected.
const FULL_CHECKS: usize = 256;
/// The distance between later samples. It is a prime, so that keys that take turns are all selected.
const SAMPLE_EVERY: usize = 251;

pub(super) struct Sampler {
    count: i32,
    /// The number of records with a key.
    seen: usize,
    /// How many of the first records fit each of [`Partitioner::ALL`], by the raw bytes of their keys.
    fitting: [usize; 3],
    /// The partitioner that most of the first records fit. A later key that does not fit it is always selected.
    usual: Option<Partitioner>,
}

impl Sampler {
    pub(super) fn new(count: i32) -> Self {
        Sampler {
            count,
            seen: 0,
            fitting: [0; 3],
            usual: None,
        }
    }

    #[inline]
    pub(super) fn select<'r>(&mut self, record: &FetchedRecord<'r>, partition: i32) -> Option<Placed<'r>> {
        // librdkafka spreads empty keys at random, like null keys.
        let key = record.key.filter(|key| !key.is_empty())?;
        self.seen = self.seen.wrapping_add(1);
        if self.seen <= FULL_CHECKS {
            self.learn(key, partition);
        } else if !self.seen.is_multiple_of(SAMPLE_EVERY)
            && self
                .usual
                .is_none_or(|usual| usual.partition(key, self.count) == partition)
        {
            return None;
        }
        let value = record.value;
        Some(Placed { key, value, partition })
    }

    fn learn(&mut self, key: &[u8], partition: i32) {
        for (known, fitting) in Partitioner::ALL.into_iter().zip(&mut self.fitting) {
            *fitting += usize::from(known.partition(key, self.count) == partition);
            if *fitting > FULL_CHECKS * 3 / 4 {
                self.usual.get_or_insert(known);
            }
        }
    }
}
