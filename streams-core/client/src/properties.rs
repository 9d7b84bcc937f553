//! A client's librdkafka properties and token callback.

use std::fmt;
use std::ops::Deref;
use std::sync::Arc;

use crate::client_set::ClientSet;
use crate::config::OAuthBearerTokenCallback;
use crate::security::token_source;

/// A client's librdkafka properties, with the token callback for OAUTHBEARER logins.
///
/// It dereferences to the list of properties. `Debug` shows only their names, because some values are secrets.
#[derive(Clone, Default)]
pub struct ClientProperties {
    properties: Vec<(String, String)>,
    tokens: Option<OAuthBearerTokenCallback>,
    /// The instance that the client belongs to, if any.
    pub(crate) set: Option<Arc<ClientSet>>,
}

impl ClientProperties {
    /// Creates the properties. `tokens` is kept only if `sasl.mechanism` is `OAUTHBEARER`. Without it, tokens come from
    /// `sasl.oauthbearer.token.endpoint.url`.
    #[must_use]
    pub fn new(properties: Vec<(String, String)>, tokens: Option<&OAuthBearerTokenCallback>) -> Self {
        let by_token = |(name, value): &(String, String)| {
            matches!(name.as_str(), "sasl.mechanism" | "sasl.mechanisms") && value.eq_ignore_ascii_case("OAUTHBEARER")
        };
        let tokens = properties
            .iter()
            .any(by_token)
            .then(|| token_source(&properties, tokens))
            .flatten();
        Self {
            properties,
            tokens,
            set: None,
        }
    }

    /// Returns a copy with different properties and the same token callback.
    #[must_use]
    pub fn with(&self, properties: Vec<(String, String)>) -> Self {
        Self {
            properties,
            tokens: self.tokens.clone(),
            set: self.set.clone(),
        }
    }

    /// Returns the value of a property. The last duplicate wins.
    #[must_use]
    pub fn get(&self, name: &str) -> Option<&str> {
        let found = self.properties.iter().rev().find(|(key, _)| key == name);
        found.map(|(_, value)| value.as_str())
    }

    /// Returns the token callback.
    #[must_use]
    pub fn tokens(&self) -> Option<&OAuthBearerTokenCallback> {
        self.tokens.as_ref()
    }
}

impl PartialEq for ClientProperties {
    fn eq(&self, other: &Self) -> bool {
        self.properties == other.properties && self.tokens == other.tokens
    }
}

impl Deref for ClientProperties {
    type Target = [(String, String)];

    fn deref(&self) -> &Self::Target {
        &self.properties
    }
}

impl fmt::Debug for ClientProperties {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list()
            .entries(self.properties.iter().map(|(name, _)| name))
            .finish()
    }
}

impl From<Vec<(String, String)>> for ClientProperties {
    fn from(properties: Vec<(String, String)>) -> Self {
        Self::new(properties, None)
    }
}

impl From<&Vec<(String, String)>> for ClientProperties {
    fn from(properties: &Vec<(String, String)>) -> Self {
        Self::new(properties.clone(), None)
    }
}

impl From<&[(String, String)]> for ClientProperties {
    fn from(properties: &[(String, String)]) -> Self {
        Self::new(properties.to_vec(), None)
    }
}

impl<const N: usize> From<&[(String, String); N]> for ClientProperties {
    fn from(properties: &[(String, String); N]) -> Self {
        Self::new(properties.to_vec(), None)
    }
}

impl From<&ClientProperties> for ClientProperties {
    fn from(properties: &ClientProperties) -> Self {
        properties.clone()
    }
}

#[cfg(test)]
#[allow(clippy::unwrap_used, missing_docs)]
mod tests {
    use super::*;
    use crate::config::OAuthBearerToken;

    #[test]
    fn token_callback_is_only_for_oauthbearer_and_debug_hides_secrets() {
        let tokens = OAuthBearerTokenCallback::new(|| Ok(OAuthBearerToken::new("t", 1, "me")));
        let given = |mechanism: &str| {
            let pairs = [("sasl.mechanism", mechanism), ("sasl.password", "hunter2")];
            pairs.map(|(name, value)| (name.to_owned(), value.to_owned())).to_vec()
        };
        let by_token = ClientProperties::new(given("oauthbearer"), Some(&tokens));
        assert!(by_token.tokens().is_some() && by_token.with(Vec::new()).tokens().is_some());
        assert!(ClientProperties::new(given("PLAIN"), Some(&tokens)).tokens().is_none());
        assert_eq!(by_token.get("sasl.password"), Some("hunter2"));
        let shown = format!("{by_token:?}");
        assert!(shown.contains("sasl.password") && !shown.contains("hunter2"), "{shown}");
    }
}
