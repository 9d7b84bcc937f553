//! Settings for `suppress`.

use std::collections::BTreeMap;
use std::time::Duration;

use streams_core::Windowed;

/// Settings for `suppress`: how long a table's updates are buffered, and the buffer's limits. Java counterpart:
/// `Suppressed`.
pub struct Suppressed<K> {
    pub(crate) until: Until<K>,
    pub(crate) name: Option<String>,
    pub(crate) max_records: usize,
    pub(crate) max_bytes: usize,
    /// `None` if not set explicitly.
    pub(crate) full: Option<WhenFull>,
    /// The changelog's topic configs, or `None` for no changelog.
    pub(crate) logging: Option<BTreeMap<String, String>>,
}

/// How long an update is buffered.
pub(crate) enum Until<K> {
    /// Until its window closes. The function returns a key's window end.
    WindowCloses(fn(&K) -> streams_core::Window),
    /// For this long after its event time.
    TimeLimit(Duration),
}

/// The action when the buffer exceeds its limit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum WhenFull {
    EmitEarly,
    ShutDown,
}

impl<K> Suppressed<Windowed<K>> {
    /// Buffers a window's updates until it closes, then emits its final result once. Tombstones are not emitted.
    ///
    /// The table must be a windowed aggregation or derived from one row by row. The buffer is unbounded by default;
    /// exceeding a limit is a failure.
    #[must_use]
    pub fn until_window_closes() -> Self {
        Self::of(Until::WindowCloses(|key: &Windowed<K>| key.window))
    }
}

impl<K> Suppressed<K> {
    /// Emits a key's latest update once stream time (the highest event time of the table's updates) is `limit` past its
    /// first buffered update.
    ///
    /// The buffer is unbounded by default; exceeding a limit emits updates early.
    ///
    /// The limit counts from the event time of a key's first buffered update. In log-time order, it counts from when
    /// that update was written.
    #[must_use]
    pub fn until_time_limit(limit: Duration) -> Self {
        Self::of(Until::TimeLimit(limit))
    }

    fn of(until: Until<K>) -> Self {
        Suppressed {
            until,
            name: None,
            max_records: usize::MAX,
            max_bytes: usize::MAX,
            full: None,
            logging: Some(BTreeMap::new()),
        }
    }

    /// Limits the number of buffered keys.
    #[must_use]
    pub fn max_records(mut self, records: usize) -> Self {
        self.max_records = records;
        self
    }

    /// Limits the buffer's size in bytes, counting keys, values, headers and the input topic's name.
    #[must_use]
    pub fn max_bytes(mut self, bytes: usize) -> Self {
        self.max_bytes = bytes;
        self
    }

    /// Emits the oldest updates early when the buffer is full. Not allowed with `until_window_closes`, whose results
    /// must be final.
    #[must_use]
    pub fn emit_early_when_full(mut self) -> Self {
        self.full = Some(WhenFull::EmitEarly);
        self
    }

    /// Stops the thread when the buffer is full. No handler is called, because the update is already buffered and the
    /// buffer would keep growing.
    #[must_use]
    pub fn shut_down_when_full(mut self) -> Self {
        self.full = Some(WhenFull::ShutDown);
        self
    }

    /// Names the node; the buffer is named `NAME-store`.
    #[must_use]
    pub fn with_name(mut self, name: &str) -> Self {
        self.name = Some(name.to_owned());
        self
    }

    /// Disables the changelog. Buffered updates are lost if the local state is lost.
    #[must_use]
    pub fn without_logging(mut self) -> Self {
        self.logging = None;
        self
    }

    /// Sets topic configs for the changelog, overriding the defaults.
    #[must_use]
    pub fn logging<'a>(mut self, configs: impl IntoIterator<Item = (&'a str, &'a str)>) -> Self {
        let owned = configs.into_iter();
        self.logging = Some(owned.map(|(key, value)| (key.to_owned(), value.to_owned())).collect());
        self
    }
}
