//! Key queries without a partition: try the expected partition first, then the others if necessary.

use std::collections::BTreeMap;
use std::sync::Arc;

use streams_core::query::{KeyRoute, StoreQuery, StoreRequest};
use tokio::task::JoinSet;
use tokio::time::Instant;

use crate::routes::{App, blocking, serve_partition};
use crate::wire::{Answer, Problem};

/// The prefix of a `next` token that continues across partitions. The partition and its own `next` follow.
const CONTINUATION: &[u8] = b"\xffall partitions\xff";

type PartitionResults = BTreeMap<i32, Result<Answer, Problem>>;

/// The partitions to query for a key.
pub(crate) struct Search {
    route: KeyRoute,
    /// The partition at which an earlier page stopped, and the position in it.
    resume: Option<(i32, Option<Vec<u8>>)>,
}

impl Search {
    /// Returns `None` for a query of one given partition.
    pub(crate) async fn of(app: &Arc<App>, request: &StoreRequest) -> Result<Option<Self>, Problem> {
        let resume = request.page.after.as_deref().and_then(parse_continuation);
        let (Some(key), true) = (request.query.key(), request.partition.is_none() || resume.is_some()) else {
            return Ok(None);
        };
        let (store, key) = (request.store.clone(), key.to_vec());
        let route = blocking(app, move |stores| stores.route(&store, &key)).await?;
        Ok(Some(Search { route, resume }))
    }

    pub(crate) async fn run(
        self,
        app: &Arc<App>,
        request: StoreRequest,
        about: (Option<(String, String)>, Option<i32>),
        (hops, end): (u32, Instant),
    ) -> Result<Answer, Problem> {
        let Search { route, resume } = self;
        let ask = |partition, after, end| {
            let (app, about, mut request) = (Arc::clone(app), about.clone(), request.clone());
            (request.partition, request.page.after) = (Some(partition), after);
            async move { (partition, serve_partition(&app, request, about, (hops, end)).await) }
        };
        let mut answers = PartitionResults::new();
        // A `next` without the prefix was returned by the expected partition alone.
        let continues_expected = resume.is_none() && request.page.after.is_some();
        if resume.is_none() && (route.is_placed || continues_expected) {
            let answer = ask(route.expected, request.page.after.clone(), end).await.1?;
            if answer.has_rows() || continues_expected {
                return Ok(answer);
            }
            answers.insert(route.expected, Ok(answer));
        }
        // An unresponsive instance must leave time to return a row from another one.
        let end = end - end.saturating_duration_since(Instant::now()) / 4;
        let (first, mut after) = resume.unwrap_or((0, None));
        let mut pending = JoinSet::new();
        for partition in (first.max(0)..route.partitions).filter(|partition| !answers.contains_key(partition)) {
            pending.spawn(ask(partition, after.take(), end));
        }
        while let Some(answered) = pending.join_next().await {
            let (partition, answer) = answered.map_err(|error| Problem::new(500, error.to_string()))?;
            answers.insert(partition, answer);
        }
        combine(&request, route.expected, answers)
    }
}

/// Merges the partitions' pages in partition order, then sorts by time.
fn combine(request: &StoreRequest, expected: i32, answers: PartitionResults) -> Result<Answer, Problem> {
    let (mut hits, mut miss, mut failure) = (Vec::new(), None, None);
    for (partition, answer) in answers {
        match answer {
            Ok(answer) if answer.has_rows() => hits.push(answer),
            Ok(answer) if partition == expected || miss.is_none() => miss = Some(answer),
            Ok(_) => {}
            Err(problem) => failure = failure.or(Some(problem)),
        }
    }
    // A list needs every partition, and so does "there is no such row".
    let wants_one_row = matches!(
        request.query,
        StoreQuery::Get { .. } | StoreQuery::Window { .. } | StoreQuery::Version { .. }
    );
    if let Some(problem) = failure.filter(|_| hits.is_empty() || !wants_one_row) {
        return Err(problem);
    }
    let mut hits = hits.into_iter();
    let Some(first) = hits.next() else {
        return miss
            .ok_or_else(|| Problem::new(400, "invalid `after`: pass the `next` value of the previous response"));
    };
    let partitions = first.source.partitions;
    let (mut page, host) = first.into_parts();
    let mut next = page
        .next
        .take()
        .map(|after| continuation(page.source.partition, &after));
    let mut bytes: usize = page.rows.iter().map(|row| row.key.len() + row.value.len()).sum();
    while let (None, Some(hit)) = (&next, hits.next()) {
        let (more, _) = hit.into_parts();
        let last = more.source.partition;
        if page.rows.len() + more.rows.len() > request.page.rows || (bytes >= request.page.bytes && !wants_one_row) {
            next = Some(continuation(last, &[]));
            break;
        }
        bytes += more
            .rows
            .iter()
            .map(|row| row.key.len() + row.value.len())
            .sum::<usize>();
        page.rows.extend(more.rows);
        page.source.position.merge(&more.source.position);
        next = more.next.map(|after| continuation(last, &after));
    }
    page.rows.sort_by_key(|row| row.rank(&request.query));
    page.next = next;
    Ok(Answer::of(page, host.as_ref(), partitions))
}

fn continuation(partition: i32, after: &[u8]) -> Vec<u8> {
    [CONTINUATION, &partition.to_be_bytes(), after].concat()
}

fn parse_continuation(token: &[u8]) -> Option<(i32, Option<Vec<u8>>)> {
    let (partition, after) = token.strip_prefix(CONTINUATION)?.split_first_chunk::<4>()?;
    Some((
        i32::from_be_bytes(*partition),
        (!after.is_empty()).then(|| after.to_vec()),
    ))
}
