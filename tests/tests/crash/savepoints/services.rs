//! A kill, a standby and a savepoint behind a proxy that imitates another Kafka service.

use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, Ordering};

use streams_dsl::prelude::*;
use streams_testkit::{Kafka, KafkaCluster, KafkaOptions, Listener, RunningApp, Service, Transaction};

use super::site::{Site, Version};
use super::{LIMIT, NewRecord};
use crate::application::assert_exits;

const LISTENERS: [(Service, &str); 4] = [
    (Service::Redpanda, "REDPANDA"),
    (Service::WarpStream, "WARPSTREAM"),
    (Service::MskServerless, "MSK"),
    (Service::MskServerless2022, "MSKOLD"),
];

fn kafka() -> &'static Kafka {
    static KAFKA: OnceLock<Kafka> = OnceLock::new();
    KAFKA.get_or_init(|| {
        let mut options = KafkaOptions::own_broker().for_busy_host();
        for (_, name) in LISTENERS {
            options = options.listener(Listener::new(name, "PLAINTEXT").proxied());
        }
        let kafka = Kafka::start(options).unwrap();
        for (service, name) in LISTENERS {
            kafka.proxy(name).unwrap().imitate(service);
        }
        kafka
    })
}

pub(super) fn site_on(service: Service, version: Version) -> Site<'static> {
    let (_, listener) = LISTENERS.into_iter().find(|(listed, _)| *listed == service).unwrap();
    let mut site = Site::new(kafka(), version);
    site.spec.bootstrap = kafka().listener(listener).unwrap();
    site.spec.set("num.standby.replicas", "1");
    if matches!(service, Service::MskServerless | Service::MskServerless2022) {
        site.spec.set("topic.segment.bytes", "");
    }
    site
}

#[track_caller]
fn assert_no_false_alarm(instance: &RunningApp) {
    let lines = instance.lines();
    let is_alarm = |line: &&String| line.contains("delete.retention.ms") || line.contains("can go unnoticed");
    assert_eq!(lines.iter().find(is_alarm), None);
}

fn survives_a_kill_and_a_restore(service: Service) {
    let site = site_on(service, Version::Good);
    let [mut first, mut second] = ["a", "b"].map(|disk| site.program(disk).start().unwrap());
    site.send();
    site.assert_exact(&mut first);
    second.wait_for_line(LIMIT, |line| line.contains("standby")).unwrap();

    let is_saved = AtomicBool::new(false);
    std::thread::scope(|scope| {
        let saving = scope.spawn(|| {
            let saved = std::panic::catch_unwind(std::panic::AssertUnwindSafe(|| [site.save(), site.save()]));
            is_saved.store(true, Ordering::SeqCst);
            saved.is_ok()
        });
        while !is_saved.load(Ordering::SeqCst) {
            site.send();
        }
        assert!(saving.join().unwrap(), "no savepoint under traffic");
    });
    site.assert_exact(&mut first);
    let doctor = site.ask("doctor");
    assert!(
        doctor.exit_code < 2 && !doctor.out.contains("upgrade the broker"),
        "{doctor:?}"
    );

    site.send();
    first.kill().unwrap();
    site.send();
    site.assert_exact(&mut second);
    assert_no_false_alarm(&first);
    assert_no_false_alarm(&second);
    site.stop(second);

    let restored = site.command("restore --replace --apply", 0, "Start the application");
    assert!(
        !restored.contains("not the original") && !restored.contains("does not run too"),
        "{restored}"
    );
    site.send();
    site.run("c");
}

#[test]
fn redpanda_survives_a_kill_and_a_restore() {
    survives_a_kill_and_a_restore(Service::Redpanda);
}

#[test]
fn warpstream_survives_a_kill_and_a_restore() {
    survives_a_kill_and_a_restore(Service::WarpStream);
}

#[test]
fn msk_serverless_survives_a_kill_and_a_restore() {
    survives_a_kill_and_a_restore(Service::MskServerless);
}

#[test]
fn redpandas_fences_are_not_taken_for_compaction() {
    let site = site_on(Service::Redpanda, Version::LoggedTable);
    let prices = site.spec.topic("prices");
    let compacted = [("cleanup.policy", "compact")];
    kafka().create_topic(&prices, super::PARTITIONS, &compacted).unwrap();
    let set_price = |customer: &str| {
        let transaction = Transaction::begin(&site.spec.bootstrap, &prices).unwrap();
        transaction.send(&prices, [NewRecord::new(customer, "1")]).unwrap();
        transaction.commit().unwrap();
    };
    set_price("unused");
    let instance = site.program("a").start().unwrap();
    let is_read = || Ok(!kafka().topics().committed_offsets(&site.spec.id, &prices)?.is_empty());
    super::wait_until("a commit", LIMIT, is_read).unwrap();
    site.stop(instance);
    site.save();
    set_price("c1");
    set_price("c2");
    site.command("restore --replace --apply", 0, "Start the application");
}

#[test]
fn the_start_names_a_missing_request_version() {
    let site = site_on(Service::MskServerless2022, Version::Good);
    let missing = "AddPartitionsToTxn version 0, AddOffsetsToTxn version 0";
    assert_exits(&mut site.program("a").start().unwrap(), 3, missing);
    let doctor = site.ask("doctor");
    assert!(doctor.exit_code == 1 && doctor.out.contains(missing), "{doctor:?}");

    let site = site_on(Service::MskServerless2022, Version::AtLeastOnce);
    site.send();
    site.run("a");
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_topics_are_created_without_a_config_that_the_service_rejects() {
    let options = KafkaOptions::own_broker().listener(Listener::new("MSK", "PLAINTEXT").proxied());
    let cluster = KafkaCluster::start(3, options).unwrap();
    for proxy in cluster.proxies("MSK") {
        proxy.imitate(Service::MskServerless);
    }
    let builder = StreamsBuilder::new();
    builder.stream::<String, String>("in").to("out");
    let (topology, config) = (
        builder.build().unwrap(),
        StreamsConfig::new("copy", cluster.listener("MSK").unwrap()),
    );
    for command in ["topics", "topics --apply"] {
        let printed = streams_cli::ask(command.split(' '), Some((&config, &topology)));
        assert!(
            printed.exit_code < 2 && !printed.out.contains("min.insync"),
            "{printed:?}"
        );
    }
    assert_eq!(cluster.topics().end_offsets("out").unwrap().values().sum::<i64>(), 0);
}
