//! The HTTP client for requests to other instances.

use std::sync::Arc;
use std::time::Duration;

use axum::body::Bytes;
use axum::http::request::Builder;
use axum::http::{Request, StatusCode, header};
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

/// An HTTP client with a connection pool.
#[derive(Clone)]
pub(crate) struct Caller {
    client: Client<HttpsConnector<HttpConnector>, Full<Bytes>>,
    scheme: &'static str,
    /// The tokens that can read. During a rotation, another instance may know only one of them.
    tokens: Vec<Arc<str>>,
    /// The path prefix, for applications that share a port.
    prefix: String,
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
            let (request, mut tokens) = (request.map_err(|error| failed(error.to_string()))?, self.tokens.iter());
            let response = loop {
                let mut request = request.clone();
                if let Some(token) = tokens.next() {
                    let value = format!("Bearer {token}").try_into();
                    let value = value.map_err(|_| failed("the token is not a valid header".to_owned()))?;
                    request.headers_mut().insert(header::AUTHORIZATION, value);
                }
                let response = self.client.request(request).await;
                let response = response.map_err(|error| failed(causes(&error)))?;
                if tokens.len() == 0 || ![StatusCode::UNAUTHORIZED, StatusCode::FORBIDDEN].contains(&response.status())
                {
                    break response;
                }
            };
            let status = response.status();
            let body = Limited::new(response.into_body(), MAX_BYTES).collect().await;
            let body = body.map_err(|error| failed(error.to_string()))?.to_bytes();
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
