//! The setting `state.compact.rows`.

use fastrand::Rng;
use serde_json::json;
use streams_dsl::lock::TopologyLock;
use streams_dsl::prelude::*;
use streams_metering::*;

use crate::harness::*;

fn config(is_compact: bool) -> StreamsConfig {
    let config = StreamsConfig::new("billing", "localhost:9092");
    config
        .processing_order(ProcessingOrder::EventTime)
        .compact_rows(is_compact)
}

fn release(meters: &[Meter], is_compact: bool) -> Topology {
    let metering = meters.iter().cloned().fold(Metering::new(), Metering::meter);
    topology(metering).with_time_settings(&config(is_compact))
}

fn start(meters: &[Meter], is_compact: bool) -> Service {
    let mut service = Service::configured(release(meters, is_compact), &config(is_compact), 1, |_| {});
    service.command("01-01", &subscribe("01-01", per_unit("1")));
    service
}

fn account_version(service: &Service) -> u8 {
    let rows = service
        .driver
        .broker()
        .read_committed("billing-metering-accounts-changelog");
    let (_, row) = rows
        .iter()
        .rfind(|(_, row)| row.key.as_deref() == Some(b"acme".as_slice()))
        .unwrap();
    row.value.as_ref().unwrap()[0]
}

#[test]
fn the_lockfile_stays_the_same() {
    let [off, on] = [false, true].map(|is_compact| {
        let topology = release(&[Meter::count("units")], is_compact);
        TopologyLock::of(&topology).unwrap().to_text()
    });
    assert_eq!(off, on);
    assert!(!on.contains("metering 3"), "{on}");
}

#[test]
fn an_account_with_compact_facts_stays_in_version_3() {
    let meters = [Meter::sum("units", "units")];
    let mut service = start(&meters, false);
    for (day, is_compact, version) in [("01-02", false, 2), ("01-03", true, 3), ("02-04", false, 3)] {
        service.driver.restart_with(release(&meters, is_compact)).unwrap();
        service.send(&units(day, day, 1));
        assert_eq!(account_version(&service), version, "{day}");
    }
}

#[test]
fn events_are_voided_after_a_switch() {
    // Each void of a maximum needs the facts of the other events.
    let (peak, calls) = (Meter::max("units", "units"), Meter::count("calls"));
    let releases = [vec![peak.clone()], vec![peak.clone(), calls.clone()], vec![calls, peak]];
    for starts_compact in [false, true] {
        let (mut service, mut is_compact) = (start(&releases[0], starts_compact), starts_compact);
        let events = Vec::from_iter((1..=45_i64).map(|value| units(&value.to_string(), "01-02", value)));
        for (meters, events) in releases.iter().zip(events.chunks(15)) {
            service.driver.restart_with(release(meters, is_compact)).unwrap();
            for event in events {
                service.send(event);
            }
            is_compact = !is_compact;
        }
        service.driver.restart_with(release(&releases[2], is_compact)).unwrap();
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
    let [plain, compact] = [false, true].map(|is_compact| {
        let (mut service, mut random, mut at) = (start(&meters, is_compact), Rng::with_seed(1), time("01-02"));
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
        pages.map(|(_, row)| row.value.len()).sum::<usize>() / EVENTS
    });
    assert!(
        plain >= 75 && (12..28).contains(&compact),
        "{plain} and {compact} bytes"
    );
}
