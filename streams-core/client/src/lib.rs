//! The Kafka client. Part of `streams-core`, which re-exports it under `kafka`.
//!
//! **This crate is internal, and its API may change in any release.**
//!
//! [`consumer`], [`producer`] and [`admin`] are safe wrappers around librdkafka; `ffi` below them has the project's
//! only `unsafe` code. [`errors`] maps each client error to a recovery action. [`group`] keeps the group membership
//! over a separate connection, secured by [`security`].

pub mod admin;
pub mod at_time;
mod client_log;
pub mod client_set;
pub mod clock;
pub mod consumer;
pub mod deadline;
pub mod defaults;
mod delivery_tracker;
pub mod errors;
mod ffi;
pub mod group;
pub mod logins;
pub mod producer;
pub mod properties;
pub mod security;
pub mod target;

pub use delivery_tracker::{MAX_REJECTED_RECORDS, RejectedRecord};
pub use ffi::error::{NativeError, code, name as code_name};
pub use ffi::exit::exit_now;
pub use ffi::stop_signals::{INTERRUPTED, StopSignal, StopSignals};

// The lower layers, under the paths that `streams-core` gives them.
use streams_core_engine::*;
use streams_core_group::membership;
use streams_core_record::*;
