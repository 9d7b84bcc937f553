//! Runs topologies without Kafka: the production engine with an in-memory broker and a manually advanced clock.

mod backlog;
pub(crate) mod broker;
mod computed;
mod consumer;
mod driver;
mod log;
pub(crate) mod restart;
mod shell;
mod stores;
mod typed;

#[doc(hidden)]
pub use backlog::Backlog;
#[doc(hidden)]
pub use broker::{MemoryBroker, ProducerSession, TransactionError};
#[doc(hidden)]
pub use consumer::MemoryConsumer;
pub use driver::{DriverOptions, TopologyTestDriver};
#[doc(hidden)]
pub use log::Log;
#[doc(hidden)]
pub use shell::{MemoryShell, any_partition, facts, log_record, start_of};
#[doc(hidden)]
pub use streams_core_group::test_coordinator::{ClassicCoordinator, HeldAnswer};
#[doc(hidden)]
pub use streams_core_record::__private::{LogRecord, batch_of};
pub use typed::{TestInput, TestOutput, TestRecord};
