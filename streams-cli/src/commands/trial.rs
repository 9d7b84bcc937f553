//! `streams trial`: runs a small temporary application, and reports what works on the cluster.

mod steps;
mod temporary;

use serde::Serialize;
use streams_dsl::BoxError;

use self::steps::Steps;
use self::temporary::Temporary;
use crate::application::{Application, Target, own};
use crate::report::{Console, Failure, Report};
use crate::table::table;

/// Tries the cluster with a small temporary application, and reports what works
///
/// It uses the application's settings, but its own id, topics, transactions, state and savepoints. It takes up to a minute,
/// and then removes what it has created. Exits with 1 if a step fails, an essential step is denied or
/// something is left.
#[derive(Debug, clap::Args)]
#[command(after_help = "Examples:
  billing streams trial --bootstrap kafka:9092")]
pub(crate) struct Args {
    /// The start of the temporary names [default: the application's id]
    #[arg(long)]
    prefix: Option<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
enum Verdict {
    Works,
    Degrades,
    Fails,
    Untested,
}

#[derive(Serialize)]
struct Outcome {
    step: &'static str,
    result: Verdict,
    /// The limits or the error, with the remedies.
    details: Vec<String>,
}

/// The limits that a step has found.
type Limits = Result<Vec<String>, BoxError>;

struct Step {
    name: &'static str,
    run: fn(&mut Steps<'_>) -> Limits,
    needs_transactions: bool,
    /// Whether the later steps need it to work.
    is_essential: bool,
}

#[rustfmt::skip]
const STEPS: [Step; 8] = [
    Step { name: "requests", run: |steps| steps.requests(), needs_transactions: false, is_essential: true },
    Step { name: "topics", run: |steps| steps.topics(), needs_transactions: false, is_essential: true },
    Step { name: "processing", run: |steps| steps.processing(), needs_transactions: false, is_essential: true },
    Step { name: "transactions", run: |steps| steps.transactions(), needs_transactions: true, is_essential: true },
    Step { name: "fencing", run: |steps| steps.fencing(), needs_transactions: true, is_essential: true },
    Step { name: "commit checks", run: |steps| steps.commit_checks(), needs_transactions: true, is_essential: false },
    Step { name: "restore", run: |steps| steps.restore(), needs_transactions: false, is_essential: true },
    Step { name: "savepoint", run: |steps| steps.savepoint(), needs_transactions: false, is_essential: false },
];

pub(crate) fn run(
    args: &Args,
    target: &Target,
    application: Option<&Application>,
    console: &mut Console,
) -> Result<Report, Failure> {
    let (topology, config) = (own(application, "trial")?.topology(), target.config(application)?);
    let prefix = args.prefix.as_deref().unwrap_or(&config.application_id);
    let temporary = Temporary::new(prefix, &config, topology).map_err(Failure::of)?;
    console.err(format!("Running {}.", temporary.config.application_id));
    let (mut outcomes, obstacle) = run_steps(&temporary);
    let left = temporary.remove_all().err().map(|error| error.to_string());
    let is_fine = left.is_none() && obstacle.is_none() && !temporary.is_interrupted();
    let is_fine = is_fine && outcomes.iter().all(|outcome| outcome.result != Verdict::Fails);
    outcomes.push(Outcome {
        step: "clean-up",
        result: if left.is_some() { Verdict::Fails } else { Verdict::Works },
        details: left.map(|error| with_grants(error, &temporary)).unwrap_or_default(),
    });
    let mut rows = Vec::new();
    for outcome in &outcomes {
        let mut details = outcome.details.iter().cloned();
        let result = format!("{:?}", outcome.result).to_lowercase();
        rows.push([outcome.step.to_owned(), result, details.next().unwrap_or_default()]);
        rows.extend(details.map(|detail| [String::new(), String::new(), detail]));
    }
    Report::of(&outcomes, table(["STEP", "RESULT", "DETAILS"], &rows), is_fine)
}

/// Also returns the essential step that did not work, if any.
fn run_steps(temporary: &Temporary) -> (Vec<Outcome>, Option<&'static str>) {
    let (mut steps, mut outcomes, mut obstacle) = (Steps::new(temporary), Vec::new(), None::<&str>);
    for step in &STEPS {
        let untested = |reason: String| (Verdict::Untested, vec![reason]);
        let (result, details) = if temporary.is_interrupted() {
            untested("the trial was interrupted".to_owned())
        } else if let Some(earlier) = obstacle {
            untested(format!("it needs the step `{earlier}`"))
        } else if step.needs_transactions && !temporary.is_exactly_once() {
            untested("the application does not use exactly-once".to_owned())
        } else {
            let result = (step.run)(&mut steps);
            if result.is_err() && step.is_essential {
                obstacle = Some(step.name);
            }
            match result.map_err(|error| error.to_string()) {
                Ok(limits) if limits.is_empty() => (Verdict::Works, limits),
                Ok(limits) => (Verdict::Degrades, limits),
                Err(error) if is_denial(&error) || temporary.is_interrupted() => {
                    (Verdict::Untested, with_grants(error, temporary))
                }
                Err(error) => (Verdict::Fails, vec![error]),
            }
        };
        outcomes.push(Outcome {
            step: step.name,
            result,
            details,
        });
    }
    (outcomes, obstacle)
}

/// Replaces the remedy of a denial. It names a resource of this trial, which the next one does not use.
fn with_grants(error: String, temporary: &Temporary) -> Vec<String> {
    if !is_denial(&error) {
        return vec![error];
    }
    let cause = error.split_once("; grant ").map_or(&*error, |(cause, _)| cause);
    let mut details = vec![format!("{cause}; grant these permissions, which cover every trial:")];
    for permission in temporary.permissions() {
        details.push(permission.command(&temporary.config.bootstrap_servers, "User:NAME"));
    }
    details
}

/// The errors come from several clients, which share only the brokers' wording.
fn is_denial(error: &str) -> bool {
    let error = error.to_lowercase().replace('_', " ");
    error.contains("authorization failed") || error.contains("not authorized")
}
