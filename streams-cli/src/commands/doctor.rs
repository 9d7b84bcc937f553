//! `streams doctor`: finds current and potential problems.

use std::collections::BTreeMap;

use streams_core::kafka::inspect::{
    DoctorOptions, DroppedRecords, Finding, IdField, Inspector, Severity, examine_recovery,
};
use streams_core::text::Printable;
use streams_dsl::savepoint::Savepoints;

use crate::application::{Application, Target, ask_instance};
use crate::report::{Failure, Report};

const NO_OFFSETS: &str = "the group has no committed offsets";

/// Checks the application, its topics, brokers and settings for current and potential problems
///
/// Each finding includes its cause, a remedy and the relevant section of the guide. Exits with 1 if there is an error
/// or a warning. Changes nothing. In the application's own binary the output topics are known; elsewhere, specify them
/// with --out.
#[derive(Debug, clap::Args)]
#[command(after_help = "Examples:
  streams doctor --bootstrap localhost:9092 --application-id billing --out invoices
  billing streams doctor --id event --reader reports")]
pub(crate) struct Args {
    /// An output topic of the application; may be repeated
    #[arg(long = "out", value_name = "TOPIC")]
    outputs: Vec<String>,
    /// A consumer group that reads the application's output; may be repeated
    #[arg(long, value_name = "GROUP")]
    reader: Vec<String>,
    /// Number of recent records to inspect per partition; 0 inspects none
    #[arg(long, value_name = "RECORDS", default_value_t = 200)]
    sample: i64,
    /// Where to read event ids from in the inputs: key, value, header:NAME, or a field of a JSON value
    #[arg(long, value_name = "FIELD")]
    id: Option<IdField>,
    /// The HTTP URL of an instance whose dropped records, expired records and slow disk are also reported; may be
    /// repeated. Its token is read from `INSTANCE_TOKEN`
    #[arg(long, value_name = "URL")]
    instance: Vec<String>,
    /// Dropped records are a warning or an error if the last one is more recent than this, otherwise a note
    #[arg(long, value_name = "HOURS", default_value_t = DroppedRecords::RECENT_MS / 3_600_000)]
    drops_within: i64,
    /// Where the savepoints are, to list the risks of restoring the newest
    #[arg(long, value_name = "PLACE", env = "SAVEPOINT_LOCATION", hide_env_values = true)]
    location: Option<String>,
}

pub(crate) fn run(args: &Args, target: &Target, application: Option<&Application>) -> Result<Report, Failure> {
    let examination = DoctorOptions {
        topology: application.map(|application| application.topology().clone()),
        outputs: args.outputs.clone(),
        readers: args.reader.clone(),
        sample: args.sample,
        id: args.id.clone(),
    };
    let inspector = target.inspector(application)?;
    let (facts, mut skipped) = inspector.examine_with_skipped(&examination).map_err(Failure::of)?;
    let mut findings = facts.findings();
    findings.extend(reported(args, &inspector, &facts.application_id, facts.now_ms));
    // A group whose offsets cannot be read has a finding already.
    for count in inspector.problems(facts.now_ms).unwrap_or_default() {
        findings.push(Finding::of_problem(&count, examination.topology.as_ref(), facts.now_ms));
    }
    let mut savepoints = None;
    match args.location.as_deref().map(streams_snapshots::savepoint_storage) {
        Some(Ok(storage)) => savepoints = Some(Savepoints::new(storage, &facts.application_id)),
        Some(Err(error)) => skipped.push(format!("the savepoints: {error}")),
        None => {}
    }
    findings.extend(examine_recovery(
        &inspector,
        &examination,
        &facts,
        savepoints.as_ref(),
        &mut skipped,
    ));
    // Mirrored manifests describe the transactions of another cluster.
    if findings
        .iter()
        .all(|finding| finding.rule != "mirrored" || finding.severity != Severity::Error)
    {
        inspector.torn_commits(&facts, &mut findings, &mut skipped);
    }
    findings.extend(inspector.examine_inputs(&examination, &facts, &mut skipped));
    findings.extend(inspector.examine_partitioning(&examination).map_err(Failure::of)?);
    findings.sort_by_key(|finding| std::cmp::Reverse(finding.severity));
    let topics = facts.topics.len();
    // An application that has not run yet has dropped nothing.
    let is_irrelevant = |finding: &Finding| facts.group.is_none() && finding.reason.ends_with(NO_OFFSETS);
    let shown = Vec::from_iter(findings.iter().filter(|finding| !is_irrelevant(finding)).map(describe));
    let mut text = match shown.is_empty() {
        true => format!("Checked {topics} topics, the group, its transactions and the settings: no problems found."),
        false => shown.join("\n\n"),
    };
    findings.extend(
        skipped
            .iter()
            .map(|check| Finding::of_skipped_check(&facts.application_id, check)),
    );
    if args.instance.is_empty() {
        skipped.push(
            "records dropped by global tables or rejected when sent. Pass --instance URL to include them".to_owned(),
        );
    }
    for check in &skipped {
        text.push_str(&format!("\nNot checked: {}.", Printable(check)));
    }
    let is_fine = findings.iter().all(|finding| finding.severity == Severity::Note);
    Report::of(&findings, text, is_fine)
}

/// Returns the findings about what the application has reported: in its committed offsets, and at each `--instance`.
fn reported(args: &Args, inspector: &Inspector, application_id: &str, now_ms: i64) -> Vec<Finding> {
    let (mut expired, mut disk_waits) = (BTreeMap::new(), Vec::new());
    let committed = match inspector.dropped_records() {
        Ok(Some(dropped)) => Ok(dropped),
        Ok(None) => Err((Severity::Note, NO_OFFSETS.to_owned())),
        Err(error) => Err((Severity::Warning, error.to_string())),
    };
    let of_instances = args.instance.iter().map(|url| {
        let dropped =
            of_instance(url, &mut expired, &mut disk_waits).map_err(|error| (Severity::Warning, error.to_string()));
        (url.as_str(), dropped)
    });
    let within_ms = args.drops_within.saturating_mul(3_600_000);
    let mut findings = Vec::new();
    for (subject, dropped) in std::iter::once((application_id, committed)).chain(of_instances) {
        match dropped {
            Ok(all) => findings.extend(all.iter().map(|one| Finding::of_drops(subject, one, now_ms, within_ms))),
            Err((severity, cause)) => findings.push(Finding::of_unknown_drops(subject, severity, &cause)),
        }
    }
    findings.extend(
        expired
            .iter()
            .map(|(topic, warning)| Finding::of_expired_output(topic, warning)),
    );
    findings.extend(disk_waits);
    findings
}

/// Returns an instance's dropped records, and adds its warnings about expired output to `expired`, by topic. Its
/// threads that mostly wait for their disk go to `disk_waits`.
fn of_instance(
    url: &str,
    expired: &mut BTreeMap<String, String>,
    disk_waits: &mut Vec<Finding>,
) -> Result<Vec<DroppedRecords>, streams_dsl::BoxError> {
    ask_instance(async |security, timeout| {
        expired.extend(streams_http::internal::expired_outputs(url, security, timeout).await?);
        for (thread, percent) in streams_http::internal::disk_waits(url, security, timeout).await? {
            disk_waits.push(Finding::of_disk_wait(url, thread, percent));
        }
        streams_http::internal::dropped_records(url, security, timeout).await
    })
}

fn describe(finding: &Finding) -> String {
    format!(
        "{} {}: {}\n  fix: {}\n  see: {} ({})",
        finding.severity.to_string().to_uppercase(),
        Printable(&finding.subject),
        Printable(&finding.reason),
        Printable(&finding.remedy),
        finding.link,
        finding.rule
    )
}
