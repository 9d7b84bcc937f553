//! Completes torn commits. That is valid because all their records were acknowledged and the commit was requested.
//!
//! The repair ends what is open, reads the `evidence`, and derives a `plan` from it without any request. One transaction then
//! writes the aborted records again, commits the offsets, and has a manifest that names what it repairs. An interrupted repair
//! therefore changes nothing, and a torn one is repaired like any other commit.

mod evidence;
mod lineage;
mod plan;
mod report;
mod rewrite;

use std::collections::{BTreeMap, BTreeSet};

pub use report::{RepairError, RepairReport, RepairedCommit};

use super::commit::End;
use super::logs::{Blocked, LogCopy, Missing, TransactionLogs};
use super::survey::{Survey, record_of};
use super::{CommitChecks, ProducerEvent, offsets};
use crate::codec::offset_copy::CopyWriter;
use crate::codec::{CommitMarks, Manifest, OutputRange};
use crate::log_record::LogRecord;
use crate::{BoxError, GroupOffset, Headers, TopicPartition};
use evidence::Evidence;
use plan::Plan;

/// How long the application's open transactions may take to end, in milliseconds.
const SETTLE_MS: i64 = 60_000;
const PAUSE_MS: u32 = 200;

/// What a repair does with a commit if the evidence does not show which repair is right.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum IfUnknown {
    /// Changes nothing, and reports the reason.
    #[default]
    Stop,
    /// Writes its aborted records again, which can duplicate results.
    Write,
    /// Leaves them aborted, which can lose results.
    Skip,
}

/// What the operator has asked for.
#[derive(Clone, Copy, Debug, Default)]
pub struct RepairOptions {
    /// Whether to change anything.
    pub applies: bool,
    /// The operator's decision for the commits without proof.
    pub if_unknown: IfUnknown,
}

/// The requests of a repair. The command and the simulator implement them.
#[allow(clippy::missing_errors_doc, reason = "every error is one of the Kafka client")]
pub trait RepairClient {
    /// Returns the client for the requests that the checks also make.
    fn logs(&mut self) -> &mut dyn TransactionLogs;

    /// Returns whether a topic is compacted.
    fn is_compacted(&mut self, topic: &str) -> Result<bool, Missing>;

    /// Returns the transactional id of a producer, if a coordinator has an open transaction of it.
    fn transactional_id_of(&mut self, producer_id: i64) -> Option<String>;

    /// Initializes a producer, which ends the earlier transaction of its id. The methods below use the latest producer.
    fn init(&mut self, transactional_id: &str) -> Result<(), BoxError>;

    /// Adds a record to the transaction.
    fn push(&mut self, at: &TopicPartition, record: &LogRecord) -> Result<(), BoxError>;

    /// Waits until the brokers have the transaction's records, and returns their offsets.
    fn flush(&mut self) -> Result<Vec<OutputRange>, BoxError>;

    /// Commits the transaction with these offsets.
    fn commit(&mut self, offsets: Vec<GroupOffset>) -> Result<(), BoxError>;
}

/// Finds the torn commits of an application that is not running, and repairs them.
///
/// # Errors
/// Fails if the right repair is unknown, or a request fails. Nothing is half repaired then.
pub fn repair(
    application_id: &str,
    options: RepairOptions,
    client: &mut dyn RepairClient,
) -> Result<RepairReport, RepairError> {
    let copy = LogCopy::find(application_id, client.logs())?;
    let copy = copy.ok_or_else(|| RepairError::NoManifests(application_id.to_owned()))?;
    let own_id = format!("{application_id}-txn-repair");
    if options.applies {
        // This ends the transaction of an interrupted run.
        client.init(&own_id).map_err(RepairError::Write)?;
    }
    let mut survey = Survey::of_group(&copy, client.logs())?;
    let open = Vec::from_iter(survey.open().map(ToString::to_string));
    if options.applies && !open.is_empty() {
        end_open(application_id, &copy, survey, client)?;
        // A repair that starts from here on fences this one, so no two write the same records.
        client.init(&own_id).map_err(RepairError::Write)?;
        survey = Survey::of_group(&copy, client.logs())?;
    }
    let mut report = RepairReport {
        open,
        torn: Vec::new(),
        unchecked: survey.skipped().into_keys().collect(),
        unknown: survey.unknown(),
    };
    match survey.open().next() {
        Some(open) if options.applies => return Err(RepairError::Open(open.to_string())),
        None if survey.torn().next().is_some() => {}
        _ => return Ok(report),
    }
    let evidence = Evidence::read(application_id, &copy, &survey, client)?;
    let plan = Plan::new(&evidence, options.if_unknown)?;
    if options.applies {
        write(&plan, &copy, own_id, client).map_err(RepairError::Write)?;
    }
    report.torn = plan.commits;
    Ok(report)
}

/// Ends the transactions that are open in some partition, as a restart of their producers would.
fn end_open(
    application_id: &str,
    copy: &LogCopy,
    mut survey: Survey,
    client: &mut dyn RepairClient,
) -> Result<(), RepairError> {
    let mut topics = BTreeMap::<&str, BTreeSet<&str>>::new();
    let mut inputs = BTreeSet::new();
    for manifest in survey.open().map(|commit| &commit.manifest) {
        inputs.extend(manifest.inputs.iter().map(|input| input.at.topic.clone()));
        let written = manifest.outputs.iter().map(|output| &*output.at.topic);
        topics.entry(&manifest.transactional_id).or_default().extend(written);
    }
    let mut producers = Vec::new();
    for (id, topics) in topics {
        client.init(id).map_err(RepairError::Write)?;
        let mut checks = CommitChecks::new(application_id, id, &Vec::from_iter(topics));
        checks.inputs.clone_from(&inputs);
        checks.on_producer(ProducerEvent::Initialized, 0);
        producers.push(checks);
    }
    let logs = client.logs();
    let deadline_ms = logs.now_ms() + SETTLE_MS;
    loop {
        for checks in &mut producers {
            match checks.settle(logs, 0) {
                Ok(()) => checks.on_pending_offsets(logs),
                Err(Blocked::Unproven(cause)) => return Err(RepairError::LostMarker(cause)),
                Err(blocked @ Blocked::Interrupted(_)) => return Err(RepairError::Open(blocked.to_string())),
                Err(Blocked::Waiting(_) | Blocked::Open(_)) => {}
            }
        }
        match Survey::of_group(copy, logs) {
            Err(Missing::Unavailable(_)) if logs.now_ms() < deadline_ms => {}
            found => {
                survey = found?;
                check_expiry(&survey, logs)?;
            }
        }
        match survey.open().next() {
            None => return Ok(()),
            Some(open) if logs.now_ms() >= deadline_ms => return Err(RepairError::Open(open.to_string())),
            Some(_) => logs.pause(PAUSE_MS),
        }
    }
}

/// Fails if the producer of an open transaction is gone. An expired transactional id gets a new one, whose markers do not count.
fn check_expiry(survey: &Survey, logs: &mut dyn TransactionLogs) -> Result<(), RepairError> {
    for commit in survey.open() {
        let Some(producer) = commit.producer else { continue };
        let current = logs.describe(&commit.manifest.transactional_id);
        if current.is_ok_and(|current| current.producer_id != producer.id) {
            let abort = match commit.partitions(End::Open).next() {
                Some(at) => format!(
                    "`streams txn abort --topic {} --partition {} --apply`",
                    at.topic, at.partition
                ),
                None => "the abort that `streams txn list --topic __consumer_offsets` prints".to_owned(),
            };
            return Err(RepairError::Expired {
                transaction: commit.to_string(),
                abort,
            });
        }
    }
    Ok(())
}

fn write(plan: &Plan, copy: &LogCopy, transactional_id: String, client: &mut dyn RepairClient) -> Result<(), BoxError> {
    let now_ms = client.logs().now_ms();
    let topics = BTreeSet::from_iter(plan.records.keys().map(|at| &*at.topic));
    let topic_ids = client.logs().topic_ids(&Vec::from_iter(topics))?;
    for (at, records) in &plan.records {
        for record in records {
            client.push(at, record)?;
        }
    }
    for planned in &plan.offsets {
        let (key, value) = CopyWriter::default().encode(&planned.input.at, planned.saved.clone());
        let record = LogRecord {
            offset: 0,
            timestamp_ms: now_ms,
            key: Some(key.into_bytes()),
            value: Some(value),
            headers: Headers::default(),
        };
        client.push(&copy.at, &record)?;
    }
    let mut outputs = client.flush()?;
    for output in &mut outputs {
        output.topic_id = topic_ids.get(&*output.at.topic).copied();
    }
    let own = outputs.iter().find(|output| output.at == copy.at && output.last >= 0);
    let position = own
        .ok_or("the brokers reported no offset for the copy of the offsets")?
        .last;
    let manifest = Manifest {
        transactional_id,
        position,
        inputs: plan.offsets.iter().map(|planned| planned.input.clone()).collect(),
        outputs,
        repairs: plan.commits.iter().map(|commit| commit.position).collect(),
    };
    client.push(&copy.at, &record_of(&manifest, now_ms))?;
    client.flush()?;
    let mut committed = Vec::new();
    for planned in &plan.offsets {
        let marks = CommitMarks {
            commit: Some(position),
            checked: planned.checked.unwrap_or(position),
        };
        let mut metadata = planned.metadata.clone();
        // The audit recognizes an offset that was set manually by its empty metadata.
        if !metadata.is_empty() {
            offsets::edit(&mut metadata, |metadata| marks.add_to(metadata));
        }
        committed.push(GroupOffset {
            topic: planned.input.at.topic.to_string(),
            partition: planned.input.at.partition,
            offset: planned.input.to,
            leader_epoch: -1,
            metadata,
        });
    }
    client.commit(committed)
}
