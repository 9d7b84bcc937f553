//! TLS and SASL for this library's own connections, as configured by `security.protocol`, `ssl.…` and `sasl.…`.
//!
//! librdkafka secures its connections itself. Those for group heartbeats and offset commits read the same properties,
//! so one configuration serves both. Secrets never appear in `Debug` output or messages.

mod ciphers;
mod login;
mod scram;
mod settings;
mod stream;
mod tls;
mod tokens;

#[cfg(test)]
mod tests;

use std::fmt;
use std::sync::Arc;

use openssl::ssl::SslContext;

use self::settings::Credentials;
use crate::config::OAuthBearerTokenCallback;

pub(crate) use self::ciphers::openssl_cipher_list;
pub(crate) use self::login::{Exchange, LoginFailure, log_in};
pub(crate) use self::stream::{Endpoint, Stream, StreamFailure, connect};
pub(crate) use self::tls::uses_tls;
pub(crate) use self::tokens::{is_token_source_setting, token_source};

/// An invalid security setting.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{key}: {reason}")]
pub struct SecuritySettingError {
    /// The setting, by librdkafka's name.
    pub key: &'static str,
    /// The problem and its remedy. Contains no secrets.
    pub reason: String,
}

impl SecuritySettingError {
    fn new(key: &'static str, reason: impl Into<String>) -> Self {
        let reason = reason.into();
        Self { key, reason }
    }
}

/// The security configuration of connections. Create it once, because that reads files; clones are cheap.
///
/// Java counterpart: `org.apache.kafka.common.network.ChannelBuilders`.
#[derive(Clone)]
pub struct Security {
    name: &'static str,
    tls: Option<Arc<Tls>>,
    login: Option<Arc<Credentials>>,
}

/// A prepared TLS context, and whether the broker's name is checked.
struct Tls {
    context: SslContext,
    check_name: bool,
}

impl Security {
    /// Returns the configuration for plaintext without authentication.
    #[must_use]
    pub fn plaintext() -> Self {
        Self {
            name: "PLAINTEXT",
            tls: None,
            login: None,
        }
    }

    /// Creates the configuration from librdkafka properties. OAUTHBEARER uses `tokens`, or else
    /// `sasl.oauthbearer.token.endpoint.url`.
    ///
    /// | property | meaning here |
    /// |---|---|
    /// | `security.protocol` | `PLAINTEXT` (default), `SSL`, `SASL_PLAINTEXT`, `SASL_SSL` |
    /// | `ssl.ca.location`, `ssl.ca.pem` | trusted CAs: a file, a directory or PEM text; by default the system's |
    /// | `ssl.certificate.location`/`.pem`, `ssl.key.location`/`.pem`, `ssl.key.password` | the client's identity |
    /// | `ssl.keystore.location`, `ssl.keystore.password` | the client's identity as PKCS#12 |
    /// | `ssl.endpoint.identification.algorithm` | `https` (default) verifies the broker's host name, `none` does not |
    /// | `enable.ssl.certificate.verification` | `false` accepts any certificate |
    /// | `ssl.crl.location`, `ssl.cipher.suites`, `ssl.curves.list`, `ssl.sigalgs.list` | passed to OpenSSL |
    /// | `sasl.mechanism` | `PLAIN`, `SCRAM-SHA-256`, `SCRAM-SHA-512`, `OAUTHBEARER` |
    /// | `sasl.username`, `sasl.password` | the credentials for `PLAIN` and SCRAM |
    ///
    /// # Errors
    /// [`SecuritySettingError`] for an invalid value or an unreadable file.
    pub fn from_properties(
        properties: &[(String, String)],
        tokens: Option<&OAuthBearerTokenCallback>,
    ) -> Result<Self, SecuritySettingError> {
        settings::read(&settings::Properties(properties), tokens)
    }

    /// Returns whether connections use TLS.
    pub(crate) fn encrypts(&self) -> bool {
        self.tls.is_some()
    }

    /// Returns whether connections use SASL.
    pub(crate) fn logs_in(&self) -> bool {
        self.login.is_some()
    }
}

/// Secrets and keys are not shown.
impl fmt::Debug for Security {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Security").field(&self.name).finish()
    }
}
