//! Handles an input that was deleted and created again. Its offsets belong to the deleted topic, so they count as missing.

use crate::error::{Error, INPUTS};
use crate::runtime::core::StreamThreadCore;
use crate::runtime::slot::Slot;
use crate::runtime::status::meter::AbortReason;

/// Discards the uncommitted work and the fetched records, and starts the tasks again.
pub fn restart_for_recreated_input(core: &mut StreamThreadCore, topic: &str) {
    core.start_ups.latest_starts.retain(|at, _| *at.topic != *topic);
    core.start_ups.reset_next.retain(|at, _| *at.topic != *topic);
    core.refetch_offsets();
    core.abort_and_rebuild(AbortReason::OutOfRange);
    // A task without stores remembers only its offsets. The audit decides whether state downstream has the old records.
    for (id, slot) in &mut core.tasks {
        if let Slot::Waiting { state, .. } = slot
            && (core.plan.subtopology(id.subtopology)).is_some_and(|sub| sub.stores.is_empty())
        {
            *state = None;
        }
    }
}

/// Corrects an error about missing offsets. Setting them back, as it advises, would skip records of the new topic.
pub fn blame_recreated_input(core: &StreamThreadCore, error: &mut Error, topic: &str) {
    let guards = &core.start_ups.guards;
    if let Error::TaskCorrupted { store, reason, .. } = error
        && store == INPUTS
    {
        *reason = format!(
            "the input {topic} was deleted and created again, and the state has records of the deleted topic. If the new \
             topic repeats them, {}. If all its records are new, stop all instances, delete the state directory on every \
             host, run `kafka-consumer-groups.sh --bootstrap-server {} --group {} --topic {topic} --reset-offsets \
             --to-earliest --execute`, and start with `allow.input.replay={topic}`",
            guards.reset(&core.plan),
            guards.bootstrap,
            core.plan.application_id,
        );
    }
}
