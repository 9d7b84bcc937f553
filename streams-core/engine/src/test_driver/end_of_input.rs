//! What a run over files does at their end: it closes the windows, and reports the records that are in no result.

use super::TopologyTestDriver;
use crate::dead_letters::DropReason;
use crate::error::ProcessResult;
use crate::metrics::drops::DroppedRecords;
use crate::runtime::GlobalCore;
use crate::topology::SubtopologyPlan;

/// The numbers of records that are in no result.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LeftOut {
    /// They were dropped, and no `late` stream has handled them.
    pub dropped: u64,
    /// They found no match in an inner join. Joins of two streams count only after [`count_unmatched`].
    pub unmatched: u64,
    /// No branch of a `split` has taken them.
    pub unbranched: u64,
}

/// Makes inner joins of streams count the records that they leave out, until the driver restarts.
pub fn count_unmatched(driver: &mut TopologyTestDriver) {
    driver.core.count_unmatched();
}

/// Returns the numbers of records that are in no result.
#[must_use]
pub fn left_out(driver: &TopologyTestDriver) -> LeftOut {
    let counters = driver.counted_by_tasks();
    let mut dropped = driver.global.as_ref().map_or(0, GlobalCore::dropped_records);
    for (reason, records) in DroppedRecords::by_reason(&counters) {
        // A newer version of such a row is in the result.
        if reason != DropReason::Outdated.name() {
            dropped += records;
        }
    }
    LeftOut {
        dropped,
        unmatched: counters.unmatched_records,
        unbranched: counters.unbranched_records,
    }
}

/// Emits what windows, `suppress` and joins still hold, upstream first. No timer of a processor fires, and no row expires.
/// The driver must get no more input.
///
/// # Errors
/// Fails if the topology fails.
pub fn close_windows(driver: &mut TopologyTestDriver) -> ProcessResult {
    let plan = std::sync::Arc::clone(&driver.process.plan);
    let mut open = Vec::from_iter(&plan.subtopologies);
    while !open.is_empty() {
        let is_first = |reader: &&SubtopologyPlan| !open.iter().any(|writer| feeds(writer, reader));
        // On a cycle, the one that was defined first goes first.
        let next = open.remove(open.iter().position(is_first).unwrap_or(0));
        driver.core.close_windows(next.id)?;
        driver.run_until_idle()?;
    }
    Ok(())
}

fn feeds(writer: &SubtopologyPlan, reader: &SubtopologyPlan) -> bool {
    let mut written = writer.sink_topics.iter().chain(&writer.repartition_sinks);
    writer.id != reader.id && written.any(|topic| reader.source_topics.contains_key(topic))
}
