//! `map_values_with_retries`: non-blocking retries through retry topics.

use std::sync::Arc;

use streams_core::calls::Attempt;
use streams_core::processor::{
    AnyNode, Children, DUE_HEADER, DelayedSource, Downstream, NodeBuilder, NodeFactory, OutputTopic, TaskContext,
    Timestamps, TypedSource, operator,
};
use streams_core::serde::{DefaultSerde, Format, SharedSerde};
use streams_core::topology::{SinkTopic, SourceTopic, TopologyError};
use streams_core::{BoxError, Error, EventId, Headers, ProcessResult, Record};

use super::{KStream, Keys};
use crate::config::Retries;
use crate::graph::{Delay, Kind, Lookups, NodeId, Processor, RetryTier, Timing};
use streams_core::error::catch_user;

/// The record's [`EventId`] at its first attempt, as a string.
const EVENT_HEADER: &str = "__streams.retry.event";
/// The human-readable error of the last attempt.
const ERROR_HEADER: &str = "__streams.retry.error";

impl<K: 'static, V: 'static> KStream<K, V> {
    /// Maps values like [`map_values`](Self::map_values), and retries failures later without blocking other records.
    ///
    /// Use this for code that can fail temporarily, such as a call to another system. If `map` returns an error or
    /// panics, the record waits in a retry topic, one per delay (tier). The returned stream contains the successful
    /// results of all attempts.
    ///
    /// - **Exactly-once.** A failed record is written to its tier's topic in the transaction that consumes it, and its
    ///   offset there is not committed until it is retried. `map` may run again after an abort, with the same
    ///   [`Attempt::event_id`].
    /// - **Order.** Records of one key that fail in the same tier stay in order, but later records can overtake them. A
    ///   retried record keeps its event time. In event-time and log-time order, windows downstream close later by the sum of
    ///   the delays. The delays are wall-clock time, so on a backlog a retried record can still be late.
    /// - **Final failure.** If the last attempt fails, the processing handler is called, which stops the application by
    ///   default. With `LogAndContinue` and a dead-letter topic, the dead-letter record has the last tier's topic as
    ///   its origin. Writing it back there retries it once more.
    /// - **Delay.** A record waits at least its tier's delay, and longer if an earlier record in its partition is due
    ///   later.
    ///
    /// Retry topics are created like repartition topics, with this stream's partition count. `retried-records-total`
    /// counts the records written to them. Null keys and values are passed to `map`. A record from a punctuation has no
    /// event id: the step fails and calls the handler.
    ///
    /// A retry topic has a name such as `<application.id>-charge-retry-1-repartition`. Its records keep their key,
    /// value and headers, and gain the headers `__streams.retry.due` (milliseconds since the Unix epoch, as text),
    /// `__streams.retry.event` and `__streams.retry.error`.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// use std::sync::atomic::{AtomicBool, Ordering};
    /// static IS_OPEN: AtomicBool = AtomicBool::new(false);
    /// let shop = run(|b| {
    ///     let orders = b.stream::<String, i64>("orders");
    ///     let paid = orders.map_values_with_retries(Retries::named("pay", [MINUTE]), |_customer, cents, attempt| {
    ///         match *cents > 100 && !IS_OPEN.load(Ordering::Relaxed) {
    ///             true => Err("the bank is closed"),
    ///             false => Ok(format!("{cents} at attempt {}", attempt.number)),
    ///         }
    ///     });
    ///     paid.to("receipts")
    /// })
    /// .pipe("orders", [("ann", 500, at(0)), ("bob", 7, at(1))])
    /// .gives("receipts", [("bob", "7 at attempt 1", at(1))]);
    /// # IS_OPEN.store(true, Ordering::Relaxed);
    /// // … the bank opens, and a minute passes.
    /// shop.advance(60_000).gives("receipts", [("ann", "500 at attempt 2", at(0))]);
    /// ```
    ///
    /// Not in Java.
    pub fn map_values_with_retries<V2: 'static, E: Into<BoxError>>(
        &self,
        retries: Retries,
        map: impl Fn(&K, &V, &Attempt) -> Result<V2, E> + Send + Sync + 'static,
    ) -> KStream<K, V2>
    where
        K: DefaultSerde,
        V: DefaultSerde,
    {
        let key = self.key.clone().unwrap_or_else(K::shared);
        let value = self.value.clone().unwrap_or_else(V::shared);
        let tiers: Arc<[Arc<str>]> = (1..=retries.delays_ms.len())
            .map(|number| format!("{}-retry-{number}-repartition", retries.name).into())
            .collect();
        let factory = {
            let (retries, tiers, map) = (retries.clone(), Arc::clone(&tiers), Arc::new(map));
            let (key, value) = (Arc::clone(&key), Arc::clone(&value));
            move |builder: &mut NodeBuilder<'_>| {
                let (done, again) = builder.children_of_two::<K, V2, Waiting, Waiting>()?;
                let topics = Arc::clone(operator::topics(builder.context()));
                Ok(AnyNode::new::<K, V>(std::rc::Rc::new(Attempts {
                    name: builder.name(),
                    done,
                    again,
                    tiers: tiers.iter().map(|tier| topics.internal(tier).into()).collect(),
                    key: Arc::clone(&key),
                    value: Arc::clone(&value),
                    retries: retries.clone(),
                    map: Arc::clone(&map),
                })))
            }
        };
        let (node, sources) = self.builder.with(|graph| {
            if retries.delays_ms.is_empty() {
                graph.found(format!(
                    "the retries `{}` have no delays; specify one delay per retry",
                    retries.name
                ));
            }
            let add_source = |(topic, number): (&Arc<str>, usize)| {
                let (key, value) = (Arc::clone(&key), Arc::clone(&value));
                let timestamps = Timestamps::FailOnInvalid;
                let source = DelayedSource(TypedSource { key, value, timestamps });
                let (topic, source) = (Arc::clone(topic), Arc::new(source));
                let name = format!("{}-retry-{number}-source", retries.name);
                graph.add(name, &[], Kind::RetryTier(RetryTier { topic, source }))
            };
            let sources: Vec<NodeId> = tiers.iter().zip(1..).map(add_source).collect();
            let parents: Vec<NodeId> = std::iter::once(self.node).chain(sources.iter().copied()).collect();
            let timing = Timing {
                delay: Delay::Retries(retries.delays_ms.iter().copied().fold(0, i64::saturating_add)),
                ..Timing::immediate(Lookups::None)
            };
            let kind = Processor::using(Arc::new(factory), Vec::new(), timing);
            let node = graph.add(retries.name.clone(), &parents, kind);
            if let Some(added) = graph.node_mut(node) {
                added.flags.value_changing = true;
            }
            for (topic, number) in tiers.iter().zip(1..) {
                let topic = SourceTopic::internal(topic);
                let factory = Arc::new(TierSink {
                    topic: Arc::clone(&topic.name),
                    formats: (Format::of(&*key), Format::of(&*value)),
                });
                let name = format!("{}-retry-{number}-sink", retries.name);
                let topic = SinkTopic::Static(topic);
                graph.add(name, &[node], Kind::Sink { topic, factory });
            }
            let all: Vec<NodeId> = self.sources.iter().chain(&sources).copied().collect();
            // Merged inputs may have different partition counts. The largest then applies, as it does for tasks.
            if self.sources.len() == 1 {
                graph.copartitions.push(all.clone());
            }
            (node, all)
        });
        KStream {
            sources,
            ..self.at(node, Keys::Kept(self.key.clone()), None)
        }
    }
}

/// The serialized key or value of a record to retry. The distinct type lets the step distinguish its tier sinks from
/// the children that receive its results.
struct Waiting(Option<Vec<u8>>);

struct Attempts<K, V, V2, F> {
    name: Arc<str>,
    done: Children<K, V2>,
    again: Children<Waiting, Waiting>,
    /// Full names of the tiers' topics.
    tiers: Vec<Arc<str>>,
    key: SharedSerde<K>,
    value: SharedSerde<V>,
    retries: Retries,
    map: Arc<F>,
}

impl<K: 'static, V: 'static, V2, F, E> Downstream<K, V> for Attempts<K, V, V2, F>
where
    F: Fn(&K, &V, &Attempt) -> Result<V2, E>,
    E: Into<BoxError>,
{
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        // The number of tiers that the record has passed through.
        let topic = &cx.record_context().topic;
        let tier = self.tiers.iter().position(|tier| tier == topic).map_or(0, |at| at + 1);
        let Some(event_id) = event_id(cx, tier, record.headers) else {
            let error = "retries require an event id, but a record created by a punctuation has none; move this step upstream of the punctuation";
            return operator::user_code_failed(cx, &self.name, error.into());
        };
        let number = u32::try_from(tier + 1).unwrap_or(u32::MAX);
        let attempt = Attempt { event_id, number };
        let called = catch_user(|| (self.map)(record.key, record.value, &attempt).map_err(Into::into));
        match called.and_then(|result| result) {
            Ok(value) if tier == 0 => self.done.forward(cx, record.with_value(&value)),
            Ok(value) => {
                let headers = without_retry_headers(record.headers);
                self.done.forward(cx, record.with_value(&value).with_headers(&headers))
            }
            Err(error) => match self.retries.delays_ms.get(tier) {
                Some(delay_ms) if self.is_worth_it(&error) => {
                    self.try_later(cx, record, (tier, *delay_ms), &attempt, &error)
                }
                _ => operator::user_code_failed(cx, &self.name, error),
            },
        }
    }
}

impl<K: 'static, V: 'static, V2, F> Attempts<K, V, V2, F> {
    fn is_worth_it(&self, error: &BoxError) -> bool {
        // If the predicate panics, the record is retried.
        let worth = self.retries.worth.as_ref();
        worth.is_none_or(|worth| catch_user(|| worth(error)).unwrap_or(true))
    }

    fn try_later(
        &self,
        cx: &mut TaskContext,
        record: Record<'_, K, V>,
        (tier, delay_ms): (usize, i64),
        attempt: &Attempt,
        error: &BoxError,
    ) -> ProcessResult {
        let (mut key, mut value) = (Vec::new(), Vec::new());
        let tier_topic = self.tiers.get(tier).map_or("", |topic| &**topic);
        let written = operator::try_user(cx, &self.name, || {
            let has_key = self.key.serialize(tier_topic, record.key, &mut key)?;
            Ok((has_key, self.value.serialize(tier_topic, record.value, &mut value)?))
        })?;
        let Some((has_key, has_value)) = written else {
            return Ok(());
        };
        operator::count_retried(cx);
        let place = cx.record_context();
        tracing::debug!(
            topic = &*place.topic, partition = place.partition, offset = place.offset, event_id = %streams_core::text::Printable(&attempt.event_id),
            trace_id = streams_core::trace::TraceContext::trace_id_of(record.headers), attempt = attempt.number, delay_ms,
            result = "retried", "record scheduled for retry"
        );
        let mut headers = without_retry_headers(record.headers);
        let due_ms = cx.now_ms().saturating_add(delay_ms);
        headers.add(DUE_HEADER, Some(due_ms.to_string().as_bytes()));
        headers.add(EVENT_HEADER, Some(attempt.event_id.to_string().as_bytes()));
        headers.add(ERROR_HEADER, Some(error.to_string().as_bytes()));
        let (key, value) = (Waiting(has_key.then_some(key)), Waiting(has_value.then_some(value)));
        let waiting = Record::new(&key, &value, record.timestamp_ms).with_headers(&headers);
        self.again.forward_to(tier, cx, waiting)
    }
}

/// Returns the record's event id at its first attempt.
fn event_id(cx: &TaskContext, tier: usize, headers: &Headers) -> Option<EventId> {
    let header = headers.last(EVENT_HEADER).filter(|_| tier > 0);
    let text = header.and_then(|header| std::str::from_utf8(header.value.as_deref()?).ok());
    text.and_then(|text| text.parse().ok())
        .or_else(|| EventId::of_record(cx.record_context()))
}

fn without_retry_headers(headers: &Headers) -> Headers {
    let mut own = headers.clone();
    [DUE_HEADER, EVENT_HEADER, ERROR_HEADER]
        .into_iter()
        .for_each(|name| own.remove(name));
    own
}

/// Creates a tier's sink. It writes to its own task's partition, to preserve state locality and order.
struct TierSink {
    topic: Arc<str>,
    formats: (Format, Format),
}

impl NodeFactory for TierSink {
    fn build(&self, builder: &mut NodeBuilder<'_>) -> Result<AnyNode, TopologyError> {
        let topic: Arc<str> = operator::topics(builder.context()).internal(&self.topic).into();
        let partitions = builder.context().partitions(&topic);
        let output = operator::output_topic(builder.context(), &topic);
        Ok(AnyNode::new(std::rc::Rc::new(Tier {
            topic,
            partitions,
            output,
        })))
    }

    fn written(&self) -> Option<(Format, Format)> {
        Some(self.formats.clone())
    }
}

struct Tier {
    topic: Arc<str>,
    partitions: Option<i32>,
    output: OutputTopic,
}

impl Downstream<Waiting, Waiting> for Tier {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, Waiting, Waiting>) -> ProcessResult {
        let partition = cx.task().partition;
        if let Some(count) = self.partitions.filter(|count| partition >= *count) {
            return Err(Box::new(Error::Topics {
                message: format!(
                    "topic {} has {count} partitions, but task {} needs to write to partition {partition}: the inputs \
                     merged upstream of the retries have different partition counts; use equal counts, or \
                     repartition first",
                    self.topic,
                    cx.task()
                ),
            }));
        }
        let headers = record
            .headers
            .iter()
            .map(|header| (&*header.key, header.value.as_deref()));
        let (key, value) = (record.key.0.as_deref(), record.value.0.as_deref());
        operator::emit_on(cx, self.output, partition, record.timestamp_ms, key, value, headers)
    }
}
