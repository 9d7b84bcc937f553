//! The tools that run against a cluster.

pub mod appender;
pub mod dropped_records;
pub mod inspect;
pub mod migrate;
pub mod mirrored;
pub mod newest_savepoint;
pub mod redrive;
pub mod repair;
pub mod reset;
pub mod reshard;
pub mod restore_offsets;
pub mod savepoint;
pub mod transaction_logs;
pub mod upgrade;
pub mod writer;

use streams_core_client::*;
