//! `streams savepoint`: creates, lists, checks, removes and restores savepoints.

mod list;
mod restore;

use std::collections::BTreeSet;
use std::num::NonZeroUsize;

use serde_json::json;
use streams_core::kafka::savepoint::on_cluster_of;
use streams_core::savepoint::prunable;
use streams_dsl::savepoint::{Keep, Progress, Save, SavepointError, SavepointInfo, Savepoints};

use crate::application::{Application, Target, own};
use crate::report::{Console, Failure, Report};

const RETIRED: &str = "The application is retired, so turn off its scheduled savepoints. It cannot start here until a savepoint is \
                       restored.";

/// Backs up the application's state and offsets, and restores them
#[derive(Debug, clap::Args)]
#[command(after_help = "Examples:
  billing streams savepoint create --location /backups --keep-daily 14 --keep-monthly 3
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
        /// Pin it
        #[arg(long)]
        pin: bool,
        #[command(flatten)]
        keep: KeepArgs,
    },
    /// Lists the savepoints, oldest first
    List,
    /// Reads a savepoint and compares it with its checksums. Exits with 1 if it is damaged
    Check {
        /// The savepoint [default: the newest]
        name: Option<String>,
    },
    /// Keeps a savepoint from being pruned or removed
    Pin {
        /// The savepoint
        name: String,
    },
    /// Lets a pinned savepoint be removed again
    Unpin {
        /// The savepoint
        name: String,
    },
    /// Removes this cluster's old savepoints, except pinned ones and those of replaced state. Dry run unless --apply is given
    Prune {
        #[command(flatten)]
        keep: KeepArgs,
        /// Prune the savepoints of the cluster with this id, which `list` shows
        #[arg(long, value_name = "ID", allow_hyphen_values = true)]
        cluster: Option<String>,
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

#[derive(Debug, clap::Args)]
struct KeepArgs {
    /// Keep this many of the newest savepoints, and remove those that no --keep flag selects
    #[arg(long, value_name = "COUNT")]
    keep: Option<NonZeroUsize>,
    /// Keep the newest savepoint of each of the last DAYS, in UTC
    #[arg(long, value_name = "DAYS")]
    keep_daily: Option<NonZeroUsize>,
    /// Keep the newest savepoint of each of the last MONTHS; 3 is enough to redo last month
    #[arg(long, value_name = "MONTHS")]
    keep_monthly: Option<NonZeroUsize>,
}

impl KeepArgs {
    fn rules(&self) -> Option<Keep> {
        let counts = [self.keep, self.keep_daily, self.keep_monthly];
        let [last, days, months] = counts.map(|count| count.map_or(0, NonZeroUsize::get));
        (counts != [None; 3]).then(|| Keep::last(last).daily(days).monthly(months))
    }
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
        Command::Create { retire, pin, keep } => {
            let topology = own(application, "savepoint create")?.topology();
            let save = Save::new(&savepoints, topology, &target.config(application)?);
            let mut info = if *retire { save.retire() } else { save }.run(&mut progress)?;
            if *pin {
                savepoints.pin(&info.name)?;
                info.is_pinned = true;
            }
            let mut lines = vec![format!("Saved {}.", summary(&info))];
            lines.extend(info.left_out.clone());
            if *retire || info.is_retired {
                lines.push(RETIRED.to_owned());
            }
            let mut removed = Vec::new();
            if let Some(keep) = keep.rules() {
                let own = info.cluster.as_ref().map(|id| savepoints.on_cluster(id));
                removed = own.unwrap_or(savepoints).prune(keep, progress)?;
                lines.extend(removed.iter().map(|name| format!("Removed {name}.")));
            }
            Report::of(
                &json!({ "savepoint": info, "removed": removed }),
                lines.join("\n"),
                true,
            )
        }
        Command::List => list::run(&savepoints, target.config(application).ok()),
        Command::Pin { name } => {
            savepoints.pin(&plain_name(name))?;
            Report::of(&json!({ "pinned": true }), format!("Pinned {name}."), true)
        }
        Command::Unpin { name } => {
            savepoints.unpin(&plain_name(name))?;
            Report::of(&json!({ "pinned": false }), format!("Unpinned {name}."), true)
        }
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
        Command::Prune { keep, cluster, apply } => {
            let keep = keep
                .rules()
                .ok_or_else(|| Failure::of("pass --keep, --keep-daily or --keep-monthly"))?;
            let savepoints = match cluster {
                Some(id) => savepoints.on_cluster(id),
                None => of_this_cluster(savepoints, target, application)?,
            };
            let names = if *apply {
                savepoints.prune(keep, progress)?
            } else {
                prunable(&savepoints, keep)?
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

/// Needs no brokers if all savepoints are from one cluster.
fn of_this_cluster(
    savepoints: Savepoints,
    target: &Target,
    application: Option<&Application>,
) -> Result<Savepoints, Failure> {
    if let Ok(config) = target.config(application)
        && let Ok(own) = on_cluster_of(&savepoints, &config)
    {
        return Ok(own);
    }
    let clusters = BTreeSet::from_iter(savepoints.list()?.into_iter().filter_map(|info| info.cluster));
    // Savepoints of 0.1.4 have no cluster id, but their topics can differ.
    if let Some(id) = clusters.first()
        && savepoints.on_cluster(id).list()?.iter().any(|info| info.is_foreign)
    {
        return Err(Failure::of(format!(
            "the location has savepoints of several clusters, and no broker was reached; pass --cluster with one of {}",
            Vec::from_iter(clusters).join(", ")
        )));
    }
    Ok(savepoints)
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
    let mut show = streams_core::progress_bar::progress_bars();
    move |progress| {
        if is_shown {
            show(progress);
        }
    }
}
