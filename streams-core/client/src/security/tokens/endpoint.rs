//! Requests tokens with OAuth 2.0 client credentials (RFC 6749, section 4.4).

use std::sync::{Arc, Mutex, PoisonError, Weak};
use std::time::Duration;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde_json::Value;
use ureq::tls::{PemItem, RootCerts, TlsConfig, TlsProvider, parse_pem};

use super::{MAX_BYTES, token_of};
use crate::config::OAuthBearerToken;
use crate::security::settings::Properties;

const TIMEOUT: Duration = Duration::from_secs(10);
/// How long the result of a failed request is reused, in milliseconds.
const RETRY_MS: i64 = 1_000;

/// The settings of a request. They are secret, so this does not implement `Debug`.
#[derive(PartialEq)]
struct Settings {
    url: String,
    authorization: String,
    scope: Option<String>,
    ca_location: Option<String>,
    ca_pem: Option<String>,
}

/// A token endpoint and its latest token.
pub(super) struct TokenEndpoint {
    settings: Settings,
    /// The latest result, and until when it is reused.
    cached: Mutex<Option<(Result<OAuthBearerToken, String>, i64)>>,
}

impl TokenEndpoint {
    /// Returns the endpoint for these settings. All clients with the same settings share it, because identity providers
    /// limit or charge for token requests.
    pub(super) fn shared(url: &str, properties: &Properties<'_>) -> Arc<Self> {
        static ENDPOINTS: Mutex<Vec<Weak<TokenEndpoint>>> = Mutex::new(Vec::new());
        let get = |name: &str| properties.get(name).map(str::to_owned);
        // RFC 6749 requires the encoding, but not all providers decode. As in Java, it is off by default.
        let encodes = get("sasl.oauthbearer.header.urlencode").is_some_and(|value| value.eq_ignore_ascii_case("true"));
        let credential = |name: &str| {
            let value = get(&format!("sasl.oauthbearer.client.credentials.client.{name}"));
            let value = value
                .or_else(|| get(&format!("sasl.oauthbearer.client.{name}")))
                .unwrap_or_default();
            if encodes { form_encode(&value) } else { value }
        };
        let credentials = STANDARD.encode(format!("{}:{}", credential("id"), credential("secret")));
        let settings = Settings {
            url: url.to_owned(),
            authorization: format!("Basic {credentials}"),
            scope: get("sasl.oauthbearer.scope"),
            ca_location: get("https.ca.location").filter(|location| location != "probe"),
            ca_pem: get("https.ca.pem"),
        };
        let mut endpoints = ENDPOINTS.lock().unwrap_or_else(PoisonError::into_inner);
        endpoints.retain(|endpoint| endpoint.strong_count() > 0);
        let known = endpoints
            .iter()
            .filter_map(Weak::upgrade)
            .find(|known| known.settings == settings);
        known.unwrap_or_else(|| {
            let endpoint = Arc::new(Self {
                settings,
                cached: Mutex::default(),
            });
            endpoints.push(Arc::downgrade(&endpoint));
            endpoint
        })
    }

    /// Returns a token, which is reused for at most a minute because it may be revoked, but until it expires if the
    /// endpoint fails.
    pub(super) fn token(&self, now_ms: i64) -> Result<OAuthBearerToken, String> {
        let mut cached = self.cached.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some((result, _)) = cached.as_ref().filter(|(_, until_ms)| now_ms < *until_ms) {
            return result.clone();
        }
        let (result, until_ms) = match self.settings.request(now_ms) {
            Ok(token) => {
                let until_ms = now_ms
                    .midpoint(token.lifetime_ms)
                    .min(now_ms + super::SHORT_LIFETIME_MS);
                (Ok(token), until_ms)
            }
            Err(reason) => {
                let now_ms = crate::clock::Clock::new().now_ms();
                let earlier = cached.take().and_then(|(result, _)| result.ok());
                let valid = earlier.filter(|token| token.lifetime_ms > now_ms + RETRY_MS);
                if valid.is_some() {
                    tracing::warn!(
                        reason,
                        "failed to renew the token; the current one is used until it expires"
                    );
                }
                (valid.ok_or(reason), now_ms + RETRY_MS)
            }
        };
        *cached = Some((result.clone(), until_ms));
        result
    }
}

/// Encodes as `application/x-www-form-urlencoded`, like Java's `URLEncoder`.
fn form_encode(text: &str) -> String {
    let encode = |byte: u8| match byte {
        b' ' => "+".to_owned(),
        _ if byte.is_ascii_alphanumeric() || b"-_.*".contains(&byte) => char::from(byte).to_string(),
        _ => format!("%{byte:02X}"),
    };
    text.bytes().map(encode).collect()
}

impl Settings {
    fn request(&self, now_ms: i64) -> Result<OAuthBearerToken, String> {
        let failed = |error: ureq::Error| {
            format!(
                "the token request failed: {error}; check sasl.oauthbearer.token.endpoint.url and https.ca.location"
            )
        };
        let scope = self.scope.as_deref().map(|scope| ("scope", scope));
        let form = [("grant_type", "client_credentials")].into_iter().chain(scope);
        let request = self
            .agent()?
            .post(&self.url)
            .header("Authorization", &self.authorization);
        let mut response = request
            .header("Accept", "application/json")
            .send_form(form)
            .map_err(failed)?;
        let body = response
            .body_mut()
            .with_config()
            .limit(MAX_BYTES)
            .read_to_vec()
            .map_err(failed)?;
        let json: Value = serde_json::from_slice(&body).unwrap_or_default();
        let text = |name: &str| json.get(name).and_then(Value::as_str);
        let Some(value) = text("access_token").filter(|_| response.status().is_success()) else {
            // Only the error code is quoted, because a description may repeat the credentials.
            return Err(format!(
                "the token endpoint returned status {} and error {:?} instead of a token; check the client id, secret and scope, \
                 and set sasl.oauthbearer.header.urlencode=true if the provider expects special characters in them to be encoded",
                response.status().as_u16(),
                text("error").unwrap_or("none").chars().take(64).collect::<String>()
            ));
        };
        let expires_in_s = json.get("expires_in").and_then(Value::as_i64);
        let expires_in_s = expires_in_s.or_else(|| text("expires_in")?.parse().ok());
        token_of(value, expires_in_s, now_ms).map_err(|problem| format!("the endpoint's token {problem}"))
    }

    fn agent(&self) -> Result<ureq::Agent, String> {
        let tls = TlsConfig::builder()
            .provider(TlsProvider::NativeTls)
            .root_certs(self.authorities()?);
        let mut config = ureq::Agent::config_builder()
            .tls_config(tls.build())
            .timeout_global(Some(TIMEOUT))
            .http_status_as_error(false)
            .max_redirects(0);
        // A proxy from the environment cannot reach a local endpoint.
        let uri = self.url.parse::<ureq::http::Uri>().unwrap_or_default();
        if matches!(uri.host(), Some("localhost" | "127.0.0.1" | "[::1]")) {
            config = config.proxy(None);
        }
        Ok(config.build().into())
    }

    fn authorities(&self) -> Result<RootCerts, String> {
        let pem = match (&self.ca_pem, &self.ca_location) {
            (Some(pem), _) => pem.clone().into_bytes(),
            (None, Some(path)) => {
                std::fs::read(path).map_err(|error| format!("cannot read https.ca.location {path}: {error}"))?
            }
            (None, None) => return Ok(RootCerts::PlatformVerifier),
        };
        let certificates = parse_pem(&pem).filter_map(|item| match item {
            Ok(PemItem::Certificate(certificate)) => Some(certificate),
            _ => None,
        });
        let certificates: Vec<_> = certificates.collect();
        match certificates.as_slice() {
            [] => Err("https.ca.location or https.ca.pem holds no certificate in PEM form".to_owned()),
            certificates => Ok(RootCerts::new_with_certs(certificates)),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::io::{BufRead as _, BufReader, Write as _};
    use std::net::TcpListener;

    use super::*;

    /// Returns an endpoint that issues the tokens `0`, `1`, … with these lifetimes in seconds. A lifetime of 0 is a failure.
    fn endpoint(lifetimes_s: &'static [i64]) -> Arc<TokenEndpoint> {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let url = format!("http://{}/token", listener.local_addr().unwrap());
        std::thread::spawn(move || {
            for (number, lifetime_s) in lifetimes_s.iter().enumerate() {
                let (mut stream, _) = listener.accept().unwrap();
                let mut request = BufReader::new(stream.try_clone().unwrap()).lines();
                request.find(|line| line.as_ref().unwrap().is_empty());
                let body = format!(r#"{{"access_token":"{number}","expires_in":{lifetime_s}}}"#);
                let status = if *lifetime_s > 0 { "200 OK" } else { "503 Unavailable" };
                write!(
                    stream,
                    "HTTP/1.1 {status}\r\nContent-Length: {}\r\n\r\n{body}",
                    body.len()
                )
                .unwrap();
                // Closing before the request has been read would reset the connection.
                request.take_while(Result::is_ok).for_each(drop);
            }
        });
        TokenEndpoint::shared(&url, &Properties(&[]))
    }

    #[test]
    fn credentials_are_encoded_like_a_form() {
        assert_eq!(form_encode("a-_.*~ +:%é"), "a-_.*%7E+%2B%3A%25%C3%A9");
    }

    #[test]
    fn token_is_reused_until_refresh_and_during_endpoint_failures() {
        let endpoint = endpoint(&[3_600, 40, 3_600, 0]);
        let start_ms = crate::clock::Clock::new().now_ms();
        let times_ms = [0, 59_999, 60_000, 79_999, 80_000, 140_000];
        let tokens = times_ms.map(|after_ms| endpoint.token(start_ms + after_ms).unwrap().value);
        assert_eq!(tokens, ["0", "0", "1", "1", "2", "2"]);
    }
}
