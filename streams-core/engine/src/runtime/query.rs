//! Queries of uncommitted state, which the stream thread serves between processing rounds.

use std::sync::Arc;

use streams_state::{StateError, StorePage};

use super::core::StreamThreadCore;
use super::slot::Slot;
use crate::TaskId;
use crate::query::{QueryError, QueryRegistry, StoreRequest};

impl StreamThreadCore {
    /// Returns the registry in which this thread exposes its tasks to queries.
    #[must_use]
    pub fn queries(&self) -> &Arc<QueryRegistry> {
        &self.queries
    }

    /// Runs a query against a task's current state. Returns `None` if the task does not run here.
    pub fn query(&mut self, task: TaskId, request: &StoreRequest) -> Option<Result<StorePage, QueryError>> {
        let Some(Slot::Running(running)) = self.tasks.get_mut(&task) else {
            return None;
        };
        let store = &request.store;
        let (stores, cx) = running.parts();
        if let Err(error) = stores.show_dirty(cx, store) {
            return Some(Err(QueryError::Invalid {
                store: store.clone(),
                reason: error.to_string(),
            }));
        }
        let page = cx.state().query(store, &request.query, &request.page);
        Some(page.map_err(|source| match source {
            StateError::WrongKind { found, wanted, .. } => QueryError::OtherTypes {
                store: store.clone(),
                has: format!("{found} store"),
                asked: format!("{wanted} store"),
            },
            source => QueryError::State {
                store: store.clone(),
                source,
            },
        }))
    }
}
