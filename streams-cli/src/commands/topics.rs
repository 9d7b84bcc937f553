//! `streams topics`: creates an application's input and output topics.

use serde_json::json;
use streams_core::kafka::inspect::{NewTopics, create_topics};

use crate::application::{Application, Target, own};
use crate::report::{Failure, Report};
use crate::table::table;

/// Creates the missing input and output topics with the settings that they need. Dry run unless --apply is given
///
/// Run it with the application's own binary. Existing topics do not change; `doctor` checks their settings. The application creates
/// its internal topics itself.
#[derive(Debug, clap::Args)]
#[command(after_help = "Examples:
  billing streams topics --partitions 12 --apply")]
pub(crate) struct Args {
    /// The partition count, unless a topic is joined with one that exists
    #[arg(long, default_value_t = 6, value_parser = clap::value_parser!(i32).range(1..=10_000))]
    partitions: i32,
    /// How long input topics keep records, unless they must keep all [default: without limit]
    #[arg(long, value_name = "DAYS", value_parser = clap::value_parser!(u32).range(1..))]
    retention_days: Option<u32>,
    /// Create the topics
    #[arg(long)]
    apply: bool,
}

pub(crate) fn run(args: &Args, target: &Target, application: Option<&Application>) -> Result<Report, Failure> {
    let topology = own(application, "topics")?.topology();
    let wanted = NewTopics {
        partitions: args.partitions,
        retention_ms: args.retention_days.map_or(-1, |days| i64::from(days) * 86_400_000),
        applies: args.apply,
    };
    let topics = create_topics(&target.inspector(application)?, topology, &wanted).map_err(Failure::of)?;
    let rows = Vec::from_iter(topics.iter().map(|topic| {
        let settings = Vec::from_iter(topic.configs.iter().map(|(key, value)| format!("{key}={value}")));
        let replicas = match topic.replication_factor {
            -1 => "default".to_owned(),
            replicas => replicas.to_string(),
        };
        [
            topic.name.clone(),
            topic.partitions.to_string(),
            replicas,
            settings.join(" "),
        ]
    }));
    let shown = table(["TOPIC", "PARTITIONS", "REPLICAS", "SETTINGS"], &rows);
    let text = match (rows.len(), args.apply) {
        (0, _) => "All topics exist. `doctor` checks their settings.".to_owned(),
        (count, true) => format!("{shown}\nCreated {count} topic(s)."),
        (_, false) => format!("{shown}\nNothing was changed. Run again with --apply to create these topics."),
    };
    let topics = topics.iter().map(|topic| {
        let configs = serde_json::Map::from_iter(topic.configs.iter().map(|(key, value)| (key.clone(), json!(value))));
        json!({ "topic": topic.name, "partitions": topic.partitions, "replicas": topic.replication_factor, "configs": configs })
    });
    Report::of(
        &json!({ "applied": args.apply, "topics": Vec::from_iter(topics) }),
        text,
        true,
    )
}
