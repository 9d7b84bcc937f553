//! An axum service that also adds up each customer's usage.

use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::routing::get;
use streams_dsl::prelude::*;
use streams_dsl::{KafkaStreams, Properties, State};
use streams_http::{PrometheusRecorder, StateServer};
use tokio::net::TcpListener;
use tokio::signal::unix::{SignalKind, signal};

/// Less than the 30 s after which Kubernetes kills a pod.
const STOP_TIMEOUT: Duration = Duration::from_secs(25);

/// Adds up the topic `<application.id>-usage` by customer, in the store `totals`.
fn topology(config: &StreamsConfig) -> Result<Topology, TopologyError> {
    let builder = StreamsBuilder::new();
    builder
        .stream::<String, String>(&format!("{}-usage", config.application_id))
        .try_map_values(|_customer, units| Ok(units.trim().parse::<i64>()?))
        .group_by_key()
        .aggregate(|| 0_i64, |_customer, units, total| total + units, "totals");
    builder.build()
}

/// Serves on the address in `LISTEN` until SIGTERM, Ctrl-C or a fatal error of the topology.
///
/// # Errors
/// Fails if a setting is invalid, the port is in use, or the topology has failed.
pub async fn serve() -> Result<(), BoxError> {
    // The library uses the process's subscriber and recorder. Install them before its start.
    tracing_subscriber::fmt().with_ansi(false).init();
    let recorder = PrometheusRecorder::default().install()?;
    let mut terminate = signal(SignalKind::terminate())?;
    let listener = TcpListener::bind(std::env::var("LISTEN").as_deref().unwrap_or("127.0.0.1:8080")).await?;
    let address = listener.local_addr()?;

    let config = StreamsConfig::new("totals", "localhost:9092")
        .state_dir("totals-state")
        .application_server(address.to_string())
        .with(&Properties::new().env(std::env::vars_os())?)?;
    let streams = Arc::new(KafkaStreams::new(topology(&config)?, config)?);
    streams.enable_rolling_deploys()?;

    let routes = Router::new()
        .route("/", get(async || "The service's own routes go here.\n"))
        .route("/metrics", get(async move || recorder.render()))
        .nest("/streams", StateServer::of(&streams).router_for(address)?);
    // The probes must answer while the start blocks.
    let mut server = tokio::spawn(axum::serve(listener, routes).into_future());
    tracing::info!("listening on http://{address}");

    let result = tokio::select! {
        result = run(Arc::clone(&streams)) => result,
        _ = &mut server => Err("the HTTP server has stopped".into()),
        _ = terminate.recv() => Ok(()),
        _ = tokio::signal::ctrl_c() => Ok(()),
    };
    let is_closed = streams.close_async(STOP_TIMEOUT).await;
    match streams.error() {
        Some(error) => Err(error.into()),
        None if !is_closed => Err("the topology did not stop in time".into()),
        None => result,
    }
}

/// Starts the topology, and returns when it has stopped by itself.
async fn run(streams: Arc<KafkaStreams>) -> Result<(), BoxError> {
    let mut states = streams.state_changes();
    tokio::task::spawn_blocking(move || streams.start()).await??;
    states.wait_for(|state| State::is_final(*state)).await?;
    Ok(())
}
