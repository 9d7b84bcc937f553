//! `cargo xtask bench`: builds the benchmarks with optimizations and runs their harness.

use std::process::ExitCode;

use anyhow::Result;

use crate::cargo::{self, Invocation, Metadata};
use crate::progress;
use crate::setup;

/// The address of the broker that the harness starts.
const BROKER: &str = "127.0.0.1:19192";

/// Passes the arguments to the harness.
pub(crate) fn command(args: &[String]) -> Result<ExitCode> {
    let target_dir = Metadata::read()?.target_dir();
    setup::ensure(setup::Needs::Everything)?;
    let [build, run] = calls();
    progress::run_call(&build, &target_dir)?;
    progress::run_call(&run.args(["--"]).args(args.iter().cloned()), &target_dir)?;
    Ok(ExitCode::SUCCESS)
}

/// Returns the call that builds the programs, and the one that runs the harness.
pub(crate) fn calls() -> [Invocation; 2] {
    let programs = ["compare", "peer", "nexmark", "rawloop", "latency"];
    let build = Invocation::new(["build", "-p", "benches"]).args(programs.into_iter().flat_map(|name| ["--bin", name]));
    let run = Invocation::new(["run", "-p", "benches", "--bin", "compare"]).env("KAFKA_BOOTSTRAP", BROKER);
    [build, run].map(|call| call.args(optimized()).env("CARGO_INCREMENTAL", "0"))
}

/// Optimizes all Rust code in the dev profile. The release profile would compile RocksDB and librdkafka again.
fn optimized() -> Vec<String> {
    let ours = [
        &cargo::LIBRARIES[..],
        &["streams-core-client", "streams-serdes", "benches"],
    ]
    .concat();
    // So would a change of these dependencies.
    let kept = ["libc", "libz-sys", "num_enum", "openssl-sys"].map(|name| format!("package.{name}.opt-level=0"));
    let settings = kept.into_iter().chain(["opt-level=3".to_owned()]);
    let dependencies =
        Vec::from_iter(settings.flat_map(|setting| ["--config".to_owned(), format!("profile.dev.{setting}")]));
    [
        &dependencies[..],
        &cargo::optimized(&ours, &["debug-assertions=false", "overflow-checks=false"]),
    ]
    .concat()
}
