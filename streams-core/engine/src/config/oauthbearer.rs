//! OAUTHBEARER tokens supplied by the application.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

use super::StreamsConfig;
use crate::error::BoxError;

/// An OAUTHBEARER token. `Debug` omits its value.
///
/// Java counterpart: `org.apache.kafka.common.security.oauthbearer.OAuthBearerToken` (KIP-255).
#[derive(Clone, PartialEq, Eq)]
pub struct OAuthBearerToken {
    /// The token as it is sent, a JWT in most cases.
    pub value: String,
    /// The expiry time, in milliseconds since the Unix epoch. A new token is requested before then.
    pub lifetime_ms: i64,
    /// The token's principal (usually the `sub` claim), used in librdkafka's messages.
    pub principal_name: String,
    /// SASL extensions (KIP-342). Names must consist of letters and must not be `auth`.
    pub extensions: BTreeMap<String, String>,
}

impl OAuthBearerToken {
    /// Creates a token without extensions.
    pub fn new(value: impl Into<String>, lifetime_ms: i64, principal_name: impl Into<String>) -> Self {
        Self {
            value: value.into(),
            lifetime_ms,
            principal_name: principal_name.into(),
            extensions: BTreeMap::new(),
        }
    }
}

impl fmt::Debug for OAuthBearerToken {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("OAuthBearerToken")
            .field("lifetime_ms", &self.lifetime_ms)
            .field("principal_name", &self.principal_name)
            .finish_non_exhaustive()
    }
}

type FetchToken = dyn Fn() -> Result<OAuthBearerToken, BoxError> + Send + Sync;

/// A token callback; see [`StreamsConfig::oauthbearer_token`]. A callback equals only its own clones.
#[derive(Clone)]
pub struct OAuthBearerTokenCallback(Arc<FetchToken>);

impl OAuthBearerTokenCallback {
    /// Creates a callback from a function.
    pub fn new(ask: impl Fn() -> Result<OAuthBearerToken, BoxError> + Send + Sync + 'static) -> Self {
        Self(Arc::new(ask))
    }

    /// Requests a token.
    ///
    /// # Errors
    /// Returns the error of the application's function.
    pub fn token(&self) -> Result<OAuthBearerToken, BoxError> {
        (self.0)()
    }
}

impl PartialEq for OAuthBearerTokenCallback {
    fn eq(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.0, &other.0)
    }
}

impl fmt::Debug for OAuthBearerTokenCallback {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("OAuthBearerTokenCallback")
    }
}

impl StreamsConfig {
    /// Sets the function that supplies tokens for `sasl.mechanism=OAUTHBEARER`.
    ///
    /// OIDC client credentials and token files need no function: set `sasl.oauthbearer.token.endpoint.url` instead.
    ///
    /// Each client calls it before its first login, again after 80 % of the token's lifetime and after a rejected login;
    /// the group connection calls it at each login. Return the token's true expiry time. Several threads call it, so cache
    /// the token if fetching is expensive. After an error, which is logged, the call is retried while logins wait.
    ///
    /// ```
    /// use streams_core::config::{OAuthBearerToken, StreamsConfig};
    /// # fn token_from_vault() -> std::io::Result<(String, i64)> { Ok((String::new(), 0)) }
    /// let config = StreamsConfig::new("billing", "broker:9094")
    ///     .property("security.protocol", "SASL_SSL")?
    ///     .property("sasl.mechanism", "OAUTHBEARER")?
    ///     .oauthbearer_token(|| {
    ///         let (jwt, expires_at_ms) = token_from_vault()?;
    ///         Ok(OAuthBearerToken::new(jwt, expires_at_ms, "billing"))
    ///     });
    /// # Ok::<(), streams_core::config::ConfigError>(())
    /// ```
    ///
    /// Java counterpart: `sasl.login.callback.handler.class`.
    ///
    /// # Token sources
    ///
    /// The callback takes precedence over the other sources. It is called again after 80 % of the token's lifetime, and
    /// after a rejected login. Client assertions (`sasl.oauthbearer.assertion.…`) need it.
    ///
    /// For OIDC client credentials, set `sasl.oauthbearer.token.endpoint.url` to an `https://` URL, or use Java's
    /// `OAuthBearerLoginModule` in `sasl.jaas.config`. To trust another authority, set `https.ca.location` to a PEM
    /// file, or a PEM `ssl.truststore.…` in the JAAS line. To URL-encode the secret, set
    /// `sasl.oauthbearer.header.urlencode=true`. The clients of a process share a token for up to a minute. If the
    /// endpoint fails, they use the last token until it expires.
    ///
    /// With a `file://` URL, the file is read again at least once a minute.
    ///
    /// A failure to get a token is logged and retried. Clients re-authenticate on the same connection before the
    /// brokers' `connections.max.reauth.ms` expires.
    #[must_use]
    pub fn oauthbearer_token(
        mut self,
        ask: impl Fn() -> Result<OAuthBearerToken, BoxError> + Send + Sync + 'static,
    ) -> Self {
        self.oauthbearer = Some(OAuthBearerTokenCallback::new(ask));
        self
    }

    /// Returns the token callback, if set.
    #[must_use]
    pub fn oauthbearer_token_callback(&self) -> Option<&OAuthBearerTokenCallback> {
        self.oauthbearer.as_ref()
    }
}

#[cfg(test)]
#[allow(clippy::unwrap_used, missing_docs)]
mod tests {
    use super::*;

    #[test]
    fn a_token_is_not_shown() {
        let token = OAuthBearerToken::new("eyJ.secret", 5, "me");
        assert!(!format!("{token:?}").contains("secret"));
        let config = StreamsConfig::new("app", "localhost:9092").oauthbearer_token(move || Ok(token.clone()));
        assert!(!format!("{config:?}").contains("secret"));
        let got = config.oauthbearer_token_callback().unwrap().token().unwrap();
        assert_eq!((got.value.as_str(), got.lifetime_ms), ("eyJ.secret", 5));
        assert!(config == config.clone());
    }
}
