//! Keeps a transaction whose marker was lost from being joined to the next one of its producer.
//!
//! After an abort or a restart, a partition is written to only when it has no open transaction of this producer. One that the
//! coordinator has finished is ended by a transaction without records. That commits only if all the open records belong to
//! manifests that are committed elsewhere. An abort is always safe, because the checks find a commit that it tears.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::CommitChecks;
use super::commit::{Commit, End};
use super::logs::{Missing, Reach, TransactionLogs};
use super::probe::{Prober, walk};
use super::survey::survey_group;
use crate::TopicPartition;
use crate::membership::codec::fetch::BatchKind;
use crate::membership::codec::transactions::DescribedTransaction;
use crate::output::{ANY_PARTITION, OutputBuffer};

/// The pause after an attempt that has left a partition in doubt, in milliseconds.
const RETRY_MS: i64 = 2_000;

/// The reason why records cannot be sent.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Blocked {
    /// A broker has not answered yet.
    Waiting(String),
    /// An earlier transaction is open. It can be ended after this one is aborted.
    Open(String),
    /// A transaction without records may be open, which only a new producer is sure to end.
    Interrupted(String),
    /// An earlier transaction is open, and nothing shows how it has ended elsewhere.
    Unprovable(String),
}

/// The partitions in which an earlier transaction of one producer may be open.
#[derive(Debug, Default)]
pub struct LostMarkers {
    /// The topics that it writes, each with whether its partitions were listed since the last abort or restart.
    topics: BTreeMap<Arc<str>, bool>,
    doubtful: BTreeSet<TopicPartition>,
    is_between_transactions: bool,
    /// Whether the pending offsets were ended since the last abort or restart.
    has_ended_offsets: bool,
    interruption: Option<String>,
    next_ms: i64,
}

impl LostMarkers {
    /// Creates the state for a producer that is not initialized yet, and that writes at least these topics.
    pub fn new<'t>(topics: impl IntoIterator<Item = &'t str>) -> Self {
        LostMarkers {
            topics: topics.into_iter().map(|topic| (topic.into(), false)).collect(),
            ..LostMarkers::default()
        }
    }

    /// Records that the producer was initialized.
    pub fn restarted(&mut self) {
        self.interruption = None;
        self.aborted();
    }

    /// Records that its transaction was aborted.
    pub fn aborted(&mut self) {
        self.topics.values_mut().for_each(|is_listed| *is_listed = false);
        (self.is_between_transactions, self.has_ended_offsets, self.next_ms) = (true, false, i64::MIN);
    }

    /// Records that its transaction was committed.
    pub fn committed(&mut self) {
        self.is_between_transactions = true;
    }

    /// Records that the producer is destroyed.
    pub fn suspend(&mut self) {
        self.is_between_transactions = false;
    }

    /// Records that a transaction begins.
    ///
    /// # Errors
    /// Fails if the producer must be replaced first.
    pub fn begin(&mut self) -> Result<(), Blocked> {
        self.suspend();
        self.interruption.clone().map(Blocked::Interrupted).map_or(Ok(()), Err)
    }

    /// Returns whether [`settle`](Self::settle) has work to do now.
    #[must_use]
    pub fn is_due(&self, checks: &CommitChecks, now_ms: i64) -> bool {
        self.may_end() && now_ms >= self.next_ms && (self.has_doubts() || checks.overdue().next().is_some())
    }

    fn may_end(&self) -> bool {
        self.is_between_transactions && self.interruption.is_none()
    }

    fn has_doubts(&self) -> bool {
        !self.doubtful.is_empty() || self.topics.values().any(|is_listed| !is_listed)
    }

    /// Ends the producer's earlier transactions that have lost their markers. Call it when it [is due](Self::is_due).
    ///
    /// # Errors
    /// Says why a partition is still in doubt.
    pub fn settle(
        &mut self,
        checks: &CommitChecks,
        (prober, logs): (&mut Prober, &mut dyn TransactionLogs),
        now_ms: i64,
    ) -> Result<(), Blocked> {
        self.next_ms = now_ms + RETRY_MS;
        self.doubtful.extend(checks.overdue().cloned());
        let Some((producer, open)) = self.find_open(checks, prober, logs)? else {
            return Ok(());
        };
        let commits = own_commits(checks, prober, logs)?.ok_or_else(|| unprovable(&producer, &open))?;
        let (mut aborted, mut committed) = (Vec::new(), Vec::new());
        for (at, first) in &open {
            match is_committed(at, (*first, producer.producer_id), &commits, logs).map_err(waiting)? {
                true => committed.push(at.clone()),
                false => aborted.push(at.clone()),
            }
        }
        // The coordinator takes one transaction at a time, so the rest waits for the next attempt.
        let commits = !committed.is_empty();
        let partitions = if commits { committed } else { aborted };
        let names = Vec::from_iter(partitions.iter().map(ToString::to_string)).join(", ");
        let verb = if commits { "committing" } else { "aborting" };
        tracing::warn!("Kafka has lost the marker of an earlier transaction in {names}; {verb} it there");
        self.write_markers(&producer, &partitions, commits, logs)?;
        self.next_ms = now_ms + RETRY_MS / 20;
        Err(Blocked::Waiting(format!("the markers in {names} are not written yet")))
    }

    /// Ends the producer's own pending offsets, if it has any. Call it when offsets have been pending for several seconds.
    ///
    /// # Errors
    /// Fails if the brokers do not answer.
    pub fn settle_offsets(
        &mut self,
        checks: &CommitChecks,
        (prober, logs): (&mut Prober, &mut dyn TransactionLogs),
    ) -> Result<(), Blocked> {
        if !self.may_end() || self.has_ended_offsets {
            return Ok(());
        }
        let producer = logs.describe(&checks.transactional_id).map_err(waiting)?;
        let Some(commits) = own_commits(checks, prober, logs)?.filter(|_| is_finished(&producer)) else {
            return Ok(());
        };
        let last = commits.last();
        let commits = last.is_some_and(|last| last.offsets == End::Open && last.is_committed());
        self.has_ended_offsets = true;
        self.write_markers(&producer, &[], commits, logs)
    }

    fn write_markers(
        &mut self,
        producer: &DescribedTransaction,
        partitions: &[TopicPartition],
        commits: bool,
        logs: &mut dyn TransactionLogs,
    ) -> Result<(), Blocked> {
        logs.write_markers(producer, partitions, commits).map_err(|cause| {
            let cause = format!("failed to end a transaction that has lost its marker: {cause}");
            self.interruption = Some(cause.clone());
            Blocked::Interrupted(cause)
        })
    }

    /// Returns whether an output buffer has a record for a partition that is in doubt.
    pub fn holds_back(&mut self, outbox: &OutputBuffer) -> bool {
        for topic in outbox.topic_names() {
            if !self.topics.contains_key(topic) {
                self.topics.insert(Arc::clone(topic), false);
            }
        }
        self.has_doubts()
            && outbox.iter().any(|record| {
                let Some(topic) = outbox.topic_names().get(record.topic as usize) else {
                    return false;
                };
                let is_hit = |at: &TopicPartition| {
                    at.topic == *topic && [at.partition, ANY_PARTITION].contains(&record.partition)
                };
                self.topics.get(topic) == Some(&false) || self.doubtful.iter().any(is_hit)
            })
    }

    /// Asks about the doubtful partitions again, within a transaction.
    ///
    /// # Errors
    /// Says why a partition is still in doubt.
    pub fn inspect(
        &mut self,
        checks: &CommitChecks,
        (prober, logs): (&mut Prober, &mut dyn TransactionLogs),
    ) -> Result<(), Blocked> {
        match self
            .find_open(checks, prober, logs)?
            .and_then(|(_, mut open)| open.pop_first())
        {
            Some((at, _)) => Err(Blocked::Open(format!("an earlier transaction is still open in {at}"))),
            None => Ok(()),
        }
    }

    /// Clears the partitions without an open transaction. Returns those with one that the coordinator has finished, each with its
    /// first offset, or `None` if no doubt is left.
    fn find_open(
        &mut self,
        checks: &CommitChecks,
        prober: &mut Prober,
        logs: &mut dyn TransactionLogs,
    ) -> Result<Option<(DescribedTransaction, BTreeMap<TopicPartition, i64>)>, Blocked> {
        // The coordinator is asked first, so that every marker that it has written is seen.
        let listed = logs.describe(&checks.transactional_id).and_then(|producer| {
            let unlisted = self.topics.iter().filter(|(_, is_listed)| !**is_listed);
            let unlisted = Vec::from_iter(unlisted.map(|(topic, _)| &**topic));
            Ok((producer, logs.partitions(&unlisted)?))
        });
        if let Err(Missing::Unavailable(cause)) = listed {
            return Err(Blocked::Waiting(cause));
        }
        self.topics.values_mut().for_each(|is_listed| *is_listed = true);
        let (producer, partitions) = match listed {
            Ok(listed) => listed,
            Err(missing) => {
                prober.skip(LostMarkers::ALL_TOPICS, &missing);
                self.doubtful.clear();
                return Ok(None);
            }
        };
        self.doubtful.extend(partitions);
        self.doubtful.retain(|at| !prober.skipped().contains_key(&*at.topic));
        let (mut open, mut cause) = (BTreeMap::new(), "a partition's leader has not answered".to_owned());
        for (at, answer) in logs.producers(&Vec::from_iter(self.doubtful.iter().cloned())) {
            let own = answer.map(|all| all.into_iter().find(|own| own.producer_id == producer.producer_id));
            match own {
                Ok(Some(own)) if own.txn_start_offset >= 0 => drop(open.insert(at, own.txn_start_offset)),
                Err(Missing::Unavailable(reason)) => cause = reason,
                other => {
                    other.err().iter().for_each(|missing| prober.skip(&at.topic, missing));
                    self.doubtful.remove(&at);
                }
            }
        }
        match (self.doubtful.is_empty(), open.is_empty()) {
            (true, _) => Ok(None),
            (false, true) => Err(Blocked::Waiting(cause)),
            (false, false) if is_finished(&producer) => Ok(Some((producer, open))),
            (false, false) if producer.state.starts_with("Prepare") => Err(Blocked::Waiting(
                "the markers of the last transaction are not written yet".to_owned(),
            )),
            (false, false) => Err(Blocked::Open("an earlier transaction is still open".to_owned())),
        }
    }

    /// Stands for every topic among the [skipped](Prober::skipped) ones, if the brokers do not describe transactions.
    pub const ALL_TOPICS: &'static str = "lost markers in all topics";
}

fn is_finished(producer: &DescribedTransaction) -> bool {
    ["Empty", "CompleteCommit", "CompleteAbort"].contains(&&*producer.state)
}

fn waiting(missing: Missing) -> Blocked {
    Blocked::Waiting(missing.to_string())
}

/// Returns the producer's unchecked commits, or `None` if it may have committed without a manifest.
fn own_commits(
    checks: &CommitChecks,
    prober: &mut Prober,
    logs: &mut dyn TransactionLogs,
) -> Result<Option<Vec<Commit>>, Blocked> {
    let Some(copy) = &checks.copy else { return Ok(None) };
    let (mut commits, offsets) = match survey_group(copy, prober, logs) {
        Ok(found) => found,
        Err(Missing::Unavailable(cause)) => return Err(Blocked::Waiting(cause)),
        Err(_) => return Ok(None),
    };
    commits.retain(|commit| commit.manifest.transactional_id == checks.transactional_id);
    checks.add_successes(&mut commits);
    Ok(offsets.have_manifests().then_some(commits))
}

/// Returns whether all records of a producer from an offset on belong to transactions that are committed elsewhere.
fn is_committed(
    at: &TopicPartition,
    (first, producer_id): (i64, i64),
    commits: &[Commit],
    logs: &mut dyn TransactionLogs,
) -> Result<bool, Missing> {
    let outputs = commits.iter().filter(|commit| commit.is_committed());
    let outputs = outputs.flat_map(|commit| &commit.manifest.outputs);
    let ranges = Vec::from_iter(
        outputs
            .filter(|output| output.at == *at)
            .map(|own| own.first..=own.last),
    );
    let is_covered = |offset| ranges.iter().any(|range| range.contains(&offset));
    let mut are_all_covered = is_covered(first);
    if are_all_covered {
        let end = logs.end_of(at)?;
        walk(at, (first, end - 1), Reach::All, logs, |slice| {
            let mut own = slice
                .log
                .batches
                .iter()
                .filter(|batch| batch.producer_id == producer_id);
            are_all_covered &= own.all(|batch| batch.kind != BatchKind::Transactional || is_covered(batch.last_offset));
        })?;
    }
    Ok(are_all_covered)
}

fn unprovable(producer: &DescribedTransaction, open: &BTreeMap<TopicPartition, i64>) -> Blocked {
    let places = Vec::from_iter(open.iter().map(|(at, first)| format!("{at} from offset {first}")));
    Blocked::Unprovable(format!(
        "Kafka has lost the marker of a transaction of {} in {}. The next transaction would decide its records, and no \
         manifest shows whether they were committed. Read them with `read_uncommitted`, and see the runbook \"Torn commit\". \
         Aborting them with `streams txn abort` loses them, even if the rest of the transaction is committed",
        producer.transactional_id,
        places.join(", ")
    ))
}
