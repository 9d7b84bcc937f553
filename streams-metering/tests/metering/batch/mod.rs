//! Compares random histories, each in several orders of arrival, with a batch computation and the rules for changes.
//! `METERING_HISTORIES=FROM..TO` chooses other seeds.

mod bound;
mod gauges;
mod history;
mod metered;
mod oracle;
mod prices;
mod rules;
mod views;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Mutex;
use std::thread;

use fastrand::Rng;
use streams_core::test_driver::broker_of;
use streams_dsl::prelude::*;
use streams_metering::inspect::{is_conserved, slice_facts};
use streams_metering::*;

use self::history::{History, Input};
use self::oracle::METERS;
use crate::harness::{Service, topology_with};

fn run(history: &History, order: ProcessingOrder, random: &mut Rng, explained: &mut usize) -> Service {
    let inputs = history.inputs(random);
    let others = [
        Meter::sum,
        Meter::min,
        Meter::max,
        Meter::mean,
        Meter::latest,
        Meter::distinct,
        Meter::level,
    ];
    let meters = others.iter().zip(&METERS[1..]).map(|(new, name)| new(name, "value"));
    let meters = meters
        .chain([Meter::count("count")])
        .filter(|meter| history.meters.contains(&meter.name()));
    let meters = meters.map(|meter| meter.group_by(["group"]).allowing_negative());
    let metering = slice_facts(
        Metering::new()
            .grace(DAY)
            .spread_closing(random.choice([0, 1, 500]).unwrap() * 10 * MINUTE, Time(0)),
        random.choice([1, 3, 30_000]).unwrap(),
    );
    let counts_usage = random.bool();
    let metering = meters.fold(metering, Metering::meter);
    let config = StreamsConfig::new("billing", "localhost:9092").processing_order(order);
    let mut service = Service::configured(
        topology_with(metering, counts_usage),
        &config,
        random.i32(1..4),
        |options: &mut DriverOptions| {
            options.settings.cache_bytes = random.choice([0, 4 << 10, 1 << 20]).unwrap();
            options.commit_each = random.u8(0..4) == 0;
        },
    );
    let pipe = |driver: &mut TopologyTestDriver, inputs: &[Input]| {
        inputs.iter().try_for_each(|(written_ms, topic, key, value)| {
            driver.pipe(
                topic,
                Some(&[*key]),
                Some(value.to_string().as_bytes()),
                *written_ms,
                Headers::empty(),
            )
        })
    };
    let is_live = random.bool();
    let halves = inputs.chunks(if is_live { inputs.len().div_ceil(2) } else { usize::MAX });
    for inputs in halves {
        match is_live {
            true => pipe(&mut service.driver, inputs).unwrap(),
            false => service.driver.with_backlog(|driver| pipe(driver, inputs)).unwrap(),
        }
        *explained += views::explain_all(&mut service);
        crate::calculations::check_all(&mut service);
    }
    views::check_pending(&mut service);
    service.pass("2027-09-01T00:00:00Z");
    service.driver.advance_wall_clock_time(MINUTE).unwrap();
    if counts_usage {
        views::check_counted_usage(&mut service);
    }
    service
}

fn period_id(customer: usize, start: i64, subscription: usize) -> String {
    format!("c{customer}/{}{}", Time(start), ["", "@add-on"][subscription])
}

/// The total and the credits of each period.
type Bills<T> = BTreeMap<String, [T; 2]>;

fn bills(statements: &[Statement]) -> Bills<Decimal> {
    let mut bills = Bills::<Decimal>::new();
    for statement in statements {
        let [total, credits] = bills.entry(inspect::split_id(&statement.id).0.to_owned()).or_default();
        *total += &statement.total;
        *credits += &statement.credits;
    }
    bills.retain(|_, bill| !bill.iter().all(Decimal::is_zero));
    bills
}

/// Compares bills with the batch computation. Each line can differ by its rounding.
fn compare(history: &History, statements: &[Statement]) {
    let mut expected = Bills::<f64>::new();
    for (number, customer) in history.customers.iter().enumerate() {
        let bills = customer.bills(&history.meters).into_iter();
        expected.extend(bills.map(|((start, subscription), bill)| (period_id(number, start, subscription), bill)));
    }
    let (billed, lines) = (bills(statements), rules::lines(statements));
    for id in expected.keys().chain(billed.keys()) {
        // Credits carry the rounding of other periods.
        let roundings = [lines.keys().filter(|(period, ..)| period == id).count(), lines.len()];
        let billed = billed
            .get(id)
            .cloned()
            .unwrap_or_default()
            .map(|it| it.to_string().parse::<f64>().unwrap());
        let expected = expected.get(id).copied().unwrap_or_default();
        let is_close =
            |at: usize| (billed[at] - expected[at]).abs() <= (roundings[at] + 9) as f64 * 0.1_f64.powi(history.places);
        assert!(
            is_close(0) && is_close(1),
            "{id}: billed {billed:?}, expected {expected:?}"
        );
    }
}

/// Checks one history, and returns its numbers of corrections, periods with credits and explained events.
fn check(seed: u64) -> [usize; 3] {
    let (mut corrections, mut credited, mut explained) = (0, 0, 0);
    let random = &mut Rng::with_seed(seed);
    let (mut history, mut first) = (History::random(random), None);
    if seed % 4 == 3 {
        history.include_first_tiers();
    }
    crate::fairness::check(seed);
    for order in [
        ProcessingOrder::LogTime,
        ProcessingOrder::LogTime,
        ProcessingOrder::EventTime,
    ] {
        let mut service = run(&history, order, random, &mut explained);
        let mut rejects = service.read::<Reject>("rejects");
        // Commands arrive in any order, and grants have any times.
        let notices = [
            "this plan applies only until",
            "already ends the subscription",
            "cannot pay anything",
        ];
        rejects.retain(|reject| match reject.reason {
            RejectReason::Adjusted => !notices.iter().any(|text| reject.message.contains(text)),
            reason => reason != RejectReason::NoSubscription,
        });
        assert_eq!((rejects, service.read::<Conflict>("conflicts")), (vec![], vec![]));

        let (mut statements, mut ids) = (service.read::<Statement>("statements"), BTreeSet::new());
        for statement in &statements {
            assert!(ids.insert(statement.id.clone()), "{} twice", statement.id);
            corrections += usize::from(statement.kind == StatementKind::Correction);
            credited += usize::from(statement.kind == StatementKind::Final && statement.credits.is_positive());
        }
        statements.retain(|statement| matches!(statement.kind, StatementKind::Final | StatementKind::Correction));
        let first = first.get_or_insert_with(|| {
            compare(&history, &statements);
            rules::check(&history, &statements);
            statements.clone()
        });
        assert_eq!(bills(&statements), bills(first), "{order:?}");
        for alert in service.read::<Alert>("alerts") {
            assert!(ids.insert(alert.id.clone()), "{} twice", alert.id);
        }
        for (_, record) in broker_of(&service.driver).read_committed("billing-metering-periods-changelog") {
            let period = record
                .value
                .map(|json| serde_json::from_slice::<Period>(&json).unwrap());
            assert!(period.is_none_or(|period| is_conserved(&period.counts)));
        }
        // Every period has expired, and with it its facts, tallies and statements.
        let rows = service
            .driver
            .key_values::<Vec<u8>, Vec<u8>>("metering-ledger")
            .unwrap();
        let left = rows
            .iter()
            .map(|(key, _)| key)
            .find(|key| key.starts_with(b"c") && b"bfiknoprst".contains(&key[3]));
        assert_eq!(left, None);
    }
    if let Some(plain) = first.filter(|_| !history.has_negative_usage) {
        let changed = run(
            &history.disguised(random),
            ProcessingOrder::LogTime,
            random,
            &mut explained,
        );
        rules::check_unchanged(
            &history.customers,
            &rules::lines(&plain),
            &rules::lines(&changed.statements()),
        );
    }
    [corrections, credited, explained]
}

#[test]
#[allow(
    clippy::disallowed_types,
    clippy::disallowed_methods,
    reason = "the histories run in parallel"
)]
fn bills_equal_a_batch_computation() {
    let range = std::env::var("METERING_HISTORIES").unwrap_or("0..10".into());
    let (from, to) = range.split_once("..").unwrap();
    // These have a refund in a period whose earlier draws have expired.
    let rare = [138, 229].into_iter().filter(|_| from == "0");
    let seeds = Mutex::new(rare.chain(from.parse::<u64>().unwrap()..to.parse().unwrap()));
    let (counts, failed) = (Mutex::new([0; 3]), Mutex::new(Vec::new()));
    let next = || {
        seeds
            .lock()
            .unwrap()
            .next()
            .filter(|_| failed.lock().unwrap().len() < 10)
    };
    let work = || {
        while let Some(seed) = next() {
            match thread::Builder::new()
                .name(format!("seed {seed}"))
                .spawn(move || check(seed))
                .unwrap()
                .join()
            {
                Ok(own) => counts
                    .lock()
                    .unwrap()
                    .iter_mut()
                    .zip(own)
                    .for_each(|(sum, own)| *sum += own),
                Err(_) => failed.lock().unwrap().push(seed),
            }
        }
    };
    thread::scope(|scope| (0..thread::available_parallelism().unwrap().get()).for_each(|_| drop(scope.spawn(work))));
    assert_eq!(failed.into_inner().unwrap(), [0; 0], "these seeds have failed");
    let [corrections, credited, explained] = counts.into_inner().unwrap();
    assert!(
        corrections > 20 && credited > 6 && explained > 20,
        "{corrections} corrections, {credited} periods with credits, {explained} events explained"
    );
}
