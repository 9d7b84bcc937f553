//! `streams savepoint restore`.

use streams_core::__private::repeated_drops_note;
use streams_dsl::TopicPartition;
use streams_dsl::savepoint::{Progress, Restore, RestoreReport, Savepoints};

use super::{name_or_newest, summary, time};
use crate::application::{Application, Target, own};
use crate::commands::reset::moves;
use crate::report::{Failure, Report};

/// Restores a savepoint on the cluster of --bootstrap. Dry run unless --apply is given
///
/// The application then continues from the savepoint, and writes its later results again. If the command is interrupted, no
/// instance starts until it is run again.
#[derive(Debug, clap::Args)]
pub(super) struct Args {
    /// The savepoint [default: the newest]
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
    /// This input was lost without a mirror, and all its records are new; may be repeated
    #[arg(long, value_name = "TOPIC")]
    new_input: Vec<String>,
    /// Only the application itself writes this input; may be repeated
    #[arg(long, value_name = "TOPIC")]
    own: Vec<String>,
    /// The mirror has finished copying the inputs
    #[arg(long)]
    copy_complete: bool,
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
    let mut restore = Restore::new(
        savepoints,
        &name_or_newest(args.name.as_deref(), savepoints)?,
        topology,
        &config,
    );
    restore = args.new_input.iter().fold(restore, Restore::new_input);
    restore = args.own.iter().fold(restore, Restore::own);
    for chosen in &args.offset {
        restore = restore.offset(chosen.at.clone(), chosen.offset);
    }
    if args.replace {
        restore = restore.replace();
    }
    if args.copy_complete {
        restore = restore.copy_complete();
    }
    if args.accept_damage {
        restore = restore.accept_damage();
    }
    if args.accept_redriven {
        restore = restore.accept_redriven();
    }
    let mut report = if args.apply {
        restore.apply(progress)?
    } else {
        restore.plan(progress)?
    };
    report.notes.extend(repeated_drops_note(&config));
    Report::of(&report, text(&report), report.precondition.is_none())
}

fn text(report: &RestoreReport) -> String {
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
    ] {
        if !names.is_empty() {
            lines.push(format!("{title}: {}", names.join(", ")));
        }
    }
    lines.extend(report.savepoint.left_out.iter().chain(&report.notes).cloned());
    if let Some(name) = &report.replaced {
        lines.push(format!(
            "The replaced state is kept until you run `streams savepoint remove {name} --apply`."
        ));
    }
    lines.push(match &report.precondition {
        _ if report.applied => format!("Done. Start the application as {}.", report.application_id),
        Some(precondition) => format!("Nothing was changed, and --apply would be refused: {precondition}."),
        None => "Nothing was changed. Run again with --apply to restore the savepoint.".to_owned(),
    });
    lines.join("\n")
}
