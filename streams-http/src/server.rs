//! The application's HTTP server, which runs on a dedicated thread.

use std::collections::BTreeMap;
use std::net::{Ipv4Addr, SocketAddr};
use std::sync::Arc;
use std::thread::JoinHandle;
use std::time::Duration;

use axum::Router;
use axum::serve::ListenerExt;
#[cfg(feature = "kafka")]
use streams_core::kafka::{control_handle, queried_stores};
use streams_core::operations::Operations;
use streams_core::query::LocalStores;
use tokio::net::TcpListener;
use tokio::sync::oneshot;

use crate::auth;
use crate::caller::{Caller, Mount};
use crate::error::ServerError;
use crate::exposure::{Guard, Listener};
use crate::health::{self, CHECK_LIMIT_MS, Checks, Closures, HealthSource};
use crate::operations;
use crate::prometheus::{self, PrometheusRecorder};
use crate::routes::{self, App};
use crate::security::{Scope, Security};
#[cfg(feature = "kafka")]
use crate::status;
use crate::tls::{TlsListener, acceptor};
use crate::views::{self, Routes, View, ViewError, Views};

/// How long in-flight requests may take during shutdown.
const STOP: Duration = Duration::from_secs(5);
const READ: &[Scope] = &[Scope::Read];
const OPERATE: &[Scope] = &[Scope::Operate];

/// A builder for an application's HTTP server. Its routes can also be mounted in an existing server.
///
/// ```
/// use axum::{Router, routing::get};
/// use streams_http::{Security, StateServer};
/// # fn main() -> Result<(), streams_http::ServerError> {
/// let server = StateServer::new()
///     .health(|| true, || false)
///     .merge(Router::new().route("/version", get(|| async { "7" })))
///     .security(Security::default().bearer_token("secret"))
///     .listen("127.0.0.1:0".parse().unwrap())?;
/// println!("http://{}/ready", server.address());
/// # Ok(()) }
/// ```
///
/// # Order of calls
///
/// Install the `PrometheusRecorder` before `KafkaStreams::start`. Start the server before it too, because the probes
/// must respond while `start` restores global stores.
///
/// # The status page
///
/// - Findings: Current problems with their runbooks, such as why the instance stopped, no broker response for 10 s, or
///   a forgotten pause. You can add your own.
/// - Dropped records: Totals by reason, with the time of the last drop and the remedy. They count from the instance's
///   start and include global tables and migrated tasks.
/// - Restores: Restoring tasks, with the time remaining. For a compacted changelog, the percentage is a lower bound.
/// - Warm-ups: Standby tasks that have not caught up, with their progress and remaining time.
/// - Topology: One lane per sub-topology. Each node shows its input rate over five seconds. Sources also show their
///   lag, updated every `statistics.interval.ms`. Repartition topics have a dashed border, and nodes with recent errors
///   are amber. The global thread is not measured.
/// - Tasks: State, rate, lag and stream time. In event-time order, also the watermark, the partition that the task
///   waits for, its reorder buffer and its out-of-order records.
/// - Recent errors and dead letters: The last 50 failed records, with partition, offset and dead-letter topic, and the
///   last 50 errors that ended a thread. A record appears twice if its transaction was aborted; `streams dlq list`
///   shows only committed ones.
/// - Stores: RocksDB's estimate of the row count, which includes every update of a key until compaction. Cache misses
///   and the bytes read from files cover the last five seconds.
/// - Threads: Commits, rebalances and aborts by reason. `producer-replaced` counts the transactions that were discarded
///   with their producer, for example after a timeout.
///
/// A thread and its tasks are *stalled* while no broker responds, or if the thread has not polled for a minute. Their lags are
/// then unknown.
///
/// `StateServer::page` adds your own page, linked from the status page.
#[derive(Clone, Default)]
pub struct StateServer {
    pub(crate) security: Security,
    stores: Option<Arc<LocalStores>>,
    health: Vec<(String, Arc<dyn HealthSource>)>,
    check_timeout: Option<Duration>,
    metrics: Option<PrometheusRecorder>,
    #[cfg(feature = "kafka")]
    page: Option<streams_core::kafka::Health>,
    operations: Option<Arc<dyn Operations>>,
    others: Router,
    pub(crate) views: Vec<View>,
    pub(crate) routes: Vec<Routes>,
    #[cfg(feature = "kafka")]
    pub(crate) findings: Vec<status::FindingSource>,
    #[cfg(feature = "kafka")]
    pages: status::Pages,
    applications: Vec<(String, StateServer)>,
}

impl StateServer {
    /// Creates an empty server.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Creates a server for an instance's stores, health, operations and status page. The server does not keep the
    /// instance alive.
    #[cfg(feature = "kafka")]
    #[must_use]
    pub fn of(streams: &streams_core::kafka::KafkaStreams) -> Self {
        Self::new()
            .stores(queried_stores(streams))
            .operations(control_handle(streams))
            .health_source("streams", streams.health())
            .status_page(streams.health())
    }

    /// Serves an instance's status page at `/status` and its data at `/status.json`.
    ///
    /// The page is read-only. It shows error messages, which may quote records, and looks up rows in the [stores](Self::stores).
    #[cfg(feature = "kafka")]
    #[must_use]
    pub fn status_page(mut self, instance: streams_core::kafka::Health) -> Self {
        self.page = Some(instance);
        self
    }

    /// Serves a recorder's metrics at `/metrics`. See [`PrometheusRecorder`] for an example.
    #[must_use]
    pub fn metrics(mut self, recorder: PrometheusRecorder) -> Self {
        self.metrics = Some(recorder);
        self
    }

    /// Serves stores under `/stores`.
    #[must_use]
    pub fn stores(mut self, stores: Arc<LocalStores>) -> Self {
        self.stores = Some(stores);
        self
    }

    /// Serves the runtime settings at `/operations`. Changing them requires a [token](Security::bearer_token).
    #[must_use]
    pub fn operations(mut self, operations: impl Operations + 'static) -> Self {
        self.operations = Some(Arc::new(operations));
        self
    }

    /// Serves another application of this process under `/NAME`, with this server's security settings. If this server has
    /// no token, the application keeps its own. The probes cover all applications.
    ///
    /// ```
    /// use streams_http::StateServer;
    /// # fn main() -> Result<(), streams_http::ServerError> {
    /// let billing = StateServer::new().health(|| true, || true); // StateServer::of(&billing)
    /// let audit = StateServer::new().health(|| true, || false);
    /// let server = StateServer::new().application("billing", billing).application("audit", audit);
    /// let running = server.listen("127.0.0.1:0".parse().unwrap())?;
    /// # drop(running);
    /// # Ok(()) }
    /// ```
    #[must_use]
    pub fn application(mut self, name: &str, application: StateServer) -> Self {
        self.applications.push((name.to_owned(), application));
        self
    }

    /// Adds a source to `/started`, `/live` and `/ready`, which pass only if all sources do. `name` prefixes its
    /// failure reasons. See [`HealthSource`] for an example.
    #[must_use]
    pub fn health_source(mut self, name: &str, source: impl HealthSource + 'static) -> Self {
        self.health.push((name.to_owned(), Arc::new(source)));
        self
    }

    /// Adds a [source](Self::health_source) from two closures, which may block. `live` returns `false` to request a
    /// restart, and `ready` to stop receiving requests.
    #[must_use]
    pub fn health(
        self,
        live: impl Fn() -> bool + Send + Sync + 'static,
        ready: impl Fn() -> bool + Send + Sync + 'static,
    ) -> Self {
        let (live, ready) = (Arc::new(live), Arc::new(ready));
        self.health_source("application", Closures { live, ready })
    }

    /// Sets the timeout after which a health check fails, for all [applications](Self::application) of this server.
    /// Defaults to five seconds.
    #[must_use]
    pub fn check_timeout(mut self, timeout: Duration) -> Self {
        self.check_timeout = Some(timeout);
        self
    }

    /// Adds custom routes, protected by the same tokens; see [`Scope`].
    #[must_use]
    pub fn merge(mut self, routes: Router) -> Self {
        self.others = self.others.merge(routes);
        self
    }

    /// Adds a page to which the [status page](Self::status_page) links, as the path, media type and text of each of its files.
    /// The first file is the page. They are served without a token, and may load nothing from other hosts or inline.
    #[cfg(feature = "kafka")]
    #[must_use]
    pub fn page(mut self, title: &'static str, files: &'static [(&'static str, &'static str, &'static str)]) -> Self {
        self.pages.push((title, files));
        self
    }

    /// Sets authentication and TLS. The server keeps the settings that `security` does not specify, so adding TLS removes no token.
    ///
    /// A bearer token replaces the earlier bearer token. Scoped tokens are added, with exactly the given scopes. To discard
    /// all earlier tokens, use [`Security::only_these_tokens`].
    #[must_use]
    pub fn security(mut self, security: Security) -> Self {
        self.security = security.inherit(&self.security);
        self
    }

    /// Returns all routes, for mounting in your own server, which listens on `address` and must handle TLS itself. Without a
    /// token, they serve no more than [`listen`](Self::listen) would on that address.
    ///
    /// If you nest them under a path such as `/streams`, queries are forwarded to that path at other instances.
    ///
    /// # Errors
    /// Returns [`ServerError::Tls`] if the TLS files for requests to other instances are invalid.
    pub fn router_for(&self, address: SocketAddr) -> Result<Router, ServerError> {
        self.routes_at(Listener::At(address))
    }

    /// Like [`router_for`](Self::router_for) the address in `application.server`. Without a token, the routes serve data only
    /// if that is a loopback address whose port is not also bound on all addresses, which only Linux reveals.
    ///
    /// # Errors
    /// See `router_for`.
    pub fn router(&self) -> Result<Router, ServerError> {
        self.routes_at(Listener::Unknown)
    }

    fn routes_at(&self, listener: Listener) -> Result<Router, ServerError> {
        let mount = Mount::default();
        let mut routes = self.own_routes(self, None, &mount, listener)?;
        let mut checks = self.checks_of(self);
        for (name, application) in &self.applications {
            routes = routes.nest(
                &format!("/{name}"),
                application.own_routes(self, Some(name), &mount, listener)?,
            );
            for (check, source) in &application.health {
                checks.sources.push((format!("{name}/{check}"), Arc::clone(source)));
            }
        }
        routes = mount.observe(routes);
        if !checks.sources.is_empty() {
            let tokens = self.security.tokens();
            let guard = Guard::new(listener, tokens.is_some(), self.stores.as_deref());
            routes = routes.merge(health::router(&checks, tokens.as_ref(), &guard));
        }
        #[cfg(feature = "kafka")]
        let routes = status::accept_trailing_slashes(routes, self.page_paths(""));
        Ok(routes)
    }

    /// Returns the paths of the pages of all applications.
    #[cfg(feature = "kafka")]
    fn page_paths(&self, prefix: &str) -> Vec<String> {
        let mut paths = match self.page {
            Some(_) => status::page_paths(prefix, &self.pages),
            None => Vec::new(),
        };
        for (name, application) in &self.applications {
            paths.extend(application.page_paths(&format!("{prefix}/{name}")));
        }
        paths
    }

    /// Returns one application's routes on the port of `server`.
    fn own_routes(
        &self,
        server: &StateServer,
        name: Option<&str>,
        mount: &Mount,
        listener: Listener,
    ) -> Result<Router, ServerError> {
        let security = server.security.for_mounted(&self.security);
        let guard = Guard::new(listener, security.tokens().is_some(), self.stores.as_deref());
        if self.stores.is_some() {
            guard.log();
        }
        let routes = self.guarded_routes(&security, name, mount, &guard)?;
        #[cfg(feature = "kafka")]
        if let Some(instance) = &self.page {
            let status = status::router(instance.clone(), server.checks_of(self), &self.pages, &self.findings);
            let routes = routes.merge(guard.protect(auth::require(status, READ, READ)));
            return Ok(auth::guard(routes, security.tokens()).merge(guard.protect(status::files(&self.pages))));
        }
        Ok(auth::guard(routes, security.tokens()))
    }

    /// Returns the routes that require the token.
    fn guarded_routes(
        &self,
        security: &Security,
        name: Option<&str>,
        mount: &Mount,
        guard: &Guard,
    ) -> Result<Router, ServerError> {
        let (mut routes, has_tokens) = (
            auth::require(self.others.clone(), READ, OPERATE),
            security.tokens().is_some(),
        );
        let mut added = Router::new();
        if let Some(stores) = &self.stores {
            let mut caller = Caller::new(security)?;
            caller.mount = mount.clone();
            let app = Arc::new(App {
                stores: Arc::clone(stores),
                caller: match name {
                    Some(name) => caller.of_application(name),
                    None => caller,
                },
            });
            let (of_library, own): (Vec<_>, Vec<_>) = self.views.iter().cloned().partition(|view| view.store.is_some());
            added = views::router(&app, &of_library);
            let queries = auth::require(routes::router(Arc::clone(&app)), READ, READ);
            routes = routes.merge(guard.protect(views::router(&app, &own).merge(queries)));
            let views = Views::new(app, &self.views, has_tokens);
            for (scopes, make) in &self.routes {
                added = added.merge(auth::require(make(views.clone()), scopes, scopes));
            }
        }
        if let Some(operations) = &self.operations {
            routes = routes.merge(guard.protect(auth::require(
                operations::router(Arc::clone(operations), has_tokens),
                &[Scope::Read, Scope::Operate],
                OPERATE,
            )));
        }
        if let Some(recorder) = &self.metrics {
            routes = routes.merge(auth::require(prometheus::router(recorder.clone()), READ, READ));
        }
        // A later release can add a path that the application already serves. Its routes come first, and its fallback last.
        Ok(match added.has_routes() {
            true => routes
                .clone()
                .fallback_service(guard.protect(added).fallback_service(routes)),
            false => routes,
        })
    }

    fn checks_of(&self, application: &StateServer) -> Checks {
        Checks {
            sources: application.health.clone(),
            timeout: self.check_timeout.unwrap_or(Duration::from_millis(CHECK_LIMIT_MS)),
        }
    }

    /// [Listens](Self::listen) on 127.0.0.1 only. Port 0 selects a free port.
    ///
    /// # Errors
    /// See `listen`.
    pub fn listen_on_loopback(self, port: u16) -> Result<RunningServer, ServerError> {
        self.listen((Ipv4Addr::LOCALHOST, port).into())
    }

    /// Starts the server on a dedicated thread. It runs until the returned value is dropped.
    ///
    /// Without a [token](Security::bearer_token), an address other than loopback serves only the probes, the metrics and the
    /// routes of [`merge`](Self::merge). Queries, operations and the status page then respond with 403.
    ///
    /// # Errors
    /// Fails if the address cannot be bound or TLS cannot be set up.
    pub fn listen(self, address: SocketAddr) -> Result<RunningServer, ServerError> {
        let failed = |source| ServerError::Listen { address, source };
        let router = self.router_for(address)?;
        // An application with its own routes also owns `/`.
        #[cfg(feature = "kafka")]
        let router = match self.page.is_some() && !self.others.has_routes() {
            // A merge keeps the second router's fallback, with its layers.
            true => status::front_door().merge(router),
            false => router,
        };
        let identity = self.security.identity.as_ref();
        let acceptor = identity.map(|(chain, key)| acceptor(chain, key)).transpose()?;
        let listener = std::net::TcpListener::bind(address).map_err(failed)?;
        listener.set_nonblocking(true).map_err(failed)?;
        let address = listener.local_addr().map_err(failed)?;
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
        let runtime = runtime.map_err(ServerError::Thread)?;
        let (stop, stopped) = oneshot::channel::<()>();
        let (stopping, told) = oneshot::channel::<()>();
        let serve = async move {
            let listener = TcpListener::from_std(listener)?;
            // Dropping the sender also signals shutdown.
            let until = async move {
                let _ = stopped.await;
                drop(stopping);
            };
            match acceptor {
                Some(acceptor) => {
                    let listener = TlsListener::new(listener, acceptor)?;
                    axum::serve(listener, router).with_graceful_shutdown(until).await
                }
                None => {
                    // Responses are small, so send them without delay.
                    let listener = listener.tap_io(|stream| drop(stream.set_nodelay(true)));
                    axum::serve(listener, router).with_graceful_shutdown(until).await
                }
            }
        };
        let body = move || {
            let served = runtime.block_on(async {
                let late = async {
                    let _ = told.await;
                    tokio::time::sleep(STOP).await;
                };
                tokio::select! {
                    served = serve => served,
                    () = late => Ok(()),
                }
            });
            if let Err(error) = served {
                tracing::error!(%error, "the HTTP server failed");
            }
            runtime.shutdown_timeout(STOP);
        };
        let thread = std::thread::Builder::new().name("streams-http".to_owned()).spawn(body);
        Ok(RunningServer {
            address,
            stop: Some(stop),
            thread: Some(thread.map_err(ServerError::Thread)?),
        })
    }
}

/// Serves the JSON that `view` computes from the [stores](StateServer::stores), for the one parameter in `path` and those of the
/// query. If it reports that another instance has the state, that one answers.
#[must_use]
pub fn add_view(
    mut server: StateServer,
    path: &str,
    view: impl Fn(&Arc<LocalStores>, &str, BTreeMap<String, String>) -> Result<serde_json::Value, ViewError>
    + Send
    + Sync
    + 'static,
) -> StateServer {
    server.views.push(View {
        path: path.to_owned(),
        store: None,
        scopes: READ,
        read: Arc::new(move |stores, key, query, _| view(stores, key, query)),
    });
    server
}

impl std::fmt::Debug for StateServer {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("StateServer")
            .field("security", &self.security)
            .finish_non_exhaustive()
    }
}

/// A running server. Dropping it gives in-flight requests up to five seconds to complete and releases the port.
#[derive(Debug)]
pub struct RunningServer {
    address: SocketAddr,
    stop: Option<oneshot::Sender<()>>,
    thread: Option<JoinHandle<()>>,
}

impl RunningServer {
    /// Returns the bound address, including the port that the system chose for port 0.
    #[must_use]
    pub fn address(&self) -> SocketAddr {
        self.address
    }
}

impl Drop for RunningServer {
    fn drop(&mut self) {
        drop(self.stop.take());
        if let Some(thread) = self.thread.take() {
            let _ = thread.join();
        }
    }
}
