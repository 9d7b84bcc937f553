//! Finds the versions that arrive after a join has looked up their time.
//!
//! A task keeps two times for each table, not one for each key, which would cost a write for each lookup.

use std::rc::Rc;

use super::VersionedStore;
use crate::codec::MetadataKey;
use crate::error::{Error, ProcessResult};
use crate::metrics::Problem;
use crate::processor::dropped::released::serialized;
use crate::processor::{Downstream, OperatorTime, TaskContext, operator};

pub(crate) const LATE_VERSIONS: Problem = Problem::new(
    "late-versions",
    "Table rows that arrived after a join had looked up their time",
    "read them with `KTable::late_versions` and correct the results; if the table is always this slow, set `Joined::grace`",
)
.runbook("Late table rows", "joins.md#late-table-rows");

/// The latest event times as of which joins have read a versioned table. They are committed with the task's offsets.
#[derive(Clone, Copy)]
pub struct LookupTimes {
    any: OperatorTime,
    /// Of the lookups that found no row.
    missed: OperatorTime,
}

impl LookupTimes {
    /// Returns the times of the table with this store.
    pub fn open(cx: &mut TaskContext, store: &str) -> Self {
        LookupTimes {
            any: operator::operator_time(cx, &MetadataKey::LookedUp.with(store)),
            missed: operator::operator_time(cx, &MetadataKey::Missed.with(store)),
        }
    }

    /// Notes a lookup as of `time_ms`.
    #[inline]
    pub fn note(self, cx: &mut TaskContext, time_ms: i64, is_found: bool) {
        operator::advance_clock(cx, self.any, time_ms);
        if !is_found {
            operator::advance_clock(cx, self.missed, time_ms);
        }
    }
}

/// Passes the late versions of `store` to `listener`, for as long as the caller keeps it alive.
pub fn on_late_version<K, V>(store: &VersionedStore<K, V>, listener: &Rc<dyn Downstream<K, Option<V>>>) {
    store.on_late.borrow_mut().push(Rc::downgrade(listener));
}

impl<K: 'static, V: 'static> VersionedStore<K, V> {
    /// Returns whether a version that is about to be written could have changed the result of an earlier lookup.
    pub(super) fn is_late(
        &self,
        cx: &mut TaskContext,
        key: &[u8],
        value: Option<&V>,
        from_ms: i64,
    ) -> ProcessResult<bool> {
        let Some(times) = self.lookups.get() else {
            return Ok(false);
        };
        if from_ms > operator::observed(cx, times.any) {
            return Ok(false);
        }
        let task = cx.task();
        let old = cx.state().version_as_of(self.base.id, key, from_ms);
        let old = old.map_err(|source| Error::state(task, source))?;
        let new = serialized(&self.base.topic, &*self.value, value);
        let new = new.map_err(|source| self.base.unwritable(cx, "value", source))?;
        let has_missed = from_ms <= operator::observed(cx, times.missed);
        Ok(match old {
            // The same value with a later time matters only to a join that has rejected the old one for its age.
            Some(old) if new.as_deref() == Some(&*old.value) => has_missed && old.from_ms != from_ms,
            Some(_) => true,
            None if operator::is_before_history(cx, &self.base.name, from_ms)? => true,
            None => has_missed && new.is_some(),
        })
    }
}
