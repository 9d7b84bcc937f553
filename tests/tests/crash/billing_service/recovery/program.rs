//! A billing service whose settings change between releases, with one customer.

use std::collections::BTreeMap;
use std::process::ExitCode;

use clap::Parser;
use rdkafka::admin::{AdminClient, AdminOptions};
use rdkafka::{ClientConfig, Offset, TopicPartitionList};
use streams_app::{App, AppArgs, Extension as _};
use streams_billing::Billing;
use streams_core::kafka::upgrade::Clients;
use streams_dsl::{BoxError, DAY, HOUR, OnError, StreamsBuilder, StreamsConfig, partition_for_key};
use streams_metering::inspect::number_of;
use streams_metering::{CloudEvent, Meter, Metering};
use streams_outbox::{BlockingDatabase, Database};
use streams_testkit::is_child_of_test;

use super::*;

const APP: &str = "billing_service::recovery::program::app";

#[derive(Parser)]
struct Flags {
    #[arg(long)]
    prefix: String,
    #[arg(long, default_value = "usage")]
    usage: String,
    #[arg(long, default_value_t = 35 * 24)]
    horizon_hours: u32,
    #[arg(long, default_value_t = 1)]
    grace_hours: u32,
    #[arg(long)]
    new_rules_from: Option<Time>,
    /// Add a meter with this start.
    #[arg(long)]
    calls_from: Option<Time>,
    /// Skip the records that a processor fails on.
    #[arg(long)]
    lenient: bool,
    /// Neither compare statements nor record that, like release 0.1.3.
    #[arg(long)]
    unguarded: bool,
    #[command(flatten)]
    app: AppArgs,
    #[command(flatten)]
    billing: Billing,
}

#[test]
#[ignore = "run by program"]
fn app() {
    if !is_child_of_test(APP) {
        return;
    }
    let flags = Flags::parse_from(std::env::var("WORDS").unwrap().split_whitespace());
    let (builder, topic) = (StreamsBuilder::new(), |name: &str| format!("{}.{name}", flags.prefix));
    let mut metering = Metering::new()
        .meter(Meter::sum("tokens", "n").of_type("tokens"))
        .meter(Meter::level("seats", "n").of_type("seats"))
        .horizon(flags.horizon_hours * HOUR)
        .grace(flags.grace_hours * HOUR)
        // The subscriptions start long ago, so that periods have ended.
        .max_backdating(500 * DAY, Time(0));
    if let Some(date) = flags.new_rules_from {
        metering = metering.new_rules_from(date);
    }
    if let Some(start) = flags.calls_from {
        metering = metering.meter(Meter::count("calls").starting_at(start));
    }
    let metered = metering
        .attach::<CloudEvent>(&builder, &topic(&flags.usage), &topic("accounts"))
        .unwrap();
    metered.statements.to(topic("statements").as_str());
    metered.rejects.to(topic("rejects").as_str());
    let mut app = App::new("bill", builder.build());
    if flags.lenient {
        app = app.defaults(|config| config.processing_exception_handler(OnError::Continue));
    }
    app = app.args(flags.app);
    let exit = if flags.unguarded { app } else { flags.billing.apply(app) }.run();
    std::process::exit((0..=u8::MAX).find(|code| ExitCode::from(*code) == exit).unwrap().into());
}

pub(super) struct Bill<'a> {
    pub(super) kafka: &'a Kafka,
    pub(super) id: String,
    /// The name of the usage topic.
    pub(super) usage: &'static str,
    prefix: String,
    partitions: i32,
    pub(super) disk: TempDir,
    savepoints: TempDir,
    /// The start of the first period. Each has 30 days.
    pub(super) start: Time,
}

impl<'a> Bill<'a> {
    /// Subscribes the customer so long ago that `days` have ended.
    pub(super) fn subscribed(kafka: &'a Kafka, days: i64, fee: i64) -> Self {
        Self::partitioned(kafka, 1, days, fee)
    }

    pub(super) fn partitioned(kafka: &'a Kafka, partitions: i32, days: i64, fee: i64) -> Self {
        let id = unique("bill");
        let bill = Bill {
            kafka,
            prefix: id.clone(),
            partitions,
            usage: "usage",
            id,
            disk: TempDir::new().unwrap(),
            savepoints: TempDir::new().unwrap(),
            start: Time((now_ms() / DAY_MS - days - 1) * DAY_MS),
        };
        bill.create_topics(&[APPEND_TIME]);
        let schedule = Schedule::new(&bill.start.to_string()[..10], "UTC", 30, Unit::Day).unwrap();
        bill.command(json!({"action": "subscribe", "at": bill.start, "schedule": schedule, "plan": plan(fee)}));
        bill
    }

    pub(super) fn create_topics(&self, of_inputs: &[(&str, &str)]) {
        for (name, configs) in [
            ("usage", of_inputs),
            ("accounts", of_inputs),
            ("statements", &[]),
            ("rejects", &[]),
        ] {
            let configs = [configs, &[("retention.ms", "-1")]].concat();
            self.kafka
                .create_topic(&self.topic(name), self.partitions, &configs)
                .unwrap();
        }
    }

    pub(super) fn topic(&self, name: &str) -> String {
        format!("{}.{name}", self.prefix)
    }

    pub(super) fn day(&self, day: i64) -> Time {
        Time(self.start.0 + day * DAY_MS)
    }

    pub(super) fn command(&self, mut command: Value) {
        command["customer"] = json!("acme");
        self.kafka
            .produce(&self.topic("accounts"), [NewRecord::new("acme", command.to_string())])
            .unwrap();
    }

    pub(super) fn cancel(&self, day: i64) {
        self.command(json!({"action": "cancel", "at": self.day(day)}));
    }

    pub(super) fn send(&self, kind: &str, times: impl IntoIterator<Item = Time>, n: i64) {
        let event = |time| event("acme", kind, time, n);
        self.kafka
            .produce(&self.topic("usage"), times.into_iter().map(event))
            .unwrap();
    }

    /// Deletes the usage below an offset, as retention does.
    pub(super) fn cut_usage(&self, offset: i64) {
        let admin: AdminClient<_> = ClientConfig::new()
            .set("bootstrap.servers", self.kafka.bootstrap())
            .create()
            .unwrap();
        let mut offsets = TopicPartitionList::new();
        offsets
            .add_partition_offset(&self.topic("usage"), 0, Offset::Offset(offset))
            .unwrap();
        let runtime = tokio::runtime::Builder::new_current_thread().build().unwrap();
        runtime
            .block_on(admin.delete_records(&offsets, &AdminOptions::new()))
            .unwrap();
    }

    pub(super) fn program(&self, words: &str) -> ChildApp {
        let (id, prefix, servers) = (&self.id, &self.prefix, self.kafka.bootstrap());
        ChildApp::this_test(APP)
            .unwrap()
            .env(
                "WORDS",
                format!("bill --bootstrap {servers} --application-id {id} --prefix {prefix} {words}"),
            )
            .env("STREAMS_STATE_DIR", self.disk.path())
            // As in a generated service. The aged tests save and restore without it.
            .env("STREAMS_PRODUCER_COMPRESSION_TYPE", "zstd")
            .env("TMPDIR", self.disk.path())
            .env("APP_CONNECT_TIMEOUT", "60")
            .env("SAVEPOINT_LOCATION", self.savepoints.path())
    }

    pub(super) fn start(&self, flags: &str) -> RunningApp {
        self.program(flags).start().unwrap()
    }

    /// Starts two instances, each with its own disk.
    pub(super) fn start_two(&self) -> [RunningApp; 2] {
        let second = self
            .program("")
            .env("STREAMS_STATE_DIR", self.disk.path().join("second"));
        [self.start(""), second.start().unwrap()]
    }

    /// Runs the program to its end, and returns its output, which must contain `text`.
    #[track_caller]
    pub(super) fn expect(&self, words: &str, code: i32, text: &str) -> String {
        let mut running = self.start(words);
        let (exit, output) = (running.wait(LIMIT).ok(), running.lines().join("\n"));
        assert!(
            exit == Some(Exit::Code(code)) && output.contains(text),
            "{words}: {exit:?}\n{output}"
        );
        output
    }

    pub(super) fn config(&self) -> StreamsConfig {
        StreamsConfig::new(&self.id, self.kafka.bootstrap())
    }

    pub(super) fn wait_for_empty_group(&self) {
        let clients = Clients::new(&self.config(), "test").unwrap();
        wait_until("an empty group", LIMIT, || Ok(clients.group_now().is_ok())).unwrap();
    }

    /// Waits until the ledger has committed the present. That takes an event for each task, which is of another customer.
    pub(super) fn wait_for_present(&self, running: &mut RunningApp) {
        let time = Time(now_ms());
        let events = (0..self.partitions).map(|task| {
            let mut name = "other".to_owned();
            while partition_for_key(name.as_bytes(), self.partitions) != task {
                name.push('s');
            }
            event(&name, "tokens", Time(time.0 + i64::from(task)), 0)
        });
        self.kafka.produce(&self.topic(self.usage), events).unwrap();
        let inspector = streams_core::kafka::inspect::Inspector::new(&self.config()).unwrap();
        let passed = wait_until("the ledger's watermark", LIMIT, || {
            assert_eq!(running.exit()?, None, "{:#?}", running.lines());
            let mut inputs = inspector.watermarks().unwrap_or_default();
            inputs.retain(|it| it.topic.contains("by-customer") && it.watermark_ms >= Some(time.0 - 1));
            Ok(inputs.len() >= self.partitions as usize)
        });
        passed.unwrap_or_else(|error| panic!("{error}: {:#?}", running.lines()));
    }

    /// Waits until these amounts are invoiced.
    #[track_caller]
    pub(super) fn wait_for_dues(&self, running: &mut RunningApp, dues: &[i64]) {
        let _ = wait_until("the statements", LIMIT, || {
            Ok(running.exit()?.is_some() || self.dues().len() >= dues.len())
        });
        assert_eq!(self.dues(), dues, "{:#?}", running.lines());
    }

    /// Runs the service until these amounts are invoiced and it has reached the present.
    #[track_caller]
    pub(super) fn serve(&self, flags: &str, dues: &[i64]) {
        let mut running = self.start(flags);
        self.wait_for_present(&mut running);
        self.wait_for_dues(&mut running, dues);
        stop(running);
    }

    /// Like [`serve`](Self::serve), but also waits until the database at `url` has the sum of the amounts.
    pub(super) fn export(&self, url: &str, flags: &str, dues: &[i64]) {
        let database = BlockingDatabase::new(Database::new(url).unwrap());
        let mut running = self.program(flags).env("APP_DATABASE", url).start().unwrap();
        self.wait_for_present(&mut running);
        self.wait_for_dues(&mut running, dues);
        let exported = wait_until("the export", LIMIT, || {
            let query = "select sum(due)::bigint from final_statements";
            let row = database.run(async |client| Ok::<_, BoxError>(client.query_one(query, &[]).await?));
            Ok(row.ok().and_then(|row| row.get(0)) == Some(dues.iter().sum::<i64>()))
        });
        exported.unwrap_or_else(|error| panic!("{error}: {:#?}", running.lines()));
        stop(running);
    }

    pub(super) fn statements(&self, topic: &str) -> Vec<Statement> {
        let records = self.kafka.collect(&self.topic(topic)).unwrap();
        records.iter().map(|record| record.value_json().unwrap()).collect()
    }

    /// Returns what a system collects that invoices each id once. No id may have two amounts.
    pub(super) fn dues(&self) -> Vec<i64> {
        let (mut seen, mut dues) = (BTreeMap::new(), Vec::new());
        for Statement { id, total, due, .. } in self.statements("statements") {
            match seen.insert(id.clone(), (total.clone(), due.clone())) {
                Some(first) => assert_eq!(first, (total, due), "{id}"),
                None if number_of(&id).is_some() => dues.push(due.normalized().to_string().parse().unwrap()),
                None => {}
            }
        }
        dues
    }

    /// Returns the command that applies a dry run of `reconcile`, which must print `text`.
    #[track_caller]
    pub(super) fn dry_run(&self, flags: &str, text: &str) -> String {
        let output = self.expect(&format!("{flags} reconcile"), 0, text);
        format!("{flags} reconcile --apply {}", word_after(&output, "--apply "))
    }

    /// Like [`dry_run`](Self::dry_run), after a reset, or a move whose mirror has every statement.
    #[track_caller]
    pub(super) fn dry_run_without_invoices(&self, flags: &str, text: &str) -> String {
        let command = format!("{flags} {}", self.reconcile_without_invoices());
        let output = self.expect(&command, 0, text);
        format!("{command} --apply {}", word_after(&output, "--apply "))
    }

    pub(super) fn reconcile_without_invoices(&self) -> String {
        let file = self.disk.path().join("none.json");
        std::fs::write(&file, "[]").unwrap();
        format!("reconcile --invoiced {}", file.display())
    }

    /// Creates a savepoint, and returns its name.
    pub(super) fn save(&self, flags: &str) -> String {
        let output = self.expect(&format!("{flags} streams savepoint create"), 0, "Saved ");
        word_after(&output, "Saved ").to_owned()
    }
}

pub(super) fn event(customer: &str, kind: &str, time: Time, n: i64) -> NewRecord {
    let event = json!({"specversion": "1.0", "source": "api", "id": format!("{kind}-{time}"), "type": kind,
        "subject": customer, "time": time, "data": {"n": n}});
    NewRecord::keyless(event.to_string())
}

pub(super) fn plan(fee: i64) -> Value {
    let charges =
        [("tokens", 1), ("seats", 5)].map(|(meter, price)| json!({"meter": meter, "price": {"per_unit": price}}));
    json!({"name": "pro", "version": 1, "currency": "USD", "fee": fee, "charges": charges})
}

pub(super) fn stop(mut running: RunningApp) {
    assert!(running.terminate(LIMIT).unwrap().is_success(), "{:#?}", running.lines());
}

#[track_caller]
pub(super) fn expect_contradiction(mut running: RunningApp) {
    let (exit, output) = (running.wait(LIMIT).ok(), running.lines().join("\n"));
    assert!(
        exit == Some(Exit::Code(1)) && output.contains(CONTRADICTION),
        "{exit:?}\n{output}"
    );
}

pub(super) fn word_after<'t>(text: &'t str, start: &str) -> &'t str {
    text.split_once(start)
        .unwrap()
        .1
        .split([' ', ',', '\n'])
        .next()
        .unwrap()
}
