//! The topology on the test driver, restarted after every command.

use inventory_reservation::Action::{Release, Reserve, Restock, Ship};
use inventory_reservation::Status::{Held, Refused, Released, Restocked, Shipped};
use inventory_reservation::{Command, Event};
use streams_app::prelude::*;

#[test]
fn each_id_counts_once_and_stock_is_never_negative() -> Result<(), BoxError> {
    let topology = inventory_reservation::topology("commands", "events")?;
    let mut driver = App::new("inventory-reservation", topology).test_driver()?;
    let steps = [
        (0, "d-1", Restock(5), Some(Restocked(5)), true, 5),
        (0, "d-1", Restock(5), Some(Restocked(5)), false, 5),
        (0, "r-1", Reserve(3), Some(Held(3)), true, 2),
        (0, "r-1", Reserve(3), Some(Held(3)), false, 2),
        (0, "r-2", Reserve(3), Some(Refused), true, 2),
        (0, "r-3", Release, Some(Released), true, 2),
        (0, "r-3", Reserve(1), Some(Released), false, 2),
        (0, "r-4", Ship, None, false, 2),
        (0, "r-4", Reserve(2), Some(Held(2)), true, 0),
        (0, "r-4", Ship, Some(Shipped), true, 0),
        (0, "r-4", Release, Some(Shipped), false, 0),
        // Held reservations never expire; completed ones do.
        (90, "r-1", Release, Some(Released), true, 3),
        (90, "r-1", Release, Some(Released), false, 3),
        (90, "r-2", Reserve(3), Some(Held(3)), true, 0),
        (0, "late", Restock(1), Some(Restocked(1)), true, 1),
        (0, "late", Restock(1), Some(Restocked(1)), false, 1),
    ];
    for (day, id, action, status, applied, available) in steps {
        let id = id.to_owned();
        let command = Command { id: id.clone(), action };
        TestInput::<String, Command>::of("commands").pipe(&mut driver, "lamp", command, day * 86_400_000)?;
        let events = TestOutput::<String, Event>::of("events").read_values_to_list(&mut driver)?;
        assert_eq!(
            events,
            [Event {
                id,
                status,
                applied,
                available
            }],
            "{action:?}"
        );
        driver.restart()?;
    }
    Ok(())
}
