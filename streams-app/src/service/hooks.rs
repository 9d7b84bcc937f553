//! The parts that an application adds to its service.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use streams_dsl::{BoxError, KafkaStreams, RunUntil, StreamsConfig};
use streams_http::StateServer;

use crate::{App, AppError};

pub(super) type ChangeServer = Box<dyn Fn(StateServer) -> StateServer>;
type ChangeConfig = Box<dyn Fn(&mut StreamsConfig) -> Result<(), AppError>>;
type CheckTopics = Box<dyn Fn(&StreamsConfig) -> Result<(), AppError>>;
type BeforeStart = Box<dyn Fn(&KafkaStreams) -> Result<(), BoxError>>;
type StartCompanion = Box<dyn FnOnce(&Arc<KafkaStreams>) -> Result<Box<dyn Companion>, BoxError>>;

#[derive(Default)]
pub(crate) struct Hooks {
    pub(super) servers: Vec<ChangeServer>,
    pub(crate) config_changes: Vec<ChangeConfig>,
    pub(crate) topic_checks: Vec<CheckTopics>,
    pub(super) before_start: Vec<BeforeStart>,
    pub(super) companions: Vec<StartCompanion>,
}

impl Hooks {
    /// Keeps only the hooks that can affect what the topology writes.
    pub(crate) fn of_topology(self) -> Self {
        Hooks {
            config_changes: self.config_changes,
            before_start: self.before_start,
            ..Hooks::default()
        }
    }
}

#[derive(Default)]
pub(crate) struct Options {
    pub(crate) address: Option<SocketAddr>,
    pub(super) until: Option<RunUntil>,
    /// Further hidden flags for `streams` commands.
    pub(crate) command_flags: Vec<String>,
    pub(crate) has_no_rolling_deploys: bool,
}

/// Work that runs alongside the topology, such as an outbox relay or a second `KafkaStreams`. See [`App::companion`].
pub trait Companion {
    /// Returns `false` once the companion has stopped. The application then stops with exit code 1.
    fn is_running(&self) -> bool;

    /// Stops the companion within `timeout`.
    ///
    /// # Errors
    /// Returns the error that stopped the companion, if any.
    fn stop(self: Box<Self>, timeout: Duration) -> Result<(), BoxError>;
}

impl Companion for KafkaStreams {
    fn is_running(&self) -> bool {
        !self.state().is_final()
    }

    fn stop(self: Box<Self>, timeout: Duration) -> Result<(), BoxError> {
        let is_closed = self.close(timeout);
        match self.error() {
            Some(error) => Err(error.into()),
            None if is_closed => Ok(()),
            None => Err(format!("{} did not stop in time", self.config().application_id).into()),
        }
    }
}

/// These hooks apply on brokers, not to `--events`.
impl App {
    /// Serves HTTP on `address` unless `--http` names another.
    pub fn listen(mut self, address: impl Into<SocketAddr>) -> Self {
        self.service.address = Some(address.into());
        self
    }

    /// Changes or replaces the HTTP server, for example to add routes, health checks or TLS. Even a new server keeps the
    /// tokens and TLS of the environment; [`StateServer::security`] describes how to change them.
    ///
    /// ```
    /// # use streams_app::prelude::*;
    /// # let topology = StreamsBuilder::new().build();
    /// # fn database_is_up() -> bool { true }
    /// let app = App::new("billing", topology).http(|server| server.health(|| true, database_is_up));
    /// ```
    pub fn http(mut self, change: impl Fn(StateServer) -> StateServer + 'static) -> Self {
        self.closures
            .change(|closures| closures.service.servers.push(Box::new(change)));
        self
    }

    /// Calls `hook` with the instance before it starts, to set listeners, error handlers or a snapshot store.
    pub fn before_start(mut self, hook: impl Fn(&KafkaStreams) -> Result<(), BoxError> + 'static) -> Self {
        self.closures
            .change(|closures| closures.service.before_start.push(Box::new(hook)));
        self
    }

    /// Starts a [`Companion`] after the instance, and stops it after the instance. If either stops, so does the other.
    ///
    /// ```
    /// # use streams_app::prelude::*;
    /// # let (topology, export) = (StreamsBuilder::new().build(), || StreamsBuilder::new().build());
    /// let app = App::new("billing", topology).companion(move |billing| {
    ///     let streams = KafkaStreams::new(export()?, billing.config().clone().application_id("billing-export"))?;
    ///     streams.start()?;
    ///     Ok(streams)
    /// });
    /// ```
    pub fn companion<C: Companion + 'static>(
        mut self,
        start: impl FnOnce(&Arc<KafkaStreams>) -> Result<C, BoxError> + 'static,
    ) -> Self {
        let boxed: StartCompanion = Box::new(|streams| Ok(Box::new(start(streams)?)));
        self.closures.change(|closures| closures.service.companions.push(boxed));
        self
    }

    /// Turns off topology changes by rolling deploy. `group.protocol=auto` then prefers the streams protocol, and a
    /// changed topology needs `streams upgrade`.
    pub fn without_rolling_deploys(mut self) -> Self {
        self.service.has_no_rolling_deploys = true;
        self
    }

    /// Exits once the input is processed up to `until`, like `KafkaStreams::run_until`. A signal before that gives exit
    /// code 1.
    pub fn until(mut self, until: RunUntil) -> Self {
        self.service.until = Some(until);
        self
    }
}
