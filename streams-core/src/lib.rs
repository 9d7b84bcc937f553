//! The runtime of Kafka Streams for Rust.
//!
//! **Applications depend on `streams-dsl`**, which re-exports what they need: `streams_core::serde::Utf8` is
//! `streams_dsl::serdes::Utf8`. Use this crate to build on the runtime itself:
//!
//! - to define work: [`topology`], [`processor`], [`stores`], [`serde`] and [`calls`];
//! - to run it: [`config`], and `kafka::KafkaStreams` (feature `kafka`) or the [`test_driver`];
//! - to observe it: [`query`], [`metrics`], [`trace`] and [`inspect`];
//! - to operate it: [`dead_letters`], [`operations`], [`snapshots`], [`upgrade`] and [`reshard`].
//!
//! This crate contains the threads and re-exports five inner crates. Runtime internals are hidden here and documented
//! there: `streams-core-record`, `streams-core-group`, `streams-core-engine`, `streams-core-client` and
//! `streams-core-tools`.
//!
//! ```
//! use streams_core::config::StreamsConfig;
//! use streams_core::murmur2::partition_for_key;
//! let error = StreamsConfig::new("billing", "localhost").validate().unwrap_err();
//! assert!(error.to_string().contains("`localhost` is not `host:port`"));
//! assert!((0..4).contains(&partition_for_key(b"tenant-1", 4))); // the partition that Java chooses
//! ```
#![forbid(unsafe_code)]
#![cfg_attr(docsrs, feature(doc_cfg))]

/// Items that are public only for the other crates of this workspace. They may change in any release.
#[doc(hidden)]
pub mod __private {
    #[cfg(feature = "kafka")]
    pub use streams_core_client::__private::{INTERRUPTED, StopSignal, StopSignals, create_short_log, exit_now};
    #[cfg(feature = "kafka")]
    pub use streams_core_client::{client_set::ClientSet, target::group_target};
    pub use streams_core_engine::__private::*;
    pub use streams_core_group::__private::*;
    pub use streams_core_record::__private::*;
    pub use streams_core_tools::__private::*;
    #[cfg(feature = "kafka")]
    pub use streams_core_tools::kafka::__private::*;

    #[cfg(feature = "blocking-runtime")]
    pub use crate::blocking_runtime::BlockingRuntime;
    #[cfg(feature = "kafka")]
    pub use crate::kafka::app_defaults::{APP_SESSION_TIMEOUT_MS, prefer_rolling_deploys};
}
#[cfg(feature = "blocking-runtime")]
mod blocking_runtime;
#[cfg(feature = "fuzzing")]
#[doc(hidden)]
pub mod fuzzing;
#[cfg(feature = "kafka")]
pub mod kafka;

#[doc(inline)]
pub use streams_core_engine::{
    BoxError, Error, EventId, EventIdText, FailurePlace, ProcessResult, calls, config, dead_letters, error, metrics,
    operations, processor, query, snapshots, stores, test_driver, topology, trace,
};
#[doc(inline)]
pub use streams_core_record::{
    Change, DefaultSerde, Header, Headers, Record, Serde, SerdeError, SharedSerde, TaskId, TopicPartition, Window,
    Windowed, murmur2, serde,
};
#[doc(inline)]
pub use streams_core_tools::{inspect, reshard, savepoint, upgrade};
#[cfg(feature = "rocksdb")]
#[doc(inline)]
pub use streams_state::{StoredRow, StoredStore, StoredTask};

#[doc(hidden)]
pub use streams_core_engine::{external, restore, runtime, topics};
#[doc(hidden)]
pub use streams_core_group::membership;
#[doc(hidden)]
pub use streams_core_record::{codec, fetch, headers, java_hash, murmur3, output, record, text, windowed};
