//! The HTTP port of `--serve`: status page, probes, metrics and stores.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};

use anyhow::{Context as _, Result};
use streams_app::http::{PrometheusRecorder, RunningServer, Security, StateServer};
use streams_dsl::KafkaStreams;

/// The default address: localhost, on the port that Kafka's exporters use.
pub const ADDRESS: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::LOCALHOST), 9_404);

/// Serves an instance until the returned value is dropped. Call it before starting the instance: metrics are lost until
/// a recorder is installed, and probes need a response while global stores are restored.
///
/// # Errors
/// Fails if the address cannot be bound, or another recorder is installed.
pub fn serve(streams: &KafkaStreams, address: SocketAddr) -> Result<RunningServer> {
    let token = std::env::var("BILLING_TOKEN").ok().filter(|token| !token.is_empty());
    let has_page = token.is_some() || address.ip().is_loopback();
    let server = match token {
        Some(token) => StateServer::of(streams).security(Security::default().bearer_token(&token)),
        None if has_page => StateServer::of(streams),
        // Do not expose invoices to the whole network.
        None => StateServer::new().health_source("streams", streams.health()),
    };
    let server = server.metrics(PrometheusRecorder::default().install()?).listen(address);
    let server = server.context("cannot start the HTTP server; choose another --metrics-port (0 picks a free port)")?;
    println!("METRICS http://{}/metrics", server.address());
    if has_page {
        println!("PAGE http://{}/status", server.address());
    }
    Ok(server)
}
