//! Reads the stores whose values are computed by queries.

use streams_state::{Direction, PageOf, StoreQuery};

use super::driver::TopologyTestDriver;
use crate::TaskId;
use crate::error::{BoxError, Error, ProcessResult};
use crate::query::{ComputedValues, QueryRow, RowSerdes, StoreRequest, TaskRows};
use crate::stores::ValueAndTimestamp;
use crate::test_driver::planned_topology;
use crate::topology::find_store;

pub(super) fn query_failed(error: impl ToString) -> Box<Error> {
    let message = error.to_string();
    Box::new(Error::Topics { message })
}

impl TopologyTestDriver {
    fn computed(&self, store: &str) -> Option<&ComputedValues> {
        find_store(&self.process.topology, store)?.factory.computed_values()
    }

    /// Returns the serdes of a store if its values are computed and have these types.
    pub(super) fn computed_serdes<K: 'static, V: 'static>(&self, store: &str) -> Option<RowSerdes<K, V>> {
        let (key, value) = self.computed(store)?.serdes.typed()?;
        Some(RowSerdes::new(store, store, key, value))
    }

    /// Returns the row of one key, or all rows, from the uncommitted state of each task.
    pub(super) fn computed_rows<K: 'static, V: 'static>(
        &mut self,
        serdes: &RowSerdes<K, V>,
        key: Option<Vec<u8>>,
    ) -> ProcessResult<Vec<(K, ValueAndTimestamp<V>)>> {
        let (store, mut rows) = (serdes.store(), Vec::new());
        let Some(computed) = self.computed(store).cloned() else {
            return Ok(rows);
        };
        let (from, to, direction) = (key.clone(), key, Direction::Forward);
        let query = StoreQuery::Range { from, to, direction };
        let read = read_tasks(self, store, |task| {
            let mut position = Some(PageOf::default());
            while let Some(mut at) = position.take() {
                let mut page = task.0(store, &query, &at)?;
                computed.apply(&mut page, &mut |store, query, page| task.0(store, query, page))?;
                for row in page.rows {
                    let (time, value) = row.value.split_first_chunk().ok_or("a row is too short")?;
                    let row = QueryRow {
                        key: row.key,
                        value: value.to_vec(),
                        timestamp_ms: Some(i64::from_be_bytes(*time)),
                        start_ms: None,
                        end_ms: None,
                    };
                    rows.push(serdes.key_value(&row)?);
                }
                at.after = page.next;
                position = at.after.is_some().then_some(at);
            }
            Ok(())
        });
        read.map(|()| rows).map_err(query_failed)
    }
}

/// Passes the uncommitted state of each task that has `store` to `read`.
///
/// # Errors
/// Returns the error of `read`.
pub fn read_tasks(
    driver: &mut TopologyTestDriver,
    store: &str,
    mut read: impl FnMut(&mut TaskRows<'_>) -> Result<(), BoxError>,
) -> Result<(), BoxError> {
    let mut tasks: Vec<TaskId> = driver.core.status().tasks.iter().map(|task| task.id).collect();
    let subs = planned_topology(driver).subtopologies.iter();
    let owners = subs.filter(|sub| sub.stores.iter().any(|name| **name == *store));
    tasks.retain(|task| owners.clone().any(|sub| *task == TaskId::new(sub.id, task.partition)));
    tasks.into_iter().try_for_each(|task| {
        read(&mut TaskRows(&mut |store, query, page| {
            let mut request = StoreRequest::new(store, query.clone());
            request.page = page.clone();
            Ok(driver.core.query(task, &request).ok_or("the task is not running")??)
        }))
    })
}
