//! `streams savepoint`: creates, lists, checks, removes and restores savepoints.

mod restore;

use serde_json::json;
use streams_dsl::savepoint::{Progress, Save, SavepointError, SavepointInfo, SavepointKind, Savepoints};

use crate::application::{Application, Target, own};
use crate::report::{Console, Failure, Report};
use crate::table::table;

/// Backs up the application's state and offsets, and restores them
#[derive(Debug, clap::Args)]
#[command(after_help = "Examples:
  billing streams savepoint create --location /backups --keep 14
  billing streams savepoint list --location /backups
  billing streams savepoint restore --location /backups --replace --apply")]
pub(crate) struct Args {
    /// Where the savepoints are: a directory, or a URL such as s3://bucket/prefix
    #[arg(
        long,
        global = true,
        value_name = "PLACE",
        env = "SAVEPOINT_LOCATION",
        hide_env_values = true
    )]
    location: Option<String>,
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, clap::Subcommand)]
enum Command {
    /// Creates a savepoint. Under exactly-once, the application keeps running
    Create {
        /// Also retire the stopped application, because it moves elsewhere
        #[arg(long)]
        retire: bool,
        /// Then remove all but this many savepoints
        #[arg(long, value_name = "COUNT")]
        keep: Option<std::num::NonZeroUsize>,
    },
    /// Lists the savepoints, oldest first
    List,
    /// Reads a savepoint and compares it with its checksums. Exits with 1 if it is damaged
    Check {
        /// The savepoint [default: the newest]
        name: Option<String>,
    },
    /// Removes old savepoints, except those of replaced state. Dry run unless --apply is given
    Prune {
        /// How many savepoints to keep
        #[arg(long, value_name = "COUNT")]
        keep: std::num::NonZeroUsize,
        /// Remove them
        #[arg(long)]
        apply: bool,
    },
    /// Removes one savepoint. Dry run unless --apply is given
    Remove {
        /// The savepoint
        name: String,
        /// Remove it
        #[arg(long)]
        apply: bool,
    },
    Restore(restore::Args),
}

impl From<SavepointError> for Failure {
    fn from(error: SavepointError) -> Self {
        Failure::of(error)
    }
}

pub(crate) fn run(
    args: &Args,
    target: &Target,
    application: Option<&Application>,
    console: &Console,
) -> Result<Report, Failure> {
    let location = args.location.as_ref();
    let location = location.ok_or_else(|| Failure::of("--location is missing; pass it, or set SAVEPOINT_LOCATION"))?;
    let storage = streams_snapshots::savepoint_storage(location).map_err(Failure::of)?;
    let application_id = target.offline_config(application)?.application_id;
    let savepoints = Savepoints::new(storage, &application_id);
    let mut progress = progress_bars(console);
    match &args.command {
        Command::Create { retire, keep } => {
            let topology = own(application, "savepoint create")?.topology();
            let save = Save::new(&savepoints, topology, &target.config(application)?);
            let info = if *retire { save.retire() } else { save }.run(&mut progress)?;
            let mut lines = vec![format!("Saved {}.", summary(&info))];
            lines.extend(info.left_out.clone());
            if *retire {
                lines
                    .push("The application is retired. It cannot start here until a savepoint is restored.".to_owned());
            }
            let mut removed = Vec::new();
            if let Some(keep) = keep {
                removed = savepoints.prune(keep.get(), progress)?;
                lines.extend(removed.iter().map(|name| format!("Removed {name}.")));
            }
            Report::of(
                &json!({ "savepoint": info, "removed": removed }),
                lines.join("\n"),
                true,
            )
        }
        Command::List => list(&savepoints),
        Command::Check { name } => {
            match name_or_newest(name.as_deref(), &savepoints).and_then(|name| savepoints.check(&name, progress)) {
                Ok(info) => Report::of(
                    &json!({ "savepoint": info }),
                    format!("Intact: {}.", summary(&info)),
                    true,
                ),
                Err(error @ SavepointError::Damaged { .. }) => {
                    Report::of(&json!({ "damage": error.to_string() }), error.to_string(), false)
                }
                Err(error) => Err(error.into()),
            }
        }
        Command::Prune { keep, apply } => {
            let names = if *apply {
                savepoints.prune(keep.get(), progress)?
            } else {
                savepoints.prunable(keep.get())?
            };
            removal(&names, *apply)
        }
        Command::Remove { name, apply } => {
            let name = plain_name(name);
            if *apply {
                savepoints.remove(&name)?;
            } else if !savepoints.names()?.contains(&name) {
                return Err(SavepointError::NotFound(format!("{name} of {application_id}")).into());
            }
            removal(&[name], *apply)
        }
        Command::Restore(args) => restore::run(args, &savepoints, target, application, progress),
    }
}

fn removal(names: &[String], is_applied: bool) -> Result<Report, Failure> {
    let listed = names.join(" ");
    let text = if names.is_empty() {
        "There is nothing to remove.".to_owned()
    } else if is_applied {
        format!("Removed: {listed}")
    } else {
        format!("To be removed: {listed}\nNothing was changed. Run again with --apply.")
    };
    Report::of(&json!({ "applied": is_applied, "removed": names }), text, true)
}

/// Removes the slash that a shell adds when it completes a directory's name.
fn plain_name(name: &str) -> String {
    name.trim_end_matches('/').to_owned()
}

fn name_or_newest(name: Option<&str>, savepoints: &Savepoints) -> Result<String, SavepointError> {
    match name {
        Some(name) => Ok(plain_name(name)),
        None => Ok(savepoints.newest()?.name),
    }
}

fn list(savepoints: &Savepoints) -> Result<Report, Failure> {
    let (mut unusable, complete) = (savepoints.names()?, savepoints.list()?);
    unusable.retain(|name| complete.iter().all(|info| info.name != *name));
    let mut rows = Vec::new();
    for info in &complete {
        let kind = match info.kind {
            SavepointKind::Replaced => "replaced state",
            SavepointKind::Superseded => "superseded",
            _ => "regular",
        };
        rows.push([
            info.name.clone(),
            time(info),
            info.records.to_string(),
            info.bytes.to_string(),
            kind.to_owned(),
        ]);
    }
    for name in &unusable {
        rows.push([name, "-", "-", "-", "incomplete or damaged"].map(str::to_owned));
    }
    let text = if rows.is_empty() {
        "This location has no savepoints of the application.".to_owned()
    } else {
        table(["NAME", "TIME", "RECORDS", "BYTES", "KIND"], &rows)
    };
    Report::of(&json!({ "savepoints": complete, "unusable": unusable }), text, true)
}

fn time(info: &SavepointInfo) -> String {
    format!(
        "{:.0}",
        jiff::Timestamp::from_millisecond(info.time_ms).unwrap_or_default()
    )
}

fn summary(info: &SavepointInfo) -> String {
    format!(
        "{}, as of {}, with {} records in {} bytes",
        info.name,
        time(info),
        info.records,
        info.bytes
    )
}

/// Returns a function that shows one bar for each step, unless the output is captured.
pub(super) fn progress_bars(console: &Console) -> impl FnMut(&Progress) + use<> {
    let is_shown = matches!(console, Console::Process);
    let mut show = streams_core::__private::progress_bars();
    move |progress| {
        if is_shown {
            show(progress);
        }
    }
}
