//! What the user is owed: no unit is lost or counted twice, none is dropped without a cause, and each has its price.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Debug;

use streams_dsl::DropReason;
use streams_dsl::prelude::*;

use super::super::{Verdict, concat, without};
use super::build::{SIZE, fails, group_of};
use super::case::{Case, KEYS, Operator, Scope, Sent, Shape, TICK_MS, Ticks};
use super::run::{Dropped, Outcome, Output};

/// The records of one stage, without those that only advance time.
pub(super) struct Flow<'a> {
    case: &'a Case,
    at: usize,
    pub(super) inputs: Vec<&'a Output>,
    pub(super) outputs: Vec<&'a Output>,
    pub(super) dropped: Vec<&'a Dropped>,
}

pub(super) fn check(case: &Case, outcome: &Outcome) -> Verdict {
    for (at, stage) in case.stages.iter().enumerate() {
        let flow = Flow::of(case, outcome, at);
        let checked = flow.check_causes(outcome).and_then(|()| flow.check(outcome));
        checked.map_err(|fault| format!("stage {at}, {:?}: {fault}", stage.operator))?;
    }
    Ok(())
}

pub(super) fn check_same_totals(case: &Case, one: &Outcome, other: &Outcome) -> Verdict {
    let last = case
        .stages
        .iter()
        .rposition(|it| matches!(it.operator, Operator::Windows { .. }));
    let [one, other] = [one, other].map(|outcome| {
        let rows = last_rows(outcome, last.unwrap()).into_iter();
        Vec::from_iter(rows.map(|row| (row.key, row.window, &row.units)))
    });
    same("the totals", &one, &other)
}

/// Returns the last update of each key and window.
fn last_rows(outcome: &Outcome, stage: usize) -> Vec<&Output> {
    let rows = BTreeMap::from_iter(outcome.outputs_of(stage).map(|row| ((row.key, row.window), row)));
    rows.into_values().filter(|row| !row.units.is_empty()).collect()
}

impl<'a> Flow<'a> {
    pub(super) fn of(case: &'a Case, outcome: &'a Outcome, at: usize) -> Self {
        let outputs = |at: &usize| outcome.outputs_of(*at).filter(|it| !it.units.is_empty());
        Flow {
            case,
            at,
            inputs: case.stages[at].inputs.iter().flat_map(outputs).collect(),
            outputs: outputs(&at).collect(),
            dropped: Vec::from_iter(
                outcome
                    .dropped
                    .iter()
                    .filter(|it| it.stage == at && !it.value.is_empty()),
            ),
        }
    }

    fn sent(&self) -> impl Iterator<Item = (usize, &'a Sent)> {
        let sent = self.case.sent.iter().enumerate();
        sent.filter(|(_, sent)| sent.stage == self.at && !sent.value.is_empty())
    }

    fn dropped_units(&self) -> Vec<char> {
        let units = self.dropped.iter().flat_map(|it| it.value.chars());
        units.filter(char::is_ascii_lowercase).collect()
    }

    /// Returns whether a join may have a result for a record that it has dropped. In arrival order, it emits what Java does.
    fn is_dropped_and_joined(&self, units: &str) -> bool {
        self.case.order == ProcessingOrder::Arrival && self.dropped.iter().any(|it| it.value == units)
    }

    fn may_be_late(&self, value: &str) -> bool {
        let mut sent = self.case.sent.iter().enumerate();
        sent.any(|(at, it)| it.value == value && !self.case.is_punctual(at))
    }

    /// Returns whether the dropped record is the result of a sliding window that exists only because of a late record: the window
    /// that starts 1 ms after it. That window repeats punctual units, whose own windows had their results in time.
    fn is_from_window_of_late_record(&self, outcome: &Outcome, dropped: &Dropped) -> bool {
        for row in &outcome.outputs {
            let is_sliding = matches!(
                self.case.stages[row.stage].operator,
                Operator::Windows {
                    shape: Shape::Sliding,
                    ..
                }
            );
            if !is_sliding || row.stage >= self.at || row.step != dropped.step || row.units != dropped.value {
                continue;
            }
            let just_before = |at: &usize| self.case.sent[*at].event_ms + 1 == row.window.0;
            let openers = Vec::from_iter((0..self.case.sent.len()).filter(just_before));
            if !openers.is_empty() && !openers.iter().any(|at| self.case.is_punctual(*at)) {
                return true;
            }
        }
        false
    }

    /// Checks that each dropped record deserved it.
    fn check_causes(&self, outcome: &Outcome) -> Verdict {
        for dropped in &self.dropped {
            // A price is one value, and each letter is one.
            let values = match dropped.value.parse::<u8>() {
                Ok(_) => vec![dropped.value.clone()],
                Err(_) => dropped.value.chars().map(String::from).collect(),
            };
            let has_cause = match (dropped.reason, &self.case.stages[self.at].operator) {
                (DropReason::Failed, Operator::Fail(_)) => true,
                (DropReason::InvalidTimestamp, Operator::Source) => self
                    .sent()
                    .any(|(_, it)| it.value == dropped.value && it.event_ms > it.written_ms),
                (DropReason::Late | DropReason::Expired, _) => {
                    values.iter().all(|value| self.may_be_late(value))
                        || self.is_from_window_of_late_record(outcome, dropped)
                }
                _ => false,
            };
            if !has_cause {
                return Err(format!("no cause for {dropped:?}"));
            }
        }
        Ok(())
    }

    fn check(&self, outcome: &Outcome) -> Verdict {
        match self.case.stages[self.at].operator {
            Operator::Source => {
                let sent = Vec::from_iter(self.sent().flat_map(|(_, sent)| sent.value.chars()));
                same(
                    "the units",
                    &sent,
                    &[units(&self.outputs), self.dropped_units()].concat(),
                )
            }
            Operator::Merge | Operator::Forward | Operator::Hold(_) => {
                same("the records", &records(&self.inputs), &records(&self.outputs))
            }
            Operator::StreamJoin { .. } => self.check_matches(),
            Operator::Rekey(_) => self.check_balance(),
            Operator::Fail(remainder) => {
                let passing = Vec::from_iter(self.inputs.iter().copied().filter(|it| !fails(&it.units, remainder)));
                same("the records", &records(&passing), &records(&self.outputs))?;
                self.check_balance()
            }
            Operator::Deduplicate { scope, within, .. } => self.check_duplicates(scope, within),
            Operator::Price { history, is_left, .. } => self.check_prices(history, is_left),
            Operator::Windows {
                shape,
                ref table,
                is_regrouped,
            } => {
                let rows = last_rows(outcome, self.at);
                if table.is_final() {
                    let [all, last] = [&self.outputs, &rows].map(|rows| Vec::from_iter(in_windows(rows)));
                    same("the final results", &last, &all)?;
                }
                if let Some(row) = rows
                    .iter()
                    .find(|row| !(row.window.0..=row.window.1).contains(&row.time_ms))
                {
                    return Err(format!("the time of {row:?} is outside its window"));
                }
                self.check_windows(shape, &rows)?;
                if is_regrouped {
                    check_groups(&rows, &outcome.totals)
                } else {
                    Ok(())
                }
            }
        }
    }

    fn check_balance(&self) -> Verdict {
        same(
            "the units",
            &units(&self.inputs),
            &[units(&self.outputs), self.dropped_units()].concat(),
        )
    }

    /// Checks that each record is either in pairs, or alone in one result, or dropped. Punctual records must find each other.
    fn check_matches(&self) -> Verdict {
        let count = |units: &str| self.outputs.iter().filter(|it| it.units == units).count();
        let is_punctual = |it: &Output| !it.units.chars().any(|unit| self.may_be_late(&unit.to_string()));
        // Equal units cannot be told apart.
        let is_unique = |it: &Output| self.inputs.iter().filter(|other| other.units == it.units).count() == 1;
        for one in self.inputs.iter().filter(|it| is_unique(it)) {
            let mut is_paired = false;
            for other in self.inputs.iter().filter(|it| it.stage != one.stage) {
                let pairs = count(&concat(&one.units, &other.units));
                let owed = usize::from(one.key == other.key && (one.time_ms - other.time_ms).abs() <= TICK_MS);
                if is_unique(other) && (pairs > owed || pairs < owed && is_punctual(one) && is_punctual(other)) {
                    return Err(format!("{one:?} and {other:?} are in {pairs} pairs"));
                }
                is_paired |= pairs > 0;
            }
            let places = usize::from(is_paired) + count(&one.units);
            let dropped = self.dropped.iter().filter(|it| it.value == one.units).count();
            if places + dropped != 1 && (places, dropped, self.is_dropped_and_joined(&one.units)) != (1, 1, true) {
                return Err(format!(
                    "{one:?} is in {places} kinds of results, and in {dropped} dropped records"
                ));
            }
        }
        Ok(())
    }

    fn check_duplicates(&self, scope: Scope, within: Ticks) -> Verdict {
        let is_duplicate = |one: &Output, other: &Output, within: i64| {
            (scope == Scope::AcrossKeys || one.key == other.key)
                && (scope == Scope::Key || one.units == other.units)
                && (one.time_ms - other.time_ms).abs() < within * TICK_MS
        };
        for (at, one) in self.outputs.iter().enumerate() {
            if self.outputs[..at]
                .iter()
                .any(|other| is_duplicate(one, other, within[0].min(within[1])))
            {
                return Err(format!("{one:?} is a duplicate"));
            }
        }
        contains("the inputs", &records(&self.inputs), &records(&self.outputs))?;
        let kept = [units(&self.outputs), self.dropped_units()].concat();
        contains("the units", &units(&self.inputs), &kept)?;
        let is_unique = |one: &&Output| {
            !self
                .outputs
                .iter()
                .any(|it| is_duplicate(one, it, within[0].max(within[1])))
        };
        let unique = Vec::from_iter(self.inputs.iter().copied().filter(is_unique));
        contains("the dropped units", &self.dropped_units(), &units(&unique))
    }

    fn check_prices(&self, history: Ticks, is_left: bool) -> Verdict {
        let is_stored = |row: &Sent| !self.dropped.iter().any(|dropped| dropped.value == row.value);
        let rows = Vec::from_iter(self.sent().filter(|(_, row)| is_stored(row)));
        // Returns the start of the last price for a record that the table must have had.
        let valid_from_ms = |record: &Output| {
            let was_joined = |row: &Sent| {
                self.outputs
                    .iter()
                    .any(|it| it.price == row.value && it.step < record.step)
            };
            // A backdated row can arrive after the record.
            let known = rows.iter().filter(|(at, row)| match self.case.order {
                ProcessingOrder::Arrival => row.step < record.step,
                _ => self.case.is_punctual(*at) || was_joined(row),
            });
            let valid = known.filter(|(_, row)| row.key == record.key && row.event_ms <= record.time_ms);
            valid.map(|(_, row)| row.event_ms).max()
        };
        for output in &self.outputs {
            let is_right = match rows.iter().find(|(_, row)| row.value == output.price) {
                Some((_, row)) => {
                    row.key == output.key
                        && row.event_ms <= output.time_ms
                        && Some(row.event_ms) >= valid_from_ms(output)
                }
                // In arrival order, a left join also passes a record that is older than the history, without a price.
                None => {
                    let end_ms = output.time_ms + history[0].min(history[1]) * TICK_MS;
                    let is_old = rows
                        .iter()
                        .any(|(_, row)| row.step <= output.step && row.event_ms > end_ms);
                    let is_late = is_old && self.is_dropped_and_joined(&output.units);
                    output.price.is_empty() && (is_late || valid_from_ms(output).is_none())
                }
            };
            if !is_right {
                return Err(format!("{output:?} has a wrong price"));
            }
        }
        let kept = [units(&self.outputs), self.dropped_units()].concat();
        let owed = Vec::from_iter(
            self.inputs
                .iter()
                .copied()
                .filter(|it| is_left || valid_from_ms(it).is_some()),
        );
        let mut once = self.outputs.clone();
        once.retain(|it| !it.price.is_empty() || !self.is_dropped_and_joined(&it.units));
        let once = [units(&once), self.dropped_units()].concat();
        contains("the inputs", &units(&self.inputs), &once)?;
        contains("the results and dropped records", &kept, &units(&owed))
    }

    fn check_windows(&self, shape: Shape, rows: &[&Output]) -> Verdict {
        let mut owed = Vec::new();
        for input in &self.inputs {
            let (time_ms, size_ms) = (input.time_ms, SIZE * TICK_MS);
            let aligned = |step_ms: i64, back_ms: i64, size_ms: i64| {
                let start_ms = time_ms - time_ms % step_ms - back_ms;
                (start_ms, start_ms + size_ms)
            };
            let own_rows = rows.iter().filter(|row| row.key == input.key).map(|row| row.window);
            let mut windows = BTreeSet::from_iter(own_rows.filter(|(from, to)| (*from..=*to).contains(&time_ms)));
            match shape {
                Shape::Tumbling => windows = [aligned(size_ms, 0, size_ms)].into(),
                Shape::Hopping => {
                    windows = (0..SIZE)
                        .map(|back| aligned(TICK_MS, back * TICK_MS, size_ms))
                        .collect()
                }
                Shape::Calendar => windows = [aligned(86_400_000, 0, 86_400_000)].into(),
                Shape::Sliding => windows.extend([(time_ms - size_ms, time_ms)]),
                Shape::Session => {}
            }
            for window in windows {
                owed.extend(input.units.chars().map(|unit| (input.key, window, unit)));
            }
        }
        let found = Vec::from_iter(in_windows(rows));
        contains("the inputs", &owed, &found)?;
        // A dropped record can have the key that it had before `select_key`.
        let missing = Vec::from_iter(
            without(&owed, &found)
                .into_iter()
                .map(|(_, window, unit)| (Some(*window), *unit)),
        );
        let mut dropped = Vec::new();
        for record in &self.dropped {
            for window in missed_windows(record, shape) {
                dropped.extend(record.value.chars().map(|unit| (window, unit)));
            }
        }
        match shape {
            Shape::Session => same(
                "the units",
                &units(&self.inputs),
                &[units(rows), self.dropped_units()].concat(),
            ),
            // Which sliding windows exist depends on the records. One dropped record can stand for several.
            Shape::Sliding => {
                let (dropped_units, inputs) = (self.dropped_units(), units(&self.inputs));
                let is_unique = |unit: char| inputs.iter().filter(|it| **it == unit).count() == 1;
                let lost = missing
                    .iter()
                    .map(|(_, unit)| *unit)
                    .filter(|unit| !dropped_units.contains(unit));
                let twice = found
                    .iter()
                    .filter(|(_, window, unit)| is_unique(*unit) && dropped.contains(&(Some(*window), *unit)));
                same(
                    "the lost or doubled units",
                    &[],
                    &Vec::from_iter(lost.chain(twice.map(|(.., unit)| *unit))),
                )
            }
            _ => same("the dropped units", &missing, &dropped),
        }
    }
}

/// Returns the windows that a dropped record stands for. Of sliding windows, only the first and the last are known.
fn missed_windows(record: &Dropped, shape: Shape) -> Vec<Option<(i64, i64)>> {
    let (Some((first_ms, end_ms)), Some(last_ms)) = (record.window, record.last_start_ms) else {
        return vec![record.window];
    };
    let step_ms = if shape == Shape::Hopping {
        TICK_MS
    } else {
        last_ms - first_ms
    };
    let starts = (first_ms..=last_ms).step_by(step_ms.try_into().unwrap());
    Vec::from_iter(starts.map(|start_ms| Some((start_ms, start_ms + end_ms - first_ms))))
}

fn check_groups(rows: &[&Output], totals: &BTreeMap<String, String>) -> Verdict {
    let mut expected = BTreeMap::<String, String>::new();
    for row in rows {
        let total = expected.entry(group_of(KEYS[row.key], &row.units)).or_default();
        *total = concat(total, &row.units);
    }
    let totals = Vec::from_iter(totals.iter().filter(|(_, total)| !total.is_empty()));
    same("the groups", &Vec::from_iter(&expected), &totals)
}

fn units(records: &[&Output]) -> Vec<char> {
    records.iter().flat_map(|record| record.units.chars()).collect()
}

fn records<'a>(records: &[&'a Output]) -> Vec<(usize, &'a str, i64)> {
    records.iter().map(|it| (it.key, &*it.units, it.time_ms)).collect()
}

fn in_windows(rows: &[&Output]) -> impl Iterator<Item = (usize, (i64, i64), char)> {
    rows.iter()
        .flat_map(|row| row.units.chars().map(|unit| (row.key, row.window, unit)))
}

fn contains<T: PartialEq + Debug>(name: &str, all: &[T], some: &[T]) -> Verdict {
    let surplus = without(some, all);
    if surplus.is_empty() {
        Ok(())
    } else {
        Err(format!("{name} lack {surplus:?}"))
    }
}

fn same<T: PartialEq + Debug>(name: &str, expected: &[T], actual: &[T]) -> Verdict {
    let (missing, surplus) = (without(expected, actual), without(actual, expected));
    if missing.is_empty() && surplus.is_empty() {
        return Ok(());
    }
    Err(format!("{name} lack {missing:?}, and have a surplus of {surplus:?}"))
}
