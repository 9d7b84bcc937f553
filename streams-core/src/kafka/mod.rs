//! Runs topologies on a Kafka cluster. Start with [`KafkaStreams`].

pub mod app_defaults;
mod applications;
mod mapper;
mod reprocess;
mod shell;

#[doc(inline)]
pub use streams_core_client::{
    INTERRUPTED, StopSignal, StopSignals, admin, client_set, consumer, defaults, errors, exit_now, group, producer,
    properties, security, target,
};
#[doc(inline)]
pub use streams_core_tools::kafka::{
    appender, dropped_records, inspect, migrate, mirrored, newest_savepoint, redrive, repair, reset, reshard,
    restore_offsets, savepoint, transaction_logs, upgrade, writer,
};

#[doc(inline)]
pub use crate::restore::{StandbyUpdateListener, StateRestoreListener, StorePosition};
#[doc(inline)]
pub use crate::runtime::{StreamThreadExceptionResponse, SuspendReason};
pub use applications::Applications;
pub use mapper::AsyncMapper;
pub use reprocess::{InputPart, Reprocess, ReprocessPreview, ReprocessWarning, with_own_dead_letters};
pub use shell::instance::operate::{apply_change, control_handle};
pub use shell::instance::queries::queried_stores;
pub use shell::{Condition, ConditionKind};
pub use shell::{ControlHandle, LogLevelSetter, Overview, RunReport, RunUntil, ThreadFailure, ThreadOverview};
pub use shell::{Health, KafkaStreams, LagInfo, State, StateListener, ThreadMetadata, UncaughtExceptionHandler};
pub use shell::{MemoryPressure, on_memory_pressure};
