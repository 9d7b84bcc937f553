//! An application whose flag or command has the name of one of the library's stops with an error that names it.

use std::process::ExitCode;

use clap::{Args, CommandFactory as _, Subcommand};
use streams_app::{App, AppArgs, Extension};
use streams_billing::Billing;
use streams_dsl::StreamsBuilder;

/// A billing service's flags and commands, and the application's own.
#[derive(Args)]
struct WithBilling<Own: Args> {
    #[command(flatten)]
    _billing: Billing,
    #[command(flatten)]
    _own: Own,
}

impl<Own: Args> Extension for WithBilling<Own> {
    fn apply(self, app: App) -> App {
        app.run_instead(|_, _| Ok(ExitCode::SUCCESS))
    }
}

fn run<Own: Args>() -> Result<(), String> {
    let builder = StreamsBuilder::new();
    builder.stream::<String, String>("in").to("out");
    let app = App::new("billing", builder.build()).args(AppArgs::default());
    let outcome = app.extend::<WithBilling<Own>>().try_run();
    outcome.map(drop).map_err(|error| error.to_string())
}

#[track_caller]
fn assert_collides<Own: Args>(name: &str) {
    let error = run::<Own>().unwrap_err();
    assert!(error.contains(&format!("the {name} is declared twice")), "{error}");
}

#[test]
fn the_built_in_names_do_not_collide() {
    #[derive(Args)]
    struct Currency {
        #[arg(id = "currency", long = "currency", global = true)]
        _currency: Option<String>,
    }
    Billing::augment_args(AppArgs::command()).debug_assert();
    assert_eq!(run::<Currency>(), Ok(()));
}

#[test]
fn a_colliding_flag_is_named() {
    #[derive(Args)]
    struct Sort {
        #[arg(long = "sort")]
        _order: Option<String>,
    }
    assert_collides::<Sort>("flag `--sort`");
}

#[test]
fn a_global_flag_collides_with_the_arguments_of_commands() {
    #[derive(Args)]
    struct Since {
        #[arg(id = "since", long = "since", global = true)]
        _since: Option<u32>,
    }
    #[derive(Args)]
    struct Files {
        #[arg(id = "files", long = "file-count", global = true)]
        _files: Option<u32>,
    }
    assert_collides::<Since>("flag `--since`");
    assert_collides::<Files>("argument `files`");
}

#[test]
fn a_colliding_command_is_named() {
    #[derive(Subcommand)]
    enum OwnCommand {
        Import,
    }
    #[derive(Args)]
    struct Commands {
        #[command(subcommand)]
        _command: Option<OwnCommand>,
    }
    assert_collides::<Commands>("command `import`");
}
