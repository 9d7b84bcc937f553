//! The metrics of standby tasks.

use std::collections::BTreeMap;

use ::metrics::{Counter, Gauge};

use super::stores::scoped;
use super::{Labels, Total, float, float_of};
use crate::TaskId;
use crate::metrics::table;
use crate::restore::StorePosition;
use crate::runtime::CoreStatus;

/// The standbys of a stream thread.
pub(super) struct StandbyMetrics {
    thread: Labels,
    updating: Gauge,
    tasks: BTreeMap<TaskId, StandbyTask>,
}

struct StandbyTask {
    updated: Total,
    labels: Labels,
    /// The records applied in earlier incarnations of the standby; `now` counts those of the current one.
    before: u64,
    now: u64,
    lags: BTreeMap<String, Gauge>,
}

impl StandbyMetrics {
    pub(super) fn new(thread: &Labels) -> Self {
        StandbyMetrics {
            updating: thread.gauge(&table::STANDBY_UPDATING_TASKS),
            thread: thread.clone(),
            tasks: BTreeMap::new(),
        }
    }

    pub(super) fn publish(&mut self, status: &CoreStatus, stores: &BTreeMap<TaskId, Vec<StorePosition>>) {
        self.updating.set(float_of(status.standbys.len()));
        for (id, task) in &mut self.tasks {
            if !status.standbys.contains(id) {
                task.leave();
            }
        }
        for id in &status.standbys {
            let Some(stores) = stores.get(id) else { continue };
            let task = self
                .tasks
                .entry(*id)
                .or_insert_with(|| StandbyTask::new(&self.thread, *id));
            task.publish(stores);
        }
    }
}

impl StandbyTask {
    fn new(thread: &Labels, id: TaskId) -> Self {
        let labels = thread.and("task_id", &id.to_string());
        StandbyTask {
            updated: Total::new(&labels, &table::UPDATE_TOTAL),
            labels,
            before: 0,
            now: 0,
            lags: BTreeMap::new(),
        }
    }

    fn publish(&mut self, stores: &[StorePosition]) {
        if self.lags.is_empty() {
            // The standby is new or has returned.
            self.updated.again(&self.labels);
        }
        let records = stores.iter().map(|store| store.records).sum();
        if records < self.now {
            self.before += self.now;
        }
        self.now = records;
        self.updated.reach(self.before + self.now);
        for store in stores {
            let labels = &self.labels;
            let gauge = self.lags.entry(store.store.clone());
            let gauge = gauge.or_insert_with(|| scoped(labels, store.scope, &store.store).gauge(&table::STANDBY_LAG));
            gauge.set(float(u64::try_from(store.lag()).unwrap_or(0)));
        }
    }

    /// Marks the task as no longer a standby. If it returns, it resumes counting and requests its handles again.
    fn leave(&mut self) {
        for gauge in std::mem::take(&mut self.lags).values() {
            gauge.set(0.0);
        }
        self.updated.counter = Counter::noop();
        self.before += std::mem::take(&mut self.now);
    }
}
