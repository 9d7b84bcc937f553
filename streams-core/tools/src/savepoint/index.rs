//! The file `index`, which describes a savepoint. It is written last, so a savepoint without it is incomplete.
//!
//! Its first line is `streams-savepoint <version> <CRC-32 of the rest>`, and the rest is JSON.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::SavepointKind;
use super::anchor::Anchor;
use super::cluster::partitions_of;
use super::globals::SavedGlobal;
use crate::TopicPartition;
use crate::codec::CommitMetadata;
use crate::text::without_byte_order_mark;

const MAGIC: &str = "streams-savepoint";
const VERSION: &str = "1";

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct Index {
    pub(super) application_id: String,
    pub(super) kind: SavepointKind,
    /// Every transaction that had committed by this time is included.
    pub(super) time_ms: i64,
    /// The lockfile's text.
    pub(super) lock: String,
    pub(super) topics: Vec<SavedTopic>,
    pub(super) left_out: Vec<String>,
    /// Why the state was already wrong when a restore replaced it.
    pub(super) defects: Vec<String>,
    pub(super) chunks: Vec<Chunk>,
    /// The id of the cluster. Release 0.1.4 has written neither this nor `globals`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) cluster: Option<String>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) globals: Vec<SavedGlobal>,
}

/// What the application uses a topic for.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Role {
    Changelog {
        store: String,
    },
    Repartition,
    Input {
        /// The store that has this topic as its changelog.
        table: Option<String>,
        /// Whether the application also writes it.
        is_written: bool,
    },
}

impl Role {
    pub(super) const PLAIN_INPUT: Role = Role::Input {
        table: None,
        is_written: false,
    };

    pub(super) fn is_read(&self) -> bool {
        !matches!(self, Role::Changelog { .. })
    }

    pub(super) fn is_internal(&self) -> bool {
        !matches!(self, Role::Input { .. })
    }

    pub(super) fn is_written(&self) -> bool {
        !matches!(self, Role::Input { is_written: false, .. })
    }

    /// Returns the store whose rows it has.
    pub(super) fn store(&self) -> Option<&str> {
        match self {
            Role::Changelog { store } => Some(store),
            Role::Input { table, .. } => table.as_deref(),
            Role::Repartition => None,
        }
    }
}

/// What a topic is created with.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TopicSettings {
    /// The partition count.
    pub partitions: i32,
    /// The configs that are set on the topic itself.
    pub configs: BTreeMap<String, String>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct SavedTopic {
    pub(super) name: String,
    pub(super) role: Role,
    pub(super) id: [u8; 16],
    pub(super) settings: TopicSettings,
    pub(super) has_append_time: bool,
    pub(super) is_compacted: bool,
    pub(super) retention_ms: Option<i64>,
    /// One for each partition of a topic that the application reads.
    pub(super) positions: Vec<Position>,
}

impl SavedTopic {
    pub(super) fn partitions(&self) -> impl Iterator<Item = TopicPartition> {
        partitions_of(&self.name, self.settings.partitions)
    }

    pub(super) fn position(&self, partition: i32) -> Option<&Position> {
        self.positions.get(usize::try_from(partition).ok()?)
    }
}

/// Where the application is in a partition.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(super) struct Position {
    pub(super) offset: i64,
    /// The offset's metadata, as it is committed.
    pub(super) metadata: String,
    /// The records around the offset, for an input.
    pub(super) anchor: Option<Anchor>,
    /// The last records of an input, if the application was retired.
    pub(super) end: Option<Anchor>,
}

/// A file of records, compressed as one LZ4 block.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(super) struct Chunk {
    pub(super) bytes: u64,
    pub(super) uncompressed_bytes: usize,
    pub(super) records: u64,
    pub(super) crc32: u32,
}

impl Index {
    pub(super) fn inputs(&self) -> impl Iterator<Item = &SavedTopic> {
        self.topics.iter().filter(|topic| !topic.role.is_internal())
    }

    pub(super) fn metadata(&self) -> impl Iterator<Item = CommitMetadata> {
        let positions = self.topics.iter().flat_map(|topic| &topic.positions);
        positions.filter_map(|position| CommitMetadata::decode(&position.metadata).ok())
    }

    /// Returns whether it was created on another cluster, if both ids are known.
    pub(super) fn is_foreign(&self, cluster: Option<&str>) -> Option<bool> {
        Some(self.cluster.as_deref()? != cluster?)
    }

    pub(super) fn topic_ids(&self) -> BTreeSet<[u8; 16]> {
        self.topics
            .iter()
            .map(|topic| topic.id)
            .filter(|id| *id != [0; 16])
            .collect()
    }

    pub(super) fn encode(&self) -> serde_json::Result<Vec<u8>> {
        Ok(with_header(&serde_json::to_string(self)?))
    }

    /// The error completes the sentence "the savepoint cannot be used".
    pub(super) fn decode(bytes: &[u8]) -> Result<Self, String> {
        // A transfer as text may have changed the line ends, or added a byte order mark.
        let text = str::from_utf8(without_byte_order_mark(bytes)).unwrap_or_default();
        let (header, json) = text.trim().split_once('\n').unwrap_or_default();
        let checksum = format!("{:08x}", crc32fast::hash(json.as_bytes()));
        match Vec::from_iter(header.split_whitespace())[..] {
            [MAGIC, VERSION, stated] if stated == checksum => {
                serde_json::from_str(json).map_err(|error| format!("its index is malformed: {error}"))
            }
            [MAGIC, version, ..] if version != VERSION && version.parse::<u32>().is_ok() => {
                Err(format!("it has format {version}, which needs a later release"))
            }
            _ => Err("its index differs from its checksum".to_owned()),
        }
    }
}

fn with_header(json: &str) -> Vec<u8> {
    let checksum = crc32fast::hash(json.as_bytes());
    format!("{MAGIC} {VERSION} {checksum:08x}\n{json}\n").into_bytes()
}

/// Decodes an index and encodes it again. It also accepts the JSON alone, because a fuzzer cannot guess the checksum.
#[must_use]
pub fn rewrite_index(bytes: &[u8]) -> Option<Vec<u8>> {
    let index = Index::decode(bytes).or_else(|_| Index::decode(&with_header(&String::from_utf8_lossy(bytes))));
    index.ok()?.encode().ok()
}
