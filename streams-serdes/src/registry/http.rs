//! The REST API of the Schema Registry.

use std::path::Path;
use std::sync::atomic::{AtomicUsize, Ordering};

use async_trait::async_trait;
use base64::Engine as _;
use http_body_util::{BodyExt as _, Full, Limited};
use hyper::body::Bytes;
use hyper::header::{HeaderName, HeaderValue};
use hyper::{Method, Request, Uri, header};
use hyper_openssl::client::legacy::HttpsConnector;
use hyper_util::client::legacy::Client;
use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::rt::TokioExecutor;
use openssl::ssl::{SslConnector, SslMethod};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use streams_core::BoxError;

use super::blocking::ATTEMPT;
use super::{RegistryClient, RegistryError, Schema};

const MEDIA_TYPE: &str = "application/vnd.schemaregistry.v1+json";
/// The maximum response size.
const MAX_RESPONSE_BYTES: usize = 16 << 20;
/// The registry's error codes for an unknown subject, version and schema.
const NOT_THERE: [u32; 3] = [40401, 40402, 40403];

/// A client for Confluent's Schema Registry REST API, over HTTP or HTTPS. Requests time out after five seconds.
///
/// ```
/// use streams_serdes::registry::HttpRegistry;
/// let client = HttpRegistry::new("https://localhost:8081,https://localhost:8082")?.basic_auth("billing", "secret");
/// assert!(!format!("{client:?}").contains("secret"));
/// # Ok::<(), streams_dsl::BoxError>(())
/// ```
///
/// Java counterpart: `RestService`.
pub struct HttpRegistry {
    client: Client<HttpsConnector<HttpConnector>, Full<Bytes>>,
    urls: Vec<String>,
    /// The index of the URL to try next.
    turn: AtomicUsize,
    authorization: Option<String>,
    headers: Vec<(HeaderName, HeaderValue)>,
    trust_not_found: bool,
}

/// The body of an error response.
#[derive(Deserialize)]
pub(crate) struct Refusal {
    error_code: u32,
    #[serde(default)]
    message: String,
}

#[derive(Deserialize)]
pub(crate) struct Id {
    id: u32,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Config {
    compatibility_level: String,
}

impl HttpRegistry {
    /// Creates a client for the comma-separated URLs of one registry (`schema.registry.url`), without sending a
    /// request. After a failure it tries the next URL.
    ///
    /// # Errors
    /// Fails if a URL is not `http` or `https`, or contains credentials, which would end up in logs.
    pub fn new(urls: &str) -> Result<Self, RegistryError> {
        let urls: Vec<String> = urls
            .split(',')
            .map(|url| url.trim().trim_end_matches('/').to_owned())
            .collect();
        let is_http = |url: &String| {
            url.parse::<Uri>()
                .is_ok_and(|uri| matches!(uri.scheme_str(), Some("http" | "https")))
        };
        if !urls.iter().all(|url| is_http(url) && !url.contains('@')) {
            let rule = "each URL must have the form http[s]://HOST[:PORT][/PATH]; pass credentials to `basic_auth`";
            return Err(RegistryError::Setup(rule.to_owned()));
        }
        Ok(HttpRegistry {
            client: client(None)?,
            urls,
            turn: AtomicUsize::new(0),
            authorization: None,
            headers: Vec::new(),
            trust_not_found: false,
        })
    }

    /// Authenticates with a user name and password (`basic.auth.user.info`).
    #[must_use]
    pub fn basic_auth(mut self, user: &str, password: &str) -> Self {
        let login = base64::engine::general_purpose::STANDARD.encode(format!("{user}:{password}"));
        self.authorization = Some(format!("Basic {login}"));
        self
    }

    /// Authenticates with a bearer token (`bearer.auth.token`).
    #[must_use]
    pub fn bearer_token(mut self, token: &str) -> Self {
        self.authorization = Some(format!("Bearer {}", token.trim()));
        self
    }

    /// Adds a header to every request, such as Confluent Cloud's `target-sr-cluster` and `Confluent-Identity-Pool-Id`.
    ///
    /// # Errors
    /// Fails if the name or the value is not valid in HTTP.
    pub fn header(mut self, name: &str, value: &str) -> Result<Self, RegistryError> {
        let header = name.parse().ok().zip(value.parse().ok());
        let invalid = || RegistryError::Setup(format!("the header {name:?} has an invalid name or value"));
        self.headers.push(header.ok_or_else(invalid)?);
        Ok(self)
    }

    /// Sets whether an unknown schema id makes a record a bad one even if the topic's subject cannot be read.
    ///
    /// By default that stops the thread, because an empty registry responds in the same way, and so does Karapace to a
    /// user who lacks the permission to read the subject.
    #[must_use]
    pub fn trust_not_found(mut self, trust: bool) -> Self {
        self.trust_not_found = trust;
        self
    }

    /// Trusts the certificate authorities in this PEM file in addition to the system's.
    ///
    /// # Errors
    /// Fails if the file contains no certificate.
    pub fn ssl_ca_location(mut self, file: impl AsRef<Path>) -> Result<Self, RegistryError> {
        self.client = client(Some(file.as_ref()))?;
        Ok(self)
    }

    /// Sends a GET, or a POST with `schema`. The inner error is the registry's own error response.
    async fn request<T: DeserializeOwned>(
        &self,
        path: &str,
        schema: Option<&Schema>,
    ) -> Result<Result<T, Refusal>, RegistryError> {
        // Advance first and move back after a response, so that a cancelled call counts as a failure.
        let turn = self.turn.fetch_add(1, Ordering::Relaxed) % self.urls.len();
        let url = format!("{}{path}", self.urls.get(turn).map_or("", String::as_str));
        let away = |reason: String| RegistryError::Unreachable(format!("{url}: {reason}"));
        let exchanged = tokio::time::timeout(ATTEMPT, self.exchange(&url, schema)).await;
        let exchanged = exchanged.map_err(|_| away(format!("no response within {} ms", ATTEMPT.as_millis())))?;
        let (status, body) = exchanged.map_err(|error| away(causes(&*error)))?;
        let answer = parse_response(&url, status, &body)?;
        self.turn.store(turn, Ordering::Relaxed);
        Ok(answer)
    }

    async fn find<T: DeserializeOwned>(&self, path: &str, schema: Option<&Schema>) -> Result<Option<T>, RegistryError> {
        match self.request(path, schema).await? {
            Ok(found) => Ok(Some(found)),
            Err(refusal) if NOT_THERE.contains(&refusal.error_code) => Ok(None),
            Err(refusal) => Err(refusal.at(path)),
        }
    }

    async fn exchange(&self, url: &str, schema: Option<&Schema>) -> Result<(u16, Bytes), BoxError> {
        let mut request = Request::builder().uri(url).header(header::ACCEPT, MEDIA_TYPE);
        let mut body = Vec::new();
        if let Some(schema) = schema {
            request = request.method(Method::POST).header(header::CONTENT_TYPE, MEDIA_TYPE);
            body = serde_json::to_vec(schema)?;
        }
        if let Some(authorization) = &self.authorization {
            request = request.header(header::AUTHORIZATION, authorization);
        }
        for (name, value) in &self.headers {
            request = request.header(name, value);
        }
        let response = self.client.request(request.body(Full::from(body))?).await?;
        let status = response.status().as_u16();
        let body = Limited::new(response.into_body(), MAX_RESPONSE_BYTES).collect().await?;
        Ok((status, body.to_bytes()))
    }
}

#[async_trait]
impl RegistryClient for HttpRegistry {
    async fn schema_by_id(&self, id: u32) -> Result<Option<Schema>, RegistryError> {
        self.find(&format!("/schemas/ids/{id}"), None).await
    }

    async fn schema_by_subject_and_id(&self, subject: &str, id: u32) -> Result<Option<Schema>, RegistryError> {
        let mut found = self
            .find(&format!("/schemas/ids/{id}?subject={}", in_path(subject)), None)
            .await?;
        if found.is_none() && !subject.starts_with(":.") {
            // The writer may have used another subject. In a named context, the bare id would be another schema.
            found = self.schema_by_id(id).await?;
        }
        if found.is_none() && !self.trust_not_found && self.schema_by_version(subject, -1).await?.is_none() {
            return Err(RegistryError::Refused(format!(
                "it reports neither schema {id} nor the subject `{subject}`; check the URL, the context, the subject name \
                 strategy and the permission to read the subject, or set `trust_not_found` to treat the record as bad"
            )));
        }
        Ok(found)
    }

    async fn schema_by_version(&self, subject: &str, version: i32) -> Result<Option<Schema>, RegistryError> {
        // Old records may need a version that has since been soft-deleted.
        let version = if version < 0 {
            "latest".to_owned()
        } else {
            format!("{version}?deleted=true")
        };
        self.find(&format!("/subjects/{}/versions/{version}", in_path(subject)), None)
            .await
    }

    async fn look_up(&self, subject: &str, schema: &Schema) -> Result<Option<u32>, RegistryError> {
        let path = format!("/subjects/{}", in_path(subject));
        Ok(self.find(&path, Some(schema)).await?.map(|Id { id }| id))
    }

    async fn register(&self, subject: &str, schema: &Schema) -> Result<u32, RegistryError> {
        let path = format!("/subjects/{}/versions", in_path(subject));
        match self.request(&path, Some(schema)).await? {
            Ok(Id { id }) => Ok(id),
            Err(Refusal {
                error_code: 409 | 40901,
                message,
            }) => {
                let path = format!("/config/{}?defaultToGlobal=true", in_path(subject));
                let config = self.find::<Config>(&path, None).await.ok().flatten();
                Err(RegistryError::Incompatible {
                    subject: subject.to_owned(),
                    level: config.map(|config| config.compatibility_level),
                    reasons: message,
                })
            }
            Err(refusal) => Err(refusal.at(&path)),
        }
    }

    async fn subjects(&self) -> Result<Vec<String>, RegistryError> {
        self.request("/subjects", None)
            .await?
            .map_err(|refusal| refusal.at("/subjects"))
    }
}

impl Refusal {
    fn at(&self, path: &str) -> RegistryError {
        RegistryError::Refused(format!(
            "{path}: {} (error code {})",
            self.message.escape_debug(),
            self.error_code
        ))
    }
}

impl std::fmt::Debug for HttpRegistry {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "HttpRegistry({})", self.urls.join(","))
    }
}

/// Parses a response. The inner error is the registry's own error response.
pub(crate) fn parse_response<T: DeserializeOwned>(
    url: &str,
    status: u16,
    body: &[u8],
) -> Result<Result<T, Refusal>, RegistryError> {
    let away = |reason: String| RegistryError::Unreachable(format!("{url}: {reason}"));
    // A proxy without a registry behind it also responds, with a 404 or its own page.
    let foreign = |_| {
        away(format!(
            "status {status} with a body that is not a schema registry's response; check the URL"
        ))
    };
    match status {
        200 => serde_json::from_slice(body).map(Ok).map_err(foreign),
        401 | 403 => Err(RegistryError::Refused(format!(
            "{url}: status {status}; check the credentials and their permissions"
        ))),
        400 | 404 | 409 | 422 => serde_json::from_slice(body).map(Err).map_err(foreign),
        _ => Err(away(format!("status {status}"))),
    }
}

fn client(authorities: Option<&Path>) -> Result<Client<HttpsConnector<HttpConnector>, Full<Bytes>>, RegistryError> {
    let name = authorities
        .unwrap_or(Path::new("the system's CA certificates"))
        .display();
    let failed = |error| RegistryError::Setup(format!("{name}: {error}"));
    let mut tls = SslConnector::builder(SslMethod::tls_client()).map_err(failed)?;
    if let Some(file) = authorities {
        tls.set_ca_file(file).map_err(failed)?;
    }
    let mut http = HttpConnector::new();
    http.enforce_http(false);
    let connector = HttpsConnector::with_connector(http, tls).map_err(failed)?;
    // Requests are rare, so a pooled connection would usually be dead by the next one.
    Ok(Client::builder(TokioExecutor::new())
        .pool_max_idle_per_host(0)
        .build(connector))
}

/// Percent-encodes a subject. Those of imported `.proto` files contain slashes.
fn in_path(subject: &str) -> String {
    let escaped = |byte: u8| match byte.is_ascii_alphanumeric() || b"-._".contains(&byte) {
        true => char::from(byte).to_string(),
        false => format!("%{byte:02X}"),
    };
    subject.bytes().map(escaped).collect()
}

fn causes(error: &(dyn std::error::Error + 'static)) -> String {
    let chain = std::iter::successors(Some(error), |error| error.source());
    chain.map(ToString::to_string).collect::<Vec<_>>().join(": ")
}
