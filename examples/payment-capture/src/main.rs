//! The payment service, with a stub in place of the provider.

use payment_capture::StubProvider;
use streams_app::prelude::*;
use streams_outbox::Database;

/// Captures the payments in the topic `captures`, and writes the outcomes to `captures.results`.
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
    App::new("payment-capture", topology(&database)).args(app).run()
}

fn topology(database: &str) -> Result<Topology, BoxError> {
    let database = Database::new(database)?;
    let capture = payment_capture::through(StubProvider::open(&database)?, database)?;
    Ok(payment_capture::topology("captures", "captures.results", capture)?)
}
