//! An application's own commands and flags win over those that a later release adds.

use clap::{Arg, ArgAction, ArgMatches, Args as _, Command, CommandFactory as _, FromArgMatches as _, Parser};
use streams_app::{App, AppArgs, Extension};
use streams_billing::Billing;
use streams_dsl::StreamsBuilder;
use streams_metering::{CloudEvent, Meter, Metering};

fn with_library(command: Command) -> Command {
    Billing::augment_args(AppArgs::augment_args(command))
}

/// Returns whether the first release of `App` or `Billing` had this command or flag, so that no application can have it.
fn is_original(words: &str) -> bool {
    let lists = [
        include_str!("../../compatibility/fixtures/cc7ad39a/app-flags.txt"),
        include_str!("../../compatibility/fixtures/c7a3ad34/app-flags.txt"),
    ];
    lists
        .concat()
        .lines()
        .any(|line| line.trim_end_matches(" VALUE") == words)
}

fn leaked(text: &str) -> &'static str {
    text.to_owned().leak()
}

/// Parses `words` twice: with the application's part declared before the library's, and after it.
fn parse(add_own: impl Fn(Command) -> Command, words: &[&str]) -> [ArgMatches; 2] {
    let empty = || Command::new("app").no_binary_name(true);
    [with_library(add_own(empty())), add_own(with_library(empty()))].map(|command| {
        command.clone().debug_assert();
        let mut matches = command.try_get_matches_from(words).unwrap();
        // These remove what they take for their own.
        AppArgs::from_arg_matches_mut(&mut matches).unwrap();
        Billing::from_arg_matches_mut(&mut matches).unwrap();
        matches
    })
}

/// If this fails for a new flag, declare it as `streams-app/src/added.rs` describes.
#[test]
fn every_added_flag_gives_way() {
    let library = with_library(Command::new("app"));
    let mut flags = Vec::new();
    for command in library.get_subcommands().chain([&library]) {
        let is_added = |long: &str| {
            !is_original(&format!("app --{long}")) && !is_original(&format!("app {} --{long}", command.get_name()))
        };
        let visible = command.get_arguments().filter(|flag| !flag.is_hide_set());
        flags.extend(visible.filter_map(Arg::get_long).filter(|long| is_added(long)));
    }
    for known in ["log-time", "accept-writes", "replay"] {
        assert!(flags.contains(&known), "{flags:?}");
    }
    for long in flags.into_iter().map(leaked) {
        let id = leaked(&long.replace('-', "_"));
        for (own, typed) in [
            (Arg::new(id).long(long), long),
            (Arg::new(id).long("own"), "own"),
            (Arg::new("own").long(long), long),
            (Arg::new("own").long("own").alias(long), long),
        ] {
            let flag = format!("--{typed}=7");
            for words in [&[&*flag][..], &["explain", "acme", &flag], &["import", "file", &flag]] {
                for matches in parse(|command| command.arg(own.clone().global(true)), words) {
                    assert_eq!(
                        matches.get_one::<String>(own.get_id().as_str()).unwrap(),
                        "7",
                        "{words:?}"
                    );
                }
            }
        }
    }
}

/// If this fails for a new command, declare it as `streams-app/src/added.rs` describes.
#[test]
fn every_added_command_gives_way() {
    let library = with_library(Command::new("app"));
    let mut names = Vec::from_iter(library.get_subcommands().map(Command::get_name));
    names.retain(|name| !is_original(&format!("app {name}")));
    assert!(names.contains(&"import"));
    for name in names.into_iter().map(leaked) {
        for own in [Command::new(name), Command::new("own").alias(name)] {
            for matches in parse(|command| command.subcommand(own.clone()), &[name]) {
                assert_eq!(matches.subcommand_name(), Some(own.get_name()));
            }
        }
        for matches in parse(|command| command.arg(Arg::new("mode").value_parser([name])), &[name]) {
            assert_eq!(matches.get_one::<String>("mode").unwrap(), name);
        }
    }
}

#[test]
fn short_flags_and_aliases_give_way() {
    let added = Arg::new("builtin-new")
        .long("new")
        .action(ArgAction::SetTrue)
        .global(true);
    let added = added.short('n').short_alias('m').alias("newer");
    let own = Arg::new("own").short('n').short_alias('m').long("newer");
    let add = |command: Command| {
        command
            .arg(added.clone())
            .subcommand(Command::new("run").arg(own.clone()))
    };
    for flag in ["-n", "-m", "--newer"] {
        for matches in parse(add, &["run", flag, "7", "--new"]) {
            assert_eq!(matches.subcommand().unwrap().1.get_one::<String>("own").unwrap(), "7");
            assert!(matches.get_flag("builtin-new"));
        }
    }
}

#[derive(clap::Args)]
struct Own {
    #[arg(long)]
    log_time: bool,
    #[arg(long)]
    accept_writes: Option<String>,
    #[arg(long, global = true)]
    files: Option<u32>,
    #[command(subcommand)]
    command: Option<OwnCommand>,
}

#[derive(clap::Subcommand)]
enum OwnCommand {
    Import,
}

impl Extension for Own {
    fn apply(self, app: App) -> App {
        app
    }
}

#[derive(Parser)]
struct Program {
    #[command(flatten)]
    app: AppArgs,
    #[command(flatten)]
    billing: Billing,
    #[command(flatten)]
    own: Own,
}

/// Runs a billing service on a record without a timestamp, which the library's `--log-time` rejects.
fn run(words: &[&str]) -> Result<(), String> {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(
        &file,
        r#"{"customer": "acme", "action": "grant", "id": "1", "amount": 1}"#,
    )
    .unwrap();
    let events = format!("--events=accounts={}", file.path().display());
    let program = Program::try_parse_from([&["app", &events], words].concat()).unwrap();
    let builder = StreamsBuilder::new();
    let metered = Metering::new()
        .meter(Meter::count("calls"))
        .attach::<CloudEvent>(&builder, "usage", "accounts");
    metered.unwrap().statements.to("statements");
    let app = App::new("billing", builder.build()).args(program.app).extend::<Own>();
    program
        .billing
        .apply(app)
        .try_run()
        .map(drop)
        .map_err(|error| error.to_string())
}

#[test]
fn the_library_acts_only_on_its_prefixed_names() {
    assert_eq!(run(&["--log-time", "--accept-writes=never", "import"]), Ok(()));
    let error = run(&["--builtin-log-time"]).unwrap_err();
    assert!(error.contains("timestamp"), "{error}");

    let program = Program::try_parse_from(["app", "builtin-import", "usage.jsonl", "--files=7"]).unwrap();
    assert!(program.own.command.is_none());
    assert_eq!(program.own.files, Some(7));
}

#[test]
fn released_argument_ids_can_still_be_named() {
    let command = with_library(Command::new("app"))
        .mut_arg("accept_writes", |flag| flag.short('w'))
        .mut_subcommand("import", |import| import.alias("load"))
        .arg(Arg::new("own").long("own").conflicts_with("log_time"));
    let matches = command.try_get_matches_from(["app", "-w", "load", "file"]).unwrap();
    assert!(matches.get_flag("accept_writes"));
    assert_eq!(matches.subcommand_name(), Some("import"));

    // A flattened `Option<AppArgs>` depends on this group.
    let command = AppArgs::command();
    let group = command.get_groups().find(|group| group.get_id() == "AppArgs").unwrap();
    assert_eq!(
        Vec::from_iter(group.get_args()),
        Vec::from_iter(command.get_arguments().map(Arg::get_id))
    );
}
