//! A task's measurements by node, topic and store. They are single-threaded cells that the runtime reads a few times
//! per second. A record costs a few additions, and reads no clock below the DEBUG level.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::Arc;

use super::RecordingLevel;
use super::failures::{Latest, RecordFailure};
use super::samples::Samples;

/// The recording level and its clock.
#[derive(Clone, Copy, Debug, Default)]
pub struct Recording {
    /// `metrics.recording.level`.
    pub level: RecordingLevel,
    /// A monotonic clock in nanoseconds, since the core has none. `None` disables timing.
    pub clock_ns: Option<fn() -> u64>,
}

impl Recording {
    /// Returns the current time, for events that occur a few times per loop iteration.
    #[must_use]
    pub fn now_ns(&self) -> Option<u64> {
        self.clock_ns.map(|clock| clock())
    }

    /// Returns the current time for per-record events, or `None` below the DEBUG level.
    #[must_use]
    #[inline]
    pub fn detailed_ns(&self) -> Option<u64> {
        match self.level {
            RecordingLevel::Info => None,
            RecordingLevel::Debug | RecordingLevel::Trace => self.now_ns(),
        }
    }

    /// Returns the time elapsed since a reading of [`now_ns`](Self::now_ns) or [`detailed_ns`](Self::detailed_ns).
    #[must_use]
    #[inline]
    pub fn since_ns(&self, started: Option<u64>) -> Option<u64> {
        // Read the clock only if a measurement started: at INFO this runs for every record and must cost nothing.
        let started = started?;
        Some(self.now_ns()?.saturating_sub(started))
    }
}

/// The meters of one task. They carry over when the task is rebuilt after an abort.
#[derive(Debug, Default)]
pub struct TaskMeters {
    /// The recording level and clock.
    pub recording: Recording,
    /// Time spent on the task's records and punctuations, ns; 0 without a clock.
    pub busy_ns: Cell<u64>,
    /// Time spent in punctuations, ns.
    pub punctuating_ns: Cell<u64>,
    /// How long punctuations took, ns.
    pub punctuations_ns: Samples,
    /// How long records took, ns (DEBUG).
    pub records_ns: Samples,
    /// How far records lagged behind stream time, ms (DEBUG). Java: `PartitionGroup.nextRecord`.
    pub lateness_ms: Samples,
    /// Input offsets that were deleted before they were read.
    pub(crate) skipped_input: Cell<u64>,
    /// The part of that count that the instance's overview does not include yet.
    pub unreported_skipped_input: Cell<u64>,
    /// Records that failed since the shell last collected them.
    pub failures: RefCell<Latest<RecordFailure>>,
    pub(super) reached: RefCell<BTreeMap<Arc<str>, Rc<Cell<u64>>>>,
    pub(crate) order: OrderMeter,
    pub(crate) problems: RefCell<Vec<super::ProblemCount>>,
    nodes: RefCell<Vec<Rc<NodeMeter>>>,
    topics: RefCell<Vec<Rc<TopicMeter>>>,
    stores: RefCell<Vec<Rc<StoreMeter>>>,
}

/// A task's measurements under `processing.order=event_time`.
#[derive(Debug, Default)]
pub(crate) struct OrderMeter {
    pub(crate) out_of_order: Cell<u64>,
    pub(crate) rewinds: Cell<u64>,
    pub(crate) buffered_bytes: Cell<usize>,
    /// The task's source time, and how far that is behind the wall clock.
    pub(crate) watermark: Cell<Option<(i64, i64)>>,
    /// The partition that its unprocessed records are waiting for.
    pub(crate) awaited: RefCell<Option<crate::TopicPartition>>,
}

impl TaskMeters {
    /// Returns the number of records that arrived after their source time had passed.
    #[must_use]
    pub fn out_of_order_records(&self) -> u64 {
        self.order.out_of_order.get()
    }

    /// Creates empty meters.
    #[must_use]
    pub fn new(recording: Recording) -> Rc<Self> {
        Rc::new(TaskMeters {
            recording,
            ..TaskMeters::default()
        })
    }

    /// Returns the meter of a node.
    pub fn node(&self, node: &str) -> Rc<NodeMeter> {
        found(
            &self.nodes,
            |meter| &*meter.node == node,
            || NodeMeter::new(node, self.recording),
        )
    }

    /// Returns the counter of records that a node receives from its parents. It is not a metric, because one series per
    /// node and task would be too many.
    pub(crate) fn reached(&self, node: &Arc<str>) -> Rc<Cell<u64>> {
        Rc::clone(self.reached.borrow_mut().entry(Arc::clone(node)).or_default())
    }

    /// Returns the meter for a topic that a source node reads or a sink node writes.
    pub fn topic(&self, node: &str, topic: &str, direction: Direction) -> Rc<TopicMeter> {
        let is_it = |meter: &TopicMeter| meter.direction == direction && *meter.topic == *topic && *meter.node == *node;
        found(&self.topics, is_it, || TopicMeter::new(node, topic, direction))
    }

    /// Returns the meter of a store. `scope` is Java's, such as `rocksdb-window`.
    pub fn store(&self, store: &str, scope: &'static str) -> Rc<StoreMeter> {
        found(
            &self.stores,
            |meter| &*meter.store == store,
            || StoreMeter::new(store, scope, self.recording),
        )
    }

    /// Returns all node meters in creation order. Later calls only add entries at the end.
    pub fn nodes(&self) -> Vec<Rc<NodeMeter>> {
        self.nodes.borrow().clone()
    }

    /// Returns all topic meters, ordered like [`nodes`](Self::nodes).
    pub fn topics(&self) -> Vec<Rc<TopicMeter>> {
        self.topics.borrow().clone()
    }

    /// Returns all store meters, ordered like [`nodes`](Self::nodes).
    pub fn stores(&self) -> Vec<Rc<StoreMeter>> {
        self.stores.borrow().clone()
    }
}

fn found<T>(known: &RefCell<Vec<Rc<T>>>, is_it: impl Fn(&T) -> bool, make: impl FnOnce() -> T) -> Rc<T> {
    let mut known = known.borrow_mut();
    if let Some(meter) = known.iter().find(|meter| is_it(meter)) {
        return Rc::clone(meter);
    }
    let meter = Rc::new(make());
    known.push(Rc::clone(&meter));
    meter
}

/// The measurements of a source, a sink or a node that emits with a delay.
#[derive(Debug)]
pub struct NodeMeter {
    /// The node.
    pub node: Arc<str>,
    /// Records read from the input. Only for source nodes, as in Java.
    pub records: Cell<u64>,
    /// Wall clock minus event time, ms: at a source before the record is processed, at a sink when it is written.
    pub e2e_ms: Samples,
    /// Updates emitted by a suppressed table.
    pub suppressed: Cell<u64>,
    /// Records for which a join found no row in its table.
    pub join_misses: Cell<u64>,
    /// Final results of windows that were emitted on close.
    pub finals: Cell<u64>,
    /// The time to emit the results that became due together, in nanoseconds (DEBUG).
    pub finals_ns: Samples,
    recording: Recording,
}

impl NodeMeter {
    fn new(node: &str, recording: Recording) -> Self {
        NodeMeter {
            node: node.into(),
            records: Cell::new(0),
            e2e_ms: Samples::default(),
            suppressed: Cell::new(0),
            join_misses: Cell::new(0),
            finals: Cell::new(0),
            finals_ns: Samples::default(),
            recording,
        }
    }

    /// Counts a join miss unless a row `is_found`.
    pub fn joined(&self, is_found: bool) {
        self.join_misses.set(self.join_misses.get() + u64::from(!is_found));
    }

    /// Counts one update emitted by a suppressed table.
    pub fn let_go(&self) {
        self.suppressed.set(self.suppressed.get() + 1);
    }

    /// Calls `emit`, which returns the number of final results it emitted, and records that count and the duration.
    ///
    /// # Errors
    /// Returns the error of `emit`, without counting anything.
    pub fn emit_finals<E>(&self, emit: impl FnOnce() -> Result<u64, E>) -> Result<(), E> {
        let started = self.recording.detailed_ns();
        let emitted = emit()?;
        if emitted > 0 {
            self.finals.set(self.finals.get() + emitted);
            if let Some(took_ns) = self.recording.since_ns(started) {
                self.finals_ns.note(took_ns);
            }
        }
        Ok(())
    }
}

/// Whether a node reads a topic or writes it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Direction {
    /// A source.
    Consumed,
    /// A sink.
    Produced,
}

/// The traffic between a node and a topic (KIP-846).
#[derive(Debug)]
pub struct TopicMeter {
    /// The node.
    pub node: Arc<str>,
    /// The topic.
    pub topic: Arc<str>,
    /// The direction.
    pub direction: Direction,
    /// Records.
    pub records: Cell<u64>,
    /// Their bytes, as `ClientUtils` counts them: key, value, headers, the topic's name, and 20 for timestamp, offset and
    /// partition.
    pub bytes: Cell<u64>,
    /// The bytes of a record besides key, value and headers.
    fixed_bytes: u64,
}

/// Timestamp, offset and partition of a record.
const RECORD_BYTES: usize = 8 + 8 + 4;

impl TopicMeter {
    fn new(node: &str, topic: &str, direction: Direction) -> Self {
        TopicMeter {
            node: node.into(),
            topic: topic.into(),
            direction,
            records: Cell::new(0),
            bytes: Cell::new(0),
            fixed_bytes: (topic.len() + RECORD_BYTES) as u64,
        }
    }

    /// Counts `copies` of a record with `payload` bytes of key, value and headers.
    #[inline]
    pub fn count(&self, copies: u64, payload: usize) {
        self.records.set(self.records.get() + copies);
        self.bytes
            .set(self.bytes.get() + copies * (self.fixed_bytes + payload as u64));
    }
}

/// Returns the total size of the header names and values.
#[must_use]
pub(crate) fn header_bytes(headers: &crate::Headers) -> usize {
    if headers.is_empty() {
        return 0;
    }
    let bytes = |header: &crate::Header| header.key.len() + header.value.as_deref().map_or(0, <[u8]>::len);
    headers.iter().map(bytes).sum()
}

/// A store operation, by its Java name (`StateStoreMetrics`).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StoreOp {
    /// A row is written. For an in-place update, the part after the user code.
    Put,
    /// A row of a key-value store is read. For an in-place update, the part before the user code.
    Get,
    /// A row of a window or session store is read.
    Fetch,
    /// A range query. Reading the rows counts as iterator time.
    Range,
    /// A query for all rows.
    All,
    /// A prefix query.
    PrefixScan,
    /// A cache flush, including the forwarding that it causes.
    Flush,
}

impl StoreOp {
    /// All operations.
    pub const ALL: [StoreOp; 7] = [
        StoreOp::Put,
        StoreOp::Get,
        StoreOp::Fetch,
        StoreOp::Range,
        StoreOp::All,
        StoreOp::PrefixScan,
        StoreOp::Flush,
    ];
}

/// The measurements of a store.
#[derive(Debug)]
pub struct StoreMeter {
    /// The store.
    pub store: Arc<str>,
    /// Java's scope of the store, such as `rocksdb-window`.
    pub scope: &'static str,
    /// Cache lookups.
    pub lookups: Cell<u64>,
    /// Cache hits.
    pub hits: Cell<u64>,
    /// Iterators that are not dropped yet.
    pub open_iterators: Cell<u64>,
    /// How long iterators lived, ns (DEBUG).
    pub iterators_ns: Samples,
    /// Bytes in a suppress buffer, at each change (DEBUG).
    pub buffer_bytes: Samples,
    /// Keys in a suppress buffer, at each change (DEBUG).
    pub buffer_count: Samples,
    recording: Recording,
    ops_ns: [Samples; StoreOp::ALL.len()],
}

impl StoreMeter {
    pub(crate) fn new(store: &str, scope: &'static str, recording: Recording) -> Self {
        StoreMeter {
            store: store.into(),
            scope,
            lookups: Cell::new(0),
            hits: Cell::new(0),
            open_iterators: Cell::new(0),
            iterators_ns: Samples::default(),
            buffer_bytes: Samples::default(),
            buffer_count: Samples::default(),
            recording,
            ops_ns: Default::default(),
        }
    }

    /// Records the current size of a suppress buffer.
    pub fn buffered(&self, keys: usize, bytes: usize) {
        if self.recording.level != RecordingLevel::Info {
            self.buffer_count.note(keys as u64);
            self.buffer_bytes.note(bytes as u64);
        }
    }

    /// Returns the operation under which this store records single-row reads.
    #[must_use]
    pub fn read_op(&self) -> StoreOp {
        if self.scope.ends_with("-window") || self.scope.ends_with("-session") {
            StoreOp::Fetch
        } else {
            StoreOp::Get
        }
    }

    /// Returns the start time of an operation, or `None` below the DEBUG level.
    #[inline]
    #[must_use]
    pub fn start(&self) -> Option<u64> {
        self.recording.detailed_ns()
    }

    /// Records the end of an operation timed with [`start`](Self::start). Returns the start time for the next.
    #[inline]
    pub fn done(&self, op: StoreOp, started: Option<u64>) -> Option<u64> {
        let (started, now) = (started?, self.recording.now_ns()?);
        if let Some(samples) = self.ops_ns.get(op as usize) {
            samples.note(now.saturating_sub(started));
        }
        Some(now)
    }

    /// Returns the sampled durations of an operation, in ns.
    #[must_use]
    pub fn op_ns(&self, op: StoreOp) -> Option<&Samples> {
        self.ops_ns.get(op as usize)
    }
}

/// Counts an iterator as open until it is dropped.
#[derive(Debug)]
pub struct OpenIterator {
    meter: Rc<StoreMeter>,
    opened: Option<u64>,
}

impl OpenIterator {
    /// Counts a new open iterator of a store.
    #[must_use]
    pub fn new(meter: &Rc<StoreMeter>) -> Self {
        meter.open_iterators.set(meter.open_iterators.get() + 1);
        OpenIterator {
            meter: Rc::clone(meter),
            opened: meter.start(),
        }
    }
}

impl Drop for OpenIterator {
    fn drop(&mut self) {
        let meter = &self.meter;
        meter.open_iterators.set(meter.open_iterators.get().saturating_sub(1));
        if let Some(lived_ns) = meter.recording.since_ns(self.opened) {
            meter.iterators_ns.note(lived_ns);
        }
    }
}

#[cfg(test)]
mod tests;

/// The view of a running task that metrics read.
pub struct TaskSight<'a> {
    pub(crate) state: &'a streams_state::TaskState,
    pub(crate) cache_bytes: usize,
}
