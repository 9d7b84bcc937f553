//! The findings at the top of the status page, most severe first, each with its runbook.

use serde::Serialize;
use streams_core::inspect::doctor;
use streams_core::kafka::{ConditionKind, Overview, State, ThreadOverview};
use streams_core::metrics::{DroppedRecords, describe_problem, sum_problems};
use streams_core::operations::{HandOver, OperationsStatus};
use streams_core::runtime::TaskPhase;
use streams_core::topology::attachments;

use super::RUNBOOKS;
use crate::instance::SLOW_DISK_PERCENT;

/// How long a failure counts as recent, in milliseconds.
const RECENT_MS: i64 = 5 * 60_000;
/// Matches the alert `KafkaStreamsThreadStuck`.
const STUCK_SECONDS: f64 = 60.0;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "lowercase")]
enum Severity {
    Critical,
    Warning,
    Info,
}

#[derive(Serialize)]
pub(super) struct Finding {
    severity: Severity,
    /// A heading in the guide's runbooks, or the title of an application's own.
    runbook: Option<&'static str>,
    /// Its address, which may be relative to the status page.
    runbook_link: Option<String>,
    text: String,
}

#[derive(Default)]
struct Findings(Vec<Finding>);

pub(super) fn of(overview: &Overview, others: &[super::FindingSource]) -> Vec<Finding> {
    let mut found = Findings::default();
    found.of_instance(overview);
    found.of_conditions(overview);
    found.of_failures(overview);
    found.of_drops(overview);
    found.of_problems(overview);
    overview.threads.iter().for_each(|thread| found.of_thread(thread));
    found.of_operations(&overview.operations);
    overview.hand_over.iter().for_each(|status| found.of_hand_over(status));
    for (runbook, fault) in others {
        fault()
            .into_iter()
            .for_each(|text| found.add(Severity::Critical, Some(runbook), text));
    }
    found.0.sort_by_key(|finding| finding.severity);
    found.0
}

/// Returns the share of the last five seconds in which a thread waited for reads from its disk.
pub(super) fn disk_wait_percent(thread: &ThreadOverview) -> u64 {
    let stores = thread.activity.values().flat_map(|task| &task.stores);
    let permille: u64 = stores.filter_map(|store| store.recent_disk_wait_permille).sum();
    (permille / 10).min(100)
}

pub(super) fn is_stuck(thread: &ThreadOverview) -> bool {
    thread.last_poll_seconds_ago > STUCK_SECONDS
}

/// Returns the address of a runbook that the instance serves, if it has one with this heading.
fn link_to(heading: &str) -> Option<String> {
    let exists = RUNBOOKS.lines().any(|line| line.strip_prefix("## ") == Some(heading));
    exists.then(|| format!("status/runbooks.html#{}", heading.to_lowercase().replace(' ', "-")))
}

impl Findings {
    fn add(&mut self, severity: Severity, runbook: Option<&'static str>, text: impl Into<String>) {
        self.0.push(Finding {
            severity,
            runbook,
            runbook_link: runbook.and_then(link_to),
            text: text.into(),
        });
    }

    fn of_instance(&mut self, overview: &Overview) {
        let statuses = overview.threads.iter().flat_map(|thread| &thread.metadata.status);
        let mut tasks = statuses.flat_map(|status| &status.tasks);
        match overview.state {
            State::PendingError | State::Error => {
                let why = overview.error.as_ref().map(ToString::to_string);
                let text = format!(
                    "The instance has stopped: {}",
                    why.as_deref().unwrap_or("it failed to start")
                );
                let runbook = match overview.error.as_deref() {
                    Some(streams_core::Error::TornCommit { .. }) => "Torn commit",
                    _ => "The application stopped",
                };
                self.add(Severity::Critical, Some(runbook), text);
            }
            State::Rebalancing if tasks.any(|task| task.phase == TaskPhase::Restoring) => {
                self.add(Severity::Info, Some("Restore slow"), "Tasks are restoring their state.");
            }
            State::Rebalancing if !(overview.warm_ups.is_empty() && overview.incoming_tasks.is_empty()) => {
                let text = "This instance is warming up. Until then, other instances run its tasks.";
                self.add(Severity::Info, None, text);
            }
            State::Rebalancing => self.add(Severity::Info, Some("Stuck group"), "Waiting for tasks to be assigned."),
            _ => {}
        }
        if let (Some(used), Some(limit)) = (overview.memory_bytes, overview.memory_limit_bytes)
            && used > limit / 10 * 9
        {
            let text = "The process is using more than 90 % of its memory limit.";
            self.add(Severity::Warning, Some("Memory"), text);
        }
    }

    fn of_conditions(&mut self, overview: &Overview) {
        for condition in &overview.conditions {
            let runbook = match condition.kind {
                ConditionKind::BrokersUnreachable => Some("Brokers unreachable"),
                ConditionKind::ProgressPollFailing => Some("Stalled watermark"),
                ConditionKind::ExpiredOutput => Some("Expired output"),
                ConditionKind::WarmUpStalled => Some("Stalled warm-up"),
                ConditionKind::WrongClock => Some("Wrong clock"),
                ConditionKind::TopicUnchecked | ConditionKind::CommitChecksStalled => Some("Unchecked commits"),
                ConditionKind::SafeguardMissing => Some("Missing safeguard"),
                _ => None,
            };
            let severity = match condition.kind {
                ConditionKind::WarmUpStalled
                | ConditionKind::WrongClock
                | ConditionKind::TopicUnchecked
                | ConditionKind::CommitChecksStalled => Severity::Warning,
                _ => Severity::Critical,
            };
            let (first, rest) = condition
                .message
                .split_at_checked(1)
                .unwrap_or(("", &condition.message));
            self.add(severity, runbook, format!("{}{rest}.", first.to_uppercase()));
        }
    }

    fn of_failures(&mut self, overview: &Overview) {
        let since_ms = overview.at_ms - RECENT_MS;
        let thread = overview.thread_failures.first().filter(|last| last.at_ms > since_ms);
        if let (Some(last), None) = (thread, &overview.error) {
            let text = format!("Thread {} failed: {}", last.thread, last.message);
            self.add(Severity::Warning, Some("The application stopped"), text);
        }
        if let Some(last) = overview.record_failures.first().filter(|last| last.at_ms > since_ms) {
            let (stage, task) = (last.stage.name(), last.task);
            let text = format!("Records failed in the last five minutes, most recently during {stage} in task {task}.");
            self.add(Severity::Warning, Some("Poison pill"), text);
        }
    }

    fn of_drops(&mut self, overview: &Overview) {
        for dropped in &overview.dropped {
            let severity = match dropped.severity(overview.at_ms - DroppedRecords::RECENT_MS) {
                doctor::Severity::Error => Severity::Critical,
                doctor::Severity::Warning => Severity::Warning,
                doctor::Severity::Note => Severity::Info,
            };
            let (reason, cause) = (&dropped.reason, dropped.cause());
            let text = format!("Records dropped with reason {reason} ({cause}): {}.", dropped.records);
            self.add(severity, Some("Dropped records"), text);
        }
    }

    fn of_problems(&mut self, overview: &Overview) {
        let tasks = overview.threads.iter().flat_map(|thread| thread.activity.values());
        for count in sum_problems(tasks.flat_map(|task| task.problems.clone())) {
            let (text, problem) = describe_problem(&count, attachments(&overview.topology), overview.at_ms);
            let (runbook, address) = problem.runbook.unzip();
            let url = address.filter(|address| address.starts_with("https://") || address.starts_with("http://"));
            self.0.push(Finding {
                severity: Severity::Warning,
                runbook,
                runbook_link: url.map(str::to_owned).or_else(|| link_to(runbook?)),
                text: format!("{text}. To do: {}.", problem.remedy),
            });
        }
    }

    fn of_thread(&mut self, thread: &ThreadOverview) {
        let (number, seconds) = (thread.number, thread.last_poll_seconds_ago);
        if is_stuck(thread) {
            let text = format!("Thread {number} has not polled for {seconds:.0} s.");
            self.add(Severity::Critical, Some("No progress"), text);
        }
        if let percent @ SLOW_DISK_PERCENT.. = disk_wait_percent(thread) {
            let text = format!("Thread {number} waits for its disk {percent} % of the time.");
            self.add(Severity::Info, Some("Cache misses"), text);
        }
        for input in thread.metadata.status.iter().flat_map(|status| &status.hanging) {
            let (at, offset) = (&input.topic_partition, input.offset);
            let text = format!("A hanging transaction blocks {at} at offset {offset}.");
            self.add(Severity::Critical, Some("Stuck last stable offset"), text);
        }
        for (task, _) in thread.metadata.restores.iter().filter(|(_, restore)| restore.hanging) {
            let text = format!("A hanging transaction blocks the restore of task {task}.");
            self.add(Severity::Critical, Some("Stuck last stable offset"), text);
        }
        if let Some(records) = thread.metadata.status.as_ref().and_then(|status| status.most_records) {
            let text = format!("After a timeout, thread {number} limits its transactions to {records} records.");
            self.add(Severity::Warning, Some("Transaction timeout"), text);
        }
    }

    fn of_hand_over(&mut self, status: &HandOver) {
        let (severity, progress) = match status.obstacle {
            _ if status.can_stop => (Severity::Info, "It has none left, and can be stopped".to_owned()),
            Some(obstacle) => (Severity::Warning, format!("None can move: {obstacle}")),
            None => (Severity::Info, format!("Tasks left: {}", status.tasks_left)),
        };
        self.add(
            severity,
            None,
            format!("The instance is handing over its tasks. {progress}."),
        );
    }

    fn of_operations(&mut self, operations: &OperationsStatus) {
        if operations.paused {
            self.add(Severity::Warning, None, "The instance is paused.");
        }
        for number in &operations.paused_subtopologies {
            self.add(Severity::Warning, None, format!("Sub-topology {number} is paused."));
        }
        if let Some(rate) = operations.records_per_second {
            self.add(Severity::Info, None, format!("Throttled to {rate} records per second."));
        }
    }
}
