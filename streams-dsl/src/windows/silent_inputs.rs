//! Closes the windows of an input that has gone silent, so that it does not block the final results of a join or cogroup.

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;

use streams_core::__private::has_edition;
use streams_core::ProcessResult;
use streams_core::config::ProcessingOrder;
use streams_core::processor::{NodeBuilder, PunctuationType, TaskContext};

use super::finals::Finals;

/// An input is silent once its stream time has not advanced for this long.
const SILENCE_MS: i64 = 60_000;
const CHECK_INTERVAL_MS: i64 = 10_000;

/// Returns whether a final result waits for the clock of each input. In the other orders, the watermark advances them all.
pub(crate) fn awaits_inputs(cx: &TaskContext) -> bool {
    has_edition(cx) && cx.processing_order() == ProcessingOrder::Arrival
}

/// A windowed aggregation whose rows are part of the results.
pub(crate) struct Aggregation {
    pub(crate) clock: Arc<str>,
    /// The sum of the declared delays upstream of it.
    pub(crate) delay_ms: i64,
}

struct Input {
    finals: Rc<Finals>,
    delay_ms: i64,
    /// Its stream time after the last check.
    time_ms: Option<i64>,
    /// The wall clock of the last check before which a record had advanced it.
    active_at_ms: i64,
}

#[derive(Default)]
struct Inputs {
    inputs: Vec<Input>,
    lead: Option<Lead>,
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
    let mut watched = Inputs::default();
    for aggregation in aggregations {
        watched.inputs.push(Input {
            finals: builder.shared(&aggregation.clock),
            delay_ms: aggregation.delay_ms,
            time_ms: None,
            active_at_ms: 0,
        });
    }
    let watched = RefCell::new(watched);
    builder.on_init(move |cx| {
        cx.track_input_progress(CHECK_INTERVAL_MS / 2);
        cx.schedule(PunctuationType::WallClockTime, CHECK_INTERVAL_MS, move |cx, _, _| {
            watched.borrow_mut().check(cx)
        });
        Ok(())
    });
}

impl Inputs {
    fn check(&mut self, cx: &mut TaskContext) -> ProcessResult {
        // An input whose records are still in a backlog is not silent.
        let drained_at_ms = cx.input_drained_at_ms().unwrap_or(-1);
        let confirmed = self.lead.take_if(|lead| lead.wall_clock_ms <= drained_at_ms);
        let mut highest_ms = -1;
        for input in &mut self.inputs {
            if input.time_ms != Some(input.finals.time_ms(cx)) {
                input.active_at_ms = cx.now_ms();
            }
            if let Some(lead) = confirmed
                && drained_at_ms - input.active_at_ms >= SILENCE_MS
            {
                input
                    .finals
                    .close_until(cx, lead.time_ms.saturating_sub(input.delay_ms))?;
            }
            let time_ms = input.finals.time_ms(cx);
            input.time_ms = Some(time_ms);
            highest_ms = highest_ms.max(time_ms);
        }
        self.lead.get_or_insert(Lead {
            time_ms: highest_ms,
            wall_clock_ms: cx.now_ms(),
        });
        Ok(())
    }
}
