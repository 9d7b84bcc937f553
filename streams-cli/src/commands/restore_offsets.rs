//! `streams restore-offsets`: restores the offsets of a group that was deleted or has expired.

use serde_json::json;
use streams_core::kafka::restore_offsets::RestoreOffsets;

use super::reset::moves;
use crate::application::{Application, Target};
use crate::report::{Failure, Report};

/// Restores lost offsets from the application's copy of them. Dry run unless --apply is given
///
/// Stop all instances first. Offsets that are missing or were set manually are replaced, with their metadata. An application
/// keeps the copy under exactly_once_v2, in the topic APPLICATION_ID-committed-offsets.
#[derive(Debug, clap::Args)]
#[command(after_help = "Examples:
  streams restore-offsets --bootstrap localhost:9092 --application-id billing --apply")]
pub(crate) struct Args {
    /// Set the offsets
    #[arg(long)]
    apply: bool,
}

pub(crate) fn run(args: &Args, target: &Target, application: Option<&Application>) -> Result<Report, Failure> {
    let restore = RestoreOffsets::new(target.config(application)?);
    let offsets = if args.apply { restore.apply() } else { restore.plan() };
    let offsets = offsets.map_err(Failure::of)?;
    let text = match (offsets.is_empty(), args.apply) {
        (true, _) => "The group has all its offsets. There is nothing to restore.".to_owned(),
        (false, true) => format!("{}\nDone. Start the application.", moves(&offsets)),
        (false, false) => format!(
            "{}\nNothing was changed. Run again with --apply to restore the offsets.",
            moves(&offsets)
        ),
    };
    Ok(Report {
        text,
        json: json!({ "applied": args.apply, "offsets": offsets }),
        is_fine: true,
    })
}
