//! The flags and commands of a billing service that need brokers.

use std::cell::Cell;
use std::io::{BufWriter, ErrorKind, Write};
use std::process::ExitCode;
use std::rc::Rc;
use std::sync::{Arc, OnceLock};

use streams_app::http::internal::add_finding;
use streams_app::internal::{change_config, check_topics, command_flag, file_reader, keep_stored_order};
use streams_app::{App, AppError, Exit};
use streams_core::kafka::app_defaults::check_deploy;
use streams_core::kafka::inspect::Inspector;
use streams_core::topology::{NodeKind, SinkTopic, nodes_of};
use streams_dsl::{BoxError, Topology};
use streams_metering::inspect::{LEDGER_NODE, Pipeline};

use crate::committed::Committed;
use crate::service::{Service, TIMEOUT_MS};
use crate::{api, explain, export, import, new_meters, reconcile, startup, verify};

#[derive(Clone, Default, clap::Args)]
#[group(id = "billing-service")]
pub(crate) struct Args {
    /// Take events and commands over HTTP, and write them to the input topics; needs INSTANCE_TOKEN
    #[arg(long, env = "APP_ACCEPT_WRITES", value_parser = clap::builder::BoolishValueParser::new())]
    accept_writes: bool,
    /// Copy statements to the table `statements` of this PostgreSQL database
    #[arg(long, value_name = "URL", env = "APP_DATABASE", hide_env_values = true)]
    database: Option<String>,
    /// The topic of statements, for --database, explain, reconcile and verify [default: the one that the pipeline writes]
    #[arg(long, value_name = "TOPIC", global = true)]
    statements: Option<String>,
    #[command(subcommand)]
    command: Option<Command>,
}

#[derive(Clone, clap::Subcommand)]
enum Command {
    Explain(explain::Args),
    /// Recompute the statements from the input topics, and compare them with those that were issued
    ///
    /// It runs as a temporary application beside the service, and changes nothing of the service. With changed code, it shows what a
    /// release would do to the bills. Exits with 1 if there is a difference, if it has compared nothing, or if
    /// it cannot verify a period.
    Verify(verify::Args),
    Import(import::Args),
    Reconcile(reconcile::Args),
}

impl Args {
    pub(crate) fn apply(self, app: App, pipeline: &Pipeline) -> App {
        let statements = self.statements.or_else(|| statements_topic(app.topology()?));
        let statements = statements
            .ok_or("the pipeline's statements are not written to a topic as they are; pass --statements TOPIC");
        let pipeline = pipeline.clone();
        let Some(command) = self.command else {
            let imported = pipeline.clone();
            let app = change_config(app, move |config| import::adopt_cutover(config, &imported));
            let app = guard(app, pipeline.clone(), statements.clone().ok());
            let app = serve(app, pipeline.clone(), self.accept_writes);
            let Some(url) = self.database else { return app };
            let supervisor = export::Supervisor::default();
            let watched = supervisor.clone();
            let app = app.http(move |server| {
                let watched = watched.clone();
                add_finding(server, "Export failing", move || watched.fault())
            });
            let app = command_flag(app, format!("--also-runs={}", export::SUFFIX));
            return app.companion(move |billing| supervisor.start(billing, url, statements?, pipeline.generation()));
        };
        let reader = file_reader(&app);
        app.run_instead(move |config, topology| {
            let mut config = config.clone();
            keep_stored_order(&mut config, topology)?;
            // Only this command replays the input before the service's first start.
            if matches!(command, Command::Reconcile(_)) {
                import::adopt_cutover(&mut config, &pipeline)?;
            }
            let config = &config;
            let run = || -> Result<bool, BoxError> {
                let service = || -> Result<_, BoxError> {
                    Ok(Service {
                        config,
                        pipeline: &pipeline,
                        inspector: Inspector::new(config)?.within_ms(TIMEOUT_MS),
                        statements: statements?,
                    })
                };
                let mut out = BufWriter::new(std::io::stdout().lock());
                let is_fine = match &command {
                    Command::Explain(args) => explain::run(args, &service()?, &mut out)?,
                    Command::Import(args) => args
                        .run((topology, config), (&pipeline, &reader), &mut out)
                        .map(|()| true)?,
                    Command::Reconcile(args) => args.run(&service()?, topology, &mut out)?,
                    Command::Verify(args) => verify::run(args, &service()?, &mut out)?,
                };
                out.flush()?;
                Ok(is_fine)
            };
            let is_closed = |error: &BoxError| {
                let error = error.downcast_ref::<std::io::Error>();
                error.is_some_and(|error| error.kind() == ErrorKind::BrokenPipe)
            };
            match run() {
                Ok(true) => Ok(ExitCode::SUCCESS),
                Err(error) if !is_closed(&error) => Err(AppError::new(Exit::Invalid, error)),
                _ => Ok(ExitCode::FAILURE),
            }
        })
    }
}

/// Checks the inputs, and keeps a replay from contradicting the statements in `topic`.
fn guard(mut app: App, pipeline: Pipeline, topic: Option<String>) -> App {
    if let Some(topic) = &topic {
        app = command_flag(app, format!("--also-reads={topic}"));
        app = command_flag(app, "--reconciles".to_owned());
    }
    // The checks of one start share a read of the offsets.
    let read = Rc::new(Cell::new(None));
    let (checked, statements, first_read) = (pipeline.clone(), topic.clone(), Rc::clone(&read));
    app = check_topics(app, move |config| {
        let committed = Committed::read(config).map_err(|error| AppError::new(Exit::Unavailable, error))?;
        startup::check_inputs(config, &checked, &committed, statements.as_deref())?;
        first_read.set(Some(committed));
        Ok(())
    });
    app.before_start(move |streams| {
        let (config, pipeline) = (streams.config().clone(), pipeline.clone());
        // A crash test checks no topics.
        let committed = read.take().map_or_else(|| Committed::read(&config), Ok)?;
        startup::prepare(&config, &pipeline, &committed, topic.as_deref())?;
        check_deploy(
            streams,
            Box::new(move |replacement| new_meters::problem(&config, &pipeline, &committed, replacement)),
        );
        Ok(())
    })
}

/// Adds the HTTP API.
fn serve(mut app: App, pipeline: Pipeline, accepts_writes: bool) -> App {
    let mut inputs = api::Inputs::default();
    inputs.is_enabled = accepts_writes;
    if accepts_writes {
        let flags = pipeline.topics().map(|topic| format!("--also-writes={topic}"));
        let (inputs, pipeline) = (inputs.clone(), pipeline.clone());
        app = (flags.into_iter().fold(app, command_flag))
            .before_start(move |streams| inputs.start(streams.config(), &pipeline));
    }
    let application_id = Arc::new(OnceLock::new());
    let shared = Arc::clone(&application_id);
    app = app.before_start(move |streams| {
        shared.get_or_init(|| streams.config().application_id.clone());
        Ok(())
    });
    app.http(move |server| api::add(server, &pipeline, &inputs, Arc::clone(&application_id)))
}

fn statements_topic(topology: &Topology) -> Option<String> {
    nodes_of(topology).iter().find_map(|node| match &node.kind {
        NodeKind::Sink {
            topic: SinkTopic::Static(topic),
            ..
        } if !topic.internal && node.parents.iter().any(|parent| &**parent == LEDGER_NODE) => {
            Some(topic.name.to_string())
        }
        _ => None,
    })
}
