//! On a slow disk, neither a backlog of events nor a month's end waits for one read after another.

use serde_json::json;
use streams_core::test_driver::{pass_time_to, restart_on_slow_disk};
use streams_dsl::prelude::*;
use streams_metering::*;

use crate::harness::*;

const CUSTOMERS: u64 = 200;

/// Each customer has sent an event on 2 January.
fn service() -> Service {
    let metering = Metering::new().meter(Meter::sum("units", "units"));
    let mut service = Service::in_order(metering, ProcessingOrder::LogTime);
    for number in 0..CUSTOMERS {
        let customer = json!({"customer": format!("c{number}")});
        service.command("01-01", &with(subscribe("01-01", per_unit("1")), customer));
    }
    send_to_all(&mut service, "01-02");
    service
}

fn send_to_all(service: &mut Service, day: &str) {
    let backlog = service.driver.with_backlog(|driver| {
        for number in 0..CUSTOMERS {
            let subject = json!({"subject": format!("c{number}")});
            let event = with(units(&format!("{day}-{number}"), day, 3), subject).to_string();
            driver.pipe("usage", None, Some(event.as_bytes()), time(day).0, Headers::empty())?;
        }
        Ok(())
    });
    backlog.unwrap();
    pass_time_to(&mut service.driver, time(day).0 + 60_000).unwrap();
}

#[test]
fn ids_and_accounts_are_read_ahead() {
    let mut service = service();
    let disk = restart_on_slow_disk(&mut service.driver).unwrap();

    let before = disk.direct_reads();
    send_to_all(&mut service, "01-03");
    let of_events = disk.direct_reads() - before;
    pass_time_to(&mut service.driver, time("02-02").0).unwrap();
    let of_closing = disk.direct_reads() - before - of_events;

    assert_eq!(service.due(), number("1200"));
    assert!(of_events < CUSTOMERS / 4, "{of_events} direct reads for the events");
    // A final statement looks for an earlier row of its period, which a filter rules out on a real disk.
    assert!(
        of_closing < 2 * CUSTOMERS,
        "{of_closing} direct reads for the month's end"
    );
}

#[test]
fn the_first_events_of_a_period_are_read_ahead() {
    let mut service = service();
    pass_time_to(&mut service.driver, time("02-02").0).unwrap();
    let disk = restart_on_slow_disk(&mut service.driver).unwrap();

    let before = disk.direct_reads();
    send_to_all(&mut service, "02-03");
    let reads = disk.direct_reads() - before;
    pass_time_to(&mut service.driver, time("03-02").0).unwrap();

    assert_eq!(service.due(), number("1200"));
    assert!(reads < CUSTOMERS / 4, "{reads} direct reads");
}
