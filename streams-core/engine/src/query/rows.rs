//! An iterator over query results that fetches pages on demand.

use std::collections::VecDeque;
use std::sync::Arc;

use streams_state::{Direction, PageOf, StoreQuery};

use super::local::HeldPartition;
use super::{AnswerSource, Freshness, LocalStores, QueryError, QueryRow, StoreAnswer, StoreRequest};
use crate::stores::key_range::{RangePlan, Scan, Sieve};

/// The first page of a range is small, because the caller may take only a few rows.
const FIRST_ROWS: usize = 16;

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
    /// The index of the query to continue.
    query: usize,
    /// Its next page.
    page: PageOf,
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
    /// The queries that each partition answers, one after the other.
    queries: Vec<StoreQuery>,
    /// Selects and sorts the rows of a partition.
    sieve: Option<Sieve>,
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
        let is_range = matches!(query, StoreQuery::Range { .. } | StoreQuery::Prefix { .. });
        let cursor = |part| {
            let mut page = PageOf::default();
            // Each page of live state costs a turn of the stream thread, and shows another moment.
            if is_range && matches!(part, Part::Held(_)) {
                page.rows = FIRST_ROWS;
            }
            Cursor {
                part,
                query: 0,
                page,
                buffered: VecDeque::new(),
            }
        };
        QueryRows {
            sources: held.collect(),
            whole,
            stores,
            store: store.into(),
            queries: vec![query],
            sieve: None,
            cursors: parts.into_iter().map(cursor).collect(),
            decode,
        }
    }

    /// Restricts a listing of all rows, before the first is read, to a range of keys.
    pub(super) fn narrowed(self, plan: RangePlan) -> Self {
        let (scans, sieve) = match plan {
            RangePlan::One(scan) => (vec![scan], None),
            RangePlan::Several(scans) => (scans, None),
            RangePlan::Sifted(scans, sieve) => (scans, Some(sieve)),
        };
        let query = |Scan { from, to, direction }| StoreQuery::Range { from, to, direction };
        let queries = scans.into_iter().map(query).collect();
        QueryRows { queries, sieve, ..self }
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

    /// Fetches pages until the cursor at this index has a row or is exhausted. Rows that need sorting are all fetched at once.
    fn fill(&mut self, at: usize) -> Result<(), QueryError> {
        let Some(cursor) = self.cursors.get_mut(at).filter(|cursor| cursor.buffered.is_empty()) else {
            return Ok(());
        };
        let sift = |rows: Vec<QueryRow>| {
            let Some(sieve) = &self.sieve else { return Ok(rows) };
            let unreadable = |source| QueryError::Unconvertible {
                store: self.store.to_string(),
                source,
            };
            sieve.sift(rows, |row| &row.key).map_err(unreadable)
        };
        let mut found = Vec::new();
        while let Some(query) = self.queries.get(cursor.query)
            && (found.is_empty() || self.sieve.is_some())
        {
            let StoreAnswer { rows, next, .. } = match &cursor.part {
                Part::Held(held) => self.stores.query_snapshot(held, &self.store, query, &cursor.page)?,
                Part::Live(partition, freshness) => self.stores.ask(&StoreRequest {
                    store: self.store.to_string(),
                    partition: Some(*partition),
                    query: query.clone(),
                    page: cursor.page.clone(),
                    freshness: freshness.clone(),
                })?,
            };
            found.extend(sift(rows)?);
            if next.is_some() {
                cursor.page.rows = (cursor.page.rows * 4).min(PageOf::default().rows);
            }
            cursor.query += usize::from(next.is_none());
            cursor.page.after = next;
        }
        cursor.buffered = sift(found)?.into();
        Ok(())
    }

    fn next_row(&mut self) -> Result<Option<QueryRow>, QueryError> {
        if self.queries.iter().any(|query| query.key().is_some()) {
            (0..self.cursors.len()).try_for_each(|at| self.fill(at))?;
            let (query, heads) = (self.queries.first(), self.cursors.iter_mut());
            let heads = heads.filter_map(|cursor| Some((cursor.buffered.front()?.rank(query?), cursor)));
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
