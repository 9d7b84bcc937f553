//! Simulates a crash and restart in the test driver.

use std::sync::Arc;

use streams_state::{StoreSpec, TaskState};

use super::driver::TopologyTestDriver;
use super::shell::MemoryShell;
use crate::TaskId;
use crate::error::ProcessResult;
use crate::processor::ErrorHandlers;
use crate::query::QueryRegistry;
use crate::runtime::{CoreParts, GroupIdentity, RuntimeSettings, StreamThreadCore};
use crate::stores::GlobalStores;
use crate::topics::Topics;
use crate::topology::{Topology, TopologyPlan};

/// Everything needed to start each incarnation of the driver's process.
pub(super) struct ProcessSeed {
    pub(super) application_id: String,
    pub(super) settings: RuntimeSettings,
    pub(super) topology: Arc<Topology>,
    pub(super) plan: Arc<TopologyPlan>,
    pub(super) topics: Arc<Topics>,
    pub(super) handlers: Arc<ErrorHandlers>,
    pub(super) globals: Arc<GlobalStores>,
    pub(super) tasks: Vec<TaskId>,
    pub(super) queries: Arc<QueryRegistry>,
}

impl ProcessSeed {
    /// Returns the components of a core whose tasks have no local state.
    pub(super) fn parts(&self) -> CoreParts {
        let opener = |task: TaskId, specs: Vec<StoreSpec>| TaskState::in_memory(&task.to_string(), specs);
        CoreParts {
            settings: self.settings.clone(),
            topology: Arc::clone(&self.topology),
            plan: Arc::clone(&self.plan),
            topics: Arc::clone(&self.topics),
            handlers: Arc::clone(&self.handlers),
            globals: Arc::clone(&self.globals),
            opener: Box::new(opener),
            kept: Arc::default(),
            queries: Arc::clone(&self.queries),
        }
    }

    /// Creates a process with all tasks assigned. Its first effects have not been executed yet.
    pub(super) fn start(&self, now_ms: i64) -> (StreamThreadCore, MemoryShell) {
        let mut core = StreamThreadCore::new(self.parts(), now_ms);
        let group = GroupIdentity {
            member_id: "driver".to_owned(),
            member_epoch: 1,
        };
        core.on_assigned(group, self.tasks.iter().copied());
        (core, MemoryShell::new(&format!("{}-driver-1", self.application_id)))
    }
}

impl TopologyTestDriver {
    /// Simulates a crash and a restart on another host: topics and committed offsets survive, local state does not.
    /// Stores are restored from their changelogs, operator clocks come from the commits, and uncommitted input is
    /// reprocessed. Global stores and the wall clock are unchanged.
    ///
    /// Not in Java, whose driver cannot restart.
    ///
    /// # Errors
    /// Fails if the topology cannot restart or fails while reprocessing.
    pub fn restart(&mut self) -> ProcessResult {
        (self.core, self.shell) = self.process.start(self.now_ms);
        self.run_until_idle()
    }
}
