//! Translates and checks the settings that obtain OAUTHBEARER tokens from an endpoint or a file (KIP-768).

use std::collections::BTreeMap;

use super::librdkafka;
use super::translate::Built;

const URL: &str = "sasl.oauthbearer.token.endpoint.url";
const URLENCODE: &str = "sasl.oauthbearer.header.urlencode";
const EXTENSIONS: &str = "sasl.oauthbearer.extensions";
const USE_A_CALLBACK: &str = "supply the tokens with `StreamsConfig::oauthbearer_token`, or in a file";

/// Sets the properties for the options of Java's `OAuthBearerLoginModule`.
pub(super) fn translate_options(options: Vec<(String, String)>, built: &mut Built) {
    let mut extensions = Vec::new();
    for (name, value) in options {
        match (name.as_str(), name.strip_prefix("extension_")) {
            ("clientId", _) => built.set("sasl.oauthbearer.client.id", value),
            ("clientSecret", _) => built.set("sasl.oauthbearer.client.secret", value),
            ("scope", _) => built.set("sasl.oauthbearer.scope", value),
            (_, Some(extension)) => extensions.push(format!("{extension}={value}")),
            // Translated with the other TLS stores.
            _ if name.starts_with("ssl.truststore.") => {}
            _ if name.starts_with("ssl.") => built.warn(
                "sasl.jaas.config",
                "`ssl.…` options other than the trust store have no effect: the token endpoint gets no client certificate, \
                 and is always verified, with `https.ca.location` or the system's authorities",
            ),
            // The name is not quoted, because it may be part of a badly quoted secret.
            _ => built.warn(
                "sasl.jaas.config",
                "options other than clientId, clientSecret, scope, extension_NAME and ssl.truststore.… have no effect",
            ),
        }
    }
    if !extensions.is_empty() {
        built.set(EXTENSIONS, extensions.join(","));
    }
}

/// Sets whether the client id and secret are URL-encoded in the token request.
pub(super) fn translate_encoding<'s>(get: &impl Fn(&str) -> Option<&'s str>, built: &mut Built) {
    match get(URLENCODE).map(|value| value.trim().to_ascii_lowercase()).as_deref() {
        None | Some("false") => {}
        Some("true") => built.set(URLENCODE, "true"),
        Some(_) => built.reject(URLENCODE, "must be `true` or `false`"),
    }
}

/// Rejects Java classes other than those whose behaviour is built in.
pub(super) fn check_classes<'s>(get: &impl Fn(&str) -> Option<&'s str>, built: &mut Built) {
    const BUILT_IN: [&str; 5] = [
        "OAuthBearerLoginCallbackHandler",
        "secured.OAuthBearerLoginCallbackHandler",
        "ClientCredentialsJwtRetriever",
        "DefaultJwtRetriever",
        "FileJwtRetriever",
    ];
    for key in [
        "sasl.login.callback.handler.class",
        "sasl.oauthbearer.jwt.retriever.class",
    ] {
        let Some(class) = get(key) else { continue };
        let name = class.strip_prefix("org.apache.kafka.common.security.oauthbearer.");
        if !name.is_some_and(|name| BUILT_IN.contains(&name)) {
            built.reject(
                key,
                format!("Java classes cannot be loaded; remove this setting and {USE_A_CALLBACK}"),
            );
        }
    }
}

/// Returns the invalid properties, each with a remedy. Having none is valid, because a callback is set later, in code.
pub(super) fn check(properties: &BTreeMap<String, String>) -> Vec<(&'static str, String)> {
    let get = |name: &str| {
        properties
            .get(name)
            .map(String::as_str)
            .filter(|value| !value.is_empty())
    };
    let is_unsupported = |key: &&str| match (*key, get(key)) {
        (_, None) => false,
        ("sasl.oauthbearer.grant.type", Some(grant)) => grant != "client_credentials",
        ("sasl.oauthbearer.metadata.authentication.type", Some(kind)) => kind != "none",
        (key, _) => key.starts_with("sasl.oauthbearer.assertion."),
    };
    let unsupported = librdkafka::ALL.iter().copied().filter(is_unsupported);
    let mut problems: Vec<_> = unsupported
        .map(|key| (key, format!("only client credentials are built in: {USE_A_CALLBACK}")))
        .collect();
    match get(URL) {
        None if get("sasl.oauthbearer.method").is_some_and(|method| method.eq_ignore_ascii_case("oidc")) => {
            problems.push((
                URL,
                "required by `sasl.oauthbearer.method=oidc`, but not set".to_owned(),
            ));
        }
        Some(url) if url.starts_with("https://") || url.starts_with("http://") => {
            for (key, alias) in [
                (
                    "sasl.oauthbearer.client.id",
                    "sasl.oauthbearer.client.credentials.client.id",
                ),
                (
                    "sasl.oauthbearer.client.secret",
                    "sasl.oauthbearer.client.credentials.client.secret",
                ),
            ] {
                if get(key).or(get(alias)).is_none() {
                    problems.push((
                        key,
                        "required, but not set; set it or Java's `sasl.jaas.config`".to_owned(),
                    ));
                }
            }
        }
        Some(url) if !url.starts_with("file:/") => {
            problems.push((URL, "must start with `https://`, `http://` or `file:/`".to_owned()));
        }
        _ => {}
    }
    let is_extension = |pair: &str| {
        let name = pair.split_once('=').map_or("", |(name, _)| name.trim());
        !name.is_empty() && name != "auth" && name.bytes().all(|byte| byte.is_ascii_alphabetic())
    };
    if get(EXTENSIONS).is_some_and(|extensions| !extensions.split(',').all(is_extension)) {
        let remedy =
            "expected comma-separated `name=value` pairs; a name must contain only letters and must not be `auth`";
        problems.push((EXTENSIONS, remedy.to_owned()));
    }
    problems
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn settings_that_cannot_yield_a_token_are_rejected() {
        let rejected = |pairs: &[(&str, &str)]| -> Vec<&str> {
            let owned = pairs
                .iter()
                .map(|(key, value)| ((*key).to_owned(), (*value).to_owned()));
            check(&owned.collect()).into_iter().map(|(key, _)| key).collect()
        };
        assert!(rejected(&[(URL, "file:///token"), (EXTENSIONS, "logicalCluster=a, pool=b")]).is_empty());
        assert_eq!(rejected(&[(URL, "/token"), (EXTENSIONS, "pool")]), [URL, EXTENSIONS]);
        assert_eq!(rejected(&[("sasl.oauthbearer.method", "OIDC")]), [URL]);
        let without_secret = [(URL, "https://issuer/token"), ("sasl.oauthbearer.client.id", "billing")];
        assert_eq!(rejected(&without_secret), ["sasl.oauthbearer.client.secret"]);
        let assertion = "sasl.oauthbearer.assertion.file";
        assert_eq!(rejected(&[(assertion, "/assertion")]), [assertion]);
    }
}
