//! `streams savepoint restore`.

use streams_core::kafka::dropped_records::repeated_drops_note;
use streams_core::kafka::savepoint::on_cluster_of;
use streams_core::savepoint::STOPPING_RISKS;
use streams_dsl::TopicPartition;
use streams_dsl::savepoint::{Progress, Restore, RestoreReport, RiskKind, SavepointKind, Savepoints};

use super::{name_or_newest, summary, time};
use crate::application::{Application, Target, own};
use crate::commands::reprocess::old_and_new;
use crate::commands::reset::moves;
use crate::report::{Failure, Report};

/// Restores a savepoint on the cluster of --bootstrap. Dry run unless --apply is given
///
/// The application then continues from the savepoint, and writes its later results again. If the command is interrupted, no
/// instance starts until it is run again.
#[derive(Debug, clap::Args)]
pub(super) struct Args {
    /// The savepoint [default: this cluster's newest, or else the newest]
    name: Option<String>,
    /// Continue under this application.id
    #[arg(long = "as", value_name = "ID")]
    id: Option<String>,
    /// Replace the existing offsets and state, after keeping them as a savepoint
    #[arg(long)]
    replace: bool,
    /// Continue at this offset, instead of searching for the position; may be repeated
    #[arg(long, value_name = "TOPIC:PARTITION=OFFSET", value_parser = chosen_offset)]
    offset: Vec<ChosenOffset>,
    /// This binary reads a copy of the saved input OLD under the name NEW; may be repeated
    #[arg(long, value_name = "OLD=NEW", value_parser = old_and_new)]
    input: Vec<(String, String)>,
    /// Restore despite this risk, which the dry run names; may be repeated
    #[arg(long, value_name = "RISK", value_delimiter = ',', value_parser = risk)]
    accept: Vec<RiskKind>,
    /// This input was lost without a mirror, and all its records are new; may be repeated
    #[arg(long, value_name = "TOPIC")]
    new_input: Vec<String>,
    /// Only the application itself writes this input; may be repeated
    #[arg(long, value_name = "TOPIC")]
    own: Vec<String>,
    /// The mirror has finished copying the inputs
    #[arg(long)]
    copy_complete: bool,
    /// The mirror is stopped permanently; also gives its copies LogAppendTime if the originals had it
    #[arg(long)]
    take_over: bool,
    /// Restore replaced state although it was already damaged
    #[arg(long)]
    accept_damage: bool,
    /// Restore although records that failed after the savepoint and were redriven are processed twice
    #[arg(long)]
    accept_redriven: bool,
    /// Perform the restore
    #[arg(long)]
    apply: bool,
}

#[derive(Clone, Debug)]
struct ChosenOffset {
    at: TopicPartition,
    offset: i64,
}

fn chosen_offset(text: &str) -> Result<ChosenOffset, &'static str> {
    let parse = || {
        let (place, offset) = text.split_once('=')?;
        let (topic, partition) = place.split_once(':')?;
        Some(ChosenOffset {
            at: TopicPartition::new(topic, partition.parse().ok()?),
            offset: offset.parse().ok().filter(|offset| *offset >= 0)?,
        })
    };
    parse().ok_or("expected a topic, a partition and an offset, such as usage:3=1500")
}

fn risk(name: &str) -> Result<RiskKind, String> {
    let names = Vec::from_iter(STOPPING_RISKS.iter().map(|kind| kind.name()));
    let kind = STOPPING_RISKS.iter().find(|kind| kind.name() == name);
    kind.copied()
        .ok_or_else(|| format!("only these risks stop a restore: {}", names.join(", ")))
}

pub(super) fn run(
    args: &Args,
    savepoints: &Savepoints,
    target: &Target,
    application: Option<&Application>,
    progress: impl FnMut(&Progress),
) -> Result<Report, Failure> {
    let topology = own(application, "savepoint restore")?.topology();
    let mut config = target.config(application)?;
    if let Some(id) = &args.id {
        config.application_id.clone_from(id);
    }
    let savepoints = &on_cluster_of(savepoints, &config)?;
    let mut restore = Restore::new(
        savepoints,
        &name_or_newest(args.name.as_deref(), savepoints)?,
        topology,
        &config,
    );
    restore = args.new_input.iter().fold(restore, Restore::new_input);
    restore = args.own.iter().fold(restore, Restore::own);
    restore = args.accept.iter().copied().fold(restore, Restore::accept);
    for (old, new) in &args.input {
        restore = restore.input(old, new);
    }
    for chosen in &args.offset {
        restore = restore.offset(chosen.at.clone(), chosen.offset);
    }
    if args.replace {
        restore = restore.replace();
    }
    if args.copy_complete {
        restore = restore.copy_complete();
    }
    if args.take_over {
        restore = restore.take_over();
    }
    if args.accept_damage {
        restore = restore.accept_damage();
    }
    if args.accept_redriven {
        restore = restore.accept_redriven();
    }
    let mut foreign = savepoints.list()?;
    foreign.retain(|info| info.is_foreign && !info.is_retired && info.kind == SavepointKind::Regular);
    let mut report = if args.apply {
        restore.apply(progress)?
    } else {
        restore.plan(progress)?
    };
    report.notes.push(repeated_drops_note(&config));
    if let Some(newer) = foreign.last().filter(|info| info.time_ms > report.savepoint.time_ms) {
        let name = &newer.name;
        report.notes.push(format!(
            "Another cluster has a newer savepoint, {name}. Name it to restore it instead."
        ));
    }
    Report::of(&report, text(&report, target), report.precondition.is_none())
}

fn next_step(report: &RestoreReport, target: &Target) -> String {
    let id = &report.application_id;
    if !target.reconciles {
        format!("Start the application as {id}.")
    } else if report.needs_reconcile {
        format!(
            "The mirror may lack statements that were invoiced, so {id} does not start yet. Save the invoiced statements in a \
             file, as JSON or as a CSV copy of the export's table. Then run `reconcile --invoiced FILE` with this cluster and id."
        )
    } else {
        format!("Run `reconcile` before you start the service as {id}.")
    }
}

fn text(report: &RestoreReport, target: &Target) -> String {
    let ends = report.repeated_from.iter();
    let ends = Vec::from_iter(ends.map(|end| format!("{}-{}@{}", end.topic, end.partition, end.offset)));
    let mut lines = vec![
        format!("Savepoint {}.", summary(&report.savepoint)),
        moves(&report.offsets),
    ];
    for (title, names) in [
        ("Topics from the savepoint", &report.restored_topics),
        (
            "Topics that are deleted, because the savepoint does not have them",
            &report.deleted_topics,
        ),
        (
            &format!("Results since {} will be written again to", time(&report.savepoint)),
            &report.repeated_outputs,
        ),
        ("The repeated results start at these offsets", &ends),
    ] {
        if !names.is_empty() {
            lines.push(format!("{title}: {}", names.join(", ")));
        }
    }
    lines.push("Risks that can make the results differ from the original ones:".to_owned());
    lines.extend(report.risks.iter().map(|risk| format!("- {risk}")));
    lines.extend(report.savepoint.left_out.iter().chain(&report.notes).cloned());
    if let Some(name) = &report.replaced {
        lines.push(format!(
            "The replaced state is kept until you run `streams savepoint remove {name} --apply`."
        ));
    }
    lines.push(match &report.precondition {
        _ if report.applied => format!("Done. {}", next_step(report, target)),
        Some(precondition) => format!("Nothing was changed, and --apply would be refused: {precondition}."),
        None => "Nothing was changed. Run again with --apply to restore the savepoint.".to_owned(),
    });
    lines.join("\n")
}
