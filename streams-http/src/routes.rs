//! The store routes. A query is served locally or forwarded to the partition's owner.

use std::sync::Arc;
use std::time::Duration;

use axum::extract::rejection::{JsonRejection, QueryRejection};
use axum::extract::{DefaultBodyLimit, Query, State};
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post};
use axum::{Json, Router};
use serde_json::{Value, json};
use streams_core::query::{
    HostInfo, LocalStores, QueryDecision, QueryError, QueryRow, StoreAnswer, StoreInfo, StoreRequest,
};
use streams_core::stores::Sieve;
use tokio::time::Instant;

use crate::caller::{Caller, HOPS, TIMEOUT};
use crate::json::to_json;
use crate::path_parameter::PathParameter;
use crate::search::Search;
use crate::wanted::Wanted;
use crate::wire::{Answer, Ask, Bytes, Problem};

/// The maximum number of forwards. One instance's view of the assignment may be older than another's.
pub(crate) const MAX_HOPS: u32 = 2;
/// The default query timeout.
const USUAL_TIMEOUT: Duration = Duration::from_secs(5);
/// The maximum page size.
pub(crate) const MAX_ROWS: usize = 10_000;

/// The shared state of the routes.
pub(crate) struct App {
    pub(crate) stores: Arc<LocalStores>,
    pub(crate) caller: Caller,
}

type Shared = State<Arc<App>>;

pub(crate) fn router(app: Arc<App>) -> Router {
    Router::new()
        .route("/topology.lock", get(lock))
        .route("/stores", get(list))
        .route("/stores/{store}", get(rows))
        .route("/stores/{store}/ask", post(raw_query))
        .layer(DefaultBodyLimit::max(1 << 20))
        .with_state(app)
}

impl IntoResponse for Problem {
    fn into_response(self) -> Response {
        let status = StatusCode::from_u16(self.status).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
        let retry = matches!(self.status, 429 | 503).then_some([(header::RETRY_AFTER, "1")]);
        match retry {
            Some(retry) => (status, retry, Json(self)).into_response(),
            None => (status, Json(self)).into_response(),
        }
    }
}

/// Reads stores on a blocking thread.
pub(crate) async fn blocking<T: Send + 'static>(
    app: &Arc<App>,
    read: impl FnOnce(&LocalStores) -> Result<T, QueryError> + Send + 'static,
) -> Result<T, Problem> {
    let stores = Arc::clone(&app.stores);
    let read = tokio::task::spawn_blocking(move || read(&stores)).await;
    read.map_err(|error| Problem::new(500, error.to_string()))?
        .map_err(Problem::from)
}

/// Serves a query from as many partitions as necessary.
async fn serve_query(
    app: &Arc<App>,
    request: StoreRequest,
    about: (Option<(String, String)>, Option<i32>),
    bounds: (u32, Instant),
) -> Result<Answer, Problem> {
    match Search::of(app, &request).await? {
        Some(search) => search.run(app, request, about, bounds).await,
        None => serve_partition(app, request, about, bounds).await,
    }
}

/// Serves a single-partition query locally, or forwards it.
pub(crate) async fn serve_partition(
    app: &Arc<App>,
    request: StoreRequest,
    (formats, partitions): (Option<(String, String)>, Option<i32>),
    (hops, end): (u32, Instant),
) -> Result<Answer, Problem> {
    let own = app.stores.own_host();
    let asked = request.clone();
    let mut problem = match blocking(app, move |stores| stores.ask(&asked)).await {
        Ok(answer) => return Ok(Answer::of(answer, own.as_ref(), partitions)),
        Err(problem) => problem,
    };
    let decision = problem.decision();
    if hops >= MAX_HOPS || decision == QueryDecision::GiveUp {
        return Err(problem);
    }
    let mut hosts: Vec<HostInfo> = match decision {
        QueryDecision::Ask(owner) => vec![owner],
        _ => Vec::new(),
    };
    if request.freshness.allows_copies() {
        let of = request.clone();
        let known = blocking(app, move |stores| {
            stores.metadata_of_partition(&of.store, of.partition.unwrap_or(0))
        });
        hosts.extend(known.await.map(|known| known.standby_hosts).unwrap_or_default());
    }
    hosts.retain(|host| Some(host) != own.as_ref());
    let ask = Ask::of(&request, formats);
    let count = u32::try_from(hosts.len()).unwrap_or(u32::MAX);
    for (host, to_ask) in hosts.into_iter().zip((1..=count).rev()) {
        // An unresponsive owner must leave time for the standby replicas.
        let left = end.saturating_duration_since(Instant::now()) / to_ask;
        match app.caller.query(&host, &request.store, &ask, (hops + 1, left)).await {
            Ok(answer) => return Ok(answer),
            Err(error) => problem = error,
        }
    }
    Err(problem)
}

fn number(headers: &HeaderMap, name: &str) -> Option<u64> {
    headers.get(name)?.to_str().ok()?.parse().ok()
}

pub(crate) fn bounds(headers: &HeaderMap) -> (u32, Instant) {
    let hops = number(headers, HOPS).map_or(0, |hops| u32::try_from(hops).unwrap_or(u32::MAX));
    let timeout = number(headers, TIMEOUT).map_or(USUAL_TIMEOUT, Duration::from_millis);
    (hops, Instant::now() + timeout.min(USUAL_TIMEOUT * 12))
}

async fn info(app: &Arc<App>, store: &str) -> Result<StoreInfo, Problem> {
    let store = store.to_owned();
    blocking(app, move |stores| stores.info(&store)).await
}

async fn lock(State(app): Shared) -> Result<String, Problem> {
    let lock = streams_core::topology::TopologyLock::of(app.stores.topology());
    Ok(lock.map_err(|error| Problem::new(500, error.to_string()))?.to_text())
}

/// Handles a query with raw keys and values.
async fn raw_query(
    State(app): Shared,
    PathParameter(store): PathParameter,
    headers: HeaderMap,
    body: Result<Json<Ask>, JsonRejection>,
) -> Result<Json<Answer>, Problem> {
    let Json(mut ask) = body.map_err(|error| Problem::new(400, error.body_text()))?;
    let formats = ask.formats.take();
    let info = info(&app, &store).await?;
    if let (Some(asked), Some(has)) = (&formats, &info.formats)
        && asked != has
    {
        let text = format!(
            "store `{store}` has `{}` keys and `{}` values, but the query expects `{}` and `{}`",
            has.0, has.1, asked.0, asked.1
        );
        return Err(Problem::new(400, text));
    }
    let request = ask.request(&store, MAX_ROWS);
    let answer = serve_query(&app, request, (formats, info.partitions), bounds(&headers)).await;
    answer.map(Json)
}

async fn list(State(app): Shared) -> Result<Json<Value>, Problem> {
    let infos = blocking(&app, |stores| Ok(stores.infos())).await?;
    let store = |info: StoreInfo| {
        let (keys, values) = info.formats.unzip();
        json!({
            "name": info.name, "kind": info.kind, "keys": keys, "values": values,
            "partitions": info.partitions, "global": info.global,
        })
    };
    Ok(Json(
        json!({ "stores": infos.into_iter().map(store).collect::<Vec<_>>() }),
    ))
}

/// Returns rows as JSON.
async fn rows(
    State(app): Shared,
    PathParameter(store): PathParameter,
    headers: HeaderMap,
    wanted: Result<Query<Wanted>, QueryRejection>,
) -> Result<Json<Value>, Problem> {
    let refuse = |text: String| Problem::new(400, text);
    let Query(wanted) = wanted.map_err(|error| refuse(error.body_text()))?;
    let info = info(&app, &store).await?;
    let request = wanted.request(store, &info).map_err(refuse)?;
    let all_partitions = request.query.key().is_none() && wanted.partition.is_none();
    let answer = match wanted.range(&info).map_err(refuse)? {
        Some((sieve, _)) => serve_range(&app, request, &sieve, info.partitions, bounds(&headers)).await?,
        None => serve_query(&app, request, (None, info.partitions), bounds(&headers)).await?,
    };
    Ok(Json(page(&info, answer, all_partitions)))
}

/// Serves a page of the rows that pass a sieve. It reads on until the page is full, the partition ends or half of the time is over.
async fn serve_range(
    app: &Arc<App>,
    mut request: StoreRequest,
    sieve: &Sieve,
    partitions: Option<i32>,
    (hops, end): (u32, Instant),
) -> Result<Answer, Problem> {
    let sift = |rows: Vec<QueryRow>| {
        let sifted = sieve.sift(rows, |row| &row.key);
        sifted.map_err(|error| Problem::new(500, error.to_string()))
    };
    let half_time = end - end.saturating_duration_since(Instant::now()) / 2;
    let (mut rows, mut bytes, mut missing) = (Vec::new(), 0, request.page.rows);
    loop {
        let answer = serve_query(app, request.clone(), (None, partitions), (hops, end)).await?;
        let (mut page, host) = answer.into_parts();
        let found = sift(page.rows)?;
        // Only the end of a read has a cursor, so a read with too many rows is repeated with fewer.
        if found.len() > missing && request.page.rows > missing {
            request.page.rows = (request.page.rows / 2).max(missing);
            continue;
        }
        bytes += found.iter().map(|row| row.key.len() + row.value.len()).sum::<usize>();
        missing = missing.saturating_sub(found.len());
        request.page.rows = (request.page.rows * 2).min(MAX_ROWS);
        request.page.after.clone_from(&page.next);
        rows.extend(found);
        if missing == 0 || bytes >= request.page.bytes || page.next.is_none() || Instant::now() >= half_time {
            page.rows = sift(rows)?;
            return Ok(Answer::of(page, host.as_ref(), partitions));
        }
    }
}

/// Converts a local or forwarded result to JSON.
pub(crate) fn page(info: &StoreInfo, answer: Answer, all_partitions: bool) -> Value {
    let source = serde_json::to_value(&answer.source).unwrap_or_default();
    let (answer, _) = answer.into_parts();
    let at = answer.source.partition;
    let next = match &answer.next {
        Some(next) => Some(format!("{at}:{}", Bytes::text(next))),
        // Continue with the next partition, unless the query specified one.
        None => (all_partitions && info.partitions.is_some_and(|count| at.saturating_add(1) < count))
            .then(|| format!("{}:", at + 1)),
    };
    json!({ "rows": json_rows(info, answer), "next": next, "source": source })
}

fn json_rows(info: &StoreInfo, answer: StoreAnswer) -> Vec<Value> {
    let (keys, values) = info.formats.as_ref().map_or(("", ""), |(key, value)| (key, value));
    let row = |row: QueryRow| {
        let mut object = json!({ "key": to_json(keys, &row.key), "value": to_json(values, &row.value) });
        let times = [
            ("timestamp_ms", row.timestamp_ms),
            ("start_ms", row.start_ms),
            ("end_ms", row.end_ms),
        ];
        if let Some(object) = object.as_object_mut() {
            object.extend(
                times
                    .into_iter()
                    .filter_map(|(name, time)| Some((name.to_owned(), time?.into()))),
            );
        }
        object
    };
    answer.rows.into_iter().map(row).collect()
}
