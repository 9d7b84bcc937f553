//! Tests that need a real broker. One module per subject, in `broker/`.
#![allow(
    clippy::disallowed_methods,
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::indexing_slicing,
    clippy::panic,
    missing_docs
)]

#[path = "broker/cases.rs"]
mod cases;
#[path = "broker/changed_logs.rs"]
mod changed_logs;
#[path = "broker/classic.rs"]
mod classic;
#[path = "broker/cli.rs"]
mod cli;
#[path = "broker/cluster.rs"]
mod cluster;
#[path = "broker/cluster_changes.rs"]
mod cluster_changes;
#[path = "broker/copartitioning.rs"]
mod copartitioning;
#[path = "broker/damage.rs"]
mod damage;
#[path = "broker/dead_letters.rs"]
mod dead_letters;
#[path = "broker/differential.rs"]
mod differential;
#[path = "broker/edge.rs"]
mod edge;
#[path = "broker/event_time.rs"]
mod event_time;
#[path = "broker/global.rs"]
mod global;
#[path = "broker/groups_tool.rs"]
mod groups_tool;
#[path = "broker/guards.rs"]
mod guards;
#[path = "broker/identity.rs"]
mod identity;
#[path = "broker/idle.rs"]
mod idle;
#[path = "broker/invalid.rs"]
mod invalid;
#[path = "broker/late_requests.rs"]
mod late_requests;
#[path = "broker/lifecycle.rs"]
mod lifecycle;
#[path = "broker/log_time.rs"]
mod log_time;
#[path = "broker/markers.rs"]
mod markers;
#[path = "broker/membership.rs"]
mod membership;
#[path = "broker/memory_pressure.rs"]
mod memory_pressure;
#[path = "broker/moving.rs"]
mod moving;
#[path = "broker/operations.rs"]
mod operations;
#[path = "broker/other_brokers.rs"]
mod other_brokers;
#[path = "broker/outages.rs"]
mod outages;
#[path = "broker/own_inputs.rs"]
mod own_inputs;
#[path = "broker/packing.rs"]
mod packing;
#[path = "broker/page.rs"]
mod page;
#[path = "broker/patterns.rs"]
mod patterns;
#[path = "broker/permissions.rs"]
mod permissions;
#[path = "broker/polls.rs"]
mod polls;
#[path = "broker/purges.rs"]
mod purges;
#[path = "broker/queries.rs"]
mod queries;
#[path = "broker/refusals.rs"]
mod refusals;
#[path = "broker/reshard.rs"]
mod reshard;
#[path = "broker/restore.rs"]
mod restore;
#[path = "broker/security.rs"]
mod security;
#[path = "broker/serdes.rs"]
mod serdes;
#[path = "broker/settings.rs"]
mod settings;
#[path = "broker/shared.rs"]
mod shared;
#[path = "broker/sizes.rs"]
mod sizes;
#[path = "broker/snapshots.rs"]
mod snapshots;
#[path = "broker/threads.rs"]
mod threads;
#[path = "broker/topics.rs"]
mod topics;
#[path = "broker/traces.rs"]
mod traces;
#[path = "broker/uncaught.rs"]
mod uncaught;
#[path = "broker/until.rs"]
mod until;
#[path = "broker/upgrade.rs"]
mod upgrade;
#[path = "broker/window_clocks.rs"]
mod window_clocks;
