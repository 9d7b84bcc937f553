//! A consume-process-produce loop around a single closure.
//!
//! This module has no commit protocol of its own. A loop is a source, one node and its sinks on the regular runtime, so
//! the simulator and crash tests for topologies cover loops too.

mod node;
mod transaction;

use std::marker::PhantomData;
use std::sync::Arc;

use streams_core::processor::{NodeBuilder, NodeFactory, SinkTarget, TypedSink};
use streams_core::topology::{Editor, SinkTopic, SourceTopic};

use self::node::{Body, MakeQueue};
pub use self::transaction::{LoopOutput, LoopTransaction};
use crate::{BoxError, Consumed, DefaultSerde, Produced, Record, Topology, TopologyError};
#[cfg(feature = "kafka")]
use crate::{Error, KafkaStreams, ProcessResult, ProcessingGuarantee, StreamThreadExceptionResponse, StreamsConfig};

// The node names that appear in metrics and errors. A sink is named `produce-<topic>`.
const CONSUME: &str = "consume";
const PROCESS: &str = "process";

/// A loop that calls a closure for each input record and atomically commits the closure's output with the record's
/// offset.
///
/// - **Exactly-once** for consumers with `isolation.level=read_committed`. The closure may run more than once per
///   record.
/// - **Rewind.** If the closure fails or panics, the transaction is aborted and the loop resumes from its last commit,
///   with a backoff that starts at half a second and doubles. The fifth failure of a record stops the instance with an
///   error that identifies the record. `processing.exception.handler` can skip the record instead.
/// - **Fencing.** Instances with the same `application.id` share the partitions. An instance cannot commit for a
///   partition that it has lost.
/// - **Metrics**, settings and the command line work as for any application. The nodes are `consume`, `process` and
///   `produce-<topic>`.
///
/// # Example
/// ```
/// use streams_dsl::prelude::*;
///
/// let mut orders = TransactionalLoop::consume::<String, i64>(&["orders"]);
/// let accepted = orders.output::<String, i64>("accepted");
/// let rejected = orders.output::<String, String>("rejected");
/// let orders = orders.process(move |order, transaction| {
///     match *order.value {
///         cents @ 1.. => transaction.send(&accepted, order.key.clone(), cents),
///         _ => transaction.send(&rejected, order.key.clone(), format!("{} is empty", transaction.event_id())),
///     }
///     Ok(())
/// })?;
///
/// // On a broker: `orders.start(StreamsConfig::new("orders", "localhost:9092"))?`.
/// let mut driver = TopologyTestDriver::new(orders.topology(), DriverOptions::default())?;
/// TestInput::<String, i64>::of("orders").pipe(&mut driver, "ann", 0, 1_000)?;
/// assert_eq!(TestOutput::<String, String>::of("rejected").read_values_to_list(&mut driver)?, ["orders-0@0 is empty"]);
/// # Ok::<(), BoxError>(())
/// ```
///
/// Java counterpart: a hand-written loop around `KafkaConsumer.poll` and `KafkaProducer.sendOffsetsToTransaction`
/// (KIP-447).
#[derive(Clone)]
pub struct TransactionalLoop {
    topology: Topology,
}

impl TransactionalLoop {
    /// Starts building a loop that reads `topics` with the types' default serdes.
    ///
    /// Use `Option` for nullable keys or values. Any other null goes to the deserialization handler.
    #[must_use]
    pub fn consume<K: DefaultSerde, V: DefaultSerde>(topics: &[&str]) -> LoopBuilder<K, V> {
        Self::consume_with(topics, Consumed::default())
    }

    /// Starts a loop like [`consume`](Self::consume), with the serdes, timestamp extractor and offset reset policy of
    /// `consumed`. Its name is ignored.
    #[must_use]
    pub fn consume_with<K: 'static, V: 'static>(topics: &[&str], consumed: Consumed<K, V>) -> LoopBuilder<K, V> {
        let mut topology = Topology::default();
        let topics = topics.iter().copied().map(SourceTopic::external).collect();
        Editor::of(&mut topology).add_source(CONSUME, topics, consumed.reset, consumed.source());
        LoopBuilder {
            topology,
            outputs: Vec::new(),
            types: PhantomData,
        }
    }

    /// Returns the loop's topology, for the [test driver](crate::TopologyTestDriver) and the command line.
    #[must_use]
    pub fn topology(&self) -> &Topology {
        &self.topology
    }

    /// Starts an instance, which runs on its own threads until it is closed or dropped.
    ///
    /// # Errors
    /// See [`instance`](Self::instance) and [`KafkaStreams::start`].
    #[cfg(feature = "kafka")]
    pub fn start(&self, config: StreamsConfig) -> ProcessResult<KafkaStreams> {
        let instance = self.instance(config)?;
        instance.start()?;
        Ok(instance)
    }

    /// Creates an instance without starting it, so that you can set listeners and handlers first.
    ///
    /// The rewind is implemented by the uncaught-exception handler, so setting your own handler replaces it.
    ///
    /// # Errors
    /// Returns [`Error::Config`] if the processing guarantee is not exactly-once. See also [`KafkaStreams::new`].
    #[cfg(feature = "kafka")]
    pub fn instance(&self, config: StreamsConfig) -> ProcessResult<KafkaStreams> {
        if config.processing_guarantee != ProcessingGuarantee::ExactlyOnceV2 {
            let message = "a transactional loop needs `processing.guarantee=exactly_once_v2`; to run it without transactions, pass its `topology()` to `KafkaStreams::new`";
            return Err(Box::new(Error::Config {
                message: message.to_owned(),
            }));
        }
        let instance = KafkaStreams::new(self.topology.clone(), config)?;
        instance.set_uncaught_exception_handler(|error| match error {
            Error::Processing { .. } => StreamThreadExceptionResponse::ReplaceThread,
            _ => StreamThreadExceptionResponse::ShutdownClient,
        })?;
        Ok(instance)
    }
}

/// A builder that adds the outputs and the closure to a [`TransactionalLoop`]. See that type for an example.
pub struct LoopBuilder<K, V> {
    topology: Topology,
    outputs: Vec<Declared>,
    types: PhantomData<fn(K, V)>,
}

#[derive(Clone)]
struct Declared {
    topic: Arc<str>,
    node: String,
    sink: Arc<dyn NodeFactory>,
    queue: MakeQueue,
}

impl<K: 'static, V: 'static> LoopBuilder<K, V> {
    /// Declares an output topic, written with the types' default serdes. The topic must exist.
    pub fn output<KOut: DefaultSerde, VOut: DefaultSerde>(&mut self, topic: &str) -> LoopOutput<KOut, VOut> {
        self.output_with(topic, Produced::default())
    }

    /// Declares an output like [`output`](Self::output), with the serdes and partitioner of `produced`. Its name is
    /// ignored.
    pub fn output_with<KOut: 'static, VOut: 'static>(
        &mut self,
        topic: &str,
        produced: Produced<KOut, VOut>,
    ) -> LoopOutput<KOut, VOut> {
        let output = LoopOutput {
            topic: topic.into(),
            types: PhantomData,
        };
        self.outputs.push(Declared {
            topic: Arc::clone(&output.topic),
            node: format!("produce-{topic}"),
            sink: Arc::new(TypedSink {
                target: SinkTarget::Fixed(SourceTopic::external(topic)),
                key: produced.key.resolve(None),
                value: produced.value.resolve(None),
                partitioner: produced.partitioner,
            }),
            queue: node::queue::<KOut, VOut>,
        });
        output
    }

    /// Sets the closure to call for each record, and builds the loop.
    ///
    /// The closure runs on a stream thread and receives each partition's records in order. It may block, but for much
    /// less than `transaction.timeout.ms`.
    ///
    /// # Errors
    /// Returns all validation errors together, such as a loop without input or a duplicate output.
    pub fn process(
        self,
        process: impl Fn(Record<'_, K, V>, &mut LoopTransaction<'_>) -> Result<(), BoxError> + Send + Sync + 'static,
    ) -> Result<TransactionalLoop, TopologyError> {
        let (mut topology, outputs, process) = (self.topology, self.outputs.clone(), Arc::new(process));
        let body = move |builder: &mut NodeBuilder<'_>| Body::<K, V>::build(builder, &outputs, process.clone());
        Editor::of(&mut topology).add_processor(PROCESS, &[CONSUME], Arc::new(body));
        for output in self.outputs {
            let topic = SinkTopic::Static(SourceTopic::external(&output.topic));
            Editor::of(&mut topology).add_sink(&output.node, &[PROCESS], topic, output.sink);
        }
        topology.validate()?;
        Ok(TransactionalLoop { topology })
    }
}
