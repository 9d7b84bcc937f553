//! `streams state`: shows the contents of a state directory.

use std::path::PathBuf;

use serde_json::{Value, json};

use crate::application::{Application, Target};
use crate::report::{Failure, Output, Report};
use crate::stored::Rows;
use crate::table::{or_dash, table};
use crate::time::moment;
use streams_core::StoredTask;

/// Shows an application's local state: its tasks and stores, or the rows of one store
///
/// Locks and changes nothing, so the application can keep running, but its latest commits may be missing until they are
/// flushed to disk. ROWS is an estimate. APPLIED is the next offset of the store's changelog.
#[derive(Debug, clap::Args)]
#[command(after_help = "Examples:
  streams state --application-id billing --state-dir /var/lib/billing
  streams state --application-id billing --state-dir /var/lib/billing --store hourly-bill --key web --lock topology.lock")]
pub(crate) struct Args {
    /// The state directory [default: state.dir of the application]
    #[arg(long, value_name = "FOLDER")]
    state_dir: Option<PathBuf>,
    /// A task to show, such as 0_3; may be repeated [default: all]
    #[arg(long, value_name = "TASK")]
    task: Vec<String>,
    /// Show rows of this store
    #[arg(long, value_name = "STORE")]
    store: Option<String>,
    /// Only rows with this key
    #[arg(long, value_name = "KEY", requires = "store")]
    key: Option<String>,
    /// Maximum number of rows to show
    #[arg(long, value_name = "NUMBER", default_value_t = 100)]
    limit: usize,
    #[command(flatten)]
    rows: Rows,
}

pub(crate) fn run(
    args: &Args,
    target: &Target,
    application: Option<&Application>,
    output: Output,
) -> Result<Report, Failure> {
    let config = target.offline_config(application)?;
    let folder = args.state_dir.as_ref().unwrap_or(&config.state_dir);
    let mut tasks = Vec::new();
    for path in StoredTask::folders(folder, &config.application_id).map_err(Failure::of)? {
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        if args.task.is_empty() || args.task.iter().any(|task| *task == name) {
            tasks.push(StoredTask::open(&path).map_err(Failure::of)?);
        }
    }
    if tasks.is_empty() {
        let (folder, application) = (folder.display(), &config.application_id);
        return Err(Failure::of(format!(
            "found no matching state of {application} in {folder}; check --state-dir"
        )));
    }
    match &args.store {
        Some(store) => {
            let reading = args.rows.of(store, &config, application)?;
            let key = args.key.as_deref().map(|key| reading.key(key)).transpose()?;
            let (mut rows, mut documents, mut more) = (Vec::new(), Vec::new(), false);
            for task in tasks
                .iter()
                .filter(|task| task.stores().iter().any(|known| known.name == *store))
            {
                task.rows(store, &mut |row| {
                    if key.as_ref().is_some_and(|key| !key.is(row.key)) {
                        return true;
                    }
                    more = rows.len() + documents.len() >= args.limit;
                    if !more && output == Output::Json {
                        documents.push(json!({ "task": task.name(), "row": reading.json(&row) }));
                    } else if !more {
                        let shown = reading.show(&row);
                        rows.push([task.name().to_owned(), shown.key, shown.window, shown.time, shown.value]);
                    }
                    !more
                })
                .map_err(Failure::of)?;
            }
            let mut text = match rows.is_empty() {
                true => "No matching rows.".to_owned(),
                false => table(["TASK", "KEY", "WINDOW", "TIME", "VALUE"], &rows),
            };
            if more {
                text.push_str("\n… and more; increase --limit to list them");
            }
            Ok(Report {
                text,
                json: json!({ "store": store, "rows": documents, "more": more }),
                is_fine: true,
            })
        }
        None => Ok(overview(&tasks)),
    }
}

fn overview(tasks: &[StoredTask]) -> Report {
    let (mut rows, mut documents) = (Vec::new(), Vec::new());
    for task in tasks {
        let mut stores: Vec<Value> = Vec::new();
        for store in task.stores() {
            let metadata = store.metadata;
            let applied = match store.is_restoring {
                true => "restoring".to_owned(),
                false => or_dash(metadata.map(|metadata| metadata.position)),
            };
            rows.push([
                task.name().to_owned(),
                store.name.clone(),
                store.kind.to_owned(),
                store.estimated_rows.to_string(),
                applied,
                or_dash(metadata.map(|metadata| moment(metadata.applied_at_ms))),
            ]);
            stores.push(json!({
                "store": store.name,
                "kind": store.kind,
                "estimated_rows": store.estimated_rows,
                "is_restoring": store.is_restoring,
                "position": metadata.map(|metadata| metadata.position),
                "applied_at_ms": metadata.map(|metadata| metadata.applied_at_ms),
            }));
        }
        let inputs = task.input_offsets().iter();
        let inputs = inputs.map(|((topic, partition), offset)| json!([topic, partition, offset]));
        let inputs: Vec<Value> = inputs.collect();
        documents.push(json!({ "task": task.name(), "stores": stores, "inputs": inputs }));
    }
    Report {
        text: table(["TASK", "STORE", "KIND", "ROWS", "APPLIED", "LAST WRITTEN"], &rows),
        json: json!({ "tasks": documents }),
        is_fine: true,
    }
}
