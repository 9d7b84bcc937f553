//! Decides what to write so that a customer's issued statements add up to those of a replay.

use std::collections::{BTreeMap, BTreeSet};

use super::{Approval, figures, number_of};
use crate::ledger::Remembered;
use crate::output::split_id;
use crate::{Decimal, Line, Statement, StatementKind, Time, lines};

const LOST: &str = "it was reconciled before, and the topic has lost its final statement; write that back";

/// The records that reconcile one period.
#[derive(Debug, Default)]
pub struct Settlement {
    /// The period's id.
    pub period: String,
    /// The statements in the topic.
    pub issued: Vec<Statement>,
    /// Invoiced statements that the topic has lost, and that are written back.
    pub invoiced: Vec<Statement>,
    /// The statements of the replay.
    pub recomputed: Vec<Statement>,
    /// Those of them that the topic lacks, and that are written unchanged.
    pub missing: Vec<Statement>,
    /// The remaining difference, with one statement for each currency.
    pub corrections: Vec<Statement>,
    /// Present if the ledger must replace its own statements.
    pub approval: Option<Approval>,
    /// Why the period cannot be compared, if it cannot.
    pub unknown: Option<&'static str>,
}

/// A period's statements by number.
#[derive(Default)]
struct Sides {
    issued: BTreeMap<u32, Statement>,
    own: BTreeMap<u32, Statement>,
}

/// Returns the periods of one customer that need anything. A replay from the account `before` up to `until` has given `replayed`.
/// `issued` must be in the order of its topic, and `approvals` has the last one of each period.
#[must_use]
pub fn settle(
    issued: &[Statement],
    approvals: &BTreeMap<String, Approval>,
    before: &Remembered,
    replayed: &[Statement],
    until: Time,
) -> Vec<Settlement> {
    let mut periods = BTreeMap::<&str, Sides>::new();
    for statement in before.statements.values().chain(replayed) {
        if let Some(number) = number_of(&statement.id) {
            let sides = periods.entry(split_id(&statement.id).0).or_default();
            sides.own.insert(number, statement.clone());
        }
    }
    for statement in issued {
        if let Some(number) = number_of(&statement.id) {
            let sides = periods.entry(split_id(&statement.id).0).or_default();
            sides.issued.entry(number).or_insert_with(|| statement.clone());
            if before.has_forgotten(&statement.id, statement.start..statement.end) {
                sides.own.entry(number).or_insert_with(|| statement.clone());
            }
        }
    }
    let mut settlements = Vec::new();
    for (period, sides) in periods {
        let is_open = approvals
            .get(period)
            .is_some_and(|approval| !before.has_adopted(approval));
        let found = sides.settle(period, is_open, until);
        if found.unknown.is_some() || found.approval.is_some() || !found.missing.is_empty() {
            settlements.push(found);
        }
    }
    settlements
}

impl Sides {
    /// An approval that the ledger has yet to adopt is always replaced, because it may be from a mistaken replay.
    fn settle(mut self, period: &str, has_open_approval: bool, until: Time) -> Settlement {
        let mut found = Settlement {
            period: period.to_owned(),
            issued: self.issued.values().cloned().collect(),
            recomputed: self.own.values().cloned().collect(),
            unknown: (has_open_approval && !self.issued.contains_key(&0)).then_some(LOST),
            ..Settlement::default()
        };
        if found.unknown.is_some() {
            return found;
        }
        let is_repeated = |(number, issued)| self.own.get(number).map(figures) == Some(figures(issued));
        let agrees = !has_open_approval && self.issued.iter().all(is_repeated);
        let mut count = self.issued.keys().next_back().map_or(0, |last| last + 1);
        for (number, own) in &self.own {
            if !self.issued.contains_key(number) && (agrees || *number < count) {
                found.missing.push(own.clone());
                self.issued.insert(*number, own.clone());
            }
        }
        let all = Vec::from_iter(self.issued.values().chain(self.own.values()));
        let Some(last) = all.last().filter(|_| !agrees) else {
            return found;
        };
        for currency in BTreeSet::from_iter(all.iter().map(|statement| &statement.currency)) {
            let Change { lines, total, credits } = self.change_in(currency);
            if lines.is_empty() && total.is_zero() && credits.is_zero() {
                continue;
            }
            found.corrections.push(Statement {
                id: format!("{period}/correction-{count}"),
                kind: StatementKind::Correction,
                currency: currency.clone(),
                lines,
                detail_pages: 0,
                due: &total - &credits,
                total,
                credits,
                ..Statement::clone(last)
            });
            count += 1;
        }
        found.approval = Some(Approval {
            customer: last.customer.clone(),
            period: period.to_owned(),
            subscription: last.subscription.clone().unwrap_or_default(),
            start: last.start,
            until,
            statements: count,
            total: self.own.values().map(|own| &own.total).sum(),
            credits: self.own.values().map(|own| &own.credits).sum(),
        });
        found
    }

    fn change_in(&self, currency: &str) -> Change {
        let (mut old, mut new) = (Change::sum(&self.issued, currency), Change::sum(&self.own, currency));
        // The topic has only a summary of a large statement.
        let mut all = self.issued.values().chain(self.own.values());
        if all.any(|statement| statement.detail_pages > 0) {
            (old.lines, new.lines) = (lines::summary(&old.lines), lines::summary(&new.lines));
        }
        let mut changed = lines::difference(&old.lines, &new.lines);
        if lines::pages(&changed).len() > 1 {
            changed = lines::summary(&changed);
        }
        Change {
            lines: changed,
            total: &new.total - &old.total,
            credits: &new.credits - &old.credits,
        }
    }
}

/// What some statements add to a bill.
#[derive(Default)]
struct Change {
    lines: Vec<Line>,
    total: Decimal,
    credits: Decimal,
}

impl Change {
    fn sum(statements: &BTreeMap<u32, Statement>, currency: &str) -> Self {
        let mut sum = Change::default();
        for statement in statements.values().filter(|it| it.currency == currency) {
            sum.lines.extend_from_slice(&statement.lines);
            sum.total += &statement.total;
            sum.credits += &statement.credits;
        }
        sum
    }
}
