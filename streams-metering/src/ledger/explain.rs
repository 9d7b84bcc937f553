//! Finds the events that a statement's lines have counted.
//!
//! A line's offsets tell which of today's facts were known when it was issued, and its statement's [`Shares`] which of those
//! another subscription took. The line of a correction is the difference to the statements before it.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use super::Fallible;
use super::assignment::Shares;
use super::rows::{Book, Table};
use super::window::period_key;
use crate::meter::Aggregation;
use crate::pipeline::wire::EventKey;
use crate::rating::{Fact, FactKind, Tally};
use crate::{Decimal, Group, Line, OffsetRange, PeriodState, Statement, StatementKind, Time};

const EXPIRED: &str = "the period's events have expired from the ledger; run `streams reprocess --as ID --until TIME` with a \
                       time just after the statement, and repeat this command with --application-id ID";

/// The lines of a statement that have the same meter and group, with their events.
#[derive(Debug)]
pub struct ExplainedUsage {
    /// More than one if the plan has changed.
    pub lines: Vec<Line>,
    /// The meter's kind, such as `sum`.
    pub aggregation: &'static str,
    /// By time.
    pub events: Vec<ExplainedEvent>,
    /// Whether the events give the quantity of the lines.
    pub is_consistent: bool,
}

/// An event on a line.
#[derive(Debug)]
pub struct ExplainedEvent {
    /// Its source and id, if they are known.
    pub id: Option<(String, String)>,
    /// Its time.
    pub time: Time,
    /// What the meter has read.
    pub value: String,
    /// A correction has taken it back.
    pub is_reversal: bool,
    /// The partition of its record.
    pub partition: i32,
    /// The offset of its record.
    pub offset: i64,
    pub(crate) key: EventKey,
}

/// The number of corrections that a period had when a late record arrived, by that record's [`position`].
type Late = BTreeMap<Vec<u8>, u32>;

fn position(fact: &Fact) -> Vec<u8> {
    [&fact.partition.to_be_bytes()[..], &fact.offset.to_be_bytes()].concat()
}

/// What the statements up to one of them have billed for a meter and group.
#[derive(Clone, Default)]
struct Issued<'s> {
    quantity: Decimal,
    offsets: Vec<OffsetRange>,
    times: Range<Time>,
    shares: Option<&'s Shares>,
    corrections: u32,
    /// The plans that have had a line. With several, each has its own part of the period.
    plans: BTreeSet<(String, u32)>,
}

impl<'s> Issued<'s> {
    fn add(&mut self, statement: &Statement, shares: Option<&'s Shares>, lines: &[&Line]) {
        for line in lines {
            self.quantity += &line.quantity;
            self.plans.insert((line.plan.clone(), line.plan_version));
            OffsetRange::merge(&mut self.offsets, &line.offsets);
            (self.times, self.shares) = (statement.start..statement.end, shares);
            self.corrections = statement
                .id
                .rsplit('-')
                .next()
                .and_then(|it| it.parse().ok())
                .unwrap_or(0);
        }
    }

    /// Returns the events among facts with one reading each, and whether they give the quantity.
    fn events<'f>(&self, facts: &'f [Fact], late: &Late, aggregation: Aggregation) -> (Vec<&'f Fact>, bool) {
        let mut events = BTreeMap::<_, Vec<&Fact>>::new();
        for fact in facts.iter().filter(|fact| self.times.contains(&fact.time)) {
            let is_known = |it: &OffsetRange| it.partition == fact.partition && fact.offset <= it.last;
            let is_taken = |shares: &Shares| {
                fact.readings
                    .iter()
                    .all(|it| shares.contain(fact.time, &it.meter, &it.group))
            };
            let is_later = late.get(&position(fact)).is_some_and(|it| *it >= self.corrections);
            if self.offsets.iter().any(is_known) && !is_later && self.shares.is_none_or(is_taken) {
                let equal = events.entry((fact.time, fact.key)).or_default();
                match fact.kind {
                    FactKind::Voided => drop(equal.pop()),
                    _ => equal.push(fact),
                }
            }
        }
        let events = Vec::from_iter(events.into_values().flatten());
        let is_comparable = match aggregation {
            Aggregation::Count | Aggregation::Sum => true,
            Aggregation::Level => false,
            _ => self.plans.len() < 2,
        };
        let mut tallies = Tally::all(events.iter().copied(), |_| None).into_values();
        let quantity = tallies.next().map(|it| it.quantity(aggregation)).unwrap_or_default();
        match !is_comparable || quantity == self.quantity {
            true => (events, true),
            // A line whose last event was voided keeps its earlier offsets.
            false if self.quantity.is_zero() => (Vec::new(), true),
            false => (events, false),
        }
    }
}

impl Book<'_> {
    /// Notes which statements precede a late fact. Events of one time overtake each other in the repartition, so offsets cannot
    /// tell that where each event has its own correction.
    pub(super) fn note_late(&mut self, fact: &Fact) -> Fallible {
        if self.can_wait {
            return Ok(());
        }
        let first = self.contract()?.first_start(fact.time);
        for row in self.period_rows(first)? {
            if row.state == PeriodState::Final && (row.start..row.end).contains(&fact.time) {
                self.put(&self.key(Table::Late, &[&row.key(), &position(fact)]), &row.corrections)?;
            }
        }
        Ok(())
    }

    /// Explains the lines of `statement` that `is_wanted`. `earlier` has the statements that it corrects, in order.
    pub(super) fn explain(
        &mut self,
        statement: &Statement,
        earlier: &[Statement],
        is_wanted: &dyn Fn(&Line) -> bool,
    ) -> Fallible<Vec<ExplainedUsage>> {
        let contract = self.contract()?;
        if statement.start < contract.migrated_until {
            return Err(super::query::ONLY_TOTALS.into());
        }
        if statement.start < contract.first_start(self.progress()?.kept_from) {
            return Err(EXPIRED.into());
        }
        let wanted = statement
            .lines
            .iter()
            .filter(|line| !line.meter.is_empty() && is_wanted(line));
        let mut candidates: BTreeMap<(String, Group), Vec<Fact>> = wanted
            .map(|line| ((line.meter.clone(), line.group.clone()), Vec::new()))
            .collect();
        let end = earlier.iter().map(|it| it.end).fold(statement.end, Time::max);
        // The events of a cancelled period wait for a subscription, and are removed if none comes.
        let mut has_removed = false;
        for slice in self.slices_from(statement.start)? {
            if slice.range.start >= end {
                break;
            }
            has_removed |= slice.has_rejected;
            // In a copy, the account's row can be older than the pages, and still have some of their facts.
            let mut seen = BTreeSet::new();
            let is_new = |it: &Fact| seen.insert((it.partition, it.offset, it.kind == FactKind::Voided));
            let facts = self.facts(&slice, 0)?.into_iter();
            for mut fact in facts.filter(|it| it.kind != FactKind::Unbilled).filter(is_new) {
                for reading in std::mem::take(&mut fact.readings) {
                    if let Some(facts) = candidates.get_mut(&(reading.meter.clone(), reading.group.clone())) {
                        let readings = vec![reading];
                        facts.push(Fact {
                            readings,
                            ..fact.clone()
                        });
                    }
                }
            }
        }
        let mut by_line = Vec::new();
        for statement in earlier.iter().chain([statement]) {
            let mut lines = BTreeMap::<_, Vec<&Line>>::new();
            for line in &statement.lines {
                lines.entry((&line.meter, &line.group)).or_default().push(line);
            }
            by_line.push((statement, self.shares_of(statement)?, lines));
        }
        let period = period_key(statement.start, statement.subscription.as_deref().unwrap_or_default());
        let (mut explained, mut late) = (Vec::new(), Late::new());
        for (mut key, corrections) in self.all(Table::Late, &period)? {
            late.insert(key.split_off(period.len()), postcard::from_bytes(&corrections)?);
        }
        for ((meter, group), facts) in &candidates {
            let known = self.settings.meters.iter().find(|known| known.name() == meter);
            let aggregation = known
                .ok_or_else(|| format!("this program has no meter {meter:?}"))?
                .aggregation();
            let (mut before, mut after, mut own) = (Issued::default(), Issued::default(), Vec::new());
            for (statement, shares, lines) in &by_line {
                own = lines.get(&(meter, group)).cloned().unwrap_or_default();
                before = after.clone();
                after.add(statement, shares.as_ref(), &own);
            }
            let (mut events, mut is_consistent) = (Vec::new(), true);
            // A preview changes only prices.
            if statement.kind != StatementKind::Preview {
                let [(old, old_fits), (new, new_fits)] = [before, after].map(|it| it.events(facts, &late, aggregation));
                events.extend(difference(&old, &new).map(|fact| event(fact, true)));
                events.extend(difference(&new, &old).map(|fact| event(fact, false)));
                is_consistent = old_fits && new_fits;
            }
            if has_removed && !is_consistent {
                return Err(EXPIRED.into());
            }
            events.sort_by_key(|event| event.time);
            explained.push(ExplainedUsage {
                lines: own.into_iter().cloned().collect(),
                aggregation: aggregation.name(),
                events,
                is_consistent,
            });
        }
        Ok(explained)
    }
}

fn difference<'f>(facts: &[&'f Fact], others: &[&Fact]) -> impl Iterator<Item = &'f Fact> + use<'f> {
    let others = BTreeSet::from_iter(others.iter().map(|fact| (fact.partition, fact.offset)));
    let is_missing = move |fact: &&Fact| !others.contains(&(fact.partition, fact.offset));
    Vec::from(facts).into_iter().filter(is_missing)
}

fn event(fact: &Fact, is_reversal: bool) -> ExplainedEvent {
    let value = fact.readings.first().map(|reading| match reading.aggregation {
        Aggregation::Distinct => reading.member.clone(),
        _ => reading.value.normalized().to_string(),
    });
    ExplainedEvent {
        id: fact.id.as_deref().cloned(),
        time: fact.time,
        value: value.unwrap_or_default(),
        is_reversal,
        partition: fact.partition,
        offset: fact.offset,
        key: fact.key,
    }
}
