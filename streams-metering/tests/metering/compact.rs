//! The compact pages of facts.

use fastrand::Rng;
use serde_json::json;
use streams_core::test_driver::broker_of;
use streams_dsl::lock::TopologyLock;
use streams_dsl::prelude::*;
use streams_metering::*;

use crate::harness::*;

fn release(meters: &[Meter]) -> Topology {
    topology(meters.iter().cloned().fold(Metering::new(), Metering::meter))
}

fn start(meters: &[Meter]) -> Service {
    let config = StreamsConfig::new("billing", "localhost:9092");
    let mut service = Service::configured(release(meters), &config, 1, |_| {});
    service.command("01-01", &subscribe("01-01", per_unit("1")));
    service
}

fn account_version(service: &Service) -> u8 {
    let rows = broker_of(&service.driver).read_committed("billing-metering-accounts-changelog");
    let (_, row) = rows
        .iter()
        .rfind(|(_, row)| row.key.as_deref() == Some(b"acme".as_slice()))
        .unwrap();
    row.value.as_ref().unwrap()[0]
}

/// The lockfiles of earlier releases must still match.
#[test]
fn accounts_have_version_3_and_the_lockfile_has_format_2() {
    let meters = [Meter::sum("units", "units")];
    assert_eq!(account_version(&start(&meters)), 3);
    let lockfile = TopologyLock::of(&release(&meters)).unwrap().to_text();
    assert!(
        lockfile.contains("metering 2") && !lockfile.contains("metering 3"),
        "{lockfile}"
    );
}

#[test]
fn events_are_voided_after_the_meters_change() {
    // Each void of a maximum needs the facts of the other events.
    let (peak, calls) = (Meter::max("units", "units"), Meter::count("calls"));
    let releases = [vec![peak.clone()], vec![peak.clone(), calls.clone()], vec![calls, peak]];
    let mut service = start(&releases[0]);
    let events = Vec::from_iter((1..=45_i64).map(|value| units(&value.to_string(), "01-02", value)));
    for (meters, events) in releases.iter().zip(events.chunks(15)) {
        service.driver.restart_with(release(meters)).unwrap();
        for event in events {
            service.send(event);
        }
    }
    service.driver.restart_with(release(&releases[2])).unwrap();
    for left in (2..events.len()).rev() {
        service.send(&correction("void", time("01-03"), &events[left], None));
        assert_eq!(
            service.account().periods[0].quantity("units"),
            Decimal::from(left as u64)
        );
    }
    service.pass("02-02");
    assert_eq!(service.totals(), ["01-01/final 2.00"]);
    assert_eq!(service.rejects(), []);
}

/// The meters and values are the benchmark's. The bytes are uncompressed, so each page has the meters' names.
#[test]
fn a_fact_takes_less_than_28_bytes() {
    const EVENTS: usize = 300;
    let meters = [
        Meter::sum("units", "units").optional(),
        Meter::sum("input_tokens", "input_tokens"),
        Meter::sum("output_tokens", "output_tokens"),
        Meter::count("requests"),
    ];
    let (mut service, mut random, mut at) = (start(&meters), Rng::with_seed(1), time("01-02"));
    for id in 0..EVENTS {
        at.0 += random.i64(0..200_000);
        let data = json!({"input_tokens": random.u32(..4_000), "output_tokens": random.u32(..500)});
        service.send(&event(&id.to_string(), &at.to_string(), data));
    }
    assert_eq!(
        service.account().periods[0].quantity("requests"),
        Decimal::from(EVENTS as u64)
    );
    let rows = service
        .driver
        .key_values::<Vec<u8>, Vec<u8>>("metering-ledger")
        .unwrap();
    let pages = rows.iter().filter(|(key, _)| key.starts_with(b"acme\0f"));
    let bytes = pages.map(|(_, row)| row.value.len()).sum::<usize>() / EVENTS;
    assert!((12..28).contains(&bytes), "{bytes} bytes");
}
