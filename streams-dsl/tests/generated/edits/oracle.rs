//! What the user is owed at the end of a chain, whether or not its edit was applied.

use std::collections::{BTreeMap, BTreeSet};

use streams_dsl::DropReason;
use streams_dsl::prelude::*;

use super::super::{Verdict, concat};
use super::build::TOTAL;
use super::case::{Case, Operator, Shape, Total};
use super::run::{Dropped, Outcome, Output};

pub(super) fn check(case: &Case, outcome: &Outcome) -> Verdict {
    check_final_results(case, outcome)?;
    let rows = BTreeMap::from_iter(outcome.outputs.iter().map(|row| ((&row.key, row.window), row)));
    let rows = Vec::from_iter(rows.into_values());
    let total = case.versions[outcome.version()].total;
    for unit in case.units() {
        check_unit(case, unit, total, &rows, &outcome.dropped)?;
    }
    // A retry and the wall clock do not wait for a backlog, and an edit can shorten a delay that older records still have.
    let has_retries = case.versions[0]
        .steps
        .iter()
        .any(|step| step.operator == Operator::Retry);
    let depends_on_timing = has_retries || case.versions[0].closes_when_idle() || outcome.version() == 1;
    let must_be_on_time = case.is_orderly && !depends_on_timing && case.order != ProcessingOrder::Arrival;
    for dropped in outcome.dropped.iter().filter(|it| it.reason != DropReason::Removed) {
        if must_be_on_time || !matches!(dropped.reason, DropReason::Late | DropReason::Expired) {
            return Err(format!("no cause for {dropped:?}"));
        }
    }
    let is_regrouped = |total| matches!(total, Total::Windows { is_regrouped: true, .. });
    if is_regrouped(total) && is_regrouped(case.versions[0].total) {
        check_groups(&rows, outcome)?;
    }
    Ok(())
}

fn check_final_results(case: &Case, outcome: &Outcome) -> Verdict {
    let mut emitted = BTreeSet::new();
    for output in &outcome.outputs {
        let is_final =
            matches!(case.versions[output.version].total, Total::Windows { windows, .. } if windows.is_final());
        if emitted.contains(&(&output.key, output.window)) {
            return Err(format!("{output:?} follows a final result"));
        }
        if is_final {
            emitted.insert((&output.key, output.window));
        }
    }
    Ok(())
}

fn check_unit(case: &Case, unit: char, total: Total, rows: &[&Output], dropped: &[Dropped]) -> Verdict {
    let shape = match total {
        Total::Windows { windows, .. } => windows.shape,
        Total::Running { .. } => Shape::Tumbling,
    };
    let owed = if shape == Shape::Hopping { 2 } else { 1 };
    if let Some(row) = rows.iter().find(|row| row.units.matches(unit).count() > 1) {
        return Err(format!("{unit} is twice in {row:?}"));
    }
    let (mut found, mut perhaps_repeated) = (rows.iter().filter(|row| row.units.contains(unit)).count(), 0);
    for record in dropped {
        let windows = if record.operator.starts_with(TOTAL) && !record.has_several_windows {
            1
        } else {
            owed
        };
        // A later update of the row repeats these. In arrival order, a join also emits what Java does for a late record.
        let is_also_joined = case.order == ProcessingOrder::Arrival && case.is_stream_join(&record.operator);
        let count = if record.is_update_of_total() || (is_also_joined && record.reason == DropReason::Late) {
            &mut perhaps_repeated
        } else {
            &mut found
        };
        *count += windows * record.units.matches(unit).count();
    }
    // How many sliding windows have a unit depends on the other records.
    if found + perhaps_repeated < owed || (found > owed && shape != Shape::Sliding && !repeats_session(shape, dropped))
    {
        return Err(format!(
            "{unit} is in {found} results and dropped records instead of {owed}"
        ));
    }
    Ok(())
}

/// Returns whether the deletion of a merged session can be among the updates that were given up.
fn repeats_session(shape: Shape, dropped: &[Dropped]) -> bool {
    shape == Shape::Session && dropped.iter().any(Dropped::is_update_of_total)
}

fn check_groups(rows: &[&Output], outcome: &Outcome) -> Verdict {
    let mut expected = BTreeMap::<&str, String>::new();
    for row in rows.iter().filter(|row| !row.units.is_empty()) {
        let group = expected.entry(&row.key).or_default();
        *group = concat(group, &row.units);
    }
    let groups = outcome.groups.iter().filter(|(_, units)| !units.is_empty());
    let groups = BTreeMap::from_iter(groups.map(|(key, units)| (key.as_str(), units.clone())));
    if groups != expected {
        return Err(format!("the groups are {groups:?} instead of {expected:?}"));
    }
    Ok(())
}
