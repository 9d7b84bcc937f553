//! The state that the handles and the threads of an instance share.

use std::collections::BTreeMap;
use std::sync::mpsc::{Receiver, Sender};
use std::sync::{Arc, Mutex};
use std::thread::JoinHandle;

use streams_state::StateDirectory;
use tokio::sync::watch;

use super::calls::CallRuntime;
use super::replicas::ReplicaWatch;
use super::rolling::HistoryWatch;
use crate::TopicPartition;
use crate::config::StreamsConfig;
use crate::error::Error;
use crate::kafka::shell::cluster::inputs::InputTopics;
use crate::kafka::shell::controls::Controlled;
use crate::kafka::shell::handover::Moves;
use crate::kafka::shell::memory_quota::MemoryQuotas;
use crate::kafka::shell::restore::global::GlobalThread;
use crate::kafka::shell::restore::snapshots::{SnapshotTotals, Snapshots, SnapshotsEnd};
use crate::kafka::shell::state::State;
use crate::kafka::shell::state::StateListener;
use crate::kafka::shell::thread::{Shared, ThreadEvent};
use crate::kafka::shell::uncaught::Uncaught;
use crate::processor::ErrorHandlers;
use crate::query::{LocalStores, QueryRegistry};
use crate::restore::RestoreListeners;
use crate::snapshots::SnapshotStore;
use crate::topology::{Topology, TopologyPlan};

pub(super) struct Inner {
    pub(super) topology: Arc<Topology>,
    pub(super) plan: Arc<TopologyPlan>,
    /// Both with the topics that match the patterns.
    pub(super) inputs: Arc<InputTopics>,
    pub(super) config: StreamsConfig,
    pub(super) handlers: Mutex<Arc<ErrorHandlers>>,
    pub(super) listener: Mutex<Option<Arc<StateListener>>>,
    pub(super) restore_listeners: Mutex<RestoreListeners>,
    pub(super) snapshot_store: Mutex<Option<Arc<dyn SnapshotStore>>>,
    pub(super) snapshot_totals: Arc<SnapshotTotals>,
    pub(super) state: watch::Sender<State>,
    pub(super) running: Mutex<Running>,
    pub(super) error: Mutex<Option<Arc<Error>>>,
    pub(super) uncaught: Arc<Uncaught>,
    /// The number of stream threads that share the memory.
    pub(super) shares: Arc<MemoryQuotas>,
    /// The registry of local stores for interactive queries.
    pub(super) queries: Arc<QueryRegistry>,
    pub(super) stores: std::sync::OnceLock<Arc<LocalStores>>,
    /// The settings that operators have changed at run time.
    pub(super) controlled: Arc<Controlled>,
    pub(super) moves: Arc<Moves>,
    pub(super) calls: Arc<CallRuntime>,
    /// Whether a rolling deploy may change the topology.
    pub(super) rolling_deploys: std::sync::atomic::AtomicBool,
    pub(super) deploy_check: std::sync::OnceLock<crate::kafka::app_defaults::DeployCheck>,
    /// The end offsets of a bounded run.
    pub(super) ends: std::sync::OnceLock<Arc<BTreeMap<TopicPartition, i64>>>,
    /// In log-time order: the time up to which a bounded run fires timers.
    pub(super) end_time_ms: std::sync::OnceLock<i64>,
    /// This instance's counters at the time the end offsets were reached.
    pub(super) finished: Mutex<Option<crate::processor::TaskCounters>>,
}

#[derive(Default)]
pub(super) struct Running {
    /// The start has succeeded.
    pub(super) started: bool,
    /// The session timeout to request in a classic group, instead of the default.
    pub(super) short_session_ms: Option<i32>,
    /// The stream threads by number, from 1.
    pub(super) threads: BTreeMap<usize, ThreadHandle>,
    /// The channel to the supervisor.
    pub(super) orders: Option<Sender<ThreadEvent>>,
    pub(super) global: Option<GlobalThread>,
    pub(super) directory: Option<Arc<StateDirectory>>,
    pub(super) supervisor: Option<JoinHandle<()>>,
    pub(super) replicas: Option<ReplicaWatch>,
    pub(super) deploys: Option<HistoryWatch>,
    /// Disconnects when the thread that watches for the end of the inputs has closed its client.
    pub(super) end_watch: Option<Receiver<()>>,
    pub(super) snapshots: Option<(Arc<Snapshots>, SnapshotsEnd)>,
}

pub(super) struct ThreadHandle {
    pub(super) name: String,
    pub(super) shared: Arc<Shared>,
    pub(super) thread: Option<JoinHandle<()>>,
    pub(super) state: State,
    pub(super) ended: bool,
    /// The thread has exited and will be replaced.
    pub(super) replacing: bool,
    /// The thread was told to stop and will not be replaced.
    pub(super) leaving: bool,
}
