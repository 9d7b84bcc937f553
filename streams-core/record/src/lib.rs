//! Records, serdes, byte formats and hashes: the lowest layer of `streams-core`, which re-exports it. It does no I/O.
//!
//! **This crate is internal, and its API may change in any release.**
#![forbid(unsafe_code)]
#![cfg_attr(docsrs, feature(doc_cfg))]

pub mod calendar;
pub mod codec;
pub mod fetch;
pub mod headers;
pub mod java_hash;
pub mod log_record;
pub mod murmur2;
pub mod murmur3;
pub mod output;
pub mod packed_headers;
pub mod record;
pub mod serde;
pub mod text;
mod window_ends;
pub mod windowed;

pub use headers::{Header, Headers};
pub use record::{Change, GroupOffset, Record, TaskId, TopicPartition};
pub use serde::{DefaultSerde, Serde, SerdeError, SharedSerde};
pub use window_ends::{WindowEnds, WindowRule};
pub use windowed::{Window, Windowed};
