//! Orders in, priced orders out: filter → map_values → peek → to.

use serde::{Deserialize, Serialize};
use streams_dsl::{DefaultSerde, StreamsBuilder, Topology, TopologyError};

/// The input topic: orders by customer.
pub const ORDERS: &str = "orders";
/// The output topic: priced orders by customer.
pub const PRICED: &str = "orders.priced";

/// An incoming order.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, DefaultSerde)]
pub struct Order {
    /// The ordered item.
    pub item: String,
    /// The quantity; 0 for a cancelled order.
    pub quantity: u32,
    /// The unit price, in cents.
    pub unit_cents: u64,
}

/// An order with its price.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, DefaultSerde)]
pub struct PricedOrder {
    /// The original order.
    pub order: Order,
    /// The total price, in cents.
    pub total_cents: u64,
    /// Whether shipping is free.
    pub free_shipping: bool,
}

/// The minimum total for free shipping, in cents.
const FREE_SHIPPING_CENTS: u64 = 5_000;

/// Builds the topology. `on_priced` is called for each priced order.
///
/// # Errors
/// Fails only if the code is changed to an invalid topology.
pub fn topology(on_priced: impl Fn(&str, &PricedOrder) + Send + Sync + 'static) -> Result<Topology, TopologyError> {
    let builder = StreamsBuilder::new();
    builder
        .stream::<String, Order>(ORDERS)
        .filter(|_customer, order| order.quantity > 0)
        .map_values(|_customer, order| price(order))
        .peek(move |customer, priced| on_priced(customer, priced))
        .to(PRICED);
    builder.build()
}

fn price(order: &Order) -> PricedOrder {
    let total_cents = u64::from(order.quantity) * order.unit_cents;
    PricedOrder {
        order: order.clone(),
        total_cents,
        free_shipping: total_cents >= FREE_SHIPPING_CENTS,
    }
}
