//! Obtains OAUTHBEARER tokens as the `sasl.oauthbearer.…` settings describe: from a file or an OIDC endpoint. librdkafka is
//! built without its own OIDC support, which could not serve this library's connections anyway.

mod endpoint;

use std::collections::BTreeMap;
use std::io::Read as _;

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use serde_json::Value;

use super::settings::Properties;
use crate::clock::Clock;
use crate::config::{OAuthBearerToken, OAuthBearerTokenCallback};
use crate::text::read_text;
use endpoint::TokenEndpoint;

/// The maximum size of a token file or an endpoint's response.
const MAX_BYTES: u64 = 1 << 20;
/// How long a token from a file, or one of unknown lifetime, is used at most, in milliseconds.
const SHORT_LIFETIME_MS: i64 = 60_000;

/// Returns whether this module reads the setting. librdkafka must not get it.
pub(crate) fn is_token_source_setting(name: &str) -> bool {
    (name.starts_with("sasl.oauthbearer.") && name != "sasl.oauthbearer.config") || name.starts_with("https.ca.")
}

/// Returns the application's callback, or else one for `sasl.oauthbearer.token.endpoint.url`. Either adds
/// `sasl.oauthbearer.extensions`.
pub(crate) fn token_source(
    properties: &[(String, String)],
    callback: Option<&OAuthBearerTokenCallback>,
) -> Option<OAuthBearerTokenCallback> {
    let properties = Properties(properties);
    let source = callback.cloned().or_else(|| built_in(&properties))?;
    let Some(extensions) = properties.get("sasl.oauthbearer.extensions") else {
        return Some(source);
    };
    let pairs = extensions.split(',').filter_map(|pair| pair.split_once('='));
    let extensions: BTreeMap<_, _> = pairs
        .map(|(name, value)| (name.trim().to_owned(), value.to_owned()))
        .collect();
    Some(OAuthBearerTokenCallback::new(move || {
        let mut token = source.token()?;
        token.extensions = extensions.clone().into_iter().chain(token.extensions).collect();
        Ok(token)
    }))
}

fn built_in(properties: &Properties<'_>) -> Option<OAuthBearerTokenCallback> {
    let url = properties.get("sasl.oauthbearer.token.endpoint.url")?;
    Some(
        match url.strip_prefix("file://").or_else(|| url.strip_prefix("file:")) {
            Some(path) => {
                let path = path.to_owned();
                OAuthBearerTokenCallback::new(move || Ok(from_file(&path, Clock::new().now_ms())?))
            }
            None => {
                let endpoint = TokenEndpoint::shared(url, properties);
                OAuthBearerTokenCallback::new(move || Ok(endpoint.token(Clock::new().now_ms())?))
            }
        },
    )
}

fn from_file(path: &str, now_ms: i64) -> Result<OAuthBearerToken, String> {
    let text = std::fs::File::open(path).and_then(|file| read_text(file.take(MAX_BYTES)));
    let text = text.map_err(|error| format!("cannot read the token file {path}: {error}"))?;
    let mut token = token_of(text.trim(), None, now_ms)
        .map_err(|problem| format!("the token in {path} {problem}; check the process that writes the file"))?;
    // The file may be replaced at any time.
    token.lifetime_ms = token.lifetime_ms.min(now_ms + SHORT_LIFETIME_MS);
    Ok(token)
}

/// Returns the token with its expiry time and subject. A JWT states both; its signature is left to the brokers.
fn token_of(value: &str, expires_in_s: Option<i64>, now_ms: i64) -> Result<OAuthBearerToken, String> {
    if value.is_empty() || !value.bytes().all(|byte| byte.is_ascii_graphic()) {
        return Err("is empty or is not a single word".to_owned());
    }
    let payload = value
        .split('.')
        .nth(1)
        .and_then(|part| URL_SAFE_NO_PAD.decode(part.trim_end_matches('=')).ok());
    let claims: Value = payload
        .and_then(|json| serde_json::from_slice(&json).ok())
        .unwrap_or_default();
    let claimed_ms = claims
        .get("exp")
        .and_then(Value::as_f64)
        .map(|seconds| (seconds * 1_000.0) as i64);
    let stated_ms = expires_in_s.map(|seconds| now_ms.saturating_add(seconds.saturating_mul(1_000)));
    let expires_ms = claimed_ms
        .into_iter()
        .chain(stated_ms)
        .min()
        .unwrap_or(now_ms + SHORT_LIFETIME_MS);
    if expires_ms <= now_ms {
        return Err(format!("expired {} s ago", now_ms.saturating_sub(expires_ms) / 1_000));
    }
    let subject = claims.get("sub").and_then(Value::as_str).unwrap_or("unknown");
    // librdkafka converts the time to microseconds, which must not overflow.
    Ok(OAuthBearerToken::new(
        value,
        expires_ms.min(now_ms + 86_400_000),
        subject,
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn token_file_is_reread_every_minute_and_validated() {
        let file = tempfile::NamedTempFile::new().unwrap();
        let read = |text: &str, now_ms| {
            std::fs::write(&file, text).unwrap();
            from_file(file.path().to_str().unwrap(), now_ms).map(|token| (token.lifetime_ms, token.principal_name))
        };
        let jwt = format!(
            "e30.{}.signature\n",
            URL_SAFE_NO_PAD.encode(r#"{"sub":"billing","exp":100}"#)
        );
        assert_eq!(read(&jwt, 0), Ok((60_000, "billing".to_owned())));
        assert_eq!(read(&jwt, 90_000), Ok((100_000, "billing".to_owned())));
        assert_eq!(read("opaque", 0), Ok((60_000, "unknown".to_owned())));
        assert!(read(&jwt, 105_000).unwrap_err().contains("expired 5 s ago"));
        assert!(read("\n", 0).unwrap_err().contains("is empty"));
        assert!(!read("secret words", 0).unwrap_err().contains("secret"));
    }

    #[test]
    fn extensions_are_added_to_the_tokens_of_a_callback() {
        let callback = OAuthBearerTokenCallback::new(|| Ok(OAuthBearerToken::new("token", 1, "billing")));
        let properties = [("sasl.oauthbearer.extensions".to_owned(), "cluster=a, pool=b".to_owned())];
        let token = token_source(&properties, Some(&callback)).unwrap().token().unwrap();
        let expected = [("cluster", "a"), ("pool", "b")].map(|(name, value)| (name.to_owned(), value.to_owned()));
        assert_eq!(token.extensions, BTreeMap::from(expected));
    }
}
