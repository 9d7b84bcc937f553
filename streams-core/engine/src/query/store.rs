//! Typed, read-only stores for queries: the parts common to all kinds, and key-value stores.

use std::marker::PhantomData;
use std::sync::Arc;
use std::time::Duration;

use streams_state::{Direction, PageOf, StoreKind, StoreQuery};

use super::local::HeldPartition;
use super::rows::{Decode, Part};
use super::search::Found;
use super::{
    Answer, AnswerSource, Freshness, Isolation, LocalStores, Position, QueryError, QueryRow, QueryRows, RowSerdes,
    StoreAnswer, StoreRequest,
};
use crate::stores::ValueAndTimestamp;
use crate::stores::key_range::KeyBounds;

/// A kind of queryable store. Java: `QueryableStoreType`.
pub trait StoreView: 'static {
    /// The kind's name in messages.
    const NAME: &'static str;

    /// Returns `true` if a store is of this kind.
    fn fits(kind: StoreKind) -> bool;
}

/// A store that any thread can query. It reads committed state, and is cheap to create and clone.
///
/// It reads only this instance's state. A remote partition fails with [`QueryError::NotHere`] and a migrating one with
/// [`QueryError::Moving`]; neither returns an empty result.
pub struct ReadOnlyStore<T, K, V> {
    pub(super) stores: Arc<LocalStores>,
    pub(super) serdes: RowSerdes<K, V>,
    freshness: Freshness,
    partition: Option<i32>,
    held: Option<Arc<Vec<HeldPartition>>>,
    kind: PhantomData<fn() -> T>,
}

impl<T, K, V> Clone for ReadOnlyStore<T, K, V> {
    fn clone(&self) -> Self {
        ReadOnlyStore {
            stores: Arc::clone(&self.stores),
            serdes: self.serdes.clone(),
            freshness: self.freshness.clone(),
            partition: self.partition,
            held: self.held.clone(),
            kind: PhantomData,
        }
    }
}

impl<T: StoreView, K: 'static, V: 'static> ReadOnlyStore<T, K, V> {
    pub(super) fn new(stores: Arc<LocalStores>, serdes: RowSerdes<K, V>) -> Self {
        ReadOnlyStore {
            stores,
            serdes,
            freshness: Freshness::default(),
            partition: None,
            held: None,
            kind: PhantomData,
        }
    }

    /// Allows local standby replicas to serve queries if they were caught up at most `at_most` ago. Java:
    /// `enableStaleStores`, which has no bound.
    ///
    /// The reported staleness is an estimate, because a disconnected instance cannot know what it has missed.
    ///
    /// A disconnected instance keeps its tasks even after the group has reassigned them. After `session.timeout.ms`
    /// without a response from the group, it returns `Moving` for every query whose `stale_by` is shorter than the
    /// outage. If you change a streams group's session timeout on the brokers, set the same value in the application.
    #[must_use]
    pub fn stale_by(mut self, at_most: Duration) -> Self {
        self.freshness.max_staleness_ms = Some(i64::try_from(at_most.as_millis()).unwrap_or(i64::MAX));
        self
    }

    /// Requires results to include `position`; otherwise queries fail with [`QueryError::Behind`]. Pass an earlier
    /// [`AnswerSource::position`] for monotonic reads, even when tasks move, or the offset of a produced record to read
    /// your own writes. Java: `PositionBound` (KIP-796).
    #[must_use]
    pub fn at_least(mut self, position: Position) -> Self {
        self.freshness.position = position;
        self
    }

    /// Includes uncommitted writes, which may be rolled back. The stream thread serves such queries between processing
    /// rounds.
    #[must_use]
    pub fn uncommitted(mut self) -> Self {
        self.freshness.isolation = Isolation::Uncommitted;
        self
    }

    /// Queries only this partition, whatever the key.
    #[must_use]
    pub fn in_partition(mut self, partition: i32) -> Self {
        self.partition = Some(partition);
        self
    }

    /// Returns a snapshot in which all queries of a partition read the same commit. It blocks nothing: after a minute,
    /// or when its task closes or moves, queries fail with [`QueryError::TakenBack`].
    ///
    /// # Errors
    /// Fails if a partition that should be local is unavailable.
    pub fn snapshot(&self) -> Result<Self, QueryError> {
        let held = self.stores.hold(self.serdes.store(), self.partition, &self.freshness)?;
        Ok(ReadOnlyStore {
            held: Some(Arc::new(held)),
            ..self.clone()
        })
    }

    /// Returns the source of each partition of a [`snapshot`](Self::snapshot). Empty for a live store.
    pub fn sources(&self) -> impl Iterator<Item = &AnswerSource> {
        self.held.iter().flat_map(|held| held.iter()).map(|held| &held.source)
    }

    /// Returns a partition of this snapshot.
    fn held_partition(&self, held: &[HeldPartition], partition: i32) -> Result<HeldPartition, QueryError> {
        let store = self.serdes.store();
        match held.iter().find(|held| held.source.partition == partition) {
            Some(held) => self.stores.within(store, held, &self.freshness.position),
            None => Err(QueryError::NotHere {
                store: store.to_owned(),
                partition: Some(partition),
                owner: self.stores.metadata_of_partition(store, partition)?.active_host,
            }),
        }
    }

    fn query_partition(&self, partition: i32, query: &StoreQuery, page: &PageOf) -> Result<StoreAnswer, QueryError> {
        let store = self.serdes.store();
        match &self.held {
            Some(held) => self
                .stores
                .query_snapshot(&self.held_partition(held, partition)?, store, query, page),
            None => self.stores.ask(&StoreRequest {
                partition: Some(partition),
                page: page.clone(),
                freshness: self.freshness.clone(),
                ..StoreRequest::new(store, query.clone())
            }),
        }
    }

    /// Reads the first row of `key` from each partition that has one.
    fn search(&self, key: &[u8], query: &StoreQuery) -> Result<Found, QueryError> {
        if self.held.is_none() {
            self.stores.around.check()?;
        }
        let page = PageOf {
            rows: 1,
            ..PageOf::default()
        };
        let ask = |partition, query: &StoreQuery, page: &PageOf| self.query_partition(partition, query, page);
        self.stores.search(self.serdes.store(), key, (query, &page), &ask)
    }

    /// Runs a query that returns at most one row.
    pub(super) fn one<R>(
        &self,
        query: StoreQuery,
        decode: impl FnOnce(&QueryRow) -> Result<R, QueryError>,
    ) -> Result<Answer<Option<R>>, QueryError> {
        let answer = match (self.partition, query.key()) {
            (None, Some(key)) => self.search(key, &query)?.single(self.serdes.store())?,
            (partition, _) => self.query_partition(partition.unwrap_or(0), &query, &PageOf::default())?,
        };
        Ok(Answer {
            result: answer.rows.first().map(decode).transpose()?,
            source: answer.source,
        })
    }

    /// Runs a query that returns any number of rows.
    pub(super) fn many<R>(&self, query: StoreQuery, decode: Decode<R>) -> Result<QueryRows<R>, QueryError> {
        let (parts, is_whole) = match (self.partition, query.key()) {
            (None, Some(key)) => {
                let found = self.search(key, &query)?;
                let mut parts = Vec::new();
                for partition in found.partitions() {
                    parts.extend(self.parts(Some(partition))?);
                }
                (parts, found.is_complete)
            }
            (partition, key) => {
                let parts = self.parts(partition)?;
                let is_whole = key.is_some() || self.stores.are_all(self.serdes.store(), parts.len());
                (parts, is_whole)
            }
        };
        let stores = Arc::clone(&self.stores);
        Ok(QueryRows::new(
            stores,
            self.serdes.store(),
            query,
            (parts, is_whole),
            decode,
        ))
    }

    /// Returns the readers of one partition, or of all local ones.
    fn parts(&self, partition: Option<i32>) -> Result<Vec<Part>, QueryError> {
        let store = self.serdes.store();
        match (&self.held, partition) {
            (Some(held), Some(partition)) => Ok(vec![Part::Held(self.held_partition(held, partition)?)]),
            (Some(held), None) => {
                let within = |held| self.stores.within(store, held, &self.freshness.position);
                held.iter().map(|held| within(held).map(Part::Held)).collect()
            }
            (None, partition) => {
                // Needed even if the query goes to the thread, because it reports missing partitions.
                let held = self.stores.hold(store, partition, &self.freshness)?;
                let live = |held: HeldPartition| match self.freshness.isolation {
                    Isolation::Committed => Part::Held(held),
                    Isolation::Uncommitted => Part::Live(held.source.partition, self.freshness.clone()),
                };
                Ok(held.into_iter().map(live).collect())
            }
        }
    }
}

/// The marker type for key-value stores, including TTL stores.
#[derive(Debug)]
pub enum KeyValueKind {}

impl StoreView for KeyValueKind {
    const NAME: &'static str = "key-value";

    fn fits(kind: StoreKind) -> bool {
        matches!(kind, StoreKind::KeyValue | StoreKind::Expiring { .. })
    }
}

/// A queryable key-value store. Java: `ReadOnlyKeyValueStore`, as in `QueryableStoreTypes.timestampedKeyValueStore`.
pub type ReadOnlyKeyValueStore<K, V> = ReadOnlyStore<KeyValueKind, K, V>;

impl<K: 'static, V: 'static> ReadOnlyKeyValueStore<K, V> {
    /// Returns the row of a key, or `None` if it is absent. Java: `get`, `KeyQuery`.
    ///
    /// # Errors
    /// Returns a [`QueryError`], whose [`decision`](QueryError::decision) indicates what to do.
    pub fn get(&self, key: &K) -> Result<Answer<Option<ValueAndTimestamp<V>>>, QueryError> {
        let key = self.serdes.key_bytes(key)?;
        self.one(StoreQuery::Get { key }, |row| self.serdes.value_and_timestamp(row))
    }

    fn list(&self, query: StoreQuery) -> Result<QueryRows<(K, ValueAndTimestamp<V>)>, QueryError> {
        let serdes = self.serdes.clone();
        self.many(query, Box::new(move |row| serdes.key_value(row)))
    }

    /// Returns the rows in a range of keys.
    pub(crate) fn select(&self, bounds: &KeyBounds<'_, K>) -> Result<QueryRows<(K, ValueAndTimestamp<V>)>, QueryError> {
        let plan = self.serdes.plan(bounds)?;
        Ok(self.all()?.narrowed(plan))
    }

    /// Returns the rows whose serialized key starts with `prefix`. Java: `prefixScan`.
    ///
    /// # Errors
    /// As [`get`](Self::get). Also fails if no key of the format can have the prefix: a tuple does not start with the text of
    /// its first field.
    pub fn prefix_scan(&self, prefix: &[u8]) -> Result<QueryRows<(K, ValueAndTimestamp<V>)>, QueryError> {
        self.serdes.check_prefix(prefix)?;
        let prefix = prefix.to_vec();
        self.list(StoreQuery::Prefix { prefix })
    }

    /// Returns all local rows. [`QueryRows::is_whole`] reports whether they cover the entire store. Java: `all`.
    ///
    /// # Errors
    /// As [`get`](Self::get).
    pub fn all(&self) -> Result<QueryRows<(K, ValueAndTimestamp<V>)>, QueryError> {
        self.list(StoreQuery::Range {
            from: None,
            to: None,
            direction: Direction::Forward,
        })
    }
}
