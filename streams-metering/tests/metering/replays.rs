//! Replays against statements that were already issued.

use std::collections::BTreeMap;

use serde_json::{Value, json};
use streams_core::test_driver::broker_of;
use streams_dsl::prelude::*;
use streams_metering::inspect::{self, ACCOUNTS_STORE, Approval, Issued, Pipeline, Remembered, number_of};
use streams_metering::*;

use crate::harness::*;

const DAY_MS: i64 = 86_400_000;
const CUSTOMERS: [&str; 3] = ["acme", "bolt", "core"];

#[derive(Clone, Copy, Debug)]
enum Release {
    Good,
    ShortHorizon,
    LongGrace,
    /// Bills 1 for each event, whatever its units.
    Counting,
    /// Reads no commands, and so has no periods.
    WithoutAccounts,
}

impl Release {
    fn topology(self) -> Topology {
        let summing = Metering::new().meter(Meter::sum("units", "units"));
        let metering = match self {
            Release::Good | Release::WithoutAccounts => summing,
            Release::ShortHorizon => summing.horizon(35 * HOUR),
            Release::LongGrace => summing.grace(20 * DAY),
            Release::Counting => Metering::new().meter(Meter::count("units")),
        };
        topology(metering).with_time_settings(&config())
    }
}

fn config() -> StreamsConfig {
    StreamsConfig::new("billing", "localhost:9092").processing_order(ProcessingOrder::LogTime)
}

struct Input {
    written: Time,
    topic: &'static str,
    value: Value,
}

/// The topics, which outlive each run.
#[derive(Default)]
struct Cluster {
    inputs: Vec<Input>,
    statements: Vec<(Statement, Time)>,
    approvals: BTreeMap<String, Approval>,
    now: Time,
}

impl Cluster {
    fn write(&mut self, written: Time, topic: &'static str, value: Value) {
        self.inputs.push(Input { written, topic, value });
        self.inputs.sort_by_key(|input| input.written);
    }

    fn feed(&self, service: &mut Service, release: Release, from: Time, until: Time) -> Result<(), String> {
        let driver = &mut service.driver;
        for Input { written, topic, value } in &self.inputs {
            let is_read = *topic == "usage" || !matches!(release, Release::WithoutAccounts);
            if is_read && (from..until).contains(written) {
                let value = value.to_string();
                let piped = driver.pipe(topic, None, Some(value.as_bytes()), written.0, Headers::empty());
                piped.map_err(|error| error.to_string())?;
            }
        }
        let passed = driver.advance_wall_clock_ms(until.0 - driver.now_ms());
        passed.map_err(|error| error.to_string())
    }

    /// Returns the state of a savepoint, or with the time 0 that after a reset.
    fn restore(&self, release: Release, saved: Time) -> Service {
        let mut service = Service::configured(release.topology(), &config(), 2, |_| {});
        self.feed(&mut service, release, Time(0), saved).unwrap();
        service.read::<Statement>("statements");
        service
    }

    /// Starts the service from a savepoint, and lets it run until `until`.
    fn run(&mut self, release: Release, saved: Time, until: Time) -> Result<Service, String> {
        let (mut service, topology) = (self.restore(release, saved), release.topology());
        let mut issued = Issued::new("billing", self.now, self.approvals.values().cloned());
        for (statement, time) in &self.statements {
            issued.add(statement.clone(), *time);
        }
        Pipeline::of(&topology).unwrap().compare_with(issued);
        service.driver.restart_with(topology).unwrap();
        // A restart in the middle must continue the comparison.
        let middle = Time(saved.0.max(self.now.0 - 20 * DAY_MS));
        let result = self.feed(&mut service, release, saved, middle).and_then(|()| {
            service.driver.restart().unwrap();
            self.feed(&mut service, release, middle, until)
        });
        while let Some(record) = service.driver.read_record("statements") {
            let statement = serde_json::from_slice(&record.value.unwrap()).unwrap();
            self.statements.push((statement, Time(record.timestamp_ms)));
        }
        self.now = until;
        result.map(|()| service)
    }

    /// Does what `reconcile --apply` does.
    fn reconcile(&mut self, release: Release, saved: Time) {
        let mut service = self.restore(release, saved);
        let before = CUSTOMERS.map(|customer| {
            let row = service
                .driver
                .key_value::<String, Account>(ACCOUNTS_STORE, &customer.to_owned());
            match row.unwrap() {
                Some(_) => service.inspect(customer, |account| inspect::remembered(account).unwrap()),
                None => Remembered::default(),
            }
        });
        self.feed(&mut service, release, saved, self.now).unwrap();
        let (replayed, until) = (service.read::<Statement>("statements"), Time(self.now.0 - 1_001));
        for (customer, before) in CUSTOMERS.into_iter().zip(before) {
            let is_own = |statement: &&Statement| statement.customer == customer;
            let issued = Vec::from_iter(self.statements.iter().map(|it| &it.0).filter(is_own).cloned());
            let replayed = Vec::from_iter(replayed.iter().filter(is_own).cloned());
            for found in inspect::settle(&issued, &self.approvals, &before, &replayed, until) {
                let new = found.missing.into_iter().chain(found.corrections);
                self.statements.extend(new.map(|statement| (statement, until)));
                self.approvals.extend(found.approval.map(|it| (found.period, it)));
            }
        }
    }

    /// Returns what a system has that invoices each id once. No id may have two amounts.
    fn invoiced(&self) -> Vec<&Statement> {
        let (mut seen, mut invoiced) = (BTreeMap::new(), Vec::new());
        for (statement, _) in &self.statements {
            let amounts = (&statement.total, &statement.due);
            match seen.insert(&statement.id, amounts) {
                Some(first) => assert_eq!(first, amounts, "{}", statement.id),
                None => invoiced.extend(number_of(&statement.id).map(|_| statement)),
            }
        }
        invoiced
    }

    fn dues(&self) -> Vec<String> {
        self.invoiced().iter().map(|it| it.due.to_string()).collect()
    }
}

fn subscription() -> Value {
    subscribe("01-01", plan(json!({"per_unit": 1}), json!({"fee": 20})))
}

/// A release has rejected an event for 9, which was three days late.
fn after_a_bad_release(event: &str, written: &str, now: &str) -> Cluster {
    let mut cluster = Cluster::default();
    cluster.write(time("01-01"), "accounts", subscription());
    cluster.write(time(written), "usage", units("late", event, 9));
    cluster.run(Release::ShortHorizon, Time(0), time(now)).unwrap();
    cluster
}

#[test]
fn a_difference_stops_the_replay_and_becomes_a_correction() {
    let mut cluster = after_a_bad_release("01-10", "01-13", "02-02");
    let error = cluster.run(Release::Good, Time(0), time("02-03")).err().unwrap();
    assert!(
        error.contains("for 20.00 USD (20.00 due), but this replay gives 29.00"),
        "{error}"
    );
    assert_eq!(cluster.dues(), ["20.00"]);

    cluster.reconcile(Release::Good, Time(0));
    cluster.write(time("02-05"), "usage", units("later", "01-20", 2));
    let mut service = cluster.run(Release::Good, Time(0), time("02-06")).unwrap();
    assert_eq!(cluster.dues(), ["20.00", "9.00", "2.00"]);
    let issued = Vec::from_iter(cluster.invoiced().into_iter().cloned());
    assert_eq!(service.statements(), issued);
    service.inspect("acme", |account| {
        assert!(account.statements(&[], 9).unwrap().0.iter().rev().eq(&issued));
        for (number, value) in [(1, "9"), (2, "2")] {
            let lines = account.explain(&issued[number], &issued[..number], &|_| true).unwrap();
            let values = Vec::from_iter(lines[0].events.iter().map(|event| &event.value));
            assert!(lines[0].is_consistent && values == [value], "{lines:?}");
        }
    });

    let mut text = format!(
        "{} {}\n",
        inspect::APPROVAL_HEADER,
        inspect::APPROVAL_VERSION.escape_ascii()
    );
    text += &serde_json::to_string(cluster.approvals.values().next().unwrap()).unwrap();
    let rows = service
        .driver
        .key_values::<Vec<u8>, Vec<u8>>("metering-ledger")
        .unwrap();
    for (key, row) in rows.iter().filter(|(key, _)| key[5] == b'j') {
        text += &format!("\n{} => {}\n", key.escape_ascii(), row.value.escape_ascii());
    }
    expect_test::expect_file!["approval-1.txt"].assert_eq(&text);
}

#[test]
fn a_new_correction_before_issued_statements_stops_the_replay() {
    let mut cluster = after_a_bad_release("01-31", "02-03", "03-02");
    let error = cluster.run(Release::Good, Time(0), time("03-03")).err().unwrap();
    assert!(error.contains("correction-1\" for 9.00"), "{error}");
    assert_eq!(cluster.dues(), ["20.00", "20.00"]);
}

#[test]
fn an_approval_does_not_cover_another_sum() {
    let mut cluster = after_a_bad_release("01-10", "01-13", "02-02");
    cluster.reconcile(Release::Good, Time(0));
    let error = cluster.run(Release::Counting, Time(0), time("02-03")).err().unwrap();
    assert!(
        error.contains("reconciled at 29.00") && error.contains("gives 21.00"),
        "{error}"
    );
}

#[test]
fn a_correction_that_a_mirror_has_lost_is_issued_again() {
    let mut cluster = after_a_bad_release("01-10", "01-13", "02-02");
    cluster.reconcile(Release::Good, Time(0));
    cluster.statements.pop();
    assert!(cluster.run(Release::Good, Time(0), time("02-03")).is_err());
    cluster.reconcile(Release::Good, Time(0));
    cluster.run(Release::Good, Time(0), time("02-04")).unwrap();
    assert_eq!(cluster.dues(), ["20.00", "9.00"]);
}

#[test]
fn unknown_customers_keep_a_ledger_behind_for_a_day() {
    for (until, mark) in [("02-02T12:00", 0), ("02-04", 1)] {
        let mut cluster = after_a_bad_release("01-10", "01-13", "02-02");
        cluster.inputs.clear();
        for customer in CUSTOMERS.into_iter().skip(1).chain(["dune", "echo"]) {
            cluster.write(
                time("02-02"),
                "accounts",
                with(subscribe("02-02", per_unit("1")), json!({"customer": customer})),
            );
        }
        let service = cluster.run(Release::Good, Time(0), time(until)).unwrap();
        let at = streams_dsl::TopicPartition::new(
            "billing-metering-by-customer-repartition",
            streams_dsl::partition_for_key(b"acme", 2),
        );
        let (_, metadata) = broker_of(&service.driver).committed(&at).unwrap();
        assert_eq!(
            streams_core::codec::CommitMetadata::decode(metadata).unwrap().entries[inspect::COMPARED],
            mark
        );
    }
}

/// Writes four months of usage, and returns what each customer owes for five.
fn random_input(cluster: &mut Cluster, random: &mut fastrand::Rng) -> [i64; 3] {
    let start = time("01-01");
    CUSTOMERS.map(|customer| {
        let (grant, mut cost) = (random.i64(0..150), 5 * 20);
        cluster.write(start, "accounts", with(subscription(), json!({"customer": customer})));
        let command = json!({"customer": customer, "action": "grant", "id": "g", "amount": grant, "starts": start});
        cluster.write(start, "accounts", command);
        for id in 0..random.usize(0..8) {
            let (at, amount) = (Time(start.0 + random.i64(0..120 * DAY_MS)), random.i64(0..20));
            let event = units(&format!("{customer}-{id}"), &at.to_string(), amount);
            let event = with(event, json!({"subject": customer}));
            let written = Time(at.0 + random.i64(0..2) * random.i64(0..20 * DAY_MS));
            if random.u8(0..4) == 0 {
                let voided = Time(written.0 + random.i64(1..14 * DAY_MS));
                cluster.write(voided, "usage", correction("void", voided, &event, None));
            } else {
                cost += amount;
            }
            cluster.write(written, "usage", event);
        }
        (cost - grant).max(0)
    })
}

#[test]
fn customers_pay_what_they_owe_after_any_replays() {
    use Release::*;
    let seeds = std::env::var("REPLAY_SEEDS").map_or(6, |seeds| seeds.parse().unwrap());
    let mut stops = 0;
    for seed in 0..seeds {
        let (mut random, mut cluster) = (fastrand::Rng::with_seed(seed), Cluster::default());
        let owed = random_input(&mut cluster, &mut random);
        cluster.now = time("01-02");
        for round in 0..4 {
            let release = random.choice([Good, ShortHorizon, LongGrace, Counting, WithoutAccounts]);
            let release = release.filter(|_| round < 3).unwrap_or(Good);
            let saved = Time(random.i64(0..2) * random.i64(time("01-01").0..cluster.now.0));
            let has_stopped = cluster.run(release, saved, cluster.now).is_err();
            stops += u32::from(has_stopped);
            // Without a stop, a statement can still be missing on either side.
            cluster.reconcile(release, saved);
            let until = match round {
                3 => time("06-25"),
                _ => Time(cluster.now.0 + random.i64(10 * DAY_MS..55 * DAY_MS)),
            };
            let error = cluster.run(release, saved, until).err();
            assert_eq!(error, None, "seed {seed}, round {round}, {release:?} from {saved}");
        }
        let count = cluster.invoiced().len();
        assert_eq!(cluster.run(Good, Time(0), time("06-26")).err(), None, "seed {seed}");
        let invoiced = cluster.invoiced();
        assert_eq!(invoiced.len(), count, "seed {seed}");
        for (customer, owed) in CUSTOMERS.into_iter().zip(owed) {
            let own = invoiced.iter().filter(|statement| statement.customer == customer);
            let paid: Decimal = own.map(|statement| &statement.due).sum();
            assert_eq!(paid, owed.into(), "seed {seed}, {customer}");
        }
    }
    assert!(stops > 0);
}
