//! The crash matrix. One service books a payment in a database (inbox, outbox), charges it at a provider and sends a receipt. It fails at
//! every point between these, by SIGKILL and by its own code. Afterwards topics, database and provider agree.
//!
//! Each cell is three payments in one transaction: one whose receipt the brokers already have, one that fails, and one
//! that requests the commit. The second one's id specifies where and how it fails, so nothing depends on timing.

use std::collections::BTreeMap;
use std::path::PathBuf;

use async_trait::async_trait;
use payment_capture::{Capture, StubProvider};
use streams_dsl::{BoxError, TransactionalLoop};
use streams_outbox::internal::choose::Refusal;
use streams_outbox::internal::relay_config_with_source;
use streams_outbox::internal::steps::{Outcome, Receipt, Slot};
use streams_outbox::internal::{ClaimedEvent, Measures, OutboxSource, PostgresSource};
use streams_outbox::{
    BlockingDatabase, BlockingInbox, CallSettings, Calls, Database, Inbox, OutboxError, OutboxEvent, Provider,
    ProviderError, Relay,
};
use streams_testkit::{Exit, Isolation, Record, is_child_of_test, wait_until};
use streams_tests::broker;

use crate::shop::{Books, LIMIT, Service, each_once, input, or_log, run_until_killed};

const CHILD: &str = "matrix::payments_process";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Point {
    /// In the middle of the database's transaction.
    BetweenPollAndCommit,
    AfterDatabaseCommit,
    /// The payment is on the topic twice, and the fault hits the second.
    DuplicateInput,
    ChargedButAnswerLost,
    BeforeSend,
    AfterSendBeforeCommit,
    BeforeOutboxRowIsMarked,
}

const POINTS: [Point; 7] = [
    Point::BetweenPollAndCommit,
    Point::AfterDatabaseCommit,
    Point::DuplicateInput,
    Point::ChargedButAnswerLost,
    Point::BeforeSend,
    Point::AfterSendBeforeCommit,
    Point::BeforeOutboxRowIsMarked,
];

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn topics_database_and_provider_agree_after_each_injected_fault() {
    let points = POINTS.into_iter().zip(["error", "panic"].into_iter().cycle());
    run(points.flat_map(|(point, manner)| [(point, "kill"), (point, manner)]));
}

#[test]
#[ignore = "run by cargo xtask nightly crash-matrix"]
fn systems_agree_after_every_failure_mode_at_every_point() {
    run(POINTS
        .into_iter()
        .flat_map(|point| ["error", "panic", "kill"].map(|manner| (point, manner))));
}

fn run(cells: impl Iterator<Item = (Point, &'static str)>) {
    let (service, books) = (Service::new("matrix", &["in", "receipts", "booked"], 1), Books::new());
    // There is no constraint, so only the inbox prevents a replay from adding a second row.
    books.rows("create table bookings (id text, cents bigint)");
    let child = service.child(CHILD, Some(&books));
    let mut running = child.start().unwrap();
    let (mut payments, mut aborted) = (BTreeMap::new(), Vec::new());
    let mut pay = |id: &str, times: usize| {
        let cents = 100 * (payments.len() as i64 + 1);
        payments.insert(id.to_owned(), cents);
        broker()
            .produce(&service.topic("in"), vec![input(id, &cents.to_be_bytes()); times])
            .unwrap();
    };
    for (point, manner) in cells {
        let id = format!("{point:?}:{manner}");
        let (first, last) = (format!("first:{id}"), format!("last:{id}"));
        pay(&first, 1);
        or_log(service.wait_sent("receipts", &first), &running);
        pay(&id, if point == Point::DuplicateInput { 2 } else { 1 });
        running
            .wait_for_line(LIMIT, |line| line.contains(&format!("FAULT {id}")))
            .unwrap();
        if manner == "kill" {
            assert_eq!(running.kill().unwrap(), Exit::Signal(9));
            running = child.start().unwrap();
        }
        // A failing relay does not affect the loop.
        if manner == "kill" || point != Point::BeforeOutboxRowIsMarked {
            aborted.push(first);
        }
        pay(&last, 1);
        let has_last = |receipts: &[Record]| receipts.iter().any(|receipt| receipt.key_text() == last);
        or_log(
            broker().wait_until(&service.topic("receipts"), LIMIT, has_last),
            &running,
        );
    }
    service.wait_consumed(&running);
    or_log(
        wait_until("the outbox to be sent", LIMIT, || Ok(books.has_sent_all())),
        &running,
    );
    assert_agreement(&service, &books, &payments);

    let all = broker().collector().isolation(Isolation::ReadUncommitted);
    let all = all.collect(&service.topic("receipts")).unwrap();
    for id in aborted {
        let sent = all.iter().filter(|record| record.key_text() == id).count();
        assert!(
            sent > 1,
            "{id} was never sent again: the fault has hit no open transaction"
        );
    }
}

fn assert_agreement(service: &Service, books: &Books, payments: &BTreeMap<String, i64>) {
    let topic = |name| {
        each_once(
            service
                .committed(name, payments.len())
                .iter()
                .map(|record| (record.key_text(), record.value_text())),
        )
    };
    assert_eq!(&books.map("select id, cents from bookings"), payments);
    assert_eq!(&books.map("select idempotency_key, cents from stub_charges"), payments);
    assert_eq!(topic("booked"), books.map("select id, cents::text from bookings"));
    assert_eq!(
        topic("receipts"),
        books.map("select idempotency_key, 'ch-' || number from stub_charges")
    );
    assert!(
        books
            .rows("select from streams_attempt where status <> 'done'")
            .is_empty()
    );
    let calls = books.map::<i32>("select idempotency_key, calls from stub_charges");
    for (id, calls) in calls {
        match id.split(':').next() {
            Some("ChargedButAnswerLost") => assert_eq!(calls, 2, "{id}"),
            // While the relay waits for its kill, the loop may be anywhere in this payment.
            Some("BeforeOutboxRowIsMarked") => {}
            _ => assert_eq!(calls, 1, "{id}: a known answer is not asked for again"),
        }
    }
}

/// Records injected faults as files, so that each occurs once across all processes.
#[derive(Clone, Debug)]
struct Faults(PathBuf);

impl Faults {
    fn reach(&self, point: Point, id: &str) -> Result<(), BoxError> {
        let Some(manner) = id.strip_prefix(&format!("{point:?}:")) else {
            return Ok(());
        };
        if std::fs::File::create_new(self.0.join(id)).is_err() {
            return Ok(());
        }
        println!("FAULT {id}");
        match manner {
            "error" => Err(id.into()),
            "panic" => panic!("{id}"),
            _ => loop {
                std::thread::park();
            },
        }
    }
}

#[test]
#[ignore = "run by topics_database_and_provider_agree_after_each_injected_fault"]
fn payments_process() {
    if !is_child_of_test(CHILD) {
        return;
    }
    let (service, database) = Service::of_parent();
    let faults = Faults(service.folder.clone());
    let payments = payments(&service, &database, faults.clone());
    let source = move |settings| FaultySource {
        rows: PostgresSource::new(database.clone(), settings),
        claimed: Vec::new(),
        faults: faults.clone(),
    };
    let _relay = Relay::start(&relay_config_with_source(&service.id, source, &service.bootstrap)).unwrap();
    run_until_killed(&payments.start(service.config_without_timed_commits()).unwrap());
}

fn payments(service: &Service, database: &Database, faults: Faults) -> TransactionalLoop {
    let inbox = BlockingInbox::new(Inbox::new("payments"), database.clone());
    let attempts = BlockingDatabase::new(database.clone());
    let provider = FaultyProvider(StubProvider::open(database).unwrap(), faults.clone());
    let calls = Calls::new(
        "cards",
        provider,
        CallSettings {
            tries: 1,
            deadline: LIMIT,
            ..CallSettings::default()
        },
    );
    let mut payments = TransactionalLoop::consume::<String, i64>(&[&service.topic("in")]);
    let (receipts, booked) = (
        payments.output::<String, String>(&service.topic("receipts")),
        service.topic("booked"),
    );
    let payments = payments.process(move |payment, transaction| {
        let (id, cents) = (payment.key, *payment.value);
        // The inbox stores which record was booked. This distinguishes a replay, whose receipt is still due, from a
        // duplicate.
        let place = transaction.event_id().to_string().into_bytes();
        let booked_at = inbox.answer_once(id, async |database| {
            database
                .execute("insert into bookings values ($1, $2)", &[id, &cents])
                .await?;
            OutboxEvent::new(id, &booked)
                .aggregate(id)
                .value(cents.to_string())
                .append(database)
                .await?;
            faults.reach(Point::BetweenPollAndCommit, id)?;
            Ok::<_, BoxError>(place.clone())
        })?;
        if booked_at != place {
            return faults.reach(Point::DuplicateInput, id);
        }
        faults.reach(Point::AfterDatabaseCommit, id)?;
        let charge = attempts.run(async |client| calls.call(client, id, &Capture { cents }).await)?;
        faults.reach(Point::BeforeSend, id)?;
        transaction.send(&receipts, id.clone(), charge);
        if id.starts_with("last:") {
            transaction.request_commit();
        }
        faults.reach(Point::AfterSendBeforeCommit, id)
    });
    payments.unwrap()
}

struct FaultyProvider(StubProvider, Faults);

#[async_trait]
impl Provider for FaultyProvider {
    type Request = Capture;
    type Answer = String;

    async fn call(&self, key: &str, request: &Capture) -> Result<String, ProviderError> {
        let charge = self.0.call(key, request).await?;
        let answered = self.1.reach(Point::ChargedButAnswerLost, key);
        answered
            .map(|()| charge)
            .map_err(|error| ProviderError::Unknown(error.to_string()))
    }
}

#[derive(Debug)]
struct FaultySource {
    rows: PostgresSource,
    claimed: Vec<ClaimedEvent>,
    faults: Faults,
}

#[async_trait]
impl OutboxSource for FaultySource {
    async fn claim(&mut self, slot: Slot, most: usize) -> Result<(Outcome, Vec<ClaimedEvent>), OutboxError> {
        let claimed = self.rows.claim(slot, most).await;
        claimed.inspect(|(_, events)| self.claimed.clone_from(events))
    }

    async fn mark_sent(&mut self, slot: Slot, receipt: Receipt) -> Result<Outcome, OutboxError> {
        self.before_marking()?;
        self.rows.mark_sent(slot, receipt).await
    }

    /// Marks rows too: those of a commit whose receipt had to be read back.
    async fn settle(&mut self, slot: Slot, receipt: Option<Receipt>) -> Result<Outcome, OutboxError> {
        self.before_marking()?;
        self.rows.settle(slot, receipt).await
    }

    async fn take_slot(&mut self) -> Result<Outcome, OutboxError> {
        self.rows.take_slot().await
    }

    async fn release(&mut self, slot: Slot, batch: i64, refusals: &[Refusal]) -> Result<Outcome, OutboxError> {
        self.rows.release(slot, batch, refusals).await
    }

    async fn keep_house(&mut self, slot: Slot) -> Result<Outcome, OutboxError> {
        self.rows.keep_house(slot).await
    }

    async fn leave(&mut self, slot: Slot) -> Result<Outcome, OutboxError> {
        self.rows.leave(slot).await
    }

    async fn measure(&mut self) -> Result<Measures, OutboxError> {
        self.rows.measure().await
    }

    fn disconnect(&mut self) {
        self.rows.disconnect();
    }
}

impl FaultySource {
    fn before_marking(&self) -> Result<(), OutboxError> {
        let reach = |event: &ClaimedEvent| self.faults.reach(Point::BeforeOutboxRowIsMarked, &event.event_id);
        self.claimed
            .iter()
            .try_for_each(reach)
            .map_err(|source| OutboxError::Store {
                doing: "marking",
                source,
            })
    }
}
