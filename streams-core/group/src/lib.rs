//! The group protocols as state machines, and the Kafka wire codec. Part of `streams-core`, which re-exports it. It
//! does no I/O.
#![forbid(unsafe_code)]

#[doc(hidden)]
pub mod __private;
pub mod membership;
#[doc(hidden)]
pub mod test_coordinator;

use streams_core_record::{TaskId, java_hash, record};
