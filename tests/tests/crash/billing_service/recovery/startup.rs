//! When a start reads the issued statements, and which permissions that needs.

use streams_core::codec::CommitMetadata;
use streams_core::config::ClientIds;
use streams_core::kafka::group::{delete_group, offsets_so_far, set_offsets};
use streams_core::kafka::target::group_target;
use streams_core::kafka::upgrade::Clients;
use streams_testkit::Transaction;
use streams_tests::acls::{Operation, Resource, deny};

use super::*;

fn broker_with_acls() -> Kafka {
    let options = KafkaOptions::own_broker()
        .setting(
            "authorizer.class.name",
            "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        )
        .for_busy_host()
        .setting("allow.everyone.if.no.acl.found", "true");
    Kafka::start(options).unwrap()
}

fn deny_reading(bill: &Bill<'_>) {
    let topic = bill.topic("statements");
    deny(bill.kafka.bootstrap(), Resource::Topic, &topic, Operation::Read);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn only_a_replay_needs_to_read_the_statements() {
    let kafka = broker_with_acls();
    let mut bill = Bill::subscribed(&kafka, 40, 20);
    deny_reading(&bill);
    let serve = |bill: &Bill<'_>| {
        let mut running = bill.start(&format!("--usage {}", bill.usage));
        bill.wait_for_present(&mut running);
        stop(running);
    };
    // The topic is empty only at the first start.
    serve(&bill);
    assert_ne!(kafka.topics().end_offsets(&bill.topic("statements")).unwrap()[&0], 0);
    serve(&bill);
    let [old, new] = ["usage", "new"].map(|name| bill.topic(name));
    kafka.create_topic(&new, 2, &[APPEND_TIME]).unwrap();
    bill.expect(
        &format!("--usage new streams reshard --as resharded --input {old}={new} --apply"),
        0,
        "Done",
    );
    (bill.id, bill.usage) = ("resharded".to_owned(), "new");
    serve(&bill);
    bill.expect("--usage new streams reset --apply --accept-missing-history", 0, "Done");
    bill.expect("--usage new", 3, "needs Read on that topic");
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn an_upgrade_with_an_idle_task_is_no_replay() {
    let (kafka, order) = (broker_with_acls(), "--set=processing.order=arrival");
    let bill = Bill::partitioned(&kafka, 2, 100, 20);
    let topic = bill.topic("statements");
    let serve = |flags: &str, day, dues: &[i64]| {
        bill.send("tokens", [bill.day(day)], 0);
        let mut running = bill.start(&format!("{order} {flags}"));
        bill.wait_for_dues(&mut running, dues);
        stop(running);
    };
    serve("--unguarded", 31, &[20]);
    bill.wait_for_empty_group();
    // The earlier release commits nothing for an idle task.
    let clients = Clients::new(&bill.config(), "test").unwrap();
    let mut offsets = clients.group_now().unwrap().offsets;
    offsets.retain(|it| it.offset > 0 || !it.topic.contains("by-customer"));
    assert_eq!(offsets.iter().filter(|it| it.topic.contains("by-customer")).count(), 1);
    let target = group_target(&bill.config(), &ClientIds::new(&bill.config(), "test"), 1).unwrap();
    delete_group(&target).unwrap();
    set_offsets(&target, &offsets).unwrap();
    // The disk and the copy of the offsets would report the missing offset as lost.
    std::fs::remove_dir_all(bill.disk.path().join(&bill.id)).unwrap();
    let copy = format!("{}-committed-offsets", bill.id);
    kafka.topics().delete(&copy).unwrap();

    // A reset under the earlier release has left a correction that the ledger does not know.
    let last = kafka.collect(&topic).unwrap().pop().unwrap();
    let mut correction: Statement = last.value_json().unwrap();
    correction.id = correction.id.replace("final", "correction-1");
    correction.kind = StatementKind::Correction;
    kafka
        .produce(&topic, [NewRecord::new("acme", json!(correction).to_string())])
        .unwrap();
    serve("", 61, &[20, 20, 20]);
    bill.wait_for_empty_group();
    bill.expect(&format!("{order} reconcile"), 2, "has caught up with its statements");

    deny_reading(&bill);
    bill.send("tokens", [bill.day(91)], 0);
    let ends = || kafka.topics().end_offsets(&topic).unwrap();
    let (before, mut running) = (ends(), bill.start(order));
    wait_until("a statement", LIMIT, || {
        Ok(running.exit()?.is_some() || ends() != before)
    })
    .unwrap();
    stop(running);
}

/// A start reads the statements as long as some task has not committed.
#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn an_idle_task_commits_that_it_has_caught_up() {
    let bill = Bill::partitioned(broker(), 2, 100, 20);
    let running = bill.start("--set=processing.order=arrival");
    let target = group_target(&bill.config(), &ClientIds::new(&bill.config(), "test"), 1).unwrap();
    let has_mark = |metadata: &str| CommitMetadata::decode(metadata).unwrap().entries.get("~compared") == Some(&1);
    wait_until("the offsets of both tasks", LIMIT, || {
        let offsets = offsets_so_far(&target).unwrap();
        Ok(offsets.iter().filter(|it| has_mark(&it.metadata)).count() == 2)
    })
    .unwrap();
    stop(running);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn an_open_transaction_hides_no_statement() {
    let bill = Bill::subscribed(broker(), 10, 60);
    let topic = bill.topic("statements");
    run_a_bad_release(&bill);
    bill.expect("streams reset --apply", 0, "Done");
    let issued = bill.statements("statements");
    broker().topics().delete(&topic).unwrap();
    broker().create_topic(&topic, 1, &[("retention.ms", "-1")]).unwrap();
    let open = Transaction::begin(broker().bootstrap(), &unique("killed")).unwrap();
    open.send(&topic, [NewRecord::keyless("")]).unwrap();
    let records = issued.iter().map(|it| NewRecord::new("acme", json!(it).to_string()));
    broker().produce(&topic, records).unwrap();

    let mut running = bill.start("");
    running
        .wait_for_line(LIMIT, |line| line.contains("may hide issued statements"))
        .unwrap();
    open.abort().unwrap();
    expect_contradiction(running);
    assert_eq!(bill.dues(), [20]);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn a_lost_group_is_restored_instead_of_reconciled() {
    let bill = Bill::subscribed(broker(), 10, 60);
    bill.send("tokens", [bill.day(1)], 7);
    bill.cancel(10);
    bill.serve("", &[27]);
    bill.wait_for_empty_group();
    delete_group(&group_target(&bill.config(), &ClientIds::new(&bill.config(), "test"), 1).unwrap()).unwrap();
    bill.expect("", 3, "`streams restore-offsets`");
    bill.expect(&bill.reconcile_without_invoices(), 2, "`streams restore-offsets`");
    bill.expect("streams restore-offsets --apply", 0, "");
    bill.serve("", &[27]);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn a_new_meter_starts_after_the_processed_events() {
    let (bill, exact) = (Bill::subscribed(broker(), 10, 60), "--set=max.time.ahead.ms=0");
    bill.send("tokens", [bill.day(1)], 7);
    bill.serve(exact, &[]);
    bill.wait_for_empty_group();
    let refusal = "the new meter \"calls\" cannot start at";
    bill.expect(&format!("{exact} --calls-from {}", bill.day(1)), 2, refusal);
    // By default, an event's time can be five minutes ahead.
    let added = format!("--calls-from {}", Time(now_ms()));
    bill.expect(&added, 2, refusal);
    // At the restart, the service has passed the start, but the meter is no longer new.
    for _ in 0..2 {
        bill.serve(&format!("{exact} {added}"), &[]);
    }
}
