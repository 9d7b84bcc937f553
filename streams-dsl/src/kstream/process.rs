//! `process`: user processors, with stores and punctuation.

use std::sync::Arc;

use streams_core::processor::{NodeBuilder, Processor, ProcessorNode, ProcessorSupplier};

use super::{KStream, Keys};
use crate::config::Connect;
use crate::graph;
use crate::names::NameKind;

impl<K: 'static, V: 'static> KStream<K, V> {
    /// Runs a typed processor for each record, with access to stores, schedules and forwarding. `supplier` creates one
    /// processor per task. The result may have different keys, so grouping or joining it sends it through a repartition
    /// topic.
    ///
    /// ```
    /// use streams_dsl::{BoxError, Processor, ProcessorContext, Record, StreamsBuilder};
    /// struct Twice;
    /// impl Processor<String, i64, String, i64> for Twice {
    ///     fn process(&mut self, cx: &mut ProcessorContext<'_, String, i64>, record: Record<'_, String, i64>) -> Result<(), BoxError> {
    ///         cx.forward(record)?;
    ///         Ok(cx.forward(record)?)
    ///     }
    /// }
    /// let builder = StreamsBuilder::new();
    /// builder.stream::<String, i64>("in").process(|| Twice).to("out");
    /// assert!(builder.build()?.describe().contains("KSTREAM-PROCESSOR-0000000001"));
    /// # Ok::<(), streams_dsl::TopologyError>(())
    /// ```
    ///
    /// A processor with a punctuation:
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// /// Counts records and emits the count every ten seconds of stream time. The field resets to 0 after an abort,
    /// /// a crash or a task migration, so keep a count that matters in a store.
    /// #[derive(Default)]
    /// struct Count(i64);
    ///
    /// impl Processor<String, i64, String, i64> for Count {
    ///     fn init(&mut self, cx: &mut ProcessorContext<'_, String, i64>) -> Result<(), BoxError> {
    ///         cx.schedule_every(10 * SECOND, PunctuationType::StreamTime);
    ///         Ok(())
    ///     }
    ///
    ///     fn process(
    ///         &mut self,
    ///         _cx: &mut ProcessorContext<'_, String, i64>,
    ///         _record: Record<'_, String, i64>,
    ///     ) -> Result<(), BoxError> {
    ///         self.0 += 1;
    ///         Ok(())
    ///     }
    ///
    ///     fn punctuate(
    ///         &mut self,
    ///         cx: &mut ProcessorContext<'_, String, i64>,
    ///         _id: PunctuatorId,
    ///         timestamp_ms: i64,
    ///     ) -> Result<(), BoxError> {
    ///         let (key, count) = ("records".to_owned(), self.0);
    ///         Ok(cx.forward(Record::new(&key, &count, timestamp_ms))?)
    ///     }
    /// }
    ///
    /// run(|b| b.stream::<String, i64>("in").process(Count::default).to("out"))
    ///     .pipe("in", [("a", 1, at(1_000)), ("a", 1, at(2_000)), ("a", 1, at(12_000))])
    ///     .gives("out", [("records", 2, at(10_000))]);
    /// ```
    ///
    /// Java counterpart: `KStream.process`.
    pub fn process<P, K2: 'static, V2: 'static>(&self, supplier: impl ProcessorSupplier<P>) -> KStream<K2, V2>
    where
        P: Processor<K, V, K2, V2>,
    {
        self.process_with(supplier, Connect::default())
    }

    /// Like [`process`](Self::process), but connected to stores that were added to the builder.
    pub fn process_with<P, K2: 'static, V2: 'static>(
        &self,
        supplier: impl ProcessorSupplier<P>,
        connect: Connect,
    ) -> KStream<K2, V2>
    where
        P: Processor<K, V, K2, V2>,
    {
        let factory = Arc::new(move |builder: &mut NodeBuilder<'_>| {
            ProcessorNode::<P, K2, V2>::build::<K, V>(builder, supplier.get())
        });
        let stores = connect.stores.iter().map(|store| store.as_str().into()).collect();
        let node = self.builder.with(|graph| {
            let name = graph
                .names
                .node_unless_given(NameKind::Process, connect.name.as_deref());
            let timing = graph::Timing::of_processor(connect.delay());
            let node = graph.add(name, &[self.node], graph::Processor::using(factory, stores, timing));
            if let Some(added) = graph.node_mut(node) {
                added.flags.is_processor = true;
                // A downstream repartition cannot move above this node, because its records have the types produced
                // here (KAFKA-19668).
                added.flags.key_changing = true;
            }
            node
        });
        self.at(node, Keys::Changed, None)
    }
}
