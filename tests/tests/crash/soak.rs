//! An `App` with windows and, in the soak, a repartition topic, at full load for a long time. Its memory stays below
//! `memory.max.bytes`, and memory, handles and threads are flat once it is warm.

use std::fmt::Write as _;
use std::path::Path;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::{Duration, Instant};

use streams_app::AppArgs;
use streams_app::prelude::*;
use streams_testkit::{ChildApp, Exit, NewRecord, RunningApp, is_child_of_test, wait_until};
use streams_tests::{broker, unique};
use tempfile::TempDir;

const APP: &str = "soak::application";
const LIMIT: Duration = Duration::from_secs(180);
const PARTITIONS: i32 = 48;
/// `memory.max.bytes`, in MiB.
const MEMORY_MB: i64 = 512;
/// The memory that the library allows a process beyond `memory.max.bytes`.
const BESIDE: f64 = 1.1;
const VALUE_BYTES: usize = 400;
/// Keys of the load: with three stores several times the memory.
const KEYS: u64 = 1_500_000;

struct Load {
    id: String,
    input: String,
    state: TempDir,
    /// Whether the stores are downstream of a repartition topic.
    repartitions: bool,
}

impl Load {
    fn new(name: &str, repartitions: bool) -> Self {
        let (id, input) = (unique(name), unique(&format!("{name}-in")));
        // The load of hours must not fill the broker's disk.
        let configs = [("retention.bytes", "33554432"), ("segment.bytes", "16777216")];
        broker().create_topic(&input, PARTITIONS, &configs).unwrap();
        Load {
            id,
            input,
            state: TempDir::new().unwrap(),
            repartitions,
        }
    }

    fn start(&self) -> RunningApp {
        let state = self.state.path().to_str().unwrap();
        let orders = format!("{} {} {} {state}", self.id, self.input, self.repartitions);
        let app = ChildApp::this_test(APP).unwrap().env("SOAK", orders);
        let app = app.env("KAFKA_BOOTSTRAP", broker().bootstrap());
        let mut running = app.start().unwrap();
        running.wait_for_line(LIMIT, |line| line.contains("RUNNING")).unwrap();
        running
    }

    /// Writes records until stopped, keeping a bounded backlog so that all queues stay full.
    fn produce(&self, stop: &AtomicBool, processed: &AtomicU64) {
        const CHUNK: u64 = 20_000;
        const AHEAD: u64 = 1_000_000;
        let (mut written, mut seed) = (0, 7_u64);
        // Text that does not compress away.
        let noise: String = (0..1 << 17).map(|_| format!("{:08x}", next(&mut seed))).collect();
        while !stop.load(Ordering::Relaxed) {
            processed.fetch_max(self.processed(), Ordering::Relaxed);
            if written > processed.load(Ordering::Relaxed) + AHEAD {
                let _ = wait_until("the backlog to shrink", Duration::from_millis(500), || {
                    Ok(stop.load(Ordering::Relaxed))
                });
                continue;
            }
            let records = (0..CHUNK).map(|_| {
                let key = next(&mut seed) % KEYS;
                let from = next(&mut seed) as usize % (noise.len() - VALUE_BYTES);
                let value = &noise[from..from + VALUE_BYTES];
                NewRecord::new(format!("key-{key:08}"), value)
            });
            broker().produce(&self.input, records).unwrap();
            written += CHUNK;
        }
    }

    /// Returns the committed offsets of the slower sub-topology, summed, or 0 if the broker does not respond.
    fn processed(&self) -> u64 {
        let committed = |topic: &str| {
            let offsets = broker().topics().committed_offsets(&self.id, topic);
            offsets.map_or(0, |offsets| offsets.values().sum::<i64>().unsigned_abs())
        };
        let read = committed(&self.input);
        match self.repartitions {
            true => read.min(committed(&format!("{}-by-account-repartition", self.id))),
            false => read,
        }
    }
}

fn next(seed: &mut u64) -> u64 {
    *seed = seed
        .wrapping_mul(6_364_136_223_846_793_005)
        .wrapping_add(1_442_695_040_888_963_407);
    *seed >> 32
}

/// The operating system's measurements of a process.
#[derive(Clone, Copy, Debug, Default)]
struct Sample {
    second: u64,
    processed: u64,
    resident_mb: f64,
    peak_mb: f64,
    threads: u64,
    handles: u64,
}

fn sample(pid: i32, second: u64, processed: u64) -> Sample {
    let status = std::fs::read_to_string(format!("/proc/{pid}/status")).unwrap();
    let number = |name: &str| -> u64 {
        let line = status.lines().find_map(|line| line.strip_prefix(name)).unwrap();
        line.trim().trim_end_matches("kB").trim().parse().unwrap()
    };
    #[allow(clippy::cast_precision_loss)]
    let mb = |name: &str| number(name) as f64 / 1024.0;
    Sample {
        second,
        processed,
        resident_mb: mb("VmRSS:"),
        peak_mb: mb("VmHWM:"),
        threads: number("Threads:"),
        handles: std::fs::read_dir(format!("/proc/{pid}/fd")).unwrap().count() as u64,
    }
}

#[allow(clippy::disallowed_methods, reason = "a load that lasts as long as it is told to")]
fn now() -> Instant {
    Instant::now()
}

/// Runs the load and samples the process periodically, until `is_last` accepts a sample.
fn run(load: &Load, every: Duration, is_last: impl Fn(&Sample) -> bool) -> Vec<Sample> {
    let mut app = load.start();
    let (stop, processed, started) = (AtomicBool::new(false), AtomicU64::new(0), now());
    let mut samples = Vec::new();
    std::thread::scope(|scope| {
        scope.spawn(|| load.produce(&stop, &processed));
        while !samples.last().is_some_and(&is_last) {
            let ended = wait_until("the next look", every, || Ok(app.exit()?.is_some()));
            if ended.is_ok() {
                break;
            }
            let sample = sample(
                app.pid(),
                started.elapsed().as_secs(),
                processed.load(Ordering::Relaxed),
            );
            println!("{sample:.0?}");
            samples.push(sample);
        }
        stop.store(true, Ordering::Relaxed);
    });
    assert!(app.exit().unwrap().is_none(), "it ended:\n{}", app.lines().join("\n"));
    let exit = app.terminate(Duration::from_secs(60)).unwrap();
    println!("{}", app.lines().join("\n"));
    assert_eq!(exit, Exit::Code(0));
    samples
}

#[test]
#[ignore = "run by cargo xtask nightly memory"]
fn forty_eight_partitions_with_three_stores_each_stay_below_the_memory_number() {
    let seconds = number_from_env("SOAK_MEMORY_SECONDS", 300);
    // A slow host runs longer, until the memory is full. The upper limit ends a stalled run.
    let is_last =
        |sample: &Sample| (sample.second >= seconds && sample.processed > KEYS) || sample.second >= 6 * seconds;
    let last = *run(&Load::new("memory-number", false), Duration::from_secs(5), is_last)
        .last()
        .unwrap();
    assert!(last.processed > KEYS, "too few records to fill the memory: {last:?}");
    assert!(last.peak_mb <= MEMORY_MB as f64 * BESIDE, "{last:?}");
}

fn number_from_env(name: &str, usual: u64) -> u64 {
    std::env::var(name).map_or(usual, |text| text.parse().unwrap_or_else(|_| panic!("{name}={text}")))
}

/// `SOAK_MINUTES` sets the duration, and `SOAK_RESULT` the file for the samples.
#[test]
#[ignore = "run by cargo xtask nightly soak"]
fn memory_handles_and_threads_are_flat_once_it_is_warm() {
    let minutes = number_from_env("SOAK_MINUTES", 120);
    let load = Load::new("soak", true);
    let length = Duration::from_secs(minutes * 60);
    let every = (length / 240).max(Duration::from_secs(2));
    let samples = run(&load, every, |sample| sample.second >= length.as_secs());
    let verdict = flat(&samples);
    if let Ok(file) = std::env::var("SOAK_RESULT") {
        std::fs::write(Path::new(&file), page(&samples, minutes, &verdict)).unwrap();
    }
    assert!(verdict.is_empty(), "{}", verdict.join("; "));
    assert!(samples.iter().all(|sample| sample.peak_mb <= MEMORY_MB as f64 * BESIDE));
}

/// Checks for growth by comparing the last third with the second; the first is warm-up. A stalled process is flat too,
/// and proves nothing.
fn flat(samples: &[Sample]) -> Vec<String> {
    let third = samples.len() / 3;
    let (middle, last) = (&samples[third..2 * third], &samples[2 * third..]);
    let mean = |of: &[Sample], value: fn(&Sample) -> f64| of.iter().map(value).sum::<f64>() / of.len() as f64;
    let kinds: [(&str, fn(&Sample) -> f64, f64); 3] = [
        ("resident memory (MB)", |sample| sample.resident_mb, 1.05),
        ("threads", |sample| sample.threads as f64, 1.02),
        // The number of RocksDB files fluctuates.
        ("handles", |sample| sample.handles as f64, 1.10),
    ];
    let grown = kinds.into_iter().filter_map(|(name, value, most)| {
        let (before, after) = (mean(middle, value), mean(last, value));
        (after > before * most).then(|| format!("{name} grew from {before:.0} to {after:.0}"))
    });
    let stood = samples.windows(10).find(|ten| ten[0].processed == ten[9].processed);
    let stood = stood.map(|ten| format!("nothing was committed from second {} on", ten[0].second));
    grown.chain(stood).collect()
}

#[test]
fn growth_is_noticed_and_a_warm_up_is_none() {
    let samples = |resident: fn(u64) -> u64| -> Vec<Sample> {
        let at = |second| Sample {
            second,
            processed: second,
            resident_mb: resident(second) as f64,
            threads: 30,
            handles: 200,
            ..Sample::default()
        };
        (0..240).map(at).collect()
    };
    assert_eq!(flat(&samples(|second| 100 + second.min(70) * 10)), Vec::<String>::new());
    assert_eq!(flat(&samples(|second| 500 + second)).len(), 1);
    assert_eq!(flat(&[Sample::default(); 240]).len(), 1);
}

/// A page with the curve as a picture in text and as numbers.
fn page(samples: &[Sample], minutes: u64, verdict: &[String]) -> String {
    let processed = samples.last().map_or(0, |sample| sample.processed);
    let mut page = format!(
        "# Soak: {minutes} minutes at full load\n\n\
         Written by `cargo xtask nightly soak`. {PARTITIONS} partitions with three stores each (a count, the last value, and a count by \
         minute) downstream of a repartition topic, `App`'s defaults, values of {VALUE_BYTES} bytes under {KEYS} keys, `memory.max.bytes` {MEMORY_MB} MiB, broker and load on the same \
         machine. The input is always ahead. {processed} records, {} a second.\n\n",
        processed / (minutes * 60)
    );
    let result = match verdict.is_empty() {
        true => "Flat: the last third is what the second was; the first is the warm-up.".to_owned(),
        false => format!("**Not flat**: {}.", verdict.join("; ")),
    };
    let peak_mb = samples.last().map_or(0.0, |sample| sample.peak_mb);
    let _ = writeln!(page, "{result} The peak was {peak_mb:.0} MB.\n");
    page.push_str("| minute | records | resident MB | threads | handles | |\n|---|---|---|---|---|---|\n");
    for chunk in samples.chunks((samples.len() / 40).max(1)) {
        let Some(last) = chunk.last() else { continue };
        #[allow(clippy::cast_possible_truncation, clippy::cast_sign_loss)]
        let bar = "█".repeat((last.resident_mb / 20.0) as usize);
        let minute = last.second as f64 / 60.0;
        let _ = writeln!(
            page,
            "| {minute:.0} | {} | {:.0} | {} | {} | {bar} |",
            last.processed, last.resident_mb, last.threads, last.handles
        );
    }
    page
}

#[test]
#[ignore = "run by memory_handles_and_threads_are_flat_once_it_is_warm"]
fn application() {
    if !is_child_of_test(APP) {
        return;
    }
    streams_app::init_logging("warn").unwrap();
    let orders = std::env::var("SOAK").unwrap();
    let [id, input, repartitions, state] = orders.split(' ').collect::<Vec<_>>()[..] else {
        panic!("SOAK={orders}")
    };
    let builder = StreamsBuilder::new();
    let mut stream = builder.stream::<String, String>(input);
    if repartitions == "true" {
        let by_account = stream.select_key(|key, _| key.replace("key", "account"));
        stream = by_account.repartition_with(Repartitioned::named("by-account"));
    }
    let grouped = stream.group_by_key();
    grouped.count("counts");
    grouped.reduce(|_, new, _| new.clone(), "last");
    grouped
        .windowed_by(TimeWindows::of(MINUTE).grace(10 * SECOND))
        .count("minutes");
    let _ = App::new(id, builder.build())
        .args(AppArgs::default())
        .defaults(|config| {
            config
                .state_dir(state)
                .memory_max_bytes(MEMORY_MB << 20)
                .num_stream_threads(2)
                // Only closed segments are compacted.
                .property("topic.segment.bytes", "67108864")
                .unwrap()
        })
        .before_start(|streams| {
            streams.set_state_listener(|new, _| println!("{new}"));
            Ok(())
        })
        .try_run()
        .unwrap();
}
