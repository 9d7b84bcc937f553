//! The examples `order-copy`, `ledger`, `payment-capture` and `inventory-reservation`, killed while they work.

use std::collections::BTreeMap;

use inventory_reservation::{Action, Command, Event, Status};
use ledger::{Entry, Transfer};
use order_copy::Order;
use payment_capture::{Capture, Outcome, StubProvider};
use streams_dsl::KafkaStreams;
use streams_outbox::{Relay, RelayConfig};
use streams_testkit::{Exit, NewRecord, RunningApp, is_child_of_test, wait_until};
use streams_tests::broker;

use crate::shop::{Books, LIMIT, Service, each_once, or_log, run_until_killed};

const CHILD: &str = "examples_beyond::example_process";

fn kills() -> i64 {
    std::env::var("STREAMS_CRASH_EXAMPLE_KILLS").map_or(2, |kills| kills.parse().unwrap())
}

fn json(key: &str, value: &impl serde::Serialize) -> NewRecord {
    NewRecord::new(key, serde_json::to_vec(value).unwrap())
}

#[test]
#[ignore = "run by under_kills"]
fn example_process() {
    if !is_child_of_test(CHILD) {
        return;
    }
    let (service, database) = Service::of_parent();
    let [input, out, rejected] = ["in", "out", "rejected"].map(|name| service.topic(name));
    let _relay;
    let streams = match service.id.split('-').next().unwrap() {
        "orders" => order_copy::copy(&input, &out, &rejected)
            .unwrap()
            .instance(service.config()),
        "ledger" => {
            _relay = Relay::start(&RelayConfig::new(&service.id, database.clone(), &service.bootstrap)).unwrap();
            ledger::bookings(database, &input, &out, &rejected)
                .unwrap()
                .instance(service.config())
        }
        "payments" => {
            let capture = payment_capture::through(StubProvider::open(&database).unwrap(), database).unwrap();
            KafkaStreams::new(
                payment_capture::topology(&input, &out, capture).unwrap(),
                service.config(),
            )
        }
        _ => KafkaStreams::new(inventory_reservation::topology(&input, &out).unwrap(), service.config()),
    };
    let streams = streams.unwrap();
    streams.start().unwrap();
    run_until_killed(&streams);
}

/// Produces the input in portions, and kills the process in each as soon as `progress` advances. Returns the process
/// that finished the rest.
fn under_kills(
    service: &Service,
    books: Option<&Books>,
    input: &[NewRecord],
    progress: impl Fn() -> i64,
) -> RunningApp {
    let child = service.child(CHILD, books);
    for portion in input.chunks(input.len().div_ceil(kills() as usize)) {
        let before = progress();
        broker().produce(&service.topic("in"), portion.to_vec()).unwrap();
        let mut running = child.start().unwrap();
        or_log(wait_until("progress", LIMIT, || Ok(progress() > before)), &running);
        assert_eq!(running.kill().unwrap(), Exit::Signal(9), "{:?}", running.lines());
    }
    let running = child.start().unwrap();
    service.wait_consumed(&running);
    running
}

/// The output so far, committed or not, in tens, so that abort markers hardly count as progress.
fn written(service: &Service) -> i64 {
    broker()
        .topics()
        .end_offsets(&service.topic("out"))
        .unwrap()
        .values()
        .sum::<i64>()
        / 10
}

#[test]
fn order_copy_copies_or_rejects_each_order_once() {
    let service = Service::new("orders", &["in", "out", "rejected"], 2);
    let order = |number| {
        (
            format!("o-{number}"),
            Order {
                customer: format!("c-{number}"),
                cents: number % 10,
            },
        )
    };
    let orders: Vec<_> = (0..kills() * 5_000).map(order).collect();
    let input: Vec<_> = orders.iter().map(|(id, order)| json(id, order)).collect();
    let _running = under_kills(&service, None, &input, || written(&service));

    let (valid, empty): (BTreeMap<_, _>, BTreeMap<_, _>) = orders.into_iter().partition(|(_, order)| order.cents > 0);
    let copies = service.committed("out", valid.len());
    assert_eq!(
        each_once(copies.iter().map(|copy| (copy.key_text(), copy.value_json().unwrap()))),
        valid
    );
    let rejected = service.committed("rejected", empty.len());
    assert!(
        each_once(rejected.iter().map(|record| (record.key_text(), ())))
            .keys()
            .eq(empty.keys())
    );
}

#[test]
fn ledger_books_and_publishes_each_transfer_once_although_it_comes_twice() {
    let (service, books) = (Service::new("ledger", &["in", "out", "rejected"], 2), Books::new());
    ledger::migrate(&books.database).unwrap();
    let transfer = |cents| Transfer {
        from: format!("a-{}", cents % 5),
        to: format!("a-{}", (cents + 2) % 5),
        cents,
    };
    let (count, mut input, mut balances) = (kills() * 60, Vec::new(), BTreeMap::<String, i64>::new());
    for transfer in (1..=count).map(transfer) {
        input.extend(vec![json(&format!("t-{}", transfer.cents), &transfer); 2]);
        *balances.entry(transfer.from).or_default() -= transfer.cents;
        *balances.entry(transfer.to).or_default() += transfer.cents;
    }
    input.push(json("t-1", &transfer(7)));
    input.push(json(
        "t-1",
        &Transfer {
            from: "a\0".to_owned(),
            ..transfer(7)
        },
    ));
    let running = under_kills(&service, Some(&books), &input, || {
        books.rows("select from transfers").len() as i64
    });
    or_log(
        wait_until("the outbox to be sent", LIMIT, || Ok(books.has_sent_all())),
        &running,
    );

    assert_eq!(books.map("select * from accounts"), balances);
    let entries = service.committed("out", 2 * count as usize);
    let mut published = BTreeMap::<String, i64>::new();
    for record in &entries {
        let entry: Entry = record.value_json().unwrap();
        let balance = published.entry(record.key_text()).or_default();
        *balance += entry.cents;
        assert_eq!(entry.balance_cents, *balance, "{entry:?} is out of order");
    }
    assert_eq!((entries.len() as i64, published), (2 * count, balances));
    let rejected: Vec<_> = service
        .committed("rejected", 2)
        .iter()
        .map(|record| record.value_text())
        .collect();
    assert_eq!(
        rejected,
        [
            "the id belongs to another transfer",
            "the database does not take its values"
        ]
    );
}

#[test]
fn payment_capture_charges_once_whether_the_answer_or_the_process_is_lost() {
    let (service, books) = (Service::new("payments", &["in", "out"], 1), Books::new());
    StubProvider::open(&books.database).unwrap();
    // The first kill occurs while the first charge has no response. The last charge's timeout is handled by the retry
    // topic.
    let count = kills() * 10;
    let cents = |number| number * 100 + if number == 1 || number == count { 99 } else { 0 };
    let payments: Vec<_> = (1..=count)
        .map(|number| (format!("p-{number}"), cents(number)))
        .collect();
    let requests = payments.iter().cloned().chain([("large".to_owned(), 1_000_000)]);
    let input: Vec<_> = requests
        .flat_map(|(id, cents)| vec![json(&id, &Capture { cents }); 2])
        .collect();
    let _running = under_kills(&service, Some(&books), &input, || {
        books.rows("select from stub_charges").len() as i64
    });

    let results = service.committed("out", input.len());
    assert_eq!(
        books.map("select idempotency_key, cents from stub_charges"),
        each_once(payments)
    );
    let charges = books.map("select idempotency_key, 'ch-' || number from stub_charges");
    let outcomes = charges.into_iter().map(|(id, charge)| (id, Outcome::Captured(charge)));
    let outcomes = outcomes.chain([(
        "large".to_owned(),
        Outcome::Declined("outside the card's limits".to_owned()),
    )]);
    let mut told = BTreeMap::<String, Vec<Outcome>>::new();
    for result in results {
        told.entry(result.key_text())
            .or_default()
            .push(result.value_json().unwrap());
    }
    assert_eq!(told, each_once(outcomes.map(|(id, outcome)| (id, vec![outcome; 2]))));
    assert_eq!(
        books
            .rows("select from stub_charges where cents % 100 = 99 and calls > 1")
            .len(),
        2
    );
    assert!(
        books
            .rows("select from streams_attempt where status = 'open'")
            .is_empty()
    );
}

#[test]
fn inventory_reservation_never_gives_more_than_there_is() {
    let service = Service::new("stock", &["in", "out"], 2);
    let (mut input, mut expected) = (Vec::new(), BTreeMap::<String, Vec<Event>>::new());
    for number in 0..kills() * 1_000 {
        let (article, id) = (format!("article-{}", number % 7), number.to_string());
        let events = expected.entry(article.clone()).or_default();
        let (action, status, available) = match events.last().map_or(0, |event| event.available) {
            before if number % 5 == 0 => (Action::Restock(10), Status::Restocked(10), before + 10),
            before @ 3.. => (Action::Reserve(3), Status::Held(3), before - 3),
            before => (Action::Reserve(3), Status::Refused, before),
        };
        events.extend([true, false].map(|applied| Event {
            id: id.clone(),
            status: Some(status),
            applied,
            available,
        }));
        input.extend(vec![json(&article, &Command { id, action }); 2]);
    }
    let _running = under_kills(&service, None, &input, || written(&service));

    let mut events = BTreeMap::<String, Vec<Event>>::new();
    for record in service.committed("out", input.len()) {
        events
            .entry(record.key_text())
            .or_default()
            .push(record.value_json().unwrap());
    }
    assert_eq!(events, expected);
    assert!(
        events
            .values()
            .flatten()
            .any(|event| event.status == Some(Status::Refused))
    );
}
