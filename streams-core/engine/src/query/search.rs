//! Queries by key when the caller specifies no partition.
//!
//! A row is in the partition of its input record. Producers, custom partitioners and processors can make that differ
//! from the key's hash partition, so a miss in the expected partition is checked against the others.

use streams_state::{Direction, PageOf, StoreQuery};

use super::{LocalStores, QueryDecision, QueryError, StoreAnswer};

/// Rows per partition that are checked against the store's placement before a key is reported as absent.
const SAMPLED_ROWS: usize = 16;

/// Runs a query on one partition.
pub(super) type PartitionQuery<'a> = &'a dyn Fn(i32, &StoreQuery, &PageOf) -> Result<StoreAnswer, QueryError>;

/// The result of a search.
pub(super) struct Found {
    /// The first page of a partition with rows, or an empty page if the key is absent.
    pub(super) first: StoreAnswer,
    /// The first pages of any other partitions with rows.
    pub(super) others: Vec<StoreAnswer>,
    /// False if partitions on other instances may have more rows.
    pub(super) is_complete: bool,
}

impl Found {
    fn only(first: StoreAnswer) -> Self {
        Found {
            first,
            others: Vec::new(),
            is_complete: true,
        }
    }

    pub(super) fn partitions(&self) -> Vec<i32> {
        let answers = std::iter::once(&self.first).chain(&self.others);
        let mut partitions: Vec<i32> = answers.map(|answer| answer.source.partition).collect();
        partitions.sort_unstable();
        partitions
    }

    /// Returns the only partition's result. Picking one of several would present a partial result as complete.
    pub(super) fn single(self, store: &str) -> Result<StoreAnswer, QueryError> {
        match self.others.is_empty() {
            true => Ok(self.first),
            false => Err(QueryError::Ambiguous {
                store: store.to_owned(),
                partitions: self.partitions(),
            }),
        }
    }
}

fn has_rows(answer: &StoreAnswer) -> bool {
    !answer.rows.is_empty() || answer.next.is_some()
}

fn is_remote(error: &QueryError) -> bool {
    matches!(error, QueryError::NotHere { .. }) || matches!(error.decision(), QueryDecision::Ask(_))
}

impl LocalStores {
    /// Finds the local partitions that have rows for a query by `key`.
    pub(super) fn search(
        &self,
        store: &str,
        key: &[u8],
        (query, page): (&StoreQuery, &PageOf),
        ask: PartitionQuery<'_>,
    ) -> Result<Found, QueryError> {
        let route = self.route(store, key)?;
        let expected = match ask(route.expected, query, page) {
            Ok(answer) if route.is_placed && has_rows(&answer) => return Ok(Found::only(answer)),
            Err(error) if route.is_placed && !is_remote(&error) => return Err(error),
            expected => expected,
        };
        let (mut hits, mut searched, mut remote, mut failure) = (Vec::new(), Vec::new(), Vec::new(), None);
        for partition in route.others() {
            match ask(partition, query, page) {
                Ok(answer) if has_rows(&answer) => hits.push(answer),
                Ok(_) => searched.push(partition),
                Err(error) if is_remote(&error) => remote.push(partition),
                Err(error) => failure = Some(error),
            }
        }
        let is_complete = expected.is_ok() && remote.is_empty() && failure.is_none();
        let found = |first, others| Found {
            first,
            others,
            is_complete,
        };
        let miss = match expected {
            Ok(answer) if has_rows(&answer) => return Ok(found(answer, hits)),
            miss => miss,
        };
        if let Some(hit) = hits.pop() {
            return Ok(found(hit, hits));
        }
        let miss = miss?;
        failure.map_or(Ok(()), Err)?;
        searched.push(route.expected);
        if !remote.is_empty() && (!route.is_placed || self.has_misplaced_rows(store, &searched, query, ask)) {
            let store = store.to_owned();
            return Err(QueryError::Unplaced { store, remote });
        }
        Ok(Found::only(miss))
    }

    /// Returns whether a sample of these partitions has a row that the store's placement would put elsewhere.
    fn has_misplaced_rows(&self, store: &str, partitions: &[i32], query: &StoreQuery, ask: PartitionQuery<'_>) -> bool {
        let Some(scan) = scan_for(query) else { return false };
        let page = PageOf {
            rows: SAMPLED_ROWS,
            ..PageOf::default()
        };
        partitions.iter().any(|partition| {
            let rows = ask(*partition, &scan, &page).map_or_else(|_| Vec::new(), |answer| answer.rows);
            let mut placed = rows.iter().filter_map(|row| self.partition_of(store, &row.key).ok());
            placed.any(|placed| placed != *partition)
        })
    }
}

/// Returns a query for all rows of the kind of store that `query` is for. Versioned stores cannot be scanned.
fn scan_for(query: &StoreQuery) -> Option<StoreQuery> {
    let (direction, last_ms) = (Direction::Forward, i64::MAX - 1);
    match query {
        StoreQuery::Get { .. } | StoreQuery::Range { .. } | StoreQuery::Prefix { .. } => Some(StoreQuery::Range {
            from: None,
            to: None,
            direction,
        }),
        StoreQuery::Window { .. } | StoreQuery::Windows { .. } => Some(StoreQuery::Windows {
            from: None,
            to: None,
            from_ms: 0,
            to_ms: last_ms,
            direction,
        }),
        StoreQuery::Sessions { .. } => Some(StoreQuery::Sessions {
            key: None,
            from_end_ms: 0,
            to_start_ms: last_ms,
        }),
        StoreQuery::Version { .. } | StoreQuery::Versions { .. } => None,
    }
}
