//! The outbox on a real PostgreSQL and Kafka. Relays die between any two steps, at random times, and in a commit whose
//! response is lost. Every event of a committed transaction must be on the topic once, in its aggregate's order.

use std::collections::{BTreeMap, BTreeSet};
use std::future::Future;
use std::sync::Arc;
use std::time::Duration;

use streams_outbox::Retry;
use streams_outbox::internal::RelayWorker;
use streams_outbox::internal::steps::Effect;
use streams_outbox::{Database, Outbox, OutboxError, OutboxEvent, Relay, RelayConfig};
use streams_testkit::{ChildApp, Exit, Kafka, Link, Seeded, is_child_of_test, wait_until};
use streams_tests::postgres::{Postgres, postgres};
use streams_tests::{broker, unique};

use crate::producers::{NET, proxied_broker};
use crate::runbooks::{OUTBOX, Shell};

const LIMIT: Duration = Duration::from_secs(60);
const CHILD: &str = "outbox::relay_process";
/// SIGABRT.
const ABORTED: Exit = Exit::Signal(6);
const AGGREGATES: u32 = 7;

fn now<T>(work: impl Future<Output = T>) -> T {
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()
        .unwrap();
    runtime.block_on(work)
}

/// A shop whose orders write events, and the topic that they are for.
struct Shop {
    _server: Arc<Postgres>,
    connection: String,
    name: String,
    topic: String,
}

impl Shop {
    fn new(kafka: &Kafka) -> Self {
        // Log the relays' errors, to explain a failure. Another test may already have installed the subscriber.
        let _ = tracing_subscriber::fmt()
            .with_test_writer()
            .with_max_level(tracing::Level::INFO)
            .try_init();
        let server = postgres();
        let connection = server.database("outbox");
        let name = unique("shop");
        let topic = format!("{name}-events");
        kafka.create_topic(&topic, 3, &[]).unwrap();
        let shop = Shop {
            _server: server,
            connection,
            name,
            topic,
        };
        now(shop.database().migrate()).unwrap();
        shop
    }

    fn database(&self) -> Database {
        Database::new(&self.connection).unwrap()
    }

    fn relay(&self, bootstrap: &str) -> RelayConfig {
        RelayConfig::new(&self.name, self.database(), bootstrap).batch(20, 1 << 20)
    }

    /// Events `from..to`, a few in each transaction; every fifth transaction is rolled back.
    fn write(&self, events: std::ops::Range<u32>) {
        now(async {
            let mut client = self.database().connect().await?;
            let numbers: Vec<u32> = events.collect();
            for (transaction_number, numbers) in numbers.chunks(3).enumerate() {
                let transaction = client.transaction().await.unwrap();
                for number in numbers {
                    self.event(*number, "").append(&transaction).await?;
                }
                match transaction_number % 5 {
                    4 => {
                        transaction.rollback().await.unwrap();
                        let transaction = client.transaction().await.unwrap();
                        for number in numbers {
                            self.event(*number, "again").append(&transaction).await?;
                        }
                        transaction.commit().await.unwrap();
                    }
                    _ => transaction.commit().await.unwrap(),
                }
            }
            Ok::<_, OutboxError>(())
        })
        .unwrap();
    }

    fn event(&self, number: u32, text: &str) -> OutboxEvent {
        OutboxEvent::new(format!("event-{number}"), &self.topic)
            .aggregate(format!("order-{}", number % AGGREGATES))
            .value(format!("{number}{text}"))
    }

    fn child(&self, bootstrap: &str, dies: &str) -> ChildApp {
        let child = ChildApp::this_test(CHILD)
            .unwrap()
            .env("OUTBOX_DATABASE", &self.connection);
        let child = child.env("OUTBOX_NAME", &self.name).env("OUTBOX_KAFKA", bootstrap);
        child.env("OUTBOX_DIES", dies)
    }

    fn status(&self) -> BTreeMap<String, i64> {
        now(async { Outbox::open(&self.database()).await?.status().await })
            .unwrap()
            .events
    }

    fn wait_sent(&self, count: i64) {
        let sent = || Ok(self.status() == [("sent".to_owned(), count)].into());
        wait_until("all events to be sent", LIMIT, sent).unwrap_or_else(|error| panic!("{error}: {:?}", self.status()));
    }

    /// Checks that each event appears once, in its aggregate's order and with its id, and that no rolled-back event
    /// appears.
    fn assert_exact(&self, kafka: &Kafka, count: u32) {
        let records = kafka.collect(&self.topic).unwrap();
        let mut orders: BTreeMap<String, Vec<u32>> = BTreeMap::new();
        for record in &records {
            let number: u32 = record.value_text().trim_end_matches("again").parse().unwrap();
            assert_eq!(record.header("event-id"), Some(format!("event-{number}").as_bytes()));
            orders.entry(record.key_text()).or_default().push(number);
        }
        assert_eq!(records.len(), count as usize, "{orders:?}");
        let all: BTreeSet<u32> = orders.values().flatten().copied().collect();
        assert_eq!(all, (0..count).collect());
        for (order, numbers) in &orders {
            assert!(numbers.is_sorted(), "{order}: {numbers:?}");
        }
    }
}

/// Returns the name of a step after which a process can be made to die.
fn name(effect: &Effect) -> &'static str {
    match effect {
        Effect::OpenProducer(_) => "open",
        Effect::ReadReceipt(_) => "read",
        Effect::Settle(..) => "settle",
        Effect::Claim(..) => "claim",
        Effect::Send(..) => "send",
        Effect::Commit(..) => "commit",
        Effect::MarkSent(..) => "mark",
        _ => "other",
    }
}

#[test]
#[ignore = "run by relay_killed_after_any_step_neither_loses_nor_repeats"]
fn relay_process() {
    if !is_child_of_test(CHILD) {
        return;
    }
    let told = |name: &str| std::env::var(name).unwrap();
    let database = Database::new(&told("OUTBOX_DATABASE")).unwrap();
    let config = RelayConfig::new(told("OUTBOX_NAME"), database, told("OUTBOX_KAFKA")).batch(20, 1 << 20);
    let mut relay = RelayWorker::new(&config).unwrap();
    let dies = told("OUTBOX_DIES");
    loop {
        let effect = relay.step().unwrap();
        if name(&effect) == dies {
            std::process::abort();
        }
        if let Effect::Wait(ms) = effect {
            std::thread::park_timeout(Duration::from_millis(ms));
        }
    }
}

#[test]
fn relay_killed_after_any_step_neither_loses_nor_repeats() {
    let kafka = broker();
    let shop = Shop::new(kafka);
    let points = [
        "open", "read", "settle", "claim", "send", "commit", "mark", "commit", "send",
    ];
    for (point, from) in points.iter().zip((0..).step_by(30)) {
        shop.write(from..from + 30);
        let mut relay = shop.child(kafka.bootstrap(), point).start().unwrap();
        assert_eq!(
            relay.wait(LIMIT).unwrap(),
            ABORTED,
            "behind {point}: {:?}",
            relay.lines()
        );
    }
    let relay = Relay::start(&shop.relay(kafka.bootstrap())).unwrap();
    let count = 30 * u32::try_from(points.len()).unwrap();
    shop.wait_sent(count.into());
    relay.stop(LIMIT).unwrap();
    shop.assert_exact(kafka, count);
}

#[test]
fn randomly_killed_relays_neither_lose_nor_repeat_events() {
    let kafka = broker();
    let shop = Shop::new(kafka);
    let child = shop.child(kafka.bootstrap(), "never");
    let mut seeded = Seeded::from_env().unwrap();
    println!("seed {}", seeded.seed());
    let mut relays = [child.start().unwrap(), child.start().unwrap()];
    for round in 0..8 {
        shop.write(round * 60..round * 60 + 60);
        std::thread::park_timeout(seeded.duration(&(Duration::ZERO..=Duration::from_millis(600))));
        let one = &mut relays[(round % 2) as usize];
        one.kill().unwrap();
        *one = child.start().unwrap();
    }
    shop.wait_sent(480);
    shop.assert_exact(kafka, 480);
}

#[test]
fn lost_commit_response_is_resolved_by_the_receipt() {
    let kafka = proxied_broker();
    let (bootstrap, proxy) = (kafka.listener(NET).unwrap(), kafka.proxy(NET).unwrap());
    let shop = Shop::new(&kafka);
    shop.write(0..10);
    // Long enough for a busy host to send the request whose response will be dropped.
    let mut relay = RelayWorker::new(&shop.relay(&bootstrap).call_timeout(Duration::from_secs(8))).unwrap();
    while !matches!(relay.step().unwrap(), Effect::Send(..)) {}
    proxy.set(Link::Unanswered);
    assert!(matches!(relay.step().unwrap(), Effect::Commit(..)));
    let committed = || Ok(kafka.collect(&shop.topic)?.len() == 10);
    wait_until("the commit that nobody was told of", LIMIT, committed).unwrap();
    assert_eq!(
        shop.status(),
        [("claimed".to_owned(), 10)].into(),
        "the relay does not know"
    );
    proxy.set(Link::Open);
    shop.write(10..20);
    while shop.status() != [("sent".to_owned(), 20)].into() {
        relay.step().unwrap();
    }
    shop.assert_exact(&kafka, 20);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn rejected_event_blocks_only_its_aggregate_until_resolved() {
    let kafka = broker();
    let shop = Shop::new(kafka);
    let missing = format!("{}-missing", shop.name);
    now(async {
        let client = shop.database().connect().await.unwrap();
        let wrong = OutboxEvent::new("wrong", &missing).aggregate("order-0").value("0");
        assert!(wrong.append(&client).await.unwrap());
        assert!(
            !wrong.append(&client).await.unwrap(),
            "an event with an id that is there is not written"
        );
    });
    shop.write(0..21);
    let retry = Retry {
        attempts: 2,
        first_ms: 10,
        longest_ms: 10,
    };
    let relay = Relay::start(&shop.relay(kafka.bootstrap()).retry(retry)).unwrap();
    let stands = [
        ("pending".to_owned(), 3),
        ("sent".to_owned(), 18),
        ("stuck".to_owned(), 1),
    ]
    .into();
    wait_until("the others to be sent", LIMIT, || Ok(shop.status() == stands)).unwrap();
    let ask = |arguments: &str| {
        let database = ["--database", &shop.connection];
        streams_cli::ask(["outbox"].into_iter().chain(arguments.split(' ')).chain(database), None)
    };
    let status = ask("status");
    assert!(
        status.exit_code == 1 && status.out.contains("stuck: wrong for"),
        "{status:?}"
    );
    let mut shell = Shell::new("no-jars".as_ref());
    shell.variables = vec![
        ("STREAMS_OUTBOX_DATABASE", shop.connection.clone()),
        ("EVENT", "wrong".to_owned()),
    ];
    let mut runbook = streams_tests::runbooks::blocks("runbooks.md");
    runbook.retain(|block| block.section == OUTBOX);
    assert!(!runbook.is_empty());
    runbook.iter().for_each(|block| shell.run(block));
    kafka.create_topic(&missing, 1, &[]).unwrap();
    let preview = ask("redrive --event wrong");
    assert!(preview.out.contains("Run again with --apply"), "{preview:?}");
    assert_eq!(shop.status(), stands, "a preview changes nothing");
    let redriven = ask("redrive --event wrong --apply");
    assert!(redriven.out.starts_with("1 stuck events"), "{redriven:?}");
    shop.wait_sent(22);
    relay.stop(LIMIT).unwrap();
    shop.assert_exact(kafka, 21);
    assert_eq!(kafka.collect(&missing).unwrap().len(), 1);
    let purged = ask("purge --older-than-hours 0 --apply");
    assert!(purged.out.starts_with("22 sent events"), "{purged:?}");
    assert!(shop.status().is_empty());
}
