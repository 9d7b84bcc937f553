//! The relay, which sends each outbox event to Kafka exactly once.
//!
//! [`steps`] decides what to do and [`choose`] selects the rows; `rows` and `log` execute the steps in PostgreSQL and
//! Kafka.

pub mod choose;
#[cfg(feature = "kafka")]
mod log;
#[cfg(test)]
mod model;
mod rows;
#[cfg(feature = "kafka")]
pub(crate) mod settings;
mod source;
pub mod steps;
#[cfg(feature = "kafka")]
mod worker;

#[cfg(feature = "kafka")]
pub use log::EVENT_ID_HEADER;
pub(crate) use rows::delete_sent;
pub use rows::{MAX_RELAYS, PostgresSource};
#[cfg(feature = "kafka")]
pub use settings::{RelayConfig, relay_config_with_source};
pub use source::{ClaimedEvent, Measures, OutboxSource, SourceSettings};
#[cfg(feature = "kafka")]
pub use worker::{Relay, RelayWorker};
