//! A buffering operator that the engine does not know. Its timing and its timer are all that windows downstream need.

use std::rc::Rc;
use std::sync::Arc;

use streams_core::processor::{
    AnyNode, Children, Downstream, EventTimer, NodeBuilder, OperatorTime, SinkTarget, TaskContext, TypedSink, operator,
};
use streams_core::stores::{Direction, KeyValueStore};
use streams_core::topology::timing::{Lookups, Timing, add_operator};
use streams_core::topology::{Editor, SinkTopic, SourceTopic};
use streams_dsl::ProcessResult;
use streams_dsl::prelude::*;

use super::orders::{ORDERS, T, numbers, options, send};
use crate::common::{built, pipe};

const DELAY_MS: i64 = 10_000;
const CLOCK: &str = "delay-line";

/// Forwards each record `DELAY_MS` after its timestamp. The key of a row is that timestamp as text.
struct DelayLine {
    rows: Rc<KeyValueStore<String, i64>>,
    clock: OperatorTime,
    children: Children<String, i64>,
}

impl DelayLine {
    fn first(&self, cx: &mut TaskContext) -> ProcessResult<Option<(i64, i64)>> {
        let row = self
            .rows
            .range(cx, None, None, Direction::Forward)?
            .next()
            .transpose()?;
        Ok(row.map(|(key, row)| (key.parse().unwrap(), row.value)))
    }
}

impl Downstream<String, i64> for DelayLine {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, String, i64>) -> ProcessResult {
        operator::observe(cx, self.clock, record.timestamp_ms);
        self.rows
            .put(cx, &record.timestamp_ms.to_string(), Some(*record.value), record)?;
        self.fire(cx)
    }
}

impl EventTimer for DelayLine {
    fn due_ms(&self, cx: &mut TaskContext) -> ProcessResult<Option<i64>> {
        Ok(self.first(cx)?.map(|(time_ms, _)| time_ms + DELAY_MS))
    }

    fn fire(&self, cx: &mut TaskContext) -> ProcessResult {
        while let Some((time_ms, units)) = self.first(cx)?
            && time_ms + DELAY_MS <= operator::observed(cx, self.clock)
        {
            let key = "ann".to_owned();
            let record = Record::new(&key, &units, time_ms);
            self.rows.put(cx, &time_ms.to_string(), None, record)?;
            self.children.forward(cx, record)?;
        }
        Ok(())
    }
}

struct Ignore;

impl Processor<String, i64, (), ()> for Ignore {
    fn process(&mut self, _: &mut ProcessorContext<'_, (), ()>, _: Record<'_, String, i64>) -> Result<(), BoxError> {
        Ok(())
    }
}

/// Sums the delayed records of `in` and the prompt ones of `prompt`, in windows that close by the wall clock.
fn topology(timing: Timing) -> Topology {
    let mut topology = built(|b| {
        let delayed = b.stream_with::<String, i64>("in", Consumed::default().with_name("delayed"));
        // A builder rejects a store that no node uses.
        b.add_state_store(Stores::key_value::<String, i64>("rows"));
        drop(delayed.process_with(|| Ignore, Connect::stores(["rows"])));
        let all = b
            .stream::<String, i64>("prompt")
            .repartition_with(Repartitioned::named("all"));
        let windows = all
            .group_by_key()
            .windowed_by(TimeWindows::of(2 * SECOND).grace(Duration::ZERO));
        let windows = windows
            .emit_strategy(EmitStrategy::OnWindowClose)
            .close_when_idle(SECOND);
        let sums = windows.reduce(|_, units, sum| sum + units, "sums").to_stream();
        sums.select_key(|window, _| window.key.clone()).to("out");
    });
    let factory = |builder: &mut NodeBuilder<'_>| {
        let node = Rc::new(DelayLine {
            rows: builder.store("rows")?,
            clock: operator::operator_time(builder.context(), CLOCK),
            children: builder.children()?,
        });
        operator::follow_watermark(builder.context(), "line", node.clock, Some(node.clone()));
        Ok(AnyNode::new::<String, i64>(node))
    };
    add_operator(&mut topology, "line", &["delayed"], Arc::new(factory), timing);
    Editor::of(&mut topology).connect_store("line", "rows");
    let all = SourceTopic::internal("all-repartition");
    let sink = TypedSink {
        target: SinkTarget::Fixed(all.clone()),
        key: String::shared(),
        value: i64::shared(),
        partitioner: None,
    };
    Editor::of(&mut topology).add_sink("line-sink", &["line"], SinkTopic::Static(all), Arc::new(sink));
    topology
}

/// Returns the sum of the first window.
fn first_sum(order: ProcessingOrder, timing: Timing) -> i64 {
    let config = StreamsConfig::new("app", "").processing_order(order);
    let mut driver = TopologyTestDriver::new(&topology(timing).with_time_settings(&config), options()).unwrap();
    pipe(&mut driver, "prompt", "ann", 100, T);
    send(&mut driver, &[("ann", 7, 0)]);
    for step in 1..=120 {
        driver.advance_wall_clock_ms(1_000).unwrap();
        // Only this record releases the first in arrival and event-time order.
        if step == 60 {
            send(&mut driver, &[("ann", 0, 60_000)]);
        }
    }
    numbers(&driver, "out")[0]
}

#[test]
fn windows_wait_for_a_declared_buffer() {
    for order in ORDERS {
        let declared = Timing::buffering(CLOCK.into(), DELAY_MS, 1, Lookups::None);
        assert_eq!(first_sum(order, declared), 107, "{order:?}");
        assert_eq!(first_sum(order, Timing::immediate(Lookups::None)), 100, "{order:?}");
    }
}
