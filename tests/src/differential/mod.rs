//! The differential test: runs seeded topologies and inputs through Java's test driver and this library's, and compares
//! the output.
//!
//! It compares each topic's records in order (keys, values, event times, headers and step), store reads, dropped
//! records and failures. A difference is unexplained unless it is listed in `known.rs` and disappears when its cause is
//! removed. An unexplained difference is shrunk to a small case.

mod compare;
pub mod generate;
mod java;
mod known;
mod report;
mod shrink;

use std::collections::BTreeMap;

use serde_json::{Value, json};

use compare::{Outcome, difference, javas, ours};
pub use java::Java;
use known::{ANY_ORDER, Compared, KNOWN, Known, ORDERS, Side};
pub use report::Report;

/// A difference that nothing explains.
#[derive(Clone, Debug)]
pub struct Finding {
    /// The seed of its case.
    pub seed: u64,
    /// The case, shrunk.
    pub case: Value,
    /// Where the two differ, in a few lines.
    pub difference: String,
}

/// Runs the cases for the seeds starting at `seed`. Findings and progress are passed to `tell`.
///
/// # Errors
/// When the JVM fails.
pub fn run(java: &mut Java, seed: u64, topologies: u64, mut tell: impl FnMut(&str)) -> Result<Report, String> {
    let mut report = Report::of(seed, topologies);
    for number in 0..topologies {
        let seed = seed.wrapping_add(number);
        let case = generate::case(seed);
        let (mine, theirs) = both(java, &case)?;
        report.count(&case, &mine);
        if difference(&mine, &theirs).is_some() {
            match explained(java, &case)? {
                Some(causes) => report.known(&causes),
                None => {
                    let found = finding(java, seed, &case)?;
                    tell(&format!("seed {seed}:\n{}\n{}", found.difference, found.case));
                    report.findings.push(found);
                }
            }
        }
        if (number + 1) % 100 == 0 {
            tell(&format!("{} of {topologies}", number + 1));
        }
    }
    Ok(report)
}

fn both(java: &mut Java, case: &Value) -> Result<(Outcome, Outcome), String> {
    Ok((ours(case), javas(&java.run(case)?)))
}

fn finding(java: &mut Java, seed: u64, case: &Value) -> Result<Finding, String> {
    let mut broken = None;
    let kind = kind(&both(java, case)?);
    let case = shrink::shrink(case, |case| match is_unexplained(java, case, kind) {
        Ok(unexplained) => unexplained,
        Err(error) => {
            broken = Some(error);
            false
        }
    });
    if let Some(error) = broken {
        return Err(error);
    }
    let (mine, theirs) = both(java, &case)?;
    let difference = difference(&mine, &theirs).unwrap_or_default();
    Ok(Finding { seed, case, difference })
}

/// Which drivers ran, and whether a type was wrong. A smaller case that one driver cannot run is a different finding.
fn kind((mine, theirs): &(Outcome, Outcome)) -> [(bool, bool); 2] {
    [mine, theirs].map(|outcome| match outcome {
        Outcome::Ran(run) => (true, run.failed_by("ClassCastException")),
        _ => (false, false),
    })
}

fn is_unexplained(java: &mut Java, case: &Value, of_kind: [(bool, bool); 2]) -> Result<bool, String> {
    let outcomes = both(java, case)?;
    let differs = kind(&outcomes) == of_kind && difference(&outcomes.0, &outcomes.1).is_some();
    Ok(differs && explained(java, case)?.is_none())
}

/// The known causes without which the two agree: one if one is enough, else all that apply, if they are.
fn explained(java: &mut Java, case: &Value) -> Result<Option<Vec<&'static str>>, String> {
    let applies = |known: &&Known| (known.applies)(case) && known.refusal.is_none();
    let causes: Vec<&'static Known> = KNOWN.iter().filter(applies).collect();
    let mut choices = vec![Vec::new()];
    choices.extend(causes.iter().map(|known| vec![*known]));
    for (at, one) in causes.iter().enumerate() {
        choices.extend(causes.iter().skip(at + 1).map(|other| vec![*one, *other]));
    }
    choices.push(causes);
    for mut choice in choices {
        if agree_without(java, case, &mut choice)? && !choice.is_empty() {
            return Ok(Some(choice.iter().map(|known| known.id).collect()));
        }
    }
    Ok(None)
}

/// Adds the known causes for which Java rejects the case. Removing one cause can reveal such another.
fn agree_without(java: &mut Java, case: &Value, causes: &mut Vec<&'static Known>) -> Result<bool, String> {
    let (mut our_case, mut java_case) = (case.clone(), case.clone());
    for known in causes.iter() {
        (known.remove)(&mut java_case);
        if known.side == Side::Both {
            (known.remove)(&mut our_case);
        }
    }
    let mut theirs = javas(&java.run(&java_case)?);
    for known in KNOWN {
        let is_refusal = known.refusal.is_some_and(|text| theirs.refuses_with(text));
        if is_refusal && (known.applies)(case) && causes.iter().all(|cause| cause.id != known.id) {
            causes.push(known);
            return agree_without(java, case, causes);
        }
    }
    let compared = causes
        .iter()
        .map(|known| known.compared)
        .max()
        .unwrap_or(Compared::InOrder);
    theirs.compared(compared);
    let orders = match our_case.get(ANY_ORDER) {
        None => 0..1,
        Some(_) => 0..ORDERS,
    };
    for order in orders {
        if let Some(case) = our_case.as_object_mut() {
            case.insert("order_seed".to_owned(), json!(order));
        }
        let mut mine = ours(&our_case);
        mine.compared(compared);
        if difference(&mine, &theirs).is_none() {
            return Ok(true);
        }
    }
    Ok(false)
}

/// How often each of these was met.
pub(crate) type Counts = BTreeMap<String, u64>;

/// Returns a case's difference with both results, or `None` if they agree.
///
/// # Errors
/// When the JVM fails.
pub fn compare_one(java: &mut Java, case: &Value) -> Result<Option<String>, String> {
    let answer = java.run(case)?;
    let (mine, theirs) = (ours(case), javas(&answer));
    Ok(difference(&mine, &theirs).map(|lines| format!("{lines}  ours {mine:?}\n  java {answer}")))
}
