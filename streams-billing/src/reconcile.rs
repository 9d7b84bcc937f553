//! `reconcile`: computes what a service that is behind its statements would issue, and issues the differences as corrections.

use std::collections::BTreeMap;
use std::io::Write;
use std::time::Duration;

use streams_app::__private::AddedCommand;
use streams_core::__private::Appender;
use streams_core::kafka::upgrade::Clients;
use streams_core::record::GroupOffset;
use streams_core::text::Printable;
use streams_dsl::inspect::InspectError;
use streams_dsl::savepoint::{Save, Savepoints};
use streams_dsl::{BoxError, RunUntil, TopicPartition, Topology, partition_for_key};
use streams_metering::__private::{APPROVAL_HEADER, APPROVAL_VERSION, Settlement, amounts, settle};
use streams_metering::inspect::{LEDGER_INPUT, split_id};
use streams_metering::{ACCOUNTS_STORE, Statement, Time};

use crate::committed::{Committed, Standing};
use crate::issued::{approvals, remembered};
use crate::replay::{Replay, cutover, progress_bars};
use crate::service::{Service, now};
use crate::verify::scan;

/// About this many statements are in memory at once.
const BATCH: u64 = 200_000;
const TRANSACTION_BYTES: usize = 4 << 20;
/// The longest wait for the input delay to pass, in milliseconds.
const DELAY_WAIT_MS: i64 = 60_000;

/// After a restore or a reset, list where the replay differs from the issued statements. Dry run unless --apply is given
///
/// Stop the service first. Issued statements stand: --apply issues each difference as a correction with a new id. If it is
/// interrupted, repeat it.
#[derive(Clone, clap::Args)]
#[group(id = "billing-reconcile")]
pub(crate) struct Args {
    /// Issue the listed statements
    #[arg(id = "builtin-apply", long = "apply")]
    apply: bool,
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
        let mut writer = self.apply.then(|| Writer::new(service, &clients)).transpose()?;
        let end = end_time(service)?;
        let replay = continuation(service, topology, &offsets, end)?;
        let mut counts = Counts::default();
        replay.run(|_| {
            if clients.group_now()?.offsets != offsets {
                return Err("the service has run in the meantime; keep it stopped, and repeat this command".into());
            }
            let until = end.map_or_else(|| last_change(service, &replay), Ok)?;
            for_each_settlement(service, &replay, until, |settlement| {
                counts.report(settlement, out)?;
                writer.as_mut().map_or(Ok(()), |writer| writer.push(settlement, until))
            })?;
            writer.as_mut().map_or(Ok(()), Writer::commit)
        })?;
        for (warning, _) in &replay.lost {
            writeln!(out, "Incomplete input: {warning}.")?;
        }
        counts.summarize(self.apply, out)?;
        Ok(counts.unknown == 0)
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
    replay.start_from(&savepoints, saved)?;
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
            for settlement in settle(&issued, &approvals, &before, &replayed, until) {
                visit(&settlement)?;
            }
        }
    }
    Ok(())
}

#[derive(Default)]
struct Counts {
    different: usize,
    corrections: usize,
    missing: usize,
    unknown: usize,
}

impl Counts {
    fn report(&mut self, settlement: &Settlement, out: &mut dyn Write) -> std::io::Result<()> {
        let (period, mut write) = (&settlement.period, |text: String| writeln!(out, "{}", Printable(text)));
        if settlement.is_unknown {
            self.unknown += 1;
            write(format!(
                "NOT COMPARED {period}: it was reconciled before, and the topic has lost its final statement; write that back"
            ))?;
        }
        for statement in &settlement.missing {
            self.missing += 1;
            write(format!("MISSING {}: {}", statement.id, amounts(statement)))?;
        }
        if settlement.approval.is_none() {
            return Ok(());
        }
        self.different += 1;
        self.corrections += settlement.corrections.len();
        let verdict = if settlement.corrections.is_empty() {
            "EQUAL IN SUM"
        } else {
            "DIFFERENT"
        };
        write(format!("{verdict} {period}"))?;
        for (side, statements) in [
            ("issued", &settlement.issued),
            ("recomputed", &settlement.recomputed),
            ("new", &settlement.corrections),
        ] {
            for statement in statements {
                write(format!(
                    "  {side} {}: {}",
                    split_id(&statement.id).1,
                    amounts(statement)
                ))?;
            }
        }
        Ok(())
    }

    fn summarize(&self, is_applied: bool, out: &mut dyn Write) -> std::io::Result<()> {
        let Counts {
            different,
            corrections,
            missing,
            ..
        } = *self;
        let new = format!("{corrections} correction(s) and {missing} missing statement(s)");
        if different + missing == 0 {
            return writeln!(out, "There is nothing to issue. Start the service.");
        } else if is_applied {
            return writeln!(out, "Issued {new}. Start the service.");
        } else if missing > 0 {
            writeln!(
                out,
                "A missing statement may have been issued, and then lost with a cluster. If your invoicing system has its id with \
                 another amount, first write that statement back to the topic."
            )?;
        }
        writeln!(
            out,
            "Nothing was changed. If the recomputed amounts are right, run again with --apply to issue {new}."
        )
    }
}

/// Writes each period's records in one transaction.
struct Writer<'a> {
    appender: Appender,
    statements: Topic<'a>,
    accounts: Topic<'a>,
}

struct Topic<'a> {
    name: &'a str,
    partitions: i32,
}

impl Topic<'_> {
    fn partition_of(&self, key: &[u8]) -> TopicPartition {
        TopicPartition::new(self.name, partition_for_key(key, self.partitions))
    }
}

impl<'a> Writer<'a> {
    fn new(service: &'a Service<'_>, clients: &Clients) -> Result<Self, BoxError> {
        let topic = |name| -> Result<_, BoxError> {
            let partitions = service.inspector.partitions(name)?;
            Ok(Topic { name, partitions })
        };
        Ok(Writer {
            statements: topic(&service.statements)?,
            accounts: topic(service.pipeline.topics()[1])?,
            appender: Appender::new(clients, "reconcile")?,
        })
    }

    fn push(&mut self, settlement: &Settlement, until: Time) -> Result<(), BoxError> {
        for statement in settlement.missing.iter().chain(&settlement.corrections) {
            let (key, json) = (statement.customer.as_bytes(), serde_json::to_vec(statement)?);
            self.appender.push(
                (&self.statements.partition_of(key), until.0),
                [Some(key), Some(&json)],
                [],
            )?;
        }
        if let Some(approval) = &settlement.approval {
            let (key, json) = (approval.customer.as_bytes(), serde_json::to_vec(approval)?);
            let headers = [(APPROVAL_HEADER, Some(APPROVAL_VERSION))];
            self.appender.push(
                (&self.accounts.partition_of(key), now().0),
                [Some(key), Some(&json)],
                headers,
            )?;
        }
        if self.appender.bytes() >= TRANSACTION_BYTES {
            self.commit()?;
        }
        Ok(())
    }

    fn commit(&mut self) -> Result<(), BoxError> {
        if self.appender.is_empty() {
            return Ok(());
        }
        self.appender.send().inspect_err(|_| self.appender.abort())?;
        self.appender.commit()
    }
}
