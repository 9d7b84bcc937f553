//! The entries `replayed:` and `lost:` of the offset metadata. They show that a task has committed with an override, which
//! therefore cannot accept a later loss.

use std::collections::BTreeMap;

use super::CommitMetadata;
use super::keys::MetadataKey;

const REPLAY: &str = MetadataKey::AcceptedReplay.text();

/// The overrides that were used up when an offset was committed. Losses are numbered from 1, so 0 means none.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AcceptedMarks {
    /// The last accepted replay of the offset's topic.
    pub replay: i64,
    /// The last accepted loss of each store that has had one.
    pub stores: BTreeMap<String, i64>,
}

impl AcceptedMarks {
    /// Reads the marks.
    #[must_use]
    pub fn of(metadata: &CommitMetadata) -> Self {
        let mut stores = BTreeMap::new();
        for (key, number) in &metadata.entries {
            if let Some(store) = MetadataKey::AcceptedLoss.suffix_of(key) {
                stores.insert(store.to_owned(), *number);
            }
        }
        let replay = metadata.entries.get(REPLAY).copied().unwrap_or(0);
        AcceptedMarks { replay, stores }
    }

    /// Returns the last accepted loss of `store`.
    #[must_use]
    pub fn of_store(&self, store: &str) -> i64 {
        self.stores.get(store).copied().unwrap_or(0)
    }

    /// Adds the marks, unless they would make the metadata too long for a broker.
    pub fn add_to(&self, metadata: &mut CommitMetadata) {
        if self.replay > 0 {
            metadata.set_if_they_fit(&[(REPLAY, self.replay)]);
        }
        for (store, number) in &self.stores {
            metadata.set_if_they_fit(&[(&MetadataKey::AcceptedLoss.with(store), *number)]);
        }
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    #[test]
    fn the_marks_keep_their_stored_form() {
        let stored = "Av//////////AAAAAgAAAAlsb3N0OnN1bXMAAAAAAAAAAQAAAAlyZXBsYXllZDoAAAAAAAAAAg==";
        let marks = AcceptedMarks {
            replay: 2,
            stores: BTreeMap::from([("sums".to_owned(), 1)]),
        };
        let mut metadata = CommitMetadata::default();
        marks.add_to(&mut metadata);
        assert_eq!(metadata.encode().unwrap(), stored);
        assert_eq!(AcceptedMarks::of(&CommitMetadata::decode(stored).unwrap()), marks);
    }
}
