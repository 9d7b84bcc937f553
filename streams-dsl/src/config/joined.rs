//! Settings for stream-table joins.

use std::time::Duration;

use streams_core::serde::{DefaultSerde, Serde};

use super::common::named_serdes;
use crate::serdes::Chosen;

/// Settings for a stream-table join: the stream's serdes (for repartitioning and detecting nulls), a name for the node
/// and the repartition topic, and a grace period.
///
/// ```
/// use streams_dsl::{Joined, StreamsBuilder};
/// let builder = StreamsBuilder::new();
/// let (orders, prices) = (builder.stream::<String, i64>("orders"), builder.table::<String, i64>("prices"));
/// orders.join_table_with(&prices, |_item, count, cents| count * cents, Joined::named("price")).to("sums");
/// assert!(builder.build()?.describe().contains("Processor: price"));
/// # Ok::<(), streams_dsl::TopologyError>(())
/// ```
///
/// Java counterpart: `Joined`.
pub struct Joined<K, V> {
    pub(crate) name: Option<String>,
    pub(crate) key: Chosen<K>,
    pub(crate) value: Chosen<V>,
    pub(crate) grace: Option<Duration>,
}

named_serdes!(
    Joined { grace },
    "Names the topic and uses the stream's serdes, or else the default ones. The topic is `<application.id>-NAME-repartition`.",
    "Names the node and the repartition topic."
);

impl<K, V> Joined<K, V> {
    /// Buffers the stream's records for `grace` of event time, so that they see late table updates.
    ///
    /// Buffered records are joined in event-time order, each with the table version at its own time. A record later
    /// than `grace` is joined immediately. In arrival order, records are released only when newer ones
    /// arrive.
    ///
    /// The table must be [versioned](crate::Materialized::versioned), with a history of at least `grace`. The buffer is
    /// the store `<node>-Buffer`, which has its own changelog.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let rates = b.table_with::<String, i64>("rates", Consumed::default(), Materialized::named("rates").versioned(HOUR));
    ///     let grace = Joined::named("at-rate").grace(10 * MILLISECOND);
    ///     b.stream::<String, i64>("orders").join_table_with(&rates, |_currency, amount, rate| amount * rate, grace).to("worth")
    /// })
    /// .pipe("orders", [("eur", 100, at(5))])
    /// .pipe("rates", [("eur", 2, at(3))])
    /// .pipe("orders", [("eur", 100, at(15))])
    /// .gives("worth", [("eur", 200, at(5))]);
    /// ```
    ///
    /// Java: `Joined.withGracePeriod` (KIP-923).
    #[must_use]
    pub fn grace(mut self, grace: Duration) -> Self {
        self.grace = Some(grace);
        self
    }
}
