//! Effects outside Kafka, on a real PostgreSQL: work that crashes around its commit, a sink that reads everything
//! twice, and a provider that charges but does not respond.

#[path = "beyond_the_log/durability.rs"]
mod durability;
#[path = "beyond_the_log/privileges.rs"]
mod privileges;
#[path = "beyond_the_log/sink.rs"]
mod sink;

use std::collections::BTreeMap;
use std::future::Future;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use streams_dsl::{KafkaStreams, StreamsBuilder, StreamsConfig};
use streams_outbox::{
    BlockingInbox, BreakerSettings, BreakerState, CallError, CallSettings, Calls, Database, Inbox, OffsetSink, Once,
    Provider, ProviderError,
};
use streams_testkit::{ChildApp, Exit, NewRecord, Seeded, is_child_of_test, wait_until};
use streams_tests::postgres::{Postgres, postgres};
use streams_tests::{broker, unique};

const LIMIT: Duration = Duration::from_secs(60);
const CHILD: &str = "beyond_the_log::book_and_die";
const ABORTED: Exit = Exit::Signal(6);

fn now<T>(work: impl Future<Output = T>) -> T {
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()
        .unwrap();
    runtime.block_on(work)
}

struct Bank {
    _server: Arc<Postgres>,
    connection: String,
}

impl Bank {
    fn new() -> Self {
        let server = postgres();
        let connection = server.database("bank");
        let bank = Bank {
            _server: server,
            connection,
        };
        now(async {
            bank.database().migrate().await.unwrap();
            let tables = "create table bookings (number bigint generated always as identity, cents bigint not null)";
            bank.database()
                .connect()
                .await
                .unwrap()
                .batch_execute(tables)
                .await
                .unwrap();
        });
        bank
    }

    fn database(&self) -> Database {
        Database::new(&self.connection).unwrap()
    }

    fn cents(&self) -> Vec<i64> {
        self.bookings().into_iter().map(|(_, cents)| cents).collect()
    }

    /// Number and cents, in the order of numbers.
    fn bookings(&self) -> Vec<(String, i64)> {
        now(async {
            let client = self.database().connect().await.unwrap();
            let all = "select number::text, cents from bookings order by number";
            let rows = client.query(all, &[]).await.unwrap();
            rows.iter().map(|row| (row.get(0), row.get(1))).collect()
        })
    }
}

async fn book(transaction: &tokio_postgres::Transaction<'_>, cents: i64) -> Result<String, tokio_postgres::Error> {
    let booked = "insert into bookings (cents) values ($1) returning number::text";
    transaction.query_one(booked, &[&cents]).await?.try_get(0)
}

#[test]
#[ignore = "run by crash_before_or_after_commit_books_each_event_once"]
fn book_and_die() {
    if !is_child_of_test(CHILD) {
        return;
    }
    let database = Database::new(&std::env::var("BANK").unwrap()).unwrap();
    let dies = std::env::var("BANK_DIES").unwrap();
    let inbox = BlockingInbox::new(Inbox::new("ledger"), database);
    for cents in 1..=3_i64 {
        let done = inbox.process_once(&format!("payments-0@{cents}"), async |transaction| {
            let number = book(transaction, cents).await?;
            if dies == "before" && cents == 2 {
                std::process::abort();
            }
            Ok::<_, tokio_postgres::Error>(number)
        });
        done.unwrap();
        if dies == "behind" && cents == 2 {
            std::process::abort();
        }
    }
}

#[test]
fn crash_before_or_after_commit_books_each_event_once() {
    let bank = Bank::new();
    for (dies, exit, cents) in [
        ("before", ABORTED, vec![1]),
        ("behind", ABORTED, vec![1, 2]),
        ("never", Exit::Code(0), vec![1, 2, 3]),
    ] {
        let child = ChildApp::this_test(CHILD)
            .unwrap()
            .env("BANK", &bank.connection)
            .env("BANK_DIES", dies);
        let mut child = child.start().unwrap();
        assert_eq!(child.wait(LIMIT).unwrap(), exit, "{dies}: {:?}", child.lines());
        assert_eq!(bank.cents(), cents, "{dies}");
    }
}

const APP: &str = "beyond_the_log::bookings_app";

#[test]
#[ignore = "run by database_bookings_match_receipts_after_kills"]
fn bookings_app() {
    if !is_child_of_test(APP) {
        return;
    }
    let told = |name: &str| std::env::var(name).unwrap();
    let inbox = BlockingInbox::new(Inbox::new("ledger"), Database::new(&told("BANK")).unwrap());
    let builder = StreamsBuilder::new();
    let payments = builder.stream::<String, String>(&told("INPUT"));
    let receipts = payments.map_values_with_id(move |_, cents, id| {
        let cents = cents.parse().unwrap();
        let number = inbox.answer_once(id, async |transaction| {
            book(transaction, cents).await.map(String::into_bytes)
        });
        String::from_utf8(number.unwrap()).unwrap()
    });
    receipts.to(&told("OUTPUT"));
    let config = StreamsConfig::new(told("APP"), told("KAFKA")).state_dir(told("STATE"));
    let streams = KafkaStreams::new(builder.build().unwrap(), config).unwrap();
    streams.set_state_listener(|new, _| println!("state {new}"));
    streams.start().unwrap();
    streams.wait_for(Duration::MAX, |state| state.is_final());
}

#[test]
fn database_bookings_match_receipts_after_kills() {
    const PAYMENTS: i64 = 900;
    let (kafka, bank, app) = (broker(), Bank::new(), unique("bank"));
    let (input, output) = (format!("{app}-payments"), format!("{app}-receipts"));
    let state = tempfile::tempdir().unwrap();
    kafka.create_topic(&input, 2, &[]).unwrap();
    kafka.create_topic(&output, 2, &[]).unwrap();
    let payments = (1..=PAYMENTS).map(|cents| NewRecord::new(cents.to_string(), cents.to_string()));
    kafka.produce(&input, payments).unwrap();
    let child = ChildApp::this_test(APP)
        .unwrap()
        .env("BANK", &bank.connection)
        .env("APP", &app);
    let child = child.env("INPUT", &input).env("OUTPUT", &output);
    let child = child.env("KAFKA", kafka.bootstrap()).env("STATE", state.path());
    let mut seeded = Seeded::from_env().unwrap();
    println!("seed {}", seeded.seed());
    for _ in 0..3 {
        let before = bank.bookings().len();
        let mut running = child.start().unwrap();
        let works = || Ok(bank.bookings().len() > before || before == PAYMENTS as usize);
        wait_until("a booking", LIMIT, works).unwrap_or_else(|error| panic!("{error}: {:?}", running.lines()));
        std::thread::park_timeout(seeded.duration(&(Duration::ZERO..=Duration::from_millis(150))));
        running.kill().unwrap();
    }
    let mut running = child.start().unwrap();
    let receipts = kafka.wait_until(&output, LIMIT, |receipts| receipts.len() >= PAYMENTS as usize);
    let receipts = receipts.unwrap_or_else(|error| panic!("{error}: {:?}", running.lines()));
    running.kill().unwrap();
    let bookings: BTreeMap<i64, String> = bank
        .bookings()
        .into_iter()
        .map(|(number, cents)| (cents, number))
        .collect();
    assert_eq!(
        (bank.bookings().len(), receipts.len()),
        (PAYMENTS as usize, PAYMENTS as usize)
    );
    let told = receipts
        .iter()
        .map(|receipt| (receipt.key_text().parse().unwrap(), receipt.value_text()));
    assert_eq!(
        told.collect::<BTreeMap<i64, String>>(),
        bookings,
        "each receipt is that of its booking"
    );
}

#[test]
fn inbox_repeats_its_response_until_the_id_is_purged() {
    let bank = Bank::new();
    let inbox = BlockingInbox::new(Inbox::new("ledger"), bank.database());
    let answer = |id: &str, cents| {
        let booked = async |transaction: &tokio_postgres::Transaction<'_>| {
            book(transaction, cents).await.map(String::into_bytes)
        };
        inbox.answer_once(&id, booked).unwrap()
    };
    assert_eq!(
        (answer("a", 10), answer("b", 20), answer("a", 10)),
        (b"1".to_vec(), b"2".to_vec(), b"1".to_vec())
    );
    let failed = inbox.process_once(&"c", async |transaction| {
        book(transaction, 30).await.map_err(|error| error.to_string())?;
        Err::<(), _>("no".to_owned())
    });
    assert!(failed.is_err());
    let panicked = std::panic::catch_unwind(std::panic::AssertUnwindSafe(|| {
        inbox.process_once(&"c", async |transaction| {
            book(transaction, 30).await?;
            if bank.connection.is_empty() {
                return Ok::<_, tokio_postgres::Error>(());
            }
            panic!("in the middle of the work")
        })
    }));
    assert!(panicked.is_err());
    assert_eq!(bank.cents(), [10, 20], "what fails leaves nothing");
    // Two at the same time: one works, the other waits for it.
    let both = std::thread::scope(|scope| {
        let work = || {
            inbox
                .process_once(&"d", async |transaction| book(transaction, 40).await)
                .unwrap()
        };
        let (one, two) = (scope.spawn(work), scope.spawn(work));
        [one.join().unwrap(), two.join().unwrap()]
    });
    assert_eq!(both.iter().filter(|once| **once == Once::Before).count(), 1, "{both:?}");
    now(async {
        let client = bank.database().connect().await.unwrap();
        let inbox = Inbox::new("ledger");
        assert_eq!(inbox.purge(&client, LIMIT).await.unwrap(), 0);
        assert_eq!(inbox.purge(&client, Duration::ZERO).await.unwrap(), 3);
    });
    answer("a", 10);
    assert_eq!(
        bank.cents(),
        [10, 20, 40, 10],
        "an id that is forgotten is processed again"
    );
}

#[test]
fn offset_sink_writes_redelivered_records_once() {
    let bank = Bank::new();
    now(async {
        let mut client = bank.database().connect().await.unwrap();
        let sink = OffsetSink::new("bookings");
        let records: Vec<(i64, i64)> = [0, 1, 3, 4, 7].map(|offset| (offset, offset * 100)).to_vec();
        let mut written = Vec::new();
        for part in [&records[..2], &records[..3], &records[1..3], &records[..], &records[..]] {
            let write = async |transaction: &tokio_postgres::Transaction<'_>, new: &[(i64, i64)]| {
                for (_, cents) in new {
                    book(transaction, *cents).await?;
                }
                Ok::<_, tokio_postgres::Error>(())
            };
            let new = sink
                .write(&mut client, ("payments", 2), part, |record| record.0, write)
                .await;
            written.push(new.unwrap());
        }
        assert_eq!(written, [2, 1, 0, 2, 0]);
        assert_eq!(
            sink.positions(&client, "payments").await.unwrap(),
            BTreeMap::from([(2, 8)])
        );
    });
    assert_eq!(bank.cents(), [0, 100, 300, 400, 700]);
}

const PAYS: &str = "beyond_the_log::pay_and_die";

/// A provider whose ledger outlives the calling process, which dies when the charge is made.
struct Ledger {
    database: Database,
    dies: bool,
}

#[async_trait::async_trait]
impl Provider for Ledger {
    type Request = i64;
    type Answer = i64;

    async fn call(&self, idempotency_key: &str, cents: &i64) -> Result<i64, ProviderError> {
        let unknown = |error: &dyn std::fmt::Display| ProviderError::Unknown(error.to_string());
        let client = self.database.connect().await.map_err(|error| unknown(&error))?;
        let charge = "insert into charges (key, cents) values ($1, $2) on conflict (key) do update set seen = charges.seen + 1 returning cents";
        let row = client
            .query_one(charge, &[&idempotency_key, cents])
            .await
            .map_err(|error| unknown(&error))?;
        if self.dies {
            std::process::abort();
        }
        Ok(row.get(0))
    }
}

#[test]
#[ignore = "run by crash_after_the_provider_charges_does_not_charge_twice"]
fn pay_and_die() {
    if is_child_of_test(PAYS) {
        now(pay(&std::env::var("BANK").unwrap(), true)).unwrap();
    }
}

async fn pay(connection: &str, dies: bool) -> Result<i64, CallError> {
    let database = Database::new(connection)?;
    let client = database.connect().await?;
    let calls = Calls::new("ledger", Ledger { database, dies }, CallSettings::default());
    calls.call(&client, "order-1", &700).await
}

#[test]
fn crash_after_the_provider_charges_does_not_charge_twice() {
    let bank = Bank::new();
    let client = async || bank.database().connect().await.unwrap();
    let table = "create table charges (key text primary key, cents bigint not null, seen integer not null default 1)";
    now(async { client().await.batch_execute(table).await }).unwrap();
    let mut child = ChildApp::this_test(PAYS)
        .unwrap()
        .env("BANK", &bank.connection)
        .start()
        .unwrap();
    assert_eq!(child.wait(LIMIT).unwrap(), ABORTED, "{:?}", child.lines());
    assert_eq!(now(pay(&bank.connection, false)).unwrap(), 700);
    assert_eq!(now(pay(&bank.connection, false)).unwrap(), 700);
    now(async {
        let row = client()
            .await
            .query_one("select count(*), min(cents), min(seen) from charges", &[])
            .await
            .unwrap();
        let seen: (i64, i64, i32) = (row.get(0), row.get(1), row.get(2));
        assert_eq!(seen, (1, 700, 2), "one charge, asked for twice and no more");
        let status = "select status from streams_attempt";
        assert_eq!(
            client().await.query_one(status, &[]).await.unwrap().get::<_, String>(0),
            "done"
        );
    });
}

/// Charges, but does not respond while `silent` is set. It supports idempotency keys.
#[derive(Clone, Default)]
struct Card {
    charges: Arc<Mutex<BTreeMap<String, u64>>>,
    silent: Arc<AtomicBool>,
    calls: Arc<AtomicU32>,
}

#[async_trait::async_trait]
impl Provider for Card {
    type Request = u64;
    type Answer = String;

    async fn call(&self, idempotency_key: &str, cents: &u64) -> Result<String, ProviderError> {
        self.calls.fetch_add(1, Ordering::Relaxed);
        if *cents > 1_000 {
            return Err(ProviderError::Refused("too much".to_owned()));
        }
        let charged = *self
            .charges
            .lock()
            .unwrap()
            .entry(idempotency_key.to_owned())
            .or_insert(*cents);
        if self.silent.load(Ordering::Relaxed) {
            std::future::pending::<()>().await;
        }
        Ok(format!("charged {charged}"))
    }
}

#[test]
fn unresponsive_provider_charges_once_and_opens_the_breaker() {
    let bank = Bank::new();
    let card = Card::default();
    let settings = CallSettings {
        deadline: Duration::from_millis(50),
        tries: 2,
        pause: Duration::from_millis(1),
        breaker: BreakerSettings {
            window: 4,
            failures: 4,
            open_ms: 300,
            longest_open_ms: 300,
        },
        ..CallSettings::default()
    };
    let calls = Calls::new("card", card.clone(), settings);
    let breaker = calls.breaker();
    now(async {
        let client = bank.database().connect().await.unwrap();
        card.silent.store(true, Ordering::Relaxed);
        for _ in 0..2 {
            let unknown = calls.call(&client, "order-1", &700).await;
            assert!(
                matches!(unknown, Err(CallError::Unknown { tries: 2, .. })),
                "{unknown:?}"
            );
        }
        assert_eq!(*breaker.borrow(), BreakerState::Open);
        let before = card.calls.load(Ordering::Relaxed);
        let paused = calls.call(&client, "order-2", &800).await;
        assert!(matches!(paused, Err(CallError::Paused { .. })), "{paused:?}");
        assert_eq!(
            card.calls.load(Ordering::Relaxed),
            before,
            "nothing is sent while it is open"
        );

        card.silent.store(false, Ordering::Relaxed);
        calls.ready().await;
        assert_eq!(calls.call(&client, "order-1", &700).await.unwrap(), "charged 700");
        assert_eq!(*breaker.borrow(), BreakerState::Closed);
        // A later process finds the stored result and makes no call.
        let after = card.calls.load(Ordering::Relaxed);
        let later = Calls::new("card", card.clone(), settings);
        assert_eq!(later.call(&client, "order-1", &700).await.unwrap(), "charged 700");
        assert!(matches!(
            later.call(&client, "order-1", &701).await,
            Err(CallError::KeyReused(_))
        ));
        assert_eq!(card.calls.load(Ordering::Relaxed), after);
        for _ in 0..2 {
            let refused = later.call(&client, "order-3", &2_000).await;
            assert!(matches!(refused, Err(CallError::Refused(_))), "{refused:?}");
        }
        assert_eq!(card.calls.load(Ordering::Relaxed), after + 1, "a no is a no");
    });
    assert_eq!(
        *card.charges.lock().unwrap(),
        BTreeMap::from([("order-1".to_owned(), 700)])
    );
}
