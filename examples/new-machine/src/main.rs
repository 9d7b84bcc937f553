//! `new-machine`: shows how much of its changelog an application restores on an empty host.

use std::process::ExitCode;
use std::time::SystemTime;

use anyhow::Result;
use streams_testkit::{Kafka, KafkaOptions};

fn main() -> ExitCode {
    streams_app::exit_code(run())
}

fn run() -> Result<()> {
    streams_app::init_logging("error")?;
    let kafka = Kafka::start(KafkaOptions::default())?;
    new_machine::run(&kafka, &name(&kafka), 200_000)?;
    Ok(())
}

/// Returns the topic name, which is unique per run on an external broker.
#[allow(clippy::disallowed_methods, reason = "a name that no other run has")]
fn name(kafka: &Kafka) -> String {
    if !kafka.is_external() {
        return "orders".to_owned();
    }
    let now = SystemTime::now()
        .duration_since(SystemTime::UNIX_EPOCH)
        .unwrap_or_default();
    format!("orders-{}", now.as_millis())
}
