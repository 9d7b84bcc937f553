//! Routes that compute JSON from the state of the task that has a key. Other instances forward them to its owner.

use std::collections::BTreeMap;
use std::sync::Arc;

use axum::extract::rejection::{PathRejection, QueryRejection};
use axum::extract::{Path, Query};
use axum::http::{HeaderMap, Request, Uri, header};
use axum::response::IntoResponse;
use axum::routing::get;
use axum::{Json, Router};
use serde_json::Value;
use streams_core::query::{LocalStores, QueryDecision, QueryError};
use tokio::time::Instant;

use crate::caller::{HOPS, TIMEOUT};
use crate::routes::{App, MAX_HOPS, blocking, bounds};
use crate::wire::Problem;

/// Why a view has no result.
#[doc(hidden)]
#[derive(Debug)]
pub enum ViewError {
    /// The state cannot be read here.
    Query(QueryError),
    /// An HTTP status and a message.
    Status(u16, String),
}

/// Gets the local stores, the key in the path, and the query's parameters. It may block.
pub(crate) type View =
    Arc<dyn Fn(&Arc<LocalStores>, &str, BTreeMap<String, String>) -> Result<Value, ViewError> + Send + Sync>;

type Parameters = Result<Query<BTreeMap<String, String>>, QueryRejection>;

pub(crate) fn router(app: &Arc<App>, views: &[(String, View)]) -> Router {
    views.iter().fold(Router::new(), |router, (path, view)| {
        let (app, view) = (Arc::clone(app), Arc::clone(view));
        let handler =
            async move |key: Result<Path<String>, PathRejection>, query: Parameters, uri: Uri, headers: HeaderMap| {
                let Path(key) = key.map_err(|error| Problem::new(400, error.body_text()))?;
                let Query(query) = query.map_err(|error| Problem::new(400, error.body_text()))?;
                let stores = Arc::clone(&app.stores);
                let answered = blocking(&app, move |_| match view(&stores, &key, query) {
                    Ok(json) => Ok(Ok(json)),
                    Err(ViewError::Status(status, message)) => Ok(Err(Problem::new(status, message))),
                    Err(ViewError::Query(error)) => Err(error),
                });
                let json = match answered.await {
                    Ok(answer) => answer?,
                    Err(problem) => forward(&app, problem, &uri, &headers).await?,
                };
                Ok::<_, Problem>(([(header::CACHE_CONTROL, "no-store")], Json(json)).into_response())
            };
        router.route(path, get(handler))
    })
}

async fn forward(app: &App, problem: Problem, uri: &Uri, headers: &HeaderMap) -> Result<Value, Problem> {
    let (hops, end) = bounds(headers);
    let (QueryDecision::Ask(owner), true) = (problem.decision(), hops < MAX_HOPS) else {
        return Err(problem);
    };
    let left = end.saturating_duration_since(Instant::now());
    let target = uri.path_and_query().map_or("", |target| target.as_str());
    let request = Request::get(app.caller.url(&owner, target))
        .header(HOPS, hops + 1)
        .header(TIMEOUT, u64::try_from(left.as_millis()).unwrap_or(u64::MAX));
    let body = app.caller.send(&owner.to_string(), request, Vec::new(), left).await?;
    serde_json::from_slice(&body).map_err(|error| Problem::new(503, format!("{owner} did not answer: {error}")))
}
