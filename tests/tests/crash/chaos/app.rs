//! The process of a round with `App`'s defaults. Each of its three applications is an `App` on its own thread.

use std::process::Command;
use std::sync::mpsc;
use std::time::Duration;

use clap::Parser as _;
use streams_app::prelude::*;
use streams_app::{AppArgs, AppError, IntoTopology};
use tokio::signal::unix::{SignalKind, signal};

use super::instances::STOP_LIMIT;
use super::{ORDERED, RELATIONAL, metering};

/// The time within which `App` must replace a crashed instance.
pub(crate) const TAKEOVER: Duration = Duration::from_secs(15);

/// Runs until SIGTERM or until one application fails, and exits with the code of the first failure.
pub(crate) fn run() -> ! {
    let applications: [fn() -> Result<ExitCode, AppError>; 3] = [
        || serve(metering::ID, metering::topology(), &[]),
        || serve(RELATIONAL, streams_tests::apache::relational::topology(), &[]),
        || {
            serve(
                ORDERED,
                streams_tests::apache::ordered::topology(),
                &[streams_tests::apache::ordered::NO_IDLENESS],
            )
        },
    ];
    let (sender, ended) = mpsc::channel();
    for application in applications {
        let sender = sender.clone();
        std::thread::spawn(move || sender.send(application()));
    }
    drop(sender);
    let mut results = vec![ended.recv().unwrap()];
    // Without a handler of its own, the process would die of a signal that follows the last application's end.
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_io()
        .build()
        .unwrap();
    let _handler = runtime.block_on(async { signal(SignalKind::terminate()).unwrap() });
    while results.len() < applications.len() {
        // Repeated, because an application may not have been listening yet.
        let stop = format!("kill -TERM {}", std::process::id());
        Command::new("sh").args(["-c", &stop]).status().unwrap();
        match ended.recv_timeout(Duration::from_secs(1)) {
            Err(mpsc::RecvTimeoutError::Timeout) => {}
            result => results.push(result.unwrap()),
        }
    }
    let errors: Vec<AppError> = results.into_iter().filter_map(Result::err).collect();
    errors.iter().rev().for_each(|error| eprintln!("{error}"));
    // The test harness would replace the exit code.
    std::process::exit(errors.first().map_or(0, |error| error.exit() as i32))
}

/// Runs one `App` with `settings` and those that [`Instances`](super::instances::Instances) passes.
fn serve(id: &'static str, topology: impl IntoTopology, settings: &[(&str, &str)]) -> Result<ExitCode, AppError> {
    let variable = |name| std::env::var(name).unwrap();
    let mut flags = vec![
        id.to_owned(),
        format!("--state-dir={}", variable("STATE_DIR")),
        format!("--set=client.id={}", variable("CLIENT_ID")),
        // A stop may have to wait for a broker that is down.
        format!("--stop-timeout={}", STOP_LIMIT.as_secs() - 5),
    ];
    flags.extend(variable("EXTRA").split(',').map(|pair| format!("--set={pair}")));
    flags.extend(settings.iter().map(|(key, value)| format!("--set={key}={value}")));
    App::new(id, topology)
        .args(AppArgs::parse_from(flags))
        .before_start(move |streams| {
            streams.set_state_listener(move |state, _| println!("STATE {state} app={id}"));
            Ok(())
        })
        .try_run()
}
