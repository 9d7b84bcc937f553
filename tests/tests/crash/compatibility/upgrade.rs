//! The release is killed under load, and the current code takes over its group, topics and state.

use std::path::Path;

use streams_testkit::{ChildApp, Exit, Kafka, RunningApp, wait_until};
use tempfile::TempDir;

use super::application::{Application, LIMIT, Results, config, start_broker};

const PARTITIONS: i32 = 3;
const EVENTS: i64 = 9_000;
/// The events that are in the input when the release starts.
const BACKLOG: i64 = 8_000;
/// The release is killed as soon as it has committed this many events.
const KILL_AFTER: i64 = 1_000;

#[test]
#[ignore = "run by cargo xtask nightly release-upgrade"]
fn the_current_code_continues_exactly_where_the_release_was_killed() {
    let kafka = start_broker();
    let expected = uninterrupted(&kafka);
    for protocol in ["streams", "classic"] {
        for keeps_state in [true, false] {
            let id = &format!("{protocol}-{}", if keeps_state { "kept" } else { "lost" });
            let app = Application { kafka: &kafka, id };
            let (old_state, empty_state) = (TempDir::new().unwrap(), TempDir::new().unwrap());
            app.create_topics(PARTITIONS);
            app.produce(0..BACKLOG);
            let committed = kill_under_load(&app, start_release(&app, old_state.path(), protocol));
            app.produce(BACKLOG..EVENTS);

            let state = if keeps_state { &old_state } else { &empty_state };
            let restored = app.run_until_idle(config(id, kafka.bootstrap(), state.path(), protocol));
            println!("{id}: killed after {committed} events, restored {restored} changelog records");
            // Each event writes to more than ten changelogs.
            assert!(keeps_state || restored > 10 * KILL_AFTER.unsigned_abs(), "{id}");
            let results = app.results(0);
            for (key, values) in &expected {
                assert_eq!(results.get(key), Some(values), "{id}: {key}");
            }
            assert_eq!(results.len(), expected.len(), "{id} has extra keys");
        }
    }
}

/// Returns the results of the release without a kill.
fn uninterrupted(kafka: &Kafka) -> Results {
    let (app, state) = (Application { kafka, id: "reference" }, TempDir::new().unwrap());
    app.create_topics(PARTITIONS);
    app.produce(0..EVENTS);
    let mut release = start_release(&app, state.path(), "streams");
    app.wait_until_idle(|| assert_running(&mut release));
    release.kill().unwrap();
    let results = app.results(0);
    let of_first: Vec<i64> = (0..EVENTS).step_by(7).collect();
    let (events, cents) = (of_first.len(), of_first.iter().sum::<i64>());
    let total = format!("Some(Total {{ events: {events}, cents: {cents} }})");
    assert_eq!(results["total c0"].last(), Some(&total));
    results
}

fn start_release(app: &Application<'_>, state: &Path, protocol: &str) -> RunningApp {
    let program = std::env::var_os("STREAMS_RELEASE_PROGRAM").expect("run `cargo xtask nightly release-upgrade`");
    let arguments = ["run", app.id, app.kafka.bootstrap(), state.to_str().unwrap(), protocol];
    ChildApp::new(program).args(arguments).start().unwrap()
}

/// Sends SIGKILL while input is waiting. Returns the number of committed events.
fn kill_under_load(app: &Application<'_>, mut release: RunningApp) -> i64 {
    let committed = || -> streams_testkit::Result<i64> {
        let offsets = app.kafka.topics().committed_offsets(app.id, &app.topic("events"))?;
        Ok(offsets.values().sum())
    };
    let waited = wait_until("the release to commit", LIMIT, || {
        assert_running(&mut release);
        Ok(committed()? >= KILL_AFTER)
    });
    waited.unwrap();
    assert_eq!(release.kill().unwrap(), Exit::Signal(9));
    let committed = committed().unwrap();
    assert!(committed < BACKLOG, "the release finished before it was killed");
    committed
}

fn assert_running(release: &mut RunningApp) {
    assert_eq!(release.exit().unwrap(), None, "{}", release.lines().join("\n"));
}
