//! `streams tasks`: shows the task assignment.

use std::collections::BTreeMap;

use streams_core::kafka::inspect::{InputWatermark, MemberReport};
use streams_http::internal::{WarmUpStatus, warm_ups};

use crate::application::{Application, Target, ask_instance};
use crate::report::{Failure, Report};
use crate::table::{or_dash, table};
use crate::time::{moment, span};

/// Shows the application's stream threads and the tasks assigned to each
///
/// A task id is `sub-topology_partition`. MOVES lists the active tasks that a thread is about to release (-) or receive
/// (+). Exits with 1 if the group is not stable, has no members, or has an unassigned task. In
/// event-time and log-time order it also shows the committed watermarks, and the input partition that other tasks wait
/// for.
#[derive(Debug, clap::Args)]
#[command(after_help = "Example:\n  streams tasks --bootstrap localhost:9092 --application-id billing")]
pub(crate) struct Args {
    /// The HTTP URL of an instance whose warm-ups are shown with their progress; may be repeated. Its token is read from
    /// `INSTANCE_TOKEN`
    #[arg(long, value_name = "URL")]
    instance: Vec<String>,
}

pub(crate) fn run(args: &Args, target: &Target, application: Option<&Application>) -> Result<Report, Failure> {
    let inspector = target.inspector(application)?;
    let report = inspector.tasks().map_err(Failure::of)?;
    let watermarks = inspector.watermarks().map_err(Failure::of)?;
    let row = |member: &MemberReport| {
        let moves = member.leaving.iter().map(|task| format!("-{task}"));
        let moves = moves.chain(member.coming.iter().map(|task| format!("+{task}")));
        let active = if member.partitions.is_empty() {
            &member.active
        } else {
            &member.partitions
        };
        [
            member.client_id.clone(),
            member.host.trim_start_matches('/').to_owned(),
            or_dash(member.epoch),
            active.join(" "),
            [&*member.standby, &*member.warmup].concat().join(" "),
            moves.collect::<Vec<_>>().join(" "),
        ]
    };
    let rows: Vec<_> = report.members.iter().map(row).collect();
    let epoch = report.epoch.map(|epoch| format!(", epoch {epoch}")).unwrap_or_default();
    let mut text = format!(
        "{}: {} group, {}{epoch}\n",
        report.application_id, report.protocol, report.state
    );
    if rows.is_empty() {
        text.push_str("The group has no members: no instance is running, or none has joined yet.");
    } else {
        text.push_str(&table(["THREAD", "HOST", "EPOCH", "ACTIVE", "STANDBY", "MOVES"], &rows));
    }
    if !report.without_member.is_empty() {
        text.push_str(&format!("\nUnassigned: {}", report.without_member.join(" ")));
    }
    if args.instance.is_empty() && report.members.iter().any(|member| !member.warmup.is_empty()) {
        text.push_str("\nTasks are warming up. Pass --instance URL to see their progress.");
    }
    let is_fine = report.is_fine();
    let mut report = Report::of(&report, text, is_fine)?;
    add_warm_ups(&mut report, &args.instance)?;
    if let Some(json) = report.json.as_object_mut().filter(|_| !watermarks.is_empty()) {
        json.insert("watermarks".to_owned(), serde_json::json!(watermarks));
        report
            .text
            .push_str(&describe(&watermarks, jiff::Timestamp::now().as_millisecond()));
    }
    Ok(report)
}

fn add_warm_ups(report: &mut Report, instances: &[String]) -> Result<(), Failure> {
    if instances.is_empty() {
        return Ok(());
    }
    let mut found = BTreeMap::new();
    for url in instances {
        let asked = ask_instance(async |security, timeout| warm_ups(url, security, timeout).await);
        found.insert(url, asked.map_err(Failure::of)?);
    }
    let row = |url: &str, warm_up: &WarmUpStatus| {
        [
            url.to_owned(),
            warm_up.id.clone(),
            warm_up.restored.to_string(),
            or_dash(warm_up.remaining),
            match warm_up.stalled {
                true => "stalled".to_owned(),
                false => or_dash(warm_up.left_ms.map(span)),
            },
        ]
    };
    let rows = found
        .iter()
        .flat_map(|(url, all)| all.iter().map(move |one| row(url, one)));
    let rows = Vec::from_iter(rows);
    report.text.push_str("\n\n");
    report.text.push_str(&match rows.is_empty() {
        true => "These instances have no warm-ups.".to_owned(),
        false => table(["INSTANCE", "WARM-UP", "RESTORED", "REMAINING", "TIME LEFT"], &rows),
    });
    if let Some(json) = report.json.as_object_mut() {
        json.insert("warm_ups".to_owned(), serde_json::json!(found));
    }
    Ok(())
}

fn describe(watermarks: &[InputWatermark], now_ms: i64) -> String {
    let row = |input: &InputWatermark| {
        [
            format!("{}-{}", input.topic, input.partition),
            or_dash(input.watermark_ms.map(moment)),
            or_dash(input.watermark_ms.map(|time_ms| span((now_ms - time_ms).max(0)))),
            input.lag.to_string(),
            or_dash(input.buffered_bytes),
            input.out_of_order_records.to_string(),
        ]
    };
    let headings = [
        "PARTITION",
        "WATERMARK",
        "BEHIND",
        "LAG",
        "BUFFERED BYTES",
        "OUT OF ORDER",
    ];
    let mut text = format!(
        "\n\n{}",
        table(headings, &watermarks.iter().map(row).collect::<Vec<_>>())
    );
    let unread = watermarks
        .iter()
        .filter(|input| input.lag > 0 && input.buffered_bytes.is_none());
    if let Some(input) = unread.min_by_key(|input| input.watermark_ms) {
        text.push_str(&format!(
            "\nDownstream tasks are waiting for {}-{}: it has unread records and the lowest watermark.",
            input.topic, input.partition
        ));
    }
    text
}
