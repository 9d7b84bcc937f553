//! The applications of Apache Kafka's system tests. `tests/peers/SmokeDriver.java` configures them through the environment.

pub mod eos;
pub mod ordered;
pub mod relational;
pub mod smoke;

use anyhow::bail;
use benches::{env, extra_properties, log_to_stderr, run, run_all};
use streams_dsl::{StreamsConfig, Topology};

/// A client of one of the tests.
pub(crate) struct Client {
    /// Its application id, unless `APP_ID` gives another.
    pub(crate) id: &'static str,
    pub(crate) topology: Topology,
    /// The settings that the test depends on.
    pub(crate) settings: Vec<(&'static str, &'static str)>,
}

impl Client {
    /// Runs it as the environment orders: `KAFKA_BOOTSTRAP APP_ID GUARANTEE STATE_DIR CLIENT_ID PROTO`, and `EXTRA` for more
    /// settings. `SESSION_MS` is the group's, which the driver sets on the broker.
    ///
    /// # Errors
    /// When the application can't start, fails, or does not close in time.
    pub(crate) fn run(self) -> anyhow::Result<()> {
        log_to_stderr("info");
        let config = self.config(env("APP_ID", self.id))?;
        run(self.topology, config)
    }

    fn config(&self, id: String) -> anyhow::Result<StreamsConfig> {
        let mut properties = vec![
            ("application.id", id),
            ("bootstrap.servers", env("KAFKA_BOOTSTRAP", "127.0.0.1:9092")),
            ("processing.guarantee", env("GUARANTEE", "exactly_once_v2")),
            // Kafka's system tests expect the order of Java.
            ("processing.order", "arrival".to_owned()),
            ("group.protocol", env("PROTO", "streams")),
            ("client.id", env("CLIENT_ID", "client")),
            ("state.dir", env("STATE_DIR", &format!("/tmp/{}-client-state", self.id))),
            ("auto.offset.reset", "earliest".to_owned()),
        ];
        properties.extend(self.settings.iter().map(|(key, value)| (*key, (*value).to_owned())));
        let mut config = StreamsConfig::from_properties(properties)?;
        for (key, value) in extra_properties()? {
            config = config.property(&key, &value)?;
        }
        Ok(config)
    }
}

/// Runs the clients of several tests in one process, by the driver's names: `smoke`, `relational`, `eos`. Each has its own application
/// id, whatever `APP_ID` says; the other orders hold for all. The first that fails ends the process.
///
/// # Errors
/// When there is no such client, or its settings are refused.
pub fn clients(names: &[&str]) -> anyhow::Result<()> {
    log_to_stderr("info");
    let client = |name: &&str| {
        let client = match *name {
            "smoke" => smoke::system_client()?,
            "relational" => relational::system_client()?,
            "ordered" => ordered::system_client()?,
            "eos" => eos::system_client()?,
            other => bail!("there is no client `{other}`"),
        };
        let config = client.config(client.id.to_owned())?;
        Ok((client.id.to_owned(), client.topology, config))
    };
    run_all(names.iter().map(client).collect::<anyhow::Result<_>>()?)
}
