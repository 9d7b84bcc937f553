//! Detects rows without offsets: the group's offsets are missing, so the inputs would be counted again on top of the
//! state restored from the changelog.

use std::ops::Bound;

use streams_state::{Direction, KeyValueStore, StateError, TaskState};

use crate::TaskId;
use crate::error::{Error, ProcessResult};
use crate::task::TaskInput;
use crate::topology::SubtopologyPlan;

/// Rejects a task whose restored stores have rows although the group has no offset for any of its inputs. Under
/// exactly-once, changelog rows are committed together with offsets, so the offsets once existed: they expired with the
/// group, or the group was deleted. State that records its own input offsets was compared with them earlier.
///
/// # Errors
/// Fails in that case, or if a store cannot be read.
pub(super) fn check_rows(
    id: TaskId,
    plan: &SubtopologyPlan,
    state: &mut TaskState,
    inputs: &[TaskInput],
    start_over: impl Fn() -> String,
) -> ProcessResult {
    if inputs.iter().any(|input| input.committed.is_some()) {
        return Ok(());
    }
    for changelog in &plan.changelogs {
        // A source topic's rows do not depend on commits, and it is restored up to the committed offset.
        let is_input = plan.source_topics.contains_key(&changelog.topic.name);
        if !is_input && has_rows(state, &changelog.store).map_err(|source| Error::state(id, source))? {
            let topics: Vec<_> = inputs.iter().map(|input| input.topic_partition.to_string()).collect();
            let reason = format!(
                "its changelog {} has rows, and the group has no committed offset of {}: the group was deleted or its offsets expired, so input would be counted twice. To continue, stop all instances and set the group's offsets to where the application was. {}",
                changelog.topic.name,
                topics.join(", "),
                start_over()
            );
            return Err(Box::new(Error::TaskCorrupted {
                task: id,
                store: changelog.store.to_string(),
                reason,
            }));
        }
    }
    Ok(())
}

fn has_rows(state: &mut TaskState, store: &str) -> Result<bool, StateError> {
    let Some(id) = state.store_id(store) else {
        return Ok(false);
    };
    let mut rows = state
        .view(id)?
        .range(Bound::Unbounded, Bound::Unbounded, Direction::Forward)?;
    Ok(rows.next_row()?.is_some())
}
