//! `streams reshard`: changes the partition count of a stateful application.

use serde_json::{Value, json};
use streams_core::kafka::reshard::{Reshard, ReshardedStore};

use super::reprocess::old_and_new;
use crate::application::{Application, Target, own};
use crate::report::{Console, Failure, Report};

/// Redistributes state to match the inputs' current partition count. Only checks the rows unless --apply is given
///
/// The application continues under a new id; the old id keeps its data and is retired. Stop all instances first. Only
/// available in the application's own binary. Exits with 1 if something blocks the reshard.
#[derive(Debug, clap::Args)]
#[command(after_help = "Example, before and after partitions are added to the inputs:
  billing streams reshard --as billing-24 --partitions 24
  billing streams reshard --as billing-24 --apply")]
pub(crate) struct Args {
    /// The new application.id
    #[arg(long = "as", value_name = "ID")]
    id: String,
    /// Check as if every input had this many partitions
    #[arg(long, conflicts_with = "apply", value_parser = clap::value_parser!(i32).range(1..=100_000))]
    partitions: Option<i32>,
    /// This binary reads topic NEW in place of OLD; may be repeated
    #[arg(long, value_name = "OLD=NEW", value_parser = old_and_new)]
    input: Vec<(String, String)>,
    /// How long before the end of OLD the records of NEW may start; at most the shortest grace period
    #[arg(long, default_value_t = 0, requires = "input")]
    overlap_ms: i64,
    /// Continue even if dead-letter records have not been redriven; they cannot be redriven afterwards
    #[arg(long)]
    leave_dead_letters: bool,
    /// Delete the topics left by an earlier attempt with this id
    #[arg(long)]
    replace: bool,
    /// Perform the reshard
    #[arg(long)]
    apply: bool,
}

pub(crate) fn run(
    args: &Args,
    target: &Target,
    application: Option<&Application>,
    console: &mut Console,
) -> Result<Report, Failure> {
    let topology = own(application, "reshard")?.topology().clone();
    let reshard = Reshard::new(topology, target.config(application)?, &args.id).overlap_ms(args.overlap_ms);
    let reshard = if args.leave_dead_letters {
        reshard.leave_dead_letters()
    } else {
        reshard
    };
    let reshard = args
        .input
        .iter()
        .fold(reshard, |reshard, (old, new)| reshard.input(old, new));
    let reshard = if args.replace { reshard.replace() } else { reshard };
    let report = match args.apply {
        true => reshard.run(|store| console.err(format!("{}: {} records copied", store.store, store.records))),
        false => reshard.preview(args.partitions),
    };
    let report = report.map_err(Failure::of)?;
    let store = |one: &ReshardedStore| json!({ "store": one.store, "records": one.records, "from": one.partitions.old, "to": one.partitions.new });
    Ok(Report {
        text: report.to_string(),
        json: json!({
            "applied": report.applied,
            "application_id": report.application_id,
            "stores": report.stores.iter().map(store).collect::<Value>(),
            "warnings": report.warnings,
            "obstacles": report.obstacles.iter().map(ToString::to_string).collect::<Value>(),
        }),
        is_fine: report.obstacles.is_empty(),
    })
}
