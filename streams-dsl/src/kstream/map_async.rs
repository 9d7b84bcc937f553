//! `map_async`: maps values through concurrent calls to an external system.

use std::rc::Rc;
use std::sync::Arc;

use streams_core::calls::{AsyncCalls, Attempt, mistake_of, name_of};
use streams_core::processor::{
    Answers, AnyNode, Children, Downstream, NodeBuilder, NodeFactory, ReadAhead, TaskContext, Upcoming, without_value,
};
use streams_core::serde::DefaultSerde;
use streams_core::{BoxError, Error, ProcessResult, Record};

use super::{KStream, Keys};
use crate::config::Repartitioned;
use crate::graph::{Kind, Processor};

impl<K: 'static, V: 'static> KStream<K, V> {
    /// Maps values like [`map_values`](Self::map_values), but asynchronously. Calls run concurrently, and results are
    /// emitted in partition order with their records' event times and headers.
    ///
    /// - **Results are exactly-once.** A record's offset is not committed until its call completes. No transaction
    ///   waits for a call.
    /// - **Calls are at-least-once** under every processing guarantee. After a crash, an abort or a rebalance, a call
    ///   is repeated with the same [`Attempt::event_id`].
    /// - **Order.** Calls for the same key run sequentially. Null keys and values are passed to `map`; calls for null
    ///   keys do not wait for each other.
    /// - **Failures.** An error, a panic or a timeout is retried as configured in [`AsyncCalls`]. Then the processing
    ///   handler is called, which stops the application by default. [`PauseInput`](crate::PauseInput) pauses the input
    ///   instead.
    /// - **Repartitioning.** Unless this stream is read directly from a topic, it is first repartitioned by key through
    ///   `<application.id>-<name>-repartition`. Other steps that read the same topic in this task also wait for the
    ///   calls.
    ///
    /// For a closure that uses a captured pool or client, see [`map_async_cloned`](Self::map_async_cloned).
    ///
    /// Futures run on the instance's single-threaded tokio runtime and must not block. The test driver and the
    /// simulator have no runtime; they poll the futures whenever a record arrives or the clock advances.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let calls = AsyncCalls::named("pay").concurrency(64).retries([SECOND]);
    ///     let paid = b.stream::<String, i64>("orders").map_async(calls, |_customer, cents, attempt| async move {
    ///         match (cents, attempt.number) {
    ///             (100.., 1) => Err("the bank is busy"),
    ///             _ => Ok(format!("{cents} as {}", attempt.event_id)),
    ///         }
    ///     });
    ///     paid.to("receipts")
    /// })
    /// .pipe("orders", [("ann", 500, at(0)), ("bob", 7, at(1))])
    /// .advance(1_000)
    /// .gives("receipts", [("ann", "500 as orders-0@0", at(0)), ("bob", "7 as orders-0@1", at(1))]);
    /// ```
    ///
    /// Not in Java (KIP-408 proposes it).
    ///
    /// # Waiting records
    ///
    /// The closure owns its key and value, because its future outlives the call. `map_async_with` takes an
    /// `Arc<dyn AsyncMapper>` instead. To share a client here or in `lookup_join`, clone it yourself:
    /// `move |product| { let pool = pool.clone(); async move { price(&pool, product).await } }`.
    ///
    /// A waiting record has not affected any store, output or stream time. Commits, rebalances and shutdowns therefore
    /// never wait for a call, and a call may take longer than `transaction.timeout.ms`.
    ///
    /// Records can wait only in a topic, so even a `filter` before this step causes the repartition:
    ///
    /// - It costs a write, a read and one commit of latency. In arrival order, the other side of a downstream join may
    ///   be ahead by that much.
    /// - Upstream operators keep running during an outage of the external system. Under exactly-once, no call is made
    ///   for a record that is later aborted.
    ///
    /// A pending call blocks its entire task. The task's other inputs wait so that a table cannot advance past a record
    /// that will be joined with it; in arrival order, `max.task.idle.ms=-1` lets them continue. Under `at_most_once`, a
    /// waiting task that migrates or stops loses the records that it has claimed from its other inputs.
    ///
    /// # Testing
    ///
    /// Advancing the test driver's clock by zero also polls the futures. Timeouts, retries and the cache of a lookup
    /// use that clock. `std::future::pending()` simulates a service that never responds.
    pub fn map_async<V2, E, F>(
        &self,
        calls: impl Into<AsyncCalls>,
        map: impl Fn(K, V, Attempt) -> F + Send + Sync + 'static,
    ) -> KStream<K, V2>
    where
        K: DefaultSerde,
        V: DefaultSerde,
        V2: Send + 'static,
        E: Into<BoxError>,
        F: Future<Output = Result<V2, E>> + Send + 'static,
    {
        let (calls, map) = (calls.into(), Arc::new(map));
        let of_tasks = calls.clone();
        let factory = move |builder: &mut NodeBuilder<'_>| {
            let map = Arc::clone(&map);
            let call = move |key, value, attempt| map(key, value, attempt);
            Ok(AnyNode::new::<K, V>(Rc::new(MapAsync {
                answers: Answers::of_calls(builder, of_tasks.clone(), call),
                children: builder.children::<K, V2>()?,
            })))
        };
        self.calling(&calls, Arc::new(factory))
    }

    /// Maps values like [`map_async`](Self::map_async), but clones the closure for each attempt. Its future can therefore use a
    /// captured pool or client. Capture an `Arc`, or a client whose clones share their connections.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// struct TaxOffice { percent: i64 }
    /// impl TaxOffice {
    ///     async fn tax(&self, cents: i64) -> Result<i64, BoxError> { Ok(cents * self.percent / 100) }
    /// }
    /// run(|b| {
    ///     let office = std::sync::Arc::new(TaxOffice { percent: 19 });
    ///     b.stream::<String, i64>("orders")
    ///         .map_async_cloned("tax", async move |_customer, cents, _attempt| office.tax(cents).await)
    ///         .to("taxes")
    /// })
    /// .pipe("orders", [("ann", 1_000, at(0)), ("bob", 200, at(1))])
    /// .gives("taxes", [("ann", 190, at(0)), ("bob", 38, at(1))]);
    /// ```
    pub fn map_async_cloned<V2, E, F>(
        &self,
        calls: impl Into<AsyncCalls>,
        map: impl FnOnce(K, V, Attempt) -> F + Clone + Send + Sync + 'static,
    ) -> KStream<K, V2>
    where
        K: DefaultSerde,
        V: DefaultSerde,
        V2: Send + 'static,
        E: Into<BoxError>,
        F: Future<Output = Result<V2, E>> + Send + 'static,
    {
        self.map_async(calls, move |key, value, attempt| map.clone()(key, value, attempt))
    }

    /// Maps values like [`map_async`](Self::map_async), with a trait object instead of a closure.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// fn taxes(b: &StreamsBuilder, office: std::sync::Arc<dyn AsyncMapper<String, i64, Output = i64>>) {
    ///     b.stream::<String, i64>("orders").map_async_with("tax", office).to("taxes");
    /// }
    /// ```
    #[cfg(feature = "kafka")]
    pub fn map_async_with<V2: Send + 'static>(
        &self,
        calls: impl Into<AsyncCalls>,
        mapper: Arc<dyn crate::AsyncMapper<K, V, Output = V2>>,
    ) -> KStream<K, V2>
    where
        K: DefaultSerde + Send,
        V: DefaultSerde + Send,
    {
        self.map_async(calls, move |key, value, attempt| {
            Arc::clone(&mapper).into_call(key, value, attempt)
        })
    }

    /// Adds a step that makes external calls. Its records must wait in a topic, because upstream effects are committed
    /// with a record's offset, and output from a cache or a punctuation has no offset to hold back.
    pub(super) fn calling<V2>(&self, calls: &AsyncCalls, factory: Arc<dyn NodeFactory>) -> KStream<K, V2>
    where
        K: DefaultSerde,
        V: DefaultSerde,
    {
        let is_topic = self
            .builder
            .with(|graph| match graph.node(self.node).map(|node| &node.kind) {
                Some(Kind::Source(_)) => true,
                Some(Kind::Repartition(repartition)) => !repartition.optimizable,
                _ => false,
            });
        let stream = match is_topic {
            true => self.clone(),
            false => self.repartition_with(Repartitioned::named(name_of(calls))),
        };
        let node = self.builder.with(|graph| {
            if let Some(mistake) = mistake_of(calls) {
                graph.found(mistake);
            }
            let node = graph.add(name_of(calls).to_owned(), &[stream.node], Processor::stateless(factory));
            if let Some(added) = graph.node_mut(node) {
                added.flags.value_changing = true;
                added.flags.takes_null_keys = true;
            }
            node
        });
        stream.at(node, Keys::Kept(stream.key.clone()), None)
    }
}

struct MapAsync<K, V2> {
    answers: Answers<V2>,
    children: Children<K, V2>,
}

impl<K, V, V2: Send + 'static> Downstream<K, V> for MapAsync<K, V2> {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        self.answers.with(cx, |cx, value| {
            let value = value.ok_or_else(|| Error::Bug {
                what: "no call was made for a record in `map_async`".to_owned(),
            })?;
            self.children.forward(cx, record.with_value(value))
        })
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, record: Upcoming<'_, K, V>) {
        self.children.read_ahead(rows, without_value(record));
    }
}
