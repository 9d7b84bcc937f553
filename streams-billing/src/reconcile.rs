//! `reconcile`: computes what a service that is behind its statements would issue, and issues the differences as corrections.

mod comparison;
mod list;
mod writer;

use std::collections::BTreeMap;
use std::io::Write;
use std::path::PathBuf;
use std::time::Duration;

use streams_core::kafka::admin::OffsetSpec;
use streams_core::kafka::inspect::InspectError;
use streams_core::kafka::upgrade::Clients;
use streams_core::progress_bar::progress_bars;
use streams_core::record::GroupOffset;
use streams_dsl::savepoint::{Save, Savepoints};
use streams_dsl::{BoxError, RunUntil, TopicPartition, Topology};
use streams_metering::Time;
use streams_metering::inspect::LEDGER_INPUT;

use self::comparison::{Comparison, Statements};
use self::list::{Code, List};
use self::writer::Writer;
use crate::committed::{Committed, Standing, mark_reconciled, mark_start};
use crate::replay::{Goal, Replay, cutover};
use crate::service::{Service, now};
use crate::startup::{ISSUED, check_no_state, log_offsets, wait_for_transactions};

const OTHER_LIST: &str =
    "this list is not that of the dry run, so nothing was issued; run the command without --apply again";
const NO_INVOICES: &str = "the service was moved or reset, and may have invoiced statements on another cluster that the topic lacks, so \
                           their ids could be issued again with other amounts; save the invoiced statements in a file, and run \
                           `reconcile --invoiced FILE`. If you know that the topic has them all, the file can be just []";
/// The longest wait for the input delay to pass, in milliseconds.
const DELAY_WAIT_MS: i64 = 60_000;

/// After a restore, a reset or a move, list where the replay differs from the issued statements. Dry run unless --apply is given
///
/// Stop the service first. Issued statements stand: --apply issues each difference as a correction with a new id. If it is
/// interrupted, start again with the dry run.
#[derive(Clone, clap::Args)]
#[group(id = "billing-reconcile")]
pub(crate) struct Args {
    /// Issue the statements of the dry run that has printed this code
    #[arg(long, value_name = "CODE")]
    apply: Option<Code>,
    /// The statements that were invoiced, as JSON or as a CSV copy of the export's table. Those that the topic lacks are written back.
    /// Required on another cluster, and after a reset
    #[arg(long, value_name = "FILE")]
    invoiced: Option<PathBuf>,
    /// Continue although the replay lacks input records that the bills depend on
    #[arg(long)]
    accept_missing_history: bool,
}

impl Args {
    /// Returns whether every period could be compared.
    pub(crate) fn run(
        &self,
        service: &Service<'_>,
        topology: &Topology,
        out: &mut dyn Write,
    ) -> Result<bool, BoxError> {
        let invoiced = Statements::from_file(self.invoiced.as_deref())?;
        if self.invoiced.is_some() {
            writeln!(out, "The file has {} invoiced statement(s).", invoiced.count())?;
        }
        let clients = Clients::new(service.config, "reconcile")?;
        let offsets = clients.group_now()?.offsets;
        let committed = Committed::read(service.config)?;
        let tasks = committed.tasks(&service.inspector)?;
        if tasks.standing() == Standing::Current {
            return Err("the service has caught up with its statements, so there is nothing to reconcile; `verify` finds wrong \
                        bills, and to correct them, restore a savepoint or reset first"
                .into());
        }
        // These are read before the replay, so that the service stops if retention deletes input in the meantime.
        let mut starts = BTreeMap::new();
        if offsets.is_empty() {
            check_no_state(service.config)?;
            starts = log_offsets(service.config, &service.pipeline.topics(), OffsetSpec::Earliest)?;
        }
        // Only a restore shows on which cluster the service has last run. After a reset, this one may be a mirror.
        if (committed.needs_reconcile() || !committed.is_restored()) && self.invoiced.is_none() {
            return Err(NO_INVOICES.into());
        }
        // This ends the open transaction of an interrupted run, so the topics then show what that has written.
        let writer = self.apply.map(|_| Writer::new(service, &clients)).transpose()?;
        if writer.is_some() {
            wait_for_transactions(service.config, &service.inspector, &service.statements, ISSUED)?;
        }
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
        list.has_moved = committed.needs_reconcile() || offsets.is_empty();
        list.knows_invoices = invoiced.count() > 0;
        replay.run(|_| {
            let mut comparison = Comparison::read(service, &tasks, &replay, invoiced, end)?;
            comparison.for_each(|settlement| Ok(list.report(settlement, out)?))?;
            if clients.group_now()?.offsets != offsets {
                return Err("the service has run in the meantime; keep it stopped, and repeat this command".into());
            }
            let Some(mut writer) = writer else { return Ok(()) };
            if self.apply != Some(list.code(end)) {
                return Err(OTHER_LIST.into());
            }
            let until = comparison.until;
            comparison.for_each(|settlement| writer.push(settlement, until))?;
            writer.commit()
        })?;
        if (self.apply.is_some() || list.is_settled()) && clients.group_now()?.offsets == offsets {
            if offsets.is_empty() {
                mark_start(service.config, starts)?;
            } else {
                mark_reconciled(service.config, offsets)?;
            }
        }
        list.summarize(self, end, out)?;
        Ok(list.unknown == 0)
    }

    /// Returns the flags that `--apply` must repeat, quoted for a shell.
    fn flags(&self) -> String {
        let mut flags = Vec::new();
        if let Some(path) = &self.invoiced {
            let mut path = path.display().to_string();
            if path.contains(|c: char| !c.is_alphanumeric() && !"/._-".contains(c)) {
                path = format!("'{}'", path.replace('\'', r"'\''"));
            }
            flags.push(format!("--invoiced {path}"));
        }
        if self.accept_missing_history {
            flags.push("--accept-missing-history".to_owned());
        }
        flags.join(" ")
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
    let goal = end.and(Some(Goal::EndTime));
    let has_topics = match service.inspector.partitions(&service.topic(LEDGER_INPUT)) {
        Err(InspectError::NoTopic(_)) => false,
        result => result.map(|_| true)?,
    };
    if offsets.is_empty() || !has_topics {
        let inputs = offsets
            .iter()
            .filter(|it| service.pipeline.topics().contains(&&*it.topic));
        let begins = inputs.map(|it| (TopicPartition::new(&*it.topic, it.partition), it.offset));
        return Replay::new(service, cutover(service)?, until.from_offsets(begins), goal);
    }
    let mut replay = Replay::new(service, cutover(service)?, until, goal)?;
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
