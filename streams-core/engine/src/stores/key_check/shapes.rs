//! Groups keys by shape, so that only one key of each shape needs the expensive check.
//!
//! A hash map has several orders only from its second entry on. That entry changes the key's shape in up to three ways:
//! its collections, the sequence of its separators, and its counts of bytes.

use std::hash::Hasher;

use rustc_hash::{FxHashSet, FxHasher};

/// The number of shapes that are remembered by their collections, and by their counts.
const KEPT_KEY_SHAPES: usize = 4_096;
/// The number of remembered sequences of separators. It is low, because binary numbers contain random ones.
const KEPT_KEY_OUTLINES: usize = 256;

/// Returns `false` if the type consists only of types that are known to have no hash map, such as `Windowed<(String, u64)>`.
pub(super) fn may_have_hash_map(type_name: &str) -> bool {
    // `HashMap` and `HashSet` are in `std`.
    const CRATES: [&str; 6] = [
        "alloc",
        "core",
        "uuid",
        "streams_core_record",
        "streams_core_engine",
        "streams_dsl",
    ];
    let mut paths = type_name.split(|c: char| !c.is_alphanumeric() && c != '_' && c != ':');
    paths.any(|path| match path.split_once("::") {
        Some((name, _)) => !CRATES.contains(&name),
        None => path == "dyn",
    })
}

/// The shapes of the keys that have been checked.
#[derive(Default)]
pub(super) struct Shapes {
    /// The last shape of each length, modulo the array's size. Most keys need only this comparison.
    recent: [Shape; 32],
    collections: FxHashSet<u64>,
    outlines: FxHashSet<u64>,
    counts: FxHashSet<Counts>,
}

impl Shapes {
    /// Remembers the shape of a key, and returns whether it is new. `collections` is the trace of its serialization.
    #[inline]
    pub(super) fn insert(&mut self, key: &[u8], collections: u64) -> bool {
        let shape = Shape {
            collections,
            counts: Counts::of(key),
        };
        let index = key.len() % self.recent.len();
        let last = self.recent.get_mut(index).map(|last| std::mem::replace(last, shape));
        (collections == 0 || last != Some(shape)) && self.remember(key, shape)
    }

    fn remember(&mut self, key: &[u8], Shape { collections, counts }: Shape) -> bool {
        let has_new_counts = self.counts.len() < KEPT_KEY_SHAPES && self.counts.insert(counts);
        if collections == 0 {
            let has_new_outline = self.outlines.len() < KEPT_KEY_OUTLINES && self.outlines.insert(outline(key));
            return has_new_outline || has_new_counts;
        }
        // Unlike the other two, this criterion is exact, so it stays in use.
        if self.collections.len() == KEPT_KEY_SHAPES {
            self.collections.clear();
        }
        self.collections.insert(collections) || has_new_counts
    }
}

#[derive(Clone, Copy, Default, PartialEq)]
struct Shape {
    collections: u64,
    counts: Counts,
}

#[derive(Clone, Copy, Default, PartialEq, Eq, Hash)]
struct Counts {
    bytes: usize,
    /// The bytes that are neither letters nor digits, such as separators, tags and lengths; modulo 256.
    marks: u8,
}

impl Counts {
    fn of(key: &[u8]) -> Self {
        // Whole chunks compile to vector instructions, so the rest is padded with letters.
        let (chunks, rest) = key.as_chunks::<16>();
        let mut last = [b'a'; 16];
        last.split_at_mut(rest.len()).0.copy_from_slice(rest);
        let mut lanes = last.map(|byte| u8::from(!byte.is_ascii_alphanumeric()));
        for chunk in chunks {
            for (lane, byte) in lanes.iter_mut().zip(chunk) {
                *lane = lane.wrapping_add(u8::from(!byte.is_ascii_alphanumeric()));
            }
        }
        let marks = lanes.into_iter().fold(0, u8::wrapping_add);
        Counts {
            bytes: key.len(),
            marks,
        }
    }
}

/// Hashes the sequence of the usual separators. Protobuf starts each entry of a map with 0x08 or 0x0a.
fn outline(key: &[u8]) -> u64 {
    let mut hasher = FxHasher::default();
    for &byte in key {
        if matches!(
            byte,
            b'{' | b'}' | b'[' | b']' | b',' | b';' | b':' | b'=' | b'|' | b'&' | 0x08 | 0x0a
        ) {
            hasher.write_u8(byte);
        }
    }
    hasher.finish()
}
