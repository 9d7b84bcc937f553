//! A cached store that forwards each update immediately. It caches stored bytes instead of values, so its results are
//! exactly those of a store without a cache. The storage and the changelog get only a row's last value before a flush.

use super::cache::Held;
use super::flush::Row;
use super::layout::Layout;
use super::typed::TypedStore;
use crate::Headers;
use crate::error::{ProcessResult, bug};
use crate::processor::TaskContext;

impl<L: Layout, V: 'static> TypedStore<L, V> {
    /// Makes every update return [`Update::Changed`](super::Update::Changed), so that the results do not depend on when
    /// the cache is flushed.
    #[must_use]
    pub fn forwarding_immediately(self) -> Self {
        self.caches_bytes.set(self.options.caching);
        self
    }

    /// Decodes the current bytes of a row. Also returns its slot if the store caches bytes.
    pub(super) fn read_bytes<R>(
        &self,
        cx: &TaskContext,
        key: &[u8],
        mut decode: impl FnMut(&Self, &TaskContext, &[u8]) -> ProcessResult<R>,
    ) -> ProcessResult<(Option<R>, Option<u32>)> {
        if self.is_cached() {
            let mut cache = self.cache.borrow_mut();
            let slot = cache.find(key).and_then(|at| cache.slot(at));
            if let Some(slot) = slot.filter(|slot| slot.unserialized) {
                let mut bytes = self.value_buffer.take();
                let is_present = self.encode_row(cx, Row::from(&slot.held), &mut bytes)?;
                let row = is_present.then(|| decode(self, cx, &bytes)).transpose()?;
                self.value_buffer.replace(bytes);
                return Ok((row, None));
            }
        }
        if !self.caches_bytes.get() {
            return Ok((self.read_stored(cx, key, decode)?, None));
        }
        let at = self.load(cx, key)?;
        let row = match self.cache.borrow().slot(at).map(|slot| &slot.held) {
            Some(Held::Bytes(bytes, _)) => Some(decode(self, cx, bytes)?),
            _ => None,
        };
        Ok((row, Some(at)))
    }

    /// Replaces the bytes in a cache slot. The next flush writes them.
    pub(super) fn cache_bytes(
        &self,
        cx: &TaskContext,
        at: u32,
        row: Row<'_, V>,
        timestamp_ms: i64,
        headers: &Headers,
    ) -> ProcessResult {
        let mut buffer = self.value_buffer.take();
        let is_present = self.encode_row(cx, row, &mut buffer)?;
        let mut cache = self.cache.borrow_mut();
        let slot = cache.slot_mut(at).ok_or_else(|| bug("a cache slot is missing"))?;
        if slot.context.is_none() {
            slot.existed = matches!(slot.held, Held::Bytes(..));
        }
        slot.held = match slot.held.take() {
            _ if !is_present => Held::Absent,
            Held::Bytes(mut bytes, _) if bytes.len() == buffer.len() => {
                bytes.copy_from_slice(&buffer);
                Held::Bytes(bytes, timestamp_ms)
            }
            _ => Held::Bytes(buffer.as_slice().into(), timestamp_ms),
        };
        cache.mark_dirty(at, cx.record_context(), timestamp_ms, headers);
        self.charging(&mut cache, |cache| cache.recharge(at, buffer.len()));
        self.value_buffer.replace(buffer);
        Ok(())
    }
}
