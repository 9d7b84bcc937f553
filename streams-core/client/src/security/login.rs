//! SASL authentication: `SaslHandshake` and `SaslAuthenticate` on an open connection.
//!
//! Source: KIP-43, KIP-152 (framed logins), KIP-255 (OAUTHBEARER, RFC 7628), KIP-368 (session expiry).

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;

use super::Security;
use super::scram::Scram;
use super::settings::Credentials;
use crate::config::OAuthBearerToken;
use crate::membership::codec::sasl::{
    SaslAuthenticateRequest, SaslAuthenticateResponse, SaslHandshakeRequest, SaslHandshakeResponse,
};

const UNSUPPORTED_SASL_MECHANISM: i16 = 33;
const ILLEGAL_SASL_STATE: i16 = 34;
/// The message that ends a rejected OAUTHBEARER exchange (RFC 7628, 3.2.3).
const ACKNOWLEDGE_REFUSAL: &[u8] = b"\x01";

/// A transport for SASL messages.
pub(crate) trait Exchange {
    /// The reason a request got no response.
    type Error;

    /// Sends a `SaslHandshake` request and reads its response.
    fn handshake(&mut self, request: &SaslHandshakeRequest) -> Result<SaslHandshakeResponse, Self::Error>;

    /// Sends a `SaslAuthenticate` request and reads its response.
    fn authenticate(&mut self, request: &SaslAuthenticateRequest) -> Result<SaslAuthenticateResponse, Self::Error>;
}

/// Why a login failed.
#[derive(Debug)]
pub(crate) enum LoginFailure<E> {
    /// The transport failed.
    Exchange(E),
    /// No token was available. This may be transient.
    NoToken(String),
    /// Authentication was rejected. The string gives the remedy.
    Refused(String),
}

impl<E> From<E> for LoginFailure<E> {
    fn from(error: E) -> Self {
        Self::Exchange(error)
    }
}

/// Authenticates if SASL is configured. Returns the session lifetime in milliseconds, or `None` if it is unlimited.
pub(crate) fn log_in<X: Exchange>(
    security: &Security,
    exchange: &mut X,
) -> Result<Option<u64>, LoginFailure<X::Error>> {
    let Some(login) = &security.login else { return Ok(None) };
    let mechanism = login.mechanism();
    let request = SaslHandshakeRequest {
        mechanism: mechanism.to_owned(),
    };
    let answer = exchange.handshake(&request)?;
    match answer.error_code {
        0 => {}
        UNSUPPORTED_SASL_MECHANISM => {
            let offered = answer.mechanisms.join(", ");
            return Err(LoginFailure::Refused(format!(
                "the listener does not support SASL mechanism {mechanism}, only {offered}; set sasl.mechanism to one \
                 of these, or enable {mechanism} on the brokers (sasl.enabled.mechanisms)"
            )));
        }
        ILLEGAL_SASL_STATE => {
            return Err(LoginFailure::Refused(format!(
                "the listener does not use SASL; set security.protocol={}, or use another port",
                if security.encrypts() { "SSL" } else { "PLAINTEXT" }
            )));
        }
        code => {
            return Err(LoginFailure::Refused(format!(
                "the SASL handshake for {mechanism} failed (error {code})"
            )));
        }
    }
    let lifetime_ms = match &**login {
        Credentials::Plain { user, password } => {
            let message = format!("\0{user}\0{password}").into_bytes();
            step(exchange, message, &|why| wrong_password(mechanism, user, why))?.session_lifetime_ms
        }
        Credentials::Scram { hash, user, password } => {
            let nonce = nonce().map_err(LoginFailure::Refused)?;
            let mut scram = Scram::new(*hash, user, password, nonce);
            let refused = |why: &str| wrong_password(mechanism, user, why);
            let distrust =
                |why: String| LoginFailure::Refused(format!("the broker sent an invalid {mechanism} response: {why}"));
            let first = step(exchange, scram.first(), &refused)?;
            let last = scram.last(&first.auth_bytes).map_err(distrust)?;
            let done = step(exchange, last, &refused)?;
            scram.check(&done.auth_bytes).map_err(distrust)?;
            done.session_lifetime_ms
        }
        Credentials::OAuthBearer(tokens) => {
            let token = tokens
                .token()
                .map_err(|error| LoginFailure::NoToken(error.to_string()))?;
            by_token(exchange, &token)?
        }
    };
    Ok(u64::try_from(lifetime_ms).ok().filter(|lifetime_ms| *lifetime_ms > 0))
}

fn by_token<X: Exchange>(exchange: &mut X, token: &OAuthBearerToken) -> Result<i64, LoginFailure<X::Error>> {
    let mut message = format!("n,,\x01auth=Bearer {}", token.value);
    for (name, value) in &token.extensions {
        message.push_str(&format!("\x01{name}={value}"));
    }
    message.push_str("\x01\x01");
    let refused = |why: &str| {
        format!(
            "the brokers rejected the token of `{}` ({why}); check its issuer, audience and expiry against the \
             listener's sasl.oauthbearer.* settings",
            token.principal_name
        )
    };
    let answer = step(exchange, message.into_bytes(), &refused)?;
    if answer.auth_bytes.is_empty() {
        return Ok(answer.session_lifetime_ms);
    }
    // The broker sends the reason first, and the error only after the client acknowledges it.
    let why = String::from_utf8_lossy(&answer.auth_bytes).into_owned();
    step(exchange, ACKNOWLEDGE_REFUSAL.to_vec(), &|_| refused(&why))?;
    Err(LoginFailure::Refused(refused(&why)))
}

fn step<X: Exchange>(
    exchange: &mut X,
    auth_bytes: Vec<u8>,
    refused: &dyn Fn(&str) -> String,
) -> Result<SaslAuthenticateResponse, LoginFailure<X::Error>> {
    let answer = exchange.authenticate(&SaslAuthenticateRequest { auth_bytes })?;
    match answer.error_code {
        0 => Ok(answer),
        code => {
            let why = answer.error_message.clone().unwrap_or_else(|| format!("error {code}"));
            Err(LoginFailure::Refused(refused(&why)))
        }
    }
}

fn wrong_password(mechanism: &str, user: &str, why: &str) -> String {
    format!(
        "{mechanism} authentication failed for user `{user}` ({why}); check sasl.username and sasl.password (Java: \
         sasl.jaas.config), and that the user has {mechanism} credentials on the brokers"
    )
}

/// Returns 24 random bytes, encoded as a string.
fn nonce() -> Result<String, String> {
    let mut bytes = [0; 24];
    openssl::rand::rand_bytes(&mut bytes).map_err(|error| format!("failed to generate a random nonce: {error}"))?;
    Ok(URL_SAFE_NO_PAD.encode(bytes))
}
