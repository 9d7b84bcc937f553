//! Output that one record causes, and that is produced in portions because it does not fit into the output buffer.
//!
//! A task with a remainder processes nothing else. Each send is followed by the next portion and another send, so the whole output
//! is in the record's commit epoch, and in the usual order.

use std::collections::VecDeque;

use super::{TaskContext, at_place};
use crate::error::ProcessResult;
use crate::processor::RecordContext;
use crate::processor::dropped::released::Origin;

/// Produces output while [`has_output_room`], and returns whether more remains.
type Portion = Box<dyn FnMut(&mut TaskContext) -> ProcessResult<bool>>;

struct Remainder {
    place: RecordContext,
    origin: Origin,
    next: Portion,
}

pub(crate) struct Remainders {
    pending: VecDeque<Remainder>,
    /// The size of the output buffer at which a portion ends.
    pub(crate) portion_bytes: usize,
}

impl Default for Remainders {
    fn default() -> Self {
        Remainders {
            pending: VecDeque::new(),
            portion_bytes: usize::MAX,
        }
    }
}

/// Returns whether a step with unlimited output may forward another record now. If not, it calls [`forward_later`].
#[must_use]
#[inline]
pub fn has_output_room(cx: &TaskContext) -> bool {
    cx.remainders.pending.is_empty() && cx.outbox.bytes() < cx.remainders.portion_bytes
}

/// Calls `next` after each send, until it returns `false`. It must forward only to sinks, because the stores' epoch may be closed.
pub fn forward_later(cx: &mut TaskContext, next: impl FnMut(&mut TaskContext) -> ProcessResult<bool> + 'static) {
    // A row that a cache has released cannot supply its bytes later, so a failure then stops the application.
    let origin = match cx.drops.origin {
        Origin::Input => Origin::Input,
        _ => Origin::Unknown,
    };
    cx.remainders.pending.push_back(Remainder {
        place: cx.current.clone(),
        origin,
        next: Box::new(next),
    });
}

impl TaskContext {
    #[inline]
    pub(crate) fn has_remainder(&self) -> bool {
        !self.remainders.pending.is_empty()
    }

    /// Refills the output buffer after it was sent.
    pub(crate) fn forward_next_portion(&mut self) -> ProcessResult {
        let mut pending = std::mem::take(&mut self.remainders.pending);
        while let Some(Remainder { place, origin, next }) = pending.front_mut() {
            let has_more = at_place(self, place.clone(), |cx| cx.with_origin(*origin, &mut *next))?;
            if has_more {
                break;
            }
            pending.pop_front();
        }
        pending.append(&mut self.remainders.pending);
        self.remainders.pending = pending;
        Ok(())
    }
}
