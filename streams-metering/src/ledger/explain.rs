//! Finds the events that a statement's lines have counted.
//!
//! A line's offsets tell which of today's facts were known when it was issued. The line of a correction is the difference to
//! the statements before it.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use super::Fallible;
use super::assignment::Assignment;
use super::rows::Book;
use crate::meter::Aggregation;
use crate::pipeline::wire::EventKey;
use crate::rating::{Fact, FactKind, Tally};
use crate::{Decimal, Group, Line, OffsetRange, Statement, StatementKind, Time};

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

/// A fact with one reading, and whether today's contract bills it in the statement's period.
type Candidate = (Fact, bool);

/// What the statements up to one of them have billed for a meter and group.
#[derive(Clone, Default)]
struct Issued {
    quantity: Decimal,
    offsets: Vec<OffsetRange>,
    times: Range<Time>,
    /// A statement has had a line for each of several plans.
    is_split: bool,
}

impl Issued {
    fn add(&mut self, statement: &Statement, lines: &[&Line]) {
        for line in lines {
            self.quantity += &line.quantity;
            OffsetRange::merge(&mut self.offsets, &line.offsets);
        }
        self.is_split |= lines.len() > 1;
        self.times = statement.start..statement.end;
    }

    /// Returns the events that give the quantity, or else the most likely ones and `false`.
    fn events<'f>(&self, candidates: &'f [Candidate], aggregation: Aggregation) -> (Vec<&'f Fact>, bool) {
        let select = |is_wanted: fn(&Candidate) -> bool| {
            let mut events = BTreeMap::<_, Vec<&Fact>>::new();
            for (fact, _) in candidates.iter().filter(|candidate| is_wanted(candidate)) {
                let is_known = |it: &OffsetRange| it.partition == fact.partition && fact.offset <= it.last;
                if self.times.contains(&fact.time) && self.offsets.iter().any(is_known) {
                    let equal = events.entry((fact.time, fact.key)).or_default();
                    match fact.kind {
                        FactKind::Voided => drop(equal.pop()),
                        _ => equal.push(fact),
                    }
                }
            }
            Vec::from_iter(events.into_values().flatten())
        };
        let quantity = |events: &[&Fact]| {
            let tallies = Tally::all(events.iter().copied(), |_| None).into_values();
            tallies
                .map(|tally| tally.quantity(aggregation))
                .next()
                .unwrap_or_default()
        };
        let owned = select(|(_, is_owned)| *is_owned);
        let is_comparable = match aggregation {
            Aggregation::Count | Aggregation::Sum => true,
            Aggregation::Level => false,
            _ => !self.is_split,
        };
        if !is_comparable || quantity(&owned) == self.quantity {
            return (owned, true);
        }
        // A later command may have moved the events to another period. A line that is gone keeps its last offsets.
        let mut others = [select(|_| true), Vec::new()].into_iter();
        others
            .find(|events| quantity(events) == self.quantity)
            .map_or((owned, false), |events| (events, true))
    }
}

impl Book<'_> {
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
            return Err(
                "the period's events have expired from the ledger; run `streams reprocess --as ID --until TIME` \
                        with a time just after the statement, and repeat this command with --application-id ID"
                    .into(),
            );
        }
        let wanted = statement
            .lines
            .iter()
            .filter(|line| !line.meter.is_empty() && is_wanted(line));
        let mut candidates: BTreeMap<(String, Group), Vec<Candidate>> = wanted
            .map(|line| ((line.meter.clone(), line.group.clone()), Vec::new()))
            .collect();
        let period = statement.id.rsplit_once('/').map(|(period, _)| period);
        let end = earlier.iter().map(|it| it.end).fold(statement.end, Time::max);
        for slice in self.slices_from(statement.start)? {
            if slice.range.start >= end {
                break;
            }
            let assignment = Assignment::at(&contract, self.customer, slice.start());
            // In a copy, the account's row can be older than the pages, and still have some of their facts.
            let mut seen = BTreeSet::new();
            let is_new = |it: &Fact| seen.insert((it.partition, it.offset, it.kind == FactKind::Voided));
            let facts = self.facts(&slice, 0)?.into_iter();
            for mut fact in facts.filter(|it| it.kind != FactKind::Unbilled).filter(is_new) {
                for reading in std::mem::take(&mut fact.readings) {
                    if let Some(facts) = candidates.get_mut(&(reading.meter.clone(), reading.group.clone())) {
                        let is_owned = assignment.period_of(&reading.meter, &reading.group) == period;
                        let readings = vec![reading];
                        facts.push((
                            Fact {
                                readings,
                                ..fact.clone()
                            },
                            is_owned,
                        ));
                    }
                }
            }
        }
        let by_line = Vec::from_iter(earlier.iter().chain([statement]).map(|statement| {
            let mut lines = BTreeMap::<_, Vec<&Line>>::new();
            for line in &statement.lines {
                lines.entry((&line.meter, &line.group)).or_default().push(line);
            }
            (statement, lines)
        }));
        let mut explained = Vec::new();
        for ((meter, group), facts) in &candidates {
            let known = self.settings.meters.iter().find(|known| known.name() == meter);
            let aggregation = known
                .ok_or_else(|| format!("this program has no meter {meter:?}"))?
                .aggregation();
            let (mut before, mut after, mut own) = (Issued::default(), Issued::default(), Vec::new());
            for (statement, lines) in &by_line {
                own = lines.get(&(meter, group)).cloned().unwrap_or_default();
                before = after.clone();
                after.add(statement, &own);
            }
            let (mut events, mut is_consistent) = (Vec::new(), true);
            // A preview changes only prices.
            if statement.kind != StatementKind::Preview {
                let [(old, old_fits), (new, new_fits)] = [before, after].map(|it| it.events(facts, aggregation));
                events.extend(difference(&old, &new).map(|fact| event(fact, true)));
                events.extend(difference(&new, &old).map(|fact| event(fact, false)));
                is_consistent = old_fits && new_fits;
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
