//! The relay: sends what stands in the outbox to Kafka, each event once.
//!
//! [`steps`] decides, [`choose`] picks the rows; `rows` and `log` carry out, in PostgreSQL and Kafka.

pub mod choose;
#[cfg(feature = "kafka")]
mod log;
#[cfg(test)]
mod model;
mod rows;
#[cfg(feature = "kafka")]
mod settings;
mod source;
pub mod steps;
#[cfg(feature = "kafka")]
mod worker;

#[cfg(feature = "kafka")]
pub use log::EVENT_ID_HEADER;
pub(crate) use rows::delete_sent;
pub use rows::{MAX_RELAYS, PostgresSource};
#[cfg(feature = "kafka")]
pub use settings::RelayConfig;
pub use source::{ClaimedEvent, Measures, OutboxSource, SourceSettings};
#[cfg(feature = "kafka")]
pub use worker::{Relay, RelayWorker};
