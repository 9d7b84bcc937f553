//! The commands. Each file has one command's arguments and a function that turns them into a report.

mod audit;
mod changelog;
mod completions;
mod describe;
mod dlq;
mod doctor;
mod explain;
mod lag;
mod migrate;
mod new;
mod outbox;
mod read;
mod reprocess;
mod reset;
mod reshard;
mod restore_offsets;
mod savepoint;
mod state;
mod tasks;
mod temporary;
mod topics;
mod trial;
mod txn;
mod upgrade;

use crate::application::{Application, Target};
use crate::report::{Console, Failure, Output, Report};

/// Inspects Kafka Streams applications and manages their offsets, topics and state.
///
/// Exit codes: 0 = success; 1 = a finding needs attention; 2 = invalid usage, or the command failed.
#[derive(Debug, clap::Parser)]
#[command(name = "streams", version)]
pub(crate) struct Cli {
    #[command(flatten)]
    target: Target,
    /// Output format
    #[arg(long, global = true, value_enum, default_value_t)]
    output: Output,
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, clap::Subcommand)]
enum Command {
    New(new::Args),
    Topics(topics::Args),
    Lag(lag::Args),
    Tasks(tasks::Args),
    Describe(describe::Args),
    Read(read::Args),
    Audit(audit::Args),
    Doctor(doctor::Args),
    Trial(trial::Args),
    Txn(txn::Args),
    State(state::Args),
    Changelog(changelog::Args),
    Explain(explain::Args),
    Dlq(dlq::Args),
    Outbox(outbox::Args),
    Savepoint(savepoint::Args),
    Reset(reset::Args),
    RestoreOffsets(restore_offsets::Args),
    Reprocess(reprocess::Args),
    Reshard(reshard::Args),
    Upgrade(upgrade::Args),
    Migrate(migrate::Args),
    Completions(completions::Args),
}

impl Cli {
    /// Runs the command and returns the exit code.
    pub(crate) fn run(&self, application: Option<&Application>, console: &mut Console) -> u8 {
        let target = &self.target;
        let answer = match &self.command {
            Command::New(args) => match new::run(args) {
                Ok((text, json)) => Report::of(&json, text, true),
                Err(message) => Err(Failure::of(message)),
            },
            Command::Topics(args) => topics::run(args, target, application),
            Command::Lag(args) => lag::run(args, target, application),
            Command::Tasks(args) => tasks::run(args, target, application),
            Command::Describe(args) => describe::run(args, target, application),
            Command::Read(args) => read::run(args, target, application, self.output, console),
            Command::Doctor(args) => doctor::run(args, target, application),
            Command::Trial(args) => trial::run(args, target, application, console),
            Command::Audit(args) => audit::run(args, target, application),
            Command::Txn(args) => txn::run(args, target, application),
            Command::State(args) => state::run(args, target, application, self.output),
            Command::Changelog(args) => changelog::run(args, target, application, self.output),
            Command::Reprocess(args) => reprocess::run(args, target, application, self.output, console),
            Command::Reshard(args) => reshard::run(args, target, application, console),
            Command::Savepoint(args) => savepoint::run(args, target, application, console),
            Command::Reset(args) => reset::run(args, target, application),
            Command::RestoreOffsets(args) => restore_offsets::run(args, target, application),
            Command::Explain(args) => explain::run(args, target, application, console),
            Command::Dlq(args) => dlq::run(args, target, application),
            Command::Outbox(args) => outbox::run(args),
            Command::Upgrade(args) => upgrade::run(args, target, application, self.output, console),
            Command::Migrate(args) => migrate::run(args, target, application),
            Command::Completions(args) => Ok(completions::run(args)),
        };
        console.print_result(answer, self.output)
    }
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory as _;

    #[test]
    fn argument_definitions_are_consistent() {
        super::Cli::command().debug_assert();
    }

    #[test]
    fn every_command_has_a_description_and_an_example() {
        for command in super::Cli::command().get_subcommands() {
            let name = command.get_name();
            assert!(command.get_about().is_some(), "{name}");
            let help = command.get_after_help().map(ToString::to_string).unwrap_or_default();
            assert!(help.contains(&format!("streams {name}")), "{name}: {help}");
        }
    }
}
