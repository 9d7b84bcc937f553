//! Restores a large row after a failed update, without a backup before each update.
//!
//! An aggregation's closure consumes the row, so a panic loses it. The journal has an earlier state of the row and the input
//! values since then, and calls the closure for those again. It keeps the values themselves, because their serde may be lossy.

use std::any::Any;
use std::rc::Rc;

use super::cache::{Cache, Held};
use super::layout::Layout;
use super::typed::TypedStore;
use super::undo::{Backup, with_backup};
use crate::BoxError;
use crate::error::{ProcessResult, catch_user};
use crate::processor::context::loans::{KeptValue, ValueId};
use crate::processor::{GuardedSerde, TaskContext};
use crate::serde::SharedSerde;

/// A smaller row is serialized before each update, which is as fast as keeping the input.
pub(super) const LARGE_ROW_BYTES: usize = 1024;
/// The memory of a step in addition to its value's own.
const STEP_OVERHEAD_BYTES: usize = 128;

/// Adds an input value to a row. Returns `None` if that fails or deletes the row.
pub(super) type Repeat<K, V> = Rc<dyn Fn(&K, &dyn Any, V) -> Option<V>>;

/// The function with which a node adds values of type `I` to the rows of one store.
pub struct Redo<I> {
    number: usize,
    /// Only measures the values.
    serde: SharedSerde<I>,
}

impl<I: 'static> Redo<I> {
    /// Registers the function with the store.
    pub fn new<L: Layout, V: 'static>(
        store: &TypedStore<L, V>,
        serde: SharedSerde<I>,
        add: impl Fn(&L::Key, &I, V) -> Result<Option<V>, BoxError> + 'static,
    ) -> Self {
        let mut functions = store.redos.borrow_mut();
        functions.push(Rc::new(move |key: &L::Key, input: &dyn Any, row: V| {
            let input = input.downcast_ref()?;
            catch_user(|| add(key, input, row)).ok()?.ok()?
        }));
        Redo {
            number: functions.len() - 1,
            serde,
        }
    }

    /// Runs one update of `store`, which must add `input` to the row as the registered function does.
    #[inline]
    pub fn update<L: Layout, V, R>(&self, store: &TypedStore<L, V>, input: &I, update: impl FnOnce() -> R) -> R {
        let backup = Backup::Journal {
            redo: self.number,
            input: ValueId::of(input),
            input_bytes: store
                .has_large_rows
                .get()
                .then(|| self.bytes_of(&store.base.topic, input))
                .flatten(),
        };
        with_backup(store, backup, update)
    }

    fn bytes_of(&self, topic: &str, input: &I) -> Option<usize> {
        if let Some(bytes) = catch_user(|| self.serde.heap_bytes(input)).ok()? {
            return Some(size_of::<I>() + bytes);
        }
        let mut bytes = Vec::with_capacity(512);
        self.serde.serialize_guarded(topic, input, &mut bytes).ok()?;
        Some(size_of::<I>() + 2 * bytes.len())
    }
}

/// How to compute a dirty row again.
pub(super) struct Journal {
    /// The stored form of the row before the first step. `None` means that the task's storage has it.
    base: Option<Vec<u8>>,
    steps: Vec<Step>,
    steps_bytes: usize,
}

struct Step {
    redo: usize,
    input: KeptValue,
}

impl Journal {
    pub(super) fn bytes(&self) -> usize {
        self.base.as_ref().map_or(0, Vec::len) + self.steps_bytes
    }

    /// Returns whether it leads to the current row, and takes less memory than that.
    fn is_usable(&self, row_bytes: usize) -> bool {
        let has_inputs = self.steps.last().is_none_or(|step| step.input.get().is_some());
        has_inputs && self.steps_bytes < row_bytes
    }
}

impl<L: Layout, V: 'static> TypedStore<L, V> {
    /// Returns the row's journal, whose last step is the coming update. Returns `None` if the row is small, or the input cannot
    /// be kept.
    pub(super) fn extend_journal(
        &self,
        cx: &mut TaskContext,
        cache: &mut Cache<V>,
        at: u32,
        backup: Backup,
    ) -> ProcessResult<Option<Box<Journal>>> {
        let earlier = self.take_journal(cache, at);
        let (
            Backup::Journal {
                redo,
                input,
                input_bytes,
            },
            Some(slot),
        ) = (backup, cache.slot(at))
        else {
            return Ok(None);
        };
        let row_bytes = slot.measure().bytes;
        let (Held::Value(value, timestamp_ms), LARGE_ROW_BYTES..) = (&slot.held, row_bytes) else {
            return Ok(None);
        };
        self.has_large_rows.set(true);
        // A backup of the row is cheaper than a larger input.
        let Some(input_bytes) = input_bytes.filter(|bytes| *bytes < row_bytes) else {
            return Ok(None);
        };
        let Some(input) = cx.keep(input) else { return Ok(None) };
        let mut journal = match earlier {
            Some(journal) if journal.is_usable(row_bytes) => journal,
            _ => {
                let mut base = slot.context.is_some().then(Vec::new);
                if let Some(base) = &mut base {
                    self.encode_value(cx, value, *timestamp_ms, base)?;
                }
                let (steps, steps_bytes) = (Vec::new(), 0);
                Box::new(Journal {
                    base,
                    steps,
                    steps_bytes,
                })
            }
        };
        journal.steps.push(Step { redo, input });
        journal.steps_bytes += STEP_OVERHEAD_BYTES + input_bytes;
        Ok(Some(journal))
    }

    /// Removes a row's journal. That is necessary whenever the row is written to the task's storage.
    #[inline]
    pub(super) fn take_journal(&self, cache: &mut Cache<V>, at: u32) -> Option<Box<Journal>> {
        cache.slot(at)?.journal.as_ref()?;
        self.charging(cache, |cache| cache.replace_journal(at, None))
    }

    /// Computes a row as it was before the journal's last step. Returns `None` if a closure does not repeat its success.
    #[cold]
    pub(super) fn replay(&self, cx: &TaskContext, key: &[u8], mut journal: Journal) -> ProcessResult<Option<V>> {
        journal.steps.pop();
        let base = match &journal.base {
            Some(bytes) => Some(self.decode_value(cx, bytes)?),
            None => self.read_stored(cx, key, |this, cx, bytes| this.decode_value(cx, bytes))?,
        };
        let key = self.layout.decode(&self.base.topic, key);
        let key = key.map_err(|source| self.unreadable(cx, &source))?;
        let (mut row, redos) = (base.map(|base| base.value), self.redos.borrow());
        for step in &journal.steps {
            row = match (row, redos.get(step.redo), step.input.get()) {
                (Some(row), Some(redo), Some(input)) => redo(&key, &**input, row),
                _ => None,
            };
        }
        Ok(row)
    }
}
