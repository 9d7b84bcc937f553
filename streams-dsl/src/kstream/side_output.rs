//! `side_output`: an additional output of a processor as a stream.

use std::rc::Rc;
use std::sync::Arc;

use streams_core::processor::{
    AnyNode, Children, Downstream, DropReason, Loss, NodeBuilder, RowBytes, SideOutput, TaskContext, forward_released,
    lose,
};
use streams_core::serde::SharedSerde;
use streams_core::{ProcessResult, Record};

use super::{KStream, Keys};
use crate::graph::Processor;
use crate::names::NameKind;
use crate::node::{Parts, PassThrough};

impl<K: 'static, V: 'static> KStream<K, V> {
    /// Returns the records that a processor forwards to `output`. Call it on the stream that `process` or `process_values`
    /// returned. The records can have any key, so grouping or joining them causes a repartition.
    ///
    /// Writing to a side output for which this was never called stops the thread, because the record would be lost. If the
    /// returned stream reaches no topic, store or processor, its records are dropped records. `for_each` discards them.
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
        self.side_output_with(output, WhenUnread::DropInput)
    }

    pub(crate) fn side_output_with<KS: 'static, VS: 'static>(
        &self,
        output: &SideOutput<KS, VS>,
        when_unread: WhenUnread<KS, VS>,
    ) -> KStream<KS, VS> {
        let (output, when_unread) = (output.name(), Arc::new(when_unread));
        let factory = move |builder: &mut NodeBuilder<'_>| {
            let (name, children) = (builder.name(), builder.children::<KS, VS>()?);
            let node = if children.are_read() {
                AnyNode::new::<KS, VS>(Rc::new(PassThrough(Parts { name, children })))
            } else {
                let when_unread = Arc::clone(&when_unread);
                AnyNode::new::<KS, VS>(Rc::new(Unread {
                    output,
                    children,
                    when_unread,
                }))
            };
            Ok(node.taking_side_output(output))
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

/// What becomes of the records of a side output that nothing reads.
pub enum WhenUnread<K, V> {
    /// They are optional, and are discarded.
    Discard,
    /// The input record that caused each is a dropped record.
    DropInput,
    /// Each is a dropped record, with these serdes.
    Drop(SharedSerde<K>, SharedSerde<V>),
}

struct Unread<K, V> {
    output: &'static str,
    /// They may still have effects, as `peek` does.
    children: Children<K, V>,
    when_unread: Arc<WhenUnread<K, V>>,
}

impl<K: 'static, V: 'static> Downstream<K, V> for Unread<K, V> {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        self.children.forward(cx, record)?;
        let loss = Loss::new(self.output, DropReason::Unread).because("nothing reads this side output");
        match &*self.when_unread {
            WhenUnread::Discard => Ok(()),
            WhenUnread::DropInput => lose(cx, loss),
            WhenUnread::Drop(key, value) => {
                let bytes = |_: &mut _| RowBytes::of(self.output, &**key, record.key, &**value, Some(record.value));
                forward_released(cx, self.output, |cx| lose(cx, loss), bytes)
            }
        }
    }
}
