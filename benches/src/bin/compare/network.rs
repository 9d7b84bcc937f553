//! Applications that reach the broker through a proxy, which adds a round trip and a wait for each write. The programs that
//! send and receive their records connect directly, and their requests are not counted.

use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use streams_testkit::Link;

use crate::alerts;
use crate::bench::{Bench, Program};
use crate::input::Shape;
use crate::run::{Entry, Run};
use crate::suites::{USAGE, baseline, rust};

const ROUND_TRIPS_MS: [u64; 2] = [2, 20];
/// The time that a broker waits for its replicas.
const WRITE_WAIT: Duration = Duration::from_millis(2);
const PARTITIONS: [i32; 2] = [4, 32];
/// The row name and the peer mode of each topology.
const TOPOLOGIES: [(&str, &str); 2] = [("sum", "sum"), ("repartition-sum", "rsum")];
const BACKLOG: u64 = 1_000_000;
/// The records per second, their bytes and their keys. No key repeats within a run, so each record has an output.
const LOAD: [&str; 3] = ["1000", "100", "10000000"];
/// The requests that are reported separately, with their API keys.
const REQUESTS: [(&str, i16); 4] = [("produce", 0), ("commits", 26), ("list_offsets", 2), ("metadata", 3)];

pub(crate) fn measure(bench: &Bench) -> Result<()> {
    alerts::warm_up(bench)?;
    let proxied = |entry: Entry| entry.variable("KAFKA_BOOTSTRAP", bench.proxy.address());
    for round_trip_ms in ROUND_TRIPS_MS {
        let link = Link::remote(Duration::from_millis(round_trip_ms), WRITE_WAIT);
        bench.proxy.set(link);
        for (partitions, (topology, mode)) in PARTITIONS.into_iter().flat_map(|n| TOPOLOGIES.map(|it| (n, it))) {
            let ours = proxied(rust(bench, mode, Shape { partitions, ..USAGE }));
            let java = ours.on("Java", Program::Java(&[]));
            let row = format!("{topology}-{partitions}-{round_trip_ms}ms");
            rounds(bench, &row, ours.variable("ADAPTIVE", true), Some(java), operator)?;
        }
        let row = format!("metering-{round_trip_ms}ms");
        rounds(bench, &row, proxied(alerts::entry(bench)), None, metering)?;
    }
    Ok(())
}

/// Prints the figures of each entry in each round.
fn rounds(
    bench: &Bench,
    row: &str,
    ours: Entry,
    java: Option<Entry>,
    one: fn(&Bench, &Entry) -> Result<String>,
) -> Result<()> {
    let mut entries = Vec::from_iter(baseline(bench, &ours).into_iter().chain([ours]).chain(java));
    for round in (1..=bench.options.rounds).filter(|_| bench.options.includes(row)) {
        for entry in &entries {
            let figures = one(bench, entry).with_context(|| format!("{row}, {}", entry.name))?;
            println!("{row}, {}, round {round}: {figures}", entry.name);
        }
        entries.reverse();
    }
    Ok(())
}

/// Measures a backlog after a warm-up of twice its size, and then a constant load.
fn operator(bench: &Bench, entry: &Entry) -> Result<String> {
    let (mut run, records) = (Run::new(bench, entry)?, bench.options.scaled(BACKLOG));
    run.write(2 * records)?;
    run.start()?.wait_until_running()?;
    run.wait_until_drained(records)?;
    let records_per_s = run.measure(records)?.rate()?;

    let [rate, bytes, keys] = LOAD;
    let mut latency = Command::new(bench.program("latency"));
    latency.args([&run.generator.input, &run.output, rate]);
    latency.args([&bench.options.scaled(30).to_string(), bytes, keys]);
    latency.env("WARMUP_S", bench.options.scaled(10).to_string());
    let mut since = Instant::now();
    request_rates(bench, &mut since);
    let output = latency.stderr(Stdio::inherit()).output()?;
    ensure!(output.status.success(), "{latency:?} ended with {}", output.status);
    let requests = request_rates(bench, &mut since);
    let printed = String::from_utf8(output.stdout)?;
    let is_reported = |word: &&str| word.starts_with("p50=") || word.starts_with("p99=");
    let percentiles = Vec::from_iter(printed.split(' ').filter(is_reported)).join(" ");
    Ok(format!("backlog={records_per_s:.0}/s {percentiles} {requests}"))
}

fn metering(bench: &Bench, entry: &Entry) -> Result<String> {
    let (mut since, mut requests) = (Instant::now(), String::new());
    let count = || requests = request_rates(bench, &mut since);
    let figures = alerts::one(bench, entry, alerts::LIVE, 30, count)?;
    Ok(format!("{figures} {requests}"))
}

/// Returns the requests per second since the last call, whose time is in `since`.
fn request_rates(bench: &Bench, since: &mut Instant) -> String {
    let counts = bench.proxy.take_request_counts();
    let seconds = std::mem::replace(since, Instant::now()).elapsed().as_secs_f64();
    let kinds = REQUESTS.map(|(name, api_key)| (name, counts.get(&api_key).copied().unwrap_or(0)));
    let all = [("requests", counts.values().sum())].into_iter().chain(kinds);
    Vec::from_iter(all.map(|(name, count)| format!("{name}={:.1}/s", count as f64 / seconds))).join(" ")
}
