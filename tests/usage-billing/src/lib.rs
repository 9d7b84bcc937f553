//! Bills airlines for an airport's departures, exactly once. See this crate's README.

pub mod data;
#[cfg(feature = "kafka")]
pub mod demo;
#[cfg(feature = "kafka")]
pub mod endpoint;
pub mod feed;
pub mod model;
pub mod offline;
pub mod plain;
pub mod report;
#[cfg(feature = "kafka")]
pub mod run;
#[cfg(feature = "kafka")]
pub mod statistics;
pub mod time;
pub mod topics;
pub mod topology;

pub use data::sample_dir;
