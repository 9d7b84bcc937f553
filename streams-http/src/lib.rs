//! An HTTP server for an application: interactive queries of its [stores](StateServer::stores), [health](HealthSource)
//! probes, [metrics](PrometheusRecorder), a status page and custom routes, all on one port. Includes a typed
//! [client](StoresClient).
//!
//! ```no_run
//! use streams_dsl::prelude::*;
//! use streams_http::{Security, StateServer};
//!
//! # fn run(topology: fn() -> Result<Topology, TopologyError>) -> Result<(), BoxError> {
//! let config = StreamsConfig::new("visits", "localhost:9092").application_server("node-1:8080");
//! let streams = KafkaStreams::new(topology()?, config)?;
//! streams.start()?;
//! let security = Security::default().bearer_token("secret").tls("server.pem", "server.key");
//! let server = StateServer::of(&streams).security(security).listen("0.0.0.0:8080".parse()?)?; // answers until it is dropped
//! # drop(server);
//! # Ok(()) }
//! ```
//!
//! To query the stores from another application:
//!
//! ```no_run
//! use streams_http::{HostInfo, Security, StoresClient};
//!
//! # async fn run(security: Security) -> Result<(), Box<dyn std::error::Error>> {
//! let client = StoresClient::new([HostInfo::new("node-1", 8080), HostInfo::new("node-2", 8080)], &security)?;
//! let visits = client.store::<String, i64>("visits-per-user").get(&"ann".to_owned()).await?;
//! # drop(visits);
//! # Ok(()) }
//! ```
//!
//! Any instance can serve a query: it forwards it to the key's owner, using the `application.server` addresses that the
//! group shares. Set that property to the address at which the instance's server is reachable. While a partition is
//! moving, the response is an error (503, `retry`), never an empty result.
//!
//! Java has no counterpart; each application writes this layer itself (KIP-67).
//!
//! | request | response |
//! |---|---|
//! | `GET /started`, `GET /live`, `GET /ready` | 200 or 503, for probes; no token required |
//! | `GET /status` | the status page for browsers, which prompts for the token |
//! | `GET /status/runbooks.html` | the runbooks to which its findings link; no token required |
//! | `GET /status.json` | the page's data: findings, topology, tasks with rates and lags, threads, stores, restores, warm-ups, failures |
//! | `GET /metrics` | Prometheus metrics, if the server has a [recorder](StateServer::metrics) |
//! | `GET /stores` | the list of stores |
//! | `GET /stores/NAME?key=K` | a key's rows as JSON; filter by time with `start_ms`, `from_ms` and `to_ms`, or `as_of_ms` |
//! | `GET /stores/NAME` | all rows of all instances, paged with `limit` and `after` (the previous response's `next`) |
//! | `GET /stores/NAME?from=A&to=B` | the same for the keys from `A` to `B`, inclusive; each page is sorted by key |
//! | `POST /stores/NAME/ask` | the same as raw bytes, for the client and between instances |
//! | `GET /operations` | the current values of the settings that can change at runtime |
//! | `POST /operations` | changes them: `{"paused": true}`, `{"paused_subtopologies": {"1": true}}`, `{"stream_threads": 3}`, `{"records_per_second": 5000}` (0 = no limit), `{"handlers": {"deserialization.exception.handler": "LogAndContinueExceptionHandler"}}`, `{"log_level": "debug"}`, `{"hand_over": true}`. Requires a server with a token; the `x-operator` header identifies the caller in the log |
//!
//! Several [applications](StateServer::application) in one process can share a port, each under its name:
//! `GET /NAME/stores`.
//!
//! `max_staleness_ms` allows standby replicas that were caught up at most that long ago, and `max_lag` those at most
//! that many offsets behind.
#![forbid(unsafe_code)]
#![cfg_attr(docsrs, feature(doc_cfg))]

mod auth;
mod caller;
mod client;
mod error;
mod exposure;
#[cfg(feature = "fuzzing")]
pub mod fuzzing;
mod health;
mod instance;
pub mod internal;
mod json;
mod operations;
mod path_parameter;
mod prometheus;
mod remote;
mod routes;
mod search;
mod security;
mod server;
#[cfg(feature = "kafka")]
mod status;
mod tls;
mod views;
mod wanted;
mod wire;

#[cfg(test)]
mod tests;

pub use async_trait::async_trait;
pub use client::StoresClient;
pub use error::{AskError, ServerError};
pub use health::HealthSource;
pub use prometheus::{PrometheusOptions, PrometheusRecorder};
pub use remote::{RemoteRows, RemoteStore};
pub use security::{Scope, Security};
pub use server::{RunningServer, StateServer};
pub use streams_core::query::HostInfo;
