//! `streams txn`: lists open transactions, aborts them manually, and repairs torn commits.

mod repair;

use serde_json::json;
use streams_core::kafka::inspect::{AbortTarget, Aborted, BlockingProducer, Inspector, TransactionReport};
use streams_core::text::Printable;
use streams_dsl::TopicPartition;

use crate::application::{Application, Target};
use crate::report::{Failure, Report};
use crate::table::{or_dash, table};
use crate::time::{moment, span};

/// Lists open transactions, aborts one that blocks a topic, or repairs a torn commit
#[derive(Debug, clap::Args)]
#[command(after_help = "Examples:
  streams txn list --bootstrap localhost:9092
  streams txn list --bootstrap localhost:9092 --topic usage
  streams txn abort --bootstrap localhost:9092 --id billing-1 --apply
  streams txn repair --bootstrap localhost:9092 --application-id billing --apply")]
pub(crate) struct Args {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, clap::Subcommand)]
enum Command {
    /// Lists open transactions, oldest first
    ///
    /// With --topic, lists the producers that block the topic's partitions. Exits with 1 if a transaction is hanging:
    /// no coordinator knows it any more, so it will never complete.
    List {
        /// Only transactions that block partitions of this topic
        #[arg(long, value_name = "TOPIC")]
        topic: Option<String>,
        /// Include transactional ids that have no open transaction
        #[arg(long, conflicts_with = "topic")]
        all: bool,
    },
    /// Aborts a transaction, discarding its records. Dry run unless --apply is given
    ///
    /// If the transaction belongs to an application, prefer restarting that application, which also ends the
    /// transaction. This command fences the producer, so an application that is still running must create a new one.
    /// This library does so automatically.
    #[command(group = clap::ArgGroup::new("which").required(true).args(["id", "topic"]))]
    Abort {
        /// Abort the transaction of this transactional id, in all its partitions
        #[arg(long, value_name = "ID")]
        id: Option<String>,
        /// Abort the transaction that blocks a partition of this topic
        #[arg(long, value_name = "TOPIC", requires = "partition")]
        topic: Option<String>,
        /// The blocked partition
        #[arg(long, value_name = "NUMBER", requires = "topic")]
        partition: Option<i32>,
        /// Abort the transaction
        #[arg(long)]
        apply: bool,
    },
    /// Repairs the commits that Kafka has applied only in part. Dry run unless --apply is given
    ///
    /// Stop all instances first. The aborted records are written again and the offsets are committed, in one transaction, so the
    /// command can be interrupted and repeated. It also ends commits that have lost a marker. Exits with 1 if the repair may not be
    /// exact, and names the input to reprocess. Exits with 2 and repairs nothing if the right repair is unknown.
    Repair {
        /// Repair the commits
        #[arg(long)]
        apply: bool,
        /// What to do with a commit's aborted records if nothing shows which repair is right
        #[arg(long, value_enum, value_name = "ACTION", default_value_t)]
        if_unknown: repair::Action,
    },
}

pub(crate) fn run(args: &Args, target: &Target, application: Option<&Application>) -> Result<Report, Failure> {
    let inspector = || target.topic_inspector(application);
    match &args.command {
        Command::Repair { apply, if_unknown } => repair::run(&target.config(application)?, *apply, *if_unknown),
        Command::List { topic: Some(topic), .. } => {
            holders(&inspector()?.holders_of(topic).map_err(Failure::of)?, topic)
        }
        Command::List { all, .. } => transactions(&inspector()?.transactions(*all).map_err(Failure::of)?),
        Command::Abort {
            id,
            topic,
            partition,
            apply,
        } => {
            let what = match (id, topic, partition) {
                (Some(id), _, _) => AbortTarget::Id(id.clone()),
                (None, Some(topic), Some(partition)) => AbortTarget::Holder(TopicPartition::new(&**topic, *partition)),
                _ => {
                    return Err(Failure::of(
                        "no transaction specified; pass --id, or both --topic and --partition",
                    ));
                }
            };
            abort(&inspector()?, &what, *apply)
        }
    }
}

fn transactions(found: &[TransactionReport]) -> Result<Report, Failure> {
    let row = |of: &TransactionReport| {
        [
            of.transactional_id.clone(),
            format!("{}/{}", of.producer_id, of.producer_epoch),
            of.state.clone(),
            or_dash(of.age_ms.map(span)),
            of.coordinator.to_string(),
            of.partitions.join(" "),
        ]
    };
    let rows: Vec<_> = found.iter().map(row).collect();
    let headings = [
        "TRANSACTIONAL ID",
        "PRODUCER",
        "STATE",
        "OPEN FOR",
        "COORDINATOR",
        "PARTITIONS",
    ];
    let text = match rows.is_empty() {
        true => "No open transactions.".to_owned(),
        false => table(headings, &rows),
    };
    Report::of(&found, text, true)
}

fn holders(found: &[BlockingProducer], topic: &str) -> Result<Report, Failure> {
    let row = |of: &BlockingProducer| {
        [
            of.partition.to_string(),
            of.start_offset.to_string(),
            format!("{}/{}", of.producer_id, of.producer_epoch),
            of.transactional_id
                .clone()
                .unwrap_or_else(|| "none (hanging)".to_owned()),
            moment(of.last_write_ms),
        ]
    };
    let rows: Vec<_> = found.iter().map(row).collect();
    let mut text = match rows.is_empty() {
        true => format!("{topic}: no open transactions."),
        false => table(
            [
                "PARTITION",
                "FROM OFFSET",
                "PRODUCER",
                "TRANSACTIONAL ID",
                "LAST RECORD",
            ],
            &rows,
        ),
    };
    let hanging = found.iter().find(|holder| holder.transactional_id.is_none());
    if let Some(holder) = hanging {
        text.push_str(&format!(
            "\nA hanging transaction never times out. If this library wrote it, try `streams txn repair` first. Aborting it \
             loses its records, even if its other partitions are committed, so read them first. To abort it, run: streams txn abort --topic {topic} --partition {}",
            holder.partition
        ));
    }
    Report::of(&found, text, hanging.is_none())
}

fn abort(inspector: &Inspector, what: &AbortTarget, apply: bool) -> Result<Report, Failure> {
    let aborted = inspector.abort(what, apply).map_err(Failure::of)?;
    let (what, json) = match &aborted {
        Aborted::Transaction(of) => {
            let open = of.age_ms.map_or("no open transaction".to_owned(), |age_ms| {
                format!("open for {}", span(age_ms))
            });
            let partitions = of.partitions.join(" ");
            (
                format!("{} ({open}) {partitions}", Printable(&of.transactional_id)),
                json!(of),
            )
        }
        Aborted::Hanging(of) => (
            format!(
                "{}-{} from offset {}, producer {}",
                of.topic, of.partition, of.start_offset, of.producer_id
            ),
            json!(of),
        ),
    };
    let text = match apply {
        true => format!("Aborted: {}", what.trim_end()),
        false => format!(
            "Would abort: {}\nIts records would be lost. If it is hanging, its other partitions may be committed.\n\
             Nothing was changed. Run again with --apply to abort it.",
            what.trim_end()
        ),
    };
    Ok(Report {
        text,
        json: json!({ "applied": apply, "transaction": json }),
        is_fine: true,
    })
}
