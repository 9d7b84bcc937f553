//! The HTTP server: probes, metrics, the status page and queries.

use std::net::SocketAddr;
use std::sync::OnceLock;

use streams_dsl::KafkaStreams;
use streams_http::{PrometheusRecorder, RunningServer, Scope, Security, StateServer};

use super::hooks::ChangeServer;
use crate::error::{AppError, Exit};

/// `None` if the program installed its own recorder.
static RECORDER: OnceLock<Option<PrometheusRecorder>> = OnceLock::new();

/// The variables that have further tokens, separated by white space.
const TOKENS: [(&str, &[Scope]); 5] = [
    ("INSTANCE_TOKEN_NEXT", Scope::ALL),
    ("INSTANCE_TOKEN_READ", &[Scope::Read]),
    ("INSTANCE_TOKEN_EVENTS", &[Scope::SendEvents]),
    ("INSTANCE_TOKEN_ACCOUNTS", &[Scope::ManageAccounts]),
    ("INSTANCE_TOKEN_OPERATE", &[Scope::Operate]),
];

/// Returns the tokens of the environment, if it has any.
fn security(variable: impl Fn(&str) -> String) -> Option<Security> {
    // A mounted secret often ends with a newline.
    let first = Some(variable("INSTANCE_TOKEN")).filter(|token| !token.trim().is_empty());
    let mut security = first.map(|token| Security::default().bearer_token(&token));
    for (name, scopes) in TOKENS {
        for token in variable(name).split_whitespace() {
            security = Some(security.unwrap_or_default().scoped_token(token, scopes));
        }
    }
    security
}

/// Serves `streams` until the returned server is dropped.
pub(super) fn serve(
    streams: &KafkaStreams,
    address: SocketAddr,
    changes: &[ChangeServer],
) -> Result<RunningServer, AppError> {
    let mut server = match security(|name| std::env::var(name).unwrap_or_default()) {
        None if address.ip().is_loopback() => StateServer::of(streams),
        None => {
            tracing::info!("serving only probes and metrics; set INSTANCE_TOKEN for the status page and queries");
            StateServer::new().health_source("streams", streams.health())
        }
        Some(security) => StateServer::of(streams).security(security),
    };
    if let Some(recorder) = RECORDER.get_or_init(|| PrometheusRecorder::default().install().ok()) {
        server = server.metrics(recorder.clone());
    }
    let server = changes.iter().fold(server, |server, change| change(server));
    let server = server.listen(address);
    let server = server.map_err(|error| AppError::new(Exit::Unavailable, error))?;
    tracing::info!(address = %server.address(), "listening for HTTP");
    Ok(server)
}
