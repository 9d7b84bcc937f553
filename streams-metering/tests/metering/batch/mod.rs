//! Compares random histories, each in several orders of arrival, with a batch computation. `METERING_HISTORIES=FROM..TO` chooses
//! other seeds.

mod history;
mod oracle;
mod views;

use std::collections::{BTreeMap, BTreeSet};

use fastrand::Rng;
use streams_dsl::prelude::*;
use streams_metering::*;

use self::history::{History, Input};
use self::oracle::METERS;
use crate::harness::Service;

fn run(inputs: &[Input], order: ProcessingOrder, random: &mut Rng, explained: &mut usize) -> Service {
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
        .map(|meter| meter.group_by(["group"]));
    let metering = Metering::new()
        .grace(DAY)
        .slice_facts(random.choice([1, 3, 30_000]).unwrap());
    let counts_usage = random.bool();
    let start = if counts_usage {
        Service::counting
    } else {
        Service::tuned
    };
    let mut service = start(
        meters.fold(metering, Metering::meter),
        order,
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
    for inputs in inputs.chunks(if is_live { inputs.len().div_ceil(2) } else { usize::MAX }) {
        match is_live {
            true => pipe(&mut service.driver, inputs).unwrap(),
            false => service.driver.with_backlog(|driver| pipe(driver, inputs)).unwrap(),
        }
        *explained += views::explain_all(&mut service);
    }
    views::check_pending(&mut service);
    service.pass("2027-09-01T00:00:00Z");
    service.driver.advance_wall_clock_time(MINUTE).unwrap();
    if counts_usage {
        views::check_counted_usage(&mut service);
    }
    service
}

fn cents(amount: &Decimal) -> i128 {
    (amount * &100.into()).normalized().to_string().parse().unwrap()
}

#[test]
fn bills_equal_a_batch_computation() {
    let seeds = std::env::var("METERING_HISTORIES").unwrap_or("0..4".into());
    let (from, to) = seeds.split_once("..").unwrap();
    let (mut corrections, mut credited, mut explained) = (0, 0, 0);
    // These have rare cases of `explain`.
    let rare = [38, 50, 228, 303].into_iter().filter(|_| from == "0");
    for seed in rare.chain(from.parse().unwrap()..to.parse().unwrap()) {
        println!("seed {seed}");
        let random = &mut Rng::with_seed(seed);
        let (history, mut expected) = (History::random(random), BTreeMap::new());
        for (number, customer) in history.customers.iter().enumerate() {
            let id = |(start, subscription): (i64, usize)| {
                format!("c{number}/{}{}", Time(start), ["", "@add-on"][subscription])
            };
            expected.extend(customer.bills().into_iter().map(|(period, bill)| (id(period), bill)));
        }
        expected.retain(|_, bill| *bill != [0; 2]);
        credited += expected.values().filter(|[_, credits]| *credits > 0).count();

        for order in [
            ProcessingOrder::LogTime,
            ProcessingOrder::LogTime,
            ProcessingOrder::EventTime,
        ] {
            let mut service = run(&history.inputs(random), order, random, &mut explained);
            let mut rejects = service.read::<Reject>("rejects");
            rejects.retain(|reject| reject.reason != RejectReason::NoSubscription);
            assert_eq!(
                (rejects, service.read::<Conflict>("conflicts")),
                (vec![], vec![]),
                "seed {seed}"
            );

            let (mut billed, mut ids) = (BTreeMap::<String, [i128; 2]>::new(), BTreeSet::new());
            for statement in service.read::<Statement>("statements") {
                assert!(ids.insert(statement.id.clone()), "seed {seed}: {} twice", statement.id);
                if statement.kind != StatementKind::Draft {
                    let bill = billed.entry(inspect::split_id(&statement.id).0.to_owned()).or_default();
                    *bill = [bill[0] + cents(&statement.total), bill[1] + cents(&statement.credits)];
                    corrections += usize::from(statement.kind == StatementKind::Correction);
                }
            }
            billed.retain(|_, bill| *bill != [0; 2]);
            assert_eq!(billed, expected, "seed {seed}, {order:?}");
            for alert in service.read::<Alert>("alerts") {
                assert!(ids.insert(alert.id.clone()), "seed {seed}: {} twice", alert.id);
            }
            for (_, record) in service
                .driver
                .broker()
                .read_committed("billing-metering-periods-changelog")
            {
                let period = record
                    .value
                    .map(|json| serde_json::from_slice::<Period>(&json).unwrap());
                assert!(period.is_none_or(|period| period.counts.is_conserved()), "seed {seed}");
            }
            // Every period has expired, and with it its facts, tallies and statements.
            let rows = service
                .driver
                .key_values::<Vec<u8>, Vec<u8>>("metering-ledger")
                .unwrap();
            let left = rows
                .iter()
                .map(|(key, _)| key)
                .find(|key| key.starts_with(b"c") && b"finoprst".contains(&key[3]));
            assert_eq!(left, None, "seed {seed}");
        }
    }
    assert!(
        corrections > 20 && credited > 2 && explained > 20,
        "{corrections} corrections, {credited} periods with credits, {explained} events explained"
    );
}
