//! Typed stores: the nodes' view of a task's state. Values stay deserialized in a write-back cache, which serves as
//! both Java's record cache and the top of the overlay of uncommitted writes.

mod budget;
mod bytes;
mod cache;
mod changelog;
mod computed;
mod decode;
pub(crate) mod deferred;
pub(crate) mod final_windows;
pub(crate) mod flush;
mod global;
mod immediate;
pub(crate) mod join_unmatched;
mod join_window;
mod journal;
pub(crate) mod key_check;
pub(crate) mod key_range;
mod layout;
mod lru;
mod managed;
mod own_writes;
mod pending;
pub(crate) mod postponed;
mod queue_front;
mod ranges;
#[cfg(test)]
mod raw_write_tests;
mod read;
pub(crate) mod read_ahead;
mod recent_rows;
mod serdes;
pub(crate) mod session;
#[cfg(all(test, feature = "rocksdb"))]
mod session_tests;
mod shared_scans;
#[cfg(test)]
mod shortcut_tests;
mod shorthands;
pub(crate) mod suppress;
mod table;
#[cfg(test)]
mod tests;
pub(crate) mod timers;
mod ttl;
mod typed;
pub(crate) mod undo;
pub(crate) mod versioned;
mod window;
mod window_index;
pub(crate) mod window_rows;

pub use budget::CacheBudget;
pub use changelog::Changelog;
pub use computed::{ComputedValues, TaskRows};
pub use decode::read_stored_value;
pub use global::{GlobalStore, GlobalStores};
pub use immediate::RowChange;
pub use join_unmatched::{CloseTimes, Unmatched, UnmatchedStore, first_unmatched_ms};
pub use join_window::{JoinRows, JoinWindowOptions, JoinWindowStore};
pub use journal::Redo;
pub use key_range::Sieve;
pub use layout::{KeyValueLayout, Layout, SessionLayout, WindowLayout};
pub use lru::{LruStore, new_lru_store};
pub use managed::{
    FlushListener, ManagedStore, StoreBuilder, StoreFactory, StoreFormats, TaskStores, ValueAndTimestamp,
};
pub use pending::{InWindows, PendingWindows};
pub use queue_front::{QueueFront, QueuedRow};
pub use ranges::{QueryRangeByFormat, RangeByFormat};
pub use read::{Rows, StoredBytes, prefix_scan_from, range_by_bytes};
pub use serdes::StoreSerdes;
pub use streams_core_record::{WindowEnds, WindowRule, calendar};
pub use suppress::{Released, SuppressBuffer, first_suppressed_key};
pub use table::TableStore;
pub use timers::expiry::{expiry_store, expiry_store_name, start_expiry};
pub use timers::{Timer, TimerStore, new_timer_store, timer_record_key, timers_before, timers_reached_ms};
pub(crate) use ttl::dies_at;
pub use ttl::{DIES_AT_HEADER, TtlIter, TtlStore, first_lifetime_ms, new_ttl_store, put_packed};
pub use typed::{StoreOptions, TypedStore, Update, put_uncached};
pub use versioned::late::{LookupTimes, on_late_version};
pub(crate) use versioned::valid_from;
pub use versioned::{VersionedStore, VersionedValue, new_versioned_store, on_expired, take_expired_updates};
pub use window_index::{KeyWindows, index_windows};
pub use window_rows::{StoredWindow, WindowRows};

pub use deferred::{DeferredRows, Suppressor, WindowEnd, cache_values, defer, window_end_ms};
pub use final_windows::{ClosedWindows, expect_final_results, first_window_end_ms};
pub use flush::row_bytes;
pub use postponed::log_store_after;
pub use read_ahead::{is_disk_slow, read_ahead_then};
pub use session::take_only_session;
pub use shared_scans::{SharedScans, values_in_windows};
pub use streams_state::{Direction, VersionPut};
pub use undo::without_backup;

/// A key-value store of typed keys and values. Java: `TimestampedKeyValueStore` (and `KeyValueStore` without times).
pub type KeyValueStore<K, V> = TypedStore<KeyValueLayout<K>, V>;

/// A window store: values by key and window start. Java: `TimestampedWindowStore`.
pub type WindowStore<K, V> = TypedStore<WindowLayout<K>, V>;

/// A session store: values by key and session. Java: `SessionStore`.
pub type SessionStore<K, V> = TypedStore<SessionLayout<K>, V>;
