//! `streams reset`: resets an application.

use std::path::PathBuf;

use serde_json::json;
use streams_core::kafka::dropped_records::repeated_drops_note;
use streams_core::kafka::redrive::redriven_after_reset;
use streams_core::kafka::reset::{MovedOffset, Reset, ResetPlan, ResetTo};

use crate::application::{Application, Target, lockfile};
use crate::report::{Failure, Report};
use crate::table::{or_dash, table};
use crate::time::time_ms;

/// Resets the application's offsets, internal topics and state. Dry run unless --apply is given
///
/// Stop all instances first. Existing output is kept, and will be written again. Local state on other hosts must be
/// removed separately: run the command on each with --state-dir, or delete the directory.
#[derive(Debug, clap::Args)]
#[command(after_help = "Examples:
  streams reset --bootstrap localhost:9092 --application-id billing --state-dir /var/lib/billing
  streams reset --bootstrap localhost:9092 --application-id billing --state-dir /var/lib/billing --to-time 2026-12-01T00:00:00Z --apply")]
pub(crate) struct Args {
    /// Start at the current log end [default: at the oldest records]
    #[arg(long, conflicts_with = "to_time")]
    to_latest: bool,
    /// Start at this event time: 2026-12-24T16:00:00Z, or milliseconds since 1970
    #[arg(long, value_name = "TIME", value_parser = time_ms)]
    to_time: Option<i64>,
    /// The local state directory [default: state.dir of the application]
    #[arg(long, value_name = "FOLDER")]
    state_dir: Option<PathBuf>,
    /// The application's lockfile. It identifies the topics of a classic group, which the brokers do not track
    #[arg(long, value_name = "FILE")]
    lock: Option<PathBuf>,
    /// An additional internal topic to delete; may be repeated
    #[arg(long, value_name = "TOPIC")]
    own: Vec<String>,
    /// Reset even if the state depends on input records that were deleted. Prefer `streams savepoint restore`
    #[arg(long)]
    accept_missing_history: bool,
    /// Perform the reset
    #[arg(long)]
    apply: bool,
}

pub(crate) fn run(args: &Args, target: &Target, application: Option<&Application>) -> Result<Report, Failure> {
    let mut config = target.config(application)?;
    if let Some(folder) = &args.state_dir {
        config = config.state_dir(folder);
    }
    let to = match (args.to_time, args.to_latest) {
        (Some(time_ms), _) => ResetTo::Time(time_ms),
        (None, true) => ResetTo::Latest,
        (None, false) => ResetTo::Earliest,
    };
    let mut reset = args.own.iter().fold(Reset::new(config.clone()).to(to), Reset::own);
    if let Some(file) = &args.lock {
        reset = reset.lock(lockfile(file)?);
    } else if let Some(application) = application {
        reset = reset.lock(application.lock()?);
    }
    if let Some(application) = application {
        reset = reset.topology(application.topology());
    }
    if args.accept_missing_history {
        reset = reset.accept_missing_history();
    }
    let plan = if args.apply { reset.apply() } else { reset.plan() };
    let plan = plan.map_err(Failure::of)?;
    let (mut redriven, mut drops) = (None, None);
    if !args.to_latest {
        redriven = redriven_after_reset(&config, &plan);
        drops = Some(repeated_drops_note(&config));
    }
    Ok(Report {
        text: text(&plan, redriven.as_deref(), drops.as_deref(), args.apply),
        json: json!({ "applied": args.apply, "plan": plan, "redriven": redriven, "drops": drops }),
        is_fine: true,
    })
}

/// Returns a table of offsets before and after a change.
pub(super) fn moves(offsets: &[MovedOffset]) -> String {
    let row = |of: &MovedOffset| {
        [
            of.topic.clone(),
            of.partition.to_string(),
            or_dash(of.from),
            of.to.to_string(),
        ]
    };
    table(
        ["TOPIC", "PARTITION", "FROM", "TO"],
        &Vec::from_iter(offsets.iter().map(row)),
    )
}

fn text(plan: &ResetPlan, redriven: Option<&str>, drops: Option<&str>, is_done: bool) -> String {
    let mut parts = vec![match plan.offsets.is_empty() {
        true => format!("{} has no committed offsets to reset.", plan.application_id),
        false => moves(&plan.offsets),
    }];
    let mut list = |what: &str, names: Vec<&str>| {
        if !names.is_empty() {
            parts.push(format!("{what}: {}", names.join(" ")));
        }
    };
    let verb = if is_done { "Deleted" } else { "To be deleted" };
    list(
        &format!("{verb} (topics)"),
        plan.deleted_topics.iter().map(String::as_str).collect(),
    );
    list(
        &format!("{verb} (local task state)"),
        plan.local_tasks.iter().map(String::as_str).collect(),
    );
    list(
        "Skipped because they may belong to another application (include them with --own TOPIC or --lock)",
        plan.doubtful_topics.iter().map(String::as_str).collect(),
    );
    list(
        "Redriven, so the replay can process both them and their copies",
        Vec::from_iter(redriven),
    );
    parts.extend(drops.map(str::to_owned));
    parts.push(match is_done {
        true => "Done. Delete the application's local state on other hosts before starting it there.".to_owned(),
        false => "Nothing was changed. Run again with --apply to reset the application.".to_owned(),
    });
    parts.join("\n")
}
