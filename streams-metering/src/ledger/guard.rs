//! Keeps a ledger that is behind its output topic from contradicting it.
//!
//! A statement with a known id must have the same figures. One with a new id must follow all that its customer has in the topic.
//! Those of an approved period are withheld until the approval's time, and then [replaced](super::adoption).

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use streams_core::codec::MetadataKey;
use streams_core::processor::operator;
use streams_core::restore::restore_marks;
use streams_dsl::{BoxError, TaskContext, partition_for_key};

use super::adoption::Remembered;
use super::{Fallible, Output};
use crate::issued::{Customer, Issued, amounts, figures, number_of};
use crate::output::split_id;
use crate::{Statement, Time};

/// A clock of the ledger's tasks. It is below [`compared_mark`] while the task is behind the topic.
pub const COMPARED: &str = MetadataKey::MeteringCompared.text();

/// How long a task waits for the input of customers that only the topic of statements has, because a mirror may be late.
const UNKNOWN_CUSTOMERS_MS: i64 = crate::schedule::DAY_MS;

/// Returns the value of [`COMPARED`] for a task that has caught up, given the time of its last restore.
#[must_use]
pub fn compared_mark(restored_ms: Option<i64>) -> i64 {
    restored_ms.unwrap_or(1)
}

/// Returns an error that no exception handler can skip.
pub(super) fn stop(contradiction: &str) -> BoxError {
    let message = format!(
        "{contradiction}. Issued statements stand, so the service stops. If it has moved, the inputs may be incomplete, may have \
         lost their original timestamps, or may need the old log.time.cutover: repair that, and restore a savepoint or reset. If \
         this replay is right, as after a bad release, stop all instances and run the command `reconcile` (docs/guide, \
         \"Recover a billing service\")"
    );
    streams_core::external::report_fatal(message.clone());
    message.into()
}

/// What the topic has of a customer, and the ledger does not have yet.
#[derive(Default)]
struct Outstanding {
    /// The ids of final statements and corrections.
    statements: BTreeSet<Box<str>>,
    /// The latest timestamp that any of them has had.
    latest: Time,
    /// The ids of approved periods, each with the time from which it is adopted.
    approved: BTreeMap<String, Time>,
    has_account: bool,
}

impl Outstanding {
    fn of(customer: &Customer, account: &Remembered) -> Self {
        let mut found = Outstanding::default();
        for (period, approved) in &customer.approved {
            if !approved.lacks_correction() && !account.has_adopted(&approved.approval) {
                found
                    .approved
                    .insert(period.clone(), approved.approval.until.just_after());
            }
        }
        for (id, summary) in &customer.statements {
            let period = split_id(id).0;
            let is_settled = match customer.approved.get(period) {
                Some(approved) if found.approved.contains_key(period) => approved.approval.covers(id),
                _ => {
                    account.statements.get(&**id).map(figures) == Some(summary.figures)
                        || account.has_forgotten(id, summary.start..summary.end)
                }
            };
            if !is_settled && number_of(id).is_some() {
                found.statements.insert(id.clone());
                found.latest = found.latest.max(summary.time);
            }
        }
        found
    }

    fn is_empty(&self) -> bool {
        self.statements.is_empty() && self.approved.is_empty()
    }
}

/// The comparison of one task. It stores nothing but its clock, and is created again after an abort.
pub(super) struct Guard {
    pub(super) issued: Arc<Issued>,
    /// The task's customers whose accounts have not been read yet.
    pub(super) unexamined: BTreeSet<String>,
    outstanding: BTreeMap<String, Outstanding>,
    /// A time that the earlier run had passed.
    passed: Time,
    /// The timestamp of the task's last statement of any kind.
    latest: Option<Time>,
}

impl Guard {
    /// Returns `None` unless the task is behind the topic.
    pub(super) fn open(cx: &mut TaskContext, issued: Option<&Arc<Issued>>) -> Fallible<Option<Self>> {
        let clock = operator::operator_time(cx, COMPARED);
        let Some(issued) = issued.filter(|_| operator::observed(cx, clock) < Self::mark(cx)) else {
            return Ok(None);
        };
        operator::advance_clock(cx, clock, 0);
        let mut guard = Guard {
            issued: Arc::clone(issued),
            unexamined: BTreeSet::new(),
            outstanding: BTreeMap::new(),
            passed: Time(0),
            latest: None,
        };
        let partitions = cx.partitions(&issued.ledger_topic);
        for (name, customer) in &issued.customers {
            let partitions = partitions.ok_or("the number of the ledger's partitions is unknown")?;
            if partition_for_key(name.as_bytes(), partitions) == cx.task().partition {
                guard.unexamined.insert(name.clone());
                guard.latest = guard.latest.max(customer.statements.values().map(|it| it.time).max());
            }
        }
        Ok((!guard.finish(cx, Time(0))).then_some(guard))
    }

    fn mark(cx: &TaskContext) -> i64 {
        compared_mark(restore_marks(cx).map(|marks| marks.restored_ms))
    }

    /// Returns whether the task has caught up with the topic, and records that.
    pub(super) fn finish(&self, cx: &mut TaskContext, now: Time) -> bool {
        let has_waited = Time(cx.now_ms()) > self.issued.read_at.plus(UNKNOWN_CUSTOMERS_MS);
        let is_foreign = |it: &Outstanding| has_waited && !it.has_account && it.approved.is_empty();
        let is_done =
            self.unexamined.is_empty() && self.outstanding.values().all(is_foreign) && self.latest < Some(now);
        if is_done {
            let clock = operator::operator_time(cx, COMPARED);
            operator::advance_clock(cx, clock, Self::mark(cx));
        }
        is_done
    }

    /// Notes what a customer's account lacks, before its first change.
    pub(super) fn examine(&mut self, name: &str, account: Option<&Remembered>) {
        self.unexamined.remove(name);
        let Some(customer) = self.issued.customers.get(name) else {
            return;
        };
        let mut outstanding = Outstanding::of(customer, account.unwrap_or(&Remembered::default()));
        // A customer without an account may belong to another application that shares the topic.
        if account.is_some() {
            outstanding.has_account = true;
            self.passed = self.passed.max(outstanding.latest);
        }
        if !outstanding.is_empty() {
            self.outstanding.insert(name.to_owned(), outstanding);
        }
    }

    /// Returns when a customer's next approval is due.
    pub(super) fn next_adoption(&self, customer: &str) -> Option<Time> {
        self.outstanding.get(customer)?.approved.values().copied().min()
    }

    /// Removes and returns the id of a period whose approval is due.
    pub(super) fn take_due(&mut self, customer: &str, now: Time) -> Option<String> {
        let approved = &mut self.outstanding.get_mut(customer)?.approved;
        let period = approved.iter().find(|(_, due)| **due <= now)?.0.clone();
        approved.remove(&period);
        Some(period)
    }

    /// Removes the statements that must not be emitted from the output of one change. Fails if one contradicts the topic.
    pub(super) fn screen(&mut self, customer: &str, now: Time, output: &mut Vec<Output>) -> Fallible {
        let (mut nothing, issued) = (Outstanding::default(), self.issued.customers.get(customer));
        let outstanding = self.outstanding.get_mut(customer).unwrap_or(&mut nothing);
        outstanding.has_account = true;
        self.passed = self.passed.max(outstanding.latest);
        let (mut withheld, mut new) = (BTreeSet::new(), Vec::new());
        for output in &*output {
            let Output::Statement(statement @ Statement { id, .. }) = output else {
                continue;
            };
            let is_invoiced = number_of(id).is_some();
            if is_invoiced && outstanding.approved.contains_key(split_id(id).0) {
                withheld.insert(id.clone());
                continue;
            }
            match issued.and_then(|issued| issued.statements.get(&**id)) {
                None => new.push(statement),
                Some(first) if first.figures == figures(statement) => drop(outstanding.statements.remove(&**id)),
                Some(_) if !is_invoiced => drop(withheld.insert(id.clone())),
                Some(first) => {
                    let (old, new) = (&first.amounts, amounts(statement));
                    let new = if **old == new { "other lines" } else { &new };
                    return Err(stop(&format!(
                        "the statement {id:?} was issued for {old}, but this replay gives {new}"
                    )));
                }
            }
        }
        let lacking = outstanding.statements.first();
        for statement in new.into_iter().filter(|_| lacking.is_some() || now < self.passed) {
            if number_of(&statement.id).is_some() {
                let (id, new) = (&statement.id, amounts(statement));
                return Err(stop(&match lacking {
                    Some(old) => format!(
                        "this replay gives the new statement {id:?} for {new}, but has not given {old:?}, which was issued"
                    ),
                    None => format!(
                        "this replay gives the statement {id:?} for {new}, which the topic lacks although it has later ones"
                    ),
                }));
            }
            withheld.insert(statement.id.clone());
        }
        if let Some(id) = lacking.filter(|_| now > self.issued.read_at.max(outstanding.latest)) {
            return Err(stop(&format!(
                "the statement {id:?} was issued, but this replay has reached the present without it"
            )));
        }
        if outstanding.is_empty() {
            self.outstanding.remove(customer);
        }
        output.retain(|output| match output {
            Output::Statement(statement) => !withheld.contains(&statement.id),
            Output::Page(key, ..) => !withheld.contains(split_id(key).0),
            _ => true,
        });
        Ok(())
    }
}
