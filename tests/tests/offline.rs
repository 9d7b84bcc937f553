//! Tests without a broker. One module per subject, in `offline/`.
#![allow(
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::indexing_slicing,
    clippy::panic,
    missing_docs
)]

#[path = "offline/acls.rs"]
mod acls;
#[path = "offline/benchmark_rows.rs"]
mod benchmark_rows;
#[path = "offline/cases.rs"]
mod cases;
#[path = "offline/compatibility.rs"]
mod compatibility;
#[path = "offline/costs.rs"]
mod costs;
#[cfg(feature = "fuzzing")]
#[path = "offline/decoders.rs"]
mod decoders;
#[path = "offline/events.rs"]
mod events;
#[path = "offline/files.rs"]
mod files;
#[path = "offline/lineage.rs"]
mod lineage;
#[path = "offline/live.rs"]
mod live;
#[path = "offline/lost_files.rs"]
mod lost_files;
#[path = "offline/memory.rs"]
mod memory;
#[path = "offline/msk_iam.rs"]
mod msk_iam;
#[path = "offline/name_collisions.rs"]
mod name_collisions;
#[path = "offline/ops.rs"]
mod ops;
#[path = "offline/record_batches.rs"]
mod record_batches;
#[path = "offline/runbooks.rs"]
mod runbooks;
#[path = "offline/serdes/mod.rs"]
mod serdes;
