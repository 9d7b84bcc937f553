//! Deploys that remove a buffer.

use streams_dsl::upgrade::{Upgrade, UpgradeError};
use streams_testkit::NewRecord;

use super::{KEYS, LIMIT, Service, config, stop, topology};

fn lock(service: &Service<'_>, version: &str) -> streams_dsl::lock::TopologyLock {
    streams_dsl::lock::TopologyLock::of(&topology(&service.id, version)).unwrap()
}

/// Sends a record whose count window stays incomplete until the next such record.
fn send_half_of_a_pair(service: &Service<'_>) {
    let topic = format!("{}.pairs", service.id);
    let before: i64 = service
        .kafka
        .topics()
        .committed_offsets(&service.id, &topic)
        .unwrap()
        .values()
        .sum();
    service.kafka.produce(&topic, [NewRecord::new("acme", "7")]).unwrap();
    let is_committed = || {
        Ok(service
            .kafka
            .topics()
            .committed_offsets(&service.id, &topic)?
            .values()
            .sum::<i64>()
            > before)
    };
    streams_testkit::wait_until("the record to be committed", LIMIT, is_committed).unwrap();
}

fn service_with_pairs() -> Service<'static> {
    let service = Service::new("");
    service
        .kafka
        .create_topic(&format!("{}.pairs", service.id), 1, &[])
        .unwrap();
    service
}

#[test]
fn a_buffer_is_removed_only_when_it_is_empty_after_the_last_commit() {
    let (service, mut running) = (service_with_pairs(), Vec::new());
    service.under_load(|| {
        let a = service.start("a", "w");
        service.wait_for_output("w", &[&a]);
        send_half_of_a_pair(&service);
        service.assert_refused("b", "0", "", "1 of its records still owe a result");
        service.wait_for_output("w", &[&a]);
        send_half_of_a_pair(&service);
        let b = service.start("b", "0");
        service.wait_for_output("0", &[&a, &b]);
        running = vec![a, b];
    });
    service.assert_exact(&["w", "0"]);
    running.into_iter().for_each(stop);
}

#[test]
fn a_buffer_that_fills_at_the_last_moment_makes_the_old_version_resume() {
    let (service, mut running) = (service_with_pairs(), Vec::new());
    service.under_load(|| {
        let mut a = service.start("a", "w");
        service.wait_for_output("w", &[&a]);
        let mut b = service.spawn("b", "0", "");
        a.wait_for_line(LIMIT, |line| line.contains("holding back the input"))
            .unwrap();
        // Stands for a row that the old version commits just before it stops.
        let changelog = format!("{}-pairs-changelog", service.id);
        let row = NewRecord::new("acme", [0, 0, 0, 1, 1, b'7']);
        service.kafka.produce(&changelog, [row]).unwrap();
        crate::application::assert_exits(&mut b, 2, "still owe a result");
        service.wait_for_output("w", &[&a]);
        running = vec![a];
    });
    service.assert_exact(&["w"]);
    running.into_iter().for_each(stop);
}

#[test]
fn upgrade_moves_the_records_of_a_removed_buffer_to_the_dropped_records_once() {
    let service = service_with_pairs();
    let a = service.start("a", "w");
    send_half_of_a_pair(&service);
    stop(a);
    let upgrade = Upgrade::new(config(&service.id, service.kafka.bootstrap()));
    let upgrade = upgrade.from(lock(&service, "w")).to(lock(&service, "0"));
    let upgrade = upgrade.saved_in(service.state.path().join("offsets.json"));
    let refusal = upgrade.apply(|_| {}).unwrap_err();
    assert!(matches!(refusal, UpgradeError::Obstacles { .. }), "{refusal}");
    let upgrade = upgrade.give_up(format!("{}-pairs-changelog", service.id));
    for _ in 0..2 {
        upgrade.apply(|_| {}).unwrap();
    }
    let dropped = service
        .kafka
        .collect(&format!("{}-dropped-records", service.id))
        .unwrap();
    let [record] = dropped.as_slice() else {
        panic!("{dropped:?}")
    };
    assert_eq!([record.key_text(), record.value_text()], ["acme", "7"]);
    assert_eq!(record.header("__streams.errors.reason"), Some(&b"removed"[..]));

    let b = service.start("a", "0");
    service.produce(1, "x");
    service.assert_exact(&["0"]);
    assert_eq!(
        service.kafka.collect(&format!("{}.out", service.id)).unwrap().len(),
        KEYS
    );
    stop(b);
}

#[test]
fn without_a_history_upgrade_asks_for_the_old_lockfile() {
    let service = service_with_pairs();
    let a = service.start("a", "wp");
    service.produce(1, "x");
    service.assert_exact(&["wp"]);
    send_half_of_a_pair(&service);
    stop(a);
    let upgrade = Upgrade::new(config(&service.id, service.kafka.bootstrap())).to(lock(&service, "0"));
    let upgrade = upgrade.saved_in(service.state.path().join("offsets.json"));
    let refusal = upgrade.apply(|_| {}).unwrap_err().to_string();
    assert!(
        refusal.contains("may still owe results") && refusal.contains("--from"),
        "{refusal}"
    );
}
