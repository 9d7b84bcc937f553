//! Findings about dropped records and reported problems. They have their own sources, and unlike other rules they report what they cannot
//! know.

use super::rules::finding;
use super::{Finding, Severity};
use crate::metrics::{DroppedRecords, ProblemCount, describe_problem};
use crate::topology::{Topology, attachments};

const RUNBOOK: &str = "runbooks.md#dropped-records";

impl Finding {
    /// Creates a finding for drops that `subject`, an application or an instance, has counted. It is a note if the last
    /// drop is at least `within_ms` old.
    #[must_use]
    pub fn of_drops(subject: &str, dropped: &DroppedRecords, now_ms: i64, within_ms: i64) -> Self {
        // The instance's clock may be ahead of this one.
        let now_ms = now_ms.max(dropped.last_ms);
        let age = match now_ms.saturating_sub(dropped.last_ms) / 60_000 {
            minutes @ ..120 => format!("{minutes} min"),
            minutes => format!("{} h", minutes / 60),
        };
        let (records, reason, cause) = (dropped.records, &dropped.reason, dropped.cause());
        let text = format!("{records} dropped records with reason `{reason}` ({cause}), the last one {age} ago");
        let severity = dropped.severity(now_ms.saturating_sub(within_ms));
        finding("dropped-records", severity, subject, text, dropped.remedy(), RUNBOOK)
    }

    /// Creates a finding for a problem that the application has reported.
    #[must_use]
    pub fn of_problem(count: &ProblemCount, topology: Option<&Topology>, now_ms: i64) -> Self {
        let (text, problem) = describe_problem(count, topology.into_iter().flat_map(attachments), now_ms);
        let link = problem.runbook.map_or("runbooks.md", |(_, link)| link);
        finding(
            "reported-problem",
            Severity::Warning,
            &count.name,
            text,
            problem.remedy,
            link,
        )
    }

    /// Creates a finding for a source of drop counts that could not be read.
    #[must_use]
    pub fn of_unknown_drops(subject: &str, severity: Severity, cause: &str) -> Self {
        let text = format!("the number of dropped records is unknown: {cause}");
        let remedy = "pass the address of each running instance with --instance, or open its status page";
        finding("dropped-records-unknown", severity, subject, text, remedy, RUNBOOK)
    }
}
