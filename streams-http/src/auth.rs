//! Bearer tokens and their scopes.

use std::sync::Arc;

use axum::Router;
use axum::extract::{Request, State};
use axum::http::{HeaderMap, StatusCode, header};
use axum::middleware::{Next, from_fn, from_fn_with_state};
use axum::response::{IntoResponse, Response};

use crate::Scope;
use crate::wire::Problem;

/// A set of scopes.
#[derive(Clone, Copy, Default)]
pub(crate) struct Scopes(u8);

/// The tokens of a server.
#[derive(Clone)]
pub(crate) struct Tokens(pub(crate) Arc<[(Arc<str>, Scopes)]>);

impl Scopes {
    pub(crate) fn of(scopes: &[Scope]) -> Self {
        Scopes(scopes.iter().fold(0, |bits, scope| bits | 1 << *scope as u8))
    }

    pub(crate) fn has_any(self, scopes: &[Scope]) -> bool {
        self.0 & Scopes::of(scopes).0 != 0
    }
}

impl Tokens {
    /// Returns the scopes of a request's token, or `None` if it has no valid one.
    pub(crate) fn scopes(&self, headers: &HeaderMap) -> Option<Scopes> {
        let matching = self.0.iter().filter(|(token, _)| has(headers, token));
        matching.map(|(_, scopes)| *scopes).reduce(|a, b| Scopes(a.0 | b.0))
    }
}

/// Requires one of the tokens, if there are any, on all of these routes.
pub(crate) fn guard(routes: Router, tokens: Option<Tokens>) -> Router {
    match tokens {
        // `route_layer` would not protect the application's fallback.
        Some(tokens) => routes.layer(from_fn_with_state(tokens, check)),
        None => routes,
    }
}

/// Accepts a request only if it has a token, and notes that token's scopes.
async fn check(State(tokens): State<Tokens>, mut request: Request, next: Next) -> Response {
    let Some(scopes) = tokens.scopes(request.headers()) else {
        let how = [(header::WWW_AUTHENTICATE, "Bearer")];
        return (StatusCode::UNAUTHORIZED, how, "a bearer token is required\n").into_response();
    };
    request.extensions_mut().insert(scopes);
    next.run(request).await
}

/// Requires one of the scopes in `to_read` for `GET` and `HEAD`, and one of `to_change` for other methods. A server without
/// tokens requires nothing.
pub(crate) fn require(routes: Router, to_read: &'static [Scope], to_change: &'static [Scope]) -> Router {
    routes.layer(from_fn(move |request: Request, next: Next| async move {
        let needed = if request.method().is_safe() { to_read } else { to_change };
        if (request.extensions().get::<Scopes>()).is_some_and(|scopes| !scopes.has_any(needed)) {
            let names = Vec::from_iter(needed.iter().map(|scope| format!("`{scope:?}`"))).join(" or ");
            let message = format!("this token lacks the scope for the request; use one with the scope {names}");
            // The challenge of RFC 6750 distinguishes this from a 403 that no other token would avoid.
            let how = [(header::WWW_AUTHENTICATE, r#"Bearer error="insufficient_scope""#)];
            return (how, Problem::new(403, message)).into_response();
        }
        next.run(request).await
    }))
}

fn has(headers: &HeaderMap, token: &str) -> bool {
    let given = headers.get(header::AUTHORIZATION).and_then(|value| value.to_str().ok());
    let given = given.and_then(|value| value.split_once(' '));
    // The scheme is case-insensitive (RFC 9110). An empty token matches nothing.
    let given = given.filter(|(scheme, _)| scheme.eq_ignore_ascii_case("Bearer") && !token.is_empty());
    let given = given.map(|(_, token)| token.trim());
    // Compare in constant time.
    given.is_some_and(|given| given.len() == token.len() && openssl::memcmp::eq(given.as_bytes(), token.as_bytes()))
}
