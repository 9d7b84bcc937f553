//! Reads the counts of drops and problems that tasks commit with their offsets.

use super::{InspectError, Inspector};
use crate::codec::CommitMetadata;
use crate::inspect::committed_drops;
use crate::kafka::group::offsets_so_far;
use crate::metrics::{DroppedRecords, ProblemCount, problem_count, sum_problems};

impl Inspector {
    /// Returns the records that the application's tasks have dropped, by reason, as of their last commits; `None` if
    /// the group has no committed offsets. No instance has to be running. Drops of global tables and of the reason
    /// `refused` belong to no task's commit; `Health::overview` has them.
    ///
    /// # Errors
    /// Fails if the group's offsets cannot be read.
    pub fn dropped_records(&self) -> Result<Option<Vec<DroppedRecords>>, InspectError> {
        let offsets = offsets_so_far(&self.clients.target)?;
        let metadata = offsets
            .iter()
            .filter_map(|offset| CommitMetadata::decode(&offset.metadata).ok());
        Ok((!offsets.is_empty()).then(|| committed_drops(metadata)))
    }

    /// Returns the problems that the application's tasks have reported, as of their last commits.
    ///
    /// # Errors
    /// Fails if the group's offsets cannot be read.
    pub fn problems(&self, now_ms: i64) -> Result<Vec<ProblemCount>, InspectError> {
        let mut all = CommitMetadata::default();
        for offset in offsets_so_far(&self.clients.target)? {
            all.merge_entries(&CommitMetadata::decode(&offset.metadata).unwrap_or_default());
        }
        let counts = all.problem_counts();
        Ok(sum_problems(counts.map(|(name, count, last_ms)| {
            problem_count(name, count, last_ms, now_ms)
        })))
    }
}
