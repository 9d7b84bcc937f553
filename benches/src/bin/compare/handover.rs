//! The longest wait for an alert of a billing service while its instances join, restart or leave. A fetch quota makes a small
//! state restore as slowly as a large one.

use std::fs;
use std::io::{Read, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use benches::raw::{Input, LIMIT_MS, settings};
use jiff::Timestamp;
use streams_core::kafka::inspect::Inspector;
use streams_core::kafka::producer::TransactionalProducer;
use streams_core::output::OutputBuffer;
use streams_dsl::StreamsConfig;

use crate::alerts::{self, CUSTOMERS, LIVE, Received};
use crate::bench::Bench;
use crate::process::Process;
use crate::run::{Entry, Run};
use crate::suites::baseline;

/// The events whose ids and usage are the state.
const EVENTS: u64 = 30_000;
const FETCH_BYTES_PER_S: u32 = 100_000;
/// The time from one measured event to the next.
const INTERVAL: Duration = Duration::from_millis(50);
const DOWNTIME: Duration = Duration::from_secs(5);
/// How long the group must stay balanced before a change, and after it.
const SETTLED: Duration = Duration::from_secs(10);
/// The longest wait for a balanced group, and for the last alert.
const LIMIT: Duration = Duration::from_secs(600);
const TOKEN: &str = "benchmark";

#[derive(Clone, Copy)]
enum Change {
    Join,
    /// The last instance stops, and returns with its disk after the downtime.
    Restart,
    /// The last instance hands its tasks over and stops.
    Leave,
    /// Each instance in turn restarts with a topology that has one more store, when the one before it is ready.
    Deploy,
}

/// Each row's name, instances at the start, change, standby replicas and group protocol.
const ROWS: [(&str, usize, Change, u32, &str); 6] = [
    ("scale-out", 1, Change::Join, 0, "classic"),
    ("scale-out-standby", 2, Change::Join, 1, "classic"),
    ("restart", 2, Change::Restart, 0, "classic"),
    ("scale-in", 2, Change::Leave, 0, "classic"),
    ("deploy", 3, Change::Deploy, 1, "classic"),
    ("scale-out-streams", 1, Change::Join, 0, "streams"),
];

pub(crate) fn measure(bench: &Bench) -> Result<()> {
    for (row, instances, change, standbys, protocol) in ROWS.into_iter().filter(|row| bench.options.includes(row.0)) {
        let ours = Entry {
            mode: "billing",
            ..alerts::entry(bench)
        };
        let ours = ours.setting("num.standby.replicas", standbys);
        let ours = ours.variable("PROTO", protocol);
        let entries = Vec::from_iter(baseline(bench, &ours).into_iter().chain([ours]));
        for round in 1..=bench.options.rounds {
            for entry in &entries {
                let figures = one(bench, entry, instances, change).with_context(|| format!("{row}, {}", entry.name))?;
                println!("{row}, {}, round {round}: {figures}", entry.name);
            }
        }
    }
    Ok(())
}

fn one(bench: &Bench, entry: &Entry, instances: usize, change: Change) -> Result<String> {
    let mut run = Run::new(bench, entry)?;
    alerts::subscribe(&mut run, LIVE)?;
    let mut sender = Sender::new(&run.generator.input)?;
    for number in 0..u32::try_from(bench.options.scaled(EVENTS))? {
        sender.send("lagging", number)?;
    }
    sender.producer.flush(LIMIT_MS)?;
    let mut service = Service::new(bench, &run)?;
    (0..instances).try_for_each(|_| service.add_instance())?;
    service.wait_until_balanced()?;

    let mut alerts = Alerts::new(sender, &run.output)?;
    // Each customer's first alert shows that the state is complete.
    alerts.run_until(|sent| sent >= CUSTOMERS)?;
    bench.limit_fetches(Some(FETCH_BYTES_PER_S))?;
    let is_done = AtomicBool::new(false);
    let (changed, measured) = thread::scope(|scope| {
        let traffic = scope.spawn(|| alerts.run_until(|_| is_done.load(Ordering::Relaxed)));
        let changed = service.change(change);
        is_done.store(true, Ordering::Relaxed);
        (changed, traffic.join())
    });
    bench.limit_fetches(None)?;
    let (began, balanced) = changed?;
    measured.ok().context("the sender panicked")??;
    Ok(format!(
        "longest_wait={:.1}s before_the_change={:.1}s balanced_after={:.1}s alerts={}",
        alerts.longest_wait(|sent| sent >= began)?.as_secs_f64(),
        (alerts.longest_wait(|sent| (began - SETTLED..began - SETTLED / 2).contains(&sent))?).as_secs_f64(),
        balanced.duration_since(began).as_secs_f64(),
        alerts.sent.len()
    ))
}

/// The instances of the service.
struct Service<'a> {
    run: &'a Run<'a>,
    inspector: Inspector,
    instances: Vec<Instance>,
}

struct Instance {
    process: Process,
    /// Of its HTTP port.
    address: String,
}

impl Instance {
    /// Repeats a request until its response contains `wanted`.
    fn request_until(&mut self, route: &str, body: &str, wanted: &str) -> Result<()> {
        let (started, length) = (Instant::now(), body.len());
        let request = format!(
            "{route} HTTP/1.0\r\nHost: localhost\r\nAuthorization: Bearer {TOKEN}\r\nContent-Type: application/json\r\n\
             Content-Length: {length}\r\n\r\n{body}"
        );
        loop {
            let mut response = String::new();
            // The port is closed at first.
            if let Ok(mut stream) = TcpStream::connect(&self.address) {
                stream.write_all(request.as_bytes())?;
                stream.read_to_string(&mut response)?;
            }
            if response.contains(wanted) {
                return Ok(());
            }
            self.process.check_alive()?;
            ensure!(started.elapsed() < LIMIT, "{route} still returns {response}");
            thread::sleep(Duration::from_millis(500));
        }
    }
}

impl<'a> Service<'a> {
    fn new(bench: &Bench, run: &'a Run<'a>) -> Result<Self> {
        fs::create_dir_all(&run.state)?;
        Ok(Service {
            run,
            inspector: Inspector::new(&StreamsConfig::new(&run.id, &bench.bootstrap))?,
            instances: Vec::new(),
        })
    }

    /// Starts an instance with the disk of this number.
    fn start(&self, number: usize, is_new_version: bool) -> Result<Instance> {
        let address = TcpListener::bind("127.0.0.1:0")?.local_addr()?.to_string();
        let variables = [
            ("APP_HTTP", &*address),
            ("INSTANCE_TOKEN", TOKEN),
            ("COUNT_ALERTS", if is_new_version { "1" } else { "0" }),
        ];
        let process = self
            .run
            .start_in(&self.run.state.join(number.to_string()), &variables)?;
        Ok(Instance { process, address })
    }

    /// Starts an instance. It gets the disk of the last one that was stopped, if any.
    fn add_instance(&mut self) -> Result<()> {
        self.instances.push(self.start(self.instances.len(), false)?);
        Ok(())
    }

    /// Returns when the change began, and when the group was balanced again.
    fn change(&mut self, change: Change) -> Result<(Instant, Instant)> {
        self.wait_until_balanced()?;
        let began = Instant::now();
        match change {
            Change::Join => self.add_instance()?,
            Change::Restart => {
                self.instances.pop().context("no instance")?.process.stop()?;
                thread::sleep(DOWNTIME);
                self.add_instance()?;
            }
            Change::Leave => {
                let mut last = self.instances.pop().context("no instance")?;
                last.request_until("POST /operations", r#"{"hand_over": true}"#, " 200 ")?;
                last.request_until("GET /operations", "", r#""can_stop":true"#)?;
                last.process.stop()?;
            }
            Change::Deploy => {
                for number in 0..self.instances.len() {
                    self.instances.remove(number).process.stop()?;
                    let mut new = self.start(number, true)?;
                    new.request_until("GET /ready", "", " 200 ")?;
                    self.instances.insert(number, new);
                }
            }
        }
        Ok((began, self.wait_until_balanced()?))
    }

    /// Waits until every instance has had its share of the tasks for [`SETTLED`], and returns since when.
    fn wait_until_balanced(&mut self) -> Result<Instant> {
        let (started, mut since) = (Instant::now(), None);
        loop {
            (self.instances.iter_mut()).try_for_each(|instance| instance.process.check_alive())?;
            // The group does not exist at first.
            let members = self.inspector.tasks().map(|group| group.members).unwrap_or_default();
            let tasks = Vec::from_iter(members.iter().map(|member| member.active.len()));
            let share = (tasks.iter().sum::<usize>() / self.instances.len()).max(1);
            let is_balanced = tasks.len() == self.instances.len() && tasks.iter().all(|count| *count >= share);
            since = is_balanced.then(|| since.unwrap_or_else(Instant::now));
            if let Some(since) = since.filter(|since| since.elapsed() >= SETTLED) {
                return Ok(since);
            }
            ensure!(started.elapsed() < LIMIT, "the instances still have {tasks:?} tasks");
            thread::sleep(Duration::from_millis(500));
        }
    }
}

/// Sends usage events.
struct Sender {
    producer: TransactionalProducer,
    topic: String,
}

impl Sender {
    fn new(topic: &str) -> Result<Self> {
        let producer = TransactionalProducer::new(settings("PRODUCER", &[("linger.ms", "2")]))?;
        producer.begin()?;
        let topic = topic.to_owned();
        Ok(Sender { producer, topic })
    }

    fn send(&mut self, source: &str, number: u32) -> Result<()> {
        let (mut buffer, now_ms) = (OutputBuffer::default(), Timestamp::now().as_millisecond());
        alerts::push_event(&mut buffer, &self.topic, LIVE, (source, number), now_ms)?;
        self.producer.send_all(&buffer)?;
        Ok(())
    }
}

/// Events that each raise an alert, and those alerts.
struct Alerts {
    sender: Sender,
    reader: Input,
    sent: Vec<Instant>,
    received: Received,
}

impl Alerts {
    fn new(sender: Sender, output: &str) -> Result<Self> {
        Ok(Alerts {
            sender,
            reader: Input::open(output, "handover")?,
            sent: Vec::new(),
            received: Received::new(),
        })
    }

    /// Sends events until `is_done` accepts their number, and waits for their alerts.
    fn run_until(&mut self, is_done: impl Fn(u32) -> bool) -> Result<()> {
        loop {
            let number = u32::try_from(self.sent.len())?;
            let quiet = self.sent.last().map_or(INTERVAL, Instant::elapsed);
            if is_done(number) {
                let missing = self.sent.len().saturating_sub(self.received.len());
                if missing == 0 {
                    return Ok(());
                }
                ensure!(quiet < LIMIT, "{missing} of {number} alerts have not arrived");
            } else if quiet >= INTERVAL {
                self.sender.send("prompt", number)?;
                self.sent.push(Instant::now());
            }
            alerts::fetch_alerts(&mut self.reader, 10, &mut self.received)?;
        }
    }

    /// Returns the longest time from an event to its alert, among the events whose time of sending `counts`.
    fn longest_wait(&self, counts: impl Fn(Instant) -> bool) -> Result<Duration> {
        let mut longest = Duration::ZERO;
        for (number, sent) in (0..).zip(&self.sent).filter(|(_, sent)| counts(**sent)) {
            let alert = alerts::alert_of(number);
            let received = self
                .received
                .get(&alert)
                .with_context(|| format!("no alert {alert:?}"))?;
            longest = longest.max(received.duration_since(*sent));
        }
        Ok(longest)
    }
}
