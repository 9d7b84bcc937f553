//! Detects offsets that were lost or rewound after the application processed the input.
//!
//! A missing offset alone proves nothing: the partition may be new, or its task may start later than others. Each rule
//! looks for evidence that only a task that has committed can leave.

use super::{Audit, CallFailure, Evidence, Finding, Logs, Verdict};
use crate::config::ProcessingGuarantee;
use crate::topology::SubtopologyPlan;
use crate::{TaskId, TopicPartition};

/// How many partitions an error lists.
const LISTED: usize = 20;

impl Audit<'_> {
    /// With stores the setting is not enough: the stateless tasks would replay into state that has the input already.
    pub(super) fn may_replay(&self) -> bool {
        self.allows_replay() && !self.plan.has_stores()
    }

    fn feeds_stores(&self, sub: &SubtopologyPlan) -> bool {
        self.plan.feeding(|sub| !sub.stores.is_empty()).contains(&sub.id)
    }

    /// Returns whether any changelog was ever written. None was after a reset with Kafka's tools.
    pub(super) fn has_rows(&self, logs: &mut dyn Logs) -> Result<bool, CallFailure> {
        let changelogs = self
            .changelogs()
            .flat_map(|(_, log)| self.partitions_of(&log.topic.name));
        had_records(logs, &changelogs.collect::<Vec<_>>())
    }

    fn missing(&self, sub: &SubtopologyPlan) -> Vec<TopicPartition> {
        let inputs = self.inputs_of(sub).into_iter();
        inputs.filter(|at| !self.offsets.has(at)).collect()
    }

    pub(super) fn task_of(&self, at: &TopicPartition) -> TaskId {
        TaskId::new(self.reader_of(&at.topic).map_or(0, |sub| sub.id), at.partition)
    }

    /// Compares the offsets with what this instance has seen committed.
    pub(super) fn lost_by_history(&self, task: TaskId, logs: &mut dyn Logs) -> Verdict {
        if self.may_replay() {
            return Ok(None);
        }
        let Some(history) = self.history else {
            if !self.offsets.0.is_empty() || !had_records(logs, &self.inputs())? {
                return Ok(None);
            }
            let evidence = "the state directory shows an earlier run";
            return Ok(Some(self.lost(Evidence::Local, task, evidence)));
        };
        for at in self.inputs() {
            let topic = self.topics.get(&*at.topic);
            let Some(seen) = topic.and_then(|topic| history.offset(&at.topic, topic.id, at.partition)) else {
                continue;
            };
            let evidence = format!("the state directory shows that {at} was committed up to offset {seen} or later");
            let task = self.task_of(&at);
            let Some(committed) = self.offsets.0.get(&at) else {
                return Ok(Some(self.lost(Evidence::Local, task, &evidence)));
            };
            let is_moved_back = committed.offset < seen && committed.metadata.is_none() && !self.allows_replay();
            if is_moved_back
                && self.reader_of(&at.topic).is_some_and(|sub| self.feeds_stores(sub))
                && self.has_rows(logs)?
            {
                return Ok(Some(self.moved_back(Evidence::Local, &at, &evidence)));
            }
        }
        Ok(None)
    }

    /// Under at-most-once, a punctuator writes without a commit until its task has input. Records then prove a loss only if the
    /// whole group is empty although there was input.
    fn records_are_evidence(&self, logs: &mut dyn Logs) -> Result<bool, CallFailure> {
        if self.guarantee != ProcessingGuarantee::AtMostOnce {
            return Ok(true);
        }
        Ok(self.offsets.0.is_empty() && had_records(logs, &self.inputs())?)
    }

    /// Finds a task without any offset whose changelog has records.
    pub(super) fn lost_by_changelogs(&self, logs: &mut dyn Logs) -> Verdict {
        if !self.records_are_evidence(logs)? {
            return Ok(None);
        }
        for sub in &self.plan.subtopologies {
            let has_offset = |task: i32| self.offsets.of(sub).any(|(at, _)| at.partition == task);
            let own = self.changelogs().filter(|(id, _)| *id == sub.id);
            let partitions = own.flat_map(|(_, log)| self.partitions_of(&log.topic.name));
            let ranges = logs.ranges(&partitions.filter(|at| !has_offset(at.partition)).collect::<Vec<_>>())?;
            let mut found = logs.with_record(&ranges)?;
            // Retention has removed the records of closed windows.
            let trimmed = ranges.iter().find(|(_, range)| range.start > 0);
            if let (None, Some((at, _))) = (&found, trimmed) {
                found = had_records(logs, &self.missing(sub))?.then(|| at.clone());
            }
            if let Some(at) = found {
                let evidence = format!("the changelog {at} has been written to");
                let task = TaskId::new(sub.id, at.partition);
                return Ok(Some(self.lost(Evidence::Records, task, &evidence)));
            }
        }
        Ok(None)
    }

    /// Finds a task whose changelog has records although its offsets were set to 0, or set for only some of its inputs.
    pub(super) fn set_wrongly_by_hand(&self, logs: &mut dyn Logs) -> Verdict {
        // Without transactions a task may write before it replaces the offsets.
        if self.guarantee != ProcessingGuarantee::ExactlyOnceV2 {
            return Ok(None);
        }
        for (id, log) in self.changelogs() {
            let inputs = self
                .plan
                .subtopology(id)
                .map(|sub| self.inputs_of(sub))
                .unwrap_or_default();
            for changelog in self.partitions_of(&log.topic.name) {
                let inputs = inputs.iter().filter(|at| at.partition == changelog.partition);
                let (set, missing): (Vec<_>, Vec<_>) = inputs.cloned().partition(|at| self.offsets.has(at));
                let Some(first) = set.first().filter(|_| !set.iter().any(|at| self.offsets.is_live(at))) else {
                    continue;
                };
                let is_at_zero = set
                    .iter()
                    .filter_map(|at| self.offsets.0.get(at))
                    .all(|found| found.offset == 0);
                let is_rewound = is_at_zero && !self.allows_replay() && had_records(logs, &set)?;
                let is_partial = !missing.is_empty() && had_records(logs, &missing)?;
                if !is_rewound && !is_partial {
                    continue;
                }
                let ranges = logs.ranges(std::slice::from_ref(&changelog))?;
                if logs.with_record(&ranges)?.is_some() {
                    let evidence = format!("the changelog {changelog} has been written to");
                    return Ok(Some(match is_partial {
                        true => self.lost(Evidence::Records, self.task_of(first), &evidence),
                        false => self.moved_back(Evidence::Records, first, &evidence),
                    }));
                }
            }
        }
        Ok(None)
    }

    /// Finds a repartition topic with records that its writer or its reader cannot account for.
    pub(super) fn lost_by_repartitions(&self, logs: &mut dyn Logs) -> Verdict {
        if self.may_replay() || !self.records_are_evidence(logs)? {
            return Ok(None);
        }
        for reader in &self.plan.subtopologies {
            for topic in &reader.repartition_sources {
                if let Some(finding) = self.lost_around(&topic.name, reader, logs)? {
                    return Ok(Some(finding));
                }
            }
        }
        Ok(None)
    }

    fn lost_around(&self, topic: &str, reader: &SubtopologyPlan, logs: &mut dyn Logs) -> Verdict {
        let subs = self.plan.subtopologies.iter();
        let writers: Vec<_> = subs.filter(|sub| sub.repartition_sinks.contains(topic)).collect();
        let upstream = || writers.iter().flat_map(|sub| self.offsets.of(sub));
        let partitions: Vec<_> = self.partitions_of(topic).collect();
        let unread: Vec<_> = partitions.iter().filter(|at| !self.offsets.has(at)).cloned().collect();
        let history = |at: &TopicPartition| format!("the repartition topic {at} has been written to");

        // Records are purged only after their offset was committed.
        let unread = logs.ranges(&unread)?;
        if let Some((at, _)) = unread.iter().find(|(_, range)| range.start > 0) {
            return Ok(Some(self.lost(Evidence::Records, self.task_of(at), &history(at))));
        }
        // A writer that has committed once accounts for the records. Offsets set manually must be complete instead,
        // unless records may be written before their commit.
        let is_external = |at: &TopicPartition| !self.plan.reads_repartition(&at.topic);
        let is_restored = self.guarantee != ProcessingGuarantee::AtLeastOnce
            && upstream().all(|(at, _)| !self.offsets.is_live(at))
            && upstream().any(|(at, _)| is_external(at));
        if upstream().next().is_some() && !is_restored {
            return Ok(None);
        }
        if is_restored && let Some(at) = logs.with_record(&unread)? {
            return Ok(Some(self.lost(Evidence::Records, self.task_of(&at), &history(&at))));
        }
        // The records may come from an input that this version has replaced.
        if self.former_inputs().any(|topic| !self.is_repartition(topic)) {
            return Ok(None);
        }
        let Some(written) = self.with_history(&partitions, reader, logs)? else {
            return Ok(None);
        };
        let missing: Vec<_> = writers.iter().flat_map(|sub| self.missing(sub)).collect();
        if let Some((at, _)) = logs.ranges(&missing)?.iter().find(|(_, range)| range.end > 0) {
            return Ok(Some(self.lost(Evidence::Records, self.task_of(at), &history(&written))));
        }
        let is_at_zero = upstream().all(|(_, committed)| committed.offset == 0);
        let counts_twice = is_at_zero && !self.allows_replay() && writers.iter().any(|sub| self.feeds_stores(sub));
        let moved = upstream().next().filter(|_| counts_twice);
        Ok(moved.map(|(at, _)| self.moved_back(Evidence::Records, at, &history(&written))))
    }

    /// Returns a partition of a repartition topic that has, or had, a committed record.
    fn with_history(
        &self,
        partitions: &[TopicPartition],
        reader: &SubtopologyPlan,
        logs: &mut dyn Logs,
    ) -> Result<Option<TopicPartition>, CallFailure> {
        // Aborted records are purged too. A reader that has passed only those has no partition time.
        let has_processed = |at: &TopicPartition| {
            let committed = self.offsets.of(reader).find(|(known, _)| *known == at);
            let metadata = committed.and_then(|(_, committed)| committed.metadata.as_ref());
            metadata.is_none_or(|metadata| metadata.partition_time_ms.is_some())
        };
        let ranges = logs.ranges(partitions)?;
        match ranges.iter().find(|(at, range)| range.start > 0 && has_processed(at)) {
            Some((at, _)) => Ok(Some(at.clone())),
            None => logs.with_record(&ranges),
        }
    }

    /// Returns the instructions for restoring the offsets from their copy.
    pub(super) fn restore_offsets(&self) -> String {
        let command = self.settings.command("restore-offsets", self.plan);
        format!("stop all instances and run `{command} --apply`")
    }

    /// Returns the instructions for setting the offsets to where the application was.
    fn set_offsets(&self) -> String {
        let first = match self.guarantee {
            ProcessingGuarantee::ExactlyOnceV2 => self.restore_offsets() + ". If it finds no copy of the offsets",
            _ => "stop all instances".to_owned(),
        };
        format!(
            "{first}, write a line TOPIC,PARTITION,OFFSET with the last committed offset of each partition to offsets.csv \
             and run `kafka-consumer-groups.sh --bootstrap-server {} --group {} --reset-offsets --from-file offsets.csv \
             --execute`",
            self.settings.bootstrap, self.plan.application_id
        )
    }

    pub(super) fn lost(&self, kind: Evidence, task: TaskId, evidence: &str) -> Finding {
        let missing = self.inputs().into_iter().filter(|at| !self.offsets.has(at));
        let mut missing: Vec<String> = missing.map(|at| at.to_string()).collect();
        if missing.len() > LISTED {
            let more = missing.split_off(LISTED).len();
            missing.push(format!("{more} more partitions"));
        }
        let found = format!(
            "the group has no committed offset of {}, but {evidence}",
            missing.join(", ")
        );
        let reason = match self.former_inputs().find(|topic| self.is_repartition(topic)) {
            Some(former) if self.is_edited(task) => format!(
                "{found}. The previous version read {former} instead. To continue where it stopped, {}",
                self.upgrade()
            ),
            _ => format!(
                "{found}. The group was deleted or its offsets expired, so input would be skipped or counted twice. To \
                 continue, {}. {}",
                self.set_offsets(),
                self.settings.start_over(self.plan),
            ),
        };
        let finding = Finding::new(kind, task, reason);
        if self.plan.has_stores() {
            return finding;
        }
        finding.or_replay("To continue where auto.offset.reset specifies")
    }

    /// Returns whether the sub-topology of `task` has never committed while others have, as after a change of its input topic.
    fn is_edited(&self, task: TaskId) -> bool {
        let sub = self.plan.subtopology(task.subtopology);
        sub.is_some_and(|sub| self.offsets.of(sub).next().is_none())
    }

    pub(super) fn moved_back(&self, kind: Evidence, at: &TopicPartition, evidence: &str) -> Finding {
        let reason = format!(
            "the offset of {at} was set to {}, but {evidence}, so downstream stores would count input twice. To \
             continue, {}. {}",
            self.offsets.0.get(at).map_or(0, |committed| committed.offset),
            self.set_offsets(),
            self.settings.start_over(self.plan)
        );
        Finding::new(kind, self.task_of(at), reason).or_replay("If the input from that offset on is new to the stores")
    }
}

/// Returns whether anything was ever written to one of the partitions.
fn had_records(logs: &mut dyn Logs, partitions: &[TopicPartition]) -> Result<bool, CallFailure> {
    Ok(logs.ranges(partitions)?.values().any(|range| range.end > 0))
}
