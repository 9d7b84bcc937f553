//! Each release is killed under load, and the current code takes over its group, topics and state. The last
//! two releases also share a group with it.

use std::path::{Path, PathBuf};

use streams_dsl::KafkaStreams;
use streams_testkit::{ChildApp, Exit, Kafka, RunningApp, wait_until};
use streams_tests::{classic_groups, local};
use tempfile::TempDir;

use super::application::{Application, LIMIT, Results, config, in_order, start_broker, topology};
use super::billing;

/// The default order of the releases before 0.2.0.
const ARRIVAL: &str = "arrival";
const PARTITIONS: i32 = 3;
const EVENTS: i64 = 9_000;
/// The events that are in the input when the release starts.
const BACKLOG: i64 = 8_000;
/// The release is killed as soon as it has committed this many events.
const KILL_AFTER: i64 = 1_000;

/// A released commit, and the value of `processing.order` if it is set.
#[derive(Clone, Copy)]
struct Release(&'static str, Option<&'static str>);

#[test]
#[ignore = "run by cargo xtask nightly release-upgrade"]
fn from_3f79804() {
    upgrade(Release("3f79804", None), &["streams", "classic"]);
}

#[test]
#[ignore = "run by cargo xtask nightly release-upgrade"]
fn from_cc7ad39a_in_arrival_order() {
    upgrade(Release("cc7ad39a", None), &["streams"]);
}

#[test]
#[ignore = "run by cargo xtask nightly release-upgrade"]
fn from_cc7ad39a_in_event_time_order() {
    upgrade(Release("cc7ad39a", Some("event_time")), &["classic"]);
}

#[test]
#[ignore = "run by cargo xtask nightly release-upgrade"]
fn from_cc7ad39a_with_metering() {
    super::metering::upgrade_under_load(&program("release-metering-cc7ad39a"));
}

#[test]
#[ignore = "run by cargo xtask nightly release-upgrade"]
fn from_c7a3ad34_in_arrival_order() {
    upgrade(Release("c7a3ad34", None), &["streams"]);
}

#[test]
#[ignore = "run by cargo xtask nightly release-upgrade"]
fn from_c7a3ad34_in_event_time_order() {
    upgrade(Release("c7a3ad34", Some("event_time")), &["classic"]);
}

#[test]
#[ignore = "run by cargo xtask nightly release-upgrade"]
fn from_c7a3ad34_with_billing() {
    billing::upgrade_under_load(billing::Release::V0_1_2, &program("release-billing-c7a3ad34"));
}

#[test]
#[ignore = "run by cargo xtask nightly release-upgrade"]
fn from_92ef3085_in_arrival_order() {
    upgrade(Release("92ef3085", None), &["streams"]);
}

#[test]
#[ignore = "run by cargo xtask nightly release-upgrade"]
fn from_92ef3085_in_event_time_order() {
    upgrade(Release("92ef3085", Some("event_time")), &["classic"]);
}

#[test]
#[ignore = "run by cargo xtask nightly release-upgrade"]
fn from_92ef3085_with_billing() {
    billing::upgrade_under_load(billing::Release::V0_1_3, &program("release-billing-92ef3085"));
}

#[test]
#[ignore = "run by cargo xtask nightly release-upgrade"]
fn from_92ef3085_with_a_corrected_rule() {
    super::verify::upgrade_with_a_wrong_bill(&program("release-billing-92ef3085"));
}

#[test]
#[ignore = "run by cargo xtask nightly release-upgrade"]
fn from_bd0ac24a_in_arrival_order() {
    upgrade(Release("bd0ac24a", None), &["streams"]);
}

#[test]
#[ignore = "run by cargo xtask nightly release-upgrade"]
fn from_bd0ac24a_in_event_time_order() {
    upgrade(Release("bd0ac24a", Some("event_time")), &["classic"]);
}

#[test]
#[ignore = "run by cargo xtask nightly release-upgrade"]
fn from_bd0ac24a_with_billing() {
    billing::upgrade_under_load(billing::Release::V0_1_4, &program("release-billing-bd0ac24a"));
}

#[test]
#[ignore = "run by cargo xtask nightly release-upgrade"]
fn from_4ab159bd_in_arrival_order() {
    upgrade(Release("4ab159bd", None), &["streams"]);
}

#[test]
#[ignore = "run by cargo xtask nightly release-upgrade"]
fn from_4ab159bd_in_event_time_order() {
    upgrade(Release("4ab159bd", Some("event_time")), &["classic"]);
}

#[test]
#[ignore = "run by cargo xtask nightly release-upgrade"]
fn from_4ab159bd_with_billing() {
    billing::upgrade_under_load(
        billing::Release::V0_1_5WithoutEdition,
        &program("release-billing-4ab159bd"),
    );
}

#[test]
#[ignore = "run by cargo xtask nightly release-upgrade"]
fn from_4ab159bd_with_records_that_the_new_rules_reject() {
    super::rules::upgrade(&program("release-billing-4ab159bd"));
}

#[test]
#[ignore = "run by cargo xtask nightly release-upgrade"]
fn release_4ab159bd_shares_a_group_under_either_leader() {
    share_a_group(Release("4ab159bd", None));
}

#[test]
#[ignore = "run by cargo xtask nightly release-upgrade"]
fn from_b2e8039a_in_arrival_order() {
    upgrade(Release("b2e8039a", Some(ARRIVAL)), &["streams"]);
}

#[test]
#[ignore = "run by cargo xtask nightly release-upgrade"]
fn from_b2e8039a_in_event_time_order() {
    upgrade(Release("b2e8039a", Some("event_time")), &["classic"]);
}

#[test]
#[ignore = "run by cargo xtask nightly release-upgrade"]
fn from_b2e8039a_with_billing() {
    billing::upgrade_under_load(billing::Release::V0_2_0, &program("release-billing-b2e8039a"));
}

#[test]
#[ignore = "run by cargo xtask nightly release-upgrade"]
fn release_b2e8039a_shares_a_group_under_either_leader() {
    share_a_group(Release("b2e8039a", Some("event_time")));
}

/// The oldest member leads the group: first the current code, then the release.
fn share_a_group(release: Release) {
    let (kafka, Release(_, order)) = (start_broker(), release);
    let expected = uninterrupted(&kafka, release);
    let app = Application {
        kafka: &kafka,
        id: "mixed",
    };
    app.create_topics(PARTITIONS);
    let [first_state, old_state, last_state] = [(); 3].map(|()| TempDir::new().unwrap());
    let start_current = |state: &TempDir| {
        let config = config(app.id, kafka.bootstrap(), state.path(), "classic");
        let streams = KafkaStreams::new(topology(app.id), in_order(config, order.or(Some(ARRIVAL)))).unwrap();
        streams.start().unwrap();
        streams
    };
    let mut steps = (0..EVENTS).step_by(1_800).map(|first| first..first + 1_800);
    // Each change of the members happens during a backlog.
    let mut process = |members: usize, with_tasks: usize| {
        app.produce(steps.next().unwrap());
        let mut seen = None;
        let waited = wait_until("the assignment", LIMIT, || {
            seen = classic_groups::members(&kafka, app.id);
            let all = Vec::from_iter(seen.iter().flat_map(|members| members.values()));
            Ok(all.len() == members && all.iter().filter(|member| !member.active.is_empty()).count() == with_tasks)
        });
        waited.unwrap_or_else(|error| panic!("{error}: {seen:?}"));
        app.wait_until_idle(|| {});
    };

    let first = start_current(&first_state);
    process(1, 1);
    let mut old = start_release(release, &app, old_state.path(), "classic");
    process(2, 2);
    local::stop(&first);
    process(1, 1);
    let last = start_current(&last_state);
    process(2, 2);
    assert_running(&mut old);
    old.kill().unwrap();
    process(1, 1);
    local::stop(&last);
    // The TTL store expires rows by a stream time that the foreign-key join's responses advance on arrival.
    let [results, expected] = [app.results(0), expected].map(|mut results| {
        results.retain(|key, _| !key.starts_with("previous "));
        results
    });
    assert_same(&results, &expected);
}

fn assert_same(results: &Results, expected: &Results) {
    for (key, values) in expected {
        assert_eq!(results.get(key), Some(values), "{key}");
    }
    assert_eq!(results.len(), expected.len(), "there are extra keys");
}

pub(crate) fn program(name: &str) -> PathBuf {
    let directory = std::env::var_os("RELEASE_PROGRAMS").expect("run `cargo xtask nightly release-upgrade`");
    Path::new(&directory).join(name)
}

fn upgrade(release: Release, protocols: &[&str]) {
    let (kafka, Release(commit, order)) = (start_broker(), release);
    let expected = uninterrupted(&kafka, release);
    for protocol in protocols {
        for keeps_state in [true, false] {
            let id = &format!("{protocol}-{}", if keeps_state { "kept" } else { "lost" });
            let app = Application { kafka: &kafka, id };
            let (old_state, empty_state) = (TempDir::new().unwrap(), TempDir::new().unwrap());
            app.create_topics(PARTITIONS);
            app.produce(0..BACKLOG);
            let committed = kill_under_load(&app, start_release(release, &app, old_state.path(), protocol));
            app.produce(BACKLOG..EVENTS);

            let state = if keeps_state { &old_state } else { &empty_state };
            let restored = app.run_until_idle(in_order(
                config(id, kafka.bootstrap(), state.path(), protocol),
                order.or(Some(ARRIVAL)),
            ));
            println!("{commit} {id}: killed after {committed} events, restored {restored} changelog records");
            // Each event writes to more than ten changelogs.
            assert!(keeps_state || restored > 10 * KILL_AFTER.unsigned_abs(), "{id}");
            let results = app.results(0);
            // In the old release's event-time order, the foreign-key join's responses advance the stream time on arrival,
            // by which the TTL store expires rows, so its results differ even between uninterrupted runs.
            let is_determined = |key: &String| order.unwrap_or(ARRIVAL) == ARRIVAL || !key.starts_with("previous ");
            for (key, values) in expected.iter().filter(|(key, _)| is_determined(key)) {
                assert_eq!(results.get(key), Some(values), "{id}: {key}");
            }
            assert_eq!(results.len(), expected.len(), "{id} has extra keys");
        }
    }
}

/// Returns the results of the release without a kill.
fn uninterrupted(kafka: &Kafka, release: Release) -> Results {
    let (app, state) = (Application { kafka, id: "reference" }, TempDir::new().unwrap());
    app.create_topics(PARTITIONS);
    app.produce(0..EVENTS);
    let mut release = start_release(release, &app, state.path(), "streams");
    app.wait_until_idle(|| assert_running(&mut release));
    release.kill().unwrap();
    let results = app.results(0);
    let of_first: Vec<i64> = (0..EVENTS).step_by(7).collect();
    let (events, cents) = (of_first.len(), of_first.iter().sum::<i64>());
    let total = format!("Some(Total {{ events: {events}, cents: {cents} }})");
    assert_eq!(results["total c0"].last(), Some(&total));
    results
}

fn start_release(Release(commit, order): Release, app: &Application<'_>, state: &Path, protocol: &str) -> RunningApp {
    let program = program(&format!("release-{commit}"));
    let arguments = ["run", app.id, app.kafka.bootstrap(), state.to_str().unwrap(), protocol];
    ChildApp::new(program).args(arguments).args(order).start().unwrap()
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
