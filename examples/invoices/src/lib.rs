//! Bills each customer's successful calls by the hour.

use serde::{Deserialize, Serialize};
use streams_app::prelude::*;

#[derive(Clone, Serialize, Deserialize, DefaultSerde)]
struct Call {
    at: String,
    status: u16,
    units: u32,
}

#[derive(Clone, Serialize, Deserialize, DefaultSerde)]
struct Price {
    from: String,
    cents: u32,
}

/// One customer's bill for one hour.
#[derive(Clone, Serialize, Deserialize, DefaultSerde)]
pub struct Invoice {
    /// The units of the successful calls.
    pub units: u128,
    /// The amount, or `None` if the customer had no price.
    pub cents: Option<u128>,
}

fn bill(calls: &KStream<String, Call>, prices: &KTable<String, Price>) {
    let hours = calls
        .filter(|_customer, call| call.status == 200)
        .map_values(|_customer, call| u128::from(call.units))
        .group_by_key()
        .windowed_by(TimeWindows::of(HOUR).grace(5 * MINUTE))
        .emit_strategy(EmitStrategy::OnWindowClose)
        .aggregate(|| 0_u128, |_customer, units, sum| sum + units, "hourly-units");
    let billed = hours.with_revisions(30 * DAY).left_join_table(prices, invoice);
    billed.results.to("invoices");
    billed.revisions.to("corrections");
}

fn invoice(_hour: &Windowed<String>, &units: &u128, price: Option<&Price>) -> Invoice {
    let cents = price.map(|price| units * u128::from(price.cents));
    Invoice { units, cents }
}

fn millis(time: &str) -> Result<i64, jiff::Error> {
    time.parse().map(jiff::Timestamp::as_millisecond)
}

/// Returns the service with its default settings.
pub fn app() -> App {
    let builder = StreamsBuilder::new();
    let calls = builder.stream_with(
        "calls",
        Consumed::default().try_timestamps_by(|_, call: &Call, _| millis(&call.at)),
    );
    let prices = builder.table_with(
        "prices",
        Consumed::default().try_timestamps_by(|_, price: &Price, _| millis(&price.from)),
        Materialized::named("prices").versioned(365 * DAY),
    );
    bill(&calls, &prices);
    App::new("invoices", builder.build())
}
