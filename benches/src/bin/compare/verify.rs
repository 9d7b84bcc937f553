//! The cost of `verify` for a service's twelfth period, from a savepoint, against that for its first.

use std::ops::Range;
use std::process::Command;
use std::time::{Duration, Instant};
use std::{fs, thread};

use anyhow::{Context, Result, ensure};
use streams_metering::Time;

use crate::bench::{Bench, remove_directory};
use crate::input::Source;
use crate::ledger::{DAY_MS, finals, now_ms, send, subscribe};
use crate::process::{PATIENCE, Process};
use crate::run::{Entry, Run};
use crate::suites::{rust, shape};

const PERIOD_MS: i64 = 30 * DAY_MS;
/// The events of one customer in one period.
const EVENTS: u64 = 1_000;
/// The broker's cleaner looks for work every 15 s. In a real year, it has had time for that.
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
    old.bill(0..11)?;
    let billed = Instant::now();
    young.bill(0..1)?;
    young.run.stop()?;
    thread::sleep(CLEANING.saturating_sub(billed.elapsed()));
    let size = old.save()?;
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

    fn command(&self) -> Result<Command> {
        let mut command = self.run.command(&self.run.state)?;
        command.env("SAVEPOINT_LOCATION", self.run.state.with_extension("savepoints"));
        Ok(command)
    }

    /// Creates a savepoint, and returns its size.
    fn save(&self) -> Result<String> {
        let log = self.run.state.with_extension("job");
        let mut process = Process::start(self.command()?.env("SAVEPOINT_JOB", "save"), &log)?;
        let line = process.wait_for_line(PATIENCE, |line| line.starts_with("DONE "))?;
        Ok(line.replace("DONE ", ""))
    }

    /// Fails unless the command replays one period's events, and finds that period equal for every customer.
    fn verify(&self) -> Result<Cost> {
        let (log, started) = (self.run.state.with_extension("verify"), Instant::now());
        let words = format!("verify --since {}", Time(now_ms()));
        let mut process = Process::start(self.command()?.env("BILLING_COMMAND", words), &log)?;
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
