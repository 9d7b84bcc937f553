//! Queries as JSON.

use serde::{Deserialize, Serialize};
use streams_core::query::{Direction, StoreQuery};

use super::Bytes;

/// The wire format of [`StoreQuery`].
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Query {
    Get {
        key: Bytes,
    },
    Range {
        from: Option<Bytes>,
        to: Option<Bytes>,
        reverse: bool,
    },
    Prefix {
        prefix: Bytes,
    },
    Window {
        key: Bytes,
        start_ms: i64,
    },
    Windows {
        from: Option<Bytes>,
        to: Option<Bytes>,
        from_ms: i64,
        to_ms: i64,
        reverse: bool,
    },
    Sessions {
        key: Option<Bytes>,
        from_end_ms: i64,
        to_start_ms: i64,
    },
    Version {
        key: Bytes,
        as_of_ms: i64,
    },
    Versions {
        key: Bytes,
        from_ms: i64,
        to_ms: i64,
        reverse: bool,
    },
}

fn direction(reverse: bool) -> Direction {
    match reverse {
        true => Direction::Reverse,
        false => Direction::Forward,
    }
}

fn is_reverse(direction: Direction) -> bool {
    direction == Direction::Reverse
}

impl From<StoreQuery> for Query {
    fn from(query: StoreQuery) -> Self {
        match query {
            StoreQuery::Get { key } => Query::Get { key: Bytes(key) },
            StoreQuery::Range { from, to, direction } => Query::Range {
                from: from.map(Bytes),
                to: to.map(Bytes),
                reverse: is_reverse(direction),
            },
            StoreQuery::Prefix { prefix } => Query::Prefix { prefix: Bytes(prefix) },
            StoreQuery::Window { key, start_ms } => Query::Window {
                key: Bytes(key),
                start_ms,
            },
            StoreQuery::Windows {
                from,
                to,
                from_ms,
                to_ms,
                direction,
            } => Query::Windows {
                from: from.map(Bytes),
                to: to.map(Bytes),
                from_ms,
                to_ms,
                reverse: is_reverse(direction),
            },
            StoreQuery::Sessions {
                key,
                from_end_ms,
                to_start_ms,
            } => Query::Sessions {
                key: key.map(Bytes),
                from_end_ms,
                to_start_ms,
            },
            StoreQuery::Version { key, as_of_ms } => Query::Version {
                key: Bytes(key),
                as_of_ms,
            },
            StoreQuery::Versions {
                key,
                from_ms,
                to_ms,
                direction,
            } => Query::Versions {
                key: Bytes(key),
                from_ms,
                to_ms,
                reverse: is_reverse(direction),
            },
        }
    }
}

impl From<Query> for StoreQuery {
    fn from(query: Query) -> Self {
        let bytes = |bytes: Option<Bytes>| bytes.map(|bytes| bytes.0);
        match query {
            Query::Get { key } => StoreQuery::Get { key: key.0 },
            Query::Range { from, to, reverse } => StoreQuery::Range {
                from: bytes(from),
                to: bytes(to),
                direction: direction(reverse),
            },
            Query::Prefix { prefix } => StoreQuery::Prefix { prefix: prefix.0 },
            Query::Window { key, start_ms } => StoreQuery::Window { key: key.0, start_ms },
            Query::Windows {
                from,
                to,
                from_ms,
                to_ms,
                reverse,
            } => StoreQuery::Windows {
                from: bytes(from),
                to: bytes(to),
                from_ms,
                to_ms,
                direction: direction(reverse),
            },
            Query::Sessions {
                key,
                from_end_ms,
                to_start_ms,
            } => StoreQuery::Sessions {
                key: bytes(key),
                from_end_ms,
                to_start_ms,
            },
            Query::Version { key, as_of_ms } => StoreQuery::Version { key: key.0, as_of_ms },
            Query::Versions {
                key,
                from_ms,
                to_ms,
                reverse,
            } => StoreQuery::Versions {
                key: key.0,
                from_ms,
                to_ms,
                direction: direction(reverse),
            },
        }
    }
}
