//! `streams tasks`: shows the task assignment.

use streams_dsl::inspect::{InputWatermark, MemberReport};

use crate::application::{Application, Target};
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
pub(crate) struct Args {}

pub(crate) fn run(_: &Args, target: &Target, application: Option<&Application>) -> Result<Report, Failure> {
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
    let is_fine = report.is_fine();
    let mut report = Report::of(&report, text, is_fine)?;
    if let Some(json) = report.json.as_object_mut().filter(|_| !watermarks.is_empty()) {
        json.insert("watermarks".to_owned(), serde_json::json!(watermarks));
        report
            .text
            .push_str(&describe(&watermarks, jiff::Timestamp::now().as_millisecond()));
    }
    Ok(report)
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
