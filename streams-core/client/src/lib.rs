//! The Kafka client. Part of `streams-core`, which re-exports it under `kafka`.
//!
//! [`consumer`], [`producer`] and [`admin`] are safe wrappers around librdkafka; `ffi` below them has the project's
//! only `unsafe` code. [`errors`] maps each client error to a recovery action. [`group`] keeps the group membership
//! over a separate connection, secured by [`security`].

#[doc(hidden)]
pub mod __private;
pub mod admin;
#[doc(hidden)]
pub mod at_time;
mod client_log;
#[doc(hidden)]
pub mod client_set;
#[doc(hidden)]
pub mod clock;
pub mod consumer;
#[doc(hidden)]
pub mod deadline;
pub mod defaults;
mod delivery_tracker;
pub mod errors;
mod ffi;
pub mod group;
#[doc(hidden)]
pub mod logins;
pub mod producer;
pub mod properties;
pub mod security;
#[doc(hidden)]
pub mod target;

#[doc(hidden)]
pub use delivery_tracker::{MAX_REJECTED_RECORDS, RejectedRecord};
#[doc(hidden)]
pub use ffi::error::{NativeError, code, name as code_name};

// The lower layers, under the paths that `streams-core` gives them.
use streams_core_engine::*;
use streams_core_group::membership;
use streams_core_record::*;
