//! Counts an application's problems in entries of the offset metadata.

use std::rc::Rc;

use super::{OperatorTime, TaskContext};
use crate::codec::reports::problem_keys;
use crate::error::BoxError;
use crate::metrics::{Problem, ProblemCount, problem_count};
use crate::processor::operator;

/// How often watched problems are measured, in milliseconds.
const CHECK_INTERVAL_MS: i64 = 5_000;

type Measure = Rc<dyn Fn(&mut TaskContext) -> Result<u64, BoxError>>;

#[derive(Default)]
pub(super) struct Problems {
    all: Vec<Reported>,
    due_ms: i64,
}

#[derive(Clone)]
pub(super) struct Reported {
    name: Rc<str>,
    count: OperatorTime,
    last: OperatorTime,
    measure: Option<Measure>,
}

impl TaskContext {
    /// Adds cases of a problem. They are reported until there has been none for 24 hours.
    pub fn count_problem(&mut self, problem: &Problem, cases: u64) {
        let reported = self.open_problem(problem.name);
        let (count, last_ms) = (operator::observed(self, reported.count), self.last_case_ms(&reported));
        let total = ProblemCount::recent(count, last_ms, self.now_ms).saturating_add(cases);
        self.set_clock(reported.count, i64::try_from(total).unwrap_or(i64::MAX));
        operator::advance_clock(self, reported.last, self.now_ms);
        let mut published = self.meters.problems.borrow_mut();
        match published.iter_mut().find(|it| it.name == problem.name) {
            Some(known) => (known.count, known.last_ms) = (total, Some(operator::observed(self, reported.last))),
            None => published.push(self.problem_count(&reported)),
        }
    }

    /// Makes the task call `measure` every five seconds for the current number of cases of a problem. It can read the
    /// processor's stores. Call this from `init`.
    pub fn watch_problem(
        &mut self,
        problem: &Problem,
        measure: impl Fn(&mut TaskContext) -> Result<u64, BoxError> + 'static,
    ) {
        self.open_problem(problem.name);
        if let Some(reported) = self.problems.all.iter_mut().find(|it| &*it.name == problem.name) {
            reported.measure = Some(Rc::new(measure));
        }
        self.problems.due_ms = 0;
    }

    /// Also keeps a committed count in later commits.
    pub(super) fn open_problem(&mut self, name: &str) -> Reported {
        if let Some(known) = self.problems.all.iter().find(|it| &*it.name == name) {
            return known.clone();
        }
        let [count, last] = problem_keys(self.task(), name).map(|key| operator::operator_time(self, &key));
        let (name, measure) = (name.into(), None);
        let reported = Reported {
            name,
            count,
            last,
            measure,
        };
        self.problems.all.push(reported.clone());
        reported
    }

    fn problem_count(&self, reported: &Reported) -> ProblemCount {
        let last_ms = self.last_case_ms(reported);
        problem_count(
            &reported.name,
            operator::observed(self, reported.count),
            last_ms,
            self.now_ms,
        )
    }

    fn last_case_ms(&self, reported: &Reported) -> Option<i64> {
        Some(operator::observed(self, reported.last)).filter(|last_ms| *last_ms >= 0)
    }

    /// Measures and publishes the problems if that is due. Returns whether a count must be committed.
    pub(crate) fn check_problems(&mut self) -> bool {
        if self.problems.all.is_empty() || self.now_ms < self.problems.due_ms {
            return false;
        }
        self.problems.due_ms = self.now_ms.saturating_add(CHECK_INTERVAL_MS);
        let (all, mut has_changed) = (self.problems.all.clone(), false);
        for reported in &all {
            let before = operator::observed(self, reported.count).max(0);
            let measured = match reported.measure.as_ref().map(|measure| measure(self)) {
                Some(Ok(count)) => i64::try_from(count).unwrap_or(i64::MAX),
                Some(Err(error)) => {
                    tracing::warn!(problem = &*reported.name, error = %crate::text::Abridged(&error), "cannot measure a problem");
                    before
                }
                // A problem that no processor watches any more has no cases.
                None => i64::try_from(self.problem_count(reported).count)
                    .ok()
                    .filter(|_| operator::observed(self, reported.last) >= 0)
                    .unwrap_or(0),
            };
            if measured != before {
                self.set_clock(reported.count, measured);
                has_changed = true;
            }
        }
        *self.meters.problems.borrow_mut() = all.iter().map(|reported| self.problem_count(reported)).collect();
        has_changed
    }
}
