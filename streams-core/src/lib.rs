//! The runtime of Kafka Streams for Rust.
//!
//! **This crate is internal, and its API may change in any release.** Applications depend on `streams-app` or `streams-dsl`,
//! which re-export what they need. Only the paths that the guide and the examples show are kept. The main modules are:
//!
//! - to define work: [`topology`], [`processor`], [`stores`], [`serde`] and [`calls`];
//! - to run it: [`config`], and `kafka::KafkaStreams` (feature `kafka`) or the [`test_driver`];
//! - to observe it: [`query`], [`metrics`], [`trace`] and [`inspect`];
//! - to operate it: [`dead_letters`], [`operations`], [`snapshots`], [`upgrade`] and [`reshard`].
//!
//! This crate contains the threads and re-exports five inner crates:
//! `streams-core-record`, `streams-core-group`, `streams-core-engine`, `streams-core-client` and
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
#[cfg(feature = "blocking-runtime")]
mod blocking_runtime;
#[cfg(feature = "fuzzing")]
pub mod fuzzing;
#[cfg(feature = "kafka")]
pub mod kafka;

#[cfg(feature = "blocking-runtime")]
pub use blocking_runtime::BlockingRuntime;
#[doc(inline)]
pub use streams_core_engine::{
    BoxError, Error, EventId, EventIdText, FailurePlace, ProcessResult, calls, config, dead_letters, error, external,
    metrics, operations, processor, publish, query, restore, runtime, snapshots, stores, test_driver, topics, topology,
    trace,
};
#[doc(inline)]
pub use streams_core_group::membership;
#[doc(inline)]
pub use streams_core_record::{
    Change, DefaultSerde, Header, Headers, Record, Serde, SerdeError, SharedSerde, TaskId, TopicPartition, Window,
    Windowed, codec, fetch, headers, java_hash, log_record, murmur2, murmur3, output, record, serde, text, windowed,
};
#[doc(inline)]
pub use streams_core_tools::{inspect, progress_bar, reshard, savepoint, upgrade};
#[cfg(feature = "rocksdb")]
#[doc(inline)]
pub use streams_state::{StoredRow, StoredStore, StoredTask};
