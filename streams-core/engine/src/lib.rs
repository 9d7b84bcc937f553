//! The processing engine: topologies, processors, stores, tasks and the commit protocol. Part of `streams-core`, which
//! re-exports it.
//!
//! **This crate is internal, and its API may change in any release.**
//!
//! The engine does no I/O and reads no clock. It receives records, results and the time as values, and returns output
//! records and effects for its caller to execute.
#![forbid(unsafe_code)]
#![cfg_attr(docsrs, feature(doc_cfg))]

pub mod calls;
pub mod config;
pub mod dead_letters;
pub mod error;
mod event_id;
pub mod external;
pub mod metrics;
pub mod operations;
mod order;
pub mod partitioning;
pub mod processor;
pub mod publish;
pub mod query;
pub mod restore;
pub mod runtime;
pub mod snapshots;
pub mod stores;
mod task;
pub mod test_driver;
pub mod topics;
pub mod topology;
pub mod trace;

pub use error::{BoxError, Error, FailurePlace, ProcessResult};
pub use event_id::{EventId, EventIdText};

// The lower layers, under the paths that `streams-core` uses for them.
use streams_core_group::membership;
use streams_core_record::*;
