//! The HTTP server: probes, metrics, the status page and queries.

use std::env::VarError;
use std::net::SocketAddr;
use std::sync::OnceLock;

use streams_dsl::KafkaStreams;
use streams_http::internal::{SCOPES, change_server};
use streams_http::{PrometheusRecorder, RunningServer, Scope, Security, StateServer};

use super::hooks::ChangeServer;
use crate::error::{AppError, Exit};

/// `None` if the program installed its own recorder.
static RECORDER: OnceLock<Option<PrometheusRecorder>> = OnceLock::new();

/// The variables that have further tokens, separated by white space.
const TOKENS: [(&str, &[Scope]); 5] = [
    ("INSTANCE_TOKEN_NEXT", SCOPES),
    ("INSTANCE_TOKEN_READ", &[Scope::Read]),
    ("INSTANCE_TOKEN_EVENTS", &[Scope::SendEvents]),
    ("INSTANCE_TOKEN_ACCOUNTS", &[Scope::ManageAccounts]),
    ("INSTANCE_TOKEN_OPERATE", &[Scope::Operate]),
];

/// Returns a variable's value, unless it is blank.
fn variable(name: &str) -> Result<Option<String>, AppError> {
    match std::env::var(name) {
        Ok(value) if !value.trim().is_empty() => Ok(Some(value)),
        Ok(_) | Err(VarError::NotPresent) => Ok(None),
        Err(VarError::NotUnicode(_)) => Err(AppError::invalid(format!(
            "{name} is not valid UTF-8; set it to plain text"
        ))),
    }
}

/// Returns the tokens of the environment.
fn tokens() -> Result<Security, AppError> {
    let mut security = Security::default();
    if let Some(token) = variable("INSTANCE_TOKEN")? {
        security = security.bearer_token(&token);
    }
    for (name, scopes) in TOKENS {
        for token in variable(name)?.unwrap_or_default().split_whitespace() {
            security = security.scoped_token(token, scopes);
        }
    }
    Ok(security)
}

/// Returns the TLS settings of the environment.
fn tls() -> Result<Security, AppError> {
    let authorities = variable("INSTANCE_TLS_CA")?;
    let security = match (variable("INSTANCE_TLS_CERTIFICATE")?, variable("INSTANCE_TLS_KEY")?) {
        (Some(certificate), Some(key)) => Security::default().tls(certificate, key),
        (None, None) if authorities.is_none() => Security::default(),
        _ => {
            return Err(AppError::invalid(
                "the TLS settings are incomplete; set both INSTANCE_TLS_CERTIFICATE and INSTANCE_TLS_KEY to PEM files",
            ));
        }
    };
    Ok(match authorities {
        Some(file) => security.authorities(file),
        None => security,
    })
}

/// Serves `streams` until the returned server is dropped.
pub(super) fn serve(
    streams: &KafkaStreams,
    address: SocketAddr,
    changes: &[ChangeServer],
) -> Result<RunningServer, AppError> {
    let mut server = StateServer::of(streams).security(tokens()?).security(tls()?);
    match RECORDER.get_or_init(|| PrometheusRecorder::default().install().ok()) {
        Some(recorder) => server = server.metrics(recorder.clone()),
        None => tracing::warn!(
            "the program has installed its own metrics recorder, which gets the application's metrics; /metrics is \
             served only if you add it with `App::http`"
        ),
    }
    for change in changes {
        server = change_server(server, change);
    }
    let server = server.listen(address);
    let server = server.map_err(|error| AppError::new(Exit::Unavailable, error))?;
    tracing::info!(address = %server.address(), "listening for HTTP");
    Ok(server)
}
