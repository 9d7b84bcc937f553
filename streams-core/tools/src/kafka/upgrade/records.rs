//! Counts the unprocessed records of topics, and copies records to other topics.

use std::collections::BTreeMap;

use streams_core_client::client_set::ClientSet;

use super::{Clients, Copier, Topics, UpgradeError, WRITE_LIMIT_MS, admin_of};
use crate::TopicPartition;
use crate::codec::CommitMetadata;
use crate::fetch::{FetchErrorKind, Fetched, FetchedRecord, PartitionId};
use crate::kafka::admin::{AdminClient, Isolation, OffsetSpec, TopicSpec};
use crate::kafka::consumer::{AssignedPartition, BatchConsumer};
use crate::kafka::deadline::Deadline;
use crate::kafka::errors::ClientErrorKind;
use crate::upgrade::{GroupOffset, NewRepartitionTopic};

/// How long a read may make no progress before the end of a topic, in milliseconds.
const STALLED_MS: u64 = 90_000;
const FETCH_MS: u64 = 500;
const FETCH_RECORDS: usize = 4_096;
/// The pause between requests about a topic that has no leaders yet.
const PAUSE: std::time::Duration = std::time::Duration::from_millis(200);

impl Clients {
    /// Counts each topic's committed records that the group has not processed, excluding transaction markers.
    pub(in crate::kafka) fn unread(
        &self,
        topics: &[&str],
        committed: &[GroupOffset],
    ) -> Result<BTreeMap<String, u64>, UpgradeError> {
        let mut unread: BTreeMap<String, u64> = BTreeMap::new();
        self.read(&self.behind(topics, committed)?, |partition, _| {
            *unread.entry(partition.topic.to_string()).or_default() += 1;
            Ok(())
        })?;
        Ok(unread)
    }

    /// Returns the topics' partitions, each with the first offset to read after the given offsets.
    pub(in crate::kafka) fn behind(
        &self,
        topics: &[&str],
        committed: &[GroupOffset],
    ) -> Result<Vec<(TopicPartition, i64)>, UpgradeError> {
        let partitions = self.partitions_of(topics.iter().copied())?;
        let starts = self.offsets(&partitions, OffsetSpec::Earliest)?;
        let behind = starts.into_iter().map(|(partition, start)| {
            let is_it =
                |offset: &&GroupOffset| offset.partition == partition.partition && *offset.topic == *partition.topic;
            let offset = committed
                .iter()
                .find(is_it)
                .map_or(start, |offset| offset.offset.max(start));
            (partition, offset)
        });
        Ok(behind.collect())
    }

    /// Returns those topics that are not empty.
    pub(super) fn filled(&self, topics: &[&str]) -> Result<Vec<String>, UpgradeError> {
        let partitions = self.partitions_of(topics.iter().copied())?;
        let starts = self.offsets(&partitions, OffsetSpec::Earliest)?;
        let ends = self.offsets(&partitions, OffsetSpec::Latest)?;
        let both = starts.into_iter().zip(ends);
        let filled = both.filter(|((_, start), (_, end))| end > start);
        let mut names: Vec<String> = filled.map(|((partition, _), _)| partition.topic.to_string()).collect();
        names.dedup();
        Ok(names)
    }

    /// Recreates `to` like `from` and copies all committed records, preserving partitions, order, timestamps and
    /// headers. Returns the number of records.
    pub(super) fn copy(&self, from: &str, to: &str) -> Result<u64, UpgradeError> {
        let starts = self.behind(&[from], &[])?;
        let made = self.make_like(from, to, i32::try_from(starts.len()).unwrap_or(i32::MAX));
        made.map_err(|error| UpgradeError::copying(from, to, error))?;
        let written = self.write(from, &starts, to)?;
        let ends = self.offsets(&self.partitions_of([to].into_iter())?, OffsetSpec::Latest)?;
        all_arrived(from, to, written, ends.iter().map(|(_, end)| end.unsigned_abs()).sum())
    }

    /// Appends a repartition topic's unprocessed records to another topic. Returns their start offsets there and their
    /// number. Records left by an interrupted attempt are before those offsets.
    pub(super) fn hand_on(
        &self,
        from: &str,
        to: &NewRepartitionTopic,
        offsets: &[GroupOffset],
    ) -> Result<(Vec<GroupOffset>, u64), UpgradeError> {
        let begins = self.begin(to, offsets)?;
        let written = self.write(from, &self.behind(&[from], offsets)?, &to.topic)?;
        let found = self.unread(&[&to.topic], &begins)?.remove(&to.topic).unwrap_or(0);
        Ok((begins, all_arrived(from, &to.topic, written, found)?))
    }

    /// Copies all committed records, starting at these offsets, to the same partitions of another topic.
    fn write(&self, from: &str, starts: &[(TopicPartition, i64)], to: &str) -> Result<u64, UpgradeError> {
        let mut copier = Copier::new(self, from, to)?;
        self.read(starts, |at, record| {
            copier.push(
                at.partition,
                record.timestamp_ms,
                record.key,
                record.value,
                record.headers,
            )
        })?;
        copier.finish()
    }

    /// Creates a repartition topic of the new version if it is missing, and returns its end offsets as the place to
    /// start reading. Records that an older version left in it were either processed then or reported as a blocker.
    pub(super) fn begin(
        &self,
        begin: &NewRepartitionTopic,
        offsets: &[GroupOffset],
    ) -> Result<Vec<GroupOffset>, UpgradeError> {
        let mut spec = TopicSpec {
            name: begin.topic.clone(),
            partitions: begin.partitions,
            replication_factor: self.replication_factor,
            configs: begin.configs.clone(),
        };
        // The mark of event-time order belongs only to a streams group's topology.
        spec.configs.retain(|(key, _)| key != crate::membership::ORDER_MARK.0);
        if let Some(old) = &begin.instead_of {
            spec.configs
                .extend(self.lifted_time_limits(&self.admin.describe_configs(old, self.timeout_ms)?));
        }
        self.create_everywhere(&spec)?;
        let partitions: Vec<TopicPartition> = (0..begin.partitions)
            .map(|partition| TopicPartition::new(&*begin.topic, partition))
            .collect();
        self.ends(&partitions, begin.instead_of.as_ref(), offsets)
    }

    /// Returns the partitions' end offsets as offsets to commit, with the operator times committed for the topic
    /// `times_of`.
    pub(super) fn ends(
        &self,
        partitions: &[TopicPartition],
        times_of: Option<&String>,
        offsets: &[GroupOffset],
    ) -> Result<Vec<GroupOffset>, UpgradeError> {
        let ends = self.offsets(partitions, OffsetSpec::Latest)?;
        let begins = ends.into_iter().map(|(partition, offset)| {
            let is_old = |old: &&GroupOffset| old.partition == partition.partition && Some(&old.topic) == times_of;
            let old = offsets.iter().find(is_old);
            GroupOffset {
                topic: partition.topic.to_string(),
                partition: partition.partition,
                offset,
                leader_epoch: -1,
                metadata: old.map(|old| without_order(&old.metadata)).unwrap_or_default(),
            }
        });
        Ok(begins.collect())
    }

    /// Retries a request until a new topic has propagated. Each attempt uses a client without cached topic metadata,
    /// because one that requested a topic before it existed does not see it for a minute or more.
    #[allow(clippy::disallowed_methods, reason = "a pause between tries at another machine")]
    fn settled<T>(&self, ask: impl Fn(&AdminClient) -> Result<T, UpgradeError>) -> Result<T, UpgradeError> {
        use ClientErrorKind::{TimedOut, UnknownTopic};
        let deadline = Deadline::after_ms(WRITE_LIMIT_MS);
        let mut answer = ask(&self.admin);
        // Often only the cached metadata is outdated.
        let mut pause = std::time::Duration::ZERO;
        while let Err(UpgradeError::Topics(error)) = &answer
            && matches!(error.kind, TimedOut | UnknownTopic)
            && !deadline.has_passed()
        {
            std::thread::sleep(std::mem::replace(&mut pause, PAUSE));
            answer = ask(&admin_of(&self.config, &self.ids)?);
        }
        answer
    }

    /// Lists the offsets of partitions that exist, even if some brokers do not know them yet.
    pub(in crate::kafka) fn offsets(
        &self,
        partitions: &[TopicPartition],
        which: OffsetSpec,
    ) -> Result<Vec<(TopicPartition, i64)>, UpgradeError> {
        self.settled(|admin| {
            let listed = admin.list_offsets(partitions, which, Isolation::ReadUncommitted, self.timeout_ms)?;
            let offsets = listed.into_iter().map(|(partition, listed)| (partition, listed.offset));
            Ok(offsets.collect())
        })
    }

    /// Visits all committed records from the given offsets to the current end offsets. Waits for open transactions.
    pub(in crate::kafka) fn read(
        &self,
        from: &[(TopicPartition, i64)],
        mut visit: impl FnMut(&TopicPartition, FetchedRecord<'_>) -> Result<(), UpgradeError>,
    ) -> Result<(), UpgradeError> {
        self.read_while(from, |partition, record| visit(partition, record).map(|()| true))
    }

    /// Like [`read`](Self::read), but `visit` can end a partition early.
    pub(in crate::kafka) fn read_while(
        &self,
        from: &[(TopicPartition, i64)],
        visit: impl FnMut(&TopicPartition, FetchedRecord<'_>) -> Result<bool, UpgradeError>,
    ) -> Result<(), UpgradeError> {
        let partitions: Vec<TopicPartition> = from.iter().map(|(partition, _)| partition.clone()).collect();
        let ends = self.offsets(&partitions, OffsetSpec::Latest)?;
        let ends: Vec<i64> = ends.into_iter().map(|(_, end)| end).collect();
        self.read_between(from, &ends, Isolation::ReadCommitted, visit)
    }

    /// Passes the records between the given offsets and ends to `visit`, which can end a partition early. Only
    /// `read_committed` reads wait for open transactions.
    pub fn read_between(
        &self,
        from: &[(TopicPartition, i64)],
        ends: &[i64],
        isolation: Isolation,
        mut visit: impl FnMut(&TopicPartition, FetchedRecord<'_>) -> Result<bool, UpgradeError>,
    ) -> Result<(), UpgradeError> {
        let partitions: Vec<&TopicPartition> = from.iter().map(|(partition, _)| partition).collect();
        let parts = from.iter().zip(ends).zip(0..);
        // The end offset of each unfinished partition, by number.
        let mut open: BTreeMap<u32, i64> = BTreeMap::new();
        let mut assigned = Vec::new();
        for (((partition, start), end), id) in parts {
            if start < end {
                open.insert(id, *end);
                assigned.push(AssignedPartition {
                    topic: partition.topic.to_string(),
                    partition: partition.partition,
                    start_offset: *start,
                    id: PartitionId(id),
                    incarnation: 0,
                });
            }
        }
        if open.is_empty() {
            return Ok(());
        }
        let mut properties = self.consumer.clone();
        if isolation == Isolation::ReadUncommitted {
            properties.push(("isolation.level".to_owned(), "read_uncommitted".to_owned()));
        }
        let mut consumer = BatchConsumer::new(self.with_tokens(properties))?;
        consumer.assign(&assigned)?;
        let mut deadline = Deadline::after_ms(STALLED_MS);
        let mut fetched = Vec::new();
        let stopped = |id: Option<&u32>, reason: String| {
            let partition = id.and_then(|id| partitions.get(*id as usize));
            let topic = partition.map(ToString::to_string).unwrap_or_default();
            UpgradeError::Read { topic, reason }
        };
        while !open.is_empty() {
            // An instance that closes waits for this consumer.
            if ClientSet::of(&self.config).is_some_and(|clients| clients.is_closing()) {
                return Err(stopped(open.keys().next(), "the instance is closed".to_owned()));
            }
            if deadline.has_passed() {
                let reason =
                    format!("received no records for {STALLED_MS} ms; another producer may have an open transaction");
                return Err(stopped(open.keys().next(), reason));
            }
            consumer.fetch(FETCH_RECORDS, FETCH_MS, &mut fetched)?;
            for fetched in fetched.drain(..) {
                match fetched {
                    Fetched::Records(batch) => {
                        let id = batch.partition.0;
                        let (Some(partition), Some(end)) = (partitions.get(id as usize), open.get(&id).copied()) else {
                            continue;
                        };
                        let mut goes_on = batch.iter().last().is_none_or(|record| record.offset + 1 < end);
                        for record in batch.iter().filter(|record| record.offset < end) {
                            if !visit(partition, record)? {
                                goes_on = false;
                                break;
                            }
                        }
                        // The visits may have waited for a slow reader of their output.
                        deadline = Deadline::after_ms(STALLED_MS);
                        if !goes_on {
                            open.remove(&id);
                        }
                    }
                    Fetched::Eof { partition, offset, .. } => {
                        if open.get(&partition.0).is_some_and(|end| offset >= *end) {
                            open.remove(&partition.0);
                        }
                    }
                    Fetched::Error(error) if error.kind == FetchErrorKind::Transport => {}
                    Fetched::Error(error) => {
                        let id = error.partition.map(|(id, _)| id.0);
                        return Err(stopped(id.as_ref(), error.to_string()));
                    }
                }
            }
        }
        Ok(())
    }
}

fn all_arrived(from: &str, to: &str, written: u64, found: u64) -> Result<u64, UpgradeError> {
    if found == written {
        return Ok(written);
    }
    let reason = format!("wrote {written} records but found {found}; another producer is writing to the topic");
    Err(UpgradeError::copying(from, to, reason))
}

/// Removes the cursor of event-time order, which would make the reader of another topic or offset skip records.
fn without_order(metadata: &str) -> String {
    let ordered = CommitMetadata::decode(metadata)
        .ok()
        .filter(|metadata| metadata.progress().is_some());
    ordered
        .and_then(|metadata| metadata.without_order().encode().ok())
        .unwrap_or_else(|| metadata.to_owned())
}
