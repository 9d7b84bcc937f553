//! The function with which an aggregation adds a value to a row.

use streams_core::BoxError;
use streams_core::serde::SharedSerde;

use super::store::some_unless_null;

/// The next aggregate. `None` deletes the row.
pub(super) type NextRow<A> = Result<Option<A>, BoxError>;

/// Computes the next aggregate without consuming the current one.
pub(super) type TryAdd<K, V, A> = dyn Fn(&K, &V, Option<&A>) -> NextRow<A> + Send + Sync;

pub(super) trait Adder<K, V, A>: Send + Sync + 'static {
    fn add(&self, key: &K, value: &V, row: Option<A>) -> NextRow<A>;

    /// Returns the function of a `try_aggregate`. A record with several windows computes all their rows before it writes one.
    fn borrowing(&self) -> Option<&TryAdd<K, V, A>> {
        None
    }

    /// Returns whether a large row is restored by calling the function again. One that can fail does so in ordinary use, and
    /// copies the row anyway.
    fn is_replayed(&self) -> bool {
        self.borrowing().is_none()
    }
}

impl<K, V, A, F: Fn(&K, &V, Option<A>) -> Option<A> + Send + Sync + 'static> Adder<K, V, A> for F {
    fn add(&self, key: &K, value: &V, row: Option<A>) -> NextRow<A> {
        Ok(self(key, value, row))
    }
}

/// The adder of a `try_aggregate` or `try_reduce`.
pub(super) struct Fallible<K, V, A>(Box<TryAdd<K, V, A>>);

impl<K, V, A: 'static> Fallible<K, V, A> {
    pub(super) fn new(
        init: impl Fn() -> A + Send + Sync + 'static,
        add: impl Fn(&K, &V, &A) -> Result<A, BoxError> + Send + Sync + 'static,
        nulls: SharedSerde<A>,
    ) -> Self {
        Fallible(Box::new(move |key, value, row| {
            let next = match row {
                Some(row) => add(key, value, row)?,
                None => add(key, value, &init())?,
            };
            Ok(some_unless_null(&*nulls, next))
        }))
    }
}

impl<K, V: Clone + 'static> Fallible<K, V, V> {
    /// Creates an adder that takes the first value as the row.
    pub(super) fn reducing(
        combine: impl Fn(&K, &V, &V) -> Result<V, BoxError> + Send + Sync + 'static,
        nulls: SharedSerde<V>,
    ) -> Self {
        Fallible(Box::new(move |key, value, row| {
            let next = match row {
                Some(row) => combine(key, value, row)?,
                None => value.clone(),
            };
            Ok(some_unless_null(&*nulls, next))
        }))
    }
}

impl<K: 'static, V: 'static, A: 'static> Adder<K, V, A> for Fallible<K, V, A> {
    fn add(&self, key: &K, value: &V, row: Option<A>) -> NextRow<A> {
        (self.0)(key, value, row.as_ref())
    }

    fn borrowing(&self) -> Option<&TryAdd<K, V, A>> {
        Some(&*self.0)
    }
}
