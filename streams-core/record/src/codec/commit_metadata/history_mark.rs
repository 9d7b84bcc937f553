//! The entry `history:` of the offset metadata. It tells commands without the topology that the state depends on every
//! record of an input.

use super::CommitMetadata;
use super::keys::MetadataKey;

const HISTORY: &str = MetadataKey::History.text();

/// Where the records of an input are, from which the state was computed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HistoryMark {
    /// They were all written to this topic.
    ThisTopic = 0,
    /// The older ones were written to a topic that `streams reshard` has replaced.
    EarlierTopic = 1,
}

impl HistoryMark {
    /// Reads the mark, if the metadata has it.
    #[must_use]
    pub fn of(metadata: &CommitMetadata) -> Option<Self> {
        match metadata.entries.get(HISTORY)? {
            0 => Some(HistoryMark::ThisTopic),
            _ => Some(HistoryMark::EarlierTopic),
        }
    }

    /// Sets the mark, unless it would make the metadata too long for a broker.
    pub fn add_to(self, metadata: &mut CommitMetadata) {
        metadata.set_if_they_fit(&[(HISTORY, self as i64)]);
    }
}
