//! Fires the timers of the timer stores that a processor is connected to.

use std::rc::Rc;

use super::{Processor, ProcessorContext, TypedProcessor};
use crate::Record;
use crate::error::{Error, ProcessResult, TopologyError};
use crate::processor::{Downstream, PunctuationType, RecordContext, TaskContext, Upcoming};
use crate::stores::TimerStore;
use crate::stores::timers::TIMERS_PER_STEP;

pub(in crate::processor) const NO_TIMER_METHOD: &str =
    "a timer is due, but the processor does not implement `on_timer`";

impl<KOut, VOut> ProcessorContext<'_, KOut, VOut> {
    /// Returns a timer store. `K` is the key type of the processor's input.
    ///
    /// # Errors
    /// As [`store`](Self::store).
    pub fn timers<K: 'static>(&self, name: &str) -> Result<Rc<TimerStore<K>>, TopologyError> {
        self.store(name)
    }
}

impl<P, KIn: 'static, VIn: 'static, KOut: 'static, VOut: 'static> TypedProcessor<P, KIn, VIn, KOut, VOut>
where
    P: Processor<KIn, VIn, KOut, VOut>,
{
    pub(super) fn attach_timers(self: &Rc<Self>, cx: &mut TaskContext) -> ProcessResult {
        let parts = &self.node.parts;
        for name in &parts.store_names {
            let Some(timers) = parts.stores.get::<TimerStore<KIn>>(name) else {
                continue;
            };
            let (me, store) = (Rc::downgrade(self), Rc::clone(&timers));
            let wake = move |cx: &mut TaskContext, clock, time_ms| {
                me.upgrade().map_or(Ok(()), |me| me.fire(cx, &store, clock, time_ms))
            };
            if !timers.attach(cx, &parts.name, wake)? {
                let reason = format!(
                    "the timer store {name} is connected to both {} and another processor; use a separate timer store \
                     for each",
                    parts.name
                );
                return Err(Box::new(Error::from(TopologyError::Invalid(reason))));
            }
        }
        Ok(())
    }

    fn fire(
        &self,
        cx: &mut TaskContext,
        timers: &TimerStore<KIn>,
        clock: PunctuationType,
        time_ms: i64,
    ) -> ProcessResult {
        cx.punctuations.runs_in(&self.node.parts.name);
        // In arrival order, an alarm that has yielded would wait for the next record.
        let may_yield = clock == PunctuationType::StreamTime && cx.source.plan.is_some();
        for fired in 0.. {
            if may_yield && fired == TIMERS_PER_STEP {
                cx.punctuations.repeat_running();
                break;
            }
            if cx.reads_ahead() {
                timers.read_ahead(cx, clock, time_ms, &|rows, key, at_ms| {
                    self.read_ahead(rows, Upcoming::of_timer(key, at_ms))
                })?;
            }
            let Some((key, timer)) = timers.take_due(cx, clock, time_ms)? else {
                break;
            };
            cx.current = RecordContext::of_punctuation(timer.at_ms);
            let record = Record::new(&key, &timer, timer.at_ms);
            self.node
                .call(cx, |processor, context| processor.on_timer(context, record))?;
        }
        Ok(())
    }
}
