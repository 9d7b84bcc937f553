//! An application as a crash test needs it.

use std::path::PathBuf;

use streams_core::topology::check_config;
use streams_dsl::{StreamsConfig, Topology};

use crate::{App, AppError, Event};

/// An [`App`] with its extensions applied and its settings resolved, without the process's command line.
pub struct AppUnderTest {
    app: App,
    /// The topology.
    pub topology: Topology,
    /// The settings, which a test can change.
    pub config: StreamsConfig,
}

impl AppUnderTest {
    /// Resolves the settings as [`App::test_driver`] does.
    ///
    /// # Errors
    /// Fails if the topology or a setting is invalid.
    pub fn new(app: App) -> Result<Self, AppError> {
        let app = app.apply_extensions(None)?;
        let config = app.test_config()?;
        let topology = match &app.program {
            Ok(program) => program.topology().clone(),
            Err(error) => return Err(AppError::invalid(error.to_string())),
        };
        check_config(&topology, &config).map_err(AppError::invalid)?;
        Ok(AppUnderTest { app, topology, config })
    }

    /// Reads files as `--events` does. `fields` are those of `--key-field` and `--time-field`.
    ///
    /// # Errors
    /// Fails if a file or a line cannot be read.
    pub fn read_events(
        &mut self,
        paths: &[PathBuf],
        fields: [Option<&str>; 2],
        now_ms: i64,
    ) -> Result<Vec<Event>, AppError> {
        let mut memory = self.app.closures.take()?.memory;
        let events = memory.events((&self.topology, &self.config), paths, fields, now_ms);
        events.map_err(AppError::invalid)
    }

    /// Processes the input that is on the brokers, and returns. It serves no HTTP and starts no companion, which could write
    /// to a real database. Call it instead of [`read_events`](Self::read_events).
    ///
    /// # Errors
    /// Returns the error that ended the application.
    #[cfg(feature = "kafka")]
    pub fn run_on_brokers(
        self,
        before_start: impl Fn(&streams_dsl::KafkaStreams) -> Result<(), streams_dsl::BoxError> + 'static,
    ) -> Result<(), AppError> {
        let mut app = self.app.until(streams_dsl::RunUntil::now()).before_start(before_start);
        let hooks = app.closures.take()?.service.of_topology();
        let program = app.program.map_err(AppError::invalid)?;
        app.service.address = None;
        app.service
            .run(hooks, &program, self.config, &crate::AppArgs::default())
    }
}
