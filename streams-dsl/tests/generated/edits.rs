//! Generated chains of operators that are edited in mid-run. The edit is refused, or each unit is still in one result per window
//! or in a dropped record, and no final result appears twice.

mod build;
mod case;
mod oracle;
mod run;

use std::collections::BTreeMap;
use std::sync::Mutex;

use super::seeds;
use case::{Case, KINDS};
use run::Outcome;

/// This many seeds cover every operator and outcome.
const SAMPLE: u64 = 250;

#[test]
#[allow(
    clippy::disallowed_methods,
    reason = "the seeds are independent, and each runs on one thread"
)]
fn an_edit_keeps_every_unit_or_is_refused() {
    let (from, to) = seeds(SAMPLE);
    let (seen, failures) = (Mutex::new(BTreeMap::<String, u32>::new()), Mutex::new(Vec::new()));
    let check = |seed| {
        let (case, mut outcome) = (Case::generate(seed), Outcome::default());
        let ran = outcome.record(&case).map_err(|error| error.to_string());
        if let Err(fault) = ran.and_then(|()| oracle::check(&case, &outcome)) {
            let mut failures = failures.lock().unwrap();
            println!(
                "seed {seed}, {:?}: {fault}\n  {:?}\n  {:?}",
                case.order, case.versions[0], case.versions[1]
            );
            if failures.is_empty() {
                println!("{:?}\n{outcome:#?}", case.script);
            }
            failures.push(seed);
        }
        let mut seen = seen.lock().unwrap();
        *seen.entry(format!("{:?} {:?}", case.edit, outcome.deploy)).or_default() += 1;
        for step in &case.versions[0].steps {
            *seen.entry(format!("operator {}", step.operator.kind())).or_default() += 1;
        }
    };
    let threads = std::thread::available_parallelism().map_or(1, usize::from);
    std::thread::scope(|scope| {
        for first in (from..to).take(threads) {
            scope.spawn(move || (first..to).step_by(threads).for_each(check));
        }
    });
    let seen = seen.into_inner().unwrap();
    println!("{seen:#?}");
    assert_eq!(failures.into_inner().unwrap(), [0; 0], "failed seeds");
    if to - from >= SAMPLE {
        assert_eq!(seen.keys().filter(|it| it.starts_with("operator")).count(), KINDS);
        for situation in [
            "Add Applied",
            "Remove Applied",
            "Remove Refused",
            "Remove GaveUp",
            "Exchange Applied",
            "Change Applied",
            "Change Refused",
            "ChangeTotal Applied",
            "ChangeTotal Refused",
        ] {
            assert!(seen.contains_key(situation), "no case had: {situation}");
        }
    }
}
