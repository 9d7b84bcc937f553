//! What the metadata of a service's committed offsets shows about its past.

use std::collections::{BTreeMap, BTreeSet};

use streams_core::codec::{CommitMetadata, MetadataKey, RestoreMarks};
use streams_core::config::ClientIds;
use streams_core::kafka::group::{EmptyGroupOutcome, offsets_so_far, set_offsets};
use streams_core::kafka::inspect::{InspectError, Inspector};
use streams_core::kafka::reset::first_offsets;
use streams_core::kafka::target::group_target;
use streams_core::record::GroupOffset;
use streams_dsl::{BoxError, StreamsConfig, TopicPartition, partition_for_key};
use streams_metering::Time;
use streams_metering::inspect::{COMPARED, LEDGER_INPUT, Setting, compared_mark};

const RULES_FROM: &str = MetadataKey::MeteringRulesFrom.text();
const UNRECONCILED: &str = MetadataKey::Unreconciled.text();

/// Lets a service start that a restore has moved to this cluster. `offsets` are those that `reconcile` has started from.
pub(crate) fn mark_reconciled(config: &StreamsConfig, offsets: Vec<GroupOffset>) -> Result<(), BoxError> {
    // One request for each keeps it within the brokers' size limit.
    for mut offset in offsets {
        let mut metadata = CommitMetadata::decode(&offset.metadata).unwrap_or_default();
        if metadata.entries.remove(UNRECONCILED).is_some() {
            offset.metadata = metadata.encode()?;
            commit(config, &[offset])?;
        }
    }
    Ok(())
}

/// Lets a service start that has statements, but no offsets. It gets those of a reset to `starts`.
pub(crate) fn mark_start(config: &StreamsConfig, starts: BTreeMap<TopicPartition, i64>) -> Result<(), BoxError> {
    commit(config, &first_offsets(&starts))
}

fn commit(config: &StreamsConfig, offsets: &[GroupOffset]) -> Result<(), BoxError> {
    let target = group_target(config, &ClientIds::new(config, "billing"), 1)?;
    if set_offsets(&target, offsets)? == EmptyGroupOutcome::HasMembers {
        return Err("an instance is running; stop it, and run `reconcile` again".into());
    }
    Ok(())
}

/// Whether the ledger, or one of its tasks, has all statements of its topic.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Standing {
    Current,
    /// A task has not committed yet. It may just have had no input.
    Unknown,
    /// It is new, reset or restored, and has not caught up since.
    Behind,
}

/// The standing of the ledger's tasks, by partition.
pub(crate) struct Tasks(Vec<Standing>);

impl Tasks {
    pub(crate) fn standing(&self) -> Standing {
        let worst = self.0.iter().copied().max();
        worst
            .filter(|_| self.0.contains(&Standing::Current))
            .unwrap_or(Standing::Behind)
    }

    pub(crate) fn is_current(&self, customer: &str) -> bool {
        let partition = partition_for_key(customer.as_bytes(), self.0.len().max(1) as i32);
        self.0.get(partition as usize) == Some(&Standing::Current)
    }
}

pub(crate) struct Committed {
    ledger_topic: String,
    offsets: BTreeMap<TopicPartition, i64>,
    metadata: BTreeMap<TopicPartition, CommitMetadata>,
}

impl Committed {
    pub(crate) fn read(config: &StreamsConfig) -> Result<Self, BoxError> {
        let (mut offsets, mut metadata) = (BTreeMap::new(), BTreeMap::new());
        for offset in offsets_so_far(&group_target(config, &ClientIds::new(config, "billing"), 1)?)? {
            let decoded = CommitMetadata::decode(&offset.metadata).unwrap_or_default();
            let at = TopicPartition::new(offset.topic, offset.partition);
            offsets.insert(at.clone(), offset.offset);
            metadata.insert(at, decoded);
        }
        let ledger_topic = format!("{}-{LEDGER_INPUT}", config.application_id);
        Ok(Committed {
            ledger_topic,
            offsets,
            metadata,
        })
    }

    /// Returns whether the service has neither run on this cluster, nor been restored, reset or reconciled there.
    pub(crate) fn is_empty(&self) -> bool {
        self.offsets.is_empty()
    }

    pub(crate) fn offset(&self, topic: &str, partition: i32) -> Option<i64> {
        self.offsets.get(&TopicPartition::new(topic, partition)).copied()
    }

    /// Returns the times from which the ledger's tasks apply the new rules. There is none until this release has run every task
    /// that has state, so that a date which one of them refuses can be replaced.
    pub(crate) fn rules_dates(&self) -> BTreeSet<Time> {
        let mut dates = BTreeSet::new();
        for metadata in self.of(&self.ledger_topic) {
            if let Some(date) = metadata.entries.get(RULES_FROM) {
                dates.insert(Time(*date));
            } else if metadata.partition_time_ms >= Some(0) {
                return BTreeSet::new();
            }
        }
        dates
    }

    /// Returns the latest time that the ledger has reached, or `None` if it has had no record.
    pub(crate) fn ledger_time(&self) -> Option<Time> {
        let tasks = || self.of(&self.ledger_topic);
        let last_record_ms = tasks().filter_map(|metadata| metadata.partition_time_ms).max()?;
        let steps_ms = tasks().filter_map(CommitMetadata::progress).map(|it| it.time_ms);
        (last_record_ms >= 0).then(|| Time(steps_ms.fold(last_record_ms, i64::max)))
    }

    fn of<'a>(&'a self, topic: &'a str) -> impl Iterator<Item = &'a CommitMetadata> {
        let own = self.metadata.iter().filter(move |(at, _)| *at.topic == *topic);
        own.map(|(_, metadata)| metadata)
    }

    pub(crate) fn tasks(&self, inspector: &Inspector) -> Result<Tasks, BoxError> {
        let count = match inspector.partitions(&self.ledger_topic) {
            Err(InspectError::NoTopic(_)) => 0,
            count => count?,
        };
        Ok(Tasks((0..count).map(|partition| self.standing_of(partition)).collect()))
    }

    fn standing_of(&self, partition: i32) -> Standing {
        let Some(metadata) = self.metadata.get(&TopicPartition::new(&*self.ledger_topic, partition)) else {
            return Standing::Unknown;
        };
        let restored_ms = RestoreMarks::of(metadata).map(|marks| marks.restored_ms);
        // Earlier releases commit no such entry.
        let compared = metadata.entries.get(COMPARED).copied().unwrap_or(compared_mark(None));
        if compared < compared_mark(restored_ms) {
            Standing::Behind
        } else {
            Standing::Current
        }
    }

    /// Returns a lower bound for the next timer of a ledger task, if the task has committed its progress.
    pub(crate) fn next_timer(&self, partition: i32) -> Option<Time> {
        let metadata = self
            .metadata
            .get(&TopicPartition::new(&*self.ledger_topic, partition))?;
        Some(Time(metadata.progress()?.timer_ms))
    }

    /// Returns whether a ledger task may still have a timer at or before `time`.
    pub(crate) fn has_timer_by(&self, time: Time) -> bool {
        let mut tasks = self.of(&self.ledger_topic).filter_map(CommitMetadata::progress);
        tasks.any(|progress| progress.timer_ms <= time.0)
    }

    /// Returns whether the state comes from another cluster, and `reconcile` has not finished since.
    pub(crate) fn needs_reconcile(&self) -> bool {
        self.metadata
            .values()
            .any(|metadata| metadata.entries.contains_key(UNRECONCILED))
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
