//! Session-windowed streams: `count`, `reduce` and `aggregate`.

use std::sync::Arc;
use std::time::Duration;

use streams_core::Windowed;

use super::KGroupedStream;
use super::adder::{Adder, NextRow};
use super::aggregate::AGGREGATE;
use super::count::{COUNT, one_more};
use super::emission::{EmitStrategy, WallClock, Windowing};
use super::reduce::REDUCE;
use super::session_aggregate::{Functions, factory};
use super::store::{Names, Seed, some_unless_null};
use super::window_node::{Parts, WindowItems};
use super::windowed::WindowsOf;
use crate::config::Materialized;
use crate::graph::WindowSizes;
use crate::ktable::KTable;
use crate::stores::SessionShape;
use crate::windows::{SessionWindows, millis};

/// A stream grouped by key and session window. Java counterpart: `SessionWindowedKStream`.
pub struct SessionWindowedKStream<K, V> {
    pub(super) grouped: KGroupedStream<K, V>,
    pub(super) windows: SessionWindows,
    emit: EmitStrategy,
    pub(super) wall: Option<WallClock>,
}

impl<K, V> Clone for SessionWindowedKStream<K, V> {
    fn clone(&self) -> Self {
        SessionWindowedKStream {
            grouped: self.grouped.clone(),
            windows: self.windows,
            emit: self.emit,
            wall: self.wall,
        }
    }
}

impl<K: 'static, V: 'static> WindowsOf<K, V> for SessionWindows {
    type Windowed = SessionWindowedKStream<K, V>;

    fn window(self, grouped: &KGroupedStream<K, V>) -> SessionWindowedKStream<K, V> {
        grouped
            .stream
            .builder
            .with(|graph| graph.refuse_missing_grace("SessionWindows", self.lacks_grace()));
        if let Some(problem) = self.problem() {
            grouped.stream.builder.with(|graph| graph.found(problem));
        }
        SessionWindowedKStream {
            grouped: grouped.clone(),
            windows: self,
            emit: EmitStrategy::default(),
            wall: None,
        }
    }
}

impl<K: 'static, V: 'static> SessionWindowedKStream<K, V> {
    /// Sets when results are emitted. With `OnWindowClose`, each session is emitted once, without tombstones for merged
    /// sessions.
    ///
    /// Java counterpart: `SessionWindowedKStream.emitStrategy`.
    #[must_use]
    pub fn emit_strategy(mut self, emit: EmitStrategy) -> Self {
        self.emit = emit;
        self
    }
}

/// Returns the store's shape, and an error message if `retention` is too short. By default, rows are retained for gap +
/// grace after their session ends.
pub(super) fn shape(windows: SessionWindows, retention: Option<Duration>) -> (SessionShape, Option<String>) {
    let needed_ms = windows.gap_ms().saturating_add(windows.grace_ms());
    let retention_ms = retention.map_or(needed_ms, millis);
    let too_short = (retention_ms < needed_ms).then(|| {
        format!(
            "the retention of {retention_ms} ms is too short: a session gap of {} ms plus the grace period requires \
             {needed_ms} ms",
            windows.gap_ms()
        )
    });
    (SessionShape { retention_ms }, too_short)
}

impl<K: Clone + 'static, V: 'static> SessionWindowedKStream<K, V> {
    /// Counts the records of each session. Records with a null key are dropped. As in Java, null values are included.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let clicks = b.stream::<String, i64>("clicks").group_by_key();
    ///     clicks.windowed_by(SessionWindows::of(10 * SECOND).grace(Duration::ZERO)).count("visits").to_stream().to("visits-by-user")
    /// })
    /// .pipe("clicks", [("ann", 1, at(0)), ("ann", 2, at(9_000)), ("ann", 3, at(19_001))])
    /// .gives("visits-by-user", [
    ///     (session("ann", 0, 0), Some(1), at(0)),
    ///     (session("ann", 0, 0), None, at(0)),
    ///     (session("ann", 0, 9_000), Some(2), at(9_000)),
    ///     (session("ann", 19_001, 19_001), Some(1), at(19_001)),
    /// ]);
    /// ```
    ///
    /// Java counterpart: `SessionWindowedKStream.count`.
    pub fn count(&self, materialized: impl Into<Materialized<K, i64>>) -> KTable<Windowed<K>, i64> {
        self.count_items(materialized.into(), None)
    }

    pub(super) fn count_items(
        &self,
        materialized: Materialized<K, i64>,
        items: Option<Arc<dyn WindowItems<K, V>>>,
    ) -> KTable<Windowed<K>, i64> {
        let functions = Functions {
            add: one_more::<K, V>,
            merge: |_: &K, one: Option<i64>, other: i64| Ok(Some(one.unwrap_or(0) + other)),
        };
        self.aggregate_rows(COUNT, materialized, items, functions)
    }

    /// Combines the values of each session like [`KGroupedStream::reduce`]. Merging sessions are combined too, earliest
    /// first. Records with a null key are [dropped](crate#dropped-records).
    ///
    /// Java counterpart: `SessionWindowedKStream.reduce`.
    pub fn reduce(
        &self,
        combine: impl Fn(&K, &V, V) -> V + Send + Sync + 'static,
        materialized: impl Into<Materialized<K, V>>,
    ) -> KTable<Windowed<K>, V>
    where
        V: Clone,
    {
        let materialized = materialized.into().or_value_serde(&self.grouped.value);
        let nulls = materialized.value.resolve(None);
        let unless_null = Arc::clone(&nulls);
        let (combine, merge) = {
            let combine = Arc::new(combine);
            (Arc::clone(&combine), combine)
        };
        let functions = Functions {
            add: move |key: &K, value: &V, row: Option<V>| {
                let reduced = match row {
                    Some(row) => combine(key, value, row),
                    None => value.clone(),
                };
                some_unless_null(&*nulls, reduced)
            },
            merge: move |key: &K, one: Option<V>, other: V| {
                let merged = match one {
                    Some(one) => merge(key, &other, one),
                    None => other,
                };
                Ok(some_unless_null(&*unless_null, merged))
            },
        };
        self.aggregate_rows(REDUCE, materialized, None, functions)
    }

    /// Aggregates the records of each session.
    ///
    /// `add` takes the key, the value and the current aggregate (by value). `merge` takes the key and the aggregates of
    /// two merging sessions, the later one last. A null aggregate (`None` of an `Option`) deletes the row.
    ///
    /// For each record, the aggregate starts from `init`, the sessions within the gap are merged into it in time order,
    /// and then the record is added. When a session grows, its old row is deleted, also downstream, and a new row is
    /// created. As in Java, a result's event time is the session's end and its headers are empty (with caching, those
    /// of its last record).
    ///
    /// A record is [dropped](crate#dropped-records) as late if its merged session is closed: the operator's stream time
    /// is more than gap plus grace past the session's end. Stream time survives restarts and task migration.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let bytes = b.stream::<String, i64>("bytes").group_by_key();
    ///     bytes
    ///         .windowed_by(SessionWindows::of(10 * MILLISECOND).grace(90 * MILLISECOND))
    ///         .emit_strategy(EmitStrategy::OnWindowClose)
    ///         .aggregate(|| 0, |_user, bytes, sum: i64| sum + bytes, |_user, one, other| one + other, "sums")
    ///         .to_stream()
    ///         .to("sums")
    /// })
    /// .pipe("bytes", [("a", 1, at(0)), ("a", 2, at(20)), ("a", 4, at(10)), ("b", 8, at(121))])
    /// .gives("sums", [(session("a", 0, 20), 7, at(20))]);
    /// ```
    ///
    /// Unlike in Java, a session is retained until it is closed and emitted, regardless of the store's retention.
    ///
    /// Java counterpart: `SessionWindowedKStream.aggregate`.
    pub fn aggregate<A: 'static>(
        &self,
        init: impl Fn() -> A + Send + Sync + 'static,
        add: impl Fn(&K, &V, A) -> A + Send + Sync + 'static,
        merge: impl Fn(&K, A, A) -> A + Send + Sync + 'static,
        materialized: impl Into<Materialized<K, A>>,
    ) -> KTable<Windowed<K>, A> {
        let materialized = materialized.into();
        let nulls = materialized.value.resolve(None);
        let unless_null = Arc::clone(&nulls);
        let init = Arc::new(init);
        let start = Arc::clone(&init);
        let functions = Functions {
            add: move |key: &K, value: &V, row: Option<A>| {
                some_unless_null(&*nulls, add(key, value, row.unwrap_or_else(|| init())))
            },
            merge: move |key: &K, one: Option<A>, other: A| {
                Ok(some_unless_null(
                    &*unless_null,
                    merge(key, one.unwrap_or_else(|| start()), other),
                ))
            },
        };
        self.aggregate_rows(AGGREGATE, materialized, None, functions)
    }

    pub(super) fn aggregate_rows<A: 'static, F, M>(
        &self,
        names: Names,
        materialized: Materialized<K, A>,
        items: Option<Arc<dyn WindowItems<K, V>>>,
        functions: Functions<F, M>,
    ) -> KTable<Windowed<K>, A>
    where
        F: Adder<K, V, A>,
        M: Fn(&K, Option<A>, A) -> NextRow<A> + Send + Sync + 'static,
    {
        let serde = materialized.value.resolve(None);
        let (shape, too_short) = shape(self.windows, materialized.retention);
        let builder = &self.grouped.stream.builder;
        builder.with(|graph| WallClock::check(self.wall, self.emit, graph));
        if let Some(problem) = too_short {
            builder.with(|graph| graph.found(problem));
        }
        let parts = Parts {
            key: self.grouped.store_key(&materialized),
            value: Arc::clone(&self.grouped.value),
            retention_ms: shape.retention_ms,
            row: functions,
            wall: self.wall,
            items,
        };
        let windowing = Windowing {
            sizes: WindowSizes::SESSIONS,
            closing: self.windows.closing(),
            emit: self.emit,
            wall: self.wall,
        };
        let make = |seed: Seed| factory::<K, V, A, F, M>(self.windows, seed, parts);
        let added = self
            .grouped
            .add(names, &materialized, Arc::clone(&serde), shape, Some(windowing), make);
        self.grouped
            .session_table(added, &materialized, serde, self.windows.closing())
    }
}
