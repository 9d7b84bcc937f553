//! A Processor API topology: a pass-through, or a count by key with a store.

use std::rc::Rc;
use std::sync::Arc;

use streams_state::StoreSpec;

use crate::error::ProcessResult;
use crate::processor::{
    AnyNode, Children, Downstream, NodeBuilder, OperatorTime, PunctuationType, RawRecord, SourceNode, TaskContext,
    operator,
};
use crate::serde::{DefaultSerde, SharedSerde};
use crate::stores::{
    FlushListener, KeyValueLayout, KeyValueStore, ManagedStore, StoreBuilder, StoreFactory, StoreOptions, TypedStore,
    Update, ValueAndTimestamp,
};
use crate::topology::{
    AutoOffsetReset, ChangelogDefinition, Editor, SinkTopic, SourceTopic, StoreDefinition, Topology, TopologyError,
};
use crate::{Change, Record};

type Bytes = Vec<u8>;

struct Source(Children<Bytes, Bytes>);

impl SourceNode for Source {
    fn timestamp(&self, _: &mut TaskContext, raw: RawRecord<'_>, _: i64) -> ProcessResult<Option<i64>> {
        Ok(Some(raw.record.timestamp_ms))
    }

    fn process(&self, cx: &mut TaskContext, raw: RawRecord<'_>) -> ProcessResult {
        let (key, value) = (raw.record.key.unwrap().to_vec(), raw.record.value.unwrap().to_vec());
        let timestamp_ms = cx.record_context().timestamp_ms;
        self.0.forward(cx, Record::new(&key, &value, timestamp_ms))
    }
}

struct Sink;

impl Downstream<Bytes, Bytes> for Sink {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, Bytes, Bytes>) -> ProcessResult {
        let partition = cx.task().partition;
        cx.emit_to(
            "out",
            partition,
            record.timestamp_ms,
            Some(record.key),
            Some(record.value),
            [],
        )
    }
}

struct Count {
    store: Rc<KeyValueStore<Bytes, i64>>,
    children: Rc<Children<Bytes, Bytes>>,
}

struct Forward(Rc<Children<Bytes, Bytes>>);

fn emit(
    children: &Children<Bytes, Bytes>,
    cx: &mut TaskContext,
    record: Record<'_, Bytes, Change<i64>>,
) -> ProcessResult {
    let text = record.value.new.unwrap_or_default().to_string().into_bytes();
    children.forward(cx, record.with_value(&text))
}

impl FlushListener<Bytes, i64> for Forward {
    fn flushed(&self, cx: &mut TaskContext, record: Record<'_, Bytes, Change<i64>>) -> ProcessResult {
        emit(&self.0, cx, record)
    }
}

impl Downstream<Bytes, Bytes> for Count {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, Bytes, Bytes>) -> ProcessResult {
        let timestamp_ms = record.timestamp_ms;
        let update = self.store.update(cx, record.key, record, |cx, before| {
            let before = before.map_or(0, |before: ValueAndTimestamp<i64>| before.value);
            let text = String::from_utf8_lossy(record.value).into_owned();
            let added = operator::call_user(cx, "count", || {
                assert!(!text.contains("boom"), "told to fail");
                1
            })?;
            Ok(added.map(|added| {
                Some(ValueAndTimestamp {
                    value: before + added,
                    timestamp_ms,
                })
            }))
        })?;
        if let Update::Changed(change, _) = update {
            emit(&self.children, cx, record.with_value(&*change))?;
        }
        Ok(())
    }
}

struct CountStore;

impl StoreFactory for CountStore {
    fn build(&self, builder: StoreBuilder) -> Rc<dyn ManagedStore> {
        let key: SharedSerde<Bytes> = Bytes::shared();
        Rc::new(TypedStore::new(
            builder,
            KeyValueLayout::new(key),
            i64::shared(),
            StoreOptions {
                caching: true,
                timestamped: true,
            },
        ))
    }
}

fn source(builder: &mut NodeBuilder<'_>) -> Result<Rc<dyn SourceNode>, TopologyError> {
    Ok(Rc::new(Source(builder.children()?)))
}

pub(super) fn sink(_: &mut NodeBuilder<'_>) -> Result<AnyNode, TopologyError> {
    Ok(AnyNode::new::<Bytes, Bytes>(Rc::new(Sink)))
}

fn count(builder: &mut NodeBuilder<'_>) -> Result<AnyNode, TopologyError> {
    let children = Rc::new(builder.children::<Bytes, Bytes>()?);
    let store: Rc<KeyValueStore<Bytes, i64>> = builder.store("counts")?;
    store.set_listener(Rc::new(Forward(Rc::clone(&children))), false);
    Ok(AnyNode::new::<Bytes, Bytes>(Rc::new(Count { store, children })))
}

pub(super) fn base() -> Topology {
    let mut topology = Topology::new();
    Editor::of(&mut topology).add_source(
        "source",
        vec![SourceTopic::external("in")],
        AutoOffsetReset::Configured,
        Arc::new(source),
    );
    topology
}

pub(super) fn copy() -> Topology {
    let mut topology = base();
    Editor::of(&mut topology).add_sink(
        "sink",
        &["source"],
        SinkTopic::Static(SourceTopic::external("out")),
        Arc::new(sink),
    );
    topology
}

/// The number of copies that [`fanning_out`] writes of the record at time 0.
pub(super) const COPIES: usize = 10_000;

struct FanOut;

impl Downstream<Bytes, Bytes> for FanOut {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, Bytes, Bytes>) -> ProcessResult {
        let (time_ms, key) = (record.timestamp_ms, record.key.clone());
        let mut numbers = 0..if time_ms == 0 { COPIES } else { 1 };
        let mut portion = move |cx: &mut TaskContext| {
            while operator::has_output_room(cx) {
                let Some(number) = numbers.next() else { return Ok(false) };
                let (partition, value) = (cx.task().partition, format!("{time_ms:04} {number:095}"));
                cx.emit_to("out", partition, time_ms, Some(&key), Some(value.as_bytes()), [])?;
            }
            Ok(true)
        };
        if portion(cx)? {
            operator::forward_later(cx, portion);
        }
        Ok(())
    }
}

/// Writes 100 bytes for each record, and [`COPIES`] times as much for one.
pub(super) fn fanning_out() -> Topology {
    let mut topology = base();
    let sink = |_: &mut NodeBuilder<'_>| Ok(AnyNode::new::<Bytes, Bytes>(Rc::new(FanOut)));
    let topic = SinkTopic::Static(SourceTopic::external("out"));
    Editor::of(&mut topology).add_sink("sink", &["source"], topic, Arc::new(sink));
    topology
}

/// The billing interval, in milliseconds.
pub(super) const BILL_MS: i64 = 3_600_000;

struct Ignore;

impl Downstream<Bytes, Bytes> for Ignore {
    fn process(&self, _: &mut TaskContext, _: Record<'_, Bytes, Bytes>) -> ProcessResult {
        Ok(())
    }
}

/// Sends a bill each hour of the wall clock, one for each task.
fn bill(builder: &mut NodeBuilder<'_>) -> Result<AnyNode, TopologyError> {
    builder.on_init(|cx| {
        cx.schedule(PunctuationType::WallClockTime, BILL_MS, |cx, _, now_ms| {
            let partition = cx.task().partition;
            cx.emit_to("out", partition, now_ms, Some(b"bill"), Some(b"1"), [])
        });
        Ok(())
    });
    Ok(AnyNode::new::<Bytes, Bytes>(Rc::new(Ignore)))
}

/// Forwards records that are not older than any it has seen, using an operator clock that is committed with the
/// offsets.
struct InOrder(OperatorTime, Children<Bytes, Bytes>);

impl Downstream<Bytes, Bytes> for InOrder {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, Bytes, Bytes>) -> ProcessResult {
        if operator::observe(cx, self.0, record.timestamp_ms) > record.timestamp_ms {
            return Ok(());
        }
        self.1.forward(cx, record)
    }
}

fn in_order(builder: &mut NodeBuilder<'_>) -> Result<AnyNode, TopologyError> {
    let clock = operator::operator_time(builder.context(), "in-order");
    let children = builder.children()?;
    Ok(AnyNode::new::<Bytes, Bytes>(Rc::new(InOrder(clock, children))))
}

/// Builds a count, plus a copy of the records that arrive in time order.
pub(super) fn ordering() -> Topology {
    let mut topology = base();
    Editor::of(&mut topology).add_processor("count", &["source"], Arc::new(count));
    Editor::of(&mut topology).add_store(StoreDefinition {
        spec: StoreSpec::key_value("counts"),
        changelog: Some(ChangelogDefinition::of(&StoreSpec::key_value("counts"))),
        factory: Arc::new(CountStore),
        global: false,
        headers_of_deletes: false,
        place_is_open: false,
        role: Default::default(),
        placement: Default::default(),
    });
    Editor::of(&mut topology).connect_store("count", "counts");
    Editor::of(&mut topology).add_processor("in-order", &["source"], Arc::new(in_order));
    Editor::of(&mut topology).add_sink(
        "sink",
        &["in-order"],
        SinkTopic::Static(SourceTopic::external("out")),
        Arc::new(sink),
    );
    topology
}

/// Sends each record a hundred times.
struct Burst(Children<Bytes, Bytes>);

impl Downstream<Bytes, Bytes> for Burst {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, Bytes, Bytes>) -> ProcessResult {
        (0..100).try_for_each(|_| self.0.forward(cx, record))
    }
}

fn burst(builder: &mut NodeBuilder<'_>) -> Result<AnyNode, TopologyError> {
    Ok(AnyNode::new::<Bytes, Bytes>(Rc::new(Burst(builder.children()?))))
}

pub(super) fn bursting() -> Topology {
    let mut topology = base();
    Editor::of(&mut topology).add_processor("burst", &["source"], Arc::new(burst));
    Editor::of(&mut topology).add_sink(
        "sink",
        &["burst"],
        SinkTopic::Static(SourceTopic::external("out")),
        Arc::new(sink),
    );
    topology
}

/// Writes to this partition, else to that of its task.
struct Through(Option<i32>);

impl Downstream<Bytes, Bytes> for Through {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, Bytes, Bytes>) -> ProcessResult {
        let partition = self.0.unwrap_or(cx.task().partition);
        let (key, value) = (Some(&record.key[..]), Some(&record.value[..]));
        cx.emit_to("app-through", partition, record.timestamp_ms, key, value, [])
    }
}

/// Builds a copy through the repartition topic `app-through`, with two sub-topologies.
pub(super) fn copy_through() -> Topology {
    copy_through_partition(None)
}

/// Builds the same with a single partition in `app-through`, which receives the records of all tasks.
pub(super) fn copy_through_one() -> Topology {
    copy_through_partition(Some(0))
}

fn up_to_through(only: Option<i32>) -> Topology {
    let through = move |_: &mut NodeBuilder<'_>| Ok(AnyNode::new::<Bytes, Bytes>(Rc::new(Through(only))));
    let internal = || SourceTopic::internal("through");
    let mut topology = base();
    Editor::of(&mut topology).add_sink("to", &["source"], SinkTopic::Static(internal()), Arc::new(through));
    Editor::of(&mut topology).repartition_topic("through", Some(only.map_or(2, |_| 1)));
    Editor::of(&mut topology).add_source("from", vec![internal()], AutoOffsetReset::Configured, Arc::new(source));
    topology
}

fn copy_through_partition(only: Option<i32>) -> Topology {
    let mut topology = up_to_through(only);
    Editor::of(&mut topology).add_sink(
        "sink",
        &["from"],
        SinkTopic::Static(SourceTopic::external("out")),
        Arc::new(sink),
    );
    topology
}

/// Builds a copy whose source has a custom reset policy.
pub(super) fn copy_from(reset: AutoOffsetReset) -> Topology {
    let mut topology = Topology::new();
    Editor::of(&mut topology).add_source("source", vec![SourceTopic::external("in")], reset, Arc::new(source));
    Editor::of(&mut topology).add_sink(
        "sink",
        &["source"],
        SinkTopic::Static(SourceTopic::external("out")),
        Arc::new(sink),
    );
    topology
}

/// As `copy`, with a second input `other`.
pub(super) fn merge() -> Topology {
    let mut topology = base();
    let other = vec![SourceTopic::external("other")];
    Editor::of(&mut topology).add_source("second", other, AutoOffsetReset::Configured, Arc::new(source));
    let out = SinkTopic::Static(SourceTopic::external("out"));
    Editor::of(&mut topology).add_sink("sink", &["source", "second"], out, Arc::new(sink));
    topology
}

/// As `counting`, with an hourly bill of each task.
pub(super) fn billing() -> Topology {
    let mut topology = counting();
    Editor::of(&mut topology).add_processor("bill", &["source"], Arc::new(bill));
    topology
}

/// User code that ignores failures.
struct Heedless(Rc<dyn Downstream<Bytes, Bytes>>);

impl Downstream<Bytes, Bytes> for Heedless {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, Bytes, Bytes>) -> ProcessResult {
        let _ = self.0.process(cx, record);
        Ok(())
    }
}

/// Like `counting`, with a processor that continues when the store fails.
pub(super) fn heedless_counting() -> Topology {
    let mut topology = base();
    let heedless = |builder: &mut NodeBuilder<'_>| {
        let children = Rc::new(builder.children::<Bytes, Bytes>()?);
        let store: Rc<KeyValueStore<Bytes, i64>> = builder.store("counts")?;
        let count = Rc::new(Count { store, children });
        Ok(AnyNode::new::<Bytes, Bytes>(Rc::new(Heedless(count))))
    };
    Editor::of(&mut topology).add_processor("count", &["source"], Arc::new(heedless));
    Editor::of(&mut topology).add_store(StoreDefinition {
        spec: StoreSpec::key_value("counts"),
        changelog: Some(ChangelogDefinition::of(&StoreSpec::key_value("counts"))),
        factory: Arc::new(CountStore),
        global: false,
        headers_of_deletes: false,
        place_is_open: false,
        role: Default::default(),
        placement: Default::default(),
    });
    Editor::of(&mut topology).connect_store("count", "counts");
    topology
}

pub(super) fn counting() -> Topology {
    counting_in(StoreSpec::key_value("counts"))
}

pub(super) fn counting_in(spec: StoreSpec) -> Topology {
    counting_behind(base(), "source", spec)
}

/// Builds a count downstream of the repartition topic `app-through`. The upstream tasks are stateless.
pub(super) fn counting_through() -> Topology {
    counting_behind(up_to_through(None), "from", StoreSpec::key_value("counts"))
}

fn counting_behind(mut topology: Topology, parent: &str, spec: StoreSpec) -> Topology {
    Editor::of(&mut topology).add_processor("count", &[parent], Arc::new(count));
    Editor::of(&mut topology).add_store(StoreDefinition {
        changelog: Some(ChangelogDefinition::of(&spec)),
        spec,
        factory: Arc::new(CountStore),
        global: false,
        headers_of_deletes: false,
        place_is_open: false,
        role: Default::default(),
        placement: Default::default(),
    });
    Editor::of(&mut topology).connect_store("count", "counts");
    Editor::of(&mut topology).add_sink(
        "sink",
        &["count"],
        SinkTopic::Static(SourceTopic::external("out")),
        Arc::new(sink),
    );
    topology
}
