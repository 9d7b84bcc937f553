//! `streams upgrade`: replaces the topology of a streams group.

use std::path::PathBuf;

use serde_json::{Value, json};
use streams_core::topology::fate_word;
use streams_dsl::upgrade::{Event, Outcome, Preview, Upgrade};

use crate::application::{Application, Target, lockfile};
use crate::report::{Console, Failure, Output, Report};

/// Switches the application's group to a new topology and keeps its offsets. Dry run unless --apply is given
///
/// A streams group rejects a member with a different topology, even when the group is empty. Stop all instances first.
/// The command saves the offsets to a file, deletes the group and commits the offsets again, and the new version
/// resumes from them. If interrupted, run the command again to resume.
#[derive(Debug, clap::Args)]
#[command(after_help = "Example:
  streams upgrade --bootstrap localhost:9092 --application-id billing --from topology.lock.before --to topology.lock")]
pub(crate) struct Args {
    /// Lockfile (topology.lock) of the old version; without it, stores are identified only by name
    #[arg(long, value_name = "FILE")]
    from: Option<PathBuf>,
    /// Lockfile of the new version; an application's own binary uses its own topology
    #[arg(long, value_name = "FILE")]
    to: Option<PathBuf>,
    /// The file that holds the offsets during the upgrade [default: <application id>.offsets.json]
    #[arg(long, value_name = "FILE")]
    offsets: Option<PathBuf>,
    /// A repartition topic that the new version reads, if no lockfile lists it; may be repeated
    #[arg(long, value_name = "TOPIC")]
    reads: Vec<String>,
    /// A repartition topic whose unprocessed records, or a changelog whose rows, may be discarded; may be repeated.
    /// Rows that still owe a result become dropped records
    #[arg(long, value_name = "TOPIC")]
    give_up: Vec<String>,
    /// Upgrade even if the group appears to have the new topology but still rejects it. Without --to, also confirms
    /// that generated store names are unchanged
    #[arg(long)]
    anyway: bool,
    /// Perform the upgrade
    #[arg(long)]
    apply: bool,
}

pub(crate) fn run(
    args: &Args,
    target: &Target,
    application: Option<&Application>,
    output: Output,
    console: &mut Console,
) -> Result<Report, Failure> {
    let upgrade = prepared(args, target, application)?;
    if !args.apply {
        return Ok(preview(&upgrade.preview().map_err(Failure::of)?));
    }
    let mut events = Vec::new();
    let outcome = upgrade.apply(|event| {
        if output == Output::Text {
            console.out(event);
        }
        events.push(event.clone());
    });
    Ok(applied(outcome.map_err(Failure::of)?, &events))
}

fn prepared(args: &Args, target: &Target, application: Option<&Application>) -> Result<Upgrade, Failure> {
    let mut upgrade = Upgrade::new(target.config(application)?);
    if let Some(file) = &args.from {
        upgrade = upgrade.from(lockfile(file)?);
    }
    if let Some(file) = &args.to {
        upgrade = upgrade.to(lockfile(file)?);
    } else if let Some(application) = application {
        upgrade = upgrade.to(application.lock()?);
    }
    if let Some(file) = &args.offsets {
        upgrade = upgrade.saved_in(file);
    }
    if args.anyway {
        upgrade = upgrade.anyway();
    }
    let upgrade = args.reads.iter().fold(upgrade, Upgrade::reads);
    Ok(args.give_up.iter().fold(upgrade, Upgrade::give_up))
}

fn preview(preview: &Preview) -> Report {
    let topics = |topics: &[streams_dsl::upgrade::TopicAction]| -> Vec<Value> {
        let topic =
            |topic: &streams_dsl::upgrade::TopicAction| json!({ "topic": topic.topic, "fate": fate_word(&topic.fate) });
        topics.iter().map(topic).collect()
    };
    let plan = &preview.plan;
    let obstacles: Vec<String> = plan.obstacles.iter().map(ToString::to_string).collect();
    let is_fine = obstacles.is_empty();
    let text = match is_fine {
        true => format!("{preview}\nNothing was changed. Run again with --apply to upgrade."),
        false => format!("{preview}\nNothing was changed. Resolve the blockers above, then run this command again."),
    };
    Report {
        json: json!({
            "applied": false,
            "next": preview.next.word(),
            "partitions": preview.offsets.len(),
            "offsets_file": preview.file.display().to_string(),
            "changelogs": topics(&plan.changelogs),
            "repartitions": topics(&plan.repartitions),
            "obstacles": obstacles,
        }),
        text,
        is_fine,
    }
}

fn applied(outcome: Outcome, events: &[Event]) -> Report {
    let steps: Vec<String> = events.iter().map(ToString::to_string).collect();
    Report {
        text: outcome.to_string(),
        json: json!({ "applied": true, "steps": steps, "outcome": outcome.to_string() }),
        is_fine: true,
    }
}
