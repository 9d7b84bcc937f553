//! Lets a record that failed after a deduplication step pass that step again when it is redriven.
//!
//! The step has recorded the id and would discard the record. So the dead-letter record lists the ids that were passing, and
//! `streams dlq redrive --bypass-deduplication` sends that list back with the record.

use std::sync::Arc;

use crate::codec::reports::DEDUPLICATES_FROM;
use crate::dead_letters::deduplication::{BYPASS_HEADER, DEDUPLICATED_HEADER, listed};
use crate::dead_letters::generation::{GENERATION_HEADER, RESTORE_HEADER};
use crate::murmur3::hash128;
use crate::processor::{OperatorTime, TaskContext};
use crate::{Headers, ProcessResult, Record};

/// The deduplication steps of a task.
#[derive(Debug, Default)]
pub(super) struct Deduplication {
    has_steps: bool,
    /// The store and the id's hash for each step that is forwarding the current record.
    passing: Vec<(Arc<str>, [u8; 16])>,
    /// The input record that is being let through, and the ids that it has used. Each id passes once.
    bypassed: Option<((Arc<str>, i64), Vec<String>)>,
}

impl Deduplication {
    /// Returns the number of steps that are forwarding the current record.
    pub(super) fn depth(&self) -> usize {
        self.passing.len()
    }
}

fn entry(store: &str, hash: [u8; 16]) -> String {
    format!("{store}/{:032x}", u128::from_be_bytes(hash))
}

impl TaskContext {
    /// Returns the headers of the current input record as error handlers and dead-letter records get them.
    #[must_use]
    pub(crate) fn headers_of_failed_record(&self) -> Headers {
        let mut headers = self.current.headers.clone();
        let Deduplication { has_steps, passing, .. } = &self.drops.deduplication;
        if *has_steps {
            let ids: Vec<String> = passing.iter().map(|(store, hash)| entry(store, *hash)).collect();
            headers.remove(BYPASS_HEADER);
            headers.remove(DEDUPLICATED_HEADER);
            headers.add(DEDUPLICATED_HEADER, Some(ids.join(" ").as_bytes()));
        }
        headers.remove(RESTORE_HEADER);
        if let Some(marks) = self.restore {
            headers.add(RESTORE_HEADER, Some(marks.restored_ms.to_string().as_bytes()));
        }
        headers.remove(GENERATION_HEADER);
        if self.current.generation() != 0 {
            headers.add(
                GENERATION_HEADER,
                Some(self.current.generation().to_string().as_bytes()),
            );
        }
        headers
    }
}

/// Registers a deduplication step that accepts records up to `grace_ms` behind its clock.
pub fn add_deduplication(cx: &mut TaskContext, clock: OperatorTime, grace_ms: i64) {
    cx.drops.deduplication.has_steps = true;
    let closed_ms = cx.closed_before_ms(clock);
    cx.add_cutoff(DEDUPLICATES_FROM, clock, move |time_ms| {
        time_ms.saturating_sub(grace_ms).max(closed_ms)
    });
}

/// Returns whether the current input record was redriven with permission for this serialized id to pass the step.
pub fn bypasses_deduplication(cx: &mut TaskContext, store: &str, id: &[u8]) -> bool {
    let Some(mut allowed) = listed(&cx.current.headers, BYPASS_HEADER) else {
        return false;
    };
    let (entry, any) = (entry(store, hash128(id)), format!("{store}/*"));
    if !allowed.any(|allowed| allowed == entry || allowed == any) {
        return false;
    }
    let input = (Arc::clone(&cx.current.topic), cx.current.offset);
    let bypassed = &mut cx.drops.deduplication.bypassed;
    bypassed.take_if(|(earlier, _)| *earlier != input);
    let (_, used) = bypassed.get_or_insert((input, Vec::new()));
    let is_first = !used.contains(&entry);
    used.push(entry);
    is_first
}

/// Runs `forward` for a record that the step has let through, so that a failure downstream can name the step and the id.
///
/// # Errors
/// Returns the errors of `forward`.
pub fn forward_deduplicated<K, V>(
    cx: &mut TaskContext,
    (store, id): (&Arc<str>, &[u8]),
    record: Record<'_, K, V>,
    forward: impl FnOnce(&mut TaskContext, Record<'_, K, V>) -> ProcessResult,
) -> ProcessResult {
    let stripped = record.headers.last(BYPASS_HEADER).map(|_| {
        let mut headers = record.headers.clone();
        headers.remove(BYPASS_HEADER);
        headers
    });
    cx.drops.deduplication.passing.push((Arc::clone(store), hash128(id)));
    let result = forward(cx, record.with_headers(stripped.as_ref().unwrap_or(record.headers)));
    cx.drops.deduplication.passing.pop();
    result
}
