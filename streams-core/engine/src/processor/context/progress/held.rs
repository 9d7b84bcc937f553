//! The earliest event time that an operator still holds back. The wall clock must not close a window downstream past it.
//!
//! The time is committed with the offsets, in the entry `held<clock key>`, where other tasks' progress polls read it. The value is
//! `i64::MAX` minus the time, because entries are merged by their maximum. So 0 means that nothing is held.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use std::sync::Arc;

use crate::codec::{CommitMetadata, MetadataKey};
use crate::error::ProcessResult;
use crate::order::{Holder, Upstream};
use crate::processor::{EventTimer, NodeBuilder, OperatorTime, PunctuationType, TaskContext, operator};

const PREFIX: &str = MetadataKey::Held.text();
/// A task commits its entries this long after its start, even without input. They may be missing, or stem from another task.
const FIRST_REPORT_MS: i64 = 100;

/// The event times of the records that an operator holds in one task.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct HeldSpan {
    from_ms: i64,
    until_ms: i64,
}

impl HeldSpan {
    fn new(entry: i64, stream_time_ms: i64) -> Self {
        let from_ms = mirrored(entry);
        HeldSpan {
            from_ms,
            until_ms: stream_time_ms.max(from_ms),
        }
    }
}

/// The held times of other tasks, by clock key.
#[derive(Clone, Debug, Default)]
pub(crate) struct HeldTimes(BTreeMap<String, BTreeSet<HeldSpan>>);

impl HeldTimes {
    /// Adds the times in the metadata of a committed offset.
    pub(crate) fn read(&mut self, metadata: &CommitMetadata) {
        for (key, value) in &metadata.entries {
            if let Some(clock) = key.strip_prefix(PREFIX) {
                let span = HeldSpan::new(*value, metadata.entries.get(clock).copied().unwrap_or(i64::MAX));
                self.0.entry(clock.to_owned()).or_default().insert(span);
            }
        }
    }

    pub(crate) fn include(&mut self, other: &HeldTimes) {
        for (clock, spans) in &other.0 {
            self.0.entry(clock.clone()).or_default().extend(spans);
        }
    }
}

/// Converts a time to the value of its entry, or back.
fn mirrored(number: i64) -> i64 {
    i64::MAX - number.max(0)
}

/// What a task knows about its own and other tasks' holders.
#[derive(Default)]
pub(crate) struct Holders {
    timers: Vec<(OperatorTime, Rc<dyn EventTimer>)>,
    own: Vec<Rc<OwnHolder>>,
    /// What the windows that close by the wall clock wait for, by node name.
    pub(crate) waits: BTreeMap<Arc<str>, Upstream>,
    /// As of the drained time. `None` if no operator waits for other tasks.
    pub(crate) others: Option<HeldTimes>,
}

impl super::InputProgress {
    pub(crate) fn add_timer(&mut self, clock: OperatorTime, timer: Option<&Rc<dyn EventTimer>>) {
        self.holders.timers.extend(timer.map(|timer| (clock, Rc::clone(timer))));
    }
}

struct OwnHolder {
    holder: Holder,
    clock: OperatorTime,
    entry: OperatorTime,
    timer: Rc<dyn EventTimer>,
}

impl OwnHolder {
    /// Returns the earliest timestamp that the operator can emit, or `i64::MAX` if it is empty.
    fn held_from_ms(&self, cx: &mut TaskContext) -> ProcessResult<i64> {
        let Holder { delay_ms, step_ms, .. } = self.holder;
        let Some(due_ms) = self.timer.due_ms(cx)?.filter(|due_ms| *due_ms < i64::MAX) else {
            return Ok(i64::MAX);
        };
        let Some(first_ms) = self.timer.first_held_ms(cx, due_ms.saturating_sub(delay_ms))? else {
            return Ok(i64::MAX);
        };
        // Earlier windows that are empty but open can still receive records.
        let open_ms = operator::observed(cx, self.clock)
            .saturating_sub(delay_ms)
            .saturating_add(1);
        let steps = first_ms.saturating_sub(open_ms).max(0) / step_ms.max(1);
        Ok(first_ms - steps * step_ms.max(1))
    }
}

/// Makes the task track and commit what a node holds, if a window waits for it. Call it after the node has been built.
pub(crate) fn report_held(builder: &mut NodeBuilder<'_>) {
    let name = builder.name();
    let cx = builder.context();
    let mut waits = cx.progress.holders.waits.values();
    let Some(holder) = waits.find_map(|upstream| upstream.holders.get(&name)).cloned() else {
        return;
    };
    let clock = operator::operator_time(cx, &holder.clock);
    let entry = operator::operator_time(cx, &format!("{PREFIX}{}", holder.clock));
    let Holders { timers, own, .. } = &mut cx.progress.holders;
    // The two sides of a join share one clock.
    if own.iter().any(|known| known.clock == clock) {
        return;
    }
    let Some((_, timer)) = timers.iter().find(|(of, _)| *of == clock) else {
        return;
    };
    let timer = Rc::clone(timer);
    own.push(Rc::new(OwnHolder {
        holder,
        clock,
        entry,
        timer,
    }));
    builder.on_init(|cx| {
        cx.schedule(PunctuationType::WallClockTime, FIRST_REPORT_MS, |cx, id, _| {
            cx.cancel(id);
            Ok(())
        });
        Ok(())
    });
}

impl Upstream {
    /// Returns what the windows of `node` wait for, and makes progress polls read what other tasks hold.
    pub fn watch(builder: &mut NodeBuilder<'_>, node: &str) -> Self {
        let holders = &mut builder.context().progress.holders;
        let upstream = holders.waits.get(node).cloned().unwrap_or_default();
        if !upstream.holders.is_empty() {
            holders.others.get_or_insert_default();
        }
        upstream
    }

    /// Returns the event time before which the operators upstream neither hold nor accept a record. The window stays `lag_ms`
    /// behind `wall_ms`, and already drops the records before `late_before_ms`.
    #[must_use]
    pub fn complete_ms(&self, cx: &TaskContext, wall_ms: i64, lag_ms: i64, late_before_ms: i64) -> i64 {
        let behind_ms = lag_ms.max(self.wall_lag_ms).saturating_add(self.delay_ms);
        let mut complete_ms = wall_ms.saturating_sub(behind_ms);
        for holder in self.holders.values() {
            complete_ms = complete_ms.min(held_from_ms(cx, &holder.clock, late_before_ms));
        }
        complete_ms
    }
}

/// Returns the earliest timestamp that the operator with this clock key held back, in this task or upstream, when the input was
/// [drained](super::input_drained_at_ms). Returns `i64::MAX` if it was empty.
///
/// In arrival order, a task that holds only records before `late_before_ms` does not count. A quiet partition can hold such records
/// indefinitely, and waiting would not save them.
fn held_from_ms(cx: &TaskContext, clock: &str, late_before_ms: i64) -> i64 {
    let Holders { own, others, .. } = &cx.progress.holders;
    let own = own.iter().find(|own| *own.holder.clock == *clock);
    let own = own.map(|own| HeldSpan::new(operator::observed(cx, own.entry), operator::observed(cx, own.clock)));
    let others = others.as_ref().and_then(|others| others.0.get(clock));
    let mut from_ms = i64::MAX;
    for span in others.into_iter().flatten().chain(&own) {
        // In the other orders, a clock follows the watermark, and so can be behind the records that its operator holds.
        if cx.source.plan.is_some() || span.until_ms >= late_before_ms {
            from_ms = from_ms.min(span.from_ms);
        }
    }
    from_ms
}

impl TaskContext {
    /// Updates the entries of the task's holders. No cache may have updates to forward.
    pub(crate) fn note_held_times(&mut self) -> ProcessResult {
        for own in self.progress.holders.own.clone() {
            let time_ms = own.held_from_ms(self)?;
            self.set_clock(own.entry, mirrored(time_ms));
        }
        Ok(())
    }
}
