//! Runs an application on brokers.

mod hooks;
mod http;
mod order;
mod preflight;
mod stop;

use std::ffi::OsString;
use std::sync::Arc;
use std::time::Duration;

use streams_dsl::{Error, KafkaStreams, StreamsConfig};
use tracing_subscriber::EnvFilter;

use crate::args::AppArgs;
use crate::error::{AppError, Exit};
use crate::logging::{self, FilterHandle, LogFormat};
use crate::topology::Program;
use stop::Stop;
use streams_core::kafka::app_defaults::{prefer_rolling_deploys, prefer_short_session};

pub use hooks::Companion;
pub(crate) use hooks::{Hooks, Options};
pub use order::keep_stored_order;
pub(crate) use stop::exit_if_interrupted;

const CONNECT_TIMEOUT_SECONDS: u32 = 10;
/// Less than the 30 s that Kubernetes waits before SIGKILL.
const STOP_TIMEOUT_SECONDS: u32 = 25;
/// How often the instance and its companions are checked.
const POLL: Duration = Duration::from_millis(100);

impl Options {
    /// Runs until a signal arrives or a part stops.
    pub(crate) fn run(
        self,
        mut hooks: Hooks,
        program: &Program,
        mut config: StreamsConfig,
        args: &AppArgs,
    ) -> Result<(), AppError> {
        let seconds = |given: Option<u32>, default| Duration::from_secs(given.unwrap_or(default).into());
        let log_filter = logging::install(args.log.clone(), "info", args.log_format)?;
        let stop_timeout = seconds(args.stop_timeout, STOP_TIMEOUT_SECONDS);
        let stop = Stop::on_signals(stop_timeout, args.log_format == LogFormat::Json)?;
        let address = args.http.or(self.address);
        if config.application_server.is_none() {
            let reachable = address.filter(|address| !address.ip().is_unspecified() && address.port() != 0);
            config.application_server = reachable.map(|address| address.to_string());
        }
        let connect_timeout = seconds(args.connect_timeout, CONNECT_TIMEOUT_SECONDS);
        let companions = std::mem::take(&mut hooks.companions);
        let started = preflight::check(&config, address, connect_timeout, &stop).and_then(|()| {
            if args.properties()?.get("processing.order").is_none() {
                keep_stored_order(&mut config, program.topology())?;
            }
            for change in &hooks.config_changes {
                change(&mut config)?;
            }
            for check in &hooks.topic_checks {
                check(&config)?;
            }
            let streams = create(program, &config, log_filter)?;
            // Listen before the start, so that probes are answered while global stores are restored.
            let server = address
                .map(|address| http::serve(&streams, address, &hooks.servers))
                .transpose()?;
            self.start(&hooks, &streams, &stop)?;
            Ok((streams, server))
        });
        let (streams, server) = match started {
            Ok(started) => started,
            Err(_) if stop.is_requested() && self.until.is_none() => return Ok(()),
            Err(error) => return Err(error),
        };
        let mut running = Vec::new();
        let started = companions.into_iter().try_for_each(|start| {
            running.push(start(&streams).map_err(|error| AppError::new(Exit::Unavailable, error))?);
            Ok(())
        });
        let is_running = |companion: &dyn Companion| companion.is_running();
        while started.is_ok()
            && !streams.state().is_final()
            && running.iter().map(Box::as_ref).all(is_running)
            && !stop.wait(POLL)
        {}
        let stopped = shut_down(&streams, running, &stop);
        // A slow HTTP client must not make a completed stop time out.
        stop.finish();
        drop(server);
        started.and(stopped)?;
        match self.until {
            Some(_) => streams.run_report().map(drop).map_err(AppError::failed),
            None => Ok(()),
        }
    }

    /// Returns the arguments of a `streams` command, with the flag for an application that uses rolling deploys.
    pub(crate) fn command_arguments(&self, given: &[OsString]) -> Vec<OsString> {
        let flag = OsString::from("--rolling-deploys");
        let is_needed = !self.has_no_rolling_deploys && !given.contains(&flag);
        is_needed
            .then_some(flag)
            .into_iter()
            .chain(self.command_flags.iter().map(OsString::from))
            .chain(given.iter().cloned())
            .collect()
    }

    /// Passes an instance to the hooks and starts it. From then on, a signal closes it.
    fn start(&self, hooks: &Hooks, streams: &Arc<KafkaStreams>, stop: &Stop) -> Result<(), AppError> {
        for hook in &hooks.before_start {
            hook(streams).map_err(|error| AppError::or_new(Exit::Unavailable, error))?;
        }
        if !self.has_no_rolling_deploys {
            prefer_rolling_deploys(streams).map_err(AppError::invalid)?;
        }
        prefer_short_session(streams);
        stop.closes(streams)?;
        let started = match &self.until {
            Some(until) => streams.start_until(until.clone()),
            None => streams.start(),
        };
        started.map_err(|error| match *error {
            // For example, a topology change that a rolling deploy cannot apply.
            Error::Config { .. } => AppError::invalid(error),
            _ => AppError::new(Exit::Unavailable, error),
        })
    }
}

/// Creates an instance that can change the log filter.
fn create(
    program: &Program,
    config: &StreamsConfig,
    log_filter: Option<FilterHandle>,
) -> Result<Arc<KafkaStreams>, AppError> {
    let streams = match program {
        Program::Loop(transactional) => transactional.instance(config.clone()),
        Program::Topology(topology) => KafkaStreams::new(topology.clone(), config.clone()),
    };
    let streams = Arc::new(streams.map_err(AppError::invalid)?);
    if let Some(handle) = log_filter {
        streams.set_log_level_setter(move |directives| {
            let (old, new) = (
                handle.with_current(ToString::to_string)?,
                EnvFilter::try_new(directives)?,
            );
            handle.reload(new)?;
            Ok(old)
        });
    }
    Ok(streams)
}

/// Stops the instance and then its companions, which may still have its last results to deliver.
fn shut_down(streams: &KafkaStreams, companions: Vec<Box<dyn Companion>>, stop: &Stop) -> Result<(), AppError> {
    let has_companion_stopped = !companions.iter().all(|companion| companion.is_running());
    let is_unexpected = has_companion_stopped && !streams.state().is_final() && !stop.is_requested();
    let is_closed = stop.close(streams);
    let mut result = Ok(());
    for companion in companions {
        result = result.and(companion.stop(stop.time_left()).map_err(AppError::failed));
    }
    match streams.error() {
        Some(error) if !is_closed => Err(AppError::new(Exit::Interrupted, error)),
        // A rolling deploy can still be refused after the start, when the old version has stopped.
        Some(error) if matches!(*error, Error::Config { .. }) => Err(AppError::invalid(error)),
        Some(error) => Err(AppError::failed(error)),
        None if !is_closed => Err(stop.timed_out()),
        None if is_unexpected => result.and(Err(AppError::failed("a companion task stopped unexpectedly"))),
        None => result,
    }
}
