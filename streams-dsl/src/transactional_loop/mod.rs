//! Consume, process, produce: one closure between topics.
//!
//! There is no commit protocol here. A loop is a source, one node and its sinks on the ordinary runtime, so whatever the simulator and
//! the crash tests show for topologies holds for loops.

mod node;
mod transaction;

use std::marker::PhantomData;
use std::sync::Arc;

use streams_core::processor::{NodeBuilder, NodeFactory, SinkTarget, TypedSink};
use streams_core::topology::{SinkTopic, SourceTopic};

use self::node::{Body, MakeQueue};
pub use self::transaction::{LoopOutput, LoopTransaction};
use crate::{BoxError, Consumed, DefaultSerde, Produced, Record, Topology, TopologyError};
#[cfg(feature = "kafka")]
use crate::{Error, KafkaStreams, ProcessResult, ProcessingGuarantee, StreamThreadExceptionResponse, StreamsConfig};

// The names of the nodes, as metrics and errors show them. A sink is `produce-<topic>`.
const CONSUME: &str = "consume";
const PROCESS: &str = "process";

/// Reads topics, calls a closure for each record, and commits what the closure sends together with the record's offset.
///
/// - **Exactly once**, for readers with `isolation.level=read_committed`. The closure itself may run more than once for a record.
/// - **Rewind.** When the closure fails or panics, the transaction is aborted and the loop reads again from its last commit, after
///   half a second, then after twice as long. The fifth failure of one record stops the instance with an error that names the
///   record. `processing.exception.handler` can pass such a record over instead.
/// - **Fencing.** Instances of one `application.id` share the partitions; one that has lost a partition commits nothing for it.
/// - **Metrics**, settings and the command line are those of any application. The nodes are `consume`, `process` and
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
/// Java counterpart: the loop that one writes around `KafkaConsumer.poll` and `KafkaProducer.sendOffsetsToTransaction` (KIP-447).
#[derive(Clone)]
pub struct TransactionalLoop {
    topology: Topology,
}

impl TransactionalLoop {
    /// Begins a loop over these topics, read by the types' default serdes. Keys or values that may be null are `Option`s; any other
    /// null goes to the deserialization handler.
    #[must_use]
    pub fn consume<K: DefaultSerde, V: DefaultSerde>(topics: &[&str]) -> LoopBuilder<K, V> {
        Self::consume_with(topics, Consumed::default())
    }

    /// As [`consume`](Self::consume), with serdes, event time and the first offset as `consumed` says. Its name is not used.
    #[must_use]
    pub fn consume_with<K: 'static, V: 'static>(topics: &[&str], consumed: Consumed<K, V>) -> LoopBuilder<K, V> {
        let mut topology = Topology::default();
        let topics = topics.iter().copied().map(SourceTopic::external).collect();
        topology.add_source(CONSUME, topics, consumed.reset, consumed.source());
        LoopBuilder {
            topology,
            outputs: Vec::new(),
            types: PhantomData,
        }
    }

    /// The loop as the [test driver](crate::TopologyTestDriver) and the command line take it.
    #[must_use]
    pub fn topology(&self) -> &Topology {
        &self.topology
    }

    /// Starts an instance, which runs on threads of its own until it is closed or dropped.
    ///
    /// # Errors
    /// As [`instance`](Self::instance) and [`KafkaStreams::start`].
    #[cfg(feature = "kafka")]
    pub fn start(&self, config: StreamsConfig) -> ProcessResult<KafkaStreams> {
        let instance = self.instance(config)?;
        instance.start()?;
        Ok(instance)
    }

    /// An instance that is not started yet, to set listeners and handlers first. The rewind is its uncaught-exception handler: a
    /// handler of your own replaces it.
    ///
    /// # Errors
    /// [`Error::Config`] for a guarantee without transactions; otherwise as [`KafkaStreams::new`].
    #[cfg(feature = "kafka")]
    pub fn instance(&self, config: StreamsConfig) -> ProcessResult<KafkaStreams> {
        if config.processing_guarantee != ProcessingGuarantee::ExactlyOnceV2 {
            let message = "a transactional loop needs `processing.guarantee=exactly_once_v2`; to run it without transactions, give its \
                           `topology()` to `KafkaStreams::new`";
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

/// A [`TransactionalLoop`] that knows its input, and is told its outputs and its closure. The example is there.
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
    /// Declares a topic that the closure may send to, by the types' default serdes. The topic has to exist.
    pub fn output<KOut: DefaultSerde, VOut: DefaultSerde>(&mut self, topic: &str) -> LoopOutput<KOut, VOut> {
        self.output_with(topic, Produced::default())
    }

    /// As [`output`](Self::output), with the serdes and the partitioner of `produced`. Its name is not used.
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

    /// Completes the loop with what is done for each record. The records of a partition come in order, on a stream thread; a call
    /// may block, but for much less than `transaction.timeout.ms`.
    ///
    /// # Errors
    /// Everything that is wrong, at once: a loop without input, an output that was declared twice.
    pub fn process(
        self,
        process: impl Fn(Record<'_, K, V>, &mut LoopTransaction<'_>) -> Result<(), BoxError> + Send + Sync + 'static,
    ) -> Result<TransactionalLoop, TopologyError> {
        let (mut topology, outputs, process) = (self.topology, self.outputs.clone(), Arc::new(process));
        let body = move |builder: &mut NodeBuilder<'_>| Body::<K, V>::build(builder, &outputs, process.clone());
        topology.add_processor(PROCESS, &[CONSUME], Arc::new(body));
        for output in self.outputs {
            let topic = SinkTopic::Static(SourceTopic::external(&output.topic));
            topology.add_sink(&output.node, &[PROCESS], topic, output.sink);
        }
        topology.validate()?;
        Ok(TransactionalLoop { topology })
    }
}
