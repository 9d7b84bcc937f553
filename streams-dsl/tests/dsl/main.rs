//! Integration tests of the DSL on the test driver. They are one binary, so that they are linked once.
#![allow(
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::indexing_slicing,
    clippy::panic,
    missing_docs
)]

mod beyond;
mod common;
mod event_time;
mod glob_imports;
mod golden_topologies;
mod guide;
mod handles;
mod java_api;
mod java_operators;
mod lock;
mod logs;
mod measured;
mod operators;
mod pictures;
mod processors;
mod read_ahead;
mod readme;
mod rules;
mod semantics;
mod stream_joins;
mod tables;
mod test_driver;
mod topology_builder;
mod topology_config;
mod totals;
mod ttl;
mod versioned;
mod windows;
