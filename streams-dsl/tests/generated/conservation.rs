//! Generated topologies with the default settings: each unit is in exactly one result per window, or in a dropped record.
//!
//! A unit is a letter, and operators concatenate values. A topology is a tree of *stages*, which copy their output to one
//! topic. So each stage's input must equal its output plus the records that it dropped.

pub(super) mod build;
mod case;
mod coverage;
mod oracle;
mod run;

use std::iter::StepBy;
use std::ops::Range;
use std::sync::Mutex;

use super::{Verdict, seeds};
use case::Case;
use coverage::Coverage;
use run::Outcome;

/// This many seeds cover every operator and situation.
const SAMPLE: u64 = 150;

#[test]
#[allow(
    clippy::disallowed_methods,
    reason = "the seeds are independent, and each runs on one thread"
)]
fn every_unit_is_in_one_result_or_in_a_dropped_record() {
    let (from, to) = seeds(SAMPLE);
    let (coverage, failures) = (Mutex::new(Coverage::default()), Mutex::new(Vec::new()));
    let threads = std::thread::available_parallelism().map_or(1, usize::from);
    let check_all = |seeds: StepBy<Range<u64>>| {
        for seed in seeds {
            let (case, mut outcome) = (Case::generate(seed), Outcome::default());
            let Err(fault) = check(&case, &mut outcome) else {
                coverage.lock().unwrap().add(&case, &outcome);
                continue;
            };
            let mut failures = failures.lock().unwrap();
            println!("seed {seed}, {:?}: {fault}", case.order);
            if failures.is_empty() {
                outcome.print(&case);
            }
            failures.push(seed);
        }
    };
    std::thread::scope(|scope| {
        for first in (from..to).take(threads) {
            scope.spawn(move || check_all((first..to).step_by(threads)));
        }
    });
    assert_eq!(failures.into_inner().unwrap(), [0; 0], "failed seeds");
    if to - from >= SAMPLE {
        coverage.into_inner().unwrap().assert_complete();
    }
}

fn check(case: &Case, outcome: &mut Outcome) -> Verdict {
    outcome.record(case).map_err(|error| error.to_string())?;
    oracle::check(case, outcome)?;
    let Some(other_case) = case.with_other_partitions() else {
        return Ok(());
    };
    let mut other = Outcome::default();
    let ran = other.record(&other_case).map_err(|error| error.to_string());
    ran.and_then(|()| oracle::check(&other_case, &other))
        .and_then(|()| oracle::check_same_totals(case, outcome, &other))
        .map_err(|fault| format!("on {} partitions: {fault}", other_case.partitions))
}
