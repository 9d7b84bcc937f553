//! The group protocols as state machines, and the Kafka wire codec. Part of `streams-core`, which re-exports it. It
//! does no I/O.
#![forbid(unsafe_code)]

pub mod membership;
#[doc(hidden)]
pub mod test_coordinator;

use streams_core_record::{TaskId, java_hash, record};

/// Items that only other crates of this workspace use. They may change in any release.
#[doc(hidden)]
pub mod __private {
    pub use crate::membership::classic::matched::set_matched_topics;
    pub use crate::membership::codec::list_offsets::high_watermarks::HighWatermarksRequest;
}
