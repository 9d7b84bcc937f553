//! Bills the tokens of an LLM API.

pub mod cli;
#[cfg(feature = "demo")]
mod demo;
pub mod file;
pub mod offline;
pub mod sample;
mod story;

use streams_dsl::prelude::*;
use streams_metering::{CloudEvent, Meter, Metering};

/// Returns the topology. All topic names start with `prefix`.
///
/// # Errors
/// Fails if `prefix` does not give valid topic names.
pub fn topology(prefix: &str) -> anyhow::Result<Topology> {
    let topic = |name: &str| format!("{prefix}{name}");
    let tokens = |name| Meter::sum(name, name).of_type("completion").group_by(["model"]);
    let builder = StreamsBuilder::new();
    let metered = Metering::new()
        .meter(tokens("input_tokens"))
        .meter(tokens("output_tokens"))
        .meter(Meter::count("requests").of_type("completion"))
        // Credits and refunds have a negative cost.
        .meter(
            Meter::sum("cloud_cost", "cost")
                .of_type("cloud_cost")
                .allowing_negative(),
        )
        .limit("quota")
        .grace(6 * HOUR)
        .horizon(70 * DAY)
        .attach::<CloudEvent>(&builder, &topic("usage"), &topic("accounts"))?;
    metered.statements.to(&topic("statements"));
    metered.alerts.to(&topic("alerts"));
    metered.rejects.to(&topic("rejects"));
    metered.conflicts.to(&topic("conflicts"));
    Ok(builder.build()?)
}

/// A record of the topic `usage` or `accounts`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Input {
    /// The topic, without a prefix.
    pub topic: &'static str,
    /// The key, which only selects the partition.
    pub key: String,
    /// A `CloudEvent` or a command.
    pub json: String,
    /// The Kafka timestamp.
    pub timestamp_ms: i64,
}
