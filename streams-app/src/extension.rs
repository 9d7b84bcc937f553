//! Adds flags, commands and hooks to an application with one call.

use std::process::ExitCode;

use clap::{ArgMatches, Command, CommandFactory as _};
use streams_dsl::{StreamsConfig, Topology};

use crate::{App, AppArgs, AppError, collision};

/// Flags and subcommands, with what they do to an [`App`]. `streams_billing::Billing` is one.
///
/// Your own flags need clap 4, which `streams-app` does not re-export: run `cargo add clap@4 --features derive`.
///
/// If one of your flags or commands has the name of another, the application stops with an error that names it.
///
/// ```no_run
/// use streams_app::{Extension, prelude::*};
///
/// #[derive(clap::Args)]
/// struct Describe {
///     /// Print the topology and exit
///     #[arg(long)]
///     describe: bool,
/// }
///
/// impl Extension for Describe {
///     fn apply(self, app: App) -> App {
///         if !self.describe {
///             return app;
///         }
///         app.run_instead(|_config, topology| {
///             println!("{}", topology.describe());
///             Ok(ExitCode::SUCCESS)
///         })
///     }
/// }
///
/// fn main() -> ExitCode {
///     App::new("billing", StreamsBuilder::new().build()).extend::<Describe>().run()
/// }
/// ```
pub trait Extension: clap::Args {
    /// Changes the application just before it runs.
    fn apply(self, app: App) -> App;
}

pub(crate) type Replacement = Box<dyn FnOnce(&StreamsConfig, &Topology) -> Result<ExitCode, AppError>>;

#[derive(Clone, Copy)]
pub(crate) struct Registered {
    pub(crate) augment: fn(Command) -> Command,
    apply: fn(&ArgMatches, App) -> Result<App, clap::Error>,
}

impl Registered {
    /// Returns the values that the extension's flags have on an empty command line.
    fn defaults(self) -> Result<ArgMatches, AppError> {
        let command = (self.augment)(AppArgs::command());
        collision::check(&command)?;
        command.try_get_matches_from([""]).map_err(AppError::invalid)
    }
}

impl App {
    /// Adds an extension's flags to the command line, and applies it when the application runs. With [`args`](Self::args), the
    /// flags have their defaults; to accept them there, flatten the extension into your parser and call [`Extension::apply`].
    pub fn extend<E: Extension>(mut self) -> Self {
        self.extensions.push(Registered {
            augment: E::augment_args,
            apply: |matches, app| Ok(E::from_arg_matches(matches)?.apply(app)),
        });
        self
    }

    /// Makes [`run`](Self::run) call `command` with the settings and the topology, instead of processing anything.
    pub fn run_instead(
        mut self,
        command: impl FnOnce(&StreamsConfig, &Topology) -> Result<ExitCode, AppError> + 'static,
    ) -> Self {
        self.closures
            .change(|closures| closures.replacement = Some(Box::new(command)));
        self
    }

    pub(crate) fn apply_extensions(mut self, matches: Option<&ArgMatches>) -> Result<Self, AppError> {
        for extension in std::mem::take(&mut self.extensions) {
            let matches = match matches {
                Some(matches) => matches.clone(),
                None => extension.defaults()?,
            };
            self = (extension.apply)(&matches, self).map_err(AppError::invalid)?;
        }
        Ok(self)
    }
}
