//! An `App` on its own broker. It gets its input in rounds, and each customer's total must be exact after each round.

use std::net::TcpListener;

use clap::{Args as _, CommandFactory as _, FromArgMatches as _};
use rdkafka::ClientConfig;
use rdkafka::admin::{AdminClient, AdminOptions, NewPartitions};
use serde_json::{Value, json};
use streams_app::Extension as _;
use streams_app::{App, AppArgs};
use streams_billing::Billing;
use streams_dsl::prelude::*;
use streams_metering::Time;
use streams_testkit::{
    Aging, Backlog, ChildApp, Kafka, NewRecord, OldMarkers, RunningApp, is_child_of_test, latest_by_key, wait_until,
};
use streams_tests::log_time::{APPEND_TIME, now_ms};
use streams_tests::prometheus::request;
use tempfile::TempDir;

use crate::application::LIMIT;
use crate::compatibility::log_time;
use crate::compatibility::rules::with_new_rules;

const APP: &str = "aged::service::app";
const CUSTOMERS: [&str; 4] = ["c0", "c1", "c2", "c3"];
/// A variable for a billing service that has run on a release.
pub(super) const UPGRADED: &str = "UPGRADED";
const INPUT: &str = "meter-usage";

#[derive(Clone, Copy, Debug, PartialEq, serde::Deserialize)]
pub(super) enum Kind {
    /// Copies the events, and counts them by customer after a repartition.
    Counts,
    CountsWithNewStore,
    CountsInThreePartitions,
    /// Bills one euro for each event.
    Billing,
}

impl Kind {
    fn app(self, id: &str) -> App {
        let app = match self {
            Kind::Billing if std::env::var_os(UPGRADED).is_some() => log_time::app(with_new_rules),
            Kind::Billing => log_time::app(std::convert::identity),
            _ => {
                let builder = StreamsBuilder::new();
                let events = builder.stream::<String, String>(INPUT);
                events.to("meter-copies");
                let partitions = if self == Kind::CountsInThreePartitions { 3 } else { 2 };
                let keyed = events.select_key(|_, customer| customer.clone());
                let grouped = keyed
                    .repartition_with(Repartitioned::named("by-customer").partitions(partitions))
                    .group_by_key();
                let counts = grouped.count("counts").to_stream();
                counts
                    .map_values(|_, count| count.unwrap().to_string())
                    .to("meter-totals");
                if self == Kind::CountsWithNewStore {
                    let _ = grouped.count("new");
                }
                App::new(id, builder.build())
            }
        };
        app.args(AppArgs::default())
            .defaults(|config| config.application_id(id))
    }

    pub(super) fn outputs(self) -> &'static [&'static str] {
        match self {
            Kind::Billing => &[
                "meter-statements",
                "meter-alerts",
                "meter-rejects",
                "meter-conflicts",
                "letters",
            ],
            _ => &["meter-copies", "meter-totals", "letters"],
        }
    }
}

#[test]
#[ignore = "run by start"]
fn app() {
    if is_child_of_test(APP) {
        let [kind, id, address] = ["KIND", "ID", "APP_HTTP"].map(|name| std::env::var(name).unwrap());
        let kind: Kind = serde_json::from_value(json!(kind)).unwrap();
        if let Ok(words) = std::env::var("COMMAND") {
            let matches = Billing::augment_args(AppArgs::command()).get_matches_from(words.split_whitespace());
            let billing = Billing::from_arg_matches(&matches).unwrap();
            let _ = billing.apply(kind.app(&id)).try_run().unwrap();
            return;
        }
        let address: std::net::SocketAddr = address.parse().unwrap();
        let _ = kind.app(&id).listen(address).try_run().unwrap();
    }
}

pub(super) struct Instance {
    app: RunningApp,
    address: String,
}

impl Instance {
    pub(super) fn log(&self) -> String {
        self.app.lines().join("\n")
    }

    pub(super) fn wait_for_log(&mut self, text: &str) {
        let found = self.app.wait_for_line(LIMIT, |line| line.contains(text));
        assert!(found.is_ok(), "no `{text}` in:\n{}", self.log());
    }

    pub(super) fn kill(mut self) {
        self.app.kill().unwrap();
    }

    pub(super) fn stop(mut self) {
        assert!(self.app.terminate(LIMIT).unwrap().is_success(), "{}", self.log());
    }
}

pub(super) struct Service {
    pub(super) kafka: Kafka,
    pub(super) kind: Kind,
    pub(super) id: &'static str,
    /// Each customer's expected total.
    pub(super) total: usize,
    pub(super) disks: TempDir,
    rounds: usize,
    /// The last round's events, which billing receives again and must ignore.
    retries: Vec<NewRecord>,
}

impl Service {
    pub(super) fn new(kind: Kind) -> Self {
        let kafka = super::start_broker();
        kafka.create_topic(INPUT, 2, &[APPEND_TIME]).unwrap();
        for topic in kind.outputs() {
            kafka.create_topic(topic, 2, &[]).unwrap();
        }
        if kind == Kind::Billing {
            kafka.create_topic("meter-accounts", 2, &[APPEND_TIME]).unwrap();
            kafka.produce("meter-accounts", CUSTOMERS.map(subscription)).unwrap();
        }
        Service {
            kafka,
            kind,
            id: "meter",
            total: 0,
            disks: TempDir::new().unwrap(),
            rounds: 0,
            retries: Vec::new(),
        }
    }

    pub(super) fn aged(kind: Kind, markers: OldMarkers) -> Self {
        let mut service = Service::new(kind);
        service.run_and_age(service.program(), markers);
        service
    }

    /// Runs two rounds on the disk `a`, so that the cleaner has rows to remove.
    pub(super) fn run_and_age(&mut self, program: ChildApp, markers: OldMarkers) {
        let mut instance = self.start(program, "a");
        self.round(&mut instance);
        self.round(&mut instance);
        instance.stop();
        self.age(markers);
    }

    pub(super) fn age(&self, markers: OldMarkers) {
        let aging = Aging::default()
            .markers(markers)
            .compact(super::compacted_topics(&self.kafka));
        aging
            .cut([INPUT])
            .cut(self.kind.outputs().iter().copied())
            .apply(&self.kafka)
            .unwrap();
    }

    pub(super) fn add_partition(&self) {
        let mut config = ClientConfig::new();
        let admin: AdminClient<_> = config
            .set("bootstrap.servers", self.kafka.bootstrap())
            .create()
            .unwrap();
        let runtime = tokio::runtime::Builder::new_current_thread().build().unwrap();
        runtime
            .block_on(admin.create_partitions([&NewPartitions::new(INPUT, 3)], &AdminOptions::new()))
            .unwrap();
        let exists = || Ok(self.kafka.topics().end_offsets(INPUT).is_ok_and(|ends| ends.len() == 3));
        wait_until("the new partition", LIMIT, exists).unwrap();
    }

    /// Runs `reconcile`, which writes back the statements that retention has removed.
    pub(super) fn reconcile(&self) {
        let run = |words: &str| self.start(self.program().env("COMMAND", format!("billing {words}")), "reconcile");
        let invoiced = self.disks.path().join("invoiced.json");
        std::fs::write(&invoiced, "[]").unwrap();
        let mut dry_run = run(&format!("reconcile --invoiced {}", invoiced.display()));
        dry_run.wait_for_log("reconcile --apply");
        let log = dry_run.log();
        let apply = log.lines().find(|line| line.contains("reconcile --apply")).unwrap();
        run(apply).wait_for_log("Issued 0 correction(s)");
    }

    pub(super) fn program(&self) -> ChildApp {
        ChildApp::this_test(APP)
            .unwrap()
            .env("KIND", format!("{:?}", self.kind))
            .env("ID", self.id)
    }

    pub(super) fn start(&self, program: ChildApp, disk: &str) -> Instance {
        let address = TcpListener::bind("127.0.0.1:0")
            .unwrap()
            .local_addr()
            .unwrap()
            .to_string();
        let program = program
            .env("STREAMS_BOOTSTRAP_SERVERS", self.kafka.bootstrap())
            .env("STREAMS_STATE_DIR", self.disks.path().join(disk))
            .env("APP_CONNECT_TIMEOUT", "60")
            .env("APP_HTTP", &address);
        Instance {
            app: program.start().unwrap(),
            address,
        }
    }

    /// Runs an instance for one round.
    pub(super) fn run_round(&mut self, disk: &str) {
        let mut instance = self.start(self.program(), disk);
        self.round(&mut instance);
        instance.stop();
    }

    /// Sends an event of each customer to each partition.
    pub(super) fn send(&mut self) {
        self.rounds += 1;
        let mut events = Vec::new();
        for partition in 0..self.kafka.topics().partitions(INPUT).unwrap() {
            self.total += 1;
            events.extend(CUSTOMERS.map(|customer| self.event(customer, partition)));
        }
        self.kafka
            .produce(INPUT, self.retries.drain(..).chain(events.clone()))
            .unwrap();
        if self.kind == Kind::Billing {
            self.retries = events;
        }
    }

    /// Sends events, and waits until all are processed and the totals are exact.
    pub(super) fn round(&mut self, instance: &mut Instance) {
        self.send();
        let mut totals = [None; 4];
        let exact = wait_until("exact totals", LIMIT, || {
            assert_eq!(instance.app.exit()?, None, "{}", instance.log());
            if matches!(self.backlog(), Ok(0)) {
                totals = self.totals(instance);
            }
            Ok(totals == [Some(self.total); 4])
        });
        assert!(
            exact.is_ok(),
            "{totals:?} instead of {}:\n{}",
            self.total,
            instance.log()
        );
    }

    fn event(&self, customer: &str, partition: i32) -> NewRecord {
        let id = format!("{customer}-{}-{partition}", self.rounds);
        let value = if self.kind == Kind::Billing {
            let event = json!({"specversion": "1.0", "source": "test", "id": id, "type": "completion", "subject": customer,
                "time": Time(now_ms()), "data": {"model": "large", "tokens": 1}});
            event.to_string()
        } else {
            customer.to_owned()
        };
        NewRecord::new(id, value).partition(partition)
    }

    fn backlog(&self) -> streams_testkit::Result<i64> {
        let mut topics = self.kafka.topics().list()?;
        topics.retain(|topic| topic == INPUT || (topic.starts_with(self.id) && topic.ends_with("-repartition")));
        Backlog::open(self.kafka.bootstrap(), self.id, topics)?.remaining()
    }

    fn totals(&self, instance: &Instance) -> [Option<usize>; 4] {
        if self.kind == Kind::Billing {
            return CUSTOMERS.map(|customer| billed(instance, customer));
        }
        let counts = latest_by_key(&self.kafka.collect("meter-totals").unwrap());
        CUSTOMERS.map(|customer| counts.get(customer)?.parse().ok())
    }

    /// Runs a `streams` command as the application's binary does. It must exit with `code` and print `text`.
    pub(super) fn command(&self, words: &str, code: u8, text: &str) {
        let app = self.kind.app(self.id);
        let config = app
            .config()
            .unwrap()
            .bootstrap_servers(self.kafka.bootstrap())
            .state_dir(self.disks.path().join("a"));
        let printed = streams_cli::ask(words.split(' '), Some((&config, app.topology().unwrap())));
        let output = printed.out + &printed.err;
        assert!(
            printed.exit_code == code && output.contains(text),
            "{words}: exit code {}\n{output}",
            printed.exit_code
        );
    }
}

fn subscription(customer: &str) -> NewRecord {
    let charges = ["tokens", "calls"].map(|meter| json!({"meter": meter, "price": {"per_unit": "0.5"}}));
    let command = json!({
        "customer": customer, "action": "subscribe", "at": Time(now_ms() - 69 * 86_400_000),
        "schedule": {"anchor": "2025-01-01", "zone": "UTC", "unit": "month"},
        "plan": {"name": "plain", "version": 1, "currency": "EUR", "charges": charges},
    });
    NewRecord::new(customer, command.to_string())
}

/// Returns the euros of all periods.
fn billed(instance: &Instance, customer: &str) -> Option<usize> {
    let (_, body) = request(
        &instance.address,
        &format!("GET /billing/customers/{customer}/bill"),
        "",
        "",
    )
    .ok()?;
    let bill: Value = serde_json::from_str(&body).ok()?;
    let mut euros = 0;
    for period in bill["periods"].as_array()? {
        euros += period["total"]
            .as_str()?
            .trim_end_matches(".00")
            .parse::<usize>()
            .ok()?;
    }
    Some(euros)
}
