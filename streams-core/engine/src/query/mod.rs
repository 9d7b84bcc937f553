//! Interactive queries: typed reads of an application's state from any thread.
//!
//! `KafkaStreams::store` and the test driver's [`store`](crate::test_driver::TopologyTestDriver::store) return the same
//! views: [`ReadOnlyKeyValueStore`], [`ReadOnlyWindowStore`], [`ReadOnlySessionStore`], [`ReadOnlyVersionedStore`]. A
//! query reads a snapshot of its task's committed state, so it sees only complete commits and blocks no stream thread.
//! An [`Answer`] includes its source, and a [`QueryError`] indicates what to do.
//!
//! A [`StoreRequest`] is the byte-level query of one partition ([`LocalStores::ask`]), which servers forward.
//!
//! Java counterparts: KIP-67, KIP-535 (standby replicas and lag), KIP-796 (positions), KIP-960 and KIP-968 (versions).
//!
//! # Locating a key
//!
//! A row is in the partition of the records that produced it. A store's *placement* derives that partition from the
//! row's key. For a DSL store, it is Kafka's default partitioner. A processor can store rows under any key, so its
//! store has no placement unless you declare one with `partitioned_by_key` or `partitioned_by`.
//!
//! A query by key reads the expected partition, and the others only if it has no row. Without a placement, or with a
//! custom partitioner, it reads all partitions.
//!
//! An HTTP query covers all instances. An unreachable partition is an error, unless the query is for a single row and
//! finds it elsewhere.
//!
//! A local query reads only this instance's partitions; a scan's `is_whole()` returns whether those are all. A query
//! that finds nothing returns `None`, even if other instances have partitions. It returns `QueryError::Unplaced`
//! instead if it cannot rule those out: the store has no placement, or a sample of its rows is not where the placement
//! puts them. Versioned stores are not sampled.
//!
//! In a store without a placement, a key can have rows in several partitions. Scans and the JSON route return all of
//! them, and `get` fails until you select one with `in_partition`.
//!
//! The group distributes each instance's query endpoint (`application.server`) and partitions. Read them with
//! `query_metadata_for_key`, `streams_metadata_for_store` and `metadata_for_all_streams_clients`. They are not
//! available with `group.protocol=consumer`.
//!
//! # Scans and uncommitted state
//!
//! A scan does not block its task. After one minute, or when the task closes or migrates, it returns
//! `QueryError::TakenBack`. The stream thread runs a query of uncommitted state between two batches of records.

mod about;
mod age;
mod error;
mod hosts;
mod local;
mod partitions;
mod registry;
mod rows;
mod search;
mod serdes;
mod store;
mod timed;
mod times;

pub use streams_state::{Direction, PageOf, StorePage, StoreQuery, StoreRow};

pub use crate::codec::Position;
pub use crate::stores::{ComputedValues, StoreSerdes, TaskRows};
pub use about::StoreInfo;
pub use age::StandbyFreshness;
pub use error::{QueryDecision, QueryError};
pub use hosts::{HostInfo, HostMap, KeyQueryMetadata, StreamsMetadata};
pub use local::{LocalStores, QueryEnvironment, read_partition, read_task, read_task_or_standby, reserve_query_cache};
pub use partitions::KeyRoute;
pub use registry::{AssignedTasks, GroupContact, QueryRegistry, ServedTask};
pub use rows::QueryRows;
pub use serdes::RowSerdes;
pub use store::{KeyValueKind, ReadOnlyKeyValueStore, ReadOnlyStore, StoreView};
pub use timed::{
    ReadOnlySessionStore, ReadOnlyVersionedStore, ReadOnlyWindowStore, SessionKind, VersionedKind, WindowKind,
};
pub use times::first_and_last_ms;

/// A query's requirements for freshness and isolation.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Freshness {
    /// Allows standby replicas that were caught up at most this many ms ago. With neither this nor `max_lag`, only the
    /// active task serves the query.
    pub max_staleness_ms: Option<i64>,
    /// Allows standby replicas that lag by at most this many changelog offsets. If both limits are set, both apply.
    pub max_lag: Option<i64>,
    /// The input position that the result must include. Java: `PositionBound`.
    pub position: Position,
    /// Whether the query also sees uncommitted writes.
    pub isolation: Isolation,
}

impl Freshness {
    /// Returns `true` if a standby replica may serve the query.
    #[must_use]
    pub fn allows_copies(&self) -> bool {
        self.max_staleness_ms.is_some() || self.max_lag.is_some()
    }
}

/// The isolation level of a query. Java has one setting for all stores (KIP-892).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Isolation {
    /// Only complete commits.
    #[default]
    Committed,
    /// The current state, read by the stream thread between processing rounds. It may be rolled back.
    Uncommitted,
}

/// A byte-level query of one store partition.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StoreRequest {
    /// The store.
    pub store: String,
    /// The partition; `None` = the one that has rows for the query's key. Global stores have none.
    pub partition: Option<i32>,
    /// The query.
    pub query: StoreQuery,
    /// The page of the result to return.
    pub page: PageOf,
    /// The freshness requirements.
    pub freshness: Freshness,
}

impl StoreRequest {
    /// Creates a request for the active task that has the query's key.
    pub fn new(store: impl Into<String>, query: StoreQuery) -> Self {
        StoreRequest {
            store: store.into(),
            partition: None,
            query,
            page: PageOf::default(),
            freshness: Freshness::default(),
        }
    }
}

/// The role of the store that served a query.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StoreRole {
    /// The active task.
    Active,
    /// A standby replica, which may lag.
    Standby {
        /// The number of known changelog offsets not yet applied, including transaction markers.
        lag: i64,
        /// The time (ms) since the replica was last caught up with all commits, as far as this instance knows.
        age_ms: i64,
    },
    /// A global store.
    Global,
}

/// The source of a query result.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AnswerSource {
    /// The partition; 0 for a global store.
    pub partition: i32,
    /// The role of the store that served it.
    pub role: StoreRole,
    /// The last record of each input that the result includes, if known; empty for a standby replica. Pass it as
    /// [`Freshness::position`] to ensure that later results are not older.
    pub position: Position,
}

/// A stored row, split into its fields. Times are milliseconds since the Unix epoch.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct QueryRow {
    /// The serialized key, without its window.
    pub key: Vec<u8>,
    /// The serialized value.
    pub value: Vec<u8>,
    /// The event time of the last update, where the store keeps it.
    pub timestamp_ms: Option<i64>,
    /// The start of its window, session or version.
    pub start_ms: Option<i64>,
    /// The end of its window, session or version, or its expiry time.
    pub end_ms: Option<i64>,
}

/// A byte-level query result.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StoreAnswer {
    /// The rows.
    pub rows: Vec<QueryRow>,
    /// The cursor ([`PageOf::after`]) for the next page of the partition in [`source`](Self::source), if there is one.
    pub next: Option<Vec<u8>>,
    /// The source of the rows.
    pub source: AnswerSource,
}

/// A typed query result.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Answer<T> {
    /// The result.
    pub result: T,
    /// The source of the result.
    pub source: AnswerSource,
}
