//! The rows in which a processor uses a store.

use streams_dsl::{
    BoxError, Connect, Direction, KStream, LruStore, Processor, ProcessorContext, Record, SECOND, Stores, Timer,
    Window, Windowed,
};

use super::topologies::Topics;
use super::{Total, Usage, WINDOW, WINDOW_MS};

const STORE: &str = "s";

type Context<'a> = ProcessorContext<'a, String, Total>;
type Input<'a> = Record<'a, String, Usage>;

/// A processor that forwards what its function returns.
#[derive(Clone, Copy)]
struct UsesStore(fn(&mut Context<'_>, Input<'_>) -> Result<Option<Total>, BoxError>);

impl Processor<String, Usage, String, Total> for UsesStore {
    fn process(&mut self, cx: &mut Context<'_>, record: Input<'_>) -> Result<(), BoxError> {
        if let Some(total) = (self.0)(cx, record)? {
            cx.forward(record.with_value(&total))?;
        }
        Ok(())
    }

    fn on_timer(&mut self, cx: &mut Context<'_>, timer: Record<'_, String, Timer>) -> Result<(), BoxError> {
        Ok(cx.forward(timer.with_value(&Total::of(timer.timestamp_ms)))?)
    }
}

pub(super) fn processed(topics: &Topics<'_>, row: &str) -> Option<KStream<String, Total>> {
    let (store, processor) = match row {
        "key-value-store" => (Stores::key_value::<String, Total>(STORE), UsesStore(sum)),
        "queue-store" => (Stores::key_value(STORE), UsesStore(queue)),
        "lru-store" => (Stores::lru(STORE, 1_000), UsesStore(recent_sum)),
        "window-store" => (Stores::window(STORE, 2 * WINDOW, SECOND), UsesStore(recent_seconds)),
        "session-store" => (Stores::session(STORE, 2 * WINDOW), UsesStore(session_sum)),
        "versioned-store" => (Stores::versioned(STORE, WINDOW), UsesStore(earlier_version)),
        "ttl-store" => (Stores::ttl(STORE, WINDOW), UsesStore(first_of_id)),
        "timers" => {
            topics.builder.add_state_store(Stores::timers::<String>(STORE));
            return Some(connected(topics, UsesStore(set_timer)));
        }
        _ => return None,
    };
    topics.builder.add_state_store(store);
    Some(connected(topics, processor))
}

fn connected(topics: &Topics<'_>, processor: UsesStore) -> KStream<String, Total> {
    topics.usage().process_with(move || processor, Connect::stores([STORE]))
}

fn sum(cx: &mut Context<'_>, record: Input<'_>) -> Result<Option<Total>, BoxError> {
    let store = cx.key_value_store::<String, Total>(STORE)?;
    let old = store.get(cx, record.key)?.map(|row| row.value).unwrap_or_default();
    let total = old.plus(Total::of(record.value.amount));
    store.put(cx, record.key, Some(total), record)?;
    Ok(Some(total))
}

/// Takes the oldest row from the key's queue, and appends one.
fn queue(cx: &mut Context<'_>, record: Input<'_>) -> Result<Option<Total>, BoxError> {
    let store = cx.key_value_store::<String, Total>(STORE)?;
    let prefix = format!("{}/", record.key);
    let oldest = store.prefix_scan(cx, prefix.as_bytes())?.next().transpose()?;
    if let Some((key, _)) = &oldest {
        store.delete(cx, key)?;
    }
    let key = format!("{prefix}{}", record.timestamp_ms);
    store.put(cx, &key, Some(Total::of(record.value.amount)), record)?;
    Ok(oldest.map(|(_, row)| row.value))
}

fn recent_sum(cx: &mut Context<'_>, record: Input<'_>) -> Result<Option<Total>, BoxError> {
    let store = cx.store::<LruStore<String, Total>>(STORE)?;
    let old = store.get(cx, record.key)?.map(|row| row.value).unwrap_or_default();
    let total = old.plus(Total::of(record.value.amount));
    store.put(cx, record.key, Some(total), record)?;
    Ok(Some(total))
}

/// Writes the row of the record's second, and sums the key's rows in the last [`WINDOW`].
fn recent_seconds(cx: &mut Context<'_>, record: Input<'_>) -> Result<Option<Total>, BoxError> {
    let store = cx.window_store::<String, Total>(STORE)?;
    let start_ms = record.timestamp_ms / 1_000 * 1_000;
    let second = windowed(record.key, start_ms, start_ms + 1_000);
    store.put(cx, &second, Some(Total::of(record.value.amount)), record)?;
    let rows = store.fetch_key(cx, record.key, start_ms - WINDOW_MS, start_ms, Direction::Forward)?;
    let mut total = Total::default();
    for row in &rows {
        total = total.plus(store.decode(cx, row)?.value);
    }
    Ok(Some(total))
}

fn session_sum(cx: &mut Context<'_>, record: Input<'_>) -> Result<Option<Total>, BoxError> {
    let store = cx.session_store::<String, Total>(STORE)?;
    let (now_ms, mut total) = (record.timestamp_ms, Total::of(record.value.amount));
    let mut start_ms = now_ms;
    for (session, old) in store.find(cx, record.key, now_ms - WINDOW_MS, now_ms)? {
        store.delete(cx, &windowed(record.key, session.start_ms, session.end_ms))?;
        (start_ms, total) = (start_ms.min(session.start_ms), total.plus(old));
    }
    store.put(cx, &windowed(record.key, start_ms, now_ms), Some(total), record)?;
    Ok(Some(total))
}

/// Adds a version, and returns that of half a [`WINDOW`] ago.
fn earlier_version(cx: &mut Context<'_>, record: Input<'_>) -> Result<Option<Total>, BoxError> {
    let store = cx.versioned_store::<String, Total>(STORE)?;
    store.put_at(
        cx,
        record.key,
        Some(&Total::of(record.value.amount)),
        record.timestamp_ms,
    )?;
    let earlier = store.get_as_of(cx, record.key, record.timestamp_ms - WINDOW_MS / 2)?;
    Ok(earlier.map(|version| version.value))
}

fn first_of_id(cx: &mut Context<'_>, record: Input<'_>) -> Result<Option<Total>, BoxError> {
    let store = cx.ttl_store::<String, Total>(STORE)?;
    if store.get(cx, &record.value.id)?.is_some() {
        return Ok(None);
    }
    let total = Total::of(record.value.amount);
    store.put(cx, &record.value.id, Some(&total), record)?;
    Ok(Some(total))
}

fn set_timer(cx: &mut Context<'_>, record: Input<'_>) -> Result<Option<Total>, BoxError> {
    let timer = Timer::event_time(record.timestamp_ms + WINDOW_MS).with_id(record.timestamp_ms);
    cx.timers::<String>(STORE)?.set(cx, record.key, timer)?;
    Ok(None)
}

fn windowed(key: &str, start_ms: i64, end_ms: i64) -> Windowed<String> {
    Windowed {
        key: key.to_owned(),
        window: Window { start_ms, end_ms },
    }
}
