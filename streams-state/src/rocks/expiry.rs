//! The compaction filter that drops the [packed rows](crate::expiring) of an expiring store.

use std::ffi::CStr;
use std::sync::Arc;
use std::sync::atomic::{AtomicI64, Ordering};

use rocksdb::Options;
use rocksdb::compaction_filter::{CompactionFilter, Decision};
use rocksdb::compaction_filter_factory::{CompactionFilterContext, CompactionFilterFactory};

use crate::expiring::{ROW, is_packed_until, stored_time};

const NAME: &CStr = c"packed-row-expiry";
/// A file that no other compaction has touched for this long is rewritten, so that its expired rows leave the disk.
const PERIOD_S: u64 = 3 * 86_400;

/// The time up to which a store's packed rows have expired. It starts at -1 whenever the database is opened.
#[derive(Clone)]
pub(super) struct Expiry(Arc<AtomicI64>);

impl Expiry {
    pub(super) fn new() -> Self {
        Expiry(Arc::new(AtomicI64::new(-1)))
    }

    pub(super) fn install(&self, options: &mut Options) {
        options.set_compaction_filter_factory(self.clone());
        options.set_periodic_compaction_seconds(PERIOD_S);
    }

    pub(super) fn advance(&self, time_ms: i64) {
        self.0.fetch_max(time_ms, Ordering::Relaxed);
    }
}

impl CompactionFilterFactory for Expiry {
    type Filter = Self;

    fn create(&mut self, _: CompactionFilterContext) -> Self {
        self.clone()
    }

    fn name(&self) -> &CStr {
        NAME
    }
}

impl CompactionFilter for Expiry {
    fn filter(&mut self, _level: u32, key: &[u8], value: &[u8]) -> Decision {
        let has_expired = |stored_ms| is_packed_until(stored_ms, self.0.load(Ordering::Relaxed));
        match key.first() == Some(&ROW) && stored_time(value).is_some_and(has_expired) {
            true => Decision::Remove,
            false => Decision::Keep,
        }
    }

    fn name(&self) -> &CStr {
        NAME
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::super::tests::directory;
    use crate::{Direction, EpochMetadata, ExpiringChange, StoreMetadata, StoreSpec, TaskState};

    fn compacted_keys(state: &mut TaskState) -> Vec<u8> {
        let (database, id) = (state.database().unwrap(), state.store_id("ids").unwrap());
        let family = database.family(0).unwrap();
        database.db().flush_cf(family).unwrap();
        let mut all_levels = rocksdb::CompactOptions::default();
        all_levels.set_bottommost_level_compaction(rocksdb::BottommostLevelCompaction::Force);
        database
            .db()
            .compact_range_cf_opt(family, None::<&[u8]>, None::<&[u8]>, &all_levels);
        let rows = state
            .expiring(id)
            .unwrap()
            .range(None, None, Direction::Forward)
            .unwrap();
        rows.flat_map(|row| row.unwrap().0).collect()
    }

    #[test]
    fn compaction_drops_expired_packed_rows_only() {
        let timestamp = 3_i64.to_be_bytes();
        for (is_full_restore, is_compact) in [(false, false), (false, true), (true, false), (true, true)] {
            let (root, specs) = (tempfile::tempdir().unwrap(), vec![StoreSpec::expiring("ids", 10)]);
            let mut state = TaskState::open(&directory(root.path()), "0_0", specs).unwrap();
            if !is_compact {
                state.row_format = crate::expiring::RowFormat::Plain;
            }
            let id = state.store_id("ids").unwrap();
            let metadata = StoreMetadata {
                changelog_topic_id: None,
                position: 3,
                own_commit: false,
                applied_at_ms: 0,
            };
            let ([early, late], row) = ([10_i64, 21].map(i64::to_be_bytes), |key, time_ms| {
                (key, timestamp.to_vec(), time_ms)
            });
            let changes = [
                ExpiringChange::Pack(&early, vec![row(&b"a"[..], 9), row(b"b", 10), row(b"c", 10)]),
                ExpiringChange::Pack(&late, vec![row(b"d", 20), row(b"e", 21)]),
                ExpiringChange::Row(b"c", Some(&timestamp), 10),
                ExpiringChange::PackExpired(&early),
            ];
            if is_full_restore {
                state.begin_full_restore(id).unwrap();
            }
            state.restore_expiring_changes(id, &changes, metadata).unwrap();
            if is_full_restore {
                state.finish_full_restore(id, metadata).unwrap();
            }
            assert_eq!(compacted_keys(&mut state), b"cde");
            let mut rows = state.expiring(id).unwrap();
            assert_eq!(Vec::from_iter(rows.dead(99).unwrap().flat_map(Result::unwrap)), b"c");
            assert_eq!(
                Vec::from_iter(rows.packs_from(0).unwrap().flat_map(Result::unwrap)),
                late
            );

            rows.insert_packed(b"f", b"", 20).unwrap();
            state.freeze().unwrap();
            state.apply(&EpochMetadata::default()).unwrap();
            assert_eq!(compacted_keys(&mut state), b"cdef");
            state.expire_packed_rows(id, 20);
            assert_eq!(compacted_keys(&mut state), b"ce");
        }
    }
}
