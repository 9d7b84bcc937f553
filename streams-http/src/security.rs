//! Authentication and TLS settings.

use std::path::PathBuf;
use std::sync::Arc;

use crate::StateServer;
use crate::auth::{Scopes, Tokens};

/// What a [token](Security::scoped_token) allows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Scope {
    /// Queries, metrics, the data of the pages, and `GET` requests to your own routes.
    Read,
    /// Sending usage events to a billing service.
    SendEvents,
    /// Sending commands to a billing service, and looking up their outcomes.
    ManageAccounts,
    /// Runtime changes, and other requests to your own routes.
    Operate,
}

/// All scopes.
pub const SCOPES: &[Scope] = &[Scope::Read, Scope::SendEvents, Scope::ManageAccounts, Scope::Operate];

/// Security settings for a server and its requests to other instances. All instances of an application must use the
/// same settings.
///
/// The default is plaintext HTTP without authentication, which serves data [only on loopback](StateServer::listen).
///
/// In `App::http`, `server.security(…)` combines these settings with those from the environment:
///
/// - `.tls(certificate, key)`: Sets the certificate. All tokens stay.
/// - `.bearer_token(token)`: Replaces `INSTANCE_TOKEN`. The tokens of the other variables stay.
/// - `.scoped_token(token, scopes)`: Adds a token. It has only these scopes, even if a variable has the same token.
/// - `.only_these_tokens()`: Discards all earlier tokens. Without a new one, the server requires none.
#[derive(Clone, Default)]
pub struct Security {
    token: Option<Arc<str>>,
    scoped: Vec<(Arc<str>, Scopes)>,
    /// Whether the tokens of earlier settings are discarded.
    is_exclusive: bool,
    pub(crate) identity: Option<(PathBuf, PathBuf)>,
    pub(crate) authorities: Option<PathBuf>,
    pub(crate) tls: bool,
}

impl Security {
    /// Requires `Authorization: Bearer TOKEN` on every request except health probes. White space around the token,
    /// such as the line end of a secret file, is ignored.
    #[must_use]
    pub fn bearer_token(mut self, token: &str) -> Self {
        self.token = Some(token.trim().into());
        self
    }

    /// Like [`bearer_token`](Self::bearer_token), but adds a token that allows only these scopes. Call it for each token. For a
    /// rotation, give the old and the new one the same scopes.
    ///
    /// An instance forwards queries with its own tokens, so one of them needs [`Scope::Read`].
    #[must_use]
    pub fn scoped_token(mut self, token: &str, scopes: &[Scope]) -> Self {
        self.scoped.push((token.trim().into(), Scopes::of(scopes)));
        self
    }

    /// Makes [`StateServer::security`] discard the tokens that the server already has, such as
    /// those from an `App`'s environment. If these settings have no token, the server then requires none.
    ///
    /// ```
    /// # use streams_http::{Security, StateServer};
    /// # let server = StateServer::new();
    /// let server = server.security(Security::default().bearer_token("secret").only_these_tokens());
    /// ```
    #[must_use]
    pub fn only_these_tokens(mut self) -> Self {
        self.is_exclusive = true;
        self
    }

    /// Takes everything that these settings do not specify from `earlier`.
    pub(crate) fn inherit(mut self, earlier: &Security) -> Self {
        self.identity = self.identity.or_else(|| earlier.identity.clone());
        self.authorities = self.authorities.or_else(|| earlier.authorities.clone());
        self.tls |= earlier.tls;
        if self.is_exclusive {
            return self;
        }
        self.is_exclusive = earlier.is_exclusive;
        // A token that is listed again has only its new scopes.
        let listed = self.scoped.clone();
        let is_listed = |token: &Arc<str>| listed.iter().any(|(other, _)| other == token);
        if self.token.is_none() {
            self.token = earlier.token.clone().filter(|token| !is_listed(token));
        }
        for (token, scopes) in &earlier.scoped {
            if !is_listed(token) {
                self.scoped.push((Arc::clone(token), *scopes));
            }
        }
        self
    }

    /// Returns the settings for an application that is mounted in a server with these settings.
    pub(crate) fn for_mounted(&self, application: &Security) -> Self {
        let mut security = self.clone();
        if self.tokens().is_none() && !self.is_exclusive {
            security.token.clone_from(&application.token);
            security.scoped.clone_from(&application.scoped);
        }
        security
    }

    /// Returns all tokens, or `None` if requests need none.
    pub(crate) fn tokens(&self) -> Option<Tokens> {
        let first = self.token.clone().map(|token| (token, Scopes::of(SCOPES)));
        let all: Arc<[_]> = first.into_iter().chain(self.scoped.iter().cloned()).collect();
        (!all.is_empty()).then_some(Tokens(all))
    }

    /// Serves TLS with this PEM certificate chain and private key, and uses TLS for requests to other instances.
    #[must_use]
    pub fn tls(mut self, certificate_chain: impl Into<PathBuf>, private_key: impl Into<PathBuf>) -> Self {
        self.identity = Some((certificate_chain.into(), private_key.into()));
        self.tls = true;
        self
    }

    /// Trusts the certificate authorities in this PEM file in addition to the system's. Implies TLS.
    #[must_use]
    pub fn authorities(mut self, file: impl Into<PathBuf>) -> Self {
        self.authorities = Some(file.into());
        self.tls = true;
        self
    }
}

/// Applies `change` to a server. The result keeps the server's tokens and TLS, even if it is another server.
pub fn change_server(server: StateServer, change: impl FnOnce(StateServer) -> StateServer) -> StateServer {
    let earlier = server.security.clone();
    let mut changed = change(server);
    changed.security = changed.security.inherit(&earlier);
    changed
}

impl std::fmt::Debug for Security {
    /// Omits the token.
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Security")
            .field("token", &self.tokens().is_some())
            .field("identity", &self.identity)
            .field("authorities", &self.authorities)
            .finish_non_exhaustive()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_explicit_request_removes_tokens() {
        let server = StateServer::new().security(Security::default().bearer_token("secret"));
        let with_tls = server.clone().security(Security::default().authorities("ca.pem"));
        assert!(with_tls.security.tokens().is_some());
        assert!(
            change_server(server.clone(), |_| StateServer::new())
                .security
                .tokens()
                .is_some()
        );
        assert!(
            server
                .security(Security::default().only_these_tokens())
                .security
                .tokens()
                .is_none()
        );
    }
}
