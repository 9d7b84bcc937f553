//! Finds the events that a statement's lines have counted.
//!
//! An account numbers its statements, and each fact has the number of those before it. A statement also records the [`Extent`]
//! of each line, because later commands can change it. The line of a correction is the difference to the statements before it.

use std::collections::{BTreeMap, BTreeSet};

use super::Fallible;
use super::book::Book;
use super::rows::Table;
use super::slices::Slice;
use super::window::{PeriodRow, period_key};
use crate::binary::encode;
use crate::credits::drawn_credits;
use crate::digest::{LineDigest, group_digest};
use crate::meter::Aggregation;
use crate::output::split_id;
use crate::pipeline::wire::EventKey;
use crate::rating::{Extent, Extents, Fact, without_voided};
use crate::{Decimal, Group, Line, Statement, StatementKind, Time};

const EXPIRED: &str = "the period's events have expired from the ledger; repeat this command with --replay, which recomputes them \
                       from the input topics";

const REPLACED: &str = "the statement was issued from state that a replay has replaced; explain the correction that `reconcile` \
                        has issued, which lists all events of its lines, or else the period's last correction";

/// The lines of a statement that have the same meter and group, with their events.
#[derive(Debug, Default)]
pub struct ExplainedUsage {
    /// More than one if the plan has changed.
    pub lines: Vec<Line>,
    /// The meter's kind, such as `sum`.
    pub aggregation: &'static str,
    /// For a level, its value at the start of each stretch of time that the lines measure.
    pub levels: Vec<(Time, Decimal)>,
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
    /// The digest of its source and id.
    pub key: EventKey,
}

type Key = (String, Group);

/// What a period's statements up to one of them have billed for a meter and group.
#[derive(Default)]
struct Billed<'f> {
    extent: Extent,
    events: Vec<&'f Fact>,
}

impl<'f> Billed<'f> {
    /// Selects the facts that were known before the account's statement with this number.
    fn of(extent: Extent, facts: &'f [Fact], number: u32) -> Self {
        let known = facts
            .iter()
            .filter(|it| it.statements < number && extent.contains(it.time));
        let events = without_voided(known);
        Billed { extent, events }
    }
}

fn line_digest((meter, group): &Key) -> LineDigest {
    group_digest(&[meter], group)
}

fn by_key(lines: &[Line]) -> BTreeMap<Key, Vec<&Line>> {
    let mut found = BTreeMap::<_, Vec<_>>::new();
    for line in lines.iter().filter(|line| !line.meter.is_empty()) {
        found
            .entry((line.meter.clone(), line.group.clone()))
            .or_default()
            .push(line);
    }
    found
}

impl Book<'_> {
    fn statement_key(&self, period: &[u8], name: &str) -> Vec<u8> {
        self.tables.key(Table::Extents, &[period, name.as_bytes(), &[0]])
    }

    /// Numbers the statement `name` of a period, and records what its lines measure.
    pub(super) fn keep_extents(&mut self, row: &PeriodRow, name: &str, lines: &[Line], extents: &Extents) -> Fallible {
        self.head.statements += 1;
        let (key, number) = (self.statement_key(&row.key(), name), self.head.statements);
        self.tables.put_uncached(&key, postcard::to_vec(&number)?)?;
        let (whole, nothing) = (Extent::whole(row.start..row.end), Extent::default());
        for line in by_key(lines).keys() {
            let extent = extents.get(line).unwrap_or(&nothing);
            if *extent != whole {
                self.tables.put(&[&key, &line_digest(line)[..]].concat(), extent)?;
            }
        }
        Ok(())
    }

    /// Explains what a period that is not final costs if nothing more is used.
    pub(super) fn explain_open(
        &mut self,
        id: &str,
        is_wanted: &dyn Fn(&Line) -> bool,
    ) -> Fallible<(Statement, Vec<ExplainedUsage>)> {
        let contract = self.contract()?;
        let window = self.open_window(&contract)?;
        let rated = self.rate(&contract, &window, true)?.0;
        let ids = Vec::from_iter(rated.iter().map(|period| PeriodRow::new(period).id(self.customer)));
        let period = rated.iter().zip(&ids).find(|(_, own)| *own == id);
        let (period, _) = period.ok_or_else(|| format!("{id:?} is not an open period; the customer has {ids:?}"))?;
        let mut statement = self.statement_of(
            &PeriodRow::new(period),
            (StatementKind::Draft, "open"),
            &period.lines,
            &drawn_credits(&period.drawn),
        );
        statement.lines.clone_from(&period.lines);
        let usage = self.explain((&statement, Some(&period.extents)), &[], is_wanted)?;
        Ok((statement, usage))
    }

    /// Explains the lines of `statement` that `is_wanted`. `earlier` has the statements that it corrects, in order. A statement that
    /// was not issued comes with its extents.
    pub(super) fn explain(
        &mut self,
        (statement, extents): (&Statement, Option<&Extents>),
        earlier: &[Statement],
        is_wanted: &dyn Fn(&Line) -> bool,
    ) -> Fallible<Vec<ExplainedUsage>> {
        if self.contract()?.legacy.has_only_totals(statement.start) {
            return Err(super::query::ONLY_TOTALS.into());
        }
        let mut wanted = by_key(&statement.lines);
        wanted.retain(|_, lines| lines.iter().any(|line| is_wanted(line)));
        let end = earlier.iter().map(|it| it.end).fold(statement.end, Time::max);
        let mut slices = self.slices().after(statement.start)?;
        slices.retain(|slice| slice.range().start < end);
        let readings = self.readings(&slices, wanted.keys())?;
        let earlier = Vec::from_iter(earlier.iter().map(|it| (it, by_key(&it.lines))));

        let is_adopted = self.is_adopted(statement)?;
        let mut explained = Vec::new();
        for ((key, lines), facts) in wanted.into_iter().zip(readings.values()) {
            let meter = self.settings.meters.iter().find(|meter| meter.name() == key.0);
            let aggregation = meter
                .ok_or_else(|| format!("this program has no meter {:?}", key.0))?
                .aggregation();
            let (mut before, mut after, mut is_consistent) = (Billed::default(), Billed::default(), true);
            // A preview changes only prices.
            if statement.kind != StatementKind::Preview {
                let earlier = Vec::from_iter(earlier.iter().filter_map(|(it, lines)| Some((*it, lines.get(&key)?))));
                if let Some((last, _)) = earlier.last().filter(|_| !is_adopted) {
                    before = self.billed(last, &key, (&slices, facts))?;
                }
                after = match extents {
                    Some(extents) => Billed::of(extents.get(&key).cloned().unwrap_or_default(), facts, u32::MAX),
                    None => self.billed(statement, &key, (&slices, facts))?,
                };
                let old: Decimal = earlier
                    .iter()
                    .flat_map(|(_, lines)| *lines)
                    .map(|it| &it.quantity)
                    .sum();
                let new = &old + &lines.iter().map(|it| &it.quantity).sum();
                let quantity = |billed: &Billed<'_>| billed.extent.quantity(&billed.events, aggregation);
                is_consistent = quantity(&after) == new && (is_adopted || quantity(&before) == old);
                if is_adopted && !is_consistent {
                    return Err(REPLACED.into());
                }
            }
            let reversed = difference(&before.events, &after.events).map(|fact| event(fact, true));
            let added = difference(&after.events, &before.events).map(|fact| event(fact, false));
            let mut events = Vec::from_iter(reversed.chain(added));
            events.sort_by_key(|event| event.time);
            explained.push(ExplainedUsage {
                lines: lines.into_iter().cloned().collect(),
                aggregation: aggregation.name(),
                levels: after.extent.levels(),
                events,
                is_consistent,
            });
        }
        Ok(explained)
    }

    /// Returns the facts of each meter and group, with only that reading.
    fn readings<'k>(
        &mut self,
        slices: &[Slice],
        keys: impl Iterator<Item = &'k Key>,
    ) -> Fallible<BTreeMap<Key, Vec<Fact>>> {
        let mut found = BTreeMap::from_iter(keys.map(|key| (key.clone(), Vec::new())));
        for slice in slices {
            // In a copy, the account's row can be older than the pages, and still have some of their facts.
            let mut seen = BTreeSet::new();
            // Offsets alone do not identify a fact, because they repeat in a new topic.
            let is_new = |fact: &Fact| seen.insert(encode(fact).unwrap_or_default());
            for mut fact in self.slices().facts(slice)?.into_iter().filter(is_new) {
                for reading in std::mem::take(&mut fact.readings) {
                    if let Some(facts) = found.get_mut(&(reading.meter.clone(), reading.group.clone())) {
                        let readings = vec![reading];
                        facts.push(Fact {
                            readings,
                            ..fact.clone()
                        });
                    }
                }
            }
        }
        Ok(found)
    }

    /// Returns which facts of a meter and group counted when a statement was issued.
    fn billed<'f>(
        &mut self,
        statement: &Statement,
        line: &Key,
        (slices, facts): (&[Slice], &'f [Fact]),
    ) -> Fallible<Billed<'f>> {
        let period = period_key(statement.start, statement.subscription.as_deref().unwrap_or_default());
        let key = self.statement_key(&period, split_id(&statement.id).1);
        let Some(number) = self.tables.get::<u32>(&key)? else {
            return Err(match statement.start < self.progress()?.kept_from {
                true => EXPIRED.into(),
                false => format!(
                    "this application has not issued {:?}; check --application-id",
                    statement.id
                )
                .into(),
            });
        };
        let extent = self.tables.get(&[&key, &line_digest(line)[..]].concat())?;
        let extent = extent.unwrap_or_else(|| Extent::whole(statement.start..statement.end));
        // The events of a cancelled period wait for a subscription, and are removed if none comes.
        let is_emptied = |slice: &Slice| slice.range().start < statement.end && slice.rejected_at() >= Some(number);
        if !extent.is_empty() && slices.iter().any(is_emptied) {
            return Err(EXPIRED.into());
        }
        Ok(Billed::of(extent, facts, number))
    }
}

fn difference<'f>(facts: &[&'f Fact], others: &[&Fact]) -> impl Iterator<Item = &'f Fact> + use<'f> {
    let others = BTreeSet::from_iter(others.iter().map(|fact| std::ptr::from_ref(*fact).addr()));
    let is_missing = move |fact: &&Fact| !others.contains(&std::ptr::from_ref(*fact).addr());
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
