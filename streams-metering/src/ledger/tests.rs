//! What a cached head knows saves scans, and changes no row and no output.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::sync::Arc;

use fastrand::Rng;
use serde_json::{Value, json};
use streams_dsl::Direction;

use super::book::Book;
use super::contract::ParsedContracts;
use super::head::Head;
use super::rows::{Keys, Rows, TableSet, Visit};
use super::settle::Emit;
use super::{Fallible, Output};
use crate::meter::{Aggregation, Reading};
use crate::pipeline::slice_facts;
use crate::rating::{Fact, FactKind};
use crate::schedule::DAY_MS;
use crate::{Group, Meter, Metering, Origin, Time, binary};

#[derive(Default)]
struct CountedRows {
    rows: BTreeMap<Vec<u8>, Vec<u8>>,
    /// The table of each scan.
    scanned: String,
}

impl Rows for CountedRows {
    fn scan(&mut self, (keys, direction): Keys, visit: Visit<'_>) -> Fallible {
        self.scanned.push(keys.end()[CUSTOMER.len() + 1].into());
        let mut rows = Vec::from_iter(self.rows.range(keys));
        if direction == Direction::Reverse {
            rows.reverse();
        }
        for (key, value) in rows {
            if !visit(key, value)? {
                break;
            }
        }
        Ok(())
    }

    fn get(&mut self, key: &Vec<u8>) -> Fallible<Option<Vec<u8>>> {
        Ok(self.rows.get(key).cloned())
    }

    fn put(&mut self, key: &Vec<u8>, value: Option<Vec<u8>>) -> Fallible {
        self.rows.remove(key);
        self.rows.extend(value.map(|value| (key.clone(), value)));
        Ok(())
    }
}

const CUSTOMER: &str = "acme";

struct Account {
    settings: Metering,
    head: Box<Head>,
    rows: CountedRows,
    contracts: RefCell<ParsedContracts>,
    emitted: Vec<String>,
}

fn day(number: i64) -> Time {
    Time(number * DAY_MS)
}

fn subscribe(at: Time, price: u32) -> Value {
    let charges = [json!({"meter": "units", "price": {"per_unit": price}})];
    json!({
        "customer": CUSTOMER, "action": "subscribe", "at": at,
        "schedule": {"anchor": "1970-01-01", "zone": "UTC", "unit": "day"},
        "plan": {"name": "pro", "version": price, "currency": "USD", "charges": charges},
    })
}

impl Account {
    fn new() -> Self {
        let mut settings = slice_facts(Metering::new().meter(Meter::sum("units", "units")), 3);
        settings.horizon_ms = 2 * DAY_MS;
        Account {
            settings,
            head: Head::of_new_account(),
            rows: CountedRows::default(),
            contracts: RefCell::default(),
            emitted: Vec::new(),
        }
    }

    /// Returns the tables that the change has scanned.
    fn change(&mut self, now: Time, change: impl FnOnce(&mut Book<'_>) -> Fallible) -> String {
        self.head.as_of = now;
        let mut book = Book::open(&mut self.rows, &self.settings, CUSTOMER, &mut self.head);
        book.contracts = Some(&self.contracts);
        change(&mut book).unwrap();
        for output in book.save().unwrap() {
            if let Output::Statement(statement) = output {
                self.emitted.push(serde_json::to_string(&statement).unwrap());
            }
        }
        std::mem::take(&mut self.rows.scanned)
    }

    fn command(&mut self, now: Time, command: &Value) -> String {
        let json = command.to_string();
        self.change(now, |book| book.execute(json.as_bytes(), &Origin::default(), now, true))
    }

    fn event(&mut self, now: Time, time: Time) -> String {
        let reading = Reading {
            meter: "units".to_owned(),
            group: Group::new(),
            aggregation: Aggregation::Sum,
            value: 7.into(),
            member: String::new(),
        };
        let fact = Fact {
            kind: FactKind::Added,
            key: [0; 12],
            time,
            nanos: 0,
            partition: 0,
            offset: now.0,
            id: None,
            readings: vec![reading],
            statements: 0,
        };
        self.change(now, |book| book.book(&[fact]).map(drop))
    }

    fn settle(&mut self, now: Time) -> String {
        self.change(now, |book| book.settle(Emit::Everything))
    }

    fn evict(&mut self) {
        self.head = binary::transcode(&self.head).unwrap();
    }

    fn step(&mut self, now: Time, random: &mut Rng) {
        let time = now.plus(random.i64(-3 * DAY_MS..DAY_MS));
        match random.u8(..12) {
            0 | 1 => self.command(now, &subscribe(time, random.u32(1..4))),
            2 => self.command(now, &json!({"customer": CUSTOMER, "action": "cancel", "at": time})),
            3 | 4 => self.settle(now),
            5 => self.change(now, |book| {
                book.settle(Emit::Everything)?;
                book.reject_pending()?;
                book.expire(Time::MAX)
            }),
            6 | 7 => self.event(now, time),
            _ => self.event(now, now),
        };
    }
}

#[test]
fn a_new_customer_and_its_periods_need_few_scans() {
    let mut account = Account::new();
    assert_eq!(account.command(day(1), &subscribe(day(1), 1)), "");
    assert_eq!(account.event(day(1), day(1)), "");
    for number in 2..5 {
        let scanned = account.settle(day(number));
        assert!(number == 2 || scanned.is_empty(), "a draft has scanned {scanned}");
        assert_eq!(account.event(day(number), day(number)), "");
        assert_eq!(account.settle(day(number).plus(DAY_MS / 2)), "ps");
    }
    assert_eq!(account.emitted.len(), 6);
    account.evict();
    assert_eq!(account.event(day(5), day(5)), "sc");
}

#[test]
fn a_contract_is_parsed_once_while_there_is_room() {
    let mut contracts = ParsedContracts::default();
    let json = |time: i64| json!({"terms": ["", Time(time), null]}).to_string().into_bytes();
    let first = contracts.get(json(0)).unwrap();
    assert!(Arc::ptr_eq(&first, &contracts.get(json(0)).unwrap()));
    for time in 1..4_000 {
        assert!(contracts.get(json(time)).unwrap() != first);
    }
    assert_eq!(Arc::strong_count(&first), 1);
}

#[test]
fn rows_and_statements_do_not_depend_on_what_is_known() {
    for seed in 0..30 {
        let (mut cached, mut plain, mut now) = (Account::new(), Account::new(), day(10));
        let mut random = Rng::with_seed(seed);
        plain.head.known.empty = TableSet::default();
        for step in 0..60 {
            now = now.plus(random.i64(1..DAY_MS / 3));
            plain.step(now, &mut Rng::with_seed(random.get_seed()));
            cached.step(now, &mut random);
            plain.evict();
            plain.contracts.take();
            let heads = [&cached, &plain].map(|it| binary::encode(&it.head).unwrap());
            assert!(
                heads[0] == heads[1] && cached.rows.rows == plain.rows.rows && cached.emitted == plain.emitted,
                "seed {seed}, step {step}"
            );
        }
    }
}
