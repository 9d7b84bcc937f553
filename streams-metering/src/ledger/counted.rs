//! The stream of counted usage. Each slice has a row with the periods under which its facts were last emitted.

use streams_dsl::Timer;

use super::assignment::Assignment;
use super::book::Book;
use super::slices::Slice;
use super::{Fallible, Output, RECOUNT_TIMER, STEP_INTERVAL_MS};
use crate::meter::Aggregation;
use crate::rating::{Contract, Fact, FactKind};
use crate::{CountedUsage, Time};

/// Facts that move from the periods of one assignment to those of another. New facts come from an empty one.
pub(super) struct Move {
    facts: Vec<Fact>,
    from: Assignment,
    to: Assignment,
}

impl Move {
    /// Returns a reversal in the old period and a record in the new one for each reading whose period changes.
    pub(super) fn records<'a>(&'a self, customer: &'a str) -> impl Iterator<Item = CountedUsage> + 'a {
        let facts = self.facts.iter().filter(|fact| fact.kind != FactKind::Unbilled);
        let readings = facts.flat_map(|fact| fact.readings.iter().map(move |reading| (fact, reading)));
        readings.flat_map(move |(fact, reading)| {
            let [from, to] = [&self.from, &self.to].map(|it| it.period_of(&reading.meter, &reading.group));
            let changes = [(from, true), (to, false)].into_iter().filter(move |_| from != to);
            changes.filter_map(move |(period, is_removed)| {
                let is_reversal = is_removed != (fact.kind == FactKind::Voided);
                let (source, id) = fact.id.as_deref().cloned().unwrap_or_default();
                let quantity = if is_reversal {
                    -&reading.value
                } else {
                    reading.value.clone()
                };
                Some(CountedUsage {
                    source,
                    id,
                    customer: customer.to_owned(),
                    time: fact.time,
                    period: period?.to_owned(),
                    meter: reading.meter.clone(),
                    group: reading.group.clone(),
                    quantity,
                    value: (reading.aggregation == Aggregation::Distinct).then(|| reading.member.clone()),
                    is_reversal,
                    partition: fact.partition,
                    offset: fact.offset,
                })
            })
        })
    }
}

impl Book<'_> {
    /// Emits a fact that is about to be added to the current slice.
    pub(super) fn emit_usage(&mut self, fact: &Fact) -> Fallible {
        let Some(slice) = &self
            .head
            .slices
            .slice()
            .filter(|_| self.settings.emits_usage())
            .cloned()
        else {
            return Ok(());
        };
        let to = match self.slices().assignment(slice)? {
            Some(assignment) => assignment,
            None => {
                let contract = self.contract()?;
                self.recount(slice, &contract)?.0
            }
        };
        let (facts, from) = (vec![fact.clone()], Assignment::default());
        self.output.push(Output::Usage(Move { facts, from, to }));
        Ok(())
    }

    /// Moves the facts of a slice to the periods of `contract`. Returns those, and the number of facts that it has read.
    fn recount(&mut self, slice: &Slice, contract: &Contract) -> Fallible<(Assignment, usize)> {
        let to = Assignment::at(contract, self.customer, slice.start()).abridged();
        let from = self.slices().assignment(slice)?;
        if from.as_ref() == Some(&to) {
            return Ok((to, 0));
        }
        self.slices().put_assignment(slice, &to)?;
        let (facts, from) = (self.slices().facts(slice)?, from.unwrap_or_default());
        let result = (to.clone(), facts.len());
        self.output.push(Output::Usage(Move { facts, from, to }));
        Ok(result)
    }

    /// Moves the facts from `time` on, and those that an earlier step has left. A timer continues after a slice's worth.
    pub(super) fn recount_from(&mut self, time: Time) -> Fallible {
        if !self.settings.emits_usage() {
            return Ok(());
        }
        let (contract, mut read) = (self.contract()?, 0);
        let from = self.progress()?.recount_from.take().map_or(time, |left| left.min(time));
        for slice in self.slices().after(from)? {
            if self.can_wait && read >= self.settings.slice_facts as usize {
                self.progress()?.recount_from = Some(slice.range().start);
                let timer = Timer::event_time(self.now().plus(STEP_INTERVAL_MS).0);
                self.output.push(Output::Timer(timer.with_id(RECOUNT_TIMER)));
                break;
            }
            read += self.recount(&slice, &contract)?.1;
        }
        Ok(())
    }
}
