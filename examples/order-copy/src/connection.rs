//! The brokers and the credentials for a client of the `rdkafka` crate.

use std::error::Error;

use rdkafka::ClientConfig;
use rdkafka::client::OAuthToken;
use streams_core::config::{ClientIds, OAuthBearerTokenCallback, StreamsConfig};
use streams_core::kafka::properties::ClientProperties;

/// The settings that all clients of a cluster share.
#[derive(Clone, Default)]
pub struct Connection {
    pub(crate) config: ClientConfig,
    pub(crate) tokens: Option<OAuthBearerTokenCallback>,
}

impl Connection {
    /// Creates a connection without TLS or authentication.
    #[must_use]
    pub fn plaintext(bootstrap: &str) -> Self {
        let mut connection = Connection::default();
        connection.config.set("bootstrap.servers", bootstrap);
        connection
    }

    /// Takes the brokers and the security settings of an application.
    #[must_use]
    pub fn of(config: &StreamsConfig) -> Self {
        let properties = config.admin_properties(&ClientIds::new(config, "import"));
        let properties = ClientProperties::new(properties, config.oauthbearer_token_callback());
        // The token callback implements these. librdkafka is built without OIDC and would reject them.
        let is_for_tokens = |name: &str| name.starts_with("sasl.oauthbearer.") || name.starts_with("https.");
        let native = properties.iter().filter(|(name, _)| !is_for_tokens(name));
        Connection {
            config: native.cloned().collect(),
            tokens: properties.tokens().cloned(),
        }
    }
}

/// Requests a token for an OAUTHBEARER login.
pub(crate) fn token(tokens: Option<&OAuthBearerTokenCallback>) -> Result<OAuthToken, Box<dyn Error>> {
    let tokens = tokens.ok_or("no token source is configured; set sasl.oauthbearer.token.endpoint.url")?;
    let token = tokens.token().map_err(|error| error.to_string())?;
    if !token.extensions.is_empty() {
        return Err("the rdkafka crate cannot send SASL extensions; import with another mechanism".into());
    }
    Ok(OAuthToken {
        token: token.value,
        principal_name: token.principal_name,
        lifetime_ms: token.lifetime_ms,
    })
}
