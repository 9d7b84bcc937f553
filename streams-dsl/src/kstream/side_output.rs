//! `side_output`: an additional output of a processor as a stream.

use std::rc::Rc;
use std::sync::Arc;

use streams_core::processor::{AnyNode, NodeBuilder, SideOutput};

use super::{KStream, Keys};
use crate::graph::Processor;
use crate::names::NameKind;
use crate::node::{Parts, PassThrough};

impl<K: 'static, V: 'static> KStream<K, V> {
    /// Returns the records that a processor forwards to `output`. Call it on the stream that `process` or `process_values`
    /// returned. The records can have any key, so grouping or joining them causes a repartition.
    ///
    /// Writing to a side output for which this was never called stops the thread, because the record would be lost. If the
    /// returned stream has no further step, its records are discarded without an error.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// const REFUSED: SideOutput<String, String> = SideOutput::new("refused");
    /// struct Limit;
    /// impl Processor<String, i64, String, i64> for Limit {
    ///     fn process(&mut self, cx: &mut ProcessorContext<'_, String, i64>, record: Record<'_, String, i64>) -> Result<(), BoxError> {
    ///         match *record.value {
    ///             ..=100 => Ok(cx.forward(record)?),
    ///             amount => cx.forward_side(&REFUSED, record.with_value(&format!("{amount} is over the limit"))),
    ///         }
    ///     }
    /// }
    /// run(|b| {
    ///     let accepted = b.stream::<String, i64>("charges").process(|| Limit);
    ///     accepted.to("accepted");
    ///     accepted.side_output(&REFUSED).to("refused");
    /// })
    /// .pipe("charges", [("a", 5, at(0)), ("b", 500, at(1))])
    /// .gives("accepted", [("a", 5, at(0))])
    /// .gives("refused", [("b", "500 is over the limit", at(1))]);
    /// ```
    ///
    /// Java has no counterpart. Flink: `getSideOutput`.
    #[must_use]
    pub fn side_output<KS: 'static, VS: 'static>(&self, output: &SideOutput<KS, VS>) -> KStream<KS, VS> {
        let output = output.name();
        let factory = move |builder: &mut NodeBuilder<'_>| {
            let (name, children) = (builder.name(), builder.children::<KS, VS>()?);
            Ok(AnyNode::new::<KS, VS>(Rc::new(PassThrough(Parts { name, children }))).taking_side_output(output))
        };
        let node = self.builder.with(|graph| {
            if !graph.node(self.node).is_some_and(|node| node.flags.is_processor) {
                graph.found(format!("the side output `{output}` must be read from the stream that `process` or `process_values` returned"));
            }
            let name = graph.names.node(NameKind::SideOutput, None);
            let node = graph.add(name, &[self.node], Processor::stateless(Arc::new(factory)));
            if let Some(added) = graph.node_mut(node) {
                // A repartition downstream cannot move above the node that gives its records their types.
                added.flags.key_changing = true;
            }
            node
        });
        self.at(node, Keys::Changed, None)
    }
}
