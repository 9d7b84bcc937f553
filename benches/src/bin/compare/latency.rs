//! Latency at a constant load, measured by the `latency` program.

use std::process::Command;

use anyhow::Result;

use crate::bench::{Bench, Program};
use crate::process::{Process, finish};
use crate::run::{Entry, Run};
use crate::suites::{USAGE, rust};

pub(crate) fn measure(bench: &Bench) -> Result<()> {
    let options = &bench.options;
    let mut idle_loop = Command::new("chrt");
    idle_loop
        .args(["--idle", "0"])
        .arg(bench.program("latency"))
        .arg("awake");
    let log = bench.work.join("awake.log");
    let mut awake = options
        .awake
        .then(|| Process::start(&mut idle_loop, &log))
        .transpose()?;

    let copy = rust(bench, "copy", USAGE);
    let adaptive = copy.clone().variable("ADAPTIVE", true);
    let repartition = Entry {
        mode: "rcopy",
        ..adaptive.clone()
    };
    // Until the broker's JVM has compiled its transaction code, the benchmark would measure that compiler.
    one(bench, &adaptive.clone().named("warm-up"), 240)?;
    let entries = [
        adaptive.named("adaptive"),
        copy.on("java", Program::Java(&[])),
        copy.variable("PIPELINED", false).named("interval"),
        repartition.clone().in_arrival_order().named("arrival"),
        repartition.named("event-time"),
    ];
    for _ in 0..options.rounds {
        for entry in entries.iter().filter(|entry| options.includes(entry.name)) {
            one(bench, entry, 30)?;
        }
    }
    awake.as_mut().map_or(Ok(()), Process::check_alive)
}

fn one(bench: &Bench, entry: &Entry, seconds: u64) -> Result<()> {
    let mut run = Run::new(bench, entry)?;
    run.start()?.wait_until_running()?;
    println!("{}:", entry.name);
    let mut latency = Command::new(bench.program("latency"));
    latency.args([&run.generator.input, &run.output, "5000"]);
    latency.arg(bench.options.scaled(seconds).to_string());
    finish(latency.env("WARMUP_S", bench.options.scaled(20).to_string()))
}
