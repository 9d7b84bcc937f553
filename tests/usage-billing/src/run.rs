//! Runs billing against a broker in this process: starts, monitors and stops the instance.

use std::cell::{Cell, OnceCell};
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use anyhow::Result;
use clap::Parser as _;
use streams_app::{App, AppArgs, Companion};
use streams_dsl::{BoxError, KafkaStreams, Properties, RunUntil, StreamsConfig};

use crate::endpoint;
use crate::statistics::Statistics;
use crate::topics::Names;
use crate::topology::{self, OnDeparture};

/// How often the statistics are sampled.
const SAMPLE_INTERVAL: Duration = Duration::from_millis(100);
/// The number of samples between progress lines.
const PRINT_LOOKS: u64 = 10;

/// The options of a billing run.
#[derive(Clone, Debug)]
pub struct RunOptions {
    /// The broker.
    pub bootstrap: String,
    /// The topics.
    pub names: Names,
    /// The state directory. Each process of an application needs a separate one.
    pub state_dir: PathBuf,
    /// Stream threads of this process (`num.stream.threads`).
    pub threads: u16,
    /// Kill this process, once, after it has read this many departures.
    pub kill_after: Option<u64>,
    /// Keep running after billing, and serve the status page and metrics at this address (port 0 picks a free port).
    pub serve: Option<SocketAddr>,
}

/// Bills until all input is committed or, with `serve`, until SIGTERM or Ctrl-C.
///
/// # Errors
/// Fails if the application fails, is stopped before all input is billed, or stalls.
#[allow(clippy::disallowed_methods, reason = "a program that tells how long it took")]
pub fn run(options: &RunOptions) -> Result<Statistics> {
    let started = Instant::now();
    let taken = Arc::new(AtomicU64::new(0));
    let on_departure = on_departure(options, Arc::clone(&taken));
    let (address, config) = (options.serve, config(options)?);
    let (server, result) = (OnceCell::new(), Rc::new(Cell::default()));
    // A restart waits for brokers that are down.
    let args = AppArgs::try_parse_from(["", "--log=error", "--connect-timeout=300", "--stop-timeout=60"])?;
    let app = App::new("usage-billing", topology::build(&options.names, on_departure));
    let app = app.args(args).defaults(|_| config).without_rolling_deploys();
    let app = match address {
        Some(address) => app.before_start(move |streams| {
            let _ = server.set(endpoint::serve(streams, address)?);
            Ok(())
        }),
        None => app.until(RunUntil::now()),
    };
    let statistics = Rc::clone(&result);
    let app = app.companion(move |streams| {
        let streams = Arc::clone(streams);
        let thread = std::thread::spawn(move || follow(&streams, &taken, started));
        Ok(Progress { thread, result })
    });
    let _ = app.try_run()?;
    let statistics = statistics.take();
    println!("{statistics}");
    Ok(statistics)
}

/// Returns the application's settings.
///
/// # Errors
/// Fails if the environment has an invalid setting.
pub fn config(options: &RunOptions) -> Result<StreamsConfig> {
    let properties = [
        ("application.id", options.names.application_id()),
        ("bootstrap.servers", options.bootstrap.clone()),
        ("state.dir", options.state_dir.display().to_string()),
        ("num.stream.threads", options.threads.to_string()),
        ("processing.guarantee", "exactly_once_v2".to_owned()),
        ("auto.offset.reset", "earliest".to_owned()),
        (
            "deserialization.exception.handler",
            "LogAndContinueExceptionHandler".to_owned(),
        ),
        ("errors.dead.letter.queue.topic.name", options.names.dead_letters()),
    ];
    // Environment variables, such as STREAMS_COMMIT_INTERVAL_MS=50, override these settings.
    Ok(StreamsConfig::from_properties(properties)?.with(&Properties::new().env(std::env::vars_os())?)?)
}

/// Counts departures and, if configured to, kills the process in the middle of a transaction.
fn on_departure(options: &RunOptions, taken: Arc<AtomicU64>) -> OnDeparture {
    let marker = options.state_dir.join("killed");
    match options.kill_after.filter(|_| !marker.exists()) {
        None => topology::counting(taken),
        Some(limit) => Arc::new(move || {
            if taken.fetch_add(1, Ordering::Relaxed) + 1 == limit {
                kill(&marker, limit);
            }
        }),
    }
}

/// Sends SIGKILL to this process, after writing a marker file so that the same command resumes next time.
fn kill(marker: &Path, limit: u64) {
    println!("KILLED after {limit} departures");
    let marked = std::fs::write(marker, b"");
    if marked.is_ok() {
        let _ = rustix::process::kill_process(rustix::process::getpid(), rustix::process::Signal::KILL);
    }
}

/// The thread that prints the progress. It ends with the instance.
struct Progress {
    thread: JoinHandle<Statistics>,
    result: Rc<Cell<Statistics>>,
}

impl Companion for Progress {
    fn is_running(&self) -> bool {
        !self.thread.is_finished()
    }

    fn stop(self: Box<Self>, time_left: Duration) -> Result<(), BoxError> {
        if time_left.is_zero() {
            return Err("the instance is still running".into());
        }
        let statistics = self.thread.join().map_err(|_| "the progress thread panicked")?;
        self.result.set(statistics);
        Ok(())
    }
}

fn follow(streams: &KafkaStreams, taken: &AtomicU64, started: Instant) -> Statistics {
    let (mut statistics, mut state, mut looks) = (Statistics::default(), streams.state(), 0);
    let mut has_changed = true;
    loop {
        statistics.look(streams, taken, started);
        if has_changed {
            let seconds = started.elapsed().as_secs_f64();
            println!("STATE {state} t={seconds:.2} restored={}", statistics.restored);
        } else if looks % PRINT_LOOKS == 0 {
            println!(
                "PROGRESS {} departures, {} commits",
                statistics.taken, statistics.commits
            );
        }
        if state.is_final() {
            return statistics;
        }
        looks += 1;
        has_changed = streams.wait_for(SAMPLE_INTERVAL, |new| new != state);
        if has_changed {
            state = streams.state();
        }
    }
}
