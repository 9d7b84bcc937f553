//! What the metadata of a service's committed offsets shows about its past.

use std::collections::BTreeMap;

use streams_core::__private::RestoreMarks;
use streams_core::__private::group_target;
use streams_core::codec::CommitMetadata;
use streams_core::config::ClientIds;
use streams_core::kafka::group::offsets_so_far;
use streams_dsl::inspect::Inspector;
use streams_dsl::{BoxError, StreamsConfig, TopicPartition};
use streams_metering::__private::{COMPARED, Setting, compared_mark};
use streams_metering::Time;
use streams_metering::inspect::LEDGER_INPUT;

/// Whether the ledger has all statements of its topic.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Standing {
    Current,
    /// Only some of its tasks have committed yet.
    Unknown,
    /// It is new, reset or restored, and has not caught up since.
    Behind,
}

pub(crate) struct Committed {
    ledger_topic: String,
    metadata: BTreeMap<TopicPartition, CommitMetadata>,
}

impl Committed {
    pub(crate) fn read(config: &StreamsConfig) -> Result<Self, BoxError> {
        let mut metadata = BTreeMap::new();
        for offset in offsets_so_far(&group_target(config, &ClientIds::new(config, "billing"), 1)?)? {
            let decoded = CommitMetadata::decode(&offset.metadata).unwrap_or_default();
            metadata.insert(TopicPartition::new(offset.topic, offset.partition), decoded);
        }
        let ledger_topic = format!("{}-{LEDGER_INPUT}", config.application_id);
        Ok(Committed { ledger_topic, metadata })
    }

    fn of<'a>(&'a self, topic: &'a str) -> impl Iterator<Item = &'a CommitMetadata> {
        let own = self.metadata.iter().filter(move |(at, _)| *at.topic == *topic);
        own.map(|(_, metadata)| metadata)
    }

    pub(crate) fn standing(&self, inspector: &Inspector) -> Standing {
        let mut tasks = 0;
        for metadata in self.of(&self.ledger_topic) {
            let restored_ms = RestoreMarks::of(metadata).map(|marks| marks.restored_ms);
            // Earlier releases commit no such entry.
            let compared = metadata.entries.get(COMPARED).copied().unwrap_or(compared_mark(None));
            if compared < compared_mark(restored_ms) {
                return Standing::Behind;
            }
            tasks += 1;
        }
        match tasks {
            0 => Standing::Behind,
            _ if inspector.partitions(&self.ledger_topic).is_ok_and(|all| all <= tasks) => Standing::Current,
            _ => Standing::Unknown,
        }
    }

    /// Returns whether the ledger's state comes from a savepoint, and was not reset since.
    pub(crate) fn is_restored(&self) -> bool {
        self.of(&self.ledger_topic)
            .any(|metadata| RestoreMarks::of(metadata).is_some())
    }

    /// Returns the time of the last restore that has given an input other offsets, or 0.
    pub(crate) fn generation(&self, topic: &str) -> i64 {
        let all = self.of(topic).filter_map(RestoreMarks::of);
        all.map(|marks| marks.generation).max().unwrap_or(0)
    }

    pub(crate) fn last_change(&self, setting: Setting) -> Option<Time> {
        self.metadata
            .values()
            .filter_map(|metadata| setting.changed_at(metadata))
            .max()
    }
}
