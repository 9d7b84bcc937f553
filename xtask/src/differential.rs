//! `cargo xtask differential`: compares seeded topologies in Java's test driver and this library's.

use std::process::ExitCode;

use anyhow::Result;

use crate::cargo::Invocation;
use crate::setup;

/// Runs the comparison; its arguments are `--topologies N`, `--seed S`, `--case FILE`, `--show`.
pub(crate) fn command(args: &[String]) -> Result<ExitCode> {
    setup::ensure(setup::Needs::Everything)?;
    let status = call(args).status()?;
    Ok(status
        .code()
        .and_then(|code| u8::try_from(code).ok())
        .map_or(ExitCode::FAILURE, ExitCode::from))
}

/// Returns the call of the comparison.
pub(crate) fn call(args: &[String]) -> Invocation {
    Invocation::new(["run", "--quiet", "-p", "streams-tests", "--bin", "differential", "--"]).args(args.iter().cloned())
}
