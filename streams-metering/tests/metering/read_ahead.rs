//! On a slow disk, neither a backlog of events nor a month's end waits for one read after another.

use serde_json::json;
use streams_core::__private::restart_on_slow_disk;
use streams_dsl::prelude::*;
use streams_metering::*;

use crate::harness::*;

const CUSTOMERS: u64 = 200;

#[test]
fn ids_and_accounts_are_read_ahead() {
    let metering = Metering::new().meter(Meter::sum("units", "units"));
    let mut service = Service::in_order(metering, ProcessingOrder::LogTime);
    let customer = |number| json!({"customer": format!("c{number}")});
    for number in 0..CUSTOMERS {
        service.command("01-01", &with(subscribe("01-01", per_unit("1")), customer(number)));
    }
    let send_to_all = |service: &mut Service, day: &str| {
        let backlog = service.driver.with_backlog(|driver| {
            for number in 0..CUSTOMERS {
                let subject = json!({"subject": format!("c{number}")});
                let event = with(units(&format!("{day}-{number}"), day, 3), subject).to_string();
                driver.pipe("usage", None, Some(event.as_bytes()), time(day).0, Headers::empty())?;
            }
            Ok(())
        });
        backlog.unwrap();
        service.driver.pass_time_to(time(day).0 + 60_000).unwrap();
    };
    send_to_all(&mut service, "01-02");
    let disk = restart_on_slow_disk(&mut service.driver).unwrap();

    let before = disk.direct_reads();
    send_to_all(&mut service, "01-03");
    let of_events = disk.direct_reads() - before;
    service.driver.pass_time_to(time("02-02").0).unwrap();
    let of_closing = disk.direct_reads() - before - of_events;

    assert_eq!(service.due(), number("1200"));
    assert!(of_events < CUSTOMERS / 4, "{of_events} direct reads for the events");
    // A final statement looks for an earlier row of its period, which a filter rules out on a real disk.
    assert!(
        of_closing < 2 * CUSTOMERS,
        "{of_closing} direct reads for the month's end"
    );
}
