//! Lists open, blocking and torn transactions, and aborts them manually.

use std::collections::{BTreeMap, BTreeSet};

use super::cluster::{READ, may};
use super::{InspectError, Inspector};
use crate::TopicPartition;
use crate::inspect::doctor::{BrokerFacts, Facts, Finding, Severity};
use crate::inspect::{BlockingProducer, TransactionReport};
use crate::kafka::clock::Clock;
use crate::kafka::group::{
    cluster_metadata, describe_transactions, list_transactions, producers_of, write_abort_marker,
};
use crate::kafka::producer::TransactionalProducer;
use crate::membership::codec::Request as _;
use crate::membership::codec::metadata::Broker;
use crate::membership::codec::transactions::DescribeTransactionsRequest;
use crate::runtime::commit_check::{Commit, End, Survey};

/// The states in which a transaction blocks its partitions.
const OPEN: [&str; 4] = ["Ongoing", "PrepareCommit", "PrepareAbort", "PrepareEpochFence"];

/// The timeout for ending a transaction, in milliseconds.
const END_MS: u64 = 60_000;

/// The transaction to abort.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AbortTarget {
    /// The transaction of this transactional id, in all partitions. Its producer is fenced and must be recreated.
    Id(String),
    /// The transaction that blocks this partition: by its id, or only in this partition if no coordinator knows it.
    Holder(TopicPartition),
}

/// The transaction that was, or would be, aborted.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Aborted {
    /// The transaction of a transactional id; it may have none open.
    Transaction(TransactionReport),
    /// A hanging transaction in one partition, which no coordinator knows.
    Hanging(BlockingProducer),
}

impl Inspector {
    /// Returns the coordinators' transactions, oldest first. `all` includes ids without an open transaction.
    ///
    /// # Errors
    /// Fails if a broker request fails. Brokers before Kafka 3.0 do not support it.
    pub fn transactions(&self, all: bool) -> Result<Vec<TransactionReport>, InspectError> {
        let target = &self.clients.target;
        let states: &[&str] = if all { &[] } else { &OPEN };
        let mut by_coordinator: BTreeMap<i32, (Broker, Vec<String>)> = BTreeMap::new();
        for (broker, listed) in list_transactions(target, states)? {
            let of = by_coordinator.entry(broker.id).or_insert_with(|| (broker, Vec::new()));
            of.1.push(listed.transactional_id);
        }
        let mut reports = Vec::new();
        for (id, (broker, transactional_ids)) in by_coordinator {
            let described = describe_transactions(target, &broker, transactional_ids)?;
            let now_ms = Clock::new().now_ms();
            reports.extend(described.iter().map(|told| TransactionReport::of(told, id, now_ms)));
        }
        reports.sort_by(|a, b| (b.age_ms, &a.transactional_id).cmp(&(a.age_ms, &b.transactional_id)));
        Ok(reports)
    }

    /// Returns the producers whose open transactions block partitions of `topic`.
    ///
    /// # Errors
    /// [`InspectError::NoTopic`]; as [`transactions`](Self::transactions).
    pub fn holders_of(&self, topic: &str) -> Result<Vec<BlockingProducer>, InspectError> {
        let mut holders = Vec::new();
        for partition in self.existing(topic)? {
            holders.extend(self.holders(&partition)?);
        }
        Ok(holders)
    }

    pub(super) fn holders(&self, partition: &TopicPartition) -> Result<Vec<BlockingProducer>, InspectError> {
        // Read the producers first, so that every open transaction found is already known to its coordinator.
        let producers = producers_of(&self.clients.target, partition)?;
        if producers.iter().all(|producer| producer.txn_start_offset < 0) {
            return Ok(Vec::new());
        }
        let open = list_transactions(&self.clients.target, &OPEN)?;
        let open: Vec<_> = open.into_iter().map(|(_, transaction)| transaction).collect();
        Ok(BlockingProducer::all_of(partition, &producers, &open))
    }

    /// Adds a finding for each commit that needs a repair, and adds what cannot be checked to `skipped`.
    pub fn torn_commits(&self, facts: &Facts, findings: &mut Vec<Finding>, skipped: &mut Vec<String>) {
        const CHECK: &str = "torn commits and lost markers";
        let survey = match self.clients.survey() {
            Ok(None) if !facts.is_exactly_once => return,
            Ok(survey) => survey.unwrap_or_default(),
            Err(cause) => {
                skipped.push(format!("{CHECK}: {cause}"));
                Survey::default()
            }
        };
        let describes = |broker: &BrokerFacts| {
            (broker.requests.iter()).any(|(key, _)| *key == DescribeTransactionsRequest::API_KEY)
        };
        if !facts.offers.iter().all(describes) {
            skipped.push("lost markers (needs Kafka 3.0)".to_owned());
        }
        let outputs = Vec::from_iter(facts.topics.iter().map(|topic| &*topic.name));
        let outputs = cluster_metadata(&self.clients.target, &outputs, true).map(|metadata| metadata.topics);
        let unreadable = outputs.into_iter().flatten().filter(|topic| !may(topic, READ));
        let unreadable = Vec::from_iter(BTreeSet::from_iter(unreadable.map(|topic| topic.name)));
        if !unreadable.is_empty() {
            skipped.push(format!("{CHECK} (needs Read): {}", unreadable.join(", ")));
        }
        for (topic, cause) in survey.skipped() {
            if !unreadable.contains(&topic) {
                skipped.push(format!("{CHECK} (needs Read): {topic} ({cause})"));
            }
        }
        let finding = |reason: String, advice: &str| Finding {
            rule: "torn-commit",
            severity: Severity::Error,
            subject: facts.application_id.clone(),
            reason,
            remedy: format!("stop all instances, run `streams txn repair --apply`, and start them again{advice}"),
            link: "runbooks.md#torn-commit",
        };
        for commit in survey.torn() {
            findings.push(finding(format!("torn commit: {commit}"), commit.rewind_advice()));
        }
        for commit in survey.unfinished() {
            for at in commit
                .partitions(End::Open)
                .filter(|at| self.has_lost_marker(commit, at))
            {
                // That finding advises an abort, which would lose committed records.
                findings.retain(|other| other.rule != "held-back" || other.subject != at.to_string());
                findings.push(finding(format!("a lost commit marker blocks {at}: {commit}"), ""));
            }
        }
    }

    /// Returns whether a commit's producer has a transaction open in a partition that no coordinator will end.
    fn has_lost_marker(&self, commit: &Commit, at: &TopicPartition) -> bool {
        let hanging_from = || {
            let mut holders = self.holders(at).ok()?.into_iter();
            let own = holders.find(|holder| Some(holder.producer_id) == commit.producer_id())?;
            own.transactional_id.is_none().then_some(own.start_offset)
        };
        // A transaction that ends between the requests for producers and for transactions looks the same, but only once.
        hanging_from().is_some_and(|offset| hanging_from() == Some(offset))
    }

    /// Aborts a transaction, so that its records are never committed. Without `apply`, only reports which one.
    ///
    /// # Errors
    /// [`InspectError::NoTransaction`], [`InspectError::NothingOpen`]; as [`transactions`](Self::transactions).
    pub fn abort(&self, what: &AbortTarget, apply: bool) -> Result<Aborted, InspectError> {
        match what {
            AbortTarget::Id(id) => {
                let found = self
                    .transactions(true)?
                    .into_iter()
                    .find(|one| one.transactional_id == *id);
                let found = found.ok_or_else(|| InspectError::NoTransaction(id.clone()))?;
                if apply {
                    self.fence(id)?;
                }
                Ok(Aborted::Transaction(found))
            }
            AbortTarget::Holder(partition) => {
                let first = self.holders(partition)?.into_iter().next();
                let holder = first.ok_or_else(|| InspectError::NothingOpen(partition.to_string()))?;
                if let Some(id) = holder.transactional_id {
                    return self.abort(&AbortTarget::Id(id), apply);
                }
                if apply {
                    let epoch = i16::try_from(holder.producer_epoch).unwrap_or(i16::MAX);
                    // A partition without a marker from this producer accepts any coordinator epoch.
                    let coordinator_epoch = holder.coordinator_epoch.max(0);
                    write_abort_marker(
                        &self.clients.target,
                        partition,
                        holder.producer_id,
                        epoch,
                        coordinator_epoch,
                    )?;
                }
                Ok(Aborted::Hanging(holder))
            }
        }
    }

    /// Takes over the transactional id, as a restarted application does, so that the coordinator ends its open
    /// transaction.
    fn fence(&self, transactional_id: &str) -> Result<(), InspectError> {
        let failed = |source| InspectError::Fencing {
            transactional_id: transactional_id.to_owned(),
            source,
        };
        let properties = self.clients.transactional_properties(transactional_id);
        let producer = TransactionalProducer::new(properties).map_err(failed)?;
        producer.init_transactions(END_MS).map_err(failed)
    }
}
