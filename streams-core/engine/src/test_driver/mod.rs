//! Runs topologies without Kafka: the production engine with an in-memory broker and a manually advanced clock.

mod backlog;
pub(crate) mod broker;
mod computed;
mod consumer;
mod deploy;
mod driver;
mod end_of_input;
mod log;
pub(crate) mod restart;
mod shell;
mod stores;
mod typed;

pub use crate::log_record::{LogRecord, batch_of};
pub use backlog::{Backlog, process_backlog};
pub use broker::markers::{Marker, MarkerFate, MemoryTransactions};
pub use broker::repair::MemoryRepair;
pub use broker::{MemoryBroker, ProducerSession, TransactionError};
pub use computed::read_tasks;
pub use consumer::MemoryConsumer;
pub use deploy::{Deploy, OnOwed, deploy};
pub use driver::{
    DriverOptions, TopologyTestDriver, broker_of, core_of, join_misses, pass_time_to, pipe_to, planned_topology,
};
pub use end_of_input::{LeftOut, close_windows, count_unmatched, left_out};
pub use log::Log;
pub use restart::{compact_changelogs, restart_on_lasting_disk, restart_on_slow_disk};
pub use shell::{MemoryShell, any_partition, facts, log_record, start_of};
pub use stores::{ask_store, local_stores};
pub use streams_core_group::test_coordinator::{ClassicCoordinator, HeldAnswer};
pub use typed::{TestInput, TestOutput, TestRecord};
