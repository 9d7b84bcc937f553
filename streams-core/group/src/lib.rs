//! The group protocols as state machines, and the Kafka wire codec. Part of `streams-core`, which re-exports it. It
//! does no I/O.
//!
//! **This crate is internal, and its API may change in any release.**
#![forbid(unsafe_code)]

pub mod membership;
pub mod test_coordinator;

use streams_core_record::{TaskId, java_hash, record};
