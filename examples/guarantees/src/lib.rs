//! One application under the three guarantees and the same kills.

pub mod app;
pub mod demo;
pub mod tally;

use std::sync::Arc;

use streams_dsl::{ProcessingGuarantee, StreamsBuilder, Topology, TopologyError};

/// The values of `processing.guarantee`.
pub const GUARANTEES: [(ProcessingGuarantee, &str); 3] = [
    (ProcessingGuarantee::ExactlyOnceV2, "exactly_once_v2"),
    (ProcessingGuarantee::AtLeastOnce, "at_least_once"),
    (ProcessingGuarantee::AtMostOnce, "at_most_once"),
];

/// A callback that runs on a stream thread before each order is processed.
pub type OnOrder = Arc<dyn Fn() + Send + Sync>;

/// The topics and the group of one run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Names {
    prefix: String,
}

impl Names {
    /// Creates names with the given prefix.
    #[must_use]
    pub fn new(prefix: &str) -> Self {
        Names {
            prefix: prefix.to_owned(),
        }
    }

    /// Returns the prefix.
    #[must_use]
    pub fn prefix(&self) -> &str {
        &self.prefix
    }

    /// Returns the input topic: orders by customer, with the order number as the value.
    #[must_use]
    pub fn orders(&self) -> String {
        format!("{}.orders", self.prefix)
    }

    /// Returns the output topic that repeats every order.
    #[must_use]
    pub fn shipped(&self) -> String {
        format!("{}.shipped", self.prefix)
    }

    /// Returns the output topic with each customer's order count, as a big-endian `i64`.
    #[must_use]
    pub fn counts(&self) -> String {
        format!("{}.counts", self.prefix)
    }
}

/// Ships every order and counts the orders of each customer.
///
/// # Errors
/// Fails only if the code is changed to an invalid topology.
pub fn topology(names: &Names, on_order: OnOrder) -> Result<Topology, TopologyError> {
    let builder = StreamsBuilder::new();
    let orders = builder
        .stream::<String, String>(&names.orders())
        .peek(move |_, _| on_order());
    orders.to(&names.shipped());
    orders.group_by_key().count("orders").to_stream().to(&names.counts());
    builder.build()
}
