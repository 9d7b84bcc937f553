//! The message of an instance whose topology a rolling deploy cannot apply.

use crate::topology::{LockFinding, LockVerdict};

/// What the user can do about a refusal.
#[derive(Clone, Copy)]
pub(super) enum Remedy {
    /// Revert the change, or apply it with `streams upgrade`.
    Upgrade,
    /// Follow the advice of each change, because `streams upgrade` refuses one that needs a reset.
    FollowAdvice,
}

impl Remedy {
    /// Returns the remedy that covers all these changes.
    pub(super) fn of(changes: &[LockFinding]) -> Self {
        if changes.iter().any(|change| change.verdict == LockVerdict::NeedsReset) {
            Remedy::FollowAdvice
        } else {
            Remedy::Upgrade
        }
    }
}

/// Returns the message, with a line for each problem.
pub(super) fn text(application_id: &str, problems: &[String], remedy: Remedy) -> String {
    let remedy = match remedy {
        Remedy::Upgrade => format!(
            "Revert the change, or stop all instances and run this version's binary with `streams upgrade \
             --application-id {application_id} --apply`"
        ),
        Remedy::FollowAdvice => "`streams upgrade` cannot keep this state either. Follow the advice above".to_owned(),
    };
    format!(
        "a rolling deploy cannot apply this topology to `{application_id}`, and the deployed version is unaffected:\n\
         - {}\n{remedy}",
        problems.join("\n- "),
    )
}

/// Describes the changes. One edit often changes several facts, so those with the same advice share a line.
pub(super) fn problems_of(changes: &[LockFinding]) -> Vec<String> {
    let mut problems = Vec::new();
    for alike in changes.chunk_by(|a, b| a.verdict == b.verdict && a.advice == b.advice) {
        let Some(first) = alike.first() else { continue };
        let what = Vec::from_iter(alike.iter().map(|change| change.what.as_str())).join("; ");
        problems.push(LockFinding { what, ..first.clone() }.to_string());
    }
    problems
}
