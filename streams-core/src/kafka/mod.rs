//! The shell over librdkafka: the only part that knows sockets, threads and a clock.
//!
//! [`consumer`], [`producer`] and [`admin`] are thin and safe; `ffi` below them is the only place with `unsafe`.
//! What should happen when something goes wrong is a table in [`errors`], not an `if` here. `group` is the membership
//! over a connection of its own, secured by [`security`], `shell` runs the core on threads.

pub mod admin;
mod applications;
mod at_time;
mod client_log;
pub mod consumer;
mod deadline;
pub mod defaults;
pub mod errors;
mod ffi;
pub mod group;
pub mod inspect;
mod mapper;
pub mod migrate;
pub mod producer;
pub mod properties;
pub mod redrive;
mod reprocess;
pub mod reset;
pub mod reshard;
pub mod security;
mod shell;
mod tally;
pub mod upgrade;

pub use crate::restore::{StandbyUpdateListener, StateRestoreListener, StorePosition};
pub use crate::runtime::StreamThreadExceptionResponse;
pub use crate::runtime::SuspendReason;
pub use applications::Applications;
pub use mapper::AsyncMapper;
pub use reprocess::{InputPart, Reprocess, ReprocessPreview, ReprocessWarning};
pub use shell::{Health, KafkaStreams, LagInfo, State, StateListener, ThreadMetadata, UncaughtExceptionHandler};
pub use shell::{LogLevelSetter, Operator, Overview, RunReport, RunUntil, ThreadFailure, ThreadOverview};
