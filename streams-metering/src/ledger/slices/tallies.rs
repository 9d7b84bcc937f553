//! The stored aggregates of facts. They are only a cache: the facts of a slice give its tallies again.

use streams_dsl::Direction;

use super::{Slice, Slices};
use crate::binary;
use crate::digest::{LineDigest, group_digest};
use crate::ledger::rows::Table;
use crate::ledger::{Fallible, page};
use crate::meter::{Aggregation, Reading};
use crate::rating::{Contract, Fact, FactKind, LineKey, Tallies, Tally, UsageByLine};
use crate::{Decimal, Meter, Percentage};

/// The tallies of an account's newest pages of facts, so that repeated queries read each page once.
#[derive(Default)]
pub struct Memo {
    /// The slice, and its first page that is not folded.
    start: (u32, u32),
    /// The first page that the tallies lack.
    end: u32,
    tallies: Tallies,
}

impl Memo {
    /// Estimates its heap memory.
    #[must_use]
    pub fn heap_bytes(&self) -> usize {
        // A map's smallest node has room for eleven entries.
        const NODE_BYTES: usize = 600;
        let line = |(line, tally): (&LineKey, &Tally)| {
            let group = line.group.iter().map(|(name, value)| name.len() + value.len());
            let members = tally.members.keys().map(|member| 64 + member.len());
            2 * size_of::<(LineKey, Tally)>() + NODE_BYTES + line.meter.len() + group.chain(members).sum::<usize>()
        };
        self.tallies.iter().map(line).sum()
    }
}

/// Adds the tallies of later facts, none of which voids an extreme.
fn merge(tallies: &mut Tallies, later: Tallies) {
    for (line, tally) in later {
        tally.add_to(line.aggregation, tallies.entry(line));
    }
}

fn line_digest(line: &LineKey) -> LineDigest {
    group_digest(&[line.aggregation.name(), &line.meter], &line.group)
}

impl Slices<'_, '_> {
    /// Adds a fact's changes to the levels.
    pub(super) fn change_levels(&mut self, fact: &Fact) -> Fallible {
        for reading in fact.levels() {
            let line = LineKey::of(reading);
            let key = self.tables.key(Table::Levels, &[&line_digest(&line)]);
            let mut level = self
                .tables
                .get(&key)?
                .map_or_else(Decimal::default, |(_, level): (LineKey, _)| level);
            match fact.kind {
                FactKind::Voided => level -= &reading.value,
                _ => level += &reading.value,
            }
            match level.is_zero() {
                true => self.tables.put_bytes(&key, None)?,
                false => self.tables.put(&key, &(line, level))?,
            }
        }
        Ok(())
    }

    /// Returns the most that a reading in the current slice can add to its line's quantity, or `None` if it changes nothing that
    /// can be priced. No fact that the stored tallies lack may be a void.
    pub(crate) fn max_growth(&mut self, reading: &Reading) -> Fallible<Option<Decimal>> {
        let (value, zero) = (&reading.value, Decimal::default());
        let folded = self.current.slice().filter(|slice| slice.folded.0 > 0);
        let Some(slice) = folded.filter(|_| !reading.aggregation.adds_up()) else {
            return Ok(Some(value.clone().max(zero)));
        };
        let line = group_digest(&[reading.aggregation.name(), &reading.meter], &reading.group);
        let key = self.tables.key(Table::Tallies, &[&slice.id.to_be_bytes(), &line]);
        if reading.aggregation == Aggregation::Distinct {
            let count = self
                .tables
                .get::<i64>(&[&key, &[0][..], reading.member.as_bytes()].concat())?;
            return Ok((count <= Some(0)).then(|| value.clone()));
        }
        let known = self.tables.get::<(LineKey, Tally)>(&key)?;
        Ok(match known.filter(|(_, tally)| tally.events() > 0) {
            Some((_, tally)) => tally.max_growth(reading),
            None => Some(value.clone().max(zero)),
        })
    }

    /// Adds a slice's new facts to its stored tallies.
    pub(crate) fn fold(&mut self, slice: &mut Slice, contract: &Contract) -> Fallible {
        self.fold_new_facts(slice, contract)?;
        self.put(slice)
    }

    pub(super) fn fold_new_facts(&mut self, slice: &mut Slice, contract: &Contract) -> Fallible {
        let unfolded = self.tallies_from(slice, slice.folded.1, &contract.event_bounds(slice.range.start))?;
        self.store_tail(slice)?;
        self.fold_tallies(slice, unfolded, contract)
    }

    /// Returns the tallies of a slice's facts from a page on, without copying their texts.
    fn tallies_from<'p>(
        &mut self,
        slice: &Slice,
        page: u32,
        bounds: &impl Fn(&LineKey) -> Option<&'p Percentage>,
    ) -> Fallible<Tallies> {
        let plain = self.plain_facts(slice, page)?;
        Ok(Tally::all(&page::decode::<Reading<&str>>(&plain)?, bounds))
    }

    pub(super) fn fold_tallies(&mut self, slice: &mut Slice, unfolded: Tallies, contract: &Contract) -> Fallible {
        let (id, bounds) = (slice.id.to_be_bytes(), contract.event_bounds(slice.range.start));
        let mut incomplete = Vec::new();
        for (line, mut tally) in unfolded {
            let key = self.tables.key(Table::Tallies, &[&id, &line_digest(&line)]);
            for (member, count) in std::mem::take(&mut tally.members) {
                let key = [&key, &[0][..], member.as_bytes()].concat();
                let count = count + self.tables.get::<i64>(&key)?.unwrap_or(0);
                self.tables.put(&key, &count)?;
            }
            let known = if slice.folded.0 > 0 {
                self.tables.get::<(LineKey, Tally)>(&key)?
            } else {
                None
            };
            if let Some((_, mut known)) = known {
                if !known.merge(tally, line.aggregation) || !known.has_fees(bounds(&line)) {
                    incomplete.push((key, line));
                    continue;
                }
                tally = known;
            }
            self.tables.put(&key, &(line, tally))?;
        }
        if !incomplete.is_empty() {
            let all = self.tallies_from(slice, 0, &bounds)?;
            for (key, line) in incomplete {
                self.tables
                    .put(&key, &all.get_key_value(&line).ok_or("a tally has no facts")?)?;
            }
        }
        slice.folded = (slice.facts, slice.pages);
        Ok(())
    }

    /// Returns whether the stored tallies of a slice have the fees that `contract` charges per event.
    pub(crate) fn has_fees(&mut self, slice: &Slice, contract: &Contract) -> Fallible<bool> {
        let time = slice.start();
        let spans = contract.spans(time, time);
        let mut charges = spans.iter().flat_map(|span| &span.plan_at(time).plan.charges);
        if charges.all(|charge| charge.price.per_event().is_none()) {
            return Ok(true);
        }
        let (bounds, stored) = (contract.event_bounds(time), self.stored_tallies(slice)?);
        Ok(stored.iter().all(|(line, tally)| tally.has_fees(bounds(line))))
    }

    /// Adds those fees to the stored tallies, beside the ones of the `old` contract.
    pub(crate) fn add_fees(&mut self, slice: &mut Slice, old: &Contract, contract: &Contract) -> Fallible {
        self.fold(slice, old)?;
        let old_bounds = old.event_bounds(slice.range.start);
        for (line, tally) in self.tallies_from(slice, 0, &contract.event_bounds(slice.start()))? {
            let key = self
                .tables
                .key(Table::Tallies, &[&slice.id.to_be_bytes(), &line_digest(&line)]);
            let (_, mut stored): (LineKey, Tally) = self.tables.get(&key)?.ok_or("a fact has no tally")?;
            if !stored.has_fees(tally.fees.first().map(|(bounds, _)| bounds)) {
                stored.fees.retain(|(bounds, _)| Some(bounds) == old_bounds(&line));
                stored.fees.extend(tally.fees);
                self.tables.put(&key, &(line, stored))?;
            }
        }
        Ok(())
    }

    fn stored_tallies(&mut self, slice: &Slice) -> Fallible<Vec<(LineKey, Tally)>> {
        let (id, mut stored) = (slice.id.to_be_bytes(), Vec::<(LineKey, Tally)>::new());
        if slice.folded.0 > 0 {
            self.tables
                .scan(Table::Tallies, (&id, &id), Direction::Forward, |key, row| {
                    match (key.get(id.len() + size_of::<LineDigest>() + 1..), stored.last_mut()) {
                        (Some(member), Some((_, tally))) => {
                            tally
                                .members
                                .insert(String::from_utf8(member.to_vec())?, binary::decode(row)?);
                        }
                        _ => stored.push(binary::decode(row)?),
                    }
                    Ok(true)
                })?;
        }
        Ok(stored)
    }

    /// Returns the tallies of all the facts of a slice, as `contract` prices them.
    pub(crate) fn tallies(&mut self, slice: &Slice, contract: &Contract) -> Fallible<Tallies> {
        self.tallies_with(slice, contract, None)
    }

    fn tallies_with(&mut self, slice: &Slice, contract: &Contract, memo: Option<&mut Memo>) -> Fallible<Tallies> {
        let bounds = contract.event_bounds(slice.start());
        let mut tallies = self.unfolded_tallies(slice, &bounds, memo)?;
        for (line, mut tally) in self.stored_tallies(slice)? {
            let is_complete = tallies
                .remove(&line)
                .is_none_or(|later| tally.merge(later, line.aggregation));
            let wanted = bounds(&line);
            if !is_complete || !tally.has_fees(wanted) {
                return self.tallies_from(slice, 0, &bounds);
            }
            tally.fees.retain(|(bounds, _)| Some(bounds) == wanted);
            tallies.insert(line, tally);
        }
        Ok(tallies)
    }

    fn unfolded_tallies<'p>(
        &mut self,
        slice: &Slice,
        bounds: &impl Fn(&LineKey) -> Option<&'p Percentage>,
        memo: Option<&mut Memo>,
    ) -> Fallible<Tallies> {
        let Some(memo) = memo else {
            return self.tallies_from(slice, slice.folded.1, bounds);
        };
        let start = (slice.id, slice.folded.1);
        let has_fees = |(line, tally): (&LineKey, &Tally)| tally.fees.first().map(|(own, _)| own) == bounds(line);
        if memo.start != start || memo.end > slice.pages || !memo.tallies.iter().all(has_fees) {
            (memo.start, memo.end, memo.tallies) = (start, start.1, Tallies::new());
        }
        let mut without_tail = slice.clone();
        without_tail.tail.clear();
        merge(&mut memo.tallies, self.tallies_from(&without_tail, memo.end, bounds)?);
        memo.end = slice.pages;
        let mut tallies = memo.tallies.clone();
        merge(&mut tallies, self.tallies_from(slice, slice.pages, bounds)?);
        Ok(tallies)
    }

    /// Adds the usage of a slice that an earlier release has not divided at the periods of a changed schedule.
    fn add_by_segment(&mut self, slice: &Slice, contract: &Contract, usage: &mut UsageByLine) -> Fallible {
        let facts = self.facts_by_time(slice)?;
        let mut rest = facts.as_slice();
        while let Some(first) = rest.first() {
            let (segment, _) = contract.segment(first.time);
            let (own, later) = rest.split_at(rest.partition_point(|fact| fact.time < segment.end).max(1));
            for (line, tally) in Tally::all(own, contract.event_bounds(first.time)) {
                usage.entry(line).or_default().tallies.push((first.time, tally));
            }
            rest = later;
        }
        Ok(())
    }

    /// Returns the usage in `slices`, which must be all from some time on.
    pub(crate) fn usage(
        &mut self,
        slices: &[Slice],
        contract: &Contract,
        mut memo: Option<&mut Memo>,
    ) -> Fallible<UsageByLine> {
        let (mut usage, mixes_schedules) = (UsageByLine::new(), contract.mixes_schedules());
        for slice in slices {
            if mixes_schedules && !slice.is_indivisible && contract.cuts(&(slice.range.start..slice.times.end)) {
                self.add_by_segment(slice, contract, &mut usage)?;
                continue;
            }
            let is_current = self.current.slice().is_some_and(|current| current.id == slice.id);
            for (line, tally) in self.tallies_with(slice, contract, memo.take_if(|_| is_current))? {
                usage.entry(line).or_default().tallies.push((slice.range.start, tally));
            }
        }
        // During a rollout, a newer instance can have read a level whose meter this one lacks.
        let meters = &self.settings.meters;
        let mut aggregations = meters
            .iter()
            .map(Meter::aggregation)
            .chain(usage.keys().map(|line| line.aggregation));
        let is_known = |name: &String| meters.iter().any(|meter| meter.name() == name);
        if aggregations.all(|it| it != Aggregation::Level) && contract.charged_meters().all(is_known) {
            return Ok(usage);
        }
        for (_, row) in self.tables.all(Table::Levels, &[])? {
            let (line, level) = binary::decode(&row)?;
            usage.entry(line).or_default().level = level;
        }
        Ok(usage)
    }
}
