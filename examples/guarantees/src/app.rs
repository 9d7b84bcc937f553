//! The application as a separate process, which runs until it is stopped or kills itself.

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use anyhow::Result;
use streams_app::{App, AppArgs};
use streams_dsl::StreamsConfig;

use crate::{Names, OnOrder, topology};

/// The processing time of one order.
const WORK: Duration = Duration::from_micros(300);

/// Runs until SIGTERM, or until it kills itself in the middle of order number `kill_at` of this process.
///
/// # Errors
/// Fails if the application fails or does not close in time.
pub fn run(bootstrap: &str, guarantee: &str, names: &Names, state_dir: &Path, kill_at: Option<u64>) -> Result<()> {
    let config = config(bootstrap, guarantee, names, state_dir)?;
    let app = App::new(names.prefix(), topology(names, on_order(kill_at))).without_rolling_deploys();
    let _ = app.args(AppArgs::default()).defaults(|_| config).try_run()?;
    Ok(())
}

/// Returns the configuration, which is the same for all three runs except for the guarantee.
///
/// # Errors
/// Fails if a setting is invalid.
pub fn config(bootstrap: &str, guarantee: &str, names: &Names, state_dir: &Path) -> Result<StreamsConfig> {
    let config = StreamsConfig::from_properties([
        ("application.id", names.prefix().to_owned()),
        ("bootstrap.servers", bootstrap.to_owned()),
        ("processing.guarantee", guarantee.to_owned()),
        // At-most-once supports no other order.
        ("processing.order", "arrival".to_owned()),
        ("state.dir", state_dir.display().to_string()),
        ("auto.offset.reset", "earliest".to_owned()),
        // The default is 100 ms under exactly-once and 30 s otherwise. Use one value to make the runs comparable.
        ("commit.interval.ms", "200".to_owned()),
        // The most records of a partition that one at-most-once claim covers.
        ("buffered.records.per.partition", "200".to_owned()),
        ("producer.linger.ms", "5".to_owned()),
    ])?;
    Ok(config)
}

fn on_order(kill_at: Option<u64>) -> OnOrder {
    let seen = AtomicU64::new(0);
    Arc::new(move || {
        work();
        if Some(seen.fetch_add(1, Ordering::Relaxed) + 1) == kill_at {
            // No code in this process runs after this.
            let _ = rustix::process::kill_process(rustix::process::getpid(), rustix::process::Signal::KILL);
        }
    })
}

#[allow(clippy::disallowed_methods, reason = "stands for the work on an order")]
fn work() {
    std::thread::sleep(WORK);
}
