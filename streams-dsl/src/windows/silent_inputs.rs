//! Closes the windows of an input that has gone silent, so that it does not block the final results of a join or cogroup.

use std::cell::Cell;
use std::rc::Rc;
use std::sync::Arc;

use streams_core::ProcessResult;
use streams_core::config::ProcessingOrder;
use streams_core::processor::{NodeBuilder, PunctuationType, TaskContext, operator};
use streams_core::topology::timing::Upstream;

use super::finals::Finals;

/// An input is silent once it has had no record for this long.
const SILENCE_MS: i64 = 60_000;
const CHECK_INTERVAL_MS: i64 = 10_000;

/// Returns whether a final result waits for the clock of each input. In the other orders, the watermark advances them all.
pub(crate) fn awaits_inputs(cx: &TaskContext) -> bool {
    cx.processing_order() == ProcessingOrder::Arrival
}

/// A windowed aggregation whose rows are part of the results.
pub(crate) struct Aggregation {
    pub(crate) clock: Arc<str>,
    pub(crate) node: Arc<str>,
}

struct Input {
    finals: Rc<Finals>,
    upstream: Upstream,
}

/// The highest stream time of the inputs at some moment.
#[derive(Clone, Copy)]
struct Lead {
    time_ms: i64,
    wall_clock_ms: i64,
}

/// Makes each silent aggregation follow the stream time of the others.
pub(crate) fn watch(builder: &mut NodeBuilder<'_>, aggregations: &[Aggregation]) {
    if !awaits_inputs(builder.context()) {
        return;
    }
    let mut inputs = Vec::new();
    for aggregation in aggregations {
        inputs.push(Input {
            finals: builder.shared(&aggregation.clock),
            upstream: Upstream::watch(builder, &aggregation.node),
        });
    }
    builder.on_init(move |cx| {
        for input in &inputs {
            input.finals.last_record_ms.set(cx.now_ms());
        }
        operator::track_input_progress(cx, CHECK_INTERVAL_MS / 2);
        let lead = Cell::new(Lead::of(cx, &inputs));
        cx.schedule(PunctuationType::WallClockTime, CHECK_INTERVAL_MS, move |cx, _, _| {
            // An input whose records are still in a backlog is not silent.
            if operator::input_drained_at_ms(cx) >= Some(lead.get().wall_clock_ms) {
                lead.get().advance_silent(cx, &inputs)?;
                lead.set(Lead::of(cx, &inputs));
            }
            Ok(())
        });
        Ok(())
    });
}

impl Lead {
    fn of(cx: &TaskContext, inputs: &[Input]) -> Self {
        Lead {
            time_ms: inputs.iter().map(|input| input.finals.time_ms(cx)).max().unwrap_or(-1),
            wall_clock_ms: cx.now_ms(),
        }
    }

    /// Advances the silent inputs, but not past a record that an operator upstream of them holds.
    fn advance_silent(self, cx: &mut TaskContext, inputs: &[Input]) -> ProcessResult {
        for Input { finals, upstream } in inputs {
            if self.wall_clock_ms - finals.last_record_ms.get() >= SILENCE_MS {
                let time_ms = upstream.complete_ms(cx, self.time_ms, 0, 0);
                finals.close_until(cx, time_ms)?;
            }
        }
        Ok(())
    }
}
