//! The results that a join owes for its input.

use super::case::{Order, Unit};
use super::clock::Clock;
use super::operator::{Join, JoinKind, Lookup, TICK_MS, Wall};
use super::trace::{Entry, Role};
use super::{Item, Verdict, between, items, sides, without};

/// Returns the stream time from which a record is late: when its window closes, or that of an earlier match that the join
/// would emit as unmatched.
fn late_from_ms(clock: &Clock<'_>, join: Join, report: &Entry) -> i64 {
    let mut first_ms = report.time_ms;
    for (role, other_role, is_other_kept) in [
        (Role::Input, Role::Right, join.kind == JoinKind::Outer),
        (Role::Right, Role::Input, join.kind != JoinKind::Inner),
    ] {
        let is_reported = |input: &Entry| clock.reports_of(input).iter().any(|it| it.index == report.index);
        if !is_other_kept || !clock.entries(role).any(is_reported) {
            continue;
        }
        for other in clock.entries(other_role) {
            let is_match = other.key == report.key && (other.time_ms - report.time_ms).abs() <= join.size * TICK_MS;
            if is_match && other.index < report.index {
                first_ms = first_ms.min(other.time_ms);
            }
        }
    }
    join.close_ms(first_ms)
}

pub(super) fn check_join(clock: &Clock<'_>, join: Join) -> Verdict {
    for report in clock.entries(Role::Late) {
        clock.check_late(report, late_from_ms(clock, join, report))?;
    }
    let results = items(clock.entries(Role::Result));
    let is_on_time = |input: &Entry| clock.reports_of(input).is_empty();
    // Only in arrival order does a late record have results, as in Java.
    let is_joined = |input: &Entry| is_on_time(input) || clock.case.order == Order::Arrival;
    let (mut required, mut allowed) = (Vec::new(), Vec::new());
    // The records that have a match, and those whose match has certainly arrived before their window closed.
    let (mut matched, mut matched_in_time) = (Vec::new(), Vec::new());
    for left in clock.entries(Role::Input) {
        for right in clock.entries(Role::Right) {
            if left.key != right.key || (left.time_ms - right.time_ms).abs() > join.size * TICK_MS {
                continue;
            }
            let pair = Item {
                key: left.key,
                value: format!("{}|{}", left.value, right.value),
                time_ms: left.time_ms.max(right.time_ms),
            };
            if results.contains(&pair) {
                matched.extend([left.index, right.index]);
            }
            if is_on_time(left) && is_on_time(right) {
                required.push(pair.clone());
                let (first, second) = if left.index < right.index {
                    (left, right)
                } else {
                    (right, left)
                };
                matched_in_time.push(second.index);
                if clock.most_at(second) < join.close_ms(first.time_ms) {
                    matched_in_time.push(first.index);
                }
            }
            if is_joined(left) && is_joined(right) {
                allowed.push(pair);
            }
        }
    }
    let mut last_steps = Vec::new();
    for input in clock.entries(Role::Input).chain(clock.entries(Role::Right)) {
        let value = match (input.role, join.kind) {
            _ if !is_joined(input) => continue,
            (Role::Input, JoinKind::Left | JoinKind::Outer) => format!("{}|", input.value),
            (Role::Right, JoinKind::Outer) => format!("|{}", input.value),
            _ => continue,
        };
        let unmatched = Item { value, ..input.item() };
        if !matched.contains(&input.index) && clock.is_owed(input.key, join.close_ms(input.time_ms)) {
            required.push(unmatched.clone());
        }
        if !matched_in_time.contains(&input.index) {
            allowed.push(unmatched.clone());
        }
        last_steps.push((unmatched, input.step));
    }
    for result in clock.entries(Role::Result) {
        if let Some((_, step)) = last_steps.iter().rfind(|(unmatched, _)| *unmatched == result.item()) {
            clock.check_emission(result, *step, join.close_ms(result.time_ms))?;
        }
    }
    between("the results", &required, &allowed, &results)
}

pub(super) fn check_lookup(clock: &Clock<'_>, lookup: Lookup) -> Verdict {
    let mut waiting = Vec::from_iter(clock.entries(Role::Input));
    let (reports, mut misses) = (items(clock.entries(Role::Late)), Vec::new());
    for result in clock.entries(Role::Result) {
        let (value, row) = sides(&result.value);
        let item = Item {
            value: value.to_owned(),
            ..result.item()
        };
        let Some(at) = waiting.iter().position(|input| input.item() == item) else {
            return Err(format!("{result} has no input"));
        };
        let input = waiting.remove(at);
        if let Some(grace) = lookup.grace {
            clock.check_emission(result, input.step, input.time_ms + grace * TICK_MS)?;
        }
        let tables = possible_tables(clock, lookup, input, result.step);
        let is_old = tables.iter().any(|table| is_before_history(table, lookup, input));
        if clock.case.order == Order::Arrival && row.is_empty() && reports.contains(&item) && is_old {
            misses.push(item);
        } else if !tables
            .iter()
            .any(|table| row_of(table, lookup, input) == row.chars().next())
        {
            return Err(format!("{result} has the wrong row"));
        }
    }
    // In the other orders, a reported record has no result.
    for report in clock.entries(Role::Late).filter(|_| clock.case.order != Order::Arrival) {
        let Some(at) = waiting.iter().position(|input| input.item() == report.item()) else {
            return Err(format!("{report} was reported and has a result"));
        };
        let input = waiting.remove(at);
        let tables = possible_tables(clock, lookup, input, report.step);
        if tables.iter().any(|table| is_before_history(table, lookup, input)) {
            misses.push(report.item());
        }
    }
    if let Some(report) = without(&reports, &misses).first() {
        return Err(format!("{report:?} was reported although it is within the history"));
    }
    for input in waiting {
        if lookup
            .grace
            .is_none_or(|grace| clock.is_owed(input.key, input.time_ms + grace * TICK_MS))
        {
            return Err(format!("{input} has no result"));
        }
    }
    Ok(())
}

fn is_before_history(table: &[&Unit], lookup: Lookup, input: &Entry) -> bool {
    let Some(history) = lookup.history else { return false };
    table.iter().any(|row| input.time_ms < row.event_ms - history * TICK_MS)
}

/// Returns each prefix of the table's partition that a record can have seen when it was joined in `step`.
fn possible_tables<'c>(clock: &Clock<'c>, lookup: Lookup, input: &Entry, step: usize) -> Vec<Vec<&'c Unit>> {
    let case = clock.case;
    let in_partition = |unit: &&Unit| unit.input == clock.at + 1 && case.share_partition(unit.key, input.key);
    let updates = Vec::from_iter(case.units.iter().filter(in_partition).filter(|unit| unit.step <= step));
    // The bounds of the source time at which the record was joined.
    let hold_ms = clock.longest_hold_ms + lookup.grace.unwrap_or(0) * TICK_MS;
    let least_ms = case.units_in(&input.value).map(|unit| unit.source_ms).max().unwrap();
    let mut most_ms = input.time_ms + hold_ms;
    for unit in clock.causes_of(input) {
        // In log-time order, the time limit of `suppress` counts from the write.
        let wait_ms = if case.order == Order::LogTime { hold_ms } else { 0 };
        most_ms = most_ms.max(clock.passed_ms(unit, |_| true) + wait_ms);
    }
    let (mut least, mut most) = (0, 0);
    // In event-time order, an update waits for earlier results, unless the wall clock closes a window.
    let may_wait = case.order == Order::EventTime && case.operators.iter().any(|it| it.delay_ms() > 0);
    let may_overtake = may_wait && case.operators.iter().any(|it| it.wall() != Wall::Never);
    let is_ordered = case.order != Order::Arrival;
    for update in &updates {
        least += usize::from((update.step < step && !may_wait) || (is_ordered && update.source_ms <= least_ms));
        most += usize::from(!is_ordered || may_overtake || update.source_ms <= most_ms);
    }
    (least..=most).map(|count| updates[..count].to_vec()).collect()
}

fn row_of(table: &[&Unit], lookup: Lookup, input: &Entry) -> Option<char> {
    let mut rows = table.iter().filter(|row| row.key == input.key);
    let row = match lookup.history {
        None => rows.next_back(),
        Some(_) => rows
            .filter(|row| row.event_ms <= input.time_ms)
            .max_by_key(|row| row.event_ms),
    };
    row.map(|row| row.letter)
}
