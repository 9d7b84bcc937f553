//! `reconcile`: computes what a service that is behind its statements would issue, and issues the differences as corrections.

mod list;
mod writer;

use std::collections::{BTreeMap, BTreeSet};
use std::io::Write;
use std::time::Duration;

use streams_app::__private::AddedCommand;
use streams_core::kafka::upgrade::Clients;
use streams_core::record::GroupOffset;
use streams_dsl::inspect::InspectError;
use streams_dsl::savepoint::{Save, Savepoints};
use streams_dsl::{BoxError, RunUntil, TopicPartition, Topology, partition_for_key};
use streams_metering::__private::{Settlement, settle};
use streams_metering::inspect::LEDGER_INPUT;
use streams_metering::{ACCOUNTS_STORE, Statement, Time};

use self::list::{Code, List};
use self::writer::Writer;
use crate::committed::{Committed, Standing};
use crate::issued::{approvals, remembered};
use crate::replay::{Replay, cutover, progress_bars};
use crate::service::{Service, now};
use crate::verify::scan;

/// About this many statements are in memory at once.
const BATCH: u64 = 200_000;
const NO_ACCOUNT: &str =
    "the inputs have no record of its customer; they are incomplete, or another application has billed it";
/// The longest wait for the input delay to pass, in milliseconds.
const DELAY_WAIT_MS: i64 = 60_000;

/// After a restore or a reset, list where the replay differs from the issued statements. Dry run unless --apply is given
///
/// Stop the service first. Issued statements stand: --apply issues each difference as a correction with a new id. If it is
/// interrupted, start again with the dry run.
#[derive(Clone, clap::Args)]
#[group(id = "billing-reconcile")]
pub(crate) struct Args {
    /// Issue the statements of the dry run that has printed this code
    #[arg(id = "builtin-apply", long = "apply", value_name = "CODE")]
    apply: Option<Code>,
    /// Continue although the replay lacks input records that the bills depend on
    #[arg(id = "builtin-accept-missing-history", long = "accept-missing-history")]
    accept_missing_history: bool,
}

impl AddedCommand for Args {
    const NAME: &str = "reconcile";
    const PREFIXED: &str = "builtin-reconcile";
}

impl Args {
    /// Returns whether every period could be compared.
    pub(crate) fn run(
        &self,
        service: &Service<'_>,
        topology: &Topology,
        out: &mut dyn Write,
    ) -> Result<bool, BoxError> {
        let clients = Clients::new(service.config, "reconcile")?;
        let offsets = clients.group_now()?.offsets;
        if Committed::read(service.config)?.standing(&service.inspector) == Standing::Current {
            return Err("the service has caught up with its statements, so there is nothing to reconcile; `verify` finds wrong \
                        bills, and to correct them, restore a savepoint or reset first"
                .into());
        }
        // This ends the open transaction of an interrupted run, so the topics then show what that has written.
        let writer = self.apply.map(|_| Writer::new(service, &clients)).transpose()?;
        let end = match self.apply {
            Some(code) => code.end,
            None => end_time(service)?,
        };
        let replay = continuation(service, topology, &offsets, end)?;
        if let Some((warning, _)) = replay.lost.first().filter(|_| !self.accept_missing_history) {
            return Err(format!(
                "the replay would take back what was rightly billed, because {warning}. Restore a savepoint, or add \
                 --accept-missing-history to bill only the remaining records"
            )
            .into());
        }
        let mut list = List::default();
        replay.run(|_| {
            if clients.group_now()?.offsets != offsets {
                return Err("the service has run in the meantime; keep it stopped, and repeat this command".into());
            }
            let until = end.map_or_else(|| last_change(service, &replay), Ok)?;
for_each_settlement(service, &replay, until, |settlement| Ok(list.report(settlement, out)?))?;
let Some(mut writer) = writer else { return Ok(()) };
if self.apply != Some(list.code(end)) {
return Err("this list is not that of the dry run, so nothing was issued; run the command without --apply again".into());
}
for_each_settlement(service, &replay, until, |settlement| writer.push(settlement, until))?;
writer.commit()
})?;
        list.summarize(self.apply.is_none().then(|| list.code(end)), out)?;
        Ok(list.unknown == 0)
    }
}

/// In log time, returns a time that the service has not passed, and waits until the input is complete up to it.
#[allow(clippy::disallowed_methods, reason = "the brokers' time must pass")]
fn end_time(service: &Service<'_>) -> Result<Option<Time>, BoxError> {
    if cutover(service)?.is_none_or(|cutover| cutover > now()) {
        return Ok(None);
    }
    let delay_ms = service.config.max_input_delay_ms;
    let wait_ms = delay_ms.min(DELAY_WAIT_MS);
    let end = Time(now().0 - (delay_ms - wait_ms));
    std::thread::sleep(Duration::from_millis(wait_ms.unsigned_abs()));
    Ok(Some(end))
}

/// Plans a replay that continues from the service's state and offsets.
fn continuation(
    service: &Service<'_>,
    topology: &Topology,
    offsets: &[GroupOffset],
    end: Option<Time>,
) -> Result<Replay, BoxError> {
    let until = end.map_or_else(RunUntil::now, |end| RunUntil::time_ms(end.0 + 1));
    let has_topics = match service.inspector.partitions(&service.topic(LEDGER_INPUT)) {
        Err(InspectError::NoTopic(_)) => false,
        result => result.map(|_| true)?,
    };
    if offsets.is_empty() || !has_topics {
        let inputs = offsets
            .iter()
            .filter(|it| service.pipeline.topics().contains(&&*it.topic));
        let begins = inputs.map(|it| (TopicPartition::new(&*it.topic, it.partition), it.offset));
        return Replay::new(service, until.from_offsets(begins));
    }
    let mut replay = Replay::new(service, until)?;
    let directory = replay.config.state_dir.join("savepoints");
    std::fs::create_dir(&directory)?;
    let storage = streams_snapshots::savepoint_storage(&directory.to_string_lossy())?;
    let savepoints = Savepoints::new(storage, &service.config.application_id);
    let saved = Save::new(&savepoints, topology, service.config)
        .temporary()
        .run(progress_bars())?;
    let lost = replay.lost.clone();
    replay.start_from(&savepoints, saved)?;
    // After a reset, the state has only what the inputs have.
    if !Committed::read(service.config)?.is_restored() {
        replay.lost = lost;
    }
    Ok(replay)
}

/// Returns the latest time that an account of the replay has reached.
fn last_change(service: &Service<'_>, replay: &Replay) -> Result<Time, BoxError> {
    let (topic, mut last_ms) = (
        format!("{}-{ACCOUNTS_STORE}-changelog", replay.config.application_id),
        0,
    );
    service
        .inspector
        .scan(&topic, |_, all| all, |_, row| last_ms = last_ms.max(row.timestamp_ms))?;
    Ok(Time(last_ms))
}

#[derive(Default)]
struct Customer {
    issued: Vec<Statement>,
    replayed: Vec<Statement>,
}

fn for_each_settlement(
    service: &Service<'_>,
    replay: &Replay,
    until: Time,
    mut visit: impl FnMut(&Settlement) -> Result<(), BoxError>,
) -> Result<(), BoxError> {
    let (inspector, topic) = (&service.inspector, &service.statements);
    let (approvals, issued) = (approvals(inspector, service.pipeline)?, inspector.count_records(topic)?);
    let batches = i32::try_from((issued + inspector.count_records(&replay.topic)?) / BATCH + 1)?;
    let (changelog, mut known) = (
        format!("{}-{ACCOUNTS_STORE}-changelog", replay.config.application_id),
        BTreeSet::new(),
    );
    inspector.scan(&changelog, |_, all| all, |_, row| known.extend(row.key))?;
    for batch in 0..batches {
        let is_wanted = |customer: &str| partition_for_key(customer.as_bytes(), batches) == batch;
        let mut accounts = remembered(service, &service.config.application_id, is_wanted)?;
        let mut customers = BTreeMap::from_iter(accounts.keys().map(|name| (name.clone(), Customer::default())));
        let unreadable = scan(service, topic, |statement, _| {
            if is_wanted(&statement.customer) {
                customers
                    .entry(statement.customer.clone())
                    .or_default()
                    .issued
                    .push(statement);
            }
        })?;
        if let Some(first) = unreadable.first().filter(|_| unreadable.len() as u64 >= issued) {
            return Err(format!("{first}; pass the topic that has the statements as JSON with --statements").into());
        }
        scan(service, &replay.topic, |statement, _| {
            if is_wanted(&statement.customer) {
                customers
                    .entry(statement.customer.clone())
                    .or_default()
                    .replayed
                    .push(statement);
            }
        })?;
        for (name, Customer { issued, replayed }) in customers {
            let before = accounts.remove(&name).unwrap_or_default();
            for mut settlement in settle(&issued, &approvals, &before, &replayed, until) {
                if !known.contains(name.as_bytes()) && !approvals.contains_key(&settlement.period) {
                    settlement = Settlement {
                        period: settlement.period,
                        unknown: Some(NO_ACCOUNT),
                        ..Settlement::default()
                    };
                }
                visit(&settlement)?;
            }
        }
    }
    Ok(())
}
