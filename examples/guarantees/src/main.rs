//! `guarantees`: prints a table of the records that each guarantee lost or duplicated.

use std::path::PathBuf;
use std::process::ExitCode;
use std::time::SystemTime;

use anyhow::{Context as _, Result};
use clap::Parser;
use guarantees::{Names, app, demo};
use streams_testkit::{Kafka, KafkaOptions};

/// Runs one application under the three guarantees with the same kills, and reports the records that each lost or
/// duplicated. Uses the broker in KAFKA_BOOTSTRAP, or else starts one.
#[derive(Parser, Debug)]
#[command(version)]
struct Args {
    /// A prefix for topic and group names, so that several runs can share a broker
    #[arg(long, default_value = "", hide_default_value = true)]
    prefix: String,
    /// Run as the application, with this guarantee
    #[arg(long, hide = true, value_name = "GUARANTEE", requires = "state_dir")]
    as_application: Option<String>,
    /// The state directory
    #[arg(long, hide = true)]
    state_dir: Option<PathBuf>,
    /// Kill this process in the middle of this order
    #[arg(long, hide = true)]
    kill_at: Option<u64>,
}

fn main() -> ExitCode {
    streams_app::exit_code(run(&streams_app::parse()))
}

fn run(args: &Args) -> Result<()> {
    streams_app::init_logging("error")?;
    if let (Some(guarantee), Some(state_dir)) = (&args.as_application, &args.state_dir) {
        let bootstrap = std::env::var("KAFKA_BOOTSTRAP").context("set KAFKA_BOOTSTRAP to the broker's address")?;
        return app::run(
            &bootstrap,
            guarantee,
            &Names::new(&args.prefix),
            state_dir,
            args.kill_at,
        );
    }
    let kafka = Kafka::start(KafkaOptions::default())?;
    demo::run(&kafka, &prefix(&kafka, &args.prefix))
}

/// An external broker keeps its data, so each run uses separate topics.
#[allow(clippy::disallowed_methods, reason = "a name that no other run has")]
fn prefix(kafka: &Kafka, given: &str) -> String {
    if !kafka.is_external() || !given.is_empty() {
        return given.to_owned();
    }
    let now = SystemTime::now()
        .duration_since(SystemTime::UNIX_EPOCH)
        .unwrap_or_default();
    format!("guarantees-{}.", now.as_millis())
}
