//! Lets a record that was lost after a deduplication step pass that step again when it is redriven.
//!
//! The step has recorded the id and would discard the record. So the route lists the ids that were passing.

use std::sync::Arc;

use crate::ProcessResult;
use crate::codec::reports::DEDUPLICATES_FROM;
use crate::murmur3::hash128;
use crate::processor::{OperatorTime, TaskContext};

/// The deduplication steps of a task.
#[derive(Debug, Default)]
pub(super) struct Deduplication {
    /// The store and the id's hash for each step that is forwarding the current record.
    passing: Vec<(Arc<str>, [u8; 16])>,
}

/// What a deduplication step does with an id of a redriven record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RedrivenId {
    /// It was lost after the step, and passes again.
    Passes,
    /// It belongs to a part of the record that was not lost.
    Counted,
}

impl Deduplication {
    /// Returns the number of steps that are forwarding the current record.
    pub(super) fn depth(&self) -> usize {
        self.passing.len()
    }

    /// Returns the ids of the current record, as a route lists them.
    pub(super) fn ids(&self) -> Vec<String> {
        self.passing.iter().map(|(store, hash)| entry(store, *hash)).collect()
    }
}

fn entry(store: &str, hash: [u8; 16]) -> String {
    format!("{store}/{:032x}", u128::from_be_bytes(hash))
}

/// Registers the deduplication step `node`, which accepts records up to `grace_ms` behind its clock.
pub fn add_deduplication(cx: &mut TaskContext, node: &str, clock: OperatorTime, grace_ms: i64) {
    cx.drops.routing.graph.declare_deduplication(node);
    let closed_ms = cx.closed_before_ms(clock);
    cx.add_cutoff(DEDUPLICATES_FROM, clock, move |time_ms| {
        time_ms.saturating_sub(grace_ms).max(closed_ms)
    });
}

/// Returns what the route of a redriven record decides for this serialized id, or `None` if the step decides as usual.
#[inline]
pub fn redriven_id(cx: &mut TaskContext, store: &str, id: &[u8]) -> Option<RedrivenId> {
    let (route, used) = cx.drops.routing.passing_ids()?;
    let entry = entry(store, hash128(id));
    if route.ids.contains(&entry) && !used.contains(&entry) {
        used.push(entry);
        return Some(RedrivenId::Passes);
    }
    (used.contains(&entry) || (route.only_ids && route.lists_ids_of(store))).then_some(RedrivenId::Counted)
}

/// Runs `forward` for a record that the step has let through, so that a loss downstream can name the step and the id.
///
/// # Errors
/// Returns the errors of `forward`.
pub fn forward_deduplicated(
    cx: &mut TaskContext,
    (store, id): (&Arc<str>, &[u8]),
    forward: impl FnOnce(&mut TaskContext) -> ProcessResult,
) -> ProcessResult {
    cx.drops.deduplication.passing.push((Arc::clone(store), hash128(id)));
    let result = forward(cx);
    cx.drops.deduplication.passing.pop();
    result
}
