//! The tools that run against a cluster.

mod appender;
pub mod inspect;
pub mod migrate;
pub mod redrive;
pub mod reset;
pub mod reshard;
pub mod restore_offsets;
pub mod upgrade;

use streams_core_client::*;

/// Items that are public only for the other crates of this workspace. They may change in any release.
#[doc(hidden)]
pub mod __private {
    pub use super::appender::Appender;
}
