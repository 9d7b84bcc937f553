//! Paginated byte-level store queries, for both snapshots and current state.

mod execute;

use crate::range::Direction;

pub(crate) use execute::execute;

/// A store query. Keys are serialized and times are milliseconds of event time. Range bounds are inclusive, and `None`
/// is unbounded.
///
/// Java counterpart: the queries of KIP-796, KIP-960 and KIP-968.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum StoreQuery {
    /// A key's row in a key-value or expiring store, or its latest version.
    Get {
        /// The key.
        key: Vec<u8>,
    },
    /// The rows between two keys, ordered by key bytes. Not for versioned stores.
    Range {
        /// The first key.
        from: Option<Vec<u8>>,
        /// The last key.
        to: Option<Vec<u8>>,
        /// The order of the rows.
        direction: Direction,
    },
    /// The rows whose key starts with a prefix, in ascending order.
    Prefix {
        /// The prefix.
        prefix: Vec<u8>,
    },
    /// The row of a key in one window.
    Window {
        /// The key.
        key: Vec<u8>,
        /// The window's start.
        start_ms: i64,
    },
    /// The rows in a key range whose windows start in a time range.
    Windows {
        /// The first key.
        from: Option<Vec<u8>>,
        /// The last key.
        to: Option<Vec<u8>>,
        /// The first start.
        from_ms: i64,
        /// The last start.
        to_ms: i64,
        /// The order of the time buckets, and of the keys within each.
        direction: Direction,
    },
    /// Sessions that end at or after one time and start at or before another.
    Sessions {
        /// The key; `None` for all keys.
        key: Option<Vec<u8>>,
        /// The first end.
        from_end_ms: i64,
        /// The last start.
        to_start_ms: i64,
    },
    /// The version of a key that was valid at a time.
    Version {
        /// The key.
        key: Vec<u8>,
        /// The time.
        as_of_ms: i64,
    },
    /// The versions of a key that were valid at some moment between two times, by time.
    Versions {
        /// The key.
        key: Vec<u8>,
        /// The first moment.
        from_ms: i64,
        /// The last moment.
        to_ms: i64,
        /// The order of the versions.
        direction: Direction,
    },
}

impl StoreQuery {
    /// Returns the key, if the query is for a single key.
    #[must_use]
    pub fn key(&self) -> Option<&[u8]> {
        match self {
            Self::Get { key } | Self::Window { key, .. } | Self::Version { key, .. } | Self::Versions { key, .. } => {
                Some(key)
            }
            Self::Sessions { key, .. } => key.as_deref(),
            Self::Windows {
                from: Some(from),
                to: Some(to),
                ..
            } if from == to => Some(from),
            Self::Range { .. } | Self::Prefix { .. } | Self::Windows { .. } => None,
        }
    }

    /// Returns the kind of store that supports this query.
    pub(crate) fn kind(&self) -> &'static str {
        match self {
            Self::Get { .. } | Self::Range { .. } | Self::Prefix { .. } => "key-value",
            Self::Window { .. } | Self::Windows { .. } => "window",
            Self::Sessions { .. } => "session",
            Self::Version { .. } | Self::Versions { .. } => "versioned",
        }
    }
}

/// A page request: the rows after the cursor `after`, up to a row limit and a byte limit.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PageOf {
    /// The previous page's [`StorePage::next`]; `None` for the first page.
    pub after: Option<Vec<u8>>,
    /// The maximum number of rows; at least 1.
    pub rows: usize,
    /// The page ends once its keys and values reach this many bytes.
    pub bytes: usize,
}

impl Default for PageOf {
    /// Returns a request for the first 1,000 rows, up to 1 MiB.
    fn default() -> Self {
        PageOf {
            after: None,
            rows: 1_000,
            bytes: 1 << 20,
        }
    }
}

/// A row as it is stored.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StoreRow {
    /// The serialized key.
    pub key: Vec<u8>,
    /// The stored value. In timestamped stores, it has the event time as a prefix.
    pub value: Vec<u8>,
    /// The start of its window, session or version.
    pub start_ms: Option<i64>,
    /// The end of its session or version, or its expiry time.
    pub end_ms: Option<i64>,
}

/// A page of a query's result.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct StorePage {
    /// The rows.
    pub rows: Vec<StoreRow>,
    /// The cursor for the next page, which may be empty; `None` at the end.
    pub next: Option<Vec<u8>>,
}

#[cfg(test)]
mod tests;
