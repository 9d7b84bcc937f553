//! Reads one account, from a task's committed state or from a copy of its rows.

use std::collections::{BTreeMap, BTreeSet};

use streams_core::query::TaskRows;
use streams_dsl::{Direction, Serde};

use super::Fallible;
use super::adoption::Remembered;
use super::allowance::Allowance;
use super::assignment::Assignment;
use super::bills::{ClosedPeriod, OpenBill, Workings};
use super::book::Book;
use super::commands::Deferred;
use super::explain::ExplainedUsage;
use super::head::{AccountRow, AccountRowSerde};
use super::outcomes::CommandRecord;
use super::rejects::RecentReject;
use super::rows::{Keys, Rows, Table, Visit};
use super::series::{LevelRow, Series, SeriesQuery};
use super::slices::{Memo, Slice};
use super::subscriptions::SubscriptionHistory;
use super::window::{PeriodRow, Window, period_id, period_key};
use crate::binary;
use crate::pipeline::{ACCOUNTS_STORE, Metering};
use crate::rating::{Balance, Contract, FactKind, without_voided};
use crate::{Account, Counts, Credits, Line, Origin, PeriodState, Statement, Time};

pub(super) const ONLY_TOTALS: &str = "an earlier release has stored only the totals of this usage, and not its events";

/// A customer's account.
pub struct AccountReader<'a> {
    settings: &'a Metering,
    customer: &'a str,
    row: AccountRow,
    rows: &'a mut dyn Rows,
}

/// How far a query describes the open periods.
#[derive(Clone, Copy, PartialEq)]
enum Detail {
    Lines,
    Calculations,
}

/// What has become of a customer's events.
#[derive(Default)]
pub struct Outcomes {
    /// Including the periods that have expired.
    pub counts: Counts,
    /// The number of periods with usage that are not final.
    pub open_periods: usize,
    /// When they are all final.
    pub closed_at: Option<Time>,
    /// The records of some pending events.
    pub pending: Vec<Origin>,
    /// The records of the commands that wait for the time at which they were written.
    pub deferred: Vec<Origin>,
}

impl Outcomes {
    /// Adds those of another customer.
    pub fn add(&mut self, other: Outcomes) {
        self.counts.add(&other.counts);
        self.open_periods += other.open_periods;
        self.closed_at = self.closed_at.max(other.closed_at);
        self.pending.extend(other.pending);
        self.deferred.extend(other.deferred);
    }
}

/// The ledger's rows of one customer, as its changelog has them.
#[derive(Default)]
pub struct CopiedRows(pub BTreeMap<Vec<u8>, Vec<u8>>);

impl CopiedRows {
    /// Returns the table of a key that has no customer prefix, followed by its slice for facts and tallies.
    #[must_use]
    pub fn section(key: &[u8]) -> &[u8] {
        let has_slice = key.starts_with(&[Table::Facts as u8]) || key.starts_with(&[Table::Tallies as u8]);
        let length = if has_slice { 1 + size_of::<u32>() } else { 1 };
        key.get(..length).unwrap_or(key)
    }
}

impl Rows for CopiedRows {
    fn scan(&mut self, (keys, direction): Keys, visit: Visit<'_>) -> Fallible {
        let mut rows = self.0.range(keys);
        while let Some((key, value)) = match direction {
            Direction::Forward => rows.next(),
            Direction::Reverse => rows.next_back(),
        } {
            if !visit(key, value)? {
                break;
            }
        }
        Ok(())
    }
}

/// Returns the JSON of the [`Account`] with this row.
pub(super) fn account(settings: &Metering, key: &[u8], row: &[u8], rows: &mut TaskRows<'_>) -> Fallible<Vec<u8>> {
    let mut reader = AccountReader::new(settings, str::from_utf8(key)?, row, rows)?;
    match &reader.row {
        AccountRow::Json(json) => Ok(json.clone()),
        AccountRow::Head(_) => Ok(serde_json::to_vec(&reader.account()?)?),
    }
}

/// Returns the customer and the time if this row of the ledger says until when an account has totals of an earlier release.
pub fn migration(key: &[u8], value: &[u8]) -> Option<(String, Time)> {
    let customer = key.strip_suffix(&[0, Table::Contract as u8, b'u'])?;
    let clause: BTreeMap<String, Time> = serde_json::from_slice(value).ok()?;
    Some((String::from_utf8(customer.to_vec()).ok()?, clause.into_values().next()?))
}

impl<'a> AccountReader<'a> {
    pub(crate) fn new(settings: &'a Metering, customer: &'a str, row: &[u8], rows: &'a mut dyn Rows) -> Fallible<Self> {
        let row = AccountRowSerde.deserialize(ACCOUNTS_STORE, Some(row))?;
        Ok(AccountReader {
            settings,
            customer,
            row,
            rows,
        })
    }

    /// Calls `read`, or else `old` with an account that is still in format 1.
    fn read<T>(
        &mut self,
        memo: Option<&mut Memo>,
        read: impl FnOnce(&mut Book<'_>) -> Fallible<T>,
        old: impl FnOnce(Account) -> Fallible<T>,
    ) -> Fallible<T> {
        let mut head = match &self.row {
            AccountRow::Head(head) => head.clone(),
            AccountRow::Json(json) => return old(serde_json::from_slice(json)?),
        };
        let mut book = Book::open(self.rows, self.settings, self.customer, &mut head);
        book.memo = memo;
        read(&mut book)
    }

    /// Returns the latest time that the account or its usage has reached.
    pub fn last_time(&mut self) -> Fallible<Time> {
        let read = |book: &mut Book<'_>| {
            let now = book.now();
            Ok(book.slices().after(now)?.iter().map(Slice::start).fold(now, Time::max))
        };
        self.read(None, read, |account| Ok(account.as_of))
    }

    /// Returns the periods that are not final, and the credits.
    pub fn account(&mut self) -> Fallible<Account> {
        self.read(None, |book| Ok(book.account(Detail::Lines)?.0), Ok)
    }

    /// Like [`account`](Self::account), with the calculations of each period.
    pub fn open_bills(&mut self) -> Fallible<(Account, Vec<OpenBill>)> {
        let old = |account: Account| {
            let bills = account.periods.iter().cloned().map(OpenBill::of_totals).collect();
            Ok((account, bills))
        };
        self.read(None, |book| book.account(Detail::Calculations), old)
    }

    /// Returns the periods with statements before a position, newest first, and the position of the next page.
    pub fn closed_periods(&mut self, before: &[u8], limit: usize) -> Fallible<(Vec<ClosedPeriod>, Option<Vec<u8>>)> {
        self.read(
            None,
            |book| book.closed_periods(before, limit),
            |_| Ok(Default::default()),
        )
    }

    /// Explains `lines`, which are the page with this number of a final statement or a correction.
    pub fn workings(&mut self, statement: &Statement, page: usize, lines: &[Line]) -> Fallible<Workings> {
        self.read(
            None,
            |book| book.workings(statement, page, lines),
            |_| Err(ONLY_TOTALS.into()),
        )
    }

    /// Returns the last duplicates, newest first.
    pub fn duplicates(&mut self) -> Fallible<Vec<RecentReject>> {
        self.read(None, |book| book.duplicates(), |_| Ok(Vec::new()))
    }

    /// Returns the limits and the balance at `now`. `memo` saves work if it was passed for this customer before.
    pub fn allowance(&mut self, now: Time, memo: &mut Memo) -> Fallible<Allowance> {
        let old = |account| Ok(Allowance::of_account(&account));
        self.read(Some(memo), |book| book.allowance(now), old)
    }

    /// Returns a page of usage over time.
    pub fn series(&mut self, query: &SeriesQuery) -> Fallible<Series> {
        let old = |account: Account| {
            Ok(Series {
                rows: Vec::new(),
                complete_from: account.as_of,
                next: None,
            })
        };
        self.read(None, |book| book.series(query), old)
    }

    /// Returns the final statements and corrections before a position, newest first, and the position of the next page.
    pub fn statements(&mut self, before: &[u8], limit: usize) -> Fallible<(Vec<Statement>, Option<Vec<u8>>)> {
        self.read(None, |book| book.statements(before, limit), |_| Ok(Default::default()))
    }

    /// Returns the last rejects and conflicts, newest first.
    pub fn rejects(&mut self) -> Fallible<Vec<RecentReject>> {
        self.read(None, |book| book.rejects(), |_| Ok(Vec::new()))
    }

    /// Returns the events of the lines that `is_wanted`. `earlier` has the statements that `statement` corrects, in order.
    pub fn explain(
        &mut self,
        statement: &Statement,
        earlier: &[Statement],
        is_wanted: &dyn Fn(&Line) -> bool,
    ) -> Fallible<Vec<ExplainedUsage>> {
        let old = |_| Err(ONLY_TOTALS.into());
        self.read(None, |book| book.explain((statement, None), earlier, is_wanted), old)
    }

    /// Returns the counts of all events, with the records of at most `pending` pending ones.
    pub fn outcomes(&mut self, pending: usize) -> Fallible<Outcomes> {
        self.read(None, |book| book.outcomes(pending), |_| Err(ONLY_TOTALS.into()))
    }
}

/// Returns the levels of one meter or of all at `time`, including those that are 0 then and change later.
pub fn levels_at(account: &mut AccountReader<'_>, time: Time, meter: Option<&String>) -> Fallible<Vec<LevelRow>> {
    account.read(None, |book| book.levels_at(time, meter), |_| Ok(Vec::new()))
}

/// Returns the final statement or correction with this id, if it is still kept.
pub fn statement_by_id(account: &mut AccountReader<'_>, id: &str) -> Fallible<Option<Statement>> {
    account.read(None, |book| book.statement(id), |_| Ok(None))
}

/// Returns what an account knows about its statements.
pub fn remembered(account: &mut AccountReader<'_>) -> Fallible<Remembered> {
    account.read(None, |book| book.remembered(), |_| Ok(Remembered::in_format_1()))
}

/// Returns the subscriptions as of `now`.
pub fn subscriptions(account: &mut AccountReader<'_>, now: Time) -> Fallible<Vec<SubscriptionHistory>> {
    account.read(None, |book| book.subscriptions(now), |_| Ok(Vec::new()))
}

/// Returns the last records of the commands with this id, newest first.
pub fn command_records(account: &mut AccountReader<'_>, id: &str) -> Fallible<Vec<CommandRecord>> {
    account.read(None, |book| book.command_records(id), |_| Ok(Vec::new()))
}

/// Returns what a period that is not final costs so far, as a statement, and the events of the lines that `is_wanted`.
pub fn explain_open(
    account: &mut AccountReader<'_>,
    period: &str,
    is_wanted: &dyn Fn(&Line) -> bool,
) -> Fallible<(Statement, Vec<ExplainedUsage>)> {
    account.read(
        None,
        |book| book.explain_open(period, is_wanted),
        |_| Err(ONLY_TOTALS.into()),
    )
}

impl Book<'_> {
    /// Returns the periods that are not final, or that wait for a correction.
    pub(super) fn open_window(&mut self, contract: &Contract) -> Fallible<Window> {
        let from = self.head.changed_from.unwrap_or(self.now());
        let from = self.progress()?.open_from.min(from);
        let mut window = self.window(contract, from)?;
        window.unchanged_until = self.head.changed_from.unwrap_or(Time::MAX);
        Ok(window)
    }

    fn account(&mut self, detail: Detail) -> Fallible<(Account, Vec<OpenBill>)> {
        let (contract, now) = (self.contract()?, self.now());
        let mut window = self.open_window(&contract)?;
        if detail == Detail::Calculations {
            window.explained_until = Time::MAX;
        }
        let (rated, balances) = self.rate(&contract, &window, true)?;
        let (mut periods, mut bills) = (Vec::new(), Vec::new());
        for own in rated {
            let row = window.rows.get(&period_key(own.range.start, &own.subscription));
            let row = row.cloned().unwrap_or_else(|| PeriodRow::new(&own));
            if row.state != PeriodState::Final || now < own.range.end {
                let period = self.period(&row, &own, &window);
                if detail == Detail::Calculations {
                    bills.push(OpenBill::new(period.clone(), own, &row, &contract));
                }
                periods.push(period);
            }
        }
        let mut outside_periods = self.progress()?.outside;
        for slice in self.slices().after(Time(0))?.iter().filter(|slice| !slice.is_covered()) {
            outside_periods.add(&slice.outcomes());
        }
        let (currency, mut other_currencies) = (contract.currency_from(now, ""), BTreeMap::new());
        for balance in balances
            .iter()
            .filter(|it| currency.is_some_and(|currency| !it.is_in(currency)))
        {
            other_currencies.extend(balance.currency.clone().map(|own| (balance.grant.id.clone(), own)));
        }
        let account = Account {
            as_of: now,
            periods,
            balance: Balance::total(&balances, now, currency),
            other_currencies,
            credits: Credits::of(balances.into_iter().map(|balance| (balance.grant, balance.left))),
            outside_periods,
        };
        Ok((account, bills))
    }

    /// Returns the periods that bill some usage and are not final, by their ids, each with the time at which it will be.
    fn open_periods(&mut self, contract: &Contract, slices: &[Slice]) -> Fallible<BTreeMap<String, Time>> {
        let (now, mut open) = (self.now(), BTreeMap::new());
        for slice in slices.iter().filter(|slice| slice.events() > 0) {
            let spans = contract.spans(slice.start(), slice.start());
            let finals = spans.iter().map(|it| {
                (
                    period_id("", it.range.start, it.subscription),
                    self.final_at(it.range.end),
                )
            });
            let mut finals = Vec::from_iter(finals.filter(|(_, time)| *time > now));
            if spans.len() > 1 && !finals.is_empty() {
                let (periods, mut lines) = (
                    Assignment::at(contract, "", slice.start()),
                    self.slices().tallies(slice, contract)?,
                );
                lines.retain(|_, tally| tally.events() > 0);
                let billing =
                    BTreeSet::from_iter(lines.keys().filter_map(|it| periods.period_of(&it.meter, &it.group)));
                finals.retain(|(id, _)| billing.contains(&**id));
            }
            open.extend(finals);
        }
        Ok(open)
    }

    fn outcomes(&mut self, most_pending: usize) -> Fallible<Outcomes> {
        let (contract, progress, slices) = (
            self.contract()?,
            self.progress()?.clone(),
            self.slices().after(Time(0))?,
        );
        let (mut counts, mut pending) = (progress.outside, Vec::new());
        counts.add(&progress.expired);
        for slice in &slices {
            counts.add(&slice.outcomes());
            if slice.outcomes().pending == 0 || pending.len() >= most_pending {
                continue;
            }
            let facts = self.slices().facts(slice)?;
            let waiting = without_voided(&facts)
                .into_iter()
                .filter(|it| it.kind == FactKind::Added);
            pending.extend(BTreeSet::from_iter(waiting.map(|it| (it.partition, it.offset))));
        }
        let open = self.open_periods(&contract, &slices)?;
        let deferred = self.tables.all(Table::Deferred, &[])?.into_iter();
        let deferred = deferred.map(|(_, row)| binary::decode::<Deferred>(&row).map(|(_, origin, _)| origin));
        let origin = |(partition, offset)| Origin {
            topic: self.settings.usage_topic.clone(),
            partition,
            offset,
        };
        Ok(Outcomes {
            counts,
            deferred: deferred.collect::<Result<_, _>>()?,
            open_periods: open.len(),
            closed_at: open.into_values().max(),
            pending: pending.into_iter().take(most_pending).map(origin).collect(),
        })
    }
}
