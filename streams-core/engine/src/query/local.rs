//! Serves queries from this instance's state.

use std::collections::BTreeSet;
use std::sync::Arc;

use streams_state::{HeldSnapshot, PageOf, StateError, StorePage, StoreQuery, StoreRow};

use super::about::kind_name;
use super::partitions::{StoreSources, custom_partitioned, store_sources};
use super::registry::Served;
use super::{
    AnswerSource, Freshness, HostInfo, Isolation, Position, QueryError, QueryRegistry, QueryRow, ReadOnlyStore,
    RowSerdes, StoreAnswer, StoreRequest, StoreRole, StoreView,
};
use crate::TaskId;
use crate::codec::first_missing;
use crate::record::GLOBAL_TASK;
use crate::serde::short_type_name;
use crate::topology::{StoreDefinition, SubtopologyPlan, Topology, TopologyPlan, find_store, stores_of};

/// The services that queries need from their host: a running instance or a test driver.
pub trait QueryEnvironment: Send + Sync {
    /// Returns the wall-clock time, in milliseconds since the Unix epoch.
    fn now_ms(&self) -> i64;

    /// Checks that queries can be served now.
    ///
    /// # Errors
    /// [`QueryError::NotRunning`].
    fn check(&self) -> Result<(), QueryError> {
        Ok(())
    }

    /// Reserves memory for one cache of query results, and returns its size in bytes.
    fn reserve_query_cache(&self) -> Option<usize> {
        None
    }

    /// Looks up the topics' partition counts and, if that succeeds, reports them to the [`QueryRegistry`].
    fn learn_topics(&self) {}

    /// Queries the current, uncommitted state of a local task.
    ///
    /// # Errors
    /// Fails if the task is not local or its thread does not respond.
    fn ask(&self, task: TaskId, request: &StoreRequest) -> Result<StorePage, QueryError>;
}

/// An instance's stores, which any thread can query.
pub struct LocalStores {
    pub(super) topology: Arc<Topology>,
    pub(super) plan: Arc<TopologyPlan>,
    pub(super) board: Arc<QueryRegistry>,
    pub(super) around: Box<dyn QueryEnvironment>,
    pub(super) sources: StoreSources,
    pub(super) custom_partitioned: BTreeSet<Arc<str>>,
}

/// Where a store is in the topology.
#[derive(Clone, Copy)]
pub(super) struct Place<'a> {
    pub(super) definition: &'a StoreDefinition,
    /// `None` for a global store.
    pub(super) sub: Option<&'a SubtopologyPlan>,
}

/// A snapshot of one partition.
#[derive(Clone)]
pub(super) struct HeldPartition {
    snapshot: HeldSnapshot,
    pub(super) source: AnswerSource,
}

/// Passes the committed state of the task that has a key of `store` to `read`. With `max_staleness_ms`, that can be a standby
/// replica, or an active task that has lost contact with its group. Their age in milliseconds is returned with the result.
///
/// A standby follows each changelog separately, so its stores can be at different commits while the active task writes.
///
/// # Errors
/// As [`LocalStores::ask`].
pub fn read_task_or_standby<R>(
    stores: &LocalStores,
    store: &str,
    key: &[u8],
    max_staleness_ms: Option<i64>,
    read: impl FnOnce(&mut super::TaskRows<'_>) -> R,
) -> Result<(R, Option<i64>), QueryError> {
    stores.around.check()?;
    read_partition(
        stores,
        store,
        stores.route(store, key)?.expected,
        max_staleness_ms,
        read,
    )
}

/// Like [`read_task_or_standby`], for the task of a partition.
///
/// # Errors
/// As [`LocalStores::ask`].
pub fn read_partition<R>(
    stores: &LocalStores,
    store: &str,
    partition: i32,
    max_staleness_ms: Option<i64>,
    read: impl FnOnce(&mut super::TaskRows<'_>) -> R,
) -> Result<(R, Option<i64>), QueryError> {
    stores.around.check()?;
    let place = stores.place(store)?;
    let freshness = Freshness {
        max_staleness_ms,
        ..Freshness::default()
    };
    let (snapshot, source) = stores.with_task(store, place, partition, &freshness, Served::snapshot)?;
    let age_ms = match (source.role, place.sub.filter(|_| freshness.allows_copies())) {
        (StoreRole::Standby { age_ms, .. }, _) => Some(age_ms),
        (_, sub) => sub.and_then(|sub| stores.board.unconfirmed_ms(TaskId::new(sub.id, partition))),
    };
    let mut failure = None;
    let result = read(&mut super::TaskRows(&mut |store, query, page| {
        snapshot.query(store, query, page).map_err(|error| {
            let error = failure.insert(stores.unreadable(store, Some(partition), error));
            error.to_string().into()
        })
    }));
    failure.map_or(Ok((result, age_ms)), Err)
}

/// Returns how many bytes of the instance's memory limit a cache of query results may use, if the instance is running.
pub fn reserve_query_cache(stores: &LocalStores) -> Option<usize> {
    stores.around.reserve_query_cache()
}

impl LocalStores {
    /// Creates a view of the topology's stores, served by the tasks in the registry `board`.
    #[must_use]
    pub fn new(
        topology: Arc<Topology>,
        plan: Arc<TopologyPlan>,
        board: Arc<QueryRegistry>,
        around: Box<dyn QueryEnvironment>,
    ) -> Self {
        let sources = store_sources(&topology, &plan);
        LocalStores {
            custom_partitioned: custom_partitioned(&topology, &plan, &sources),
            sources,
            topology,
            plan,
            board,
            around,
        }
    }

    /// Returns a typed, read-only store.
    ///
    /// # Errors
    /// [`QueryError::NoSuchStore`]; [`QueryError::OtherTypes`], which gives the store's actual types.
    pub fn store<T: StoreView, K: 'static, V: 'static>(
        self: &Arc<Self>,
        name: &str,
    ) -> Result<ReadOnlyStore<T, K, V>, QueryError> {
        let place = self.place(name)?;
        let StoreDefinition { spec, factory, .. } = place.definition;
        let computed = factory.computed_values();
        let serdes = computed.map_or_else(|| factory.serdes(), |computed| Some(computed.serdes.clone()));
        let typed = serdes.as_ref().and_then(super::StoreSerdes::typed::<K, V>);
        if let (Some((key, value)), true) = (typed, T::fits(spec.kind)) {
            let serdes = RowSerdes::new(name, &self.topic_of(place), key, value);
            return Ok(ReadOnlyStore::new(Arc::clone(self), serdes));
        }
        let of = |kind: &str, key: &str, value: &str| format!("{kind} store with keys `{key}` and values `{value}`");
        let has = match (factory.formats(), serdes) {
            (Some(formats), Some(_)) => {
                let value = computed.map_or(&formats.value, |computed| &computed.format);
                of(kind_name(spec.kind), &formats.key.type_name, &value.type_name)
            }
            _ => "store that is internal to its operator".to_owned(),
        };
        Err(QueryError::OtherTypes {
            store: name.to_owned(),
            has,
            asked: of(T::NAME, &short_type_name::<K>(), &short_type_name::<V>()),
        })
    }

    pub(super) fn sub_of(&self, store: &str) -> Option<&SubtopologyPlan> {
        let mut subs = self.plan.subtopologies.iter();
        subs.find(|sub| sub.stores.iter().any(|name| &**name == store))
    }

    pub(super) fn place(&self, store: &str) -> Result<Place<'_>, QueryError> {
        let definition = find_store(&self.topology, store);
        let sub = self.sub_of(store);
        match definition.filter(|definition| definition.global || sub.is_some()) {
            Some(definition) => Ok(Place { definition, sub }),
            None => Err(QueryError::NoSuchStore {
                store: store.to_owned(),
                known: stores_of(&self.topology).map(|store| store.spec.name.clone()).collect(),
            }),
        }
    }

    /// Executes a query against this instance's state.
    ///
    /// # Errors
    /// Returns a [`QueryError`] that indicates whether and where to retry.
    pub fn ask(&self, request: &StoreRequest) -> Result<StoreAnswer, QueryError> {
        self.around.check()?;
        let store = &request.store;
        let place = self.place(store)?;
        let partition = match (place.sub, request.partition, request.query.key()) {
            (None, _, _) => 0,
            (Some(_), Some(partition), _) => partition,
            (Some(_), None, Some(key)) => {
                let ask = |partition, query: &StoreQuery, page: &PageOf| {
                    self.ask(&StoreRequest {
                        partition: Some(partition),
                        page: page.clone(),
                        freshness: request.freshness.clone(),
                        ..StoreRequest::new(store, query.clone())
                    })
                };
                return self
                    .search(store, key, (&request.query, &request.page), &ask)?
                    .single(store);
            }
            (Some(_), None, None) => {
                return Err(QueryError::Invalid {
                    store: store.clone(),
                    reason: "a query over multiple keys must specify a partition".to_owned(),
                });
            }
        };
        // Needed even if the query goes to the thread: this finds the task's owner, and uncommitted state includes all
        // committed state.
        let asked = self.with_task(store, place, partition, &request.freshness, Served::snapshot);
        let (snapshot, source) = asked?;
        if let (Isolation::Uncommitted, Some(sub), StoreRole::Active) =
            (request.freshness.isolation, place.sub, &source.role)
        {
            drop(snapshot);
            return Self::execute(place, (&request.query, &request.page), source, |store, query, page| {
                let request = StoreRequest {
                    store: store.to_owned(),
                    query: query.clone(),
                    page: page.clone(),
                    ..request.clone()
                };
                self.around.ask(TaskId::new(sub.id, partition), &request)
            });
        }
        Self::execute(place, (&request.query, &request.page), source, |store, query, page| {
            let page = snapshot.query(store, query, page);
            page.map_err(|error| self.unreadable(store, Some(partition), error))
        })
    }

    /// Snapshots of one partition, or of all that are here.
    pub(super) fn hold(
        &self,
        store: &str,
        partition: Option<i32>,
        freshness: &Freshness,
    ) -> Result<Vec<HeldPartition>, QueryError> {
        self.around.check()?;
        let place = self.place(store)?;
        let partitions = match (place.sub, partition) {
            (None, _) => vec![0],
            (Some(_), Some(partition)) => vec![partition],
            (Some(sub), None) => {
                let copies = freshness.allows_copies();
                self.board.partitions_of(sub.id, copies).into_iter().collect()
            }
        };
        if partitions.is_empty() {
            return Err(QueryError::NotHere {
                store: store.to_owned(),
                partition: None,
                owner: None,
            });
        }
        let hold = |partition| {
            let held = self.with_task(store, place, partition, freshness, Served::hold);
            held.map(|(snapshot, source)| HeldPartition { snapshot, source })
        };
        partitions.into_iter().map(hold).collect()
    }

    /// Runs a query against a snapshot.
    pub(super) fn query_snapshot(
        &self,
        held: &HeldPartition,
        store: &str,
        query: &StoreQuery,
        page: &PageOf,
    ) -> Result<StoreAnswer, QueryError> {
        Self::execute(
            self.place(store)?,
            (query, page),
            held.source.clone(),
            |store, query, page| {
                held.snapshot.query(store, query, page).map_err(|error| match error {
                    StateError::Closed { .. } => QueryError::TakenBack {
                        store: store.to_owned(),
                    },
                    error => self.unreadable(store, Some(held.source.partition), error),
                })
            },
        )
    }

    /// Returns whether a store partition receives the records of partition `at` of a topic.
    fn is_input(&self, place: Place<'_>, partition: i32, topic: &str, at: i32) -> bool {
        match place.sub {
            Some(sub) => at == partition && (sub.source_topics.contains_key(topic) || self.matches_pattern(sub, topic)),
            None => self.plan.global.iter().any(|global| &*global.topic == topic),
        }
    }

    /// Returns the snapshot if it satisfies the requirements that a reader has added since it was taken.
    pub(super) fn within(
        &self,
        store: &str,
        held: &HeldPartition,
        bound: &Position,
    ) -> Result<HeldPartition, QueryError> {
        let (place, partition) = (self.place(store)?, held.source.partition);
        let counts = |topic: &str, at: i32| self.is_input(place, partition, topic, at);
        match first_missing(&held.source.position, bound, counts) {
            None => Ok(held.clone()),
            Some((topic, at, offset)) => Err(QueryError::Invalid {
                store: store.to_owned(),
                reason: format!("the snapshot is older than offset {offset} of {topic}-{at}; take a new snapshot"),
            }),
        }
    }

    /// Finds the task that can serve the query: the active task, or else a standby that is fresh enough.
    fn with_task<R>(
        &self,
        store: &str,
        place: Place<'_>,
        partition: i32,
        freshness: &Freshness,
        take: impl Fn(&Served) -> Result<(R, Position), StateError>,
    ) -> Result<(R, AnswerSource), QueryError> {
        let task = place.sub.map_or(GLOBAL_TASK, |sub| TaskId::new(sub.id, partition));
        let owner = || self.board.hosts().active(task).cloned();
        let counts = |topic: &str, at: i32| self.is_input(place, partition, topic, at);
        let behind = |owner: Option<HostInfo>, reason: String| QueryError::Behind {
            store: store.to_owned(),
            partition,
            owner: owner.filter(|owner| Some(owner) != self.board.own_host().as_ref()),
            reason,
        };
        let mut refused = None;
        let is_too_old = |lost_ms: &i64| freshness.max_staleness_ms.is_none_or(|max_ms| *lost_ms > max_ms);
        if let Some(lost_ms) = self.board.unconfirmed_ms(task).filter(is_too_old) {
            refused = Some(QueryError::Moving {
                store: store.to_owned(),
                partition: Some(partition),
                reason: format!(
                    "the group coordinator has not responded for {lost_ms} ms and may have assigned it to another \
                     instance"
                ),
            });
        } else if let Some(served) = self.board.active(task) {
            match take(&served) {
                Ok((result, position)) => match first_missing(&position, &freshness.position, counts) {
                    None => {
                        let role = place.sub.map_or(StoreRole::Global, |_| StoreRole::Active);
                        let source = AnswerSource {
                            partition,
                            role,
                            position,
                        };
                        return Ok((result, source));
                    }
                    Some((topic, at, offset)) => {
                        let reason = format!("it does not contain the record at offset {offset} of {topic}-{at} yet");
                        refused = Some(behind(owner(), reason));
                    }
                },
                // It has just closed.
                Err(StateError::Closed { .. }) => {}
                Err(error) => return Err(self.unreadable(store, Some(partition), error)),
            }
        }
        if freshness.allows_copies()
            && let Some(served) = self.board.standby(task)
            && let Some(copy) = served.copy.clone()
        {
            let (lag, current_ms) = copy.get();
            let age_ms = self.around.now_ms().saturating_sub(current_ms).max(0);
            if first_missing(&Position::default(), &freshness.position, counts).is_some() {
                let reason = "a standby replica does not track which input records it contains".to_owned();
                refused.get_or_insert_with(|| behind(owner(), reason));
            } else if freshness.max_staleness_ms.is_some_and(|max_ms| age_ms > max_ms)
                || freshness.max_lag.is_some_and(|max| lag > max)
            {
                let reason =
                    format!("the local standby replica was last caught up {age_ms} ms ago and lags by {lag} offsets");
                refused.get_or_insert_with(|| behind(owner(), reason));
            } else if let Ok((result, position)) = take(&served) {
                let role = StoreRole::Standby { lag, age_ms };
                let source = AnswerSource {
                    partition,
                    role,
                    position,
                };
                return Ok((result, source));
            }
        }
        Err(refused.unwrap_or_else(|| self.absent(store, task)))
    }

    /// Returns the error that explains why a task cannot be queried here.
    fn absent(&self, store: &str, task: TaskId) -> QueryError {
        let moving = |reason: &str| QueryError::Moving {
            store: store.to_owned(),
            partition: (task != GLOBAL_TASK).then_some(task.partition),
            reason: reason.to_owned(),
        };
        if task == GLOBAL_TASK {
            return moving("it is still being loaded");
        }
        if self.board.is_assigned(task) {
            return moving("its task is still starting on this instance");
        }
        if let Some(count) = self.board.tasks_of(task.subtopology)
            && !(0..count).contains(&task.partition)
        {
            return QueryError::Invalid {
                store: store.to_owned(),
                reason: format!(
                    "partition {} does not exist; the partition count is {count}",
                    task.partition
                ),
            };
        }
        let (hosts, own) = (self.board.hosts(), self.board.own_host());
        match hosts.active(task) {
            Some(owner) if Some(owner) != own.as_ref() => QueryError::NotHere {
                store: store.to_owned(),
                partition: Some(task.partition),
                owner: Some(owner.clone()),
            },
            None if !self.board.has_joined() => moving("this instance is still joining its group"),
            None if hosts.is_empty() => QueryError::NotHere {
                store: store.to_owned(),
                partition: Some(task.partition),
                owner: None,
            },
            _ => moving("it is moving between instances"),
        }
    }

    fn unreadable(&self, store: &str, partition: Option<i32>, source: StateError) -> QueryError {
        let store = store.to_owned();
        match source {
            StateError::Closed { .. } => QueryError::Moving {
                store,
                partition,
                reason: "its task has just closed".to_owned(),
            },
            StateError::WrongKind { found, wanted, .. } => QueryError::OtherTypes {
                store,
                has: format!("{found} store"),
                asked: format!("{wanted} store"),
            },
            source => QueryError::State { store, source },
        }
    }

    /// Answers a query with `read`, which reads any store of the task.
    fn execute(
        place: Place<'_>,
        (query, page): (&StoreQuery, &PageOf),
        source: AnswerSource,
        read: impl Fn(&str, &StoreQuery, &PageOf) -> Result<StorePage, QueryError>,
    ) -> Result<StoreAnswer, QueryError> {
        let store = &place.definition.spec.name;
        let mut page = read(store, query, page)?;
        if let Some(computed) = place.definition.factory.computed_values() {
            let mut failure = None;
            let applied = computed.apply(&mut page, &mut |store, query, page| {
                read(store, query, page).map_err(|error| failure.insert(error).to_string().into())
            });
            applied.map_err(|source| {
                let store = store.clone();
                failure.unwrap_or(QueryError::Unconvertible { store, source })
            })?;
        }
        let timestamped = place.definition.factory.is_timestamped();
        let ends = place.definition.factory.serdes().and_then(|serdes| serdes.windows);
        let row = |row: StoreRow| {
            let StoreRow {
                key,
                mut value,
                start_ms,
                end_ms,
            } = row;
            let mut timestamp_ms = None;
            if timestamped && let Some(time) = value.first_chunk::<8>() {
                timestamp_ms = Some(i64::from_be_bytes(*time));
                value.drain(..8);
            }
            let end_ms = end_ms.or_else(|| Some(ends?.window_of_key(&key, start_ms?).end_ms));
            QueryRow {
                key,
                value,
                timestamp_ms,
                start_ms,
                end_ms,
            }
        };
        Ok(StoreAnswer {
            rows: page.rows.into_iter().map(row).collect(),
            next: page.next,
            source,
        })
    }
}

/// Passes the committed state of the active task that has a key of `store` to `read`.
///
/// # Errors
/// As [`ask`](LocalStores::ask).
pub fn read_task<R>(
    stores: &LocalStores,
    store: &str,
    key: &[u8],
    read: impl FnOnce(&mut super::TaskRows<'_>) -> R,
) -> Result<R, QueryError> {
    read_task_or_standby(stores, store, key, None, read).map(|(result, _)| result)
}
