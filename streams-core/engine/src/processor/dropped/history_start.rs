//! Where the history of a versioned store starts. Records before that are late for the store and for joins with it.

use streams_state::{StoreId, StoreKind};

use crate::codec::reports::LATE_BEFORE;
use crate::error::{Error, ProcessResult};
use crate::processor::{TaskContext, operator};

impl TaskContext {
    fn history_of(&self, store: &str) -> Option<(StoreId, i64)> {
        self.state.specs().find_map(|(id, spec)| match spec.kind {
            StoreKind::Versioned {
                history_retention_ms, ..
            } if spec.name == store => Some((id, history_retention_ms)),
            _ => None,
        })
    }

    /// Moves a versioned store's committed cutoff after a version was written; see
    /// [`add_late_cutoff`](Self::add_late_cutoff). Returns whether the cutoff shows that the store has a later version.
    pub(crate) fn advance_history(&mut self, store: &str, from_ms: i64) -> bool {
        let Some((_, history_ms)) = self.dead_letter_topic().and_then(|_| self.history_of(store)) else {
            return false;
        };
        let cutoff = operator::operator_time(self, &format!("{LATE_BEFORE}{store}"));
        let cutoff_ms = from_ms.saturating_sub(history_ms);
        operator::advance_clock(self, cutoff, cutoff_ms) > cutoff_ms.max(-1)
    }

    /// Returns whether a committed entry is one that [`advance_history`](Self::advance_history) writes in this task.
    pub(in crate::processor) fn is_history_key(&self, key: &str) -> bool {
        let store = key.strip_prefix(LATE_BEFORE);
        store.is_some_and(|store| self.history_of(store).is_some())
    }
}

/// Returns whether `store` is versioned and no longer has the versions that were valid at this event time.
///
/// # Errors
/// Fails if the store cannot be read.
pub fn is_before_history(cx: &mut TaskContext, store: &str, time_ms: i64) -> ProcessResult<bool> {
    let Some((id, history_ms)) = cx.history_of(store) else {
        return Ok(false);
    };
    let task = cx.task();
    let observed_ms = cx.state.versioned(id).and_then(|rows| rows.observed_ms());
    let observed_ms = observed_ms.map_err(|source| Error::state(task, source))?;
    // A longer history does not bring back the versions that a shorter one has removed.
    let removed_ms = cx.committed_entry(LATE_BEFORE, store).unwrap_or(-1).min(observed_ms);
    Ok(time_ms < observed_ms.saturating_sub(history_ms).max(removed_ms))
}
