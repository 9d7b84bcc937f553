//! A client's view of a remote store. Times are milliseconds since the Unix epoch; spans are Rust ranges.

use std::collections::VecDeque;
use std::ops::RangeBounds;
use std::time::Duration;

use streams_core::Windowed;
use streams_core::query::{
    Answer, Direction, QueryDecision, QueryError, QueryRow, RowSerdes, StoreQuery, StoreRequest, first_and_last_ms,
};
use streams_core::stores::{ValueAndTimestamp, VersionedValue};

use crate::client::StoresClient;
use crate::error::AskError;

/// A typed handle to a remote store. The first query checks the types against the store's format names.
pub struct RemoteStore<'c, K, V> {
    client: &'c StoresClient,
    serdes: RowSerdes<K, V>,
    max_staleness_ms: Option<i64>,
    partition: Option<i32>,
}

impl<'c, K: 'static, V: 'static> RemoteStore<'c, K, V> {
    pub(crate) fn new(client: &'c StoresClient, serdes: RowSerdes<K, V>) -> Self {
        RemoteStore {
            client,
            serdes,
            max_staleness_ms: None,
            partition: None,
        }
    }

    /// Allows results from standby replicas that were caught up within `at_most`, so the store stays readable while its
    /// partition moves.
    #[must_use]
    pub fn stale_by(mut self, at_most: Duration) -> Self {
        self.max_staleness_ms = Some(i64::try_from(at_most.as_millis()).unwrap_or(i64::MAX));
        self
    }

    /// Queries only this partition, regardless of the key.
    #[must_use]
    pub fn in_partition(mut self, partition: i32) -> Self {
        self.partition = Some(partition);
        self
    }

    fn request(&self, query: StoreQuery) -> StoreRequest {
        let mut request = StoreRequest::new(self.serdes.store(), query);
        request.freshness.max_staleness_ms = self.max_staleness_ms;
        request.partition = self.partition;
        request
    }

    async fn one<R>(
        &self,
        query: StoreQuery,
        decode: impl FnOnce(&QueryRow) -> Result<R, QueryError>,
    ) -> Result<Answer<Option<R>>, AskError> {
        let answer = self
            .client
            .query_with_retries(&self.request(query), self.serdes.formats())
            .await?;
        if answer.rows.len() > 1 && self.partition.is_none() {
            return Err(AskError {
                message: format!(
                    "store `{}` has a row for the key in several partitions; choose one with `in_partition`",
                    self.serdes.store()
                ),
                decision: QueryDecision::GiveUp,
            });
        }
        Ok(Answer {
            result: answer.rows.first().map(decode).transpose()?,
            source: answer.source,
        })
    }

    /// Returns a key's row in a key-value store. `None` means that the row definitely does not exist.
    ///
    /// # Errors
    /// Returns [`AskError`] if the query times out or cannot succeed.
    pub async fn get(&self, key: &K) -> Result<Answer<Option<ValueAndTimestamp<V>>>, AskError> {
        let key = self.serdes.key_bytes(key)?;
        self.one(StoreQuery::Get { key }, |row| self.serdes.value_and_timestamp(row))
            .await
    }

    /// Returns a key's value in a window store, for the window that starts at `start_ms`.
    ///
    /// # Errors
    /// See [`get`](Self::get).
    pub async fn fetch(&self, key: &K, start_ms: i64) -> Result<Answer<Option<ValueAndTimestamp<V>>>, AskError> {
        let key = self.serdes.key_bytes(key)?;
        self.one(StoreQuery::Window { key, start_ms }, |row| {
            self.serdes.value_and_timestamp(row)
        })
        .await
    }

    /// Returns a key's version in a versioned store as of `as_of_ms`. Pass `i64::MAX` for the latest.
    ///
    /// # Errors
    /// See [`get`](Self::get).
    pub async fn get_as_of(&self, key: &K, as_of_ms: i64) -> Result<Answer<Option<VersionedValue<V>>>, AskError> {
        let key = self.serdes.key_bytes(key)?;
        self.one(StoreQuery::Version { key, as_of_ms }, |row| self.serdes.version(row))
            .await
    }

    fn rows<T>(&self, query: StoreQuery, decode: Decode<K, V, T>) -> RemoteRows<'c, K, V, T> {
        let mut request = self.request(query);
        let lists_all = request.query.key().is_none() && request.partition.is_none();
        if lists_all {
            request.partition = Some(0);
        }
        RemoteRows {
            lists_all,
            client: self.client,
            serdes: self.serdes.clone(),
            request: Some(request),
            buffered: VecDeque::new(),
            decode,
        }
    }

    /// Returns all rows of a key-value store across all instances, ordered by partition and then by serialized key.
    /// Each page reflects a single commit.
    #[must_use]
    pub fn all(&self) -> RemoteRows<'c, K, V, (K, ValueAndTimestamp<V>)> {
        let query = StoreQuery::Range {
            from: None,
            to: None,
            direction: Direction::Forward,
        };
        self.rows(query, RowSerdes::key_value)
    }

    /// Returns the windows of all keys and instances that start within `starts_ms`. Pass `..` for all.
    #[must_use]
    pub fn fetch_all(
        &self,
        starts_ms: impl RangeBounds<i64>,
    ) -> RemoteRows<'c, K, V, (Windowed<K>, ValueAndTimestamp<V>)> {
        let (from_ms, to_ms) = first_and_last_ms(starts_ms);
        let query = StoreQuery::Windows {
            from: None,
            to: None,
            from_ms,
            to_ms,
            direction: Direction::Forward,
        };
        self.rows(query, RowSerdes::windowed)
    }

    /// Returns a key's sessions that overlap `span_ms`: they end at or after its first millisecond and start at or
    /// before its last.
    ///
    /// # Errors
    /// Fails if the key cannot be serialized.
    pub fn find_sessions(
        &self,
        key: &K,
        span_ms: impl RangeBounds<i64>,
    ) -> Result<RemoteRows<'c, K, V, (Windowed<K>, V)>, AskError> {
        let (from_end_ms, to_start_ms) = first_and_last_ms(span_ms);
        let query = StoreQuery::Sessions {
            key: Some(self.serdes.key_bytes(key)?),
            from_end_ms,
            to_start_ms,
        };
        Ok(self.rows(query, RowSerdes::session))
    }
}

type Decode<K, V, T> = fn(&RowSerdes<K, V>, &QueryRow) -> Result<T, QueryError>;

/// A cursor that fetches rows page by page. After an error, the next call retries the same page.
pub struct RemoteRows<'c, K, V, T> {
    client: &'c StoresClient,
    serdes: RowSerdes<K, V>,
    /// The next request, or `None` after the last page.
    request: Option<StoreRequest>,
    /// Whether the partitions are requested one after the other.
    lists_all: bool,
    buffered: VecDeque<QueryRow>,
    decode: Decode<K, V, T>,
}

impl<K: 'static, V: 'static, T> RemoteRows<'_, K, V, T> {
    /// Returns the next row, or `None` after the last one.
    ///
    /// # Errors
    /// Returns [`AskError`] if the query times out or cannot succeed.
    pub async fn next(&mut self) -> Result<Option<T>, AskError> {
        while self.buffered.is_empty() {
            let Some(request) = &mut self.request else {
                return Ok(None);
            };
            let answer = self.client.query_with_retries(request, self.serdes.formats()).await?;
            self.buffered.extend(answer.rows);
            let at = answer.source.partition;
            let more = self.lists_all
                && self
                    .client
                    .partitions(&request.store)
                    .is_some_and(|count| at.saturating_add(1) < count);
            match answer.next {
                Some(next) => request.page.after = Some(next),
                None if more => {
                    request.page.after = None;
                    request.partition = Some(at + 1);
                }
                None => self.request = None,
            }
        }
        let row = self.buffered.pop_front();
        Ok(row.map(|row| (self.decode)(&self.serdes, &row)).transpose()?)
    }
}
