//! The example `saas-billing` on two instances under SIGKILL, with its export to PostgreSQL.

#[path = "metering/topics.rs"]
mod topics;

use std::time::Duration;

use saas_billing::{offline, sample};
use serde_json::Value;
use streams_dsl::{KafkaStreams, ProcessingOrder, State, StreamsConfig};
use streams_http::StateServer;
use streams_metering::inspect::is_conserved;
use streams_metering::{Account, Alert, Period, Statement, StatementKind, Time};
use streams_outbox::{BlockingDatabase, Database, OutboxError};
use streams_testkit::{ChildApp, Exit, NewRecord, Seeded, is_child_of_test, wait_until};
use streams_tests::postgres::postgres;
use streams_tests::prometheus::get;
use streams_tests::{broker, unique};

use crate::application::LIMIT;
use crate::kills::pause;

const APP: &str = "metering::app";
const PARTITIONS: i32 = 2;

/// Each round writes a backlog, starts both instances, and kills both while they work on it.
#[test]
fn statements_equal_those_of_a_live_run_on_two_instances_under_sigkills() {
    let rounds = std::env::var("STREAMS_CRASH_ROUNDS").map_or(2, |rounds| rounds.parse().unwrap());
    let (kafka, id, state, server) = (broker(), unique("saas"), tempfile::tempdir().unwrap(), postgres());
    let (topic, database) = (|name: &str| format!("{id}.{name}"), server.database("saas"));
    for name in ["usage", "accounts", "statements", "alerts", "rejects", "conflicts"] {
        kafka
            .create_topic(&topic(name), PARTITIONS, &[("retention.ms", "-1")])
            .unwrap();
    }
    let records = sample::records(4, 60 * rounds);
    let live = offline::run(&records, PARTITIONS, Time(1)).unwrap();
    let mut parts = records.chunks(records.len().div_ceil(rounds as usize + 1));
    let mut feed_and_start = || {
        let part = parts.next().unwrap();
        for name in ["usage", "accounts"] {
            let inputs = part.iter().filter(|input| input.topic == name);
            let records = inputs.map(|input| NewRecord::new(&*input.key, &*input.json).at(input.timestamp_ms));
            kafka.produce(&topic(name), records).unwrap();
        }
        ["a", "b"].map(|instance| {
            let app = ChildApp::this_test(APP)
                .unwrap()
                .env("ID", &id)
                .env("DATABASE", &database);
            let app = app.env("KAFKA_BOOTSTRAP", kafka.bootstrap());
            app.env("STATE", state.path().join(instance)).start().unwrap()
        })
    };
    let read = || {
        let offsets = kafka.topics().committed_offsets(&id, &topic("usage"));
        offsets.map_or(0, |offsets| offsets.values().sum::<i64>())
    };
    let mut seeded = Seeded::from_env().unwrap();
    for _ in 0..rounds {
        let (before, running) = (read(), feed_and_start());
        wait_until("a commit of new usage", LIMIT, || Ok(read() > before)).unwrap();
        for mut app in running {
            pause(seeded.duration(&(Duration::ZERO..=Duration::from_millis(300))));
            assert_eq!(app.kill().unwrap(), Exit::Signal(9), "{:#?}", app.lines());
        }
    }

    let mut running = feed_and_start();
    let connection = BlockingDatabase::new(Database::new(&database).unwrap());
    let exported = || {
        let query = "select body::text from statements order by id collate \"C\"";
        let rows = connection.run(async |client| Ok::<_, OutboxError>(client.query(query, &[]).await));
        let rows = rows.unwrap().unwrap_or_default();
        Vec::from_iter(
            rows.iter()
                .map(|row| serde_json::from_str::<Statement>(row.get(0)).unwrap()),
        )
    };
    let done = wait_until("all statements in PostgreSQL", LIMIT, || {
        for app in &mut running {
            assert_eq!(app.exit()?, None, "{:#?}", app.lines());
        }
        Ok(exported().len() >= live.statements.len())
    });
    assert_eq!(exported(), live.statements, "seed {}: {done:?}", seeded.seed());
    assert_eq!(
        kafka.collect(&topic("statements")).unwrap().len(),
        live.statements.len()
    );
    let alerts = kafka.collect(&topic("alerts")).unwrap();
    let mut alerts: Vec<Alert> = alerts.iter().map(|record| record.value_json().unwrap()).collect();
    alerts.sort_by(|a, b| a.id.cmp(&b.id));
    assert_eq!(alerts, live.alerts);

    let addresses = running.each_ref().map(|app| {
        let lines = app.lines();
        lines
            .iter()
            .find_map(|line| Some(line.strip_prefix("HTTP ")?.to_owned()))
            .unwrap()
    });
    let query = |target: &str| {
        // Only the instance that has the key returns it.
        let answers = addresses.iter().map(|address| get(address, target).1);
        let mut rows = answers.filter_map(|body| {
            serde_json::from_str::<Value>(&body)
                .ok()?
                .pointer("/rows/0/value")
                .cloned()
        });
        rows.next()
    };
    let first = live
        .statements
        .iter()
        .find(|statement| statement.kind == StatementKind::Final)
        .unwrap();
    let mut found = None;
    wait_until("the usage of March in a query", LIMIT, || {
        let (customer, start) = (&first.customer, first.start);
        let account = query(&format!("/stores/metering-accounts?key={customer}"));
        let account = account.map(|json| serde_json::from_value::<Account>(json).unwrap());
        let has_usage = |period: &Period| period.quantity("requests").is_positive();
        let account = account.filter(|account| account.periods.last().is_some_and(has_usage));
        found = account.zip(query(&format!("/stores/metering-periods?key={customer}/{start}")));
        Ok(found.is_some())
    })
    .unwrap();
    let (account, period) = found.unwrap();
    let period: Period = serde_json::from_value(period).unwrap();
    assert!(account.balance.is_zero(), "the trial credit is used up: {account:?}");
    assert!(
        period.counts.duplicate > 0 && is_conserved(&period.counts),
        "{period:?}"
    );
}

#[test]
#[ignore = "run by statements_equal_those_of_a_live_run_on_two_instances_under_sigkills"]
fn app() {
    if !is_child_of_test(APP) {
        return;
    }
    let variables = ["ID", "KAFKA_BOOTSTRAP", "STATE", "DATABASE"];
    let [id, bootstrap, state, database] = variables.map(|name| std::env::var(name).unwrap());
    let export = streams_billing::export_statements(&database, &format!("{id}.statements"));
    let topologies = [
        (format!("export-{id}"), export.unwrap()),
        (id.clone(), saas_billing::topology(&format!("{id}.")).unwrap()),
    ];
    let applications = topologies.map(|(id, topology)| {
        let config = StreamsConfig::new(id, &bootstrap).state_dir(&state);
        let config = config.processing_order(ProcessingOrder::EventTime);
        let config = config.property("streams.heartbeat.max.ms", "300").unwrap();
        let streams = KafkaStreams::new(topology, config).unwrap();
        streams.start().unwrap();
        streams
    });
    let server = StateServer::of(&applications[1])
        .listen(([127, 0, 0, 1], 0).into())
        .unwrap();
    println!("HTTP {}", server.address());
    while !applications
        .iter()
        .any(|streams| streams.wait_for(Duration::from_secs(1), State::is_final))
    {}
    panic!("{:?}", applications.map(|streams| streams.error()));
}
