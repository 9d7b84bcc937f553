//! Rates the periods of an account from some time on.

use std::collections::BTreeMap;
use std::ops::Range;

use serde::{Deserialize, Serialize};
use streams_dsl::Direction;

use super::Fallible;
use super::book::Book;
use super::rows::{Table, time_key};
use super::slices::Slice;
use crate::binary;
use crate::credits::drawn_credits;
use crate::pipeline::RunMode;
use crate::rating::{self, Balance, Contract, Facts, Opening, Rated, Span};
use crate::{Counts, Decimal, Drawn, PeriodState, Rounding, Time};

/// What has been emitted for a period. The row stays if a backdated command removes the period, so that no id is used again.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(super) struct PeriodRow {
    pub(super) start: Time,
    pub(super) subscription: String,
    /// The end, currency and rounding of the last statement.
    pub(super) end: Time,
    pub(super) currency: String,
    pub(super) rounding: Rounding,
    pub(super) state: PeriodState,
    pub(super) corrections: u32,
    /// The highest level that each threshold has reported.
    pub(super) peaks: BTreeMap<String, Decimal>,
    /// The draws of the final statement with its corrections.
    pub(super) drawn: Drawn,
    pub(super) opening: Option<Opening>,
    /// The digest of its row in the store of final periods.
    pub(super) published: Option<[u8; 8]>,
}

/// The periods that a change at some time can affect.
pub(super) struct Window {
    /// The periods that end after its start are rated, up to its end.
    pub(super) range: Range<Time>,
    /// The rows of those periods and of removed ones, by their keys.
    pub(super) rows: BTreeMap<Vec<u8>, PeriodRow>,
    /// All slices from the start of the first period on.
    pub(super) slices: Vec<Slice>,
    /// The final periods that end by this time keep what was issued for them.
    pub(super) unchanged_until: Time,
    /// Whether the rating also finds each line's distance to the next step of its price.
    pub(super) needs_segments: bool,
    /// The periods that end by this time get calculations with their lines.
    pub(super) explained_until: Time,
    /// The start of the first period.
    first: Time,
}

pub(super) fn period_key(start: Time, subscription: &str) -> Vec<u8> {
    [&time_key(start), subscription.as_bytes(), &[0]].concat()
}

pub(super) fn period_id(customer: &str, start: Time, subscription: &str) -> String {
    match subscription {
        "" => format!("{customer}/{start}"),
        name => format!("{customer}/{start}@{name}"),
    }
}

impl PeriodRow {
    pub(super) fn new(period: &Rated) -> Self {
        PeriodRow {
            start: period.range.start,
            subscription: period.subscription.clone(),
            end: period.range.end,
            currency: period.plan.currency.clone(),
            rounding: period.plan.rounding,
            state: PeriodState::Open,
            corrections: 0,
            peaks: BTreeMap::new(),
            drawn: Drawn::default(),
            opening: None,
            published: None,
        }
    }

    pub(super) fn key(&self) -> Vec<u8> {
        period_key(self.start, &self.subscription)
    }

    pub(super) fn id(&self, customer: &str) -> String {
        period_id(customer, self.start, &self.subscription)
    }
}

impl Window {
    /// Ends the window before the periods that are running, if no other period and no row depends on them.
    pub(super) fn leave_out_running(&mut self, spans: &[Span<'_>], now: Time) {
        let Some(start) = spans
            .iter()
            .find(|span| span.range.end > now)
            .map(|span| span.range.start)
        else {
            return;
        };
        let is_apart = |span: &Span<'_>| span.range.end <= start || span.range.end > now;
        if spans.iter().all(is_apart) && self.rows.values().all(|row| row.start < start) {
            self.range.end = start;
        }
    }

    /// Returns whether a period's statements stand. Only a change of the account corrects them, and a new release does not.
    pub(super) fn keeps(&self, row: &PeriodRow, period: &Rated) -> bool {
        // A period that a command has extended is corrected at its new end.
        row.state == PeriodState::Final && row.end == period.range.end && row.end <= self.unchanged_until
    }
}

/// Returns the counts of the events in a period, given slices in order.
pub(super) fn counts_in(slices: &[Slice], period: &Range<Time>) -> Counts {
    let first = slices.partition_point(|slice| slice.range().start < period.start);
    let own = slices
        .iter()
        .skip(first)
        .take_while(|slice| slice.range().start < period.end);
    let mut counts = Counts::default();
    own.for_each(|slice| counts.add(&slice.outcomes()));
    counts
}

impl Book<'_> {
    /// Returns the periods from `from` on, with all that overlap them, because they draw on the same grants.
    pub(super) fn window(&mut self, contract: &Contract, from: Time) -> Fallible<Window> {
        let from = contract.uncut_before(from, self.progress()?.kept_from);
        let (first, straddling) = (contract.first_start(from), contract.spans(from, from));
        let is_rated = |row: &PeriodRow| {
            let is_own = |span: &Span<'_>| (span.range.start, span.subscription) == (row.start, &row.subscription);
            row.start >= from || straddling.iter().any(is_own)
        };
        let rows = self.period_rows(first)?.into_iter().filter(is_rated);
        let rows = rows.map(|row| (row.key(), row)).collect();
        Ok(Window {
            range: from..Time::MAX,
            rows,
            slices: self.slices().after(first)?,
            unchanged_until: Time(0),
            needs_segments: false,
            explained_until: Time(0),
            first,
        })
    }

    /// Rates a window's periods from today's facts, whatever was issued for them.
    pub(super) fn rate(
        &mut self,
        contract: &Contract,
        window: &Window,
        is_detailed: bool,
    ) -> Fallible<(Vec<Rated>, Vec<Balance>)> {
        let last_start = match self.settings.readers.mode() {
            RunMode::Files { end: Some(end) } => self.now().min(end),
            _ => self.now(),
        };
        let spans = contract.spans(window.first, last_start.min(window.range.end.just_before()));
        let rows = spans
            .iter()
            .map(|span| window.rows.get(&period_key(span.range.start, span.subscription)));
        let memo = self.memo.take();
        let mut facts = Facts {
            contract,
            meters: &self.settings.meters,
            range: window.range.clone(),
            spans: &spans,
            openings: rows.map(|row| row?.opening.as_ref()).collect(),
            used: contract.used_before(window.rows.values().map(|row| &row.drawn)),
            paid: Vec::new(),
            usage: &self.slices().usage(&window.slices, contract, memo)?,
            needs_segments: window.needs_segments,
            explained_until: window.explained_until,
        };
        let rated = rating::rate(&facts, self.now(), is_detailed);
        // A statement of a release that priced differently can have drawn another amount, and that is what the grants have lost.
        let issued = rated.0.iter().filter_map(|period| {
            let row = window.rows.get(&period_key(period.range.start, &period.subscription))?;
            (window.keeps(row, period) && drawn_credits(&row.drawn) != drawn_credits(&period.drawn)).then_some(row)
        });
        facts.paid.extend(issued.map(|row| (row.start, &*row.subscription)));
        if facts.paid.is_empty() {
            return Ok(rated);
        }
        let others = window
            .rows
            .values()
            .filter(|row| !facts.paid.contains(&(row.start, &row.subscription)));
        facts.used = contract.used_before(others.map(|row| &row.drawn));
        Ok(rating::rate(&facts, self.now(), is_detailed))
    }

    /// Returns the rows of the periods that start at `from` or later.
    pub(super) fn period_rows(&mut self, from: Time) -> Fallible<Vec<PeriodRow>> {
        if self.head.known.no_periods_from.is_some_and(|limit| limit <= from) {
            return Ok(Vec::new());
        }
        let mut rows = Vec::<(Vec<u8>, Vec<u8>)>::new();
        self.tables.scan(
            Table::Periods,
            (&time_key(from), &[]),
            Direction::Forward,
            |key, part| {
                match rows.last_mut().filter(|(first, _)| key.starts_with(first)) {
                    Some((_, bytes)) => bytes.extend_from_slice(part),
                    None => rows.push((key.to_vec(), part.to_vec())),
                }
                Ok(true)
            },
        )?;
        self.head.known.no_periods_from = Some(from);
        let mut periods = Vec::with_capacity(rows.len());
        for (_, bytes) in &rows {
            // Decoding ignores the last parts of a row that has shrunk.
            let row = binary::decode(bytes)?;
            self.note_period_row(&row);
            periods.push(row);
        }
        Ok(periods)
    }

    fn note_period_row(&mut self, row: &PeriodRow) {
        if let Some(limit) = &mut self.head.known.no_periods_from {
            *limit = row.start.max(Time(0)).just_after().max(*limit);
        }
    }

    /// Stores a row in parts of about 256 KiB, because it can have any number of draws.
    pub(super) fn put_period_row(&mut self, row: &PeriodRow) -> Fallible {
        self.note_period_row(row);
        let (bytes, key) = (binary::encode(row)?, row.key());
        for (number, part) in (0_u32..).zip(bytes.chunks(64 + 8 * self.settings.slice_facts as usize)) {
            let suffix = if number > 0 { &number.to_be_bytes()[..] } else { &[] };
            self.tables
                .put_uncached(&self.tables.key(Table::Periods, &[&key, suffix]), part.to_vec())?;
        }
        Ok(())
    }
}
