//! Periods and statements with their calculations, as the customer page shows them.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use streams_dsl::Direction;

use super::Fallible;
use super::book::Book;
use super::past_statements::split_key;
use super::rows::{Table, time_key};
use super::window::{PeriodRow, period_key};
use crate::issued::number_of;
use crate::output::split_id;
use crate::rating::{Calculation, Contract, Rated, reconstruct};
use crate::{Decimal, Line, Period, PeriodState, Statement, StatementKind, Time, lines};

/// Lines with their calculations.
#[derive(Debug, Default)]
pub struct ExplainedLines {
    /// The lines.
    pub lines: Vec<Line>,
    /// They cover each line once.
    pub calculations: Vec<Calculation>,
}

/// A period that is not final.
#[derive(Debug)]
pub struct OpenBill {
    /// The period.
    pub period: Period,
    /// Its plans, including those that are scheduled.
    pub plans: Vec<PlanInForce>,
    /// All its lines, on at least one page.
    pub pages: Vec<ExplainedLines>,
    /// Whether a command has extended it after its final statement.
    pub is_reopened: bool,
}

/// A plan and its time within a period.
#[derive(Debug, Serialize)]
pub struct PlanInForce {
    name: String,
    version: u32,
    start: Time,
    end: Time,
}

/// A period with its final statement and corrections.
#[derive(Debug, Serialize)]
pub struct ClosedPeriod {
    /// `CUSTOMER/START`, followed by `@NAME` for a named subscription.
    pub id: String,
    subscription: Option<String>,
    start: Time,
    /// The end and the currency of its last statement.
    end: Time,
    currency: String,
    /// The sum over its statements, like `credits` and `due`.
    pub total: Decimal,
    credits: Decimal,
    due: Decimal,
    /// Oldest first.
    pub statements: Vec<StatementSummary>,
}

/// A statement without its lines.
#[derive(Debug, Serialize, Deserialize)]
pub struct StatementSummary {
    id: String,
    kind: StatementKind,
    #[serde(default, skip_serializing)]
    subscription: Option<String>,
    start: Time,
    end: Time,
    currency: String,
    total: Decimal,
    credits: Decimal,
    due: Decimal,
    /// `None` if an earlier release has issued it, or `reconcile` has adopted it.
    #[serde(skip_deserializing)]
    pub issued: Option<Time>,
    /// In English.
    #[serde(skip_deserializing)]
    pub cause: String,
}

/// How a page of a statement's lines comes about, and how the statement was paid.
#[derive(Debug)]
pub struct Workings {
    /// They cover each line once.
    pub calculations: Vec<Calculation>,
    /// What each grant has paid or got back, if that is stored. Those after the first 250 are added up under an empty id.
    pub grants: Vec<(String, Decimal)>,
    /// The statement's period, unless some of its statements have expired.
    pub period: Option<ClosedPeriod>,
}

impl OpenBill {
    pub(super) fn new(period: Period, rated: Rated, row: &PeriodRow, contract: &Contract) -> Self {
        let mut plans = Vec::new();
        for span in contract.spans(period.start, period.start) {
            if span.subscription == rated.subscription {
                plans.extend(span.parts.iter().map(|(time, it)| PlanInForce {
                    name: it.plan.name.clone(),
                    version: it.plan.version,
                    start: time.start,
                    end: time.end,
                }));
            }
        }
        let (lines, mut pages) = (lines::pages(&rated.lines), Vec::new());
        for (index, calculations) in Calculation::by_page(rated.calculations, &lines).into_iter().enumerate() {
            let lines = lines.get(index).map(|it| it.to_vec()).unwrap_or_default();
            pages.push(ExplainedLines { lines, calculations });
        }
        OpenBill {
            period,
            plans,
            pages,
            is_reopened: row.state == PeriodState::Final,
        }
    }

    /// Reads a period of an account in format 1.
    pub(super) fn of_totals(period: Period) -> Self {
        let lines = period.lines();
        let calculations = reconstruct(&lines, &[]);
        OpenBill {
            period,
            plans: Vec::new(),
            pages: vec![ExplainedLines { lines, calculations }],
            is_reopened: false,
        }
    }

    /// Returns its only page, or else one line for each charge.
    #[must_use]
    pub fn overview(&self) -> ExplainedLines {
        let lines = self.period.lines();
        let calculations = match &self.pages[..] {
            [only] => only.calculations.clone(),
            _ => Calculation::of_summary(&lines),
        };
        ExplainedLines { lines, calculations }
    }
}

/// The keys of a period's statements by their numbers.
type Keys = BTreeMap<u32, Vec<u8>>;

impl Book<'_> {
    /// Returns the keys of all statements by the keys of their periods. A correction that moves a period's end is stored apart.
    fn statement_keys(&mut self) -> Fallible<BTreeMap<Vec<u8>, Keys>> {
        let mut periods = BTreeMap::<_, Keys>::new();
        self.tables
            .scan(Table::Statements, (&[], &[]), Direction::Forward, |key, _| {
                let parts = split_key(key)?;
                let own = periods.entry(parts.period.to_vec()).or_default();
                own.insert(parts.number, key.to_vec());
                Ok(true)
            })?;
        Ok(periods)
    }

    /// Returns `None` if the period's first statements have expired, so that the others do not give its total.
    fn closed_period(&mut self, keys: &Keys) -> Fallible<Option<ClosedPeriod>> {
        let mut statements = Vec::<StatementSummary>::new();
        for (expected, (number, key)) in (0..).zip(keys) {
            let json = self.tables.get_bytes(&self.tables.key(Table::Statements, &[key]))?;
            let Some(json) = json.filter(|_| *number == expected) else {
                return Ok(None);
            };
            let mut statement: StatementSummary = serde_json::from_slice(&json)?;
            (statement.issued, statement.cause) = match self.remark(key)? {
                Some(remark) => (Some(remark.issued), remark.cause),
                None => (None, likely_cause(&statement, statements.last()).to_owned()),
            };
            statements.push(statement);
        }
        let Some(last) = statements.last() else { return Ok(None) };
        // Before the currency changes, a correction takes everything back.
        let own = statements.iter().filter(|it| it.currency == last.currency);
        Ok(Some(ClosedPeriod {
            id: split_id(&last.id).0.to_owned(),
            subscription: last.subscription.clone(),
            start: last.start,
            end: last.end,
            currency: last.currency.clone(),
            total: own.clone().map(|it| &it.total).sum(),
            credits: own.clone().map(|it| &it.credits).sum(),
            due: own.map(|it| &it.due).sum(),
            statements,
        }))
    }

    /// Returns the periods before the position `before`, newest first, and the position of the next page.
    pub(super) fn closed_periods(
        &mut self,
        before: &[u8],
        limit: usize,
    ) -> Fallible<(Vec<ClosedPeriod>, Option<Vec<u8>>)> {
        let (mut periods, mut last) = (Vec::new(), None);
        for (period, keys) in self.statement_keys()?.into_iter().rev() {
            if periods.len() >= limit {
                return Ok((periods, last));
            }
            if before.is_empty() || *period < *before {
                periods.extend(self.closed_period(&keys)?);
                last = Some(period);
            }
        }
        Ok((periods, None))
    }

    /// Explains `lines`, which are a statement's page with this number.
    pub(super) fn workings(&mut self, statement: &Statement, page: usize, lines: &[Line]) -> Fallible<Workings> {
        let subscription = statement.subscription.as_deref().unwrap_or_default();
        let (period, number) = (period_key(statement.start, subscription), number_of(&statement.id));
        let number = number.ok_or("only a final statement or a correction has stored calculations")?;
        let key = [&time_key(statement.end)[..], &period, &number.to_be_bytes()].concat();
        let remark = self.remark(&key)?;
        let mut calculations = match statement.detail_pages {
            _ if remark.is_none() => None,
            0 => self.stored_calculations(&key)?,
            _ => self.stored_page(&period, number, page)?,
        };
        if calculations.is_none() && statement.kind == StatementKind::Final {
            calculations = self.recalculate(statement, page, lines)?;
        }
        let calculations = match calculations {
            Some(calculations) => calculations,
            None => reconstruct(
                lines,
                &self.plans_between(subscription, &(statement.start..statement.end))?,
            ),
        };
        let keys = self.statement_keys()?.remove(&period).unwrap_or_default();
        Ok(Workings {
            calculations,
            grants: remark.map(|remark| remark.grants).unwrap_or_default(),
            period: self.closed_period(&keys)?,
        })
    }

    /// Rates a statement's period again, and returns the calculations of a page if its lines are still the same.
    fn recalculate(
        &mut self,
        statement: &Statement,
        page: usize,
        lines: &[Line],
    ) -> Fallible<Option<Vec<Calculation>>> {
        if statement.start < self.progress()?.kept_from {
            return Ok(None);
        }
        let (contract, index) = (self.contract()?, page.saturating_sub(1));
        let mut window = self.window(&contract, statement.start)?;
        window.explained_until = statement.end;
        for period in self.rate(&contract, &window, true)?.0 {
            let subscription = statement.subscription.as_deref().unwrap_or_default();
            if period.range == (statement.start..statement.end) && period.subscription == subscription {
                let pages = lines::pages(&period.lines);
                let own = Calculation::by_page(period.calculations, &pages).into_iter().nth(index);
                return Ok(own.filter(|_| pages.get(index) == Some(&lines)));
            }
        }
        Ok(None)
    }
}

/// Returns what the amounts of a statement say about a cause that is not stored.
fn likely_cause(statement: &StatementSummary, previous: Option<&StatementSummary>) -> &'static str {
    match previous {
        None => "The period has ended.",
        Some(previous) if previous.end != statement.end => "A command has moved the end of the period.",
        Some(_) if statement.total.is_zero() && !statement.credits.is_zero() => "The credits have changed.",
        Some(_) => "The usage or the plan has changed.",
    }
}
