//! Interactive queries from any thread. Java: `KafkaStreams.store`, `query` and the host metadata.

use crate::kafka::shell::thread::query_queue::QueuedQuery;
use std::sync::mpsc::sync_channel;
use std::sync::{Arc, Weak};
use std::time::Duration;

use streams_state::StorePage;

use super::inner::Inner;
use super::streams::KafkaStreams;
use crate::TaskId;
use crate::config::ClientIds;
use crate::kafka::shell::clock::Clock;
use crate::kafka::shell::cluster::{Cluster, REQUEST_TIMEOUT_MS, admin};
use crate::kafka::shell::state::State;
use crate::kafka::shell::sync::lock;
use crate::kafka::shell::target::with_tokens;
use crate::query::{
    KeyQueryMetadata, LocalStores, QueryEnvironment, QueryError, ReadOnlyKeyValueStore, ReadOnlySessionStore,
    ReadOnlyVersionedStore, ReadOnlyWindowStore, RowSerdes, StoreRequest, StreamsMetadata,
};
use crate::serde::SharedSerde;

/// How long a stream thread may take to serve a query of uncommitted state, in milliseconds.
const QUERY_TIMEOUT_MS: u64 = 5_000;
/// The stores' access to their instance. It does not keep the instance alive.
struct Around {
    inner: Weak<Inner>,
    clock: Clock,
}

impl Around {
    fn inner(&self) -> Result<Arc<Inner>, QueryError> {
        self.inner.upgrade().ok_or_else(|| QueryError::NotRunning {
            state: "gone".to_owned(),
            advice: "it was dropped",
        })
    }
}

impl QueryEnvironment for Around {
    fn now_ms(&self) -> i64 {
        self.clock.now_ms()
    }

    fn check(&self) -> Result<(), QueryError> {
        let state = *self.inner()?.state.borrow();
        let advice = match state {
            State::Running | State::Rebalancing => return Ok(()),
            State::Created => "start it first",
            _ => "query another instance",
        };
        Err(QueryError::NotRunning {
            state: state.to_string(),
            advice,
        })
    }

    fn reserve_query_cache(&self) -> Option<usize> {
        let inner = self.inner().ok()?;
        let memory = *lock(&inner.running).directory.as_ref()?.memory();
        Some(inner.shares.reserve_query_cache(&memory))
    }

    fn learn_topics(&self) {
        let Ok(inner) = self.inner() else { return };
        let Some(process_id) = lock(&inner.running)
            .directory
            .as_ref()
            .map(|directory| directory.identity().process_id.clone())
        else {
            return;
        };
        let ids = ClientIds::new(&inner.config, &process_id);
        let topics = admin(with_tokens(&inner.config, inner.config.admin_properties(&ids)))
            .map_err(|error| error.to_string())
            .and_then(|admin| {
                let inputs = inner.inputs.refresh(&admin, REQUEST_TIMEOUT_MS)?;
                let cluster = Cluster::new(admin, &inner.uncaught.recent.conditions);
                let described = inputs.and_then(|inputs| Ok((cluster.topics(&inputs.plan)?, inputs)));
                described.map_err(|error| error.to_string())
            });
        match topics {
            Ok((topics, inputs)) => inner.queries.know_topics(&inputs.plan, &topics),
            Err(error) => tracing::debug!(
                error,
                "failed to fetch the partition counts; will retry on the next query"
            ),
        }
    }

    fn ask(&self, task: TaskId, request: &StoreRequest) -> Result<StorePage, QueryError> {
        let inner = self.inner()?;
        let running = lock(&inner.running);
        let live = running.threads.values().filter(|thread| !thread.ended);
        let threads: Vec<_> = live.map(|thread| Arc::clone(&thread.shared)).collect();
        drop(running);
        // Only the threads know for certain which of them owns the task.
        let (answer, answers) = sync_channel(threads.len().max(1));
        for thread in &threads {
            thread.query_queue.push(QueuedQuery {
                task,
                request: request.clone(),
                answer: answer.clone(),
            });
        }
        drop(answer);
        let end_ms = self.clock.now_ms().saturating_add_unsigned(QUERY_TIMEOUT_MS);
        loop {
            let left_ms = u64::try_from(end_ms.saturating_sub(self.clock.now_ms())).unwrap_or(0);
            match answers.recv_timeout(Duration::from_millis(left_ms)) {
                Ok(Some(answered)) => return answered,
                Ok(None) => {}
                Err(std::sync::mpsc::RecvTimeoutError::Timeout) => {
                    let waited_ms = i64::try_from(QUERY_TIMEOUT_MS).unwrap_or(i64::MAX);
                    return Err(QueryError::Timeout { waited_ms });
                }
                Err(std::sync::mpsc::RecvTimeoutError::Disconnected) => {
                    return Err(QueryError::Moving {
                        store: request.store.clone(),
                        partition: Some(task.partition),
                        reason: "its task is not running on this instance".to_owned(),
                    });
                }
            }
        }
    }
}

impl KafkaStreams {
    /// Returns a read-only key-value store that any thread can query: the store of a table, a non-windowed aggregation,
    /// a global table or a processor. Queries read committed state, and block neither stream threads nor task
    /// migration.
    ///
    /// ```no_run
    /// # use streams_core::kafka::KafkaStreams;
    /// use streams_core::query::{QueryDecision, QueryError};
    /// fn bill(streams: &KafkaStreams, tenant: &String) -> Result<Option<i64>, QueryError> {
    ///     let bills = streams.store::<String, i64>("bills")?;
    ///     let answer = bills.get(tenant)?;
    ///     println!("partition {}, {:?}", answer.source.partition, answer.source.role);
    ///     Ok(answer.result.map(|row| row.value))
    /// }
    /// # fn run(streams: &KafkaStreams) {
    /// match bill(streams, &"tenant-1".to_owned()) {
    ///     Ok(bill) => println!("{bill:?}"), // `None`: the key definitely has no bill
    ///     Err(error) => match error.decision() {
    ///         QueryDecision::Retry => println!("in a moment: {error}"),
    ///         QueryDecision::Ask(host) => println!("ask {host}"),
    ///         QueryDecision::GiveUp => println!("{error}"),
    ///     },
    /// }
    /// # }
    /// ```
    ///
    /// Java: `store(StoreQueryParameters)`.
    ///
    /// # Errors
    /// [`QueryError::NoSuchStore`], which lists all stores; [`QueryError::OtherTypes`], which gives the store's types.
    pub fn store<K: 'static, V: 'static>(&self, name: &str) -> Result<ReadOnlyKeyValueStore<K, V>, QueryError> {
        queried_stores(self).store(name)
    }

    /// Returns a window store, like [`store`](Self::store). `K` is the key without its window.
    ///
    /// # Errors
    /// As [`store`](Self::store).
    pub fn window_store<K: 'static, V: 'static>(&self, name: &str) -> Result<ReadOnlyWindowStore<K, V>, QueryError> {
        queried_stores(self).store(name)
    }

    /// Returns a session store, like [`store`](Self::store).
    ///
    /// # Errors
    /// As [`store`](Self::store).
    pub fn session_store<K: 'static, V: 'static>(&self, name: &str) -> Result<ReadOnlySessionStore<K, V>, QueryError> {
        queried_stores(self).store(name)
    }

    /// Returns a versioned store, like [`store`](Self::store).
    ///
    /// # Errors
    /// As [`store`](Self::store).
    pub fn versioned_store<K: 'static, V: 'static>(
        &self,
        name: &str,
    ) -> Result<ReadOnlyVersionedStore<K, V>, QueryError> {
        queried_stores(self).store(name)
    }

    /// Returns the instances that set `application.server` and their assignments, as last reported by the group. Empty
    /// if the group protocol has no such map. Java: `metadataForAllStreamsClients`.
    #[must_use]
    pub fn metadata_for_all_streams_clients(&self) -> Vec<StreamsMetadata> {
        self.inner.queries.hosts().all().collect()
    }

    /// Returns the instances that host active or standby partitions of `store`. Java: `streamsMetadataForStore`.
    #[must_use]
    pub fn streams_metadata_for_store(&self, store: &str) -> Vec<StreamsMetadata> {
        let plan = &self.inner.plan;
        let has = |client: &StreamsMetadata| {
            let mut names = [false, true]
                .map(|standbys| client.state_store_names(plan, standbys))
                .into_iter();
            names.any(|names| names.contains(store))
        };
        self.inner.queries.hosts().all().filter(has).collect()
    }

    /// Returns the partition in which a key is expected, by the store's placement and Kafka's default partitioner, with
    /// its active and standby hosts. For a processor's store without a declared placement, `key` must be the key of the
    /// input records. Java: `queryMetadataForKey` (KIP-535).
    ///
    /// # Errors
    /// [`QueryError::NoSuchStore`]; [`QueryError::Moving`] while the number of partitions is not known;
    /// [`QueryError::Unconvertible`].
    pub fn query_metadata_for_key<K: 'static>(
        &self,
        store: &str,
        key: &K,
        serde: SharedSerde<K>,
    ) -> Result<KeyQueryMetadata, QueryError> {
        let serdes = RowSerdes::new(store, store, Arc::clone(&serde), serde);
        queried_stores(self).metadata_of_key(store, &serdes.key_bytes(key)?)
    }
}

/// Returns the byte-level query interface, for a server. It does not keep the instance alive.
#[must_use]
pub fn queried_stores(streams: &KafkaStreams) -> Arc<LocalStores> {
    let inner = &streams.inner;
    let stores = inner.stores.get_or_init(|| {
        let around = Around {
            inner: Arc::downgrade(inner),
            clock: Clock::new(),
        };
        let (topology, plan) = (Arc::clone(&inner.topology), Arc::clone(&inner.plan));
        Arc::new(LocalStores::new(
            topology,
            plan,
            Arc::clone(&inner.queries),
            Box::new(around),
        ))
    });
    Arc::clone(stores)
}
