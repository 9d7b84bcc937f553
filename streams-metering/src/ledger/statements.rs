//! Issues statements. A correction is the rating of today's facts minus what was issued.

use std::borrow::Cow;

use super::book::Book;
use super::remarks::Emitted;
use super::rows::Table;
use super::window::{PeriodRow, Window, counts_in, period_id};
use super::{Fallible, Output};
use crate::account::{Detail, LineTotal};
use crate::credits::drawn_credits;
use crate::digest::digest;
use crate::output::LinePage;
use crate::rating::{Contract, Extents, Rated, of_correction};
use crate::{Counts, Decimal, Drawn, Group, Line, Period, PeriodState, Statement, StatementKind, Time, lines};

const MAX_DRAWS: usize = 250;

impl Book<'_> {
    /// Emits the statements of a period that are due.
    pub(super) fn issue(
        &mut self,
        contract: &mut Cow<'_, Contract>,
        row: &mut PeriodRow,
        period: &Rated,
        window: &Window,
    ) -> Fallible {
        let is_closed = self.now() >= self.final_at(period.range.end);
        if self.now() < self.draft_at(period.range.end) || (row.state != PeriodState::Open && !is_closed) {
            return Ok(());
        }
        if row.state == PeriodState::Final && row.currency != period.plan.currency {
            self.take_back(contract, row)?;
        }
        let (before, counts) = (row.clone(), counts_in(&window.slices, &period.range));
        (row.end, row.rounding) = (period.range.end, period.plan.rounding);
        row.currency.clone_from(&period.plan.currency);
        if row.state == PeriodState::Open {
            row.state = PeriodState::Draft;
            self.keep_extents(row, "draft", &period.lines, &period.extents)?;
            self.emit(
                row,
                (StatementKind::Draft, "draft"),
                &period.lines,
                &drawn_credits(&period.drawn),
            )?;
        }
        if !is_closed {
            return Ok(());
        }
        if row.state == PeriodState::Draft {
            row.state = PeriodState::Final;
            self.keep_extents(row, "final", &period.lines, &period.extents)?;
            self.emit(
                row,
                (StatementKind::Final, "final"),
                &period.lines,
                &drawn_credits(&period.drawn),
            )?;
            self.put_issued(row, &[], &period.lines)?;
            self.keep_remark(Emitted {
                before: &before,
                row,
                lines: &period.lines,
                calculations: period.calculations.clone(),
                drawn: &period.drawn,
                counts,
            })?;
            note_draws(contract, row, &period.drawn);
        } else {
            self.correct(contract, (&before, row), Some(period), counts)?;
        }
        self.head.final_until = self.head.final_until.max(row.end);

        let shown = self.period(row, period, window);
        let published = digest([serde_json::to_string(&shown)?.as_str()]);
        if row.published.replace(published) != Some(published) {
            let until = self.settings.expiry(period.whole.end);
            self.output
                .push(Output::Period(shown.id.clone(), Some(Box::new(shown)), until));
        }
        Ok(())
    }

    /// Updates the counts in the published rows of the periods that contain `time`. That needs no rating.
    pub(super) fn publish_counts(&mut self, time: Time) -> Fallible {
        for span in self.contract()?.spans(time, time) {
            let counts = counts_in(&self.slices().after(span.range.start)?, &span.range);
            let id = period_id(self.customer, span.range.start, span.subscription);
            self.output
                .push(Output::Counts(id, counts, self.settings.expiry(span.whole.end)));
        }
        Ok(())
    }

    /// Takes back what was issued for a period that no longer exists.
    pub(super) fn withdraw(&mut self, contract: &mut Cow<'_, Contract>, row: &mut PeriodRow) -> Fallible {
        if row.published.take().is_some() {
            self.take_back(contract, row)?;
            self.output
                .push(Output::Period(row.id(self.customer), None, self.now()));
        }
        Ok(())
    }

    fn take_back(&mut self, contract: &mut Cow<'_, Contract>, row: &mut PeriodRow) -> Fallible {
        self.correct(contract, (&row.clone(), row), None, Counts::default())
    }

    /// Issues the difference to `period`, or to nothing. `before` is the row as its last statement has left it.
    fn correct(
        &mut self,
        contract: &mut Cow<'_, Contract>,
        (before, row): (&PeriodRow, &mut PeriodRow),
        period: Option<&Rated>,
        counts: Counts,
    ) -> Fallible {
        let (lines, calculations, drawn, extents) = match period {
            Some(it) => (&it.lines[..], &it.calculations[..], &it.drawn, &it.extents),
            None => (&[][..], &[][..], &Drawn::default(), &Extents::new()),
        };
        let pages = self.tables.all(Table::Issued, &row.key())?;
        let mut issued = Vec::new();
        for (_, json) in &pages {
            issued.extend(serde_json::from_slice::<Vec<Line>>(json)?);
        }
        let (changes, credits) = (
            lines::difference(&issued, lines),
            &drawn_credits(drawn) - &drawn_credits(&row.drawn),
        );
        if !changes.is_empty() || !credits.is_zero() {
            row.corrections += 1;
            let name = format!("correction-{}", row.corrections);
            self.keep_extents(row, &name, &changes, extents)?;
            self.emit(row, (StatementKind::Correction, &name), &changes, &credits)?;
            self.put_issued(row, &pages, lines)?;
            self.keep_remark(Emitted {
                before,
                row,
                lines: &changes,
                calculations: of_correction(&changes, lines, calculations),
                drawn,
                counts,
            })?;
        }
        note_draws(contract, row, drawn);
        Ok(())
    }

    /// Replaces the `stored` pages of a period's issued lines.
    pub(super) fn put_issued(&mut self, row: &PeriodRow, stored: &[(Vec<u8>, Vec<u8>)], lines: &[Line]) -> Fallible {
        let pages = lines::pages(lines);
        for number in 0..pages.len().max(stored.len()) {
            let json = pages.get(number).map(serde_json::to_vec).transpose()?;
            if json.as_ref() != stored.get(number).map(|(_, json)| json) {
                let key = self
                    .tables
                    .key(Table::Issued, &[&row.key(), &u32::try_from(number)?.to_be_bytes()]);
                match json {
                    Some(json) => self.tables.put_uncached(&key, json)?,
                    None => self.tables.put_bytes(&key, None)?,
                }
            }
        }
        Ok(())
    }

    pub(super) fn emit(
        &mut self,
        row: &PeriodRow,
        (kind, name): (StatementKind, &str),
        lines: &[Line],
        credits: &Decimal,
    ) -> Fallible {
        let mut statement = self.statement_of(row, (kind, name), lines, credits);
        let pages = Some(lines::pages(lines))
            .filter(|pages| pages.len() > 1)
            .unwrap_or_default();
        for (number, page) in (1..).zip(&pages) {
            let (page, until) = (LinePage { lines: page.to_vec() }, self.settings.expiry(self.now()));
            self.output
                .push(Output::Page(LinePage::key(&statement.id, number), page, until));
        }
        statement.lines = if pages.is_empty() {
            lines.to_vec()
        } else {
            lines::summary(lines)
        };
        statement.detail_pages = pages.len();
        if matches!(kind, StatementKind::Final | StatementKind::Correction) {
            self.keep_statement(row, &statement)?;
        }
        self.output.push(Output::Statement(statement));
        Ok(())
    }

    /// Returns a statement with the amounts of these lines, but without the lines.
    pub(super) fn statement_of(
        &self,
        row: &PeriodRow,
        (kind, name): (StatementKind, &str),
        lines: &[Line],
        credits: &Decimal,
    ) -> Statement {
        // Adding a rounded zero gives all amounts the plan's decimal places.
        let zero = Decimal::default().round(row.rounding);
        let (total, credits) = (&zero + &lines.iter().map(|line| &line.amount).sum(), &zero + credits);
        Statement {
            id: format!("{}/{name}", row.id(self.customer)),
            kind,
            customer: self.customer.to_owned(),
            subscription: name_of(row),
            start: row.start,
            end: row.end,
            currency: row.currency.clone(),
            lines: Vec::new(),
            detail_pages: 0,
            rules_from: super::RulesStamp::default(),
            due: &total - &credits,
            total,
            credits,
        }
    }

    /// Returns a period as queries show it.
    pub(super) fn period(&self, row: &PeriodRow, period: &Rated, window: &Window) -> Period {
        let is_large = lines::pages(&period.lines).len() > 1;
        let by_meter = period.totals.chunk_by(|a, b| a.meter == b.meter).filter_map(|totals| {
            Some(LineTotal {
                meter: totals.first()?.meter.clone(),
                group: Group::new(),
                quantity: totals.iter().map(|total| &total.quantity).collect(),
                priced: None,
                offsets: Vec::new(),
                state: None,
            })
        });
        Period {
            id: row.id(self.customer),
            subscription: name_of(row),
            start: period.range.start,
            end: period.range.end,
            state: if self.now() < period.range.end {
                PeriodState::Open
            } else {
                row.state
            },
            total: period.lines.iter().map(|line| &line.amount).sum(),
            drawn: abridged(&period.drawn),
            counts: counts_in(&window.slices, &period.range),
            plan: period.plan.clone(),
            whole: period.whole.clone(),
            usage: if is_large {
                by_meter.collect()
            } else {
                period.totals.clone()
            },
            corrections: row.corrections,
            detail: Detail::Lines {
                lines: if is_large {
                    lines::summary(&period.lines)
                } else {
                    period.lines.clone()
                },
            },
        }
    }
}

/// Returns draws that fit in a period's record: those past [`MAX_DRAWS`] are added up under an empty id.
pub(super) fn abridged(drawn: &Drawn) -> Drawn {
    let mut drawn = drawn.clone();
    if drawn.grants.len() > MAX_DRAWS {
        let rest = drawn.grants.split_off(MAX_DRAWS);
        drawn
            .grants
            .push((String::new(), rest.iter().map(|(_, amount)| amount).sum()));
    }
    drawn
}

fn name_of(row: &PeriodRow) -> Option<String> {
    Some(row.subscription.clone()).filter(|name| !name.is_empty())
}

fn note_draws(contract: &mut Cow<'_, Contract>, row: &mut PeriodRow, drawn: &Drawn) {
    if row.drawn != *drawn {
        contract.to_mut().note_draws(&row.drawn, row.end, -1);
        contract.to_mut().note_draws(drawn, row.end, 1);
        row.drawn = drawn.clone();
    }
}
