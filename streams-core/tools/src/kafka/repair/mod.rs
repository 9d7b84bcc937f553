//! Rolls torn commits forward. That is valid because all their records were acknowledged and the commit was requested.
//!
//! One transaction writes the aborted records again, commits the offsets, and has a manifest that names what it repairs. An
//! interrupted repair therefore changes nothing, and a torn one is repaired like any other commit.

mod plan;
mod report;

use std::collections::BTreeSet;

use streams_core_engine::__private::{
    Blocked, Commit, CommitChecks, LogCopy, LostMarkers, Missing, Offsets, Prober, survey_group,
};
use streams_core_record::__private::{CommitMarks, Manifest};

pub use report::{RepairError, RepairReport, RepairedCommit};

use super::appender::Appender;
use super::clock::Clock;
use super::deadline::Deadline;
use super::producer::OffsetCommit;
use super::transaction_logs::ClusterTransactions;
use super::upgrade::Clients;
use crate::BoxError;
use crate::codec::offset_copy::CopyWriter;
use crate::config::StreamsConfig;
use plan::Plan;

/// How long open transactions may take to end, in milliseconds.
const SETTLE_MS: u64 = 60_000;
const PAUSE: std::time::Duration = std::time::Duration::from_millis(200);

/// Finds an application's torn commits, and repairs them if `applies` is set.
///
/// # Errors
/// Fails if instances are running, or a request fails. Nothing is half repaired then.
pub fn repair(config: &StreamsConfig, applies: bool) -> Result<RepairReport, RepairError> {
    let clients = Clients::new(config, "txn-repair")?;
    clients.type_without_members()?;
    let mut logs = ClusterTransactions::new(config, &clients.target);
    let copy = logs
        .find_copy(&clients.admin)
        .map_err(super::upgrade::UpgradeError::from)?;
    let copy = copy.ok_or_else(|| RepairError::NoManifests(config.application_id.clone()))?;
    // This ends the transaction of an interrupted run.
    let appender = applies.then(|| Appender::new(&clients, "txn-repair"));
    let appender = appender.transpose().map_err(RepairError::Write)?;
    let mut prober = Prober::default();
    let mut found = survey_group(&copy, &mut prober, &mut logs)?;
    let open = Vec::from_iter(
        found
            .0
            .iter()
            .filter(|commit| commit.is_open())
            .map(ToString::to_string),
    );
    if applies && !open.is_empty() {
        found = end_open(&clients, &copy, found.0, &mut logs)?;
    }
    let (commits, offsets) = found;
    let mut report = RepairReport {
        open,
        torn: Vec::new(),
        unchecked: prober.skipped().keys().cloned().collect(),
    };
    let torn = Vec::from_iter(Commit::torn(&commits));
    if torn.is_empty() || commits.iter().any(Commit::is_open) {
        return Ok(report);
    }
    let plan = Plan::new(&clients, &copy, (&torn, &offsets), &mut logs)?;
    if let Some(appender) = appender {
        write(&plan, &copy, (&offsets, appender), &config.application_id).map_err(RepairError::Write)?;
    }
    report.torn = plan.commits;
    Ok(report)
}

/// Ends the transactions that are open in some partition, as a restart of their producers would.
#[allow(clippy::disallowed_methods, reason = "a pause between looks at another machine")]
fn end_open(
    clients: &Clients,
    copy: &LogCopy,
    commits: Vec<Commit>,
    logs: &mut ClusterTransactions,
) -> Result<(Vec<Commit>, Offsets), RepairError> {
    let open = || {
        commits
            .iter()
            .filter(|commit| commit.is_open())
            .map(|commit| &commit.manifest)
    };
    let mut producers = Vec::new();
    for id in BTreeSet::from_iter(open().map(|manifest| &*manifest.transactional_id)) {
        Appender::with_id(clients, id).map_err(RepairError::Write)?;
        let topics = open()
            .flat_map(|manifest| &manifest.outputs)
            .map(|output| &*output.at.topic);
        let (mut checks, mut lost) = (CommitChecks::new(id), LostMarkers::new(topics));
        checks.set_copy(Some(copy.clone()));
        lost.restarted();
        producers.push((checks, lost));
    }
    let (deadline, mut prober) = (Deadline::after_ms(SETTLE_MS), Prober::default());
    loop {
        for (checks, lost) in &mut producers {
            let settled = lost.settle(checks, (&mut prober, logs), 0);
            match settled.and_then(|()| lost.settle_offsets(checks, (&mut prober, logs))) {
                Err(Blocked::Interrupted(cause) | Blocked::Unprovable(cause)) => return Err(RepairError::Open(cause)),
                Ok(()) | Err(Blocked::Waiting(_) | Blocked::Open(_)) => {}
            }
        }
        let cause = match survey_group(copy, &mut prober, logs) {
            Ok(found) => match found.0.iter().find(|commit| commit.is_open()) {
                Some(open) => open.to_string(),
                None => return Ok(found),
            },
            Err(Missing::Unavailable(cause)) => cause,
            Err(missing) => return Err(missing.into()),
        };
        if deadline.has_passed() {
            return Err(RepairError::Open(cause));
        }
        std::thread::sleep(PAUSE);
    }
}

fn write(
    plan: &Plan,
    copy: &LogCopy,
    (committed, mut appender): (&Offsets, Appender),
    application_id: &str,
) -> Result<(), BoxError> {
    let now_ms = Clock::new().now_ms();
    for (at, record) in &plan.records {
        let parts = [record.key.as_deref(), record.value.as_deref()];
        let headers = record.headers.iter();
        let headers = headers.map(|header| (&*header.key, header.value.as_deref()));
        appender.push((at, record.timestamp_ms), parts, headers)?;
    }
    for (at, (saved, _)) in &plan.offsets {
        let (key, value) = CopyWriter::default().encode(at, saved.clone());
        appender.push((&copy.at, now_ms), [Some(key.as_bytes()), Some(&value)], [])?;
    }
    appender.send()?;
    let outputs = appender.outputs();
    let own = outputs.iter().find(|output| output.at == copy.at && output.last >= 0);
    let position = own
        .ok_or("the brokers reported no offset for the copy of the offsets")?
        .last;
    let manifest = Manifest {
        transactional_id: format!("{application_id}-txn-repair"),
        position,
        inputs: plan.inputs.values().cloned().collect(),
        outputs,
        repairs: plan.commits.iter().map(|commit| commit.position).collect(),
    };
    let (key, value) = manifest.encode();
    appender.push((&copy.at, now_ms), [Some(key.as_bytes()), Some(&value)], [])?;
    appender.send()?;
    let mut offsets = Vec::new();
    for (at, (saved, metadata)) in &plan.offsets {
        let checked = committed.marks(at).map_or(position, |marks| marks.checked);
        let (commit, mut metadata) = (position, metadata.clone());
        CommitMarks { commit, checked }.add_to(&mut metadata);
        offsets.push(OffsetCommit {
            topic: at.topic.to_string(),
            partition: at.partition,
            offset: saved.offset,
            leader_epoch: -1,
            metadata: metadata.encode()?,
        });
    }
    appender.send_offsets(application_id, &offsets)?;
    appender.commit()
}
