//! The same applications in Java and Rust: their processes, input and output.

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

use streams_core::codec::offset_copy;
use streams_core::kafka::group::{GroupTarget, describe_group};
use streams_testkit::{Backlog, ChildApp, Exit, Kafka, NewRecord, Record, RunningApp, Seeded, wait_until};
use streams_tests::{peers, unique};
use tempfile::TempDir;

use crate::instances::impatient_broker;
use crate::moves::{CLIENT, LIMIT};

/// How the outputs of two applications on the same input are compared.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Same {
    /// The records of each key, in order.
    Sequences,
    /// Each key's records in any order, because the wall clock determines when an unmatched result is emitted.
    Records,
    /// The last record of each key: on the way through a repartition topic the records of several tasks mix.
    Last,
}

/// The topologies and how their outputs are compared.
const MODES: [(&str, Same); 9] = [
    ("sum", Same::Sequences),
    ("window", Same::Sequences),
    ("suppress", Same::Sequences),
    ("session", Same::Sequences),
    ("pairs", Same::Records),
    ("join", Same::Records),
    ("words", Same::Last),
    ("rsum", Same::Last),
    ("fk", Same::Last),
];

/// The default of `STREAMS_CRASH_MODES`, which covers each kind of changelog. The nightly run uses `all`.
const OF_EVERY_CHANGE: &str = "suppress,session,fk";

/// The keys that close all windows. Their own results are not compared.
const FLUSH: &str = "flush";
/// The keys of records that may be late. Even without late records, an unmatched result may or may not precede a
/// matched one, depending on the wall clock.
const LATE: &str = "late";
/// The grace of all windows.
const GRACE_MS: i64 = 5_000;
const PARTITIONS: i32 = 2;
const CUSTOMERS: u64 = 20;
const ORDERS: u64 = 50;

/// Who serves a group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Side {
    Java,
    Rust,
}

/// The processes of both sides and their input.
pub(crate) struct Peers {
    kafka: &'static Kafka,
    libs: PathBuf,
    classes: PathBuf,
    id: String,
    input: String,
    customers: String,
    modes: Vec<(&'static str, Same)>,
    state: TempDir,
    seeded: Seeded,
    /// Event time of the newest record, ms since the Unix epoch.
    now_ms: i64,
    flushes: Cell<u32>,
    /// The names whose output topics have been created.
    named: RefCell<BTreeSet<String>>,
}

/// One process with the applications of one side.
pub(crate) struct Running {
    pub(crate) side: Side,
    app: RunningApp,
}

impl Running {
    /// Ends it in an orderly way.
    pub(crate) fn stop(mut self) {
        let exit = self.app.terminate(LIMIT).unwrap();
        let expected = match self.side {
            // A JVM's exit status after its shutdown hooks have run.
            Side::Java => [Exit::Signal(15), Exit::Code(143)],
            Side::Rust => [Exit::Code(0); 2],
        };
        assert!(
            expected.contains(&exit),
            "{:?} ended with {exit}: {}",
            self.side,
            self.printed()
        );
    }

    /// SIGKILL.
    pub(crate) fn kill(&mut self) {
        self.app.kill().unwrap();
    }

    fn printed(&self) -> String {
        let lines = self.app.lines();
        let last = lines.get(lines.len().saturating_sub(60)..).unwrap_or_default();
        last.join("\n")
    }

    fn assert_runs(&mut self) {
        let exit = self.app.exit().unwrap();
        assert_eq!(exit, None, "{:?} ended: {}", self.side, self.printed());
    }
}

impl Peers {
    /// Creates the input topics, including a table of customers.
    pub(crate) fn new(name: &str) -> Self {
        let libs = peers::jars(peers::CURRENT);
        let kafka = impatient_broker();
        let now = present_ms();
        let chosen = std::env::var("STREAMS_CRASH_MODES").unwrap_or_else(|_| OF_EVERY_CHANGE.to_owned());
        let is_chosen = |mode: &str| chosen == "all" || chosen.split(',').any(|one| one == mode);
        let topic = |name: &str| {
            let name = unique(name);
            kafka.create_topic(&name, PARTITIONS, &[]).unwrap();
            name
        };
        let peers = Peers {
            kafka,
            classes: peers::streams_peer(&libs),
            libs,
            id: unique(name),
            input: topic("orders"),
            customers: topic("customers"),
            modes: MODES.into_iter().filter(|(mode, _)| is_chosen(mode)).collect(),
            state: tempfile::tempdir().unwrap(),
            seeded: Seeded::from_env().unwrap(),
            now_ms: now - 3_600_000,
            flushes: Cell::new(0),
            named: RefCell::default(),
        };
        let rows = (0..CUSTOMERS).map(|number| {
            let row = format!(r#"{{"plan":"p{}","price":{number}}}"#, number % 7);
            NewRecord::new(format!("customer-{number}"), row).at(now - 7_200_000)
        });
        kafka.produce(&peers.customers, rows).unwrap();
        peers
    }

    /// Starts the applications of these names on one side, in one process that has the same state directory each time. Java's
    /// can have several names.
    pub(crate) fn start(&self, side: Side, names: &[&str]) -> Running {
        for name in names {
            if self.named.borrow_mut().insert((*name).to_owned()) {
                for (mode, _) in &self.modes {
                    let output = format!("{}-{mode}", self.output(name));
                    self.kafka.create_topic(&output, PARTITIONS, &[]).unwrap();
                }
            }
        }
        let joined = |of: &dyn Fn(&str) -> String| names.iter().map(|name| of(name)).collect::<Vec<_>>().join(",");
        // A trailing comma gives a single mode the same naming as several.
        let modes: String = self.modes.iter().map(|(mode, _)| format!("{mode},")).collect();
        let arguments = [
            "run",
            &modes,
            &joined(&|name| self.app(name)),
            &self.input,
            &joined(&|name| self.output(name)),
            "1",
            &self.customers,
        ];
        let program = match side {
            Side::Java => ChildApp::new("java")
                .args(["-Xmx1g", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp"])
                .arg(format!("{}:{}/*", self.classes.display(), self.libs.display()))
                .arg("StreamsPeer")
                .args(arguments)
                .env("LOG", "warn"),
            Side::Rust => ChildApp::this_test(CLIENT)
                .unwrap()
                .env("PEER", arguments.join(" "))
                .env("EXTRA", "processing.order=arrival")
                .env("LOG", "info"),
        };
        let state = self.state.path().join(format!("{side:?}"));
        let program = program
            .env("KAFKA_BOOTSTRAP", self.kafka.bootstrap())
            .env("PROTO", "streams")
            .env("CACHE", "0")
            .env("COMMIT_MS", "200")
            .env("STATE_DIR", state);
        let app = program.start().unwrap();
        Running { side, app }
    }

    fn app(&self, name: &str) -> String {
        format!("{}-{name}", self.id)
    }

    fn output(&self, name: &str) -> String {
        format!("{}-{name}.out", self.id)
    }

    /// Writes orders of many customers. Some are late by up to `late_ms`, but not the first of each call: Java forgets
    /// an operator's stream time when it stops, and treats the first record as on time.
    pub(crate) fn feed(&mut self, count: usize, late_ms: u64) {
        let mut records = Vec::new();
        for at in 0..count {
            self.now_ms += 500;
            let late = at > 40 && self.seeded.below(10) == 0;
            let behind = if late { self.seeded.below(late_ms) as i64 } else { 0 };
            let key = match behind > GRACE_MS {
                true => format!("{LATE}-{}", self.seeded.below(ORDERS / 10)),
                false => format!("order-{}", self.seeded.below(ORDERS)),
            };
            let value = order(self.seeded.below(CUSTOMERS), 1 + self.seeded.below(100));
            records.push(NewRecord::new(key, value).at(self.now_ms - behind));
        }
        self.kafka.produce(&self.input, records).unwrap();
    }

    /// Moves stream time on in every partition, so that all windows close.
    fn flush(&self) {
        let round = self.flushes.replace(self.flushes.get() + 1);
        let at = self.now_ms + 600_000 + i64::from(round) * 1_000;
        let record = |partition| {
            NewRecord::new(format!("{FLUSH}-{round}-{partition}"), order(0, 1))
                .at(at)
                .partition(partition)
        };
        self.kafka.produce(&self.input, (0..PARTITIONS).map(record)).unwrap();
    }

    /// Waits until the applications `name` have committed all input, including their repartition topics.
    pub(crate) fn wait_done(&self, name: &str, running: &mut [&mut Running]) {
        for (mode, _) in &self.modes {
            let app = format!("{}-{mode}", self.app(name));
            let topics = self.inputs_of(mode, &app, running);
            let mut backlog = Backlog::open(self.kafka.bootstrap(), &app, topics).unwrap();
            let done = wait_until(&format!("the end of the input of {app}"), LIMIT, || {
                running.iter_mut().for_each(|running| running.assert_runs());
                Ok(backlog.remaining()? == 0)
            });
            if let Err(error) = done {
                let printed: Vec<String> = running.iter().map(|running| running.printed()).collect();
                panic!("{error}: {}", printed.join("\n=====\n"));
            }
        }
    }

    /// Returns whether each of the applications `name` has tasks in the given number of processes, with none moving.
    pub(crate) fn is_shared(&self, name: &str, processes: usize) -> bool {
        self.modes.iter().all(|(mode, _)| {
            let app = format!("{}-{mode}", self.app(name));
            // The group does not exist at first.
            let Ok(group) = describe_group(&GroupTarget::new(self.kafka.bootstrap(), app)) else {
                return false;
            };
            let working = group
                .members
                .iter()
                .filter(|member| !member.assignment.active.is_empty());
            group.state == "Stable" && group.members.len() == processes && working.count() == processes
        })
    }

    /// Returns its source topics and internal topics, once they exist.
    fn inputs_of(&self, mode: &str, app: &str, running: &mut [&mut Running]) -> Vec<String> {
        let mut topics = vec![self.input.clone()];
        topics.extend(["join", "fk"].contains(&mode).then(|| self.customers.clone()));
        let own = match mode {
            "join" | "words" | "rsum" => 1,
            "fk" => 2,
            _ => 0,
        };
        let mut found = Vec::new();
        wait_until(&format!("the topics of {app}"), LIMIT, || {
            running.iter_mut().for_each(|running| running.assert_runs());
            found = self.kafka.topics().list()?;
            found.retain(|name| name.starts_with(&format!("{app}-")) && !name.ends_with("-changelog"));
            found.retain(|name| *name != offset_copy::topic_name(app));
            Ok(found.len() == own)
        })
        .unwrap();
        topics.extend(found);
        topics
    }

    /// Closes all windows and compares the output of two sets of applications.
    pub(crate) fn assert_same(&self, name: &str, reference: &str, running: &mut [&mut Running]) {
        let mut differences = Vec::new();
        // In Java, unmatched results wait for one second of wall-clock time and then another record.
        for _ in 0..10 {
            self.flush();
            self.wait_done(name, running);
            self.wait_done(reference, &mut []);
            differences = self
                .modes
                .iter()
                .filter_map(|mode| self.difference(*mode, name, reference))
                .collect();
            if differences.is_empty() {
                return;
            }
        }
        panic!("{}", differences.join("\n"));
    }

    fn difference(&self, (mode, same): (&str, Same), name: &str, reference: &str) -> Option<String> {
        let found = by_key(&self.outputs(name, mode), same);
        let expected = by_key(&self.outputs(reference, mode), same);
        assert!(expected.len() > 10, "{mode}: {} keys", expected.len());
        let keys = expected.keys().chain(found.keys());
        let differing = |key: &&String| expected.get(*key) != found.get(*key);
        let differing: Vec<&String> = keys.filter(differing).collect();
        let first = differing.first()?;
        let (one, other) = (found.get(*first), expected.get(*first));
        Some(format!(
            "{mode}: {} keys differ, first {first}: {one:?}, and of {reference} {other:?}",
            differing.len()
        ))
    }

    fn outputs(&self, name: &str, mode: &str) -> Vec<Record> {
        let topic = format!("{}-{mode}", self.output(name));
        self.kafka.collect(&topic).unwrap()
    }
}

/// Each key's records (value in hexadecimal, timestamp).
fn by_key(records: &[Record], same: Same) -> BTreeMap<String, Vec<(String, i64)>> {
    let mut keys: BTreeMap<String, Vec<(String, i64)>> = BTreeMap::new();
    let left_out = if same == Same::Records {
        &[FLUSH, LATE][..]
    } else {
        &[FLUSH]
    };
    let is_compared = |record: &&Record| !left_out.iter().any(|key| record.key_text().starts_with(key));
    for record in records.iter().filter(is_compared) {
        let value = match &record.value {
            Some(bytes) if bytes.len() == 8 => bytes.iter().map(|byte| format!("{byte:02x}")).collect(),
            _ => record.value_text(),
        };
        keys.entry(record.key_text())
            .or_default()
            .push((value, record.timestamp));
    }
    for values in keys.values_mut() {
        match same {
            Same::Sequences => {}
            Same::Records => values.sort(),
            Same::Last => drop(values.drain(..values.len() - 1)),
        }
    }
    keys
}

fn order(customer: u64, amount: u64) -> String {
    format!(r#"{{"customer":"customer-{customer}","meter":"api","amount":{amount},"pad":"x"}}"#)
}

#[allow(
    clippy::disallowed_methods,
    reason = "event times near the present, or the broker would drop the records"
)]
fn present_ms() -> i64 {
    let now = std::time::SystemTime::now()
        .duration_since(std::time::UNIX_EPOCH)
        .unwrap();
    i64::try_from(now.as_millis()).unwrap()
}
