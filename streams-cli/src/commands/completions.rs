//! `streams completions`: generates shell completions.

use clap::CommandFactory as _;
use clap_complete::Shell;
use serde_json::json;

use super::Cli;
use crate::report::Report;

/// Prints a shell completion script
#[derive(Debug, clap::Args)]
#[command(after_help = "Example:\n  streams completions bash > /etc/bash_completion.d/streams")]
pub(crate) struct Args {
    /// The shell to generate the script for
    shell: Shell,
}

pub(crate) fn run(args: &Args) -> Report {
    let mut script = Vec::new();
    clap_complete::generate(args.shell, &mut Cli::command(), "streams", &mut script);
    let text = String::from_utf8_lossy(&script).into_owned();
    Report {
        json: json!({ "script": text }),
        text,
        is_fine: true,
    }
}
