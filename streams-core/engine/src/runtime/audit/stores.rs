//! Stores and repartition topics that were deleted, renamed or dropped.

use std::collections::BTreeSet;

use super::{Audit, CallFailure, Evidence, Finding, Logs, Verdict, changelog_of};
use crate::codec::{AcceptedMarks, CommitMetadata};
use crate::config::NumberedLosses;
use crate::error::Error;
use crate::runtime::guards::recreated;
use crate::topology::ChangelogPlan;
use crate::topology::is_generated;
use crate::{TaskId, TopicPartition};

impl Audit<'_> {
    /// Returns the application's own changelogs, each with its sub-topology.
    pub(super) fn changelogs(&self) -> impl Iterator<Item = (u32, &ChangelogPlan)> {
        let subs = self.plan.subtopologies.iter();
        let all = subs.flat_map(|sub| sub.changelogs.iter().map(|log| (sub.id, log)));
        all.filter(|(_, log)| !log.source_topic)
    }

    pub(super) fn recreated_changelog(&self) -> Option<Finding> {
        for (at, committed) in &self.offsets.0 {
            let Some(reader) = self.reader_of(&at.topic) else {
                continue;
            };
            let Some(metadata) = &committed.metadata else {
                continue;
            };
            let accepted = AcceptedMarks::of(metadata);
            for mark in metadata.changelog_marks() {
                let mut own = reader.changelogs.iter().filter(|log| !log.source_topic);
                let Some(topic) = own.find(|log| *log.store == *mark.store).map(|log| &*log.topic.name) else {
                    continue;
                };
                let topic_id = self.topics.get(topic).map(|topic| topic.id);
                let used = accepted.of_store(mark.store);
                if mark.is_of_another_topic(topic_id) && !self.settings.accepted.stores.accepts(mark.store, used) {
                    let error = Box::new(Error::TaskCorrupted {
                        task: TaskId::new(reader.id, at.partition),
                        store: mark.store.to_owned(),
                        reason: self
                            .settings
                            .changelog_lost(self.plan, mark.store, used, &recreated(topic)),
                    });
                    return Some(Finding::of_group(error));
                }
            }
        }
        None
    }

    /// Finds a store that was removed while another one was added. Only dropping a store, or only adding one, loses
    /// nothing.
    pub(super) fn renamed_store(&self, task: TaskId, logs: &mut dyn Logs) -> Verdict {
        let (mut gone, mut new) = self.changes_by_marks();
        let has_marks = |sub| {
            self.offsets
                .of(sub)
                .any(|(_, found)| found.metadata.iter().any(CommitMetadata::accounts_for_stores))
        };
        let is_unmarked = |sub| self.offsets.of(sub).any(|(_, found)| found.offset > 0) && !has_marks(sub);
        let mut with_stores = self.changelogs().filter_map(|(id, _)| self.plan.subtopology(id));
        let has_no_marks = !self.offsets.metadata().any(CommitMetadata::accounts_for_stores);
        if (gone.is_empty() || new.is_empty()) && (has_no_marks || with_stores.any(is_unmarked)) {
            (gone, new) = self.changes_by_topics(logs)?;
        }
        if gone.is_empty() || new.is_empty() {
            return Ok(None);
        }
        let entry = |store: &String| NumberedLosses::entry(store, self.offsets.accepted_loss_of(store));
        let setting = Vec::from_iter(gone.iter().map(entry)).join(",");
        let (gone, new) = (gone.join(","), new.join(","));
        let reason = format!(
            "the previous version had the store {gone} and this one has the store {new} instead, which would start without \
             the rows. An operator inserted above an unnamed store changes its name. To keep the rows, {}. To continue \
             without them, start with `allow.lost.stores={setting}`",
            self.upgrade()
        );
        Ok(Some(Finding::new(Evidence::Group, task, reason)))
    }

    fn is_gone(&self, store: &str) -> bool {
        let mut stores = self.plan.subtopologies.iter().flat_map(|sub| &sub.stores);
        let used = self.offsets.accepted_loss_of(store);
        !stores.any(|known| **known == *store) && !self.settings.accepted.stores.accepts(store, used)
    }

    /// Returns the removed stores and the new ones. Deleting a store's changelog marks the store as abandoned.
    fn changes_by_marks(&self) -> (Vec<String>, Vec<String>) {
        let marks = self.offsets.metadata().flat_map(CommitMetadata::changelog_marks);
        let marked: BTreeSet<&str> = marks.map(|mark| mark.store).collect();
        let is_gone = |store: &&str| self.is_gone(store) && self.topics.contains_key(&changelog_of(self.plan, store));
        // A sub-topology that has never committed has no marks, whether or not its stores are new.
        let has_run = |id| {
            let has_offsets = |sub| self.offsets.of(sub).next().is_some();
            self.plan.subtopology(id).is_some_and(has_offsets) || self.former_inputs().next().is_some()
        };
        let stores = self
            .changelogs()
            .filter(|(id, _)| has_run(*id))
            .map(|(_, log)| &*log.store);
        (
            marked.iter().copied().filter(is_gone).map(str::to_owned).collect(),
            stores
                .filter(|store| !marked.contains(store))
                .map(str::to_owned)
                .collect(),
        )
    }

    /// Like `changes_by_marks`, for offsets without marks: those committed by Java or the first release, or set
    /// manually. A store is new if its changelog is empty.
    fn changes_by_topics(&self, logs: &mut dyn Logs) -> Result<(Vec<String>, Vec<String>), CallFailure> {
        let (mut gone, mut new) = (Vec::new(), Vec::new());
        if !self.offsets.0.values().any(|committed| committed.offset > 0) {
            return Ok((gone, new));
        }
        let topics = self.changelogs().map(|(_, log)| &*log.topic.name);
        let ranges = logs.ranges(&topics.flat_map(|topic| self.partitions_of(topic)).collect::<Vec<_>>())?;
        for (_, log) in self.changelogs() {
            if !ranges
                .iter()
                .any(|(at, range)| at.topic == log.topic.name && range.end > 0)
            {
                new.push(log.store.to_string());
            }
        }
        if new.is_empty() {
            return Ok((gone, new));
        }
        let prefix = format!("{}-", self.plan.application_id);
        for (topic, count) in logs.topics()? {
            let store = topic
                .strip_prefix(&prefix)
                .and_then(|name| name.strip_suffix("-changelog"));
            // `billing-eu-counts-changelog` may belong to the application `billing-eu`.
            let is_own = |store: &&str| is_generated(store) || !store.contains('-');
            let Some(store) = store.filter(is_own).filter(|store| self.is_gone(store)) else {
                continue;
            };
            let partitions: Vec<_> = (0..count).map(|at| TopicPartition::new(&*topic, at)).collect();
            if logs.ranges(&partitions)?.values().any(|range| !range.is_empty()) {
                gone.push(store.to_owned());
            }
        }
        Ok((gone, new))
    }

    /// Finds unprocessed records in a repartition topic that only an earlier version reads.
    pub(super) fn dropped_repartition(&self, task: TaskId, logs: &mut dyn Logs) -> Verdict {
        let topics = self.former_inputs().filter(|topic| self.is_repartition(topic));
        let mut unread = logs.ranges(&topics.flat_map(|topic| self.partitions_of(topic)).collect::<Vec<_>>())?;
        for (at, range) in &mut unread {
            let committed = self.offsets.0.get(at).map_or(0, |committed| committed.offset);
            range.start = range.start.max(committed);
        }
        Ok(logs.with_record(&unread)?.map(|at| {
            let reason = format!(
                "{at} has records that the previous version has not processed, and this version does not read that topic. To \
                 carry them over, {}. If no step of this version replaces the topic, run the previous version until its lag is \
                 0, or discard the records by adding `--give-up {}` to that command",
                self.upgrade(),
                at.topic
            );
            Finding::new(Evidence::Group, task, reason)
        }))
    }

    /// Finds a repartition topic that was deleted while its writers kept their offsets.
    pub(super) fn deleted_repartition(&self, task: TaskId, _: &mut dyn Logs) -> Verdict {
        let Some(history) = self.history.filter(|_| !self.may_replay()) else {
            return Ok(None);
        };
        let subs = || self.plan.subtopologies.iter();
        let is_deleted = |topic: &&str| {
            let writers = subs().filter(|sub| sub.repartition_sinks.contains(*topic));
            let mut written = writers
                .flat_map(|sub| self.offsets.of(sub))
                .filter_map(|(_, found)| found.metadata.as_ref());
            self.topics
                .get(*topic)
                .is_some_and(|facts| history.knows_another(topic, facts.id))
                && !self.partitions_of(topic).any(|at| self.offsets.has(&at))
                && written.any(|metadata| metadata.partition_time_ms.is_some())
        };
        let mut topics = subs()
            .flat_map(|sub| &sub.repartition_sources)
            .map(|topic| &*topic.name);
        Ok(topics.find(is_deleted).map(|topic| {
            let reason = format!(
                "the repartition topic {topic} was deleted, together with any records that were not processed yet. {}",
                self.settings.start_over(self.plan),
            );
            let finding = Finding::new(Evidence::Local, task, reason);
            if self.plan.has_stores() {
                return finding;
            }
            finding.or_replay("To continue without those records")
        }))
    }
}
