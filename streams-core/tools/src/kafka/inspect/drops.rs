//! Reads the drop counts that tasks commit with their offsets.

use super::{InspectError, Inspector};
use crate::codec::CommitMetadata;
use crate::inspect::committed_drops;
use crate::kafka::group::offsets_so_far;
use crate::metrics::DroppedRecords;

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
}
