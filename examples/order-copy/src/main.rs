//! The copy service, and the import that feeds it.

use anyhow::Result;
use order_copy::connection::Connection;
use order_copy::lines::Lines;
use order_copy::producers::Import;
use streams_app::prelude::*;

/// Copies the topic `orders` to `orders.copy`, and invalid orders to `orders.rejected`.
#[derive(clap::Parser)]
#[command(version)]
struct Args {
    /// Instead, write the `KEY JSON` lines of standard input to `orders`; a rerun with the same name adds no duplicates
    #[arg(long, value_name = "NAME")]
    import: Option<String>,
    #[command(flatten)]
    app: streams_app::AppArgs,
}

fn main() -> ExitCode {
    let args: Args = streams_app::parse();
    let copy = order_copy::copy("orders", "orders.copy", "orders.rejected");
    let app = App::new("order-copy", copy).args(args.app);
    match args.import {
        Some(name) => streams_app::exit_code(import(&app, &name)),
        None => app.run(),
    }
}

fn import(app: &App, name: &str) -> Result<()> {
    streams_app::init_logging("warn")?;
    let mut lines = Lines::new(std::io::stdin().lock());
    let mut batch = lines.batch()?;
    let mut import = Import::resume_with(&Connection::of(&app.config()?), name, "orders")?;
    let (imported_before, mut total) = (import.position(), 0);
    while !batch.is_empty() {
        let new = batch.iter().skip(imported_before.saturating_sub(total));
        let new: Vec<(&str, &str)> = new.map(|(key, value)| (&**key, &**value)).collect();
        if !new.is_empty() {
            import = import.stage(&new)?.commit()?;
        }
        total += batch.len();
        batch = lines.batch()?;
    }
    println!("{} of {total} lines were new", total.saturating_sub(imported_before));
    Ok(())
}
