//! `to`: writes to a fixed topic or to one chosen per record.

use std::sync::Arc;

use streams_core::processor::{RecordContext, SinkTarget, TypedSink};
use streams_core::serde::DefaultSerde;
use streams_core::topology::{SinkTopic, SourceTopic};

use super::KStream;
use crate::config::Produced;
use crate::graph::Kind;
use crate::names::NameKind;

impl<K: 'static, V: 'static> KStream<K, V> {
    /// Writes the records to a topic, which must exist.
    ///
    /// As in Java, the partition is chosen by the murmur2 hash of the serialized key (for a windowed key, without the
    /// window). The client chooses the partition for a null key.
    ///
    /// ```
    /// use streams_dsl::StreamsBuilder;
    /// let builder = StreamsBuilder::new();
    /// builder.stream::<String, i64>("in").to("out");
    /// assert!(builder.build()?.describe().contains("Sink: KSTREAM-SINK-0000000001 (topic: out)"));
    /// # Ok::<(), streams_dsl::TopologyError>(())
    /// ```
    ///
    /// Java counterpart: `KStream.to`.
    pub fn to(&self, topic: &str) -> crate::Step
    where
        K: DefaultSerde,
        V: DefaultSerde,
    {
        self.to_with(topic, Produced::default())
    }

    /// Writes like [`to`](Self::to), with the settings in `produced`.
    pub fn to_with(&self, topic: &str, produced: Produced<K, V>) -> crate::Step {
        let topic = SourceTopic::external(topic);
        self.sink(SinkTarget::Fixed(topic.clone()), SinkTopic::Static(topic), produced)
    }

    /// Writes each record to the topic that `choose` returns, which must exist. The context describes the record's
    /// origin.
    ///
    /// ```
    /// use streams_dsl::StreamsBuilder;
    /// let builder = StreamsBuilder::new();
    /// builder.stream::<String, i64>("in").to_dynamic(|tenant, _value, _context| format!("out-{tenant}"));
    /// assert!(builder.build()?.describe().contains("(extractor class: closure)"));
    /// # Ok::<(), streams_dsl::TopologyError>(())
    /// ```
    ///
    /// Java counterpart: `KStream.to(TopicNameExtractor)`.
    pub fn to_dynamic(&self, choose: impl Fn(&K, &V, &RecordContext) -> String + Send + Sync + 'static) -> crate::Step
    where
        K: DefaultSerde,
        V: DefaultSerde,
    {
        self.to_dynamic_with(choose, Produced::default())
    }

    /// Writes like [`to_dynamic`](Self::to_dynamic), with the settings in `produced`.
    ///
    /// With a custom partitioner, the first record for each topic waits up to a minute for the topic's partition count.
    pub fn to_dynamic_with(
        &self,
        choose: impl Fn(&K, &V, &RecordContext) -> String + Send + Sync + 'static,
        produced: Produced<K, V>,
    ) -> crate::Step {
        self.sink(
            SinkTarget::Chosen(Arc::new(choose)),
            SinkTopic::Dynamic("closure".to_owned()),
            produced,
        )
    }

    fn sink(&self, target: SinkTarget<K, V>, topic: SinkTopic, produced: Produced<K, V>) -> crate::Step {
        let sink = TypedSink {
            target,
            key: produced.key.resolve(self.key.as_ref()),
            value: produced.value.resolve(self.value.as_ref()),
            partitioner: produced.partitioner,
        };
        self.terminal(
            NameKind::Sink,
            produced.name.as_deref(),
            Kind::Sink {
                topic,
                factory: Arc::new(sink),
            },
        )
    }
}
