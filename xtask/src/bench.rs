//! `cargo xtask bench`: builds the benchmarks as a generated service is built, and runs their harness.

#[allow(dead_code, reason = "only the harness reads the values")]
#[path = "../../benches/src/bin/compare/options.rs"]
mod options;

use std::process::ExitCode;

use anyhow::Result;
use clap::Parser as _;

use crate::cargo::{Invocation, Metadata};
use crate::prebuilt::Prebuilt;
use crate::progress;
use crate::setup;

/// The address of the broker that the harness starts.
const BROKER: &str = "127.0.0.1:19192";
pub(crate) const PROFILE: &str = "service";

/// Passes the arguments to the harness.
pub(crate) fn command(args: &[String]) -> Result<ExitCode> {
    options::Options::parse_from(["cargo xtask bench"].into_iter().chain(args.iter().map(String::as_str)));
    let target_dir = Metadata::read()?.target_dir();
    setup::ensure(setup::Needs::Everything)?;
    let rocksdb = Prebuilt::obtain(false)?;
    let [build, run] = calls().map(|call| rocksdb.linked_by(call));
    progress::run_call(&build, &target_dir)?;
    progress::run_call(&run.args(["--"]).args(args.iter().cloned()), &target_dir)?;
    Ok(ExitCode::SUCCESS)
}

/// Returns the call that builds the programs, and the one that runs the harness. Both need a prebuilt RocksDB.
pub(crate) fn calls() -> [Invocation; 2] {
    let programs = ["compare", "peer", "nexmark", "rawloop", "latency"];
    let build = Invocation::new(["build", "-p", "benches"]).args(programs.into_iter().flat_map(|name| ["--bin", name]));
    let run = Invocation::new(["run", "-p", "benches", "--bin", "compare"]).env("KAFKA_BOOTSTRAP", BROKER);
    [build, run].map(|call| call.args(["--profile", PROFILE]).env("CARGO_INCREMENTAL", "0"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn profile_and_allocator_match_the_template() -> Result<()> {
        let read = |path| std::fs::read_to_string(crate::cargo::root().join(path));
        let (ours, template) = (read("Cargo.toml")?, read("streams-cli/templates/Cargo.toml.in")?);
        let section = |text: &str, name: &str| {
            let lines = text.lines().skip_while(|line| *line != format!("[profile.{name}]"));
            let lines = lines.skip(1).take_while(|line| !line.is_empty());
            Vec::from_iter(lines.map(str::to_owned))
        };
        let mut profile = section(&ours, PROFILE);
        profile.retain(|line| !["inherits = \"release\"", "debug = 0"].contains(&line.as_str()));
        assert_eq!(profile, section(&template, "release"));
        let allocator = |text: &str| {
            text.lines()
                .rfind(|line| line.starts_with("mimalloc"))
                .map(str::to_owned)
        };
        assert!(allocator(&ours).is_some() && allocator(&ours) == allocator(&template));
        let handler = |text: &str| {
            Some(
                text.split_once("fn release_memory_under_pressure")?
                    .1
                    .replace([' ', '\n'], ""),
            )
        };
        let ours = handler(&read("benches/src/allocator.rs")?);
        assert!(ours.is_some() && ours == handler(&read("streams-cli/templates/main.rs.in")?));
        Ok(())
    }
}
