//! The content of a dropped record that a window, cache or buffer has released.
//!
//! A row is not serialized in advance. The drops that it causes wait until its release ends, and only then are its bytes needed.

use super::loss::Target;
use crate::Window;
use crate::dead_letters::{DropDetails, DropReason};
use crate::error::ProcessResult;
use crate::processor::{DeadLetter, GuardedSerde, RecordContext, TaskContext};
use crate::serde::Serde;

/// Where the bytes of the record that is being forwarded are.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Origin {
    /// In the current input record, if there is one.
    #[default]
    Input,
    /// In the row that is being released.
    Released,
    /// It is one of the [parts](super::parts) of a record.
    Part {
        /// Whether that record stems from the current input record.
        is_of_input: bool,
        /// Why the part went missing downstream, if it did.
        lost: Option<DropReason>,
    },
    /// Nowhere, because a user's processor has held the record.
    Unknown,
    /// It is a row whose failures have already been reported.
    Repeated,
}

/// A dead letter that may still lack its key and value.
#[derive(Clone, Debug)]
pub(super) struct Unwritten {
    pub(super) letter: DeadLetter,
    pub(super) target: Target,
    pub(super) place: RecordContext,
    pub(super) details: DropDetails,
    /// The record as the node that dropped it has serialized it, if its other bytes may not do.
    pub(super) row: Option<RowBytes>,
    /// The number of deduplication steps that it had passed.
    pub(super) deduplications: usize,
    /// The number of its trace, if it stems from the current input record.
    pub(super) trace: Option<usize>,
}

/// The serialized form of a released row.
#[derive(Clone, Debug)]
pub struct RowBytes {
    /// The key; `None` is null.
    pub key: Option<Vec<u8>>,
    /// The value; `None` is null or a deletion.
    pub value: Option<Vec<u8>>,
    /// The window in the key, if it is known.
    pub window: Option<Window>,
}

impl RowBytes {
    /// Serializes a key and a value for `topic`. Returns `None` if a serde fails.
    pub fn of<K: 'static, V: 'static>(
        topic: &str,
        key_serde: &dyn Serde<K>,
        key: &K,
        value_serde: &dyn Serde<V>,
        value: Option<&V>,
    ) -> Option<Self> {
        Some(RowBytes {
            key: serialized(topic, key_serde, Some(key)).ok()?,
            value: serialized(topic, value_serde, value).ok()?,
            window: None,
        })
    }
}

pub(crate) fn serialized<T: 'static>(
    topic: &str,
    serde: &dyn Serde<T>,
    item: Option<&T>,
) -> Result<Option<Vec<u8>>, crate::serde::SerdeError> {
    let Some(item) = item else { return Ok(None) };
    let mut bytes = Vec::new();
    Ok(serde.serialize_guarded(topic, item, &mut bytes)?.then_some(bytes))
}

/// Runs `forward` for a row that `released_by` has held. `rows` serializes it, and is called only if it is dropped downstream.
///
/// # Errors
/// Returns the errors of `forward`, and of writing the dropped record.
#[inline]
pub fn forward_released<R: IntoIterator<Item = RowBytes>>(
    cx: &mut TaskContext,
    released_by: &str,
    forward: impl FnOnce(&mut TaskContext) -> ProcessResult,
    rows: impl FnOnce(&mut TaskContext) -> R,
) -> ProcessResult {
    let earlier = cx.drops.unwritten.len();
    cx.with_origin(Origin::Released, forward)?;
    if cx.drops.unwritten.len() == earlier {
        return Ok(());
    }
    let rows = Vec::from_iter(rows(cx));
    cx.write_released(earlier, released_by, &rows)
}

/// Runs `work`, which calls user code again for the same row. A failure there was reported the first time, and is now ignored.
pub fn repeat_user_code<R>(cx: &mut TaskContext, work: impl FnOnce(&mut TaskContext) -> R) -> R {
    cx.with_origin(Origin::Repeated, work)
}

impl TaskContext {
    /// Returns whether the record that is being forwarded stems from the current input record, whose bytes handlers are passed.
    pub(super) fn has_input_bytes(&self) -> bool {
        let is_of_input = matches!(
            self.drops.origin,
            Origin::Input | Origin::Part { is_of_input: true, .. }
        );
        is_of_input && self.current.raw.is_some()
    }

    /// Returns whether the input, or a node upstream, supplies the bytes of the record that is being forwarded.
    #[inline]
    pub(in crate::processor) fn has_bytes(&self) -> bool {
        match self.drops.origin {
            Origin::Input => self.current.raw.is_some(),
            Origin::Released | Origin::Part { .. } => true,
            Origin::Unknown | Origin::Repeated => false,
        }
    }

    pub(crate) fn repeats_user_code(&self) -> bool {
        self.drops.origin == Origin::Repeated
    }

    #[inline]
    pub(crate) fn with_origin<R>(&mut self, origin: Origin, work: impl FnOnce(&mut Self) -> R) -> R {
        let outer = std::mem::replace(&mut self.drops.origin, origin);
        let result = work(self);
        self.drops.origin = outer;
        result
    }

    #[cold]
    fn write_released(&mut self, earlier: usize, released_by: &str, rows: &[RowBytes]) -> ProcessResult {
        for mut unwritten in self.drops.unwritten.split_off(earlier) {
            // The input record has only caused the release.
            unwritten.trace = None;
            self.send_with_rows(unwritten, released_by, rows)?;
        }
        Ok(())
    }
}
