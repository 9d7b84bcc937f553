//! Keeps the rows of a windowed aggregation while a join can still look them up.

use std::cell::{Cell, RefCell};
use std::rc::Rc;
use std::sync::Arc;

use streams_core::processor::{NodeBuilder, TaskContext, operator};

use super::finals::Finals;

/// How old the windows can be that a node looks up.
#[derive(Clone, Default)]
pub(crate) struct Reader {
    /// The clocks of the operators in its task whose windows it receives.
    pub(crate) clocks: Vec<Arc<str>>,
    /// The sum of the declared delays upstream of it.
    pub(crate) delay_ms: i64,
}

/// The readers of one store in a task. Its nodes share them under the store's name.
#[derive(Default)]
pub(crate) struct Readers {
    finals: RefCell<Vec<Rc<Finals>>>,
    delay_ms: Cell<i64>,
}

impl Reader {
    pub(crate) fn register(&self, builder: &mut NodeBuilder<'_>, store: &str) {
        let readers = builder.shared::<Readers>(store);
        readers.delay_ms.set(readers.delay_ms.get().max(self.delay_ms));
        for key in &self.clocks {
            readers.finals.borrow_mut().push(builder.shared(key));
        }
    }
}

impl Readers {
    /// Returns the earliest window end that a reader can look up, when the store's own clock is at `time_ms`.
    pub(crate) fn first_end_ms(&self, cx: &TaskContext, time_ms: i64) -> i64 {
        let mut end_ms = match self.delay_ms.get() {
            0 => i64::MAX,
            delay_ms => time_ms.saturating_sub(delay_ms),
        };
        for finals in self.finals.borrow().iter() {
            let Some(clock) = finals.clock.get() else { continue };
            // The windows that close at exactly this time may not have been emitted yet.
            let before_ms = operator::observed(cx, clock.time).max(-1).saturating_sub(1);
            end_ms = end_ms.min(clock.closing.last_closed_end_ms(before_ms));
            end_ms = end_ms.min(finals.first_waiting_end_ms().unwrap_or(i64::MAX));
        }
        end_ms
    }
}
