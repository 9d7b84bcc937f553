//! `streams migrate`: rewrites stored values in their latest version.

use serde_json::{Value, json};
use streams_dsl::migrate::{LeftStore, Migrate, MigratedStore};

use crate::application::{Application, Target, own};
use crate::report::{Failure, Report};

/// Rewrites store rows whose values have an older version. Only counts them unless --apply is given
///
/// Needs the application's upcasters, so it is only available in the application's own binary. Stop all instances
/// before using --apply. If interrupted, run the command again to resume. Exits with 1 while old rows may remain.
#[derive(Debug, clap::Args)]
#[command(after_help = "Example:
  billing streams migrate --apply")]
pub(crate) struct Args {
    /// Rewrite the rows
    #[arg(long)]
    apply: bool,
}

pub(crate) fn run(args: &Args, target: &Target, application: Option<&Application>) -> Result<Report, Failure> {
    let topology = own(application, "migrate")?.topology().clone();
    let migrate = Migrate::new(topology, target.config(application)?);
    let report = if args.apply { migrate.run() } else { migrate.preview() };
    let report = report.map_err(Failure::of)?;
    let migrated = |one: &MigratedStore| json!({ "store": one.store, "old_rows": one.old_rows });
    let left = |one: &LeftStore| json!({ "store": one.store, "reason": one.reason });
    Ok(Report {
        text: match args.apply {
            true => report.to_string(),
            false => format!("{report}\nNothing was changed. Run again with --apply to rewrite the rows."),
        },
        json: json!({
            "applied": report.applied,
            "stores": report.stores.iter().map(migrated).collect::<Value>(),
            "left": report.left.iter().map(left).collect::<Value>(),
        }),
        is_fine: report.is_complete(),
    })
}
