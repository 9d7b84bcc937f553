//! Builds a connection's security configuration from properties.

use std::sync::Arc;

use super::tls::context;
use super::{Security, SecuritySettingError, Tls};
use crate::config::OAuthBearerTokenCallback;

/// The properties of a client; a later value of a name wins.
pub(super) struct Properties<'p>(pub(super) &'p [(String, String)]);

impl Properties<'_> {
    /// Returns the value if it is set and not empty.
    pub(super) fn get(&self, name: &str) -> Option<&str> {
        let found = self.0.iter().rev().find(|(key, _)| key == name);
        found.map(|(_, value)| value.as_str()).filter(|value| !value.is_empty())
    }
}

/// The hash of a SCRAM mechanism.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ScramHash {
    Sha256,
    Sha512,
}

/// The SASL mechanism and its credentials. They are secret, so this does not implement `Debug`.
pub(super) enum Credentials {
    Plain {
        user: String,
        password: String,
    },
    Scram {
        hash: ScramHash,
        user: String,
        password: String,
    },
    OAuthBearer(OAuthBearerTokenCallback),
}

impl Credentials {
    /// Returns the mechanism's name.
    pub(super) fn mechanism(&self) -> &'static str {
        match self {
            Self::Plain { .. } => "PLAIN",
            Self::Scram {
                hash: ScramHash::Sha256,
                ..
            } => "SCRAM-SHA-256",
            Self::Scram {
                hash: ScramHash::Sha512,
                ..
            } => "SCRAM-SHA-512",
            Self::OAuthBearer(_) => "OAUTHBEARER",
        }
    }
}

pub(super) fn read(
    properties: &Properties<'_>,
    tokens: Option<&OAuthBearerTokenCallback>,
) -> Result<Security, SecuritySettingError> {
    let given = properties.get("security.protocol").unwrap_or("PLAINTEXT");
    let (name, encrypts, logs_in) = match given.to_ascii_uppercase().as_str() {
        "PLAINTEXT" => ("PLAINTEXT", false, false),
        "SSL" => ("SSL", true, false),
        "SASL_PLAINTEXT" => ("SASL_PLAINTEXT", false, true),
        "SASL_SSL" => ("SASL_SSL", true, true),
        _ => {
            return Err(SecuritySettingError::new(
                "security.protocol",
                format!("unknown value `{given}`; expected PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL"),
            ));
        }
    };
    let tls = encrypts.then(|| tls(properties)).transpose()?.map(Arc::new);
    let login = logs_in
        .then(|| credentials(properties, tokens))
        .transpose()?
        .map(Arc::new);
    Ok(Security { name, tls, login })
}

fn tls(properties: &Properties<'_>) -> Result<Tls, SecuritySettingError> {
    const ALGORITHM: &str = "ssl.endpoint.identification.algorithm";
    let check_name = match properties.get(ALGORITHM).unwrap_or("https") {
        algorithm if algorithm.eq_ignore_ascii_case("https") => true,
        algorithm if algorithm.eq_ignore_ascii_case("none") => false,
        other => {
            let reason = format!("unknown value `{other}`; expected `https` or `none`");
            return Err(SecuritySettingError::new(ALGORITHM, reason));
        }
    };
    let context = context(properties)?;
    Ok(Tls { context, check_name })
}

fn credentials(
    properties: &Properties<'_>,
    tokens: Option<&OAuthBearerTokenCallback>,
) -> Result<Credentials, SecuritySettingError> {
    const MECHANISM: &str = "sasl.mechanism";
    let given = properties.get(MECHANISM).or_else(|| properties.get("sasl.mechanisms"));
    let given = given.unwrap_or("GSSAPI").to_ascii_uppercase();
    let hash = match given.as_str() {
        "PLAIN" => None,
        "SCRAM-SHA-256" => Some(ScramHash::Sha256),
        "SCRAM-SHA-512" => Some(ScramHash::Sha512),
        "OAUTHBEARER" => {
            let missing = "OAUTHBEARER needs tokens: set sasl.oauthbearer.token.endpoint.url to an OIDC endpoint or a file, or \
                           supply them with StreamsConfig::oauthbearer_token";
            let tokens = super::token_source(properties.0, tokens);
            return tokens
                .map(Credentials::OAuthBearer)
                .ok_or_else(|| SecuritySettingError::new(MECHANISM, missing));
        }
        _ => {
            return Err(SecuritySettingError::new(
                MECHANISM,
                format!("unsupported mechanism `{given}`; expected PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or OAUTHBEARER"),
            ));
        }
    };
    let of = |key: &'static str| {
        let missing = || SecuritySettingError::new(key, format!("missing, but required for {given}"));
        properties.get(key).map(str::to_owned).ok_or_else(missing)
    };
    let (user, password) = (of("sasl.username")?, of("sasl.password")?);
    Ok(match hash {
        None => Credentials::Plain { user, password },
        Some(hash) => Credentials::Scram { hash, user, password },
    })
}
