//! Simulates topologies under faults: `simulate [--seeds N] [--seed S] [--topology NAME] [--classic] [--savepoints] [--trace]`.
//!
//! `--seeds N` runs N seeds starting at S (default 0), rotating through the topologies; `--seed S` without it runs one
//! seed. Half of the seeds use a classic group, and with `--classic` all do. A NAME that ends with `*`
//! selects the topologies that start with it. With `--savepoints`, each run loses its cluster and is restored.
#![allow(clippy::expect_used, missing_docs)]

mod topologies;

use std::collections::BTreeMap;
use std::process::ExitCode;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::{Duration, Instant};

use streams_testkit::Seeded;
use streams_testkit::simulate::SimulationReport;

use topologies::{Entry, all, of_seed};

struct Arguments {
    first: u64,
    seeds: u64,
    topology: Option<String>,
    classic: bool,
    savepoints: bool,
    trace: bool,
}

const USAGE: &str = "usage: cargo xtask simulate [--optimized] [--seeds N] [--seed S] [--topology NAME] [--classic] [--savepoints] [--trace]";

fn main() -> ExitCode {
    if std::env::args().any(|word| word == "--help" || word == "-h") {
        println!("{USAGE}");
        return ExitCode::SUCCESS;
    }
    match arguments(std::env::args().skip(1)).and_then(|arguments| run(&arguments)) {
        Ok(()) => ExitCode::SUCCESS,
        Err(message) => {
            eprintln!("{message}");
            ExitCode::FAILURE
        }
    }
}

fn arguments(mut words: impl Iterator<Item = String>) -> Result<Arguments, String> {
    let (mut first, mut seeds, mut topology) = (None, None, None);
    let (mut classic, mut savepoints, mut trace) = (false, false, false);
    while let Some(word) = words.next() {
        let mut value = || words.next().ok_or_else(|| format!("{word} needs a value"));
        let number = |text: String| text.parse::<u64>().map_err(|_| format!("{text} is not a number"));
        match word.as_str() {
            "--seed" => first = Some(number(value()?)?),
            "--seeds" => seeds = Some(number(value()?)?),
            "--topology" => topology = Some(value()?),
            "--classic" => classic = true,
            "--savepoints" => savepoints = true,
            "--trace" => trace = true,
            other => return Err(format!("unknown argument {other}; {USAGE}")),
        }
    }
    let default = if first.is_some() { 1 } else { 300 };
    Ok(Arguments {
        first: first.unwrap_or(0),
        seeds: seeds.unwrap_or(default),
        topology,
        classic,
        savepoints,
        trace,
    })
}

fn entry(name: Option<&str>, seed: u64) -> Result<&'static Entry, String> {
    let Some(name) = name else { return Ok(of_seed(seed)) };
    let names: Vec<&str> = all().map(|entry| entry.name).collect();
    let is_chosen = |entry: &&Entry| match name.strip_suffix('*') {
        Some(prefix) => entry.name.starts_with(prefix),
        None => entry.name == name,
    };
    let turn = seed % all().filter(is_chosen).count().max(1) as u64;
    all()
        .filter(is_chosen)
        .nth(turn as usize)
        .ok_or_else(|| format!("unknown topology `{name}`; expected one of {}", names.join(", ")))
}

/// One seed's topology, result and duration.
type Ran = (&'static str, SimulationReport, Duration);

fn run_seed(arguments: &Arguments, seed: u64) -> Result<Ran, String> {
    let entry = entry(arguments.topology.as_deref(), seed)?;
    let mut simulation = topologies::in_group_of(seed, (entry.make)(&mut Seeded::new(seed)));
    if arguments.classic {
        simulation = simulation.classic_group();
    }
    if arguments.savepoints {
        simulation = topologies::with_recovery(entry.name, simulation);
    }
    if arguments.trace {
        for line in simulation.trace(seed)? {
            println!("{line}");
        }
    }
    let started = now();
    let report = simulation.run(seed..seed + 1).map_err(|failure| {
        let name = entry.name;
        let classic = if arguments.classic { " --classic" } else { "" };
        let savepoints = if arguments.savepoints { " --savepoints" } else { "" };
        format!(
            "topology {name}: {failure}\nto reproduce: cargo xtask simulate --seed {seed} --topology {name}{classic}{savepoints}"
        )
    })?;
    Ok((entry.name, report, started.elapsed()))
}

/// Runs the seeds on all CPUs. If several fail, reports the first, so that the result is reproducible.
fn run_all(arguments: &Arguments) -> Result<Vec<Ran>, String> {
    let end = arguments.first + arguments.seeds;
    let next = AtomicU64::new(arguments.first);
    let failed = AtomicBool::new(false);
    let work = || {
        let mut ran = Vec::new();
        while !failed.load(Ordering::Relaxed) {
            let seed = next.fetch_add(1, Ordering::Relaxed);
            if seed >= end {
                break;
            }
            let one = run_seed(arguments, seed);
            failed.fetch_or(one.is_err(), Ordering::Relaxed);
            ran.push((seed, one));
        }
        ran
    };
    let workers = match arguments.trace {
        true => 1,
        false => std::thread::available_parallelism().map_or(1, usize::from),
    };
    let mut ran: Vec<_> = std::thread::scope(|scope| {
        let workers: Vec<_> = (0..workers).map(|_| scope.spawn(work)).collect();
        let ends = workers.into_iter().map(|worker| worker.join().expect("a worker"));
        ends.flatten().collect()
    });
    ran.sort_by_key(|(seed, _)| *seed);
    ran.into_iter().map(|(_, one)| one).collect()
}

fn run(arguments: &Arguments) -> Result<(), String> {
    let mut report = SimulationReport::default();
    let mut parts: BTreeMap<&str, Part> = BTreeMap::new();
    for (name, one, took) in run_all(arguments)? {
        parts.entry(name).or_default().add(&one, took);
        report.add(&one);
    }
    println!(
        "{} seeds, {} output records compared, {} s of virtual time",
        report.seeds,
        report.records,
        report.virtual_ms / 1_000
    );
    for (name, part) in &parts {
        println!(
            "  {name}: {} seeds, {} records, {} ms per seed",
            part.seeds,
            part.records,
            part.took.as_millis() / u128::from(part.seeds.max(1))
        );
    }
    for (what, count) in &report.faults {
        println!("  {count:>9} {what}");
    }
    let (seeds, seen, topologies) = (report.seeds, parts.len(), all().count());
    println!("all {seeds} seeds passed, covering {seen} of {topologies} topologies");
    Ok(())
}

/// The totals over one topology's seeds.
#[derive(Default)]
struct Part {
    seeds: u64,
    records: u64,
    took: Duration,
}

impl Part {
    fn add(&mut self, report: &SimulationReport, took: Duration) {
        self.seeds += report.seeds;
        self.records += report.records;
        self.took += took;
    }
}

#[allow(clippy::disallowed_methods, reason = "how long a seed took is told to people")]
fn now() -> Instant {
    Instant::now()
}
