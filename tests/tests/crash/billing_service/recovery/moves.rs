//! A move to another cluster, whose copies of the topics have other offsets.

use streams_testkit::{Mirror, Transaction};

use super::program::plan;
use super::*;

pub(super) const ALL: [&str; 3] = ["accounts", "statements", "usage"];

pub(super) fn other_cluster() -> Kafka {
    Kafka::start(KafkaOptions::own_broker().for_busy_host()).unwrap()
}

/// Copies topics with their timestamps, as a mirror does.
pub(super) fn copy(bill: &Bill<'_>, to: &Kafka, names: &[&str]) {
    for topic in names.iter().map(|name| bill.topic(name)) {
        let records = broker().collect(&topic).unwrap().into_iter().map(copy_of);
        to.produce(&topic, records).unwrap();
    }
}

fn copy_of(record: streams_testkit::Record) -> NewRecord {
    let value = record.value.unwrap();
    match record.key {
        Some(key) => NewRecord::new(key, value).at(record.timestamp),
        None => NewRecord::keyless(value).at(record.timestamp),
    }
}

pub(super) fn switch<'a>(bill: &mut Bill<'a>, to: &'a Kafka) {
    (bill.kafka, bill.disk) = (to, TempDir::new().unwrap());
}

pub(super) fn end_the_copy(bill: &Bill<'_>) {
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
        bill.expect(flags, 3, "reconcile --invoiced FILE");
        // With the offsets of a reset, the service starts, and compares the statements itself.
        bill.expect(&format!("{flags} streams reset --apply"), 0, "Done");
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
    bill.expect(
        &bill.dry_run_without_invoices(&cutover, ""),
        0,
        "Issued 0 correction(s) and 0 missing",
    );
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
    let missing = format!("MISSING acme/{}/final: 50.00 USD", bill.day(420));
    bill.expect(&bill.dry_run_without_invoices("", &missing), 0, "Start the service");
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

/// Invoices 50, and loses the cluster before that statement and an event for 5 are mirrored. Returns the invoiced statements' file.
fn lose_a_statement(other: &Kafka) -> (Bill<'_>, String) {
    let mut bill = Bill::subscribed(broker(), 10, 60);
    bill.send("tokens", [bill.day(1)], 25);
    bill.serve("", &[]);
    bill.save("");
    bill.kafka = other;
    bill.create_topics(&[]);
    copy(&bill, other, &["usage"]);
    bill.kafka = broker();
    bill.send("tokens", [bill.day(2)], 5);
    bill.cancel(10);
    bill.serve("", &[50]);
    copy(&bill, other, &["accounts"]);
    let lines = Vec::from_iter(bill.statements("statements").iter().map(|it| json!(it).to_string()));
    switch(&mut bill, other);
    let file = bill.disk.path().join("invoiced.jsonl");
    std::fs::write(&file, format!("\u{feff}{}\r\n\r\n", lines.join("\r\n"))).unwrap();
    (bill, file.display().to_string())
}

/// Returns the last command in an output.
fn next_command(output: &str) -> &str {
    let own_line = output.lines().find(|line| line.starts_with("  reconcile "));
    let command = own_line.or(output.rsplit('`').nth(1));
    command.unwrap_or_else(|| panic!("no command in: {output}"))
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn a_lost_cluster_takes_four_commands() {
    let other = other_cluster();
    let (bill, file) = lose_a_statement(&other);
    bill.expect("streams savepoint restore --apply", 2, "--take-over");
    bill.expect("streams savepoint restore --take-over", 0, "Nothing was changed");
    bill.expect("streams savepoint restore --apply", 2, "may still be copied");
    let restored = bill.expect("streams savepoint restore --take-over --apply", 0, "Done");
    // Neither a second restore nor a dry run lets the service start.
    bill.expect(RESTORE, 0, "Done");
    let unchecked = bill.dry_run_without_invoices("", "MISSING");
    let unchecked = &format!("reconcile --apply {}", unchecked.split_once("--apply ").unwrap().1);
    // This would issue the invoiced id for 45, and the repeated event would make it 55.
    for command in ["reconcile", unchecked] {
        bill.expect(command, 2, "reconcile --invoiced FILE");
    }
    let mut early = bill.start("");
    wait_until("its end", LIMIT, || {
        Ok(early.exit()?.is_some() || !bill.dues().is_empty())
    })
    .unwrap();
    assert_eq!(bill.dues(), [0_i64; 0]);
    bill.expect("", 3, next_command(&restored));
    bill.expect(&format!("{unchecked} --invoiced {file}"), 2, "not that of the dry run");

    let list = bill.expect(
        &next_command(&restored).replace("FILE", &file),
        0,
        "new correction-1: -5.00 USD",
    );
    bill.expect(next_command(&list), 0, "Start the service");
    bill.serve("", &[50, -5]);
    bill.send("tokens", [bill.day(2)], 5);
    bill.serve("", &[50, -5, 5]);
    bill.save("");
    // On the same cluster, the topic has all statements.
    bill.expect(RESTORE, 0, "`reconcile`");
    bill.serve("", &[50, -5, 5]);
    std::fs::write(&file, std::fs::read_to_string(&file).unwrap().replace("50.00", "51.00")).unwrap();
    bill.expect(RESTORE, 0, "Done");
    bill.expect(&format!("reconcile --invoiced {file}"), 2, "was invoiced for 51.00");
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn a_mirror_without_a_savepoint_waits_for_reconcile() {
    let mut bill = Bill::subscribed(broker(), 40, 30);
    bill.send("tokens", [bill.day(31)], 25);
    bill.serve("", &[30]);
    // The mirror misses an event for 5, and the second statement.
    let [usage, statements] = ["usage", "statements"].map(|name| broker().collect(&bill.topic(name)).unwrap());
    bill.send("tokens", [bill.day(32)], 5);
    bill.cancel(40);
    bill.serve("", &[30, 40]);
    let (accounts, invoiced) = (
        broker().collect(&bill.topic("accounts")).unwrap(),
        bill.statements("statements"),
    );
    for name in ALL.into_iter().chain(["rejects"]) {
        broker().topics().delete(&bill.topic(name)).unwrap();
    }
    bill.id = unique("mirror");
    bill.create_topics(&[]);
    for (name, records) in [("usage", usage), ("accounts", accounts), ("statements", statements)] {
        broker()
            .produce(&bill.topic(name), records.into_iter().map(copy_of))
            .unwrap();
    }
    end_the_copy(&bill);
    let file = bill.disk.path().join("invoiced.json");
    std::fs::write(&file, json!(invoiced).to_string()).unwrap();

    // It would issue the invoiced id for 35.
    let refusal = bill.expect("", 3, "has no offsets on this cluster");
    let reconcile = next_command(&refusal).replace("FILE", &file.display().to_string());
    let list = bill.expect(&reconcile, 0, "new correction-1: -5.00 USD");
    bill.expect("", 3, "has no offsets on this cluster");
    bill.expect(next_command(&list), 0, "Start the service");
    bill.serve("", &[30, 40, -5]);
    bill.send("tokens", [bill.day(32)], 5);
    bill.serve("", &[30, 40, -5, 5]);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn resent_usage_is_invoiced_once() {
    let other = other_cluster();
    let (bill, file) = lose_a_statement(&other);
    end_the_copy(&bill);
    let restored = bill.expect("streams savepoint restore --apply", 0, "Done");
    bill.send("tokens", [bill.day(2)], 5);
    let list = bill.expect(&next_command(&restored).replace("FILE", &file), 0, "INVOICED");
    bill.expect(next_command(&list), 0, "Start the service");
    // The late event's correction may not have been due yet.
    bill.serve(
        "",
        if list.contains("EQUAL IN SUM") {
            &[50]
        } else {
            &[50, -5, 5]
        },
    );
    bill.expect("verify", 0, "1 equal, 0 different");
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn a_service_that_moves_back_waits_for_reconcile() {
    let bill = Bill::subscribed(broker(), 10, 60);
    bill.send("tokens", [bill.day(1)], 25);
    bill.serve("", &[]);
    bill.expect("streams savepoint create --retire", 0, "Saved ");
    bill.expect(RESTORE, 0, "reconcile --invoiced");
    // None of these shows what the other cluster has invoiced.
    let empty = bill.disk.path().join("empty.csv");
    std::fs::write(&empty, "").unwrap();
    for (command, code, text) in [
        ("reconcile", 2, "may have invoiced"),
        (&format!("reconcile --invoiced {}", empty.display()), 2, "it is empty"),
        ("streams reset --apply", 0, "Done"),
    ] {
        bill.expect(command, code, text);
        bill.expect("", 3, "reconcile --invoiced");
    }
    bill.expect(&bill.dry_run_without_invoices("", ""), 0, "Start the service");
    bill.cancel(10);
    bill.serve("", &[45]);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn a_rebuilt_cluster_with_the_same_id_waits_for_reconcile() {
    let bill = Bill::subscribed(broker(), 10, 60);
    bill.serve("", &[]);
    bill.save("");
    let inputs = ["usage", "accounts"].map(|name| (name, broker().collect(&bill.topic(name)).unwrap()));
    for name in ALL.into_iter().chain(["rejects"]) {
        broker().topics().delete(&bill.topic(name)).unwrap();
    }
    bill.create_topics(&[]);
    for (name, records) in inputs {
        broker()
            .produce(&bill.topic(name), records.into_iter().map(copy_of))
            .unwrap();
    }
    end_the_copy(&bill);
    bill.expect(RESTORE, 0, "reconcile --invoiced");
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn a_newer_copy_of_frozen_state_hides_no_failover() {
    let other = other_cluster();
    let (mut bill, _) = lose_a_statement(&other);
    end_the_copy(&bill);
    bill.expect("streams savepoint restore --apply", 0, "Done");
    bill.save("");
    // The first cluster returns, and its scheduled job runs.
    switch(&mut bill, broker());
    bill.save("");
    bill.expect(RESTORE, 0, "reconcile --invoiced");
}
