//! Stores whose query results are computed from several stores of a task.

use std::ops::RangeInclusive;
use std::sync::Arc;

use streams_state::{Direction, PageOf, StorePage, StoreQuery};

use super::StoreSerdes;
use crate::error::BoxError;
use crate::serde::{Format, SerdeError, SharedSerde};

type ReadStore<'a> = dyn FnMut(&str, &StoreQuery, &PageOf) -> Result<StorePage, BoxError> + 'a;
type Compute = dyn Fn(&[u8], &[u8], &mut TaskRows<'_>) -> Result<Vec<u8>, BoxError> + Send + Sync;

/// The stores of the task that answers a query, as of the same commit as the row that was found.
pub struct TaskRows<'a>(pub(crate) &'a mut ReadStore<'a>);

impl TaskRows<'_> {
    /// Passes the keys and values in a range of a timestamped key-value store to `visit`, until it returns `false`.
    ///
    /// # Errors
    /// Fails if the store cannot be read, or with the error of `visit`.
    pub fn scan(
        &mut self,
        store: &str,
        (keys, direction): (RangeInclusive<Vec<u8>>, Direction),
        visit: &mut dyn FnMut(&[u8], &[u8]) -> Result<bool, BoxError>,
    ) -> Result<(), BoxError> {
        let (from, to) = keys.into_inner();
        let (from, to) = (Some(from), Some(to));
        let (query, mut page) = (StoreQuery::Range { from, to, direction }, PageOf::default());
        loop {
            let StorePage { rows, next } = self.0(store, &query, &page)?;
            for row in rows {
                if !visit(&row.key, row.value.get(8..).unwrap_or_default())? {
                    return Ok(());
                }
            }
            if next.is_none() {
                return Ok(());
            }
            page.after = next;
        }
    }
}

/// What queries return instead of the stored values of a timestamped key-value store.
#[derive(Clone)]
pub struct ComputedValues {
    pub(crate) serdes: StoreSerdes,
    pub(crate) format: Format,
    compute: Arc<Compute>,
}

impl ComputedValues {
    /// `compute` gets a row's key and stored value, and returns the result in the format of `value`.
    pub fn new<K: 'static, V: 'static>(
        (key, value): (SharedSerde<K>, SharedSerde<V>),
        compute: impl Fn(&[u8], &[u8], &mut TaskRows<'_>) -> Result<Vec<u8>, BoxError> + Send + Sync + 'static,
    ) -> Self {
        ComputedValues {
            serdes: StoreSerdes::of(&key, &value),
            format: Format::of(&*value),
            compute: Arc::new(compute),
        }
    }

    /// Replaces the values of a page, and keeps their timestamps.
    pub(crate) fn apply<'a>(&self, page: &mut StorePage, ask: &'a mut ReadStore<'a>) -> Result<(), SerdeError> {
        let mut rows = TaskRows(ask);
        for row in &mut page.rows {
            let stored = row.value.split_off(row.value.len().min(8));
            let value = (self.compute)(&row.key, &stored, &mut rows).map_err(|error| SerdeError::Unavailable {
                message: error.to_string(),
            })?;
            row.value.extend(value);
        }
        Ok(())
    }
}
