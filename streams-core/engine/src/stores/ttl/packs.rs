//! Logs the packed rows of a [`TtlStore`] as [row packs](crate::codec::row_pack), and expires those.

use streams_state::{NEVER_MS, pack_time_ms};

use super::{EXTRA_REMOVALS, TtlStore};
use crate::Headers;
use crate::codec::row_pack::{self, PackedRow};
use crate::error::{Error, ProcessResult, bug};
use crate::processor::TaskContext;

/// A pack is closed at this size, or at the commit. It then has about 250 event ids.
const PACK_BYTES: usize = 8 << 10;

impl<K: 'static, V: 'static> TtlStore<K, V> {
    pub(super) fn pack(&self, cx: &mut TaskContext, row: PackedRow<'_>) -> ProcessResult {
        self.open_pack.borrow_mut().push(row);
        let is_full = self.open_pack.borrow().value().len() >= PACK_BYTES;
        if is_full { self.close_pack(cx) } else { Ok(()) }
    }

    pub(super) fn close_pack(&self, cx: &mut TaskContext) -> ProcessResult {
        let pack = self.open_pack.take();
        if pack.value().is_empty() {
            return Ok(());
        }
        let (key, packed) = (pack.key(), row_pack::rows(pack.value()));
        let packed = packed.map_err(|error| bug(error.to_string()))?;
        self.with_rows(cx, |rows| rows.put_pack(&key, packed.iter().map(|row| row.key)))?;
        self.earliest_pack_ms
            .set(self.earliest_pack_ms.get().min(pack_time_ms(&key)));
        self.log_pack(cx, &key, Some(pack.value()), pack.timestamp_ms())
    }

    /// Removes the packs that have expired by `now_ms`, each with a tombstone.
    pub(super) fn expire_packs(&self, cx: &mut TaskContext, now_ms: i64) -> ProcessResult {
        cx.state.expire_packed_rows(self.base.id, cx.committed_stream_time_ms());
        if now_ms < self.earliest_pack_ms.get() {
            return Ok(());
        }
        let packs = self.with_rows(cx, |rows| rows.packs_from(self.earliest_pack_ms.get()))?;
        self.earliest_pack_ms.set(NEVER_MS);
        for (removed, pack) in packs.enumerate() {
            let pack = pack.map_err(|source| Error::state(cx.task(), source))?;
            if pack_time_ms(&pack) > now_ms || removed == EXTRA_REMOVALS {
                self.earliest_pack_ms.set(pack_time_ms(&pack));
                break;
            }
            self.with_rows(cx, |rows| rows.remove_pack(&pack))?;
            self.log_pack(cx, &pack, None, now_ms)?;
        }
        Ok(())
    }

    fn log_pack(&self, cx: &mut TaskContext, key: &[u8], value: Option<&[u8]>, timestamp_ms: i64) -> ProcessResult {
        let headers = Headers::from_iter([row_pack::HEADER]);
        self.base.log(cx, key, value, timestamp_ms, &headers)
    }
}
