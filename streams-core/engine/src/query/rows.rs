//! An iterator over query results that fetches pages on demand.

use std::collections::VecDeque;
use std::sync::Arc;

use streams_state::{Direction, PageOf, StoreQuery};

use super::local::HeldPartition;
use super::{AnswerSource, Freshness, LocalStores, QueryError, QueryRow, StoreAnswer, StoreRequest};

pub(super) type Decode<T> = Box<dyn Fn(&QueryRow) -> Result<T, QueryError> + Send + Sync>;

/// The source of one partition's rows.
pub(super) enum Part {
    /// A snapshot: all rows are from one commit.
    Held(HeldPartition),
    /// The stream thread, which reads each page from the state at that moment.
    Live(i32, Freshness),
}

/// The read position in one partition.
struct Cursor {
    part: Part,
    /// The next page to fetch; `None` after the last one.
    page: Option<PageOf>,
    buffered: VecDeque<QueryRow>,
}

/// An iterator over a query's rows: partition by partition for many keys, by time for one key. All rows of a partition
/// come from one commit. Iteration stops after an error; if it ends without one, the result is complete.
///
/// The iterator does not block its tasks. If one closes or moves, or iteration takes longer than a minute, the next
/// page fails with [`QueryError::TakenBack`].
pub struct QueryRows<T> {
    stores: Arc<LocalStores>,
    store: Arc<str>,
    query: StoreQuery,
    cursors: VecDeque<Cursor>,
    decode: Decode<T>,
    sources: Vec<AnswerSource>,
    whole: bool,
}

impl<T> QueryRows<T> {
    pub(super) fn new(
        stores: Arc<LocalStores>,
        store: &str,
        query: StoreQuery,
        (parts, whole): (Vec<Part>, bool),
        decode: Decode<T>,
    ) -> Self {
        let held = parts.iter().filter_map(|part| match part {
            Part::Held(held) => Some(held.source.clone()),
            Part::Live(..) => None,
        });
        let cursor = |part| Cursor {
            part,
            page: Some(PageOf::default()),
            buffered: VecDeque::new(),
        };
        QueryRows {
            sources: held.collect(),
            whole,
            stores,
            store: store.into(),
            query,
            cursors: parts.into_iter().map(cursor).collect(),
            decode,
        }
    }

    /// Returns the source of each partition's rows. Empty for uncommitted state.
    #[must_use]
    pub fn sources(&self) -> &[AnswerSource] {
        &self.sources
    }

    /// Returns `true` if the rows cover all partitions of the query. Otherwise, other instances may have more.
    #[must_use]
    pub fn is_whole(&self) -> bool {
        self.whole
    }

    /// Fetches pages until the cursor at this index has a row or is exhausted.
    fn fill(&mut self, at: usize) -> Result<(), QueryError> {
        while let Some(cursor) = self.cursors.get_mut(at).filter(|cursor| cursor.buffered.is_empty()) {
            let Some(page) = cursor.page.take() else { break };
            let StoreAnswer { rows, next, .. } = match &cursor.part {
                Part::Held(held) => self.stores.query_snapshot(held, &self.store, &self.query, &page)?,
                Part::Live(partition, freshness) => self.stores.ask(&StoreRequest {
                    store: self.store.to_string(),
                    partition: Some(*partition),
                    query: self.query.clone(),
                    page: page.clone(),
                    freshness: freshness.clone(),
                })?,
            };
            cursor.buffered.extend(rows);
            cursor.page = next.map(|next| PageOf {
                after: Some(next),
                ..page
            });
        }
        Ok(())
    }

    fn next_row(&mut self) -> Result<Option<QueryRow>, QueryError> {
        if self.query.key().is_some() {
            (0..self.cursors.len()).try_for_each(|at| self.fill(at))?;
            let heads = self.cursors.iter_mut();
            let heads = heads.filter_map(|cursor| Some((cursor.buffered.front()?.rank(&self.query), cursor)));
            let first = heads.min_by_key(|(rank, _)| *rank);
            return Ok(first.and_then(|(_, cursor)| cursor.buffered.pop_front()));
        }
        while !self.cursors.is_empty() {
            self.fill(0)?;
            if let Some(row) = self.cursors.front_mut().and_then(|cursor| cursor.buffered.pop_front()) {
                return Ok(Some(row));
            }
            self.cursors.pop_front();
        }
        Ok(None)
    }
}

impl QueryRow {
    /// Returns the row's sort key among the results of a query by key, for merging the rows of several partitions.
    #[must_use]
    pub fn rank(&self, query: &StoreQuery) -> i64 {
        let start_ms = self.start_ms.unwrap_or(0);
        match query {
            StoreQuery::Sessions { .. } => self.end_ms.unwrap_or(0),
            StoreQuery::Windows { direction, .. } | StoreQuery::Versions { direction, .. }
                if *direction == Direction::Reverse =>
            {
                start_ms.saturating_neg()
            }
            _ => start_ms,
        }
    }
}

impl<T> Iterator for QueryRows<T> {
    type Item = Result<T, QueryError>;

    fn next(&mut self) -> Option<Self::Item> {
        let row = self.next_row().transpose()?.and_then(|row| (self.decode)(&row));
        if row.is_err() {
            self.cursors.clear();
        }
        Some(row)
    }
}
