//! `streams describe`: describes an application.

use std::path::PathBuf;

use serde_json::json;
use streams_core::inspect::Resource;
use streams_core::kafka::inspect::{ApplicationSummary, Permission};
use streams_core::topology::{LockedStore, locked_stores};
use streams_dsl::lock::LockVerdict;

use crate::application::{Application, Target, lockfile};
use crate::report::{Failure, Report};
use crate::table::table;

/// Shows an application's topology, the permissions it needs, or its changes since an earlier version
///
/// In an application's own binary (`billing streams describe`), the description is complete. Elsewhere it is limited to
/// the lockfile, which does not list the output topics.
#[derive(Debug, clap::Args)]
#[command(after_help = "Examples:
  streams describe --lock topology.lock --application-id billing
  streams describe --lock topology.lock --application-id billing --from topology.lock.before
  billing streams describe --acls --principal User:billing
  billing streams describe --card --owner payments@example.org")]
pub(crate) struct Args {
    /// The application's lockfile, or the address of a running instance (http://HOST:PORT); not needed in its own
    /// binary
    #[arg(long, value_name = "FILE")]
    lock: Option<PathBuf>,
    /// Compare with the lockfile of an earlier version. Exits with 1 if existing state or topics cannot be reused
    #[arg(long, value_name = "FILE")]
    from: Option<PathBuf>,
    /// Print the topology as a Mermaid diagram
    #[arg(long, conflicts_with_all = ["from", "acls", "card"])]
    mermaid: bool,
    /// Print commands that grant the minimum ACLs the application needs
    #[arg(long, conflicts_with_all = ["from", "card"])]
    acls: bool,
    /// With --acls, print the ACLs for creating and restoring savepoints instead
    #[arg(long, requires = "acls")]
    savepoints: bool,
    /// The principal to grant the ACLs to
    #[arg(long, value_name = "PRINCIPAL", default_value = "User:NAME")]
    principal: String,
    /// Print a one-page summary: input, output, keys, retries and dead letters
    #[arg(long, conflicts_with = "from")]
    card: bool,
    /// The application's owner, shown in the summary
    #[arg(long, value_name = "WHO")]
    owner: Option<String>,
}

pub(crate) fn run(args: &Args, target: &Target, application: Option<&Application>) -> Result<Report, Failure> {
    let config = target.offline_config(application)?;
    if let Some(before) = &args.from {
        let lock = match (&args.lock, application) {
            (Some(file), _) => lockfile(file)?,
            (None, Some(application)) => application.lock()?,
            (None, None) => return Err(no_topology("--lock")),
        };
        let report = lock.compare(&lockfile(before)?);
        let findings = report.findings.iter().map(
            |finding| json!({ "verdict": finding.verdict.to_string(), "what": finding.what, "advice": finding.advice }),
        );
        return Ok(Report {
            text: report.to_string(),
            json: json!({ "findings": findings.collect::<Vec<_>>(), "group_refuses": report.group_refuses }),
            is_fine: report
                .verdict()
                .is_none_or(|verdict| verdict == LockVerdict::Compatible),
        });
    }
    let Some(application) = application else {
        let file = args.lock.as_ref().ok_or_else(|| no_topology("--lock"))?;
        if args.acls || args.card || args.mermaid {
            return Err(no_topology("a lockfile does not list the outputs"));
        }
        return Ok(stores(&locked_stores(&lockfile(file)?, &config.application_id)));
    };
    if args.savepoints {
        let needed = Permission::for_savepoints(application.topology(), &config).map_err(Failure::of)?;
        return grants(&needed, &config.bootstrap_servers, &args.principal);
    }
    if args.acls {
        let mut needed = Permission::all_of(application.topology(), &config).map_err(Failure::of)?;
        for permission in needed
            .iter_mut()
            .filter(|it| it.resource == Resource::Topic && !it.is_prefix)
        {
            let is_read = target.also_runs.is_some() && permission.operations.contains("Write");
            permission.operations.extend(is_read.then_some("Read"));
            (permission.operations).extend(target.also_writes.contains(&permission.name).then_some("Write"));
            (permission.operations).extend(target.also_reads.contains(&permission.name).then_some("Read"));
        }
        // The prefixes of its topics and transactional ids cover the second application.
        needed.extend(target.also_runs.iter().map(|suffix| Permission {
            resource: Resource::Group,
            name: format!("{}-{suffix}", config.application_id),
            is_prefix: false,
            operations: ["Read"].into(),
        }));
        return grants(&needed, &config.bootstrap_servers, &args.principal);
    }
    if args.card {
        let mut card = ApplicationSummary::of(application.topology(), &config).map_err(Failure::of)?;
        card.owner.clone_from(&args.owner);
        return Report::of(&card, page(&card), true);
    }
    let text = match args.mermaid {
        true => application.topology().to_mermaid(),
        false => application.topology().describe(),
    };
    Ok(Report {
        json: json!({ "topology": text }),
        text,
        is_fine: true,
    })
}

fn grants(needed: &[Permission], bootstrap: &str, principal: &str) -> Result<Report, Failure> {
    let commands = Vec::from_iter(needed.iter().map(|one| one.command(bootstrap, principal)));
    Report::of(&needed, commands.join("\n"), true)
}

fn no_topology(what: &str) -> Failure {
    Failure::of(format!(
        "this command needs the topology ({what}); run it with the application's own binary, or pass a lockfile with \
         --lock"
    ))
}

fn stores(stores: &[LockedStore]) -> Report {
    let row = |store: &LockedStore| {
        [
            store.name.clone(),
            store.kind.clone(),
            store.key.clone(),
            store.value.clone(),
            store.changelog.clone().unwrap_or_else(|| "none".to_owned()),
            store.from.join(" "),
        ]
    };
    let rows: Vec<_> = stores.iter().map(row).collect();
    let documents = stores.iter().map(|store| {
        json!({ "store": store.name, "kind": store.kind, "key": store.key, "value": store.value,
            "changelog": store.changelog, "from": store.from })
    });
    Report {
        json: json!({ "stores": documents.collect::<Vec<_>>() }),
        text: table(["STORE", "KIND", "KEY", "VALUE", "CHANGELOG", "FROM"], &rows),
        is_fine: true,
    }
}

/// Renders the summary as Markdown.
fn page(card: &ApplicationSummary) -> String {
    let list = |names: Vec<String>| {
        if names.is_empty() {
            "none".to_owned()
        } else {
            names.join(", ")
        }
    };
    let outputs = card.outputs.iter();
    let outputs = outputs.map(|output| match output.key.is_empty() {
        true => output.topic.clone(),
        false => format!("{} ({} → {})", output.topic, output.key, output.value),
    });
    let stores = card.stores.iter();
    let stores = stores.map(|store| format!("{} ({}, keyed by {})", store.store, store.kind, store.key));
    let letters = card.dead_letters.clone();
    let rows = [
        ("input", list(card.inputs.iter().cloned().collect())),
        ("output", list(outputs.collect())),
        ("group", card.application_id.clone()),
        ("guarantee", card.guarantee.clone()),
        ("stores", list(stores.collect())),
        ("retries", list(card.retries.clone())),
        (
            "dead letters",
            letters.unwrap_or_else(|| "none: a failed record stops the application".to_owned()),
        ),
        (
            "owner",
            card.owner.clone().unwrap_or_else(|| "not set; use --owner".to_owned()),
        ),
    ];
    let rows = rows.map(|(what, is)| format!("| {what} | {is} |"));
    format!("| {} | |\n|---|---|\n{}", card.application_id, rows.join("\n"))
}
