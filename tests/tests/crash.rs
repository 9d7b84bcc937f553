//! Processes that are killed in the middle of their work, on a real broker. One module per subject, in `crash/`.
#![allow(
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::indexing_slicing,
    clippy::panic,
    missing_docs
)]

#[path = "crash/aged.rs"]
mod aged;
#[path = "crash/application.rs"]
mod application;
#[path = "crash/authentication.rs"]
mod authentication;
#[path = "crash/beyond_the_log.rs"]
mod beyond_the_log;
#[path = "crash/billing.rs"]
mod billing;
#[path = "crash/billing_files.rs"]
mod billing_files;
#[path = "crash/billing_instances.rs"]
mod billing_instances;
#[path = "crash/billing_service.rs"]
mod billing_service;
#[path = "crash/calls.rs"]
mod calls;
#[path = "crash/cases.rs"]
mod cases;
#[path = "crash/chaos.rs"]
mod chaos;
#[path = "crash/classic.rs"]
mod classic;
#[path = "crash/compatibility.rs"]
mod compatibility;
#[path = "crash/connections.rs"]
mod connections;
#[path = "crash/demo.rs"]
mod demo;
#[path = "crash/dropped_records.rs"]
mod dropped_records;
#[path = "crash/dsl_examples.rs"]
mod dsl_examples;
#[path = "crash/embedding.rs"]
mod embedding;
#[path = "crash/eos.rs"]
mod eos;
#[path = "crash/event_time.rs"]
mod event_time;
#[path = "crash/exact.rs"]
mod exact;
#[path = "crash/examples_beyond.rs"]
mod examples_beyond;
#[path = "crash/fan_out.rs"]
mod fan_out;
#[path = "crash/guarantees.rs"]
mod guarantees;
#[path = "crash/harness.rs"]
mod harness;
#[cfg(feature = "test-hooks")]
#[path = "crash/hooks.rs"]
mod hooks;
#[path = "crash/instances.rs"]
mod instances;
#[path = "crash/kills.rs"]
mod kills;
#[path = "crash/log_time.rs"]
mod log_time;
#[path = "crash/loops.rs"]
mod loops;
#[path = "crash/matrix.rs"]
mod matrix;
#[path = "crash/metering.rs"]
mod metering;
#[path = "crash/mixed.rs"]
mod mixed;
#[path = "crash/moves.rs"]
mod moves;
#[path = "crash/ops.rs"]
mod ops;
#[path = "crash/outbox.rs"]
mod outbox;
#[path = "crash/outbox_edges.rs"]
mod outbox_edges;
#[path = "crash/peers.rs"]
mod peers;
#[path = "crash/producers.rs"]
mod producers;
#[path = "crash/queries.rs"]
mod queries;
#[path = "crash/rebalance.rs"]
mod rebalance;
#[path = "crash/relational.rs"]
mod relational;
#[path = "crash/reprocess.rs"]
mod reprocess;
#[path = "crash/restores.rs"]
mod restores;
#[path = "crash/rolling.rs"]
mod rolling;
#[path = "crash/runbooks.rs"]
mod runbooks;
#[path = "crash/savepoints.rs"]
mod savepoints;
#[path = "crash/scrape.rs"]
mod scrape;
#[path = "crash/shipping.rs"]
mod shipping;
#[path = "crash/shop.rs"]
mod shop;
#[path = "crash/slow_disk.rs"]
mod slow_disk;
#[path = "crash/smoke.rs"]
mod smoke;
#[cfg(feature = "test-hooks")]
#[path = "crash/snapshots.rs"]
mod snapshots;
#[path = "crash/soak.rs"]
mod soak;
#[path = "crash/standbys.rs"]
mod standbys;
#[path = "crash/surroundings.rs"]
mod surroundings;
#[path = "crash/system.rs"]
mod system;
#[cfg(feature = "test-hooks")]
#[path = "crash/torn.rs"]
mod torn;
#[path = "crash/tutorial.rs"]
mod tutorial;
