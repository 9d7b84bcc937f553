//! The threads that run the engine: they turn its effects into client calls, and the results into outcomes. Decisions
//! belong in the engine.
//!
//! `instance` starts and supervises the others: the stream threads in `thread`, and the threads that fill stores in
//! `restore`. `cluster` reads topic metadata for all of them.

mod cluster;
mod conditions;
mod controls;
mod failures;
mod handover;
mod hooks;
pub(crate) mod instance;
mod memory_pressure;
mod memory_quota;
mod restore;
mod safeguards;
mod state;
mod sync;
mod thread;
mod uncaught;

use streams_core_client::{clock, target};

pub(super) use cluster::admin;
pub(super) use instance::bounded_run::ranges;

pub use conditions::{Condition, ConditionKind};
pub use controls::LogLevelSetter;
pub use failures::ThreadFailure;
pub use instance::bounded_run::{RunReport, RunUntil};
pub use instance::lags::LagInfo;
pub use instance::operate::ControlHandle;
pub use instance::overview::{Overview, ThreadOverview};
pub use instance::streams::{Health, KafkaStreams, ThreadMetadata};
pub use memory_pressure::{MemoryPressure, on_memory_pressure};
pub use state::{State, StateListener};
pub use uncaught::UncaughtExceptionHandler;
