//! Executes the commands in `stock.commands`, and writes their results to `stock.events`.

use streams_app::prelude::*;

fn main() -> ExitCode {
    let topology = inventory_reservation::topology("stock.commands", "stock.events");
    App::new("inventory-reservation", topology)
        .version(env!("CARGO_PKG_VERSION"))
        .run()
}
