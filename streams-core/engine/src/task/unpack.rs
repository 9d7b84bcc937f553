//! Turns the fetched [packs](crate::codec::pack) of a repartition topic back into records.

use super::queue::PartitionQueue;
use crate::TaskId;
use crate::codec::pack::{is_pack, unpack_into};
use crate::error::{Error, INPUTS, ProcessResult};
use crate::fetch::PartitionBatch;

/// Returns the batch with each pack replaced by its records. No handler can skip a pack, which would lose them all.
pub(super) fn unpacked(task: TaskId, queue: &PartitionQueue, batch: PartitionBatch) -> ProcessResult<PartitionBatch> {
    if !queue.is_repartition || !batch.iter().any(|record| is_pack(&record)) {
        return Ok(batch);
    }
    let (at, store) = (&queue.topic_partition, INPUTS.to_owned());
    let corrupted = |reason| Box::new(Error::TaskCorrupted { task, store, reason });
    if queue.reorder.is_none() {
        return Err(corrupted(format!(
            "{at} has packed records, which cannot be read in arrival order. Start the previous topology with its \
             processing.order, and let it drain its repartition topics before switching"
        )));
    }
    let mut records = PartitionBatch::with_capacity(batch.partition, batch.incarnation, 0, batch.heap_bytes());
    for record in batch.iter() {
        if let Err(error) = unpack_into(&record, &mut records) {
            let offset = record.offset;
            return Err(corrupted(format!(
                "cannot read offset {offset} of {at}: {error}. Reset the application"
            )));
        }
    }
    Ok(records)
}
