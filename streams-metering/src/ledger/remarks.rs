//! What a final statement or a correction does not contain: its date, its cause, the grants that paid, and its calculations.

use serde::{Deserialize, Serialize};

use super::Fallible;
use super::book::Book;
use super::past_statements::statement_key;
use super::rows::Table;
use super::statements::abridged;
use super::window::PeriodRow;
use crate::binary;
use crate::rating::Calculation;
use crate::{AccountAction, AccountCommand, Counts, Decimal, Drawn, Line, Origin, Time, lines};

/// A row is stored in parts of this size, because a line can have any number of steps. A [`Remark`] fits in the first.
const PART_BYTES: usize = 512 * 1024;

/// The start of a row in [`Table::Remarks`]. The calculations follow, unless the statement has several pages.
#[derive(Serialize, Deserialize)]
pub(super) struct Remark {
    pub(super) issued: Time,
    pub(super) cause: String,
    /// What each grant has paid of the statement, or got back.
    pub(super) grants: Vec<(String, Decimal)>,
    /// The period's counts so far. The next correction compares its own with them.
    billed: u64,
    voided: u64,
}

/// The command that is being applied.
pub(super) struct Cause {
    name: &'static str,
    id: Option<String>,
    /// When it takes effect.
    from: Time,
    /// Late changes were waiting, so they share its corrections.
    has_company: bool,
}

/// A statement that was just emitted, as the last one of `row`.
pub(super) struct Emitted<'a> {
    /// The period before the statement.
    pub(super) before: &'a PeriodRow,
    pub(super) row: &'a PeriodRow,
    pub(super) lines: &'a [Line],
    pub(super) calculations: Vec<Calculation>,
    /// The draws and counts of the whole period.
    pub(super) drawn: &'a Drawn,
    pub(super) counts: Counts,
}

fn events(count: u64, adjective: &str) -> String {
    format!("{count} {adjective}event{}", if count == 1 { "" } else { "s" })
}

/// Returns the change in what each grant has paid.
fn paid_since(before: &Drawn, now: &Drawn) -> Vec<(String, Decimal)> {
    let mut change = now.clone();
    for (id, amount) in &before.grants {
        match change.grants.iter_mut().find(|(own, _)| own == id) {
            Some((_, own)) => *own -= amount,
            None => change.grants.push((id.clone(), -amount)),
        }
    }
    change.grants.retain(|(_, amount)| !amount.is_zero());
    abridged(&change).grants
}

fn page_key(period: &[u8], number: u32, page: usize) -> Fallible<Vec<u8>> {
    Ok([period, &number.to_be_bytes(), &u32::try_from(page)?.to_be_bytes()].concat())
}

impl Book<'_> {
    /// Notes the command that the next corrections and rejects come from.
    pub(super) fn start_command(&mut self, command: &AccountCommand, origin: &Origin) {
        self.name_command(command.id.as_deref(), origin);
        self.cause = Some(Cause {
            name: match command.action {
                AccountAction::Subscribe { .. } => "A backdated subscription or change of plan",
                AccountAction::Cancel { .. } => "A backdated cancellation",
                AccountAction::Grant(_) => "A backdated grant",
                AccountAction::Revoke { .. } => "A revoked grant",
                AccountAction::Rerate { .. } => "A re-rating",
                AccountAction::Withdraw { .. } => "A withdrawn change or cancellation",
            },
            id: command.id.clone(),
            from: command.action.time().unwrap_or(self.now()),
            has_company: self.head.changed_from.is_some_and(|from| from < Time::MAX),
        });
    }

    fn cause_of(&mut self, emitted: &Emitted<'_>) -> Fallible<String> {
        let Emitted { before, row, .. } = emitted;
        if row.corrections == 0 {
            return Ok("The period has ended.".to_owned());
        }
        let mut causes = Vec::new();
        if let Some(cause) = self.cause.as_ref().filter(|it| !it.has_company || it.from <= row.end) {
            let id = cause.id.as_ref().map(|id| format!(", with the id {id:?}"));
            causes.push(format!("{}{}.", cause.name, id.unwrap_or_default()));
        } else if before.end != row.end {
            causes.push("A command has moved the end of the period.".to_owned());
        }
        // Other events count in a period of another length.
        if before.end == row.end && self.cause.as_ref().is_none_or(|it| it.has_company) {
            match self.remark(&statement_key(before))? {
                Some(last) => {
                    let voided = emitted.counts.voided.saturating_sub(last.voided);
                    let added = (emitted.counts.billed + voided).saturating_sub(last.billed);
                    causes.extend(match (added, voided) {
                        (0, 0) => None,
                        (_, 0) => Some(format!("{}.", events(added, "late "))),
                        (0, _) => Some(format!("{}.", events(voided, "voided "))),
                        _ => Some(format!(
                            "{}, and {}.",
                            events(voided, "voided or replaced "),
                            events(added, "late or amended ")
                        )),
                    });
                }
                None if causes.is_empty() => causes.push("Late, voided or amended usage.".to_owned()),
                None => {}
            }
        }
        Ok(match (causes.is_empty(), emitted.lines.is_empty()) {
            (false, _) => causes.join(" "),
            (true, true) => "A change in another period has left other credits for this one.".to_owned(),
            (true, false) => "A change in an earlier period, such as to a level, carries over.".to_owned(),
        })
    }

    pub(super) fn keep_remark(&mut self, emitted: Emitted<'_>) -> Fallible {
        let remark = Remark {
            issued: self.now(),
            cause: self.cause_of(&emitted)?,
            grants: paid_since(&emitted.before.drawn, emitted.drawn),
            billed: emitted.counts.billed,
            voided: emitted.counts.voided,
        };
        let (row, mut bytes) = (emitted.row, binary::encode(&remark)?);
        match &Calculation::by_page(emitted.calculations, &lines::pages(emitted.lines))[..] {
            [only] => binary::append(only, &mut bytes)?,
            pages => {
                for (page, calculations) in (1..).zip(pages) {
                    let key = page_key(&row.key(), row.corrections, page)?;
                    self.put_parts(Table::Calculations, &key, &binary::encode(calculations)?)?;
                }
            }
        }
        self.put_parts(Table::Remarks, &statement_key(row), &bytes)
    }

    fn put_parts(&mut self, table: Table, key: &[u8], bytes: &[u8]) -> Fallible {
        for (number, part) in (0_u32..).zip(bytes.chunks(PART_BYTES)) {
            let key = self.tables.key(table, &[key, &number.to_be_bytes()]);
            self.tables.put_uncached(&key, part.to_vec())?;
        }
        Ok(())
    }

    fn parts(&mut self, table: Table, key: &[u8]) -> Fallible<Vec<u8>> {
        let parts = self.tables.all(table, key)?;
        Ok(parts.into_iter().flat_map(|(_, part)| part).collect())
    }

    /// Returns `None` for a statement of an earlier release, or one that `reconcile` has adopted.
    pub(super) fn remark(&mut self, statement: &[u8]) -> Fallible<Option<Remark>> {
        let key = self.tables.key(Table::Remarks, &[statement, &0_u32.to_be_bytes()]);
        self.tables.get(&key)
    }

    /// Returns the calculations of a statement that has only one page.
    pub(super) fn stored_calculations(&mut self, statement: &[u8]) -> Fallible<Option<Vec<Calculation>>> {
        let row = self.parts(Table::Remarks, statement)?;
        if row.is_empty() {
            return Ok(None);
        }
        let (_, calculations): (Remark, _) = binary::decode(&row)?;
        Ok(Some(calculations))
    }

    /// Returns the calculations on a page of a period's statement with this number, until the period expires.
    pub(super) fn stored_page(
        &mut self,
        period: &[u8],
        number: u32,
        page: usize,
    ) -> Fallible<Option<Vec<Calculation>>> {
        let row = self.parts(Table::Calculations, &page_key(period, number, page)?)?;
        Ok((!row.is_empty()).then(|| binary::decode(&row)).transpose()?)
    }
}
