//! A Kafka Streams application as a process of its own: orders by environment, states on standard output, SIGTERM to stop.

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use anyhow::{Context, bail};
use streams_core::TopicPartition;
use streams_dsl::{KafkaStreams, State, StateRestoreListener, StreamsConfig, Topology};
use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::Notify;

/// How long an orderly stop may take.
const CLOSE_LIMIT: Duration = Duration::from_secs(60);

/// An environment variable; one that is empty counts as not set.
#[must_use]
pub fn env(key: &str, default: &str) -> String {
    std::env::var(key)
        .ok()
        .filter(|value| !value.is_empty())
        .unwrap_or_else(|| default.to_owned())
}

/// The settings in `EXTRA`: `key=value`, several separated by commas.
///
/// # Errors
/// When a part has no `=`.
pub fn extra_properties() -> anyhow::Result<Vec<(String, String)>> {
    let extra = env("EXTRA", "");
    let pairs = extra.split(',').filter(|pair| !pair.is_empty());
    let split = |pair: &str| {
        let (key, value) = pair
            .split_once('=')
            .with_context(|| format!("EXTRA: `{pair}` is not key=value"))?;
        Ok((key.to_owned(), value.to_owned()))
    };
    pairs.map(split).collect()
}

/// Logs to standard error, filtered by `LOG` (else `default`).
pub fn log_to_stderr(default: &str) {
    let filter = tracing_subscriber::EnvFilter::new(env("LOG", default));
    tracing_subscriber::fmt()
        .with_env_filter(filter)
        .with_ansi(false)
        .with_writer(std::io::stderr)
        .init();
}

/// Runs until SIGTERM or ctrl-c, then closes in an orderly way. Each state is a line `STATE …` on standard output.
///
/// # Errors
/// When the application can't start, fails, or does not close in time.
pub fn run(topology: Topology, config: StreamsConfig) -> anyhow::Result<()> {
    run_one("", topology, config, &Notify::new())
}

/// As [`run`], for several applications, each with its name: their lines end with ` app=NAME`. The first that fails closes
/// the others; then the process ends with exit code 1. Not before: an exit destroys what RocksDB needs for the databases that are open.
///
/// # Errors
/// Never: see above.
pub fn run_all(applications: Vec<(String, Topology, StreamsConfig)>) -> anyhow::Result<()> {
    let stops: Vec<Notify> = applications.iter().map(|_| Notify::new()).collect();
    let failures = Mutex::new(Vec::new());
    std::thread::scope(|scope| {
        for ((name, topology, config), stop) in applications.into_iter().zip(&stops) {
            let (stops, failures) = (&stops, &failures);
            scope.spawn(move || {
                if let Err(error) = run_one(&format!(" app={name}"), topology, config, stop) {
                    let mut failures = failures.lock().unwrap_or_else(PoisonError::into_inner);
                    failures.push(format!("{name}: {error}"));
                    stops.iter().for_each(Notify::notify_one);
                }
            });
        }
    });
    let failures = failures.into_inner().unwrap_or_else(PoisonError::into_inner);
    if !failures.is_empty() {
        eprintln!("{}", failures.join("\n"));
        std::process::exit(1);
    }
    Ok(())
}

#[allow(clippy::disallowed_methods, reason = "a program that measures its own start")]
fn run_one(told: &str, topology: Topology, config: StreamsConfig, stop: &Notify) -> anyhow::Result<()> {
    let started = Instant::now();
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    let streams = KafkaStreams::new(topology, config)?;
    let restored = Arc::new(Restored::default());
    streams.set_global_state_restore_listener(Timed(Arc::clone(&restored)))?;
    runtime.block_on(async {
        let (mut term, mut int) = (signal(SignalKind::terminate())?, signal(SignalKind::interrupt())?);
        let mut changes = streams.state_changes();
        streams.start()?;
        loop {
            tokio::select! {
                _ = term.recv() => break,
                _ = int.recv() => break,
                () = stop.notified() => break,
                changed = changes.changed() => {
                    changed?;
                    let state = *changes.borrow_and_update();
                    print_state(&restored, state, started.elapsed(), told);
                    if state.is_final() {
                        break;
                    }
                }
            }
        }
        let error = streams.error();
        let closed = streams.close_async(CLOSE_LIMIT).await;
        if let Some(error) = error {
            bail!("{error}");
        }
        if !closed {
            bail!("not closed within {} s", CLOSE_LIMIT.as_secs());
        }
        Ok(())
    })
}

/// What the restores came to, as the Java peer counts it: from the first start to the last end.
#[derive(Default)]
struct Restored {
    records: AtomicU64,
    span: Mutex<Option<(Instant, Instant)>>,
}

struct Timed(Arc<Restored>);

impl Timed {
    #[allow(clippy::disallowed_methods, reason = "a program that measures restores")]
    fn now(&self) {
        let now = Instant::now();
        let mut span = self.0.span.lock().unwrap_or_else(PoisonError::into_inner);
        span.get_or_insert((now, now)).1 = now;
    }
}

impl StateRestoreListener for Timed {
    fn on_restore_start(&self, _: &TopicPartition, _: &str, _: i64, _: i64) {
        self.now();
    }

    fn on_batch_restored(&self, _: &TopicPartition, _: &str, _: i64, records: u64) {
        self.0.records.fetch_add(records, Ordering::Relaxed);
    }

    fn on_restore_end(&self, _: &TopicPartition, _: &str, _: u64) {
        self.now();
    }
}

fn print_state(restored: &Restored, state: State, elapsed: Duration, told: &str) {
    let seconds = elapsed.as_secs_f64();
    if state != State::Running {
        println!("STATE {state} t={seconds:.2}{told}");
        return;
    }
    let records = restored.records.load(Ordering::Relaxed);
    let span = *restored.span.lock().unwrap_or_else(PoisonError::into_inner);
    let took = span.map_or(0.0, |(first, last)| last.duration_since(first).as_secs_f64());
    println!("STATE RUNNING t={seconds:.2} restored={records} restore_s={took:.3}{told}");
}
