//! The command line, and the settings that it selects.

use std::ffi::OsString;
use std::net::SocketAddr;
use std::path::PathBuf;

use streams_dsl::Properties;

use crate::collision;
use crate::error::{AppError, Exit};
use crate::logging::LogFormat;

/// The flags of every [`App`](crate::App); `--help` lists them. Flatten them into a parser to add your own:
///
/// ```no_run
/// # use streams_app::prelude::*;
/// # fn topology(_: &str) -> Result<Topology, TopologyError> { StreamsBuilder::new().build() }
/// #[derive(clap::Parser)]
/// struct Args {
///     /// The currency of invoices
///     #[arg(long, default_value = "EUR")]
///     currency: String,
///     #[command(flatten)]
///     app: streams_app::AppArgs,
/// }
///
/// fn main() -> ExitCode {
///     let Args { currency, app } = streams_app::parse();
///     App::new("billing", topology(&currency)).args(app).run()
/// }
/// ```
#[derive(Clone, Default, clap::Parser)]
#[command(about = None, long_about = None)]
#[cfg_attr(
    not(feature = "kafka"),
    allow(dead_code, reason = "every build accepts the same flags")
)]
pub struct AppArgs {
    /// Kafka brokers, separated by commas [default: $KAFKA_BOOTSTRAP or localhost:9092]
    #[arg(long, value_name = "HOST:PORT")]
    bootstrap: Option<String>,
    /// The application.id, which is also the group id [default: the application's name]
    #[arg(long, value_name = "ID")]
    application_id: Option<String>,
    /// The directory for local state [default: NAME-state]
    #[arg(long, value_name = "DIR")]
    state_dir: Option<String>,
    /// A Java .properties file with settings; STREAMS_* variables and flags override it
    #[arg(long, value_name = "FILE", env = "APP_CONFIG")]
    config: Option<PathBuf>,
    /// Any setting, such as num.stream.threads=4; can be repeated
    #[arg(long, value_name = "KEY=VALUE")]
    set: Vec<String>,
    /// Serve probes, metrics, the status page and queries; beyond loopback, the last two need $INSTANCE_TOKEN
    #[arg(long, value_name = "IP:PORT", env = "APP_HTTP")]
    pub(crate) http: Option<SocketAddr>,
    /// The log filter, such as warn or info,billing=debug [default: info]
    #[arg(long, value_name = "FILTER", env = "LOG")]
    pub(crate) log: Option<String>,
    /// The log format
    #[arg(long, value_name = "FORMAT", env = "APP_LOG_FORMAT", value_enum, default_value_t)]
    pub(crate) log_format: LogFormat,
    /// How long to wait for a broker at start-up [default: 10]
    #[arg(long, value_name = "SECONDS", env = "APP_CONNECT_TIMEOUT", value_parser = clap::value_parser!(u32).range(1..))]
    pub(crate) connect_timeout: Option<u32>,
    /// How long a graceful stop may take [default: 25]
    #[arg(long, value_name = "SECONDS", env = "APP_STOP_TIMEOUT", value_parser = clap::value_parser!(u32).range(1..))]
    pub(crate) stop_timeout: Option<u32>,
    /// Process a file of events in memory, without Kafka (- is standard input); can be repeated
    #[arg(long, value_name = "[TOPIC=]FILE", conflicts_with = "bootstrap")]
    pub(crate) events: Vec<PathBuf>,
    /// With --events TOPIC=FILE: the JSON field that holds the record key
    #[arg(long, value_name = "FIELD", requires = "events")]
    pub(crate) key_field: Option<String>,
    /// With --events TOPIC=FILE: the JSON field that holds the timestamp
    #[arg(long, value_name = "FIELD", requires = "events")]
    pub(crate) time_field: Option<String>,
    /// With --events: take the timestamps as log time, so that a dump of the topics replays as it ran
    #[arg(long, requires = "events")]
    pub(crate) log_time: bool,
    /// With --events: sort each topic by event time first
    #[arg(long, requires = "events")]
    pub(crate) sort: bool,
    /// With --events: do not close the windows and join buffers that are open at the end of the files
    #[arg(long, requires = "events")]
    pub(crate) leave_open: bool,
    /// In memory: set a topic's partition count, or create one that the topology chooses per record; can be repeated
    #[arg(long, value_name = "TOPIC[:PARTITIONS]", conflicts_with = "bootstrap", value_parser = topic)]
    pub(crate) topic: Vec<(String, i32)>,
    /// In memory: simulate a crash in the middle of a transaction, and recover
    #[arg(long, conflicts_with = "bootstrap")]
    pub(crate) crash: bool,
    #[command(subcommand)]
    pub(crate) command: Option<Command>,
}

#[derive(Clone, clap::Subcommand)]
#[cfg_attr(
    not(feature = "rocksdb"),
    allow(dead_code, reason = "every build accepts the same flags")
)]
pub(crate) enum Command {
    /// Inspect or manage this application: lag, state, upgrade and more; see `streams --help`
    #[command(disable_help_flag = true)]
    Streams {
        #[arg(trailing_var_arg = true, allow_hyphen_values = true)]
        arguments: Vec<OsString>,
    },
}

fn topic(text: &str) -> Result<(String, i32), &'static str> {
    let (name, partitions) = text.split_once(':').unwrap_or((text, "1"));
    match partitions.parse() {
        Ok(partitions @ 1..=1_000) => Ok((name.to_owned(), partitions)),
        _ => Err("the partition count must be between 1 and 1000"),
    }
}

impl AppArgs {
    /// Returns `true` if the flags name brokers, a settings file, a file of events or a `streams` command.
    #[must_use]
    pub fn selects_input(&self) -> bool {
        self.bootstrap.is_some() || self.config.is_some() || !self.events.is_empty() || self.command.is_some()
    }

    /// Returns the settings from the file, the environment and the flags, in rising order of precedence.
    ///
    /// # Errors
    /// Fails if the file cannot be read or parsed, or a `--set` has no value.
    pub fn properties(&self) -> Result<Properties, AppError> {
        let mut properties = Properties::new();
        if let Some(path) = &self.config {
            let name = path.display().to_string();
            let contents = std::fs::read(path)
                .map_err(|error| AppError::invalid(format!("cannot read the settings file {name}: {error}")))?;
            properties = properties.file(&name, &contents).map_err(AppError::invalid)?;
        }
        properties = properties.env(std::env::vars_os()).map_err(AppError::invalid)?;
        for pair in &self.set {
            let malformed = || AppError::invalid("--set needs KEY=VALUE, such as --set num.stream.threads=4");
            let (key, value) = pair.split_once('=').ok_or_else(malformed)?;
            properties = properties.set(key.trim(), value, "--set");
        }
        for (key, value, flag) in [
            ("bootstrap.servers", &self.bootstrap, "--bootstrap"),
            ("application.id", &self.application_id, "--application-id"),
            ("state.dir", &self.state_dir, "--state-dir"),
        ] {
            if let Some(value) = value {
                properties = properties.set(key, value, flag);
            }
        }
        Ok(properties)
    }
}

/// Parses the command line like `clap::Parser::parse`, but reports a usage error on one line. It exits the process after
/// an error or `--help`. [`AppArgs`] has an example.
#[must_use]
pub fn parse<T: clap::Parser>() -> T {
    parse_as(T::command()).0
}

pub(crate) fn parse_as<T: clap::FromArgMatches>(command: clap::Command) -> (T, clap::ArgMatches) {
    if let Err(error) = collision::check(&command) {
        exit_with(&error);
    }
    let matches = command.disable_help_subcommand(true).try_get_matches();
    let error = match matches.and_then(|matches| Ok((T::from_arg_matches(&matches)?, matches))) {
        Ok(parsed) => return parsed,
        Err(error) if error.use_stderr() => error.to_string(),
        Err(help) => help.exit(),
    };
    let problem = error.split("\n\n").next().unwrap_or_default();
    let problem = problem.trim().trim_start_matches("error: ");
    exit_with(&AppError::invalid(format!("{problem}; see --help")))
}

fn exit_with(error: &AppError) -> ! {
    error.print(false);
    std::process::exit(Exit::Invalid as i32)
}
