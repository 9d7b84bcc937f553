//! The cost of `verify` for a service's twelfth period, from a savepoint, against that for its first.

use std::collections::BTreeMap;
use std::ops::Range;
use std::time::{Duration, Instant};
use std::{fs, thread};

use anyhow::{Context, Result, ensure};
use streams_metering::Time;
use streams_testkit::{Kafka, KafkaOptions, NewRecord, Transaction};

use crate::bench::{Bench, remove_directory};
use crate::input::Source;
use crate::ledger::{DAY_MS, finals, now_ms, send, subscribe};
use crate::process::{PATIENCE, Process};
use crate::run::{Entry, Run};
use crate::savepoint::Job;
use crate::suites::{rust, shape};

const PERIOD_MS: i64 = 30 * DAY_MS;
/// The events of one customer in one period.
const EVENTS: u64 = 1_000;
/// With these settings, the broker compacts a changelog in a minute as it otherwise does in weeks.
const AGING: [(&str, &str); 3] = [
    ("segment.ms", "1"),
    ("min.cleanable.dirty.ratio", "0.0"),
    ("delete.retention.ms", "0"),
];
/// The broker's cleaner looks for work every 15 s.
const CLEANING: Duration = Duration::from_secs(20);

struct Service<'a> {
    run: Run<'a>,
    customers: u64,
    start_ms: i64,
}

struct Cost {
    seconds: f64,
    cpu_s: f64,
}

pub(crate) fn measure(bench: &Bench) -> Result<()> {
    // Before the cut-over, time passes with the events.
    let entry = rust(bench, "metering", shape(Source::Live, 0))
        .setting("processing.order", "log_time")
        .setting("log.time.cutover", now_ms() + DAY_MS);
    let (mut young, mut old) = (Service::new(bench, &entry)?, Service::new(bench, &entry)?);
    young.bill(0..1)?;
    young.run.stop()?;
    old.bill(0..10)?;
    old.compact(bench)?;
    // A changelog always ends with a part that is not compacted yet.
    old.bill(10..11)?;
    let size = Job::new(&old.run, "save")?.run()?.size;
    old.bill(11..12)?;
    old.run.stop()?;
    println!(
        "verify: {} customers with {EVENTS} events a period each; the savepoint has {size}",
        old.customers
    );
    for _ in 0..bench.options.rounds {
        let (first, twelfth) = (young.verify()?, old.verify()?);
        println!(
            "first period {:.1} s, CPU {:.2} s; twelfth {:.1} s ({:.2} times), CPU {:.2} s ({:.2} times)",
            first.seconds,
            first.cpu_s,
            twelfth.seconds,
            twelfth.seconds / first.seconds,
            twelfth.cpu_s,
            twelfth.cpu_s / first.cpu_s
        );
    }
    remove_directory(&old.run.state.with_extension("savepoints"))
}

impl<'a> Service<'a> {
    fn new(bench: &'a Bench, entry: &'a Entry) -> Result<Self> {
        let (mut run, customers) = (Run::new(bench, entry)?, bench.options.scaled(200));
        let start_ms = (now_ms() / DAY_MS - 370) * DAY_MS;
        subscribe(&mut run, customers, start_ms + PERIOD_MS)?;
        fs::create_dir_all(run.state.with_extension("savepoints"))?;
        Ok(Service {
            run,
            customers,
            start_ms,
        })
    }

    /// Bills these periods. Their events are shifted by a day, so that the last ones make the last period final.
    fn bill(&mut self, periods: Range<u64>) -> Result<()> {
        let (customers, events, first_ms) = (self.customers, self.customers * EVENTS, self.start_ms + DAY_MS);
        let time_ms = |id: u64| first_ms + id.cast_signed() * PERIOD_MS / events.cast_signed();
        // History is in order only if all its partitions are written before the start.
        self.run.stop()?;
        let numbers = periods.start * events..periods.end * events;
        send(&mut self.run, numbers, |id| (id % customers, 0, time_ms(id)))?;
        self.run.start()?.wait_until_running()?;
        finals(&mut self.run, periods.end * customers, PATIENCE)?;
        self.run.wait_until_drained(events)
    }

    /// Does what the broker does in the course of a real year. Otherwise, the changelogs would have every row ever written.
    fn compact(&mut self, bench: &Bench) -> Result<()> {
        self.run.stop()?;
        let kafka = Kafka::start(KafkaOptions::default())?;
        let (admin, mut changelogs) = (kafka.topics(), BTreeMap::new());
        for topic in admin.list()? {
            if topic.starts_with(&self.run.id) && topic.ends_with("-changelog") {
                changelogs.insert(
                    topic.clone(),
                    admin.configs(&topic)?.remove("cleanup.policy").unwrap_or_default(),
                );
            }
        }
        // The first pass removes the old rows, and the second their tombstones. Only a write closes a segment.
        for _ in 0..2 {
            let transaction = Transaction::begin(&bench.bootstrap, "aging")?;
            for (topic, policy) in &changelogs {
                admin.replace_configs(topic, &[&AGING[..], &[("cleanup.policy", policy.as_str())]].concat())?;
                let partitions = admin.end_offsets(topic)?.into_keys();
                transaction.send(topic, partitions.map(|at| NewRecord::new("aborted", "").partition(at)))?;
            }
            transaction.abort()?;
            thread::sleep(CLEANING);
        }
        for (topic, policy) in &changelogs {
            admin.replace_configs(topic, &[("cleanup.policy", policy.as_str())])?;
        }
        Ok(())
    }

    /// Fails unless the command replays one period's events, and finds that period equal for every customer.
    fn verify(&self) -> Result<Cost> {
        let (log, started) = (self.run.state.with_extension("verify"), Instant::now());
        let words = format!("verify --since {}", Time(now_ms()));
        let mut command = self.run.command(&self.run.state)?;
        command.env("SAVEPOINT_LOCATION", self.run.state.with_extension("savepoints"));
        let mut process = Process::start(command.env("BILLING_COMMAND", words), &log)?;
        process.wait_for_line(5 * PATIENCE, |line| line == "DONE")?;
        let (seconds, cpu_s) = (started.elapsed().as_secs_f64(), process.usage()?.total_s);

        let (output, events) = (fs::read_to_string(&log)?, self.customers * EVENTS);
        let mut words = output.split_whitespace().skip_while(|word| *word != "Recomputing");
        let offsets: u64 = words.nth(1).context("verify has replayed nothing")?.parse()?;
        let verdict = format!(": {} equal, 0 different, 0 not verified.", self.customers);
        ensure!(
            output.contains(&verdict) && offsets.abs_diff(events) <= events / 20,
            "verify has not compared exactly one period; see {}",
            log.display()
        );
        Ok(Cost { seconds, cpu_s })
    }
}
