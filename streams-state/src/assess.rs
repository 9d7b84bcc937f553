//! Validates a store against its changelog at start-up, with one pure function per check and one test per rule.

use std::collections::BTreeMap;

use crate::metadata::StoreMetadata;
use crate::spec::StoreKind;

/// Clean-up policy of a changelog topic (`cleanup.policy`).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Cleanup {
    /// Keeps the last record of each key. Tombstones are removed after `delete.retention.ms`.
    Compact,
    /// Old segments are deleted.
    Delete,
    /// Both compaction and deletion, which Kafka Streams sets for window changelogs.
    CompactDelete,
}

/// The broker's metadata for a changelog.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ChangelogFacts {
    /// The topic's id, if known.
    pub topic_id: Option<[u8; 16]>,
    /// First offset of the log.
    pub log_start: i64,
    /// The log end offset, listed with `read_uncommitted` after the committed offsets were read.
    pub high_watermark: i64,
    /// The topic's clean-up policy.
    pub cleanup: Cleanup,
    /// The topic's `delete.retention.ms`. With a negative value, as on Redpanda, tombstones are never removed.
    pub delete_retention_ms: i64,
    /// If the changelog is a source topic of the task, the group's committed offset (or else the log start offset).
    /// `None` for an internal changelog.
    pub source_topic_committed: Option<i64>,
    /// The store's kind. Code that queries the broker sets [`StoreKind::KeyValue`], and the task corrects it.
    pub store: StoreKind,
}

impl ChangelogFacts {
    /// Returns the maximum age (ms) of state that can resume from this log. Older state may have missed tombstones that
    /// were since removed. `None` if tombstones are not removed, or a full restore would be worse.
    ///
    /// A window store with a trimmed `compact,delete` changelog keeps its rows at any age: a full restore would lose
    /// the rows that retention removed, while a missed delete expires with its window. Other stores do not: a table
    /// would keep the deleted row indefinitely, and a merged session would count twice.
    #[must_use]
    pub fn oldest_state_ms(&self) -> Option<i64> {
        let windows = matches!(self.store, StoreKind::Window { .. });
        let trimmed = windows && self.cleanup == Cleanup::CompactDelete && self.log_start > 0;
        let removes_tombstones = self.cleanup != Cleanup::Delete && self.delete_retention_ms >= 0;
        (removes_tombstones && !trimmed).then_some(self.delete_retention_ms / 2)
    }

    /// Returns whether a store whose position is before the log start offset is better than a full restore from that
    /// log.
    fn keeps_rows_over_gap(&self, is_old: bool) -> bool {
        match (self.cleanup, self.store) {
            (Cleanup::Delete, _) | (Cleanup::CompactDelete, StoreKind::Window { .. }) => true,
            // Retention uses the wall clock and deletes open sessions too. An empty log has no session that they were
            // merged into.
            (Cleanup::CompactDelete, StoreKind::Session { .. }) => !is_old || self.log_start >= self.high_watermark,
            (Cleanup::Compact | Cleanup::CompactDelete, _) => false,
        }
    }
}

/// The action that a store needs before it can be used.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Verdict {
    /// The store is current: nothing is fetched.
    Current,
    /// Replay the records from the store's position up to, but excluding, the offset `to`.
    Tail {
        /// First offset to read.
        from: i64,
        /// The consumer's position that ends the restore.
        to: i64,
    },
    /// Clear the store and replay the entire log.
    FullRestore {
        /// The reason.
        reason: RestoreReason,
        /// First offset to read.
        from: i64,
        /// The consumer's position that ends the restore.
        to: i64,
    },
    /// Retention deleted records that the store has not seen. Keep the rows and resume from the log start offset.
    KeepRowsFrom {
        /// First offset to read.
        from: i64,
        /// The consumer's position that ends the restore; may equal `from`.
        to: i64,
    },
    /// Stop with an error. Nothing is deleted automatically.
    Stop {
        /// The reason.
        reason: StopReason,
    },
}

/// The reason for a full restore.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RestoreReason {
    /// The store is new, in memory, or was left in the middle of a restore.
    NoPosition,
    /// Compaction removed records after the store's position.
    CompactedAway,
    /// The store lags and is so old that tombstones it has not seen may have been removed.
    DeletionsMayBeGone,
    /// The store is ahead of the group's offset in its source topic, because the offsets were rewound under a replica.
    AheadOfGroup,
}

impl std::fmt::Display for RestoreReason {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(match self {
            Self::NoPosition => "there is no local state to resume from",
            Self::AheadOfGroup => "the local state is ahead of the group's committed offset for its source topic",
            Self::CompactedAway => "the changelog was compacted beyond the position of the local state",
            Self::DeletionsMayBeGone => "the local state is older than half of the changelog's delete.retention.ms",
        })
    }
}

/// The reason why a task must not start automatically.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum StopReason {
    /// The changelog's topic id differs from the one that the store was written with.
    TopicRecreated,
    /// The store has seen offsets that the changelog does not have (truncated, or recreated).
    PositionBeyondEnd {
        /// The store's position.
        position: i64,
        /// The log's end.
        end: i64,
    },
}

impl std::fmt::Display for StopReason {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::TopicRecreated => {
                f.write_str("the changelog topic was deleted and recreated since this state was written")
            }
            Self::PositionBeyondEnd { position, end } => {
                write!(
                    f,
                    "the state has applied the changelog up to offset {position}, but the log ends at {end}"
                )
            }
        }
    }
}

/// Compares a store with its changelog.
///
/// `metadata` is the store's position, if any. `now_ms` is the wall clock in milliseconds since the Unix epoch.
#[must_use]
pub fn assess(metadata: Option<&StoreMetadata>, log: &ChangelogFacts, now_ms: i64) -> Verdict {
    // A source topic serves as a changelog only up to the last processed record.
    let to = log
        .source_topic_committed
        .map_or(log.high_watermark, |committed| committed.min(log.high_watermark));
    let Some(metadata) = metadata else {
        let from = log.log_start;
        return Verdict::FullRestore {
            reason: RestoreReason::NoPosition,
            from,
            to: to.max(from),
        };
    };
    if let (Some(known), Some(found)) = (metadata.changelog_topic_id, log.topic_id)
        && known != found
    {
        return Verdict::Stop {
            reason: StopReason::TopicRecreated,
        };
    }
    let position = metadata.position;
    if position > log.high_watermark {
        let reason = StopReason::PositionBeyondEnd {
            position,
            end: log.high_watermark,
        };
        return Verdict::Stop { reason };
    }
    let full = |reason| Verdict::FullRestore {
        reason,
        from: log.log_start,
        to: to.max(log.log_start),
    };
    // Joins would see rows from the future. This also holds under at-least-once, where the rows may be ahead of the
    // group but the position never is.
    if position > to.max(log.log_start) {
        return full(RestoreReason::AheadOfGroup);
    }
    // The single entry at the position is the marker of this store's own transaction.
    let marker = i64::from(metadata.own_commit && log.source_topic_committed.is_none());
    if to <= position + marker {
        return Verdict::Current;
    }
    let age_ms = now_ms.saturating_sub(metadata.applied_at_ms);
    let is_old = log.oldest_state_ms().is_some_and(|oldest_ms| age_ms > oldest_ms);
    if position < log.log_start && log.keeps_rows_over_gap(is_old) {
        return Verdict::KeepRowsFrom {
            from: log.log_start,
            to: to.max(log.log_start),
        };
    }
    if position < log.log_start {
        return full(RestoreReason::CompactedAway);
    }
    if is_old {
        return full(RestoreReason::DeletionsMayBeGone);
    }
    Verdict::Tail { from: position, to }
}

/// An input whose committed offset is missing or lower than the state's offset.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct InputDisagreement {
    /// The topic.
    pub topic: String,
    /// The partition.
    pub partition: i32,
    /// Next offset that the state expects.
    pub in_state: i64,
    /// The group's committed offset; `None`: there is none (expired or reset).
    pub committed: Option<i64>,
}

impl std::fmt::Display for InputDisagreement {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let Self {
            topic,
            partition,
            in_state,
            ..
        } = self;
        match self.committed {
            Some(committed) => write!(
                f,
                "{topic}-{partition}: the state contains input up to offset {in_state}, but the committed offset is \
                 {committed}"
            ),
            None => write!(
                f,
                "{topic}-{partition}: the state contains input up to offset {in_state}, but no offset is committed"
            ),
        }
    }
}

/// Returns the inputs that would be read again over state that already contains them, because the group's offsets
/// expired or were reset. If there are any, the caller must stop and report the options: continue from the state's
/// offsets, rebuild, or accept the duplicates.
///
/// `in_state` is [`crate::TaskState::input_offsets`]. `committed` has an entry for each of the task's current inputs,
/// with `None` if nothing is committed. Inputs that the task no longer has are ignored. A higher committed offset is
/// normal after a crash before the apply, or after work by another instance.
#[must_use]
pub fn disagreeing_inputs(
    in_state: &BTreeMap<(String, i32), i64>,
    committed: &BTreeMap<(String, i32), Option<i64>>,
) -> Vec<InputDisagreement> {
    let mut found = Vec::new();
    for ((topic, partition), in_state) in in_state {
        let Some(committed) = committed.get(&(topic.clone(), *partition)) else {
            continue;
        };
        if committed.is_none_or(|committed| committed < *in_state) {
            let (topic, committed) = (topic.clone(), *committed);
            found.push(InputDisagreement {
                topic,
                partition: *partition,
                in_state: *in_state,
                committed,
            });
        }
    }
    found
}

#[cfg(test)]
mod tests;
