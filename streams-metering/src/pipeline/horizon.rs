//! Remembers that the horizon was shorter, because the ids of that time still expire early.

use streams_core::codec::MetadataKey;
use streams_core::processor::operator;
use streams_core::stores::first_lifetime_ms;
use streams_dsl::{ProcessResult, TaskContext, TtlStore};

use super::dedupe::Seen;
use crate::Time;

/// An event's time can be this far ahead of its arrival.
const AHEAD_MS: i64 = 86_400_000;

/// Reads a number from the task's committed clocks. Those only grow, so it is the difference of two.
fn get(cx: &mut TaskContext, name: MetadataKey) -> i64 {
    let [up, down] = ["+", "-"].map(|sign| operator::operator_time(cx, &name.with(sign)));
    operator::observed(cx, up).max(0) - operator::observed(cx, down).max(0)
}

fn set(cx: &mut TaskContext, name: MetadataKey, value: i64) {
    let change = value - get(cx, name);
    let clock = operator::operator_time(cx, &name.with(if change < 0 { "-" } else { "+" }));
    if change != 0 {
        operator::advance_clock(cx, clock, operator::observed(cx, clock).max(0) + change.abs());
    }
}

#[derive(Clone, Copy)]
pub(super) struct Horizon {
    current_ms: i64,
    /// The horizon of the events up to a time.
    shorter: (Time, i64),
}

pub(super) const NAMES: [MetadataKey; 3] = [
    MetadataKey::MeteringHorizon,
    MetadataKey::MeteringShorterHorizon,
    MetadataKey::MeteringHorizonGrown,
];

impl Horizon {
    /// Makes the task's commits keep the clocks.
    pub(super) fn keep(cx: &mut TaskContext) {
        for name in NAMES {
            get(cx, name);
        }
    }

    /// Records the configured horizon. For state that has no record of it, the lifetime of a stored id shows the previous one.
    pub(super) fn open(
        cx: &mut TaskContext,
        now: Time,
        current_ms: i64,
        ids: &TtlStore<Vec<u8>, Seen>,
    ) -> ProcessResult<Self> {
        let [recorded_ms, mut shorter_ms, mut grown_ms] = NAMES.map(|name| get(cx, name));
        let previous_ms = if recorded_ms > 0 {
            recorded_ms
        } else {
            first_lifetime_ms(ids, cx)?.unwrap_or(current_ms)
        };
        if previous_ms < current_ms {
            let is_recent = shorter_ms > 0 && grown_ms + AHEAD_MS + current_ms > now.0;
            (shorter_ms, grown_ms) = (
                if is_recent {
                    shorter_ms.min(previous_ms)
                } else {
                    previous_ms
                },
                now.0,
            );
        }
        for (name, value) in NAMES.into_iter().zip([current_ms, shorter_ms, grown_ms]) {
            set(cx, name, value);
        }
        let until = if shorter_ms > 0 {
            Time(grown_ms + AHEAD_MS)
        } else {
            Time(-1)
        };
        Ok(Horizon {
            current_ms,
            shorter: (until, shorter_ms.min(current_ms)),
        })
    }

    /// Returns the earliest time of an event whose id is certainly remembered.
    pub(super) fn start(&self, now: Time) -> Time {
        let (until, shorter_ms) = self.shorter;
        now.plus(1 - self.current_ms)
            .max(now.plus(1 - shorter_ms).min(until.just_after()))
    }
}
