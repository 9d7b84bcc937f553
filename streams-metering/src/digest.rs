//! Short, stable names for lists of texts.

use sha2::{Digest, Sha256};

use crate::Group;

/// Returns the first `N` bytes of the SHA-256 of a list of texts.
pub(crate) fn digest<'a, const N: usize>(texts: impl IntoIterator<Item = &'a str>) -> [u8; N] {
    let mut hasher = Sha256::new();
    for text in texts {
        hasher.update((text.len() as u32).to_be_bytes());
        hasher.update(text);
    }
    let mut bytes = hasher.finalize().into_iter();
    std::array::from_fn(|_| bytes.next().unwrap_or_default())
}

pub(crate) type LineDigest = [u8; 12];

/// Returns the part of a key that stands for a line: some names and its group.
pub(crate) fn group_digest(names: &[&str], group: &Group) -> LineDigest {
    let group = group.iter().flat_map(|(name, value)| [name.as_str(), value]);
    digest(names.iter().copied().chain(group))
}
