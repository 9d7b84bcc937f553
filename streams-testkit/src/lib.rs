//! Crash tests for an application, and a real Kafka broker for other tests.
//!
//! # Crash tests
//!
//! `CrashTest` (feature `simulate`) runs an application on a file of events while it injects faults, and compares the
//! outputs with those of an undisturbed run. It uses the simulator, or a real broker with `kill -9` and lost disks.
//!
//! # Other tests on a real broker
//!
//! ```no_run
//! use std::time::Duration;
//! use streams_testkit::{ChildApp, Kafka, KafkaOptions, NewRecord};
//!
//! let kafka = Kafka::start(KafkaOptions::default())?;                        // a Kafka 4.4, up in 2 to 3 s
//! kafka.create_topic("usage", 4, &[])?;
//! kafka.create_topic("invoices", 4, &[])?;
//! kafka.produce("usage", [NewRecord::new("tenant-1", r#"{"bytes":17}"#).at(1_000)])?;
//! let mut app = ChildApp::built("billing")?.env("KAFKA_BOOTSTRAP", kafka.bootstrap()).start()?;
//! let invoices = kafka.wait_until("invoices", Duration::from_secs(30), |records| !records.is_empty())?;
//! assert_eq!(invoices[0].value_text(), r#"{"cents":34}"#);                   // committed records only
//! app.terminate(Duration::from_secs(30))?;
//! # Ok::<(), streams_testkit::Error>(())
//! ```
//!
//! The broker comes from `KAFKA_BOOTSTRAP` (a running broker), or else `KAFKA_HOME` (an unpacked distribution), or else
//! jars that Maven fetches once into the user's cache. The last option requires Java 25 and Maven 3.10 or later;
//! the error reports any missing tool.
//!
//! The first start also creates a JVM class-data archive, which halves later startup times. Dropping the [`Kafka`]
//! stops the broker and deletes its temporary directory. The broker also exits if the test process is killed.
//!
//! # Overview
//!
//! - [`Kafka`]: starts, stops, kills, pauses and restarts a broker. [`Topics`] manages its topics.
//! - [`Listener`]: TLS and authentication. [`KafkaCluster`]: several brokers, one of which can be killed.
//! - [`Proxy`]: cuts, delays or half-closes client connections ([`Link`]), or imitates another [`Service`].
//! - [`NewRecord`]: input with keys, timestamps, headers and tombstones. [`Transaction`]: aborted and open
//!   transactions.
//! - [`Collector`], [`Record`] and [`latest_by_key`]: read-committed output up to the last stable offset.
//! - [`Backlog`]: a group's uncommitted input, to detect when an application is done.
//! - [`Aging`]: topics as they are after weeks of compaction and retention.
//! - [`ChildApp`], [`RunningApp`], [`KillLoop`], [`Seeded`]: applications as processes that can be killed at any
//!   moment.
//! - `simulate` (feature `simulate`): runs topologies under seeded faults, without a broker.
//!
//! Every wait has a timeout, and its error reports the observed state.
#![forbid(unsafe_code)]
#![cfg_attr(docsrs, feature(doc_cfg))]

// The simulator's tests reuse the example's topologies.
#[cfg(all(test, feature = "simulate"))]
extern crate self as streams_testkit;

#[cfg(feature = "kafka")]
mod aging;
#[cfg(feature = "kafka")]
mod backlog;
#[cfg(feature = "kafka")]
mod child;
#[cfg(feature = "kafka")]
mod collector;
#[cfg(feature = "simulate")]
mod crash_test;
mod error;
#[cfg(feature = "kafka")]
mod freeze;
#[cfg(feature = "kafka")]
mod kafka;
#[cfg(feature = "kafka")]
mod produce;
#[cfg(feature = "kafka")]
mod proxy;
mod seed;
#[cfg(feature = "simulate")]
pub mod simulate;
#[cfg(feature = "kafka")]
mod supervise;
#[cfg(feature = "kafka")]
mod topics;
#[cfg(feature = "kafka")]
mod wait;

#[cfg(feature = "kafka")]
pub use aging::{Aging, OldMarkers};
#[cfg(feature = "kafka")]
pub use backlog::Backlog;
#[cfg(feature = "kafka")]
pub use child::{ChildApp, KillLoop, KillReport, RunningApp, is_child_of_test};
#[cfg(feature = "kafka")]
pub use collector::{Collector, Following, Isolation, Record, latest_by_key};
#[cfg(feature = "simulate")]
pub use crash_test::{CrashTest, CrashTestError};
pub use error::{Error, Result};
#[cfg(feature = "kafka")]
pub use freeze::{freeze, thaw};
#[cfg(feature = "kafka")]
pub use kafka::{BOOTSTRAP_VARIABLE, Kafka, KafkaCluster, KafkaOptions, Listener, Mirror, Profile};
#[cfg(feature = "kafka")]
pub use produce::{NewRecord, Transaction};
#[cfg(feature = "kafka")]
pub use proxy::{Link, Proxy, Service};
pub use seed::{SEED_VARIABLE, Seeded};
#[cfg(feature = "kafka")]
pub use supervise::Exit;
#[cfg(feature = "kafka")]
pub use topics::Topics;
#[cfg(feature = "kafka")]
pub use wait::wait_until;

/// Items for the program `broker`. They can change in any release.
#[cfg(feature = "kafka")]
pub mod internal {
    pub use crate::produce::Writer;
}

/// Returns the last `count` lines, for error messages.
#[cfg(feature = "kafka")]
pub(crate) fn last_lines(text: &str, count: usize) -> String {
    let lines: Vec<_> = text.lines().collect();
    let start = lines.len().saturating_sub(count);
    lines.get(start..).unwrap_or_default().join("\n")
}
