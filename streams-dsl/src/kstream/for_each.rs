//! `for_each`.

use std::rc::Rc;
use std::sync::Arc;

use streams_core::processor::{AnyNode, Downstream, NodeBuilder, TaskContext, operator};
use streams_core::{ProcessResult, Record};

use super::KStream;
use crate::graph::Processor;
use crate::names::NameKind;

impl<K: 'static, V: 'static> KStream<K, V> {
    /// Calls `action` for each record. This is a terminal operation.
    ///
    /// Side effects are not transactional: they are repeated after a crash or an abort.
    ///
    /// ```
    /// use streams_dsl::StreamsBuilder;
    /// let builder = StreamsBuilder::new();
    /// builder.stream::<String, i64>("in").for_each(|key, value| println!("{key}: {value}")).named("print");
    /// assert!(builder.build()?.describe().contains("Processor: print"));
    /// # Ok::<(), streams_dsl::TopologyError>(())
    /// ```
    ///
    /// Java counterpart: `KStream.foreach`.
    pub fn for_each(&self, action: impl Fn(&K, &V) + Send + Sync + 'static) -> crate::Step {
        let action = Arc::new(action);
        let factory = Arc::new(move |builder: &mut NodeBuilder<'_>| {
            let (name, action) = (builder.name(), Arc::clone(&action));
            Ok(AnyNode::new::<K, V>(Rc::new(ForEach { name, action })).consuming())
        });
        self.terminal(NameKind::ForEach, None, Processor::stateless(factory))
    }
}

struct ForEach<F> {
    name: Arc<str>,
    action: Arc<F>,
}

impl<K, V, F: Fn(&K, &V)> Downstream<K, V> for ForEach<F> {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        operator::call_user(cx, &self.name, || (self.action)(record.key, record.value)).map(|_| ())
    }
}
