//! `streams outbox`: manages the events in a transactional outbox.

use std::time::Duration;

use serde_json::json;
use streams_outbox::{Database, Outbox, OutboxError, OutboxStatus};

use crate::report::{Failure, Report};

/// Shows a database's transactional outbox (`streams-outbox`), and retries or deletes events that Kafka rejects
#[derive(Debug, clap::Args)]
#[command(after_help = "Examples:
  streams outbox status --database 'host=db.internal user=shop dbname=shop'
  streams outbox redrive --database 'host=db.internal user=shop dbname=shop' --event order-17-paid --apply")]
pub(crate) struct Args {
    /// The database: host=… user=… dbname=…, or postgresql://…
    #[arg(
        long,
        global = true,
        env = "STREAMS_OUTBOX_DATABASE",
        hide_env_values = true,
        value_name = "CONNECTION"
    )]
    database: Option<String>,
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, clap::Subcommand)]
enum Command {
    /// Shows the number and age of pending events, and which are stuck. Exits with 1 if any is stuck
    Status,
    /// Retries one or all stuck events. Only counts them unless --apply is given
    Redrive {
        /// The event's id
        #[arg(long, value_name = "ID")]
        event: Option<String>,
        /// Retry the events
        #[arg(long)]
        apply: bool,
    },
    /// Deletes a stuck event without sending it, which unblocks the events after it. Dry run unless --apply is given
    Discard {
        /// The event's id
        #[arg(long, value_name = "ID")]
        event: String,
        /// Delete the event
        #[arg(long)]
        apply: bool,
    },
    /// Deletes events that were sent, which relays also do eventually. Only counts them unless --apply is given
    Purge {
        /// Only events sent more than this many hours ago
        #[arg(long, value_name = "HOURS")]
        older_than_hours: u64,
        /// Delete the events
        #[arg(long)]
        apply: bool,
    },
}

pub(crate) fn run(args: &Args) -> Result<Report, Failure> {
    let Some(connection) = &args.database else {
        return Err(Failure::of(
            "no database specified; pass --database or set STREAMS_OUTBOX_DATABASE",
        ));
    };
    streams_core::BlockingRuntime::new()
        .map_err(Failure::of)?
        .block_on(execute_command(connection, &args.command))
        .map_err(Failure::of)
}

async fn execute_command(connection: &str, command: &Command) -> Result<Report, OutboxError> {
    let outbox = Outbox::open(&Database::new(connection)?).await?;
    Ok(match command {
        Command::Status => status(&outbox.status().await?),
        Command::Redrive { event, apply } => {
            let done = *apply;
            let events = match done {
                true => outbox.redrive(event.as_deref()).await?,
                false => outbox.count_stuck(event.as_deref()).await?,
            };
            changed("redrive", events, done, "stuck events", "queued for retry")
        }
        Command::Discard { event, apply } => {
            let done = *apply;
            let events = match done {
                true => u64::from(outbox.discard(event).await?),
                false => outbox.count_stuck(Some(event)).await?,
            };
            changed("discard", events, done, "stuck events", "deleted")
        }
        Command::Purge {
            older_than_hours,
            apply,
        } => {
            let (age, done) = (Duration::from_secs(older_than_hours.saturating_mul(3_600)), *apply);
            let events = match done {
                true => outbox.purge(age).await?,
                false => outbox.count_sent(age).await?,
            };
            changed("purge", events, done, "sent events", "deleted")
        }
    })
}

fn changed(word: &str, events: u64, applied: bool, what: &str, action: &str) -> Report {
    let text = match applied {
        true => format!("{events} {what} were {action}"),
        false => format!("{events} {what} would be {action}\nNothing was changed. Run again with --apply to do this."),
    };
    Report {
        text,
        json: json!({ "command": word, "events": events, "applied": applied }),
        is_fine: true,
    }
}

fn status(status: &OutboxStatus) -> Report {
    let stuck = status.stuck.iter().map(|event| {
        json!({ "event_id": event.event_id, "topic": event.topic, "aggregate": event.aggregate, "error": event.error })
    });
    Report {
        text: status.to_string(),
        json: json!({
            "events": status.events,
            "oldest_unsent_s": status.oldest_unsent_s,
            "relays": status.relays,
            "stuck": stuck.collect::<Vec<_>>(),
        }),
        is_fine: status.stuck.is_empty(),
    }
}
