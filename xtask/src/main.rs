//! The project's commands: `cargo xtask COMMAND`.
//!
//! This package depends on neither RocksDB nor librdkafka, so that it compiles in seconds on a machine
//! where nothing is installed yet.

mod bench;
mod broker;
mod cargo;
mod cases;
mod chaos;
mod demo;
mod differential;
mod features;
mod fuzz;
mod lint;
mod mutants;
mod new;
mod nightly;
mod platforms;
mod prebuilt;
mod progress;
mod release;
mod sbom;
mod setup;
mod simulate;
mod test;
mod tools;

use std::process::ExitCode;

const HELP: &str = "\
cargo xtask COMMAND

  setup                          checks the build's prerequisites, and installs them on Debian and Ubuntu
  test [offline|broker|crash|core|all]
                                 setup, then the tests in order of cost (default: all; core: without C++)
  test --lib|--test NAME [FILTER...]
                                 single tests from the same build; takes the options of `cargo test`
  lint [core|house|deny|spelling|guide|all]
                                 rustfmt, clippy, dependencies, spelling, the guide, house rules (default: all; core: without C++)
  demo [--stay | --flights]      setup, then a billing example on a real Kafka with one SIGKILL in the middle
  new NAME [--dir DIR] [--metering]
                                 creates a service, as `streams new` does
  rocksdb [--from-source] [PROJECT]
                                 downloads or compiles RocksDB once for this host, and makes the Cargo project PROJECT link it
  broker [--port N] [--data DIR] [TOPIC[:PARTITIONS]...]
                                 starts Kafka at localhost:9092, prints the topics' records and produces typed lines
  bench [SUITE...]               compares speed with Kafka Streams and Flink; --help lists the suites
  cases FILE                     runs the operator cases of FILE through the test driver
  billing-cases FILE             runs the pricing and calendar cases of FILE through streams-metering, without C++
  differential [--topologies N] [--seed S] [--case FILE] [--show]
                                 compares seeded topologies with Java's test driver (default: 300 from seed 0)
  simulate [--optimized] [--seeds N] [--seed S] [--topology NAME] [--trace]
                                 the core under seeded faults, without C++ (default: 300 seeds)
  chaos --minutes N [--seed S] [--brokers 1|3] [--test metering|eos|smoke]
                                 kills, pauses, cuts and full disks with verified results; metering rounds use App's defaults
  mutants [--list] [--seeds N] [--tests] [NAME...]
                                 injects one bug at a time, and reports the simulator seed or the test that detects it
  nightly [--list|NAME...]       runs the long checks
  release-fixtures COMMIT        builds a released commit and rewrites its compatibility fixtures

Compiled files go to CARGO_TARGET_DIR. xtask keeps its tools and a prebuilt RocksDB in
${XDG_CACHE_HOME:-~/.cache}/kafka-streams-rust/.";

fn main() -> ExitCode {
    let args: Vec<String> = std::env::args().skip(1).collect();
    match run(&args) {
        Ok(code) => code,
        Err(error) => {
            eprintln!("xtask: {error:#}");
            ExitCode::FAILURE
        }
    }
}

fn run(args: &[String]) -> anyhow::Result<ExitCode> {
    let Some((command, rest)) = args.split_first() else {
        println!("{HELP}");
        return Ok(ExitCode::SUCCESS);
    };
    let wants_help = rest.first().is_some_and(|first| first == "--help" || first == "-h");
    match command.as_str() {
        "bench" => bench::command(rest),
        "new" => new::command(rest),
        // The other commands would pass the flag on to a program that they must build first.
        _ if wants_help => run(&[]),
        "setup" => setup::command(rest),
        "test" => test::command(rest),
        "lint" => lint::command(rest),
        "demo" => demo::command(rest),
        "rocksdb" => prebuilt::command(rest),
        "broker" => broker::command(rest),
        "cases" => cases::command(rest),
        "billing-cases" => cases::billing(rest),
        "differential" => differential::command(rest),
        "simulate" => simulate::command(rest),
        "chaos" => chaos::command(rest),
        "mutants" => mutants::command(rest),
        "nightly" => nightly::command(rest),
        "release-fixtures" => release::write_fixtures(rest),
        "help" | "--help" | "-h" => {
            println!("{HELP}");
            Ok(ExitCode::SUCCESS)
        }
        other => anyhow::bail!("unknown command `{other}`\n\n{HELP}"),
    }
}
