//! Turns a broker's rejection of a batch into a rejection of single records.
//!
//! The delivery report does not identify the input record, and the transaction is lost. So the shell finds out how
//! tasks can recognize the invalid record, and the uncommitted input is processed again. The record then reaches the
//! production handler before it is sent.

use std::collections::BTreeSet;

use crate::kafka::producer::Reports;
use crate::kafka::shell::cluster::REQUEST_TIMEOUT_MS;
use crate::kafka::shell::cluster::topic_limits::LimitCache;
use crate::topics::limits::LimitSource;

/// How often in a row input is processed again because of rejections. Records that differ in each attempt are never
/// recognized.
const MAX_REPLAYS: u32 = 50;

/// The producer's settings while the invalid record of a batch is unknown. The short queue keeps a commit epoch small
/// enough to be delivered at that pace.
const ONE_RECORD_PER_BATCH: [(&str, &str); 2] = [("batch.num.messages", "1"), ("queue.buffering.max.messages", "1000")];

/// The state of the search for invalid records.
#[derive(Debug, Default)]
pub(super) struct Rejections {
    /// Whether the next producer sends each record in a batch of its own.
    isolating: bool,
    replays: u32,
}

impl Rejections {
    /// Returns the settings that the next producer needs.
    pub(super) fn producer_settings(&self) -> &'static [(&'static str, &'static str)] {
        if self.isolating { &ONE_RECORD_PER_BATCH } else { &[] }
    }

    /// Learns from the rejected records of a flush. Returns whether processing the input again, with a new producer,
    /// will get further.
    pub(super) fn learn(&mut self, limits: &LimitCache, reports: &Reports) -> bool {
        if reports.rejected.is_empty() {
            return false;
        }
        let rows = limits.take_invalid_rows();
        let records = || reports.rejected.iter().chain(&rows);
        let topics: BTreeSet<&str> = records().map(|record| &*record.topic).collect();
        let mut learned = false;
        for topic in topics {
            let before = limits.cached(topic).settings;
            limits.refresh(&[topic], REQUEST_TIMEOUT_MS);
            learned |= limits.cached(topic).settings != before;
            learned |= limits.remember(topic, records().filter(|record| record.topic == topic));
        }
        let isolate = !learned && !self.isolating && reports.rejected.iter().any(|record| record.is_suspect());
        self.isolating = isolate;
        self.replays += 1;
        (learned || isolate) && self.replays <= MAX_REPLAYS
    }

    /// Notes a flush without failures. Returns whether the producer must be replaced by one with the usual batches.
    pub(super) fn delivered(&mut self) -> bool {
        std::mem::take(self).isolating
    }
}
