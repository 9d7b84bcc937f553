//! The ledger service, with the relay that publishes its outbox.

use std::time::Duration;

use streams_app::Companion;
use streams_app::prelude::*;
use streams_outbox::{Database, Relay};

/// Books the topic `transfers`. Entries go to `ledger.entries`, and rejections to `transfers.rejected`.
#[derive(clap::Parser)]
#[command(version)]
struct Args {
    /// A PostgreSQL connection string; missing tables are created
    #[arg(long, env = "DATABASE_URL", hide_env_values = true)]
    database: String,
    #[command(flatten)]
    app: streams_app::AppArgs,
}

fn main() -> ExitCode {
    let Args { database, app } = streams_app::parse();
    App::new("ledger", bookings(&database))
        .args(app)
        .companion(move |streams| Publisher::start(&database, streams.config()))
        .run()
}

fn bookings(database: &str) -> Result<TransactionalLoop, BoxError> {
    let database = Database::new(database)?;
    ledger::migrate(&database)?;
    Ok(ledger::bookings(
        database,
        "transfers",
        "ledger.entries",
        "transfers.rejected",
    )?)
}

struct Publisher(Relay);

impl Publisher {
    fn start(database: &str, config: &StreamsConfig) -> Result<Self, BoxError> {
        let config = ledger::relay_config(Database::new(database)?, config);
        Ok(Publisher(Relay::start(&config)?))
    }
}

impl Companion for Publisher {
    fn is_running(&self) -> bool {
        self.0.is_running()
    }

    fn stop(self: Box<Self>, timeout: Duration) -> Result<(), BoxError> {
        Ok(self.0.stop(timeout)?)
    }
}
