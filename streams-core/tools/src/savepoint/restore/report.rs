//! What a restore does, for the operator.

use serde::Serialize;

use super::RestorePlan;
use crate::inspect::MovedOffset;
use crate::savepoint::cluster::{Edge, SaveCluster, partitions_of};
use crate::savepoint::layout::Layout;
use crate::savepoint::{Result, Risk, SavepointInfo};
use crate::topology::outputs_of;

/// The changes that a restore makes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct RestoreReport {
    /// The savepoint.
    pub savepoint: SavepointInfo,
    /// The id under which the application continues.
    pub application_id: String,
    /// Whether the changes were made.
    pub applied: bool,
    /// Where it continues in its inputs.
    pub offsets: Vec<MovedOffset>,
    /// The internal topics that are written from the savepoint.
    pub restored_topics: Vec<String>,
    /// The internal topics that the savepoint does not have.
    pub deleted_topics: Vec<String>,
    /// The topics that get the results since the savepoint again.
    pub repeated_outputs: Vec<String>,
    /// The savepoint that keeps the state from before the restore.
    pub replaced: Option<String>,
    /// What the operator must still do before the restore is applied.
    pub precondition: Option<String>,
    /// Further sentences for the operator.
    pub notes: Vec<String>,
    /// The ways in which the results after the restore can differ from the original ones.
    pub risks: Vec<Risk>,
    /// The ends of the outputs. The repeated results start there.
    pub repeated_from: Vec<OutputOffset>,
    /// Whether a billing service must run `reconcile` before it can start.
    pub needs_reconcile: bool,
}

/// An offset in an output partition.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct OutputOffset {
    /// The topic.
    pub topic: String,
    /// The partition.
    pub partition: i32,
    /// The offset.
    pub offset: i64,
}

pub(super) fn output_ends(cluster: &mut dyn SaveCluster, layout: &Layout) -> Result<Vec<OutputOffset>> {
    let (outputs, mut ends) = (outputs_of(&layout.topology), Vec::new());
    if outputs.is_empty() {
        return Ok(ends);
    }
    for (name, found) in cluster.describe(&Vec::from_iter(outputs.iter().map(|name| &**name)))? {
        let partitions = Vec::from_iter(partitions_of(&name, found.settings.partitions));
        for (at, offset) in cluster.list(&partitions, Edge::End)? {
            ends.push(OutputOffset {
                topic: name.clone(),
                partition: at.partition,
                offset,
            });
        }
    }
    Ok(ends)
}

impl RestorePlan<'_> {
    /// Returns what [`apply`](Self::apply) would do.
    #[must_use]
    pub fn report(&self) -> RestoreReport {
        let mut offsets = Vec::new();
        for (at, start) in &self.starts {
            offsets.push(MovedOffset {
                topic: at.topic.to_string(),
                partition: at.partition,
                from: self.group.offsets.get(at).map(|committed| committed.offset),
                to: start.offset,
            });
        }
        let mut deleted = self.current_internal_topics();
        deleted.retain(|name| !self.created.contains_key(*name));
        let (mut notes, old_id) = (Vec::new(), &self.index.application_id);
        if *old_id != self.target.application_id || self.starts.values().any(|start| start.is_renumbered) {
            notes.push(format!(
                "Make sure that the original {old_id} does not run too, or results are written twice."
            ));
        }
        RestoreReport {
            savepoint: SavepointInfo::of(self.name, &self.index),
            application_id: self.target.application_id.clone(),
            applied: false,
            offsets,
            restored_topics: self.created.keys().cloned().collect(),
            deleted_topics: deleted.into_iter().map(str::to_owned).collect(),
            repeated_outputs: self.target.outputs.clone(),
            replaced: None,
            precondition: self.check_target().err().map(|error| error.to_string()),
            notes,
            risks: self.risks(),
            repeated_from: self.output_ends.clone(),
            needs_reconcile: self.needs_reconcile(),
        }
    }
}
