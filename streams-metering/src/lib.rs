//! Usage metering and rating: events in, statements out.
//!
//! [`Metering`] adds a pipeline to a topology. It deduplicates [`Event`]s, aggregates them with [`Meter`]s over each
//! customer's billing periods, prices them by the customer's [`Plan`], and emits [`Statement`]s and [`Alert`]s. The
//! chapter "Metering" of the guide describes the formats, rules and limits.
//!
//! [`Price`], [`Schedule`] and [`Decimal`] also work without a topology:
//!
//! ```
//! use streams_metering::{Price, Quantity, Rounding, Tier};
//! let price = Price::Graduated(vec![Tier::up_to(1_000, "0.01".parse()?), Tier::above("0.004".parse()?)]);
//! let amount = price.amount(&Quantity::of(1_501))?;
//! assert_eq!(amount.round(Rounding::CENTS).to_string(), "12.00");
//! # Ok::<(), streams_metering::Error>(())
//! ```
#![forbid(unsafe_code)]
#![cfg_attr(docsrs, feature(doc_cfg))]

mod account;
mod account_command;
mod binary;
mod cloud_events;
mod credits;
mod decimal;
mod digest;
mod error;
mod event;
#[cfg(feature = "fuzzing")]
pub mod fuzzing;
mod import;
pub mod inspect;
mod issued;
mod ledger;
mod level;
mod lines;
mod meter;
mod output;
mod pipeline;
mod plan;
mod price;
mod problems;
mod rating;
mod rules;
mod schedule;
mod thresholds;
mod time;

pub use account::{Account, Counts, Period, PeriodState};
pub use account_command::{AccountAction, AccountCommand, GrantScope, GrantTerms, PricePlan};
pub use cloud_events::CloudEvent;
pub use credits::{Credits, Drawn, Grant};
pub use decimal::{Decimal, Rounding, RoundingMode};
pub use error::Error;
pub use event::{Event, Message, UsageEvent};
pub use meter::{Group, Meter};
pub use output::{
    Alert, Conflict, CountedUsage, Line, LineKind, OffsetRange, Origin, Reject, RejectReason, Statement, StatementKind,
};
pub use pipeline::{Metered, Metering};
pub use plan::{Charge, Plan};
pub use price::{Adjustments, Blocks, Item, Percentage, Price, Quantity, Tier};
pub use schedule::{Schedule, Unit};
pub use streams_dsl::Zone;
pub use thresholds::{Levels, Threshold};
pub use time::Time;

/// The Rust blocks of the guide's chapters, as doctests.
#[cfg(doctest)]
#[doc = include_str!("../.docs/guide/src/metering.md")]
#[doc = include_str!("../.docs/guide/src/metering-usage.md")]
#[doc = include_str!("../.docs/guide/src/metering-operations.md")]
#[doc = include_str!("../.docs/guide/src/metering-plans.md")]
#[doc = include_str!("../.docs/guide/src/metering-bills.md")]
#[doc = include_str!("../.docs/guide/src/metering-changes.md")]
#[doc = include_str!("../.docs/guide/src/metering-history.md")]
#[doc = include_str!("../.docs/guide/src/metering-api.md")]
#[doc = include_str!("../.docs/guide/src/metering-recovery.md")]
pub struct Guide;
