//! `cargo xtask cases FILE` and `billing-cases FILE`: run a file of test cases through the public APIs.

use std::path::Path;
use std::process::ExitCode;

use anyhow::{Context, Result, bail};

use crate::cargo::{Invocation, Metadata};
use crate::setup;

/// Runs the case runner; xtask returns its exit code and prints nothing after it.
pub(crate) fn command(args: &[String]) -> Result<ExitCode> {
    let [file] = args else {
        bail!("usage: cargo xtask cases FILE")
    };
    let metadata = Metadata::read()?;
    let runner = metadata
        .package("streams-tests")
        .is_some_and(|package| package.targets("bin").contains(&"cases"));
    if !runner {
        bail!("the case runner (binary `cases` of streams-tests) is not part of this checkout yet");
    }
    run(file, setup::Needs::Cpp, call)
}

/// Runs the billing cases of a file through `streams-metering`.
pub(crate) fn billing(args: &[String]) -> Result<ExitCode> {
    let [file] = args else {
        bail!("usage: cargo xtask billing-cases FILE")
    };
    run(file, setup::Needs::Rust, |file| {
        let runner = ["run", "--quiet", "-p", "streams-metering", "--no-default-features"];
        Invocation::new(runner).args(["--example", "billing_cases", "--", file])
    })
}

fn run(file: &str, needs: setup::Needs, call: impl Fn(&str) -> Invocation) -> Result<ExitCode> {
    let file = Path::new(file)
        .canonicalize()
        .with_context(|| format!("cannot read {file}"))?;
    setup::ensure(needs)?;
    let status = call(&file.to_string_lossy()).status()?;
    Ok(status
        .code()
        .and_then(|code| u8::try_from(code).ok())
        .map_or(ExitCode::FAILURE, ExitCode::from))
}

/// Returns the call of the runner.
pub(crate) fn call(file: &str) -> Invocation {
    Invocation::new(["run", "--quiet", "-p", "streams-tests", "--bin", "cases", "--", file])
}
