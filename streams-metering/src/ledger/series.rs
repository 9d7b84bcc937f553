//! Aggregates a customer's facts by hour or day.

use std::collections::BTreeMap;
use std::ops::Range;

use serde::{Deserialize, Serialize};

use super::Fallible;
use super::book::Book;
use crate::meter::Aggregation;
use crate::rating::{LineKey, Tally};
use crate::{Decimal, Group, Schedule, Time};

/// A page ends at the next interval after it has read this many facts.
const MAX_FACTS: usize = 100_000;

/// A query for usage over time.
pub struct SeriesQuery {
    /// It is extended to whole intervals.
    pub range: Range<Time>,
    /// The intervals.
    pub intervals: Schedule,
    /// `None` selects all meters.
    pub meter: Option<String>,
    /// The most rows in the page.
    pub limit: usize,
    /// The end of the previous page.
    pub after: Option<SeriesPosition>,
}

/// The start of an interval, and the last of its lines that was returned.
#[derive(Serialize, Deserialize)]
pub struct SeriesPosition(Time, Option<LineKey>);

/// The usage of one meter and group in one interval.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct SeriesRow {
    /// The start of the interval.
    pub start: Time,
    /// Its end, exclusive.
    pub end: Time,
    /// The meter.
    pub meter: String,
    /// The group.
    pub group: Group,
    /// The meter's aggregate. For a level, the sum of its changes.
    pub quantity: Decimal,
    /// The number of events.
    pub events: i64,
}

/// The value of a level at some time.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct LevelRow {
    /// The meter.
    pub meter: String,
    /// The group.
    pub group: Group,
    /// The value.
    pub level: Decimal,
}

/// A page of usage.
pub struct Series {
    /// By start, meter and group. Intervals without events have no row.
    pub rows: Vec<SeriesRow>,
    /// Earlier usage has expired, or is known only as totals of an earlier release.
    pub complete_from: Time,
    /// Where the next page starts.
    pub next: Option<SeriesPosition>,
}

impl Book<'_> {
    /// Subtracts the changes since `time` from the current levels.
    pub(super) fn levels_at(&mut self, time: Time, meter: Option<&String>) -> Fallible<Vec<LevelRow>> {
        if !self
            .settings
            .meters
            .iter()
            .any(|meter| meter.aggregation() == Aggregation::Level)
        {
            return Ok(Vec::new());
        }
        let (contract, mut slices) = (self.contract()?, self.slices().after(time)?);
        let earlier = slices.first().filter(|slice| slice.start() < time).cloned();
        slices.drain(..usize::from(earlier.is_some()));
        let mut usage = self.slices().usage(&slices, &contract, None)?;
        let facts = earlier
            .map(|slice| self.slices().facts(&slice))
            .transpose()?
            .unwrap_or_default();
        for (line, tally) in Tally::all(facts.iter().filter(|fact| fact.time >= time), |_| None) {
            usage.entry(line).or_default().tallies.push((time, tally));
        }
        usage
            .retain(|line, _| line.aggregation == Aggregation::Level && meter.is_none_or(|meter| *meter == line.meter));
        let rows = usage.into_iter().map(|(LineKey { meter, group, .. }, usage)| {
            let changes = usage
                .tallies
                .iter()
                .map(|(_, tally)| tally.quantity(Aggregation::Level));
            let level = changes.fold(usage.level, |level, change| &level - &change).normalized();
            LevelRow { meter, group, level }
        });
        Ok(rows.collect())
    }

    pub(super) fn series(&mut self, query: &SeriesQuery) -> Fallible<Series> {
        let (contract, interval) = (self.contract()?, |time| query.intervals.period_of(time));
        let from = query.after.as_ref().map_or(query.range.start, |after| after.0);
        let range = interval(from).start..interval(query.range.end.just_before()).end;
        let last = query.after.as_ref().and_then(|after| Some((after.0, after.1.clone()?)));
        let (mut sums, mut read, mut next) = (BTreeMap::<(Time, LineKey), Tally>::new(), 0, None);
        for slice in self.slices().after(range.start)? {
            let times = slice.times();
            if times.start >= range.end || times.end <= range.start {
                continue;
            }
            let first = interval(times.start.max(range.start));
            if first.start > range.start && (read >= MAX_FACTS || sums.len() > query.limit) {
                sums.retain(|(start, _), _| *start < first.start);
                next = Some(SeriesPosition(first.start, None));
                break;
            }
            let mut parts = Vec::new();
            if first.start <= times.start && times.end <= first.end {
                parts.push((first.start, self.slices().tallies(&slice, &contract)?));
                read += slice.unfolded() as usize;
            } else {
                let mut facts = self.slices().facts_by_time(&slice)?;
                read += facts.len();
                facts.retain(|fact| range.contains(&fact.time));
                let mut rest = &*facts;
                while let Some(own) = rest.first().map(|fact| interval(fact.time)) {
                    let (facts, later) = rest.split_at(rest.partition_point(|fact| fact.time < own.end).max(1));
                    parts.push((own.start, Tally::all(facts, |_| None)));
                    rest = later;
                }
            }
            for (start, tallies) in parts {
                for (line, tally) in tallies {
                    let is_wanted = query.meter.as_ref().is_none_or(|meter| *meter == line.meter);
                    let (aggregation, key) = (line.aggregation, (start, line));
                    if !is_wanted || last.as_ref().is_some_and(|last| key <= *last) {
                        continue;
                    }
                    tally.add_to(aggregation, sums.entry(key));
                }
            }
        }
        sums.retain(|_, tally| tally.events() != 0);
        if sums.len() > query.limit {
            let last = sums.keys().nth(query.limit.saturating_sub(1));
            next = last.map(|(start, line)| SeriesPosition(*start, Some(line.clone())));
        }
        let rows = sums
            .into_iter()
            .take(query.limit)
            .map(|((start, line), tally)| SeriesRow {
                start,
                end: interval(start).end,
                quantity: tally.quantity(line.aggregation),
                events: tally.events(),
                meter: line.meter,
                group: line.group,
            });
        Ok(Series {
            rows: rows.collect(),
            complete_from: self.progress()?.kept_from.max(contract.legacy.first_cut()),
            next,
        })
    }
}
