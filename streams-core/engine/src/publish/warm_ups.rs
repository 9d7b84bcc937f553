//! The metrics of standby tasks that have not caught up.

use std::collections::BTreeMap;

use ::metrics::Gauge;

use super::{Labels, float, float_of};
use crate::TaskId;
use crate::metrics::{RecordingLevel, table};
use crate::operations::WarmUp;

/// The warm-ups of a thread.
pub struct WarmUpMetrics {
    thread: Labels,
    count: Gauge,
    stalled: Gauge,
    /// The restored offsets, the remaining offsets and the remaining time.
    tasks: BTreeMap<TaskId, [Gauge; 3]>,
}

impl WarmUpMetrics {
    /// Registers the thread's metrics.
    #[must_use]
    pub fn new(level: RecordingLevel, thread_id: &str) -> Self {
        let thread = Labels::new(level, &[("thread_id", thread_id)]);
        WarmUpMetrics {
            count: thread.gauge(&table::WARM_UP_TASKS),
            stalled: thread.gauge(&table::STALLED_WARM_UP_TASKS),
            thread,
            tasks: BTreeMap::new(),
        }
    }

    /// Publishes the current warm-ups, and releases the series of those that have ended.
    pub fn publish(&mut self, warm_ups: &[WarmUp]) {
        let stalled = warm_ups.iter().filter(|warm_up| warm_up.is_stalled);
        self.count.set(float_of(warm_ups.len()));
        self.stalled.set(float_of(stalled.count()));
        let mut ended = std::mem::take(&mut self.tasks);
        for warm_up in warm_ups {
            let gauges = ended.remove(&warm_up.task).unwrap_or_else(|| {
                let labels = self.thread.and("task_id", &warm_up.task.to_string());
                let metrics = [table::WARM_UP_RESTORED, table::WARM_UP_REMAINING, table::WARM_UP_LEFT];
                metrics.map(|metric| labels.gauge(&metric))
            });
            let [restored, remaining, left] = &gauges;
            restored.set(float(warm_up.restored));
            remaining.set(warm_up.remaining.map_or(-1.0, float));
            left.set(warm_up.left_ms.map_or(-1.0, |left_ms| float(left_ms) / 1_000.0));
            self.tasks.insert(warm_up.task, gauges);
        }
        ended.values().flatten().for_each(|gauge| gauge.set(0.0));
    }
}
