//! The metrics of the global task: the records that it drops, and the reads of its stores.

use std::collections::BTreeMap;

use streams_state::StoreId;

use super::database::DatabaseMetrics;
use super::stores::scoped;
use super::task::dropped_totals;
use super::{Labels, Total};
use crate::dead_letters::DROP_REASONS;
use crate::metrics::{RecordingLevel, table};
use crate::processor::TaskCounters;
use crate::record::GLOBAL_TASK;
use crate::runtime::GlobalCore;
use crate::task::scope_of;

/// The counters of the thread that fills the global stores.
pub struct GlobalMetrics {
    processed: Total,
    dropped: [Total; DROP_REASONS.len()],
    labels: Labels,
    reads: BTreeMap<StoreId, (Labels, DatabaseMetrics)>,
}

impl GlobalMetrics {
    /// Registers the metrics of the global thread.
    pub fn new(thread: &str) -> Self {
        let labels = Labels::new(RecordingLevel::Info, &[("thread_id", thread)]);
        let labels = labels.and("task_id", &GLOBAL_TASK.to_string());
        GlobalMetrics {
            processed: Total::new(&labels, &table::TASK_PROCESS_TOTAL),
            dropped: dropped_totals(&labels),
            labels,
            reads: BTreeMap::new(),
        }
    }

    /// Publishes the reads of the global stores by all threads.
    pub fn publish_reads(&mut self, core: &GlobalCore) {
        let state = core.state();
        for (id, spec) in state.specs() {
            let (labels, reads) = self.reads.entry(id).or_insert_with(|| {
                let labels = scoped(&self.labels, scope_of(state, id), &spec.name);
                (labels, DatabaseMetrics::default())
            });
            reads.publish_reads(labels, state, id);
        }
    }

    /// Publishes the counts of processed and dropped records.
    pub fn publish(&mut self, counters: &TaskCounters) {
        self.processed.reach(counters.processed_records);
        for (total, dropped) in self.dropped.iter_mut().zip(counters.dropped_by) {
            total.reach(dropped);
        }
    }
}
