//! `cargo xtask simulate`: runs the engine under seeded faults. Compiles no C++.

use std::process::ExitCode;

use anyhow::Result;

use crate::cargo::{self, Invocation};
use crate::setup;

/// Runs the simulator; its arguments are `--seeds N`, `--seed S`, `--topology NAME`, `--trace`. A leading `--optimized`
/// adds a minute of compile time and makes each seed five times faster.
pub(crate) fn command(args: &[String]) -> Result<ExitCode> {
    setup::ensure(setup::Needs::Rust)?;
    let call = match args.split_first() {
        Some((first, rest)) if first == "--optimized" => optimized_call(rest),
        _ => call(args),
    };
    let status = call.status()?;
    Ok(status
        .code()
        .and_then(|code| u8::try_from(code).ok())
        .map_or(ExitCode::FAILURE, ExitCode::from))
}

/// Returns the call that runs the simulator's own tests, which include about 160 seeds.
pub(crate) fn tests() -> Invocation {
    testkit("test").args(somewhat_optimized()).args(["--lib"])
}

/// Returns the call of the simulator.
pub(crate) fn call(args: &[String]) -> Invocation {
    program(args, Vec::new())
}

/// Returns the call for thousands of seeds, with the workspace's crates optimized and their assertions enabled.
pub(crate) fn optimized_call(args: &[String]) -> Invocation {
    program(args, cargo::optimized(&SIMULATED))
}

const SIMULATED: [&str; 7] = [
    "streams-core-record",
    "streams-core-group",
    "streams-core-engine",
    "streams-state",
    "streams-dsl",
    "streams-metering",
    "streams-testkit",
];

/// For a few hundred seeds, opt-level 1 gives the shortest total of compile time and run time.
fn somewhat_optimized() -> Vec<String> {
    let each = SIMULATED.map(|name| ["--config".to_owned(), format!("profile.dev.package.{name}.opt-level=1")]);
    each.into_iter().flatten().collect()
}

fn program(args: &[String], settings: Vec<String>) -> Invocation {
    testkit("run")
        .args(["--quiet", "--example", "simulate"])
        .args(settings)
        .args(["--"])
        .args(args.iter().cloned())
}

fn testkit(command: &str) -> Invocation {
    Invocation::new([command, "-p", "streams-testkit"]).args(["--no-default-features", "--features", "simulate"])
}
