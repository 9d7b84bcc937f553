//! The link between a stream thread and the database clients that user code calls on it, such as `streams-outbox`.
//!
//! Those clients receive no context, and user code may wrap their errors in any type, so the link is thread-local. On
//! other threads, including the test driver's, reports have no effect.

mod sinks;

use std::cell::{Cell, RefCell};
use std::rc::Rc;

pub(crate) use sinks::with_sink_marks;
pub use sinks::{
    SinkCluster, SinkMark, add_sink_marks, committed_sink_mark, load_sink_marks, set_sink_mark, sink_mark, task_starts,
};

/// Checks whether a system is available again, and returns the reason if not. It runs on another thread and may block.
pub type Probe = Box<dyn FnMut() -> Result<(), String> + Send>;

/// A system that is temporarily unavailable.
pub struct Outage {
    /// The system and its error.
    pub reason: String,
    /// Detects the end of the outage.
    pub probe: Probe,
}

struct Link {
    cluster: Rc<dyn SinkCluster>,
    marks: sinks::Marks,
    outage: Option<Outage>,
    fatal: Option<String>,
}

thread_local! {
    static LINK: RefCell<Option<Link>> = const { RefCell::new(None) };
    /// Whether `Link::outage` belongs to the current record. It is separate because it is reset after every record.
    static HAS_OUTAGE: Cell<bool> = const { Cell::new(false) };
}

fn with_link<R>(work: impl FnOnce(&mut Link) -> Option<R>) -> Option<R> {
    LINK.with_borrow_mut(|link| work(link.as_mut()?))
}

/// Makes the current thread a stream thread until [`detach`].
pub fn attach(cluster: Rc<dyn SinkCluster>) {
    LINK.set(Some(Link {
        cluster,
        marks: sinks::Marks::default(),
        outage: None,
        fatal: None,
    }));
}

/// Drops the link, and with it the cluster's clients.
pub fn detach() {
    LINK.set(None);
}

/// Returns the cluster, or `None` if this is not a stream thread.
pub fn cluster() -> Option<Rc<dyn SinkCluster>> {
    with_link(|link| Some(Rc::clone(&link.cluster)))
}

/// Reports an outage. If user code then fails on the current record, no handler is called: the thread rolls back to its
/// last commit, and the sub-topology waits until `probe` succeeds.
pub fn report_outage(reason: String, probe: Probe) {
    with_link(|link| {
        HAS_OUTAGE.set(true);
        link.outage.replace(Outage { reason, probe })
    });
}

/// Forgets an outage that user code has handled itself.
#[inline]
pub fn forget_outage() {
    HAS_OUTAGE.set(false);
}

/// Removes and returns the outage that was reported for the current record.
pub fn take_outage() -> Option<Outage> {
    with_link(|link| link.outage.take().filter(|_| HAS_OUTAGE.replace(false)))
}

/// Reports that continuing would lose records. The thread stops before its next commit, even if user code ignores the
/// error.
pub fn report_fatal(message: String) {
    with_link(|link| link.fatal.replace(message));
}

/// Removes and returns the message of [`report_fatal`].
pub fn take_fatal() -> Option<String> {
    with_link(|link| link.fatal.take())
}

/// Returns whether a failure of user code has a reported cause, which skipping the record cannot fix.
pub(crate) fn has_report() -> bool {
    HAS_OUTAGE.get() || with_link(|link| link.fatal.as_ref().map(drop)).is_some()
}
