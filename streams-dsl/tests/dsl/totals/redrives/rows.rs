//! A copy does not replace a later record of its key in a table.

use streams_core::dead_letters::LaterRecord;

use super::*;

type Plans = KStream<String, Option<i64>>;

/// Loses the plan 100, processes a later record, and redrives the plan. Returns the values of `out` and `audit`.
fn redrive(later: Option<i64>, is_stored: bool, steps: fn(&Plans) -> Plans) -> [Vec<i64>; 2] {
    let mut service = Service::start(|b, _| {
        let plans: Plans = b.stream("prices");
        let rows = match is_stored {
            true => Materialized::named("rows"),
            false => Materialized::unnamed(),
        };
        steps(&plans).to_table::<i64>(rows).to_stream().to("out");
        plans.to("audit");
    });
    let later_bytes = later.map(i64::to_be_bytes);
    for value in [Some(&b"x"[..]), later_bytes.as_ref().map(|bytes| &bytes[..])] {
        let piped = (service.driver).pipe("prices", Some(b"acme"), value, time(10, 0), Headers::empty());
        piped.unwrap();
    }
    // The first copy is still unreadable, and its dead letter must keep the mark.
    for is_fixed in [false, true] {
        let letter = service.letters().pop().unwrap();
        let mut copy = plan(&service.driver, &mut service.sent, &letter).unwrap();
        if is_fixed {
            copy.value = Some(100_i64.to_be_bytes().into());
        } else if copy.fills_table {
            copy.mark_outdated(later.map_or(LaterRecord::Tombstone, |_| LaterRecord::Value));
        }
        service.send_copy(&letter, &copy);
    }
    assert_eq!(service.redrive(), []);
    ["out", "audit"].map(|topic| service.values(topic))
}

#[test]
fn a_table_skips_an_outdated_row_and_its_sibling_gets_it() {
    let all: [fn(&Plans) -> Plans; 3] = [
        Plans::clone,
        |plans| plans.map_values(|_, plan| *plan).named("parse"),
        |plans| plans.peek(|_, _| ()).repartition(),
    ];
    for steps in all {
        for is_stored in [false, true] {
            assert_eq!(redrive(None, is_stored, steps), [vec![], vec![100]]);
            assert_eq!(redrive(Some(5), is_stored, steps), [vec![5], vec![5, 100]]);
        }
    }
}

#[test]
fn after_a_filter_only_a_tombstone_outdates_a_row() {
    let large: fn(&Plans) -> Plans = |plans| plans.filter(|_, plan| plan.is_none_or(|plan| plan >= 10));
    assert_eq!(redrive(None, true, large), [vec![], vec![100]]);
    assert_eq!(redrive(Some(5), true, large), [vec![100], vec![5, 100]]);
}

#[test]
fn a_table_with_other_keys_takes_the_row() {
    let by_plan: fn(&Plans) -> Plans = |plans| plans.select_key(|_, plan| format!("{plan:?}"));
    assert_eq!(redrive(None, true, by_plan), [[100], [100]]);
}
