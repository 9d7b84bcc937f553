//! Additional outputs of a processor, each with its own key and value types.

use std::marker::PhantomData;

use super::{ForwardFailed, ProcessorContext};
use crate::Record;
use crate::error::{BoxError, Error, TopologyError};
use crate::processor::dropped::serdes::bytes_by_type;

/// Names an additional output of a processor, with keys `K` and values `V`. The processor writes to it with
/// [`ProcessorContext::forward_side`], and the DSL's `KStream::side_output` reads it. Flink: `OutputTag`.
pub struct SideOutput<K, V> {
    name: &'static str,
    types: PhantomData<fn(K, V)>,
}

impl<K, V> SideOutput<K, V> {
    /// Creates a side output. Its name must be unique within the processor.
    #[must_use]
    pub const fn new(name: &'static str) -> Self {
        SideOutput {
            name,
            types: PhantomData,
        }
    }

    /// Returns the name.
    #[must_use]
    pub fn name(&self) -> &'static str {
        self.name
    }
}

impl<KOut, VOut> ProcessorContext<'_, KOut, VOut> {
    /// Forwards a record to the readers of a side output, and returns when they are done.
    ///
    /// # Errors
    /// When a reader fails, or when there is none: the record would be lost. Both stop the thread.
    pub fn forward_side<K: 'static, V: 'static>(
        &mut self,
        output: &SideOutput<K, V>,
        record: Record<'_, K, V>,
    ) -> Result<(), BoxError> {
        let named = self.node.side_children.iter().filter(|(name, _)| *name == output.name);
        let mut readers = named.filter_map(|(_, child)| child.typed::<K, V>()).peekable();
        let forwarded = match readers.peek() {
            Some(_) => self.send(record, bytes_by_type, |cx| {
                readers.try_for_each(|child| child.process(cx, record))
            }),
            None => Err(Box::new(Error::from(TopologyError::Invalid(format!(
                "the side output `{}` of {} is not read by any node; call `side_output` on the processor's stream",
                output.name, self.node.name
            ))))),
        };
        Ok(forwarded.map_err(|error| {
            self.failure.get_or_insert(error);
            ForwardFailed
        })?)
    }
}
