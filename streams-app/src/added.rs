//! Flags and commands that were added after the first release of `App` or `Billing`. An application may already use their names.
//! It then keeps them, and the library's get the prefix `builtin-`.
//!
//! - Give a new argument an id with that prefix, also in a command: `#[arg(id = "builtin-dry-run", long = "dry-run")]`.
//! - Declare a new command as an [`AddedCommand`], and flatten its [`Chosen`].

mod collisions;

use std::marker::PhantomData;

use clap::{Arg, ArgAction, ArgMatches, Args, Command, Error, FromArgMatches};

/// The arguments of an added command.
pub trait AddedCommand: Args {
    /// Its usual name.
    const NAME: &str;
    /// That name with the prefix.
    const PREFIXED: &str;
}

/// The arguments of an added command, if the command line has chosen it.
#[derive(Clone)]
pub struct Chosen<C>(pub Option<C>);

impl<C> Default for Chosen<C> {
    fn default() -> Self {
        Chosen(None)
    }
}

impl<C: AddedCommand> Args for Chosen<C> {
    fn augment_args(command: Command) -> Command {
        // This flag identifies the command and its matches under either name.
        let marker = Arg::new(C::PREFIXED).long(C::PREFIXED).action(ArgAction::SetTrue);
        let added = C::augment_args(Command::new(C::NAME)).arg(marker.hide(true));
        command.subcommand(added).defer(collisions::resolve)
    }

    fn augment_args_for_update(command: Command) -> Command {
        Self::augment_args(command)
    }
}

impl<C: AddedCommand> FromArgMatches for Chosen<C> {
    fn from_arg_matches(matches: &ArgMatches) -> Result<Self, Error> {
        let mut chosen = Chosen(None);
        chosen.update_from_arg_matches(matches)?;
        Ok(chosen)
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), Error> {
        if let Some((_, matches)) = matches.subcommand()
            && matches.ids().any(|id| id == C::PREFIXED)
        {
            self.0 = Some(C::from_arg_matches(matches)?);
        }
        Ok(())
    }
}

/// An added flag without a value, whose id was released without the prefix. Programs can refer to that id, so it changes only
/// in a collision.
pub trait AddedSwitch {
    /// Its long name with the prefix.
    const PREFIXED: &str;

    /// Returns the flag, with its released id.
    fn flag() -> Arg;
}

/// The value of an [`AddedSwitch`].
#[derive(Clone, Default)]
pub struct Switch<S> {
    /// Whether the flag is set.
    pub is_on: bool,
    switch: PhantomData<S>,
}

impl<S: AddedSwitch> Args for Switch<S> {
    fn augment_args(command: Command) -> Command {
        // The value name is never shown. It distinguishes this flag from an application's flag with the same id.
        let flag = S::flag().action(ArgAction::SetTrue).value_name(S::PREFIXED);
        command.arg(flag).defer(collisions::resolve)
    }

    fn augment_args_for_update(command: Command) -> Command {
        Self::augment_args(command)
    }
}

impl<S: AddedSwitch> FromArgMatches for Switch<S> {
    fn from_arg_matches(matches: &ArgMatches) -> Result<Self, Error> {
        let value = |id: &str| matches.try_get_one::<bool>(id).ok().flatten().copied();
        let value = value(S::PREFIXED).or_else(|| value(S::flag().get_id().as_str()));
        Ok(Switch {
            is_on: value.unwrap_or(false),
            switch: PhantomData,
        })
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), Error> {
        *self = Self::from_arg_matches(matches)?;
        Ok(())
    }
}
