//! Routes that compute JSON from the state of the task that has a key. Other instances forward them to its owner, or to a
//! standby replica if the owner does not respond and the request allows that.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use axum::extract::Query;
use axum::extract::rejection::QueryRejection;
use axum::http::{HeaderMap, Request, Uri, header};
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use axum::{Json, Router};
use serde_json::Value;
use streams_core::query::{HostInfo, LocalStores, QueryDecision, QueryError};
use tokio::time::Instant;

use crate::caller::{HOPS, TIMEOUT, in_path};
use crate::path_parameter::PathParameter;
use crate::routes::{App, MAX_HOPS, blocking, bounds};
use crate::wire::Problem;
use crate::{Scope, StateServer, auth};

/// The header that asks an instance for its own state, even if that is stale, instead of forwarding the request.
const STALE: &str = "x-streams-stale";
/// How long a request waits for the owner if a standby replica could answer it.
const OWNER_TIMEOUT: Duration = Duration::from_millis(500);

/// Why a view has no result.
#[derive(Debug)]
pub enum ViewError {
    /// The state cannot be read here.
    Query(QueryError),
    /// An HTTP status and a message.
    Status(u16, String),
}

type Parameters = BTreeMap<String, String>;
/// Gets the local stores, the key in the path, the query's parameters, and whether it may read stale state. It may block.
type Read = dyn Fn(&Arc<LocalStores>, &str, Parameters, bool) -> Result<Value, ViewError> + Send + Sync;

#[derive(Clone)]
pub(crate) struct View {
    pub(crate) path: String,
    /// The store whose standby replicas can answer.
    pub(crate) store: Option<String>,
    /// A request needs one of these.
    pub(crate) scopes: &'static [Scope],
    pub(crate) read: Arc<Read>,
}

/// Routes that use the views, and the scopes of which a request needs one.
pub(crate) type Routes = (&'static [Scope], Arc<dyn Fn(Views) -> Router + Send + Sync>);

/// The views of a server, for its other routes.
#[derive(Clone)]
pub struct Views {
    app: Arc<App>,
    views: Arc<[View]>,
    /// Whether requests need a token.
    pub has_tokens: bool,
}

impl Views {
    pub(crate) fn new(app: Arc<App>, views: &[View], has_tokens: bool) -> Self {
        let views = views.into();
        Views { app, views, has_tokens }
    }

    /// Returns the path and query with which a view is requested.
    #[must_use]
    pub fn target(path: &str, key: &str, query: &Parameters) -> String {
        let encoded = |text: &str| text.bytes().map(in_path).collect::<String>();
        let (before, after) = (path.split('{').next(), path.rsplit('}').next());
        let pairs = Vec::from_iter(query.iter().map(|(name, value)| format!("{name}={}", encoded(value))));
        format!(
            "{}{}{}?{}",
            before.unwrap_or(path),
            encoded(key),
            after.unwrap_or_default(),
            pairs.join("&")
        )
    }

    /// Returns the result of the view that was added with `path`, from the instance that has the state.
    ///
    /// # Errors
    /// Fails as a request for the view would.
    pub async fn get(&self, path: &str, key: &str, query: Parameters) -> Result<Value, ViewError> {
        let view = self.views.iter().find(|view| view.path == path);
        let (Some(view), Ok(uri)) = (view, Self::target(path, key, &query).parse()) else {
            return Err(ViewError::Status(
                400,
                format!("cannot request {path}; use shorter parameters"),
            ));
        };
        let (app, view, key) = (Arc::clone(&self.app), view.clone(), key.to_owned());
        let result = Call {
            app,
            view,
            key,
            query,
            uri,
        }
        .serve(&HeaderMap::new())
        .await;
        // The caller has no use for another instance's address.
        result.map_err(|problem| {
            ViewError::Status(if problem.status == 421 { 503 } else { problem.status }, problem.error)
        })
    }

    /// Returns the partition count of a store.
    ///
    /// # Errors
    /// Fails until the instance has joined its group.
    pub async fn partitions(&self, store: &'static str) -> Result<i32, ViewError> {
        let info = blocking(&self.app, move |stores| stores.info(store)).await;
        let info = info.map_err(|problem| ViewError::Status(problem.status, problem.error))?;
        (info.partitions).ok_or_else(|| ViewError::Status(503, "the instance is starting; try again".to_owned()))
    }
}

impl IntoResponse for ViewError {
    fn into_response(self) -> Response {
        match self {
            ViewError::Query(error) => Problem::from(error).into_response(),
            ViewError::Status(status, message) => Problem::new(status, message).into_response(),
        }
    }
}

/// Adds routes that need one of these scopes, if the server has stores.
#[must_use]
pub fn routes_with_views(
    mut server: StateServer,
    scopes: &'static [Scope],
    routes: impl Fn(Views) -> Router + Send + Sync + 'static,
) -> StateServer {
    server.routes.push((scopes, Arc::new(routes)));
    server
}

/// Like [`add_view`](crate::internal::add_view). If a request has the parameter `max_staleness_ms` and the owner of its key in `store` does not
/// respond, `read` is called with `true` on this instance and then on those with standby replicas. It must enforce the limit.
///
/// The owner comes first, because a standby's stores can be at different commits while the owner writes.
#[must_use]
pub fn view_with_standbys(
    mut server: StateServer,
    (path, scopes): (&str, &'static [Scope]),
    store: &str,
    read: impl Fn(&Arc<LocalStores>, &str, Parameters, bool) -> Result<Value, ViewError> + Send + Sync + 'static,
) -> StateServer {
    server.views.push(View {
        path: path.to_owned(),
        store: Some(store.to_owned()),
        scopes,
        read: Arc::new(read),
    });
    server
}

pub(crate) fn router(app: &Arc<App>, views: &[View]) -> Router {
    views.iter().fold(Router::new(), |router, view| {
        let (app, path, scopes, view) = (Arc::clone(app), &view.path, view.scopes, view.clone());
        let handler = async move |PathParameter(key): PathParameter,
                                  query: Result<Query<Parameters>, QueryRejection>,
                                  uri: Uri,
                                  headers: HeaderMap| {
            let Query(query) = query.map_err(|error| Problem::new(400, error.body_text()))?;
            let call = Call {
                app,
                view,
                key,
                query,
                uri,
            };
            let json = call.serve(&headers).await?;
            Ok::<_, Problem>(([(header::CACHE_CONTROL, "no-store")], Json(json)).into_response())
        };
        router.merge(auth::require(Router::new().route(path, get(handler)), scopes, scopes))
    })
}

/// One request for a view.
struct Call {
    app: Arc<App>,
    view: View,
    key: String,
    query: Parameters,
    uri: Uri,
}

/// Returns whether another instance would give the same result.
fn is_final(result: &Result<Value, Problem>) -> bool {
    !matches!(result, Err(problem) if problem.decision() != QueryDecision::GiveUp)
}

impl Call {
    async fn serve(&self, headers: &HeaderMap) -> Result<Value, Problem> {
        let (hops, end) = bounds(headers);
        let left = || end.saturating_duration_since(Instant::now());
        let is_stale = headers.contains_key(STALE);
        let mut result = self.read(is_stale).await;
        if is_stale || is_final(&result) {
            return result;
        }
        let standbys = self.standbys().await;
        if let Err(problem) = &result
            && let (QueryDecision::Ask(owner), true) = (problem.decision(), hops < MAX_HOPS)
        {
            let timeout = match &standbys {
                Some(hosts) if !hosts.is_empty() => OWNER_TIMEOUT.min(left() / 2),
                _ => left(),
            };
            result = self.forward(&owner, (hops + 1, timeout), false).await;
        }
        let Some(mut standbys) = standbys.filter(|_| !is_final(&result)) else {
            return result;
        };
        let own = self.read(true).await;
        if is_final(&own) {
            return own;
        }
        standbys.retain(|host| Some(host) != self.app.stores.own_host().as_ref());
        let count = u32::try_from(standbys.len()).unwrap_or(u32::MAX);
        for (host, to_ask) in standbys.iter().zip((1..=count).rev()) {
            let stale = self.forward(host, (MAX_HOPS, left() / to_ask), true).await;
            if is_final(&stale) {
                return stale;
            }
        }
        result
    }

    async fn read(&self, may_be_stale: bool) -> Result<Value, Problem> {
        let (stores, read) = (Arc::clone(&self.app.stores), Arc::clone(&self.view.read));
        let (key, query) = (self.key.clone(), self.query.clone());
        let result = blocking(&self.app, move |_| match read(&stores, &key, query, may_be_stale) {
            Ok(json) => Ok(Ok(json)),
            Err(ViewError::Status(status, message)) => Ok(Err(Problem::new(status, message))),
            Err(ViewError::Query(error)) => Err(error),
        });
        result.await?
    }

    /// Returns the hosts of the key's standby replicas, or `None` if the request does not accept stale state.
    async fn standbys(&self) -> Option<Vec<HostInfo>> {
        let is_accepted = self.query.contains_key("max_staleness_ms");
        let (store, key) = (self.view.store.clone().filter(|_| is_accepted)?, self.key.clone());
        let known = blocking(&self.app, move |stores| stores.metadata_of_key(&store, key.as_bytes()));
        Some(known.await.map(|known| known.standby_hosts).unwrap_or_default())
    }

    async fn forward(
        &self,
        host: &HostInfo,
        (hops, timeout): (u32, Duration),
        is_stale: bool,
    ) -> Result<Value, Problem> {
        let (caller, target) = (&self.app.caller, self.uri.path_and_query());
        let mut request = Request::get(caller.url(host, target.map_or("", |target| target.as_str())))
            .header(HOPS, hops)
            .header(TIMEOUT, u64::try_from(timeout.as_millis()).unwrap_or(u64::MAX));
        if is_stale {
            request = request.header(STALE, "true");
        }
        let body = caller.send(&host.to_string(), request, Vec::new(), timeout).await?;
        serde_json::from_slice(&body).map_err(|error| Problem::new(503, format!("{host} did not answer: {error}")))
    }
}
