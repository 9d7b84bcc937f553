//! The kinds of unbilled usage, which the status page, `streams doctor` and the metric `problems` show.

use streams_dsl::Problem;

pub(crate) const REJECTED: Problem = Problem::new(
    "rejected",
    "Rejected usage events and account commands",
    "read the reasons in the rejects output, repair the sender and send the records again",
)
.runbook("Rejected usage", "runbooks.md#rejected-usage");

pub(crate) const CONFLICTING: Problem = Problem::new(
    "conflicting",
    "Usage events that were not billed because they reuse an id",
    "find the sender in the conflicts output, and send the events again with unique ids",
)
.runbook("Conflicting usage", "runbooks.md#conflicting-usage");

pub(crate) const PENDING: Problem = Problem::new(
    "pending",
    "Usage events that wait for a subscription",
    "subscribe their customers before the horizon ends, or amend events with a misspelled customer",
)
.runbook("Pending usage", "runbooks.md#pending-usage");

pub(crate) const UNPRICED: Problem = Problem::new(
    "unpriced",
    "Usage events with a reading that no charge prices",
    "add a charge to the customer's plan, with a price of 0 if the usage is free",
)
.runbook("Unpriced usage", "runbooks.md#unpriced-usage");

pub(crate) const OVERDUE: Problem = Problem::new(
    "overdue",
    "Customers with an overdue statement (at most 100 per task are counted)",
    "find what holds back the watermark, and run with processing.order=log_time",
)
.runbook("Overdue statements", "runbooks.md#overdue-statements");

pub(crate) const ALL: [Problem; 5] = [REJECTED, CONFLICTING, PENDING, UNPRICED, OVERDUE];
