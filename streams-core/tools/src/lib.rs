//! Administration tools. Part of `streams-core`, which re-exports it.
//!
//! **This crate is internal, and its API may change in any release.**
//!
//! [`inspect`], [`upgrade`] and [`reshard`] compute reports and plans from values. The module `kafka` (feature `kafka`)
//! reads those values from a cluster and executes the plans.
#![forbid(unsafe_code)]
#![cfg_attr(docsrs, feature(doc_cfg))]

pub mod inspect;
#[cfg(feature = "kafka")]
pub mod kafka;
pub mod progress_bar;
mod redrive_notes;
pub mod reshard;
pub mod savepoint;
#[cfg(test)]
#[allow(dead_code, reason = "shared with the tests of the engine")]
mod test_support;
pub mod upgrade;

// The lower layers, under the paths that `streams-core` gives them.
use streams_core_engine::*;
use streams_core_group::membership;
use streams_core_record::*;
