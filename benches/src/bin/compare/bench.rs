//! What all suites share: the options, a work directory, the broker and the programs.

use std::cell::{Cell, OnceCell};
use std::net::Ipv4Addr;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::{Instant, SystemTime, UNIX_EPOCH};
use std::{env, fs};

use anyhow::{Context, Result, ensure};
use benches::raw::{LIMIT_MS, settings};
use streams_core::kafka::admin::{AdminClient, TopicSpec};
use streams_testkit::Proxy;

use crate::Options;
use crate::process::{Process, finish};
use crate::run::Entry;

/// The Java peers, relative to the workspace root.
const PEERS: &str = "tests/peers";
const FLINK_SOURCES: [&str; 6] = [
    "FlinkPeer.java",
    "Billing.java",
    "Keyed.java",
    "Nexmark.java",
    "Progress.java",
    "Sum.java",
];
/// How far event time starts in the past. Brokers reject timestamps in the future.
const HEADROOM_MS: i64 = 12 * 3_600_000;

/// A program that takes the arguments `run MODE APP IN OUT THREADS IN2`.
#[derive(Clone, Debug)]
pub(crate) enum Program {
    Rust(PathBuf),
    /// Kafka Streams, with these JVM options.
    Java(&'static [&'static str]),
    Flink,
}

pub(crate) struct Bench {
    pub(crate) options: Options,
    /// Holds the results and the logs.
    pub(crate) work: PathBuf,
    pub(crate) admin: AdminClient,
    pub(crate) broker: Process,
    /// Another way to the broker, which can add delays.
    pub(crate) proxy: Proxy,
    /// The first event time, which is the same for all inputs.
    pub(crate) start_ms: i64,
    pub(crate) bootstrap: String,
    pub(crate) started: Instant,
    programs: PathBuf,
    java: String,
    flink: OnceCell<String>,
    applications: Cell<u32>,
}

impl Bench {
    /// Compiles the Java peers and starts a broker on the port of `KAFKA_BOOTSTRAP`.
    pub(crate) fn start(options: Options) -> Result<Self> {
        let bootstrap = env::var("KAFKA_BOOTSTRAP").context("run this program with `cargo xtask bench`")?;
        let (_, port) = bootstrap.rsplit_once(':').context("KAFKA_BOOTSTRAP has no port")?;
        let programs = env::current_exe()?.with_file_name("");
        let work = programs.with_file_name("compare");
        remove_directory(&work.join("broker"))?;
        remove_directory(&work.join("state"))?;
        fs::create_dir_all(work.join("state"))?;
        let java = compile(
            PEERS,
            &["StreamsPeer.java", "MeteringPeer.java", "OperatorsPeer.java"],
            &work,
        )?;
        let proxy = Proxy::start()?;
        proxy.lead_to((Ipv4Addr::LOCALHOST, port.parse::<u16>()? + 2).into());
        let script = || {
            let mut bash = Command::new("bash");
            bash.arg(format!("{PEERS}/broker.sh"));
            bash.env("BROKER_PROXY", proxy.address().to_string());
            bash
        };
        let (data, jars) = (work.join("broker"), work.join("libs"));
        let broker = Process::start(script().arg(data).arg(port).arg(jars), &work.join("broker.log"))?;
        finish(script().args(["--wait", port]))?;
        let now_ms = i64::try_from(SystemTime::now().duration_since(UNIX_EPOCH)?.as_millis())?;
        Ok(Bench {
            options,
            work,
            admin: AdminClient::new(settings("ADMIN", &[]))?,
            broker,
            proxy,
            bootstrap,
            start_ms: now_ms - HEADROOM_MS,
            started: Instant::now(),
            programs,
            java,
            flink: OnceCell::new(),
            applications: Cell::new(0),
        })
    }

    /// Returns the entries that `--entries` selects.
    pub(crate) fn chosen(&self, mut entries: Vec<Entry>) -> Result<Vec<Entry>> {
        let names = Vec::from_iter(entries.iter().map(|entry| entry.name));
        entries.retain(|entry| self.options.includes_entry(entry.name));
        ensure!(!entries.is_empty(), "--entries must include one of {names:?}");
        Ok(entries)
    }

    /// Returns the path of another program of this package.
    pub(crate) fn program(&self, name: &str) -> PathBuf {
        self.programs.join(name)
    }

    /// Returns the command that starts `program` for a mode, without its arguments.
    pub(crate) fn command(&self, program: &Program, mode: &str) -> Result<Command> {
        let (classpath, class, options) = match program {
            Program::Rust(path) => return Ok(Command::new(path)),
            Program::Java(options) if mode == "metering" => (&self.java, "MeteringPeer", *options),
            Program::Java(options) if mode == "operators" => (&self.java, "OperatorsPeer", *options),
            Program::Java(options) => (&self.java, "StreamsPeer", *options),
            Program::Flink => (self.flink()?, "FlinkPeer", &["-XX:+UseParallelGC"][..]),
        };
        let mut java = Command::new("java");
        // A compiler thread that exits would take its CPU time with it; see `Process::usage`.
        java.args(["-Xmx1g", "-XX:-UseDynamicNumberOfCompilerThreads"]);
        java.args(options).args(["-cp", classpath, class]);
        Ok(java)
    }

    fn flink(&self) -> Result<&String> {
        if let Some(classpath) = self.flink.get() {
            return Ok(classpath);
        }
        let classpath = compile(&format!("{PEERS}/flink"), &FLINK_SOURCES, &self.work.join("flink"))?;
        Ok(self.flink.get_or_init(|| classpath))
    }

    /// Returns an application id that no other id starts with.
    pub(crate) fn application_id(&self, mode: &str) -> String {
        self.applications.set(self.applications.get() + 1);
        format!("{:03}-{mode}", self.applications.get())
    }

    pub(crate) fn create_topic(&self, name: &str, partitions: i32, configs: &[(&str, &str)]) -> Result<()> {
        let topic = TopicSpec {
            name: name.to_owned(),
            partitions,
            replication_factor: 1,
            configs: Vec::from_iter(
                configs
                    .iter()
                    .map(|(key, value)| ((*key).to_owned(), (*value).to_owned())),
            ),
        };
        for (_, created) in self.admin.create_topics(&[topic], LIMIT_MS)? {
            created?;
        }
        Ok(())
    }

    /// Limits the bytes per second that each client fetches. `None` removes the limit.
    pub(crate) fn limit_fetches(&self, bytes_per_s: Option<u32>) -> Result<()> {
        let mut tool = Command::new("java");
        tool.args(["-Dorg.slf4j.simpleLogger.defaultLogLevel=warn", "-cp", &self.java]);
        tool.args([
            "org.apache.kafka.tools.ConfigCommand",
            "--bootstrap-server",
            &self.bootstrap,
        ]);
        tool.args(["--alter", "--entity-type", "clients", "--entity-default"]);
        match bytes_per_s {
            Some(rate) => tool.args(["--add-config", &format!("consumer_byte_rate={rate}")]),
            None => tool.args(["--delete-config", "consumer_byte_rate"]),
        };
        finish(tool.stdout(Stdio::null()))
    }

    /// Returns the topics whose names start with `prefix`, with their partition counts.
    pub(crate) fn topics(&self, prefix: &str) -> Result<Vec<(String, i32)>> {
        let mut topics = self.admin.list_topics(LIMIT_MS)?;
        topics.retain(|(name, _)| name.starts_with(prefix));
        Ok(topics)
    }
}

/// Downloads the jars of the `pom.xml` in `folder` and compiles `sources`. Returns the classpath.
fn compile(folder: &str, sources: &[&str], to: &Path) -> Result<String> {
    let folder = Path::new(folder);
    ensure!(
        folder.is_dir(),
        "{} is missing; run this in the workspace root",
        folder.display()
    );
    let (jars, classes) = (to.join("libs"), to.join("classes"));
    // The jars of an earlier version would stay on the classpath.
    remove_directory(&jars)?;
    let mut maven = Command::new("mvn");
    // Flink's POMs name other repositories than Central.
    maven.args([
        "-q",
        "-B",
        "--ignore-transitive-repositories",
        "dependency:copy-dependencies",
        "-f",
    ]);
    maven.arg(folder.join("pom.xml"));
    finish(maven.arg(format!("-DoutputDirectory={}", jars.display())))?;
    let classpath = format!("{}:{}/*", classes.display(), jars.display());
    let mut javac = Command::new("javac");
    javac.args(["-proc:none", "-cp", &classpath, "-d"]).arg(&classes);
    finish(javac.args(sources.iter().map(|source| folder.join(source))))?;
    Ok(classpath)
}

/// Removes a directory if it exists.
pub(crate) fn remove_directory(path: &Path) -> Result<()> {
    if path.exists() {
        fs::remove_dir_all(path)?;
    }
    Ok(())
}
