//! Processors with their own stores.

use streams_core::stores::LruStore;
use streams_dsl::{BoxError, Processor, ProcessorContext, Record, ValueAndTimestamp, Window, Windowed};

/// Counts under `key/value`.
pub(super) struct ByBoth;

impl Processor<String, String, String, i64> for ByBoth {
    fn process(
        &mut self,
        cx: &mut ProcessorContext<'_, String, i64>,
        record: Record<'_, String, String>,
    ) -> Result<(), BoxError> {
        let (store, row) = (
            cx.key_value_store::<String, i64>("own")?,
            format!("{}/{}", record.key, record.value),
        );
        let count = store.get(cx, &row)?.map_or(0, |row| row.value) + 1;
        store.put(cx, &row, Some(count), record)?;
        Ok(cx.forward(record.with_value(&count))?)
    }
}

/// Emits the key's contents in each of the other store kinds, and adds to them.
pub(super) struct OwnStores;

impl Processor<String, String, String, String> for OwnStores {
    fn process(
        &mut self,
        cx: &mut ProcessorContext<'_, String, String>,
        record: Record<'_, String, String>,
    ) -> Result<(), BoxError> {
        let (key, time_ms) = (record.key, record.timestamp_ms);
        let next = |row: Option<ValueAndTimestamp<i64>>| row.map_or(0, |row| row.value) + 1;
        let ttl = cx.ttl_store::<String, i64>("own-ttl")?;
        let in_a_row = next(ttl.get(cx, key)?);
        // Not the store's default TTL: a key that skips a round starts over.
        ttl.put_until(cx, key, Some(&in_a_row), time_ms + 15_000, record)?;
        let lru = cx.store::<LruStore<String, i64>>("own-lru")?;
        let all = next(lru.get(cx, key)?);
        lru.put(cx, key, Some(all), record)?;
        let windows = cx.window_store::<String, i64>("own-windows")?;
        let minute = Windowed::new(key.clone(), Window::of_size(time_ms - time_ms % 60_000, 60_000));
        let this_minute = next(windows.get(cx, &minute)?);
        windows.put(cx, &minute, Some(this_minute), record)?;
        let sessions = cx.session_store::<String, i64>("own-sessions")?;
        let before = sessions.find(cx, key, time_ms - 25_000, time_ms)?.len();
        sessions.put(
            cx,
            &Windowed::new(key.clone(), Window::new(time_ms, time_ms)),
            Some(all),
            record,
        )?;
        let versions = cx.versioned_store::<String, i64>("own-versions")?;
        let earlier = versions.get_as_of(cx, key, time_ms - 25_000)?.map(|row| row.value);
        versions.put(cx, key, Some(all), record)?;
        let found = format!("{in_a_row} {all} {this_minute} {before} {earlier:?}");
        Ok(cx.forward(record.with_value(&found))?)
    }
}
