//! The HTTP client for requests to other instances.

use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use axum::Router;
use axum::body::Bytes;
use axum::extract::NestedPath;
use axum::http::request::Builder;
use axum::http::{Request, StatusCode, Uri, header};
use http_body_util::{BodyExt, Full, Limited};
use hyper_openssl::client::legacy::HttpsConnector;
use hyper_util::client::legacy::Client;
use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::rt::TokioExecutor;
use streams_core::query::HostInfo;

use crate::error::ServerError;
use crate::tls::connector;
use crate::wire::{Answer, Ask, Problem};
use crate::{Scope, Security};

/// The header with the number of times a query has been forwarded.
pub(crate) const HOPS: &str = "x-streams-hops";
/// The header with the remaining time for a query, in milliseconds.
pub(crate) const TIMEOUT: &str = "x-streams-timeout-ms";
/// The maximum response size. A page has 1 MiB of rows, and base64 adds a third.
const MAX_BYTES: usize = 64 << 20;

/// The path under which the program has nested a server's routes in its own router. Only a request shows it.
#[derive(Clone, Default)]
pub(crate) struct Mount(Arc<Mutex<Option<NestedPath>>>);

impl Mount {
    /// Returns routes that note the path of each request.
    pub(crate) fn observe(self, routes: Router) -> Router {
        routes.layer(axum::middleware::map_request(move |request: axum::extract::Request| {
            *self.0.lock().unwrap_or_else(PoisonError::into_inner) = request.extensions().get().cloned();
            std::future::ready(request)
        }))
    }

    /// Returns `uri` under that path, or `None` if the routes are not nested.
    fn apply(&self, uri: &Uri) -> Option<Uri> {
        let nested = self.0.lock().unwrap_or_else(PoisonError::into_inner).clone()?;
        let path = format!("{}{}", nested.as_str().trim_end_matches('/'), uri.path_and_query()?);
        let mut parts = uri.clone().into_parts();
        parts.path_and_query = Some(path.parse().ok()?);
        Uri::from_parts(parts).ok()
    }
}

/// An HTTP client with a connection pool.
#[derive(Clone)]
pub(crate) struct Caller {
    client: Client<HttpsConnector<HttpConnector>, Full<Bytes>>,
    scheme: &'static str,
    /// The tokens that can read. During a rotation, another instance may know only one of them.
    tokens: Vec<Arc<str>>,
    /// The path prefix, for applications that share a port.
    prefix: String,
    pub(crate) mount: Mount,
}

impl Caller {
    pub(crate) fn new(security: &Security) -> Result<Self, ServerError> {
        let all = security.tokens();
        let readers = all.iter().flat_map(|all| &*all.0);
        let readers = readers.filter(|(_, scopes)| scopes.has_any(&[Scope::Read, Scope::ManageAccounts]));
        Ok(Caller {
            client: Client::builder(TokioExecutor::new()).build(connector(security)?),
            scheme: if security.tls { "https" } else { "http" },
            tokens: readers.map(|(token, _)| Arc::clone(token)).collect(),
            prefix: String::new(),
            mount: Mount::default(),
        })
    }

    /// Targets the application that is served under `name`.
    pub(crate) fn of_application(mut self, name: &str) -> Self {
        self.prefix = format!("/{}", name.bytes().map(in_path).collect::<String>());
        self
    }

    /// Returns the URL of a path of the application at an instance.
    pub(crate) fn url(&self, host: &HostInfo, path: &str) -> String {
        format!("{}://{host}{}{path}", self.scheme, self.prefix)
    }

    /// Queries an instance. A failure includes what to do next. An unreachable instance means retry, because the group
    /// will reassign its partitions.
    pub(crate) async fn query(
        &self,
        host: &HostInfo,
        store: &str,
        ask: &Ask,
        (hops, timeout): (u32, Duration),
    ) -> Result<Answer, Problem> {
        let failed = |error: serde_json::Error| Problem::new(503, format!("{host} did not answer: {error}"));
        let path: String = store.bytes().map(in_path).collect();
        let request = Request::post(self.url(host, &format!("/stores/{path}/ask")))
            .header(header::CONTENT_TYPE, "application/json")
            .header(HOPS, hops)
            .header(TIMEOUT, u64::try_from(timeout.as_millis()).unwrap_or(u64::MAX));
        let body = serde_json::to_vec(ask).map_err(failed)?;
        serde_json::from_slice(&self.send(&host.to_string(), request, body, timeout).await?).map_err(failed)
    }

    /// Sends a request with the token and returns the body of a successful response.
    pub(crate) async fn send(
        &self,
        host: &str,
        request: Builder,
        body: Vec<u8>,
        timeout: Duration,
    ) -> Result<Bytes, Problem> {
        let failed = |reason: String| Problem::new(503, format!("{host} did not answer: {reason}"));
        let exchange = async {
            let request = request.body(Full::new(Bytes::from(body)));
            let request = request.map_err(|error| failed(error.to_string()))?;
            let (status, body) = self.exchange_under_mount(request).await.map_err(failed)?;
            if status == StatusCode::OK {
                return Ok(body);
            }
            Err(problem_of(host, status, &body))
        };
        match tokio::time::timeout(timeout, exchange).await {
            Ok(answered) => answered,
            Err(_) => Err(failed(format!("timed out after {} ms", timeout.as_millis()))),
        }
    }

    async fn exchange_under_mount(&self, request: Request<Full<Bytes>>) -> Result<(StatusCode, Bytes), String> {
        if let Some(uri) = self.mount.apply(request.uri()) {
            let mut nested = request.clone();
            *nested.uri_mut() = uri;
            let (status, body) = self.exchange(nested).await?;
            // The port of `application.server` may serve the same routes without the path.
            if status != StatusCode::NOT_FOUND || serde_json::from_slice::<Problem>(&body).is_ok() {
                return Ok((status, body));
            }
        }
        self.exchange(request).await
    }

    /// Tries each token until one is accepted.
    async fn exchange(&self, request: Request<Full<Bytes>>) -> Result<(StatusCode, Bytes), String> {
        let mut tokens = self.tokens.iter();
        loop {
            let mut request = request.clone();
            if let Some(token) = tokens.next() {
                let value = format!("Bearer {token}").try_into();
                let value = value.map_err(|_| "the token is not a valid header")?;
                request.headers_mut().insert(header::AUTHORIZATION, value);
            }
            let response = self.client.request(request).await.map_err(|error| causes(&error))?;
            let status = response.status();
            if tokens.len() == 0 || ![StatusCode::UNAUTHORIZED, StatusCode::FORBIDDEN].contains(&status) {
                let body = Limited::new(response.into_body(), MAX_BYTES).collect().await;
                return Ok((status, body.map_err(|error| error.to_string())?.to_bytes()));
            }
        }
    }
}

/// Parses an error response. If the body is not in this crate's format, as from a proxy, the status decides.
pub(crate) fn problem_of(host: &str, status: StatusCode, body: &[u8]) -> Problem {
    let problem: Result<Problem, _> = serde_json::from_slice(body);
    let unknown = |_| Problem::new(status.as_u16(), format!("{host} answered {status}"));
    let mut problem = problem.unwrap_or_else(unknown);
    problem.status = status.as_u16();
    problem
}

/// Percent-encodes one byte of a URL path segment.
pub(crate) fn in_path(byte: u8) -> String {
    match byte {
        b'a'..=b'z' | b'A'..=b'Z' | b'0'..=b'9' | b'-' | b'.' | b'_' => char::from(byte).to_string(),
        _ => format!("%{byte:02X}"),
    }
}

/// Formats an error with its sources. The client's own message only reports that it could not connect.
fn causes(error: &dyn std::error::Error) -> String {
    let mut text = error.to_string();
    let mut cause = error.source();
    while let Some(inner) = cause {
        text.push_str(": ");
        text.push_str(&inner.to_string());
        cause = inner.source();
    }
    text
}
