//! The rules for changes within a period, as properties of the statements. They need no second computation.

use std::collections::{BTreeMap, BTreeSet};

use streams_metering::*;

use super::history::History;
use super::oracle::Customer;
use super::period_id;
use super::prices::Model;

/// The sum of the issued amounts, by period, kind, meter, group and plan version.
pub(super) type Lines = BTreeMap<(String, LineKind, String, Group, u32), Decimal>;

pub(super) fn lines(statements: &[Statement]) -> Lines {
    let mut sums = Lines::new();
    for statement in statements {
        for it in &statement.lines {
            let period = inspect::split_id(&statement.id).0.to_owned();
            *sums
                .entry((period, it.kind, it.meter.clone(), it.group.clone(), it.plan_version))
                .or_default() += &it.amount;
        }
    }
    sums
}

fn sum(lines: &Lines, period: &str, is_wanted: impl Fn(LineKind, &str, &Group) -> bool) -> Decimal {
    let own = lines
        .iter()
        .filter(|((id, kind, meter, group, _), _)| id == period && is_wanted(*kind, meter, group));
    own.map(|(_, amount)| amount).sum()
}

pub(super) fn check(history: &History, statements: &[Statement]) {
    let lines = lines(statements);
    // The bound takes back what earlier plans have charged on the last plan's line.
    let mut bounded = BTreeSet::new();
    for statement in statements {
        let own = statement.lines.iter().filter(|line| line.bound.is_some());
        bounded.extend(own.map(|line| (inspect::split_id(&statement.id).0, &line.meter)));
    }
    let negative = lines
        .iter()
        .find(|((id, _, meter, ..), amount)| amount.is_negative() && !bounded.contains(&(id, meter)));
    assert!(
        history.has_negative_usage || negative.is_none(),
        "a plan has refunded usage: {negative:?}"
    );
    for (number, customer) in history.customers.iter().enumerate() {
        for period in customer.periods() {
            let id = period_id(number, period.start, period.subscription);
            let own = statements.iter().filter(|it| inspect::split_id(&it.id).0 == id);
            let credits: Decimal = own.map(|statement| &statement.credits).sum();
            let usage = sum(&lines, &id, |kind, _, _| kind == LineKind::Usage).max(Decimal::default());
            let pays_only_usage = customer.grants.iter().all(|grant| grant.is_for_usage);
            assert!(
                !pays_only_usage || credits <= usage,
                "{id}: grants for usage pay {credits} of {usage}"
            );

            // Bounds per event can make a negative event worth more than a positive one.
            let is_bounded = period
                .parts
                .iter()
                .any(|part| part.plan.charge.price.model == Model::BoundedPercentage);
            let mut quantities = BTreeMap::<_, Decimal>::new();
            for line in statements
                .iter()
                .filter(|it| inspect::split_id(&it.id).0 == id)
                .flat_map(|it| &it.lines)
            {
                *quantities.entry((&*line.meter, &line.group)).or_default() += &line.quantity;
            }
            let is_negative = quantities
                .iter()
                .any(|((meter, _), quantity)| *meter == "sum" && quantity.is_negative());
            let cost = sum(&lines, &id, |_, meter, _| meter == "sum");
            assert!(
                is_bounded || is_negative || !cost.is_negative(),
                "{id}: the sum costs {cost}"
            );

            let caps: Option<Vec<_>> = period.parts.iter().map(|part| part.plan.charge.cap).collect();
            let Some(cap) = caps.into_iter().flatten().max() else {
                continue;
            };
            for meter in super::oracle::METERS {
                // The other group can have a charge of its own.
                let charged = sum(&lines, &id, |_, own, group| own == meter && group.values().eq(["1"]));
                assert!(
                    history.has_negative_usage || &charged * &1_000.into() <= cap.into(),
                    "{id}: {meter} costs {charged}"
                );
            }
        }
    }
}

/// Checks that further changes, which alter no price that applies, have altered no amount.
pub(super) fn check_unchanged(customers: &[Customer], plain: &Lines, changed: &Lines) {
    for (number, customer) in customers.iter().enumerate() {
        for period in customer.periods() {
            let id = period_id(number, period.start, period.subscription);
            // Plans that share one mean level, but not their discounts or caps, divide it by their own means.
            let meters = super::oracle::METERS
                .into_iter()
                .filter(|it| *it != "level" || period.parts.len() == 1);
            for meter in meters.chain([""]) {
                let is_wanted = |kind, own: &str, _: &Group| own == meter && kind != LineKind::Minimum;
                assert_eq!(
                    sum(plain, &id, is_wanted),
                    sum(changed, &id, is_wanted),
                    "{id}: {meter}"
                );
            }
        }
    }
}
