//! The statements of a period: draft, final, corrections and previews.

use std::collections::BTreeMap;

use super::{Period, PeriodState};
use crate::ledger::books::Books;
use crate::{Decimal, Line, Origin, Statement, StatementKind, Time};

impl Period {
    /// Returns when the draft or the final statement is due.
    pub(in crate::ledger) fn next_statement_at(&self, books: &Books<'_>) -> Option<Time> {
        match self.state {
            PeriodState::Open => Some(self.end),
            PeriodState::Draft => Some(self.end.plus(books.settings.grace_ms)),
            PeriodState::Final => None,
        }
    }

    /// Returns a statement that is due, and records it as emitted.
    pub(in crate::ledger) fn next_statement(&mut self, books: &Books<'_>) -> Option<Statement> {
        if self.next_statement_at(books).is_some_and(|due| books.now < due) {
            return None;
        }
        let (lines, credits) = (self.lines(), self.drawn.credits());
        let statement = match self.state {
            PeriodState::Open => {
                self.state = PeriodState::Draft;
                return Some(self.statement(books, StatementKind::Draft, "draft", lines, credits));
            }
            PeriodState::Draft => self.statement(books, StatementKind::Final, "final", lines.clone(), credits.clone()),
            PeriodState::Final => {
                let (changes, credit_change) = (difference(&self.billed.0, &lines), &credits - &self.billed.1);
                if changes.is_empty() && credit_change.is_zero() {
                    return None;
                }
                self.corrections += 1;
                let name = format!("correction-{}", self.corrections);
                self.statement(books, StatementKind::Correction, &name, changes, credit_change)
            }
        };
        (self.state, self.billed) = (PeriodState::Final, (lines, credits));
        Some(statement)
    }

    /// Returns what would change if this period became `rerated`.
    pub(in crate::ledger) fn preview(&self, books: &Books<'_>, rerated: &Period, command: &Origin) -> Statement {
        let name = format!("preview-{}-{}", command.partition, command.offset);
        let credits = &rerated.drawn.credits() - &self.drawn.credits();
        let lines = difference(&self.lines(), &rerated.lines());
        self.statement(books, StatementKind::Preview, &name, lines, credits)
    }

    fn statement(
        &self,
        books: &Books<'_>,
        kind: StatementKind,
        name: &str,
        lines: Vec<Line>,
        credits: Decimal,
    ) -> Statement {
        // Adding a rounded zero gives all amounts the plan's decimal places.
        let zero = Decimal::default().round(self.plan.rounding);
        let total = &zero + &lines.iter().map(|line| &line.amount).sum();
        let credits = &zero + &credits;
        Statement {
            id: format!("{}/{name}", self.id),
            kind,
            customer: books.customer.to_owned(),
            start: self.start,
            end: self.end,
            currency: self.plan.currency.clone(),
            lines,
            due: &total - &credits,
            total,
            credits,
        }
    }
}

/// Returns the lines that turn `old` into `new`. Lines of different plan versions are not netted.
fn difference(old: &[Line], new: &[Line]) -> Vec<Line> {
    let mut changes: BTreeMap<_, Line> = BTreeMap::new();
    for (lines, sign) in [(old, Decimal::from(-1)), (new, Decimal::from(1))] {
        for line in lines {
            let key = (line.kind, &line.meter, &line.group, &line.plan, line.plan_version);
            let mut change = line.clone();
            (change.quantity, change.amount) = (&line.quantity * &sign, &line.amount * &sign);
            if let Some(before) = changes.get(&key) {
                change.quantity = (&change.quantity + &before.quantity).normalized();
                change.amount += &before.amount;
            }
            changes.insert(key, change);
        }
    }
    let is_change = |line: &Line| !(line.quantity.is_zero() && line.amount.is_zero());
    changes.into_values().filter(is_change).collect()
}
