//! The parts of the relay and of the circuit breaker, for the tests that kill a process between their steps.
//!
//! **This module is internal, and may change in any release.**

pub use crate::error::needs_a_decision;
pub use crate::provider::Breaker;
pub use crate::relay::{
    ClaimedEvent, MAX_RELAYS, Measures, OutboxSource, PostgresSource, SourceSettings, choose, steps,
};
#[cfg(feature = "kafka")]
pub use crate::relay::{RelayWorker, relay_config_with_source};
