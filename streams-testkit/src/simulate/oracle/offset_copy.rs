//! Checks that the copy of the offsets could replace the group's.

use streams_core::codec::CommitMetadata;
use streams_core::codec::offset_copy::{CopyReader, topic_name};

use super::history;
use crate::simulate::scenario::APPLICATION_ID;
use crate::simulate::world::World;

/// This entry says that a task remembers losses, and only holds a redrive back. It ends with the wall clock or a restart, possibly
/// in an epoch that writes no copy. So the copy may have it for longer, but must not lack it.
const AWAITS_COPIES: &str = "pass:pending";

/// Returns the first difference between the committed offsets and their copy.
pub(in crate::simulate) fn copy_differs(world: &World<'_>) -> Option<String> {
    world.scenario.is_transactional().then_some(())?;
    let mut reader = CopyReader::default();
    let read = history(world, &topic_name(APPLICATION_ID))
        .into_iter()
        .try_for_each(|(_, record)| reader.read(&record.key.unwrap_or_default(), &record.value.unwrap_or_default()));
    let copies = match read.and_then(|()| reader.finish()) {
        Ok(copies) => copies,
        Err(error) => return Some(error.to_string()),
    };
    world.source_partitions().into_iter().find_map(|at| {
        let (offset, text) = world.broker.committed(&at)?;
        // A task derives its watermark again. The other parts decide what is processed.
        let essence = |offset: i64, metadata: CommitMetadata| {
            let order = (
                metadata.processed(offset),
                metadata.progress().map(|progress| progress.time_ms),
            );
            let mut clocks = metadata.without_order().without_marks();
            clocks.entries.remove("standing");
            (offset, order, clocks)
        };
        let metadata = CommitMetadata::decode(text).unwrap_or_default();
        let copy = copies.get(&at).map(|saved| {
            let mut copied = saved.metadata();
            if !metadata.entries.contains_key(AWAITS_COPIES) {
                copied.entries.remove(AWAITS_COPIES);
            }
            essence(saved.offset, copied)
        });
        let committed = essence(*offset, metadata);
        (copy.as_ref() != Some(&committed))
            .then(|| format!("{at} is committed as {committed:?}, but its copy is {copy:?}"))
    })
}
