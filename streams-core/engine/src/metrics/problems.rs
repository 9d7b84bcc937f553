//! Problems that an application defines, and its tasks' counts of them.

use super::DroppedRecords;
use crate::stores::versioned::late::LATE_VERSIONS;

/// Something in an application's data that needs an operator, such as an order that cannot be delivered.
///
/// Declare it with `StreamsBuilder::add_problem`, and report it with
/// [`count_problem`](crate::processor::TaskContext::count_problem) or
/// [`watch_problem`](crate::processor::TaskContext::watch_problem). Its count is committed with the task's offsets. It shows on
/// the status page, in `streams doctor` and in the metric `problems`. Not in Java.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Problem {
    /// Identifies it in metrics and offsets. Keep it short.
    pub name: &'static str,
    /// What is counted, such as "Undeliverable orders".
    pub description: &'static str,
    /// What to do about it.
    pub remedy: &'static str,
    /// The title and the address of its runbook.
    pub runbook: Option<(&'static str, &'static str)>,
}

impl Problem {
    /// Creates a problem without a runbook.
    #[must_use]
    pub const fn new(name: &'static str, description: &'static str, remedy: &'static str) -> Self {
        Problem {
            name,
            description,
            remedy,
            runbook: None,
        }
    }

    /// Sets the title and the address of its runbook.
    #[must_use]
    pub const fn runbook(mut self, title: &'static str, link: &'static str) -> Self {
        self.runbook = Some((title, link));
        self
    }
}

/// How often tasks have found a [`Problem`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ProblemCount {
    /// The problem's name.
    pub name: String,
    /// The number of cases.
    pub count: u64,
    /// When the last one was counted, in milliseconds since the Unix epoch; `None` if the problem is watched.
    pub last_ms: Option<i64>,
}

impl ProblemCount {
    pub(crate) fn recent(count: i64, last_ms: Option<i64>, now_ms: i64) -> u64 {
        let is_recent = last_ms.is_none_or(|last_ms| now_ms.saturating_sub(last_ms) < DroppedRecords::RECENT_MS);
        u64::try_from(count).ok().filter(|_| is_recent).unwrap_or(0)
    }
}

/// Returns a task's count, which is 0 if its last case is too old.
#[must_use]
pub fn problem_count(name: &str, count: i64, last_ms: Option<i64>, now_ms: i64) -> ProblemCount {
    ProblemCount {
        name: name.to_owned(),
        count: ProblemCount::recent(count, last_ms, now_ms),
        last_ms,
    }
}

/// Adds up the counts of tasks by name, and leaves out the problems without cases.
pub fn sum_problems(counts: impl IntoIterator<Item = ProblemCount>) -> Vec<ProblemCount> {
    let mut sums = Vec::<ProblemCount>::new();
    for one in counts.into_iter().filter(|one| one.count > 0) {
        match sums.iter_mut().find(|sum| sum.name == one.name) {
            Some(sum) => (sum.count, sum.last_ms) = (sum.count + one.count, sum.last_ms.max(one.last_ms)),
            None => sums.push(one),
        }
    }
    sums
}

/// Returns a problem's text and its declaration. A problem that is not among `declared` is shown by its name.
#[must_use]
pub fn describe_problem<'p>(
    count: &ProblemCount,
    declared: impl IntoIterator<Item = &'p Problem>,
    now_ms: i64,
) -> (String, Problem) {
    let mut known = declared.into_iter().copied().chain([LATE_VERSIONS]);
    let problem = known.find(|problem| problem.name == count.name);
    let what = problem.map_or_else(|| format!("Cases of `{}`", count.name), |it| it.description.to_owned());
    let last = count
        .last_ms
        .map(|last_ms| match now_ms.saturating_sub(last_ms).max(0) / 60_000 {
            minutes @ ..120 => format!(", the last one {minutes} min ago"),
            minutes => format!(", the last one {} h ago", minutes / 60),
        });
    let unknown = Problem::new(
        "",
        "",
        "run `streams doctor` with the application's own binary for details",
    );
    let text = format!("{what}: {}{}", count.count, last.unwrap_or_default());
    (text, problem.unwrap_or(unknown))
}
