//! Renames the added flags and commands whose names an application uses.

use std::collections::BTreeSet;
use std::ffi::OsString;

use clap::builder::Str;
use clap::{Arg, Command};

const PREFIX: &str = "builtin-";

/// Resolves all collisions. Clap calls this when the command line is completely declared, in whichever order and by whichever parser.
pub(super) fn resolve(command: Command) -> Command {
    resolve_below(command, Names::default())
}

/// `globals` has the global flags of the command's ancestors.
fn resolve_below(mut command: Command, mut globals: Names) -> Command {
    let mut here = globals.clone();
    here.add_level(&command);
    let mut here_and_below = globals.clone();
    here_and_below.add_tree(&command);
    for flag in command.get_arguments().filter(|flag| flag.is_global_set()) {
        globals.add_argument(flag);
    }
    for subcommand in command.get_subcommands_mut() {
        let renamed = here.rename_command(std::mem::take(subcommand));
        *subcommand = resolve_below(renamed, globals.clone());
    }
    command.mut_args(|flag| {
        let taken = if flag.is_global_set() { &here_and_below } else { &here };
        taken.rename_flag(flag)
    })
}

/// Returns the prefixed name of an added argument, or `None` for any other.
fn prefixed_flag(flag: &Arg) -> Option<Str> {
    if flag.get_id().as_str().starts_with(PREFIX) {
        return Some(flag.get_id().clone().into());
    }
    flag.get_value_names()?
        .iter()
        .find(|name| name.starts_with(PREFIX))
        .cloned()
}

/// Returns the prefixed name of an added command, or `None` for any other.
fn prefixed_command(command: &Command) -> Option<Str> {
    let mut names = command.get_arguments().filter_map(prefixed_flag);
    names.find(|name| name.strip_prefix(PREFIX) == Some(command.get_name()))
}

/// The names that added flags and commands must avoid.
#[derive(Clone, Default)]
struct Names {
    ids: BTreeSet<String>,
    longs: BTreeSet<String>,
    shorts: BTreeSet<char>,
    variables: BTreeSet<OsString>,
    /// Commands, their aliases and the possible values of positional arguments.
    words: BTreeSet<String>,
}

impl Names {
    fn add_argument(&mut self, argument: &Arg) {
        if prefixed_flag(argument).is_some() {
            return;
        }
        self.ids.insert(argument.get_id().to_string());
        let aliases = argument.get_all_aliases().unwrap_or_default();
        self.longs
            .extend(aliases.into_iter().chain(argument.get_long()).map(str::to_owned));
        self.shorts.extend(argument.get_short());
        self.shorts.extend(argument.get_all_short_aliases().unwrap_or_default());
        self.variables.extend(argument.get_env().map(OsString::from));
        if argument.is_positional() {
            for value in argument.get_possible_values() {
                self.words.extend(value.get_name_and_aliases().map(str::to_owned));
            }
        }
    }

    fn add_level(&mut self, command: &Command) {
        for argument in command.get_arguments() {
            self.add_argument(argument);
        }
        for group in command.get_groups() {
            self.ids.insert(group.get_id().to_string());
        }
        for own in command.get_subcommands().filter(|it| prefixed_command(it).is_none()) {
            self.words.insert(own.get_name().to_owned());
            self.words.extend(own.get_all_aliases().map(str::to_owned));
            let longs = own.get_all_long_flag_aliases().chain(own.get_long_flag());
            self.longs.extend(longs.map(str::to_owned));
            self.shorts
                .extend(own.get_all_short_flag_aliases().chain(own.get_short_flag()));
        }
    }

    fn add_tree(&mut self, command: &Command) {
        self.add_level(command);
        for subcommand in command.get_subcommands() {
            self.add_tree(subcommand);
        }
    }

    fn rename_command(&self, mut command: Command) -> Command {
        let Some(prefixed) = prefixed_command(&command) else {
            return command;
        };
        if command.get_all_aliases().any(|alias| self.words.contains(alias)) {
            command = command.alias(None);
        }
        if self.words.contains(command.get_name()) {
            command = command.name(prefixed);
        }
        command
    }

    fn rename_flag(&self, mut flag: Arg) -> Arg {
        let Some(prefixed) = prefixed_flag(&flag) else {
            return flag;
        };
        if self.ids.contains(flag.get_id().as_str()) {
            flag = flag.id(prefixed.clone());
        }
        if flag.get_long().is_some_and(|long| self.longs.contains(long)) {
            flag = flag.long(prefixed);
            if flag.get_env().is_some_and(|name| self.variables.contains(name)) {
                flag = flag.env(None);
            }
        }
        if flag.get_short().is_some_and(|short| self.shorts.contains(&short)) {
            flag = flag.short(None);
        }
        // Clap can only remove all aliases at once.
        let aliases = flag.get_all_aliases().unwrap_or_default();
        if aliases.iter().any(|alias| self.longs.contains(*alias)) {
            flag = flag.alias(None);
        }
        let aliases = flag.get_all_short_aliases().unwrap_or_default();
        if aliases.iter().any(|alias| self.shorts.contains(alias)) {
            flag = flag.short_alias(None);
        }
        flag
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_applications_flag_keeps_its_name() {
        let flags = ["builtin-since", "own"].map(|id| Arg::new(id).long("since"));
        let command = resolve(Command::new("app").args(flags));
        let names = Vec::from_iter(command.get_arguments().filter_map(Arg::get_long));
        assert_eq!(names, ["builtin-since", "since"]);
    }
}
