//! An ordered index over slots, built at the first range read and maintained from then on.

/// Slots per chunk before it is split.
const CHUNK: usize = 128;

/// Slot numbers in the order of their keys. Positions stay valid until the next insertion.
#[derive(Debug, Clone, Default)]
pub(super) struct SlotIndex {
    chunks: Vec<Vec<Entry>>,
    len: usize,
}

/// A slot and the first bytes of its key, which decide most comparisons without a visit to the key.
#[derive(Debug, Clone, Copy)]
struct Entry {
    /// Padded with zeros. The first half is often a time bucket.
    prefix: [u64; 2],
    slot: u32,
}

fn prefix_of(key: &[u8]) -> [u64; 2] {
    let padded = || std::array::from_fn(|at| key.get(at).copied().unwrap_or(0));
    let bytes = u128::from_be_bytes(key.first_chunk().copied().unwrap_or_else(padded));
    [(bytes >> 64) as u64, bytes as u64]
}

/// A position in the index.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Position {
    chunk: usize,
    at: usize,
}

impl SlotIndex {
    /// Creates an index from slots that are already sorted by key.
    pub(super) fn from_sorted<'k>(slots: &[u32], key_of: impl Fn(u32) -> &'k [u8]) -> Self {
        let entry = |&slot: &u32| Entry {
            prefix: prefix_of(key_of(slot)),
            slot,
        };
        Self {
            chunks: Vec::from_iter(slots.chunks(CHUNK / 2).map(|slots| slots.iter().map(entry).collect())),
            len: slots.len(),
        }
    }

    /// Returns its memory, with chunks that are two thirds full.
    pub(super) fn bytes(&self) -> usize {
        self.len * size_of::<Entry>() * 3 / 2
    }

    /// Adds a slot whose key is not in the index yet.
    pub(super) fn insert<'k>(&mut self, slot: u32, key: &[u8], key_of: impl Fn(u32) -> &'k [u8]) {
        self.len += 1;
        let (Position { chunk: number, at }, prefix) = (self.search(key, key_of), prefix_of(key));
        let Some(chunk) = self.chunks.get_mut(number) else {
            self.chunks.push(vec![Entry { prefix, slot }]);
            return;
        };
        chunk.insert(at, Entry { prefix, slot });
        if chunk.len() > CHUNK {
            let upper = chunk.split_off(CHUNK / 2);
            self.chunks.insert(number + 1, upper);
        }
    }

    /// Returns the slot at a position.
    pub(super) fn slot(&self, position: Position) -> Option<u32> {
        self.chunks
            .get(position.chunk)?
            .get(position.at)
            .map(|entry| entry.slot)
    }

    /// Returns the first position whose key is at or above `key`, or the end if there is none.
    pub(super) fn lower_bound<'k>(&self, key: &[u8], key_of: impl Fn(u32) -> &'k [u8]) -> Position {
        let found = self.search(key, key_of);
        match self.chunks.get(found.chunk) {
            Some(chunk) if found.at == chunk.len() => Position {
                chunk: found.chunk + 1,
                at: 0,
            },
            _ => found,
        }
    }

    /// Returns the place after the last key below `key`, which can be the end of a chunk.
    fn search<'k>(&self, key: &[u8], key_of: impl Fn(u32) -> &'k [u8]) -> Position {
        let prefix = prefix_of(key);
        let is_below = |entry: &Entry| entry.prefix < prefix || (entry.prefix == prefix && key_of(entry.slot) < key);
        let after = self.chunks.partition_point(|chunk| chunk.first().is_some_and(is_below));
        let chunk = after.saturating_sub(1);
        let at = self
            .chunks
            .get(chunk)
            .map_or(0, |chunk| chunk.partition_point(is_below));
        Position { chunk, at }
    }

    pub(super) fn end(&self) -> Position {
        Position {
            chunk: self.chunks.len(),
            at: 0,
        }
    }

    /// Returns the next position, saturating at the end.
    pub(super) fn next(&self, position: Position) -> Position {
        match self.chunks.get(position.chunk) {
            Some(chunk) if position.at + 1 < chunk.len() => Position {
                at: position.at + 1,
                ..position
            },
            Some(_) => Position {
                chunk: position.chunk + 1,
                at: 0,
            },
            None => position,
        }
    }

    /// Returns the previous position, or `None` at the first.
    pub(super) fn previous(&self, position: Position) -> Option<Position> {
        if position.at > 0 {
            return Some(Position {
                at: position.at - 1,
                ..position
            });
        }
        let chunk = position.chunk.checked_sub(1)?;
        let at = self.chunks.get(chunk)?.len().checked_sub(1)?;
        Some(Position { chunk, at })
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, clippy::indexing_slicing, missing_docs)]
    use super::*;

    #[test]
    fn many_insertions_stay_ordered_and_can_be_walked_both_ways() {
        let keys: Vec<Vec<u8>> = (0..5_000_u32)
            .map(|n| n.wrapping_mul(2_654_435_761).to_be_bytes().to_vec())
            .collect();
        let key_of = |slot: u32| keys[slot as usize].as_slice();
        let mut index = SlotIndex::default();
        for slot in 0..keys.len() as u32 {
            index.insert(slot, key_of(slot), key_of);
        }
        let mut sorted: Vec<u32> = (0..keys.len() as u32).collect();
        sorted.sort_by_key(|slot| key_of(*slot));

        let mut forward = Vec::new();
        let mut position = index.lower_bound(&[], key_of);
        while let Some(slot) = index.slot(position) {
            forward.push(slot);
            position = index.next(position);
        }
        assert_eq!(forward, sorted);

        let mut reverse = Vec::new();
        let mut position = index.end();
        while let Some(previous) = index.previous(position) {
            reverse.push(index.slot(previous).unwrap());
            position = previous;
        }
        reverse.reverse();
        assert_eq!(reverse, sorted);
        assert_eq!(index.len, keys.len());
    }

    #[test]
    fn lower_bound_between_chunks_is_the_next_chunk() {
        let keys: Vec<Vec<u8>> = (0..600_u16).map(|n| (n * 2).to_be_bytes().to_vec()).collect();
        let key_of = |slot: u32| keys[slot as usize].as_slice();
        let index = SlotIndex::from_sorted(&(0..600).collect::<Vec<_>>(), key_of);
        for probe in 0..1_200_u16 {
            let found = index.slot(index.lower_bound(&probe.to_be_bytes(), key_of));
            let expected = u32::from(probe.div_ceil(2));
            assert_eq!(found, (expected < 600).then_some(expected), "probe {probe}");
        }
    }
}
