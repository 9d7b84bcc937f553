//! `cargo xtask new`: the command `streams new`, without the build of the `streams` binary.

#[path = "../../streams-cli/src/commands/new.rs"]
mod generator;

use std::process::ExitCode;

use anyhow::{Result, anyhow};
use clap::Parser;

#[derive(Parser)]
#[command(name = "cargo xtask new")]
struct Options {
    #[command(flatten)]
    args: generator::Args,
}

pub(crate) fn command(args: &[String]) -> Result<ExitCode> {
    let options = Options::parse_from(["cargo xtask new"].into_iter().chain(args.iter().map(String::as_str)));
    let (text, _) = generator::run(&options.args).map_err(|message| anyhow!(message))?;
    println!("{text}");
    Ok(ExitCode::SUCCESS)
}
