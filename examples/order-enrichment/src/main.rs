//! Prices the orders in `orders`, and writes them to `orders.priced`.

use streams_app::prelude::*;

fn main() -> ExitCode {
    let topology = order_enrichment::topology(|customer, priced| println!("{customer}: {} cents", priced.total_cents));
    App::new("order-enrichment", topology)
        .version(env!("CARGO_PKG_VERSION"))
        .run()
}
