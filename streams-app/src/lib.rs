//! Runs a topology as a service.
//!
//! ```no_run
//! use streams_app::prelude::*;
//!
//! fn topology() -> Result<Topology, TopologyError> {
//!     let builder = StreamsBuilder::new();
//!     builder.stream::<String, i64>("clicks").group_by_key().count("counts").to_stream().to("clicks-by-user");
//!     builder.build()
//! }
//!
//! fn main() -> ExitCode {
//!     App::new("clicks", topology()).run()
//! }
//! ```
//!
//! The program reads its settings from a file, the environment and [flags](AppArgs), logs to standard error, and
//! stops gracefully on SIGTERM or Ctrl-C. `--http` serves probes, metrics and the status page, `--events` runs it on a
//! file without Kafka, and `streams …` runs an operations command. [`App`] lists the parts that you can replace, and
//! [`Exit`] the exit codes.
//!
//! # Features
//!
//! | Feature | Adds | Compiles |
//! |---|---|---|
//! | none | `--events` | only Rust |
//! | `kafka` | brokers and HTTP, with state in memory | librdkafka |
//! | `rocksdb` (default; implies `kafka`) | state on disk, the `streams` commands | RocksDB |
#![forbid(unsafe_code)]
#![cfg_attr(docsrs, feature(doc_cfg))]

mod app;
mod args;
mod closures;
mod collision;
mod error;
mod extension;
pub mod internal;
mod logging;
mod memory;
#[cfg(feature = "kafka")]
mod service;
mod topology;
mod under_test;

pub use app::App;
pub use args::{AppArgs, parse};
pub use error::{AppError, Exit, exit_code};
pub use extension::Extension;
pub use logging::init_logging;
pub use memory::Event;
#[cfg(feature = "kafka")]
pub use service::Companion;
/// Implements [`dsl::DefaultSerde`](trait@dsl::DefaultSerde) with JSON, or with the serde in `#[default_serde(TYPE)]`.
///
/// ```
/// use streams_app::prelude::*;
///
/// #[derive(serde::Serialize, serde::Deserialize, DefaultSerde)]
/// struct Usage { bytes: u64 }
///
/// assert_eq!(Usage::shared().deserialize("usage", Some(br#"{"bytes": 7}"#))?.bytes, 7);
/// # Ok::<(), SerdeError>(())
/// ```
pub use streams_derive::AppDefaultSerde as DefaultSerde;
pub use streams_dsl as dsl;
#[cfg(feature = "kafka")]
pub use streams_http as http;
pub use topology::IntoTopology;

/// The DSL's prelude, plus [`App`], the [`DefaultSerde`] derive and `ExitCode`.
pub mod prelude {
    pub use std::process::ExitCode;

    pub use streams_dsl::prelude::*;

    pub use crate::{App, DefaultSerde};
}
