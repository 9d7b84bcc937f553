//! The builder that chooses between the service, a run in memory and a command.

use std::ffi::OsString;
use std::process::ExitCode;

use clap::CommandFactory as _;
use streams_core::topology::attachments;
use streams_dsl::internal::DefaultOrder;
use streams_dsl::{BoxError, DriverOptions, OnError, Properties, StreamsConfig, Topology, TopologyTestDriver};

use crate::args::{self, AppArgs, Command};
use crate::closures::ThreadBound;
use crate::error::AppError;
use crate::extension::Registered;
use crate::logging::{self, LogFormat};
use crate::memory::{self, InMemory};
use crate::topology::{IntoTopology, Program};

/// A topology with everything that it needs to run as a service.
///
/// | Part | Default | Change it with |
/// |---|---|---|
/// | settings | exactly-once, `event_time` order (`log_time` with metering), state in `NAME-state` | [`defaults`](Self::defaults) |
/// | flags | [`AppArgs`] | [`args`](Self::args) |
/// | logging | text or JSON on standard error | your own `tracing` subscriber, installed first |
/// | bad records | stop the application | [`dead_letters`](Self::dead_letters), `before_start` |
/// | HTTP | off until `--http` | `listen`, `http` |
/// | other work | none | `companion` |
/// | `--events` | JSON Lines in and out | [`read_events`](Self::read_events), [`report`](Self::report) |
/// | commands | `streams …` | [`extend`](Self::extend) |
/// | exit | one line and an [`Exit`](crate::Exit) code | [`try_run`](Self::try_run) |
///
/// # Further options
///
/// - `without_rolling_deploys` turns off rolling deploys, and uses the streams group protocol.
/// - `sample` runs built-in events in memory when no broker is named, or with `--crash` or `--topic`.
///
/// `examples/ledger` adds a flag and a relay, and `examples/saas-billing` reads CSV. For full control, use
/// `KafkaStreams` directly. `Applications` then divides one memory limit among several applications, and
/// `StateServer::application` serves them on one port.
///
/// # Running on a file
///
/// These rules apply to `--events`:
///
/// - A timestamp is RFC 3339, or milliseconds or seconds since 1970. The default is the current time.
/// - Keys and values are converted for the topic's serde: text, JSON or a number. Write other formats as
///   `{"hex": "00ff"}`.
/// - Files can be UTF-8 or UTF-16, with any line ends and blank lines, up to 4 GiB. A bad line is reported with its
///   file and number.
/// - The stores are in memory. Large input and output are kept in a temporary file in `TMPDIR`, and show a progress
///   bar.
/// - An input topic stays in memory if the topology also writes it, reads it as a global table, or uses `to_dynamic`.
///   So does input while a `read_events` function holds it.
/// - Topics have one partition. `--topic NAME:4` changes that, and `--topic NAME` creates a topic that `to_dynamic`
///   writes.
/// - With `--log-time`, the timestamps are log times, so a dump of the input topics replays as it ran. Every record
///   needs one.
/// - The wall clock does not advance, and there is no async runtime for calls to other systems.
#[must_use = "call `run` to start the application"]
pub struct App {
    name: String,
    version: Option<&'static str>,
    pub(crate) program: Result<Program, BoxError>,
    defaults: StreamsConfig,
    args: Option<AppArgs>,
    pub(crate) extensions: Vec<Registered>,
    pub(crate) closures: ThreadBound,
    #[cfg(feature = "kafka")]
    pub(crate) service: crate::service::Options,
}

impl App {
    /// Creates an application. `name` is its default `application.id`. An error in `topology` is reported by
    /// [`run`](Self::run).
    pub fn new(name: &str, topology: impl IntoTopology) -> Self {
        let bootstrap = default_bootstrap();
        let mut defaults = StreamsConfig::new(name, bootstrap.as_deref().unwrap_or("localhost:9092"))
            .state_dir(format!("{name}-state"));
        let program = topology.into_program();
        if let Ok(program) = &program
            && let Some(DefaultOrder(order)) = attachments(program.topology()).next()
        {
            defaults.processing_order = *order;
        }
        App {
            name: name.to_owned(),
            version: None,
            program,
            defaults,
            args: None,
            extensions: Vec::new(),
            closures: ThreadBound::default(),
            #[cfg(feature = "kafka")]
            service: crate::service::Options::default(),
        }
    }

    /// Adds `--version`. Pass `env!("CARGO_PKG_VERSION")`.
    pub fn version(mut self, version: &'static str) -> Self {
        self.version = Some(version);
        self
    }

    /// Changes the default settings. The file, the environment and the flags override them.
    ///
    /// ```
    /// # use streams_app::prelude::*;
    /// # let topology = StreamsBuilder::new().build();
    /// let app = App::new("billing", topology).defaults(|config| config.num_stream_threads(4));
    /// ```
    pub fn defaults(mut self, change: impl FnOnce(StreamsConfig) -> StreamsConfig) -> Self {
        self.defaults = change(self.defaults);
        self
    }

    /// Writes records that cannot be deserialized or processed to `topic`, in the same transaction, and continues.
    ///
    /// If the topic is missing, it is created with unlimited retention. An output that cannot be written still stops the
    /// application, unless you change `production.exception.handler`.
    pub fn dead_letters(self, topic: &str) -> Self {
        self.defaults(|config| {
            config
                .errors_dead_letter_queue_topic_name(topic)
                .deserialization_exception_handler(OnError::Continue)
                .processing_exception_handler(OnError::Continue)
        })
    }

    /// Uses these flags instead of parsing the command line. [`AppArgs`] has an example; `AppArgs::default()` has no flags.
    pub fn args(mut self, args: AppArgs) -> Self {
        self.args = Some(args);
        self
    }

    /// Returns the topology, or `None` if it is invalid.
    #[must_use]
    pub fn topology(&self) -> Option<&Topology> {
        self.program.as_ref().ok().map(Program::topology)
    }

    /// Returns the settings with which the application would run.
    ///
    /// # Errors
    /// Fails if a setting is invalid.
    pub fn config(&self) -> Result<StreamsConfig, AppError> {
        self.config_with(&self.parsed_args().0.properties()?)
    }

    /// Returns a test driver with the application's topology and settings, including its processing order, error
    /// handlers and dead-letter topic.
    ///
    /// The settings are the [defaults](Self::defaults). The test's command line is ignored, and so are the `STREAMS_*`
    /// variables unless [`args`](Self::args) was called. No hook or companion runs, and the record cache is off unless
    /// `statestore.cache.max.bytes` is set. In log-time order, piped timestamps are log times, and time passes without input
    /// only when the test advances the driver's wall clock.
    ///
    /// ```
    /// # use streams_app::prelude::*;
    /// let builder = StreamsBuilder::new();
    /// builder.stream::<String, i64>("clicks").group_by_key().count("counts").to_stream().to("clicks-by-user");
    /// let mut driver = App::new("clicks", builder.build()).test_driver()?;
    /// TestInput::<String, i64>::of("clicks").pipe(&mut driver, "ann", 7, 1_000)?;
    /// assert_eq!(TestOutput::<String, i64>::of("clicks-by-user").read_values_to_list(&mut driver)?, [1]);
    /// # Ok::<(), BoxError>(())
    /// ```
    ///
    /// # Errors
    /// Fails if the topology or a setting is invalid, or if the topology cannot run with these settings.
    pub fn test_driver(self) -> Result<TopologyTestDriver, AppError> {
        self.test_driver_with(|_| {})
    }

    /// Like [`test_driver`](Self::test_driver), but first lets `change` set options such as partition counts or the clock.
    ///
    /// # Errors
    /// As [`test_driver`](Self::test_driver).
    pub fn test_driver_with(self, change: impl FnOnce(&mut DriverOptions)) -> Result<TopologyTestDriver, AppError> {
        let config = self.test_config()?;
        let mut options = DriverOptions::of(&config);
        change(&mut options);
        memory::driver(self.program.map_err(AppError::invalid)?.topology(), &config, options)
    }

    /// Runs the application until it is stopped, fails or finishes its `--events`. Prints an error as one line, and
    /// returns the process's [exit code](crate::Exit).
    #[must_use = "return the exit code from `main`"]
    pub fn run(self) -> ExitCode {
        let (args, matches) = self.parsed_args();
        let app = self.apply_extensions(matches.as_ref());
        app.and_then(|app| app.dispatch(&args)).unwrap_or_else(|error| {
            error.print(args.log_format == LogFormat::Json);
            #[cfg(feature = "kafka")]
            crate::service::exit_if_interrupted(&error);
            ExitCode::from(error.exit() as u8)
        })
    }

    /// Like [`run`](Self::run), but returns an error instead of printing it. A usage error or a stop that hangs still
    /// exits the process.
    ///
    /// # Errors
    /// Returns the error that ended the application.
    pub fn try_run(self) -> Result<ExitCode, AppError> {
        let (args, matches) = self.parsed_args();
        self.apply_extensions(matches.as_ref())?.dispatch(&args)
    }

    /// Also returns the command line, unless the program has parsed it.
    fn parsed_args(&self) -> (AppArgs, Option<clap::ArgMatches>) {
        if let Some(args) = &self.args {
            return (args.clone(), None);
        }
        let command = AppArgs::command().display_name(self.name.clone());
        let command = self
            .extensions
            .iter()
            .fold(command, |command, it| (it.augment)(command));
        let (args, matches) = args::parse_as(command.version(self.version));
        (args, Some(matches))
    }

    /// Returns the settings for a test, whose own command line has no meaning here.
    pub(crate) fn test_config(&self) -> Result<StreamsConfig, AppError> {
        let properties = self.args.as_ref().map(AppArgs::properties).transpose()?;
        self.config_with(&properties.unwrap_or_default())
    }

    fn config_with(&self, properties: &Properties) -> Result<StreamsConfig, AppError> {
        self.defaults.clone().with(properties).map_err(AppError::invalid)
    }

    fn dispatch(mut self, args: &AppArgs) -> Result<ExitCode, AppError> {
        let closures = self.closures.take()?;
        let properties = args.properties()?;
        let config = self.config_with(&properties)?;
        let program = self.program.map_err(AppError::invalid)?;
        if let Some(command) = closures.replacement {
            logging::install(args.log.clone(), "error", args.log_format)?;
            return command(&config, program.topology());
        }
        if let Some(Command::Streams { arguments }) = &args.command {
            #[cfg(feature = "kafka")]
            let arguments = &self.service.command_arguments(arguments);
            return command(arguments, &config, program.topology());
        }
        let has_brokers = properties.get("bootstrap.servers").is_some() || default_bootstrap().is_some();
        let needs_memory = args.crash || !args.topic.is_empty();
        let shows_sample = closures.memory.has_sample() && (needs_memory || !(has_brokers || args.selects_input()));
        if shows_sample || !args.events.is_empty() {
            logging::install(args.log.clone(), InMemory::log_filter(args), args.log_format)?;
            closures.memory.run(program.topology(), &config, args)?;
            return Ok(ExitCode::SUCCESS);
        }
        if needs_memory {
            return Err(AppError::invalid("--crash and --topic need --events FILE"));
        }
        #[cfg(feature = "kafka")]
        return self
            .service
            .run(closures.service, &program, config, args)
            .map(|()| ExitCode::SUCCESS);
        #[cfg(not(feature = "kafka"))]
        Err(AppError::invalid(
            "this build cannot connect to Kafka; pass --events FILE, or build it with the feature `kafka`",
        ))
    }
}

fn default_bootstrap() -> Option<String> {
    std::env::var("KAFKA_BOOTSTRAP").ok().filter(|text| !text.is_empty())
}

#[cfg(feature = "rocksdb")]
fn command(arguments: &[OsString], config: &StreamsConfig, topology: &Topology) -> Result<ExitCode, AppError> {
    let has = |flag: &str| arguments.iter().any(|it| it.to_string_lossy().starts_with(flag));
    // The commands read these two settings from the environment, which must not override the application's flags.
    let targets = [
        ("--bootstrap", "STREAMS_BOOTSTRAP_SERVERS", &config.bootstrap_servers),
        ("--application-id", "STREAMS_APPLICATION_ID", &config.application_id),
    ];
    let is_left_to_file = |variable: &str| has("--config") && std::env::var_os(variable).is_none();
    let targets = targets
        .iter()
        .filter(|(flag, variable, _)| !has(flag) && !is_left_to_file(variable));
    let first = std::iter::once("streams".to_owned()).chain(targets.map(|(flag, _, value)| format!("{flag}={value}")));
    let all = first.map(OsString::from).chain(arguments.iter().cloned());
    Ok(streams_cli::internal::commands_with(all, config, topology).unwrap_or(ExitCode::FAILURE))
}

#[cfg(not(feature = "rocksdb"))]
fn command(_: &[OsString], _: &StreamsConfig, _: &Topology) -> Result<ExitCode, AppError> {
    Err(AppError::invalid(
        "this build has no `streams` commands; enable the feature `rocksdb` of streams-app",
    ))
}

#[cfg(test)]
mod tests {
    use clap::Parser as _;
    use streams_dsl::{Headers, ProcessingOrder, StreamsBuilder, TestOutput};

    use super::*;

    fn app() -> App {
        let builder = StreamsBuilder::new();
        let usage = builder.stream::<String, i64>("usage");
        usage.select_key(|_, _| "all".to_owned()).repartition().to("merged");
        App::new("billing", builder.build())
    }

    /// Returns the output for a backlog whose event times alternate between two partitions.
    fn merged(app: App) -> Result<Vec<i64>, BoxError> {
        let mut driver = app.test_driver_with(|options| {
            options.partitions.insert("usage".to_owned(), 4);
            options.commit_each = false;
        })?;
        let usage = streams_dsl::TestInput::<String, i64>::of("usage");
        let records = [("a", 1), ("c", 2), ("a", 3), ("c", 4)];
        driver.with_backlog(|driver| records.iter().try_for_each(|(key, n)| usage.pipe(driver, *key, *n, *n)))?;
        Ok(TestOutput::<String, i64>::of("merged").read_values_to_list(&mut driver)?)
    }

    #[test]
    fn the_test_driver_uses_the_applications_order() -> Result<(), BoxError> {
        assert_eq!(merged(app())?, [1, 2, 3, 4]);
        let arrival = merged(app().defaults(|config| config.processing_order(ProcessingOrder::Arrival)))?;
        assert_ne!(arrival, [1, 2, 3, 4]);
        let flags = AppArgs::try_parse_from(["billing", "--set", "processing.order=arrival"])?;
        assert_eq!(merged(app().args(flags))?, arrival);
        Ok(())
    }

    #[test]
    fn log_time_passes_only_with_records_or_the_drivers_clock() -> Result<(), BoxError> {
        use streams_dsl::prelude::*;
        const HOUR_MS: i64 = 3_600_000;
        let builder = StreamsBuilder::new();
        let by_value = Consumed::<String, i64>::default().timestamps_by(|_, time_ms, _| *time_ms);
        let hours = builder
            .stream_with("usage", by_value)
            .group_by_key()
            .windowed_by(TimeWindows::of(HOUR).grace(Duration::ZERO));
        let counts = hours
            .emit_strategy(EmitStrategy::OnWindowClose)
            .count("hours")
            .to_stream();
        counts.select_key(|hour, _| hour.key.clone()).to("counts");
        let app = App::new("billing", builder.build());
        let mut driver = app
            .defaults(|config| config.processing_order(ProcessingOrder::LogTime))
            .test_driver()?;
        let (usage, counts) = (
            TestInput::<String, i64>::of("usage"),
            TestOutput::<String, i64>::of("counts"),
        );

        // The event times are the values. The second is in the next hour, and the third is too far ahead.
        for event_ms in [HOUR_MS - 2, HOUR_MS + 1, 2 * HOUR_MS - 1] {
            usage.pipe(&mut driver, "ann", event_ms, HOUR_MS - 2)?;
        }
        driver.advance_wall_clock_ms(HOUR_MS - 1)?;
        assert_eq!(
            (counts.read_values_to_list(&mut driver)?, driver.dropped_records()),
            (vec![], 1)
        );
        driver.advance_wall_clock_ms(1)?;
        assert_eq!(counts.read_values_to_list(&mut driver)?, [1]);
        // This one is written after its window has closed.
        usage.pipe(&mut driver, "ann", HOUR_MS + 2, 2 * HOUR_MS)?;
        assert_eq!(
            (counts.read_values_to_list(&mut driver)?, driver.dropped_records()),
            (vec![1], 2)
        );
        Ok(())
    }

    #[test]
    fn an_app_runs_on_another_thread_unless_it_has_closures() -> Result<(), BoxError> {
        let events = tempfile::NamedTempFile::new()?;
        std::fs::write(&events, r#"{"key": "a", "value": 1}"#)?;
        let flags = AppArgs::try_parse_from(["billing", "--events", &events.path().to_string_lossy()])?;
        let run = |app: App| {
            std::thread::spawn(move || app.try_run())
                .join()
                .map_err(|_| "it panicked")
        };
        assert_eq!(run(app().args(flags.clone()))??, ExitCode::SUCCESS);

        let local = std::rc::Rc::new(ExitCode::SUCCESS);
        let error = run(app().args(flags).run_instead(move |_, _| Ok(*local)))?.err();
        assert!(error.is_some_and(|error| error.to_string().contains("create it on the thread that runs it")));
        Ok(())
    }

    #[test]
    fn required_history_must_be_an_input() {
        let builder = StreamsBuilder::new();
        builder
            .require_history("orders")
            .stream::<String, i64>("commands")
            .to("applied");
        let error = builder.build().err().map(|error| error.to_string());
        assert!(error.is_some_and(|error| error.contains("`orders` is required")));
    }

    #[test]
    fn the_test_driver_writes_dead_letters() -> Result<(), BoxError> {
        let mut driver = app().dead_letters("dead").test_driver()?;
        driver.pipe("usage", Some(b"a"), Some(b"no number"), 1, Headers::empty())?;
        assert_eq!(driver.read_all("dead").len(), 1);
        Ok(())
    }

    #[test]
    fn the_test_driver_rejects_settings_that_the_service_rejects() -> Result<(), BoxError> {
        let flags = AppArgs::try_parse_from(["billing", "--set", "processing.guarantee=at_most_once"])?;
        let error = app().args(flags).test_driver().err().ok_or("no error")?;
        assert!(error.to_string().contains("at_most_once"), "{error}");
        Ok(())
    }
}
