//! An application with `App`'s defaults that sums usage by customer, on one cluster.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use serde::{Deserialize, Serialize};
use streams_app::prelude::*;
use streams_dsl::savepoint::{Progress, Restore, Save, Savepoints};
use streams_dsl::{Optimization, ProcessingGuarantee, ProcessingOrder, TopologyConfig};
use streams_testkit::{ChildApp, Kafka, NewRecord, RunningApp, is_child_of_test, latest_by_key, wait_until};
use streams_tests::unique;
use tempfile::TempDir;

use crate::application::{LIMIT, assert_exits};

const CHILD: &str = "savepoints::site::child";
pub(super) const APPEND_TIME: [(&str, &str); 1] = [("message.timestamp.type", "LogAppendTime")];
pub(super) const PARTITIONS: i32 = 3;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Version {
    Good,
    /// Doubles each amount, and has another store.
    Bad,
    /// Keeps its totals in another format.
    Incompatible,
    AtLeastOnce,
    /// Multiplies by a price from a table that has its source topic as its changelog.
    SourceTable,
    /// The same with a changelog of its own.
    LoggedTable,
    /// Passes the usage through a topic of the user's.
    Through,
}

/// All that a process needs to know.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Spec {
    pub(super) version: Version,
    pub(super) id: String,
    /// The prefix of the user's topics.
    pub(super) name: String,
    pub(super) bootstrap: String,
    pub(super) location: String,
    settings: BTreeMap<String, String>,
}

impl Spec {
    pub(super) fn set(&mut self, setting: &str, value: &str) {
        self.settings.insert(setting.to_owned(), value.to_owned());
    }

    pub(super) fn topic(&self, name: &str) -> String {
        format!("{}.{name}", self.name)
    }

    /// An event's key is its sender, and its value `<customer> <amount>`.
    fn topology(&self) -> Topology {
        let (builder, version) = (StreamsBuilder::new(), self.version);
        let mut usage = builder.stream::<String, String>(&self.topic("usage"));
        if version == Version::Through {
            usage.to(&self.topic("through"));
            usage = builder.stream(&self.topic("through"));
        }
        let mut amounts = usage
            .map(move |_, event| {
                let (customer, amount) = event.split_once(' ').unwrap();
                let factor = if version == Version::Bad { 2 } else { 1 };
                (customer.to_owned(), amount.parse::<i64>().unwrap() * factor)
            })
            .repartition_with(Repartitioned::named("by-customer"));
        if matches!(version, Version::SourceTable | Version::LoggedTable) {
            let prices = builder.table_with::<String, String>(&self.topic("prices"), Consumed::default(), "prices");
            amounts = amounts.join_table(&prices, |_, amount, price| amount * price.parse::<i64>().unwrap());
        }
        if version == Version::Incompatible {
            amounts
                .group_by_key()
                .aggregate(String::new, |_, _, text| text, "totals");
        } else {
            let totals = amounts
                .group_by_key()
                .aggregate(|| 0_i64, |_, amount, sum| sum + amount, "totals");
            totals
                .map_values(|_, sum| sum.to_string())
                .to_stream()
                .to(&self.topic("totals"));
        }
        if version == Version::Bad {
            amounts.group_by_key().count("events");
        }
        let optimization = Optimization {
            reuse_source_topics: version == Version::SourceTable,
            ..Optimization::default()
        };
        builder
            .build_with(&TopologyConfig {
                optimization,
                ..TopologyConfig::default()
            })
            .unwrap()
    }

    fn app(&self) -> App {
        let app = App::new(&self.id, self.topology()).args(streams_app::AppArgs::default());
        app.defaults(|mut config| {
            config.bootstrap_servers.clone_from(&self.bootstrap);
            for (setting, value) in &self.settings {
                config = config.property(setting, value).unwrap();
            }
            match self.version {
                Version::AtLeastOnce => config
                    .processing_guarantee(ProcessingGuarantee::AtLeastOnce)
                    .commit_interval_ms(100),
                Version::Through => config.processing_order(ProcessingOrder::Arrival),
                _ => config,
            }
        })
    }

    pub(super) fn savepoints(&self) -> Savepoints {
        Savepoints::new(streams_snapshots::savepoint_storage(&self.location).unwrap(), &self.id)
    }
}

/// Runs an instance or, with `JOB`, saves, restores or runs a command. It waits for its death at the step in `HANG_AT`.
#[test]
#[ignore = "run by program"]
fn child() {
    if !is_child_of_test(CHILD) {
        return;
    }
    let spec: Spec = serde_json::from_str(&std::env::var("SPEC").unwrap()).unwrap();
    let (savepoints, topology, config) = (spec.savepoints(), spec.topology(), spec.app().config().unwrap());
    let progress = |progress: &Progress| {
        while std::env::var("HANG_AT").is_ok_and(|step| step == progress.step) {
            println!("hanging");
            std::thread::park();
        }
    };
    match std::env::var("JOB").as_deref() {
        Ok("save") => drop(Save::new(&savepoints, &topology, &config).run(progress).unwrap()),
        Ok(line) if line.starts_with("savepoint ") || line == "trial" => {
            let printed = streams_cli::ask(line.split(' '), Some((&config, &topology)));
            println!("{}{}", printed.out, printed.err);
            std::process::exit(printed.exit_code.into());
        }
        Ok(name) => drop(
            Restore::new(&savepoints, name, &topology, &config)
                .replace()
                .apply(progress)
                .unwrap(),
        ),
        Err(_) => {
            let app = spec.app().listen(std::net::SocketAddr::from(([127, 0, 0, 1], 0)));
            if let Err(error) = app.try_run() {
                eprintln!("{error}");
                std::process::exit(error.exit() as i32);
            }
        }
    }
}

#[derive(Clone)]
pub(super) struct Site<'k> {
    pub(super) kafka: &'k Kafka,
    pub(super) spec: Spec,
    folder: Arc<TempDir>,
    /// What each customer is owed for the events so far.
    pub(super) owed: Arc<Mutex<BTreeMap<String, i64>>>,
}

impl<'k> Site<'k> {
    pub(super) fn new(kafka: &'k Kafka, version: Version) -> Self {
        Self::named(kafka, version, &unique("saved"))
    }

    pub(super) fn named(kafka: &'k Kafka, version: Version, name: &str) -> Self {
        let folder = TempDir::new().unwrap();
        let spec = Spec {
            version,
            id: name.to_owned(),
            name: name.to_owned(),
            bootstrap: kafka.bootstrap().to_owned(),
            location: folder.path().join("savepoints").display().to_string(),
            settings: BTreeMap::new(),
        };
        kafka
            .create_topic(&spec.topic("usage"), PARTITIONS, &APPEND_TIME)
            .unwrap();
        kafka.create_topic(&spec.topic("totals"), 1, &[]).unwrap();
        Site {
            kafka,
            spec,
            folder: Arc::new(folder),
            owed: Arc::default(),
        }
    }

    /// Returns the same application on another cluster, which has only its output topic.
    pub(super) fn on<'n>(&self, kafka: &'n Kafka) -> Site<'n> {
        kafka.create_topic(&self.spec.topic("totals"), 1, &[]).unwrap();
        Site {
            kafka,
            spec: Spec {
                bootstrap: kafka.bootstrap().to_owned(),
                ..self.spec.clone()
            },
            folder: Arc::clone(&self.folder),
            owed: Arc::clone(&self.owed),
        }
    }

    pub(super) fn group(&self) -> streams_core::kafka::group::GroupTarget {
        streams_core::kafka::group::GroupTarget::new(self.kafka.bootstrap(), &self.spec.id)
    }

    pub(super) fn with(&self, version: Version) -> Self {
        let mut site = self.clone();
        site.spec.version = version;
        site
    }

    pub(super) fn program(&self, disk: &str) -> ChildApp {
        let program = ChildApp::this_test(CHILD)
            .unwrap()
            .env("SPEC", serde_json::to_string(&self.spec).unwrap());
        program.env("STREAMS_STATE_DIR", self.folder.path().join(disk))
    }

    /// Returns one event for each of these customers, and counts them at this price.
    pub(super) fn events(&self, customers: usize, price: i64) -> Vec<NewRecord> {
        let (mut owed, mut events) = (self.owed.lock().unwrap(), Vec::new());
        for number in 0..customers {
            let sum = owed.entry(format!("c{number}")).or_default();
            let amount = 1 + (*sum + number as i64) % 7;
            *sum += amount * price;
            events.push(NewRecord::new("sender", format!("c{number} {amount}")).partition(number as i32 % PARTITIONS));
        }
        events
    }

    pub(super) fn send(&self) {
        self.kafka
            .produce(&self.spec.topic("usage"), self.events(60, 1))
            .unwrap();
    }

    pub(super) fn totals(&self) -> BTreeMap<String, i64> {
        let totals = latest_by_key(&self.kafka.collect(&self.spec.topic("totals")).unwrap());
        totals
            .into_iter()
            .map(|(customer, sum)| (customer, sum.parse().unwrap()))
            .collect()
    }

    /// Waits until the application has processed all its input, and compares its totals with what is owed.
    #[track_caller]
    pub(super) fn assert_exact(&self, instance: &mut RunningApp) {
        let (owed, usage, topics) = (
            self.owed.lock().unwrap().clone(),
            self.spec.topic("usage"),
            self.kafka.topics(),
        );
        let _ = wait_until("the right totals", LIMIT, || {
            let is_read = topics.committed_offsets(&self.spec.id, &usage)? == topics.end_offsets(&usage)?;
            Ok(instance.exit()?.is_some() || (is_read && self.totals() == owed))
        });
        assert_eq!(self.totals(), owed, "{}", instance.lines().join("\n"));
    }

    /// Runs an instance until its totals are right.
    #[track_caller]
    pub(super) fn run(&self, disk: &str) {
        let mut instance = self.program(disk).start().unwrap();
        self.assert_exact(&mut instance);
        self.stop(instance);
        assert_eq!(self.totals(), *self.owed.lock().unwrap());
    }

    /// Stops an instance, and waits until the group has noticed.
    pub(super) fn stop(&self, mut instance: RunningApp) {
        instance.terminate(LIMIT).unwrap();
        let clients = streams_core::kafka::upgrade::Clients::new(&self.spec.app().config().unwrap(), "test").unwrap();
        wait_until("an empty group", LIMIT, || Ok(clients.group_now().is_ok())).unwrap();
    }

    #[track_caller]
    pub(super) fn assert_cannot_start(&self, reason: &str) {
        let mut instance = self.program("refused").start().unwrap();
        assert_exits(&mut instance, 1, reason);
        self.stop(instance);
    }

    pub(super) fn ask(&self, command: &str) -> streams_cli::Printed {
        let (config, topology) = (self.spec.app().config().unwrap(), self.spec.topology());
        streams_cli::ask(command.split(' '), Some((&config, &topology)))
    }

    /// Runs `streams savepoint`, and returns its output.
    #[track_caller]
    pub(super) fn command(&self, arguments: &str, exit_code: u8, expected: &str) -> String {
        let arguments = ["savepoint", "--location", &self.spec.location]
            .into_iter()
            .chain(arguments.split(' '));
        let printed = streams_cli::ask(
            arguments,
            Some((&self.spec.app().config().unwrap(), &self.spec.topology())),
        );
        let text = printed.out + &printed.err;
        assert!(
            printed.exit_code == exit_code && text.contains(expected),
            "exit code {}: {text}",
            printed.exit_code
        );
        text
    }

    #[track_caller]
    pub(super) fn save(&self) -> String {
        self.command("create", 0, "Saved ");
        self.spec.savepoints().newest().unwrap().name
    }

    /// Replaces a topic by one that has these records, as a mirror of it would.
    pub(super) fn recreate(&self, name: &str, configs: &[(&str, &str)], records: &[streams_testkit::Record]) {
        let topic = self.spec.topic(name);
        self.kafka.topics().delete(&topic).unwrap();
        self.kafka.create_topic(&topic, PARTITIONS, configs).unwrap();
        let copy = |it: &streams_testkit::Record| {
            NewRecord::new(it.key_text(), it.value_text())
                .at(it.timestamp)
                .partition(it.partition)
        };
        self.kafka.produce(&topic, records.iter().map(copy)).unwrap();
    }
}
