//! Queries and results as JSON, with keys and values in base64.

mod query;

use std::collections::BTreeMap;

use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use serde::{Deserialize, Serialize};
use streams_core::query::{
    AnswerSource, Freshness, HostInfo, Isolation, PageOf, Position, QueryDecision, QueryError, QueryRow, StoreAnswer,
    StoreRequest, StoreRole,
};

pub(crate) use query::Query;

/// Bytes that serialize as base64.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Bytes(pub(crate) Vec<u8>);

impl Bytes {
    pub(crate) fn text(bytes: &[u8]) -> String {
        BASE64_URL_SAFE_NO_PAD.encode(bytes)
    }

    pub(crate) fn parse(text: &str) -> Option<Vec<u8>> {
        BASE64_URL_SAFE_NO_PAD.decode(text).ok()
    }
}

impl Serialize for Bytes {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&Self::text(&self.0))
    }
}

impl<'de> Deserialize<'de> for Bytes {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = std::borrow::Cow::<'de, str>::deserialize(deserializer)?;
        Self::parse(&text)
            .map(Bytes)
            .ok_or_else(|| serde::de::Error::custom("expected unpadded URL-safe base64"))
    }
}

/// A query to one partition.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Ask {
    pub(crate) query: Query,
    pub(crate) partition: Option<i32>,
    pub(crate) after: Option<Bytes>,
    pub(crate) rows: usize,
    pub(crate) max_staleness_ms: Option<i64>,
    pub(crate) max_lag: Option<i64>,
    #[serde(default)]
    pub(crate) position: BTreeMap<String, BTreeMap<i32, i64>>,
    #[serde(default)]
    pub(crate) uncommitted: bool,
    /// The expected key and value formats.
    pub(crate) formats: Option<(String, String)>,
}

impl Ask {
    pub(crate) fn of(request: &StoreRequest, formats: Option<(String, String)>) -> Self {
        Ask {
            query: request.query.clone().into(),
            partition: request.partition,
            after: request.page.after.clone().map(Bytes),
            rows: request.page.rows,
            max_staleness_ms: request.freshness.max_staleness_ms,
            max_lag: request.freshness.max_lag,
            position: request.freshness.position.0.clone(),
            uncommitted: request.freshness.isolation == Isolation::Uncommitted,
            formats,
        }
    }

    pub(crate) fn request(self, store: &str, most_rows: usize) -> StoreRequest {
        StoreRequest {
            store: store.to_owned(),
            partition: self.partition,
            query: self.query.into(),
            page: PageOf {
                after: self.after.map(|after| after.0),
                rows: self.rows.clamp(1, most_rows),
                ..PageOf::default()
            },
            freshness: Freshness {
                max_staleness_ms: self.max_staleness_ms,
                max_lag: self.max_lag,
                position: Position(self.position),
                isolation: match self.uncommitted {
                    true => Isolation::Uncommitted,
                    false => Isolation::Committed,
                },
            },
        }
    }
}

/// A serialized row.
#[derive(Clone, Debug, Serialize, Deserialize)]
struct Row {
    key: Bytes,
    value: Bytes,
    timestamp_ms: Option<i64>,
    start_ms: Option<i64>,
    end_ms: Option<i64>,
}

/// The origin of a result.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Source {
    pub(crate) partition: i32,
    /// `active`, `standby` or `global`.
    pub(crate) role: String,
    pub(crate) lag: Option<i64>,
    pub(crate) age_ms: Option<i64>,
    pub(crate) position: BTreeMap<String, BTreeMap<i32, i64>>,
    /// The responding instance, if it reports its address.
    pub(crate) host: Option<String>,
    /// The store's partition count, or `None` for a global store.
    pub(crate) partitions: Option<i32>,
}

/// A serialized result.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Answer {
    rows: Vec<Row>,
    next: Option<Bytes>,
    pub(crate) source: Source,
}

impl Source {
    fn of(source: AnswerSource, host: Option<&HostInfo>, partitions: Option<i32>) -> Self {
        let (role, lag, age_ms) = match source.role {
            StoreRole::Active => ("active", None, None),
            StoreRole::Standby { lag, age_ms } => ("standby", Some(lag), Some(age_ms)),
            StoreRole::Global => ("global", None, None),
        };
        Source {
            partition: source.partition,
            role: role.to_owned(),
            lag,
            age_ms,
            position: source.position.0,
            host: host.map(HostInfo::to_string),
            partitions,
        }
    }
}

impl Answer {
    pub(crate) fn of(answer: StoreAnswer, host: Option<&HostInfo>, partitions: Option<i32>) -> Self {
        let row = |row: QueryRow| Row {
            key: Bytes(row.key),
            value: Bytes(row.value),
            timestamp_ms: row.timestamp_ms,
            start_ms: row.start_ms,
            end_ms: row.end_ms,
        };
        Answer {
            rows: answer.rows.into_iter().map(row).collect(),
            next: answer.next.map(Bytes),
            source: Source::of(answer.source, host, partitions),
        }
    }

    /// Returns whether the partition has rows for the query, on this page or a later one.
    pub(crate) fn has_rows(&self) -> bool {
        !self.rows.is_empty() || self.next.is_some()
    }

    /// Returns the result and the instance that produced it.
    pub(crate) fn into_parts(self) -> (StoreAnswer, Option<HostInfo>) {
        let row = |row: Row| QueryRow {
            key: row.key.0,
            value: row.value.0,
            timestamp_ms: row.timestamp_ms,
            start_ms: row.start_ms,
            end_ms: row.end_ms,
        };
        let role = match self.source.role.as_str() {
            "global" => StoreRole::Global,
            "standby" => StoreRole::Standby {
                lag: self.source.lag.unwrap_or(i64::MAX),
                age_ms: self.source.age_ms.unwrap_or(i64::MAX),
            },
            _ => StoreRole::Active,
        };
        let answer = StoreAnswer {
            rows: self.rows.into_iter().map(row).collect(),
            next: self.next.map(|next| next.0),
            source: AnswerSource {
                partition: self.source.partition,
                role,
                position: Position(self.source.position),
            },
        };
        (answer, self.source.host.as_deref().and_then(parse_host))
    }
}

/// Parses `host:port` or `[address]:port`.
pub(crate) fn parse_host(text: &str) -> Option<HostInfo> {
    let (host, port) = text.rsplit_once(':')?;
    let host = host.trim_start_matches('[').trim_end_matches(']');
    (!host.is_empty()).then_some(HostInfo::new(host, port.parse().ok()?))
}

/// An error response.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Problem {
    /// The error message.
    pub(crate) error: String,
    /// `retry`, `ask` or `give_up`.
    pub(crate) decision: String,
    /// The instance to query instead.
    pub(crate) host: Option<String>,
    #[serde(skip)]
    pub(crate) status: u16,
}

impl Problem {
    pub(crate) fn new(status: u16, error: impl Into<String>) -> Self {
        let decision = match status {
            408 | 429 => "retry",
            400..=499 => "give_up",
            _ => "retry",
        };
        Problem {
            error: error.into(),
            decision: decision.to_owned(),
            host: None,
            status,
        }
    }

    pub(crate) fn decision(&self) -> QueryDecision {
        match (self.decision.as_str(), self.host.as_deref().and_then(parse_host)) {
            ("ask", Some(host)) => QueryDecision::Ask(host),
            ("give_up", _) => QueryDecision::GiveUp,
            _ => QueryDecision::Retry,
        }
    }
}

impl From<QueryError> for Problem {
    fn from(error: QueryError) -> Self {
        let status = match &error {
            QueryError::NoSuchStore { .. } => 404,
            QueryError::OtherTypes { .. } | QueryError::Invalid { .. } | QueryError::Unconvertible { .. } => 400,
            QueryError::NotHere { .. } => 421,
            QueryError::State { .. } => 500,
            QueryError::Timeout { .. } => 504,
            _ => 503,
        };
        let (decision, host) = match error.decision() {
            // This instance will not recover, and another will soon own its partitions.
            _ if matches!(error, QueryError::NotRunning { .. }) => ("retry", None),
            QueryDecision::Retry => ("retry", None),
            QueryDecision::Ask(host) => ("ask", Some(host.to_string())),
            QueryDecision::GiveUp => ("give_up", None),
        };
        Problem {
            error: error.to_string(),
            decision: decision.to_owned(),
            host,
            status,
        }
    }
}
