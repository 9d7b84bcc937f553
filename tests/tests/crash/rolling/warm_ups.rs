//! Tasks keep running while their large state moves. A fetch quota makes a restore take about a minute; each test lifts it
//! only after it has seen output for every key during that restore.

use std::collections::BTreeSet;
use std::io::{Read, Write};
use std::net::{TcpListener, TcpStream};

use serde_json::{Value, json};
use streams_testkit::{NewRecord, RunningApp, Seeded, wait_until};
use streams_tests::{classic_groups, prometheus, quotas};

use super::{KEYS, Service, ready, stop};
use crate::application::LIMIT;

pub(super) const SETTINGS: &str =
    "client.id=# producer.batch.size=16000 restore.consumer.max.partition.fetch.bytes=20000";
const QUOTA_BYTES_PER_SECOND: u32 = 20_000;
const VALUE_BYTES: usize = 10_000;
const TOKEN: &str = "secret";

/// A running instance with its HTTP address.
pub(super) struct Instance {
    pub(super) app: RunningApp,
    address: String,
}

impl Instance {
    fn of(mut app: RunningApp) -> Self {
        let line = app.wait_for_line(LIMIT, |line| line.contains("listening for HTTP"));
        let address = line.unwrap().rsplit_once("address=").unwrap().1.trim().to_owned();
        Instance { app, address }
    }

    fn request(&self, route: &str, body: &Value) -> Value {
        let (mut stream, body) = (TcpStream::connect(&self.address).unwrap(), body.to_string());
        let head = format!("{route} HTTP/1.0\r\nHost: localhost\r\nAuthorization: Bearer {TOKEN}\r\n");
        let kind = "Content-Type: application/json";
        write!(stream, "{head}{kind}\r\nContent-Length: {}\r\n\r\n{body}", body.len()).unwrap();
        let mut response = String::new();
        stream.read_to_string(&mut response).unwrap();
        serde_json::from_str(response.split_once("\r\n\r\n").unwrap().1).unwrap()
    }

    pub(super) fn status(&self) -> Value {
        self.request("GET /status.json", &Value::Null)
    }

    pub(super) fn wait(&self, what: &str, holds: impl Fn(&Value) -> bool) {
        let waited = wait_until(what, LIMIT, || Ok(holds(&self.status())));
        waited.unwrap_or_else(|error| panic!("{error}: {}\n{}", self.status(), self.app.lines().join("\n")));
    }

    /// Waits until a query for each key returns its count.
    pub(super) fn wait_for_queries(&self) {
        for key in 0..KEYS {
            let query = || self.request(&format!("GET /stores/counts?key=k{key}"), &Value::Null);
            let waited = wait_until("a count", LIMIT, || Ok(query()["rows"][0].is_object()));
            waited.unwrap_or_else(|error| panic!("{error}: {}", query()));
        }
    }

    pub(super) fn has_probe_passed(&self, probe: &str) -> bool {
        self.status()["failed_checks"][probe] == json!([])
    }
}

/// Returns whether a warm-up has begun and has far to go.
pub(super) fn is_warming_up(status: &Value) -> bool {
    let is_slow = |warm_up: &Value| warm_up["restored"].as_u64() > Some(0) && warm_up["remaining"].as_u64() > Some(30);
    status["warm_ups"].as_array().unwrap().iter().any(is_slow)
}

fn tasks_in(status: &Value, phase: &str) -> usize {
    let tasks = status["tasks"].as_array().unwrap().iter();
    tasks.filter(|task| task["phase"] == phase).count()
}

/// Returns the ids of the tasks with stores, in any phase or in one.
fn stateful_tasks(status: &Value, phase: Option<&str>) -> BTreeSet<String> {
    let tasks = status["tasks"].as_array().unwrap().iter();
    let tasks = tasks.filter(|task| phase.is_none_or(|phase| task["phase"] == phase));
    let ids = tasks.map(|task| task["id"].as_str().unwrap().to_owned());
    ids.filter(|id| id.starts_with("1_")).collect()
}

impl Service<'_> {
    /// Starts an instance to which others can forward queries.
    pub(super) fn reachable_instance(&self, name: &str, version: &str, settings: &str) -> Instance {
        let address = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
        let child = self.child(name, version, settings).env("HTTP", address.to_string());
        Instance::of(child.env("INSTANCE_TOKEN", TOKEN).start().unwrap())
    }

    fn instance(&self, name: &str, version: &str, settings: &str) -> Instance {
        let child = self.child(name, version, settings).env("HTTP", "127.0.0.1:0");
        // The first instance accepts operations. The others need no token.
        let child = child.env("INSTANCE_TOKEN", if name == "a" { TOKEN } else { "" });
        Instance::of(child.start().unwrap())
    }

    /// Starts instances, and then gives each partition 1.2 MB of changelog in about 120 records.
    fn with_large_state<const N: usize>(&self, names: [&str; N], settings: &str) -> [Instance; N] {
        let instances = names.map(|name| self.instance(name, "rl", settings));
        self.wait_for_balance(N);
        self.produce_large_values();
        instances
    }

    /// Writes 12 values of 10 KB for each key.
    pub(super) fn produce_large_values(&self) {
        let mut rng = Seeded::new(1);
        let mut value = || Vec::from_iter((0..VALUE_BYTES).map(|_| b'0' + u8::try_from(rng.below(75)).unwrap()));
        let records = Vec::from_iter((0..12 * KEYS).map(|at| NewRecord::new(format!("k{}", at % KEYS), value())));
        self.kafka.produce(&format!("{}.in", self.id), records).unwrap();
        *self.rounds.lock().unwrap() += 12;
    }

    pub(super) fn throttle(&self, names: &[&str], is_on: bool) {
        for name in names {
            let client = format!("{}-{name}-StateUpdater-1-restore-consumer", self.id);
            let quota = is_on.then_some(QUOTA_BYTES_PER_SECOND);
            assert!(quotas::limit_fetches(self.kafka.bootstrap(), &client, quota));
        }
    }

    /// Waits until each of `members` has its share of the six tasks.
    fn wait_for_balance(&self, members: usize) {
        let mut seen = None;
        let waited = wait_until("a balanced group", LIMIT, || {
            seen = classic_groups::members(self.kafka, &self.id);
            let shares = seen.iter().flat_map(|members| members.values());
            Ok(shares.filter(|member| member.active.len() == 6 / members).count() == members)
        });
        waited.unwrap_or_else(|error| panic!("{error}: {seen:?}"));
    }

    /// Asserts that `version` produces output for every key, three times over, while an instance is warming up.
    pub(super) fn assert_progress_during_warm_up(&self, version: &str, warming: &Instance) {
        warming.wait("a warm-up", is_warming_up);
        (0..3).for_each(|_| self.wait_for_output(version, &[&warming.app]));
        let status = warming.status();
        assert!(is_warming_up(&status), "the output waited for the restore: {status}");
    }

    pub(super) fn finish(&self, versions: &[&str], instances: Vec<Instance>) {
        self.assert_exact(versions);
        instances.into_iter().for_each(|instance| stop(instance.app));
    }
}

mod browser {
    use super::*;

    #[test]
    #[ignore = "run by cargo xtask nightly browser"]
    fn the_status_page_shows_a_warm_up() -> anyhow::Result<()> {
        let service = Service::new(SETTINGS);
        let [a] = service.with_large_state(["a"], "");
        service.under_load(|| service.wait_for_output("rl", &[&a.app]));
        service.throttle(&["b"], true);
        let (b, browser) = (
            service.instance("b", "rl", ""),
            streams_tests::browser::Browser::start()?,
        );
        b.wait("a warm-up", is_warming_up);
        browser.open(&format!("http://{}/status", b.address))?;
        browser.wait_for("#warmUps", r"1_\d")?;
        browser.wait_for("#findings", "warming up")?;
        assert!(!browser.shows("body", "undefined|NaN|object Object")?);
        let folder = std::path::Path::new(env!("CARGO_TARGET_TMPDIR")).join("page");
        std::fs::create_dir_all(&folder)?;
        browser.screenshot(1400, "light", &folder.join("warm-up.png"))?;
        assert_eq!(browser.complaints()?, [Value::Null; 0]);
        Ok(())
    }
}

#[test]
fn output_continues_while_a_second_instance_warms_up() {
    let (service, mut running) = (Service::new(SETTINGS), Vec::new());
    let [a] = service.with_large_state(["a"], "");
    service.under_load(|| {
        service.wait_for_output("rl", &[&a.app]);
        service.throttle(&["b"], true);
        let b = service.instance("b", "rl", "");
        service.assert_progress_during_warm_up("rl", &b);
        assert!(!b.has_probe_passed("ready"), "a rollout would stop the next instance");

        let (_, metrics) = prometheus::get(&b.address, "/metrics");
        for name in ["restored_offsets", "remaining_offsets", "remaining_seconds"] {
            assert!(metrics.contains(&format!("task_warm_up_{name}{{")), "{metrics}");
        }
        let (url, bootstrap) = (format!("http://{}", b.address), service.kafka.bootstrap());
        let group = ["tasks", "--bootstrap", bootstrap, "--application-id", &service.id];
        let printed = streams_cli::ask(group.into_iter().chain(["--instance", &url]), None).out;
        assert!(printed.contains("+1_") && printed.contains("TIME LEFT"), "{printed}");

        service.throttle(&["b"], false);
        service.wait_for_balance(2);
        b.wait("readiness", |status| status["failed_checks"]["ready"] == json!([]));
        service.wait_for_output("rl", &[&a.app, &b.app]);
        running = vec![a, b];
    });
    service.finish(&["rl"], running);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_output_continues_while_a_third_instance_warms_up_beside_standbys() {
    let (service, mut running) = (Service::new(SETTINGS), Vec::new());
    let standby = "num.standby.replicas=1";
    let [a, b] = service.with_large_state(["a", "b"], standby);
    service.under_load(|| {
        service.wait_for_output("rl", &[&a.app, &b.app]);
        service.throttle(&["c"], true);
        let c = service.instance("c", "rl", standby);
        service.assert_progress_during_warm_up("rl", &c);
        service.throttle(&["c"], false);
        service.wait_for_balance(3);
        for instance in [&a, &b, &c] {
            instance.wait("one standby", |status| {
                status["standbys"].as_array().unwrap().len() == 1
            });
        }
        service.wait_for_output("rl", &[&a.app, &b.app, &c.app]);
        running = vec![a, b, c];
    });
    service.finish(&["rl"], running);
}

#[test]
fn restoring_tasks_go_back_to_an_instance_that_returns_with_its_disk() {
    let (service, mut running) = (Service::new(SETTINGS), Vec::new());
    let [a, b] = service.with_large_state(["a", "b"], "");
    service.under_load(|| {
        service.wait_for_output("rl", &[&a.app, &b.app]);
        service.throttle(&["a", "b"], true);
        let logged = a.app.lines().len();
        let moved = stateful_tasks(&b.status(), None);
        stop(b.app);
        a.wait("a restore", |status| {
            !moved.is_disjoint(&stateful_tasks(status, Some("restoring")))
        });
        let b = service.instance("b", "rl", "");
        b.wait("its tasks", |status| {
            moved.is_subset(&stateful_tasks(status, Some("running")))
        });
        // If a rebalance has aborted a transaction, a's own tasks must read the ends of their changelogs.
        service.throttle(&["a"], false);
        service.wait_for_output("rl", &[&a.app, &b.app]);
        let lines = a.app.lines().split_off(logged);
        let has_waited = |line: &String| {
            line.contains("store restored")
                && line.contains("store=\"large\"")
                && moved.iter().any(|task| line.contains(&format!("task_id={task}")))
        };
        assert!(!lines.iter().any(has_waited), "{lines:#?}");
        service.wait_for_balance(2);
        running = vec![a, b];
    });
    service.finish(&["rl"], running);
}

/// The instance returns within its session, so it inherits its assignment without a rebalance.
#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_standby_takes_over_from_an_instance_restarted_without_stores() {
    let (service, mut running) = (Service::new(SETTINGS), Vec::new());
    let settings = "num.standby.replicas=1 session.timeout.ms=45000";
    let [a, mut b] = service.with_large_state(["a", "b"], settings);
    service.under_load(|| {
        service.wait_for_output("rl", &[&a.app, &b.app]);
        service.throttle(&["b"], true);
        b.app.kill().unwrap();
        let folders = std::fs::read_dir(service.state.path().join(format!("b/{}/rust-v1", service.id))).unwrap();
        let stores = folders
            .map(Result::unwrap)
            .filter(|folder| folder.file_name().to_string_lossy().starts_with("1_"));
        assert_eq!(
            stores
                .map(|folder| std::fs::remove_dir_all(folder.path()).unwrap())
                .count(),
            3
        );
        let b = service.instance("b", "rl", settings);
        service.assert_progress_during_warm_up("rl", &b);
        service.throttle(&["b"], false);
        b.wait("readiness", |status| status["failed_checks"]["ready"] == json!([]));
        running = vec![a, b];
    });
    service.finish(&["rl"], running);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_an_instance_hands_its_tasks_over_before_it_stops() {
    let (service, mut running) = (Service::new(SETTINGS), Vec::new());
    let [a, b] = service.with_large_state(["a", "b"], "");
    service.under_load(|| {
        service.wait_for_output("rl", &[&a.app, &b.app]);
        service.throttle(&["b"], true);
        let response = a.request("POST /operations", &json!({"hand_over": true}));
        assert_eq!(response["changed"][0]["new"], "true", "{response}");
        service.assert_progress_during_warm_up("rl", &b);
        let hand_over = a.request("GET /operations", &Value::Null)["hand_over"].take();
        assert!(
            hand_over["can_stop"] == false && hand_over["tasks_left"] != 0,
            "{hand_over}"
        );
        service.throttle(&["b"], false);
        a.wait("the end of the handover", |status| {
            status["hand_over"]["can_stop"] == true
        });
        b.wait("all tasks", |status| tasks_in(status, "running") == 6);
        stop(a.app);
        service.wait_for_output("rl", &[&b.app]);
        running = vec![b];
    });
    service.finish(&["rl"], running);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_the_last_instance_reports_that_it_cannot_hand_over() {
    let service = Service::new(SETTINGS);
    let Instance { app, address } = service.instance("a", "rl", "");
    let app = ready(app);
    let a = Instance { app, address };
    a.request("POST /operations", &json!({"hand_over": true}));
    let obstacle = "no other instance can take the tasks";
    a.wait(obstacle, |status| status["hand_over"]["obstacle"] == obstacle);
    a.request("POST /operations", &json!({"hand_over": false}));
    a.wait("the end of the request", |status| status["hand_over"].is_null());
    stop(a.app);
}

#[test]
fn the_old_topology_runs_until_the_new_instance_is_warm() {
    let (service, mut running) = (Service::new(SETTINGS), Vec::new());
    let [a] = service.with_large_state(["a"], "");
    service.under_load(|| {
        service.wait_for_output("rl", &[&a.app]);
        service.throttle(&["b"], true);
        // A deploy that is given up during its warm-up has changed nothing.
        let cancelled = service.instance("b", "rls", "");
        cancelled.wait("a warm-up", is_warming_up);
        stop(cancelled.app);
        let b = service.instance("b", "rls", "");
        service.assert_progress_during_warm_up("rl", &b);
        assert!(b.has_probe_passed("started") && !b.has_probe_passed("ready"));
        service.throttle(&["b"], false);
        service.wait_for_output("rls", &[&a.app, &b.app]);
        running = vec![a, b];
    });
    service.finish(&["rl", "rls"], running);
}
