//! Copies orders from one topic to another, each exactly once, with a [`TransactionalLoop`].

pub mod connection;
pub mod lines;
pub mod producers;

use serde::{Deserialize, Serialize};
use streams_dsl::DefaultSerde;
use streams_dsl::prelude::*;

/// An order; the record's key is its id.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, DefaultSerde)]
pub struct Order {
    /// The customer who ordered.
    pub customer: String,
    /// The total; an order is valid if it is positive.
    pub cents: i64,
}

/// Copies valid orders, with their original position in the header `copy-of`, and writes a reason for each invalid one.
///
/// # Errors
/// Fails if the two outputs are the same topic.
pub fn copy(orders: &str, copies: &str, rejected: &str) -> Result<TransactionalLoop, TopologyError> {
    let mut orders = TransactionalLoop::consume::<String, Order>(&[orders]);
    let copies = orders.output::<String, Order>(copies);
    let rejected = orders.output::<String, String>(rejected);
    orders.process(move |order, transaction| {
        let (id, cents) = (order.key.clone(), order.value.cents);
        if cents <= 0 {
            transaction.send(&rejected, id, format!("a total of {cents} cents"));
            return Ok(());
        }
        let mut copy = NewRecord::after(&order, id, order.value.clone());
        copy.headers
            .add("copy-of", Some(transaction.event_id().to_string().as_bytes()));
        transaction.send_record(&copies, copy);
        Ok(())
    })
}
