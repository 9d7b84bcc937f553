//! The statistics of a task's database, or of one of its stores.

use std::collections::BTreeMap;

use ::metrics::{Counter, Gauge};
use streams_state::{Statistic, StoreId, TaskState};

use super::stores::property_metric;
use super::{Labels, float};
use crate::metrics::table;

#[derive(Default)]
pub(super) struct DatabaseMetrics {
    /// The statistics as last published.
    told: BTreeMap<&'static str, Statistic>,
    counters: BTreeMap<&'static str, Counter>,
    gauges: BTreeMap<&'static str, Gauge>,
}

impl DatabaseMetrics {
    pub(super) fn publish(&mut self, labels: &Labels, statistics: Vec<(&'static str, Statistic)>) {
        for (name, now) in statistics {
            let Some(metric) = property_metric(name) else { continue };
            let value = match since(self.told.insert(name, now), now) {
                Statistic::Total(more) => {
                    self.counters
                        .entry(name)
                        .or_insert_with(|| labels.counter(metric))
                        .increment(more);
                    continue;
                }
                Statistic::Hits { hits, misses } => float(hits) / float((hits + misses).max(1)),
                Statistic::Milliseconds(time_ms) => time_ms,
            };
            self.gauges
                .entry(name)
                .or_insert_with(|| labels.gauge(metric))
                .set(value);
        }
    }

    /// Publishes a store's reads and block cache misses, unless it is in memory.
    pub(super) fn publish_reads(&mut self, labels: &Labels, state: &TaskState, id: StoreId) {
        let Some(counts) = state.read_counts(id) else { return };
        let totals = vec![
            (table::STORAGE_READS_TOTAL.name, Statistic::Total(counts.reads)),
            (table::BLOCK_CACHE_MISSES_TOTAL.name, Statistic::Total(counts.misses)),
            (
                table::BLOCK_CACHE_MISS_BYTES_TOTAL.name,
                Statistic::Total(counts.miss_bytes),
            ),
            (table::DISK_WAIT_TIME_TOTAL.name, Statistic::Total(counts.wait_ns)),
        ];
        self.publish(labels, totals);
    }

    /// Lets go of the series.
    pub(super) fn leave(&mut self) {
        self.counters.clear();
        std::mem::take(&mut self.gauges)
            .values()
            .for_each(|gauge| gauge.set(0.0));
    }
}

/// Returns the difference between two readings. A reopened database counts from zero.
fn since(before: Option<Statistic>, now: Statistic) -> Statistic {
    let more = |now: u64, before: u64| now.checked_sub(before).unwrap_or(now);
    match (now, before) {
        (Statistic::Total(now), Some(Statistic::Total(before))) => Statistic::Total(more(now, before)),
        (
            Statistic::Hits { hits, misses },
            Some(Statistic::Hits {
                hits: hit,
                misses: missed,
            }),
        ) => Statistic::Hits {
            hits: more(hits, hit),
            misses: more(misses, missed),
        },
        _ => now,
    }
}

#[cfg(test)]
mod tests {
    use super::Statistic::{Hits, Total};
    use super::since;

    #[test]
    fn only_what_is_new_counts_also_after_the_database_was_opened_again() {
        assert_eq!(since(None, Total(7)), Total(7));
        assert_eq!(since(Some(Total(7)), Total(9)), Total(2));
        assert_eq!(since(Some(Total(7)), Total(3)), Total(3));
        let of = |hits, misses| Hits { hits, misses };
        assert_eq!(since(Some(of(1, 9)), of(4, 10)), of(3, 1));
    }
}
