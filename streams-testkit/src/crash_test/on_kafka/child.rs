//! Runs the test's application as a child process: the same test again, which finds its instructions in the environment.

use std::cell::Cell;
use std::env::{var, var_os};
use std::path::Path;

use streams_app::App;
use streams_core::BoxError;
use streams_core::config::{StreamsConfig, topic_configs};
use streams_core::kafka::apply_change;
use streams_core::operations::Change;

use crate::crash_test::CrashTestError;
use crate::crash_test::error::test_name;
use crate::crash_test::subject::under_test;
use crate::{ChildApp, Result, RunningApp, is_child_of_test};

/// Which of the test's calls of `on_kafka` the child is for, counted from 0.
const CALL: &str = "STREAMS_TESTKIT_CALL";
const BOOTSTRAP: &str = "STREAMS_TESTKIT_BOOTSTRAP";
const STATE_DIR: &str = "STREAMS_TESTKIT_STATE_DIR";
/// The records per second. There is no limit if it is not a number.
const RATE: &str = "STREAMS_TESTKIT_RATE";

/// The prefixes of settings for single clients, which take precedence over the general ones.
const CLIENTS: [&str; 5] = [
    "main.consumer.",
    "restore.consumer.",
    "global.consumer.",
    "producer.",
    "admin.",
];

thread_local! {
    /// The number of calls of `on_kafka` in this test.
    static CALLS: Cell<u32> = const { Cell::new(0) };
}

/// What a call of `on_kafka` must do in this process.
pub(super) enum Role {
    Test(Instance),
    Application,
    /// The process is the application of a later call.
    Passed,
}

/// The command that starts the application.
pub(super) struct Instance(ChildApp);

impl Role {
    pub(super) fn of_this_call() -> Result<Self, CrashTestError> {
        let Some(test) = test_name() else {
            return Err(CrashTestError::new(
                "`on_kafka` runs the current test again as the application; call it on the thread of a #[test]",
            ));
        };
        let call = CALLS.replace(CALLS.get() + 1).to_string();
        Ok(match var(CALL).ok().filter(|_| is_child_of_test(&test)) {
            None => Role::Test(Instance(ChildApp::this_test(&test)?.env(CALL, call))),
            Some(meant) if meant == call => Role::Application,
            Some(_) => Role::Passed,
        })
    }
}

impl Instance {
    pub(super) fn start(&self, bootstrap: &str, state_dir: &Path, rate: Option<u64>) -> Result<RunningApp> {
        let rate = rate.map(|rate| rate.to_string()).unwrap_or_default();
        let child = self.0.clone().env(BOOTSTRAP, bootstrap);
        child.env(STATE_DIR, state_dir).env(RATE, rate).start()
    }
}

/// Processes the input and exits, so that the rest of the test does not run in the child.
pub(super) fn run(app: App) -> ! {
    let result = process(app).inspect_err(|error| eprintln!("error: {error}"));
    std::process::exit(i32::from(result.is_err()))
}

fn process(app: App) -> Result<(), BoxError> {
    let mut app = under_test(app)?;
    // There is only one run with faults, and it must compare every update.
    app.config.statestore_cache_max_bytes = Some(0);
    let state_dir = var_os(STATE_DIR).ok_or("the state directory is not set")?;
    app.config = for_test_broker(app.config.clone(), &var(BOOTSTRAP)?)?.state_dir(state_dir);
    let limit = Change::RecordsPerSecond(var(RATE)?.parse().ok());
    Ok(app.run_on_brokers(move |streams| Ok(apply_change(streams, &limit).map(drop)?))?)
}

/// Replaces the settings that belong to the application's real cluster.
fn for_test_broker(config: StreamsConfig, bootstrap: &str) -> Result<StreamsConfig, BoxError> {
    let mut config = config.bootstrap_servers(bootstrap).replication_factor(1);
    for prefix in CLIENTS.into_iter().chain([""]) {
        config = config.property(&format!("{prefix}bootstrap.servers"), bootstrap)?;
        config = config.property(&format!("{prefix}security.protocol"), "PLAINTEXT")?;
    }
    if topic_configs(&config).contains_key("min.insync.replicas") {
        config = config.property("topic.min.insync.replicas", "1")?;
    }
    Ok(config)
}
