//! `streams dlq`: lists and redrives the records of a dead-letter topic.

use std::collections::BTreeMap;
use std::fmt::Display;

use serde_json::{Value, json};
use streams_dsl::FailedRecord;
use streams_dsl::dead_letters::{LetterFilter, RedriveDecision};
use streams_dsl::redrive::{Redrive, RedriveOutcome, RedriveRisk};

use crate::application::{Application, Target};
use crate::report::{Failure, Report};
use crate::table;
use crate::time::{moment, time_ms};

/// The default maximum number of dead-letter records to show.
const SHOWN: usize = 100;

/// Lists an application's dead-letter records, or sends them back to their source topics
#[derive(Debug, clap::Args)]
#[command(after_help = "Examples:
  streams dlq list --bootstrap localhost:9092 --application-id billing
  streams dlq list --bootstrap localhost:9092 --application-id billing --dlq billing.dlq
  streams dlq redrive --bootstrap localhost:9092 --application-id billing --dlq billing.dlq --topic orders --apply")]
pub(crate) struct Args {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, clap::Subcommand)]
enum Command {
    /// Lists failed and dropped records with their origin, their error or reason, and whether they were redriven. Omits keys and values
    List {
        #[command(flatten)]
        letters: Letters,
        /// Maximum number of records to show
        #[arg(long, value_name = "NUMBER", default_value_t = SHOWN)]
        limit: usize,
    },
    /// Sends each record back to where it was lost, once. Dry run unless --apply is given
    ///
    /// A record is appended to its topic, and the application delivers it only to the stores and topics that lack it. The
    /// dead-letter records are kept. If interrupted, run the command again to resume. A record that would count twice is
    /// held back, and the command then exits with 1.
    Redrive {
        #[command(flatten)]
        letters: Letters,
        /// Send the records
        #[arg(long)]
        apply: bool,
    },
}

/// Filters that select dead-letter records.
#[derive(Debug, clap::Args)]
struct Letters {
    /// The dead-letter topic [default: errors.dead.letter.queue.topic.name of the application, or else ID-dropped-records]
    #[arg(long, value_name = "TOPIC")]
    dlq: Option<String>,
    /// Only records from this source topic; may be repeated
    #[arg(long, value_name = "TOPIC")]
    topic: Vec<String>,
    /// Only records whose error contains this text
    #[arg(long, value_name = "TEXT")]
    error: Option<String>,
    /// Only records at or after this event time: 2026-12-24T16:00:00Z, or milliseconds since 1970
    #[arg(long, value_name = "TIME", value_parser = time_ms)]
    from: Option<i64>,
    /// Only records before this event time
    #[arg(long, value_name = "TIME", value_parser = time_ms)]
    to: Option<i64>,
}

impl Letters {
    fn filter(&self) -> LetterFilter {
        let all = LetterFilter::default();
        let mut filter = self.topic.iter().fold(all, LetterFilter::topic);
        if let Some(error) = &self.error {
            filter = filter.error(error);
        }
        if let Some(from_ms) = self.from {
            filter = filter.from_ms(from_ms);
        }
        if let Some(to_ms) = self.to {
            filter = filter.to_ms(to_ms);
        }
        filter
    }

    fn redrive(&self, target: &Target, application: Option<&Application>) -> Result<Redrive, Failure> {
        let mut config = target.config(application)?;
        if let Some(topic) = &self.dlq {
            config = config.errors_dead_letter_queue_topic_name(topic);
        }
        let redrive = Redrive::new(config).only(self.filter());
        Ok(match application {
            Some(application) => redrive.topology(application.topology()),
            None => redrive,
        })
    }
}

pub(crate) fn run(args: &Args, target: &Target, application: Option<&Application>) -> Result<Report, Failure> {
    match &args.command {
        Command::List { letters, limit } => list(&letters.redrive(target, application)?, *limit),
        Command::Redrive { letters, apply } => {
            let redrive = letters.redrive(target, application)?;
            let outcome = if *apply {
                redrive.apply()
            } else {
                redrive.plan(|_, _, _| {})
            };
            Ok(redriven(&outcome.map_err(Failure::of)?))
        }
    }
}

fn list(redrive: &Redrive, limit: usize) -> Result<Report, Failure> {
    let (mut lines, mut letters, mut more) = (Vec::new(), Vec::new(), 0_u64);
    let visit = |letter: &FailedRecord, fate: RedriveDecision, risk: Option<&RedriveRisk>| {
        if fate == RedriveDecision::LeftOut {
            return;
        }
        if letters.len() >= limit {
            more += 1;
            return;
        }
        let id = letter
            .event_id
            .as_deref()
            .map_or(String::new(), |id| format!(" [{id}]"));
        let origin = letter.origin();
        lines.push(format!(
            "{origin}{id} {}: {}{} ({}{})",
            letter.exception,
            letter.message,
            details(letter),
            describe(fate),
            risk.map_or(String::new(), |risk| format!(", but such records {risk}"))
        ));
        letters.push(described(letter, fate, risk));
    };
    let report = redrive.plan(visit).map_err(Failure::of)?.report;
    if more > 0 {
        lines.push(format!("… and {more} more; increase --limit to list them"));
    }
    if lines.is_empty() {
        lines.push(format!("{}: no matching dead-letter records", report.topic));
    }
    Ok(Report {
        text: table::lines(&lines),
        json: json!({ "topic": report.topic, "letters": letters, "more": more }),
        is_fine: true,
    })
}

/// Returns the operator, reason and window of a record that has them.
fn details(letter: &FailedRecord) -> String {
    let Some(details) = letter.details() else {
        return String::new();
    };
    let mut parts = Vec::new();
    if let Some(operator) = details.operator {
        parts.push(format!("operator {operator}"));
    }
    if let Some(reason) = details.reason {
        parts.push(format!("reason {reason}"));
    }
    if let Some(window) = details.window {
        parts.push(format!(
            "window {} to {}",
            moment(window.start_ms),
            moment(window.end_ms)
        ));
    }
    if let Some(last) = details.last_window {
        parts.push(format!(
            "last window {} to {}",
            moment(last.start_ms),
            moment(last.end_ms)
        ));
    }
    if let Some(released_by) = details.released_by {
        parts.push(format!("a result of {released_by}"));
    }
    format!(" [{}]", parts.join(", "))
}

fn described(letter: &FailedRecord, fate: RedriveDecision, risk: Option<&RedriveRisk>) -> Value {
    let span = |window: streams_core::Window| json!({ "start_ms": window.start_ms, "end_ms": window.end_ms });
    let details = letter.details().map(|details| {
        json!({
            "operator": details.operator,
            "reason": details.reason.map(|reason| reason.name()),
            "window": details.window.map(span),
            "last_window": details.last_window.map(span),
            "released_by": details.released_by,
        })
    });
    json!({
        "topic": &*letter.place.topic,
        "partition": letter.place.partition,
        "offset": letter.offset,
        "exception": letter.exception,
        "message": letter.message,
        "event_id": letter.event_id,
        "timestamp_ms": letter.timestamp_ms,
        "is_drop": letter.is_drop(),
        "details": details,
        "fate": word(fate),
        "risk": match fate {
            RedriveDecision::HeldBack(obstacle) => Some(obstacle.to_string()),
            _ => risk.map(ToString::to_string),
        },
    })
}

/// Returns the text that the listing shows for a record's status.
fn describe(fate: RedriveDecision) -> String {
    let text = match fate {
        RedriveDecision::Send { .. } => "can be redriven",
        RedriveDecision::Sent => "already redriven",
        RedriveDecision::LeftOut => "excluded by the filter",
        RedriveDecision::NoRecord => "has no input record",
        RedriveDecision::NoTopic => "its topic does not exist",
        RedriveDecision::HeldBack(obstacle) => return format!("held back: {obstacle}"),
    };
    text.to_owned()
}

/// Returns the value of the JSON field `fate`. Scripts compare it, so it must not change.
fn word(fate: RedriveDecision) -> &'static str {
    match fate {
        RedriveDecision::Send { .. } => "can go back",
        RedriveDecision::Sent => "went back",
        RedriveDecision::LeftOut => "left out",
        RedriveDecision::NoRecord => "has no record",
        RedriveDecision::NoTopic => "its topic is gone",
        RedriveDecision::HeldBack(_) => "held back",
    }
}

fn listed(reasons: &BTreeMap<impl Display, u64>) -> Value {
    let each = reasons.iter();
    each.map(|(reason, records)| json!({ "risk": reason.to_string(), "records": records }))
        .collect()
}

fn redriven(outcome: &RedriveOutcome) -> Report {
    let report = &outcome.report;
    let hint = match report.is_done {
        true => "",
        false => "\nNothing was sent. Run again with --apply to redrive the records.",
    };
    Report {
        text: format!("{outcome}{hint}"),
        json: json!({
            "applied": report.is_done,
            "topic": report.topic,
            "sent": report.sent,
            "sent_before": report.sent_before,
            "left_out": report.left_out,
            "without_record": report.without_record,
            "without_topic": report.without_topic,
            "held_back": listed(&outcome.held_back),
            "sent_at_risk": listed(&outcome.sent_at_risk),
        }),
        is_fine: report.without_topic.is_empty() && !outcome.has_problems(),
    }
}
