//! Finds where a restored application continues in each input: in the original topic, or in a mirror with other offsets.

use std::collections::BTreeMap;
use std::ops::Range;

use super::write::metadata_of;
use super::{InputStart, RestorePlan};
use crate::TopicPartition;
use crate::runtime::Ranges;
use crate::runtime::commit_check::Reach;
use crate::savepoint::anchor::{Digest, Miss, Search, Target};
use crate::savepoint::cluster::{ClusterTopic, Edge, SaveCluster, count, list_one, offset_in, partitions_of};
use crate::savepoint::index::SavedTopic;
use crate::savepoint::{OnProgress, Progress, Result};
use crate::topics::alter_command;
use crate::topology::matches_pattern;

/// The number of records between two reports of progress.
const REPORT_EVERY: u64 = 16_384;

/// Where the application continues in an input partition.
#[derive(Clone, Debug)]
pub(super) struct Start {
    pub(super) offset: i64,
    /// The partition's start and end offsets.
    pub(super) log: Range<i64>,
    /// Whether its offsets are unrelated to the saved ones.
    pub(super) is_renumbered: bool,
}

impl RestorePlan<'_> {
    pub(super) fn find_starts(&mut self, cluster: &mut dyn SaveCluster, progress: OnProgress<'_>) -> Result<()> {
        let mut inputs = self.index.topics.clone();
        inputs.retain(|topic| !topic.role.is_internal());
        for saved in &inputs {
            let name = &saved.name;
            match self.existing.get(name).cloned() {
                Some(found) if self.target.topics.contains_key(name) => self.find_in(cluster, saved, &found, progress)?,
                _ if self.target.topics.contains_key(name) || matches_pattern(&self.target.declared, name) => self.blockers.push(format!(
                    "the input {name} does not exist. Mirror it, or read its copy and pass --input {name}=COPY. If it is \
                     lost, create it and pass --new-input {name}"
                )),
                _ => {}
            }
        }
        for (name, start) in &self.options.inputs {
            match inputs.iter().find(|saved| saved.name == *name) {
                None => self
                    .blockers
                    .push(format!("{name} is not an input of the savepoint; check its name")),
                Some(saved) if *start == InputStart::Own && !saved.role.is_written() => {
                    self.blockers
                        .push(format!("the application does not write {name}; remove --own {name}"));
                }
                Some(_) => {}
            }
        }
        if self.blockers.is_empty() {
            for at in self.options.offsets.keys().filter(|at| !self.starts.contains_key(at)) {
                self.blockers
                    .push(format!("{at} is not a partition of an input; check --offset"));
            }
            if self.starts.is_empty() {
                self.blockers.push(
                    "the application reads none of the savepoint's inputs; name their copies with --input OLD=NEW"
                        .to_owned(),
                );
            }
        }
        Ok(())
    }

    fn find_in(
        &mut self,
        cluster: &mut dyn SaveCluster,
        saved: &SavedTopic,
        found: &ClusterTopic,
        progress: OnProgress<'_>,
    ) -> Result<()> {
        let (name, count) = (&saved.name, found.settings.partitions);
        let is_original = found.has_id(saved.id) || self.has_saved_offsets(cluster, saved, found, progress)?;
        if is_original {
            self.originals.insert(name.clone());
        }
        let decision = self.options.inputs.get(name);
        if count < saved.settings.partitions {
            let had = saved.settings.partitions;
            self.blockers.push(format!(
                "{name} has {count} partitions instead of {had}; copy it with the same partitions"
            ));
            return Ok(());
        }
        if is_original && decision == Some(&InputStart::Beginning) {
            self.blockers.push(format!("{name} is the original topic, whose records would be counted twice. Remove --new-input, or check --bootstrap"));
        }
        if !is_original && decision.is_none() {
            self.check_copy_is_complete(saved, found);
        }
        let partitions = Vec::from_iter(partitions_of(name, count));
        let (starts, ends) = (
            cluster.list(&partitions, Edge::Start)?,
            cluster.list(&partitions, Edge::End)?,
        );
        let log_of = |at: &TopicPartition| offset_in(&starts, at)..offset_in(&ends, at);
        let (mut offsets, mut searched) = (BTreeMap::new(), Ranges::new());
        for at in partitions {
            let offset = match (self.options.offsets.get(&at), decision, saved.position(at.partition)) {
                (_, Some(InputStart::Own), _) => log_of(&at).end,
                (Some(offset), ..) => *offset,
                (_, Some(InputStart::Beginning), _) => log_of(&at).start,
                (.., None) => 0,
                (.., Some(position)) if is_original => position.offset,
                (.., Some(_)) => {
                    searched.insert(at.clone(), log_of(&at));
                    continue;
                }
            };
            offsets.insert(at, Ok(offset));
        }
        offsets.extend(self.search(cluster, saved, found, &searched, progress)?);
        for (at, offset) in offsets {
            let log = log_of(&at);
            let problem = match offset {
                Ok(offset) if offset < log.start => format!(
                    "retention has removed offsets {offset} to {}, which were not processed. Restore a newer savepoint",
                    log.start - 1
                ),
                Ok(offset) if offset > log.end => {
                    format!("it ends at offset {}, before the position {offset}", log.end)
                }
                Ok(offset) => {
                    let is_renumbered = !is_original;
                    self.starts.insert(
                        at,
                        Start {
                            offset,
                            log,
                            is_renumbered,
                        },
                    );
                    continue;
                }
                Err(miss) => miss.to_string(),
            };
            let partition = at.partition;
            self.blockers.push(format!(
                "{at}: {problem}. To choose the position yourself, pass --offset {name}:{partition}=N"
            ));
        }
        Ok(())
    }

    /// Recognizes the original topic on brokers without topic ids: its records are where the savepoint has left them.
    fn has_saved_offsets(
        &self,
        cluster: &mut dyn SaveCluster,
        saved: &SavedTopic,
        found: &ClusterTopic,
        progress: OnProgress<'_>,
    ) -> Result<bool> {
        let is_same_cluster = self.index.is_foreign(self.target.cluster.as_deref()) == Some(false);
        let is_chosen = self.options.inputs.get(&saved.name) == Some(&InputStart::Beginning);
        let has_partitions = found.settings.partitions >= saved.settings.partitions;
        if found.id != [0; 16] || !is_same_cluster || is_chosen || !has_partitions {
            return Ok(false);
        }
        let mut logs = Ranges::new();
        for at in saved.partitions() {
            let log = list_one(cluster, &at, Edge::Start)?..list_one(cluster, &at, Edge::End)?;
            logs.insert(at, log);
        }
        let mut between = Ranges::new();
        for (at, offset) in self.search(cluster, saved, found, &logs, progress)? {
            let position = saved.position(at.partition).map_or(0, |position| position.offset);
            match (offset, logs.get(&at)) {
                (Ok(offset), Some(log)) if (log.start..=log.end).contains(&position) => {
                    between.insert(at, offset.min(position)..offset.max(position));
                }
                _ => return Ok(false),
            }
        }
        Ok(count(cluster, &between, Reach::Stable)? == 0)
    }

    /// At the end of an input, time follows the clock. Records that a mirror delivered after that would be late.
    fn check_copy_is_complete(&mut self, saved: &SavedTopic, found: &ClusterTopic) {
        if self.options.takes_over && saved.has_append_time && !found.has_append_time() {
            self.taken_over.push(saved.name.clone());
        }
        if !self.options.needs_complete_copy || (saved.has_append_time && found.has_append_time()) {
            return;
        }
        let signal = if saved.has_append_time {
            format!(
                "pass --take-over, or run {}",
                alter_command(&saved.name, &[("message.timestamp.type", "LogAppendTime")])
            )
        } else {
            "pass --copy-complete".to_owned()
        };
        self.blockers.push(format!(
            "{} may still be copied, and records that arrive after the start would be late. Let the mirror finish, stop it, and \
             then {signal}",
            saved.name
        ));
    }

    /// Reads these partitions of a mirror from shortly before the savepoint to their ends.
    fn search(
        &self,
        cluster: &mut dyn SaveCluster,
        saved: &SavedTopic,
        found: &ClusterTopic,
        logs: &Ranges,
        progress: OnProgress<'_>,
    ) -> Result<BTreeMap<TopicPartition, std::result::Result<i64, Miss>>> {
        let retention_ms = saved.retention_ms.into_iter().chain(found.retention_ms()).min();
        let (mut searches, mut end_searches, mut ranges) = (BTreeMap::new(), BTreeMap::new(), Ranges::new());
        for (at, log) in logs {
            let Some(position) = saved.position(at.partition) else {
                continue;
            };
            let mut target = Target {
                log: log.clone(),
                from: log.end,
                is_compacted: saved.is_compacted || found.is_compacted(),
                has_append_time: saved.has_append_time,
                saved_ms: self.index.time_ms,
                partition_time_ms: metadata_of(&position.metadata).partition_time_ms,
                expired_ms: retention_ms.map_or(i64::MIN, |retention_ms| cluster.now_ms() - retention_ms),
            };
            for anchor in position.anchor.iter().chain(&position.end) {
                target.from = target.from.min(list_one(cluster, at, anchor.search_from())?);
            }
            ranges.insert(at.clone(), target.from..log.end);
            for (anchor, searches) in [(&position.anchor, &mut searches), (&position.end, &mut end_searches)] {
                searches.extend(
                    anchor
                        .as_ref()
                        .map(|anchor| (at.clone(), Search::new(anchor, target.clone()))),
                );
            }
        }
        let total = ranges.values().map(|range| range.end.abs_diff(range.start)).sum();
        let (step, mut done) = ("searching the inputs", 0_u64);
        cluster.read(&ranges, Reach::Stable, &mut |at, record| {
            let digest = Digest::of(record);
            for search in searches.get_mut(at).into_iter().chain(end_searches.get_mut(at)) {
                search.push(record.offset, digest);
            }
            done += 1;
            if done.is_multiple_of(REPORT_EVERY) {
                progress(&Progress { step, done, total });
            }
            Ok(())
        })?;
        let mut offsets = BTreeMap::new();
        for at in logs.keys() {
            let offset = searches.remove(at).map_or(Err(Miss::Gone), Search::finish);
            let end = end_searches.remove(at).map_or(Ok(0), Search::finish);
            offsets.insert(at.clone(), end.and(offset));
        }
        Ok(offsets)
    }
}
