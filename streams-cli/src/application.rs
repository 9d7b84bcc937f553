//! The application that a command targets: the one that embeds the commands, or one that the arguments specify.

use std::path::{Path, PathBuf};

use streams_core::kafka::inspect::Inspector;
use streams_core::text::read_text;
use streams_dsl::lock::TopologyLock;
use streams_dsl::{Properties, StreamsConfig, Topology};

use crate::report::Failure;

/// An application that embeds the commands in its own binary.
pub(crate) struct Application {
    config: StreamsConfig,
    topology: Topology,
}

impl Application {
    pub(crate) fn new(config: StreamsConfig, topology: Topology) -> Self {
        Self { config, topology }
    }

    pub(crate) fn topology(&self) -> &Topology {
        &self.topology
    }

    /// Returns the lockfile of the application's topology.
    pub(crate) fn lock(&self) -> Result<TopologyLock, Failure> {
        TopologyLock::of(&self.topology).map_err(Failure::of)
    }
}

/// Returns the embedding application, or an error for a `command` that needs its topology.
pub(crate) fn own<'a>(application: Option<&'a Application>, command: &str) -> Result<&'a Application, Failure> {
    application.ok_or_else(|| {
        Failure::of(format!(
            "`{command}` needs the topology: run `APPLICATION streams {command}` with the application's own binary, which must \
             use streams_app::App or streams_cli::commands"
        ))
    })
}

/// The target application and how to reach its brokers. An application's own binary already knows both.
#[derive(Debug, clap::Args)]
pub(crate) struct Target {
    /// Bootstrap brokers, as a comma-separated list of host:port
    #[arg(long, global = true, value_name = "SERVERS", env = "STREAMS_BOOTSTRAP_SERVERS")]
    bootstrap: Option<String>,
    /// The application.id, which is also the group id
    #[arg(long, global = true, value_name = "ID", env = "STREAMS_APPLICATION_ID")]
    application_id: Option<String>,
    /// A Java .properties file with the application's Kafka settings, such as security settings
    #[arg(long, global = true, value_name = "FILE")]
    config: Option<PathBuf>,
    /// Timeout for each broker request, in seconds
    #[arg(long, global = true, value_name = "SECONDS", default_value_t = 15)]
    timeout: u64,
    /// The application uses rolling deploys if its group protocol allows them; `App` passes this itself
    #[arg(long, global = true, hide = true)]
    pub(crate) rolling_deploys: bool,
    /// A topic that the application writes outside its topology.
    #[arg(long, global = true, hide = true)]
    pub(crate) also_writes: Vec<String>,
    /// An output that the application also reads, outside its topology.
    #[arg(long, global = true, hide = true)]
    pub(crate) also_reads: Vec<String>,
    /// The suffix of a second application id that runs in the same process, and reads the outputs.
    #[arg(long, global = true, hide = true)]
    pub(crate) also_runs: Option<String>,
    /// The application has the command `reconcile`, which follows a restore.
    #[arg(long, global = true, hide = true)]
    pub(crate) reconciles: bool,
}

/// The application id used by commands that inspect topics without an application.
const NO_APPLICATION: &str = "streams-cli";

/// The variable that gives the standalone tool an application's `processing.order`.
const ORDER_VARIABLE: &str = "STREAMS_PROCESSING_ORDER";

impl Target {
    /// Returns an inspector for requests about the application.
    pub(crate) fn inspector(&self, application: Option<&Application>) -> Result<Inspector, Failure> {
        self.inspector_for(&self.config(application)?)
    }

    /// Returns an inspector for requests about topics and transactions, which need no application.
    pub(crate) fn topic_inspector(&self, application: Option<&Application>) -> Result<Inspector, Failure> {
        self.inspector_for(&self.config_or(application, Some(NO_APPLICATION))?)
    }

    pub(crate) fn inspector_for(&self, config: &StreamsConfig) -> Result<Inspector, Failure> {
        let inspector = Inspector::new(config).map_err(Failure::of)?;
        Ok(inspector.within_ms(self.timeout.saturating_mul(1_000)))
    }

    /// Returns the application's settings. Arguments and variables take precedence over the file.
    pub(crate) fn config(&self, application: Option<&Application>) -> Result<StreamsConfig, Failure> {
        self.config_or(application, None)
    }

    /// Returns the settings for commands that work on local state and need no brokers.
    pub(crate) fn offline_config(&self, application: Option<&Application>) -> Result<StreamsConfig, Failure> {
        let offline = Target {
            // Keep an application's own brokers, because `describe --acls` prints them.
            bootstrap: self
                .bootstrap
                .clone()
                .or_else(|| application.is_none().then(|| "localhost:9092".to_owned())),
            application_id: self.application_id.clone(),
            config: self.config.clone(),
            timeout: self.timeout,
            also_writes: Vec::new(),
            also_reads: Vec::new(),
            also_runs: None,
            reconciles: false,
            rolling_deploys: self.rolling_deploys,
        };
        offline.config(application)
    }

    /// Like [`config`](Self::config), but uses this application id if none is specified.
    fn config_or(&self, application: Option<&Application>, name: Option<&str>) -> Result<StreamsConfig, Failure> {
        let mut given = Properties::new();
        if let Some(file) = &self.config {
            let name = file.display().to_string();
            let contents = std::fs::read(file).map_err(|error| Failure::of(format!("cannot read {name}: {error}")))?;
            given = given.file(&name, &contents).map_err(Failure::of)?;
        }
        // An application's own binary has already read its environment.
        let order = std::env::var(ORDER_VARIABLE).unwrap_or_default();
        if application.is_none() && !order.is_empty() {
            given = given.set("processing.order", &order, ORDER_VARIABLE);
        }
        let defaults = StreamsConfig::new(name.unwrap_or_default(), "");
        let defaults = application.map_or(defaults, |application| application.config.clone());
        for (key, flag, value, default) in [
            (
                "bootstrap.servers",
                "--bootstrap",
                &self.bootstrap,
                &defaults.bootstrap_servers,
            ),
            (
                "application.id",
                "--application-id",
                &self.application_id,
                &defaults.application_id,
            ),
        ] {
            if let Some(value) = value {
                given = given.set(key, value, flag);
            } else if default.is_empty() && given.get(key).is_none() {
                return Err(Failure::of(format!(
                    "{flag} is missing; pass it, or set {key} in the --config file"
                )));
            }
        }
        match application.is_some() && given == Properties::new() {
            // Commands such as `describe` do not need an application's settings to be valid.
            true => Ok(defaults),
            false => defaults.with(&given).map_err(Failure::of),
        }
    }
}

/// Loads a lockfile from a path, or from the instance at this address.
pub(crate) fn lockfile(file: &Path) -> Result<TopologyLock, Failure> {
    if let Some(url) = file
        .to_str()
        .filter(|text| text.starts_with("http://") || text.starts_with("https://"))
    {
        let lock =
            ask_instance(async |security, timeout| streams_http::internal::topology_lock(url, security, timeout).await);
        return lock.map_err(Failure::of);
    }
    let text = std::fs::File::open(file).and_then(read_text);
    let text = text.map_err(|error| Failure::of(format!("cannot read the lockfile {}: {error}", file.display())))?;
    TopologyLock::parse(&text).map_err(|error| Failure::of(format!("{}: {error}", file.display())))
}

/// Runs a request to a running instance, with the token in `INSTANCE_TOKEN` and the authorities in `INSTANCE_TLS_CA`.
pub(crate) fn ask_instance<T>(
    request: impl AsyncFnOnce(&streams_http::Security, std::time::Duration) -> Result<T, streams_http::AskError>,
) -> Result<T, streams_dsl::BoxError> {
    const TIMEOUT: std::time::Duration = std::time::Duration::from_secs(15);
    let mut security = streams_http::Security::default();
    // An argument would be visible in the process list, and applications read `STREAMS_` variables as settings.
    if let Ok(token) = std::env::var("INSTANCE_TOKEN") {
        security = security.bearer_token(&token);
    }
    if let Some(file) = std::env::var_os("INSTANCE_TLS_CA").filter(|file| !file.is_empty()) {
        security = security.authorities(file);
    }
    Ok(streams_core::BlockingRuntime::new()?.block_on(request(&security, TIMEOUT))?)
}
