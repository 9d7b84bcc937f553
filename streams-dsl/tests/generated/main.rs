//! Generated topologies against a batch computation of the guide's rules. `TOPOLOGY_SEEDS=FROM..TO` chooses other seeds.
//!
//! Each input record is a *unit*, whose value is a letter. Operators concatenate values, so a result lists its units. The
//! topology copies each operator's input, results and late records to one topic, the *trace*. The results must follow from
//! the input, and a record may be late only if the script of the case has closed its window.
//!
//! These tests are a binary of their own, so that the nightly stage can optimize them without the DSL's other tests.
#![allow(
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::indexing_slicing,
    clippy::panic,
    missing_docs
)]

mod build;
mod case;
mod clock;
mod conservation;
mod coverage;
mod edits;
mod joins;
mod operator;
mod plans;
mod trace;
mod windows;

use case::Case;
use clock::Clock;
use coverage::Coverage;
use operator::Operator;
use trace::{Entry, Role, Trace};

/// The error describes a broken rule.
type Verdict = Result<(), String>;

/// This many seeds cover every operator and situation.
const SAMPLE: u64 = 300;
/// The sample also has these seeds, whose situations are rare.
const RARE: [u64; 7] = [329, 721, 1_855, 2_725, 4_227, 5_685, 5_692];

#[test]
fn every_unit_is_in_a_result_or_rightly_late() {
    let (from, to) = seeds(SAMPLE);
    let (mut coverage, mut failures) = (Coverage::default(), 0);
    let rare = RARE.into_iter().filter(|_| (from, to) == (0, SAMPLE));
    for seed in (from..to).chain(rare) {
        let case = Case::generate(seed);
        let mut trace = Trace::default();
        let ran = trace.record(&case).map_err(|error| error.to_string());
        match ran.and_then(|()| check(&case, &trace)) {
            Ok(()) => coverage.add(seed, &case, &trace),
            Err(fault) => {
                println!("seed {seed}, {:?}: {fault}", case.order);
                if failures == 0 {
                    trace.print(&case);
                }
                failures += 1;
            }
        }
    }
    if to - from >= SAMPLE {
        coverage.assert_complete();
    }
    assert_eq!(failures, 0, "failed cases");
}

/// Returns the first seed, and the one after the last.
fn seeds(sample: u64) -> (u64, u64) {
    let range = std::env::var("TOPOLOGY_SEEDS").unwrap_or(format!("0..{sample}"));
    let (from, to) = range.split_once("..").unwrap();
    (from.parse().unwrap(), to.parse().unwrap())
}

fn check(case: &Case, trace: &Trace) -> Verdict {
    let mut flowing = sent_to(case, 0);
    for (at, operator) in case.operators.iter().enumerate() {
        let clock = Clock::new(case, trace, at);
        let checked = check_operator(&clock, &mut flowing);
        checked.map_err(|fault| format!("operator {at}, {operator:?}: {fault}"))?;
    }
    same(
        "the output",
        &flowing,
        &items(trace.of(case.operators.len(), Role::Input)),
    )?;
    let late = trace.entries.iter().filter(|entry| entry.role == Role::Late).count();
    match trace.dropped {
        Some(dropped) if dropped != late as u64 => {
            Err(format!("{late} records are late, but the metrics count {dropped}"))
        }
        _ => Ok(()),
    }
}

/// Checks an operator that must have received `flowing`, and replaces that with its results.
fn check_operator(clock: &Clock<'_>, flowing: &mut Vec<Item>) -> Verdict {
    let side = sent_to(clock.case, clock.at + 1);
    match clock.case.operators[clock.at] {
        Operator::Unrelated => return Ok(()),
        Operator::Merge => {
            flowing.extend(side);
            return Ok(());
        }
        Operator::Repartition { keys } => {
            for item in flowing {
                item.key = keys[item.key];
            }
            return Ok(());
        }
        Operator::Window(windows) => windows::check(clock, windows)?,
        Operator::Pairs => windows::check_pairs(clock)?,
        Operator::Lookup(lookup) => joins::check_lookup(clock, lookup)?,
        Operator::Join(join) => {
            same("the right input", &side, &items(clock.entries(Role::Right)))?;
            joins::check_join(clock, join)?;
        }
    }
    same("the input", flowing, &items(clock.entries(Role::Input)))?;
    let is_lookup = matches!(clock.case.operators[clock.at], Operator::Lookup(_));
    *flowing = items(clock.entries(Role::Result).filter(|entry| !entry.value.is_empty()));
    for item in flowing {
        let (left, right) = sides(&item.value);
        item.value = concat(left, if is_lookup { "" } else { right });
    }
    Ok(())
}

/// A record, without its place in the trace.
#[derive(Clone, Debug, PartialEq)]
struct Item {
    key: usize,
    value: String,
    time_ms: i64,
}

fn items<'t>(entries: impl Iterator<Item = &'t Entry>) -> Vec<Item> {
    entries.map(Entry::item).collect()
}

fn sent_to(case: &Case, input: usize) -> Vec<Item> {
    let units = case.units.iter().filter(|unit| unit.input == input);
    Vec::from_iter(units.map(|unit| Item {
        key: unit.key,
        value: unit.letter.into(),
        time_ms: unit.event_ms,
    }))
}

/// Returns the letters of two values in alphabetical order.
fn concat(one: &str, other: &str) -> String {
    let mut letters = [one, other].concat().into_bytes();
    letters.sort_unstable();
    String::from_utf8(letters).unwrap()
}

/// Splits the result of a join, `left|right`.
fn sides(value: &str) -> (&str, &str) {
    value.split_once('|').unwrap_or((value, ""))
}

/// Returns the difference of two multisets.
fn without<'a, T: PartialEq>(all: &'a [T], removed: &[T]) -> Vec<&'a T> {
    let mut rest = Vec::from_iter(all);
    for item in removed {
        if let Some(at) = rest.iter().position(|other| *other == item) {
            rest.remove(at);
        }
    }
    rest
}

fn same(name: &str, expected: &[Item], actual: &[Item]) -> Verdict {
    between(name, expected, expected, actual)
}

fn between(name: &str, required: &[Item], allowed: &[Item], actual: &[Item]) -> Verdict {
    let (missing, surplus) = (without(required, actual), without(actual, allowed));
    if missing.is_empty() && surplus.is_empty() {
        return Ok(());
    }
    Err(format!("{name}: missing {missing:?}, surplus {surplus:?}"))
}
