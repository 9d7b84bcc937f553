//! Tests of the public API, on the test driver.
#![allow(clippy::unwrap_used, clippy::indexing_slicing, clippy::panic, reason = "test code")]

mod accounts;
mod alerts;
mod batch;
mod better_terms;
mod calculations;
mod cases;
mod changed_minds;
mod changed_prices;
mod changes;
mod closing;
mod commands;
mod compact;
mod costs;
mod events;
mod fairness;
mod flat_fees;
mod functions;
mod guide;
mod harness;
mod new_rules;
mod outcomes;
mod read_ahead;
mod releases;
mod replays;
mod reports;
mod safe_defaults;
mod statements;
mod stored;
mod unbilled;
mod upgrades;
