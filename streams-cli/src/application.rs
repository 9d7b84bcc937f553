//! The application that a command is about: the one it lies in, or one that the arguments name.

use std::path::{Path, PathBuf};

use streams_dsl::inspect::Inspector;
use streams_dsl::lock::TopologyLock;
use streams_dsl::{StreamsConfig, Topology};

use crate::report::Failure;

/// An application that has the commands in its own binary.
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

    /// What of its topology outlives the program.
    pub(crate) fn lock(&self) -> Result<TopologyLock, Failure> {
        TopologyLock::of(&self.topology).map_err(Failure::of)
    }
}

/// What a command needs that works with the topology itself.
pub(crate) fn own<'a>(application: Option<&'a Application>, command: &str) -> Result<&'a Application, Failure> {
    application.ok_or_else(|| {
        Failure::of(format!(
            "`{command}` needs the topology: run it by the application's own binary, which takes the commands in by one line \
             (streams_cli::commands)"
        ))
    })
}

/// Which application, and how its brokers are reached. All of it is known inside an application's own binary.
#[derive(Debug, clap::Args)]
pub(crate) struct Target {
    /// Brokers, host:port, several separated by commas
    #[arg(long, global = true, value_name = "SERVERS", env = "STREAMS_BOOTSTRAP_SERVERS")]
    bootstrap: Option<String>,
    /// application.id, which is the group's id too
    #[arg(long, global = true, value_name = "ID", env = "STREAMS_APPLICATION_ID")]
    application_id: Option<String>,
    /// The application's settings, a file of `key=value` lines with Kafka's names: security, for example
    #[arg(long, global = true, value_name = "FILE")]
    config: Option<PathBuf>,
    /// How long the brokers may take to answer a question, seconds
    #[arg(long, global = true, value_name = "SECONDS", default_value_t = 15)]
    timeout: u64,
}

/// The name of who looks at topics and is no application.
const NOBODY: &str = "streams-cli";

impl Target {
    /// For questions about the application.
    pub(crate) fn inspector(&self, application: Option<&Application>) -> Result<Inspector, Failure> {
        self.asking(&self.config(application)?)
    }

    /// For questions about topics and transactions, which need no application.
    pub(crate) fn topic_inspector(&self, application: Option<&Application>) -> Result<Inspector, Failure> {
        self.asking(&self.config_or(application, Some(NOBODY))?)
    }

    fn asking(&self, config: &StreamsConfig) -> Result<Inspector, Failure> {
        let inspector = Inspector::new(config).map_err(Failure::of)?;
        Ok(inspector.within_ms(self.timeout.saturating_mul(1_000)))
    }

    /// The settings of the application, those of the arguments before those of the file.
    pub(crate) fn config(&self, application: Option<&Application>) -> Result<StreamsConfig, Failure> {
        self.config_or(application, None)
    }

    /// The settings, for what lies on this machine: no brokers are needed.
    pub(crate) fn offline_config(&self, application: Option<&Application>) -> Result<StreamsConfig, Failure> {
        let offline = Target {
            // An application's own brokers stay: `describe --acls` prints them.
            bootstrap: self
                .bootstrap
                .clone()
                .or_else(|| application.is_none().then(|| "localhost:9092".to_owned())),
            application_id: self.application_id.clone(),
            config: self.config.clone(),
            timeout: self.timeout,
        };
        offline.config(application)
    }

    /// As [`config`](Self::config), for an application of this name where none is told.
    fn config_or(&self, application: Option<&Application>, name: Option<&str>) -> Result<StreamsConfig, Failure> {
        let mut given = match &self.config {
            Some(file) => properties(file)?,
            None => Vec::new(),
        };
        let told = [
            ("bootstrap.servers", &self.bootstrap),
            ("application.id", &self.application_id),
        ];
        for (key, value) in told {
            if let Some(value) = value {
                given.retain(|(known, _)| known != key);
                given.push((key.to_owned(), value.clone()));
            }
        }
        if let Some(application) = application {
            let config = application.config.clone();
            let with = |config: StreamsConfig, (key, value): (String, String)| config.property(&key, &value);
            return given.into_iter().try_fold(config, with).map_err(Failure::of);
        }
        if let Some(name) = name.filter(|_| !given.iter().any(|(known, _)| known == "application.id")) {
            given.push(("application.id".to_owned(), name.to_owned()));
        }
        for (key, argument) in [
            ("bootstrap.servers", "--bootstrap"),
            ("application.id", "--application-id"),
        ] {
            if !given.iter().any(|(known, _)| known == key) {
                return Err(Failure::of(format!(
                    "{argument} is missing, or {key} in the file of --config"
                )));
            }
        }
        StreamsConfig::from_properties(given).map_err(Failure::of)
    }
}

/// Java's file of properties, as far as settings need it: no escapes, no lines that go on.
fn properties(file: &Path) -> Result<Vec<(String, String)>, Failure> {
    let text = read(file)?;
    let lines = text.lines().map(str::trim).zip(1..);
    let lines = lines.filter(|(line, _)| !line.is_empty() && !line.starts_with(['#', '!']));
    let split = |(line, number): (&str, usize)| match line.split_once('=') {
        Some((key, value)) => Ok((key.trim().to_owned(), value.trim().to_owned())),
        // Not its text, which may be a part of a password or of a key.
        None => Err(Failure::of(format!(
            "{}: line {number} is not key=value",
            file.display()
        ))),
    };
    lines.map(split).collect()
}

/// A lockfile, or that of the instance with this address.
pub(crate) fn lockfile(file: &Path) -> Result<TopologyLock, Failure> {
    if let Some(url) = file
        .to_str()
        .filter(|text| text.starts_with("http://") || text.starts_with("https://"))
    {
        return lock_of_instance(url);
    }
    let text = std::fs::read_to_string(file);
    let text = text.map_err(|error| Failure::of(format!("cannot read the lockfile {}: {error}", file.display())))?;
    TopologyLock::parse(&text).map_err(|error| Failure::of(format!("{}: {error}", file.display())))
}

fn lock_of_instance(url: &str) -> Result<TopologyLock, Failure> {
    const LIMIT: std::time::Duration = std::time::Duration::from_secs(15);
    let mut security = streams_http::Security::default();
    // No argument, which others could read in the list of processes; no `STREAMS_`, which applications read as settings.
    if let Ok(token) = std::env::var("INSTANCE_TOKEN") {
        security = security.bearer_token(&token);
    }
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    let asked = streams_http::topology_lock(url, &security, LIMIT);
    runtime.map_err(Failure::of)?.block_on(asked).map_err(Failure::of)
}

fn read(file: &Path) -> Result<String, Failure> {
    std::fs::read_to_string(file).map_err(|error| Failure::of(format!("{}: {error}", file.display())))
}
