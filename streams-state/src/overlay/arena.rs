//! Bytes of an epoch, allocated in growing chunks and freed together.

/// The location of a byte string in the arena.
#[derive(Debug, Clone, Copy)]
pub(super) struct Place {
    chunk: u32,
    offset: u32,
}

const FIRST_CHUNK: usize = 4 << 10;
const MAX_CHUNK: usize = 256 << 10;

/// An append-only store of byte strings: no allocation per string, nothing is moved.
#[derive(Debug, Clone, Default)]
pub(super) struct Arena {
    chunks: Vec<Vec<u8>>,
    allocated: usize,
}

impl Arena {
    /// Returns the allocated memory in bytes.
    pub(super) fn allocated(&self) -> usize {
        self.allocated
    }

    /// Stores the two strings contiguously.
    pub(super) fn push(&mut self, first: &[u8], second: &[u8]) -> Place {
        let needed = first.len() + second.len();
        if self
            .chunks
            .last()
            .is_none_or(|chunk| chunk.capacity() - chunk.len() < needed)
        {
            self.add_chunk(needed);
        }
        let number = self.chunks.len().saturating_sub(1);
        let Some(chunk) = self.chunks.last_mut() else {
            return Place { chunk: 0, offset: 0 };
        };
        // The casts are lossless: a chunk is at most 256 KiB, unless it holds one larger string, which starts at 0.
        let place = Place {
            chunk: number as u32,
            offset: chunk.len() as u32,
        };
        chunk.extend_from_slice(first);
        chunk.extend_from_slice(second);
        place
    }

    /// Returns `len` bytes, starting `skip` bytes after `place`.
    pub(super) fn get(&self, place: Place, skip: u32, len: u32) -> &[u8] {
        let start = place.offset as usize + skip as usize;
        self.chunks
            .get(place.chunk as usize)
            .and_then(|chunk| chunk.get(start..start + len as usize))
            .unwrap_or_default()
    }

    /// Overwrites bytes, starting `skip` bytes after `place`.
    pub(super) fn overwrite(&mut self, place: Place, skip: u32, bytes: &[u8]) {
        let start = place.offset as usize + skip as usize;
        let target = self
            .chunks
            .get_mut(place.chunk as usize)
            .and_then(|chunk| chunk.get_mut(start..start + bytes.len()));
        if let Some(target) = target {
            target.copy_from_slice(bytes);
        }
    }

    fn add_chunk(&mut self, needed: usize) {
        let next = self
            .chunks
            .last()
            .map_or(FIRST_CHUNK, |chunk| (chunk.capacity() * 2).min(MAX_CHUNK));
        let capacity = next.max(needed);
        self.allocated += capacity;
        self.chunks.push(Vec::with_capacity(capacity));
    }
}
