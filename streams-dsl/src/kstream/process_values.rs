//! `process_values`: user processors that cannot change the key.

use std::sync::Arc;

use streams_core::processor::{FixedKey, FixedKeyProcessor, NodeBuilder, ProcessorNode, ProcessorSupplier};

use super::{KStream, Keys};
use crate::config::Connect;
use crate::graph;
use crate::names::NameKind;

impl<K: 'static, V: 'static> KStream<K, V> {
    /// Runs a processor that can change each record's value, event time and headers, but not its key. Grouping or
    /// joining the result therefore needs no repartition.
    ///
    /// `supplier` creates one processor per task. Null keys and values are passed to the processor. Its punctuators can
    /// read and write stores but cannot forward records; use [`process`](Self::process) for that.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// /// The rise since the last value of the key.
    /// struct Rise;
    /// impl FixedKeyProcessor<String, i64, i64> for Rise {
    ///     fn process(&mut self, cx: &mut FixedKeyContext<'_, String, i64>, record: FixedKeyRecord<'_, String, i64>) -> Result<(), BoxError> {
    ///         let last = cx.key_value_store::<String, i64>("last")?;
    ///         let before = last.get(cx, record.key())?.map_or(0, |row| row.value);
    ///         last.put(cx, record.key(), Some(*record.value()), record.as_record())?;
    ///         Ok(cx.forward(record.with_value(&(record.value() - before)))?)
    ///     }
    /// }
    /// run(|b| {
    ///     b.add_state_store(Stores::key_value::<String, i64>("last"));
    ///     b.stream::<String, i64>("meters").process_values_with(|| Rise, Connect::stores(["last"])).to("use")
    /// })
    /// .pipe("meters", [("a", 5, at(0)), ("a", 9, at(1))])
    /// .gives("use", [("a", 5, at(0)), ("a", 4, at(1))]);
    /// ```
    ///
    /// Java counterpart: `KStream.processValues` (KIP-820).
    pub fn process_values<P, V2: 'static>(&self, supplier: impl ProcessorSupplier<P>) -> KStream<K, V2>
    where
        P: FixedKeyProcessor<K, V, V2>,
    {
        self.process_values_with(supplier, Connect::default())
    }

    /// Runs a processor like [`process_values`](Self::process_values), with the name and stores in `connect`. The
    /// stores must be added to the builder.
    pub fn process_values_with<P, V2: 'static>(
        &self,
        supplier: impl ProcessorSupplier<P>,
        connect: Connect,
    ) -> KStream<K, V2>
    where
        P: FixedKeyProcessor<K, V, V2>,
    {
        let factory = Arc::new(move |builder: &mut NodeBuilder<'_>| {
            ProcessorNode::<FixedKey<P>, K, V2>::build::<K, V>(builder, FixedKey(supplier.get()))
        });
        let stores = connect.stores.iter().map(|store| store.as_str().into()).collect();
        let node = self.builder.with(|graph| {
            let name = graph
                .names
                .node_unless_given(NameKind::ProcessValues, connect.name.as_deref());
            let mut delay = connect.delay();
            if connect.stores.is_empty() && connect.max_delay.is_none() {
                // It has nowhere to keep a record.
                delay = graph::Delay::UpTo(0);
            }
            let timing = graph::Timing::of_processor(delay);
            let node = graph.add(name, &[self.node], graph::Processor::using(factory, stores, timing));
            if let Some(added) = graph.node_mut(node) {
                added.flags.is_processor = true;
                // This node creates new values, so a downstream repartition must not move above it (KAFKA-19668).
                added.flags.value_changing = true;
            }
            node
        });
        self.at(node, Keys::Kept(self.key.clone()), None)
    }
}
