//! Serializes a record that a step has created, with the serdes that the task's topics have for its types.

use std::any::Any;
use std::sync::Arc;

use super::released::RowBytes;
use crate::Record;
use crate::dead_letters::route::Bytes;
use crate::processor::{GuardedSerde, TaskContext};
use crate::serde::SharedSerde;

/// One `SharedSerde<T>` for each type that the task reads or writes.
#[derive(Debug, Default)]
pub(super) struct SerdesByType(Vec<Box<dyn Any>>);

impl SerdesByType {
    fn get<T: 'static>(&self) -> Option<&SharedSerde<T>> {
        self.0.iter().find_map(|serde| serde.downcast_ref())
    }
}

impl TaskContext {
    /// Makes a serde available for dropped records, unless its type already has one.
    pub(in crate::processor) fn add_serde<T: 'static>(&mut self, serde: &SharedSerde<T>) {
        if self.drops.serdes.get::<T>().is_none() {
            self.drops.serdes.0.push(Box::new(Arc::clone(serde)));
        }
    }
}

/// Returns the bytes of a dropped record, or `None` if a serde is missing or fails.
pub(in crate::processor) fn bytes_by_type<K: 'static, V: 'static>(
    cx: &TaskContext,
    record: Record<'_, K, V>,
) -> Option<RowBytes> {
    let (key, value) = (cx.drops.serdes.get::<K>()?, cx.drops.serdes.get::<V>()?);
    RowBytes::of(
        &cx.dead_letter_topic()?,
        &**key,
        record.key,
        &**value,
        Some(record.value),
    )
}

/// Reads a key or value that [`bytes_by_type`] has written.
pub(super) fn read_by_type<T: 'static>(cx: &TaskContext, bytes: &Option<Bytes>) -> Option<T> {
    let bytes = bytes.as_ref().map(|bytes| bytes.0.as_slice());
    let serde = cx.drops.serdes.get::<T>()?;
    serde.deserialize_guarded(&cx.dead_letter_topic()?, bytes).ok()
}
