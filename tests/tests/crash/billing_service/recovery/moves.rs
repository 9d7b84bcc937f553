//! A move to another cluster, whose copies of the topics have other offsets.

use streams_testkit::{Mirror, Transaction};

use super::program::plan;
use super::*;

const ALL: [&str; 3] = ["accounts", "statements", "usage"];

fn other_cluster() -> Kafka {
    Kafka::start(KafkaOptions::own_broker().for_busy_host()).unwrap()
}

/// Copies topics with their timestamps, as a mirror does.
fn copy(bill: &Bill<'_>, to: &Kafka, names: &[&str]) {
    for topic in names.iter().map(|name| bill.topic(name)) {
        let records = broker().collect(&topic).unwrap().into_iter().map(|record| {
            let value = record.value.unwrap();
            match record.key {
                Some(key) => NewRecord::new(key, value).at(record.timestamp),
                None => NewRecord::keyless(value).at(record.timestamp),
            }
        });
        to.produce(&topic, records).unwrap();
    }
}

fn switch<'a>(bill: &mut Bill<'a>, to: &'a Kafka) {
    (bill.kafka, bill.disk) = (to, TempDir::new().unwrap());
}

fn end_the_copy(bill: &Bill<'_>) {
    for topic in ["usage", "accounts"].map(|name| bill.topic(name)) {
        bill.kafka
            .topics()
            .replace_configs(&topic, &[APPEND_TIME, ("retention.ms", "-1")])
            .unwrap();
    }
}

/// Uses up two offsets of a topic.
fn shift(bill: &Bill<'_>, name: &str) {
    let transaction = Transaction::begin(bill.kafka.bootstrap(), &unique("shift")).unwrap();
    transaction.send(&bill.topic(name), [NewRecord::keyless("")]).unwrap();
    transaction.abort().unwrap();
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn each_mistake_of_a_move_stops_the_service() {
    let other = other_cluster();
    let (mut bill, cutover) = aged(broker());
    shift(&bill, "usage");
    finish(&bill);
    bill.serve("", &AGED_DUES);
    for (mistake, configs, copied, flags) in [
        ("no-cutover", &[][..], &ALL[..], ""),
        ("new-timestamps", &[APPEND_TIME], &ALL, &cutover),
        ("no-usage-yet", &[], &ALL[..2], &cutover),
    ] {
        switch(&mut bill, &other);
        bill.id = mistake.to_owned();
        bill.create_topics(configs);
        copy(&bill, &other, copied);
        end_the_copy(&bill);
        let before = bill.statements("statements");
        // A supervisor starts it again.
        for _ in 0..2 {
            bill.expect(flags, 1, "Issued statements stand");
        }
        assert_eq!(bill.statements("statements"), before, "{mistake}");
        for name in ALL.into_iter().chain(["rejects"]) {
            other.topics().delete(&bill.topic(name)).unwrap();
        }
    }
    bill.id = "right".to_owned();
    bill.create_topics(&[]);
    copy(&bill, &other, &ALL);
    end_the_copy(&bill);
    bill.serve(&cutover, &AGED_DUES);
    bill.expect("verify", 0, "15 equal, 0 different");
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn bills_and_the_export_continue_on_another_cluster() {
    let (other, server) = (other_cluster(), Postgres::start());
    let (url, (mut bill, _)) = (server.database("bills"), aged(broker()));
    let period = bill.day(400);
    let preview = |fee| json!({"action": "rerate", "id": "p", "period": period, "plan": plan(fee)});
    shift(&bill, "accounts");
    bill.command(preview(21));
    bill.export(&url, "", &AGED_DUES[..14]);
    bill.save("");
    bill.cut_usage(316);
    finish(&bill);

    let topics = ALL.map(|name| bill.topic(name));
    let mut mirror = Mirror::start(broker(), &other, &topics.each_ref().map(String::as_str)).unwrap();
    mirror.catch_up(broker(), &other, 2 * LIMIT).unwrap();
    drop(mirror);
    switch(&mut bill, &other);
    other.create_topic(&bill.topic("rejects"), 1, &[]).unwrap();
    end_the_copy(&bill);
    bill.expect("streams savepoint restore --apply", 0, "");
    bill.expect(
        "reconcile",
        0,
        &format!("MISSING acme/{}/final: 50.00 USD", bill.day(420)),
    );
    bill.command(preview(22));
    bill.export(&url, "", &AGED_DUES);
    let statements = bill.statements("statements");
    let positions = statements.iter().filter_map(|it| it.id.split_once("/preview-"));
    assert_eq!(
        Vec::from_iter(positions.map(|(_, numbers)| numbers.split('-').count())),
        [2, 3]
    );
    bill.expect("verify", 0, "1 equal, 0 different, 0 not verified");
    let events = bill.expect(&format!("explain acme/{}/final", bill.day(420)), 0, "total 50.00");
    assert_eq!(events.matches("tokens-").count(), 15, "{events}");
    bill.expect("streams reprocess --as again", 2, "has replaced another topic");

    // A bad release rejects an event, and bills a later one.
    bill.save("");
    bill.send("tokens", [Time(bill.day(425).0 + 1)], 9);
    bill.send("tokens", [Time(bill.day(434).0 + 1)], 20);
    bill.serve("--horizon-hours 120", &[&AGED_DUES[..], &[20]].concat());
    bill.expect(RESTORE, 0, "");
    bill.expect(&bill.dry_run("", "new correction-2: 9.00 USD"), 0, "Issued 1 ");
    bill.export(&url, "", &[&AGED_DUES[..], &[20, 9]].concat());
    bill.expect(
        &format!("verify --since {}", Time(now_ms())),
        0,
        "1 equal, 0 different, 0 not verified",
    );
}
