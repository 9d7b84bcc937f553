//! An `App`'s dropped records, also after an upgrade from 0.1.5 or from arrival order.

#[path = "../../examples/release-operators/hours.rs"]
mod hours;

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::ops::Range;
use std::time::{Duration, Instant};

use streams_testkit::{ChildApp, Exit, NewRecord, Record, RunningApp, is_child_of_test, wait_until};
use streams_tests::log_time::now_ms;
use streams_tests::{broker, unique};
use tempfile::TempDir;

use crate::application::{LIMIT, assert_exits};
use crate::compatibility::upgrade::program;
use crate::kills::kill_at_work;

const APP: &str = "dropped_records::app";
const ARRIVAL: &str = "--set processing.order=arrival";
const PEAK: &str = "peak memory in kB: ";
/// 2020-01-01T00:00:00Z.
const OLD_MS: i64 = 1_577_836_800_000;
const KEYS: usize = 10;

#[test]
#[ignore = "run by drops_are_exactly_once_through_sigkills"]
fn app() {
    if !is_child_of_test(APP) {
        return;
    }
    let result = hours::app().try_run();
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    if let Some(peak) = status.lines().find_map(|line| line.strip_prefix("VmHWM:")) {
        eprintln!("{PEAK}{}", peak.trim().trim_end_matches(" kB"));
    }
    if let Err(error) = result {
        eprintln!("{error}");
        std::process::exit(error.exit() as i32);
    }
}

#[derive(Clone, Copy, PartialEq)]
enum Version {
    Current,
    /// The program of 0.1.5.
    Released,
}

struct Service {
    id: String,
    disk: TempDir,
    /// The event time of the records that are on time.
    time_ms: i64,
}

impl Service {
    fn offline(name: &str) -> Self {
        Service {
            id: unique(name),
            disk: TempDir::new().unwrap(),
            time_ms: now_ms(),
        }
    }

    fn new(name: &str, partitions: i32) -> Self {
        let service = Service::offline(name);
        for topic in ["in", "out"] {
            broker().create_topic(&service.topic(topic), partitions, &[]).unwrap();
        }
        service
    }

    fn topic(&self, name: &str) -> String {
        format!("{}.{name}", self.id)
    }

    fn drops_topic(&self) -> String {
        format!("{}-dropped-records", self.id)
    }

    fn run(&self, version: Version, words: &str) -> RunningApp {
        let child = match version {
            Version::Current => ChildApp::this_test(APP).unwrap(),
            Version::Released => ChildApp::new(program("release-operators-4ab159bd")).args(["hours"]),
        };
        child
            .current_dir(self.disk.path())
            .env("ID", &self.id)
            .env("WORDS", words)
            .start()
            .unwrap()
    }

    fn start(&self, instance: &str, words: &str) -> RunningApp {
        self.start_version(Version::Current, instance, words)
    }

    fn start_version(&self, version: Version, instance: &str, words: &str) -> RunningApp {
        let (servers, state) = (broker().bootstrap(), self.disk.path().join(instance));
        self.run(
            version,
            &format!("--bootstrap {servers} --state-dir {} {words}", state.display()),
        )
    }

    /// Sends records whose values are their numbers.
    fn send(&self, numbers: Range<usize>, is_late: fn(usize) -> bool) {
        let records = numbers.map(|number| {
            let time_ms = if is_late(number) { OLD_MS } else { self.time_ms };
            NewRecord::new(format!("k{}", number % KEYS), number.to_string()).at(time_ms)
        });
        broker().produce(&self.topic("in"), records).unwrap();
    }

    fn wait_for_commit(&self, running: &mut RunningApp, records: usize, limit: Duration) {
        let waited = wait_until("the input to be committed", limit, || {
            assert_eq!(running.exit()?, None, "{:#?}", running.lines());
            let offsets = broker().topics().committed_offsets(&self.id, &self.topic("in"))?;
            Ok(offsets.values().sum::<i64>() == records as i64)
        });
        waited.unwrap_or_else(|error| panic!("{error}: {:#?}", running.lines()));
    }

    fn total(&self) -> usize {
        let mut counts = BTreeMap::new();
        for record in broker().collect(&self.topic("out")).unwrap() {
            counts.insert(record.key_text(), record.value_text().parse::<usize>().unwrap());
        }
        counts.values().sum()
    }

    fn wait_for_total(&self, running: &mut RunningApp, total: usize) {
        let waited = wait_until("the total", LIMIT, || {
            assert_eq!(running.exit()?, None, "{:#?}", running.lines());
            Ok(self.total() >= total)
        });
        waited.unwrap_or_else(|error| panic!("{error}: {} of {total}: {:#?}", self.total(), running.lines()));
    }

    /// Asserts that the new instance has counted on top of the earlier state, and keeps a late record.
    fn assert_continued(&self, mut new: RunningApp, total: usize) {
        self.wait_for_total(&mut new, total);
        self.send(total..total + 1, |_| true);
        let drops = broker()
            .collector()
            .wait_for_count(&self.drops_topic(), 1, LIMIT)
            .unwrap();
        assert_eq!(
            Vec::from_iter(drops.iter().map(Record::value_text)),
            [total.to_string()]
        );
        stop(new);
        assert_eq!(self.total(), total);
    }

    /// Processes a file with one record on time and `late` late ones, and returns the output.
    fn run_on_file(&self, late: usize, words: &str) -> Vec<String> {
        let (topic, mut text) = (self.topic("in"), String::new());
        for number in 0..=late {
            let time_ms = if number == 0 { self.time_ms } else { OLD_MS };
            writeln!(
                text,
                r#"{{"topic":"{topic}","key":"k","value":"x","timestamp":{time_ms}}}"#
            )
            .unwrap();
        }
        std::fs::write(self.disk.path().join("usage.jsonl"), text).unwrap();
        let mut running = self.run(Version::Current, &format!("--events usage.jsonl {words}"));
        assert_eq!(
            running.wait(10 * LIMIT).unwrap(),
            Exit::Code(1),
            "{:#?}",
            running.lines()
        );
        running.lines()
    }
}

fn stop(mut running: RunningApp) -> Vec<String> {
    assert_eq!(
        running.terminate(LIMIT).unwrap(),
        Exit::Code(0),
        "{:#?}",
        running.lines()
    );
    running.lines()
}

fn peak_mb(lines: &[String]) -> u64 {
    let peak = lines.iter().find_map(|line| line.split_once(PEAK)).unwrap().1;
    peak.parse::<u64>().unwrap() / 1024
}

#[test]
fn drops_are_exactly_once_through_sigkills() {
    const BATCH: usize = 4_000;
    let (service, is_late) = (Service::new("dropping", 1), |number| number % 2 == 1);
    broker().create_topic(&service.drops_topic(), 1, &[]).unwrap();
    // No transaction is committed, so the first kill aborts drops that the brokers already have.
    let slow = "--set commit.adaptive=false --set commit.interval.ms=400000 --set transaction.timeout.ms=900000";
    service.send(0..BATCH, is_late);
    let mut running = service.start("a", slow);
    kill_at_work(&mut running, &service.drops_topic(), Duration::ZERO, |_| {});

    let mut running = service.start("a", "");
    service.wait_for_commit(&mut running, BATCH, LIMIT);
    service.send(BATCH..2 * BATCH, is_late);
    assert_eq!(running.kill().unwrap(), Exit::Signal(9));
    let mut running = service.start("a", "");
    service.wait_for_commit(&mut running, 2 * BATCH, LIMIT);
    stop(running);

    let drops = broker().collect(&service.drops_topic()).unwrap();
    let late = (0..2 * BATCH).filter(|number| is_late(*number));
    assert!(
        drops
            .iter()
            .map(Record::value_text)
            .eq(late.map(|number| number.to_string()))
    );
    assert!(drops[0].offset > 0, "no drop was aborted");
    assert_eq!(service.total(), BATCH);
}

/// `words` are the arguments of 0.1.5.
fn roll_from_the_release(words: &str) {
    let service = Service::new("repartitioned", 3);
    service.send(0..1_000, |_| false);
    let mut old = service.start_version(Version::Released, "a", words);
    service.wait_for_total(&mut old, 1_000);
    let mut new = service.start("b", "");
    service.send(1_000..2_000, |_| false);
    new.wait_for_line(LIMIT, |line| {
        line.contains("state changed") && line.contains("to=RUNNING")
    })
    .unwrap();
    service.send(2_000..3_000, |_| false);
    stop(old);
    service.send(3_000..4_000, |_| false);
    service.assert_continued(new, 4_000);
}

#[test]
fn a_stop_and_an_upgrade_switch_from_arrival_order() {
    switch_from_arrival_order(Version::Current);
}

mod upgrade {
    #[test]
    #[ignore = "run by cargo xtask nightly release-upgrade"]
    fn from_4ab159bd_in_both_orders() {
        super::roll_from_the_release("");
        super::roll_from_the_release("--set edition=2027");
        super::switch_from_arrival_order(super::Version::Released);
    }
}

fn switch_from_arrival_order(from: Version) {
    let service = Service::new("repartitioned", 3);
    service.send(0..1_000, |_| false);
    let mut old = service.start_version(from, "a", ARRIVAL);
    service.wait_for_total(&mut old, 1_000);
    stop(old);
    service.send(1_000..2_000, |_| false);
    assert_exits(&mut service.start("a", "streams upgrade --apply"), 0, "");
    // As with any change from arrival order, the start prints this step. Ordered tasks purge the changelog themselves.
    assert_exits(&mut service.start("a", ""), 1, "--add-config 'retention.ms=-1'");
    let (topics, changelog) = (broker().topics(), format!("{}-hours-changelog", service.id));
    let configs = [("cleanup.policy", "compact,delete"), ("retention.ms", "-1")];
    topics.replace_configs(&changelog, &configs).unwrap();
    let is_set = || Ok(topics.configs(&changelog)?["retention.ms"] == "-1");
    wait_until("the new retention", LIMIT, is_set).unwrap();
    service.assert_continued(service.start("a", ""), 2_000);
}

#[test]
fn a_run_on_a_file_prints_the_first_drops_with_their_lines() {
    let service = Service::offline("file");
    let lines = service.run_on_file(5_000, "--crash");
    let drops = Vec::from_iter(lines.iter().filter(|line| line.starts_with("dropped: ")));
    assert_eq!(drops.len(), 101, "{lines:#?}");
    assert!(
        drops[0].contains("usage.jsonl, line 2: late: ") && drops[0].contains("2020-01-01T01:00:00Z"),
        "{lines:#?}"
    );
    assert_eq!(drops[100], "dropped: 4900 more record(s)");
}

#[test]
#[cfg(target_os = "linux")]
#[ignore = "run by cargo xtask nightly slow"]
#[allow(clippy::disallowed_methods, reason = "the test reports its times")]
fn slow_a_million_late_records_do_not_grow_the_memory() {
    const RECORDS: usize = 1_000_000;
    /// The dropped records have about 600 MB.
    const ALLOWANCE_MB: u64 = 150;
    let measure = |name: &str, is_late: fn(usize) -> bool| {
        let service = Service::new(name, 1);
        for first in (0..RECORDS).step_by(50_000) {
            service.send(first..first + 50_000, is_late);
        }
        let (started, mut running) = (Instant::now(), service.start("a", ""));
        service.wait_for_commit(&mut running, RECORDS, 10 * LIMIT);
        let (took, peak) = (started.elapsed(), peak_mb(&stop(running)));
        let written = broker().topics().end_offsets(&service.drops_topic()).unwrap()[&0];
        println!("{name}: {took:?}, {peak} MB, {written} offsets of drops");
        assert_eq!(written >= RECORDS as i64 - 1, is_late(1));
        peak
    };
    let (on_time, late) = (measure("on-time", |_| false), measure("late", |number| number > 0));
    assert!(late < on_time + ALLOWANCE_MB, "{late} MB against {on_time} MB");

    let service = Service::offline("file");
    let [few, many] = [1_000, RECORDS].map(|late| peak_mb(&service.run_on_file(late, "")));
    println!("a file of late records: {few} MB for a thousand, {many} MB for a million");
    assert!(many < few + ALLOWANCE_MB, "{many} MB against {few} MB");
}
