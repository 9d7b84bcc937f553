//! Finds a flag or command that is declared twice. Clap checks this only in debug builds, where it panics.

use std::collections::BTreeSet;

use clap::{Arg, Command};

use crate::AppError;

/// Fails with the name of the first flag or command that `command` declares twice.
pub(crate) fn check(command: &Command) -> Result<(), AppError> {
    match find(command, &[]) {
        Some(name) => Err(AppError::invalid(format!(
            "the {name} is declared twice, perhaps by the application and by the library; rename the application's"
        ))),
        None => Ok(()),
    }
}

/// `globals` has the global flags of the command's ancestors.
fn find(command: &Command, globals: &[&Arg]) -> Option<String> {
    let mut arguments = Vec::from_iter(command.get_arguments());
    for global in globals {
        if !arguments.iter().any(|own| redefines(own, global)) {
            arguments.push(global);
        }
    }
    let mut seen = BTreeSet::new();
    let argument_names = arguments.iter().copied().flat_map(names_of_argument);
    for name in argument_names.chain(command.get_subcommands().flat_map(names_of_command)) {
        if !seen.insert(name.clone()) {
            return Some(name);
        }
    }
    arguments.retain(|argument| argument.is_global_set());
    command.get_subcommands().find_map(|below| find(below, &arguments))
}

/// Returns whether a command repeats a global flag, for example to change its help. Both then share one value.
fn redefines(own: &Arg, global: &Arg) -> bool {
    own.get_id() == global.get_id()
        && own.get_long() == global.get_long()
        && own.get_value_parser().type_id() == global.get_value_parser().type_id()
}

fn names_of_argument(argument: &Arg) -> Vec<String> {
    let mut names = Vec::new();
    let aliases = argument.get_all_aliases().unwrap_or_default();
    for long in argument.get_long().into_iter().chain(aliases) {
        names.push(format!("flag `--{long}`"));
    }
    let aliases = argument.get_all_short_aliases().unwrap_or_default();
    for short in argument.get_short().into_iter().chain(aliases) {
        names.push(format!("flag `-{short}`"));
    }
    names.push(format!("argument `{}`", argument.get_id()));
    names
}

fn names_of_command(command: &Command) -> impl Iterator<Item = String> {
    let names = std::iter::once(command.get_name()).chain(command.get_all_aliases());
    names.map(|name| format!("command `{name}`"))
}
