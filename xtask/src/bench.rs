//! `cargo xtask bench`: builds the benchmarks with optimizations and runs their harness.

use std::process::ExitCode;

use anyhow::Result;

use crate::cargo::{Invocation, Metadata};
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

/// The settings of a generated service's release profile, with those that cargo implies.
const RELEASE: [&str; 5] = [
    "opt-level=3",
    "lto=true",
    "codegen-units=1",
    "debug-assertions=false",
    "overflow-checks=false",
];

/// Gives the dev profile those settings. The release profile itself would compile RocksDB and librdkafka again.
fn optimized() -> Vec<String> {
    // So would a change of these dependencies, or of the settings for build scripts.
    let kept = ["libc", "libz-sys", "num_enum", "openssl-sys"].map(|name| format!("package.{name}.opt-level=0"));
    let scripts = ["debug-assertions", "overflow-checks"].map(|name| format!("build-override.{name}=true"));
    let own = [RELEASE.as_slice(), &["package.streams-state.opt-level=3"]].concat();
    let settings = kept
        .into_iter()
        .chain(scripts)
        .chain(own.into_iter().map(str::to_owned));
    Vec::from_iter(settings.flat_map(|setting| ["--config".to_owned(), format!("profile.dev.{setting}")]))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_profile_is_the_templates() {
        let template = include_str!("../../streams-cli/templates/Cargo.toml.in");
        let lines = template.lines().skip_while(|line| *line != "[profile.release]").skip(1);
        let settings = Vec::from_iter(
            lines
                .take_while(|line| !line.is_empty())
                .map(|line| line.replace(' ', "")),
        );
        assert_eq!(settings, RELEASE.get(1..3).unwrap_or_default());
    }
}
