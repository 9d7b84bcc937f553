//! Compares the other views of a random history with its statements.

use std::collections::BTreeMap;

use streams_metering::inspect::ACCOUNTS_STORE;
use streams_metering::*;

use super::history::DAY_MS;
use crate::harness::Service;

fn period_of(statement: &Statement) -> &str {
    inspect::split_id(&statement.id).0
}

fn is_additive(meter: &str) -> bool {
    ["count", "sum"].contains(&meter)
}

/// Checks that the events of each line that is still kept give its quantity, and returns their number.
pub(super) fn explain_all(service: &mut Service) -> usize {
    let (statements, mut events) = (service.statements(), 0);
    for (at, statement) in statements.iter().enumerate() {
        let period = period_of(statement);
        let earlier = Vec::from_iter(
            statements[..at]
                .iter()
                .filter(|other| period_of(other) == period)
                .cloned(),
        );
        let usage = service.inspect(&statement.customer, |account| {
            account.explain(statement, &earlier, &|_| true)
        });
        let usage = usage.inspect_err(|error| {
            let (as_of, rejected) = service.inspect(&statement.customer, |it| {
                (it.account().unwrap().as_of, it.outcomes(0).unwrap().counts.rejected)
            });
            let may_expire = as_of.0 - statement.start.0 >= if rejected > 0 { 35 } else { 70 } * DAY_MS;
            assert!(
                may_expire && error.to_string().contains("expired"),
                "{}: {error}",
                statement.id
            );
        });
        for usage in usage.unwrap_or_default() {
            assert!(usage.is_consistent, "{}: {usage:#?}", statement.id);
            let values = usage
                .events
                .iter()
                .filter(|_| is_additive(&usage.lines[0].meter))
                .map(|event| {
                    let value: Decimal = event.value.parse().unwrap();
                    if event.is_reversal { -&value } else { value }
                });
            let sum: Decimal = Vec::from_iter(values).iter().sum();
            let lines = usage.lines.iter().filter(|line| is_additive(&line.meter));
            assert_eq!(sum, lines.map(|line| &line.quantity).sum(), "{}", statement.id);
            events += usage.events.len();
        }
    }
    events
}

pub(super) fn check_pending(service: &mut Service) {
    service.driver.advance_wall_clock_ms(5_000).unwrap();
    let accounts = service.driver.key_values::<String, Account>(ACCOUNTS_STORE).unwrap();
    let pending: u64 = accounts.iter().map(|(_, row)| row.value.outside_periods.pending).sum();
    let reported = service.driver.problems().into_iter().find(|it| it.name == "pending");
    assert_eq!(reported.map_or(0, |it| it.count), pending);
}

/// All periods must be final.
pub(super) fn check_counted_usage(service: &mut Service) {
    let mut differences = BTreeMap::<_, Decimal>::new();
    for usage in service.read::<CountedUsage>("counted") {
        assert!(!usage.id.is_empty());
        *differences.entry((usage.period, usage.meter, usage.group)).or_default() += &usage.quantity;
    }
    for statement in service.statements() {
        for line in &statement.lines {
            let key = (period_of(&statement).to_owned(), line.meter.clone(), line.group.clone());
            *differences.entry(key).or_default() -= &line.quantity;
        }
    }
    differences.retain(|(_, meter, _), difference| is_additive(meter) && !difference.is_zero());
    assert_eq!(differences, BTreeMap::new());
}
